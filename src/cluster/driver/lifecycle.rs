//! The life of a node in its cluster: it starts its parts, and stops or leaves.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::chitchat::StartError;
use rumormq_machine::clock;
use rumormq_machine::wakeups::wait_while;
use rumormq_network::setup::ClusterSockets;
use rumormq_network::{LocalNode, Peer};
use rumormq_wire::NODE_STATUS_KEY;
use rumormq_wire::gossip::{ACCESS_CONTROL_SET, RETAINED_SET, SITE_LOCAL_RETAINED_SET};

use crate::cluster::Cluster;
use crate::cluster::custody::handover::run_session_moves;
use crate::cluster::custody::readers::run_session_catch_up;
use crate::cluster::custody::replicas::{
    fetch_blocks, release_ended_nodes_messages, run_block_garbage_collection, watch_for_process_suspension,
};
use crate::cluster::driver::tick;

/// The longest time for which a stopping node waits until its peers have its changes to the replicated sets.
const STOP_PEER_SYNC_TIMEOUT: Duration = Duration::from_secs(2);

impl Cluster {
    /// Returns the cluster as the network sees it.
    pub(super) fn local_node(self: &Arc<Self>) -> Arc<dyn LocalNode> {
        self.clone()
    }

    /// Starts the tasks that communicate with other nodes.
    pub async fn start(self: &Arc<Self>, endpoint: ClusterSockets) -> Result<(), StartError> {
        self.streams.pause_behind_inherited_streams(&self.context.me(), clock::now());
        self.sets.origins.review_heirs();
        let had = self.streams.inbound().received();
        self.sets.origins.note_unconfirmed_origins(
            had.keys().filter(|it| it.name != *self.context.name_of_node()).cloned(),
        );
        let earlier = self.context.host.restored_batches().into_iter().map(|(start, _)| start);
        self.readers.note_known(had.into_keys().chain(earlier));
        self.local_node().start_transport(endpoint).await?;
        self.transport.spawn(self.clone().run_clock_sync());
        self.transport.spawn(tick::run(self.clone()));
        let replicas = self.replicas.clone();
        let is_judged = Arc::new(move |replica| replicas.is_judged(replica));
        self.transport.spawn(run_session_moves(self.handovers.clone(), is_judged));
        self.transport.spawn(run_session_catch_up(self.readers.clone()));
        self.transport.spawn(release_ended_nodes_messages(self.replicas.clone()));
        self.transport.spawn(self.streams.clone().load_runs());
        self.transport.spawn(watch_for_process_suspension(self.replicas.clone()));
        self.transport.spawn(fetch_blocks(self.replicas.clone()));
        self.transport.spawn(run_block_garbage_collection(self.replicas.clone()));
        Ok(())
    }

    /// Prepares a stop: waits until moving sessions have arrived, and the reachable peers have all forwarded and
    /// retained messages, at most until `deadline`. The next save then includes all forwarded messages that peers still
    /// need, and the packet identifiers of all QoS 2 publishes.
    pub async fn flush_before_stop(&self, deadline: Instant) {
        wait_while(deadline, || {
            self.handovers.has_moves() || self.context.peers.has_backlog() || self.sets.has_waiting_acks()
        })
        .await;
        self.streams.save_all();
    }

    /// Takes over the retained messages, users and bans of nodes that have ended, at most until `deadline`, and gives
    /// them to the linked peers. This node may be the only one that still has them.
    pub async fn hand_over_ended_nodes_data(&self, deadline: Instant) {
        self.sets.replicate_loss_report(clock::now());
        let has_orphans = || {
            [RETAINED_SET, ACCESS_CONTROL_SET, SITE_LOCAL_RETAINED_SET]
                .iter()
                .any(|set| self.sets.node().orphan_count(*set) > 0)
        };
        self.sets.with_replication(clock::now(), |replication| replication.node.adopt_at_once());
        wait_while(deadline, || has_orphans() && self.context.has_links()).await;
        wait_while(clock::now() + STOP_PEER_SYNC_TIMEOUT, || !self.sets.peers_have_own_changes()).await;
    }

    /// Waits briefly, so that this node's WAN links can carry its last changes to the replicated sets.
    pub async fn flush_wan_links(self: &Arc<Self>) {
        self.local_node().review_sites(clock::now());
        if self.context.sites.has_wan_links() {
            let has_work = || self.sets.node().lines_with_work(clock::now()).next().is_some();
            wait_while(clock::now() + STOP_PEER_SYNC_TIMEOUT, has_work).await;
            tokio::time::sleep(self.context.sites.round_trip().min(STOP_PEER_SYNC_TIMEOUT)).await;
        }
    }

    /// Waits until the linked peers have everything that this node has written and forwarded, at most until `deadline`.
    /// Then tells them that it will not come back, waits as long again for them to learn that, and ends.
    pub async fn leave(self: &Arc<Self>, deadline: Instant) {
        let patience = deadline.saturating_duration_since(clock::now());
        let is_waiting = |peer: &Arc<Peer>| {
            (peer.link_id().is_some() || peer.is_reachable()) && !peer.is_all_sent_and_acked()
        };
        wait_while(deadline, || {
            self.context.peers.all().iter().any(is_waiting) || !self.sets.peers_have_own_changes()
        })
        .await;
        // Peers close their links when they learn that this node has left. It must not dial them again.
        self.transport.refuse_links();
        self.sets.with_replication(clock::now(), |replication| replication.node.announce_left());
        self.transport.announce(NODE_STATUS_KEY, "left".to_owned());
        self.flush_wan_links().await;
        wait_while(clock::now() + patience, || {
            self.context.peers.all().iter().any(|it| it.link_id().is_some())
        })
        .await;
        self.transport.end().await;
    }
}
