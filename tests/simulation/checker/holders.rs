//! Follows who holds a message or a session, by the events of the nodes alone.
//!
//! For example, node A forwards a message to node B, and B lets A release it. If no session has taken the message by then,
//! nothing holds it any more. Unless a report names it, the run stops there.

use std::collections::BTreeMap;
use std::ops::Range;

use rumormq_custody::event::{NodeEvent, SessionChange};
use rumormq_gossip::MemberState;

use super::decisions::takes_session;
use super::{Broken, Judge};
use crate::harness::history::{Connection, DeviceId, History, Incident, MessageId, Seconds};
use crate::harness::journal::Forward;
use crate::harness::nodes::name_of;
use crate::harness::world::{HostId, Millis};

/// The time between two looks of a [`HolderWatch`].
const LOOK_EVERY: Millis = 1_000;

/// Watches the messages that a session has still to take.
#[derive(Default)]
pub struct HolderWatch {
    /// The first message that is not watched yet.
    next: MessageId,
    open: Vec<MessageId>,
    due: Millis,
}

impl HolderWatch {
    /// Returns whether a message has lost its last holder since the last call.
    pub fn poll(&mut self, history: &History, now: Millis) -> bool {
        if now < self.due {
            return false;
        }
        self.open.extend(self.next..history.messages.len());
        (self.next, self.due) = (history.messages.len(), now + LOOK_EVERY);
        let is_settled = |id: &mut MessageId| {
            history.messages[*id].answered.is_some() && history.released(&history.payload(*id)).is_some()
        };
        let settled = Vec::from_iter(self.open.extract_if(.., is_settled));
        settled.into_iter().any(|id| {
            let is_awaited = |device| history.is_awaited_in_order(&history.messages[id], device);
            (0..history.devices.len())
                .any(|device| is_awaited(device) && history.takings(id, device).is_empty())
                && !history.journal.is_reported(&history.payload(id))
        })
    }
}

impl History {
    /// Returns the copies of the message with this payload that have entered streams.
    pub(super) fn forwards(&self, payload: &str) -> impl Iterator<Item = &Forward> {
        let names = self.journal.names_of(payload).iter();
        names.flat_map(|(_, name)| self.journal.forwards.get(name)).flatten()
    }

    /// Returns whether a fault's node may have carried a message to the node that has taken it.
    pub(super) fn is_on_way(&self, incident: &Incident, id: MessageId, taker: HostId) -> bool {
        let payload = self.payload(id);
        self.publishes_of(&payload).iter().any(|(_, origin)| self.parts(incident, *origin, taker))
            || self.forwards(&payload).any(|it| it.to == name_of(incident.node).as_str())
    }

    /// Returns since when no stream has had the message with this payload. That is 0 if it has never had a name.
    pub(super) fn released(&self, payload: &str) -> Option<Millis> {
        let named = self.journal.names_of(payload).last().map_or(0, |(at, _)| *at);
        self.forwards(payload).try_fold(named, |last, it| Some(it.released?.max(last)))
    }

    /// Returns when a process of a node has first ended in this time.
    pub(super) fn process_end(&self, node: HostId, time: Range<Millis>) -> Option<Millis> {
        let ends = self.incidents.iter().filter(|it| it.node == node && it.fault.ends_process());
        ends.map(|it| it.ended.unwrap_or(it.time.start)).filter(|at| time.contains(at)).min()
    }

    /// Returns when the clean session of a connection has ended on its node, or that node's process.
    pub(super) fn session_end(&self, connection: &Connection) -> Millis {
        let own = self.changes_of(connection.device).filter(|it| it.node == connection.node);
        let mut open = own
            .skip_while(|it| it.at < connection.asked || !matches!(it.event, SessionChange::Opened { .. }));
        let opened = open.next().map_or(connection.asked, |it| it.at);
        let closed = open.find(|it| matches!(it.event, SessionChange::Ended | SessionChange::Opened { .. }));
        let ended = self.process_end(connection.node, opened..Millis::MAX);
        closed.map(|it| it.at).into_iter().chain(ended).min().unwrap_or(Millis::MAX)
    }

    /// Returns whether a process has ended in this time while it had a device's session.
    pub(super) fn has_lost_holder(&self, device: DeviceId, time: Range<Millis>) -> bool {
        let changes = Vec::from_iter(self.changes_of(device));
        changes.iter().enumerate().filter(|(_, it)| takes_session(&it.event)).any(|(index, taken)| {
            let mut later = changes[index..].iter();
            let ended = later.find(|it| it.node == taken.node && it.event == SessionChange::Ended);
            self.process_end(taken.node, taken.at..ended.map_or(Millis::MAX, |it| it.at + self.notice))
                .is_some_and(|at| time.contains(&at))
        })
    }

    /// Returns what a node's process has last decided about the newest start of another node.
    fn verdict(&self, node: HostId, of: HostId, at: Millis) -> Option<MemberState> {
        let own = self.journal.decisions.iter().filter(|it| it.node == node && it.at <= at);
        let verdicts = own.filter_map(|it| match &it.event {
            NodeEvent::Verdict { member, state } if member.name == name_of(of) => {
                Some((member, it.at, *state))
            }
            _ => None,
        });
        let (_, decided, state) = verdicts.max_by_key(|(member, ..)| *member)?;
        state.filter(|_| self.process_end(node, decided..at).is_none())
    }
}

impl Judge<'_> {
    /// Finds the sessions that a node has made anew, or of a replica, while it took the running node with the session for live.
    pub(super) fn second_sessions(&mut self, device: DeviceId) {
        let (history, mut holders) = (self.history, BTreeMap::new());
        for change in history.changes_of(device) {
            if matches!(
                change.event,
                SessionChange::Opened { is_present: false } | SessionChange::Revived { .. }
            ) {
                holders.retain(|node, since| history.process_end(*node, *since..change.at + 1).is_none());
                for holder in holders.keys().filter(|it| **it != change.node) {
                    if let Some(state) =
                        history.verdict(change.node, *holder, change.at).filter(|it| it.is_live())
                    {
                        let (at, node, event) = (Seconds(change.at), change.node, &change.event);
                        let text = format!(
                            "{at} n{node}: d{device} is {event:?}, while n{holder} has it and is {state:?}"
                        );
                        self.find_at(change.at, Broken::NoVerdict, device, text);
                    }
                }
            }
            match &change.event {
                SessionChange::Ended => drop(holders.remove(&change.node)),
                event if takes_session(event) => drop(holders.insert(change.node, change.at)),
                _ => {}
            }
        }
    }
}
