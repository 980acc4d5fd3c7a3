//! The sessions and messages that one fault can have destroyed, and the report that it then needs.

use std::ops::Range;

use super::excuses::{Excuses, MERGE};
use super::reach::{is_apart, overlap, starts_empty};
use crate::harness::device::Habit;
use crate::harness::history::{DeviceId, History, Kind, MessageId};
use crate::harness::nodes::name_of;
use crate::harness::operator::Fault;
use crate::harness::world::{HostId, Millis};

/// A fault that may have destroyed the only copy of some data.
pub struct Destruction {
    pub node: HostId,
    pub at: Millis,
    /// The time in which that data was changed. It is empty if the node only cannot reach the data.
    pub changes: Range<Millis>,
    /// The devices whose sessions may have been among that data.
    sessions: Vec<DeviceId>,
    /// The devices for which a report names the session or the node.
    reported: Vec<DeviceId>,
}

impl Destruction {
    pub fn new(node: HostId, at: Millis, changes: Range<Millis>) -> Destruction {
        Destruction { node, at, changes, sessions: Vec::new(), reported: Vec::new() }
    }

    /// Returns whether the node may have had what another one had at an earlier time: as that node, or in its place.
    fn may_have_state_of(&self, history: &History, node: HostId, since: Millis) -> bool {
        let mut absences = history.incidents.iter().filter(|it| it.fault.ends_process() || is_apart(it));
        node == self.node
            || absences.any(|it| it.node == node && overlap(&history.lasting(it), &(since..self.at + 1)))
    }

    /// Returns whether a report names the device, the node, or a node that was down with it.
    fn is_reported(&self, history: &History, device: DeviceId) -> bool {
        let down = history
            .incidents
            .iter()
            .filter(|it| it.fault.ends_process() && history.lasting(it).contains(&self.at));
        let nodes = Vec::from_iter(down.map(|it| it.node).chain([self.node]));
        let mut reports = history.journal.reports().filter(|it| it.publishes.is_empty() && it.at >= self.at);
        reports.any(|loss| match &*loss.kind {
            "client" => history.is_receiver(device, &loss.receiver),
            "node" => nodes.iter().any(|node| name_of(*node).as_str() == loss.receiver),
            _ => loss.reason == "damage" && nodes.contains(&loss.node),
        })
    }
}

