//! Judges the order in which readers get records, by the promises of `docs/reference/histories.md`. [`super::balance`] finds the
//! records that are missing.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use rumormq_custody::event::SessionChange;

use super::excuses::TAKEOVER;
use super::reach::overlap;
use super::tally::is_unexcused;
use super::{Broken, Judge};
use crate::harness::device::{Habit, Reader};
use crate::harness::features::Feature;
use crate::harness::history::{DeviceId, History, Incident, Kind, Message, MessageId, Seconds};
use crate::harness::operator::Fault;
use crate::harness::scenario::Room;
use crate::harness::world::{HostId, Millis};

/// The time in which nodes that reach each other learn of each other's clocks, with a second to spare.
pub const CLOCKS_KNOWN: Millis = 3_000;

/// The longest time between the fetching of a record and its arrival, for a reader that moves meanwhile.
const FETCHED: Millis = 15_000;

impl Judge<'_> {
    /// Judges the first arrivals at one reader. No record may overtake an acknowledged one of its publisher.
    pub(super) fn records(&mut self, reader: DeviceId) {
        let history = self.history;
        let mut arrived: BTreeMap<DeviceId, BTreeSet<MessageId>> = BTreeMap::new();
        for &id in history.records.get(&reader).into_iter().flatten() {
            let message = &history.messages[id];
            let of_publisher = arrived.entry(message.from).or_default();
            if !of_publisher.insert(id) || message.acknowledged.is_none() {
                continue;
            }
            let sent = message.sent[0].0;
            let is_unexcused = |later: MessageId, is_ahead: bool| {
                let later = &history.messages[later];
                let arrived = history.arrivals(if is_ahead { later } else { message }, reader)[0];
                let fetched = sent.max(arrived.saturating_sub(FETCHED + history.notice))..arrived + 1;
                is_unexcused!(self.tally, Reordered, is_ahead, {
                    RecorderUnreachable => !is_in_one_place(history, message, later, arrived)
                        && has_read_without_a_node(history, reader, &fetched)
                        && was_unreachable(history, message, reader, &fetched),
                    NoCommonTime => self.excuses.is_skewed(&(sent..later.sent[0].0 + 1)),
                })
            };
            let overtaker = of_publisher.range(id + 1..).copied().find(|later| is_unexcused(*later, true));
            let mut later = (id + 1..history.messages.len()).filter(|_| of_publisher.last() == Some(&id));
            let next = later.find(|it| {
                (history.messages[*it].from, history.messages[*it].kind) == (message.from, Kind::Record)
            });
            next.inspect(|next| _ = is_unexcused(*next, false));
            if let Some(later) = overtaker {
                let text =
                    format!("{} before {}", history.message(later, reader), history.message(id, reader));
                self.find_about(id, Broken::Reordered, reader, text);
            }
        }
    }

    /// Judges the gaps. No record of a scenario is old enough to end, so unless the budgets are tight,
    /// each gap has to be that of a missing record or a reported loss. A reader that comes afterwards has to be told of a gap if a record is missing.
    pub(super) fn gaps(&mut self) {
        let history = self.history;
        let first_missing = |reader: DeviceId| {
            history.messages.iter().position(|it| {
                it.kind == Kind::Record
                    && it.acknowledged.is_some()
                    && history.arrivals(it, reader).is_empty()
            })
        };
        for reader in history
            .devices_with(Habit::Reader(Reader::Late))
            .into_iter()
            .filter(|_| history.room != Room::Tight)
        {
            let is_told = history.gaps.iter().any(|(_, on, _)| history.connections[*on].device == reader);
            let is_known = |id: &MessageId| !self.excuses.is_all_lost_after(history.messages[*id].sent[0].0);
            if let Some(id) = first_missing(reader).filter(|id| !is_told && is_known(id)) {
                self.find(Broken::Gap, reader, format!("no gap tells of {}", history.message(id, reader)));
            }
        }
        let is_reported = |at, is_possible| {
            let reasons = if is_possible { ["isolated", "power"] } else { ["session", "damage"] };
            history.journal.exits.iter().any(|it| {
                (it.is_loss() || !it.notice.is_empty()) && it.at <= at && reasons.contains(&&*it.reason)
            })
        };
        for &(at, on, _) in history
            .gaps
            .iter()
            .filter(|(at, _, is_possible)| history.room != Room::Tight && !is_reported(*at, *is_possible))
            .filter(|(_, on, _)| first_missing(history.connections[*on].device).is_none())
        {
            let text = format!("at {} on {}", Seconds(at), history.connection(on));
            self.find(Broken::Gap, history.connections[on].device, text);
        }
    }
}

