//! Tracks from which origins publishes may still come. An origin may be gone for good, unreachable, or not met yet. It
//! may also have *heirs*: nodes that send its undelivered messages in its place.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, MemberState, NodeName};

use super::ReplicatedSets;
use crate::cluster::network::link::SUPPORTED_PROTOCOLS;
use crate::cluster::wire::origin_id_of;
use crate::custody::SessionStreamPosition;
use crate::machine::clock;
use crate::thin::CollectBTree;

/// The time in which gossip brings the changes of a member that this node has just met.
const NEW_MEMBER_GOSSIP_WITHIN: Duration = Duration::from_secs(5);

/// The other origins of which publishes may still come.
pub(crate) struct PossiblePublishOrigins {
    /// The origins, by the number that identifies each in its publishes.
    pub incarnation_ids: HashMap<u64, IncarnationId>,
    /// For each origin, the nodes that send its undelivered messages in its place. This node may be among them.
    pub heirs: BTreeMap<u64, Vec<IncarnationId>>,
    /// The origins that have ended, and for which all nodes that hold their undelivered messages are known.
    pub ended: HashSet<u64>,
    /// The origins that are in the replicated sets.
    members: HashSet<u64>,
    /// Whether `members` has all nodes that may return. After a restart or a partition, that takes a while.
    is_complete: bool,
}

/// The ended origins for which this node has to ask the members who holds their undelivered messages. Each has its
/// node's name if that is known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct UnresolvedOrigins {
    pub origins: BTreeMap<u64, Option<NodeName>>,
    /// A counter of membership changes. Answers are ignored if it has changed since the question.
    pub epoch: u64,
}

/// Origins that are not in the replicated sets, and of which publishes may still come.
pub(super) struct EndedOrigins {
    /// When this node has started, or has last met a member whose announcements it may lack.
    met: Instant,
    /// When an incarnation last ceased to be a member.
    last: Option<Instant>,
    /// The ended origins for which a further heir (a node that holds their undelivered messages) may turn up.
    uncertain: BTreeSet<IncarnationId>,
    /// Like `uncertain`, for origins that are known only by number, because a moved session still waits for them.
    named: BTreeSet<u64>,
    /// The origins whose heirs (nodes that hold their undelivered messages) are all known, by answers in this `epoch`.
    certain: HashSet<u64>,
    /// Grows whenever a member is met or ends, because either can change who holds an origin's undelivered messages.
    epoch: u64,
    /// Pairs of an origin and a node that sends the origin's undelivered messages in its place.
    heirs: Vec<(IncarnationId, IncarnationId)>,
}

impl EndedOrigins {
    pub fn new(started: Instant) -> EndedOrigins {
        EndedOrigins {
            met: started,
            last: None,
            uncertain: BTreeSet::new(),
            named: BTreeSet::new(),
            certain: HashSet::new(),
            epoch: 0,
            heirs: Vec::new(),
        }
    }

    /// Notes that this node has met a member whose announcements it may lack.
    pub fn note_member_met(&mut self, now: Instant) {
        self.met = now;
        self.begin_epoch();
    }

    fn begin_epoch(&mut self) {
        self.epoch += 1;
        self.certain.clear();
    }
}

impl PossiblePublishOrigins {
    /// Returns whether no more publishes can come from this origin: its node has restarted, has left or was forgotten,
    /// and no other node holds its undelivered messages.
    pub fn is_gone(&self, origin: u64) -> bool {
        self.ended.contains(&origin) && !self.incarnation_ids.contains_key(&origin)
    }
}

impl ReplicatedSets {
    /// Returns the other origins from which publishes may still come, by the number that identifies each in its
    /// publishes.
    pub(crate) fn possible_origins(&self) -> HashMap<u64, IncarnationId> {
        let numbered =
            |incarnation_id: &IncarnationId| (origin_id_of(incarnation_id), incarnation_id.clone());
        let mut present: HashMap<u64, IncarnationId> = {
            let ended = self.ended.lock();
            let inherited = ended.heirs.iter().map(|(origin, _)| origin);
            ended.uncertain.iter().chain(inherited).map(numbered).collect()
        };
        let node = self.node();
        present.extend(node.replicas().map(numbered));
        present.remove(&origin_id_of(node.me()));
        present
    }

