//! Decides when to acknowledge delayed forwards.
//!
//! After an outage, the waiting messages for a node arrive all at once, and not at the rate at which they were
//! published. The queues of clients have no room for that. So the acknowledgement, which lets the next messages come,
//! is held back while messages wait for connected clients. It is never held back for long, because other forwards wait
//! behind these, and not at all for clients that take no messages.

use std::time::{Duration, Instant};

/// Longest time that an acknowledgement is held back.
const FORWARD_ACK_DELAY_MAX: Duration = Duration::from_millis(250);
/// If holding back did not help, no acknowledgement is held back for this time.
const FORWARD_ACK_DELAY_COOLDOWN: Duration = Duration::from_secs(5);

/// Delays the acknowledgement of forwarded publishes while subscribers catch up, which slows down the origin.
#[derive(Debug, Default)]
pub struct ForwardAckThrottle {
    since: Option<Instant>,
    /// The greatest number of messages that have waited for clients while the acknowledgement was held back.
    most: usize,
    useless_until: Option<Instant>,
}

impl ForwardAckThrottle {
    /// Returns whether an acknowledgement is held back.
    pub fn is_held(&self) -> bool {
        self.since.is_some()
    }

    /// Returns whether to acknowledge now, while `waiting` messages wait for clients. If not, ask again soon.
    pub fn may_send(&mut self, waiting: usize, now: Instant) -> bool {
        if waiting == 0 || self.useless_until.is_some_and(|until| now < until) {
            *self = ForwardAckThrottle { useless_until: self.useless_until, ..ForwardAckThrottle::default() };
            return true;
        }
        self.most = self.most.max(waiting);
        let since = *self.since.get_or_insert(now);
        if now.saturating_duration_since(since) < FORWARD_ACK_DELAY_MAX {
            return false;
        }
        let useless = waiting == self.most;
        *self = ForwardAckThrottle {
            useless_until: useless.then(|| now + FORWARD_ACK_DELAY_COOLDOWN),
            ..ForwardAckThrottle::default()
        };
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn acknowledgements_are_held_while_clients_take_what_waits() {
        let mut held = ForwardAckThrottle::default();
        let began = Instant::now();
        let mut at = |ms: u64, waiting| held.may_send(waiting, began + Duration::from_millis(ms));
        assert!(at(0, 0));
        assert!(!at(1, 100) && !at(100, 120) && !at(200, 50));
        assert!(at(210, 0), "they have all");
        assert!(!at(211, 100) && !at(400, 90));
        assert!(at(461, 80), "not for longer, be they slow");
        assert!(!at(462, 80), "they go on");
        assert!(!at(600, 80));
        assert!(at(712, 80), "this one has taken nothing");
        assert!(at(713, 200) && at(5700, 200), "nobody waits for that again");
        assert!(!at(5713, 200), "for now");
    }
}
