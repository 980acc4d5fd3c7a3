//! The stored forms of messages.

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{Message, PortableMessage};
use serde::{Deserialize, Serialize};

use super::entries::append_store_value;

/// A message in a form that outlives the process.
#[derive(Serialize, Deserialize)]
pub(crate) struct SavedMessage {
    /// When the message was written. Its remaining lifetime counts from then.
    saved_ms: u64,
    message: PortableMessage,
}

#[derive(Serialize, Deserialize)]
pub(super) struct SavedDelayedMessage {
    pub due_ms: u64,
    pub message: SavedMessage,
}

impl SavedMessage {
    /// Returns the encoding of what [`SavedMessage::of`] would return, but copies the payload only once.
    pub(super) fn write(message: &Message, clocks: InstantWallConverter) -> Vec<u8> {
        let bytes = Vec::with_capacity(message.topic().len() + message.payload().len() + 48);
        append_store_value(bytes, &(clocks.wall_ms, PortableMessage::borrowed(message, clocks.now)))
    }

    pub(crate) fn of(message: &Message, clocks: InstantWallConverter) -> SavedMessage {
        SavedMessage { saved_ms: clocks.wall_ms, message: PortableMessage::of(message, clocks.now) }
    }

    pub(crate) fn into_message(self, clocks: InstantWallConverter) -> Option<Message> {
        let mut message = self.message.into_message(clocks.to_past_instant(self.saved_ms))?;
        message.taken_at = Some(clocks.now);
        Some(message)
    }
}

impl SavedDelayedMessage {
    /// Returns the remaining delay in milliseconds. It never exceeds what remained at saving, even if the clock has
    /// been set back since.
    pub(super) fn left_ms(&self, clocks: InstantWallConverter) -> u64 {
        self.due_ms.saturating_sub(clocks.wall_ms.max(self.message.saved_ms))
    }
}
