//! The filters of rules that are compared one by one.

use std::borrow::Cow;

use rumormq_mqtt::topic::{Topic, TopicFilter};

/// The topics that a rule is about.
#[derive(Clone, Debug, PartialEq)]
pub struct AccessRuleFilter {
    /// The filter.
    pub filter: TopicFilter,
    /// Whether a wildcard at the beginning also matches topics that begin with `$`, as in the rules of EMQX.
    pub includes_system: bool,
}

impl AccessRuleFilter {
    /// Returns whether the rule is about this topic.
    pub fn matches(&self, topic: Topic<'_>) -> bool {
        match self.without_dollar(topic.as_str()) {
            Some(text) => Topic::new(&text).is_ok_and(|topic| self.filter.matches(topic)),
            None => self.filter.matches(topic),
        }
    }

    /// Returns whether the rule is about every topic that `other` matches.
    pub fn covers(&self, other: &TopicFilter) -> bool {
        self.filter.covers(&self.comparable(other))
    }

    /// Returns whether the rule is about any topic that `other` matches.
    pub fn overlaps(&self, other: &TopicFilter) -> bool {
        self.filter.overlaps(&self.comparable(other))
    }

    fn comparable<'a>(&self, other: &'a TopicFilter) -> Cow<'a, TopicFilter> {
        let changed = self.without_dollar(other.as_str()).and_then(|text| TopicFilter::parse(&text).ok());
        changed.map_or(Cow::Borrowed(other), Cow::Owned)
    }

    /// Replaces the first character of a topic or filter, if that is a `$` which the rule's wildcard is to match.
    fn without_dollar(&self, text: &str) -> Option<String> {
        let applies = self.includes_system && self.filter.as_str().starts_with(['+', '#']);
        text.strip_prefix('$').filter(|_| applies).map(|rest| format!("_{rest}"))
    }
}

/// Returns the filter that a denial has to cover to beat a later `eq` rule for `filter`. EMQX compares a subscription
/// with a rule as if it were a topic, so a `+` of the rule matches its `#`.
pub(super) fn emqx_filter_as_topic(filter: &TopicFilter) -> TopicFilter {
    TopicFilter::parse(&filter.as_str().replace('#', "+")).unwrap_or_else(|_| filter.clone())
}
