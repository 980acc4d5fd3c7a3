//! A row as backlogs store it and nodes send it: a version, a head, the tokens of its fields, and perhaps the
//! properties of its publish, each in postcard.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::value::BoundedBuffer;
use super::{ObjectFields, RuleEvent, RuleFailure, RulePublishProperties, Value};

/// The most bytes of a row, and of any value. A frame between nodes has room for them.
pub const ROW_BYTES_MAX: usize = 15 << 20;
/// The most levels of a row. JSON has 128, and a statement adds some.
const ROW_NESTING_MAX: usize = 200;
const ROW_FORMAT_VERSION: u8 = 1;

/// A row for sinks, or a dead letter.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// It stays the same however often the row is sent.
    pub id: RowId,
    /// The cause of the row.
    pub origin: RowOrigin,
    /// The content.
    pub fields: ObjectFields,
    /// The reason why it is a dead letter.
    pub reason: Option<String>,
}

/// The cause of a row.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RowOrigin {
    /// The rule that has made it, last, after those whose republished messages have led to it.
    pub rules: Vec<SmolStr>,
    /// The identifier of the client.
    pub client: SmolStr,
    /// Whether an event, and no publish, has led to it.
    pub is_of_event: bool,
    /// Set if the rule has failed. The fields are then those of this occasion.
    pub failed_on: Option<RuleEvent>,
    /// The properties of the publish, if a sink of the rule keeps them.
    #[serde(skip)]
    pub properties: Option<Arc<RulePublishProperties>>,
}

/// The identifier of a row. It is written as 32 hexadecimal digits, which begin with the time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RowId {
    /// About when the row was made, in nanoseconds since 1970. No other row of its source has the same.
    pub at_ns: u64,
    source: u64,
}

/// The source of a node's identifiers.
#[derive(Debug)]
pub struct RowIdGenerator(RowId);

#[derive(Serialize, Deserialize)]
enum EncodedRowValue<'a> {
    Null,
    Bool(bool),
    Int(i128),
    Float(f64),
    Text(&'a str),
    Binary(#[serde(with = "serde_bytes")] &'a [u8]),
    /// So many values follow.
    Array(usize),
    /// So many names follow, each with its value.
    Object(usize),
}

impl Row {
    /// Returns the stored form, unless the row is too large or too deep.
    pub fn encode(&self) -> Result<Vec<u8>, RuleFailure> {
        let mut out = BoundedBuffer(Vec::with_capacity(256));
        write(&(ROW_FORMAT_VERSION, self.id, &self.origin, &self.reason, self.fields.len()), &mut out)?;
        write_fields(&self.fields, &mut out, ROW_NESTING_MAX)?;
        self.origin.properties.iter().try_for_each(|properties| write(properties, &mut out)).map(|()| out.0)
    }

    /// Reads the stored form.
    pub fn decode(mut bytes: &[u8]) -> Option<Row> {
        let (ROW_FORMAT_VERSION, id, origin, reason, count) = read(&mut bytes)? else { return None };
        let fields = read_fields(&mut bytes, count, ROW_NESTING_MAX)?;
        let properties = if bytes.is_empty() { None } else { Some(read(&mut bytes)?) };
        Some(Row { id, origin: RowOrigin { properties, ..origin }, fields, reason })
    }

    /// Reads only the identifier of the stored form.
    pub fn decode_id(mut bytes: &[u8]) -> Option<RowId> {
        read(&mut bytes).and_then(|(version, id): (u8, _)| (ROW_FORMAT_VERSION == version).then_some(id))
    }

    /// Returns the name of the rule that has made it.
    pub fn rule(&self) -> &str {
        self.origin.rules.last().map_or("", SmolStr::as_str)
    }
}

impl RowId {
    /// Returns the identifiers for the rows of a dead letter that is tried again. Each copy of the letter gives the same.
    pub fn retry_row_ids(self) -> impl Iterator<Item = RowId> {
        const STEP: u64 = 0x9E37_79B9_7F4A_7C15;
        (0..).map(move |row| RowId {
            at_ns: self.at_ns + row,
            source: self.source.wrapping_add(STEP.wrapping_mul(row)),
        })
    }
}

impl RowIdGenerator {
    /// Creates a source, which this random number tells from all others.
    pub fn new(random: u64) -> RowIdGenerator {
        RowIdGenerator(RowId { at_ns: 0, source: random })
    }

    /// Returns a new identifier.
    pub fn next(&mut self, now_ns: u64) -> RowId {
        const SET_BACK_NS: u64 = 10_000_000_000;
        let RowId { at_ns, source } = self.0;
        self.0 = match at_ns > now_ns.saturating_add(SET_BACK_NS) {
            true => RowId { at_ns: now_ns, source: source.wrapping_add(1) },
            false => RowId { at_ns: now_ns.max(at_ns + 1), source },
        };
        self.0
    }
}

impl fmt::Display for RowId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032X}", u128::from(self.at_ns) << 64 | u128::from(self.source))
    }
}

