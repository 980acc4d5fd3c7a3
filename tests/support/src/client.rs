//! A plain MQTT client that does nothing by itself. Tests decide what it sends, and check what it gets.

use std::io::{self, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use rumormq::codec::packet::{
    Connect, Disconnect, Packet, PacketId, PropertySet, ProtocolVersion, Publish, QoS, ReasonCode,
    SubscriptionOptions,
};
use tokio_rustls::rustls::{ClientConnection, StreamOwned};

use super::describe::describe;
pub use super::packets::*;

/// Longest time to wait for something that must happen.
pub const PATIENCE: Duration = Duration::from_secs(10);

/// A connection to a broker, with its protocol version.
pub struct Client<S = TcpStream> {
    stream: S,
    input: Input,
}

/// The transport of a client. Reads and writes fail after [`PATIENCE`].
pub trait Stream: Read + Write {
    /// Closes the sending side without a DISCONNECT.
    fn ends(&mut self);
}

impl Stream for TcpStream {
    fn ends(&mut self) {
        self.shutdown(Shutdown::Write).expect("still connected");
    }
}

impl Stream for StreamOwned<ClientConnection, TcpStream> {
    fn ends(&mut self) {
        self.conn.send_close_notify();
        self.flush().expect("still connected");
        self.sock.shutdown(Shutdown::Write).expect("still connected");
    }
}

impl Stream for Box<dyn Stream> {
    fn ends(&mut self) {
        (**self).ends();
    }
}

/// Opens a TCP connection.
pub fn tcp(address: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect(address).expect("the broker listens");
    stream.set_read_timeout(Some(PATIENCE)).expect("a timeout above zero");
    stream.set_write_timeout(Some(PATIENCE)).expect("a timeout above zero");
    stream.set_nodelay(true).expect("a TCP socket");
    stream
}

impl Client {
    /// Opens the TCP connection, and sends nothing.
    pub fn open(address: SocketAddr, version: ProtocolVersion) -> Client {
        Client::over(tcp(address), version)
    }

    /// Sends this CONNECT. The CONNACK is not read yet.
    pub fn start(address: SocketAddr, connect: Connect<'_>) -> Client {
        let mut client = Client::open(address, connect.version);
        client.sends(Packet::Connect(Box::new(connect)));
        client
    }

    /// Connects, and expects to be accepted.
    #[track_caller]
    pub fn connect(address: SocketAddr, connect: Connect<'_>) -> Client {
        Client::start(address, connect).accepted()
    }

    pub fn stream(&self) -> &TcpStream {
        &self.stream
    }

    /// Returns the next packet, or `None` if it is not complete in time. The end of the connection is an error.
    pub fn frame_until(&mut self, until: Instant) -> io::Result<Option<Frame>> {
        if let Some(frame) = self.received_frame() {
            return Ok(Some(frame));
        }
        let left = until.saturating_duration_since(Instant::now()).max(Duration::from_micros(100));
        self.stream.set_read_timeout(Some(left))?;
        match self.try_frame() {
            Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
                Ok(None)
            }
            other => other.map(Some),
        }
    }
}

impl<S: Stream> Client<S> {
    /// Uses this stream, and sends nothing.
    pub fn over(stream: S, version: ProtocolVersion) -> Client<S> {
        Client { stream, input: Input::new(version) }
    }

    pub fn stream_mut(&mut self) -> &mut S {
        &mut self.stream
    }

    /// Connects through this stream, and expects to be accepted.
    #[track_caller]
    pub fn connect_over(stream: S, connect: Connect<'_>) -> Client<S> {
        let mut client = Client::over(stream, connect.version);
        client.sends(Packet::Connect(Box::new(connect)));
        client.accepted()
    }

    /// Expects a CONNACK with success.
    #[track_caller]
    fn accepted(mut self) -> Client<S> {
        let answer = self.frame().expect("CONNACK");
        match answer.packet() {
            Packet::ConnAck(connack) if connack.reason == ReasonCode::Success => self,
            other => panic!("not accepted: {other:?}"),
        }
    }

    /// Sends a packet unchanged.
    #[track_caller]
    pub fn sends(&mut self, packet: Packet<'_>) {
        self.try_sends(packet).expect("the broker reads");
    }

