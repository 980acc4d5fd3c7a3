//! The broker itself as a target.

use std::sync::Arc;

use percent_encoding::percent_encode_byte;

use super::content;
use crate::broker::{Broker, NotPublished, Unpublished};
use crate::codec::packet::PropertySet;
use crate::codec::packet::QoS;
use crate::message::{ApplicationMessage, Message};
use crate::rules::{EVENT_MARK, Row, RowOrigin, RowTemplate, RuleFailure};
use crate::sink::config::{SinkTable, check_topic};
use crate::sink::writing::{Away, SendError, Target};
use crate::topic::{Topic, discouraged_character};

/// The most messages of one turn.
const TURN: usize = 256;

#[derive(Clone)]
pub struct RepublishConfig {
    topic: RowTemplate,
    value: Option<RowTemplate>,
    qos: QoS,
    retain: bool,
}

pub struct Republisher {
    pub config: RepublishConfig,
    pub broker: Arc<Broker>,
}

impl RepublishConfig {
    pub(in crate::sink) fn of(table: &SinkTable) -> Result<RepublishConfig, String> {
        let topic = RowTemplate::parse(table.republish.as_deref().unwrap_or_default())?;
        check_topic("republish", &topic.example("x"))?;
        if topic.beginning().starts_with('$') && !topic.is_constant() && !topic.beginning().contains('/') {
            return Err("republish begins with $, so its first level cannot have a ${...}".to_owned());
        }
        let qos = QoS::from_bits(table.qos.unwrap_or(1)).ok_or("qos is 0, 1 or 2")?;
        Ok(RepublishConfig { topic, value: table.value()?, qos, retain: table.retain.unwrap_or(false) })
    }
}

impl Target for Republisher {
    type Item = (Message, RowOrigin);

    fn encode(&mut self, row: &Row) -> Result<Self::Item, RuleFailure> {
        let RepublishConfig { topic, value, qos, retain } = &self.config;
        let topic = String::from_utf8(topic.fill(&row.fields, escape)?).unwrap_or_default();
        let topic =
            Topic::new(&topic).map_err(|error| RuleFailure(format!("the topic is not valid: {error}")))?;
        let message = message(topic, &content(row, value.as_ref())?, *qos, *retain, row);
        match self.broker.check_message(&message) {
            Err(error @ Unpublished::TooLarge(_)) => Err(RuleFailure(error.to_string())),
            _ => Ok((message, row.origin.clone())),
        }
    }

    async fn send(&mut self, items: &mut [Self::Item]) -> Result<usize, SendError> {
        self.broker.check_message(&items[0].0).map_err(Away::because)?;
        match self.broker.republish(&items[..items.len().min(TURN)]).await {
            Ok(0) => Err(Away::because("the receivers have not confirmed the messages in time").into()),
            Ok(count) => Ok(count),
            Err(NotPublished::Other(error @ (Unpublished::Topic | Unpublished::SystemTopic))) => {
                Err(SendError::Refused(1, error.to_string()))
            }
            Err(NotPublished::Other(Unpublished::DelayedFull)) => {
                Err(Away::because("a budget for backlogs is used up").into())
            }
            Err(error) => Err(Away::because(error).into()),
        }
    }
}

/// Appends a value as one level, or the field `topic` with its levels. No value adds a wildcard, or a `$` at the beginning.
fn escape(name: &str, value: &[u8], topic: &mut Vec<u8>) -> Result<(), RuleFailure> {
    let is_topic = name == "topic";
    for chunk in value.utf8_chunks() {
        for piece in chunk.valid().split_inclusive(|_| true) {
            let is_special = matches!(piece, "+" | "#" | "\0") || !is_topic && matches!(piece, "/" | "%");
            match is_special || piece == "$" && topic.is_empty() || discouraged_character(piece).is_some() {
                true => topic.extend(piece.bytes().flat_map(|byte| percent_encode_byte(byte).bytes())),
                false => topic.extend_from_slice(piece.as_bytes()),
            }
        }
        topic.extend(chunk.invalid().iter().flat_map(|byte| percent_encode_byte(*byte).bytes()));
    }
    Ok(())
}

/// Returns the message for a row. The user property `id` has the row's identifier.
pub(in crate::sink) fn message(
    topic: Topic<'_>,
    payload: &[u8],
    qos: QoS,
    retain: bool,
    row: &Row,
) -> Message {
    let id = row.id.to_string();
    let marks = [Some(("id", &*id)), row.origin.is_of_event.then(|| (EVENT_MARK, row.rule()))];
    let properties =
        &PropertySet { user_properties: marks.into_iter().flatten().collect(), ..PropertySet::EMPTY };
    ApplicationMessage { retain, properties, ..ApplicationMessage::plain(topic, payload, qos) }.to_message()
}
