//! Publishes this node's links, and chooses the path to each peer of the site from the links of all nodes.
//!
//! [`link_state`](crate::link_state) judges the links and computes the paths.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::probe::{MemberConnection, MemberConnectionKind, NetworkConditions};
use rumormq_gossip::{IncarnationId, MemberState, Node};
use rumormq_machine::wakeups::{BUSY_JOB_TICK_EVERY, next_waiting_tick};
use rumormq_wire::gossip::LINK_STATE_SET;
use rumormq_wire::origin_id_of;
use rumormq_wire::relay::RoutedHead;

use crate::context::NetworkContext;
use crate::link_state::{
    FAST, LinkEntries, LinkMeasurements, LinkStateGraph, Path, PublishedLinkQuality,
    UNMEASURED_PATH_ROUND_TRIP, delay_within, is_slow,
};
use crate::local_node::{LocalNode, LockedSets};
use crate::membership::{Link, Peer, RelayPath};
use crate::transport::ClusterTransport;
use crate::window::{SendClass, SharedSendWindow};

/// The longest time for which a slow network holds the publication of a link back.
const LINK_STATE_PUBLISH_DELAY_MAX: Duration = Duration::from_secs(5);

/// The size of a lane's piece on a slow network, in send windows and at least in bytes. Each piece costs a request.
const SLOW_DELTA_WINDOWS: usize = 4;
const SLOW_DELTA_BYTES_MIN: usize = 4 << 10;

/// The paths to the members of this site.
pub struct PeerPaths {
    context: Arc<NetworkContext>,
    transport: Arc<ClusterTransport>,

    /// The locks of the replicated sets and of peers are taken under this one.
    state: Mutex<PathsState>,
    /// The working paths, as last given to the membership protocol. Only a link's `pings` is locked under this lock.
    ways: Mutex<Vec<(IncarnationId, MemberConnection)>>,
}

#[derive(Default)]
struct PathsState {
    graph: LinkStateGraph,
    /// This node's current links. `published` has them as they were last written to the replicated set.
    own: LinkEntries,
    published: LinkEntries,
    published_at: Option<Instant>,
    /// Whether the network was slow, and whether it was recently congested, when the paths were computed.
    kind: (bool, bool),
    paths: BTreeMap<u64, Path>,
    /// The members with a path whose links all answer, as last told to the replicated sets.
    reached: BTreeSet<IncarnationId>,
}

/// A member of the site, with its state and the path to it.
type MemberPath = (IncarnationId, Option<MemberState>, Option<Path>);

impl PeerPaths {
    pub(crate) fn new(context: Arc<NetworkContext>, transport: Arc<ClusterTransport>) -> PeerPaths {
        PeerPaths { context, transport, state: Mutex::default(), ways: Mutex::default() }
    }

    /// Publishes this node's links, and updates the path to each peer. If a change of the links is held back, returns
    /// when to publish it.
    pub(crate) fn review(&self, local: &dyn LocalNode, now: Instant) -> Option<Instant> {
        let (state, network) = (&mut *self.state.lock(), self.transport.conditions());
        let (mut own, mut links) = (LinkEntries::new(), BTreeMap::new());
        for (link, entry) in self.context.peers.all().iter().filter_map(|peer| self.judge(peer, now)) {
            own.insert(link.origin, entry);
            links.insert(link.origin, link);
        }
        // A change that waits for room may be obsolete when it leaves. On a network that has just become slow, it fills the queue.
        let is_held =
            network.is_lan_doubtful || network.is_mute || self.context.window.is_waiting(SendClass::Control);
        let (me, is_changed, next) = local.with_sets(now, |it| {
            adapt_sets_to_network(it.node(), network, &self.context.window);
            for link in links.values() {
                match (link.is_silent(), it.node().link_graph().answers(&link.incarnation_id, now)) {
                    (true, true) => it.node().handle_silence(&link.incarnation_id, now),
                    (false, false) => it.node().handle_pong(&link.incarnation_id, link.round_trip(), now),
                    _ => {}
                }
            }
            (
                it.node().me().clone(),
                state.read(it, own),
                state.publish_own_links(it.node(), network, is_held, now),
            )
        });
        let kind = (is_slow(network) || network.may_be_full(), network.is_thin);
        let is_new_kind = std::mem::replace(&mut state.kind, kind) != kind;
        if is_new_kind {
            // An idle link would learn of it only with its next ping.
            links.values().for_each(|link| link.wake_watch.notify_one());
        }
        if is_new_kind || is_changed {
            tracing::trace!(own = ?state.own, published = ?state.published, ?network, is_held, "paths are computed");
            state.paths = state.graph.paths(origin_id_of(&me), &state.own);
            // On a shared channel, two hops take twice the airtime of one.
            state.paths.extend(
                state
                    .graph
                    .direct_paths(origin_id_of(&me), &state.own, network.is_thin)
                    .filter(|_| is_slow(network)),
            );
        }
        let members = local.with_sets(now, |it| state.members(it.node(), now));
        self.assign_paths(local, &me, &members, &links, network, now);
        if is_changed {
            self.context.changes.note();
        }
        next
    }

