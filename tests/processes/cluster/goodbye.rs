//! A client disconnects or hangs on one node, and connects to another one. The order of its actions holds on all nodes.

use rumormq::codec::packet::{Connect, Disconnect, Packet, PropertySet, Publish, ReasonCode, Will};
use rumormq::topic::Topic;
use support::client::{Client, Q0, Q1, V311, V500, connect, lasting, publish};
use support::processes::{Process, await_converged, start_cluster};

use crate::cluster::clients::{subscriber, topic_and_message};
use crate::cluster::retained::found;

const ROUNDS: usize = 50;

fn will(topic: &str) -> Option<Will<'_>> {
    let topic = Topic::new(topic).expect("a topic name");
    Some(Will { topic, payload: b"offline", qos: Q1, retain: true, properties: PropertySet::EMPTY.into() })
}

fn open(node: &Process, connect: Connect<'_>) -> Client {
    node.beside(|| Client::start(node.mqtt_addr(), connect))
}

/// Connects to one node, loses that connection, and publishes "online" on another node, again and again. Returns how
/// often a watcher has got the will before that. Each round has its own topic, so that the result shows all of them.
fn hangs_and_comes_elsewhere(nodes: &[Process], rounds: usize, is_known: bool) -> usize {
    let mut watcher = subscriber(&nodes[2], "watcher", &["state/#"], Q1);
    let (mut hanging, mut wills) = (Vec::new(), 0);
    for round in 0..rounds {
        let topic = format!("state/{round}");
        let version = if round % 2 == 0 { V311 } else { V500 };
        let session = if round % 4 < 2 { lasting("c", 100) } else { connect("c") };
        let mut client = open(&nodes[round % 2], Connect { version, will: will(&topic), ..session.clone() });
        client.gets_one_of(&["CONNACK 0x00", "CONNACK 0x00 present"]);
        hanging.push(client);
        if is_known {
            await_converged(&nodes.iter().collect::<Vec<_>>());
        }
        let clean_start = round % 8 < 6;
        let mut client = open(&nodes[(round + 1) % 2], Connect { version, clean_start, ..session });
        client.gets_one_of(&["CONNACK 0x00", "CONNACK 0x00 present"]);
        client.publishes(Publish { retain: true, ..publish(1, Q1, &topic, "online") });
        // A will that comes after "online" is the first message of the next round.
        let mut heard = topic_and_message(&mut watcher);
        if heard == (topic.clone(), "offline".into()) {
            wills += 1;
            heard = topic_and_message(&mut watcher);
        }
        assert_eq!(heard, (topic, "online".into()));
        client.disconnects();
    }
    await_converged(&nodes.iter().collect::<Vec<_>>());
    watcher.waits();
    for node in nodes {
        let states = found(node, "state/#");
        let offline: Vec<_> = states.iter().filter(|(_, state)| *state != "online").collect();
        assert!(offline.is_empty(), "{} of {rounds} end so on {}: {offline:?}", offline.len(), node.name());
        assert_eq!(states.len(), rounds);
    }
    wills
}

/// [MQTT-3.1.2-8]: the will comes before the publishes of the next connection.
#[test]
#[ignore = "slow"]
fn the_will_of_a_hanging_connection_precedes_the_next_publish() {
    let nodes = start_cluster(3);
    assert_eq!(hangs_and_comes_elsewhere(&nodes, ROUNDS, true), ROUNDS);
}

/// If the nodes do not know of each other's claim yet, the will is cancelled.
#[test]
#[ignore = "slow"]
fn a_client_that_hops_from_node_to_node_ends_online() {
    let nodes = start_cluster(3);
    let wills = hangs_and_comes_elsewhere(&nodes, 2 * ROUNDS, false);
    println!("{wills} wills in {} rounds", 2 * ROUNDS);
}

/// [MQTT-3.14.4-3], and 3.14.2.2.2.
#[test]
#[ignore = "slow"]
fn a_disconnect_counts_even_if_the_client_connects_to_another_node_at_once() {
    let nodes = start_cluster(2);
    let mut mourner = subscriber(&nodes[0], "mourner", &["state/#"], Q0);
    let mut resumed = 0;
    for round in 0..2 * ROUNDS {
        let connect = Connect { will: will("state/c"), ..lasting("c", 100) };
        let mut client = open(&nodes[round % 2], connect);
        client.gets_one_of(&["CONNACK 0x00", "CONNACK 0x00 present"]);
        let properties = PropertySet { session_expiry_interval_secs: Some(0), ..PropertySet::EMPTY }.into();
        client.sends(Packet::Disconnect(Disconnect { reason: ReasonCode::Success, properties }));
        client.disappears();
        let mut next = open(&nodes[(round + 1) % 2], lasting("c", 100));
        let frame = next.frame().expect("CONNACK");
        resumed += usize::from(matches!(frame.packet(), Packet::ConnAck(connack) if connack.session_present));
        next.disconnects_with(ReasonCode::Success, Some(0));
    }
    await_converged(&nodes.iter().collect::<Vec<_>>());
    let wills = found(&nodes[1], "state/#").len();
    mourner.sends(Packet::PingReq);
    let mut heard = 0;
    while !matches!(mourner.frame().expect("an answer").packet(), Packet::PingResp) {
        heard += 1;
    }
    assert_eq!(
        (resumed, wills, heard),
        (0, 0, 0),
        "ended sessions resumed, and wills, in {} rounds",
        2 * ROUNDS
    );
}

/// Each connection publishes on another node and then ends.
#[test]
#[ignore = "slow"]
fn the_last_of_many_connections_to_several_nodes_has_the_session() {
    let nodes = start_cluster(3);
    for round in 0..ROUNDS / 5 {
        let topic = format!("counter/{round}");
        for count in 0..20 {
            let mut client = open(&nodes[(round + count) % 3], lasting("c", 100));
            client.gets_one_of(&["CONNACK 0x00", "CONNACK 0x00 present"]);
            client.sends(Packet::Publish(Publish {
                retain: true,
                ..publish(1, Q0, &topic, &count.to_string())
            }));
            if count == 19 {
                client.waits();
            }
        }
    }
    await_converged(&nodes.iter().collect::<Vec<_>>());
    for node in &nodes {
        let counters = found(node, "counter/#");
        assert_eq!(counters.len(), ROUNDS / 5);
        let wrong: Vec<&String> = counters.values().filter(|counter| *counter != "19").collect();
        assert!(wrong.is_empty(), "on {}: {wrong:?}", node.name());
    }
}
