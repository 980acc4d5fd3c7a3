//! Every end of a connection is counted once, with its reason.

use rumormq::broker::{DisconnectReason, Kick, Limits};
use rumormq::codec::packet::{Connect, Packet};
use support::client::{Client, Q0, Q1, V311, V500, connect, options, publish};
use support::node::Node;

fn count(node: &Node, reason: DisconnectReason) -> u64 {
    node.broker.context.metrics.disconnects.with_label_values(&[reason.label()]).get()
}

#[test]
fn every_end_of_a_connection_has_its_reason() {
    use DisconnectReason::*;
    let max_packet_size = 1000;
    let node = Node::with(Limits { max_packet_size, ..Limits::default() });
    let offends = |bytes: &[u8]| {
        let mut client = node.connect("c");
        client.sends_bytes(bytes);
        while client.frame().is_some() {}
    };
    let mut ends: Vec<(DisconnectReason, Box<dyn Fn() + '_>)> = vec![
        (ByClient, Box::new(|| node.connect("c").disconnects())),
        (ConnectionClosed, Box::new(|| node.connect("c").vanishes())),
        (NotConnected, Box::new(|| Client::open(node.address, V500).vanishes())),
        (
            NotConnected,
            Box::new(|| {
                let mut client = Client::open(node.address, V500);
                client.sends_bytes(b"GET / HTTP/1.1\r\n\r\n");
                client.is_closed();
            }),
        ),
        (
            Refused,
            Box::new(|| {
                let mut client =
                    node.start_connect(Connect { version: V311, clean_start: false, ..connect("") });
                client.gets("CONNACK 0x85");
                client.is_closed();
            }),
        ),
        (
            KeepAliveTimeout,
            Box::new(|| {
                let mut client = node.connect_with(Connect { keep_alive_secs: 1, ..connect("c") });
                client.gets("DISCONNECT 0x8d");
                client.is_closed();
            }),
        ),
        (
            Kicked,
            Box::new(|| {
                let mut client = node.connect("c");
                assert!(node.broker.endings.kick("c", Kick::Connection));
                client.gets("DISCONNECT 0x98");
                client.is_closed();
            }),
        ),
        (MalformedPacket, Box::new(|| offends(b"\xc1\x00"))),
        (ProtocolError, Box::new(|| offends(b"\xd0\x00"))),
        (PacketTooLarge, Box::new(|| offends(b"\x30\xff\x7f"))),
        (InvalidMessage, Box::new(|| offends(b"\x30\x04\x00\x01#\x00"))),
    ];
    for (number, (reason, end)) in ends.drain(..).enumerate() {
        let before = count(&node, reason);
        end();
        node.awaits(reason.label(), || count(&node, reason) == before + 1);
        let all: u64 = DisconnectReason::ALL.map(|reason| count(&node, reason)).iter().sum();
        assert_eq!(all, number as u64 + 1, "{reason:?}");
    }

    let mut former = node.connect("c");
    let present = node.connect("c");
    former.gets("DISCONNECT 0x8e");
    node.awaits("the takeover", || count(&node, TakenOver) == 1);
    present.disconnects();
}

/// If the connection continues, nothing is counted.
#[test]
fn an_open_connection_is_not_counted() {
    let node = Node::start();
    let mut client = node.connect("c");
    client.subscribes(&[("a", options(Q0))], "0x00");
    client.sends(Packet::Publish(publish(1, Q1, "a", "x")));
    client.gets_all_of(&["PUBLISH q0 a x", "PUBACK 1"]);
    assert_eq!(DisconnectReason::ALL.map(|reason| count(&node, reason)).iter().sum::<u64>(), 0);
}
