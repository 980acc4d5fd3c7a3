//! Clients that ask for too much, or send too much.

use rumormq::codec::packet::{Connect, Packet, Properties, Publish, Will};
use rumormq::topic::Topic;
use support::client::{Client, Q0, Q1, Q2, connect, options, publish, subscribe};
use support::processes::{PATIENCE, awaits};

use crate::abuse::stand::{endures, launch};

#[test]
#[ignore = "slow"]
fn a_subscription_bomb() {
    let node = launch().flag("--max-subscriptions", "10000").start();
    let rounds = endures(&node, 64, || {
        let mut client = Client::connect(node.mqtt_addr(), connect("bomb"));
        for packet in 0..100 {
            let filters: Vec<String> = (0..1000).map(|number| format!("+/{packet}/{number}/#")).collect();
            let filters: Vec<_> = filters.iter().map(|filter| (filter.as_str(), options(Q1))).collect();
            client.sends(Packet::Subscribe(subscribe(1, &filters)));
            let answer = client.frame().expect("SUBACK");
            let Packet::SubAck(suback) = answer.packet() else { panic!("no SUBACK") };
            let refused = suback.reasons.iter().filter(|reason| **reason as u8 == 0x97).count();
            assert_eq!(refused, if packet < 10 { 0 } else { 1000 });
        }
    });
    assert_eq!(node.metric("limits_reached_total", &["limit=\"max_subscriptions\""]), 90_000.0 * rounds);
    node.logs(&["subscription refused", "raise max_subscriptions", "client=\"bomb\""]);
}

#[test]
#[ignore = "needs the last release"]
fn packet_identifiers_that_are_never_released() {
    let node = launch().start();
    let rounds = endures(&node, 32, || {
        for number in 0..20 {
            let id = format!("greedy-{number}");
            let mut client = Client::connect(node.mqtt_addr(), connect(&id));
            for id in 1..=u16::MAX {
                if client.try_sends(Packet::Publish(publish(id, Q2, "t", "x"))).is_err() {
                    break;
                }
            }
            while client.frame().is_some() {}
        }
    });
    assert_eq!(node.metric("disconnects_total", &["reason=\"quota_exceeded\""]), 20.0 * rounds);
    node.logs(&["greedy-19"]);
}

#[test]
#[ignore = "slow"]
fn a_flood_of_retained_messages_and_wills() {
    let node = launch().flag("--max-retained-messages", "1000").start();
    let payload = "x".repeat(1024);
    let rounds = endures(&node, 64, || {
        let mut client = Client::connect(node.mqtt_addr(), connect("flood"));
        for number in 0..20_000 {
            let topic = format!("flood/{number}");
            client.sends(Packet::Publish(Publish { retain: true, ..publish(1, Q0, &topic, &payload) }));
        }
        client.waits();
        for number in 0..1000 {
            let (id, topic) = (format!("mortal-{number}"), format!("will/{number}"));
            let will = Will {
                topic: Topic::new(&topic).expect("a topic"),
                payload: payload.as_bytes(),
                qos: Q1,
                retain: true,
                properties: Properties::NONE,
            };
            Client::connect(node.mqtt_addr(), Connect { will: Some(will), ..connect(&id) }).disappears();
        }
    });
    awaits("the surplus is counted", PATIENCE, || {
        node.metric("messages_dropped_total", &["reason=\"retained_full\""]) == 20_000.0 * rounds
    });
    assert_eq!(node.metric("retained_messages", &[]), 1000.0);
    node.logs(&["a message is not retained", "client=\"flood\"", "topic=\"flood/"]);
}

#[test]
#[ignore = "slow"]
fn a_subscriber_to_everything_that_never_reads() {
    let node = launch().flag("--backlog-memory", "16MiB").start();
    let payload = "x".repeat(16 << 10);
    endures(&node, 64, || {
        let mut deaf = Client::connect(node.mqtt_addr(), connect("deaf"));
        deaf.subscribes(&[("#", options(Q1))], "0x01");
        let mut publisher = Client::connect(node.mqtt_addr(), connect("publisher"));
        for number in 0..5000 {
            let qos = if number % 2 == 0 { Q0 } else { Q1 };
            publisher.publishes(publish(1, qos, "t", &payload));
        }
        // The node reviews its budgets now and then, so the subscriber has to stay until it has done so.
        for reason in ["slow_consumer", "queue_full"] {
            let label = format!("reason=\"{reason}\"");
            awaits(reason, PATIENCE, || node.metric("messages_dropped_total", &[&label]) > 0.0);
        }
    });
    node.logs(&["messages for the client are dropped", "client=\"deaf\""]);
}

#[test]
#[ignore = "slow"]
fn a_storm_of_one_client_identifier() {
    let node = launch().start();
    endures(&node, 32, || {
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    for _ in 0..500 {
                        Client::start(node.mqtt_addr(), connect("twin")).frame();
                    }
                });
            }
        });
    });
    assert!(node.metric("disconnects_total", &["reason=\"taken_over\""]) > 0.0);
    node.logs(&["two devices with this client identifier", "client=\"twin\""]);
}
