//! A client's connection to a simulated node.

use std::io;
use std::time::Duration;

use rumormq::codec::packet::{
    Ack, Connect, PacketId, Properties, PropertySet, ProtocolVersion, Publish, QoS, ReasonCode,
    RetainHandling, Subscribe, SubscriptionOptions, Will,
};
use rumormq::codec::{self, Packet};
use rumormq::machine::socket::{self, SocketStream};
use rumormq::topic::Topic;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;

use crate::nodes::MQTT_PORT;
use crate::world::{HostId, address_of};

/// The Keep Alive of all clients.
pub const KEEP_ALIVE_SECS: u16 = 10;
/// The Session Expiry Interval of a session that outlives its connection.
pub const EXPIRY_SECS: u32 = 86_400;
/// How long a client waits for its CONNACK.
const CONNECT_MAX: Duration = Duration::from_secs(10);

pub struct Connection {
    stream: SocketStream,
    version: ProtocolVersion,
    input: Vec<u8>,
}

/// The content of a CONNECT.
pub struct Login<'a> {
    pub id: &'a str,
    pub version: ProtocolVersion,
    /// Whether the session outlives the connection.
    pub lasts: bool,
    /// The topic, the payload and the delay in seconds of a retained will with QoS 2.
    pub will: Option<(&'a str, &'a str, Option<u32>)>,
}

impl Connection {
    /// Connects to a node. Also returns Session Present.
    pub async fn open(node: HostId, login: Login<'_>) -> io::Result<(Connection, bool)> {
        Connection::open_for(node, login, EXPIRY_SECS).await
    }

    /// Like [`Connection::open`]. A lasting session has this expiry interval.
    pub async fn open_for(
        node: HostId,
        login: Login<'_>,
        expiry_secs: u32,
    ) -> io::Result<(Connection, bool)> {
        let Login { id, version, lasts, will } = login;
        let will = will.map(|(name, payload, will_delay_interval_secs)| Will {
            topic: topic(name),
            payload: payload.as_bytes(),
            qos: QoS::ExactlyOnce,
            retain: true,
            properties: PropertySet { will_delay_interval_secs, ..PropertySet::EMPTY }.into(),
        });
        let expiry = lasts.then_some(expiry_secs);
        let connect = Connect {
            version,
            clean_start: !lasts,
            keep_alive_secs: KEEP_ALIVE_SECS,
            client_id: id,
            will,
            username: None,
            password: None,
            properties: PropertySet { session_expiry_interval_secs: expiry, ..PropertySet::EMPTY }.into(),
        };
        let opening = async {
            let stream = socket::connect(address_of(node, MQTT_PORT)).await?;
            let mut connection = Connection { stream, version, input: Vec::new() };
            connection.send(Packet::Connect(Box::new(connect))).await?;
            let frame = connection.receive().await?;
            match connection.decode(&frame) {
                Packet::ConnAck(ack) if !ack.reason.is_error() => Ok((connection, ack.session_present)),
                _ => Err(io::ErrorKind::ConnectionRefused.into()),
            }
        };
        timeout(CONNECT_MAX, opening).await?
    }

    pub async fn send(&mut self, packet: Packet<'_>) -> io::Result<()> {
        let mut bytes = Vec::new();
        codec::encode(&packet, self.version, u32::MAX, &mut bytes).expect("a valid packet");
        self.stream.write_all(&bytes).await
    }

    /// Returns the bytes of the next packet. Nothing is lost if the future is dropped.
    pub async fn receive(&mut self) -> io::Result<Vec<u8>> {
        loop {
            let length = codec::frame_len(&self.input, u32::MAX).expect("the node sends valid packets");
            if let Some(length) = length.filter(|length| *length <= self.input.len()) {
                return Ok(self.input.drain(..length).collect());
            }
            self.input.reserve(1024);
            if self.stream.read_buf(&mut self.input).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
    }

    pub fn decode<'a>(&self, frame: &'a [u8]) -> Packet<'a> {
        codec::decode(frame, self.version).expect("the node sends valid packets")
    }
}

fn topic(name: &str) -> Topic<'_> {
    Topic::new(name).expect("a topic")
}

pub fn ack(packet_id: PacketId) -> Ack<'static> {
    Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE }
}

pub fn publish<'a>(name: &'a str, payload: &'a str, qos: QoS, packet_id: PacketId) -> Publish<'a> {
    Publish {
        dup: false,
        qos,
        retain: false,
        topic: Some(topic(name)),
        packet_id: Some(packet_id),
        properties: Properties::NONE,
        payload: payload.as_bytes(),
    }
}

pub fn subscribe<'a>(filters: &[&'a str], qos: QoS, packet_id: PacketId) -> Packet<'a> {
    let options = SubscriptionOptions {
        qos,
        no_local: false,
        retain_as_published: false,
        retain_handling: RetainHandling::Send,
    };
    let filters = filters.iter().map(|filter| (*filter, options)).collect();
    Packet::Subscribe(Subscribe { packet_id, filters, properties: Properties::NONE })
}
