//! Times in arguments and in tables.

use jiff::Timestamp;
use rumormq_machine::clock;

/// Reads an age or a time. Returns milliseconds since 1970.
pub(super) fn moment(text: &str) -> Result<u64, &'static str> {
    rumormq_machine::moment::parse_time_to_unix_us(text, clock::cluster_us(), &clock::time_zone())
        .map(|us| us / 1000)
}

/// Returns milliseconds since 1970 as a time of RFC 3339, in UTC.
pub(super) fn format_utc_from_millis(ms: u64) -> String {
    i64::try_from(ms)
        .ok()
        .and_then(|it| Timestamp::from_millisecond(it).ok())
        .map_or_else(|| ms.to_string(), |it| it.to_string())
}

/// Returns microseconds since 1970 as such a time. It always has six digits after the point, so times sort as texts.
pub(super) fn format_utc_from_micros(us: u64) -> String {
    format!("{}.{:06}Z", format_utc_from_millis(us / 1_000_000 * 1000).trim_end_matches('Z'), us % 1_000_000)
}
