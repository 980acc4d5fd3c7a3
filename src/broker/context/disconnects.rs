//! The reasons for disconnects. They are counted, and logged if the broker has ended the connection.

use std::fmt;
use std::net::SocketAddr;

use rumormq_mqtt::codec::packet::ReasonCode;
use strum::{IntoStaticStr, VariantArray};

use super::BrokerContext;
use super::incidents::IncidentKind;
use crate::broker::client::BrokerCloseReason;

/// The reason why a connection of a client has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum DisconnectReason {
    /// The client sent DISCONNECT.
    ByClient,
    /// The client, or the network, closed the connection without a DISCONNECT.
    ConnectionClosed,
    /// The connection ended before a CONNECT was accepted or refused: the client was silent, or did not speak MQTT.
    NotConnected,
    /// The client's CONNECT was refused.
    Refused,
    /// The client was silent for longer than its Keep Alive allows.
    KeepAliveTimeout,
    /// Another connection has taken over the client identifier.
    TakenOver,
    /// An operator ended the connection.
    Kicked,
    /// The access rules no longer allow one of the client's subscriptions.
    NotAuthorized,
    /// The client's token has expired.
    TokenExpired,
    /// The client's certificate is revoked.
    CertificateRevoked,
    /// The client was banned.
    Banned,
    /// The client's user was disabled or removed.
    Disabled,
    /// Another client has taken over this client's exclusive subscription.
    ExclusiveLost,
    /// The client has not acknowledged a job within the `ack_wait` of its queue.
    AckWait,
    /// The client sent bytes that are not a valid packet.
    MalformedPacket,
    /// The client sent a packet that is not allowed at this point.
    ProtocolError,
    /// The client sent a packet above the limit.
    PacketTooLarge,
    /// The client had more unacknowledged packets or topic filters than it may.
    QuotaExceeded,
    /// The client sent an invalid topic, topic alias or payload.
    InvalidMessage,
    /// The client used a feature that the node does not offer.
    NotSupported,
    /// The node stops, or moves its clients to other nodes.
    ShuttingDown,
}

use DisconnectReason::*;

impl DisconnectReason {
    /// Every reason.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the value of the metric's `reason` label.
    pub fn label(self) -> &'static str {
        self.into()
    }

    /// Returns the reason for a connection that another task has asked to end.
    pub fn of_close(close: BrokerCloseReason) -> DisconnectReason {
        match close {
            BrokerCloseReason::TakenOver { .. } => TakenOver,
            BrokerCloseReason::Kicked { .. } => Kicked,
            BrokerCloseReason::SubscriptionLost => ExclusiveLost,
            BrokerCloseReason::AckWait => AckWait,
            BrokerCloseReason::Forbidden => NotAuthorized,
            BrokerCloseReason::TokenExpired => TokenExpired,
            BrokerCloseReason::CertificateRevoked => CertificateRevoked,
            BrokerCloseReason::Banned => Banned,
            BrokerCloseReason::Disabled => Disabled,
            BrokerCloseReason::ShuttingDown | BrokerCloseReason::Leaving => ShuttingDown,
            BrokerCloseReason::DiskFailed => ConnectionClosed,
        }
    }

    /// Returns the reason for a connection that ends with this DISCONNECT of the broker.
    pub fn of_code(code: ReasonCode) -> DisconnectReason {
        match code {
            ReasonCode::KeepAliveTimeout => KeepAliveTimeout,
            ReasonCode::MalformedPacket => MalformedPacket,
            ReasonCode::PacketTooLarge => PacketTooLarge,
            ReasonCode::QuotaExceeded | ReasonCode::ReceiveMaximumExceeded => QuotaExceeded,
            ReasonCode::NotAuthorized => NotAuthorized,
            ReasonCode::MaximumConnectTime => TokenExpired,
            ReasonCode::TopicNameInvalid
            | ReasonCode::TopicFilterInvalid
            | ReasonCode::TopicAliasInvalid
            | ReasonCode::PayloadFormatInvalid => InvalidMessage,
            ReasonCode::RetainNotSupported
            | ReasonCode::QoSNotSupported
            | ReasonCode::SharedSubscriptionsNotSupported
            | ReasonCode::SubscriptionIdentifiersNotSupported
            | ReasonCode::WildcardSubscriptionsNotSupported => NotSupported,
            _ => ProtocolError,
        }
    }

    /// Returns what happened, as a part of a sentence.
    pub(crate) fn cause(self) -> &'static str {
        match self {
            ByClient => "it sent DISCONNECT",
            ShuttingDown => "its node stopped, or moved its clients",
            _ => self.explanation().map_or("it or the network closed the connection", |(what, _)| what),
        }
    }

    /// Returns what happened and what would help, if the broker has ended the connection for a reason that its operator
    /// may not know.
    pub(crate) fn explanation(self) -> Option<(&'static str, &'static str)> {
        Some(match self {
            ByClient | ConnectionClosed | NotConnected | Refused | ShuttingDown => return None,
            KeepAliveTimeout => (
                "it was silent for one and a half times its keep alive",
                "look at its network, or give it a longer keep alive",
            ),
            TakenOver => (
                "another connection has its client identifier now",
                "if that is another device, give each a client identifier of its own",
            ),
            Kicked => (
                "an operator has disconnected it, or another node has published its will",
                "it may connect again",
            ),
            NotAuthorized => {
                ("it may not do what it does any more", "see acl_file, or the password that it gave")
            }
            TokenExpired => (
                "its JWT or its permission has expired",
                "it may connect again with a new one; clients of 5.0 can renew it before, see the documentation of JWTs",
            ),
            CertificateRevoked => (
                "its certificate is revoked",
                "if that is a mistake, give it a new one; see tls_client_crl_file",
            ),
            Banned => ("it was banned", "`rumormq bans` says why, and `rumormq unban` lets it in"),
            Disabled => {
                ("its user was disabled or removed", "`rumormq users enable` or `users add` lets it in")
            }
            AckWait => (
                "it has not acknowledged a job in time",
                "check the worker, or raise the ack_wait of its queue",
            ),
            ExclusiveLost => (
                "another client has the subscription that it had exclusively",
                "let only one client subscribe to $exclusive/TOPIC at a time",
            ),
            MalformedPacket | ProtocolError => (
                "it does not keep to the protocol",
                "update its software; `rumormq trace --client` shows what it sends",
            ),
            PacketTooLarge => {
                ("it sent a packet above the limit", "raise max_packet_size, or have it send less at a time")
            }
            QuotaExceeded => (
                "it had more under way than it may, or the node had no room for its publish",
                "check `rumormq status`, and have it keep to the Receive Maximum and to max_filters_per_subscribe",
            ),
            InvalidMessage => (
                "it sent a topic, a topic alias or a payload that is not what it has to be",
                "`rumormq trace --client` shows what it sends",
            ),
            NotSupported => (
                "it used what this node is configured not to offer",
                "see max_qos, retain_available and the settings beside them",
            ),
        })
    }
}

