//! Numbers with units: `500ms`, `2h`, `1MiB`.

use std::fmt;
use std::time::Duration;

use bytesize::ParseOptions;
use jiff::{Span, SpanRelativeTo};
use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};

/// The highest value of a limit. It stands for no limit but the budgets.
pub const UNLIMITED: usize = if usize::BITS > 40 { (1u64 << 40) as usize } else { usize::MAX / 4 };

/// The unit of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A count, without a unit.
    Count,
    /// Bytes, with or without a unit.
    Bytes,
    /// Milliseconds, always with a unit.
    Millis,
}

impl Unit {
    /// Returns the names of the units with their factors, largest first.
    fn suffixes_with_factors(self) -> &'static [(&'static str, u64)] {
        match self {
            Unit::Count => &[("", 1)],
            Unit::Bytes => &[("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10), ("", 1)],
            Unit::Millis => &[("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1)],
        }
    }

    /// Returns a description of the format.
    pub fn expected_format_hint(self) -> &'static str {
        match self {
            Unit::Count => "a whole number, such as 1000",
            Unit::Bytes => "a size, such as 65536, 64KiB, 1.5GiB or 10GB",
            Unit::Millis => "a duration, such as 500ms, 10s, 5m, 1h30m or 7d",
        }
    }

    /// Parses a number with its unit, as people type it and as we print it: `1,000`, `1.5GiB`, `10 GB`, `1h30m` or `2 days`.
    pub fn parse(self, text: &str) -> Option<u64> {
        match (self, text.trim()) {
            (Unit::Millis, text) => parse_millis(text),
            (_, text) if text.eq_ignore_ascii_case("unlimited") => Some(UNLIMITED as u64),
            (Unit::Count, text) => parse_count(text),
            (Unit::Bytes, text) => parse_count(text).or_else(|| parse_bytes(text)),
        }
    }

    /// Returns the shortest text that [`Unit::parse`] reads as `value`.
    pub fn show(self, value: u64) -> String {
        if value == UNLIMITED as u64 && !matches!(self, Unit::Millis) {
            return "unlimited".to_owned();
        }
        let scale = self.suffixes_with_factors();
        let exact = scale.iter().find(|(_, factor)| value >= *factor && value.is_multiple_of(*factor));
        let (name, factor) = exact.unwrap_or(&scale[scale.len() - 1]);
        format!("{}{name}", value / factor)
    }
}

/// Reads a whole number, which may have a comma before each group of three digits.
fn parse_count(text: &str) -> Option<u64> {
    let is_grouped = text.starts_with(|it: char| it.is_ascii_digit())
        && text.split(',').skip(1).all(|group| group.len() == 3);
    text.replace(',', "").parse().ok().filter(|_| is_grouped)
}

/// Reads a size. `1M` is refused, because programs disagree on whether that is a power of two.
fn parse_bytes(text: &str) -> Option<u64> {
    let (number, unit) = split_number(text);
    let unit = if matches!(&*unit.to_ascii_lowercase(), "byte" | "bytes") { "B" } else { unit };
    // The library's own product saturates, and a size that is too large must be refused.
    times(number, ParseOptions::default().reject_short_units().parse_unit(unit).ok()? * 1)
}

/// Reads a duration. `1M` may be a month, `1,500s` a fraction and `10:30:00` a time of day, so these are refused.
fn parse_millis(text: &str) -> Option<u64> {
    let is_ambiguous = text.contains([':', ',']) || text.ends_with('M') && !text.starts_with('P');
    let span = |text: &str| {
        let span: Span = text.to_ascii_lowercase().parse().ok()?;
        let exact = span.to_duration(SpanRelativeTo::days_are_24_hours()).ok()?;
        u64::try_from(exact.as_millis()).ok().filter(|ms| *ms > 0 || exact.is_zero())
    };
    // The library has no fractions of days, and fewer days than a limit may have.
    let (number, unit) = split_number(text);
    span(text)
        .or_else(|| {
            times(number, span(&format!("1{unit}")).filter(|_| unit.chars().all(char::is_alphabetic))?)
        })
        .filter(|_| !is_ambiguous)
}

fn split_number(text: &str) -> (&str, &str) {
    let (number, unit) =
        text.split_at(text.find(|it: char| !it.is_ascii_digit() && it != '.').unwrap_or(text.len()));
    (number, unit.trim_start())
}

/// Multiplies a decimal number, and rounds down.
fn times(number: &str, factor: u64) -> Option<u64> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let product = format!("{whole}{fraction}").parse::<u128>().ok()?.checked_mul(factor.into())?;
    (product / 10_u128.checked_pow(fraction.len() as u32)?).try_into().ok()
}

/// Parses a duration in the format of settings.
pub fn duration(text: &str) -> Option<Duration> {
    Unit::Millis.parse(text).map(Duration::from_millis)
}

/// A size in a table: `65536` or `"64KiB"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ByteSize(pub usize);

/// A duration in a table: `"7d"`. A number without a unit is refused, as in settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConfigDuration(pub Duration);

impl ConfigDuration {
    /// Returns the duration that a table has in `key`, or as a number in `key` with the suffix `_secs`.
    pub fn span_or_secs_key(
        key: &str,
        span: Option<ConfigDuration>,
        secs: Option<u64>,
    ) -> Result<Option<Duration>, String> {
        match (span, secs) {
            (Some(_), Some(_)) => Err(format!("{key} and {key}_secs are the same limit: remove one")),
            _ => Ok(span.map(|span| span.0).or(secs.map(Duration::from_secs))),
        }
    }
}

impl<'de> Deserialize<'de> for ByteSize {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<ByteSize, D::Error> {
        let bytes = deserializer.deserialize_any(Unit::Bytes)?;
        usize::try_from(bytes)
            .map(ByteSize)
            .map_err(|_| Error::custom("the size is too large for this machine"))
    }
}

impl<'de> Deserialize<'de> for ConfigDuration {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<ConfigDuration, D::Error> {
        deserializer.deserialize_any(Unit::Millis).map(Duration::from_millis).map(ConfigDuration)
    }
}

impl Visitor<'_> for Unit {
    type Value = u64;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.expected_format_hint())
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<u64, E> {
        self.parse(text).ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<u64, E> {
        self.parse(&number.to_string()).ok_or_else(|| E::invalid_value(Unexpected::Unsigned(number), &self))
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<u64, E> {
        self.parse(&number.to_string()).ok_or_else(|| E::invalid_value(Unexpected::Signed(number), &self))
    }
}

/// Returns a number of seconds for people, rounded down to a suitable unit.
pub fn format_span(seconds: f64) -> String {
    match seconds as u64 {
        seconds @ 0..120 => format!("{seconds} s"),
        seconds @ 120..7200 => format!("{} min", seconds / 60),
        seconds @ 7200..172_800 => format!("{} h", seconds / 3600),
        seconds => format!("{} days", seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    use super::Unit::{Bytes, Count, Millis};

    #[test]
    fn units_scale_numbers() {
        for (unit, text, value) in [
            (Count, "0", 0),
            (Count, "1000000", 1_000_000),
            (Count, "unlimited", super::UNLIMITED as u64),
            (Bytes, "0", 0),
            (Bytes, "1000", 1000),
            (Bytes, "64KiB", 64 << 10),
            (Bytes, "3GiB", 3 << 30),
            (Millis, "0ms", 0),
            (Millis, "500ms", 500),
            (Millis, "90s", 90_000),
            (Millis, "2h", 7_200_000),
            (Millis, "7d", 604_800_000),
        ] {
            assert_eq!(unit.parse(text), Some(value), "{text}");
            assert_eq!(unit.show(value), text);
        }
        for (unit, typed, plain) in [
            (Count, "10,000", "10000"),
            (Bytes, "1 mib", "1MiB"),
            (Bytes, "5 Bytes", "5"),
            (Bytes, "2Ki", "2048"),
            (Bytes, "10GB", "10000000000"),
            (Bytes, "1.5GiB", "1536MiB"),
            (Bytes, "1.2 kB", "1200"),
            (Millis, "1h30m", "90m"),
            (Millis, "1w", "7d"),
            (Millis, "1.5 days", "36h"),
            (Millis, "1.2 s", "1200ms"),
            (Millis, "5 Min", "5m"),
        ] {
            assert_eq!(
                unit.parse(typed).map(|it| unit.show(it)),
                Some(unit.show(unit.parse(plain).unwrap())),
                "{typed}"
            );
        }
        assert_eq!(Millis.show(60_000), "1m");
    }

    #[test]
    fn what_could_be_misread_is_refused() {
        for (unit, text) in [
            (Count, ""),
            (Count, "-1"),
            (Count, "1k"),
            (Count, "1.5"),
            (Count, "18446744073709551616"),
            (Bytes, "1M"),
            (Bytes, "1,5GB"),
            (Count, "1,5"),
            (Bytes, "MiB"),
            (Bytes, "99999999999GiB"),
            (Millis, "5"),
            (Millis, "1M"),
            (Millis, "1 month"),
            (Millis, "-1h"),
            (Millis, "1,500s"),
            (Millis, "1us"),
        ] {
            assert_eq!(unit.parse(text), None, "{text}");
        }
    }
}
