//! The other members of the cluster and their addresses, as reported by membership gossip and links.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::{IncarnationEnd, KeeperNames};
use rumormq_gossip::chitchat::{self, Liveness};
use rumormq_gossip::{IncarnationId, NodeName, Status};
use rumormq_machine::clock;
use rumormq_wire::{
    AWAITED_KEEPERS_KEY, BACKLOGS_FULL_KEY, BLOCKS_DECLINED_FOR_NODES_KEY, CLUSTER_FOUNDED_AT_KEY,
    DISKLESS_NODE_KEY, FAILING_DISK_KEY, FORMER_KEEPER_KEY, HEIR_OF_ORIGINS_KEY, JOIN_PROGRESS_KEY,
    KEEPER_NAME_KEY, KNOWS_ALL_MEMBERS_KEY, LARGEST_BACKLOGS_KEY, LAST_COMPLETE_REPLICA_KEY,
    LINK_PROTOCOL_KEY, NODE_STATUS_DRAINING, NODE_STATUS_KEY, NODE_ZONE_KEY, PROCESS_IDENTITY_KEY,
    RECOVERY_STATUS_KEY, RECOVERY_STATUS_RESUMED, REPLICATION_WORK_LEFT_KEYS, STOPS_WITHOUT_BACKLOG_KEY,
    WILLS_KEEPER_KEY, read_origins,
};
use tokio::sync::mpsc;

use crate::link::{AdvertisedAddresses, LinkHello};

/// The time within which a process that has crashed is found dead.
const CRASH_DETECTED_WITHIN: Duration = Duration::from_secs(10);

/// The other members by incarnation. Membership limits their number.
#[derive(Debug, Default)]
pub struct MemberTable {
    known: Mutex<BTreeMap<IncarnationId, MemberInfo>>,
    /// Whether any member may have [no room for backlogs](MemberInfo::is_full). It can be read without the lock.
    may_be_full: AtomicBool,
}

/// The published data of a member.
#[derive(Clone, Debug, Default)]
pub struct MemberInfo {
    /// The address for links.
    pub cluster_addr: Option<SocketAddr>,
    /// The addresses that the member announces.
    pub addresses: AdvertisedAddresses,
    /// Whether it answers probes.
    pub alive: bool,
    /// Whether it is about to leave.
    pub draining: bool,
    /// The nodes that hold, or have held, the member's replica.
    pub keepers: KeeperNames,
    /// The nodes for whose replicas this member, as their keeper, has declined blocks of message bodies.
    pub declined: Vec<String>,
    /// The number of the member's last replica that a keeper has received completely.
    pub replicated: Option<u64>,
    /// Whether the member has run long enough to know all members; see [`KNOWS_ALL_MEMBERS_KEY`].
    pub knows_all: bool,
    /// Whether the member has no data directory. `None` until its gossip has arrived.
    pub is_diskless: Option<bool>,
    /// The thousands of sessions that the member has still to replicate, and to take over; see [`REPLICATION_WORK_LEFT_KEYS`].
    pub work_left: [u64; 2],
    /// Whether the member is alive and has no room for backlogs; see [`BACKLOGS_FULL_KEY`].
    pub is_full: bool,
    /// Whether the member's disk fails or hangs.
    pub has_failing_disk: bool,
    /// The highest link protocol that it speaks, if it says so.
    pub protocol: Option<u16>,
    /// The origins whose undelivered messages this member sends in their place.
    pub heir_of: Vec<IncarnationId>,
    /// When its cluster was founded, unless it is still joining.
    pub founded: Option<u64>,
    /// Its progress, if it has started without the state of its cluster.
    pub join_progress: Option<JoinProgress>,
    /// Whether the sessions of the member's earlier incarnations have routes again. `None` until its gossip has
    /// arrived.
    pub has_sessions: Option<bool>,
    /// The member's largest named backlogs with their message counts, in JSON; see [`LARGEST_BACKLOGS_KEY`].
    pub inventory: Option<Arc<str>>,
    /// How this incarnation has ended (for example stopped or crashed), as of the last membership event.
    end: IncarnationEnd,
    /// When the member closed a working link, which suggests a crash. A new link resets this.
    closed_at: Option<Instant>,
    /// The node's previous incarnation and how it ended, once that incarnation is removed from the table.
    predecessor: Option<(rumormq_gossip::Incarnation, IncarnationEnd)>,
    /// Its zone.
    pub zone: Option<String>,
    /// How many milliseconds its clock was ahead when its link came up, including the travel time of the message.
    pub clock_skew_ms: Option<i64>,
}