/// The end of a client's connection.
pub struct Disconnected<'a> {
    pub reason: DisconnectReason,
    /// The client identifier.
    pub client: &'a str,
    /// The client's address.
    pub peer: Option<SocketAddr>,
    /// Details of the error.
    pub detail: Option<&'a dyn fmt::Display>,
}

impl BrokerContext {
    /// Counts the end of a connection on which no CONNECT was accepted.
    pub fn count_disconnect(&self, reason: DisconnectReason) {
        self.metrics.disconnects.with_label_values(&[reason.label()]).inc();
    }

    /// Logs a CONNECT that was refused. Clients that failed to authenticate, or found no room, were logged before.
    pub fn note_refused(&self, client: &str, peer: Option<SocketAddr>, code: ReasonCode) {
        let advice = match code {
            ReasonCode::ClientIdentifierNotValid => {
                "its client identifier is longer than max_client_id_len, has a control character, begins with $bridge/ or $mount/, belongs \
                 to another user, or is empty though it asks for a persistent session or assign_client_ids is off"
            }
            ReasonCode::TopicNameInvalid => "the topic of its will has a wildcard or a control character",
            ReasonCode::PacketTooLarge => "raise max_connect_size, or have it accept larger packets",
            ReasonCode::UnsupportedProtocolVersion => "it speaks neither MQTT 3.1, 3.1.1 nor 5.0",
            ReasonCode::QoSNotSupported => "the QoS of its will is above max_qos",
            ReasonCode::RetainNotSupported => "its will is to be retained, and retain_available is off",
            ReasonCode::MalformedPacket | ReasonCode::ProtocolError | ReasonCode::PayloadFormatInvalid => {
                "its CONNECT does not keep to the protocol: update its software"
            }
            _ => return,
        };
        self.incidents.note(client, IncidentKind::Refused, advice);
        let (address, cause) = (peer.map(tracing::field::display), format!("{code:?}"));
        tracing::info!(client, remote_address = address, cause, "client refused: {advice}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reason_has_a_label_of_its_own() {
        let labels: std::collections::BTreeSet<_> = DisconnectReason::ALL.map(DisconnectReason::label).into();
        assert_eq!(labels.len(), DisconnectReason::ALL.len());
    }
}
