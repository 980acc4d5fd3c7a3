//! P3: SUBACK is sent once every reachable live member has the route.

use std::time::{Duration, Instant};

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::{Packet, Publish, QoS};
use support::client::{Client, Frame, Q0, Q1, options, publish, subscribe};
use support::describe::describe;
use support::processes::{Launch, Process, await_converged, start_cluster};

use crate::cluster::clients::{connect, subscriber};

fn suback_timeouts(nodes: &[Process]) -> f64 {
    nodes.iter().map(|node| node.metric("suback_timeouts_total", &[])).sum()
}

/// Publishes on one node at the moment of the SUBACK on another one.
fn trials(count: usize) {
    let nodes = start_cluster(3);
    let mut subscribers: Vec<Client> = nodes.iter().map(|node| connect(node, "subscriber")).collect();
    let mut rivals: Vec<Client> = nodes.iter().map(|node| connect(node, "rival")).collect();
    let mut publishers: Vec<Client> = nodes.iter().map(|node| connect(node, "publisher")).collect();
    let mut slowest = Duration::ZERO;
    for trial in 0..count {
        let here = trial % 3;
        let there = (here + 1 + trial / 3 % 2) % 3;
        let (publisher, subscriber) = (&mut publishers[there], &mut subscribers[here]);
        let own = format!("own/{trial}/x");
        // Another client has subscribed a moment before, and its SUBACK may still wait.
        let shared = format!("shared/{trial}/x");
        let shared_filter = format!("shared/{trial}/+");
        let with_rival = trial % 3 == 0;
        if trial % 2 == 0 {
            // The publisher has matched these topics before, without a subscriber.
            publisher.publishes(publish(1, Q0, &own, "early"));
            publisher.publishes(publish(1, Q0, &shared, "early"));
        }
        if with_rival {
            rivals[here].sends(Packet::Subscribe(subscribe(1, &[(&shared_filter, options(Q0))])));
        }
        let mut filters = vec![(own.as_str(), options(Q1))];
        filters.extend(with_rival.then_some((shared_filter.as_str(), options(Q1))));
        let began = Instant::now();
        subscriber.subscribes(&filters, if with_rival { "0x01 0x01" } else { "0x01" });
        slowest = slowest.max(began.elapsed());

        let qos = if trial % 4 < 2 { Q0 } else { Q1 };
        publisher.sends(Packet::Publish(Publish { packet_id: None, ..publish(1, Q0, &own, "x") }));
        if with_rival {
            publisher.sends(Packet::Publish(publish(2, qos, &shared, "x")));
        }
        subscriber.gets(&format!("PUBLISH q0 {own} x"));
        if with_rival {
            let shared_message = subscriber.frame().expect("a message");
            assert!(describe(&shared_message.packet()).ends_with(&format!("{shared} x")));
            // This client need not get the message, because its SUBSCRIBE may have been read later than the other
            // client's.
            while !is_suback(&rivals[here].frame().expect("SUBACK")) {}
            if let Packet::Publish(Publish { packet_id: Some(id), .. }) = shared_message.packet() {
                subscriber.sends(Packet::PubAck(support::client::ack(id.get())));
            }
            if qos == QoS::AtLeastOnce {
                publishers[there].gets("PUBACK 2");
            }
        }
    }
    println!("{count} trials, slowest SUBACK {slowest:?}");
    assert_eq!(suback_timeouts(&nodes), 0.0);
}

fn is_suback(frame: &Frame) -> bool {
    matches!(frame.packet(), Packet::SubAck(_))
}

#[test]
#[ignore = "slow"]
fn p3_suback_means_routed_to_every_node() {
    trials(300);
}

/// `cargo test --test processes -- --ignored p3_suback`
#[test]
#[ignore = "long: a minute"]
fn long_p3_suback_means_routed_ten_thousand_times() {
    trials(10_000);
}

/// Returns the time until SUBACK, and whether it reports that a node does not have the route.
fn time_of_suback(client: &mut Client, filter: &str) -> (Duration, bool) {
    let began = Instant::now();
    client.sends(Packet::Subscribe(subscribe(1, &[(filter, options(Q1))])));
    let frame = client.frame().expect("SUBACK");
    let Packet::SubAck(suback) = frame.packet() else { panic!("not a SUBACK") };
    (began.elapsed(), suback.properties.reason_string.is_some())
}

#[test]
#[ignore = "timed"]
fn timed_p3_suback_waits_for_a_silent_node_until_it_is_dead() {
    let nodes = start_cluster(3);
    let [n1, n2, n3] = &nodes[..] else { panic!("three nodes") };
    let mut client = connect(n1, "c");
    n3.freeze();
    let (took, warned) = time_of_suback(&mut client, "a");
    println!("SUBACK beside a node that has just fallen silent: {took:?}");
    assert_eq!(n1.state_of(n3.name()), Some(MemberState::Dead));
    assert!(took < Duration::from_secs(4) && !warned, "{took:?}");
    assert_eq!(suback_timeouts(&nodes[..1]), 0.0);
    let (took, _) = time_of_suback(&mut client, "b");
    println!("the next one: {took:?}");
    assert!(took < Duration::from_millis(300), "nobody waits for it again: {took:?}");
    // Nodes that answer have the route.
    connect(n2, "p").publishes(publish(1, Q1, "b", "x"));
    client.gets("PUBLISH 1 q1 b x");

    n3.thaw();
    println!("caught up after {:?}", await_converged(&[n1, n2, n3]));
    let timeouts = suback_timeouts(&nodes);
    let (took, warned) = time_of_suback(&mut client, "c");
    assert!(!warned, "everybody has it: {took:?}");
    connect(n3, "p").publishes(publish(1, Q1, "c", "x"));
    client.gets("PUBLISH 2 q1 c x");
    assert_eq!(suback_timeouts(&nodes), timeouts);
}

/// A node is ready when it has all routes, and when routes of its new clients reach every node. That includes nodes
/// that were not its seed, and with which it may have no link yet.
#[test]
#[ignore = "slow"]
fn p3_suback_means_routed_on_a_node_that_has_just_joined() {
    let nodes = start_cluster(3);
    let [n1, n2, n3] = &nodes[..] else { panic!("three nodes") };
    let mut old = subscriber(n1, "old", &["before"], Q0);
    for round in 0..3 {
        let late = Launch::new(&format!("late{round}")).join(n3.cluster_addr()).start();
        let mut new = subscriber(&late, "new", &["after"], Q0);
        for node in [n1, n2, n3] {
            connect(node, "p").publishes(publish(1, Q0, "after", "x"));
            new.gets("PUBLISH q0 after x");
        }
        connect(&late, "p").publishes(publish(1, Q0, "before", "x"));
        old.gets("PUBLISH q0 before x");
        for node in [&late, n1, n2, n3] {
            assert_eq!(node.metric("suback_timeouts_total", &[]), 0.0, "on {}", node.name());
        }
    }
}
