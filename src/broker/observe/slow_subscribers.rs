//! Finds clients that do not acknowledge their messages in time.

use std::time::{Duration, Instant};

use crate::broker::BrokerContext;
use crate::broker::client::Client;
use crate::cluster::wall_clock_ms;
use crate::codec::packet::PacketId;

/// The backlog of a connected client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lag {
    /// The age of the oldest message that the client has not received or not acknowledged, but not longer than it has
    /// been connected.
    pub waiting: Duration,
    /// The topic of that message, if it is known.
    pub topic: Option<String>,
    /// Number of messages that were sent and not acknowledged.
    pub inflight: usize,
    /// Number of messages that wait.
    pub queued: usize,
    /// Number of bytes that the client's socket does not accept.
    pub outbox_bytes: usize,
}

impl BrokerContext {
    /// Notes the acknowledgement of a message if it was late.
    #[cold]
    pub(crate) fn note_acknowledged(&self, client: &Client, epoch: u64, packet_id: PacketId, now: Instant) {
        let state = client.lock();
        if state.epoch != epoch {
            return;
        }
        let Some(message) = state.session.published(packet_id) else { return };
        let Some(taken_at) = message.taken_at else { return };
        let took = now.saturating_duration_since(taken_at);
        if self.slow.threshold().is_some_and(|threshold| took >= threshold) {
            // Time before the client connected does not count.
            self.slow.note(client.id(), message.topic(), took.min(state.record.connected_for()), now);
        }
    }
}

impl Client {
    /// Returns the client's backlog, or `None` if it is not connected.
    pub fn lag(&self, now: Instant) -> Option<Lag> {
        let mut state = self.lock();
        if state.attachment.is_none() || state.record.ended {
            return None;
        }
        let outbox_bytes = state.session.outbox().len();
        let oldest = state.session.oldest().and_then(|message| Some((message.taken_at?, message)));
        let waiting = oldest.map(|(taken_at, _)| now.saturating_duration_since(taken_at)).unwrap_or_default();
        let blocked = state.blocked_for(now).filter(|_| outbox_bytes > 0).unwrap_or_default();
        Some(Lag {
            waiting: waiting.min(state.record.connected_for()).max(blocked),
            topic: oldest.map(|(_, message)| message.topic().to_owned()),
            inflight: state.session.inflight(),
            queued: state.session.queued(),
            outbox_bytes,
        })
    }
}

impl crate::broker::sessions::SessionRecord {
    /// Returns how long the current connection has been open. Earlier waits are not the client's fault.
    fn connected_for(&self) -> Duration {
        let since_ms = self.connection.as_ref().map_or(0, |connection| connection.since_ms);
        Duration::from_millis(wall_clock_ms().saturating_sub(since_ms))
    }
}