    /// Notes origins that are known only from the disk, or from a node that delivers in their place. Publishes from
    /// them are expected until all members have answered: gossip may reveal such nodes late, and a session that moves
    /// meanwhile fetches only from expected origins.
    pub(crate) fn note_unconfirmed_origins(&self, origins: impl IntoIterator<Item = IncarnationId>) {
        self.ended.lock().uncertain.extend(origins);
    }

    /// Returns the origins for which some node is known to send their undelivered messages in their place.
    fn origins_with_heirs(&self) -> BTreeSet<u64> {
        self.ended.lock().heirs.iter().map(|(origin, _)| origin_id_of(origin)).collect_set()
    }

    /// Notes origins whose messages a moved session waits for. For those that are no members, this node will ask who
    /// holds their undelivered messages.
    pub(crate) fn request_heir_search(
        &self,
        presence: &PossiblePublishOrigins,
        origins: impl Iterator<Item = u64>,
    ) {
        let doubted = origins.filter(|it| !presence.members.contains(it) && !presence.ended.contains(it));
        self.ended.lock().named.extend(doubted);
    }

    /// Notes that all nodes which hold undelivered messages of these origins are known. Does nothing if the membership
    /// has changed since the members were asked, in `epoch`.
    pub(crate) fn note_heirs_known(&self, origins: &BTreeSet<u64>, epoch: u64) {
        let mut ended = self.ended.lock();
        if ended.epoch == epoch {
            ended.uncertain.retain(|origin| !origins.contains(&origin_id_of(origin)));
            ended.named.retain(|origin| !origins.contains(origin));
            ended.certain.extend(origins);
        }
    }

    /// Returns whether an incarnation is in the replicated sets.
    pub(crate) fn is_member(&self, incarnation_id: &IncarnationId) -> bool {
        self.node().is_member(incarnation_id)
    }

    /// Returns whether an incarnation is a member, and this node has its routes up to the sequence number `routes`.
    pub(crate) fn has_routes_of(&self, incarnation_id: &IncarnationId, routes: u64) -> bool {
        let replication = self.replication.lock();
        replication.node.is_member(incarnation_id) && replication.knows_routes(incarnation_id, routes)
    }

    /// Returns the origin number of the latest incarnation of each other member.
    pub(crate) fn member_origins(&self) -> Vec<u64> {
        let node = self.node();
        let others = node.replicas().filter(|incarnation_id| incarnation_id.name != node.me().name);
        let latest: BTreeMap<&NodeName, &IncarnationId> =
            others.map(|incarnation_id| (&incarnation_id.name, incarnation_id)).collect_map();
        latest.into_values().map(origin_id_of).collect()
    }

    /// Returns whether this node has everything that nodes which may return have written to the replicated sets.
    pub(crate) fn is_current(&self, presence: &PossiblePublishOrigins) -> bool {
        let node = self.node();
        let is_live = |incarnation_id| node.member_state(incarnation_id).is_some_and(MemberState::is_live);
        presence.is_complete && node.converged() && node.replicas().all(is_live)
    }

    /// Returns whether this node has just met a member, whose changes may still be on their way.
    pub(crate) fn has_just_met_member(&self, now: Instant) -> bool {
        let met = self.ended.lock().met;
        let is_back = |incarnation_id: &IncarnationId| self.context.answers(incarnation_id);
        now < met + NEW_MEMBER_GOSSIP_WITHIN
            || self.node().members_in(|state| state == MemberState::Dead).any(is_back)
    }

    /// Returns whether any incarnation has ceased to be a member since this time.
    pub(crate) fn has_member_ended_since(&self, since: Instant) -> bool {
        self.ended.lock().last >= Some(since)
    }

    /// Returns whether the sets have two incarnations of one node. That node has just restarted, and its sessions may
    /// still be only on its disk or in a replica.
    pub(crate) fn has_just_restarted_member(&self) -> bool {
        let node = self.node();
        node.replicas().zip(node.replicas().skip(1)).any(|(one, next)| one.name == next.name)
    }

