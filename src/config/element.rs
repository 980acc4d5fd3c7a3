//! Values in the TOML file.

use std::ops::Range;

use rumormq_machine::text_file::without_rust_type;
use serde::Deserialize;
use toml::de::{DeValue, Error, ValueDeserializer};
use toml::{Spanned, Value};

pub(super) type TomlElement<'a> = Spanned<DeValue<'a>>;

/// A mistake in a table.
pub(super) struct ConfigTableError {
    /// The position in the file; `None` for that of the table.
    pub(super) span: Option<Range<usize>>,
    pub(super) reason: String,
}

impl ConfigTableError {
    pub(super) fn at(span: Range<usize>, reason: String) -> ConfigTableError {
        ConfigTableError { span: Some(span), reason }
    }
}

impl From<String> for ConfigTableError {
    fn from(reason: String) -> ConfigTableError {
        ConfigTableError { span: None, reason }
    }
}

impl From<Error> for ConfigTableError {
    fn from(error: Error) -> ConfigTableError {
        ConfigTableError { span: error.span(), reason: without_rust_type(error.message()) }
    }
}

/// Returns the text that a flag would have for this value. A list has commas between its texts.
pub(super) fn text_of(value: &TomlElement<'_>) -> Option<String> {
    fn text(value: &Value) -> Option<String> {
        match value {
            Value::String(text) => Some(text.clone()),
            Value::Integer(number) => Some(number.to_string()),
            Value::Float(number) => Some(number.to_string()),
            Value::Boolean(truth) => Some(truth.to_string()),
            Value::Array(values) => {
                let texts: Option<Vec<String>> = values.iter().map(text).collect();
                Some(texts?.join(","))
            }
            Value::Table(_) | Value::Datetime(_) => None,
        }
    }
    text(&Value::deserialize(ValueDeserializer::from(value.clone())).ok()?)
}
