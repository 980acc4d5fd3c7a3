//! Sinks that publish their rows with the properties of the publish.

use rumormq::codec::packet::{Packet, PropertySet, Publish, SubscriptionOptions};
use rumormq::config::{Config, RuleConfig};
use rumormq::node::Node;
use rumormq::topic::Topic;
use support::client::{Client, Q0, connect, options, publish};
use support::node::runtime;

/// Returns a node that republishes the payloads of `in` to `out`, and a subscriber of that.
fn start(keys: &str) -> (Node, Client) {
    let mut config = Config::local("n").expect("a name");
    config.rule.push(RuleConfig::new("r", "SELECT payload FROM 'in'", &["s"]).expect("a rule"));
    let sink = format!("name = 's'\nrepublish = 'out'\nvalue = 'payload'\n{keys}");
    config.sink.push(toml::from_str(&sink).expect("a sink"));
    let node = runtime().block_on(Node::start(config)).expect("a node");
    let mut client = Client::connect(node.mqtt_addr(), connect("c"));
    client.subscribes(&[("out", SubscriptionOptions { retain_as_published: true, ..options(Q0) })], "0x00");
    (node, client)
}

fn request(payload: &str, expiry_secs: Option<u32>) -> Publish<'_> {
    let properties = PropertySet {
        message_expiry_interval_secs: expiry_secs,
        content_type: Some("text/plain"),
        response_topic: Topic::new("reply").ok(),
        correlation_data: Some(b"\xff\x00"),
        user_properties: vec![("b", "1"), ("id", "own"), ("b", "2")],
        ..PropertySet::EMPTY
    };
    Publish { retain: true, properties: properties.into(), ..publish(1, Q0, "in", payload) }
}

#[test]
fn a_message_keeps_its_flag_and_its_properties_if_the_sink_says_so() {
    let (_keeping, mut client) = start("keep_properties = true");
    client.sends(Packet::Publish(request("x", None)));
    client
        .gets("PUBLISH q0 out x retain type=text/plain response=reply correlation=[2 bytes] b:1 id:own b:2");

    let (_node, mut client) = start("");
    client.sends(Packet::Publish(request("x", Some(100))));
    let line = support::describe::describe(&client.frame().expect("a message").packet());
    assert_eq!(line.split_once(':').map(|(start, id)| (start, id.len())), Some(("PUBLISH q0 out x id", 32)));
}

#[test]
fn the_time_in_the_backlog_counts_for_the_expiry() {
    let (_node, mut client) = start("keep_properties = true\nbatch_wait_ms = 2000");
    client.publishes(request("expires", Some(1)));
    client.publishes(request("lasts", Some(100)));
    let frame = client.frame().expect("a message");
    let Packet::Publish(message) = frame.packet() else { panic!("another packet") };
    assert_eq!(message.payload, b"lasts");
    assert!(message.properties.message_expiry_interval_secs.is_some_and(|left| left < 100));
}
