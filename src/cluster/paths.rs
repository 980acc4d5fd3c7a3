//! Publishes this node's links, and gives each peer of the site the way that follows from the links of all nodes.
//!
//! [`mesh`](super::mesh) judges the links and computes the paths.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{MemberState, Node, ReplicaId};

use super::context::ClusterContext;
use super::membership::{Link, Peer, Route};
use super::mesh::{Graph, LinkEntry, Links, Path, Reading};
use super::sets::{LINKS, Replication, Sets};
use super::transport::ClusterTransport;
use super::wire::origin_of;
use super::wire::relay::RoutedHead;
use crate::thin::ThinCollect;

/// Within this time after an answer on a link, it does not matter whether datagrams arrive as well.
const ANSWERED_LATELY: Duration = Duration::from_secs(1);

/// A link that has carried data for this long since its last answer is full. There is a ping at least every 550 ms.
const LATE_AFTER: Duration = Duration::from_millis(600);

/// The paths to the members of this site.
pub struct Paths {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    sets: Arc<Sets>,
    /// The locks of the replicated sets and of peers are taken under this one.
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    graph: Graph,
    /// The links of this node, as they are in the set.
    own: Links,
    paths: BTreeMap<u64, Path>,
    /// The members that the replicated sets know to have a sound path.
    reached: BTreeSet<ReplicaId>,
}

/// A member of the site, with its state and the path to it.
type Member = (ReplicaId, Option<MemberState>, Option<Path>);

impl Paths {
    pub(super) fn new(
        context: Arc<ClusterContext>,
        transport: Arc<ClusterTransport>,
        sets: Arc<Sets>,
    ) -> Paths {
        Paths { context, transport, sets, state: Mutex::default() }
    }

    /// Brings the set of links and all ways up to date. Called in every round, and when a link begins or ends.
    pub(super) fn review(&self, now: Instant) {
        let state = &mut *self.state.lock();
        let (mut own, mut links) = (Links::new(), BTreeMap::new());
        for (link, entry) in self.context.peers.all().iter().filter_map(|peer| self.judge(peer, now)) {
            own.insert(link.origin, entry);
            links.insert(link.origin, link);
        }
        let full: Vec<_> =
            links.values().filter(|link| link.worked() > link.answered() + LATE_AFTER).collect();
        let (me, is_changed) = self.sets.with_replication(now, |it| {
            full.iter().for_each(|link| it.node.handle_full_link(&link.replica, now));
            (it.node.me().clone(), state.exchange(it, own, now))
        });
        if is_changed {
            state.paths = state.graph.paths(origin_of(&me), &state.own);
        }
        let members = self.sets.with_replication(now, |it| state.members(&mut it.node, now));
        self.take_ways(&me, &members, &links, now);
        if is_changed {
            self.context.changes.note();
        }
    }

    /// Handles the end of a link or a line. The frames that it carried need another way.
    pub(super) fn handle_carrier_down(&self, link: &Link, now: Instant) {
        let carried = link.carried.peers();
        self.review(now);
        for peer in carried {
            if peer.way().is_some_and(|(first, _)| first == link.id) {
                peer.end_route();
            }
            peer.confirm_unreachable(now);
        }
        self.context.changes.note();
    }

    /// Returns the link to a peer and what to publish of it, if there is one.
    fn judge(&self, peer: &Peer, now: Instant) -> Option<(Arc<Link>, LinkEntry)> {
        let Some(link) = peer.link() else {
            peer.gauge.lock().handle_reading(None, now);
            return None;
        };
        let worked = link.worked();
        let proof = *link.proof.lock();
        let moved = self.transport.locator.book().changed(&link.replica.name);
        let reading = Reading {
            id: link.id,
            end: link.origin,
            moved,
            transport: link.transport,
            proof,
            worked,
            packets: &|| link.packets.read(),
            is_heard: now < worked + ANSWERED_LATELY || self.transport.hears(&link.replica, now),
        };
        let entry = peer.gauge.lock().handle_reading(Some(reading), now)?;
        Some((link, entry))
    }

