//! Backups: sessions and retained messages in a form that a node takes back later, or that another cluster takes over.
//!
//! Sessions are written as to the disk, but without their wills: these would be published when the backup is taken
//! back. Messages that several sessions have are written once for each [`SessionsBackup`].

use std::collections::HashMap;
use std::sync::Arc;

use rumormq_gossip::{Entry, Stamp};

use super::{Clocks, SavedMessage, write};
use crate::broker::Broker;
use crate::broker::client::Client;
use crate::broker::handover::{ImageSource, PortableRecord, SessionHead, SessionImage};
use crate::broker::retained::value;
use crate::cluster::RetainAt;
use crate::cluster::host::MalformedSession;
use crate::machine::clock;
use crate::message::Message;
use crate::session::image::{MessageImage, MessageProgress};
use crate::session::saved::SavedQueued;
use crate::topic::discouraged_character;

/// A session's record, its progress, and its messages. Each message has its number in the session, its index in the
/// backup, and how the session has it.
type SavedSession = (Vec<u8>, MessageProgress, Vec<(u64, usize, SavedQueued)>);

/// Some sessions, with the messages that they have.
#[derive(Default)]
pub struct SessionsBackup {
    /// The sessions by client identifier.
    pub sessions: Vec<(String, Vec<u8>)>,
    /// The messages.
    pub messages: Vec<Vec<u8>>,
    /// The index of each message in `messages`. The references keep the addresses from being used again.
    places: HashMap<*const Message, (usize, Arc<Message>)>,
    bytes: usize,
}

impl SessionsBackup {
    /// Adds a client's session, unless it ends with its connection, or belongs to a part of the node such as a bridge.
    pub fn add(&mut self, client: &Client) {
        let clocks = Clocks::read();
        let (record, MessageImage { progress, messages, .. }) = {
            let state = client.lock();
            let record = &state.record;
            if !record.is_here() || record.expiry.is_zero() || record.identity.is_node() {
                return;
            }
            (PortableRecord::of(record).write(), state.session.image(clocks.now))
        };
        let queued = messages.into_iter().map(|(number, queued)| {
            let how = SavedQueued::of(&queued);
            (number, self.place(queued.message, clocks), how)
        });
        let session: SavedSession = (record, progress, queued.collect());
        let session = write(&session);
        self.bytes += client.id().len() + session.len();
        self.sessions.push((client.id().to_owned(), session));
    }

    /// Returns the size of the backup so far.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    fn place(&mut self, message: Arc<Message>, clocks: Clocks) -> usize {
        let (messages, bytes) = (&mut self.messages, &mut self.bytes);
        let (place, _) = self.places.entry(Arc::as_ptr(&message)).or_insert_with(|| {
            let saved = write(&SavedMessage::of(&message, clocks));
            *bytes += saved.len();
            messages.push(saved);
            (messages.len() - 1, message)
        });
        *place
    }
}

/// The messages of a [`SessionsBackup`]. `None` stands for an expired message.
pub struct RestoredMessages(Vec<Option<Arc<Message>>>);

impl RestoredMessages {
    /// Reads the messages.
    ///
    /// # Errors
    /// A message cannot be read.
    pub fn read<'a>(messages: impl Iterator<Item = &'a [u8]>) -> Result<RestoredMessages, MalformedSession> {
        let clocks = Clocks::read();
        let messages = messages.map(|bytes| {
            let saved: SavedMessage = postcard::from_bytes(bytes).map_err(|_| MalformedSession)?;
            Ok(saved.into_message(clocks).map(Arc::new))
        });
        Ok(RestoredMessages(messages.collect::<Result<_, _>>()?))
    }
}

