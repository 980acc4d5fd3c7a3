//! The progress of a session's subscriptions to histories.

use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};
use rumormq_storage::history::{HistoryPosition, ReplayRequest, ReplayStart};
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use super::SessionRecord;

/// The progress of each of a session's subscriptions to histories, by the filter that the client has subscribed to.
pub type SessionReplays = BTreeMap<TopicFilter, ReplayProgress>;

/// The progress of one subscription to a history. A record counts as read once it is queued in the session, because the
/// progress is saved and moved with the session.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReplayProgress {
    /// The point in the history from which the client has asked to replay.
    pub start: ReplayStart,
    /// The timestamp of the subscription. Records that the history had dropped by then do not count as missed.
    pub began: u64,
    /// Which records of the history the session has already got.
    pub position: HistoryPosition,
    /// Whether the subscriber has still to get the newest record of each topic.
    pub awaits_last: bool,
    /// The task that reads the history, if any: the number (epoch) of the connection that it serves, and its waker.
    #[serde(skip)]
    pub task: Option<(u64, Arc<Notify>)>,
}

impl ReplayProgress {
    /// Creates the progress of a subscription to a history that is made at `now`.
    pub fn new(start: ReplayStart, now: u64) -> ReplayProgress {
        let position = HistoryPosition::above(start.start_after_stamp(now));
        ReplayProgress { start, began: now, position, awaits_last: start == ReplayStart::Last, task: None }
    }
}

impl SessionRecord {
    /// Returns whether a subscription reads a history, and wants the records of this topic.
    pub fn replays_history_topic(&self, subscription: &SubscriptionFilter, topic: Topic<'_>) -> bool {
        let filter =
            || ReplayRequest::parse(subscription.filter.as_str())?.whole_filter(self.identity.mountpoint());
        self.readings.contains_key(&subscription.filter)
            && filter()
                .is_some_and(|filter| filter.matches(topic) || self.strip_replay_prefix(topic).is_some())
    }

    /// If `topic` has the prefix of one of the session's history subscriptions, returns the original topic without that
    /// prefix.
    pub fn strip_replay_prefix(&self, topic: Topic<'_>) -> Option<String> {
        let mountpoint = self.identity.mountpoint();
        let seen = topic.as_str().strip_prefix(mountpoint).filter(|it| it.starts_with('$'))?;
        let prefixes = self.readings.keys().filter_map(|it| Some(ReplayRequest::parse(it.as_str())?.prefix));
        prefixes
            .filter(|it| !it.is_empty())
            .find_map(|it| Some(format!("{mountpoint}{}", seen.strip_prefix(it)?)))
    }

    /// Returns the subscriptions to histories in which this instance of the session has read beyond another one.
    pub fn readings_beyond(&self, others: &SessionReplays) -> Vec<SubscriptionFilter> {
        let is_beyond = |(filter, other): &(&TopicFilter, &ReplayProgress)| {
            self.readings
                .get(*filter)
                .is_some_and(|own| own.began == other.began && own.position.is_beyond(&other.position))
        };
        others.iter().filter(is_beyond).map(|(filter, _)| filter.clone().into()).collect()
    }

    /// Returns whether the session gets this topic only through these subscriptions to histories.
    pub fn is_read_only_by(&self, readings: &[SubscriptionFilter], topic: Topic<'_>) -> bool {
        let is_wanted = |it: &&SubscriptionFilter| match self.readings.contains_key(&it.filter) {
            true => self.replays_history_topic(it, topic),
            false => it.filter.matches(topic),
        };
        let mut wanting = self.subscriptions.keys().filter(is_wanted).peekable();
        wanting.peek().is_some() && wanting.all(|it| readings.contains(it))
    }

    /// Merges in the history progress of another instance of the session, for the subscriptions that this instance has.
    pub fn merge_readings(&mut self, others: SessionReplays) {
        for (filter, other) in others {
            if self.subscriptions.contains_key(&filter.clone().into()) {
                let own = self
                    .readings
                    .allocate()
                    .entry(filter)
                    .or_insert_with(|| ReplayProgress { task: None, ..other.clone() });
                own.position.merge(&other.position);
                own.began = own.began.min(other.began);
            }
        }
    }
}
