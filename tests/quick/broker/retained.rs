//! Retained messages.

use std::sync::Arc;

use rumormq::broker::{BRIDGE_KEEP_ORDER_PROPERTY, Limits};
use rumormq::codec::packet::{
    Connect, Packet, Properties, PropertySet, Publish, RetainHandling, SubscriptionOptions, Will,
};
use rumormq::topic::Topic;
use rumormq_session::SessionLimits;
use support::client::{Client, Q0, Q1, Q2, ack, connect, lasting, options, publish, subscribe, subscribe_as};
use support::node::Node;

fn retained<'a>(topic: &'a str, payload: &'a str) -> Publish<'a> {
    Publish { retain: true, ..publish(1, Q1, topic, payload) }
}

#[track_caller]
fn is_refused(publisher: &mut Client, publish: Publish<'_>) {
    publisher.sends(Packet::Publish(publish));
    publisher.gets("PUBACK 1 0x97");
}

fn dropped(node: &Node) -> u64 {
    node.broker.context.metrics.messages_dropped.with_label_values(&["retained_full"]).get()
}

/// [MQTT-3.3.1-5], [MQTT-3.3.1-8].
#[test]
fn the_last_retained_message_waits_for_subscribers() {
    let node = Node::start();
    let mut publisher = node.connect("p");
    publisher.publishes(retained("a/b", "old"));
    publisher.publishes(retained("a/b", "new"));
    publisher.publishes(publish(1, Q1, "a/b", "passing"));
    publisher.publishes(retained("a/c", "other"));
    let mut client = node.connect("c");
    client.subscribes(&[("a/b", options(Q2))], "0x02");
    client.gets("PUBLISH 1 q1 a/b new retain");
    client.subscribes(&[("a/+", options(Q0))], "0x00");
    client.gets_all_of(&["PUBLISH q0 a/b new retain", "PUBLISH q0 a/c other retain"]);
    client.waits();
    let mut old = node.connect_v311("o");
    old.subscribes(&[("#", options(Q0))], "0x00");
    old.gets_all_of(&["PUBLISH q0 a/b new retain", "PUBLISH q0 a/c other retain"]);
    old.waits();
}

/// [MQTT-3.3.1-6], [MQTT-3.3.1-7].
#[test]
fn an_empty_payload_clears() {
    let node = Node::start();
    let mut present = node.connect("present");
    present.subscribes(&[("a", options(Q0))], "0x00");
    let mut publisher = node.connect("p");
    publisher.publishes(retained("a", "x"));
    publisher.publishes(retained("a", ""));
    publisher.publishes(retained("b", ""));
    present.gets("PUBLISH q0 a x");
    present.gets("PUBLISH q0 a \"\"");
    let mut late = node.connect("late");
    late.subscribes(&[("#", options(Q0))], "0x00");
    late.waits();
}

/// [MQTT-3.3.1-9], [MQTT-3.3.1-10], [MQTT-3.3.1-11].
#[test]
fn retain_handling_says_when_they_are_sent() {
    let node = Node::start();
    node.connect("p").publishes(retained("a", "x"));
    let handling = |retain_handling| SubscriptionOptions { retain_handling, ..options(Q0) };
    let mut client = node.connect("c");
    client.subscribes(&[("a", handling(RetainHandling::DoNotSend))], "0x00");
    client.waits();
    client.subscribes(&[("a", handling(RetainHandling::SendIfNew))], "0x00");
    client.waits();
    client.subscribes(&[("+", handling(RetainHandling::SendIfNew))], "0x00");
    client.gets("PUBLISH q0 a x retain");
    for _ in 0..2 {
        client.subscribes(&[("a", handling(RetainHandling::Send))], "0x00");
        client.gets("PUBLISH q0 a x retain");
    }
    client.unsubscribes("a", "0x00");
    client.subscribes(&[("a", handling(RetainHandling::SendIfNew))], "0x00");
    client.gets("PUBLISH q0 a x retain");
}