/// The progress of a node that has started without the state of the cluster which it is to join.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JoinProgress {
    /// The node has not reached all its seeds, or is fetching the state.
    AwaitsSeeds,
    /// The node has reached all its seeds, and none of them has the state.
    AwaitsOthers,
    /// The node has the state, or has founded the cluster.
    Done,
}

impl JoinProgress {
    /// Returns the value of [`JOIN_PROGRESS_KEY`].
    pub fn name(self) -> &'static str {
        match self {
            JoinProgress::AwaitsSeeds => "seeds",
            JoinProgress::AwaitsOthers => "others",
            JoinProgress::Done => "done",
        }
    }

    fn named(name: &str) -> JoinProgress {
        let later = [JoinProgress::AwaitsOthers, JoinProgress::Done];
        later.into_iter().find(|it| it.name() == name).unwrap_or(JoinProgress::AwaitsSeeds)
    }
}

impl MemberInfo {
    /// Returns how the member has ended, assuming that it has. A recently closed link counts as a crash.
    fn presumed_end(&self, now: Instant) -> IncarnationEnd {
        self.end.max(if self.closed_at.is_some_and(|at| now < at + CRASH_DETECTED_WITHIN) {
            IncarnationEnd::Crashed
        } else {
            IncarnationEnd::Silent
        })
    }

    /// Creates a member of which only the addresses are known.
    fn at(addresses: AdvertisedAddresses) -> MemberInfo {
        MemberInfo { cluster_addr: addresses.cluster.parse().ok(), addresses, ..MemberInfo::default() }
    }
}

impl MemberTable {
    /// Returns what a member has published. All of it is empty if the member is not known.
    pub fn published_by(&self, incarnation_id: &IncarnationId) -> MemberInfo {
        self.known.lock().get(incarnation_id).cloned().unwrap_or_default()
    }

    /// Returns the address of a member for links and datagrams.
    pub(crate) fn address_of(&self, incarnation_id: &IncarnationId) -> Option<SocketAddr> {
        self.known.lock().get(incarnation_id)?.cluster_addr
    }

    /// Returns when a member's cluster was founded: `None` until its gossip has arrived, `Some(None)` while it is
    /// joining.
    pub fn founded(&self, incarnation_id: &IncarnationId) -> Option<Option<u64>> {
        self.known
            .lock()
            .get(incarnation_id)
            .filter(|member| member.protocol.is_some())
            .map(|member| member.founded)
    }

    /// Returns `false` if all members have [room for backlogs](MemberInfo::is_full). It takes no lock.
    #[inline]
    pub fn may_have_full_member(&self) -> bool {
        self.may_be_full.load(Ordering::Relaxed)
    }

    /// Returns whether the node with this name has [no room for backlogs](MemberInfo::is_full).
    pub fn is_full(&self, name: &NodeName) -> bool {
        self.may_have_full_member()
            && self.known.lock().iter().any(|(incarnation_id, it)| it.is_full && incarnation_id.name == *name)
    }

    /// Notes the addresses and the clock from the HELLO of a link. It does not change whether the member is alive.
    pub(crate) fn note_hello(&self, hello: &LinkHello, wall_clock_ms: u64) {
        let mut known = self.known.lock();
        let member = known
            .entry(hello.incarnation_id.clone())
            .or_insert_with(|| MemberInfo::at(hello.addresses.clone()));
        (member.addresses, member.closed_at) = (hello.addresses.clone(), None);
        // The arithmetic wraps, because the peer can send any number.
        member.clock_skew_ms =
            Some(hello.time_ms.wrapping_add_signed(hello.clock.wall_offset_ms).wrapping_sub(wall_clock_ms)
                as i64);
    }

