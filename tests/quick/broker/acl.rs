//! Rules for publishing and subscribing.

use std::sync::Arc;

use rumormq::broker::{Extras, Limits};
use rumormq::codec::packet::{Connect, Packet, Properties, Publish, QoS, Will};
use rumormq::topic::Topic;
use rumormq_access::AccessConfig;
use rumormq_access::acl::Acl;
use rumormq_access::password::PasswordVerifier;
use rumormq_access::password::file::PasswordFile;
use support::client::{Q0, Q1, Q2, V311, ack, connect, lasting, options, publish, subscribe};
use support::node::Node;

const RULES: &str = "
topic readwrite open/#
topic deny open/closed
pattern write from/%c
pattern read to/%c/#
user alice
topic readwrite alice/#
";

fn access(rules: &str) -> AccessConfig {
    AccessConfig { acl: Some(Arc::new(Acl::parse(rules).expect("rules"))), ..AccessConfig::default() }
}

fn node() -> Node {
    Node::with_access(Limits::default(), access(RULES))
}

/// Starts a node that refuses subscriptions to more than the client may read.
fn strict_node() -> Node {
    let access = AccessConfig { refuse_wide_subscriptions: true, ..access(RULES) };
    Node::with_access(Limits::default(), access)
}

fn denied(node: &Node) -> u64 {
    node.broker.context.metrics.messages_dropped.with_label_values(&["denied"]).get()
}

#[test]
fn a_denied_publish_is_refused_and_not_delivered() {
    let node = node();
    let mut listener = node.connect("l");
    listener.subscribes(&[("open/+/x", options(Q0)), ("to/l/#", options(Q0))], "0x00 0x00");
    let mut client = node.connect("c");
    for _ in 0..2 {
        client.sends(Packet::Publish(publish(1, Q1, "shut", "x")));
        client.gets("PUBACK 1 0x87");
        client.sends(Packet::Publish(publish(2, Q2, "from/d", "x")));
        client.gets("PUBREC 2 0x87");
        client.sends(Packet::Publish(publish(0, Q0, "open/closed", "x")));
        client.waits();
        client.publishes(publish(3, Q1, "from/c", "x"));
    }
    client.publishes(publish(3, Q1, "open/a/x", "x"));
    listener.gets("PUBLISH q0 open/a/x x");
    listener.waits();
    assert_eq!(denied(&node), 6);
    assert_eq!(node.broker.census.take().retained_messages, 0);
}

/// [MQTT-3.3.5-2] of 3.1.1: this version has no error for it, and the client stays connected.
#[test]
fn a_denied_publish_of_an_old_client_is_acknowledged() {
    let node = node();
    let mut client = node.connect_v311("c");
    client.sends(Packet::Publish(publish(1, Q1, "shut", "x")));
    client.gets("PUBACK 1");
    client.sends(Packet::Publish(publish(2, Q2, "shut", "x")));
    client.gets("PUBREC 2");
    client.sends(Packet::PubRel(ack(2)));
    client.gets("PUBCOMP 2");
    client.sends(Packet::Publish(publish(0, Q0, "shut", "x")));
    client.waits();
    assert_eq!(denied(&node), 3);
}

#[test]
fn a_subscription_that_is_refused_is_refused_alone() {
    let node = strict_node();
    let filters = ["open/a", "#", "open/#", "to/c/+", "to/d/x"].map(|filter| (filter, options(Q1)));
    let mut client = node.connect("c");
    client.sends(Packet::Subscribe(subscribe(1, &filters)));
    client.gets("SUBACK 1 0x01 0x87 0x87 0x01 0x87");
    let mut old = node.connect_v311("c");
    old.sends(Packet::Subscribe(subscribe(1, &filters)));
    old.gets("SUBACK 1 0x01 0x80 0x80 0x01 0x80");
    assert_eq!(node.broker.census.take().subscriptions, 2);
}

const READERS: &str = "
client writer
topic write #
client reader
topic read open/#
topic deny open/closed
client all
topic read #
";