    /// Returns whether an incarnation will not deliver its messages any more: it counts as dead, stopped or left, or
    /// its node was restarted.
    pub(crate) fn is_gone(&self, holder: &IncarnationId) -> bool {
        self.context.peers.link_to(&holder.name).is_some_and(|link| link.incarnation_id != *holder)
            || !self.node().member_state(holder).is_some_and(MemberState::is_live)
    }

    /// Returns the members whose last incarnation is known to run the previous release.
    pub fn members_on_previous_release(&self) -> BTreeSet<NodeName> {
        let starts: Vec<IncarnationId> = self.node().replicas().cloned().collect();
        let last = starts.chunk_by(|one, next| one.name == next.name).filter_map(<[IncarnationId]>::last);
        last.filter(|it| it.name != *self.context.name_of_node())
            .filter(|it| {
                self.context.protocol_of(it).is_some_and(|protocol| protocol < SUPPORTED_PROTOCOLS.max)
            })
            .map(|it| it.name.clone())
            .collect_set()
    }

    /// Returns the origins that a session's former owner did not know, given the ones that it has `named`: later
    /// incarnations of other nodes, and unnamed origins whose messages another node delivers in their place.
    pub fn origins_unknown_to_former_owner(&self, named: &BTreeSet<u64>) -> Vec<u64> {
        let mut starts: BTreeSet<_> =
            self.streams.inbound().all().into_iter().map(|(start, _)| start).collect_set();
        starts.extend(self.possible_origins().into_values());
        let is_named = |start: &&IncarnationId| named.contains(&origin_id_of(start));
        let last: BTreeMap<_, _> = starts.iter().filter(is_named).map(|it| (&it.name, it)).collect_map();
        let is_unheard = |start: &&IncarnationId| {
            start.name != *self.context.name_of_node()
                && last.get(&start.name).is_none_or(|last| last < start)
        };
        let mut unheard = &self.origins_with_heirs() - named;
        unheard.extend(starts.iter().filter(is_unheard).map(origin_id_of));
        unheard.into_iter().collect()
    }

    /// Returns how far the sessions of the node `of` have received the stream of each origin, including this node.
    /// `positions` has the positions that `of` had recorded. For other origins, the position is zero.
    pub fn stream_positions_by_origin(
        &self,
        positions: &BTreeMap<IncarnationId, SessionStreamPosition>,
        of: &IncarnationId,
    ) -> BTreeMap<u64, SessionStreamPosition> {
        // Include all origins in `positions`: just after its start, this node may not know whose messages still exist.
        let named =
            positions.keys().map(|incarnation_id| (origin_id_of(incarnation_id), incarnation_id.clone()));
        let others = self
            .possible_origins()
            .into_iter()
            .chain(named)
            .filter(|(_, incarnation_id)| incarnation_id != of);
        let all = others.chain([(self.streams.number(), self.context.me())]);
        all.map(|(origin, incarnation_id)| {
            (origin, positions.get(&incarnation_id).copied().unwrap_or_default())
        })
        .collect_map()
    }

    /// Returns the incarnations of a node that are in the replicated sets, the oldest first.
    pub(crate) fn incarnations_of_node(&self, name: &NodeName) -> Vec<IncarnationId> {
        self.node().replicas().filter(|start| start.name == *name).cloned().collect()
    }

    /// Returns whether the member with this name answers, or `None` if there is no such member.
    pub fn is_member_responsive(&self, name: &NodeName) -> Option<bool> {
        let incarnation_ids = self.incarnations_of_node(name);
        let is_member = !incarnation_ids.is_empty()
            || self.transport.recent_members(clock::now()).contains(name)
            || self.transport.persistent_members().contains(name);
        let is_me = name == self.context.name_of_node();
        (is_me || is_member).then(|| {
            is_me || incarnation_ids.iter().any(|incarnation_id| self.context.answers(incarnation_id))
        })
    }

    /// Returns the members that were met lately or are in the replicated sets.
    pub(crate) fn member_names(&self, now: Instant) -> BTreeSet<NodeName> {
        let mut members = self.transport.recent_members(now);
        members.extend(self.node().replicas().map(|incarnation_id| incarnation_id.name.clone()));
        members
    }

