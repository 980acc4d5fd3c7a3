//! The lifecycle of a node: it joins the membership, becomes ready for clients, and closes its links.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::ProgressDeadline;
use rumormq_gossip::chitchat::{ApplicationLinks, Datagrams, Membership, MembershipConfig, StartError};
use rumormq_gossip::{IncarnationId, LinkState, MemberState, MemberStatus, Node, SetId};
use rumormq_machine::{clock, spawn};
use rumormq_wire::{NODE_STATUS_DRAINING, NODE_STATUS_KEY, frame, kind};
use tokio::sync::watch;
use tokio::task::AbortHandle;

use super::ClusterTransport;
use crate::membership::Observations;
use crate::sites::DEFAULT_SITE;

/// If no seed has answered after this time, the log says that the node goes on trying.
const LOG_SILENT_SEEDS_AFTER: Duration = Duration::from_secs(1);
/// Longest time that a starting node waits for links to all members that its first peer can reach. One of them may
/// never be reachable.
pub(super) const STARTUP_MEMBER_LINKS_TIMEOUT: Duration = Duration::from_secs(2);

/// The lifecycle state of a node: joining, ready for clients, or stopped.
#[derive(Debug, Default)]
pub(super) struct TransportLifecycle {
    /// Whether clients may be let in.
    ready: watch::Sender<bool>,
    /// Whether the node has received the state of its peers. After `join_grace`, it serves clients even without that.
    was_synced: AtomicBool,
    /// Whether the node announces itself to others.
    speaks: AtomicBool,
    pub name_contested: Mutex<Option<NameContest>>,
    /// Set if this node finds, before it is ready, that another live node has its name.
    name_taken: OnceLock<NameTaken>,
    /// When this node, alone in its site, began to wait for a WAN link.
    began: OnceLock<Instant>,
    has_ended: AtomicBool,
    /// The tasks that run until the node stops.
    tasks: Mutex<Vec<AbortHandle>>,
}

/// A series of handshakes in which peers have reported that another node has this node's name.
#[derive(Clone, Copy, Debug)]
pub(super) struct NameContest {
    pub first: Instant,
    pub last: Instant,
    /// The longest of these handshakes. A starved peer needs as much more time to test its link.
    pub slowest: Duration,
}

/// The error for a node whose name another live node has.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "{holder} is running already, according to the node at {address}: give this node another --node NAME@HOST, or an empty --data-dir instead of a copied one"
)]
pub struct NameTaken {
    /// The node that has the name.
    pub holder: IncarnationId,
    /// The address of the node that has reported the conflict: the node with the same name, or one of its peers.
    pub address: SocketAddr,
}

impl ClusterTransport {
    /// Joins the membership as the current incarnation, in place of an earlier one.
    pub(crate) async fn start_membership(
        &self,
        socket: Arc<dyn Datagrams>,
        links: Arc<dyn ApplicationLinks>,
        keys: impl FnOnce() -> Vec<(String, String)>,
    ) -> Result<Observations, StartError> {
        self.stop_membership().await;
        // The site is a part of the gossip's cluster name, so that each site has its own membership gossip.
        let name = match &**self.context.site().name() {
            DEFAULT_SITE => self.context.config.cluster.clone(),
            site => format!("{} {site}", self.context.config.cluster),
        };
        let settings = MembershipConfig {
            seeds: self.gossip_seeds(),
            gossip_interval: self.context.config.gossip_interval,
            phi: self.context.config.phi,
            forget_after: self.context.config.gossip.forget_after,
            silent: true,
            keys: self.secrets.read().keys.clone(),
            ..MembershipConfig::new(name, self.context.me(), self.context.config.advertise_socket, socket)
        };
        let (membership, observations) = Membership::start_with_links(settings, links).await?;
        // The progress comes first: a peer that has later keys without it would take this node for one with the cluster's state.
        let keys = (self.first_join.published_key().into_iter())
            .chain(self.locator.published_keys())
            .chain(self.context.config.published_keys())
            .chain(keys());
        *self.membership.write() = Some(membership);
        self.announced.lock().clear();
        keys.for_each(|(key, value)| self.announce(&key, value));
        self.refresh_membership_keys();
        if self.life.speaks.load(Ordering::Acquire) {
            self.announce_this_node();
        } else if self.is_ready() {
            self.announce_when_contacted();
        }
        Ok(observations)
    }

    /// Returns whether clients may be let in.
    pub fn is_ready(&self) -> bool {
        *self.life.ready.borrow()
    }

    /// Returns whether the node has stopped or left.
    pub fn has_ended(&self) -> bool {
        self.life.has_ended.load(Ordering::Acquire)
    }

    /// Returns whether the node serves clients, and has neither peers nor seeds other than itself.
    pub fn is_cluster_of_one(&self) -> bool {
        self.is_ready() && self.context.peers.all().is_empty() && self.dialer.is_alone()
    }

