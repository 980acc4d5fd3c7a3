//! Finds the decision of a node that explains an outcome, and confirms it against the injected faults.
//!
//! For example, a job has arrived twice. That is excused if a node has given this very publish to another member, and a fault
//! had then parted it from the job's first node. A fault alone excuses nothing, and neither does a decision without a fault.

use std::collections::BTreeMap;
use std::ops::Range;

use rumormq_custody::event::{NodeEvent, SessionChange};
use rumormq_gossip::IncarnationId;
use rumormq_storage::backlog::{MessageWay, NamedReceiver, Obsolescence};

use super::excuses::Excuses;
use super::reach::{NEW_LINE, is_apart, overlap};
use crate::harness::features::Feature;
use crate::harness::history::{Connection, ConnectionId, DeviceId, History, Incident, MessageId};
use crate::harness::journal::{Noted, name_of_publish};
use crate::harness::nodes::name_of;
use crate::harness::operator::Fault;
use crate::harness::world::{HostId, Millis};

/// Returns the machine of an incarnation.
pub fn host_of(incarnation: &IncarnationId) -> HostId {
    let number =
        incarnation.name.as_str().strip_prefix('n').and_then(|it| it.split_once('@')?.0.parse().ok());
    number.filter(|it| name_of(*it) == incarnation.name).expect("the name of a simulated node")
}

impl History {
    /// Returns the changes of the sessions in the cluster through which a device gets its messages. Those of one session are in order.
    pub(super) fn changes_of(
        &self,
        device: DeviceId,
    ) -> impl DoubleEndedIterator<Item = &Noted<SessionChange>> {
        self.journal
            .sessions
            .iter()
            .filter(move |(client, _)| self.is_receiver(device, client))
            .flat_map(|(_, all)| all)
    }

    /// Returns the changes on a connection's node from its CONNACK until the node has ended it. The last one says why.
    pub(super) fn changes_on(&self, connection: &Connection) -> Vec<&Noted<SessionChange>> {
        let own = self
            .changes_of(connection.device)
            .filter(|it| it.node == connection.node && it.at >= connection.asked);
        let open = own.skip_while(|it| !matches!(it.event, SessionChange::Opened { .. }));
        let until = connection.ended.map_or(Millis::MAX, |(at, _)| at + CLOCKS_APART);
        open.take_while(|it| it.at <= until).collect()
    }

    /// Returns whether a connection's node has closed it, because another node had published its will.
    pub(super) fn is_closed_for_will(&self, connection: &Connection) -> bool {
        self.changes_on(connection).iter().any(|it| it.event == SessionChange::ClosingForWill)
    }

