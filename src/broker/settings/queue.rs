//! The configuration of a queue.

use std::fmt;

use rumormq_machine::unit::{ByteSize, ConfigDuration};
use rumormq_mqtt::topic::{TopicFilter, check_name};
use rumormq_storage::backlog::{BacklogBudget, Retention};
use serde::{Deserialize, Serialize};

/// A table `[[queue]]`: a shared subscription that collects messages while it has no member. A program makes one by
/// deserializing such a table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "RawQueueConfig")]
pub struct QueueConfig {
    pub(crate) name: String,
    pub(crate) terms: QueueFilterAndLimits,
}

/// The filter and the limits of a queue. All nodes remember them when the queue is no longer declared.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueFilterAndLimits {
    pub(crate) filter: TopicFilter,
    #[serde(flatten)]
    pub(crate) limits: QueueLimits,
}

/// The limits of a queue. See `docs/reference/queues.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct QueueLimits {
    pub max_age_secs: u64,
    /// The most bytes of waiting jobs on one node. `None` stands for half of the node's backlog budget.
    pub max_bytes: Option<usize>,
    /// The most jobs in flight to one worker. With `None`, the limit adapts to how many jobs the worker handles at
    /// once.
    pub prefetch: Option<u16>,
    pub max_deliveries: u32,
    pub ack_wait_ms: Option<u64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawQueueConfig {
    name: String,
    filter: String,
    max_age: Option<ConfigDuration>,
    max_age_secs: Option<u64>,
    max_bytes: Option<ByteSize>,
    prefetch: Option<u64>,
    max_deliveries: Option<u64>,
    ack_wait: Option<ConfigDuration>,
}

impl QueueConfig {
    /// The most queues. Each publish to a new topic is compared with all of them.
    pub(crate) const MAX: usize = 1000;
}

/// Nodes compare this `Debug` output, also with nodes of the previous release, so its form must not change.
impl fmt::Debug for QueueFilterAndLimits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (QueueLimits { max_age_secs, max_bytes, .. }, mut text) =
            (self.limits, f.debug_struct("QueueTerms"));
        text.field("filter", &self.filter)
            .field("max_age_secs", &max_age_secs)
            .field("max_bytes", &max_bytes);
        if self.limits != (QueueLimits { max_age_secs, max_bytes, ..QueueLimits::default() }) {
            text.field("limits", &self.limits);
        }
        text.finish()
    }
}

impl QueueLimits {
    /// Returns the limits by which jobs are deleted on a node with this budget.
    pub fn retention(&self, budget: BacklogBudget) -> Retention {
        Retention {
            max_age: std::time::Duration::from_secs(self.max_age_secs),
            max_bytes: self.max_bytes.unwrap_or(budget.disk.unwrap_or(budget.memory) / 2),
        }
    }
}

impl Default for QueueLimits {
    fn default() -> QueueLimits {
        QueueLimits {
            max_age_secs: 7 * 24 * 3600,
            max_bytes: None,
            prefetch: None,
            max_deliveries: 20,
            ack_wait_ms: None,
        }
    }
}

impl TryFrom<RawQueueConfig> for QueueConfig {
    type Error = String;

    fn try_from(fields: RawQueueConfig) -> Result<QueueConfig, String> {
        let (limits, RawQueueConfig { name, filter, .. }) = (fields.limits(), fields);
        check_name(&name)?;
        if filter.starts_with('$') {
            return Err(format!("queue {name}: filter {filter:?} begins with $: write a plain filter"));
        }
        let filter = TopicFilter::parse(&filter)
            .map_err(|error| format!("queue {name}: filter {filter:?}: {error}"))?;
        let limits = limits.map_err(|reason| format!("queue {name}: {reason}"))?;
        Ok(QueueConfig { name, terms: QueueFilterAndLimits { filter, limits } })
    }
}

impl RawQueueConfig {
    fn limits(&self) -> Result<QueueLimits, String> {
        let count = |key: &str, count: Option<u64>| {
            let checked = |count| u16::try_from(count).ok().filter(|count| *count > 0);
            count.map(|count| checked(count).ok_or(format!("{key} is from 1 to {}", u16::MAX))).transpose()
        };
        let (default, max_age) = (
            QueueLimits::default(),
            ConfigDuration::span_or_secs_key("max_age", self.max_age, self.max_age_secs)?,
        );
        let limits = QueueLimits {
            max_age_secs: max_age.map_or(default.max_age_secs, |age| age.as_secs()),
            max_bytes: self.max_bytes.map(|size| size.0),
            prefetch: count("prefetch", self.prefetch)?,
            max_deliveries: count("max_deliveries", self.max_deliveries)?
                .map_or(default.max_deliveries, u32::from),
            ack_wait_ms: self.ack_wait.map(|wait| wait.0.as_millis() as u64),
        };
        match limits {
            QueueLimits { max_age_secs: 0, .. } => Err("max_age is at least 1s".to_owned()),
            QueueLimits { max_bytes: Some(0), .. } => Err("max_bytes is at least 1".to_owned()),
            QueueLimits { ack_wait_ms: Some(..100), .. } => {
                Err("ack_wait is at least 100ms; leave it out to wait without a limit".to_owned())
            }
            _ => Ok(limits),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn terms(keys: &str) -> Result<QueueFilterAndLimits, String> {
        let queue = toml::from_str::<QueueConfig>(&format!("name = 'q'\nfilter = 'a'\n{keys}"));
        queue.map(|queue| queue.terms).map_err(|error| error.to_string())
    }

    #[test]
    fn limits_take_units_and_the_forms_of_0_1_1() {
        let with_units = terms("max_age = '2h'\nmax_bytes = '1KiB'").unwrap();
        assert_eq!(terms("max_age_secs = 7200\nmax_bytes = 1024").unwrap(), with_units);
        let remembered = r#"{"filter":"a","max_age_secs":7200,"max_bytes":1024}"#;
        assert_eq!(serde_json::from_str::<QueueFilterAndLimits>(remembered).unwrap(), with_units);
        assert!(serde_json::to_string(&with_units).unwrap().starts_with(remembered.trim_end_matches('}')));
    }

    #[test]
    fn a_limit_that_would_stop_the_queue_is_refused() {
        for keys in
            ["prefetch = 0", "prefetch = 65536", "max_deliveries = 0", "ack_wait = '0s'", "max_age = '5ms'"]
        {
            let key = keys.split(' ').next().unwrap();
            assert!(terms(keys).unwrap_err().contains(&format!("queue q: {key} is")), "{keys}");
        }
    }
}
