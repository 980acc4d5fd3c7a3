//! The progress of a session's subscriptions to histories.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use super::SessionRecord;
use crate::history::{Position, Request, Start};
use crate::sparse::Empty;
use crate::topic::{SubscriptionFilter, Topic, TopicFilter};

/// The readings of a session, by the texts of their subscriptions.
pub type Readings = BTreeMap<TopicFilter, Reading>;

/// The progress of one subscription to a history. A record counts as read when the session has it, and the two are stored
/// and moved together.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Reading {
    /// The start that the client has asked for.
    pub start: Start,
    /// The time of the subscription, as a stamp. Records that had ended by then are not missed.
    pub began: u64,
    /// The records that the session has had.
    pub position: Position,
    /// Whether it has still to get the newest record of each topic.
    pub awaits_last: bool,
    /// The epoch of the connection for which a task reads, and the means to wake that task.
    #[serde(skip)]
    pub task: Option<(u64, Arc<Notify>)>,
}

impl Empty for Readings {
    const EMPTY: &'static Readings = &BTreeMap::new();
}

impl Reading {
    /// Returns the reading of a subscription that is made at `now`.
    pub fn new(start: Start, now: u64) -> Reading {
        let position = Position::above(start.floor(now));
        Reading { start, began: now, position, awaits_last: start == Start::Last, task: None }
    }
}

impl SessionRecord {
    /// Returns whether a subscription reads a history, and wants the records of this topic.
    pub fn reads(&self, subscription: &SubscriptionFilter, topic: Topic<'_>) -> bool {
        let filter =
            || Request::parse(subscription.filter.as_str())?.whole_filter(self.identity.mountpoint());
        self.readings.contains_key(&subscription.filter)
            && filter().is_some_and(|filter| filter.matches(topic) || self.recorded_topic(topic).is_some())
    }

    /// Returns the topic under which a message was recorded, if the session has it under the prefix of one of its replays.
    pub fn recorded_topic(&self, topic: Topic<'_>) -> Option<String> {
        let mountpoint = self.identity.mountpoint();
        let seen = topic.as_str().strip_prefix(mountpoint).filter(|it| it.starts_with('$'))?;
        let prefixes = self.readings.keys().filter_map(|it| Some(Request::parse(it.as_str())?.prefix));
        prefixes
            .filter(|it| !it.is_empty())
            .find_map(|it| Some(format!("{mountpoint}{}", seen.strip_prefix(it)?)))
    }

    /// Takes over the readings of another holding of the session, for the subscriptions that this one has.
    pub fn merge_readings(&mut self, others: Readings) {
        for (filter, other) in others {
            if self.subscriptions.contains_key(&filter.clone().into()) {
                let own = self
                    .readings
                    .allocate()
                    .entry(filter)
                    .or_insert_with(|| Reading { task: None, ..other.clone() });
                own.position.merge(&other.position);
                own.began = own.began.min(other.began);
            }
        }
    }
}
