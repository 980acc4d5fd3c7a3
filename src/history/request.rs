//! The subscriptions that read a history.

use serde::{Deserialize, Serialize};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::topic::TopicFilter;
use crate::unit::duration;

/// The beginning of a subscription to a history.
const HISTORY: &str = "$history/";
/// The beginning of such a subscription in the form of EMQX.
const STREAM: &str = "$stream/";

/// A subscription `$history/NAME/FROM/FILTER`, `$stream/NAME` or `$stream/NAME/FILTER`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request<'a> {
    /// The name of the history.
    pub history: &'a str,
    /// The first record that is wanted.
    pub start: Start,
    /// The topics that are wanted, without the client's mountpoint; `None` for all.
    pub filter: Option<&'a str>,
}

/// The first record that a reader wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Start {
    /// The first with at least this stamp.
    At(u64),
    /// The first that is at most this many microseconds older than the subscription.
    Ago(u64),
    /// The newest of each topic.
    Last,
}

/// Returns whether a topic or a filter is in the space of these subscriptions.
#[inline]
pub fn is_reserved(text: &str) -> bool {
    text.starts_with('$') && (text.starts_with(HISTORY) || text.starts_with(STREAM))
}

impl<'a> Request<'a> {
    /// The user property of a SUBSCRIBE with the start of a stream.
    pub const OFFSET: &'static str = "stream-offset";

    /// Reads a [reserved](is_reserved) subscription, with the value of its [`Request::OFFSET`].
    ///
    /// # Errors
    /// The reason for the client why it is not valid.
    pub fn parse(text: &'a str, offset: Option<&str>) -> Result<Request<'a>, &'static str> {
        if let Some(rest) = text.strip_prefix(STREAM) {
            let (history, filter) = rest.split_once('/').map_or((rest, None), |(name, it)| (name, Some(it)));
            let start =
                offset.map_or(Some(Start::At(0)), |it| Start::end(it).or(it.parse().ok().map(Start::At)));
            let start = start.ok_or("stream-offset is earliest, latest, or microseconds since 1970")?;
            return Ok(Request { history, start, filter });
        }
        let mut levels = text.strip_prefix(HISTORY).unwrap_or_default().splitn(3, '/');
        let (Some(history), Some(from), Some(filter)) = (levels.next(), levels.next(), levels.next()) else {
            return Err("write $history/NAME/FROM/FILTER, such as $history/farm/-1h/farm/#");
        };
        let start = Start::parse(from).ok_or(
            "FROM in $history/NAME/FROM/FILTER is earliest, latest, last, an age such as -1h, or a time such as 2027-01-31T08:00:00Z",
        )?;
        Ok(Request { history, start, filter: Some(filter) })
    }

    /// Returns the whole filter for a client with this mountpoint, unless that is not valid.
    pub fn whole_filter(&self, mountpoint: &str) -> Option<TopicFilter> {
        let filter = self.filter.unwrap_or("#");
        TopicFilter::parse(&format!("{mountpoint}{filter}")).ok().filter(|_| !filter.is_empty())
    }
}

impl Start {
    /// Returns the stamp above which records are wanted, for a subscription at `now`.
    pub fn floor(self, now: u64) -> u64 {
        match self {
            Start::At(stamp) => stamp.saturating_sub(1),
            Start::Ago(age) => now.saturating_sub(age),
            Start::Last => now,
        }
    }

    fn end(word: &str) -> Option<Start> {
        let ends = [("earliest", Start::At(0)), ("latest", Start::Ago(0))];
        ends.into_iter().find(|(name, _)| name.eq_ignore_ascii_case(word)).map(|(_, start)| start)
    }

    fn parse(text: &str) -> Option<Start> {
        // An age without a unit would be taken for milliseconds.
        if let Some(age) = text.strip_prefix('-').filter(|age| age.ends_with(char::is_alphabetic)) {
            return Some(Start::Ago(u64::try_from(duration(age)?.as_micros()).ok()?));
        }
        let at = || {
            let micros = OffsetDateTime::parse(text, &Rfc3339).ok()?.unix_timestamp_nanos() / 1000;
            u64::try_from(micros.max(0)).ok().map(Start::At)
        };
        Start::end(text).or(text.eq_ignore_ascii_case("last").then_some(Start::Last)).or_else(at)
    }
}
