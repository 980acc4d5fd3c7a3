//! Keeps clients away from a node that was told to join a cluster, and has never had that cluster's state.
//!
//! Such a node lacks the users, bans and access rules. No timeout ends its wait, only one of these facts:
//!
//! | fact | then |
//! |---|---|
//! | A linked member has the state, and this node has fetched it. | The node has joined. |
//! | All nodes that it knows are new as well, and each has reached all its own seeds. | There is no cluster yet, and they found one. |
//!
//! For example, `a` and `b` start from nothing, both with the seeds `a`, `b` and `c`. They wait while `c` is down, because `c` may
//! have the state. Each node publishes its [`JoinProgress`] for that.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use parking_lot::Mutex;
use rumormq_gossip::{Node, NodeName, SetId};
use rumormq_machine::{clock, socket};
use rumormq_wire::JOIN_PROGRESS_KEY;

use super::ClusterTransport;
use super::life::STARTUP_MEMBER_LINKS_TIMEOUT;
use crate::addresses::MDNS_SEED;
use crate::membership::JoinProgress;

/// The time between two lookups of the seeds' names.
const SEED_LOOKUP_EVERY: Duration = Duration::from_secs(1);
/// The time between two warnings that the node still waits.
const WAIT_WARNING_EVERY: Duration = Duration::from_secs(60);

/// The wait of a new node. No other lock is taken while this one is held.
#[derive(Debug)]
pub(super) struct FirstJoin(Mutex<FirstJoinState>);

#[derive(Clone, Debug, Default)]
struct FirstJoinState {
    /// Whether the node has waited for `join_grace`.
    is_overdue: bool,
    /// `None` for a node that has started without a wait.
    progress: Option<JoinProgress>,
    /// The addresses of each seed, as of its last lookup.
    addresses: BTreeMap<String, Vec<SocketAddr>>,
    /// The dialled addresses at which a node of this cluster has answered.
    answered: BTreeSet<SocketAddr>,
    /// When this node first had a link to a member with the state.
    met_member: Option<Instant>,
    /// The seeds that may lead to a node which this one has not met.
    silent_seeds: Vec<String>,
    /// The other nodes that are unreachable, or still wait for a seed.
    awaited_nodes: Vec<NodeName>,
}

impl FirstJoin {
    pub(super) fn new(awaits_cluster: bool) -> FirstJoin {
        let progress = awaits_cluster.then_some(JoinProgress::AwaitsSeeds);
        FirstJoin(Mutex::new(FirstJoinState { progress, ..FirstJoinState::default() }))
    }

    /// Returns the key and the value that the node publishes.
    pub(super) fn published_key(&self) -> Option<(String, String)> {
        self.0.lock().progress.map(|it| (JOIN_PROGRESS_KEY.to_owned(), it.name().to_owned()))
    }
}

impl ClusterTransport {
    /// Returns whether the node has had to [wait for its cluster](ClusterTransport::awaits_cluster) since its start.
    pub fn started_without_state(&self) -> bool {
        self.context.config.awaits_cluster
    }

    /// Returns whether the node was told to join a cluster, and still lacks its state.
    pub fn awaits_cluster(&self) -> bool {
        self.first_join.0.lock().progress.is_some_and(|it| it != JoinProgress::Done)
    }

    /// Returns whether the node waits for its cluster, and has met no member that has the state.
    pub fn has_never_reached_cluster(&self) -> bool {
        self.awaits_cluster() && self.first_join.0.lock().met_member.is_none()
    }

    /// Returns whether the node has never reached its cluster, although `join_grace` is over.
    pub fn is_stranded(&self) -> bool {
        self.has_never_reached_cluster() && self.first_join.0.lock().is_overdue
    }

    /// Returns why the node [waits for its cluster](ClusterTransport::awaits_cluster), and what the operator can do.
    pub fn why_cluster_is_awaited(&self) -> Option<String> {
        let state = self.awaits_cluster().then(|| self.first_join.0.lock().clone())?;
        let seeds =
            state.silent_seeds.iter().map(|seed| format!("seed {seed}: {}", self.dialer.reason(seed)));
        let nodes = state
            .awaited_nodes
            .iter()
            .map(|it| format!("{it} is unreachable, or waits for a seed of its own"));
        let causes = Vec::from_iter(seeds.chain(nodes));
        Some(match causes.is_empty() {
            true => "the cluster's users, bans and access rules are still arriving".to_owned(),
            false => format!(
                "the node lacks its cluster's users, bans and access rules ({}). If there is no cluster yet, start all nodes that \
                 --join names, or one node without --join",
                causes.join("; ")
            ),
        })
    }

    /// Returns whether the node waits for its cluster, and has a seed that has not answered.
    pub(super) fn has_silent_seeds(&self) -> bool {
        self.awaits_cluster() && !self.first_join.0.lock().silent_seeds.is_empty()
    }

    /// Notes that a node of this cluster has answered at a dialled address. It may be this node itself.
    pub(crate) fn note_answered_dial(&self, address: SocketAddr) {
        if self.awaits_cluster() {
            self.first_join.0.lock().answered.insert(address);
        }
    }

