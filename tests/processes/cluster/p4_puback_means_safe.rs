//! P4: PUBACK and PUBREC are sent once every live node with a matching route has the message, or it is in the buffer
//! for a node that does not answer.

use std::time::Duration;

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::{Packet, QoS};
use support::client::{Q1, Q2, publish};
use support::processes::{PATIENCE, await_converged, awaits, start_cluster};

use crate::cluster::clients::{
    connect, message, messages_until, numbers, publish_numbers, subscriber, time_of_puback,
};

/// The simulation `stalls` checks that the wait ends in time.
#[test]
fn p4_puback_means_safe_beside_a_silent_node() {
    let nodes = start_cluster(2);
    let [n1, n2] = &nodes[..] else { panic!("two nodes") };
    let mut subscriber = subscriber(n2, "s", &["a"], Q1);
    let mut publisher = connect(n1, "p");
    // Nodes that are busy with their start answer probes as late as on a slow network, where all waits are longer.
    let datagrams = || n1.metric("gossip_packet_bytes_count", &[]);
    let at_start = datagrams();
    awaits("the network is measured", PATIENCE, || datagrams() >= at_start + 16.0);
    let usual = time_of_puback(&mut publisher, "a", "0");
    n2.freeze();
    let waited = time_of_puback(&mut publisher, "a", "1");
    println!("PUBACK after {usual:?}, beside a silent node after {waited:?}");
    assert!(waited > Duration::from_millis(900), "the node may still have been about to answer: {waited:?}");
    assert_eq!(n1.metric("forward_unacked", &[]), 1.0, "it is kept");
    n2.thaw();
    assert_eq!(message(&mut subscriber), "0");
    assert_eq!(message(&mut subscriber), "1");
    publisher.publishes(publish(1, Q1, "a", "last"));
    assert_eq!(messages_until(&mut subscriber, "last"), [""; 0], "each once");
    awaits("nothing is kept longer than needed", PATIENCE, || n1.metric("forward_unacked", &[]) == 0.0);
}

/// Also checks the message. Otherwise a PUBACK that is sent too early would pass.
#[test]
#[ignore = "slow"]
fn p4_puback_means_safe_every_subscriber_node_has_the_message() {
    let nodes = start_cluster(2);
    let [n1, n2] = &nodes[..] else { panic!("two nodes") };
    let mut publisher = connect(n1, "p");
    let mut subscriber = subscriber(n2, "s", &["a"], Q1);
    for number in 0..100 {
        time_of_puback(&mut publisher, "a", &number.to_string());
        // If the message were still on its way, PINGRESP would arrive first.
        subscriber.sends(Packet::PingReq);
        assert_eq!(message(&mut subscriber), number.to_string());
        subscriber.gets("PINGRESP");
    }
}

#[test]
#[ignore = "timed"]
fn timed_p4_puback_means_safe_a_crashed_node_delays_only_for_a_moment() {
    let mut nodes = start_cluster(3);
    let mut crashed = nodes.pop().expect("three nodes");
    let mut gone = subscriber(&crashed, "gone", &["a"], Q1);
    let mut subscriber = subscriber(&nodes[1], "s", &["a"], Q1);
    let mut publisher = connect(&nodes[0], "p");
    time_of_puback(&mut publisher, "a", "0");
    gone.frame().expect("the message");
    crashed.kill();
    let mut slowest = Duration::ZERO;
    let mut sent = 1;
    awaits("it is dead", PATIENCE, || {
        slowest = slowest.max(time_of_puback(&mut publisher, "a", &sent.to_string()));
        sent += 1;
        nodes.iter().all(|node| node.state_of(crashed.name()) == Some(MemberState::Dead))
    });
    println!("{sent} messages until the crash was noticed, slowest PUBACK {slowest:?}");
    assert!(slowest < Duration::from_millis(1500), "{slowest:?}");
    for _ in 0..100 {
        let took = time_of_puback(&mut publisher, "a", &sent.to_string());
        assert!(took < Duration::from_millis(500), "nobody waits for the dead: {took:?}");
        sent += 1;
    }
    publisher.publishes(publish(1, Q1, "a", "last"));
    assert_eq!(messages_until(&mut subscriber, "last"), numbers(0..sent));
}

/// The destination is paused until others declare it dead, while publishing continues.
fn exactly_once_across_an_outage(qos: QoS) {
    const MESSAGES: u32 = 600;
    let nodes = start_cluster(2);
    let [n1, n2] = &nodes[..] else { panic!("two nodes") };
    let mut subscriber = subscriber(n2, "s", &["a"], qos);
    let mut publisher = connect(n1, "p");
    std::thread::scope(|scope| {
        let publishing = scope.spawn(|| {
            publish_numbers(&mut publisher, "a", qos, 0..MESSAGES / 3, 10);
            n2.freeze();
            publish_numbers(&mut publisher, "a", qos, MESSAGES / 3..MESSAGES / 3 + 20, 10);
            let took = awaits("it is dead", PATIENCE, || n1.state_of(n2.name()) == Some(MemberState::Dead));
            println!("dead {took:?} after the first PUBACKs without it");
            publish_numbers(&mut publisher, "a", qos, MESSAGES / 3 + 20..2 * MESSAGES / 3, 100);
            n2.thaw();
            publish_numbers(&mut publisher, "a", qos, 2 * MESSAGES / 3..MESSAGES, 10);
            publisher.publishes(publish(1, qos, "a", "last"));
        });
        assert_eq!(messages_until(&mut subscriber, "last"), numbers(0..MESSAGES), "in order, each once");
        publishing.join().expect("it publishes");
    });
    await_converged(&[n1, n2]);
}

#[test]
#[ignore = "slow"]
fn p4_puback_means_safe_qos_1_across_an_outage() {
    exactly_once_across_an_outage(Q1);
}

#[test]
#[ignore = "slow"]
fn p4_puback_means_safe_qos_2_across_an_outage() {
    exactly_once_across_an_outage(Q2);
}

/// The links break while the node is paused: `cargo test --test processes -- --ignored p4_`
#[test]
#[ignore = "long: half a minute"]
fn long_p4_puback_means_safe_across_an_outage_that_breaks_links() {
    let nodes = start_cluster(2);
    let [n1, n2] = &nodes[..] else { panic!("two nodes") };
    let mut subscriber = subscriber(n2, "s", &["a"], Q2);
    let mut publisher = connect(n1, "p");
    publish_numbers(&mut publisher, "a", Q2, 0..100, 10);
    assert_eq!((0..100).map(|_| message(&mut subscriber)).collect::<Vec<_>>(), numbers(0..100));
    n2.freeze();
    publish_numbers(&mut publisher, "a", Q2, 100..200, 100);
    awaits("the link is cut", Duration::from_secs(30), || n1.metric("link_up", &[]) == 0.0);
    publish_numbers(&mut publisher, "a", Q2, 200..300, 100);
    n2.thaw();
    publish_numbers(&mut publisher, "a", Q2, 300..400, 10);
    publisher.publishes(publish(1, Q2, "a", "last"));
    assert_eq!(messages_until(&mut subscriber, "last"), numbers(100..400), "in order, each once");
    await_converged(&[n1, n2]);
}