#[test]
fn a_resumed_session_does_not_make_a_subscription_new() {
    let node = Node::start();
    node.connect("p").publishes(retained("a", "x"));
    let if_new = SubscriptionOptions { retain_handling: RetainHandling::SendIfNew, ..options(Q0) };
    let mut client = node.connect_with(lasting("c", 100));
    client.subscribes(&[("a", if_new)], "0x00");
    client.gets("PUBLISH q0 a x retain");
    client.disconnects();
    let mut client = node.connect_with(lasting("c", 100));
    client.subscribes(&[("a", if_new)], "0x00");
    client.waits();
}

/// Retained messages keep the flag, even without Retain As Published.
#[test]
fn retained_messages_are_marked_and_named_for_their_subscription() {
    let node = Node::start();
    let mut publisher = node.connect("p");
    let set = PropertySet {
        message_expiry_interval_secs: Some(1000),
        content_type: Some("text/plain"),
        user_properties: vec![("k", "v")],
        ..PropertySet::EMPTY
    };
    publisher.publishes(Publish { properties: set.into(), ..retained("a", "x") });
    let mut client = node.connect("c");
    client.subscribes(
        &[("#", SubscriptionOptions { retain_handling: RetainHandling::DoNotSend, ..options(Q0) })],
        "0x00",
    );
    client.sends(Packet::Subscribe(subscribe_as(9, "a", options(Q0))));
    client.gets("SUBACK 1 0x00");
    client.gets_one_of(&[
        "PUBLISH q0 a x retain id=9 expiry=1000 type=text/plain k:v",
        "PUBLISH q0 a x retain id=9 expiry=999 type=text/plain k:v",
    ]);
}

#[test]
fn expired_retained_messages_are_not_sent() {
    let node = Node::start();
    let set = PropertySet { message_expiry_interval_secs: Some(0), ..PropertySet::EMPTY };
    node.connect("p").publishes(Publish { properties: set.into(), ..retained("a", "x") });
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0))], "0x00");
    client.waits();
}

/// [MQTT-4.7.2-1].
#[test]
fn a_leading_wildcard_does_not_find_dollar_topics() {
    let node = Node::start();
    node.connect("p").publishes(retained("$app/x", "x"));
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0)), ("+/x", options(Q0))], "0x00 0x00");
    client.waits();
    client.subscribes(&[("$app/#", options(Q0))], "0x00");
    client.gets("PUBLISH q0 $app/x x retain");
}

#[test]
fn the_store_is_bounded_by_messages() {
    let node = Node::with(Limits { max_retained_messages: 2, ..Limits::default() });
    let mut publisher = node.connect("p");
    publisher.publishes(retained("a", "1"));
    publisher.publishes(retained("b", "1"));
    let mut live = node.connect("live");
    live.subscribes(&[("c", options(Q0))], "0x00");
    is_refused(&mut publisher, retained("c", "1"));
    live.waits();
    assert_eq!(dropped(&node), 1);
    publisher.publishes(retained("a", "2"));
    publisher.publishes(retained("b", ""));
    publisher.publishes(retained("c", "2"));
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0))], "0x00");
    client.gets_all_of(&["PUBLISH q0 a 2 retain", "PUBLISH q0 c 2 retain"]);
}

#[test]
fn the_store_is_bounded_by_bytes() {
    let node = Node::with(Limits { max_retained_bytes: 10_000, ..Limits::default() });
    let large = "x".repeat(6000);
    let mut publisher = node.connect("p");
    publisher.publishes(retained("a", &large));
    is_refused(&mut publisher, retained("b", &large));
    assert_eq!((node.broker.census.take().retained_messages, dropped(&node)), (1, 1));
    publisher.publishes(retained("a", &large));
    publisher.publishes(retained("a", ""));
    publisher.publishes(retained("b", &large));
    assert_eq!((node.broker.census.take().retained_messages, dropped(&node)), (1, 1));
}

#[test]
fn a_larger_value_that_does_not_fit_is_refused_and_the_old_one_stays() {
    let node = Node::with(Limits { max_retained_bytes: 2000, ..Limits::default() });
    let (mut publisher, large) = (node.connect("p"), "x".repeat(2000));
    publisher.publishes(retained("a", "old"));
    is_refused(&mut publisher, retained("a", &large));
    let mut old = node.connect_v311("old");
    old.sends(Packet::Publish(retained("a", &large)));
    old.is_closed();
    let mut client = node.connect("c");
    client.subscribes(&[("a", options(Q0))], "0x00");
    client.gets("PUBLISH q0 a old retain");
}

