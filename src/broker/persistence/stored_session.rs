//! Decodes the store entries of one session, from this node's disk or from a replica of another node.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::entries::read_both;
use super::sessions::read_progress;
use crate::backlog::Run;
use crate::broker::record::{Ancestry, SessionImage};
use crate::message::{Message, QueuedMessage};
use crate::session::image::MessageImage;
use crate::session::saved::SavedQueued;

/// A session's saved reference to one of its messages: a value of the table `QUEUED`.
pub(super) struct StoredQueued {
    /// The key of the message in the table `MESSAGES`.
    pub message: u64,
    how: SavedQueued,
    /// The origin that keeps the message, if it is for a shared subscription.
    pub origin: Option<u64>,
}

/// The values of the tables `SESSIONS`, `PROGRESS`, `QUEUED` and `RUNS` for one session.
pub(super) struct StoredSession<'a> {
    pub head: &'a [u8],
    pub progress: &'a [u8],
    /// The messages by their numbers in the session.
    pub messages: BTreeMap<u64, QueuedMessage>,
    pub runs: Vec<Run>,
}

impl StoredQueued {
    pub fn decode(value: &[u8]) -> Option<StoredQueued> {
        read_both(value).map(|((message, how), origin)| StoredQueued { message, how, origin })
    }

    /// Combines the saved delivery options with `message` into the session's queue entry with this number.
    pub fn into_queued(self, number: u64, message: Arc<Message>) -> Option<QueuedMessage> {
        self.how.into_queued(number, message)
    }
}

impl StoredSession<'_> {
    /// Returns the decoded session, and whether it may have used packet identifiers that were not saved.
    pub fn decode(self) -> Option<(SessionImage, bool)> {
        let (head, notes) = read_both(self.head)?;
        let (progress, version, reserves_ids) = read_progress(self.progress)?;
        let body = MessageImage::new(progress, self.messages).with_runs(self.runs);
        let ancestry = Ancestry { version, notes, ..Ancestry::default() };
        Some((SessionImage { head, body, ancestry }, reserves_ids))
    }
}
