//! Opens a bridge's connection to the other broker, and finds out which protocol version to use.

use std::io;
use std::time::Duration;

use rumormq_mqtt::codec::packet::{Connect, Packet, PropertySet, ProtocolVersion, QoS, ReasonCode};
use rumormq_mqtt::codec::{self, encode_or_empty};

use super::{BridgeConnectionError, BridgeConnectionPair};
use crate::bridge::greeting::{ConnAckLimits, goodbye, remote_cluster_name};
use crate::bridge::state_topic;
use crate::broker::{BRIDGE_CLUSTER_PROPERTY, BRIDGE_KEEP_ORDER_PROPERTY};
use crate::net::packet_stream::PacketStream;

/// Longest time for the other broker to accept the connection and to answer CONNECT.
const BRIDGE_CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// Longest time for the other broker to answer whether it is a RumorMQ.
const RUMORMQ_DETECTION_TIMEOUT: Duration = Duration::from_secs(3);
/// How long the other broker keeps the session of the bridge, in seconds.
const REMOTE_SESSION_EXPIRY_SECS: u32 = 7 * 24 * 3600;

impl BridgeConnectionPair {
    /// Opens the connection to the other broker, up to CONNACK. The bit in a 3.1.1 CONNECT that identifies a bridge is
    /// left out only if the broker is known to reject it, because the broker then echoes the bridge's own messages.
    pub(super) async fn connect_remote(
        &mut self,
    ) -> Result<(PacketStream, ConnAckLimits), BridgeConnectionError> {
        self.remote.read_again(&self.config, &self.options, self.node.file_check.clone()).await;
        if !std::mem::take(&mut self.lacks_bridge_bit) {
            let mut is_tried_without = false;
            loop {
                match self.open_remote_with_timeout(true).await {
                    Err(BridgeConnectionError::NoBridgeBit { is_certain })
                        if is_certain || is_tried_without =>
                    {
                        break;
                    }
                    // The broker may just have been down, behind a proxy that accepted the connection. So after a test
                    // connection without the bridge bit, the bit is tried once more.
                    Err(BridgeConnectionError::NoBridgeBit { .. }) => {
                        disconnect_test_connection(self.open_remote_with_timeout(false).await?).await
                    }
                    opened => return opened,
                }
                is_tried_without = true;
            }
        }
        let opened = self.open_remote_with_timeout(false).await?;
        self.lacks_bridge_bit = true;
        tracing::info!(
            bridge = self.config.name,
            "the other broker does not know the bridge bit of 3.1.1, and may send messages back"
        );
        Ok(opened)
    }

    async fn open_remote_with_timeout(
        &self,
        wants_bit: bool,
    ) -> Result<(PacketStream, ConnAckLimits), BridgeConnectionError> {
        tokio::time::timeout(BRIDGE_CONNECT_TIMEOUT, self.open_remote(wants_bit))
            .await
            .unwrap_or(Err(BridgeConnectionError::Silent))
    }

