//! The configuration of a queue.

use serde::{Deserialize, Serialize};

use crate::topic::{TopicFilter, check_name};

/// A table `[[queue]]`: a shared subscription that collects messages while it has no member. A program makes one by
/// deserializing such a table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Fields")]
pub struct QueueConfig {
    pub(crate) name: String,
    pub(crate) terms: QueueTerms,
}

/// The filter and the limits of a queue. All nodes remember them when the queue is no longer declared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueTerms {
    pub(crate) filter: TopicFilter,
    pub(crate) max_age_secs: u64,
    /// `None` for half of a node's budget.
    pub(crate) max_bytes: Option<usize>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Fields {
    name: String,
    filter: String,
    max_age_secs: Option<u64>,
    max_bytes: Option<usize>,
}

impl QueueConfig {
    /// The most queues. Each publish to a new topic is compared with all of them.
    pub(crate) const MAX: usize = 1000;
    pub(crate) const DEFAULT_AGE_SECS: u64 = 7 * 24 * 3600;
}

impl TryFrom<Fields> for QueueConfig {
    type Error = String;

    fn try_from(Fields { name, filter, max_age_secs, max_bytes }: Fields) -> Result<QueueConfig, String> {
        check_name(&name)?;
        if filter.starts_with('$') {
            return Err(format!("queue {name}: filter {filter:?} begins with $: write a plain filter"));
        }
        let filter = TopicFilter::parse(&filter)
            .map_err(|error| format!("queue {name}: filter {filter:?}: {error}"))?;
        if max_age_secs == Some(0) || max_bytes == Some(0) {
            return Err(format!("queue {name}: max_age_secs and max_bytes are at least 1"));
        }
        let max_age_secs = max_age_secs.unwrap_or(QueueConfig::DEFAULT_AGE_SECS);
        Ok(QueueConfig { name, terms: QueueTerms { filter, max_age_secs, max_bytes } })
    }
}
