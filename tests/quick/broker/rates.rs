//! Limits for clients that are broken or hostile.

use std::sync::Arc;

use rumormq::broker::{Limits, ProcessLoadSample, RateLimits};
use rumormq::codec::packet::{Connect, Packet};
use rumormq_access::AccessConfig;
use rumormq_access::password::PasswordVerifier;
use rumormq_access::password::file::PasswordFile;
use support::client::{Client, Q0, Q1, connect, options, publish};
use support::node::Node;

fn node(rates: RateLimits) -> Node {
    Node::with(Limits { rates, ..Limits::default() })
}

fn reached(node: &Node, limit: &str) -> u64 {
    node.broker.context.metrics.limits_reached.with_label_values(&[limit]).get()
}

/// Sends messages faster than they are read, and checks that all arrive.
fn nothing_is_lost(node: &Node, count: u16, payload_len: usize) {
    let mut subscriber = node.connect("s");
    subscriber.subscribes(&[("t", options(Q0))], "0x00");
    let mut publisher = node.connect("p");
    // Each has a length of its own.
    let payload = |id: u16| format!("{id:0width$}", width = payload_len + usize::from(id));
    for id in 1..=count {
        publisher.sends(Packet::Publish(publish(id, Q1, "t", &payload(id))));
    }
    for id in 1..=count {
        let frame = subscriber.frame().expect("a message");
        let Packet::Publish(message) = frame.packet() else { panic!("not a message") };
        assert!(message.payload == payload(id).as_bytes(), "message {id}");
        publisher.gets(&format!("PUBACK {id}"));
    }
    publisher.waits();
}

#[test]
fn a_client_that_publishes_too_often_is_read_more_slowly() {
    let node = node(RateLimits { max_message_rate: 40, ..RateLimits::default() });
    nothing_is_lost(&node, 80, 3);
    assert!(reached(&node, "max_message_rate") > 0);
    assert_eq!(reached(&node, "max_byte_rate"), 0);
}

#[test]
fn a_client_that_sends_too_much_is_read_more_slowly() {
    let node = node(RateLimits { max_byte_rate: 200_000, ..RateLimits::default() });
    nothing_is_lost(&node, 8, 50_000);
    assert!(reached(&node, "max_byte_rate") > 0);
}

/// The messages that wait are handled before the client's next connection.
#[test]
fn a_slowed_client_that_connects_again_loses_nothing() {
    let node = node(RateLimits { max_message_rate: 1, ..RateLimits::default() });
    let mut subscriber = node.connect("s");
    subscriber.subscribes(&[("t", options(Q0))], "0x00");
    let mut publisher = node.connect("p");
    for number in 0..500 {
        publisher.sends(Packet::Publish(publish(0, Q0, "t", &number.to_string())));
    }
    node.awaits("it is slowed", || reached(&node, "max_message_rate") > 0);
    node.connect("p").waits();
    for number in 0..500 {
        subscriber.gets(&format!("PUBLISH q0 t {number}"));
    }
}

#[test]
fn an_overloaded_node_refuses_new_clients_and_serves_the_others() {
    let node = node(RateLimits { max_memory: 1000, ..RateLimits::default() });
    let mut present = node.connect("present");
    node.broker.intake.note_load(ProcessLoadSample { memory: 2000, ..ProcessLoadSample::default() });
    node.start_connect(connect("new")).is_closed();
    present.waits();
    assert_eq!(reached(&node, "max_memory"), 1);
    node.broker.intake.note_load(ProcessLoadSample { memory: 900, ..ProcessLoadSample::default() });
    node.connect("new").waits();
}

#[test]
fn an_address_has_so_many_connections() {
    let node = node(RateLimits { max_connections_per_address: 2, ..RateLimits::default() });
    let (first, _second) = (node.connect("a"), node.connect("b"));
    node.start_connect(connect("c")).is_closed();
    assert_eq!(reached(&node, "max_connections_per_address"), 1);
    first.disconnects();
    node.awaits("there is room", || node.start_connect(connect("c")).frame().is_some());
}

#[test]
fn an_address_connects_so_often() {
    let node = node(RateLimits { max_connect_rate_per_address: 2, ..RateLimits::default() });
    node.connect("first").waits();
    let accepted = (0..50).filter(|_| node.start_connect(connect("c")).frame().is_some()).count();
    assert_eq!(accepted as u64 + reached(&node, "max_connect_rate_per_address"), 50);
    assert!(accepted < 50);
}

/// More connections than that wait, and none is refused.
#[test]
fn the_node_accepts_so_many_connections_in_a_second() {
    let node = node(RateLimits { max_connect_rate: 20, ..RateLimits::default() });
    let mut clients: Vec<Client> =
        (0..30).map(|number| node.start_connect(connect(&format!("c{number}")))).collect();
    clients.iter_mut().for_each(|client| client.gets("CONNACK 0x00"));
    assert!(reached(&node, "max_connect_rate") > 0);
}

#[test]
fn an_address_that_guesses_passwords_is_banned() {
    let hash = PasswordVerifier::hash(b"secret").expect("hashed");
    let passwords = PasswordFile::parse(&format!("alice:{hash}")).expect("a password file");
    let access = AccessConfig { passwords: Some(Arc::new(passwords)), ..AccessConfig::default() };
    let rates = RateLimits { ban_after_failures: 3, ..RateLimits::default() };
    let node = Node::with_access(Limits { rates, ..Limits::default() }, access);
    let with = |password: &'static str| {
        let credentials = (Some("alice"), Some(password.as_bytes()));
        node.start_connect(Connect { username: credentials.0, password: credentials.1, ..connect("c") })
    };
    with("guess").gets("CONNACK 0x86");
    with("guess").gets("CONNACK 0x86");
    with("secret").gets("CONNACK 0x00");
    with("guess").gets("CONNACK 0x86");
    with("secret").gets("CONNACK 0x8a");
    assert_eq!((reached(&node, "ban_after_failures"), node.broker.tables.ban_count()), (1, 1));
}

#[test]
fn a_client_that_connects_again_and_again_is_banned() {
    let node = node(RateLimits { ban_after_connects: 5, ..RateLimits::default() });
    for _ in 0..5 {
        node.connect("c").disconnects();
    }
    node.start_connect(connect("c")).gets("CONNACK 0x8a");
    node.connect("d").waits();
    let mut reasons = Vec::new();
    node.broker.tables.for_each_ban(|target, ban| reasons.push((target.to_string(), ban.reason.clone())));
    assert_eq!(reasons, [("client/c".to_owned(), Some("5 connects in a minute".to_owned()))]);
}
