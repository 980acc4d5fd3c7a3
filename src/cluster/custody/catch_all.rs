//! Routes for nodes whose own routes no peer can tell. Such a node may have a subscriber for any topic, so it gets a route
//! for all topics, and publishes wait in its buffer. These are members from before this node's start, and this node's own
//! earlier incarnations while their sessions may be in a replica. A member that has stopped cleanly gets only the routes that
//! it had then.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::RecoveryAnswer;
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_machine::wakeups::{earliest, next_busy_tick, next_waiting_tick};
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_network::ClusterTransport;
use rumormq_router::{GroupMemberCount, PeerGroupMembers, PeerIndex};
use rumormq_storage::store::KnownPeer;
use rumormq_wire::{KNOWS_ALL_MEMBERS_KEY, node_name_hash};

use crate::cluster::context::ClusterContext;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::sets::ReplicatedSets;

/// The most shared subscriptions whose messages wait for unknown members.
const UNKNOWN_MEMBER_GROUPS_MAX: usize = 10_000;

/// Keeps publishes for the nodes whose routes are not known.
pub struct CatchAllRoutes {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    /// Only the locks of the roster, the peers and the broker's routes are taken under this one.
    table: Mutex<CatchAllTable>,
}

#[derive(Default)]
struct CatchAllTable {
    /// The nodes in the trie, each with its index and its filters. `None` stands for all topics and groups.
    nodes: BTreeMap<NodeName, (PeerIndex, Option<Vec<TopicFilter>>)>,
    /// The shared subscriptions that had members on other nodes, or on earlier incarnations, before this node's start.
    groups: BTreeSet<SubscriptionFilter>,
    /// Whether another node has answered a question about this node's earlier incarnations.
    has_answer: bool,
}

impl CatchAllRoutes {
    pub(in crate::cluster) fn new(
        context: Arc<ClusterContext>,
        transport: Arc<ClusterTransport>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
    ) -> CatchAllRoutes {
        CatchAllRoutes { context, transport, streams, sets, table: Mutex::default() }
    }

    /// Returns the shared subscriptions that may have members on nodes whose routes are not known.
    pub(in crate::cluster) fn groups(&self) -> Vec<SubscriptionFilter> {
        self.table.lock().groups.iter().cloned().collect()
    }

    /// Like [`CatchAllRoutes::note_groups`], for the groups that this node has stored.
    pub fn restore_groups(&self, groups: &BTreeSet<SubscriptionFilter>) {
        self.context.peers.newcomers.note_known_groups(groups);
        self.note_groups(groups.iter().cloned());
    }

    /// Handles what another node knows of this node's earlier incarnations, and of the members with unknown routes.
    pub(in crate::cluster) fn handle_answer(&self, answer: &RecoveryAnswer, now: Instant) {
        self.table.lock().has_answer = true;
        self.note_groups(answer.groups.iter().cloned());
        self.add_if_routes_unknown(&answer.unknown, now);
    }

    /// Notes that these groups had members on other nodes. Nodes whose routes are not known count as having an offline
    /// member in each, so that the groups' messages wait for them.
    fn note_groups(&self, groups: impl IntoIterator<Item = SubscriptionFilter>) {
        let CatchAllTable { nodes, groups: known, .. } = &mut *self.table.lock();
        for group in groups {
            if known.len() < UNKNOWN_MEMBER_GROUPS_MAX && known.insert(group.clone()) {
                let wide = nodes.iter().filter(|(_, (_, filters))| filters.is_none());
                wide.for_each(|(name, (index, _))| self.add_offline_group_member(&group, name, *index));
            }
        }
    }

