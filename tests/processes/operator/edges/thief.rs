//! A plain client with the secret of a box gets nothing beyond the grant.

use rumormq::codec::packet::{Connect, Packet, PropertySet, Publish, ReasonCode, Will};
use rumormq::topic::Topic;
use support::client::{Client, Q1, connect, lasting, options, publish, subscribe};
use support::processes::{PATIENCE, Process, awaits};

use super::{GRANT, Hub, client, next, retained, retained_at, subscriber};
use crate::operator::confirmed::asks;

/// Enrols a box, ends it, and returns its secret.
fn steal(hub: &Hub, name: &str) -> String {
    drop(hub.connected(hub.add(name)));
    let [secret, _] = hub.secrets(name);
    secret
}

fn login<'a>(id: &'a str, secret: &'a str) -> Connect<'a> {
    Connect { username: Some(id), password: Some(secret.as_bytes()), ..lasting(id, 100) }
}

fn answer(node: &Process, connect: Connect<'_>) -> ReasonCode {
    let frame = Client::start(node.mqtt_addr(), connect).frame().expect("an answer");
    let Packet::ConnAck(connack) = frame.packet() else { panic!("no CONNACK") };
    connack.reason
}

/// Returns the next packet that is not one of the link's own messages, as text.
fn reply(client: &mut Client) -> String {
    let describe =
        || client.frame().map_or("closed".to_owned(), |it| support::describe::describe(&it.packet()));
    std::iter::repeat_with(describe).find(|it| !it.contains("$SYS/edge ")).expect("it has no end")
}

fn publishes(client: &mut Client, publish: Publish<'_>) -> String {
    client.sends(Packet::Publish(publish));
    reply(client)
}

#[test]
#[ignore = "slow"]
fn the_identifier_follows_from_the_secret() {
    let hub = Hub::start("identifier", 1, "");
    let (node, secret, _other) = (&hub.nodes[0], steal(&hub, "a"), hub.connected(hub.add("b")));
    let (since, [_, token]) = (hub.edge("b")["since_ms"].clone(), hub.secrets("a"));
    let again = format!("{}.{token}", "x".repeat(43));
    for refused in [
        login("$edge/b", &secret),
        Connect { username: Some("$edge/a"), ..login("$edge/b", &secret) },
        login("$edge/a", &again),
        login("$edge/a", &token),
        login("$edge/new", &secret),
        connect("$edge/a"),
    ] {
        assert!(answer(node, refused.clone()).is_error(), "{refused:?}");
    }
    assert_eq!(hub.edge("b")["since_ms"], since);
    assert_eq!(answer(node, login("$edge/a", &secret)), ReasonCode::Success);
}

#[test]
fn the_secret_is_no_login_for_another_client() {
    let hub = Hub::start_with("login", 1, "", |launch| launch.flag("--password-file", "/dev/null"));
    let secret = steal(&hub, "a");
    assert!(
        answer(&hub.nodes[0], Connect { username: Some("$edge/a"), ..login("till", &secret) }).is_error()
    );
}

