//! Clients that connect with a token.

use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use rumormq::broker::Limits;
use rumormq::codec::packet::{Auth, Connect, Packet, Properties, PropertySet, ReasonCode, Will};
use rumormq::topic::Topic;
use rumormq_access::AccessConfig;
use rumormq_access::acl::Acl;
use rumormq_access::jwt::{JwtConfig, JwtKeys};
use serde_json::{Value, json};
use support::client::{Client, Q0, Q1, V311, V500, ack, connect, lasting, options, publish};
use support::node::Node;
use support::tokens;

const SECRET: &[u8] = b"a secret of thirty-two bytes, ok";
const METHOD: &str = "OAUTH2-JWT";

fn access() -> AccessConfig {
    let keys = Arc::new(JwtKeys::parse(SECRET).expect("a secret"));
    AccessConfig {
        jwt: Some(JwtConfig { keys: Some(keys), ..JwtConfig::default() }),
        ..AccessConfig::default()
    }
}

fn node() -> Node {
    Node::with_access(Limits::default(), access())
}

fn token(claims: &Value) -> String {
    tokens::token(&json!({"alg": "HS256"}), claims, tokens::hs256(SECRET))
}

fn in_secs(secs: u64) -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs() + secs
}

fn with_token<'a>(connect: Connect<'a>, token: &'a str) -> Connect<'a> {
    Connect { username: Some("anything"), password: Some(token.as_bytes()), ..connect }
}

/// Connects the client `c` with the token as authentication data.
fn with_method(node: &Node, token: &str) -> Client {
    let set = PropertySet {
        authentication_method: Some(METHOD),
        authentication_data: Some(token.as_bytes()),
        ..PropertySet::EMPTY
    };
    node.start_connect(Connect { properties: set.into(), ..connect("c") })
}

fn renews(client: &mut Client, token: &str) {
    let set = PropertySet {
        authentication_method: Some(METHOD),
        authentication_data: Some(token.as_bytes()),
        ..PropertySet::EMPTY
    };
    client.sends(Packet::Auth(Auth { reason: ReasonCode::ReAuthenticate, properties: set.into() }));
}

#[track_caller]
fn is_renewed(client: &mut Client) {
    let frame = client.frame().expect("AUTH");
    let Packet::Auth(auth) = frame.packet() else { panic!("{:?} instead of AUTH", frame.packet()) };
    assert_eq!((auth.reason, auth.properties.authentication_method), (ReasonCode::Success, Some(METHOD)));
}

#[test]
fn a_token_opens_in_place_of_a_password() {
    let node = node();
    let good = token(&json!({"sub": "alice", "clientid": "c"}));
    let other = token(&json!({"sub": "alice", "clientid": "d"}));
    let expired = token(&json!({"sub": "alice", "exp": 1}));
    let tampered = good.replace('.', ".e");
    for (token, answer) in [
        (&good, "CONNACK 0x00"),
        (&other, "CONNACK 0x87"),
        (&expired, "CONNACK 0x86"),
        (&tampered, "CONNACK 0x86"),
        (&"no token".to_owned(), "CONNACK 0x86"),
    ] {
        for version in [V500, V311] {
            node.start_connect(with_token(Connect { version, ..connect("c") }, token)).gets(answer);
        }
    }
    // Some clients can send a user name only.
    node.start_connect(Connect { username: Some(&good), ..connect("c") }).gets("CONNACK 0x00");
    node.start_connect(connect("c")).gets("CONNACK 0x87");
    let counted =
        |result: &str| node.broker.context.metrics.authentications.with_label_values(&[result]).get();
    assert_eq!((counted("accepted"), counted("wrong_token"), counted("wrong_password")), (3, 6, 2));
}

#[test]
fn a_connection_ends_with_its_token() {
    let node = node();
    let (short, long) = (token(&json!({"exp": in_secs(100)})), token(&json!({"sub": "alice"})));
    let mut client = node.connect_with(with_token(connect("c"), &short));
    let mut old = node.connect_with(with_token(Connect { version: V311, ..connect("old") }, &short));
    let mut lasting = node.connect_with(with_token(connect("lasting"), &long));
    node.after_secs(90);
    client.waits();
    node.after_secs(110);
    client.gets("DISCONNECT 0xa0");
    client.is_closed();
    old.is_closed();
    lasting.waits();
}

