//! Tracks the last retained publish of each topic for sessions that may get publishes out of order.
//!
//! For example, a session has `online` and then an older will in its queue, and its node crashes before it queues
//! `online` again as a correction. The node on which the client connects has seen no change of the retained message. So
//! it records the queued publishes here, and compares them with the retained messages.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Instant;

use parking_lot::{Mutex, MutexGuard};
use rumormq_mqtt::message::{PublishId, QueuedMessage};
use rumormq_session::frames::PublishFrames;
use rumormq_session::{Session, SessionDeliveryOutcome};
use rumormq_storage::backlog::BacklogEntry;

use super::{Deliverer, DeliveryCause};
use crate::broker::client::Client;

/// The last retained publish of each topic that sessions have got, by client identifier. No other lock is taken under
/// this lock.
#[derive(Default)]
pub(super) struct LastRetainedPublishes {
    sessions: Mutex<BTreeMap<Box<str>, SessionLastRetainedPublishes>>,
    /// Whether any session is tracked. If none is, live publishes skip the lock.
    has_any: AtomicBool,
}

pub(super) struct SessionLastRetainedPublishes {
    client: Weak<Client>,
    noted: Instant,
    /// Whether a part of the session's queue is on disk. Its retained publishes are recorded as they are loaded.
    pub awaits_runs: bool,
    pub topics: BTreeMap<Arc<[u8]>, LastRetainedPublish>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct LastRetainedPublish {
    /// `None` if either of two publishes may be the last.
    pub checksum: Option<u32>,
    pub arrival: PublishArrival,
    /// The number of the publish in the session.
    place: u64,
    is_urgent: bool,
    /// Whether this or an earlier publish has cleared the topic with an empty payload.
    pub has_cleared: bool,
}

/// How a publish has reached a session.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PublishArrival {
    /// As a live publish. The node's own tracking of retained changes corrects it if necessary.
    Live,
    /// The publish was found in the session's queue.
    Queued,
    /// Out of order: merged from another state of the session, or fetched from the publish's origin.
    Late,
    /// Not yet: the session has skipped the publish, and will fetch it from its origin.
    PutOff,
}

impl LastRetainedPublishes {
    pub fn lock(&self) -> MutexGuard<'_, BTreeMap<Box<str>, SessionLastRetainedPublishes>> {
        self.sessions.lock()
    }

    /// Forgets sessions with nothing left to compare. Returns the clients whose last update has a time that `is_due`
    /// accepts.
    pub fn due(&self, is_due: impl Fn(Instant) -> bool) -> Vec<Arc<Client>> {
        let mut all = self.lock();
        all.retain(|_, it| it.client.strong_count() > 0 && (it.awaits_runs || !it.topics.is_empty()));
        self.has_any.store(!all.is_empty(), Ordering::Relaxed);
        all.values().filter(|it| is_due(it.noted)).filter_map(|it| it.client.upgrade()).collect()
    }

    /// Returns whether a client's last publish of a topic has come late, and is still to be compared with the retained message.
    pub fn has_come_late(&self, client: &Client, topic: &[u8]) -> bool {
        self.lock()
            .get(client.id())
            .and_then(|it| it.topics.get(topic))
            .is_some_and(|it| it.arrival == PublishArrival::Late)
    }

    fn update_session_entry(
        &self,
        client: &Arc<Client>,
        now: Instant,
        change: impl FnOnce(&mut SessionLastRetainedPublishes),
    ) {
        let mut all = self.lock();
        self.has_any.store(true, Ordering::Relaxed);
        let new = SessionLastRetainedPublishes {
            client: Weak::new(),
            noted: now,
            awaits_runs: false,
            topics: BTreeMap::new(),
        };
        let notes = all.entry(client.id().into()).or_insert(new);
        if notes.client.as_ptr() != Arc::as_ptr(client) {
            // The client's session was replaced, and the new session numbers its messages differently.
            notes.topics.values_mut().for_each(|it| it.place = 0);
        }
        (notes.client, notes.noted) = (Arc::downgrade(client), now);
        change(notes);
    }
}

