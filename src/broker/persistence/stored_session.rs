//! Decodes the store entries of one session, from this node's disk or from a replica of another node.

use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_mqtt::message::{Message, QueuedMessage};
use rumormq_session::image::SessionProtocolSnapshot;
use rumormq_session::saved::SavedQueueEntry;
use rumormq_storage::backlog::MessageRun;

use super::entries::decode_pair_or_default;
use super::sessions::read_progress;
use crate::broker::record::{SessionMergeMetadata, SessionSnapshot};

/// A session's saved reference to one of its messages: a value of the table `QUEUED`.
pub(super) struct StoredSessionQueueEntry {
    /// The key of the message in the table `MESSAGES`.
    pub message: u64,
    how: SavedQueueEntry,
    /// The origin that keeps the message, if it is for a shared subscription.
    pub origin: Option<u64>,
}

/// The values of the tables `SESSIONS`, `PROGRESS`, `QUEUED` and `RUNS` for one session.
pub(super) struct StoredSession<'a> {
    pub head: &'a [u8],
    pub progress: &'a [u8],
    /// The messages by their numbers in the session.
    pub messages: BTreeMap<u64, QueuedMessage>,
    pub runs: Vec<MessageRun>,
}

impl StoredSessionQueueEntry {
    pub fn decode(value: &[u8]) -> Option<StoredSessionQueueEntry> {
        decode_pair_or_default(value).map(|((message, how), origin)| StoredSessionQueueEntry {
            message,
            how,
            origin,
        })
    }

    /// Combines the saved delivery options with `message` into the session's queue entry with this number.
    pub fn into_queued(self, number: u64, message: Arc<Message>) -> Option<QueuedMessage> {
        self.how.into_queued(number, message)
    }
}

impl StoredSession<'_> {
    /// Returns the decoded session, and whether it may have used packet identifiers that were not saved.
    pub fn decode(self) -> Option<(SessionSnapshot, bool)> {
        let (head, notes) = decode_pair_or_default(self.head)?;
        let (progress, version, reserves_ids) = read_progress(self.progress)?;
        let body = SessionProtocolSnapshot::new(progress, self.messages).with_runs(self.runs);
        let ancestry = SessionMergeMetadata { version, notes, ..SessionMergeMetadata::default() };
        Some((SessionSnapshot { head, body, ancestry }, reserves_ids))
    }
}
