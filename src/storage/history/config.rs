//! The configuration of a history.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use rumormq_machine::unit::{ByteSize, ConfigDuration};
use rumormq_mqtt::topic::{TopicFilter, check_name};
use serde::Deserialize;

const DEFAULT_HISTORY_MAX_AGE: Duration = Duration::from_secs(7 * 24 * 3600);
const HISTORY_BYTES_MIN: usize = 64 << 10;

/// A table `[[history]]`: records the publishes to some topics for later readers. A program makes one by deserializing
/// such a table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "HistoryFields")]
pub struct HistoryConfig {
    /// The name by which readers ask for the history.
    pub name: String,
    /// The topics that are recorded.
    pub filter: TopicFilter,
    /// How long a record is kept.
    pub max_age: Duration,
    /// The most bytes of the records, if they have a limit of their own.
    pub max_bytes: Option<usize>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct HistoryFields {
    name: String,
    filter: String,
    max_age: Option<ConfigDuration>,
    max_bytes: Option<ByteSize>,
}

/// A history that is declared on this node.
#[derive(Debug)]
pub struct History {
    /// Its configuration.
    pub config: HistoryConfig,
    /// Its numbers, which outlive a change of the configuration.
    pub counts: Arc<HistoryCounts>,
}

/// The numbers of a history on one node.
#[derive(Debug, Default)]
pub struct HistoryCounts {
    /// The publishes that were recorded.
    pub recorded: AtomicU64,
    /// The records that were given to subscribers.
    pub read: AtomicU64,
    /// The times that a subscriber was told of records that it has missed.
    pub gaps: AtomicU64,
    /// The subscriptions that are being read.
    pub readers: AtomicU64,
    /// The last time at which records have ended for the sake of the budget, as a stamp.
    pub cut_at: AtomicU64,
}

impl HistoryConfig {
    /// The most histories. Each publish to a new topic is compared with all of them.
    pub const MAX: usize = 100;

    /// The longest `max_age`.
    pub(crate) const AGE_MAX: Duration = Duration::from_secs(36_500 * 24 * 3600);
}

impl TryFrom<HistoryFields> for HistoryConfig {
    type Error = String;

    fn try_from(
        HistoryFields { name, filter, max_age, max_bytes }: HistoryFields,
    ) -> Result<HistoryConfig, String> {
        check_name(&name)?;
        let (max_age, max_bytes) =
            (max_age.map_or(DEFAULT_HISTORY_MAX_AGE, |age| age.0), max_bytes.map(|size| size.0));
        let mistake = match TopicFilter::parse(&filter) {
            Err(error) => format!("filter {filter:?}: {error}"),
            Ok(_) if filter.starts_with('$') => {
                format!("filter {filter:?} begins with $: write a plain filter")
            }
            Ok(_) if !(Duration::from_secs(1)..=HistoryConfig::AGE_MAX).contains(&max_age) => {
                "max_age is from 1s to 36500d".to_owned()
            }
            Ok(_) if max_bytes.is_some_and(|bytes| bytes < HISTORY_BYTES_MIN) => {
                "max_bytes is at least 64KiB".to_owned()
            }
            Ok(filter) => return Ok(HistoryConfig { name, filter, max_age, max_bytes }),
        };
        Err(format!("history {name}: {mistake}"))
    }
}