    /// Notes a member that another peer has told of. If the member is known already, it has announced its addresses
    /// itself, and these are kept. Invalid addresses are ignored.
    pub(crate) fn note_introduction(&self, incarnation_id: IncarnationId, addresses: AdvertisedAddresses) {
        if addresses.are_valid() {
            self.known.lock().entry(incarnation_id).or_insert(MemberInfo::at(addresses));
        }
    }

    /// Returns for each incarnation its addresses and whether it is alive, or `None` if it is not known.
    pub fn look_up<'a>(
        &self,
        incarnation_ids: impl Iterator<Item = &'a IncarnationId>,
    ) -> Vec<Option<(AdvertisedAddresses, bool)>> {
        let known = self.known.lock();
        let look_up =
            |incarnation_id| known.get(incarnation_id).map(|member| (member.addresses.clone(), member.alive));
        incarnation_ids.map(look_up).collect()
    }

    /// Records what membership gossip reports of a member.
    pub fn note(&self, observation: &chitchat::Observation) {
        let mut known = self.known.lock();
        if observation.liveness == Liveness::Forgotten || member_status(observation) == Status::Left {
            drop(known);
            return self.forget(&observation.replica);
        }
        let text = |key: &str| observation.keys.get(key).cloned();
        let before = known.get(&observation.replica);
        let member = MemberInfo {
            cluster_addr: Some(observation.cluster_addr),
            addresses: AdvertisedAddresses {
                // If the member's HELLO had a host name, that is kept instead of the address.
                cluster: before.map_or_else(
                    || observation.cluster_addr.to_string(),
                    |known| known.addresses.cluster.clone(),
                ),
                // The HELLO may have had addresses that gossip has not brought yet.
                mqtt: text("mqtt").or_else(|| before.and_then(|known| known.addresses.mqtt.clone())),
                http: text("http").or_else(|| before.and_then(|known| known.addresses.http.clone())),
            },
            alive: observation.liveness == Liveness::Alive,
            draining: text(NODE_STATUS_KEY).as_deref() == Some(NODE_STATUS_DRAINING),
            keepers: KeeperNames {
                present: text(KEEPER_NAME_KEY).filter(|name| !name.is_empty()),
                former: text(FORMER_KEEPER_KEY),
                of_wills: text(WILLS_KEEPER_KEY).filter(|name| !name.is_empty()),
                awaited: text(AWAITED_KEEPERS_KEY)
                    .unwrap_or_default()
                    .split_whitespace()
                    .map(str::to_owned)
                    .collect(),
            },
            declined: text(BLOCKS_DECLINED_FOR_NODES_KEY)
                .unwrap_or_default()
                .split_whitespace()
                .map(str::to_owned)
                .collect(),
            replicated: text(LAST_COMPLETE_REPLICA_KEY)
                .and_then(|number| number.parse().ok())
                .max(before.and_then(|it| it.replicated)),
            work_left: REPLICATION_WORK_LEFT_KEYS
                .map(|key| text(key).and_then(|left| left.parse().ok()).unwrap_or(0)),
            is_diskless: text(LINK_PROTOCOL_KEY).map(|_| text(DISKLESS_NODE_KEY).is_some()),
            knows_all: text(KNOWS_ALL_MEMBERS_KEY).is_some(),
            is_full: observation.liveness == Liveness::Alive
                && text(BACKLOGS_FULL_KEY).is_some_and(|it| !it.is_empty()),
            has_failing_disk: text(FAILING_DISK_KEY).is_some_and(|it| !it.is_empty()),
            protocol: text(LINK_PROTOCOL_KEY).and_then(|number| number.parse().ok()),
            heir_of: read_origins(&text(HEIR_OF_ORIGINS_KEY).unwrap_or_default()),
            founded: text(CLUSTER_FOUNDED_AT_KEY).and_then(|time| time.parse().ok()),
            join_progress: text(JOIN_PROGRESS_KEY).map(|name| JoinProgress::named(&name)),
            has_sessions: text(PROCESS_IDENTITY_KEY).map(|_| {
                text(RECOVERY_STATUS_KEY).is_none_or(|it| it.is_empty() || it == RECOVERY_STATUS_RESUMED)
            }),
            zone: text(NODE_ZONE_KEY),
            inventory: text(LARGEST_BACKLOGS_KEY).map(Into::into),
            end: match before {
                _ if text(STOPS_WITHOUT_BACKLOG_KEY).is_some() => IncarnationEnd::Empty,
                _ if member_status(observation) == Status::Stopped => IncarnationEnd::Stopped,
                Some(before) if observation.liveness != Liveness::Alive => before.presumed_end(clock::now()),
                _ => IncarnationEnd::Silent,
            },
            closed_at: before.and_then(|known| known.closed_at),
            predecessor: before.and_then(|known| known.predecessor),
            clock_skew_ms: before.and_then(|known| known.clock_skew_ms),
        };
        let may_change = member.is_full || self.may_have_full_member();
        known.insert(observation.replica.clone(), member);
        if may_change {
            self.may_be_full.store(known.values().any(|member| member.is_full), Ordering::Relaxed);
        }
    }

    /// Notes that the other end has closed a link that worked until then.
    pub(crate) fn note_link_closed_by_peer(&self, incarnation_id: &IncarnationId, now: Instant) {
        self.known.lock().get_mut(incarnation_id).into_iter().for_each(|member| member.closed_at = Some(now));
    }

    /// Notes that a keeper has all of a member's replica number `series`, before gossip says so.
    pub fn note_replicated(&self, incarnation_id: &IncarnationId, series: u64) {
        if let Some(member) = self.known.lock().get_mut(incarnation_id) {
            member.replicated = member.replicated.max(Some(series));
        }
    }

    /// Returns pairs of an origin and its heir: a member that sends the origin's undelivered messages in its place.
    pub fn origins_and_heirs(&self) -> Vec<(IncarnationId, IncarnationId)> {
        let known = self.known.lock();
        let heirs =
            known.iter().flat_map(|(heir, member)| member.heir_of.iter().map(move |origin| (origin, heir)));
        heirs.map(|(origin, heir)| (origin.clone(), heir.clone())).collect()
    }

    /// Removes an incarnation that will not come back. The entry of the node's next incarnation keeps how it ended.
    pub fn forget(&self, incarnation_id: &IncarnationId) {
        let mut known = self.known.lock();
        let Some(ended) = known.remove(incarnation_id) else { return };
        if let Some((_, next)) =
            known.range_mut(incarnation_id..).next().filter(|(next, _)| next.name == incarnation_id.name)
        {
            next.predecessor = Some((incarnation_id.incarnation, ended.presumed_end(clock::now())));
        }
    }

    /// Returns how an incarnation has ended, assuming that it has. This works after its removal, too, because the
    /// node's next incarnation may ask.
    pub fn end_of(&self, start: &IncarnationId, now: Instant) -> IncarnationEnd {
        let known = self.known.lock();
        let ends =
            known.range(start..).take_while(|(it, _)| it.name == start.name).filter_map(|(it, member)| {
                match it == start {
                    true => Some(member.presumed_end(now)),
                    false => {
                        member.predecessor.filter(|(of, _)| *of == start.incarnation).map(|(_, end)| end)
                    }
                }
            });
        ends.fold(IncarnationEnd::Silent, Ord::max)
    }

    /// Returns how many milliseconds the clocks of linked members were ahead.
    pub fn clock_skews(&self) -> Vec<(IncarnationId, i64)> {
        let known = self.known.lock();
        known
            .iter()
            .filter_map(|(incarnation_id, member)| Some((incarnation_id.clone(), member.clock_skew_ms?)))
            .collect()
    }

    /// Returns the members that are alive, or linked according to `is_linked`, with their announced
    /// addresses and [`MemberInfo::is_diskless`].
    pub fn present(
        &self,
        is_linked: impl Fn(&IncarnationId) -> bool,
    ) -> Vec<(IncarnationId, String, Option<bool>)> {
        let known = self.known.lock();
        let present =
            known.iter().filter(|(incarnation_id, member)| member.alive || is_linked(incarnation_id));
        present
            .map(|(incarnation_id, member)| {
                (incarnation_id.clone(), member.addresses.cluster.clone(), member.is_diskless)
            })
            .collect()
    }

    /// Returns the members that are not about to leave, with their addresses.
    pub fn staying(&self) -> Vec<(IncarnationId, AdvertisedAddresses)> {
        let known = self.known.lock();
        let staying = known.iter().filter(|(_, member)| !member.draining);
        staying.map(|(incarnation_id, member)| (incarnation_id.clone(), member.addresses.clone())).collect()
    }

    /// Returns the addresses for links and whether the members are alive, by name and incarnation.
    pub fn addresses(&self) -> Vec<(IncarnationId, SocketAddr, bool)> {
        let known = self.known.lock();
        let members = known.iter();
        members
            .filter_map(|(incarnation_id, member)| {
                Some((incarnation_id.clone(), member.cluster_addr?, member.alive))
            })
            .collect()
    }
}