/// Returns the nodes that may have recorded a message.
fn recorders(history: &History, message: &Message) -> BTreeSet<HostId> {
    message.sent.iter().map(|(_, on)| history.connections[*on].node).collect()
}

/// Returns whether one node has recorded both messages, and has kept its records until this time.
fn is_in_one_place(history: &History, one: &Message, other: &Message, until: Millis) -> bool {
    let nodes = recorders(history, one);
    nodes.len() == 1
        && nodes == recorders(history, other)
        && !history
            .faults_in(one.sent[0].0..until + 1)
            .any(|it| nodes.contains(&it.node) && (hands_over(history, it) || it.fault == Fault::Damage))
}

/// Returns the nodes that have had a reader's session, each from the CONNECT until the next connection has opened.
fn owners(history: &History, reader: DeviceId) -> Vec<(HostId, Range<Millis>)> {
    let own = || history.connections.iter().filter(|it| it.device == reader);
    let until = |asked: Millis| {
        own().filter(|it| it.asked > asked).find_map(|it| it.opened).map_or(Millis::MAX, |(at, _)| at)
    };
    own().map(|it| (it.node, it.asked..until(it.asked))).collect()
}

/// Returns whether a node of the reader has gone on without another node's records in this time.
fn has_read_without_a_node(history: &History, reader: DeviceId, time: &Range<Millis>) -> bool {
    let owners = owners(history, reader);
    let knows_no_node =
        history.changes_of(reader).any(|it| it.event == SessionChange::NotSought && time.contains(&it.at));
    knows_no_node
        || history.journal.read_without.iter().any(|((node, _), times)| {
            let mut owned = owners.iter().filter(|(owner, _)| owner == node);
            owned.any(|(_, owned)| overlap(owned, time)) && times.iter().any(|at| time.contains(at))
        })
}

/// Returns whether, in this time, the reader's node could not reach a node that may have had the record.
fn was_unreachable(history: &History, record: &Message, reader: DeviceId, time: &Range<Millis>) -> bool {
    let (recorders, owners) = (recorders(history, record), owners(history, reader));
    let mut recent = history.incidents.iter().filter(|it| overlap(&history.lasting(it), time));
    recent.any(|incident| {
        let both = incident.time.start.max(time.start)..history.lasting(incident).end.min(time.end);
        let is_handed_over = history.incidents.iter().any(|it| {
            recorders.contains(&it.node)
                && hands_over(history, it)
                && record.sent[0].0 <= it.time.end
                && it.time.start < both.end
        });
        // The history does not say which node has taken the records over.
        let holders: Vec<HostId> = match is_handed_over {
            true => incident.others.iter().copied().chain([incident.node]).filter(|it| *it > 0).collect(),
            false => recorders.iter().copied().collect(),
        };
        let mut owners = owners.iter().filter(|(_, owned)| overlap(owned, &both));
        owners.any(|(owner, _)| holders.iter().any(|holder| hides(history, incident, *holder, *owner)))
    })
}

/// Returns whether another node may have the only records of this one after the fault.
fn hands_over(history: &History, incident: &Incident) -> bool {
    let is_long = history.lasting(incident).end >= incident.time.start + TAKEOVER;
    matches!(incident.fault, Fault::Drain | Fault::Leave | Fault::Forget | Fault::LoseDisk | Fault::OldDisk)
        || incident.fault.ends_process() && (is_long || !incident.has_disk)
}

/// Returns whether a fault keeps the owner of a session from reaching the holder of a record.
fn hides(history: &History, incident: &Incident, holder: HostId, owner: HostId) -> bool {
    let is_direct = history.site_of(holder) == history.site_of(owner)
        && !history.has(Feature::Mesh)
        && !incident.is_relay;
    match incident.fault {
        // A node answers until it has handed its records over, unless it stops in place of leaving.
        Fault::Drain | Fault::Leave if is_direct => {
            incident.node == holder && is_member_after(history, incident)
        }
        // A reader's own pause counts against no other node.
        fault if fault.suspends() && incident.node == owner => false,
        fault if fault.ends_process() && is_direct => incident.node == holder,
        _ => history.parts(incident, holder, owner),
    }
}

/// Returns whether the node of a fault is a member at the end, or has had a further fault.
fn is_member_after(history: &History, incident: &Incident) -> bool {
    history.end.copies.contains_key(&incident.node)
        || history.incidents.iter().any(|it| it.node == incident.node && it.time.start > incident.time.start)
}
