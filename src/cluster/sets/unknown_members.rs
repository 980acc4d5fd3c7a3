//! Nodes whose routes this node cannot learn from any peer. Such a node may have a subscriber for any topic, so it gets
//! a route for all topics, and publishes wait in its buffer. These are members from before this node's start, and this
//! node's own earlier incarnations while their sessions may be in a replica.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_gossip::{Incarnation, IncarnationId, MemberState, NodeName, SetId};

use super::ReplicatedSets;
use super::interest::{
    ACCESS_CONTROL_SET, ROUTES_SET, SESSION_CLAIMS_SET, SITE_LOCAL_ROUTES_SET, decode_route_key,
};
use crate::cluster::wakeups::{earliest, next_busy_tick, next_waiting_tick};
use crate::cluster::wire::{KNOWS_ALL_MEMBERS_KEY, node_name_hash};
use crate::machine::clock;
use crate::router::{GroupMemberCount, PeerGroupMembers, PeerIndex};
use crate::store::KnownPeer;
use crate::thin::CollectBTree;
use crate::topic::{SubscriptionFilter, TopicFilter};

/// The most shared subscriptions whose messages wait for unknown members.
const UNKNOWN_MEMBER_GROUPS_MAX: usize = 10_000;

/// The nodes whose routes are not known.
#[derive(Default)]
pub(super) struct NodesWithUnknownRoutes {
    /// The nodes, each with the integer that stands for it in the trie.
    nodes: BTreeMap<NodeName, PeerIndex>,
    /// The shared subscriptions that had members on other nodes before this node's start.
    groups: BTreeSet<SubscriptionFilter>,
}

impl ReplicatedSets {
    /// Returns whether this node has the routes of any incarnation of the named node.
    pub(in crate::cluster) fn knows_routes_of(&self, name: &NodeName, now: Instant) -> bool {
        self.incarnations_with_routes(name, now).next().is_some()
    }

    /// Like [`ReplicatedSets::knows_routes_of`], but only an incarnation that has restored its sessions counts. Until then, the
    /// sessions may be only in a replica, without routes.
    fn knows_all_routes_of(&self, name: &NodeName, now: Instant) -> bool {
        self.incarnations_with_routes(name, now).any(|start| {
            let has_sessions = self.context.members.published_by(&start).has_sessions;
            has_sessions.unwrap_or_else(|| !self.context.has_way_to(&start))
        })
    }

    fn incarnations_with_routes(&self, name: &NodeName, now: Instant) -> impl Iterator<Item = IncarnationId> {
        let members = self.node().members(now);
        members.into_iter().filter(move |member| member.replica.name == *name).filter_map(|member| {
            let is_linked = self.context.has_way_to(&member.replica);
            let lane = member.lanes.iter().find(|lane| lane.set == ROUTES_SET)?;
            (lane.lag_ops() == 0 && (is_linked || lane.applied.seq > 0)).then_some(member.replica)
        })
    }

    /// Returns the members that have routes, of which none has arrived.
    pub(in crate::cluster) fn members_with_routes_pending(&self, now: Instant) -> BTreeSet<NodeName> {
        let mut members = self.node().members(now);
        members.retain(|it| {
            it.lanes.iter().any(|lane| lane.set == ROUTES_SET && lane.applied.seq == 0 && lane.lag_ops() > 0)
        });
        members.into_iter().map(|member| member.replica.name).collect_set()
    }

    /// Returns the members' routes, claims and rights whose first transfer is under way, each with a number that falls as
    /// pieces arrive. A node that remembers its cluster leaves out other sites: it keeps their messages instead of
    /// waiting.
    pub(crate) fn initial_sync_progress(&self) -> Vec<((SetId, IncarnationId), u64)> {
        let node = self.node();
        let awaited = node.replicas().filter(|it| self.context.config.known.is_empty() || !node.is_far(it));
        let lanes = awaited.flat_map(|it| {
            [ROUTES_SET, SITE_LOCAL_ROUTES_SET, SESSION_CLAIMS_SET, ACCESS_CONTROL_SET].map(|set| (set, it))
        });
        let first = lanes.filter(|(set, it)| node.applied(*set, it).is_some_and(|head| head.seq == 0));
        first.filter_map(|(set, it)| Some(((set, it.clone()), u64::MAX - node.staged(set, it)?))).collect()
    }

    /// Returns whether this node has fetched the users, operators and configuration of a peer since its start, or has had no
    /// other member to fetch them from. Until then, its stored rights may have been withdrawn.
    pub(crate) fn has_learnt_withdrawals(&self) -> bool {
        let is_alone = || {
            self.transport.is_ready() && self.other_members().is_empty() && self.missing_members().is_empty()
        };
        let has_caught_up = || self.node().has_caught_up(ACCESS_CONTROL_SET);
        let has_learnt = self.has_learnt_withdrawals.load(Ordering::Relaxed) || has_caught_up() || is_alone();
        self.has_learnt_withdrawals.fetch_or(has_learnt, Ordering::Relaxed);
        has_learnt
    }

