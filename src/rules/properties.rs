//! The flag and the properties of a publish, for a sink that publishes its rows with them.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::{RuleInput, Value};

/// The parts of a publish that are neither its topic nor its payload.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RulePublishProperties {
    /// The retain flag.
    pub retain: bool,
    /// The Message Expiry Interval, from the making of the row on.
    pub expiry_secs: Option<u32>,
    /// The Payload Format Indicator.
    pub is_utf8: Option<bool>,
    /// The Content Type.
    pub content_type: Option<SmolStr>,
    /// The Response Topic.
    pub response_topic: Option<SmolStr>,
    /// The Correlation Data.
    pub correlation_data: Option<Vec<u8>>,
    /// The user properties, in their order.
    pub users: Vec<(SmolStr, SmolStr)>,
}

impl RulePublishProperties {
    /// Reads them from the fields `flags` and `pub_props`, which a dead letter has, too.
    pub fn of(input: &RuleInput<'_>) -> RulePublishProperties {
        let get = |object: &Value, name: &str| match object {
            Value::Object(fields) => fields.get(name).cloned().unwrap_or_default(),
            _ => Value::Null,
        };
        let text = |value: Value| if let Value::Text(text) = value { Some(text) } else { None };
        let all = input.field("pub_props");
        let users = match get(&all, "User-Property-Pairs") {
            Value::Array(pairs) => {
                pairs.iter().filter_map(|it| text(get(it, "key")).zip(text(get(it, "value")))).collect()
            }
            _ => Vec::new(),
        };
        RulePublishProperties {
            retain: get(&input.field("flags"), "retain") == Value::Bool(true),
            expiry_secs: get(&all, "Message-Expiry-Interval").as_float().map(|seconds| seconds as u32),
            is_utf8: get(&all, "Payload-Format-Indicator").as_float().map(|indicator| indicator == 1.0),
            content_type: text(get(&all, "Content-Type")),
            response_topic: text(get(&all, "Response-Topic")),
            correlation_data: get(&all, "Correlation-Data").as_bytes().map(<[u8]>::to_vec),
            users,
        }
    }
}
