//! The pace of a client that may send only so much in a second. Its socket is read more slowly, and nothing is lost.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use rumormq_machine::clock;
use rumormq_mqtt::codec;
use tokio::time::Sleep;

use super::token_bucket::TokenBucket;
use crate::broker::RateLimits;

/// The limits of one connection. A connection without limits has none.
pub(super) struct ConnectionRateLimits {
    messages: NamedRateLimit,
    bytes: NamedRateLimit,
    /// Set while the client is not read from.
    timer: Option<Pin<Box<Sleep>>>,
    /// Whether there was such a pause before.
    has_paused: bool,
}

struct NamedRateLimit {
    /// The name of the setting.
    name: &'static str,
    /// The greatest amount in a second; 0 if any amount is allowed.
    rate: usize,
    used: TokenBucket,
}

/// Shortest time in which a client is not read from. A client that is woken for each packet would cost more than the
/// packet.
const RATE_LIMIT_PAUSE_MIN: Duration = Duration::from_millis(10);

impl ConnectionRateLimits {
    /// Returns the pace for a new connection, or `None` if it may send as fast as it can.
    pub fn of(limits: &RateLimits, now: Instant) -> Option<Box<ConnectionRateLimits>> {
        let limit = |name, rate| NamedRateLimit { name, rate, used: TokenBucket::new(now) };
        let (messages, bytes) = (limits.max_message_rate, limits.max_byte_rate);
        (messages > 0 || bytes > 0).then(|| {
            Box::new(ConnectionRateLimits {
                messages: limit("max_message_rate", messages),
                bytes: limit("max_byte_rate", bytes),
                timer: None,
                has_paused: false,
            })
        })
    }

    /// Returns whether the next packet has to wait.
    pub fn is_used_up(&self, now: Instant) -> bool {
        !self.wait(now).0.is_zero()
    }

    /// Counts a packet.
    pub fn count(&mut self, frame: &[u8], now: Instant) {
        if self.bytes.rate > 0 {
            self.bytes.used.spend(frame.len(), self.bytes.rate, now);
        }
        if self.messages.rate > 0 && codec::is_publish(frame) {
            self.messages.used.spend(1, self.messages.rate, now);
        }
    }

    /// Returns `Pending` while the client must not be read from. At the beginning of such a pause, `begun` is called
    /// with the name of the limit, and whether it is the first one.
    pub fn poll(
        &mut self,
        cx: &mut Context<'_>,
        now: Instant,
        begun: impl FnOnce(&'static str, bool),
    ) -> Poll<()> {
        let (wait, name) = self.wait(now);
        if wait.is_zero() {
            self.timer = None;
            return Poll::Ready(());
        }
        let timer = self.timer.get_or_insert_with(|| {
            begun(name, !std::mem::replace(&mut self.has_paused, true));
            Box::pin(tokio::time::sleep(wait.max(RATE_LIMIT_PAUSE_MIN)))
        });
        if timer.as_mut().poll(cx).is_ready() {
            // `now` is the beginning of this turn. The next one sees whether the pause is over.
            timer.as_mut().reset(clock::timer(clock::now() + RATE_LIMIT_PAUSE_MIN));
            cx.waker().wake_by_ref();
        }
        Poll::Pending
    }

    /// Returns the longest wait of all limits, and the name of its limit.
    fn wait(&self, now: Instant) -> (Duration, &'static str) {
        let [messages, bytes] = [&self.messages, &self.bytes].map(|limit| (limit.used.wait(now), limit.name));
        messages.max(bytes)
    }
}
