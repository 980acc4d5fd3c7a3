//! Tells the operator which clients lose messages because they are too slow, or accept only small packets.

use std::time::Instant;

use rumormq_session::{DropReason, SessionDeliveryOutcome};

use super::session_record::SessionRecord;

impl SessionRecord {
    /// Records that a message for the client is dropped. Returns whether to log that, which is allowed once a minute.
    pub fn note_drop_and_should_log(&mut self, now: Instant) -> bool {
        self.loss_log.get_or_insert_default().admit(now).is_some()
    }

    /// Records the outcome of a delivery to the client. If the message was dropped and that has to be logged, returns
    /// the reason for `log_client_message_loss`.
    pub fn note_outcome(&mut self, delivered: SessionDeliveryOutcome, now: Instant) -> Option<DropReason> {
        match delivered {
            SessionDeliveryOutcome::Dropped(DropReason::Offline) => None, // Expected for QoS 0, so not logged.
            SessionDeliveryOutcome::Dropped(reason) => self.note_drop_and_should_log(now).then_some(reason),
            _ => None,
        }
    }
}

/// Logs that a client loses messages. The client's lock must not be held.
#[cold]
pub fn log_client_message_loss(client: &str, reason: DropReason) {
    let why = match reason {
        DropReason::Offline => return,
        DropReason::SlowConsumer => "it reads too slowly; see `rumormq slow`, or raise max_outbox_bytes",
        DropReason::QueueFull => {
            "it has as many waiting as it may; see `rumormq slow`, or raise max_queued_messages and max_queued_bytes"
        }
        DropReason::PacketTooLarge => "they are larger than it accepts",
    };
    tracing::info!(client, cause = reason.label(), "messages for the client are dropped: {why}");
}