fn retained<'a>(topic: &'a str, payload: &'a str) -> Publish<'a> {
    Publish { retain: true, ..publish(1, Q1, topic, payload) }
}

/// Checks publishes, wills, and live and retained messages.
#[test]
fn an_identifier_with_levels_does_not_get_round_a_denial() {
    let node = Node::with_access(Limits::default(), access("pattern readwrite #\npattern deny cfg/%c/#"));
    let mut writer = node.connect("writer");
    writer.publishes(retained("cfg/a/b/x", "before"));
    let mut client = node.connect("a/b");
    client.sends(Packet::Publish(publish(1, Q1, "cfg/a/b/x", "x")));
    client.gets("PUBACK 1 0x87");
    client.subscribes(&[("cfg/#", options(Q0))], "0x00");
    for topic in ["cfg/a/b/x", "cfg/a/c/x"] {
        writer.publishes(publish(1, Q1, topic, "now"));
    }
    client.gets("PUBLISH q0 cfg/a/c/x now");
    client.waits();
    let topic = Topic::new("cfg/a/b/x").expect("a topic");
    let will = Will { topic, payload: b"x", qos: Q0, retain: false, properties: Properties::NONE };
    for id in ["a/b", "+", "#"] {
        node.start_connect(Connect { will: Some(will.clone()), ..connect(id) }).gets("CONNACK 0x87");
    }
}

/// Checks live, retained and queued messages.
#[test]
fn a_subscription_wider_than_the_rules_delivers_only_permitted_messages() {
    let node = Node::with_access(Limits::default(), access(READERS));
    let mut writer = node.connect("writer");
    for topic in ["open/closed", "open/a", "other/a"] {
        writer.publishes(retained(topic, "before"));
    }
    let mut reader = node.connect_with(lasting("reader", 1000));
    reader.subscribes(&[("#", options(Q1)), ("other/+", options(Q1))], "0x01 0x01");
    reader.gets("PUBLISH 1 q1 open/a before retain");
    for topic in ["open/closed", "other/a", "open/a"] {
        writer.publishes(publish(1, Q1, topic, "now"));
    }
    reader.gets("PUBLISH 2 q1 open/a now");
    reader.sends(Packet::PubAck(ack(1)));
    reader.sends(Packet::PubAck(ack(2)));
    reader.waits();
    reader.disconnects();
    node.awaits("it is away", || node.broker.census.take().disconnected == 1);
    for topic in ["open/closed", "other/a", "open/b"] {
        writer.publishes(publish(1, Q1, topic, "later"));
    }
    assert_eq!(node.broker.census.take().queued, 1);
    let mut reader = node.start_connect(lasting("reader", 1000));
    reader.gets("CONNACK 0x00 present");
    reader.gets("PUBLISH 3 q1 open/b later");
    reader.waits();
}

#[test]
fn a_member_of_a_group_takes_nothing_that_it_may_not_read() {
    let node = Node::with_access(Limits::default(), access(READERS));
    let mut writer = node.connect("writer");
    let mut reader = node.connect("reader");
    reader.subscribes(&[("$share/g/#", options(Q1))], "0x01");
    writer.publishes(publish(1, Q1, "other/0", "for nobody"));
    reader.waits();
    let mut all = node.connect("all");
    all.subscribes(&[("$share/g/#", options(Q1))], "0x01");
    for number in 1..=6 {
        writer.publishes(publish(1, Q1, &format!("other/{number}"), "x"));
        all.gets(&format!("PUBLISH {number} q1 other/{number} x"));
    }
    writer.publishes(publish(0, Q0, "open/closed", "x"));
    all.gets("PUBLISH q0 open/closed x");
    reader.waits();
    for _ in 0..2 {
        writer.publishes(publish(1, Q1, "open/a", "x"));
    }
    reader.gets("PUBLISH 1 q1 open/a x");
}

