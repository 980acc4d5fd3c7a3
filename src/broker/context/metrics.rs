//! The metrics of the broker, with the names and units of Prometheus.

use prometheus::core::Collector;
use prometheus::{Histogram, HistogramOpts, IntCounter, IntCounterVec, IntGauge, Opts, Registry};
use rumormq_access::ConnectDenial;
use rumormq_storage::backlog::LossReason;
use strum::VariantNames;

use super::disconnects::DisconnectReason;

/// The metrics of the broker. Tasks update frequent counters once before they yield, not for each message.
#[derive(Debug)]
pub struct BrokerMetrics {
    /// The registry of all these metrics.
    pub registry: Registry,
    /// Open client connections.
    pub connections: IntGauge,
    /// CONNECT packets by result.
    pub connects: IntCounterVec,
    /// Ends of connections, by reason.
    pub disconnects: IntCounterVec,
    /// Connections that failed before MQTT began, by listener and reason.
    pub handshake_failures: IntCounterVec,
    /// Times that a limit against abuse has taken effect, by its setting.
    pub limits_reached: IntCounterVec,
    /// Authentications of clients, by result.
    pub authentications: IntCounterVec,
    /// Publishes received, by QoS.
    pub messages_received: [IntCounter; 3],
    /// Messages delivered, counted for each subscriber, by QoS.
    pub messages_delivered: [IntCounter; 3],
    /// Messages dropped, counted for each subscriber, by reason.
    pub messages_dropped: IntCounterVec,
    /// Acknowledged messages that were lost, by reason.
    pub messages_lost: IntCounterVec,
    /// Time from reading a publish until it is written to its subscribers on this node.
    pub delivery_seconds: Histogram,
    /// Bytes read from clients.
    pub bytes_in: IntCounter,
    /// Bytes written to clients.
    pub bytes_out: IntCounter,
    /// Packets read from clients, by their type's number.
    pub packets_in: [IntCounter; 16],
    /// Packets written for clients.
    pub packets_out: SentPacketCounters,
    /// Sessions that have expired after their connection had ended.
    pub sessions_expired: IntCounter,
    /// Exclusive subscriptions that ended because a client of another node had a later claim.
    pub exclusive_lost: IntCounter,
    /// SUBACKs sent before every peer had the route.
    pub suback_timeouts: IntCounter,
    /// HTTP requests that were refused because of their source or token.
    pub http_refused: IntCounter,
}

/// Packets written to connections of clients, by type.
#[derive(Debug)]
pub struct SentPacketCounters {
    pub connack: IntCounter,
    pub publish: IntCounter,
    pub puback: IntCounter,
    pub pubrec: IntCounter,
    pub pubrel: IntCounter,
    pub pubcomp: IntCounter,
    pub suback: IntCounter,
    pub unsuback: IntCounter,
    pub pingresp: IntCounter,
    pub disconnect: IntCounter,
    pub auth: IntCounter,
}

/// The types of packets that clients send, by number (2.1.2). The others are errors.
const INBOUND_PACKET_TYPE_LABELS: [&str; 16] = [
    "invalid",
    "connect",
    "invalid",
    "publish",
    "puback",
    "pubrec",
    "pubrel",
    "pubcomp",
    "subscribe",
    "invalid",
    "unsubscribe",
    "invalid",
    "pingreq",
    "invalid",
    "disconnect",
    "auth",
];

/// The limits that are counted when they take effect.
const ABUSE_LIMIT_LABELS: [&str; 11] = [
    "max_subscriptions",
    "max_filters_per_subscribe",
    "max_connect_rate",
    "max_connect_rate_per_address",
    "max_connections_per_address",
    "max_message_rate",
    "max_byte_rate",
    "max_memory",
    "max_lag",
    "ban_after_failures",
    "ban_after_connects",
];

/// The reasons for dropped messages that are known in advance.
const DROP_REASON_LABELS: [&str; 14] = [
    "backlog_full",
    "delayed_full",
    "denied",
    "disk_full",
    "expired",
    "forward_full",
    "offline",
    "packet_too_large",
    "queue_full",
    "retained_full",
    "shared_buffer_full",
    "slow_consumer",
    "system_topic",
    "topic_invalid",
];

impl BrokerMetrics {
    /// Returns the number of connected clients.
    pub fn connected(&self) -> usize {
        usize::try_from(self.connections.get()).unwrap_or(0)
    }

    /// Returns the number of dropped messages, for all reasons.
    pub fn dropped(&self) -> u64 {
        sum(&self.messages_dropped)
    }

    /// Returns the dropped messages by reason.
    pub fn dropped_by_reason(&self) -> std::collections::BTreeMap<String, u64> {
        let families = self.messages_dropped.collect();
        let metrics = families.iter().flat_map(|family| family.get_metric());
        metrics
            .filter_map(|it| {
                Some((it.get_label().first()?.value().to_owned(), it.get_counter().get_value() as u64))
            })
            .collect()
    }

    /// Returns the number of acknowledged messages that are lost.
    pub fn lost(&self) -> u64 {
        sum(&self.messages_lost)
    }

    /// Returns the number of packets that were read from clients, of all types.
    pub fn packets_received(&self) -> u64 {
        // All invalid packet types share one counter, which must be added only once.
        let distinct =
            |at: &usize| *at == 0 || INBOUND_PACKET_TYPE_LABELS[*at] != INBOUND_PACKET_TYPE_LABELS[0];
        (0..INBOUND_PACKET_TYPE_LABELS.len()).filter(distinct).map(|at| self.packets_in[at].get()).sum()
    }