/// [MQTT-3.3.1-7 of 3.1.1]: the old message is not the last one of its topic any more.
#[test]
fn a_message_with_qos_0_that_does_not_fit_clears_the_earlier_one() {
    let node = Node::with(Limits { max_retained_bytes: 2000, ..Limits::default() });
    let mut publisher = node.connect("p");
    publisher.publishes(retained("a", "old"));
    publisher.sends(Packet::Publish(Publish { retain: true, ..publish(1, Q0, "a", &"x".repeat(2000)) }));
    publisher.waits();
    assert_eq!((node.broker.census.take().retained_messages, dropped(&node)), (0, 1));
}

#[test]
fn a_will_replaces_its_shorter_birth_in_a_full_store() {
    let node = Node::with(Limits { max_retained_bytes: 400, ..Limits::default() });
    let topic = Topic::new("a").expect("a topic");
    let will = Will { topic, payload: &[b'0'; 60], qos: Q1, retain: true, properties: Properties::NONE };
    let mut device = node.connect_with(Connect { will: Some(will), ..connect("device") });
    device.publishes(retained("a", "online"));
    is_refused(&mut device, retained("a", &"0".repeat(60)));
    device.disappears();
    node.awaits("the will is retained", || node.broker.retained.bytes() > 400);
    let mut client = node.connect("c");
    client.subscribes(&[("a", options(Q0))], "0x00");
    client.gets("PUBLISH q0 a [60 bytes] retain");
    // The store is beyond its limit now, and a value that is no larger still fits.
    node.connect("p").publishes(retained("a", &"1".repeat(60)));
}

#[test]
fn a_retained_message_that_does_not_fit_holds_up_no_bridge() {
    let node = Node::with(Limits { max_retained_messages: 1, ..Limits::default() });
    let set = PropertySet { user_properties: vec![BRIDGE_KEEP_ORDER_PROPERTY], ..PropertySet::EMPTY };
    let mut bridge = node.connect_with(Connect { properties: set.into(), ..connect("bridge") });
    let mut live = node.connect("live");
    live.subscribes(&[("b", options(Q0))], "0x00");
    bridge.publishes(retained("a", "1"));
    bridge.publishes(retained("b", "1"));
    live.gets("PUBLISH q0 b 1");
    assert_eq!(dropped(&node), 1);
}

/// Each level of a topic takes memory, even a short one.
#[test]
fn topics_that_are_too_deep_are_not_retained() {
    let node = Node::with(Limits { max_filter_levels: 3, ..Limits::default() });
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0))], "0x00");
    let mut publisher = node.connect("p");
    publisher.publishes(retained("a/b/c", "x"));
    is_refused(&mut publisher, retained("a/b/c/d", "x"));
    client.gets("PUBLISH q0 a/b/c x");
    client.waits();
    assert_eq!((node.broker.census.take().retained_messages, dropped(&node)), (1, 1));
}

#[test]
fn expired_retained_messages_are_removed() {
    let node = Node::start();
    let set = PropertySet { message_expiry_interval_secs: Some(10), ..PropertySet::EMPTY };
    node.connect("p").publishes(Publish { properties: set.into(), ..retained("a", "x") });
    node.after_secs(9);
    assert_eq!(node.broker.census.take().retained_messages, 1);
    node.after_secs(11);
    assert_eq!(node.broker.census.take().retained_messages, 0);
}

/// A filter that a packet names several times brings its messages once.
#[test]
fn a_filter_that_is_repeated_in_a_packet_is_owed_once() {
    let node = Node::start();
    let mut publisher = node.connect("p");
    publisher.publishes(retained("a", "x"));
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0)); 5], "0x00 0x00 0x00 0x00 0x00");
    client.gets("PUBLISH q0 a x retain");
    client.waits();
}

