//! Functions of times. All nodes give the same result, so the local zone is UTC.

use ::time::format_description::well_known::Rfc3339;
use ::time::{OffsetDateTime, UtcOffset};

use super::{FunctionResult, SqlFunctionCall};
use crate::{RuleFailure, Value};

/// The units, each with its nanoseconds and the digits of its fraction.
const TIMESTAMP_UNITS: [(&str, i128, &str); 4] = [
    ("second", 1_000_000_000, ""),
    ("millisecond", 1_000_000, ".%3N"),
    ("microsecond", 1000, ".%6N"),
    ("nanosecond", 1, ".%N"),
];

/// Returns a time in nanoseconds since 1970 as RFC 3339, if it is within the years up to 9999.
pub fn rfc3339(nanoseconds: i128) -> Option<String> {
    OffsetDateTime::from_unix_timestamp_nanos(nanoseconds).ok()?.format(&Rfc3339).ok()
}

/// Returns the nanoseconds since 1970 of a time in RFC 3339.
pub fn parse_rfc3339(text: &str) -> Option<i128> {
    OffsetDateTime::parse(text, &Rfc3339).ok().map(OffsetDateTime::unix_timestamp_nanos)
}

pub(super) fn now_timestamp(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok(Value::Int(i128::from(call.now_ns) / unit(call, 0)?.0))
}

pub(super) fn now_rfc3339(call: &SqlFunctionCall<'_>) -> FunctionResult {
    rfc3339_with_fraction(call.now_ns.into(), unit(call, 0)?.1)
}

pub(super) fn unix_ts_to_rfc3339(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (factor, fraction) = unit(call, 1)?;
    rfc3339_with_fraction(nanoseconds(call, 0, factor)?, fraction)
}

pub(super) fn rfc3339_to_unix_ts(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let time = OffsetDateTime::parse(&call.text(0)?, &Rfc3339);
    let time = time.map_err(|_| "it is no time such as 2026-01-31T12:00:00Z")?;
    Ok(Value::Int(time.unix_timestamp_nanos().div_euclid(unit(call, 1)?.0)))
}

pub(super) fn format_date(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let factor = unit(call, 0)?.0;
    let time = if call.has_argument(3) { nanoseconds(call, 3, factor)? } else { call.now_ns.into() };
    format(time, offset_argument(call, 1)?, &call.text(2)?)
}

pub(super) fn timezone_to_offset_seconds(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok(Value::Int(offset_argument(call, 0)?.whole_seconds().into()))
}

/// Returns the nanoseconds of a unit, and the pattern of its fraction.
pub(super) fn unit(call: &SqlFunctionCall<'_>, index: usize) -> Result<(i128, &'static str), RuleFailure> {
    let name = call.keyword_argument(index, &TIMESTAMP_UNITS.map(|(name, ..)| name))?;
    Ok(TIMESTAMP_UNITS.iter().find(|unit| unit.0 == name).map_or((1, ""), |unit| (unit.1, unit.2)))
}

fn nanoseconds(call: &SqlFunctionCall<'_>, index: usize, factor: i128) -> Result<i128, RuleFailure> {
    match call.value(index) {
        Value::Float(time) => Ok((time * factor as f64) as i128),
        _ => Ok(call.int(index)?.saturating_mul(factor)),
    }
}

pub(super) fn offset_argument(call: &SqlFunctionCall<'_>, index: usize) -> Result<UtcOffset, RuleFailure> {
    offset_of(call.value(index)).ok_or("the offset is not 'Z', such as '+01:00', or seconds".into())
}

pub(super) fn offset_of(value: &Value) -> Option<UtcOffset> {
    let seconds = match value {
        Value::Int(seconds) => i32::try_from(*seconds).ok()?,
        Value::Text(text) if ["Z", "z", "local"].contains(&text.as_str()) => 0,
        Value::Text(text) => {
            let (sign, digits) = text.split_at_checked(1)?;
            let digits = digits.replace(':', "");
            let part =
                |at: usize| digits.get(at..at + 2).map_or(Some(0), |it| it.parse::<u8>().ok().map(i32::from));
            let sign =
                [("+", 1), ("-", -1)].iter().find(|it| it.0 == sign && [2, 4, 6].contains(&digits.len()))?.1;
            sign * (part(0)? * 3600 + part(2)? * 60 + part(4)?)
        }
        _ => return None,
    };
    UtcOffset::from_whole_seconds(seconds).ok()
}

fn rfc3339_with_fraction(nanoseconds: i128, fraction: &str) -> FunctionResult {
    format(nanoseconds, UtcOffset::UTC, &format!("%Y-%m-%dT%H:%M:%S{fraction}%:z"))
}

fn format(nanoseconds: i128, offset: UtcOffset, pattern: &str) -> FunctionResult {
    let time = OffsetDateTime::from_unix_timestamp_nanos(nanoseconds)
        .ok()
        .and_then(|it| it.checked_to_offset(offset));
    let time = time.ok_or("the time is beyond the year 9999: check its unit")?;
    let (sign, seconds) = (if offset.is_negative() { '-' } else { '+' }, offset.whole_seconds().abs());
    let [hours, minutes, seconds] = [seconds / 3600, seconds / 60 % 60, seconds % 60];
    let codes = [
        ("Y", format!("{:04}", time.year())),
        ("m", format!("{:02}", u8::from(time.month()))),
        ("d", format!("{:02}", time.day())),
        ("H", format!("{:02}", time.hour())),
        ("M", format!("{:02}", time.minute())),
        ("S", format!("{:02}", time.second())),
        ("3N", format!("{:03}", time.millisecond())),
        ("6N", format!("{:06}", time.microsecond())),
        ("N", format!("{:09}", time.nanosecond())),
        ("z", format!("{sign}{hours:02}{minutes:02}")),
        (":z", format!("{sign}{hours:02}:{minutes:02}")),
        ("::z", format!("{sign}{hours:02}:{minutes:02}:{seconds:02}")),
    ];
    let parts = pattern.split('%').enumerate().flat_map(|(number, part)| {
        match codes.iter().find_map(|(code, text)| Some([text.as_str(), part.strip_prefix(code)?])) {
            _ if number == 0 => ["", part],
            found => found.unwrap_or(["%", part]),
        }
    });
    Value::of_parts(parts.map(str::as_bytes))
}
