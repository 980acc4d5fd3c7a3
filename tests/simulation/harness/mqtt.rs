//! A client's connection to a simulated node.

use std::io;
use std::time::Duration;

use rumormq::codec::Packet;
use rumormq::codec::packet::{Ack, Connect, PacketId, PropertySet, ProtocolVersion, Publish, QoS, Will};
use rumormq::topic::Topic;
use rumormq_machine::socket::{self, SocketStream};
use support::packets::{self, Frame, Input};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;

use crate::harness::nodes::MQTT_PORT;
use crate::harness::world::{HostId, Millis, address_of};

/// The Keep Alive of all clients.
pub const KEEP_ALIVE_SECS: u16 = 10;
/// The Session Expiry Interval of a session that outlives its connection.
pub const EXPIRY_SECS: u32 = 86_400;
/// How long a client waits for its CONNACK.
const CONNECT_MAX: Duration = Duration::from_secs(10);

pub struct Connection {
    stream: SocketStream,
    input: Input,
}

/// The content of a CONNECT.
#[derive(Clone, Copy)]
pub struct Login<'a> {
    pub id: &'a str,
    pub version: ProtocolVersion,
    /// Whether the session outlives the connection.
    pub lasts: bool,
    /// The topic, the payload and the delay in seconds of a retained will, by default with QoS 2.
    pub will: Option<(&'a str, &'a str, Option<u32>)>,
}

impl<'a> Login<'a> {
    fn connect(self, expiry_secs: u32, will_qos: QoS) -> Connect<'a> {
        let Login { id, version, lasts, will } = self;
        let will = will.map(|(name, payload, will_delay_interval_secs)| Will {
            topic: topic(name),
            payload: payload.as_bytes(),
            qos: will_qos,
            retain: true,
            properties: PropertySet { will_delay_interval_secs, ..PropertySet::EMPTY }.into(),
        });
        let expiry = lasts.then_some(expiry_secs);
        Connect {
            version,
            clean_start: !lasts,
            keep_alive_secs: KEEP_ALIVE_SECS,
            client_id: id,
            will,
            username: None,
            password: None,
            properties: PropertySet { session_expiry_interval_secs: expiry, ..PropertySet::EMPTY }.into(),
        }
    }
}

impl Connection {
    /// Connects to a node. Also returns Session Present.
    pub async fn open(node: HostId, login: Login<'_>) -> io::Result<(Connection, bool)> {
        Connection::open_for(node, login, EXPIRY_SECS).await
    }

    /// Like [`Connection::open`], for a client whose will has this QoS, and that waits this long for its CONNACK.
    pub async fn open_within(
        node: HostId,
        login: Login<'_>,
        will_qos: QoS,
        patience: Millis,
    ) -> io::Result<(Connection, bool)> {
        timeout(
            Duration::from_millis(patience),
            Connection::exchange(node, login.connect(EXPIRY_SECS, will_qos)),
        )
        .await?
    }

    /// Like [`Connection::open`]. A persistent session has this expiry interval.
    pub async fn open_for(
        node: HostId,
        login: Login<'_>,
        expiry_secs: u32,
    ) -> io::Result<(Connection, bool)> {
        Connection::open_with(node, login.connect(expiry_secs, QoS::ExactlyOnce)).await
    }

    /// Like [`Connection::open`], with any CONNECT.
    pub async fn open_with(node: HostId, connect: Connect<'_>) -> io::Result<(Connection, bool)> {
        timeout(CONNECT_MAX, Connection::exchange(node, connect)).await?
    }

    async fn exchange(node: HostId, connect: Connect<'_>) -> io::Result<(Connection, bool)> {
        let stream = socket::connect(address_of(node, MQTT_PORT)).await?;
        let mut connection = Connection { stream, input: Input::new(connect.version) };
        connection.send(Packet::Connect(Box::new(connect))).await?;
        let frame = connection.receive().await?;
        match frame.packet() {
            Packet::ConnAck(ack) if !ack.reason.is_error() => Ok((connection, ack.session_present)),
            _ => Err(io::ErrorKind::ConnectionRefused.into()),
        }
    }

    pub async fn send(&mut self, packet: Packet<'_>) -> io::Result<()> {
        self.stream.write_all(&packets::encode([packet], self.input.version)).await
    }

    /// Returns the next packet. Nothing is lost if the future is dropped.
    pub async fn receive(&mut self) -> io::Result<Frame> {
        loop {
            if let Some(frame) = self.input.pop() {
                return Ok(frame);
            }
            let mut buffer = Vec::with_capacity(4096);
            if self.stream.read_buf(&mut buffer).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            self.input.push(&buffer);
        }
    }
}

fn topic(name: &str) -> Topic<'_> {
    Topic::new(name).expect("a topic")
}

pub fn ack(packet_id: PacketId) -> Ack<'static> {
    packets::ack(packet_id.get())
}

pub fn publish<'a>(name: &'a str, payload: &'a str, qos: QoS, packet_id: PacketId) -> Publish<'a> {
    packets::publish(packet_id.get(), qos, name, payload)
}

pub fn subscribe<'a>(filters: &[&'a str], qos: QoS, packet_id: PacketId) -> Packet<'a> {
    let filters: Vec<_> = filters.iter().map(|filter| (*filter, packets::options(qos))).collect();
    Packet::Subscribe(packets::subscribe(packet_id.get(), &filters))
}