    /// Returns the working path to each member, for the membership protocol.
    pub(crate) fn ways(&self) -> Vec<(IncarnationId, MemberConnection)> {
        self.ways.lock().clone()
    }

    /// Tells the membership protocol by which link or path each member is reached. `paths` has the chosen paths.
    fn report_paths_to_membership(
        &self,
        paths: &[(&IncarnationId, &Path)],
        links: &BTreeMap<u64, Arc<Link>>,
        is_sparse: bool,
        now: Instant,
    ) {
        let routed = || paths.iter().filter(|(_, path)| !path.through.is_empty());
        let relays = routed()
            .filter(|(_, path)| is_sparse && path.is_sound)
            .map(|(_, path)| path.first)
            .collect::<BTreeSet<_>>();
        let direct = links
            .values()
            .filter(|link| !link.is_silent() && routed().all(|(to, _)| **to != link.incarnation_id));
        let direct = direct.map(|link| {
            let is_relay = relays.contains(&link.origin);
            (
                link.incarnation_id.clone(),
                MemberConnection {
                    id: link.id,
                    kind: MemberConnectionKind::Link,
                    is_relay,
                    is_of_lan: link.is_of_lan(),
                    round_trip: Duration::ZERO,
                },
            )
        });
        let further = routed().filter(|(_, path)| path.is_sound).map(|(to, path)| {
            let kind = if links.contains_key(&origin_id_of(to)) {
                MemberConnectionKind::Detour
            } else {
                MemberConnectionKind::Path
            };
            (
                (*to).clone(),
                MemberConnection {
                    id: path.id,
                    kind,
                    is_relay: false,
                    is_of_lan: links.get(&origin_id_of(to)).is_some_and(|it| it.is_of_lan()),
                    round_trip: path.delay.total(),
                },
            )
        });
        let (ways, mut shared) = (Vec::from_iter(direct.chain(further)), self.ways.lock());
        if *shared != ways {
            // Ping each link that a new detour avoids: its other end may have found it silent.
            let detoured =
                ways.iter().filter(|way| way.1.kind == MemberConnectionKind::Detour && !shared.contains(way));
            detoured.filter_map(|(to, _)| links.get(&origin_id_of(to))).for_each(|link| link.test(now));
            *shared = ways;
            drop(shared);
            self.transport.handle_ways();
        }
    }

    /// Handles the end of a link or a WAN link: finds other paths for the peers that were reached through it.
    pub(crate) fn handle_any_link_down(&self, local: &dyn LocalNode, link: &Link, now: Instant) {
        let carried = link.carried.peers();
        self.review(local, now);
        for peer in carried {
            if peer.way().is_some_and(|(first, _)| first == link.id) {
                peer.end_relay_path();
            }
            peer.confirm_publishes_if_unreachable(now);
        }
        self.context.changes.note();
    }

