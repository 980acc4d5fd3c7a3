//! Gives records to the sessions that read a history, as fast as their clients take them.

use std::fmt::Write;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{PropertySet, ProtocolVersion, QoS, ReasonCode};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};
use rumormq_router::MatchOptions;
use rumormq_session::frames::PublishFrames;
use rumormq_session::{DropReason, SessionDeliveryOutcome};
use rumormq_storage::history::{
    FoundHistorySpan, HISTORY_EXTRA_RETENTION_US, History, HistoryPosition, HistoryRecord,
    RECORDS_POSSIBLY_LOST_MARKER, ReplayRequest, ReplayStart, SpanContent, gap_topic,
};
use tokio::sync::Notify;

use super::Histories;
use crate::broker::client::{Client, ClientGuard, ClientState};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::{
    CachedReadAccess, DeliveryCause, JobOrRecordAccess, QueueOrHistorySubscription,
};
use crate::broker::record::ReplayProgress;

/// With this many readers, a node refuses new subscriptions to histories. Existing subscriptions are always served.
const HISTORY_READERS_MAX: usize = 500;
/// The most records that a reader's task delivers before it yields. They take about a tenth of a millisecond.
const REPLAY_RECORDS_PER_YIELD: usize = 256;
/// How often a reader's position is saved while the reader only skips records, and delivers none.
const REPLAY_POSITION_SAVE_EVERY: Duration = Duration::from_secs(10);

/// A subscription to a history, for as long as one connection of its client lasts.
pub struct HistoryReader {
    /// The name of the history.
    pub history: String,
    /// The filter of the topics to replay, including the client's mountpoint.
    pub filter: TopicFilter,
    /// Notified when the session has room again.
    pub room: Arc<Notify>,
    client: Arc<Client>,
    subscription: SubscriptionFilter,
    epoch: u64,
    /// Whether the subscription has no filter of its own, and so reads all that the history has ever recorded.
    reads_all: bool,
    /// See [`ReplayRequest::prefix`].
    prefix: String,
    rights: Option<CachedReadAccess>,
    /// Whether the client was told of a gap, and has got no record since.
    is_in_gap: bool,
    /// Whether the client has got any record.
    has_begun: bool,
    stored_at: Instant,
}

/// The reason why the delivery of history records to a session has paused or ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplayOutcome {
    /// There is no further record.
    Done,
    /// The task has delivered enough records for now, and has to yield before it continues.
    UsedUp,
    /// The session has no room. [`HistoryReader::room`] tells when it has.
    Full,
    /// The subscription or the connection has ended.
    Ended,
}

impl HistoryReader {
    pub fn client_id(&self) -> &str {
        self.client.id()
    }

    /// Calls `work` with the subscription's replay state. Returns `None` if the subscription or the connection has
    /// ended.
    pub fn with_replay_progress<T>(&self, work: impl FnOnce(&mut ReplayProgress) -> T) -> Option<T> {
        self.replay_progress_mut(&mut *self.client.lock_without_unpacking().ok()?).map(work)
    }

    /// Returns which records the reader has received, after forgetting the recordings that have expired by `now`.
    pub fn position(&self, max_age: u64, now: u64) -> Option<HistoryPosition> {
        self.with_replay_progress(|reading| {
            reading
                .position
                .forget_surplus_through(now.saturating_sub(max_age + 2 * HISTORY_EXTRA_RETENTION_US));
            reading.position.clone()
        })
    }

    fn replay_progress_mut<'a>(&self, state: &'a mut ClientState) -> Option<&'a mut ReplayProgress> {
        let is_connected = state.epoch == self.epoch && state.attachment.is_some();
        let reading = state.record.readings.if_allocated()?.get_mut(&self.subscription.filter)?;
        let is_own = reading.task.as_ref().is_some_and(|(_, room)| Arc::ptr_eq(room, &self.room));
        (is_connected && is_own).then_some(reading)
    }
}

impl Histories {
    /// Validates a subscription to a history. `offset` is its `stream-offset` property. Returns where the replay
    /// starts.
    ///
    /// # Errors
    /// The reason code and the reason for the client.
    pub(in crate::broker) fn check_subscription(
        &self,
        client: &Client,
        filter: &TopicFilter,
        offset: Option<&str>,
    ) -> Result<ReplayStart, (ReasonCode, String)> {
        let invalid = |reason: &str| (ReasonCode::TopicFilterInvalid, reason.to_owned());
        let request = ReplayRequest::parse(filter.as_str())
            .ok_or(invalid("write $replay/NAME/FROM/FILTER, such as $replay/farm/1h/farm/#"))?;
        let start = request.start(offset, self.now(), &clock::time_zone()).map_err(|why| invalid(&why))?;
        let history = self.router.history(request.history);
        let history = history.ok_or(invalid("there is no such history: `rumormq history` has the names"))?;
        let state = client.lock();
        let whole = request.whole_filter(state.record.identity.mountpoint());
        if !whole.is_some_and(|whole| self.has_recorded_within(&history.config, &whole)) {
            return Err(invalid("the history records no topic that this filter matches"));
        }
        let readers: u64 = self.router.histories().iter().map(|it| it.counts.readers.load(Relaxed)).sum();
        match readers >= HISTORY_READERS_MAX as u64 && !state.record.readings.contains_key(filter) {
            true => Err((
                ReasonCode::QuotaExceeded,
                "this node has too many readers of histories: try another one".to_owned(),
            )),
            // A repeated subscription keeps its start, even if `today` is another day by now.
            false => Ok(request.from.and(state.record.readings.get(filter)).map_or(start, |it| it.start)),
        }
    }

