//! The message or the event on which rules run. A field costs nothing until a rule asks for it.

use std::cell::OnceCell;
use std::sync::Arc;

use rumormq_mqtt::message::ApplicationMessage;

use super::event::EDGE_MESSAGE_FIELDS;
use super::{ObjectFields, RuleEvent, RuleFailure, Value};
use crate::sparkplug::{BIRTH_ID_USER_PROPERTY, SparkplugBirth};

/// The certificates of Sparkplug.
pub trait Births {
    /// Returns a birth of the edge node or the device in this topic: the one that the message names, or else the last.
    fn birth_for(&self, topic: &str, mark: Option<&str>) -> Option<Arc<SparkplugBirth>>;
}

/// One message or event, for all its rules.
pub struct RuleInput<'a> {
    /// The occasion.
    pub event: RuleEvent,
    /// The payload of the message, if there is one.
    pub payload: &'a [u8],
    /// Returns the fields other than `id`, `event`, `timestamp` and `payload`.
    field: &'a dyn Fn(&str) -> Value,
    /// The time, in nanoseconds since 1970.
    pub now_ns: u64,
    text: OnceCell<Value>,
    json: OnceCell<Result<Value, RuleFailure>>,
    births: Option<&'a dyn Births>,
}

impl<'a> RuleInput<'a> {
    /// Creates the input. `field` returns null for a name that it does not know.
    pub fn new(
        event: RuleEvent,
        payload: &'a [u8],
        field: &'a dyn Fn(&str) -> Value,
        now_ns: u64,
    ) -> RuleInput<'a> {
        RuleInput {
            event,
            payload,
            field,
            now_ns,
            text: OnceCell::new(),
            json: OnceCell::new(),
            births: None,
        }
    }

    /// Lets `spb_decode` find the names of metrics.
    pub fn with_births(self, births: &'a dyn Births) -> RuleInput<'a> {
        RuleInput { births: Some(births), ..self }
    }

    /// Returns the birth of the Sparkplug device that the message is from or for.
    pub(super) fn sparkplug_birth(&self) -> Option<Arc<SparkplugBirth>> {
        let mark = ["User-Property", BIRTH_ID_USER_PROPERTY].into_iter().try_fold(
            self.field("pub_props"),
            |value, key| match value {
                Value::Object(fields) => fields.get(key).cloned(),
                _ => None,
            },
        );
        let mark = if let Some(Value::Text(mark)) = &mark { Some(mark.as_str()) } else { None };
        self.births?.birth_for(&self.field("topic").to_text().ok()?, mark)
    }

    /// Returns a field other than `id`.
    pub fn field(&self, name: &str) -> Value {
        match name {
            "payload" if self.event.fields().any(|it| it == name) => {
                self.text.get_or_init(|| Value::of_bytes(self.payload)).clone()
            }
            "event" => self.event.names().0.into(),
            "timestamp" | "publish_received_at" | "disconnected_at" => (self.now_ns / 1_000_000).into(),
            _ => (self.field)(name),
        }
    }

    /// Returns all fields but `id`.
    pub fn fields(&self) -> ObjectFields {
        let all = self.event.fields().filter(|name| *name != "id").map(|name| (name, self.field(name)));
        let had = all.filter(|(name, value)| !(value.is_null() && EDGE_MESSAGE_FIELDS.contains(name)));
        had.map(|(name, value)| (name.into(), value)).collect()
    }

    /// Returns the payload as JSON. It is parsed once. An empty payload, which clears a retained message, is null.
    pub(super) fn json(&self) -> Result<&Value, RuleFailure> {
        let parse = || match self.payload {
            [] => Ok(Value::Null),
            bytes => Value::parse_json(bytes)
                .map_err(|error| RuleFailure(format!("the payload is no JSON: {error}"))),
        };
        self.json.get_or_init(parse).as_ref().map_err(Clone::clone)
    }
}

/// The fields that a message has by itself.
pub struct PublishFields<'a>(pub &'a ApplicationMessage<'a>);

impl PublishFields<'_> {
    /// Returns the field with this name, if it is one of the message.
    pub fn get(&self, name: &str) -> Option<Value> {
        Some(match name {
            "topic" => self.0.topic.as_str().into(),
            "qos" => (self.0.qos as u64).into(),
            "flags" => Value::object([("retain", self.0.retain.into())]),
            "pub_props" => self.properties(),
            _ => return None,
        })
    }

    fn properties(&self) -> Value {
        let set = self.0.properties;
        let users = || set.user_properties.iter().copied();
        let pair = |(key, value): (&str, &str)| Value::object([("key", key.into()), ("value", value.into())]);
        let properties = [
            ("Payload-Format-Indicator", set.payload_format_indicator.map(u64::from).into()),
            ("Message-Expiry-Interval", set.message_expiry_interval_secs.map(u64::from).into()),
            ("Content-Type", set.content_type.into()),
            ("Response-Topic", set.response_topic.map(|topic| topic.as_str()).into()),
            ("Correlation-Data", set.correlation_data.map(Value::of_bytes).into()),
            ("User-Property", Value::object(users().map(|(key, value)| (key, value.into())))),
            ("User-Property-Pairs", users().next().map(|_| users().map(pair).collect::<Value>()).into()),
        ];
        Value::object(properties.into_iter().filter(|(_, value): &(_, Value)| !value.is_null()))
    }
}