    /// Measures the link to a peer. Returns the link and its entry for the replicated set of links, if there is one.
    pub(crate) fn judge(&self, peer: &Peer, now: Instant) -> Option<(Arc<Link>, PublishedLinkQuality)> {
        let Some(link) = peer.link() else {
            peer.gauge.lock().handle_reading(None, now);
            return None;
        };
        let silent_since = link.pings.lock().silent_since();
        let proof = *link.proof.lock();
        let moved = self.transport.locator.book().changed(&link.incarnation_id.name);
        if peer.gauge.lock().have_addresses_changed(moved) {
            link.test(now);
        }
        let network = self.transport.conditions_of_link(peer, &link);
        let reading = LinkMeasurements {
            is_busy: is_slow(network) && link.is_busy(Some(peer), network.is_thin, now),
            id: link.id,
            end: link.origin,
            moved,
            transport: link.transport,
            proof,
            silent_since,
            network,
            lan_confirmed: self
                .transport
                .lan_confirmed(&link.incarnation_id)
                .max((proof.answered <= proof.asked + FAST).then_some(proof.asked)),
            packets: &|| link.packets.read(),
            is_heard: silent_since.is_none() || self.transport.answers_since(&link.incarnation_id).is_some(),
        };
        let entry = peer.gauge.lock().handle_reading(Some(reading), now)?;
        Some((link, entry))
    }

    /// Gives each peer the path to its newest incarnation that has one.
    fn assign_paths(
        &self,
        local: &dyn LocalNode,
        me: &IncarnationId,
        members: &[MemberPath],
        links: &BTreeMap<u64, Arc<Link>>,
        network: NetworkConditions,
        now: Instant,
    ) {
        let (context, mut longest, mut direct, mut has_routed) = (&self.context, Duration::ZERO, 0, false);
        let mut ways = BTreeMap::new();
        for (incarnation_id, state, path) in
            members.iter().filter(|it| it.0.name != me.name && !context.is_far(&it.0.name))
        {
            let is_alive = state.is_some_and(MemberState::is_live);
            // A member that no longer counts as alive keeps a working path: a stopping node still hands over its state.
            if let Some(path) =
                path.as_ref().filter(|path| path.is_sound || is_alive || path.through.is_empty())
            {
                ways.insert(&incarnation_id.name, (incarnation_id, is_alive, path));
            }
        }
        let chosen = Vec::from_iter(ways.values().map(|(incarnation_id, _, path)| (*incarnation_id, *path)));
        ways.keys().for_each(|name| drop(context.peers.find_or_insert(name)));
        for peer in context.peers.all().into_iter().filter(|peer| !peer.is_far()) {
            let Some((incarnation_id, is_alive, path)) = ways.remove(peer.name()) else {
                peer.update_relay_path(None, Default::default(), false, now);
                continue;
            };
            let route = links.get(&path.first).filter(|_| !path.through.is_empty()).map(|via| RelayPath {
                via: via.clone(),
                head: Arc::new(RoutedHead::on_path(me.clone(), incarnation_id.clone(), path.id)),
                path: path.id,
                through: path.through.clone(),
                is_sound: path.is_sound,
                convoy: None,
            });
            let mut delay = delay_within(path.delay, network);
            // A node that starts on a congested network has no published round trip yet. It uses the shortest one
            // measured on the first link, although that includes queueing.
            let on_link =
                links.get(&path.first).map(|link| link.pings.lock().network.shortest()).unwrap_or_default();
            if delay.round_trip.is_zero() && on_link > UNMEASURED_PATH_ROUND_TRIP {
                delay.round_trip = on_link.min(LINK_STATE_PUBLISH_DELAY_MAX);
            }
            if peer.update_relay_path(route, delay, is_alive, now) {
                context.counters.path_changes.inc();
                context.changes.note();
                log_peer_path(incarnation_id, path);
            }
            if path.is_sound && is_alive {
                // Idle links are pinged rarely, so probes show first that hops have become slower.
                let relayed = network.measured * path.through.len() as u32;
                longest = longest.max(delay.total()).max(relayed);
                has_routed |= !path.through.is_empty();
                direct += usize::from(path.through.is_empty());
            }
        }
        context.set_round_trip_in_site(longest);
        // Without a full mesh, relayed paths are normal, and datagrams still pass between nodes without a link.
        let is_sparse = has_routed && (local.lock_sets().is_full_mesh() || direct < members.len().isqrt());
        self.report_paths_to_membership(&chosen, links, is_sparse, now);
    }
}

impl PathsState {
    /// Stores this node's current links, and reads the changed links of other nodes. Returns whether any link changed.
    fn read(&mut self, replication: &mut dyn LockedSets, own: LinkEntries) -> bool {
        let (changed, node) = (std::mem::take(replication.changed_links()), replication.node());
        for incarnation_id in &changed {
            let links = node
                .elements_of(LINK_STATE_SET, incarnation_id)
                .filter_map(|it| PublishedLinkQuality::read(it.key(), it.value()));
            self.graph.set(origin_id_of(incarnation_id), incarnation_id.name.clone(), links.collect());
        }
        std::mem::replace(&mut self.own, own) != self.own || !changed.is_empty()
    }