    /// Returns why a connection's node has closed it, if it has done so just before the device. An earlier close is that of the
    /// connection which this one has replaced.
    pub(super) fn close_reason(&self, connection: &Connection) -> Option<&'static str> {
        let (ended, _) = connection.ended?;
        let mut recent =
            self.changes_on(connection).into_iter().filter(|it| it.at + self.notice >= ended).rev();
        recent.find_map(|it| match it.event {
            SessionChange::Closed { reason } => Some(reason),
            _ => None,
        })
    }

    /// Returns the times and the nodes at which a device's session was imported.
    pub(super) fn imports_of(&self, device: DeviceId) -> impl Iterator<Item = (Millis, HostId)> {
        self.changes_of(device).filter(|it| it.event == SessionChange::Imported).map(|it| (it.at, it.node))
    }

    /// Returns whether a fault has kept two nodes apart at this time, or so shortly before it that they cannot know better.
    pub(super) fn were_parted(&self, one: HostId, other: HostId, at: Millis) -> bool {
        self.faults_in(at..at + 1).any(|it| self.parts(it, one, other))
    }

    /// Returns whether a message was given a name more than once: its publisher has sent it again, and a node has taken it for new.
    pub(super) fn is_published_again(&self, id: MessageId) -> bool {
        self.journal.names_of(&self.payload(id)).len() > 1
    }

    /// Returns the publishes of the message with this payload, each with its time and its node.
    pub(super) fn publishes_of(&self, payload: &str) -> Vec<(Millis, HostId)> {
        self.journal
            .names_of(payload)
            .iter()
            .map(|(at, (origin, _))| (*at, self.journal.origins[origin]))
            .collect()
    }

    /// Returns whether a node has given a message to a member again: while a fault parted it from the message's holder, or in
    /// place of an origin whose process has ended.
    pub(super) fn is_shared_again(&self, id: MessageId) -> bool {
        let payload = self.payload(id);
        let names = self.journal.names_of(&payload);
        let is_taken_back = self.journal.decisions.iter().any(|it| match &it.event {
            NodeEvent::SharedAgain { holder, publishes } => {
                publishes
                    .names()
                    .any(|publish| names.iter().any(|(_, name)| *name == name_of_publish(publish)))
                    && self.were_parted(it.node, host_of(holder), it.at)
            }
            _ => false,
        });
        let has_ended = |node, time: Range<Millis>| {
            self.incidents.iter().any(|it| {
                it.node == node
                    && it.fault.ends_process()
                    && overlap(&(it.time.start..it.ended.unwrap_or(it.time.end) + 1), &time)
            })
        };
        let publishes = self.publishes_of(&payload);
        is_taken_back || publishes.windows(2).any(|it| has_ended(it[0].1, it[0].0..it[1].0 + 1))
    }

    /// Returns whether a keeper has given a job of its node to this member, and that node's process had ended before it could
    /// learn of the delivery at this time.
    pub(super) fn is_shared_by_keeper(&self, id: MessageId, member: DeviceId, delivered: Millis) -> bool {
        let Some(&(published, origin)) = self.publishes_of(&self.payload(id)).first() else { return false };
        let mut takeovers = self.journal.decisions.iter().filter(|it| {
            matches!(&it.event, NodeEvent::TookOver { of } if host_of(of) == origin) && it.at > published
        });
        let taken = self.takings(id, member).pop().map_or(0, |it| it.at);
        takeovers.any(|it| it.at <= taken)
            && self.process_end(origin, published..delivered + self.notice).is_some()
    }

    /// Returns whether two nodes have published the will of a connection, and a partition was between them at one of these times.
    pub(super) fn is_will_on_both_sides(&self, id: ConnectionId) -> bool {
        self.publishes_of(&format!("offline {id}")).windows(2).any(|pair| {
            let is_between = |it: &Incident| is_apart(it) && self.parts(it, pair[0].1, pair[1].1);
            pair.iter().any(|(at, _)| self.faults_in(*at..at + self.notice).any(is_between))
        })
    }

    /// Returns whether a node has imported a device's session while a fault kept it from the node of this connection.
    pub(super) fn is_imported_unaware(&self, connection: &Connection) -> bool {
        let mut imports = self.imports_of(connection.device);
        imports.any(|(at, node)| at >= connection.asked && self.were_parted(node, connection.node, at))
    }

    /// Returns whether a node has read a device's session from an old disk in this time, and could not be told better.
    pub(super) fn is_restored_from_old_disk(&self, device: DeviceId, time: Range<Millis>) -> bool {
        let restores =
            self.changes_of(device).filter(|it| it.event == SessionChange::Restored && time.contains(&it.at));
        { restores }.any(|restore| {
            let mut faults = self.faults_in(restore.at..restore.at + 1);
            faults.any(|it| {
                (it.fault, it.node) == (Fault::OldDisk, restore.node)
                    && (self.has_company(it) || !it.had_replica)
            })
        })
    }

    /// Returns when sessions of a device have taken a message, in order.
    pub(super) fn takings(
        &self,
        id: MessageId,
        device: DeviceId,
    ) -> Vec<&Noted<(NamedReceiver, MessageWay)>> {
        let names = self.journal.names_of(&self.payload(id)).iter();
        let all = names.flat_map(|(_, name)| self.journal.takings.get(name)).flatten();
        let mut own = Vec::from_iter(all.filter(|it| self.is_receiver(device, &it.event.0.name)));
        own.sort_by_key(|it| it.at);
        own
    }

    /// Returns when backlogs have dropped a message as obsolete, and why.
    pub(super) fn obsolescences(&self, id: MessageId) -> impl Iterator<Item = &Noted<Obsolescence>> {
        let names = self.journal.names_of(&self.payload(id)).iter();
        names.flat_map(|(_, name)| self.journal.obsolete.get(name)).flatten()
    }

    /// Returns whether a node has made a device's session anew, or of another copy, in this time.
    pub(super) fn is_rebuilt(&self, device: DeviceId, time: Range<Millis>) -> bool {
        use SessionChange::*;
        self.changes_of(device).any(|it| {
            time.contains(&(it.at + CLOCKS_APART))
                && (matches!(
                    it.event,
                    Opened { is_present: false } | Restored | Revived { .. } | Imported | Merging { .. }
                ) || self.opens_kept_copy(device, it))
        })
    }

    /// Returns whether a change opens a copy that its node had offered to a later owner.
    fn opens_kept_copy(&self, device: DeviceId, change: &Noted<SessionChange>) -> bool {
        use SessionChange::*;
        let earlier = self.changes_of(device).rev().filter(|it| it.node == change.node && it.at < change.at);
        let mut fates = earlier.filter(|it| matches!(it.event, Kept { .. } | Ended | Opened { .. }));
        matches!(change.event, Opened { .. })
            && fates.next().is_some_and(|it| matches!(it.event, Kept { .. }))
    }

    /// Returns whether a keeper has taken over from a running node since this time, while a fault parted the two.
    pub(super) fn is_taken_over_alive(&self, node: HostId, since: Millis) -> bool {
        self.journal.decisions.iter().any(|it| {
            matches!(&it.event, NodeEvent::TookOver { of } if host_of(of) == node)
                && it.at >= since
                && self
                    .faults_in(it.at..it.at + 1)
                    .any(|fault| is_apart(fault) && self.parts(fault, it.node, node))
        })
    }

    /// Returns whether the cluster's time has differed between nodes, or from its own past, in this time.
    pub(super) fn have_clocks_differed(&self, time: &Range<Millis>) -> bool {
        let leads = self.journal.leads.iter();
        let before =
            BTreeMap::from_iter(leads.clone().filter(|it| it.at < time.start).map(|it| (it.node, it.event)));
        let all = Vec::from_iter(
            leads.filter(|it| time.contains(&it.at)).map(|it| it.event).chain(before.into_values()),
        );
        all.iter()
            .max()
            .zip(all.iter().min())
            .is_some_and(|(most, least)| most.abs_diff(*least) > 2 * CLOCKS_APART)
    }

    /// Returns the times at which nodes have deleted records for lack of room, of which some were younger than this time.
    pub(super) fn evictions_of(&self, recorded: Millis) -> impl Iterator<Item = Millis> {
        let reaches = move |it: &&Noted<NodeEvent>| match it.event {
            NodeEvent::RecordsEvicted { kept, .. } => {
                recorded + kept.as_millis() as Millis <= it.at + CLOCKS_APART
                    || it.at > recorded && self.have_clocks_differed(&(recorded..it.at))
            }
            _ => false,
        };
        self.journal.decisions.iter().filter(reaches).map(|it| it.at)
    }
}