    /// Returns the members whose routes are not in the replicated sets.
    pub(in crate::cluster) fn members_with_unknown_routes(&self, now: Instant) -> Vec<KnownPeer> {
        let (former, forget_after) =
            (&self.context.config.remembered.peers, self.context.config.gossip.forget_after);
        let forget_after = forget_after.as_millis() as u64;
        let are_known =
            self.context.reachable().iter().any(|it| self.context.members.published_by(it).knows_all);
        let last_ms = former.iter().map(|known| known.last_seen_ms).max().unwrap_or_default();
        let was_member = |name: &NodeName| {
            former
                .iter()
                .any(|it| it.name == *name && it.last_seen_ms >= last_ms.saturating_sub(forget_after))
        };
        let roster = self.context.roster();
        let recent = roster.recent(now);
        let mut members = self.transport.known_peers();
        members.retain(|KnownPeer { name, .. }| {
            (roster.has_unknown_routes(name) || !are_known && was_member(name))
                && recent.contains(name)
                && self.lacks_routes_of(name, now)
        });
        members
    }

    /// Gives these members a route, unless their own routes are known.
    pub(in crate::cluster) fn add_if_routes_unknown(&self, members: &[KnownPeer], now: Instant) {
        for member in members.iter().filter(|member| self.lacks_routes_of(&member.name, now)) {
            self.transport.note_member(member, now);
            if self.add(&member.name) {
                self.streams.start_filtering_forwards_to(&member.name, now);
                if self.filters_at_stop(&member.name).is_none() {
                    tracing::info!(member = %member.name, "the member's routes are not known, so all messages wait for it; `rumormq forget` ends that");
                }
            }
        }
    }

    /// Returns the filters with which a member has stopped, if it is known to have no others.
    pub(in crate::cluster) fn filters_at_stop(&self, name: &NodeName) -> Option<Vec<TopicFilter>> {
        self.context
            .roster()
            .stop_of(name)?
            .filters
            .as_ref()?
            .iter()
            .map(|it| TopicFilter::parse(it).ok())
            .collect()
    }

    /// Begins to keep all of this node's publishes for the sessions of its earlier incarnations, which fetch them once
    /// they are restored. If no member has told this node of their groups, any group may turn out to be one of them.
    pub(in crate::cluster) fn route_to_earlier_incarnations(&self) {
        let own = self.streams.open_stream_to_self();
        let is_told = self.table.lock().has_answer;
        let untold = if is_told {
            self.members_with_unknown_routes(clock::now())
        } else {
            self.transport.known_peers()
        };
        if untold.iter().any(|it| !self.context.is_far(&it.name)) {
            self.context.peers.newcomers.begin(&own);
        }
        self.add(self.context.name_of_node());
    }

    /// Stops keeping publishes for the sessions of this node's earlier incarnations.
    pub(in crate::cluster) fn unroute_earlier_incarnations(&self) {
        self.review_newcomers(clock::now());
        self.context.peers.newcomers.end();
        self.remove(self.context.name_of_node());
    }

