//! A row in the form of a table.

use std::sync::LazyLock;

use regex_lite::Regex;
use rumormq_rules::{Row, RuleFailure, Value, parse_rfc3339, rfc3339};
use serde::de::IgnoredAny;

use super::table::{ColumnKind, TableSchema};
use crate::sink::targets::times::time_value_to_unix_ns;

/// A time with an offset, in the forms of ISO 8601 and of the server: date, minute, second, hours and minutes of the offset.
static TIME_WITH_OFFSET: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(:\d\d(?:\.\d+)?)? ?([+-]\d\d):?(\d\d)?$";
    Regex::new(pattern).expect("the pattern is valid")
});

pub struct EncodedPostgresRow {
    pub(super) shape: RowShape,
    /// An object with the names of the columns.
    pub(super) json: Vec<u8>,
    /// When the row was made, in nanoseconds since 1970.
    pub(super) made_ns: u64,
}

/// The part of a row that its statement depends on.
#[derive(Default, PartialEq, Eq)]
pub(super) struct RowShape {
    /// The indexes of the columns that the row fills.
    pub columns: Vec<usize>,
    /// That of the column with the row's own identifier.
    pub own_id: Option<usize>,
}

impl EncodedPostgresRow {
    /// Encodes a row. Appends to `left_out` the fields that a rule has named, and that have no column.
    pub(super) fn of<'a>(
        row: &'a Row,
        table: &TableSchema,
        left_out: &mut Vec<&'a str>,
    ) -> Result<EncodedPostgresRow, RuleFailure> {
        let (own_id, mut shape, mut json) =
            (Value::from(row.id.to_string()), RowShape::default(), Vec::with_capacity(256));
        let mut keys = 0;
        let added_id = (!row.fields.contains_key("id")).then_some(("id", None));
        for (field, value) in
            row.fields.iter().map(|(field, value)| (field.as_str(), Some(value))).chain(added_id)
        {
            let (is_added, value) = (value.is_none(), value.unwrap_or(&own_id));
            let is_own_id = field == "id" && *value == own_id;
            let Some((at, column)) = table.column_of(field).filter(|(at, _)| !shape.columns.contains(at))
            else {
                // `SELECT *` has many fields that few tables want.
                left_out.extend((!is_own_id && !row.fields.contains_key("event")).then_some(field));
                continue;
            };
            let is_key = table.keys().contains(&at);
            if is_own_id
                && (column.kind != ColumnKind::Text || is_key || is_added && shape.columns.is_empty())
            {
                continue;
            }
            json.push(if shape.columns.is_empty() { b'{' } else { b',' });
            append_json(&mut json, &column.name);
            json.push(b':');
            append_value(&mut json, column.kind, value)
                .map_err(|reason| RuleFailure(format!("{field}: {reason}")))?;
            shape.columns.push(at);
            shape.own_id = shape.own_id.or(is_own_id.then_some(at));
            keys += usize::from(is_key && !value.is_null());
        }
        json.push(b'}');
        match shape.columns.len() {
            0 => Err("the table has a column for none of the row's fields".into()),
            _ if keys < table.keys().len() => Err("the row has no value for a column of update_on".into()),
            _ => Ok(EncodedPostgresRow { shape, json, made_ns: row.id.at_ns }),
        }
    }
}

fn append_value(out: &mut Vec<u8>, kind: ColumnKind, value: &Value) -> Result<(), RuleFailure> {
    match (kind, value) {
        (_, Value::Null) => append_json(out, value),
        (ColumnKind::Bytes, _) => append_json(out, &format!("\\x{}", hex::encode(value.to_bytes()?))),
        (ColumnKind::Json, Value::Text(json)) if serde_json::from_str::<IgnoredAny>(json).is_ok() => {
            out.extend_from_slice(json.as_bytes());
        }
        (ColumnKind::Json, _) => append_json(out, value),
        (_, Value::Binary(_)) => return Err("its bytes are not UTF-8, and its column is no bytea".into()),
        (_, Value::Text(text)) if text.contains('\0') => {
            return Err("it has a NUL, and its column is no bytea".into());
        }
        (ColumnKind::PlainTime | ColumnKind::Date, Value::Text(text)) if let Some(time) = in_utc(text) => {
            append_json(out, &time)
        }
        (ColumnKind::Time | ColumnKind::PlainTime | ColumnKind::Date, _) if is_unix_timestamp(value) => {
            append_json(
                out,
                &time_value_to_unix_ns(value).and_then(rfc3339).ok_or("the time is out of range")?,
            );
        }
        (ColumnKind::Integer, Value::Float(number)) if number.fract() == 0.0 => {
            append_json(out, &(*number as i128))
        }
        _ => append_json(out, value),
    }
    Ok(())
}

/// Returns a time in UTC, if the text is a time with an offset.
fn in_utc(text: &str) -> Option<String> {
    let parts = TIME_WITH_OFFSET.captures(text.trim())?;
    let part = |at, missing| parts.get(at).map_or(missing, |it| it.as_str());
    let whole = format!("{}T{}{}{}:{}", &parts[1], &parts[2], part(3, ":00"), &parts[4], part(5, "00"));
    rfc3339(parse_rfc3339(&whole)?)
}

/// Returns whether a time is a number. The server reads other texts itself, and takes up to eight digits for a date.
fn is_unix_timestamp(time: &Value) -> bool {
    match time {
        Value::Text(text) => {
            text.bytes().take_while(u8::is_ascii_digit).count() > 8 && text.parse::<f64>().is_ok()
        }
        _ => time.as_float().is_some(),
    }
}

fn append_json(out: &mut Vec<u8>, value: &impl serde::Serialize) {
    // Writing texts, numbers and values to memory does not fail.
    let _ = serde_json::to_writer(out, value);
}