#[test]
fn a_client_with_a_mountpoint_can_renew_its_token() {
    let own = AccessConfig { mountpoint: Some("t/".parse().expect("a mountpoint")), ..access() };
    let config = AccessConfig { listeners: vec![("mqtt".into(), own)], ..access() };
    let node = Node::with_access(Limits::default(), config);
    let token = token(&json!({"sub": "alice"}));
    let mut client = with_method(&node, &token);
    client.gets("CONNACK 0x00");
    renews(&mut client, &token);
    is_renewed(&mut client);
}

#[test]
fn a_client_can_renew_its_token() {
    let node = node();
    let until = |secs| token(&json!({"sub": "alice", "exp": in_secs(secs)}));
    let mut client = with_method(&node, &until(100));
    client.gets("CONNACK 0x00");
    renews(&mut client, &until(1000));
    is_renewed(&mut client);
    node.after_secs(110);
    client.waits();
    renews(&mut client, &until(200)); // A shorter one counts as well.
    is_renewed(&mut client);
    node.after_secs(210);
    client.gets("DISCONNECT 0xa0");

    for claims in
        [json!({"sub": "bob"}), json!({"sub": "alice", "exp": 1}), json!({"sub": "alice", "clientid": "d"})]
    {
        let mut client = with_method(&node, &until(100));
        client.gets("CONNACK 0x00");
        renews(&mut client, &token(&claims));
        client.gets("DISCONNECT 0x87"); // [MQTT-4.12.1-2]
    }
    with_method(&node, &token(&json!({"exp": 1}))).gets("CONNACK 0x87");
    with_method(&node, "").gets("CONNACK 0x87");
}

#[test]
fn the_rules_in_a_token_are_those_of_its_client() {
    let node = node();
    let all = token(&json!({"sub": "alice"}));
    let some = token(&json!({"sub": "alice", "acl": ["read in/%c/#", "write out"]}));
    let mut other = node.connect_with(with_token(connect("other"), &all));
    other.subscribes(&[("out", options(Q0))], "0x00");
    let mut client = node.connect_with(with_token(connect("c"), &some));
    client.subscribes(&[("#", options(Q0))], "0x00");
    client.sends(Packet::Publish(publish(1, Q1, "in/c/a", "x")));
    client.gets("PUBACK 1 0x87");
    client.publishes(publish(2, Q1, "out", "x"));
    other.gets("PUBLISH q0 out x");
    for topic in ["a", "in/d/a", "in/c/a"] {
        other.publishes(publish(1, Q1, topic, "x"));
    }
    client.gets("PUBLISH q0 in/c/a x");
    client.waits();
    for (topic, answer) in [("out", "CONNACK 0x00"), ("in/c/a", "CONNACK 0x87")] {
        let topic = Topic::new(topic).expect("a topic");
        let will = Will { topic, payload: b"x", qos: Q0, retain: false, properties: Properties::NONE };
        node.start_connect(with_token(Connect { will: Some(will), ..connect("c") }, &some)).gets(answer);
    }
}

/// Topics that the ACL file denies stay denied. The file also decides about topics that the token does not mention.
#[test]
fn the_acl_file_and_a_token_complement_each_other() {
    let acl = Acl::parse("pattern deny a/secret\npattern write b").expect("rules");
    let node = Node::with_access(Limits::default(), AccessConfig { acl: Some(Arc::new(acl)), ..access() });
    let rules = token(&json!({"sub": "alice", "acl": ["write a/#", "deny a/shut"]}));
    let mut client = node.connect_with(with_token(connect("c"), &rules));
    for (topic, answer) in [
        ("a/x", "PUBACK 1 0x10"),
        ("a/secret", "PUBACK 1 0x87"),
        ("a/shut", "PUBACK 1 0x87"),
        ("b", "PUBACK 1 0x10"),
        ("c", "PUBACK 1 0x87"),
    ] {
        client.sends(Packet::Publish(publish(1, Q1, topic, "x")));
        client.gets(answer);
    }
}

