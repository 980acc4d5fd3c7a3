//! A node with a data directory, whose bridge reaches a broker that the test plays packet by packet.

use std::net::TcpListener;
use std::path::PathBuf;

use rumormq::codec::packet::{Ack, ConnAck, Packet, Properties, ReasonCode};
use support::client::{Client, V311, V500, ack};
use support::processes::{Launch, Process, awaits};

use crate::bridge::scenarios::File;
use crate::bridge::site::{Directory, LONG, Topics, table};

pub struct MockSite {
    pub node: Process,
    listener: TcpListener,
    version: u8,
    pub has_session: bool,
    /// The protocol level in the last CONNECT.
    pub last_level: u8,
    _files: (File, Directory),
}

impl MockSite {
    pub fn start(name: &str, version: u8, topics: Topics<'_>) -> MockSite {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        listener.set_nonblocking(true).expect("a socket");
        let file = File::new(name, &table(listener.local_addr().expect("bound"), version, topics));
        let dir = Directory(PathBuf::from(file.path()).with_extension("data"));
        let launch =
            Launch::new("n1").flag("--config", &file.path()).flag("--data-dir", &dir.0.display().to_string());
        MockSite {
            node: launch.start(),
            listener,
            version,
            has_session: false,
            last_level: 0,
            _files: (file, dir),
        }
    }

    /// Accepts the next TCP connection.
    pub fn next_stream(&self) -> std::net::TcpStream {
        let mut stream = None;
        awaits("the bridge connects", LONG, || {
            stream = self.listener.accept().ok();
            stream.is_some()
        });
        let (stream, _) = stream.expect("awaited");
        stream.set_read_timeout(Some(LONG / 3)).expect("a timeout above zero");
        stream.set_nodelay(true).expect("a TCP socket");
        stream
    }

    /// Accepts the next connection of the bridge. Returns it, and whether it has kept its session.
    pub fn accept(&mut self) -> (Client, bool) {
        loop {
            let (stream, mut head) = (self.next_stream(), [0; 9]);
            stream.peek(&mut head).expect("a CONNECT");
            self.last_level = head[8];
            let mut bridge = Client::over(stream, if self.version == 5 { V500 } else { V311 });
            let frame = bridge.frame().expect("open");
            let Packet::Connect(connect) = frame.packet() else { panic!("no CONNECT") };
            // The bridge only asks whether this is a RumorMQ.
            if connect.client_id.is_empty() {
                continue;
            }
            let session_present = std::mem::replace(&mut self.has_session, true) && !connect.clean_start;
            let (reason, properties) = (ReasonCode::Success, Properties::NONE);
            bridge.sends(Packet::ConnAck(ConnAck { session_present, reason, properties }));
            return (bridge, session_present);
        }
    }

    pub fn lost(&self) -> f64 {
        self.node.metric("messages_lost_total", &["reason=\"bridge\""])
    }
}

/// Grants a SUBSCRIBE or UNSUBSCRIBE, or answers a PINGREQ. Returns whether the packet is one of these.
pub fn serves(bridge: &mut Client, packet: &Packet<'_>, version: u8) -> bool {
    let properties: &[u8] = if version == 5 { &[0] } else { &[] };
    let (first, id, reasons): (u8, _, &[u8]) = match packet {
        Packet::Subscribe(request) => (0x90, request.packet_id, &[1]),
        Packet::Unsubscribe(request) => (0xB0, request.packet_id, properties),
        Packet::PingReq => {
            bridge.sends(Packet::PingResp);
            return true;
        }
        _ => return false,
    };
    let body = [&id.get().to_be_bytes(), properties, reasons].concat();
    bridge.sends_bytes(&[&[first, body.len() as u8], &body[..]].concat());
    true
}

/// Expects a message with this payload as the next packet that [`serves`] does not answer. Returns its identifier.
#[track_caller]
pub fn expects(bridge: &mut Client, payload: &str) -> u16 {
    loop {
        let frame = bridge.frame().expect("open");
        match frame.packet() {
            Packet::Publish(publish) => {
                assert_eq!(String::from_utf8_lossy(publish.payload), payload);
                return publish.packet_id.expect("QoS 1 or 2").get();
            }
            other => assert!(serves(bridge, &other, 5), "{other:?} instead of {payload}"),
        }
    }
}

pub fn answer(id: u16, reason: ReasonCode) -> Ack<'static> {
    Ack { reason, ..ack(id) }
}