    /// Returns when to call [`CatchAllRoutes::handle_tick`], unless the topology changes before.
    pub(in crate::cluster) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let (peers, unknown) = (&self.context.peers, self.names());
        let expects_routes = peers.newcomers.has_any()
            || unknown.iter().any(|name| peers.find(name).is_some_and(|peer| peer.was_just_reachable()));
        let knows_all = self.context.started().checked_add(self.context.silent_member_route_expiry());
        earliest([
            expects_routes.then(|| next_busy_tick(now)),
            (!unknown.is_empty()).then(|| next_waiting_tick(now)),
            knows_all.filter(|_| !self.transport.has_announced(KNOWS_ALL_MEMBERS_KEY)),
        ])
    }

    /// Removes the route of each member whose real routes have arrived, or that has left or is forgotten.
    pub(in crate::cluster) fn handle_tick(&self, now: Instant) {
        let (unknown, roster) = (self.names(), self.context.roster());
        let has_run =
            now.saturating_duration_since(self.context.started()) >= self.context.config.gossip.forget_after;
        if has_run && !self.transport.has_announced(KNOWS_ALL_MEMBERS_KEY) {
            self.transport.announce(KNOWS_ALL_MEMBERS_KEY, "yes".to_owned());
        }
        let recent = if unknown.is_empty() { BTreeSet::new() } else { roster.recent(now) };
        if !unknown.is_empty() && recent.is_empty() && !self.context.has_links() {
            self.unroute_earlier_incarnations();
        }
        for name in unknown.iter().filter(|name| *name != self.context.name_of_node()) {
            if recent.contains(name) && (self.lacks_routes_of(name, now) || roster.is_any_recovering()) {
                // A later start of a stopped member may have any route.
                self.add(name);
                continue;
            }
            self.remove(name);
            if let Some(peer) =
                roster.starts_of(name).is_empty().then(|| self.context.peers.remove(name)).flatten()
            {
                self.streams.end_stream_to(&peer, now);
            }
        }
        self.review_newcomers(now);
    }

    /// Gives the kept publishes to the members that joined while this node was down.
    fn review_newcomers(&self, now: Instant) {
        let has_routes = |name: &NodeName| {
            self.context.roster().has_unknown_routes(name)
                || self.sets.incarnations_with_routes(name, now).next().is_some()
        };
        self.streams.review_newcomers(has_routes, now);
    }

    /// Returns whether a member has no start whose routes this node has, and that has restored its sessions. Until then,
    /// the sessions may be only in a replica, without routes.
    fn lacks_routes_of(&self, name: &NodeName, now: Instant) -> bool {
        let has_sessions = |start: IncarnationId| {
            let has_sessions = self.context.members.published_by(&start).has_sessions;
            has_sessions.unwrap_or_else(|| !self.context.has_way_to(&start))
        };
        name != self.context.name_of_node()
            && !self.sets.incarnations_with_routes(name, now).any(has_sessions)
            && !self.context.roster().has_left(name)
    }

    fn names(&self) -> Vec<NodeName> {
        self.table.lock().nodes.keys().cloned().collect()
    }

    /// Gives a node its routes, or widens them to all topics and groups. Returns whether it had none.
    fn add(&self, name: &NodeName) -> bool {
        let (filters, CatchAllTable { nodes, groups, .. }) =
            (self.filters_at_stop(name), &mut *self.table.lock());
        if nodes.get(name).is_some_and(|(_, present)| present.is_none() || filters.is_some()) {
            return false;
        }
        let Some(index) = self.context.peers.index_of(&placeholder_incarnation(name)) else { return false };
        let all = TopicFilter::everything();
        self.context.host.insert_routes(filters.as_deref().unwrap_or(std::slice::from_ref(&all)), index);
        groups
            .iter()
            .filter(|_| filters.is_none())
            .for_each(|it| self.add_offline_group_member(it, name, index));
        self.context.update_roster(|it| it.handle_unknown_routes(name, true));
        let former = nodes.insert(name.clone(), (index, filters));
        let narrow = former.iter().flat_map(|(_, filters)| filters.iter().flatten());
        narrow.filter(|it| **it != all).for_each(|filter| self.context.host.remove_route(filter, index));
        former.is_none()
    }

    fn remove(&self, name: &NodeName) {
        let CatchAllTable { nodes, groups, .. } = &mut *self.table.lock();
        let Some((index, filters)) = nodes.remove(name) else { return };
        groups
            .iter()
            .filter(|_| filters.is_none())
            .for_each(|it| self.context.host.remove_peer_members(it, index));
        for filter in filters.unwrap_or_else(|| vec![TopicFilter::everything()]) {
            self.context.host.remove_route(&filter, index);
        }
        self.context.peers.release_index(&placeholder_incarnation(name));
        self.context.update_roster(|it| it.handle_unknown_routes(name, false));
    }

    fn add_offline_group_member(&self, group: &SubscriptionFilter, name: &NodeName, peer: PeerIndex) {
        let members = GroupMemberCount { offline: 1, ..GroupMemberCount::default() };
        self.context.host.set_peer_members(
            group,
            PeerGroupMembers { peer, identity: node_name_hash(name.as_str()), members },
        );
    }
}

/// Returns the placeholder incarnation under which a node with unknown routes has its routes.
fn placeholder_incarnation(name: &NodeName) -> IncarnationId {
    IncarnationId { name: name.clone(), incarnation: Incarnation(1) }
}
