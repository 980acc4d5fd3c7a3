//! The answers of services, as EMQX 5.8 reads them. An answer that is not understood is an error here, where EMQX asks
//! the next source.

use std::collections::BTreeMap;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rumormq_machine::http_client::{HttpError, HttpSuccessResponse};
use rumormq_machine::text_file::without_rust_type;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

const FORM_CONTENT_TYPE: &str = "application/x-www-form-urlencoded";

/// The answer of a service.
pub(super) struct CalloutReply {
    pub outcome: CalloutDecision,
    pub fields: CalloutReplyFields,
}

/// The service's decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CalloutDecision {
    Allow,
    Deny,
    /// The service says that others decide.
    Ignore,
    /// The answer has no result. A service that is set up wrongly answers like this, too.
    Missing,
}

/// The fields of an answer in JSON or in a form, where all values are texts. A field that is missing is null.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct CalloutReplyFields {
    result: Value,
    username: Value,
    expire_at: Value,
    is_superuser: Value,
    pub acl: Option<Value>,
    #[serde(flatten)]
    others: BTreeMap<String, IgnoredAny>,
}

impl CalloutReply {
    /// Reads an answer. The error says why it cannot be used.
    pub fn parse(answer: Result<HttpSuccessResponse, HttpError>) -> Result<CalloutReply, String> {
        let of = |outcome| Ok(CalloutReply { outcome, fields: CalloutReplyFields::default() });
        let answer = match answer {
            Err(HttpError::Status(401 | 403)) => return of(CalloutDecision::Deny),
            // 408 and 429 say that the service is overloaded.
            Err(HttpError::Status(status @ 400..500)) if !matches!(status, 408 | 429) => {
                return of(CalloutDecision::Missing);
            }
            Err(error) => return Err(error.to_string()),
            Ok(answer) if answer.status == 204 => return of(CalloutDecision::Allow),
            Ok(answer) => answer,
        };
        let body = answer.body.strip_prefix("\u{FEFF}".as_bytes()).unwrap_or(&answer.body).trim_ascii();
        let fields: CalloutReplyFields = match body {
            [] => Ok(CalloutReplyFields::default()),
            [b'{', ..] => serde_json::from_slice(body).map_err(without_rust_type),
            _ if answer.media_type == FORM_CONTENT_TYPE => {
                serde_urlencoded::from_bytes(body).map_err(without_rust_type)
            }
            _ => Err(format!("it is neither a JSON object nor of the type {FORM_CONTENT_TYPE}")),
        }
        .map_err(|error| format!("its answer is not valid: {error}"))?;
        // Such a field was meant to restrict the client.
        let is_rule = |name: &String| name.eq_ignore_ascii_case("acl") || name.starts_with("acl[");
        if fields.others.keys().any(is_rule) {
            return Err("its access rules are not JSON in the field acl".to_owned());
        }
        let outcome = match &fields.result {
            // The service may have said no, in other words.
            Value::Null if !fields.others.is_empty() => {
                return Err("it has fields, but none is called result".to_owned());
            }
            Value::Null => CalloutDecision::Missing,
            result if result == "allow" => CalloutDecision::Allow,
            result if result == "deny" => CalloutDecision::Deny,
            result if result == "ignore" => CalloutDecision::Ignore,
            _ => return Err("its result is none of allow, deny and ignore".to_owned()),
        };
        Ok(CalloutReply { outcome, fields })
    }
}

impl CalloutReplyFields {
    /// Returns the name that replaces the client's own. A whole number counts as its digits.
    pub fn username(&self) -> Result<Option<String>, &'static str> {
        match &self.username {
            Value::Null => Ok(None),
            Value::String(name) if !name.contains(char::is_control) => {
                Ok(Some(name.clone()).filter(|it| !it.is_empty()))
            }
            Value::Number(number) if !number.is_f64() => Ok(Some(number.to_string())),
            _ => Err("its username is not a name"),
        }
    }

    /// Returns when the connection has to end.
    pub fn ends_at(&self, now: SystemTime) -> Result<Option<SystemTime>, &'static str> {
        let seconds = match &self.expire_at {
            Value::Null => return Ok(None),
            Value::String(digits) => digits.parse().ok(),
            other => other.as_f64(),
        };
        let time = seconds
            .and_then(|it| Duration::try_from_secs_f64(it).ok())
            .ok_or("its expire_at is not a time")?;
        // This is the bound of EMQX: half of the present time in milliseconds.
        if time > now.duration_since(UNIX_EPOCH).unwrap_or_default() * 500 {
            return Err("its expire_at is not in seconds since 1970, but perhaps in milliseconds");
        }
        Ok(Some(UNIX_EPOCH + time))
    }

    /// Returns whether the client may do everything: with `true` or a whole number from 1, also as a text.
    pub fn is_superuser(&self) -> bool {
        match &self.is_superuser {
            Value::String(text) => text == "true" || text.parse().is_ok_and(|number: u64| number >= 1),
            other => *other == true || other.as_u64().is_some_and(|number| number >= 1),
        }
    }
}