/// The events of the membership protocol.
pub type Observations = mpsc::Receiver<chitchat::Observation>;

/// Returns the status that a member announces.
pub fn member_status(observation: &chitchat::Observation) -> Status {
    match observation.keys.get(NODE_STATUS_KEY).map(String::as_str) {
        Some("stopped") => Status::Stopped,
        Some("left") => Status::Left,
        _ => Status::Running,
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;
    use crate::link::SUPPORTED_PROTOCOLS;

    #[test]
    fn any_clock_of_a_peer_is_handled() {
        let incarnation_id =
            IncarnationId { name: NodeName::parse("a@h").expect("a name"), incarnation: Incarnation(1) };
        let members = MemberTable::default();
        for (theirs, ours, skew) in [
            (1_500, 1_000, 500),
            (1_000, 1_500, -500),
            (1 << 63, 1, i64::MAX),
            (u64::MAX, 0, -1),
            (0, u64::MAX, 1),
        ] {
            let hello = LinkHello {
                site: Default::default(),
                transport: Default::default(),
                listens_at: Vec::new(),
                cluster: "c".to_owned(),
                protocol: SUPPORTED_PROTOCOLS,
                incarnation_id: incarnation_id.clone(),
                addresses: AdvertisedAddresses {
                    cluster: "127.0.0.1:1".to_owned(),
                    ..AdvertisedAddresses::default()
                },
                gossip: Vec::new(),
                forwards_received: BTreeMap::new(),
                time_ms: theirs,
                clock: Default::default(),
            };
            members.note_hello(&hello, ours);
            assert_eq!(members.clock_skews(), [(incarnation_id.clone(), skew)]);
        }
    }

    #[test]
    fn an_introduction_without_a_valid_address_is_ignored() {
        let incarnation_id =
            IncarnationId { name: NodeName::parse("a@h").expect("a name"), incarnation: Incarnation(1) };
        let at = |cluster: &str| AdvertisedAddresses {
            cluster: cluster.to_owned(),
            ..AdvertisedAddresses::default()
        };
        let members = MemberTable::default();
        for address in ["", "h", "h:x", &format!("{}:1", "h".repeat(1_000_000))] {
            members.note_introduction(incarnation_id.clone(), at(address));
        }
        members.note_introduction(
            incarnation_id.clone(),
            AdvertisedAddresses { http: Some("h".repeat(300)), ..at("h:1") },
        );
        assert_eq!(members.look_up([&incarnation_id].into_iter())[0], None);
        members.note_introduction(incarnation_id.clone(), at("127.0.0.1:1"));
        assert_eq!(members.look_up([&incarnation_id].into_iter())[0], Some((at("127.0.0.1:1"), false)));
    }
}
