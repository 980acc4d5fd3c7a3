//! Sessions and retained messages of another broker, as entries of a backup.

use std::time::Duration;

use rumormq_access::ListenerScope;
use rumormq_gossip::Stamp;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::codec::packet::PacketId;
use rumormq_mqtt::message::{Message, QueuedMessage};
use rumormq_router::MatchOptions;
use rumormq_session::InFlight;
use rumormq_session::image::SessionDeliveryProgress;
use rumormq_session::saved::SavedQueueEntry;

use super::{BackupMessages, SessionsBackup};
use crate::broker::persistence::write;
use crate::broker::record::SessionRecordSnapshot;
use crate::broker::retained::value;

/// The most packet identifiers from the oldest message in flight to the newest.
const IN_FLIGHT_PACKET_ID_SPAN_MAX: usize = 16_384;

/// A session of another broker.
pub struct OtherBrokerSession {
    /// The client identifier.
    pub id: String,
    /// The user that the session belongs to.
    pub username: Option<String>,
    /// Whether the session belongs to a bridge.
    pub is_node: bool,
    /// The listener of the session's last connection.
    pub scope: Option<ListenerScope>,
    /// How long the session is kept while its client is offline.
    pub expiry: Duration,
    pub subscriptions: Vec<(String, MatchOptions)>,
    /// The messages that were not sent yet.
    pub queue: Vec<QueuedMessage>,
    /// The client's QoS 2 publishes whose PUBREL is awaited.
    pub unreleased: Vec<PacketId>,
    /// The packet identifier of the first entry of `window`, or of the next message.
    first: PacketId,
    window: Vec<InFlight>,
}

impl OtherBrokerSession {
    /// Creates an empty session that has last used this packet identifier.
    pub fn after(last: Option<PacketId>) -> OtherBrokerSession {
        OtherBrokerSession {
            id: String::new(),
            username: None,
            is_node: false,
            scope: None,
            expiry: Duration::ZERO,
            subscriptions: Vec::new(),
            queue: Vec::new(),
            unreleased: Vec::new(),
            first: last.and_then(|last| last.checked_add(1)).unwrap_or(PacketId::MIN),
            window: Vec::new(),
        }
    }

    /// Adds an unfinished QoS 1 or 2 delivery, so that it resumes with its packet identifier. A message whose
    /// identifier does not follow the earlier ones is queued to be sent anew.
    pub fn add_in_flight(&mut self, id: PacketId, entry: InFlight) {
        self.first = if self.window.is_empty() { id } else { self.first };
        let ids = usize::from(u16::MAX);
        let place = (usize::from(id.get()) + ids - usize::from(self.first.get())) % ids;
        if (self.window.len()..IN_FLIGHT_PACKET_ID_SPAN_MAX).contains(&place) {
            self.window.resize_with(place, || InFlight::Done);
            self.window.push(entry);
        } else if let InFlight::Published(message) = entry {
            self.queue.push(message);
        }
    }

    /// Returns the number of messages that the client has not acknowledged.
    pub fn messages(&self) -> usize {
        self.queue.len() + self.window.iter().filter_map(InFlight::published).count()
    }
}

impl SessionsBackup {
    /// Adds a session of another broker.
    pub fn add_foreign(&mut self, session: OtherBrokerSession) {
        let OtherBrokerSession {
            id,
            username,
            is_node,
            scope,
            expiry,
            subscriptions,
            queue,
            unreleased,
            first,
            window,
        } = session;
        let (clocks, mut saved) = (InstantWallConverter::read(), BackupMessages::new());
        let mut number = |queued: QueuedMessage| {
            let (number, how) = (saved.len() as u64 + 1, SavedQueueEntry::of(&queued));
            saved.push((number, self.place(queued.message, clocks), how));
            number
        };
        let numbered = |entry| match entry {
            InFlight::Published(queued) => InFlight::Published(number(queued)),
            InFlight::Released => InFlight::Released,
            InFlight::Done => InFlight::Done,
        };
        let window: Vec<_> = window.into_iter().map(numbered).collect();
        let queue_from = window.iter().filter_map(InFlight::published).count() as u64 + 1;
        queue.into_iter().for_each(|queued| _ = number(queued));
        let progress = SessionDeliveryProgress {
            first,
            window,
            queue_from,
            unreleased,
            unreleased_elsewhere: Vec::new(),
            positions: None,
            held: Vec::new(),
        };
        let expiry_ms = u64::try_from(expiry.as_millis()).unwrap_or(u64::MAX);
        let record = SessionRecordSnapshot {
            subscriptions,
            expiry_ms,
            username,
            is_node,
            scope,
            ..SessionRecordSnapshot::default()
        };
        let entry = write(&(record.write(), progress, saved));
        self.bytes += id.len() + entry.len();
        self.sessions.push((id, entry));
    }
}

/// Encodes a retained message as a backup entry, with the current time as its timestamp.
pub fn retained_backup(message: &Message) -> Option<Vec<u8>> {
    let clocks = InstantWallConverter::read();
    let value =
        message.with_application(|application| value::encode_retained_message(application, clocks.now))?;
    Some([&Stamp::at_ms(clocks.wall_ms).0.to_le_bytes()[..], &value].concat())
}
