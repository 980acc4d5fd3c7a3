//! The life of a node in its cluster: it starts its parts, and stops or leaves.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::chitchat::StartError;

use super::membership::{self, Peer};
use super::transport::{self, Endpoint};
use super::{Cluster, handover, tick};

impl Cluster {
    /// Starts the tasks that communicate with other nodes.
    pub async fn start(self: &Arc<Self>, endpoint: Endpoint) -> Result<(), StartError> {
        let socket = Arc::new(endpoint.udp);
        let observations = self.start_membership(socket.clone()).await?;
        self.transport.life.tasks.lock().extend([
            tokio::spawn(membership::run(self.clone(), socket, observations)).abort_handle(),
            tokio::spawn(transport::accept(self.clone(), endpoint.tcp)).abort_handle(),
            tokio::spawn(tick::run(self.clone())).abort_handle(),
            tokio::spawn(transport::run(self.clone())).abort_handle(),
            tokio::spawn(handover::run(self.clone())).abort_handle(),
        ]);
        Ok(())
    }

    /// Waits until the linked peers have everything that this node has written and forwarded, at most until `deadline`.
    /// Then tells them that it will not come back, and ends.
    pub async fn leave(&self, deadline: Instant) {
        let is_waiting = |peer: &Arc<Peer>| peer.link().is_some() && !peer.is_drained();
        while (self.context.peers.all().iter().any(is_waiting) || !self.sets.is_followed())
            && Instant::now() < deadline
        {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        // Peers close their links when they hear of it. These must not be dialled again.
        self.transport.life.has_ended.store(true, Ordering::Release);
        self.with_replication(Instant::now(), |replication| replication.node.announce_left());
        self.transport.announce("status", "left".to_owned());
        self.transport.end().await;
    }
}