    /// Tells a session's history readers that it has room for messages, and requests a task for each reader without
    /// one.
    pub(in crate::broker) fn wake_readers(&self, client: &Arc<Client>, state: &mut ClientState) {
        let ClientState { record, epoch, wakes_readers, .. } = state;
        let (record, epoch) = (&mut **record, *epoch);
        *wakes_readers = false;
        for (text, reading) in record.readings.if_allocated().into_iter().flatten() {
            if let Some((_, room)) = reading.task.as_ref().filter(|(of, _)| *of == epoch) {
                room.notify_one();
            } else if let Some(request) = ReplayRequest::parse(text.as_str())
                && let Some(filter) = request.whole_filter(record.identity.mountpoint())
            {
                let (history, room) = (request.history.to_owned(), Arc::new(Notify::new()));
                reading.task = Some((epoch, room.clone()));
                let (client, subscription, stored_at) = (client.clone(), text.clone().into(), clock::now());
                let reader = HistoryReader {
                    history,
                    filter,
                    room,
                    client,
                    subscription,
                    epoch,
                    reads_all: request.filter.is_none(),
                    rights: None,
                    prefix: request.prefix.to_owned(),
                    is_in_gap: false,
                    has_begun: false,
                    stored_at,
                };
                self.new_readers.lock().push(reader);
                self.has_new_readers.notify_one();
            }
        }
    }

    /// Waits for readers that need a task, and takes them.
    pub async fn wait_for_readers_to_spawn(&self) -> Vec<HistoryReader> {
        self.has_new_readers.notified().await;
        std::mem::take(&mut *self.new_readers.lock())
    }

    /// Empties a record that the service at `acl_url` denies to a reader. Returns `false` until the service has answered, which
    /// notifies [`HistoryReader::room`]. The access rules are applied later, in [`Histories::deliver`].
    pub fn screen(
        &self,
        reader: &mut HistoryReader,
        history: &History,
        found: &mut FoundHistorySpan,
    ) -> bool {
        let source = QueueOrHistorySubscription {
            subscription: &reader.subscription,
            qos: QoS::AtLeastOnce,
            filter: if reader.reads_all { &history.config.filter } else { &reader.filter },
            answered: &reader.room,
        };
        let rights = self.delivery.cached_read_access(&reader.client, source, &mut reader.rights);
        let (true, SpanContent::Record(body)) = (rights.has_service(), &found.content) else { return true };
        let Some(record) = HistoryRecord::read(body) else { return true };
        let access = self.delivery.check_job_or_record_access(
            &reader.client,
            source,
            &mut reader.rights,
            record.topic,
        );
        drop(record);
        if access == JobOrRecordAccess::Denied {
            found.content = SpanContent::Nothing;
        }
        !matches!(access, JobOrRecordAccess::Unknown | JobOrRecordAccess::Unanswered)
    }

