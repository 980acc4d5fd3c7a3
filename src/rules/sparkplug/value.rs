//! The key `value` of metrics, properties, parameters and the cells of data sets, by the types in 6.4.16 and 6.4.17 of the
//! specification 3.0.

use base64::prelude::{BASE64_STANDARD, Engine};
use serde::ser::Error;
use serde::{Serialize, Serializer};

use super::schema::{DataSet, DataSetRow, DataSetValue, Metric, Parameter, PropertyValue};

const DATATYPE_INT8: u32 = 1;
const DATATYPE_INT16: u32 = 2;
const DATATYPE_INT32: u32 = 3;
const DATATYPE_INT64: u32 = 4;
const DATATYPE_DATE_TIME: u32 = 13;
const DATATYPE_BYTES: u32 = 17;
const DATATYPE_FILE: u32 = 18;
const DATATYPE_INT8_ARRAY: u32 = 22;
const DATATYPE_DATE_TIME_ARRAY: u32 = 34;

const TRUNCATED_ARRAY_ERROR: &str = "an array is truncated";

/// A value, which is read while it is written.
pub(super) enum SparkplugValue<'a> {
    Signed(i64),
    Unsigned(u64),
    Float(f32),
    Double(f64),
    Boolean(bool),
    Text(&'a str),
    Bytes(&'a [u8]),
    /// The type of an array, and its packed elements.
    Array(u32, &'a [u8]),
    /// It is written as an array of its rows.
    DataSet(&'a DataSet),
    /// A row is written as an object of its columns.
    Row(&'a DataSet, &'a DataSetRow),
    /// A template is written as an object of its members.
    Members(&'a [Metric]),
}

/// A message of the schema that has a value.
pub(super) trait HasSparkplugValue: Serialize {
    fn value(&self) -> Option<SparkplugValue<'_>>;
}

/// A message with its value.
#[derive(Serialize)]
struct WithSparkplugValue<'a, T> {
    #[serde(flatten)]
    message: &'a T,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<SparkplugValue<'a>>,
}

/// Writes messages, each with its value.
pub(super) fn serialize_with_values<T: HasSparkplugValue, S: Serializer>(
    messages: &[T],
    to: S,
) -> Result<S::Ok, S::Error> {
    to.collect_seq(messages.iter().map(|message| WithSparkplugValue { message, value: message.value() }))
}

/// Writes a data set. Its cells get their values by the types of their columns.
pub(super) fn serialize_data_set<S: Serializer>(
    set: &Option<Box<DataSet>>,
    to: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Set<'a> {
        #[serde(flatten)]
        head: &'a DataSet,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        rows: Vec<Row<'a>>,
    }
    #[derive(Serialize)]
    struct Row<'a> {
        #[serde(skip_serializing_if = "Vec::is_empty")]
        elements: Vec<WithSparkplugValue<'a, DataSetValue>>,
    }
    let Some(head) = set else { return to.serialize_none() };
    let is_whole = |row: &DataSetRow| row.elements.len() <= head.types.len().min(head.columns.len());
    if !head.rows.iter().all(is_whole) {
        return Err(S::Error::custom("a cell of a data set has no column with a name and a type"));
    }
    Set { head, rows: head.rows.iter().map(|row| Row { elements: cells(head, row).collect() }).collect() }
        .serialize(to)
}

/// Returns whether a metric has no type, and a number that is negative if its type is signed.
pub(super) fn is_sign_unknown(metric: &Metric) -> bool {
    metric.datatype.is_none()
        && metric.is_null != Some(true)
        && (metric.int_value.is_some_and(|bits| (bits as i32) < 0)
            || metric.long_value.is_some_and(|bits| (bits as i64) < 0))
}

/// Returns the number, boolean or string of a message, whose fields for these have the same names in all messages.
macro_rules! scalar {
    ($message:expr, $datatype:expr) => {{
        let it = $message;
        (it.long_value.or(it.int_value.map(u64::from)).map(|bits| integer(bits, $datatype)))
            .or(it.float_value.map(SparkplugValue::Float))
            .or(it.double_value.map(SparkplugValue::Double))
            .or(it.boolean_value.map(SparkplugValue::Boolean))
            .or(it.string_value.as_deref().map(SparkplugValue::Text))
    }};
}

impl HasSparkplugValue for Metric {
    fn value(&self) -> Option<SparkplugValue<'_>> {
        let bytes = self.bytes_value.as_deref().and_then(|bytes| match self.datatype? {
            DATATYPE_BYTES | DATATYPE_FILE => Some(SparkplugValue::Bytes(bytes)),
            datatype @ DATATYPE_INT8_ARRAY..=DATATYPE_DATE_TIME_ARRAY => {
                Some(SparkplugValue::Array(datatype, bytes))
            }
            _ => None,
        });
        scalar!(self, self.datatype)
            .or(bytes)
            .or(self.dataset_value.as_deref().map(SparkplugValue::DataSet))
            .or(self.template_value.as_ref().map(|template| SparkplugValue::Members(&template.metrics)))
            .filter(|_| self.is_null != Some(true))
    }
}

