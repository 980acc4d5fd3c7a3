//! The times in rows. All targets read them alike.

use rumormq_rules::{ObjectFields, RuleFailure, Value, parse_rfc3339, rfc3339};

/// The forms of a time, for errors.
pub(super) const EXPECTED_TIME_FORMATS_HINT: &str = "a time in RFC 3339, or a number";

/// Returns the nanoseconds since 1970 of a time in RFC 3339, or of a number, which may be in a text. A number's size
/// tells seconds from milli-, micro- and nanoseconds, for the times from 1973 to 5138.
pub(super) fn time_value_to_unix_ns(time: &Value) -> Option<i128> {
    let number = match time {
        Value::Text(text) if let Some(time) = parse_rfc3339(text) => return Some(time),
        _ => time.to_number()?,
    };
    let size = number.as_float()?.abs();
    let factor =
        [(1e11, 1_000_000_000), (1e14, 1_000_000), (1e17, 1000)].into_iter().find(|(below, _)| size < *below);
    let factor = factor.map_or(1, |(_, factor)| factor);
    match number {
        Value::Int(time) => time.checked_mul(factor),
        // A float has no more digits than those of microseconds.
        _ => ((number.as_float()? * factor as f64 / 1e3).round() as i128).checked_mul(1000),
    }
}

/// Returns the fields, with those of these names in RFC 3339 and UTC.
pub(super) fn with_time_fields_as_rfc3339(
    fields: &ObjectFields,
    names: &[String],
) -> Result<ObjectFields, RuleFailure> {
    let mut fields = fields.clone();
    for name in names {
        if let Some(time) = fields.get_mut(name.as_str()).filter(|time| !time.is_null()) {
            let text = time_value_to_unix_ns(time).and_then(rfc3339);
            *time = text
                .ok_or_else(|| RuleFailure(format!("{name}: {}", time.is_no(EXPECTED_TIME_FORMATS_HINT))))?
                .into();
        }
    }
    Ok(fields)
}
