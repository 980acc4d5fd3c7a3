//! The state of a node, as operators see it.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use super::Node;
use crate::delta::SetId;
use crate::element::Element;
use crate::head::Head;
use crate::incarnation_id::{IncarnationId, NodeName};
use crate::membership::MemberState;

/// The round trips that a new member's first heartbeat may take on a slow network, behind its dials, and the cap on that time.
const FIRST_HEARTBEAT_ROUND_TRIPS_AND_MAX: (u32, Duration) = (256, Duration::from_secs(30));

/// How a member can be reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkState {
    /// Over a link.
    Direct,
    /// Through the given peer.
    Relayed(IncarnationId),
    /// It cannot be reached.
    None,
}

/// The state of one incarnation's lane in one set on this node.
#[derive(Clone, Debug, PartialEq)]
pub struct LaneStatus {
    /// The set.
    pub set: SetId,
    /// The newest head that was mentioned. Its hash is zero if only the sequence number is known.
    pub known: Head,
    /// The head that has been applied.
    pub applied: Head,
    /// How long a newer state has been known that is not applied yet.
    pub lag: Option<Duration>,
    /// The sequence number of this node's own lane that the member has applied.
    pub acked_seq: u64,
}

impl LaneStatus {
    /// Returns the number of changes that are known but not applied.
    pub fn lag_ops(&self) -> u64 {
        self.known.seq.saturating_sub(self.applied.seq)
    }
}

/// The state of another incarnation.
#[derive(Clone, Debug, PartialEq)]
pub struct MemberStatus {
    /// The node and its incarnation.
    pub replica: IncarnationId,
    /// `None` if only third nodes have mentioned it.
    pub state: Option<MemberState>,
    /// Whether its elements count.
    pub visible: bool,
    /// How it can be reached.
    pub link: LinkState,
    /// Round trip time of the last answered ping.
    pub rtt: Option<Duration>,
    /// Its lanes, by set.
    pub lanes: Vec<LaneStatus>,
}

impl Node {
    /// Returns all other known incarnations, by name and number.
    pub fn members(&self, now: Instant) -> Vec<MemberStatus> {
        let lane = |incarnation_id: &IncarnationId, member: &super::MemberRecord, set: SetId| {
            let applied = self.lane(set, incarnation_id).map_or(Head::default(), |lane| lane.head());
            LaneStatus {
                set,
                known: member.known_head(set, applied),
                applied,
                lag: member.lags_since(set).map(|since| now.saturating_duration_since(since)),
                acked_seq: member.acked(set),
            }
        };
        let status = |(incarnation_id, member): (&IncarnationId, &super::MemberRecord)| MemberStatus {
            replica: incarnation_id.clone(),
            state: member.state,
            visible: self.is_visible(incarnation_id),
            link: match self.graph.next_hop(incarnation_id, now) {
                _ if self.links.contains_key(incarnation_id) => LinkState::Direct,
                Some(through) => LinkState::Relayed(through.clone()),
                None => LinkState::None,
            },
            rtt: member.rtt,
            lanes: self.awaited_sets().map(|set| lane(incarnation_id, member, set)).collect(),
        };
        self.members.iter().map(status).collect()
    }

    /// Returns whether only third nodes have mentioned an incarnation, and so recently that its heartbeats may be on their way.
    pub fn is_just_mentioned(&self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        let (round_trips, most) = FIRST_HEARTBEAT_ROUND_TRIPS_AND_MAX;
        let without_network = now.checked_sub((round_trips * self.round_trip).min(most)).unwrap_or(now);
        self.members.get(incarnation_id).is_some_and(|it| it.state.is_none() && it.is_new(without_network))
    }

    /// Returns whether an incarnation, or a later one of its node, is known to have left for good.
    pub fn has_left(&self, incarnation_id: &IncarnationId) -> bool {
        self.departed.has_left(incarnation_id)
    }

    /// Returns the other incarnations in a state that `is_wanted` accepts, by name and number.
    pub fn members_in(
        &self,
        is_wanted: impl Fn(MemberState) -> bool,
    ) -> impl Iterator<Item = &IncarnationId> {
        let wanted = move |member: &super::MemberRecord| member.state.is_some_and(&is_wanted);
        self.members
            .iter()
            .filter(move |(_, member)| wanted(member))
            .map(|(incarnation_id, _)| incarnation_id)
    }

    /// Returns the other incarnations that have not left, by name and number. Some of them may be known only from
    /// other nodes, which have their lanes.
    pub fn replicas(&self) -> impl Iterator<Item = &IncarnationId> {
        let has_left = |member: &super::MemberRecord| member.state == Some(MemberState::Left);
        self.members
            .iter()
            .filter(move |(_, member)| !has_left(member))
            .map(|(incarnation_id, _)| incarnation_id)
    }

    /// Returns whether lanes of this incarnation are merged.
    pub fn is_member(&self, incarnation_id: &IncarnationId) -> bool {
        self.members.contains_key(incarnation_id)
    }

