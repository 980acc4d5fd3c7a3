//! The bytes for a row, in the targets that take any bytes.

use std::borrow::Cow;

use rumormq_rules::{Row, RowTemplate, RuleFailure};

use super::times::with_time_fields_as_rfc3339;
use crate::sink::keys::ContentKeys;

/// The keys `value` and `times` of a sink.
#[derive(Clone)]
pub(super) struct SinkPayloadFormat {
    /// The field that is sent in place of the whole row.
    value: Option<RowTemplate>,
    times: Vec<String>,
}

impl SinkPayloadFormat {
    pub fn of(keys: &ContentKeys) -> Result<SinkPayloadFormat, String> {
        let value = keys.value.as_deref().map(single_field_template).transpose()?;
        Ok(SinkPayloadFormat { value, times: keys.times.clone().unwrap_or_default() })
    }

    /// Returns whether the bytes are the row as JSON.
    pub fn is_whole_row_json(&self) -> bool {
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
            times => Cow::Owned(with_time_fields_as_rfc3339(&row.fields, times)?),
        };
        match self.value.as_ref().and_then(|value| value.whole(&fields)) {
            Some(field) => Ok(field?.to_bytes()?.into_owned()),
            None => serde_json::to_vec(&fields).map_err(|error| RuleFailure(error.to_string())),
        }
    }
}

/// Returns the template of the field that is sent in place of the whole row.
fn single_field_template(value: &str) -> Result<RowTemplate, String> {
    let name = value.strip_prefix("${").and_then(|rest| rest.strip_suffix('}')).unwrap_or(value);
    match name.contains(['$', '{', '}']) {
        true => {
            Err("value names one field, such as \"payload\": make it in the rule, with concat or json_encode"
                .to_owned())
        }
        false => RowTemplate::parse(&format!("${{{name}}}")),
    }
}
