//! Mosquitto's own bridges, without changes, with a node as the other broker.

use rumormq::codec::packet::{Packet, Publish};
use support::client::{Client, Q0, Q1, Q2, lasting, options, publish, subscribe};
use support::describe::describe;
use support::processes::{Launch, PATIENCE, Process, awaits, start_cluster};

use crate::bridge::mosquitto::Mosquitto;
use crate::bridge::scenarios::{File, client, takes};

/// Returns the configuration of two bridges to these nodes, with these lines in each.
fn bridges(nodes: [&Process; 2], lines: &str) -> String {
    let bridge = |name: &str, node: &Process| {
        format!(
            "connection {name}\naddress {}\nremote_clientid site.{name}\ntopic {name}-out/# out 2\n\
             topic {name}-in/# in 2\ntopic {name}-both/# both 2\nrestart_timeout 1\n{lines}\n",
            node.mqtt_addr()
        )
    };
    bridge("a", nodes[0]) + &bridge("b", nodes[1])
}

/// Waits until a new subscriber of the node is told this state of the bridge as a retained message.
fn await_state(node: &Process, name: &str, state: &str) {
    let topic = format!("$SYS/broker/connection/site.{name}/state");
    awaits(&format!("state {state} of {topic}"), PATIENCE, || {
        let mut watcher = client(node.mqtt_addr(), "watcher");
        watcher.sends(Packet::Subscribe(subscribe(1, &[(&topic, options(Q0))])));
        // A change may arrive before SUBACK.
        while describe(&watcher.frame().expect("open").packet()) != "SUBACK 1 0x00" {}
        watcher.sends(Packet::PingReq);
        describe(&watcher.frame().expect("open").packet()) == format!("PUBLISH q0 {topic} {state} retain")
    });
}

/// Waits until the bridge has subscribed at the node.
fn await_subscribed(node: &Process, name: &str) {
    awaits("the bridge subscribes", PATIENCE, || !node.matches(&format!("{name}-both/x")).is_empty());
}

fn retained(topic: &str) -> Publish<'_> {
    Publish { retain: true, ..publish(1, Q1, topic, "kept") }
}

/// Checks both bridges. Each is connected to another node of one cluster.
fn works(name: &str, lines: &str) {
    let mut cluster = start_cluster(2);
    let nodes = [&cluster[0], &cluster[1]];
    let Some(mut mosquitto) = Mosquitto::start(name, &bridges(nodes, lines)) else { return };
    for (node, bridge) in nodes.into_iter().zip(["a", "b"]) {
        // Every node publishes the state.
        nodes.iter().for_each(|node| await_state(node, bridge, "1"));
        await_subscribed(node, bridge);
        let topic = |part: &str| format!("{bridge}-{part}");
        let (mut near, mut far) = (client(node.mqtt_addr(), "near"), client(mosquitto.address(), "far"));
        let (mut here, mut there) = (client(node.mqtt_addr(), "p"), client(mosquitto.address(), "p"));
        let [out, inward, both] = ["out/#", "in/#", "both/#"].map(topic);
        near.subscribes(&[(&out, options(Q2)), (&both, options(Q2))], "0x02 0x02");
        far.subscribes(&[(&inward, options(Q2)), (&both, options(Q2))], "0x02 0x02");
        for qos in [Q0, Q1, Q2] {
            there.publishes(publish(1, qos, &topic("out/x"), "up"));
            takes(&mut near, qos, &topic("out/x"), "up");
            here.publishes(publish(1, qos, &topic("in/x"), "down"));
            takes(&mut far, qos, &topic("in/x"), "down");
            // On a topic in both directions, each side gets a message once.
            for publisher in [&mut here, &mut there] {
                publisher.publishes(publish(1, qos, &topic("both/x"), "to all"));
                takes(&mut near, qos, &topic("both/x"), "to all");
                takes(&mut far, qos, &topic("both/x"), "to all");
            }
        }
        near.waits();
        far.waits();
        // A message that is retained on one side is retained on the other.
        there.publishes(retained(&topic("out/kept")));
        takes(&mut near, Q1, &topic("out/kept"), "kept");
        here.publishes(retained(&topic("in/kept")));
        takes(&mut far, Q1, &topic("in/kept"), "kept");
        for (address, part) in [(node.mqtt_addr(), "out/kept"), (mosquitto.address(), "in/kept")] {
            let mut later = client(address, "later");
            later.subscribes(&[(&topic(part), options(Q0))], "0x00");
            later.gets(&format!("PUBLISH q0 {} kept retain", topic(part)));
        }
    }
    // If a connection is lost, the will reports it.
    mosquitto.kill();
    await_state(&cluster[0], "a", "0");
    mosquitto.start_again();
    await_state(&cluster[0], "a", "1");
    // Messages for a side that is away arrive later, once. With 5.0, Mosquitto's bridge asks for no session that
    // outlives its connection.
    let has_session = !lines.contains("mqttv50");
    let mut far = Client::connect(mosquitto.address(), lasting("lasting", 1000));
    far.subscribes(&[("a-in/x", options(Q2))], "0x02");
    far.vanishes();
    mosquitto.stop();
    client(cluster[1].mqtt_addr(), "p").publishes(publish(1, Q2, "a-in/x", "meanwhile"));
    mosquitto.start_again();
    await_state(&cluster[0], "a", "1");
    let mut far = Client::connect(mosquitto.address(), lasting("lasting", 1000));
    if has_session {
        takes(&mut far, Q2, "a-in/x", "meanwhile");
    }
    far.waits();
    let mut near = client(cluster[1].mqtt_addr(), "near");
    near.subscribes(&[("a-out/x", options(Q2))], "0x02");
    cluster[0].kill();
    cluster[0].wait();
    client(mosquitto.address(), "p").publishes(publish(1, Q2, "a-out/x", "meanwhile"));
    cluster[0].restart();
    takes(&mut near, Q2, "a-out/x", "meanwhile");
    near.waits();
}

#[test]
#[ignore = "needs mosquitto"]
fn bridges_of_3_1_1_work_as_installed() {
    works("as-installed", "");
}

#[test]
#[ignore = "needs mosquitto"]
fn bridges_without_the_bridge_bit_work() {
    works("no-bit", "try_private false");
}

#[test]
#[ignore = "needs mosquitto"]
fn bridges_of_3_1_work() {
    works("v31", "bridge_protocol_version mqttv31");
}

#[test]
#[ignore = "needs mosquitto"]
fn bridges_of_5_0_work() {
    works("v5", "bridge_protocol_version mqttv50");
}

/// A rule for the topics is enough. No rule is needed for the bridge's state.
#[test]
#[ignore = "needs mosquitto"]
fn an_acl_need_not_know_of_bridges() {
    for (name, lines) in [("acl", ""), ("acl-v5", "bridge_protocol_version mqttv50")] {
        let file = File::new(name, "topic readwrite a-out/#\ntopic readwrite b-out/#\ntopic read $SYS/#\n");
        let node = Launch::new("n1").flag("--acl-file", &file.path()).start();
        let Some(mosquitto) = Mosquitto::start(name, &bridges([&node, &node], lines)) else { return };
        await_state(&node, "a", "1");
        await_state(&node, "b", "1");
        let mut near = client(node.mqtt_addr(), "near");
        near.subscribes(&[("a-out/#", options(Q1))], "0x01");
        client(mosquitto.address(), "p").publishes(publish(1, Q1, "a-out/x", "up"));
        takes(&mut near, Q1, "a-out/x", "up");
    }
}