fn write(item: &impl Serialize, out: &mut BoundedBuffer) -> Result<(), RuleFailure> {
    postcard::serialize_with_flavor(item, out).map_err(|_| RuleFailure::too_long())
}

fn write_fields(fields: &ObjectFields, out: &mut BoundedBuffer, levels: usize) -> Result<(), RuleFailure> {
    fields
        .iter()
        .try_for_each(|(name, value)| write(name, out).and_then(|()| write_value(value, out, levels)))
}

fn write_value(value: &Value, out: &mut BoundedBuffer, levels: usize) -> Result<(), RuleFailure> {
    let levels = levels.checked_sub(1).ok_or("the row is nested too deeply")?;
    match value {
        Value::Null => write(&EncodedRowValue::Null, out),
        Value::Bool(truth) => write(&EncodedRowValue::Bool(*truth), out),
        Value::Int(number) => write(&EncodedRowValue::Int(*number), out),
        Value::Float(number) => write(&EncodedRowValue::Float(*number), out),
        Value::Text(text) => write(&EncodedRowValue::Text(text), out),
        Value::Binary(bytes) => write(&EncodedRowValue::Binary(bytes), out),
        Value::Array(values) => {
            write(&EncodedRowValue::Array(values.len()), out)?;
            values.iter().try_for_each(|value| write_value(value, out, levels))
        }
        Value::Object(fields) => write(&EncodedRowValue::Object(fields.len()), out)
            .and_then(|()| write_fields(fields, out, levels)),
    }
}

fn read<'a, T: Deserialize<'a>>(bytes: &mut &'a [u8]) -> Option<T> {
    let (item, rest) = postcard::take_from_bytes(bytes).ok()?;
    *bytes = rest;
    Some(item)
}

fn read_fields(bytes: &mut &[u8], count: usize, levels: usize) -> Option<ObjectFields> {
    let mut fields = ObjectFields::new();
    for _ in 0..count {
        fields.insert(read::<&str>(bytes)?.into(), read_value(bytes, levels)?);
    }
    Some(fields)
}

fn read_value(bytes: &mut &[u8], levels: usize) -> Option<Value> {
    let levels = levels.checked_sub(1)?;
    Some(match read(bytes)? {
        EncodedRowValue::Null => Value::Null,
        EncodedRowValue::Bool(truth) => truth.into(),
        EncodedRowValue::Int(number) => Value::Int(number),
        EncodedRowValue::Float(number) => Value::finite(number).ok()?,
        EncodedRowValue::Text(text) => text.into(),
        EncodedRowValue::Binary(binary) => Value::of_bytes(binary),
        EncodedRowValue::Array(count) => {
            (0..count).map(|_| read_value(bytes, levels)).collect::<Option<_>>()?
        }
        EncodedRowValue::Object(count) => read_fields(bytes, count, levels)?.into(),
    })
}
