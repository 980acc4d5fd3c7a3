//! Answers the calls of the network.

use std::sync::Arc;
use std::time::Instant;

use parking_lot::MappedMutexGuard;
use rumormq_gossip::chitchat::Observation;
use rumormq_gossip::{IncarnationId, Node};
use rumormq_network::{FrameReceiver, LocalNode, LockedSets, Network, Peer};
use rumormq_storage::backlog::BacklogSize;
use rumormq_stream::{InboundStreams, Received};
use tokio::sync::Notify;

use super::frame_handler::FrameHandler;
use crate::cluster::Cluster;
use crate::cluster::observe::{EventSubject, NewClusterEvent};

impl LocalNode for Cluster {
    fn network(&self) -> &Network {
        &self.network
    }

    fn open_receiver(
        self: Arc<Self>,
        peer: Arc<Peer>,
        from: IncarnationId,
        received: Received,
        is_relayed: bool,
    ) -> Box<dyn FrameReceiver> {
        Box::new(FrameHandler::new(self, peer, from, received, is_relayed))
    }

    fn inbound_streams(&self) -> &InboundStreams {
        self.streams.inbound()
    }

    fn origin_number(&self) -> u64 {
        self.streams.number()
    }

    fn backlog_for(&self, peer: &Peer, now: Instant) -> BacklogSize {
        self.streams.backlog(peer, now)
    }

    fn lock_sets(&self) -> MappedMutexGuard<'_, Node> {
        self.sets.lock_node()
    }

    fn change_sets(&self, now: Instant, change: &mut dyn FnMut(&mut dyn LockedSets)) {
        self.sets.with_replication(now, |replication| change(replication));
    }

    fn try_hash_of_sets(&self) -> Option<u32> {
        self.sets.try_hash_of_all_sets()
    }

    fn has_learnt_withdrawals(&self) -> bool {
        self.sets.has_learnt_withdrawals()
    }

    fn new_incarnation(&self) -> &Notify {
        &self.sets.restarted
    }

    fn published_keys(&self) -> Vec<(String, String)> {
        [self.streams.inherited_origins_gossip_entry()]
            .into_iter()
            .chain(self.replicas.published_keys())
            .collect()
    }

    fn handle_observed(&self, observation: Observation, now: Instant) {
        self.handle_member_news(observation, now);
    }

    fn settle_time(&self) {
        self.set_time_from_readings();
    }

    fn report_site(&self, text: String) {
        self.context.events.note(NewClusterEvent { subject: EventSubject::Link, node: None, text });
    }

    fn is_stopping(&self) -> bool {
        self.replicas.is_stopping()
    }

    fn is_waking(&self) -> bool {
        self.context.is_waking()
    }

    fn has_transfers(&self) -> bool {
        self.handovers.has_moves()
    }
}