#[test]
fn it_reads_and_writes_only_the_topics_of_its_grant() {
    let hub = Hub::start("topics", 1, "[[queue]]\nname = 'q'\nfilter = 'shops/+/sales/#'\n");
    let (node, secret) = (&hub.nodes[0], steal(&hub, "a"));
    let (mut all, mut thief) =
        (subscriber(node, "#"), Client::connect(node.mqtt_addr(), login("$edge/a", &secret)));
    for filter in
        ["#", "shops/b/cmd/#", "$share/g/shops/a/cmd/#", "$queue/q", "$SYS/#", "$exclusive/prices/a"]
    {
        thief.sends(Packet::Subscribe(support::client::subscribe(1, &[(filter, options(Q1))])));
        assert_eq!(reply(&mut thief), "SUBACK 1 0x87", "{filter}");
    }
    for topic in [
        "shops/b/sales/1",
        "shops/a/cmd/1",
        "prices/1",
        "sales/1",
        "$delayed/1/shops/a/sales/1",
        "$SYS/edges/b/state",
        "$SYS/edges/a/state",
    ] {
        assert_eq!(publishes(&mut thief, retained(topic, "x")), "PUBACK 1 0x87", "{topic}");
    }
    thief.sends(Packet::Unsubscribe(support::client::unsubscribe(1, &["shops/a/cmd/#"])));
    assert_eq!(reply(&mut thief), "UNSUBACK 1 0x87");
    let forged = |response| PropertySet {
        response_topic: Topic::new(response).ok(),
        user_properties: vec![("rumormq-edge", "b")],
        ..PropertySet::EMPTY
    };
    for (number, response, expected) in
        [(1, "shops/b/cmd/1", ""), (2, "prices/1", ""), (3, "shops/a/cmd/1", "response=shops/a/cmd/1 ")]
    {
        let request =
            Publish { properties: forged(response).into(), ..publish(1, Q1, "shops/a/sales/1", "x") };
        assert_eq!(publishes(&mut thief, request), "PUBACK 1");
        all.gets(&format!("PUBLISH {number} q1 shops/a/sales/1 x {expected}rumormq-edge:a"));
    }
    let mut service = client(node);
    for topic in ["shops/b/cmd/1", "shops/b/sales/1", "shops/a/other", "shops/a/cmd/1"] {
        service.publishes(publish(1, Q1, topic, "x"));
    }
    assert!(reply(&mut thief).ends_with(" q1 shops/a/cmd/1 x"));
}

#[test]
fn its_will_is_the_one_that_the_hub_makes() {
    let hub = Hub::start("will", 1, "");
    let (node, secret) = (&hub.nodes[0], steal(&hub, "a"));
    let topic = Topic::new("shops/b/cmd/1").expect("a topic");
    let will = Will { topic, payload: b"x", qos: Q1, retain: true, properties: PropertySet::EMPTY.into() };
    assert!(answer(node, Connect { will: Some(will), ..login("$edge/a", &secret) }).is_error());
    awaits("it is offline", PATIENCE, || retained_at(node, "$SYS/edges/a/state") == ["$SYS/edges/a/state 0"]);
    assert_eq!(retained_at(node, "shops/#"), [""; 0]);
}

#[test]
#[ignore = "slow"]
fn its_retained_messages_and_its_backlog_have_limits_of_their_own() {
    let hub = Hub::start("limits", 1, "max_retained_messages = 2\nmax_backlog_bytes = 100000\n");
    let (node, secret) = (&hub.nodes[0], steal(&hub, "a"));
    let (mut live, mut thief) =
        (subscriber(node, "shops/#"), Client::connect(node.mqtt_addr(), login("$edge/a", &secret)));
    for topic in ["shops/a/sales/1", "shops/a/sales/2", "shops/a/sales/3"] {
        assert_eq!(publishes(&mut thief, retained(topic, "x")), "PUBACK 1");
        assert_eq!(next(&mut live), format!("{topic} x"));
    }
    assert_eq!(retained_at(node, "shops/#"), ["shops/a/sales/1 x", "shops/a/sales/2 x"]);
    drop((live, thief));
    let (mut service, payload) = (client(node), "x".repeat(10_000));
    (0..100).for_each(|_| service.publishes(publish(1, Q1, "shops/a/cmd/1", &payload)));
    awaits("the loss is announced", PATIENCE, || node.metric("messages_lost_total", &["limit"]) >= 80.0);
}

