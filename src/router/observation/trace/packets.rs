//! Turns packets and messages into events. The events have everything that helps to understand what happened, and no
//! secrets. They never contain passwords or authentication data. Payloads and the values of user properties are
//! included only as far as requested.

use rumormq_access::jwt::looks_like_jwt;
use rumormq_mqtt::codec::packet::{
    Ack, Connect, Packet, PropertySet, ProtocolVersion, Publish, QoS, ReasonCodes, RetainHandling,
    SubscriptionOptions,
};
use rumormq_mqtt::message::ApplicationMessage;

use super::event::{Happening, TraceEvent, reason_text, truncate_event_text};

/// Most filters of a packet that are listed.
const TRACED_PACKET_FILTERS_MAX: usize = 32;

/// Returns the event for a packet that was received from a client or sent to it. It has at most `payload_max` bytes of
/// the payload.
pub fn packet(event: Happening, client: &str, packet: &Packet<'_>, payload_max: usize) -> TraceEvent {
    let mut event = TraceEvent::of(event, client);
    event.packet = Some(name(packet).to_owned());
    match packet {
        Packet::Connect(packet) => connect(event, packet, payload_max),
        Packet::ConnAck(packet) => {
            let event = event.because(packet.reason).with("session_present", packet.session_present);
            properties(event, &packet.properties, payload_max)
        }
        Packet::Publish(packet) => publish(event, packet, payload_max),
        Packet::PubAck(packet)
        | Packet::PubRec(packet)
        | Packet::PubRel(packet)
        | Packet::PubComp(packet) => {
            let Ack { packet_id, reason, properties: set } = packet;
            event.packet_id = Some(packet_id.get());
            properties(event.because(*reason), set, payload_max)
        }
        Packet::Subscribe(packet) => {
            event.packet_id = Some(packet.packet_id.get());
            let filters = packet.filters.iter().map(|(filter, options)| subscription(filter, *options));
            event.filters = filters.take(TRACED_PACKET_FILTERS_MAX).collect();
            properties(
                event.with_filter_total_if_truncated(packet.filters.len()),
                &packet.properties,
                payload_max,
            )
        }
        Packet::Unsubscribe(packet) => {
            event.packet_id = Some(packet.packet_id.get());
            event.filters = packet
                .filters
                .iter()
                .take(TRACED_PACKET_FILTERS_MAX)
                .map(|filter| truncate_event_text(filter))
                .collect();
            properties(
                event.with_filter_total_if_truncated(packet.filters.len()),
                &packet.properties,
                payload_max,
            )
        }
        Packet::SubAck(packet) | Packet::UnsubAck(packet) => {
            let ReasonCodes { packet_id, reasons, properties: set } = packet;
            event.packet_id = Some(packet_id.get());
            event.reasons =
                reasons.iter().take(TRACED_PACKET_FILTERS_MAX).map(|reason| reason_text(*reason)).collect();
            properties(event.with_filter_total_if_truncated(reasons.len()), set, payload_max)
        }
        Packet::PingReq | Packet::PingResp => event,
        Packet::Disconnect(packet) => {
            properties(event.because(packet.reason), &packet.properties, payload_max)
        }
        Packet::Auth(packet) => properties(event.because(packet.reason), &packet.properties, payload_max),
    }
}

/// Returns the event for a message, which may concern a client.
pub fn message(
    event: Happening,
    client: Option<&str>,
    application: &ApplicationMessage<'_>,
    payload_max: usize,
) -> TraceEvent {
    let mut event = TraceEvent { event, client: client.map(truncate_event_text), ..TraceEvent::default() };
    event.topic = Some(truncate_event_text(application.topic.as_str()));
    event.qos = Some(application.qos as u8);
    event.retain = Some(application.retain);
    event.payload_size = Some(application.payload.len());
    event.payload = payload(application.payload, payload_max);
    if let Some(json) = rumormq_rules::sparkplug::sparkplug_json_for_display(
        application.topic.as_str(),
        application.payload,
        payload_max,
    ) {
        event.details.insert("sparkplug".to_owned(), json);
    }
    properties(event, application.properties, payload_max)
}

impl TraceEvent {
    /// Adds the total number of filters if not all of them are listed.
    fn with_filter_total_if_truncated(self, filters: usize) -> TraceEvent {
        if filters > TRACED_PACKET_FILTERS_MAX { self.with("filters_in_all", filters) } else { self }
    }
}