/// More messages than one step of a search finds, for several filters. Each arrives once.
#[test]
fn many_retained_messages_arrive_in_pieces() {
    const MESSAGES: usize = 3000;
    let node = Node::start();
    let mut publisher = node.connect("p");
    for n in 0..MESSAGES {
        let topic = format!("a/{n}");
        publisher.sends(Packet::Publish(Publish { retain: true, ..publish(1, Q0, &topic, "x") }));
    }
    publisher.waits();
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0)), ("a/7", options(Q0)), ("+/+", options(Q0))], "0x00 0x00 0x00");
    let mut topics = std::collections::HashMap::new();
    for _ in 0..2 * MESSAGES + 1 {
        let frame = client.frame().expect("a retained message");
        let Packet::Publish(publish) = frame.packet() else { panic!("not a PUBLISH") };
        *topics.entry(publish.topic.expect("a topic").as_str().to_owned()).or_insert(0) += 1;
    }
    client.waits();
    assert_eq!(topics.len(), MESSAGES);
    assert!(topics.iter().all(|(topic, count)| *count == if topic == "a/7" { 3 } else { 2 }));
}

/// [MQTT-3.3.1-9]: a client gets all of them if it reads them. The limits of the queue are for messages that arrive
/// faster than they are sent. Retained messages can wait where they are stored.
#[test]
fn a_subscriber_gets_more_retained_messages_than_fit_its_queue() {
    const MESSAGES: usize = 500;
    let session = Arc::new(SessionLimits {
        max_queued_messages: 10,
        max_outbox_bytes: 1000,
        max_inflight: std::num::NonZeroU16::new(5).expect("5"),
        ..Default::default()
    });
    let node = Node::with(Limits { session, ..Limits::default() });
    let mut publisher = node.connect("p");
    for n in 0..MESSAGES {
        publisher.publishes(retained(&format!("a/{n}"), "0123456789"));
    }
    let mut client = node.connect("c");
    client.subscribes(&[("a/+", options(Q0))], "0x00");
    for _ in 0..MESSAGES {
        let frame = client.frame().expect("a retained message");
        assert!(matches!(frame.packet(), Packet::Publish(publish) if publish.retain));
    }
    client.waits();
    client.sends(Packet::Subscribe(subscribe(1, &[("a/#", options(Q1))])));
    client.gets("SUBACK 1 0x01");
    for _ in 0..MESSAGES {
        let frame = client.frame().expect("a retained message");
        let Packet::Publish(publish) = frame.packet() else { panic!("not a PUBLISH") };
        let id = publish.packet_id.expect("QoS 1");
        client.sends(Packet::PubAck(ack(id.get())));
    }
    client.waits();
}

/// An older message must not follow the newer one that replaced it, or arrive after its subscription has ended.
#[test]
fn a_retained_message_that_waits_may_be_overtaken() {
    let session = SessionLimits { max_inflight: std::num::NonZeroU16::MIN, ..SessionLimits::default() };
    let node = Node::with(Limits { session: Arc::new(session), ..Limits::default() });
    let mut publisher = node.connect("p");
    for topic in ["a/1", "a/2", "b/1", "b/2"] {
        publisher.publishes(retained(topic, "old"));
    }
    let mut client = node.connect("c");
    client.subscribes(&[("a/+", options(Q1)), ("b/+", options(Q1))], "0x01 0x01");
    let frame = client.frame().expect("a retained message");
    let Packet::Publish(first) = frame.packet() else { panic!("not a PUBLISH") };
    let first = first.topic.expect("a topic").as_str();
    let other = if first == "a/1" { "a/2" } else { "a/1" };
    publisher.publishes(retained(other, "new"));
    client.sends(Packet::Unsubscribe(support::client::unsubscribe(2, &["b/+"])));
    client.gets("UNSUBACK 2 0x00");
    client.sends(Packet::PubAck(ack(1)));
    client.gets(&format!("PUBLISH 2 q1 {other} new"));
    client.sends(Packet::PubAck(ack(2)));
    client.waits();
}

#[test]
fn expired_retained_messages_make_room() {
    let node = Node::with(Limits { max_retained_messages: 1, ..Limits::default() });
    let set = PropertySet { message_expiry_interval_secs: Some(0), ..PropertySet::EMPTY };
    let mut publisher = node.connect("p");
    publisher.publishes(Publish { properties: set.into(), ..retained("a", "x") });
    publisher.publishes(retained("b", "x"));
    is_refused(&mut publisher, retained("c", "x"));
    assert_eq!(dropped(&node), 1);
    let mut client = node.connect("c");
    client.subscribes(&[("#", options(Q0))], "0x00");
    client.gets("PUBLISH q0 b x retain");
    client.waits();
}