    /// Writes this node's links to the set, if a path may depend on their changes. Each change goes to all nodes, so a
    /// slow network gets several together. Returns the time until which changes are held back.
    fn publish_own_links(
        &mut self,
        node: &mut Node,
        network: NetworkConditions,
        is_held: bool,
        now: Instant,
    ) -> Option<Instant> {
        let (own, published) = (&self.own, &self.published);
        if own == published
            || own.keys().eq(published.keys())
                && self.graph.are_all_paths_direct(own, published, is_slow(network))
        {
            return None;
        }
        let is_urgent = published
            .iter()
            .any(|(end, link)| link.is_sound() != own.get(end).is_some_and(PublishedLinkQuality::is_sound));
        // A peer that does not take the network for thin avoids a link until its recovery is published.
        let is_all_direct = || {
            own.keys().eq(published.keys())
                && !own.values().zip(published.values()).any(|(link, former)| link.has_recovered_from(former))
                && self.paths.values().all(|path| path.through.is_empty())
        };
        let hold = match is_urgent {
            true => network.delay,
            false if network.is_thin && is_all_direct() => 6 * LINK_STATE_PUBLISH_DELAY_MAX,
            false => (2 * network.pause() * own.len() as u32).min(LINK_STATE_PUBLISH_DELAY_MAX),
        };
        if let Some(due) = self.published_at.map(|at| at + hold).filter(|due| now < *due) {
            return Some(due);
        }
        if is_held {
            let next = now + network.delay.max(BUSY_JOB_TICK_EVERY);
            return Some(if network.is_mute { next_waiting_tick(now) } else { next });
        }
        self.published_at = Some(now);
        let former = std::mem::replace(&mut self.published, self.own.clone());
        for (end, entry) in self.own.iter().filter(|(end, entry)| former.get(end) != Some(entry)) {
            node.insert(LINK_STATE_SET, &PublishedLinkQuality::key(*end), &entry.value(), now);
        }
        for end in former.keys().filter(|end| !self.own.contains_key(end)) {
            node.remove(LINK_STATE_SET, &PublishedLinkQuality::key(*end), now);
        }
        None
    }

    /// Returns the members of the site, by name and incarnation. Tells the replicated sets which of them are reached.
    fn members(&mut self, node: &mut Node, now: Instant) -> Vec<MemberPath> {
        let near = node.replicas().filter(|incarnation_id| !node.is_far(incarnation_id));
        let paths: BTreeMap<_, _> =
            near.map(|it| (it.clone(), self.paths.get(&origin_id_of(it)).cloned())).collect();
        let reached =
            || paths.iter().filter(|(_, path)| is_sound(path)).map(|(incarnation_id, _)| incarnation_id);
        if !reached().eq(&self.reached) {
            self.reached = reached().cloned().collect();
            node.handle_paths(self.reached.clone(), now);
        }
        paths
            .into_iter()
            .map(|(incarnation_id, path)| (incarnation_id.clone(), node.member_state(&incarnation_id), path))
            .collect()
    }
}

fn is_sound(path: &Option<Path>) -> bool {
    path.as_ref().is_some_and(|path| path.is_sound)
}

fn log_peer_path(peer: &IncarnationId, path: &Path) {
    match (path.is_sound, path.through.first()) {
        (true, None) => tracing::info!(%peer, "the peer is reached directly again"),
        (true, Some(via)) => {
            tracing::info!(%peer, %via, hops = path.through.len() + 1, "the peer is reached through another node");
        }
        (false, _) => tracing::debug!(%peer, "no path to the peer answers"),
    }
}

/// Handles the measured state of the network. On a slow one, lanes travel in pieces that take a few round trips each.
pub fn adapt_sets_to_network(node: &mut Node, network: NetworkConditions, window: &SharedSendWindow) {
    node.handle_network(network.delay, network.pause());
    node.gather_for(network.gathering());
    let piece = is_slow(network).then(|| (SLOW_DELTA_WINDOWS * window.size()).max(SLOW_DELTA_BYTES_MIN));
    node.limit_delta_bytes(piece);
}
