//! Rules that depend on the client's connection or on the publish, and rules that disconnect.

use std::io::Write;
use std::sync::Arc;

use rumormq::broker::Limits;
use rumormq::codec::packet::{Connect, Packet, Publish, Will};
use rumormq::topic::Topic;
use rumormq_access::AccessConfig;
use rumormq_access::acl::Acl;
use rumormq_access::password::PasswordVerifier;
use rumormq_access::password::file::PasswordFile;
use support::client::{Client, Q0, Q1, Q2, V311, connect, lasting, options, publish, subscribe, tcp};
use support::node::Node;

const INSIDE: &str = "10.1.2.3";
const OUTSIDE: &str = "192.0.2.7";

fn access(rules: &str) -> AccessConfig {
    AccessConfig {
        acl: Some(Arc::new(Acl::parse(rules).expect("rules"))),
        allow_anonymous: true,
        ..AccessConfig::default()
    }
}

/// Starts a node whose clients come through a proxy, which names their addresses.
fn node(rules: &str) -> Node {
    let node = Node::behind(&["127.0.0.0/8"], Limits::default());
    node.broker.permissions.replace_access(access(rules));
    node
}

/// Sends a CONNECT from this address.
fn start(node: &Node, address: &str, connect: Connect<'_>) -> Client {
    let mut stream = tcp(node.address);
    write!(stream, "PROXY TCP4 {address} 10.0.0.1 5000 1883\r\n").expect("accepted");
    let mut client = Client::over(stream, connect.version);
    client.sends(Packet::Connect(Box::new(connect)));
    client
}

#[track_caller]
fn connected(node: &Node, address: &str, connect: Connect<'_>) -> Client {
    let mut client = start(node, address, connect);
    client.gets("CONNACK 0x00");
    client
}

fn retained<'a>(id: u16, topic: &'a str) -> Publish<'a> {
    Publish { retain: true, ..publish(id, Q1, topic, "x") }
}

#[test]
fn rules_follow_a_client_to_its_next_address() {
    let node = node("pattern readwrite open/#\npattern from 10.0.0.0/8 readwrite plant/#\n");
    let mut writer = connected(&node, INSIDE, connect("writer"));
    let mut client = connected(&node, INSIDE, lasting("c", 1000));
    client.subscribes(&[("plant/#", options(Q1)), ("open/#", options(Q1))], "0x01 0x01");
    writer.publishes(publish(1, Q1, "plant/a", "inside"));
    client.gets("PUBLISH 1 q1 plant/a inside");
    client.sends(Packet::PubAck(support::client::ack(1)));
    client.disconnects();
    node.awaits("it is away", || node.broker.census.take().disconnected == 1);
    for topic in ["plant/a", "open/a"] {
        writer.publishes(publish(1, Q1, topic, "waits"));
    }

    let mut client = start(&node, OUTSIDE, lasting("c", 1000));
    client.gets("CONNACK 0x00 present");
    client.gets("PUBLISH 2 q1 open/a waits");
    writer.publishes(publish(1, Q1, "plant/a", "outside"));
    client.sends(Packet::Publish(publish(1, Q1, "plant/a", "x")));
    client.gets("PUBACK 1 0x87");
    let will = Will {
        topic: Topic::new("plant/a").expect("a topic"),
        payload: b"x",
        qos: Q0,
        retain: false,
        properties: Default::default(),
    };
    start(&node, OUTSIDE, Connect { will: Some(will.clone()), ..connect("w") }).gets("CONNACK 0x87");
    connected(&node, INSIDE, Connect { will: Some(will), ..connect("w") }).disconnects();

    // The old connection is still there when the client comes back.
    let mut client = start(&node, INSIDE, lasting("c", 1000));
    client.gets("CONNACK 0x00 present");
    client.gets("PUBLISH 2 q1 open/a waits dup");
    writer.publishes(publish(1, Q1, "plant/a", "inside again"));
    client.gets("PUBLISH 3 q1 plant/a inside again");
}

