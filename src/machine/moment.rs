//! Reads points in time as people type them, for flags, the HTTP API and the FROM of a replay. This module is pure.

use jiff::Timestamp;
use jiff::civil::{DateTime, Time};
use jiff::tz::TimeZone;

use crate::unit::duration;

const TIME_FORMATS_HINT: &str = "write an age such as 1h30m, today, yesterday, or a time such as 2027-01-31, 2027-01-31 08:00 or 2027-01-31T08:00:00Z";

/// Returns the microseconds since 1970 that a text stands for, at the time `now_us`. A time without a zone is in `zone`.
///
/// # Errors
/// The reason why the text is no time, or more than one.
pub fn parse_time_to_unix_us(text: &str, now_us: u64, zone: &TimeZone) -> Result<u64, &'static str> {
    if let Some(parse_age_us) = parse_age_us(text.trim()) {
        return Ok(now_us.saturating_sub(parse_age_us));
    }
    let text = text.trim().to_ascii_lowercase();
    // Seconds, milliseconds and microseconds since 1970 have these lengths from 2001 to 2286.
    if let (Ok(number), digits @ (10 | 13 | 16)) = (text.parse::<u64>(), text.len()) {
        return Ok(number * 10_u64.pow(16 - digits as u32));
    }
    let today =
        zone.to_datetime(Timestamp::from_microsecond(now_us as i64).map_err(|_| TIME_FORMATS_HINT)?).date();
    let local = |time: DateTime| {
        if zone.is_unknown() {
            return Err(
                "this machine lacks the time zone that TZ names: install or mount /usr/share/zoneinfo, or write the time in UTC with Z",
            );
        }
        let candidates = zone.to_ambiguous_timestamp(time);
        // In some zones, a day does not begin at midnight when the clocks change.
        let exact =
            if time.time() == Time::midnight() { candidates.compatible() } else { candidates.unambiguous() };
        exact.map_err(|_| "this local time is skipped or occurs twice, because the clocks change: add its offset, or write it in UTC with Z")
    };
    let yesterday = today.yesterday().map_err(|_| TIME_FORMATS_HINT)?;
    let text = text.replace("today", &today.to_string()).replace("yesterday", &yesterday.to_string());
    let at = match &*text {
        "now" => return Ok(now_us),
        _ if let Ok(at) = text.replace(" utc", "z").replace(" +", "+").replace(" -", "-").parse() => at,
        _ if let Ok(time) = text.parse() => local(time)?,
        _ if let Ok(time) = text.parse()
            && text.contains(':')
            && !text.contains(['+', '-']) =>
        {
            local(today.to_datetime(time))?
        }
        _ if text.matches(['/', '.', '-']).count() == 2
            && matches!(text.find(['/', '.', '-']), Some(1 | 2)) =>
        {
            return Err(
                "this date is ambiguous, because the day or the month may come first: write YYYY-MM-DD",
            );
        }
        _ => return Err(TIME_FORMATS_HINT),
    };
    Ok(at.as_microsecond().max(0) as u64)
}

/// Reads an age, such as `1h`, `-1h` or `2 days ago`. Returns microseconds.
pub fn parse_age_us(text: &str) -> Option<u64> {
    duration(text.strip_prefix('-').or(text.strip_suffix(" ago")).unwrap_or(text))?
        .as_micros()
        .try_into()
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<String, &'static str> {
        let (now, zone) = (
            "2027-01-02T12:00Z".parse::<Timestamp>().unwrap(),
            TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap(),
        );
        parse_time_to_unix_us(text, now.as_microsecond() as u64, &zone)
            .map(|us| Timestamp::from_microsecond(us as i64).unwrap().to_string())
    }

    #[test]
    fn times_are_read_as_people_type_them() {
        for (utc, texts) in [
            (
                "2026-12-31T23:00:00Z",
                &["2027-01-01", "Yesterday", "1798758000", "1798758000000", "1798758000000000"][..],
            ),
            (
                "2027-01-01T09:10:35Z",
                &[
                    "2027-01-01 10:10:35",
                    "yesterday 10:10:35",
                    "2027-01-01T09:10:35.000000Z",
                    "2027-01-01 09:10:35 UTC",
                    "2027-01-01 11:10:35 +0200",
                ],
            ),
            ("2027-01-02T10:30:00Z", &["1h30m", "-90m", "90 min ago", "11:30", "11:30:00"]),
            ("2027-01-01T23:00:00Z", &["today"]),
            ("2026-12-26T12:00:00Z", &["1w"]),
        ] {
            texts.iter().for_each(|text| assert_eq!(read(text).as_deref(), Ok(utc), "{text}"));
        }
    }

    #[test]
    fn a_refusal_names_its_reason() {
        for (text, reason) in [
            ("01/02/2027", "ambiguous"),
            ("1.2.27", "ambiguous"),
            ("2027-10-31 02:30", "twice"),
            ("3600", "such as"),
            ("1M", "such as"),
            ("2027-02-30", "such as"),
        ] {
            assert!(read(text).is_err_and(|it| it.contains(reason)), "{text}");
        }
    }
}