    async fn open_remote(
        &self,
        wants_bit: bool,
    ) -> Result<(PacketStream, ConnAckLimits), BridgeConnectionError> {
        let limits = self.node.broker.context.limits();
        let version = self.choose_remote_version().await.map_err(BridgeConnectionError::Unreachable)?;
        let stream = self
            .remote
            .connect(!self.topics.urgent.is_empty())
            .await
            .map_err(BridgeConnectionError::Unreachable)?;
        let mut remote = PacketStream::new(stream, limits.max_packet_size);
        let connect = Connect {
            version,
            // A new local session needs Clean Start, or the other broker could take reused packet identifiers for
            // retransmissions. A bridge with incoming topics omits it, to keep the messages queued there.
            clean_start: self.options.clean_session
                || self.is_new && !self.mappings.iter().any(|topic| topic.into),
            keep_alive_secs: u16::try_from(self.config.keep_alive.as_secs()).unwrap_or(u16::MAX),
            client_id: &self.client_id,
            will: state_topic::will(
                self.options.remote_state_topic.as_deref(),
                QoS::AtLeastOnce,
                !self.options.without_retain,
            ),
            username: self.config.username.as_deref(),
            password: self.remote.password.as_deref(),
            properties: PropertySet {
                session_expiry_interval_secs: (!self.options.clean_session)
                    .then_some(REMOTE_SESSION_EXPIRY_SECS),
                receive_maximum: Some(limits.session.receive_maximum),
                // No Maximum Packet Size: the other broker would drop larger messages without a word [MQTT-3.1.2-25].
                user_properties: vec![
                    (BRIDGE_CLUSTER_PROPERTY, &self.node.cluster),
                    BRIDGE_KEEP_ORDER_PROPERTY,
                ],
                ..PropertySet::EMPTY
            }
            .into(),
        };
        let mut frame = encode_or_empty(&Packet::Connect(Box::new(connect)), version);
        let has_bit = wants_bit && version != ProtocolVersion::V500;
        if has_bit {
            codec::set_bridge_bit(&mut frame);
        }
        // A broker without support for the bridge bit of 3.1.1 either refuses the CONNECT or closes the connection.
        let or_bit = |error| match has_bit {
            true => BridgeConnectionError::NoBridgeBit {
                is_certain: matches!(error, BridgeConnectionError::Refused(_)),
            },
            false => error,
        };
        let answer =
            remote.ask(&frame).await.map_err(|error| or_bit(BridgeConnectionError::Unreachable(error)))?;
        let Ok(Packet::ConnAck(connack)) = codec::decode(&answer, version) else {
            return Err(or_bit(BridgeConnectionError::NoConnAck));
        };
        match connack.reason {
            ReasonCode::Success => {}
            reason @ ReasonCode::UnsupportedProtocolVersion => {
                return Err(or_bit(BridgeConnectionError::Refused(reason)));
            }
            reason => return Err(BridgeConnectionError::Refused(reason)),
        }
        let mut accepted =
            ConnAckLimits::of(&connack, version, self.config.keep_alive, limits.session.max_inflight);
        if self.mappings.iter().any(|topic| topic.out && topic.qos == QoS::ExactlyOnce) {
            accepted.cap_in_flight_for_qos2();
        }
        accepted.peer.retain &= !self.options.without_retain;
        // If 3.1.1 is configured, both clusters may have the same name.
        let must_differ = self.config.version == ProtocolVersion::V500;
        match accepted.peer.cluster.as_ref().filter(|name| must_differ && **name == self.node.cluster) {
            Some(name) => Err(BridgeConnectionError::SameCluster(name.clone())),
            None => Ok((remote, accepted)),
        }
    }

    /// Returns the protocol version for the other broker. Another RumorMQ gets 5.0 even if 3.1.1 is configured, because
    /// only 5.0 messages carry the user properties that prevent loops.
    ///
    /// It is an error if the broker cannot be reached: it may be a RumorMQ that listens a moment later.
    async fn choose_remote_version(&self) -> io::Result<ProtocolVersion> {
        if self.config.version == ProtocolVersion::V500 {
            return Ok(ProtocolVersion::V500);
        }
        let question = async {
            let max_packet_size = self.node.broker.context.limits().max_packet_size;
            let remote = PacketStream::new(self.remote.connect(false).await?, max_packet_size);
            // A broker without 5.0 may close the connection.
            io::Result::Ok(self.is_rumormq(remote).await.unwrap_or(false))
        };
        let is_rumormq =
            tokio::time::timeout(RUMORMQ_DETECTION_TIMEOUT, question).await.unwrap_or(Ok(false))?;
        Ok(if is_rumormq { ProtocolVersion::V500 } else { self.config.version })
    }

    /// Asks the other broker whether it is a RumorMQ. This uses 5.0 on a separate connection without a session.
    async fn is_rumormq(&self, mut remote: PacketStream) -> io::Result<bool> {
        let version = ProtocolVersion::V500;
        let users = vec![(BRIDGE_CLUSTER_PROPERTY, self.node.cluster.as_str())];
        let connect = Connect {
            version,
            clean_start: true,
            keep_alive_secs: 0,
            client_id: "",
            will: None,
            username: self.config.username.as_deref(),
            password: self.remote.password.as_deref(),
            properties: PropertySet { user_properties: users, ..PropertySet::EMPTY }.into(),
        };
        let answer = remote.ask(&encode_or_empty(&Packet::Connect(Box::new(connect)), version)).await?;
        remote.output.extend_from_slice(&goodbye(version));
        // A broker without 5.0 may answer anything. Only a CONNACK with the `BRIDGE_CLUSTER_PROPERTY` property shows a RumorMQ.
        let says_so = |packet: Packet<'_>| matches!(packet, Packet::ConnAck(connack) if remote_cluster_name(&connack).is_some());
        let is_rumormq = codec::decode(&answer, version).is_ok_and(says_so);
        remote.progress(false).await?;
        Ok(is_rumormq)
    }
}

/// Sends DISCONNECT on a connection that was opened only to test whether the broker is up.
async fn disconnect_test_connection((mut remote, accepted): (PacketStream, ConnAckLimits)) {
    remote.output.extend_from_slice(&goodbye(accepted.peer.version));
    // A lost DISCONNECT is harmless: the will only says that the bridge is disconnected, which is true.
    let _ = tokio::time::timeout(RUMORMQ_DETECTION_TIMEOUT, remote.progress(false)).await;
}
