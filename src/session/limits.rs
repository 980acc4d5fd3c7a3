//! The limits of a session.

use std::num::NonZeroU16;

use rumormq_storage::backlog::UNLIMITED;

/// The most bytes of messages in flight to a client.
const CLIENT_INFLIGHT_BYTES_MAX: usize = 16 << 20;

/// Limits of a session. See `docs/reference/limits.md`.
#[derive(Clone, Debug)]
pub struct SessionLimits {
    /// The most unacknowledged QoS 1 and 2 messages to one client. A client can lower it with its Receive Maximum.
    pub max_inflight: NonZeroU16,
    /// The most unacknowledged QoS 1 and 2 publishes from one client. Clients get it in CONNACK as Receive Maximum.
    pub receive_maximum: NonZeroU16,
    /// The most messages queued for one offline or slow client. Further messages are dropped, although their publishers get
    /// an acknowledgement. By default only `backlog_memory` and `backlog_disk` limit them.
    pub max_queued_messages: usize,
    /// The most bytes queued for one offline or slow client.
    pub max_queued_bytes: usize,
    /// The most bytes that wait for a client's socket. Beyond that, QoS 0 messages for the client are dropped.
    pub max_outbox_bytes: usize,
}

impl SessionLimits {
    /// Returns the most bytes of messages in flight to a client.
    #[inline]
    pub fn max_inflight_bytes(&self) -> usize {
        self.max_queued_bytes.min(CLIENT_INFLIGHT_BYTES_MAX)
    }
}

impl Default for SessionLimits {
    fn default() -> Self {
        SessionLimits {
            max_inflight: NonZeroU16::new(1024).unwrap_or(NonZeroU16::MIN),
            receive_maximum: NonZeroU16::new(1024).unwrap_or(NonZeroU16::MIN),
            max_queued_messages: UNLIMITED,
            max_queued_bytes: UNLIMITED,
            max_outbox_bytes: 1 << 20,
        }
    }
}