    /// Ends the wait if a fact allows it, and publishes the progress. `rights` is the set of users and access rules.
    pub(super) fn review_first_join(&self, node: &Node, rights: SetId, now: Instant) {
        let context = &self.context;
        let has_state = |member| {
            let published = context.members.published_by(member);
            published.join_progress.map_or(published.founded.is_some(), |it| it == JoinProgress::Done)
        };
        let links = Vec::from_iter(context.connections());
        let settle = STARTUP_MEMBER_LINKS_TIMEOUT + 4 * context.round_trip();
        let (mut silent_seeds, mut awaited_nodes) = (Vec::new(), Vec::new());
        let progress = if links.iter().any(|link| has_state(&link.incarnation_id)) {
            let met = *self.first_join.0.lock().met_member.get_or_insert(now);
            // A member that has just got the state itself may not have sent its digest yet.
            let is_done = node.has_caught_up(rights) && (node.converged() || now > met + settle);
            if is_done { JoinProgress::Done } else { JoinProgress::AwaitsSeeds }
        } else {
            silent_seeds = self.silent_seeds();
            awaited_nodes = self.awaited_nodes(now);
            match (silent_seeds.is_empty(), awaited_nodes.is_empty()) {
                (true, true) => JoinProgress::Done,
                (true, false) => JoinProgress::AwaitsOthers,
                (false, _) => JoinProgress::AwaitsSeeds,
            }
        };
        let mut state = self.first_join.0.lock();
        (state.silent_seeds, state.awaited_nodes) = (silent_seeds, awaited_nodes);
        let has_changed = state.progress.replace(progress) != Some(progress);
        drop(state);
        if has_changed {
            self.announce(JOIN_PROGRESS_KEY, progress.name().to_owned());
        }
    }

    /// Returns the seeds that have not led to this node or to one whose gossip it has. A name has to do so with all its IPv4 or
    /// all its IPv6 addresses, because it may stand for many nodes.
    fn silent_seeds(&self) -> Vec<String> {
        let FirstJoinState { is_overdue, addresses, mut answered, .. } = self.first_join.0.lock().clone();
        let (context, reachable) = (&self.context, self.context.reachable());
        // No answer shows that mDNS has found all nodes. It counts once it has found one, and has had the time to find the others.
        let has_mdns_answered = is_overdue && !reachable.is_empty();
        answered.insert(context.config.advertise_socket);
        answered.extend(self.locator.book().own());
        for member in &reachable {
            let advertised = context.members.address_of(member);
            answered
                .extend(advertised.into_iter().chain(self.locator.book().last_link_address(&member.name)));
        }
        let has_answered = |seed: &String| {
            let (v4, v6): (Vec<_>, Vec<_>) =
                addresses.get(seed).into_iter().flatten().partition(|it| it.is_ipv4());
            [v4, v6]
                .iter()
                .any(|all: &Vec<&SocketAddr>| !all.is_empty() && all.iter().all(|it| answered.contains(it)))
        };
        let is_silent =
            |seed: &&String| if *seed == MDNS_SEED { !has_mdns_answered } else { !has_answered(seed) };
        context.config.seeds.iter().filter(is_silent).cloned().collect()
    }

    /// Returns the known nodes that may have the cluster's state, or may find a node that has it.
    fn awaited_nodes(&self, now: Instant) -> Vec<NodeName> {
        let context = &self.context;
        let mut names = context.roster().all(now);
        names.extend(context.members.addresses().into_iter().map(|(member, ..)| member.name));
        names.extend(context.connections().map(|link| link.incarnation_id.name.clone()));
        names.extend(self.locator.book().found().cloned());
        names.remove(context.name_of_node());
        for member in context.reachable() {
            if context.members.published_by(&member).join_progress == Some(JoinProgress::AwaitsOthers) {
                names.remove(&member.name);
            }
        }
        Vec::from_iter(names)
    }

    /// Looks up the seeds' names again and again, for as long as the node waits.
    pub(super) async fn look_up_seeds(&self) -> Infallible {
        let follow = async |seed: &String| {
            while self.awaits_cluster() {
                let found = socket::resolve(seed).await.unwrap_or_default();
                self.first_join.0.lock().addresses.insert(seed.clone(), found);
                self.wake_topology_task();
                tokio::time::sleep(SEED_LOOKUP_EVERY).await;
            }
        };
        join_all(self.context.config.seeds.iter().filter(|seed| *seed != MDNS_SEED).map(follow)).await;
        std::future::pending().await
    }

    /// Warns after `join_grace`, and then from time to time, that the node still waits.
    pub(super) async fn warn_while_cluster_is_awaited(&self) -> Infallible {
        let mut due = clock::now() + self.context.config.join_grace;
        loop {
            tokio::time::sleep_until(clock::timer(due)).await;
            self.first_join.0.lock().is_overdue = true;
            if let Some(advice) = self.why_cluster_is_awaited() {
                tracing::warn!("no seed has led to a cluster yet, so no client is let in: {advice}");
            }
            due += WAIT_WARNING_EVERY;
        }
    }
}
