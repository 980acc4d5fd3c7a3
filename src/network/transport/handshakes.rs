//! Connections that were accepted and have not completed their handshake: links that have not proved the cookie yet,
//! and clients that are still in a TLS handshake or opening a WebSocket.
//!
//! Their number is limited. If there is one too many, the oldest is closed. A legitimate peer takes only milliseconds
//! for its handshake, so idle connections cannot keep it out.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;

/// The running handshakes, the oldest first.
#[derive(Debug)]
pub struct Handshakes {
    /// Most running handshakes. It limits the memory that strangers can take.
    limit: usize,
    waiting: Mutex<VecDeque<Arc<Notify>>>,
}

/// A slot among the limited number of running handshakes. Dropping it frees the slot.
#[derive(Debug)]
pub struct HandshakePermit<'a> {
    handshakes: &'a Handshakes,
    lost: Arc<Notify>,
}

impl Handshakes {
    /// Creates an empty list with room for `limit` handshakes.
    pub fn new(limit: usize) -> Handshakes {
        Handshakes { limit, waiting: Mutex::default() }
    }

    /// Returns whether no handshake is running.
    pub fn is_empty(&self) -> bool {
        self.waiting.lock().is_empty()
    }

    /// Begins a handshake. If there are too many, the oldest one has to end.
    pub fn enter(&self) -> HandshakePermit<'_> {
        let lost = Arc::new(Notify::new());
        let mut waiting = self.waiting.lock();
        waiting.push_back(lost.clone());
        if waiting.len() > self.limit
            && let Some(oldest) = waiting.pop_front()
        {
            oldest.notify_one();
        }
        debug_assert!(waiting.len() <= self.limit, "more handshakes than the limit");
        HandshakePermit { handshakes: self, lost }
    }
}

impl HandshakePermit<'_> {
    /// Resolves when this handshake has to end for a newer one.
    pub async fn lost(&self) {
        self.lost.notified().await;
    }
}

impl Drop for HandshakePermit<'_> {
    fn drop(&mut self) {
        self.handshakes.waiting.lock().retain(|other| !Arc::ptr_eq(other, &self.lost));
    }
}

#[cfg(test)]
mod tests {
    use std::future::Future;
    use std::pin::pin;
    use std::task::{Context, Waker};

    use super::*;

    fn is_lost(permit: &HandshakePermit<'_>) -> bool {
        pin!(permit.lost()).poll(&mut Context::from_waker(Waker::noop())).is_ready()
    }

    #[test]
    fn one_handshake_too_many_ends_the_oldest() {
        let handshakes = Handshakes::new(2);
        let first = handshakes.enter();
        drop(handshakes.enter());
        let second = handshakes.enter();
        assert!(!is_lost(&first) && !is_lost(&second), "there is room for two");
        let third = handshakes.enter();
        assert!(is_lost(&first) && !is_lost(&second) && !is_lost(&third));
        drop(first);
        let fourth = handshakes.enter();
        assert!(is_lost(&second) && !is_lost(&third) && !is_lost(&fourth));
    }
}