impl SessionLastRetainedPublishes {
    /// Records a retained publish if it is the session's last of its topic. `number` is its position in the session, or
    /// 0 for a new message.
    fn note(
        &mut self,
        session: &Session,
        (topic, payload, is_urgent): (&str, &[u8], bool),
        number: u64,
        arrival: PublishArrival,
    ) {
        let place = if number == 0 { session.last_number() + 1 } else { number };
        let checksum = Some(crc32fast::hash(payload));
        let new = LastRetainedPublish { checksum, arrival, place, is_urgent, has_cleared: false };
        let last = self.topics.entry(topic.as_bytes().into()).or_insert(new);
        let has_cleared = last.has_cleared || payload.is_empty();
        let is_last = match (last.arrival, arrival) {
            (_, PublishArrival::PutOff) => true,
            (PublishArrival::PutOff, _) => {
                session.positions().is_none_or(|it| it.behind().is_empty()) && number == 0
            }
            // An urgent publish may overtake an ordinary one of its topic, such as a correction.
            _ if last.is_urgent != is_urgent && (is_urgent || place < last.place) => {
                last.checksum = checksum.filter(|_| checksum == last.checksum);
                (last.arrival, last.is_urgent, last.place) =
                    (PublishArrival::Late, false, place.max(last.place));
                false
            }
            (PublishArrival::Late, PublishArrival::Queued) if last.checksum == new.checksum => false,
            _ => last.place <= place,
        };
        *last = LastRetainedPublish { has_cleared, ..if is_last { new } else { *last } };
    }

    fn note_queued<'a>(&mut self, session: &Session, messages: impl Iterator<Item = &'a QueuedMessage>) {
        for it in messages.filter(|it| is_retained(it)) {
            let publish = (it.message.topic(), &it.message.payload()[..], it.is_urgent());
            self.note(session, publish, it.saved, PublishArrival::Queued);
        }
    }
}

impl Deliverer {
    /// Records the retained publishes in a connecting client's queue, to compare them with the retained messages later.
    pub(crate) fn note_retained_in_queue(&self, client: &Arc<Client>, session: &Session, now: Instant) {
        let messages = || session.sent().chain(session.backlog().loose());
        let has_runs = session.backlog().has_messages_in_blocks();
        if self.context.cluster().is_some() && (has_runs || messages().any(is_retained)) {
            self.corrections.last.update_session_entry(client, now, |notes| {
                notes.awaits_runs = has_runs;
                notes.note_queued(session, messages());
            });
        }
    }

    /// Records the retained publishes in a part of the backlog that was just loaded. With `is_doubtful`, that part may
    /// have been merged from another state of the session.
    pub(super) fn note_retained_in_loaded_run(
        &self,
        client: &Arc<Client>,
        session: &Session,
        messages: &[QueuedMessage],
        is_doubtful: bool,
        now: Instant,
    ) {
        let last = &self.corrections.last;
        if is_doubtful && last.lock().get(client.id()).is_none_or(|it| !it.awaits_runs) {
            self.note_retained_in_queue(client, session, now);
        }
        if let Some(notes) = last.lock().get_mut(client.id()).filter(|it| it.awaits_runs) {
            notes.note_queued(session, messages.iter());
        }
    }

    /// Records that a session has got or skipped a retained publish, if the topic may need a correction later.
    #[inline(never)]
    pub(super) fn note_retained(
        &self,
        client: &Arc<Client>,
        session: &Session,
        frames: &PublishFrames<'_>,
        outcome: (DeliveryCause<'_>, SessionDeliveryOutcome),
        now: Instant,
    ) {
        let (last, message) = (&self.corrections.last, frames.application());
        let is_urgent = frames.publish().is_some_and(PublishId::is_urgent);
        let publish = (message.topic.as_str(), message.payload, is_urgent);
        if is_urgent && session.has_queue_to_send() && !last.lock().contains_key(client.id()) {
            self.note_retained_in_queue(client, session, now);
        }
        let arrival = match outcome {
            (_, SessionDeliveryOutcome::PassedOver) => PublishArrival::PutOff,
            (DeliveryCause::Late(..), SessionDeliveryOutcome::Sent | SessionDeliveryOutcome::Queued) => {
                PublishArrival::Late
            }
            (_, SessionDeliveryOutcome::Sent | SessionDeliveryOutcome::Queued)
                if last.has_any.load(Ordering::Relaxed) =>
            {
                PublishArrival::Live
            }
            _ => return,
        };
        if arrival != PublishArrival::Live {
            last.update_session_entry(client, now, |notes| notes.note(session, publish, 0, arrival));
        } else if let Some(notes) = last.lock().get_mut(client.id())
            && (notes.awaits_runs || notes.topics.contains_key(publish.0.as_bytes()))
        {
            notes.note(session, publish, 0, arrival);
        }
    }
}

fn is_retained(queued: &QueuedMessage) -> bool {
    queued.message.retain && queued.token.is_none()
}