impl HasSparkplugValue for PropertyValue {
    fn value(&self) -> Option<SparkplugValue<'_>> {
        scalar!(self, self.r#type).filter(|_| self.is_null != Some(true))
    }
}

impl HasSparkplugValue for Parameter {
    fn value(&self) -> Option<SparkplugValue<'_>> {
        scalar!(self, self.r#type)
    }
}

fn cells<'a>(
    set: &'a DataSet,
    row: &'a DataSetRow,
) -> impl Iterator<Item = WithSparkplugValue<'a, DataSetValue>> {
    let typed = row.elements.iter().zip(&set.types);
    typed.map(|(message, datatype)| WithSparkplugValue { message, value: scalar!(message, Some(*datatype)) })
}

/// Signed numbers travel as unsigned ones.
fn integer(bits: u64, datatype: Option<u32>) -> SparkplugValue<'static> {
    match datatype {
        Some(DATATYPE_INT8) => SparkplugValue::Signed((bits as i8).into()),
        Some(DATATYPE_INT16) => SparkplugValue::Signed((bits as i16).into()),
        Some(DATATYPE_INT32) => SparkplugValue::Signed((bits as i32).into()),
        Some(DATATYPE_INT64 | DATATYPE_DATE_TIME) => SparkplugValue::Signed(bits as i64),
        _ => SparkplugValue::Unsigned(bits),
    }
}

impl Serialize for SparkplugValue<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match *self {
            SparkplugValue::Signed(it) => it.serialize(to),
            SparkplugValue::Unsigned(it) => it.serialize(to),
            SparkplugValue::Float(it) => it.serialize(to),
            SparkplugValue::Double(it) => it.serialize(to),
            SparkplugValue::Boolean(it) => it.serialize(to),
            SparkplugValue::Text(it) => it.serialize(to),
            SparkplugValue::Bytes(it) => BASE64_STANDARD.encode(it).serialize(to),
            SparkplugValue::Array(datatype, bytes) => serialize_packed_array(datatype, bytes, to),
            SparkplugValue::DataSet(set) => {
                to.collect_seq(set.rows.iter().map(|row| SparkplugValue::Row(set, row)))
            }
            SparkplugValue::Row(set, row) => {
                to.collect_map(set.columns.iter().zip(cells(set, row).map(|cell| cell.value)))
            }
            SparkplugValue::Members(members) => {
                to.collect_map(members.iter().filter_map(|it| Some((it.name.as_ref()?, it.value()))))
            }
        }
    }
}

fn serialize_packed_array<S: Serializer>(datatype: u32, bytes: &[u8], to: S) -> Result<S::Ok, S::Error> {
    match datatype {
        22 => numbers(bytes, i8::from_le_bytes, to),
        23 => numbers(bytes, i16::from_le_bytes, to),
        24 => numbers(bytes, i32::from_le_bytes, to),
        26 => numbers(bytes, u8::from_le_bytes, to),
        27 => numbers(bytes, u16::from_le_bytes, to),
        28 => numbers(bytes, u32::from_le_bytes, to),
        29 => numbers(bytes, u64::from_le_bytes, to),
        30 => numbers(bytes, f32::from_le_bytes, to),
        31 => numbers(bytes, f64::from_le_bytes, to),
        // The number of booleans, and then their bits from the highest on.
        32 => {
            let (count, bits) =
                bytes.split_first_chunk().ok_or_else(|| S::Error::custom(TRUNCATED_ARRAY_ERROR))?;
            let count = u32::from_le_bytes(*count) as usize;
            if count.div_ceil(8) > bits.len() {
                return Err(S::Error::custom(TRUNCATED_ARRAY_ERROR));
            }
            to.collect_seq(
                bits.iter().flat_map(|byte| (0..8).map(move |at| byte << at & 0x80 != 0)).take(count),
            )
        }
        33 => {
            let text =
                str::from_utf8(bytes).map_err(|_| S::Error::custom("an array of strings is not UTF-8"))?;
            to.collect_seq(text.split_terminator('\0'))
        }
        // Int64Array and DateTimeArray.
        _ => numbers(bytes, i64::from_le_bytes, to),
    }
}

fn numbers<const N: usize, T: Serialize, S: Serializer>(
    bytes: &[u8],
    read: fn([u8; N]) -> T,
    to: S,
) -> Result<S::Ok, S::Error> {
    match bytes.as_chunks() {
        (elements, []) => to.collect_seq(elements.iter().copied().map(read)),
        _ => Err(S::Error::custom(TRUNCATED_ARRAY_ERROR)),
    }
}
