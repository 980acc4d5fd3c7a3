use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize, Serializer};

use super::{TOPIC_OR_FILTER_BYTES_MAX, Topic};

/// A valid topic filter (4.7). A `$share/` prefix has no special meaning here; [`SubscriptionFilter`] interprets it.
/// Clones share the text.
///
/// [`SubscriptionFilter`]: super::SubscriptionFilter
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct TopicFilter(Arc<str>);

/// One level of a filter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level<'a> {
    /// Matches an equal level. It may be empty.
    Literal(&'a str),
    /// `+`: matches any single level.
    SingleLevel,
    /// `#`: matches the parent and any number of levels below. It is always the last level.
    MultiLevel,
}

/// The reason why a text is not a valid topic filter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FilterError {
    /// It has no characters [MQTT-4.7.3-1].
    #[error("a topic filter has at least one character")]
    Empty,
    /// It has more than 65,535 bytes [MQTT-4.7.3-3].
    #[error("a topic filter has at most 65535 bytes")]
    TooLong,
    /// It contains U+0000 [MQTT-4.7.3-2].
    #[error("a topic filter does not contain U+0000")]
    Null,
    /// `+` or `#` shares its level with other characters [MQTT-4.7.1-1, MQTT-4.7.1-2].
    #[error("a wildcard fills its level of the topic filter")]
    WildcardInLevel,
    /// `#` is not the last level [MQTT-4.7.1-1].
    #[error("# is the last level of a topic filter")]
    MultiLevelNotLast,
    /// The text after `$share/` is not a share name and a filter [MQTT-4.8.2-1, MQTT-4.8.2-2].
    #[error("a shared subscription is $share/NAME/FILTER")]
    ShareIncomplete,
    /// The share name is empty, or contains `/`, `+`, `#` or U+0000 [MQTT-4.8.2-1, MQTT-4.8.2-2].
    #[error("a share name has at least one character, and none of / + # or U+0000")]
    ShareName,
}

impl TopicFilter {
    /// Parses a filter and copies the text.
    pub fn parse(filter: &str) -> Result<Self, FilterError> {
        check(filter)?;
        Ok(TopicFilter(filter.into()))
    }

    /// Returns the filter `#`.
    pub fn everything() -> Self {
        TopicFilter("#".into())
    }