/// The most by which the times of two processes differ, because they run in turns.
const CLOCKS_APART: Millis = 25;

/// Returns whether a node has a session from this change on.
pub(super) fn takes_session(change: &SessionChange) -> bool {
    use SessionChange::*;
    matches!(change, Opened { .. } | Arrived { .. } | Restored | Revived { .. } | Imported)
}

impl Excuses<'_> {
    /// Returns the times in which a device's session may have had two copies that differ. A *fork* begins where a node makes a new
    /// session although another one has had it, or continues it from a replica.
    pub(super) fn find_forks(&self, device: DeviceId) -> Vec<Range<Millis>> {
        let (history, mut forks) = (self.history, Vec::new());
        for change in history.changes_of(device) {
            let end = match &change.event {
                SessionChange::Opened { is_present: false } => {
                    self.lacks_session_until(device, change.node, change.at)
                }
                SessionChange::Revived { of } => {
                    self.lacks_replica_until(device, host_of(of), change.node, change.at)
                }
                _ => None,
            };
            // A node that only stutters may be too late for a CONNECT. But it is not down, and has all of its sessions.
            let is_down =
                |it: &Incident| it.fault != Fault::Stutter && (it.fault.ends_process() || is_apart(it));
            let end = end.filter(|_| {
                history
                    .faults_in(change.at.saturating_sub(NEW_LINE + history.notice)..change.at + 1)
                    .any(is_down)
            });
            forks.extend(end.map(|end| history.troubled_since(change.at)..end + 2 * history.notice));
        }
        forks
    }

    /// Returns whether a device's session has moved, or outlived a crash, just after a heal that has followed this time.
    pub(super) fn has_changed_node_after_heal(&self, device: DeviceId, since: Millis) -> bool {
        use SessionChange::*;
        let history = self.history;
        let mut changes = history
            .changes_of(device)
            .filter(|it| matches!(it.event, Arrived { .. } | Restored | Revived { .. }));
        changes.any(|change| {
            let mut partitions =
                history.incidents.iter().filter(|it| is_apart(it) && history.lasting(it).contains(&since));
            partitions.any(|it| (it.time.end..history.lasting(it).end + history.notice).contains(&change.at))
        })
    }

    /// Returns the end of the partition or outage that has kept a node from a device's session and from its replica at this time.
    pub(super) fn lacks_session_until(&self, device: DeviceId, node: HostId, at: Millis) -> Option<Millis> {
        let history = self.history;
        let earlier = || history.changes_of(device).filter(|it| it.at + CLOCKS_APART < at);
        let has_ended = |taken: &Noted<SessionChange>| {
            earlier().any(|it| it.node == taken.node && it.at > taken.at && it.event == SessionChange::Ended)
        };
        let held =
            earlier().filter(|it| takes_session(&it.event)).max_by_key(|it| (!has_ended(it), it.at))?;
        let is_out_of_reach = history.were_parted(held.node, node, at)
            || history.site_of(held.node) != history.site_of(node)
            || history.faults_in(held.at..at).any(|it| it.node == held.node && it.fault.ends_process());
        self.lacks_replica_until(device, held.node, node, at).filter(|_| is_out_of_reach)
    }

    /// Returns the end of the partition or outage that has kept a node from all current replicas of another one at this time.
    fn lacks_replica_until(&self, device: DeviceId, of: HostId, node: HostId, at: Millis) -> Option<Millis> {
        // The node has decided after the timeouts of a CONNECT.
        let (history, asked) = (self.history, at.saturating_sub(self.history.notice)..at + 1);
        let stays_in_site = history.has(Feature::ThinLines) && !history.devices[device].is_remote();
        let splits = if stays_in_site { &self.splits_in_sites } else { &self.splits };
        let end =
            splits.iter().chain(&self.outages).filter(|it| overlap(it, &asked)).map(|it| it.end).max()?;
        let is_hidden = history.site_of(of) != history.site_of(node)
            || history.faults_in(asked).any(|it| history.hides_replicas(it));
        is_hidden.then_some(end)
    }
}
