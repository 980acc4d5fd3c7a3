//! The stored forms of messages.

use serde::{Deserialize, Serialize};

use super::entries::write_after;
use crate::machine::clock::Clocks;
use crate::message::{Message, PortableMessage};

/// A message in a form that outlives the process.
#[derive(Serialize, Deserialize)]
pub(crate) struct SavedMessage {
    /// When the message was written. Its remaining lifetime counts from then.
    saved_ms: u64,
    message: PortableMessage,
}

#[derive(Serialize, Deserialize)]
pub(super) struct SavedDelayed {
    pub due_ms: u64,
    pub message: SavedMessage,
}

impl SavedMessage {
    /// Encodes what [`SavedMessage::of`] returns, with one copy of the payload.
    pub(super) fn write(message: &Message, clocks: Clocks) -> Vec<u8> {
        let bytes = Vec::with_capacity(message.topic().len() + message.payload().len() + 48);
        write_after(bytes, &(clocks.wall_ms, PortableMessage::borrowed(message, clocks.now)))
    }

    pub(crate) fn of(message: &Message, clocks: Clocks) -> SavedMessage {
        SavedMessage { saved_ms: clocks.wall_ms, message: PortableMessage::of(message, clocks.now) }
    }

    pub(crate) fn into_message(self, clocks: Clocks) -> Option<Message> {
        let mut message = self.message.into_message(clocks.to_past_instant(self.saved_ms))?;
        message.taken_at = Some(clocks.now);
        Some(message)
    }
}

impl SavedDelayed {
    /// Returns the rest of the delay. It is no longer than it was when it was written, by a clock that may have been ahead.
    pub(super) fn left_ms(&self, clocks: Clocks) -> u64 {
        self.due_ms.saturating_sub(clocks.wall_ms.max(self.message.saved_ms))
    }
}
