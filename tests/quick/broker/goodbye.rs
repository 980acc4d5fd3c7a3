//! A client disconnects and connects again at once. The packets before the disconnect are handled first.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use rumormq::codec::packet::{Connect, Disconnect, Packet, PropertySet, Publish, ReasonCode, Will};
use rumormq::topic::Topic;
use support::client::{Client, Q0, Q1, V311, V500, connect, lasting, options, publish};
use support::describe::describe;
use support::node::Node;

/// Number of rounds. It is enough for the order of the broker's tasks to vary.
const ROUNDS: usize = 100;

fn will(payload: &'static [u8]) -> Option<Will<'static>> {
    let topic = Topic::new("state").expect("a topic name");
    Some(Will { topic, payload, qos: Q0, retain: true, properties: PropertySet::EMPTY.into() })
}

fn goodbye(expiry_secs: Option<u32>) -> Packet<'static> {
    let set = PropertySet { session_expiry_interval_secs: expiry_secs, ..PropertySet::EMPTY };
    Packet::Disconnect(Disconnect { reason: ReasonCode::Success, properties: set.into() })
}

fn retained<'a>(topic: &'a str, payload: &'a str) -> Packet<'a> {
    Packet::Publish(Publish { retain: true, ..publish(1, Q0, topic, payload) })
}

/// Returns all packets that have arrived for the client.
fn everything(client: &mut Client) -> Vec<String> {
    client.sends(Packet::PingReq);
    let mut packets = Vec::new();
    loop {
        match describe(&client.frame().expect("an answer").packet()) {
            answer if answer == "PINGRESP" => return packets,
            packet => packets.push(packet),
        }
    }
}

/// [MQTT-3.14.4-3] and 3.14.2.2.2: neither the will nor the session remains.
#[test]
fn a_disconnect_counts_even_if_the_next_connection_follows_at_once() {
    let node = Node::start();
    let mut mourner = node.connect("mourner");
    mourner.subscribes(&[("state", options(Q0))], "0x00");
    let mut resumed = 0;
    for _ in 0..ROUNDS {
        let mut client = node.connect_with(Connect { will: will(b"gone"), ..lasting("c", 100) });
        client.sends(goodbye(Some(0)));
        client.disappears();
        let mut next = node.start_connect(lasting("c", 100));
        let frame = next.frame().expect("CONNACK");
        resumed += usize::from(matches!(frame.packet(), Packet::ConnAck(connack) if connack.session_present));
        next.disconnects_with(ReasonCode::Success, Some(0));

        let old = Connect { version: V311, will: will(b"gone"), ..connect("c") };
        let mut client = node.connect_with(old.clone());
        client.sends(goodbye(None));
        client.disappears();
        node.connect_with(Connect { will: None, ..old }).disconnects();
    }
    let wills = everything(&mut mourner).len();
    assert_eq!((resumed, wills), (0, 0), "ended sessions resumed, and wills, in {ROUNDS} rounds");
}

/// Each connection publishes and ends, with or without DISCONNECT.
#[test]
fn the_last_of_many_connections_has_the_session() {
    let node = Node::start();
    let mut wrong = Vec::new();
    for round in 0..ROUNDS / 4 {
        for count in 0..20 {
            let version = if count % 3 == 0 { V311 } else { V500 };
            let mut client = node.connect_with(Connect { version, ..connect("c") });
            client.sends(retained("counter", &count.to_string()));
            if count == 19 {
                client.waits();
            }
            if (round + count) % 2 == 0 {
                client.sends(goodbye(None));
            }
        }
        let mut late = node.connect("late");
        late.subscribes(&[("counter", options(Q0))], "0x00");
        let found = everything(&mut late);
        if found != ["PUBLISH q0 counter 19 retain"] {
            wrong.push(found);
        }
    }
    assert!(wrong.is_empty(), "in {} of {} rounds: {wrong:?}", wrong.len(), ROUNDS / 4);
}

/// A client need not wait for CONNACK (3.1.4). Connections that are accepted together are served in order, as far as
/// the system's threads allow. The last one that was opened has the session.
#[test]
fn connections_that_do_not_wait_for_their_answer_keep_their_order() {
    const ROUNDS: usize = 40;
    let node = Node::start();
    let mut wrong = Vec::new();
    for _ in 0..ROUNDS {
        let clients = (0..20).map(|count| {
            let mut client = node.start_connect(connect("c"));
            client.sends(retained("counter", &count.to_string()));
            client
        });
        let mut clients: Vec<Client> = clients.collect();
        let last = clients.last_mut().expect("twenty");
        assert!(matches!(last.frame().expect("an answer").packet(), Packet::ConnAck(_)));
        last.waits();
        let mut late = node.connect("late");
        late.subscribes(&[("counter", options(Q0))], "0x00");
        let found = everything(&mut late);
        if found != ["PUBLISH q0 counter 19 retain"] {
            wrong.push(found);
        }
    }
    assert!(wrong.len() <= ROUNDS / 4, "in {} of {ROUNDS} rounds: {wrong:?}", wrong.len());
}

/// [MQTT-3.1.2-8]: without DISCONNECT the will is published, before the publishes of the next connection.
#[test]
fn the_will_of_a_taken_over_connection_precedes_the_next_publish() {
    let node = Node::start();
    let mut watcher = node.connect("watcher");
    watcher.subscribes(&[("state", options(Q0))], "0x00");
    for round in 0..ROUNDS {
        let version = if round % 2 == 0 { V311 } else { V500 };
        let mut last = None;
        for clean_start in [true, false, true] {
            let connect = Connect { version, clean_start, will: will(b"offline"), ..connect("c") };
            let mut client = node.connect_with(connect);
            client.sends(retained("state", "online"));
            if last.replace(client).is_some() {
                watcher.gets("PUBLISH q0 state offline");
            }
            watcher.gets("PUBLISH q0 state online");
        }
        last.expect("the last one").disconnects();
    }
}

/// The next connection does not wait for one that is stuck within a packet.
#[test]
#[ignore = "timed"]
fn timed_half_a_packet_does_not_hold_up_the_next_connection() {
    let node = Node::start();
    let began = Instant::now();
    for _ in 0..ROUNDS {
        let mut client = node.connect_with(lasting("c", 100));
        client.sends_bytes(b"\x30\x7f\0\x05half");
        let next = node.connect_with(lasting("c", 100));
        drop(client);
        drop(next);
    }
    // Waiting until the limit takes half a second.
    assert!(began.elapsed() < Duration::from_millis(250) * ROUNDS as u32);
}

/// A connection that never stops publishing does not block the next one.
#[test]
fn a_flood_does_not_keep_the_next_connection_out() {
    let node = Node::start();
    let over = AtomicBool::new(false);
    let mut flooding = node.connect_with(lasting("c", 100));
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let mut flood = Vec::new();
            for _ in 0..1000 {
                flood.extend_from_slice(b"\x30\x03\0\x01tx"[..5].as_ref());
            }
            let mut is_open = true;
            while is_open && !over.load(Ordering::Acquire) {
                is_open = std::io::Write::write_all(flooding.stream_mut(), &flood).is_ok();
            }
        });
        let mut next = node.connect_with(lasting("c", 100));
        over.store(true, Ordering::Release);
        next.subscribes(&[("a", options(Q1))], "0x01");
    });
}
