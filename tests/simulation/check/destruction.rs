//! The sessions and messages that one fault can have destroyed, and the report that it then needs.

use std::ops::Range;

use super::excuses::{Excuses, MERGE, NOTICE, is_apart, lasting, overlap};
use crate::device::Habit;
use crate::history::{DeviceId, History, Kind, MessageId};
use crate::nodes::name_of;
use crate::world::{HostId, Millis};

/// A fault that may have destroyed the only copy of some data.
pub struct Destruction {
    pub node: HostId,
    pub at: Millis,
    /// The time in which that data was changed. It is empty if the node only cannot reach the data.
    pub changes: Range<Millis>,
}

impl Destruction {
    /// Returns whether the node may have had what another one had at an earlier time: as that node, or in its place.
    fn may_have_state_of(&self, history: &History, node: HostId, since: Millis) -> bool {
        let mut absences = history.incidents.iter().filter(|it| it.fault.ends_process() || is_apart(it));
        node == self.node
            || absences.any(|it| it.node == node && overlap(&lasting(it), &(since..self.at + 1)))
    }

    /// Returns whether a report names the device, the node, or a node that was down with it.
    fn is_reported(&self, history: &History, device: DeviceId) -> bool {
        let down =
            history.incidents.iter().filter(|it| it.fault.ends_process() && lasting(it).contains(&self.at));
        let nodes = Vec::from_iter(down.map(|it| it.node).chain([self.node]));
        let mut reports = history.journal.reports().filter(|it| it.publishes.is_empty() && it.at >= self.at);
        reports.any(|loss| match &*loss.kind {
            "client" => loss.receiver == history.client_id(device),
            "node" => nodes.iter().any(|node| name_of(*node).as_str() == loss.receiver),
            _ => loss.reason == "damage" && nodes.contains(&loss.node),
        })
    }
}

impl Excuses<'_> {
    /// Returns whether the only copy of a change that a node has made at this time may have been destroyed.
    pub fn is_destroyed(&self, node: HostId, changed: Millis) -> bool {
        let has_spread =
            |it: &Destruction| changed + NOTICE < it.at && !self.is_split(&(changed..changed + NOTICE));
        let mut all = self.destructions.iter().filter(|it| it.changes.contains(&changed));
        all.any(|it| it.may_have_state_of(self.history, node, changed) && !has_spread(it))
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
        self.destructions.iter().any(|it| {
            let mut places = places.iter().filter(|(at, _)| it.changes.contains(at));
            places.any(|(at, node)| {
                it.may_have_state_of(history, *node, *at) || self.may_have_session(it, device)
            }) && it.is_reported(history, device)
        })
    }

    /// Returns whether the only copy of a device's session may have been destroyed in this time.
    pub fn may_forget(&self, device: DeviceId, time: &Range<Millis>) -> bool {
        self.destructions_in(time).any(|it| self.may_have_session(it, device))
    }

    /// Like [`Excuses::may_forget`], and that loss is reported.
    pub fn is_reported_session(&self, device: DeviceId, time: &Range<Millis>) -> bool {
        self.destructions_in(time)
            .any(|it| self.may_have_session(it, device) && it.is_reported(self.history, device))
    }

    /// Returns whether the only copy of what this node has had may have been destroyed in this time.
    pub fn may_forget_node(&self, node: HostId, time: &Range<Millis>) -> bool {
        self.destructions_in(time).any(|it| it.may_have_state_of(self.history, node, time.start))
    }

    /// Returns whether the only copy of any data may have been destroyed in this time. This explains reports, and excuses no loss.
    pub fn has_destruction(&self, time: &Range<Millis>) -> bool {
        self.destructions_in(time).next().is_some()
    }

    fn destructions_in(&self, time: &Range<Millis>) -> impl Iterator<Item = &Destruction> {
        self.destructions.iter().filter(|it| overlap(&(it.at..it.at + NOTICE), time))
    }

    /// A session is on the node of a visit until the next connection has opened, and the two nodes have met.
    fn may_have_session(&self, destruction: &Destruction, device: DeviceId) -> bool {
        let history = self.history;
        let until = self.split_until(destruction.at).max(destruction.changes.end) + NOTICE;
        let mut visits = history.connections.iter().filter(|it| it.device == device && it.asked <= until);
        // The load balancer takes a box to any node.
        history.devices[device] == Habit::Boxed
            || visits.any(|visit| {
                let next = history
                    .connections_of(device)
                    .find_map(|(_, it)| it.opened.filter(|_| it.asked > visit.asked));
                next.is_none_or(|(opened, _)| destruction.at < self.split_until(opened) + MERGE)
                    && destruction.may_have_state_of(history, visit.node, visit.asked)
            })
    }
}