    /// Makes the startup fail, because another node has this node's name.
    pub(super) fn fail_startup_on_name_clash(&self, taken: NameTaken) {
        let _ = self.life.name_taken.set(taken);
        self.life.ready.send_replace(true);
        self.context.changes.note();
    }

    /// Runs a task until the node stops.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.life.tasks.lock().push(spawn(task).abort_handle());
    }

    /// Opens and accepts no more links.
    pub fn refuse_links(&self) {
        self.life.has_ended.store(true, Ordering::Release);
        self.context.changes.note();
    }

    /// Returns whether the node has received the state of its peers since its start.
    pub(crate) fn was_synced(&self) -> bool {
        self.life.was_synced.load(Ordering::Relaxed)
    }

    /// Lets clients in as soon as the node has the state of its peers. `rights` is the set of users and access rules.
    pub(crate) fn serve_if_synced(&self, node: &Node, rights: SetId, now: Instant) {
        if self.was_synced() {
            return;
        }
        if self.awaits_cluster() {
            self.review_first_join(node, rights, now);
            if self.awaits_cluster() {
                return;
            }
            self.context.changes.note();
        }
        if self.has_synced(node, rights, now) {
            self.life.was_synced.store(true, Ordering::Relaxed);
            self.life.ready.send_replace(true);
            self.context.changes.note();
        }
    }

    /// Returns whether the node is ready for clients. A node without seeds, or whose only seed is itself, is a cluster
    /// of one and ready at once. Other nodes first take over the state of a peer, and meet the members that it knows:
    /// their clients' subscriptions would not wait for members that they do not know to be alive.
    fn has_synced(&self, node: &Node, rights: SetId, now: Instant) -> bool {
        let Some(first) = self.context.connections().map(|link| link.started).min() else {
            // A node that is alone in its site does not wait long for a WAN link.
            let known = &self.context.config.remembered.peers;
            let is_only = !known.is_empty() && known.iter().all(|it| self.context.is_far(&it.name));
            return if is_only {
                now > *self.life.began.get_or_init(|| now) + STARTUP_MEMBER_LINKS_TIMEOUT
            } else {
                self.dialer.is_alone()
            };
        };
        let has_met_sites = || {
            !node.awaits_line_greeting()
                && self
                    .context
                    .sites
                    .wan_links()
                    .iter()
                    .all(|wan_link| self.context.is_reachable(&wan_link.link.incarnation_id))
        };
        let met_all = || {
            let vouched = |member: &MemberStatus| node.vouches_for(&member.replica, now);
            node.members(now).iter().filter(|member| vouched(member)).all(|member| {
                let is_met = match member.link {
                    LinkState::Direct => true,
                    LinkState::Relayed(_) => !node.wants_link(&member.replica.name),
                    LinkState::None => false,
                };
                is_met && member.state.is_some_and(MemberState::is_live)
            })
        };
        // On a slow link, peers can count as dead before their state has arrived. The node has then converged, but would
        // honour rights that were withdrawn while it was down.
        node.converged()
            && node.has_caught_up(rights)
            && (met_all() && has_met_sites()
                || now.saturating_duration_since(first)
                    > STARTUP_MEMBER_LINKS_TIMEOUT + 4 * self.context.round_trip())
    }

    /// Announces the node to others. Call this only when no other node is known to have its name. Otherwise the other
    /// nodes would take it for a later incarnation of that node.
    pub(crate) fn announce_this_node(&self) {
        self.life.speaks.store(true, Ordering::Release);
        if let Some(membership) = &*self.membership.read() {
            membership.speak();
        }
    }

    /// Announces the node when another node links to it or sends it gossip.
    fn announce_when_contacted(&self) {
        if let Some(membership) = &*self.membership.read() {
            membership.listen();
        }
    }

    /// Publishes a key and value of this node to the nodes of all sites.
    pub fn announce(&self, key: &str, value: String) {
        if self.announced.lock().insert(key.to_owned(), value.clone()).as_ref() != Some(&value) {
            self.context.changes.note();
        }
        self.announce_within_site(key, value);
    }

    /// Returns whether this node has published a value for `key` to all sites.
    pub fn has_announced(&self, key: &str) -> bool {
        self.announced.lock().contains_key(key)
    }

    /// Returns the keys and values that this node publishes to all sites.
    pub fn announced(&self) -> std::collections::BTreeMap<String, String> {
        self.announced.lock().clone()
    }

    /// Tells the nodes of this site a value by gossip, if the membership runs.
    pub fn announce_within_site(&self, key: &str, value: String) {
        if let Some(membership) = &*self.membership.read() {
            // The error is ignored: the values are too few and too short to exceed the limits of gossip.
            let _ = membership.publish(key, value);
        }
    }

    /// Waits until the node can serve clients: it has the state of its peers, or no routes, claims and rights have come
    /// for `join_grace`. A node that has never had its cluster's state first waits for that, without a limit.
    ///
    /// # Errors
    /// Another node has this name.
    pub async fn ready(
        &self,
        arriving: impl Fn() -> Vec<((SetId, IncarnationId), u64)>,
    ) -> Result<(), NameTaken> {
        let mut ready = self.life.ready.subscribe();
        let joined = async {
            let _ = ready.wait_for(|ready| *ready).await;
        };
        let synced = async {
            let mut changes = self.context.changes.subscribe();
            while self.awaits_cluster() && self.life.name_taken.get().is_none() {
                let _ = changes.changed().await;
            }
            wait_unless_stalled(self.context.config.join_grace, arriving, joined).await
        };
        tokio::select! {
            biased;
            _ = synced => {}
            never = self.look_up_seeds() => match never {},
            never = self.warn_while_cluster_is_awaited() => match never {},
            never = self.log_awaited_seeds() => match never {},
        }
        self.life.ready.send_replace(true);
        self.context.changes.note();
        match self.life.name_taken.get() {
            Some(taken) => Err(taken.clone()),
            None => {
                match self.dialer.is_alone() && !self.context.has_links() {
                    true => self.announce_when_contacted(),
                    false => self.announce_this_node(),
                }
                self.warn_if_no_seed_found();
                Ok(())
            }
        }
    }

    /// Logs that the node goes on trying if no seed answers soon. Otherwise it would seem to hang.
    async fn log_awaited_seeds(&self) -> Infallible {
        tokio::time::sleep(LOG_SILENT_SEEDS_AFTER).await;
        if !self.context.has_links() && !self.context.config.seeds.is_empty() {
            let seeds = self.context.config.seeds.join(", ");
            tracing::info!(%seeds, "no seed has answered yet: trying again, before clients are let in");
        }
        std::future::pending().await
    }

    /// Returns whether all other members that the node has met have left, or were forgotten.
    pub fn is_last(&self) -> bool {
        let roster = self.context.roster();
        roster.addresses().next().is_none() && (roster.has_seen_departure() || self.context.config.was_last)
    }

    /// Warns if the node has found none of its seeds. It would otherwise seem to be fine.
    fn warn_if_no_seed_found(&self) {
        if self.context.has_links() || !self.context.peers.nodes_of_other_sites().is_empty() {
            return;
        }
        for seed in &self.context.config.seeds {
            tracing::warn!(
                %seed,
                error = self.dialer.reason(seed),
                "no seed has led to a cluster, and this node serves clients alone until one does: check the seed"
            );
        }
    }

    /// Tells the other nodes that this one stops, so that they notice at once. Links stay up for the last messages.
    pub fn announce_stop(&self) {
        for peer in self.context.peers.all() {
            // Nodes of other sites get no GOODBYE. They learn of the stop from the replicated sets, after this node's
            // last changes.
            if let Some(incarnation_id) = peer.destination().filter(|_| !peer.is_far()) {
                peer.send(&incarnation_id, |out| {
                    let _ = frame::append(out, kind::GOODBYE, true, |_| ());
                });
            }
        }
        self.announce(NODE_STATUS_KEY, "stopped".to_owned());
    }

    /// Gossips this node's last values, and then closes all links and ends all tasks.
    pub async fn end(&self) {
        self.stop_membership().await;
        self.close().await;
    }

    /// Like [`ClusterTransport::abort`], but links over QUIC first deliver their last frames and tell their peers. The
    /// system does that for TCP.
    pub async fn close(&self) {
        self.end_links();
        if let Some(quic) = self.quic.get() {
            quic.finish().await;
        }
        self.abort();
    }

    /// Gossips this node's last values, and stops the membership protocol. The links stay up.
    pub async fn stop_membership(&self) {
        let membership = self.membership.write().take();
        if let Some(membership) = membership {
            membership.stop().await;
        }
    }

    /// Ends all tasks and links at once. New links are refused.
    pub fn abort(&self) {
        self.end_links();
        self.quic.get().inspect(|quic| quic.abort());
    }

    fn end_links(&self) {
        self.refuse_links();
        self.life.tasks.lock().drain(..).for_each(|task| task.abort());
        self.membership.write().take();
        for link in self.context.connections() {
            link.closed.notify_one();
        }
    }

    /// Tells the other nodes not to send clients and sessions here any more. Everything else continues.
    pub fn announce_drain(&self) {
        self.announce(NODE_STATUS_KEY, NODE_STATUS_DRAINING.to_owned());
    }
}

/// Waits for `event`, but gives up if the remaining work, which `left` returns, makes no progress for `stall`. Returns
/// whether the event has come.
async fn wait_unless_stalled<K: Ord, L: IntoIterator<Item = (K, u64)>>(
    stall: Duration,
    left: impl Fn() -> L,
    event: impl Future,
) -> bool {
    let (mut patience, mut event) =
        (ProgressDeadline::new(clock::now() + stall, stall), std::pin::pin!(event));
    while tokio::time::timeout_at(
        clock::timer(patience.deadline().min(clock::now() + stall / 10)),
        &mut event,
    )
    .await
    .is_err()
    {
        if !patience.lasts(left(), clock::now()) {
            return false;
        }
    }
    true
}
