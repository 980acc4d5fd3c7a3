//! Acknowledges forwarded publishes to their origin later, once persistent sessions have acknowledged or saved them.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::StreamRetentionPins;
use rumormq_gossip::IncarnationId;
use rumormq_network::Peer;
use rumormq_stream::{Receipt, Received, WaitingPublisher};
use rumormq_wire::origin_id_of;

/// Acknowledges forwarded publishes to one origin once they are safe on this node. Each receipt stands for publishes
/// that were read together, and its `slot` is the stream position of the first.
pub(super) struct DeferredAcks {
    pub peer: Arc<Peer>,
    pub origin: IncarnationId,
    pub received: Received,
    pub floors: Arc<Mutex<StreamRetentionPins>>,
    /// Whether the link's reader [holds acknowledgements back](rumormq_stream::ForwardAckThrottle) for slow subscribers. The
    /// reader then sends the next one itself.
    pub is_held: AtomicBool,
}

impl WaitingPublisher for DeferredAcks {
    fn confirm(&self, receipts: &[Receipt], _now: Instant) {
        let mut received = self.received.lock();
        let mut has_news = false;
        receipts.iter().for_each(|receipt| has_news |= received.unsettled.handle_settled(receipt.slot));
        if has_news && !self.is_held.load(Ordering::Relaxed) {
            let acknowledgement = received.acknowledgement(&self.floors.lock(), origin_id_of(&self.origin));
            drop(received);
            self.peer.send_forward_ack(&self.origin, acknowledgement);
        }
    }
}