    /// Returns the filter as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the levels, first to last.
    pub fn levels(&self) -> Levels<'_> {
        Levels(Some(&self.0))
    }

    /// Returns whether any level is a wildcard.
    pub fn has_wildcards(&self) -> bool {
        self.0.contains(['+', '#'])
    }

    /// Returns the levels before the first wildcard, or all levels if there is none.
    pub fn literal_prefix(&self) -> impl Iterator<Item = &str> {
        self.levels().map_while(|level| match level {
            Level::Literal(text) => Some(text),
            Level::SingleLevel | Level::MultiLevel => None,
        })
    }

    /// Returns whether this filter matches every topic that `other` matches.
    pub fn covers(&self, other: &TopicFilter) -> bool {
        if other.0.starts_with('$') && self.0.starts_with(['+', '#']) {
            return false; // [MQTT-4.7.2-1]
        }
        if &*self.0 == "+/#" && &*other.0 == "#" {
            return true; // A topic has a first level.
        }
        let mut others = other.levels();
        for level in self.levels() {
            match (level, others.next()) {
                (Level::MultiLevel, _) => return true,
                (Level::SingleLevel, Some(Level::SingleLevel | Level::Literal(_))) => {}
                (Level::Literal(text), Some(Level::Literal(other))) if text == other => {}
                _ => return false,
            }
        }
        others.next().is_none()
    }

    /// Returns whether there can be a topic that both filters match.
    pub fn overlaps(&self, other: &TopicFilter) -> bool {
        let beyond = |one: &TopicFilter, other: &TopicFilter| {
            one.0.starts_with('$') && other.0.starts_with(['+', '#']) // [MQTT-4.7.2-1]
        };
        if beyond(self, other) || beyond(other, self) {
            return false;
        }
        let (mut own, mut others) = (self.levels(), other.levels());
        loop {
            match (own.next(), others.next()) {
                (Some(Level::MultiLevel), _) | (_, Some(Level::MultiLevel)) | (None, None) => return true,
                (Some(Level::SingleLevel), Some(_)) | (Some(_), Some(Level::SingleLevel)) => {}
                (Some(Level::Literal(text)), Some(Level::Literal(other))) if text == other => {}
                _ => return false,
            }
        }
    }

    /// Returns the filter of the topics that both filters match, if there are any.
    #[doc(hidden)]
    pub fn intersection(&self, other: &TopicFilter) -> Option<TopicFilter> {
        self.overlaps(other).then_some(())?;
        let (mut own, mut others, mut levels) = (self.0.split('/'), other.0.split('/'), Vec::new());
        while let Some(pair) = own.next().zip(others.next()) {
            match pair {
                ("#", level) => levels.extend([level].into_iter().chain(&mut others)),
                (level, "#") => levels.extend([level].into_iter().chain(&mut own)),
                ("+", level) | (level, _) => levels.push(level),
            }
        }
        TopicFilter::parse(&levels.join("/")).ok()
    }

    /// Returns whether the filter matches `topic`.
    pub fn matches(&self, topic: Topic<'_>) -> bool {
        if topic.is_system() && self.0.starts_with(['+', '#']) {
            return false; // [MQTT-4.7.2-1]
        }
        let mut names = topic.levels();
        for level in self.levels() {
            match (level, names.next()) {
                (Level::MultiLevel, _) => return true,
                (Level::SingleLevel, Some(_)) => {}
                (Level::Literal(text), Some(name)) if text == name => {}
                _ => return false,
            }
        }
        names.next().is_none()
    }
}

/// The levels of a filter; see [`TopicFilter::levels`].
#[derive(Clone, Debug)]
pub struct Levels<'a>(Option<&'a str>);

impl<'a> Iterator for Levels<'a> {
    type Item = Level<'a>;

    #[inline]
    fn next(&mut self) -> Option<Level<'a>> {
        let rest = self.0?;
        // Levels are short, so a plain loop over bytes is faster than `split`.
        let end = rest.bytes().position(|byte| byte == b'/').unwrap_or(rest.len());
        self.0 = rest.get(end + 1..);
        Some(match &rest[..end] {
            "+" => Level::SingleLevel,
            "#" => Level::MultiLevel,
            text => Level::Literal(text),
        })
    }
}

fn check(filter: &str) -> Result<(), FilterError> {
    if filter.is_empty() {
        return Err(FilterError::Empty);
    }
    if filter.len() > TOPIC_OR_FILTER_BYTES_MAX {
        return Err(FilterError::TooLong);
    }
    if filter.contains('\0') {
        return Err(FilterError::Null);
    }
    let bytes = filter.as_bytes();
    for (at, &wildcard) in bytes.iter().enumerate().filter(|(_, byte)| matches!(byte, b'+' | b'#')) {
        let (before, after) = (bytes[..at].last(), bytes.get(at + 1));
        if [before, after].into_iter().flatten().any(|neighbour| *neighbour != b'/') {
            return Err(FilterError::WildcardInLevel);
        }
        if wildcard == b'#' && after.is_some() {
            return Err(FilterError::MultiLevelNotLast);
        }
    }
    Ok(())
}

impl fmt::Display for TopicFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Debug for TopicFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TopicFilter({:?})", &*self.0)
    }
}

impl TryFrom<String> for TopicFilter {
    type Error = FilterError;

    fn try_from(filter: String) -> Result<Self, FilterError> {
        check(&filter)?;
        Ok(TopicFilter(filter.into()))
    }
}

impl Serialize for TopicFilter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}