impl Excuses<'_> {
    /// Finds the devices that each destruction concerns.
    pub(super) fn attribute_destructions(&mut self) {
        let (mut all, devices) = (std::mem::take(&mut self.destructions), 0..self.history.devices.len());
        for it in &mut all {
            it.sessions = devices.clone().filter(|device| self.may_have_session(it, *device)).collect();
            it.reported = devices.clone().filter(|device| it.is_reported(self.history, *device)).collect();
        }
        self.destructions = all;
    }

    /// Returns whether the only copy of a change that a node has made at this time may have been destroyed.
    pub fn is_destroyed(&self, node: HostId, changed: Millis) -> bool {
        let has_spread = |it: &Destruction| {
            changed + self.history.notice < it.at && !self.is_split(&(changed..changed + self.history.notice))
        };
        let mut all = self.destructions.iter().filter(|it| it.changes.contains(&changed));
        all.any(|it| it.may_have_state_of(self.history, node, changed) && !has_spread(it))
    }

    /// Returns whether a later fault may have destroyed what this node has had at this time.
    pub fn is_destroyed_after(&self, node: HostId, since: Millis) -> bool {
        self.destructions.iter().any(|it| it.node == node && it.changes.contains(&since))
    }

    /// Returns whether a node has lost its disk before a change of this time could reach another node.
    pub fn is_wiped_before_spread(&self, node: HostId, changed: Millis) -> bool {
        let history = self.history;
        let unspread = changed..self.split_until(changed).max(changed + history.notice);
        let mut wipes = history.incidents.iter().filter(|it| it.node == node && it.fault == Fault::LoseDisk);
        self.is_split(&(changed..changed + 1)) && wipes.any(|it| unspread.contains(&it.time.start))
    }

    /// Returns whether a message for a device may have been destroyed on a node, and that node's loss is reported.
    pub fn is_reported_with_node(&self, id: MessageId, device: DeviceId) -> bool {
        let (history, message) = (self.history, &self.history.messages[id]);
        let sent = message.sent.iter().map(|(at, on)| (*at, history.connections[*on].node));
        let mut places =
            Vec::from_iter(sent.flat_map(|it| [it, (message.acknowledged.unwrap_or(it.0), it.1)]));
        // A node publishes these by itself later.
        if matches!(message.kind, Kind::Delayed(..) | Kind::Row | Kind::Up) {
            let names = history.journal.names_of(&history.payload(id)).iter();
            places.extend(names.map(|(at, (origin, _))| (*at, history.journal.origins[origin])));
        }
        // A dead letter stays on its node for good. An edge's job waits on its node while later ones pass through others.
        let is_overtaken_rightly = message.kind == Kind::Order { is_bad: true }
            || message.kind == Kind::Up && history.devices[device] == Habit::QueueWorker;
        // A message of a persistent session ends only in a stream, or with a copy of the session.
        let is_unexplained = history.is_awaited_in_order(message, device)
            && history.released(&history.payload(id)).is_some()
            && !history.is_rebuilt(device, history.troubled_since(message.sent[0].0)..Millis::MAX);
        !is_unexplained
            && self.destructions.iter().any(|it| {
                let mut places = places.iter().filter(|(at, _)| it.changes.contains(at));
                // Without a replica, the node has only what has waited on it.
                it.reported.contains(&device)
                    && places.any(|(at, node)| {
                        it.sessions.contains(&device) || it.may_have_state_of(history, *node, *at)
                    })
                    && (is_overtaken_rightly || !self.had_chance(id, device, history.troubled_since(it.at)))
            })
    }

    /// Returns whether the only copy of a device's session may have been destroyed in this time.
    pub fn may_forget(&self, device: DeviceId, time: &Range<Millis>) -> bool {
        self.destructions_in(time).any(|it| it.sessions.contains(&device))
            && self.history.has_lost_holder(device, 0..time.end)
    }

    /// Like [`Excuses::may_forget`], and that loss is reported.
    pub fn is_reported_session(&self, device: DeviceId, time: &Range<Millis>) -> bool {
        self.destructions_in(time).any(|it| it.sessions.contains(&device) && it.reported.contains(&device))
    }

    /// Returns whether a device's session may have gone back to a state from before a change in this time.
    pub fn may_revert(&self, device: DeviceId, changed: &Range<Millis>) -> bool {
        self.destructions_after(changed).any(|it| it.sessions.contains(&device))
    }

    /// Like [`Excuses::may_revert`], for all that this node has had.
    pub fn may_revert_node(&self, node: HostId, changed: &Range<Millis>) -> bool {
        self.destructions_after(changed).any(|it| it.may_have_state_of(self.history, node, changed.start))
    }

    /// Returns the destructions after which the newest replica may lack a change of this time.
    fn destructions_after(&self, changed: &Range<Millis>) -> impl Iterator<Item = &Destruction> {
        let history = self.history;
        self.destructions.iter().filter(|it| {
            let is_old_disk = history.incidents.iter().any(|fault| {
                fault.fault == Fault::OldDisk && (fault.node, fault.time.start) == (it.node, it.at)
            });
            let since = if is_old_disk { history.snapshots_taken } else { history.troubled_since(it.at) };
            overlap(&(since..it.changes.end.max(it.at + history.notice)), changed)
        })
    }

    /// Returns whether all nodes have lost their state after this time, before any could get it back from another one.
    pub fn is_all_lost_after(&self, at: Millis) -> bool {
        let emptied =
            || self.history.incidents.iter().filter(|it| starts_empty(it) && it.fault != Fault::Add);
        emptied().filter(|last| last.time.start >= at).any(|last| {
            last.others.iter().all(|node| {
                let mut own = emptied().filter(|it| it.node == *node && it.time.start <= last.time.start);
                own.any(|it| last.time.start < self.split_until(it.time.end))
            })
        })
    }

    /// Returns whether the only copy of any data may have been destroyed in this time. This explains reports, and excuses no loss.
    pub fn has_destruction(&self, time: &Range<Millis>) -> bool {
        self.destructions_in(time).next().is_some()
    }

    fn destructions_in(&self, time: &Range<Millis>) -> impl Iterator<Item = &Destruction> {
        self.destructions.iter().filter(|it| overlap(&(it.at..it.at + self.history.notice), time))
    }

    /// A session is on the node of a visit until the next connection has opened, and the two nodes have met.
    fn may_have_session(&self, destruction: &Destruction, device: DeviceId) -> bool {
        let history = self.history;
        let until = self.split_until(destruction.at).max(destruction.changes.end) + self.history.notice;
        let mut visits = history.connections.iter().filter(|it| it.device == device && it.asked <= until);
        // The load balancer takes a box to any node, and a bridge runs on any node.
        history.devices[device].is_remote()
            || visits.any(|visit| {
                let next = history
                    .connections_of(device)
                    .find_map(|(_, it)| it.opened.filter(|_| it.asked > visit.asked));
                next.is_none_or(|(opened, _)| destruction.at < self.split_until(opened) + MERGE)
                    && destruction.may_have_state_of(history, visit.node, visit.asked)
            })
    }
}
