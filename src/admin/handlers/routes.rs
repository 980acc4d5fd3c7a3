//! Requests about topics: their subscribers, retained messages and publishes.

use std::time::{Duration, Instant};

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use rumormq_machine::{clock, spawn_blocking};
use rumormq_mqtt::codec::packet::{PropertySet, QoS};
use rumormq_mqtt::message::{ApplicationMessage, Message};
use rumormq_mqtt::topic::{Topic, TopicFilter, discouraged_character};

use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::page::{RetainedQuery, RoutesQuery};
use crate::admin::parameters::{MatchParameters, RetainedParameters, RoutesParameters, TopicParameter, part};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{
    ClearedView, ConsumersView, PublishProperties, PublishRequest, PublishedView, RetainedPage, RoutesPage,
};
use crate::broker::Published;

pub(in crate::admin) async fn routes(
    State(shared): ApiView,
    given: RoutesParameters,
) -> Result<Json<RoutesPage>, ApiError> {
    let part = part(given.limit, given.cursor)?;
    let away = given.away.unwrap_or(false);
    Ok(Json(shared.view.routes(&RoutesQuery { filter: given.filter, node: given.node, away, part })))
}

pub(in crate::admin) async fn matches(
    State(shared): ApiView,
    given: MatchParameters,
) -> Result<Json<ConsumersView>, ApiError> {
    let topic = topic("topic", &given.topic)?;
    let [queues, rules, histories] =
        shared.view.inspection().map(|node| node.consumers(topic)).unwrap_or_default();
    Ok(Json(ConsumersView { subscribers: shared.view.matches(topic), queues, rules, histories }))
}

pub(in crate::admin) async fn retained(
    State(shared): ApiView,
    given: RetainedParameters,
) -> Result<Json<RetainedPage>, ApiError> {
    let part = part(given.limit, given.cursor)?;
    let filter = given.filter.map(|filter| TopicFilter::parse(&filter)).transpose();
    let filter = filter.map_err(|error| ApiError::bad_request(format!("filter: {error}")))?;
    let query = RetainedQuery { filter, part };
    let page = spawn_blocking(move || shared.view.retained(&query)).await;
    // The task does not panic. If it did, the answer would be empty.
    Ok(Json(page.unwrap_or_default()))
}

pub(in crate::admin) async fn clear_retained(
    State(shared): ApiView,
    requester: Requester,
    given: TopicParameter,
) -> Result<Json<ClearedView>, ApiError> {
    requester.begins(&given.topic);
    match shared.view.clear_retained(topic("topic", &given.topic)?) {
        true => Ok(Json(ClearedView { topic: given.topic })),
        false => Err(ApiError::not_found(format!("{} has no retained message", given.topic))),
    }
}

pub(in crate::admin) async fn publish(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<PublishedView>, ApiError> {
    let request: PublishRequest = json(&read_whole_body(body).await?)?;
    let message = message(&request, clock::now())?;
    requester.begins(format_args!("{}{}", request.topic, if request.retain { ", retained" } else { "" }));
    let Published { matched, acknowledged } = shared.view.publish_for_api(message).await?;
    Ok(Json(PublishedView { topic: request.topic, matched, acknowledged }))
}

fn message(request: &PublishRequest, now: Instant) -> Result<Message, ApiError> {
    let payload = bytes_from_text_or_base64(
        ("payload", &request.payload),
        ("payload_base64", &request.payload_base64),
    )?;
    let PublishProperties { correlation_data, correlation_data_base64, .. } = &request.properties;
    let correlation = bytes_from_text_or_base64(
        ("correlation_data", correlation_data),
        ("correlation_data_base64", correlation_data_base64),
    )?;
    let given = &request.properties;
    let indicator = match given.payload_format_indicator {
        Some(2..) => return Err(ApiError::bad_request("payload_format_indicator is 0 or 1")),
        indicator => indicator.map(|indicator| indicator == 1),
    };
    let response_topic = given
        .response_topic
        .as_deref()
        .map(|name| parse_deliverable_topic("response_topic", name))
        .transpose()?;
    let pairs = given.user_properties.pairs();
    let texts = pairs.iter().flat_map(|(name, value)| [*name, *value]).chain(given.content_type.as_deref());
    if texts.into_iter().any(|text| text.contains('\0')) {
        return Err(ApiError::bad_request("an MQTT string must not contain U+0000"));
    }
    let properties = PropertySet {
        payload_format_indicator: indicator,
        content_type: given.content_type.as_deref(),
        response_topic,
        correlation_data: correlation.as_deref(),
        user_properties: pairs,
        ..PropertySet::EMPTY
    };
    let expiry = given.message_expiry_interval.map(|secs| now + Duration::from_secs(secs.into()));
    let qos = QoS::from_bits(request.qos).ok_or_else(|| ApiError::bad_request("qos is 0, 1 or 2"))?;
    let application = ApplicationMessage {
        topic: parse_deliverable_topic("topic", &request.topic)?,
        payload: payload.as_deref().unwrap_or_default(),
        backing: None,
        qos,
        retain: request.retain,
        properties: &properties,
        expires_at: expiry,
    };
    Ok(application.to_message())
}

/// Returns the bytes that are given as text or in Base64.
fn bytes_from_text_or_base64(
    (name, text): (&str, &Option<String>),
    (encoded_name, encoded): (&str, &Option<String>),
) -> Result<Option<Vec<u8>>, ApiError> {
    match (text, encoded) {
        (Some(_), Some(_)) => {
            Err(ApiError::bad_request(format!("{name} and {encoded_name} cannot both be given")))
        }
        (Some(text), None) => Ok(Some(text.as_bytes().to_vec())),
        (None, Some(encoded)) => {
            let decoded = BASE64_STANDARD.decode(encoded);
            Ok(Some(decoded.map_err(|error| ApiError::bad_request(format!("{encoded_name}: {error}")))?))
        }
        (None, None) => Ok(None),
    }
}

/// Returns the topic if subscribers can receive messages with it.
fn parse_deliverable_topic<'a>(what: &str, name: &'a str) -> Result<Topic<'a>, ApiError> {
    match discouraged_character(name) {
        Some(character) => {
            Err(ApiError::bad_request(format!("{what}: a topic does not contain {character:?}")))
        }
        None => topic(what, name),
    }
}

fn topic<'a>(what: &str, name: &'a str) -> Result<Topic<'a>, ApiError> {
    Topic::new(name).map_err(|error| ApiError::bad_request(format!("{what}: {error}")))
}
