//! The image of a session: the one serializable form in which it is saved, replicated, moved and backed up.
//!
//! | where | how the image is written | its version |
//! |---|---|---|
//! | disk, keeper | an entry each for the head and the notes, the progress and the version, and every message | the format of `state` |
//! | backup | the head's record, the progress and the messages | the format of the backup |
//! | move | [`SessionSnapshot::write`] | [`SESSION_SNAPSHOT_FORMAT_VERSION`] |
//!
//! On disk and in a backup, a message that several sessions have is written once.

use std::time::{Duration, Instant};

use rumormq_mqtt::message::{PortableMessage, QueuedMessage};
use rumormq_mqtt::topic::TopicFilter;
use rumormq_session::image::{PortableQueuedMessage, SessionProtocolSnapshot};
use rumormq_session::version::SessionRecencyRank;
use serde::{Deserialize, Serialize};

use super::lineage::SessionMergeMetadata;
use super::session_record::PendingWill;
use crate::cluster::host::MalformedSession;

/// The format version of a session that is encoded for a move to another node. It follows a zero byte.
const SESSION_SNAPSHOT_FORMAT_VERSION: u8 = 1;

/// A serializable snapshot of a session and its messages, without any state of a connection.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct SessionSnapshot<M = QueuedMessage> {
    pub head: SessionSnapshotHeader,
    pub body: SessionProtocolSnapshot<M>,
    /// The data for merging this session with another version of it. Empty in a backup, and in state format 1.
    pub ancestry: SessionMergeMetadata,
}

/// A session without its messages.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SessionSnapshotHeader {
    pub client: String,
    /// The timestamp of the claim by which the node owns the session.
    pub claim: u64,
    /// The client's sessions with older claims than this stamp have ended.
    pub discard_below: u64,
    /// The subscriptions, user and expiry interval, as an encoded [`SessionRecordSnapshot`].
    #[serde(with = "serde_bytes")]
    pub record: Vec<u8>,
    /// The exclusive subscriptions of the client.
    pub exclusive: Vec<TopicFilter>,
    /// When the session ends, on the wall clock. With `None`, its expiry interval begins when it is installed.
    pub ends_ms: Option<u64>,
    pub will: Option<WillSnapshot>,
    /// When the will is published, on the wall clock. With `None`, its delay begins when it is installed.
    pub will_due_ms: Option<u64>,
}

/// A will that is published if its client does not connect before the delay has passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WillSnapshot {
    message: PortableMessage,
    /// The Message Expiry Interval, which begins when the will is published.
    expiry_secs: Option<u32>,
    /// The rest of the delay in milliseconds.
    delay_ms: u64,
}

impl SessionSnapshot<PortableQueuedMessage> {
    /// Encodes the session for a move to another node.
    pub fn write(self) -> Option<Vec<u8>> {
        postcard::to_vec(&(0u8, SESSION_SNAPSHOT_FORMAT_VERSION, self)).ok()
    }

    /// Decodes a session that another node has sent.
    pub fn read(bytes: &[u8]) -> Result<Self, MalformedSession> {
        let image = match bytes {
            [0, SESSION_SNAPSHOT_FORMAT_VERSION, image @ ..] => postcard::from_bytes(image).ok(),
            _ => None,
        };
        image.ok_or(MalformedSession)
    }
}

impl<M> SessionSnapshot<M> {
    /// Returns how recent this snapshot is among the versions of its session. If it has no version, its claim decides.
    pub fn rank(&self) -> SessionRecencyRank {
        match self.ancestry.version.is_known() {
            true => self.ancestry.version.rank,
            false => SessionRecencyRank { connected: self.head.claim, changes: 0 },
        }
    }
}

impl WillSnapshot {
    /// Returns the topic to which the will is published.
    pub fn topic(&self) -> &str {
        self.message.topic()
    }

    /// Returns the rest of the delay.
    pub fn delay(&self) -> Duration {
        Duration::from_millis(self.delay_ms)
    }

    /// Converts a saved or transferred will into one that this node can publish. Returns `None` if it is malformed.
    pub fn into_pending(self, now: Instant) -> Option<PendingWill> {
        let message = self.message.into_message(now)?;
        // With a delay of zero, the will would be published when the client connects, and not be cancelled.
        let delay = Duration::from_millis(self.delay_ms.max(1));
        Some(PendingWill { message, expiry_secs: self.expiry_secs, delay })
    }

    /// Returns the portable form of a will whose delay ends after `left`.
    pub fn of(will: &PendingWill, left: Duration, now: Instant) -> WillSnapshot {
        WillSnapshot {
            message: PortableMessage::of(&will.message, now),
            expiry_secs: will.expiry_secs,
            delay_ms: u64::try_from(left.as_millis()).unwrap_or(u64::MAX),
        }
    }
}

/// Decodes arbitrary bytes as a session from another node, for fuzzing.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    use rumormq_session::Session;
    use rumormq_session::image::LocalMessageAcceptor;

    use super::portable_record::SessionRecordSnapshot;
    let _ = SessionRecordSnapshot::read(data).map(SessionRecordSnapshot::into_record);
    let Ok(SessionSnapshot { head, body, .. }) = SessionSnapshot::read(data) else { return };
    let (limits, now) = (std::sync::Arc::default(), Instant::now());
    let _ = head.will.and_then(|will| will.into_pending(now));
    let body = body.accept(&LocalMessageAcceptor, now);
    let _ = (body.delivered(), body.incomplete_qos2_ids());
    if let Ok(mut session) = Session::from_image(body, limits, now) {
        session.finish_arrival(&[1]);
        let _ = session.image();
    }
}
