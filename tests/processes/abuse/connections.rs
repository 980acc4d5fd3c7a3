//! Connections that never become clients.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::time::Duration;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use support::client::{Client, connect, tcp};
use support::processes::{PATIENCE, Process, awaits};
use support::random::Random;

use crate::abuse::stand::{endures, launch};

/// A CONNECT of 3.1.1 with the client identifier `slow`.
const CONNECT: &[u8] = b"\x10\x10\0\x04MQTT\x04\x02\0\0\0\x04slow";
/// The log names the address of such connections.
const SILENT: [&str; 2] = ["no whole CONNECT came within connect_timeout", "address=127.0.0.1"];
/// The beginning of a CONNECT that claims to have 256 MiB.
const HUGE: &[u8] = &[0x10, 0xff, 0xff, 0xff, 0x7f];

fn disconnects(node: &Process, reason: &str) -> f64 {
    node.metric("disconnects_total", &[&format!("reason=\"{reason}\"")])
}

/// Opens connections to this address, and sends each these bytes.
fn open(address: SocketAddr, count: usize, bytes: &[u8]) -> Vec<TcpStream> {
    let connection = |_| {
        let mut stream = tcp(address);
        stream.write_all(bytes).expect("accepted");
        stream
    };
    (0..count).map(connection).collect()
}

/// Raises the number of files that this process and its nodes may open as far as possible, and returns it.
fn open_files() -> usize {
    let limit = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit }).expect("within the maximum");
    limit.maximum.map_or(usize::MAX, |maximum| maximum as usize)
}

fn await_closed(streams: Vec<TcpStream>) {
    for mut stream in streams {
        while matches!(stream.read(&mut [0; 1024]), Ok(1..)) {}
    }
}

#[test]
#[ignore = "slow"]
fn garbage_on_every_port() {
    let node = launch().flag("--ws", "127.0.0.1:0").flag("--connect-timeout", "1s").start();
    let mut random = Random::seeded();
    endures(&node, 64, || {
        let ports = [node.mqtt_addr(), node.listener("ws"), node.http_addr(), node.cluster_addr()];
        for _ in 0..100 {
            for port in ports {
                let garbage = random.bytes(4096);
                // The node may close the connection before it has read everything.
                let _ = tcp(port).write_all(&garbage);
            }
        }
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
        for _ in 0..1000 {
            let length = 1 + random.below(1400);
            let garbage = random.bytes(length);
            socket.send_to(&garbage, node.cluster_addr()).expect("sent");
        }
    });
    awaits("the connections are counted", PATIENCE, || {
        let ended = ["malformed_packet", "not_connected", "refused", "packet_too_large", "protocol_error"];
        ended.iter().map(|reason| disconnects(&node, reason)).sum::<f64>() >= 100.0
    });
    assert!(node.metric("gossip_rejected_total", &[]) > 0.0);
    node.logs(&["client refused", "does not begin with a CONNECT", "remote_address=127.0.0.1"]);
    node.logs(&["peer turned away", "address=127.0.0.1"]);
}

#[test]
#[ignore = "slow"]
fn ten_thousand_silent_connections() {
    let count = open_files().min(10_500) - 500;
    let node = launch().flag("--connect-timeout", "2s").start();
    endures(&node, 128, || await_closed(open(node.mqtt_addr(), count, &CONNECT[..5])));
    assert!(disconnects(&node, "not_connected") >= count as f64);
    node.logs(&SILENT);
}

#[test]
fn one_byte_at_a_time() {
    let node = launch().flag("--connect-timeout", "1s").start();
    endures(&node, 32, || {
        let mut streams = open(node.mqtt_addr(), 500, &[]);
        for byte in &CONNECT[..CONNECT.len() - 1] {
            for stream in &mut streams {
                let _ = stream.write_all(&[*byte]); // It may have been closed.
            }
            std::thread::sleep(Duration::from_millis(100));
        }
        await_closed(streams);
    });
    assert!(disconnects(&node, "not_connected") >= 500.0);
    node.logs(&SILENT);
}

#[test]
#[ignore = "slow"]
fn a_claimed_length_of_256_mib() {
    let node = launch().start();
    endures(&node, 32, || {
        await_closed(open(node.mqtt_addr(), 1000, HUGE));
        for number in 0..100 {
            let id = format!("liar-{number}");
            let mut client = Client::connect(node.mqtt_addr(), connect(&id));
            client.sends_bytes(&[0x30, 0xff, 0xff, 0xff, 0x7f]);
            client.gets("DISCONNECT 0x95");
        }
    });
    assert!(disconnects(&node, "packet_too_large") >= 100.0);
    node.logs(&["liar-99"]);
}