    /// Returns the number of CONNECT packets, with all results.
    pub fn connects_attempted(&self) -> u64 {
        sum(&self.connects)
    }

    /// Creates all metrics at zero, registered under `rumormq_`.
    pub fn new() -> BrokerMetrics {
        let registry = Registry::new();
        let counters = |name: &str, help: &str, labels: &[&str]| {
            let family = IntCounterVec::new(Opts::new(format!("rumormq_{name}"), help), labels)
                .expect("metric names are literals");
            registry.register(Box::new(family.clone())).expect("metric names are distinct");
            family
        };
        let counter = |name: &str, help: &str| {
            let counter =
                IntCounter::new(format!("rumormq_{name}"), help).expect("metric names are literals");
            registry.register(Box::new(counter.clone())).expect("metric names are distinct");
            counter
        };
        // All known values exist from the beginning, so that monitoring sees their first increase.
        let with = |family: IntCounterVec, values: &[&str]| {
            for value in values {
                family.with_label_values(&[value]);
            }
            family
        };
        let by_qos = |family: &IntCounterVec| ["0", "1", "2"].map(|qos| family.with_label_values(&[qos]));
        let received = counters("messages_received_total", "Publishes received from clients.", &["qos"]);
        let delivered =
            counters("messages_delivered_total", "Messages delivered to subscribers on this node.", &["qos"]);
        let dropped =
            counters("messages_dropped_total", "Messages not delivered, or not retained.", &["reason"]);
        let lost =
            counters("messages_lost_total", "Acknowledged messages that will never arrive.", &["reason"]);
        let connects = counters("connect_total", "CONNECT packets, by result.", &["result"]);
        let authentications = counters("auth_total", "Authentications of clients, by result.", &["result"]);
        let bytes = counters("bytes_total", "Bytes exchanged with clients.", &["direction"]);
        let packets = counters(
            "packets_total",
            "MQTT packets received from clients and sent to them.",
            &["direction", "type"],
        );
        let out = |name| packets.with_label_values(&["out", name]);
        let connections =
            IntGauge::new("rumormq_connections", "Open client connections.").expect("a valid name");
        registry.register(Box::new(connections.clone())).expect("metric names are distinct");
        let delivery_seconds = Histogram::with_opts(
            HistogramOpts::new(
                "rumormq_delivery_seconds",
                "Time from reading a publish to writing it to its subscribers' sockets. Publishes from other nodes \
                 are included. It is a sample: one publish of each read is timed, and at most one per millisecond and thread.",
            )
            .buckets(prometheus::exponential_buckets(0.00001, 2.5, 16).expect("a valid range")),
        )
        .expect("a valid name");
        registry.register(Box::new(delivery_seconds.clone())).expect("metric names are distinct");
        BrokerMetrics {
            connections,
            delivery_seconds,
            connects: with(connects, &["accepted", "refused", "full", "crowded_out"]),
            disconnects: with(
                counters(
                    "disconnects_total",
                    "Connections of clients that have ended, by reason.",
                    &["reason"],
                ),
                &DisconnectReason::ALL.map(DisconnectReason::label),
            ),
            handshake_failures: counters(
                "handshake_failures_total",
                "Connections that failed before MQTT began.",
                &["listener", "reason"],
            ),
            limits_reached: with(
                counters(
                    "limits_reached_total",
                    "Times that a limit for clients that are broken or hostile has taken effect.",
                    &["limit"],
                ),
                &ABUSE_LIMIT_LABELS,
            ),
            authentications: with(
                with(authentications, &["accepted", "accepted_again"]),
                ConnectDenial::VARIANTS,
            ),
            messages_received: by_qos(&received),
            messages_delivered: by_qos(&delivered),
            messages_dropped: with(dropped, &DROP_REASON_LABELS),
            messages_lost: with(lost, &LossReason::ALL.map(LossReason::label)),
            bytes_in: bytes.with_label_values(&["in"]),
            bytes_out: bytes.with_label_values(&["out"]),
            packets_in: INBOUND_PACKET_TYPE_LABELS.map(|name| packets.with_label_values(&["in", name])),
            packets_out: SentPacketCounters {
                connack: out("connack"),
                publish: out("publish"),
                puback: out("puback"),
                pubrec: out("pubrec"),
                pubrel: out("pubrel"),
                pubcomp: out("pubcomp"),
                suback: out("suback"),
                unsuback: out("unsuback"),
                pingresp: out("pingresp"),
                disconnect: out("disconnect"),
                auth: out("auth"),
            },
            sessions_expired: counter(
                "sessions_expired_total",
                "Sessions that expired before their client reconnected.",
            ),
            exclusive_lost: counter(
                "exclusive_lost_total",
                "Exclusive subscriptions lost to a later subscriber on another node.",
            ),
            suback_timeouts: counter(
                "suback_timeouts_total",
                "SUBACKs sent before a slow or distant node had confirmed the route.",
            ),
            http_refused: counter(
                "http_refused_total",
                "HTTP requests refused because of their source or their credentials.",
            ),
            registry,
        }
    }
}

fn sum(family: &IntCounterVec) -> u64 {
    let families = family.collect();
    let metrics = families.iter().flat_map(|family| family.get_metric());
    metrics.map(|metric| metric.get_counter().get_value() as u64).sum()
}

impl Default for BrokerMetrics {
    fn default() -> Self {
        BrokerMetrics::new()
    }
}
