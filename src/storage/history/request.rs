//! The subscriptions that read a history.

use jiff::tz::TimeZone;
use rumormq_machine::moment;
use rumormq_mqtt::topic::TopicFilter;
use serde::{Deserialize, Serialize};

/// A subscription `$replay/NAME/FROM/FILTER`, `$history/NAME/FROM/FILTER`, `$stream/NAME` or `$stream/NAME/FILTER`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplayRequest<'a> {
    /// The name of the history.
    pub history: &'a str,
    /// The FROM; `None` for `$stream`, which has its start in a user property.
    pub from: Option<&'a str>,
    /// The topics that are wanted, without the client's mountpoint; `None` for all.
    pub filter: Option<&'a str>,
    /// The text that the client gets in front of each topic: `$replay/NAME/FROM/`, or nothing.
    pub prefix: &'a str,
}

/// The first record that a reader wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplayStart {
    /// The first with at least this stamp.
    At(u64),
    /// The first that is at most this many microseconds older than the subscription.
    Ago(u64),
    /// The newest of each topic.
    Last,
}

/// Returns the NAME in a topic or filter below `$replay/`, `$history/` or `$stream/`. There may be no such history.
#[inline]
pub fn history_named_in(text: &str) -> Option<&str> {
    let mut levels = text.strip_prefix('$')?.split('/');
    levels.next().filter(|first| ["replay", "history", "stream"].contains(first)).and(levels.next())
}

/// Returns the topic on which the readers of a history are told of gaps.
pub fn gap_topic(history: &str) -> String {
    format!("$history/{history}/gap")
}

impl<'a> ReplayRequest<'a> {
    /// The user property of a SUBSCRIBE with the start of a stream.
    pub const OFFSET: &'static str = "stream-offset";

    /// Reads a subscription. Returns `None` if it has none of the forms.
    pub fn parse(text: &'a str) -> Option<ReplayRequest<'a>> {
        let (history, rest) = (history_named_in(text)?, text.splitn(3, '/').nth(2));
        if text.starts_with("$stream/") {
            return Some(ReplayRequest { history, from: None, filter: rest, prefix: "" });
        }
        let (from, filter) = rest?.split_once('/')?;
        let prefix = text.strip_suffix(filter).filter(|_| text.starts_with("$replay/")).unwrap_or_default();
        Some(ReplayRequest { history, from: Some(from), filter: Some(filter), prefix })
    }

    /// Returns the first record that is wanted, by the FROM or by the value of [`ReplayRequest::OFFSET`].
    ///
    /// # Errors
    /// The reason for the client why that is not valid.
    pub fn start(&self, offset: Option<&str>, now: u64, zone: &TimeZone) -> Result<ReplayStart, String> {
        let text = self.from.or(offset).unwrap_or("earliest");
        match &*text.to_ascii_lowercase() {
            "earliest" => Ok(ReplayStart::At(0)),
            "latest" | "now" => Ok(ReplayStart::Ago(0)),
            "last" => Ok(ReplayStart::Last),
            _ if let (None, Ok(stamp)) = (self.from, text.parse()) => Ok(ReplayStart::At(stamp)),
            _ if let Some(age) = moment::parse_age_us(text) => Ok(ReplayStart::Ago(age)),
            _ => moment::parse_time_to_unix_us(text, now, zone).map(ReplayStart::At).map_err(|why| {
                format!(
                    "{} is not earliest, latest, last or a time: {why}",
                    self.from.map_or(ReplayRequest::OFFSET, |_| "FROM")
                )
            }),
        }
    }

    /// Returns the whole filter for a client with this mountpoint, unless that is not valid.
    pub fn whole_filter(&self, mountpoint: &str) -> Option<TopicFilter> {
        let filter = self.filter.unwrap_or("#");
        TopicFilter::parse(&format!("{mountpoint}{filter}")).ok().filter(|_| !filter.is_empty())
    }
}

impl ReplayStart {
    /// Returns the stamp above which records are wanted, for a subscription at `now`.
    pub fn start_after_stamp(self, now: u64) -> u64 {
        match self {
            ReplayStart::At(stamp) => stamp.saturating_sub(1),
            ReplayStart::Ago(age) => now.saturating_sub(age),
            ReplayStart::Last => now,
        }
    }
}