    /// Sends packets in one write.
    #[track_caller]
    pub fn sends_together<'a>(&mut self, packets: impl IntoIterator<Item = Packet<'a>>) {
        self.sends_bytes(&encode(packets, self.input.version));
    }

    #[track_caller]
    pub fn sends_bytes(&mut self, bytes: &[u8]) {
        self.stream.write_all(bytes).expect("the broker reads");
    }

    /// Sends a packet. The broker may have closed the connection before.
    pub fn try_sends(&mut self, packet: Packet<'_>) -> io::Result<()> {
        self.stream.write_all(&encode([packet], self.input.version))
    }

    /// Sends a publish. For QoS 1 and 2, completes the exchange.
    #[track_caller]
    pub fn publishes(&mut self, publish: Publish<'_>) {
        let qos = publish.qos;
        let id = publish.packet_id.map_or(0, PacketId::get);
        self.sends(Packet::Publish(publish));
        match qos {
            QoS::AtMostOnce => self.waits(),
            QoS::AtLeastOnce => self.gets_one_of(&[&format!("PUBACK {id}"), &format!("PUBACK {id} 0x10")]),
            QoS::ExactlyOnce => {
                self.gets_one_of(&[&format!("PUBREC {id}"), &format!("PUBREC {id} 0x10")]);
                self.sends(Packet::PubRel(ack(id)));
                self.gets(&format!("PUBCOMP {id}"));
            }
        }
    }

    /// Subscribes with packet identifier 1, and expects these reason codes.
    #[track_caller]
    pub fn subscribes(&mut self, filters: &[(&str, SubscriptionOptions)], reasons: &str) {
        self.sends(Packet::Subscribe(subscribe(1, filters)));
        self.gets(&format!("SUBACK 1 {reasons}"));
    }

    /// Unsubscribes, and expects this reason code.
    #[track_caller]
    pub fn unsubscribes(&mut self, filter: &str, reason: &str) {
        self.sends(Packet::Unsubscribe(unsubscribe(1, &[filter])));
        self.gets(format!("UNSUBACK 1 {reason}").trim());
    }

    /// Returns the next packet, or `None` if the connection was closed.
    #[track_caller]
    pub fn frame(&mut self) -> Option<Frame> {
        match self.try_frame() {
            Ok(frame) => Some(frame),
            Err(error) if is_closed(&error) => {
                let is_clean = error.raw_os_error().is_some() || self.input.rest().is_empty();
                assert!(is_clean, "closed within a packet: {:x?}", self.input.rest());
                None
            }
            Err(error) => panic!("nothing comes: {error}"),
        }
    }

    /// Returns the next packet. The end of the connection is an error.
    pub fn try_frame(&mut self) -> io::Result<Frame> {
        loop {
            if let Some(frame) = self.input.pop() {
                return Ok(frame);
            }
            let mut buffer = [0; 64 << 10];
            match self.stream.read(&mut buffer) {
                Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
                Ok(count) => self.input.push(&buffer[..count]),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
    }

    /// Returns the next packet if it has been received already.
    pub fn received_frame(&mut self) -> Option<Frame> {
        self.input.pop()
    }

    /// Expects this packet next, in the form of [`describe`].
    #[track_caller]
    pub fn gets(&mut self, expected: &str) {
        self.gets_one_of(&[expected]);
    }

    #[track_caller]
    pub fn gets_one_of(&mut self, expected: &[&str]) {
        match self.frame() {
            Some(frame) => {
                let actual = describe(&frame.packet());
                assert!(expected.contains(&actual.as_str()), "expected {expected:?}, got {actual}");
            }
            None => panic!("closed instead of {expected:?}"),
        }
    }

    /// Expects a PUBLISH whose session has skipped packet identifiers, by a random distance. `expected` is its description after
    /// the identifier, which is returned.
    #[track_caller]
    pub fn gets_after_skip(&mut self, expected: &str) -> u16 {
        let frame = self.frame().expect("it is open");
        let packet = frame.packet();
        let Packet::Publish(Publish { packet_id: Some(id), .. }) = packet else {
            panic!("expected {expected:?}, got {}", describe(&packet));
        };
        assert_eq!(describe(&packet), format!("PUBLISH {} {expected}", id.get()));
        assert!(id.get() > 15_000, "{id:?} may have been used");
        id.get()
    }

    /// Expects these packets next, in any order.
    #[track_caller]
    pub fn gets_all_of(&mut self, expected: &[&str]) {
        let mut actual: Vec<String> = expected
            .iter()
            .map(|_| self.frame().map_or("closed".into(), |f| describe(&f.packet())))
            .collect();
        let mut expected = expected.to_vec();
        expected.sort_unstable();
        actual.sort_unstable();
        assert_eq!(expected, actual);
    }

    /// Waits until the broker has handled everything that was sent, and expects no other packet.
    #[track_caller]
    pub fn waits(&mut self) {
        self.sends(Packet::PingReq);
        self.gets("PINGRESP");
    }

    /// Expects the connection to end without another packet.
    #[track_caller]
    pub fn is_closed(&mut self) {
        if let Some(frame) = self.frame() {
            panic!("expected the end, got {}", describe(&frame.packet()));
        }
    }

    /// Sends DISCONNECT. Returns when the broker has handled it.
    pub fn disconnects(self) {
        self.disconnects_with(ReasonCode::Success, None);
    }

    pub fn disconnects_with(mut self, reason: ReasonCode, expiry_secs: Option<u32>) {
        let properties =
            PropertySet { session_expiry_interval_secs: expiry_secs, ..PropertySet::EMPTY }.into();
        self.sends(Packet::Disconnect(Disconnect { reason, properties }));
        self.drain();
    }

    /// Closes the connection without DISCONNECT. Returns when the broker has noticed.
    pub fn vanishes(mut self) {
        self.stream.ends();
        self.drain();
    }

    /// Closes the connection without DISCONNECT. The broker may notice later.
    pub fn disappears(self) {}

    fn drain(&mut self) {
        while self.frame().is_some() {}
    }
}

fn is_closed(error: &io::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionReset, UnexpectedEof};
    matches!(error.kind(), ConnectionReset | BrokenPipe | UnexpectedEof)
}