    /// Returns the members other than this node that have not left.
    pub(crate) fn other_members(&self) -> BTreeSet<NodeName> {
        let mut members = self.member_names(clock::now());
        members.retain(|name| name != self.context.name_of_node() && !self.has_left(name));
        members
    }

    /// Returns the origins from which publishes may still come, and the nodes that deliver in place of ended ones.
    pub(crate) fn origin_presence(&self, now: Instant) -> PossiblePublishOrigins {
        let incarnation_ids = self.possible_origins();
        let members: HashSet<IncarnationId> = self.node().replicas().cloned().collect();
        let names: HashSet<&NodeName> = members.iter().map(|incarnation_id| &incarnation_id.name).collect();
        let knows_all = self.transport.is_ready()
            && self.transport.recent_members(now).iter().all(|name| names.contains(name));
        let origins = self.ended.lock();
        let is_complete = knows_all && now >= origins.met + NEW_MEMBER_GOSSIP_WITHIN;
        let mut heirs = BTreeMap::<_, Vec<_>>::new();
        origins
            .heirs
            .iter()
            .for_each(|(origin, heir)| heirs.entry(origin_id_of(origin)).or_default().push(heir.clone()));
        let members: HashSet<u64> = members.iter().map(origin_id_of).chain([self.streams.number()]).collect();
        let ended = origins.certain.difference(&members).copied().filter(|_| knows_all).collect();
        PossiblePublishOrigins { incarnation_ids, heirs, ended, members, is_complete }
    }

    /// Returns whether the gossip of a newly met member is still missing. That member may hold undelivered messages of
    /// origins that this node does not know yet.
    pub(crate) fn awaits_new_member_gossip(&self, now: Instant) -> bool {
        self.has_just_met_member(now) && self.context.lacks_member_announcements()
    }

    /// Returns the ended origins for which this node has to ask the members who holds their undelivered messages.
    pub(crate) fn doubts(&self) -> UnresolvedOrigins {
        let members: HashSet<u64> = self.node().replicas().map(origin_id_of).collect();
        let mut ended = self.ended.lock();
        ended.named.retain(|origin| !members.contains(origin));
        ended.uncertain.retain(|origin| !members.contains(&origin_id_of(origin)));
        let numbers = ended.uncertain.iter().map(origin_id_of).chain(ended.named.iter().copied());
        let mut doubts =
            UnresolvedOrigins { origins: numbers.map(|origin| (origin, None)).collect(), epoch: ended.epoch };
        drop(ended);
        if !doubts.origins.is_empty() {
            let had = self.streams.inbound().all().into_iter().map(|(origin, _)| origin);
            for incarnation_id in had.chain(self.possible_origins().into_values()) {
                doubts
                    .origins
                    .entry(origin_id_of(&incarnation_id))
                    .and_modify(|name| *name = Some(incarnation_id.name));
            }
        }
        doubts
    }

    /// Notes that an incarnation is no member any more.
    pub(super) fn note_ended(&self, incarnation_id: IncarnationId, now: Instant) {
        let mut ended = self.ended.lock();
        ended.uncertain.insert(incarnation_id);
        ended.begin_epoch();
        ended.last = Some(now);
        drop(ended);
        let present = self.possible_origins();
        self.streams.inbound().forget_ended(|origin| present.contains_key(&origin_id_of(origin)));
    }

    /// Updates the list of heirs: nodes that send an origin's undelivered messages in its place. Called periodically.
    pub(crate) fn review_heirs(&self) {
        let mut heirs = self.context.members.origins_and_heirs();
        if !heirs.is_empty() {
            let node = self.node();
            heirs.retain(|(_, heir)| node.is_member(heir));
        }
        heirs.extend(self.streams.inherited_origins().into_iter().map(|origin| (origin, self.context.me())));
        let mut ended = self.ended.lock();
        // If a node that delivered for an origin has ended, too, a third node may hold the origin's messages now.
        for (origin, heir) in std::mem::replace(&mut ended.heirs, heirs) {
            if ended.uncertain.contains(&heir) {
                ended.uncertain.insert(origin);
            }
        }
    }
}
