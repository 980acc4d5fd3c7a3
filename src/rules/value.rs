//! The values of expressions and rows: those of JSON, and bytes that are not text.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use serde::{Serialize, Serializer};
use smol_str::SmolStr;

use super::{ROW_BYTES_MAX, RuleFailure};

/// The fields of an object or a row.
pub type ObjectFields = BTreeMap<SmolStr, Value>;

/// A value. Clones share their content.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Value {
    /// JSON's `null`, and anything that is missing.
    #[default]
    Null,
    /// `true` or `false`.
    Bool(bool),
    /// A whole number.
    Int(i128),
    /// A finite number.
    Float(f64),
    /// A text.
    Text(SmolStr),
    /// Bytes that are not UTF-8. JSON has them as `{"base64": "..."}`.
    Binary(Bytes),
    /// An array.
    Array(Arc<[Value]>),
    /// An object.
    Object(Arc<ObjectFields>),
}

impl Value {
    /// Returns a text if the bytes are UTF-8.
    pub fn of_bytes(bytes: &[u8]) -> Value {
        str::from_utf8(bytes).map_or_else(|_| Value::Binary(Bytes::copy_from_slice(bytes)), Value::from)
    }

    /// Returns an object with these fields.
    pub fn object<'a>(fields: impl IntoIterator<Item = (&'a str, Value)>) -> Value {
        fields.into_iter().map(|(name, value)| (name.into(), value)).collect::<ObjectFields>().into()
    }

    /// Returns the value for an answer of the HTTP API. Whole numbers beyond 64 bits are texts there.
    pub fn to_shown(&self) -> serde_json::Value {
        match self {
            Value::Int(number) => serde_json::to_value(number).unwrap_or_else(|_| number.to_string().into()),
            Value::Array(values) => values.iter().map(Value::to_shown).collect(),
            Value::Object(fields) => fields.iter().map(|(name, it)| (name.as_str(), it.to_shown())).collect(),
            _ => serde_json::to_value(self).unwrap_or_default(),
        }
    }

    /// Returns the value as JSON.
    pub fn to_json(&self) -> Result<Vec<u8>, RuleFailure> {
        let mut json = BoundedBuffer::default();
        serde_json::to_writer(&mut json, self).map_err(|_| RuleFailure::too_long())?;
        Ok(json.0)
    }

    /// Returns a text or bytes as they are, and any other value as JSON.
    pub fn to_bytes(&self) -> Result<Cow<'_, [u8]>, RuleFailure> {
        self.as_bytes().map_or_else(|| self.to_json().map(Cow::Owned), |bytes| Ok(bytes.into()))
    }

    /// Returns a text as it is, and any other value but bytes as JSON.
    pub fn to_text(&self) -> Result<Cow<'_, str>, RuleFailure> {
        match self {
            Value::Text(text) => Ok(text.as_str().into()),
            Value::Binary(_) => Err(self.is_no("text")),
            _ => Ok(String::from_utf8(self.to_json()?).unwrap_or_default().into()),
        }
    }

    /// Returns the bytes of a text, or the bytes.
    pub fn as_bytes(&self) -> Option<&[u8]> {
        match self {
            Value::Text(text) => Some(text.as_bytes()),
            Value::Binary(bytes) => Some(bytes),
            _ => None,
        }
    }

    /// Returns a number, perhaps rounded.
    pub fn as_float(&self) -> Option<f64> {
        match *self {
            Value::Int(number) => Some(number as f64),
            Value::Float(number) => Some(number),
            _ => None,
        }
    }

    /// Returns a number, or the number that a text spells.
    pub fn to_number(&self) -> Option<Value> {
        match self {
            Value::Int(_) | Value::Float(_) => Some(self.clone()),
            Value::Text(text) => {
                let text = text.trim();
                text.parse().map(Value::Int).ok().or_else(|| Value::finite(text.parse().ok()?).ok())
            }
            _ => None,
        }
    }

    /// Returns the number unless it is infinite or undefined.
    pub(super) fn finite(number: f64) -> Result<Value, RuleFailure> {
        number
            .is_finite()
            .then_some(Value::Float(number))
            .ok_or_else(|| "the result is no finite number".into())
    }

    /// Returns a text that a rule has made, unless it is too long.
    pub(super) fn of_parts<'a>(parts: impl IntoIterator<Item = &'a [u8]>) -> Result<Value, RuleFailure> {
        let mut buffer = BoundedBuffer::default();
        let written = parts.into_iter().try_for_each(|part| io::Write::write_all(&mut buffer, part));
        written.map(|()| Value::of_bytes(&buffer.0)).map_err(|_| RuleFailure::too_long())
    }

    /// Returns whether it is [`Value::Null`].
    pub fn is_null(&self) -> bool {
        matches!(self, Value::Null)
    }

    /// Returns the failure of a value that is not of this kind.
    pub fn is_no(&self, expected: &str) -> RuleFailure {
        let kind = match self {
            Value::Null => "null",
            Value::Bool(_) => "true or false",
            Value::Int(_) => "a whole number",
            Value::Float(_) => "a number with a fraction",
            Value::Text(_) => "a string",
            Value::Binary(_) => "bytes that are not UTF-8",
            Value::Array(_) => "an array",
            Value::Object(_) => "an object",
        };
        RuleFailure(format!("expected {expected}, found {kind}"))
    }
}

/// A buffer that refuses more than [`ROW_BYTES_MAX`].
#[derive(Default)]
pub(super) struct BoundedBuffer(pub Vec<u8>);

impl io::Write for BoundedBuffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() > ROW_BYTES_MAX {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        self.0.extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl postcard::ser_flavors::Flavor for &mut BoundedBuffer {
    type Output = ();
    type PushError = io::Error;
    type FinalizeError = std::convert::Infallible;

    fn try_extend(&mut self, bytes: &[u8]) -> io::Result<()> {
        io::Write::write_all(self, bytes)
    }

    fn try_push(&mut self, byte: u8) -> io::Result<()> {
        self.try_extend(&[byte])
    }

    fn finalize(self) -> Result<(), Self::FinalizeError> {
        Ok(())
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Value {
        Value::Text(text.into())
    }
}

impl From<String> for Value {
    fn from(text: String) -> Value {
        Value::Text(text.into())
    }
}

impl From<bool> for Value {
    fn from(truth: bool) -> Value {
        Value::Bool(truth)
    }
}

impl From<u64> for Value {
    fn from(number: u64) -> Value {
        Value::Int(number.into())
    }
}

impl From<ObjectFields> for Value {
    fn from(fields: ObjectFields) -> Value {
        Value::Object(Arc::new(fields))
    }
}

impl<T: Into<Value>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Value {
        value.map_or(Value::Null, Into::into)
    }
}

impl FromIterator<Value> for Value {
    fn from_iter<I: IntoIterator<Item = Value>>(values: I) -> Value {
        Value::Array(values.into_iter().collect())
    }
}

impl Serialize for Value {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Value::Null => serializer.serialize_unit(),
            Value::Bool(truth) => serializer.serialize_bool(*truth),
            Value::Int(number) => serializer.serialize_i128(*number),
            Value::Float(number) => serializer.serialize_f64(*number),
            Value::Text(text) => serializer.serialize_str(text),
            Value::Binary(bytes) => serializer.collect_map([("base64", BASE64_STANDARD.encode(bytes))]),
            Value::Array(values) => serializer.collect_seq(values.iter()),
            Value::Object(fields) => serializer.collect_map(&**fields),
        }
    }
}