#[test]
#[ignore = "slow"]
fn a_revoked_box_is_out_on_all_nodes_and_its_session_ends() {
    let hub = Hub::start("revoked", 2, "");
    let secret = steal(&hub, "a");
    let mut thief = Client::connect(hub.nodes[1].mqtt_addr(), login("$edge/a", &secret));
    asks(&hub.nodes[0], "edges revoke a");
    assert!(matches!(&*reply(&mut thief), "DISCONNECT 0x87" | "DISCONNECT 0x98"));
    for node in &hub.nodes {
        assert_eq!(answer(node, login("$edge/a", &secret)), ReasonCode::NotAuthorized);
        awaits("its routes are gone", PATIENCE, || node.matches("shops/a/cmd/1").is_empty());
    }
}

#[test]
fn a_narrower_grant_counts_at_once() {
    let hub = Hub::start("narrower", 1, "");
    let (node, secret) = (&hub.nodes[0], steal(&hub, "a"));
    let mut thief = Client::connect(node.mqtt_addr(), login("$edge/a", &secret));
    hub.apply(&GRANT.replace("sales/#", "stock/#").replace("prices/#", "news/#"));
    assert_eq!(reply(&mut thief), "DISCONNECT 0x87");
    let mut thief = Client::connect(node.mqtt_addr(), login("$edge/a", &secret));
    assert_eq!(publishes(&mut thief, publish(1, Q1, "shops/a/sales/1", "x")), "PUBACK 1 0x87");
    ["prices/1", "news/1"].into_iter().for_each(|topic| client(node).publishes(publish(1, Q1, topic, "x")));
    assert!(reply(&mut thief).ends_with(" q1 news/1 x"));
}

#[test]
fn a_name_is_one_plain_level() {
    let hub = Hub::start("names", 1, "");
    let add = |name: &str, address: &str| {
        let body = serde_json::json!({"name": name, "grant": "shop", "addresses": [address]});
        hub.nodes[0].call("POST", "/api/v1/edges", &body.to_string()).0
    };
    for name in ["a/b", "+", "#", "", "$a", "a b", &"a".repeat(1000)] {
        assert_eq!(add(name, "wss://hub.example.org"), 400, "{name}");
    }
    assert_eq!(add("a", "ws://hub.example.org"), 400);
    assert_eq!([(); 2].map(|()| add("a", "wss://hub.example.org")), [200, 409]);
}

#[test]
fn the_urgent_session_gets_only_the_urgent_filters_of_its_grant() {
    let hub = Hub::start("urgent-thief", 1, super::urgent::URGENT);
    let (node, secret) = (&hub.nodes[0], steal(&hub, "a"));
    assert_eq!(answer(node, login("$edge/a/$urgent", &"x".repeat(43))), ReasonCode::NotAuthorized);
    let mut thief = Client::connect(node.mqtt_addr(), login("$edge/a/$urgent", &secret));
    let filters = ["shops/a/cmd/alarm", "shops/+/cmd/alarm", "shops/a/cmd/#", "$share/g/prices/alarm"];
    thief.sends(Packet::Subscribe(subscribe(1, &filters.map(|filter| (filter, options(Q1))))));
    assert!(reply(&mut thief).ends_with("0x01 0x87 0x87 0x87"));
    assert!(publishes(&mut thief, publish(1, Q1, "shops/b/sales/alarm", "x")).contains("0x87"));
}

#[test]
fn it_writes_only_the_certificates_of_its_own_births() {
    let hub = Hub::start_with("certificates", 1, "", |it| it.variable("RUMORMQ_SPARKPLUG_AWARE", "true"));
    let mut thief = Client::connect(hub.nodes[0].mqtt_addr(), login("$edge/a", &steal(&hub, "a")));
    for (rest, is_refused) in
        [("a/sales/spBv1.0/g/NBIRTH/n", false), ("b/sales/spBv1.0/g/NBIRTH/n", true), ("a/sales/1", true)]
    {
        let answer = publishes(&mut thief, retained(&format!("$sparkplug/certificates/shops/{rest}"), "x"));
        assert_eq!(answer.contains("0x87"), is_refused, "{rest}: {answer}");
    }
    assert_eq!(retained_at(&hub.nodes[0], "$sparkplug/#").len(), 1);
}
