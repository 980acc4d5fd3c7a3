use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize, Serializer};

use super::{FilterError, TOPIC_OR_FILTER_BYTES_MAX, TopicFilter};

const SHARED_SUBSCRIPTION_PREFIX: &str = "$share/";

/// The name of a share group. It has at least one character, and none of `/`, `+`, `#` and U+0000 [MQTT-4.8.2-1,
/// MQTT-4.8.2-2]. Clones share the text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct ShareName(Arc<str>);

/// The filter of a subscription: a topic filter, or `$share/NAME/FILTER` for a shared subscription.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct SubscriptionFilter {
    /// The name of the share group, if the subscription is shared.
    pub share: Option<ShareName>,
    /// The topics of the subscription.
    pub filter: TopicFilter,
}

#[doc(hidden)]
impl ShareName {
    /// The name of the groups that stand for declared queues. The filter of such a group is the name of its queue.
    pub const OF_QUEUES: &str = "$queued";

    /// Returns whether this is the name of the groups that stand for declared queues.
    pub fn is_of_queues(&self) -> bool {
        &*self.0 == ShareName::OF_QUEUES
    }
}

impl ShareName {
    /// Parses a name and copies the text.
    pub fn parse(name: &str) -> Result<Self, FilterError> {
        if name.is_empty() || name.len() > TOPIC_OR_FILTER_BYTES_MAX || name.contains(['/', '+', '#', '\0']) {
            return Err(FilterError::ShareName);
        }
        Ok(ShareName(name.into()))
    }

    /// Returns the name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

#[doc(hidden)]
impl SubscriptionFilter {
    /// Returns the group of the declared queue with this name.
    pub fn of_queue(name: &str) -> Result<Self, FilterError> {
        Ok(SubscriptionFilter {
            share: Some(ShareName(ShareName::OF_QUEUES.into())),
            filter: TopicFilter::parse(name)?,
        })
    }

    /// Returns the name of the queue, if this is the group of one.
    pub fn queue(&self) -> Option<&str> {
        self.share.as_ref().is_some_and(ShareName::is_of_queues).then(|| self.filter.as_str())
    }
}

impl SubscriptionFilter {
    /// Parses a filter and copies its parts. A text that begins with `$share/` is a shared subscription or an error;
    /// `$share` alone is an ordinary filter.
    pub fn parse(text: &str) -> Result<Self, FilterError> {
        let Some(shared) = text.strip_prefix(SHARED_SUBSCRIPTION_PREFIX) else {
            return Ok(SubscriptionFilter { share: None, filter: TopicFilter::parse(text)? });
        };
        if text.len() > TOPIC_OR_FILTER_BYTES_MAX {
            return Err(FilterError::TooLong);
        }
        let (name, filter) = shared.split_once('/').ok_or(FilterError::ShareIncomplete)?;
        let share = Some(ShareName::parse(name)?);
        if filter.is_empty() {
            return Err(FilterError::ShareIncomplete);
        }
        Ok(SubscriptionFilter { share, filter: TopicFilter::parse(filter)? })
    }
}

impl From<TopicFilter> for SubscriptionFilter {
    fn from(filter: TopicFilter) -> Self {
        SubscriptionFilter { share: None, filter }
    }
}

impl fmt::Display for ShareName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Display for SubscriptionFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.share {
            Some(name) => write!(f, "{SHARED_SUBSCRIPTION_PREFIX}{name}/{}", self.filter),
            None => self.filter.fmt(f),
        }
    }
}

impl TryFrom<String> for ShareName {
    type Error = FilterError;

    fn try_from(name: String) -> Result<Self, FilterError> {
        ShareName::parse(&name)
    }
}

impl TryFrom<String> for SubscriptionFilter {
    type Error = FilterError;

    fn try_from(text: String) -> Result<Self, FilterError> {
        SubscriptionFilter::parse(&text)
    }
}

impl Serialize for ShareName {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

impl Serialize for SubscriptionFilter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Returns whether a filter, as a client writes it, may have No Local. A shared subscription must not [MQTT-3.8.3-4], and
/// neither may a queue.
#[doc(hidden)]
pub fn allows_no_local(filter: &str) -> bool {
    !["$share/", "$jobs/", "$queue/"].iter().any(|prefix| filter.starts_with(prefix))
}
