//! Tracks from which origins publishes may still come. An origin may be gone for good, unreachable, or not met yet. It
//! may also have *heirs*: nodes that send its undelivered messages in its place.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::SessionStreamPosition;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_network::ClusterTransport;
use rumormq_wire::origin_id_of;

use crate::cluster::context::ClusterContext;
use crate::cluster::delivery::forward::ForwardStreams;

/// The origins from which publishes may still come.
pub(crate) struct PublishOrigins {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    streams: Arc<ForwardStreams>,
    /// No other lock is taken while this one is held.
    ended: Mutex<EndedOrigins>,
}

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
    pub is_complete: bool,
}

/// The ended origins for which this node has to ask the members who holds their undelivered messages. Each has its
/// node's name if that is known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct UnresolvedOrigins {
    pub origins: BTreeMap<u64, Option<NodeName>>,
    /// The roster's epoch. Answers are ignored if it has changed since the question.
    pub epoch: u64,
}

/// Origins that are not in the replicated sets, and of which publishes may still come.
#[derive(Default)]
struct EndedOrigins {
    /// The ended origins for which a further heir (a node that holds their undelivered messages) may turn up.
    uncertain: BTreeSet<IncarnationId>,
    /// Like `uncertain`, for origins that are known only by number, because a moved session still waits for them.
    named: BTreeSet<u64>,
    /// An epoch of the roster, and the origins whose heirs are all known by answers in it.
    certain: (u64, HashSet<u64>),
    /// Pairs of an origin and a node that sends the origin's undelivered messages in its place.
    heirs: Vec<(IncarnationId, IncarnationId)>,
}

impl PossiblePublishOrigins {
    /// Returns whether no more publishes can come from this origin: its node has restarted, has left or was forgotten,
    /// and no other node holds its undelivered messages.
    pub fn is_gone(&self, origin: u64) -> bool {
        self.ended.contains(&origin) && !self.incarnation_ids.contains_key(&origin)
    }
}

impl PublishOrigins {
    pub(super) fn new(
        context: Arc<ClusterContext>,
        transport: Arc<ClusterTransport>,
        streams: Arc<ForwardStreams>,
    ) -> PublishOrigins {
        PublishOrigins { context, transport, streams, ended: Mutex::default() }
    }

    /// Returns the other origins from which publishes may still come, by the number that identifies each in its
    /// publishes.
    pub(crate) fn possible(&self) -> HashMap<u64, IncarnationId> {
        let numbered =
            |incarnation_id: &IncarnationId| (origin_id_of(incarnation_id), incarnation_id.clone());
        let mut present: HashMap<u64, IncarnationId> = {
            let ended = self.ended.lock();
            let inherited = ended.heirs.iter().map(|(origin, _)| origin);
            ended.uncertain.iter().chain(inherited).map(numbered).collect()
        };
        present.extend(self.context.roster().starts().map(|(start, _)| numbered(start)));
        present.remove(&origin_id_of(&self.context.me()));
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
        self.ended.lock().heirs.iter().map(|(origin, _)| origin_id_of(origin)).collect::<BTreeSet<_>>()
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
        if self.context.roster().epoch() == epoch {
            let mut ended = self.ended.lock();
            ended.uncertain.retain(|origin| !origins.contains(&origin_id_of(origin)));
            ended.named.retain(|origin| !origins.contains(origin));
            if ended.certain.0 != epoch {
                ended.certain = (epoch, HashSet::new());
            }
            ended.certain.1.extend(origins);
        }
    }

    /// Returns the origins that a session's former owner did not know, given the ones that it has `named`: later
    /// incarnations of other nodes, and unnamed origins whose messages another node delivers in their place.
    pub fn origins_unknown_to_former_owner(&self, named: &BTreeSet<u64>) -> Vec<u64> {
        let mut starts: BTreeSet<_> =
            self.streams.inbound().all().into_iter().map(|(start, _)| start).collect();
        starts.extend(self.possible().into_values());
        let is_named = |start: &&IncarnationId| named.contains(&origin_id_of(start));
        let last: BTreeMap<_, _> = starts.iter().filter(is_named).map(|it| (&it.name, it)).collect();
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
        let others =
            self.possible().into_iter().chain(named).filter(|(_, incarnation_id)| incarnation_id != of);
        let all = others.chain([(self.streams.number(), self.context.me())]);
        all.map(|(origin, incarnation_id)| {
            (origin, positions.get(&incarnation_id).copied().unwrap_or_default())
        })
        .collect::<BTreeMap<_, _>>()
    }

    /// Returns the origins from which publishes may still come, and the nodes that deliver in place of ended ones.
    pub(crate) fn presence(&self, now: Instant) -> PossiblePublishOrigins {
        let (incarnation_ids, roster) = (self.possible(), self.context.roster());
        let knows_all =
            self.transport.is_ready() && roster.recent(now).iter().all(|it| !roster.starts_of(it).is_empty());
        let is_complete = knows_all && !self.context.expects_member_changes();
        let members: HashSet<u64> =
            roster.starts().map(|(it, _)| origin_id_of(it)).chain([self.streams.number()]).collect();
        let (origins, mut heirs) = (self.ended.lock(), BTreeMap::<_, Vec<_>>::new());
        for (origin, heir) in &origins.heirs {
            heirs.entry(origin_id_of(origin)).or_default().push(heir.clone());
        }
        let is_certain = knows_all && origins.certain.0 == roster.epoch();
        let ended = origins.certain.1.difference(&members).copied().filter(|_| is_certain).collect();
        PossiblePublishOrigins { incarnation_ids, heirs, ended, members, is_complete }
    }

    /// Returns the ended origins for which this node has to ask the members who holds their undelivered messages.
    pub(crate) fn doubts(&self) -> UnresolvedOrigins {
        let roster = self.context.roster();
        let members: HashSet<u64> = roster.starts().map(|(it, _)| origin_id_of(it)).collect();
        let mut ended = self.ended.lock();
        ended.named.retain(|origin| !members.contains(origin));
        ended.uncertain.retain(|origin| !members.contains(&origin_id_of(origin)));
        let numbers = ended.uncertain.iter().map(origin_id_of).chain(ended.named.iter().copied());
        let mut doubts = UnresolvedOrigins {
            origins: numbers.map(|origin| (origin, None)).collect(),
            epoch: roster.epoch(),
        };
        drop(ended);
        if !doubts.origins.is_empty() {
            let had = self.streams.inbound().all().into_iter().map(|(origin, _)| origin);
            for incarnation_id in had.chain(self.possible().into_values()) {
                doubts
                    .origins
                    .entry(origin_id_of(&incarnation_id))
                    .and_modify(|name| *name = Some(incarnation_id.name));
            }
        }
        doubts
    }

    /// Notes that an incarnation is no member any more.
    pub(super) fn note_ended(&self, incarnation_id: IncarnationId) {
        self.ended.lock().uncertain.insert(incarnation_id);
        let present = self.possible();
        self.streams.inbound().forget_ended(|origin| present.contains_key(&origin_id_of(origin)));
    }

    /// Updates the list of heirs: nodes that send an origin's undelivered messages in its place. Called periodically.
    pub(crate) fn review_heirs(&self) {
        let mut heirs = self.context.members.origins_and_heirs();
        heirs.retain(|(_, heir)| self.context.roster().has_start(heir));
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
