//! Numbers with units: `500ms`, `2h`, `1MiB`.

use std::fmt;
use std::time::Duration;

use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};

/// The highest value of a limit. It stands for no limit but the budgets.
pub const UNLIMITED: usize = if usize::BITS > 40 { (1u64 << 40) as usize } else { usize::MAX / 4 };

/// The unit of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    /// A count, without a unit.
    Count,
    /// Bytes, with or without a unit.
    Bytes,
    /// Milliseconds, always with a unit.
    Millis,
}

impl Unit {
    /// Returns the names of the units with their factors, largest first.
    fn scale(self) -> &'static [(&'static str, u64)] {
        match self {
            Unit::Count => &[("", 1)],
            Unit::Bytes => &[("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10), ("", 1)],
            Unit::Millis => &[("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1)],
        }
    }

    /// Returns a description of the format.
    pub(crate) fn hint(self) -> &'static str {
        match self {
            Unit::Count => "a whole number, such as 1000",
            Unit::Bytes => "a size, such as 65536, 64KiB or 1MiB",
            Unit::Millis => "a duration, such as 500ms, 10s, 5m, 2h or 7d",
        }
    }

    /// Parses a whole number and one unit.
    pub(crate) fn parse(self, text: &str) -> Option<u64> {
        if text == "unlimited" && !matches!(self, Unit::Millis) {
            return Some(UNLIMITED as u64);
        }
        let digits = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
        let (number, unit) = text.split_at(digits);
        let (_, factor) = self.scale().iter().find(|(name, _)| *name == unit.trim_start())?;
        number.parse::<u64>().ok()?.checked_mul(*factor)
    }

    /// Returns the shortest text that [`Unit::parse`] reads as `value`.
    pub(crate) fn show(self, value: u64) -> String {
        if value == UNLIMITED as u64 && !matches!(self, Unit::Millis) {
            return "unlimited".to_owned();
        }
        let scale = self.scale();
        let exact = scale.iter().find(|(_, factor)| value >= *factor && value.is_multiple_of(*factor));
        let (name, factor) = exact.unwrap_or(&scale[scale.len() - 1]);
        format!("{}{name}", value / factor)
    }
}

/// Parses a duration in the format of settings.
pub(crate) fn duration(text: &str) -> Option<Duration> {
    Unit::Millis.parse(text).map(Duration::from_millis)
}

/// A size in a table: `65536` or `"64KiB"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ByteSize(pub usize);

/// A duration in a table: `"7d"`. A number without a unit is refused, as in settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TimeSpan(pub Duration);

impl TimeSpan {
    /// Returns the duration that a table has in `key`, or as a number in `key` with the suffix `_secs`.
    pub(crate) fn or_secs(
        key: &str,
        span: Option<TimeSpan>,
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

impl<'de> Deserialize<'de> for TimeSpan {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<TimeSpan, D::Error> {
        deserializer.deserialize_any(Unit::Millis).map(Duration::from_millis).map(TimeSpan)
    }
}

impl Visitor<'_> for Unit {
    type Value = u64;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.hint())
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
        assert_eq!(Bytes.parse("1 MiB"), Some(1 << 20));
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
            (Bytes, "1MB"),
            (Bytes, "1mib"),
            (Bytes, "MiB"),
            (Bytes, "99999999999GiB"),
            (Millis, "5"),
            (Millis, "5 sec"),
            (Millis, "1h30m"),
        ] {
            assert_eq!(unit.parse(text), None, "{text}");
        }
    }
}
