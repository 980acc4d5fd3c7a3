//! The [letters](crate::cluster::wire::LettersOut) to and from a peer.

use std::time::Instant;

use rumormq_gossip::ReplicaId;

use super::{Peer, PeerState, QUEUE_MAX};
use crate::cluster::wire::LetterHead;

impl Peer {
    /// Like [`Peer::send`], but the frame is sent again if the way loses it.
    pub fn send_letter(&self, replica: &ReplicaId, frame: Vec<u8>, now: Instant) {
        let mut state = self.state.lock();
        if state.destination() == Some(replica) {
            state.letters.push(replica, frame, now);
            self.activity.note();
            state.send_letters();
        }
    }

    /// Handles the confirmation of the letters before `next`.
    pub fn handle_letter_ack(&self, from: &ReplicaId, next: u64, now: Instant) {
        let mut state = self.state.lock();
        if state.letters.handle_ack(from, next) {
            state.progress = now;
        }
    }

    /// Returns when the oldest letter was sent that the peer has not confirmed.
    pub fn oldest_letter(&self) -> Option<Instant> {
        self.state.lock().letters.waiting_since()
    }

    /// Returns whether a letter of the peer is the next one, and the number with which to confirm its letters.
    pub fn admit_letter(&self, from: &ReplicaId, head: LetterHead) -> (bool, u64) {
        let letters = &mut self.state.lock().letters_in;
        (letters.admit(from, head), letters.next())
    }
}

impl PeerState {
    /// Moves the letters that the present way has not had into its queue.
    pub(super) fn send_letters(&mut self) {
        let (to, queue) = match (&mut self.routed, &self.link) {
            (Some(routed), _) => (&routed.route.head.to, &mut routed.queue),
            (None, Some(link)) => (&link.replica, &mut self.queue),
            (None, None) => return,
        };
        let before = queue.len();
        self.letters.send(to, queue, QUEUE_MAX);
        if queue.len() > before {
            self.wake();
        }
    }
}
