//! Topics below `$SYS`.

use std::time::Duration;

use rumormq::broker::{Extras, Limits};
use rumormq::codec::packet::{Connect, Packet, Properties, Publish, Will};
use rumormq::topic::Topic;
use support::client::{Client, Q0, Q1, connect, lasting, options, publish, unsubscribe};
use support::node::Node;

#[track_caller]
fn gets_value(client: &mut Client, topic: &str) -> String {
    let frame = client.frame().expect("open");
    let Packet::Publish(publish) = frame.packet() else { panic!("not a PUBLISH: {:?}", frame.packet()) };
    assert_eq!(publish.topic.map(|topic| topic.as_str()), Some(topic));
    String::from_utf8(publish.payload.to_vec()).expect("text")
}

#[track_caller]
fn gets_event(client: &mut Client, id: &str, event: &str) -> serde_json::Value {
    let payload = gets_value(client, &format!("$SYS/brokers/rumormq/clients/{id}/{event}"));
    let event: serde_json::Value = serde_json::from_str(&payload).expect("JSON");
    assert_eq!(event["clientid"], id);
    event
}

#[test]
fn a_subscriber_gets_the_values_at_once_and_then_again() {
    let node = Node::start();
    let mut client = node.connect("c");
    client.subscribes(&[("$SYS/broker/version", options(Q1))], "0x01");
    client.gets(&format!(
        "PUBLISH q0 $SYS/broker/version rumormq version {} retain",
        env!("CARGO_PKG_VERSION")
    ));
    client.sends(Packet::Unsubscribe(unsubscribe(1, &["$SYS/broker/version"])));
    client.gets("UNSUBACK 1 0x00");
    client.subscribes(&[("$SYS/broker/clients/connected", options(Q0))], "0x00");
    client.gets("PUBLISH q0 $SYS/broker/clients/connected 1 retain");
    let _second = node.connect("d");
    client.waits();
    node.after_secs(11);
    client.gets("PUBLISH q0 $SYS/broker/clients/connected 2");
    node.after_secs(12);
    client.waits();
}

#[test]
fn counters_count() {
    let node = Node::start();
    let mut client = node.connect("c");
    client.subscribes(&[("a", options(Q0))], "0x00");
    let mut publisher = node.connect("p");
    for _ in 0..3 {
        publisher.publishes(publish(1, Q1, "a", "0123456789"));
        client.gets("PUBLISH q0 a 0123456789");
    }
    node.connect_with(lasting("away", 100)).vanishes();
    let mut observer = node.connect("o");
    let mut value = |name: &str| -> u64 {
        let topic = format!("$SYS/broker/{name}");
        observer.subscribes(&[(&topic, options(Q0))], "0x00");
        gets_value(&mut observer, &topic).parse().expect("a number")
    };
    assert_eq!(value("publish/messages/received"), 3);
    assert_eq!(value("publish/messages/sent"), 3);
    // Four CONNECTs, four SUBSCRIBEs and three PUBLISHes. The last packet of each connection may not be counted yet.
    assert!(value("messages/received") >= 7);
    assert!(value("bytes/received") > 60 && value("bytes/sent") > 60);
    assert_eq!(
        (value("clients/connected"), value("clients/total"), value("clients/disconnected")),
        (3, 4, 1)
    );
    assert!(value("subscriptions/count") >= 1);
    assert_eq!(value("retained messages/count"), 0);
}

#[test]
fn wildcards_do_not_match_system_topics() {
    let node = Node::start();
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0)), ("+/broker/#", options(Q0))], "0x00 0x00");
    let mut knowing = node.connect("k");
    knowing.subscribes(&[("$SYS/broker/clients/+", options(Q0))], "0x00");
    node.after_secs(11);
    client.waits();
}

#[test]
fn clients_cannot_publish_to_system_topics() {
    let node = Node::start();
    let mut client = node.connect("c");
    client.subscribes(&[("$SYS/mine", options(Q0))], "0x00");
    let mut publisher = node.connect("p");
    publisher.sends(Packet::Publish(publish(1, Q1, "$SYS/mine", "x")));
    publisher.gets("PUBACK 1 0x87");
    publisher.publishes(publish(1, Q0, "$SYS/mine", "x"));
    publisher.publishes(publish(1, Q0, "$SYSTEM", "x"));
    client.waits();
    assert_eq!(node.broker.context.metrics.messages_dropped.with_label_values(&["system_topic"]).get(), 2);
}