    /// Returns whether a node's routes are not known, so that all publishes are kept for it.
    pub(crate) fn is_unknown(&self, name: &NodeName) -> bool {
        self.unknown.lock().nodes.contains_key(name)
    }

    /// Returns the members for which messages wait, and which are not in the replicated sets.
    pub fn awaited_members_not_in_sets(&self) -> Vec<NodeName> {
        let mut names: Vec<NodeName> = self.unknown.lock().nodes.keys().cloned().collect();
        let node = self.node();
        names.retain(|name| {
            node.replicas().chain([node.me()]).all(|incarnation_id| incarnation_id.name != *name)
        });
        names
    }

    /// Returns the shared subscriptions that may have members on nodes whose routes are not known.
    pub(crate) fn groups_of_unknown_members(&self) -> Vec<SubscriptionFilter> {
        self.unknown.lock().groups.iter().cloned().collect()
    }

    /// Returns the shared subscriptions that have members on a node. It reads all its routes.
    pub(crate) fn groups_of(&self, name: &NodeName) -> Vec<SubscriptionFilter> {
        let node = self.node();
        let routes =
            node.replicas().filter(|it| it.name == *name).flat_map(|it| node.elements_of(ROUTES_SET, it));
        routes
            .filter(|it| it.key().starts_with(b"$share/"))
            .filter_map(|it| decode_route_key(it.key()))
            .collect()
    }

    /// Like [`ReplicatedSets::note_groups_of_unknown_members`], for the groups that this node has stored.
    pub fn restore_groups(&self, groups: &BTreeSet<SubscriptionFilter>) {
        self.context.peers.newcomers.note_known_groups(groups);
        self.note_groups_of_unknown_members(groups.iter().cloned());
    }

    /// Notes that these groups had members on other nodes. Nodes whose routes are not known count as having an offline
    /// member in each, so that the groups' messages wait for them.
    pub fn note_groups_of_unknown_members(&self, groups: impl IntoIterator<Item = SubscriptionFilter>) {
        let NodesWithUnknownRoutes { nodes, groups: known } = &mut *self.unknown.lock();
        for group in groups {
            if known.len() < UNKNOWN_MEMBER_GROUPS_MAX && known.insert(group.clone()) {
                nodes.iter().for_each(|(name, index)| self.add_offline_group_member(&group, name, *index));
            }
        }
    }

    fn add_offline_group_member(&self, group: &SubscriptionFilter, name: &NodeName, peer: PeerIndex) {
        let members = GroupMemberCount { offline: 1, ..GroupMemberCount::default() };
        self.context.host.set_peer_members(
            group,
            PeerGroupMembers { peer, identity: node_name_hash(name.as_str()), members },
        );
    }

    /// Gives a node a route for all topics, and an offline member in each group from before this node's start. Returns
    /// whether the route was added.
    fn add_catch_all_route(&self, name: &NodeName) -> bool {
        let NodesWithUnknownRoutes { nodes, groups } = &mut *self.unknown.lock();
        let index = (!nodes.contains_key(name))
            .then(|| self.context.peers.index_of(&catch_all_route_incarnation(name)))
            .flatten();
        let Some((all, index)) = TopicFilter::parse("#").ok().zip(index) else { return false };
        self.context.host.insert_routes(std::slice::from_ref(&all), index);
        groups.iter().for_each(|group| self.add_offline_group_member(group, name, index));
        nodes.insert(name.clone(), index).is_none()
    }

    /// Removes the route for all topics and the group members that `add_catch_all_route` gave a node. Returns whether it had
    /// them.
    fn remove_catch_all_route(&self, name: &NodeName) -> bool {
        let NodesWithUnknownRoutes { nodes, groups } = &mut *self.unknown.lock();
        let Some((all, index)) = TopicFilter::parse("#").ok().zip(nodes.remove(name)) else { return false };
        self.context.host.remove_route(&all, index);
        groups.iter().for_each(|group| self.context.host.remove_peer_members(group, index));
        self.context.peers.release_index(&catch_all_route_incarnation(name));
        true
    }

    /// Gives the kept publishes to the members that joined while this node was down. Called periodically.
    pub(crate) fn review_newcomers(&self, now: Instant) {
        self.streams.review_newcomers(|name| self.is_unknown(name) || self.knows_routes_of(name, now), now);
    }

    /// Returns the members whose routes are not known.
    pub(crate) fn members_with_unknown_routes(&self, now: Instant) -> Vec<KnownPeer> {
        let (former, forget_after) = (&self.context.config.known, self.context.config.gossip.forget_after);
        let forget_after = forget_after.as_millis() as u64;
        let are_known =
            self.context.reachable().iter().any(|it| self.context.members.published_by(it).knows_all);
        let last_ms = former.iter().map(|known| known.last_seen_ms).max().unwrap_or_default();
        let was_member = |name: &NodeName| {
            former
                .iter()
                .any(|it| it.name == *name && it.last_seen_ms >= last_ms.saturating_sub(forget_after))
        };
        let (told, recent) = (self.unknown.lock().nodes.clone(), self.transport.recent_members(now));
        let mut members = self.transport.known_peers();
        members.retain(|KnownPeer { name, .. }| {
            (told.contains_key(name) || !are_known && was_member(name))
                && recent.contains(name)
                && self.lacks_routes_of(name, now)
        });
        members
    }