    /// Delivers a limited number of records from `next` to the reader's session. Returns why it stopped.
    pub fn deliver(
        &self,
        reader: &mut HistoryReader,
        history: &History,
        mut next: impl FnMut() -> Option<FoundHistorySpan>,
    ) -> ReplayOutcome {
        let (mut batch, mut text, client) =
            (FlushAndMetricsBatch::new(clock::now()), String::new(), reader.client.clone());
        let Some(options) = client.lock().record.subscriptions.get(&reader.subscription).copied() else {
            return ReplayOutcome::Ended;
        };
        let mut turn = ReplayOutcome::UsedUp;
        let oldest = self.now().saturating_sub(self.max_age_us(&history.config));
        for count in 0..REPLAY_RECORDS_PER_YIELD {
            let mut state = client.lock();
            let has_room = state.session.is_idle();
            let Some(reading) = reader.replay_progress_mut(&mut state) else {
                turn = ReplayOutcome::Ended;
                break;
            };
            // The session counts as full only if this call has handled no record yet, because flushing those may make
            // room.
            if !has_room && count == 0 {
                (state.wakes_readers, turn) = (true, ReplayOutcome::Full);
                break;
            }
            let Some(found) = has_room.then(&mut next) else { break };
            let Some(FoundHistorySpan { track, after, stamp, content }) = found else {
                turn = ReplayOutcome::Done;
                break;
            };
            let (is_new, began) =
                (reading.awaits_last || reading.position.wants(track, stamp), reading.began);
            // Records deleted before `max_age` are a gap, unless the replay is just starting at the first or last
            // available record.
            let is_hole = stamp > oldest
                && (reader.has_begun || !matches!(reading.start, ReplayStart::At(0) | ReplayStart::Last));
            let is_missed = |ended: u64| {
                is_hole
                    || began
                        < if ended >= RECORDS_POSSIBLY_LOST_MARKER {
                            stamp.saturating_add(self.now() - oldest)
                        } else {
                            ended
                        }
            };
            reading.position.add(track, after, stamp);
            match &content {
                SpanContent::Record(body) if is_new && let Some(record) = HistoryRecord::read(body) => {
                    if options.no_local && record.client == client.own_id() {
                        continue;
                    }
                    let mut properties = PropertySet::clone(&record.properties);
                    if state.session.negotiated().is_some_and(|it| it.version == ProtocolVersion::V500) {
                        text.clear();
                        let _ = write!(text, "{stamp}");
                        // Readers resume from `ts`, and their libraries keep either the first or the last of a name.
                        let own = properties.user_properties.iter_mut().filter(|(name, _)| *name == "ts");
                        own.for_each(|(name, _)| *name = "publisher-ts");
                        properties.user_properties.push(("ts", &text));
                    }
                    let message = ApplicationMessage {
                        retain: record.retain,
                        properties: &properties,
                        ..ApplicationMessage::plain(record.topic, record.payload, QoS::AtLeastOnce)
                    };
                    (reader.is_in_gap, reader.has_begun) = (false, true);
                    history.counts.read.fetch_add(1, Relaxed);
                    // The record may be from an earlier filter of the history than the one that the subscription was checked with.
                    let is_covered =
                        reader.rights.as_ref().is_some_and(|it| self.delivery.rights_cover(it, record.topic));
                    let options = MatchOptions { restricted: options.restricted || !is_covered, ..options };
                    let sent = self.send(&client, state, (options, &reader.prefix), &message, &mut batch);
                    if let Some(SessionDeliveryOutcome::Dropped(DropReason::PacketTooLarge)) = sent {
                        self.notify_client_of_gap(
                            &client,
                            client.lock(),
                            history,
                            (options, stamp, false),
                            &mut batch,
                        );
                    }
                }
                SpanContent::Gap(ended) if is_new && is_missed(*ended) && !reader.is_in_gap => {
                    let is_possible = *ended == RECORDS_POSSIBLY_LOST_MARKER;
                    reader.is_in_gap = !is_possible;
                    self.notify_client_of_gap(
                        &client,
                        state,
                        history,
                        (options, stamp, is_possible),
                        &mut batch,
                    );
                }
                _ if batch.now > reader.stored_at + REPLAY_POSITION_SAVE_EVERY => {
                    reader.stored_at = batch.now;
                    state.note_record_unsaved();
                }
                _ => {}
            }
        }
        batch.finish(&self.context.metrics);
        turn
    }

    /// Notes that a reader has got the newest record of each topic.
    pub fn finish_last_value_replay(&self, reader: &HistoryReader) {
        let mut state = reader.client.lock();
        if let Some(reading) = reader.replay_progress_mut(&mut state) {
            reading.awaits_last = false;
            state.note_record_unsaved();
        }
    }

    fn notify_client_of_gap(
        &self,
        client: &Arc<Client>,
        state: ClientGuard<'_>,
        history: &History,
        (options, until, is_possible): (MatchOptions, u64, bool),
        batch: &mut FlushAndMetricsBatch,
    ) {
        let name = &history.config.name;
        let topic = format!("{}{}", state.record.identity.mountpoint(), gap_topic(name));
        // Some clients find the handler of a message by its Subscription Identifier.
        let options = SubscriptionFilter::parse(&topic)
            .ok()
            .and_then(|it| state.record.subscriptions.get(&it).copied())
            .unwrap_or(options);
        let payload = match is_possible {
            true => serde_json::json!({"history": name, "until": until, "possible": true}).to_string(),
            false => serde_json::json!({"history": name, "until": until}).to_string(),
        };
        let Ok(topic) = Topic::new(&topic) else { return };
        let message = ApplicationMessage::plain(topic, payload.as_bytes(), QoS::AtLeastOnce);
        self.send(client, state, (MatchOptions { restricted: false, ..options }, ""), &message, batch);
        history.counts.gaps.fetch_add((!is_possible).into(), Relaxed);
        tracing::info!(
            client = client.id(),
            history = name,
            is_possible,
            "a reader is told that it misses records"
        );
    }

    /// Delivers a message to a history's reader. The caller has advanced the reader's position under the same lock,
    /// `state`, so a saved or moved session never has the position without the message.
    fn send(
        &self,
        client: &Arc<Client>,
        mut state: ClientGuard<'_>,
        options: (MatchOptions, &str),
        message: &ApplicationMessage<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<SessionDeliveryOutcome> {
        state.note_record_unsaved();
        // `deliver_job_or_record` itself reports a record that the client may not read.
        self.delivery
            .deliver_job_or_record(
                client,
                state,
                options,
                DeliveryCause::Live,
                &mut PublishFrames::new(message, batch.now),
                batch,
            )
            .ok()
    }
}