/// A bridge may publish its own state, and nothing else below `$SYS`.
#[test]
fn a_bridge_tells_its_state() {
    let node = Node::start();
    let state = |id: &str| format!("$SYS/broker/connection/{id}/state");
    let mut watcher = node.connect("w");
    watcher.subscribes(&[(&state("+"), options(Q1))], "0x01");
    let own = state("site");
    let will = Will {
        topic: Topic::new(&own).expect("a topic"),
        payload: b"0",
        qos: Q1,
        retain: true,
        properties: Properties::NONE,
    };
    let mut bridge = node.connect_with(Connect { will: Some(will), ..connect("site") });
    bridge.publishes(Publish { retain: true, ..publish(1, Q1, &own, "1") });
    watcher.gets(&format!("PUBLISH 1 q1 {own} 1"));
    for other in [&state("other"), "$SYS/broker/connection/site", "$SYS/broker/uptime", &(own.clone() + "/x")]
    {
        bridge.sends(Packet::Publish(publish(2, Q1, other, "x")));
        bridge.gets("PUBACK 2 0x87");
    }
    bridge.vanishes();
    watcher.gets(&format!("PUBLISH 2 q1 {own} 0"));
    let mut later = node.connect("l");
    later.subscribes(&[(&own, options(Q0))], "0x00");
    later.gets(&format!("PUBLISH q0 {own} 0 retain"));
    watcher.waits();
}

/// Checks the events in EMQX's format at the beginning and at the end of a connection. Returns the time of its
/// beginning.
#[track_caller]
fn shared_keys(node: &Node, event: serde_json::Value) -> u64 {
    let port = node.address.port();
    for (key, value) in [
        ("clientid", "x".into()),
        ("username", serde_json::Value::Null),
        ("ipaddress", "127.0.0.1".into()),
        ("sockport", port.into()),
        ("protocol", "mqtt".into()),
        ("proto_name", "MQTT".into()),
        ("proto_ver", 5.into()),
    ] {
        assert_eq!(event[key], value, "{key}");
    }
    let connected_at = event["connected_at"].as_u64().expect("a time");
    assert!(event["ts"].as_u64().expect("a time") >= connected_at);
    connected_at
}

#[test]
fn system_topics_report_clients_that_connect_and_disconnect() {
    let node = Node::start();
    let mut observer = node.connect("o");
    let (connected, all) = ("$SYS/brokers/+/clients/+/connected", "$SYS/brokers/+/clients/x/#");
    observer.subscribes(&[(connected, options(Q0)), (all, options(Q0))], "0x00 0x00");
    let mut client = node.connect_with(lasting("x", 100));
    let event = gets_event(&mut observer, "x", "connected");
    assert_eq!((&event["clean_start"], &event["expiry_interval"]), (&false.into(), &100.into()));
    let connected = shared_keys(&node, event);
    client.subscribes(&[("a", options(Q1))], "0x01");
    let event = gets_event(&mut observer, "x", "subscribed");
    assert_eq!((&event["topic"], &event["subopts"]["qos"]), (&"a".into(), &1.into()));
    client.sends(Packet::Unsubscribe(unsubscribe(1, &["a", "b"])));
    assert_eq!(gets_event(&mut observer, "x", "unsubscribed")["topic"], "a");
    let taking_over = node.connect_with(lasting("x", 100));
    let taken_over = shared_keys(&node, gets_event(&mut observer, "x", "connected"));
    let event = gets_event(&mut observer, "x", "disconnected");
    assert_eq!((&event["reason"], shared_keys(&node, event.clone())), (&"takenover".into(), connected));
    taking_over.disconnects();
    let event = gets_event(&mut observer, "x", "disconnected");
    assert_eq!((&event["reason"], shared_keys(&node, event.clone())), (&"normal".into(), taken_over));
    node.connect_with(lasting("x", 100)).vanishes();
    gets_event(&mut observer, "x", "connected");
    assert_eq!(gets_event(&mut observer, "x", "disconnected")["reason"], "tcp_closed");
    observer.waits();
}

#[test]
fn topics_in_emqx_format_have_the_name_of_the_node() {
    let node = Node::start();
    let mut client = node.connect("c");
    client.subscribes(&[("$SYS/brokers", options(Q0))], "0x00");
    client.gets("PUBLISH q0 $SYS/brokers rumormq retain");
    client.subscribes(&[("$SYS/brokers/+/stats/connections/count", options(Q0))], "0x00");
    client.gets("PUBLISH q0 $SYS/brokers/rumormq/stats/connections/count 1 retain");
}

#[test]
fn without_an_interval_there_are_no_system_topics() {
    let extras = Extras { sys_interval: Duration::ZERO, ..Extras::default() };
    let node = Node::with_extras(Limits::default(), extras);
    let mut client = node.connect("c");
    client.subscribes(&[("$SYS/#", options(Q0))], "0x00");
    let _another = node.connect("d");
    node.after_secs(100);
    client.waits();
}
