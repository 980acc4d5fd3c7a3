//! Acknowledges forwards that had to wait until stored sessions acknowledged them, or until they were written.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;

use crate::cluster::host::{Confirm, Receipt};
use crate::cluster::membership::Peer;
use crate::cluster::stream::Received;
use crate::cluster::wire::origin_of;
use crate::custody::Floors;

/// The origin of one stream, as it waits for its receipts. The slot of a receipt is the first forward of its turn.
pub(super) struct DeferredAcks {
    pub peer: Arc<Peer>,
    pub origin: ReplicaId,
    pub received: Received,
    pub floors: Arc<Mutex<Floors>>,
    /// Whether the link [holds acknowledgements back](crate::cluster::link::HeldAck). It then sends the next one itself.
    pub is_held: AtomicBool,
}

impl Confirm for DeferredAcks {
    fn confirm(&self, receipts: &[Receipt], _now: Instant) {
        let mut received = self.received.lock();
        let mut has_news = false;
        receipts.iter().for_each(|receipt| has_news |= received.unsettled.handle_settled(receipt.slot));
        if has_news && !self.is_held.load(Ordering::Relaxed) {
            let acknowledgement = received.acknowledgement(&self.floors.lock(), origin_of(&self.origin));
            drop(received);
            self.peer.send(&self.origin, |out| acknowledgement.append(out));
        }
    }
}