/// The reason why a session or a retained message is not taken from a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotRestored {
    /// A node of the cluster already has a session of the client. That session stays.
    #[error("the client has a session already")]
    Exists,
    /// The session cannot be read.
    #[error("a session in the backup cannot be read: the backup is damaged, or from a newer version")]
    Malformed,
    /// The node has as many sessions as the limit allows.
    #[error("the node has as many sessions as max_sessions allows: raise it, and import the backup again")]
    Full,
    /// There is no room for another retained message.
    #[error(
        "there is no room for more retained messages: raise max_retained_messages and max_retained_bytes, and import the backup again"
    )]
    RetainedFull,
}

impl From<MalformedSession> for NotRestored {
    fn from(_: MalformedSession) -> Self {
        NotRestored::Malformed
    }
}

impl Broker {
    /// Creates a client's session from a backup. The session expires after its whole expiry interval, unless the client
    /// connects.
    ///
    /// # Errors
    /// The session is not created.
    pub fn restore_backup(
        &self,
        id: &str,
        session: &[u8],
        messages: &RestoredMessages,
    ) -> Result<(), NotRestored> {
        let (record, mut progress, queued): SavedSession =
            postcard::from_bytes(session).map_err(|_| NotRestored::Malformed)?;
        if id.is_empty() || id.len() > usize::from(u16::MAX) || discouraged_character(id).is_some() {
            return Err(NotRestored::Malformed);
        }
        let limits = self.context.limits();
        if self.sessions.registry.len() >= limits.max_sessions {
            return Err(NotRestored::Full);
        }
        let queued = queued.into_iter().filter_map(|(number, place, how)| {
            let message = messages.0.get(place)?.clone()?;
            Some((number, how.into_queued(0, message)?))
        });
        progress.replays = None; // The origins of the earlier cluster owe this session nothing any more.
        let body = MessageImage::new(progress, queued.collect());
        let cluster = self.context.cluster.get().ok_or(NotRestored::Malformed)?;
        // The record is checked before the claim, because other nodes learn of the claim.
        PortableRecord::read(&record)?.into_record()?;
        let claim = cluster.claim_missing(id, clock::now()).ok_or(NotRestored::Exists)?;
        let head = SessionHead { client: id.to_owned(), record, ..SessionHead::default() };
        let image = SessionImage { head, body, ancestry: Default::default() };
        Ok(self.create_from_image(image, claim, ImageSource::Backup)?)
    }
}

impl Broker {
    /// Returns a topic's retained message for a backup.
    pub fn back_up_retained(&self, topic: &str) -> Option<Vec<u8>> {
        let entry = self.context.cluster.get()?.sets.retained(topic)?.entry;
        Some([&entry.stamp().0.to_le_bytes(), entry.value()?].concat())
    }

    /// Retains a message from a backup, unless the topic has a retained message or this one has expired. Returns
    /// whether it is retained now. Subscribers are not told.
    ///
    /// # Errors
    /// The message cannot be read, or there is no room for it.
    pub fn restore_retained_backup(&self, topic: &str, saved: &[u8]) -> Result<bool, NotRestored> {
        let (stamp, bytes) = saved.split_first_chunk().ok_or(NotRestored::Malformed)?;
        let entry = Entry::new(topic.as_bytes(), Some(bytes), Stamp(u64::from_le_bytes(*stamp)));
        let summary = value::summary(&entry).ok_or(NotRestored::Malformed)?;
        let clocks = Clocks::read();
        let ends_ms = summary.lifetime.map(|lifetime| summary.published_ms + lifetime.as_millis() as u64);
        if self.retained.contains(summary.topic) || ends_ms.is_some_and(|ends_ms| ends_ms <= clocks.wall_ms) {
            return Ok(false);
        }
        let expires_at = ends_ms.map(|ends_ms| clocks.to_instant(ends_ms));
        let retained = value::with_application(&entry, expires_at, |message| {
            self.retained.retain(message, None, RetainAt::Now, clocks.now)
        });
        match retained {
            None => Err(NotRestored::Malformed),
            Some(None) => Err(NotRestored::RetainedFull),
            Some(Some(_)) => Ok(true),
        }
    }
}
