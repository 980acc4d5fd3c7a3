//! Times in arguments and in tables.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::machine::clock;
use crate::unit::duration;

/// Reads an age or a time of RFC 3339. Returns milliseconds since 1970.
pub(super) fn moment(text: &str) -> Result<u64, String> {
    let of_age = duration(text).map(|age| clock::cluster_ms().saturating_sub(age.as_millis() as u64));
    let of_time =
        || u64::try_from(OffsetDateTime::parse(text, &Rfc3339).ok()?.unix_timestamp_nanos() / 1_000_000).ok();
    of_age
        .or_else(of_time)
        .ok_or_else(|| "write an age such as 2h, or a time such as 2027-01-31T08:00:00Z".to_owned())
}

/// Returns milliseconds since 1970 as a time of RFC 3339, in UTC.
pub(super) fn utc(ms: u64) -> String {
    let time = OffsetDateTime::from_unix_timestamp_nanos(i128::from(ms) * 1_000_000).ok();
    time.and_then(|time| time.format(&Rfc3339).ok()).unwrap_or_else(|| ms.to_string())
}

/// Returns microseconds since 1970 as such a time. It always has six digits after the point, so times sort as texts.
pub(super) fn utc_exactly(us: u64) -> String {
    format!("{}.{:06}Z", utc(us / 1_000_000 * 1000).trim_end_matches('Z'), us % 1_000_000)
}
