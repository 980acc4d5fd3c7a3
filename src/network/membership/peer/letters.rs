//! The [letters](rumormq_wire::ReliableFrameSender) to and from a peer: numbered frames that are repeated until
//! confirmed.

use std::time::Instant;

use rumormq_gossip::IncarnationId;
use rumormq_wire::ReliableFrameHead;

use super::{PEER_QUEUE_BYTES_MAX, Peer, PeerState};

impl Peer {
    /// Like [`Peer::send`], but the frame is kept until the peer confirms it, and is sent again if the path loses it.
    pub fn send_letter(&self, incarnation_id: &IncarnationId, frame: Vec<u8>, now: Instant) {
        let mut state = self.state.lock();
        if state.destination() == Some(incarnation_id) {
            state.letters.push(incarnation_id, frame, now);
            self.activity.note();
            state.send_reliable_frames();
        }
    }

    /// Handles the peer's confirmation of all letters (reliably sent frames) with numbers below `next`.
    pub fn handle_reliable_frame_ack(&self, from: &IncarnationId, next: u64, now: Instant) {
        let mut state = self.state.lock();
        if state.letters.handle_ack(from, next) {
            state.progress = now;
        }
    }

    /// Returns when the oldest unconfirmed letter (reliably sent frame) for the peer was queued.
    pub fn oldest_reliable_frame_time(&self) -> Option<Instant> {
        self.state.lock().letters.waiting_since()
    }

    /// Returns whether a letter (reliably sent frame) from the peer is the next in order, and the number to
    /// acknowledge.
    pub fn admit_reliable_frame(&self, from: &IncarnationId, head: ReliableFrameHead) -> (bool, u64) {
        let letters = &mut self.state.lock().letters_in;
        (letters.admit(from, head), letters.next())
    }
}

impl PeerState {
    /// Queues the letters (reliably sent frames) that have not been sent on the current path yet.
    pub(super) fn send_reliable_frames(&mut self) {
        let (to, queue) = match (&mut self.routed, &self.link) {
            (Some(routed), _) => (&routed.route.head.to, &mut routed.queue),
            (None, Some(link)) => (&link.incarnation_id, &mut self.queue),
            (None, None) => return,
        };
        let before = queue.len();
        self.letters.send(to, queue, PEER_QUEUE_BYTES_MAX);
        if queue.len() > before {
            self.wake_path_writer();
        }
    }
}
