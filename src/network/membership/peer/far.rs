//! Peers in other sites.

use std::sync::atomic::Ordering;
use std::time::Instant;

use super::{Peer, PeerState};

/// A stream with more unsent messages than this has a backlog, and is sent in step with the other streams to its site.
const STREAM_BACKLOG_THRESHOLD: u64 = 16;

impl Peer {
    /// Returns whether the peer is in another site.
    #[inline]
    pub fn is_far(&self) -> bool {
        self.is_far.load(Ordering::Relaxed)
    }

    /// Returns whether the peer is known to be in this site.
    pub fn is_near(&self) -> bool {
        self.is_near.load(Ordering::Relaxed)
    }

    /// Returns whether publishers wait for the peer's acknowledgements while it can be reached.
    #[inline]
    pub fn is_awaited(&self) -> bool {
        !self.is_far() || self.is_awaited_afar
    }

    /// Notes whether the peer is in another site.
    pub(in crate::membership) fn set_far(&self, is_far: bool) {
        self.is_near.store(!is_far, Ordering::Relaxed);
        if self.is_far.swap(is_far, Ordering::Relaxed) != is_far {
            self.end_relay_path();
            self.state.lock().stream.set_delay(Default::default(), false);
        }
    }
}

impl PeerState {
    /// Keeps a stream with a backlog in step with the other streams to the peer's site, so that a message for several
    /// nodes crosses the WAN link once. Returns the highest publish number that the stream may send now.
    pub(super) fn keep_in_step(&mut self, now: Instant) -> u64 {
        let patience = self.patience();
        let Some(routed) = &mut self.routed else { return u64::MAX };
        let Some(convoy) = &routed.route.convoy else { return u64::MAX };
        let (name, has_backlog) = (
            &routed.route.head.to.name,
            self.stream.unsent() > if routed.is_in_convoy { 0 } else { STREAM_BACKLOG_THRESHOLD },
        );
        if !has_backlog && std::mem::take(&mut routed.is_in_convoy) {
            convoy.remove(name);
        }
        let Some(next) = self.stream.peek().filter(|_| has_backlog) else { return u64::MAX };
        routed.is_in_convoy = true;
        convoy.note(name, next.0, now + patience);
        convoy.horizon(name, next, now)
    }
}
