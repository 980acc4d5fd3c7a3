//! The bytes for a row, in the targets that take any bytes.

use std::borrow::Cow;

use super::times::in_rfc3339;
use crate::rules::{Row, RowTemplate, RuleFailure};
use crate::sink::config::SinkTable;

/// The keys `value` and `times` of a sink.
#[derive(Clone)]
pub(super) struct Content {
    /// The field that is sent in place of the whole row.
    value: Option<RowTemplate>,
    times: Vec<String>,
}

impl Content {
    pub fn of(table: &SinkTable) -> Result<Content, String> {
        Ok(Content { value: table.value()?, times: table.times.clone().unwrap_or_default() })
    }

    /// Returns whether the bytes are the row as JSON.
    pub fn is_row(&self) -> bool {
        self.value.is_none()
    }

    /// Returns whether the bytes are the field `payload`.
    pub fn is_payload(&self) -> bool {
        self.value.as_ref().is_some_and(|value| value.uses("payload"))
    }

    /// Returns the field that `value` names as it is, or else the row as JSON.
    pub fn bytes(&self, row: &Row) -> Result<Vec<u8>, RuleFailure> {
        let fields = match &self.times[..] {
            [] => Cow::Borrowed(&row.fields),
            times => Cow::Owned(in_rfc3339(&row.fields, times)?),
        };
        match self.value.as_ref().and_then(|value| value.whole(&fields)) {
            Some(field) => Ok(field?.to_bytes()?.into_owned()),
            None => serde_json::to_vec(&fields).map_err(|error| RuleFailure(error.to_string())),
        }
    }
}