    /// Returns the other members of a node's site that cannot be reached.
    pub(crate) fn unreachable_site_peers_of(&self, node: &NodeName) -> Vec<KnownPeer> {
        let (mut members, reachable) = (self.transport.known_peers(), self.context.reachable());
        members.retain(|KnownPeer { name, .. }| {
            name != node
                && self.context.site_of(name) == self.context.site_of(node)
                && reachable.iter().all(|it| it.name != *name)
                && self.node().replicas().any(|it| it.name == *name)
        });
        members
    }

    /// Returns whether the routes of a member of this site are not known.
    fn lacks_routes_of_site(&self, now: Instant) -> bool {
        self.members_with_unknown_routes(now).iter().any(|member| !self.context.is_far(&member.name))
    }

    fn lacks_routes_of(&self, name: &NodeName, now: Instant) -> bool {
        name != self.context.name_of_node()
            && !self.knows_all_routes_of(name, now)
            && !self.has_left(name)
            && !self.transport.has_forgotten(name)
    }

    /// Gives these members a route for all topics, unless their routes are known.
    pub(crate) fn add_catch_all_if_routes_unknown(&self, members: &[KnownPeer], now: Instant) {
        for member in members.iter().filter(|member| self.lacks_routes_of(&member.name, now)) {
            self.transport.note_member(member, now);
            if self.add_catch_all_route(&member.name) {
                self.streams.start_filtering_forwards_to(&member.name, now);
                tracing::info!(member = %member.name, "the member's routes are not known, so all messages wait for it; `rumormq forget` ends that");
            }
        }
    }

    /// Begins to keep all of this node's publishes for the sessions of its earlier incarnations, which fetch them once
    /// they are restored.
    pub(crate) fn route_to_earlier_incarnations(&self) {
        let own = self.streams.open_stream_to_self();
        if self.lacks_routes_of_site(clock::now()) {
            self.context.peers.newcomers.begin(&own);
        }
        self.add_catch_all_route(self.context.name_of_node());
    }

    /// Stops keeping publishes for the sessions of this node's earlier incarnations.
    pub(crate) fn unroute_earlier_incarnations(&self) {
        self.review_newcomers(clock::now());
        self.context.peers.newcomers.end();
        self.remove_catch_all_route(self.context.name_of_node());
    }

    /// Returns when to review the members that are unknown, new or unreachable, unless the topology changes before.
    pub(crate) fn poll_members_timeout(&self, now: Instant) -> Option<Instant> {
        let (peers, unknown) = (&self.context.peers, self.unknown.lock().nodes.clone());
        let expects_routes = peers.newcomers.has_any()
            || unknown.keys().any(|name| peers.find(name).is_some_and(|peer| peer.was_just_reachable()));
        let is_any_down = !unknown.is_empty()
            || !self.context.reaches_all()
            || self
                .node()
                .members_in(|state| matches!(state, MemberState::Dead | MemberState::Stopped))
                .next()
                .is_some();
        let knows_all = self.started.checked_add(self.context.silent_member_route_expiry());
        earliest([
            expects_routes.then(|| next_busy_tick(now)),
            is_any_down.then(|| next_waiting_tick(now)),
            knows_all.filter(|_| !self.transport.has_announced(KNOWS_ALL_MEMBERS_KEY)),
        ])
    }

    /// Removes the route for all topics of each member whose real routes have arrived, or that has left or is
    /// forgotten. Called periodically.
    pub(crate) fn review_unknown_members(&self, now: Instant) {
        let unknown = self.unknown.lock().nodes.clone();
        let has_run = now.saturating_duration_since(self.started) >= self.context.config.gossip.forget_after;
        if has_run && !self.transport.has_announced(KNOWS_ALL_MEMBERS_KEY) {
            self.transport.announce(KNOWS_ALL_MEMBERS_KEY, "yes".to_owned());
        }
        if !unknown.is_empty() && self.transport.recent_members(now).is_empty() && !self.context.has_links() {
            self.unroute_earlier_incarnations();
        }
        for name in unknown.keys().filter(|name| *name != self.context.name_of_node()) {
            let has_left = self.has_left(name);
            let is_gone = has_left || !self.transport.recent_members(now).contains(name);
            if !is_gone && (!self.knows_all_routes_of(name, now) || self.has_just_restarted_member()) {
                continue;
            }
            self.remove_catch_all_route(name);
            let is_member = self.node().replicas().any(|incarnation_id| incarnation_id.name == *name);
            if let Some(peer) = (!is_member).then(|| self.context.peers.remove(name)).flatten() {
                self.abandon_buffer(&peer, has_left, now);
            }
        }
    }
}

/// Returns the placeholder incarnation under which a node with unknown routes has its route for all topics.
fn catch_all_route_incarnation(name: &NodeName) -> IncarnationId {
    IncarnationId { name: name.clone(), incarnation: Incarnation(1) }
}