fn name(packet: &Packet<'_>) -> &'static str {
    match packet {
        Packet::Connect(_) => "CONNECT",
        Packet::ConnAck(_) => "CONNACK",
        Packet::Publish(_) => "PUBLISH",
        Packet::PubAck(_) => "PUBACK",
        Packet::PubRec(_) => "PUBREC",
        Packet::PubRel(_) => "PUBREL",
        Packet::PubComp(_) => "PUBCOMP",
        Packet::Subscribe(_) => "SUBSCRIBE",
        Packet::SubAck(_) => "SUBACK",
        Packet::Unsubscribe(_) => "UNSUBSCRIBE",
        Packet::UnsubAck(_) => "UNSUBACK",
        Packet::PingReq => "PINGREQ",
        Packet::PingResp => "PINGRESP",
        Packet::Disconnect(_) => "DISCONNECT",
        Packet::Auth(_) => "AUTH",
    }
}

fn connect(event: TraceEvent, connect: &Connect<'_>, payload_max: usize) -> TraceEvent {
    let version = match connect.version {
        ProtocolVersion::V310 => "3.1",
        ProtocolVersion::V311 => "3.1.1",
        ProtocolVersion::V500 => "5.0",
    };
    let mut event = event
        .with("protocol", version)
        .with("clean_start", connect.clean_start)
        .with("keep_alive", connect.keep_alive_secs)
        .with_some(
            "username",
            connect.username.map(|name| if looks_like_jwt(name.as_bytes()) { "hidden" } else { name }),
        )
        .with_some("password", connect.password.map(|_| "hidden"));
    if let Some(will) = &connect.will {
        event = event
            .with("will_topic", will.topic.as_str())
            .with("will_qos", will.qos as u8)
            .with("will_retain", will.retain)
            .with("will_payload_size", will.payload.len())
            .with_some("will_payload", payload(will.payload, payload_max))
            .with_some("will_delay", will.properties.will_delay_interval_secs)
            .with_some("will_expiry", will.properties.message_expiry_interval_secs);
    }
    properties(event, &connect.properties, payload_max)
}

fn publish(mut event: TraceEvent, publish: &Publish<'_>, payload_max: usize) -> TraceEvent {
    event.topic = publish.topic.map(|topic| truncate_event_text(topic.as_str()));
    event.packet_id = publish.packet_id.map(|id| id.get());
    event.qos = Some(publish.qos as u8);
    event.retain = Some(publish.retain);
    event.dup = (publish.qos > QoS::AtMostOnce).then_some(publish.dup);
    event.payload_size = Some(publish.payload.len());
    event.payload = payload(publish.payload, payload_max);
    properties(event, &publish.properties, payload_max)
}

fn subscription(filter: &str, options: SubscriptionOptions) -> String {
    let mut text = format!("{} qos={}", truncate_event_text(filter), options.qos as u8);
    for (set, name) in
        [(options.no_local, " no-local"), (options.retain_as_published, " retain-as-published")]
    {
        text.push_str(if set { name } else { "" });
    }
    text.push_str(match options.retain_handling {
        RetainHandling::Send => "",
        RetainHandling::SendIfNew => " retained-if-new",
        RetainHandling::DoNotSend => " no-retained",
    });
    text
}

/// Returns the beginning of a payload, or `None` if payloads were not requested.
fn payload(payload: &[u8], max: usize) -> Option<String> {
    let shown = &payload[..payload.len().min(max)];
    (max > 0).then(|| {
        let more = if shown.len() < payload.len() { "…" } else { "" };
        format!("{}{more}", String::from_utf8_lossy(shown))
    })
}

fn properties(event: TraceEvent, set: &PropertySet<'_>, payload_max: usize) -> TraceEvent {
    let identifiers: Vec<String> = set.subscription_identifiers.iter().map(ToString::to_string).collect();
    let user = match set.user_properties.as_slice() {
        [] => None,
        pairs if payload_max == 0 => {
            let names: Vec<&str> = pairs.iter().map(|(name, _)| *name).collect();
            Some(names.join(" "))
        }
        pairs => {
            let pairs: Vec<String> = pairs.iter().map(|(name, value)| format!("{name}={value}")).collect();
            Some(pairs.join(" "))
        }
    };
    event
        .with_some("payload_is_text", set.payload_format_indicator)
        .with_some("message_expiry", set.message_expiry_interval_secs)
        .with_some("content_type", set.content_type)
        .with_some("response_topic", set.response_topic.map(|topic| topic.as_str()))
        .with_some("correlation_data_size", set.correlation_data.map(<[u8]>::len))
        .with_some("subscription_identifiers", Some(identifiers.join(" ")).filter(|text| !text.is_empty()))
        .with_some("session_expiry", set.session_expiry_interval_secs)
        .with_some("assigned_client_identifier", set.assigned_client_identifier)
        .with_some("server_keep_alive", set.server_keep_alive_secs)
        .with_some("authentication_method", set.authentication_method)
        .with_some("authentication_data", set.authentication_data.map(|_| "hidden"))
        .with_some("response_information", set.response_information)
        .with_some("server_reference", set.server_reference)
        .with_some("reason_string", set.reason_string)
        .with_some("receive_maximum", set.receive_maximum)
        .with_some("topic_alias_maximum", set.topic_alias_maximum)
        .with_some("topic_alias", set.topic_alias)
        .with_some("maximum_qos", set.maximum_qos.map(|qos| qos as u8))
        .with_some("retain_available", set.retain_available)
        .with_some("maximum_packet_size", set.maximum_packet_size)
        .with_some("user_properties", user)
}