    /// Returns the state of a member.
    pub fn member_state(&self, incarnation_id: &IncarnationId) -> Option<MemberState> {
        self.members.get(incarnation_id)?.state
    }

    /// Returns the number of names that more than one live node has, this one included. These are the conflicts of
    /// [`Event::Conflict`](crate::Event::Conflict), for as long as they last.
    pub fn name_conflicts(&self) -> usize {
        let reported = self.live_members().filter(|(_, member)| member.conflict_reported());
        let names: BTreeSet<_> = reported.map(|(incarnation_id, _)| &incarnation_id.name).collect();
        let count = |name: &NodeName| {
            let others = self.incarnations(name).filter(|(_, member)| member.is_live()).count();
            others + usize::from(self.me.name == *name)
        };
        names.into_iter().filter(|name| count(name) > 1).count()
    }

    /// Returns whether an incarnation's elements count: it is live, or a newer incarnation of its node is live and has
    /// not restored everything yet.
    pub fn is_visible(&self, incarnation_id: &IncarnationId) -> bool {
        *incarnation_id == self.me
            || self
                .incarnations(&incarnation_id.name)
                .any(|(same_name, member)| same_name >= incarnation_id && member.is_live())
    }

    /// Returns whether this node has applied the newest known state of every live member in every set, all hashes
    /// agree, and no incarnation must begin a new lane. For a member whose state is not known, the state that linked
    /// peers have is enough.
    pub fn converged(&self) -> bool {
        // If no linked peer has a state of an incarnation that may be dead, that state may never arrive.
        let expected = |member: &super::MemberRecord, set| match member.state {
            None => self.seq_of_linked_peers(set, member),
            Some(_) => member.known_seq(set),
        };
        let up_to_date = |incarnation_id: &IncarnationId, member: &super::MemberRecord| {
            self.awaited_sets().all(|set| match self.lane(set, incarnation_id) {
                Some(lane) => lane.head().seq >= expected(member, set) && !lane.in_doubt(),
                None => expected(member, set) == 0,
            })
        };
        let counts = |member: &super::MemberRecord| member.state.is_none_or(MemberState::is_live);
        !self.revoked.iter().any(|incarnation_id| self.departed.contains(incarnation_id))
            && !self.restart_asked
            && self
                .members
                .iter()
                .all(|(incarnation_id, member)| !counts(member) || up_to_date(incarnation_id, member))
    }

    /// Returns whether this node has a linked peer, and has applied everything in a set that its linked peers are known to
    /// have. Unlike [`Node::converged`], this does not become true because members count as dead.
    pub fn has_caught_up(&self, set: SetId) -> bool {
        let is_linked = !self.links.is_empty() || self.wan_links.values().any(|wan_link| wan_link.is_greeted);
        is_linked
            && self.members.iter().filter(|(_, member)| member.state != Some(MemberState::Left)).all(
                |(id, member)| {
                    self.applied(set, id).map_or(0, |head| head.seq) >= self.seq_of_linked_peers(set, member)
                },
            )
    }

    /// Returns the highest sequence number up to which a linked peer has applied a member's lane.
    fn seq_of_linked_peers(&self, set: SetId, member: &super::MemberRecord) -> u64 {
        let wan_links = self.wan_links.values().map(|wan_link| wan_link.has.get(set, member.slot));
        self.links.values().map(|link| link.has(set, member.slot)).chain(wan_links).max().unwrap_or(0)
    }

    /// Returns the elements of all lanes of a set, by incarnation. `also_hidden` includes those of members that are not
    /// visible.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn elements(
        &self,
        set: SetId,
        also_hidden: bool,
    ) -> impl Iterator<Item = (&IncarnationId, &Element)> {
        let lanes = self.sets[usize::from(set.0)].lanes();
        let shown = lanes.filter(move |(incarnation_id, _)| also_hidden || self.is_visible(incarnation_id));
        shown.flat_map(|(incarnation_id, lane)| {
            lane.visible_elements().map(move |(_, element)| (incarnation_id, element))
        })
    }

    /// Returns the elements of one incarnation's lane.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn elements_of(
        &self,
        set: SetId,
        incarnation_id: &IncarnationId,
    ) -> impl Iterator<Item = &Element> + use<'_> {
        self.lane(set, incarnation_id)
            .into_iter()
            .flat_map(|lane| lane.visible_elements().map(|(_, element)| element))
    }

    /// Returns the state of an incarnation's lane on this node.
    pub fn applied(&self, set: SetId, incarnation_id: &IncarnationId) -> Option<Head> {
        Some(self.lane(set, incarnation_id)?.head())
    }

    /// Returns the dot up to which the pieces of an unfinished transfer of an incarnation's lane have arrived, if there
    /// is one.
    pub fn staged(&self, set: SetId, incarnation_id: &IncarnationId) -> Option<u64> {
        self.lane(set, incarnation_id)
            .filter(|lane| lane.is_staging())
            .map(|lane| lane.wanted_from().0.covered)
    }
}
