//! The broker itself as a target.

use std::sync::Arc;
use std::time::Duration;

use percent_encoding::percent_encode_byte;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{PropertySet, QoS};
use rumormq_mqtt::message::{ApplicationMessage, Message};
use rumormq_mqtt::topic::{Topic, discouraged_character};
use rumormq_rules::{
    EVENT_RULE_USER_PROPERTY, Row, RowOrigin, RowTemplate, RuleFailure, RulePublishProperties,
};

use super::content::SinkPayloadFormat;
use crate::broker::{Broker, DetailedPublishError, Unpublished};
use crate::sink::config::check_topic;
use crate::sink::keys::{ContentKeys, RepublishKeys};
use crate::sink::writing::{
    SinkTarget, TargetConfirmation, TargetUnavailable, WriteFailure, WriteFailureBlame, WritePurpose,
};

/// The most messages of one turn.
const REPUBLISH_BATCH_MAX: usize = 256;

#[derive(Clone)]
pub struct RepublishConfig {
    topic: RowTemplate,
    content: SinkPayloadFormat,
    qos: QoS,
    retain: Option<bool>,
    pub(in crate::sink) keeps_properties: bool,
}

pub struct Republisher {
    pub config: RepublishConfig,
    pub broker: Arc<Broker>,
}

impl RepublishConfig {
    pub(in crate::sink) fn of(
        keys: &RepublishKeys,
        content: &ContentKeys,
    ) -> Result<RepublishConfig, String> {
        let topic = RowTemplate::parse(keys.republish.as_deref().unwrap_or_default())?;
        check_topic("republish", &topic.fill_all_with("x"))?;
        if topic.beginning().starts_with('$') && !topic.is_constant() && !topic.beginning().contains('/') {
            return Err("republish begins with $, so its first level cannot have a ${...}".to_owned());
        }
        let qos = QoS::from_bits(keys.qos.unwrap_or(1)).ok_or("qos is 0, 1 or 2")?;
        let keeps_properties = keys.keep_properties.unwrap_or(false);
        Ok(RepublishConfig {
            topic,
            content: SinkPayloadFormat::of(content)?,
            qos,
            retain: keys.retain,
            keeps_properties,
        })
    }
}

impl SinkTarget for Republisher {
    /// It is `None` if the message has expired.
    type Item = Option<(Message, RowOrigin)>;

    fn encode(&mut self, row: &Row) -> Result<Self::Item, RuleFailure> {
        let RepublishConfig { topic, content, qos, retain, keeps_properties } = &self.config;
        let topic =
            String::from_utf8(topic.fill(&row.fields, append_escaped_topic_part)?).unwrap_or_default();
        let topic =
            Topic::new(&topic).map_err(|error| RuleFailure(format!("the topic is not valid: {error}")))?;
        let mut kept =
            row.origin.properties.as_deref().filter(|_| *keeps_properties).cloned().unwrap_or_default();
        if let Some(seconds) = &mut kept.expiry_secs {
            let waited = Duration::from_nanos(clock::cluster_ns().saturating_sub(row.id.at_ns)).as_secs();
            // An interval of 0 lets the message reach the subscribers that are there.
            let Some(left) = u64::from(*seconds).checked_sub(waited).filter(|left| *left > 0 || waited == 0)
            else {
                return Ok(None);
            };
            *seconds = left as u32;
        }
        let payload = content.bytes(row)?;
        kept.retain = retain.unwrap_or(kept.retain);
        kept.content_type = kept.content_type.filter(|_| content.is_payload());
        kept.is_utf8 = kept.is_utf8.filter(|_| content.is_payload() && str::from_utf8(&payload).is_ok());
        let message = message(topic, &payload, *qos, &kept, row);
        match self.broker.publishing.check_message(&message) {
            Err(error @ Unpublished::TooLarge(_)) => Err(RuleFailure(error.to_string())),
            _ => Ok(Some((message, row.origin.clone()))),
        }
    }

    async fn send(
        &mut self,
        items: &[Self::Item],
        _: WritePurpose,
    ) -> Result<TargetConfirmation, WriteFailure> {
        let messages: Vec<_> = items.iter().take(REPUBLISH_BATCH_MAX).map_while(Option::as_ref).collect();
        let Some((first, _)) = messages.first() else {
            return Ok(TargetConfirmation { skipped: 1, ..TargetConfirmation::all(1) });
        };
        self.broker.publishing.check_message(first).map_err(TargetUnavailable::because)?;
        match self.broker.publishing.publish_sink_messages(messages).await {
            Ok(0) => {
                Err(TargetUnavailable::because("the receivers have not confirmed the messages in time")
                    .into())
            }
            Ok(count) => Ok(TargetConfirmation::all(count)),
            Err(DetailedPublishError::Other(error @ (Unpublished::Topic | Unpublished::SystemTopic))) => {
                Err(WriteFailure::of(WriteFailureBlame::Row, 1, error))
            }
            Err(DetailedPublishError::Other(Unpublished::DelayedFull)) => {
                Err(TargetUnavailable::because("a budget for backlogs is used up").into())
            }
            Err(error) => Err(TargetUnavailable::because(error).into()),
        }
    }
}

/// Appends a value as one level, or the field `topic` with its levels. No value adds a wildcard, or a `$` at the beginning.
fn append_escaped_topic_part(name: &str, value: &[u8], topic: &mut Vec<u8>) -> Result<(), RuleFailure> {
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

/// Returns the message for a row. The user property `id` has the row's identifier, unless `kept` has one of that name.
pub(in crate::sink) fn message(
    topic: Topic<'_>,
    payload: &[u8],
    qos: QoS,
    kept: &RulePublishProperties,
    row: &Row,
) -> Message {
    let (id, users) =
        (row.id.to_string(), kept.users.iter().map(|(name, value)| (name.as_str(), value.as_str())));
    let own_id = users.clone().all(|(name, _)| name != "id").then_some(("id", &*id));
    let mark = row.origin.is_of_event.then(|| (EVENT_RULE_USER_PROPERTY, row.rule()));
    let properties = &PropertySet {
        payload_format_indicator: kept.is_utf8,
        message_expiry_interval_secs: kept.expiry_secs,
        content_type: kept.content_type.as_deref(),
        response_topic: kept.response_topic.as_deref().and_then(|topic| Topic::new(topic).ok()),
        correlation_data: kept.correlation_data.as_deref(),
        user_properties: users
            .filter(|(name, _)| *name != EVENT_RULE_USER_PROPERTY)
            .chain(own_id)
            .chain(mark)
            .collect(),
        ..PropertySet::EMPTY
    };
    let expires_at = kept.expiry_secs.map(|seconds| clock::now() + Duration::from_secs(seconds.into()));
    ApplicationMessage {
        retain: kept.retain,
        properties,
        expires_at,
        ..ApplicationMessage::plain(topic, payload, qos)
    }
    .to_message()
}