/// It would keep other clients from messages that its own client may not read.
#[test]
fn an_exclusive_subscription_is_never_wider_than_the_rules() {
    let extras = Extras { exclusive_subscriptions: true, ..Extras::default() };
    let node = Node::with_extras(Limits::default(), extras);
    node.broker.permissions.replace_access(access(READERS));
    let mut reader = node.connect("reader");
    let filters = [("$exclusive/#", options(Q0)), ("$exclusive/open/a", options(Q0))];
    reader.subscribes(&filters, "0x87 0x00");
}

#[test]
fn changed_rules_apply_to_existing_subscriptions() {
    let node = Node::with_access(Limits::default(), access(READERS));
    let mut writer = node.connect("writer");
    let mut reader = node.connect("reader");
    reader.subscribes(&[("#", options(Q1)), ("open/a", options(Q1))], "0x01 0x01");
    let mut away = node.connect_with(lasting("all", 1000));
    away.subscribes(&[("#", options(Q1))], "0x01");
    away.disconnects();
    node.awaits("it is away", || node.broker.census.take().disconnected == 1);
    for topic in ["open/a", "other/a"] {
        writer.publishes(publish(1, Q1, topic, "before"));
    }
    reader.gets("PUBLISH 1 q1 open/a before");

    let rules =
        "client writer\ntopic write #\nclient reader\ntopic read other/#\nclient all\ntopic read open/#\n";
    node.broker.permissions.replace_access(access(rules));
    assert_eq!(node.broker.subscriptions.enforce_access_rules(), 0, "none has to end");
    assert_eq!(node.broker.census.take().queued, 1, "what waits is looked at again");
    for topic in ["open/a", "other/a"] {
        writer.publishes(publish(1, Q1, topic, "after"));
    }
    reader.gets("PUBLISH 2 q1 other/a after");
    reader.waits();
    let mut away = node.start_connect(lasting("all", 1000));
    away.gets("CONNACK 0x00 present");
    away.gets_all_of(&["PUBLISH 1 q1 open/a before", "PUBLISH 2 q1 open/a after"]);
    away.waits();
}

/// A will is published when its client is gone, so it is checked at CONNECT.
#[test]
fn a_denied_will_refuses_the_connect() {
    let node = node();
    let will = |topic| Will {
        topic: Topic::new(topic).expect("a topic"),
        payload: b"x",
        qos: QoS::AtMostOnce,
        retain: false,
        properties: Default::default(),
    };
    let mut refused = node.start_connect(Connect { will: Some(will("shut")), ..connect("c") });
    refused.gets("CONNACK 0x87");
    refused.is_closed();
    let mut old = node.start_connect(Connect { version: V311, will: Some(will("shut")), ..connect("c") });
    old.gets("CONNACK 0x87");
    old.is_closed();
    node.connect_with(Connect { will: Some(will("from/c")), ..connect("c") }).waits();
}

/// A user name counts only with its password.
#[test]
fn rules_of_a_user_need_its_password() {
    let anybody = strict_node();
    let named = Connect { username: Some("alice"), password: Some(b"x"), ..connect("c") };
    let mut client = anybody.connect_with(named);
    client.subscribes(&[("alice/x", options(Q0))], "0x87");
    let hash = PasswordVerifier::hash(b"secret").expect("hashed");
    let passwords = PasswordFile::parse(&format!("alice:{hash}")).expect("a password file");
    let access = AccessConfig {
        passwords: Some(Arc::new(passwords)),
        refuse_wide_subscriptions: true,
        ..access(RULES)
    };
    let node = Node::with_access(Limits::default(), access);
    let named = Connect { username: Some("alice"), password: Some(b"secret"), ..connect("c") };
    let mut client = node.connect_with(named);
    client.subscribes(&[("alice/#", options(Q0)), ("open/a", options(Q0))], "0x00 0x87");
    client.sends(Packet::Publish(publish(1, Q1, "alice/x", "x")));
    client.gets_all_of(&["PUBACK 1", "PUBLISH q0 alice/x x"]);
}