#[test]
fn the_lists_of_a_token_leave_nothing_to_the_acl_file() {
    let acl = Acl::parse("pattern readwrite #").expect("rules");
    let node = Node::with_access(Limits::default(), AccessConfig { acl: Some(Arc::new(acl)), ..access() });
    let lists = token(&json!({"sub": "alice", "acl": {"pub": ["up"]}}));
    let mut client = node.connect_with(with_token(connect("c"), &lists));
    client.subscribes(&[("#", options(Q0))], "0x00");
    for (topic, answer) in [("up", "PUBACK 1"), ("other", "PUBACK 1 0x87")] {
        client.sends(Packet::Publish(publish(1, Q1, topic, "x")));
        client.gets(answer);
    }
    client.waits();
}

/// Checks live, retained and queued messages.
#[test]
fn rules_with_eq_and_qos_decide_by_the_subscription() {
    let node = node();
    let rules = json!([
        {"permission": "deny", "action": "subscribe", "topic": "eq #"},
        {"permission": "deny", "action": "subscribe", "topic": "t/secret"},
        {"permission": "allow", "action": "all", "topic": "eq t/#", "retain": "all"},
        {"permission": "allow", "action": "subscribe", "topic": "q/#", "qos": [1]},
    ]);
    let (all, some) = (token(&json!({"sub": "alice"})), token(&json!({"sub": "alice", "acl": rules})));
    let mut writer = node.connect_with(with_token(connect("writer"), &all));
    let mut kept = publish(1, Q1, "t/kept", "x");
    kept.retain = true;
    writer.publishes(kept);
    let mut client = node.connect_with(with_token(lasting("c", 1000), &some));
    client.subscribes(&[("#", options(Q0)), ("t/+", options(Q0)), ("q/0", options(Q0))], "0x87 0x00 0x00");
    for topic in ["t/x", "q/0"] {
        writer.publishes(publish(1, Q1, topic, "x"));
    }
    client.waits();
    client.subscribes(&[("t/#", options(Q1)), ("q/1", options(Q1))], "0x01 0x01");
    client.gets("PUBLISH 1 q1 t/kept x retain");
    client.sends(Packet::PubAck(ack(1)));
    client.waits();
    client.disconnects();
    node.awaits("it is away", || node.broker.census.take().disconnected == 1);
    for topic in ["t/secret", "t/x", "q/1"] {
        writer.publishes(publish(1, Q1, topic, "queued"));
    }
    let mut client = node.start_connect(with_token(lasting("c", 1000), &some));
    client.gets("CONNACK 0x00 present");
    client.gets("PUBLISH 2 q1 t/x queued");
    client.gets("PUBLISH 3 q1 q/1 queued");
    client.waits();
}

/// Its session may have subscriptions and messages that a former token allowed.
#[test]
fn the_rules_of_a_new_token_count_for_the_session_that_is_there() {
    let node = node();
    let all = token(&json!({"sub": "alice"}));
    let some = token(&json!({"sub": "alice", "acl": ["read a"]}));
    let mut writer = node.connect_with(with_token(connect("writer"), &all));
    let mut client = node.connect_with(with_token(lasting("c", 1000), &all));
    client.subscribes(&[("#", options(Q1))], "0x01");
    client.disconnects();
    node.awaits("it is away", || node.broker.census.take().disconnected == 1);
    for topic in ["b", "a"] {
        writer.publishes(publish(1, Q1, topic, "queued"));
    }
    let mut client = node.start_connect(with_token(lasting("c", 1000), &some));
    client.gets("CONNACK 0x00 present");
    client.gets("PUBLISH 1 q1 a queued");
    for topic in ["b", "a"] {
        writer.publishes(publish(1, Q1, topic, "new"));
    }
    client.gets("PUBLISH 2 q1 a new");
    client.waits();
}