#[test]
fn new_rules_use_the_address_of_connected_clients() {
    let node = node("pattern readwrite #\n");
    let mut clients = [INSIDE, OUTSIDE].map(|address| connected(&node, address, connect(address)));
    for client in &mut clients {
        client.subscribes(&[("a/#", options(Q0))], "0x00");
    }
    for rules in
        ["pattern from 10.0.0.0/8 readwrite #\n", "pattern readwrite #\npattern from 192.0.2.0/24 deny a/#\n"]
    {
        node.broker.permissions.replace_access(access(rules));
        node.broker.subscriptions.enforce_access_rules();
        let [inside, outside] = &mut clients;
        outside.sends(Packet::Publish(publish(1, Q1, "a/b", "outside")));
        outside.gets("PUBACK 1 0x87");
        inside.sends(Packet::Publish(publish(1, Q1, "a/b", "inside")));
        inside.gets_all_of(&["PUBACK 1", "PUBLISH q0 a/b inside"]);
        outside.waits();
    }
}

#[test]
fn publishes_are_allowed_by_qos_and_retain_flag() {
    let node = node("pattern readwrite #\npattern retained denywrite live/#\npattern qos 0,1 deny exact/#\n");
    let mut client = connected(&node, OUTSIDE, connect("c"));
    for (publish, answer) in [
        (retained(1, "live/a"), "PUBACK 1 0x87"),
        (publish(2, Q1, "live/a", "x"), "PUBACK 2 0x10"),
        (retained(3, "live/a"), "PUBACK 3 0x87"),
        (retained(4, "other/a"), "PUBACK 4 0x10"),
        (publish(5, Q1, "exact/a", "x"), "PUBACK 5 0x87"),
        (publish(6, Q2, "exact/a", "x"), "PUBREC 6 0x10"),
    ] {
        client.sends(Packet::Publish(publish));
        client.gets(answer);
    }
}

#[test]
fn a_rule_may_disconnect() {
    let node = node("pattern readwrite #\npattern disconnect trap/#\n");
    let mut client = connected(&node, OUTSIDE, connect("c"));
    client.subscribes(&[("#", options(Q0)), ("+/a", options(Q0))], "0x00 0x00");
    client.sends(Packet::Publish(publish(1, Q1, "trap/a", "x")));
    client.gets("PUBACK 1 0x87");
    client.gets("DISCONNECT 0x87");
    client.is_closed();

    let mut client = connected(&node, OUTSIDE, connect("c"));
    client.sends(Packet::Subscribe(subscribe(1, &[("other", options(Q0)), ("trap/+", options(Q0))])));
    client.gets("SUBACK 1 0x00 0x87");
    client.gets("DISCONNECT 0x87");
    client.is_closed();

    let mut old = connected(&node, OUTSIDE, Connect { version: V311, ..connect("c") });
    old.sends(Packet::Publish(publish(0, Q0, "trap/a", "x")));
    old.is_closed();
}

#[test]
fn a_superuser_may_do_everything() {
    let hash = PasswordVerifier::hash(b"secret").expect("hashed");
    let passwords = PasswordFile::parse(&format!("root:{hash}\n")).expect("a password file");
    let access = AccessConfig {
        passwords: Some(Arc::new(passwords)),
        refuse_wide_subscriptions: true,
        ..access("superuser root\npattern deny #\n")
    };
    let node = Node::with_access(Limits::default(), access);
    let named = Connect { username: Some("root"), password: Some(b"secret"), ..connect("c") };
    let mut root = node.connect_with(named);
    root.subscribes(&[("#", options(Q0)), ("$SYS/x", options(Q0))], "0x00 0x00");
    root.sends(Packet::Publish(publish(1, Q1, "a", "x")));
    root.gets_all_of(&["PUBACK 1", "PUBLISH q0 a x"]);
}