    /// Gives each peer the path to its newest incarnation that has one.
    fn take_ways(&self, me: &ReplicaId, members: &[Member], links: &BTreeMap<u64, Arc<Link>>, now: Instant) {
        let (context, mut longest, mut has_direct, mut has_routed) =
            (&self.context, Duration::ZERO, Vec::new(), false);
        let mut ways = BTreeMap::new();
        for (replica, state, path) in
            members.iter().filter(|it| it.0.name != me.name && !context.is_far(&it.0.name))
        {
            let is_alive = state.is_some_and(MemberState::is_live);
            // A node that has announced its stop still hands its state on.
            if let Some(path) =
                path.as_ref().filter(|path| path.is_sound || is_alive || path.through.is_empty())
            {
                ways.insert(&replica.name, (replica, is_alive, path));
            }
        }
        ways.keys().for_each(|name| drop(context.peers.find_or_insert(name)));
        for peer in context.peers.all().into_iter().filter(|peer| !peer.is_far()) {
            let Some((replica, is_alive, path)) = ways.remove(peer.name()) else {
                peer.review_route(None, Default::default(), false, now);
                continue;
            };
            let route = links.get(&path.first).filter(|_| !path.through.is_empty()).map(|via| Route {
                via: via.clone(),
                head: Arc::new(RoutedHead::new(me.clone(), replica.clone())),
                path: path.id,
                through: path.through.clone(),
                is_sound: path.is_sound,
                convoy: None,
            });
            if peer.review_route(route, path.delay, is_alive, now) {
                context.counters.path_changes.inc();
                context.changes.note();
                log_way(replica, path);
            }
            if path.is_sound && is_alive {
                longest = longest.max(path.delay.total());
                has_routed |= !path.through.is_empty();
                has_direct.extend(path.through.is_empty().then_some(replica));
            }
        }
        context.set_longest_delay(longest);
        // In a grid, datagrams pass between nodes that have no link.
        let is_sparse =
            has_routed && (self.sets.node().is_full_mesh() || has_direct.len() < members.len().isqrt());
        self.transport.gossip_with(if is_sparse { &has_direct } else { &[] });
    }
}

impl State {
    /// Writes this node's links to the set, and reads those of other nodes that have changed. Returns whether any has.
    fn exchange(&mut self, replication: &mut Replication, own: Links, now: Instant) -> bool {
        let (changed, node) = (std::mem::take(&mut replication.changed_links), &mut replication.node);
        for replica in &changed {
            let links =
                node.elements_of(LINKS, replica).filter_map(|it| LinkEntry::read(it.key(), it.value()));
            self.graph.set(origin_of(replica), replica.name.clone(), links.collect());
        }
        let former = std::mem::replace(&mut self.own, own);
        for (end, entry) in self.own.iter().filter(|(end, entry)| former.get(end) != Some(entry)) {
            node.insert(LINKS, &LinkEntry::key(*end), &entry.value(), now);
        }
        for end in former.keys().filter(|end| !self.own.contains_key(end)) {
            node.remove(LINKS, &LinkEntry::key(*end), now);
        }
        !changed.is_empty() || former != self.own
    }

    /// Returns the members of the site, by name and incarnation. Tells the replicated sets which of them are reached.
    fn members(&mut self, node: &mut Node, now: Instant) -> Vec<Member> {
        let near = node.replicas().filter(|replica| !node.is_far(replica));
        let paths: BTreeMap<_, _> =
            near.map(|it| (it.clone(), self.paths.get(&origin_of(it)).cloned())).collect_map();
        let reached = || paths.iter().filter(|(_, path)| is_sound(path)).map(|(replica, _)| replica);
        if !reached().eq(&self.reached) {
            self.reached = reached().cloned().collect();
            node.handle_paths(self.reached.clone(), now);
        }
        paths
            .into_iter()
            .map(|(replica, path)| (replica.clone(), node.member_state(&replica), path))
            .collect()
    }
}

fn is_sound(path: &Option<Path>) -> bool {
    path.as_ref().is_some_and(|path| path.is_sound)
}

fn log_way(peer: &ReplicaId, path: &Path) {
    match (path.is_sound, path.through.first()) {
        (true, None) => tracing::info!(%peer, "the peer is reached directly again"),
        (true, Some(via)) => {
            tracing::info!(%peer, %via, hops = path.through.len() + 1, "the peer is reached through another node");
        }
        (false, _) => tracing::debug!(%peer, "no path to the peer answers"),
    }
}
