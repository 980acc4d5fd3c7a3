//! State that was on disk when a node was killed exists when the node is back.

use std::time::Duration;

use rumormq::codec::packet::{Connect, Packet, PropertySet, Publish, Will};
use rumormq::topic::Topic;
use support::client::{
    Client, Q0, Q1, Q2, V311, V500, ack, connect, lasting, options, publish, subscribe, unsubscribe,
};
use support::processes::{Launch, PATIENCE, awaits};

use super::{DataDir, restart};

/// Connects, and expects the session to be present.
#[track_caller]
fn resume(address: std::net::SocketAddr, connect: Connect<'_>) -> Client {
    let mut client = Client::start(address, connect);
    client.gets("CONNACK 0x00 present");
    client
}

#[test]
fn subscriptions_and_messages_survive() {
    let dir = DataDir::new("sessions");
    let mut node = dir.launch("n1").start();
    let mut subscriber = Client::connect(node.mqtt_addr(), lasting("s", 3600));
    subscriber
        .subscribes(&[("one/#", options(Q1)), ("two", options(Q2)), ("gone", options(Q1))], "0x01 0x02 0x01");
    subscriber.unsubscribes("gone", "0x00");
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    publisher.publishes(publish(1, Q1, "one/a", "first"));
    publisher.publishes(publish(2, Q2, "two", "second"));
    publisher.publishes(publish(3, Q2, "two", "third"));
    subscriber.gets("PUBLISH 1 q1 one/a first");
    subscriber.gets("PUBLISH 2 q2 two second");
    subscriber.gets("PUBLISH 3 q2 two third");
    // The second message is received, and the third is not. The first is in flight as well.
    subscriber.sends(Packet::PubRec(ack(2)));
    subscriber.gets("PUBREL 2");
    subscriber.vanishes();
    publisher.publishes(publish(4, Q1, "one/b", "fourth"));
    publisher.publishes(publish(5, Q1, "gone", "nobody's"));

    restart(&mut node);
    let mut subscriber = resume(node.mqtt_addr(), lasting("s", 3600));
    subscriber.gets("PUBREL 2");
    subscriber.gets("PUBLISH 1 q1 one/a first dup");
    subscriber.gets("PUBLISH 3 q2 two third dup");
    subscriber.gets("PUBLISH 4 q1 one/b fourth");
    for id in [1, 4] {
        subscriber.sends(Packet::PubAck(ack(id)));
    }
    subscriber.sends(Packet::PubComp(ack(2)));
    subscriber.sends(Packet::PubRec(ack(3)));
    subscriber.gets("PUBREL 3");
    subscriber.sends(Packet::PubComp(ack(3)));
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    publisher.publishes(publish(1, Q1, "one/c", "fifth"));
    subscriber.gets("PUBLISH 5 q1 one/c fifth");
    subscriber.sends(Packet::PubAck(ack(5)));
    subscriber.waits();

    // An acknowledged message does not return.
    restart(&mut node);
    resume(node.mqtt_addr(), lasting("s", 3600)).waits();
}

/// If a publisher got no answer to a QoS 2 PUBLISH, it sends it again. If it uses the identifier again without DUP, the
/// message is a new one.
#[test]
fn a_publish_of_qos_2_that_was_received_is_known() {
    let dir = DataDir::new("received");
    let mut node = dir.launch("n1").start();
    let mut subscriber = Client::connect(node.mqtt_addr(), lasting("s", 3600));
    subscriber.subscribes(&[("t", options(Q1))], "0x01");
    let mut publisher = Client::connect(node.mqtt_addr(), lasting("p", 3600));
    for (id, payload) in [(7, "seven"), (8, "eight")] {
        publisher.sends(Packet::Publish(publish(id, Q2, "t", payload)));
        publisher.gets(&format!("PUBREC {id}"));
    }
    restart(&mut node);
    let mut publisher = resume(node.mqtt_addr(), lasting("p", 3600));
    publisher.sends(Packet::Publish(Publish { dup: true, ..publish(7, Q2, "t", "seven") }));
    publisher.gets("PUBREC 7");
    publisher.publishes(publish(8, Q2, "t", "another"));
    let mut subscriber = resume(node.mqtt_addr(), lasting("s", 3600));
    subscriber.gets("PUBLISH 1 q1 t seven dup");
    subscriber.gets("PUBLISH 2 q1 t eight dup");
    (1..=2).for_each(|id| subscriber.sends(Packet::PubAck(ack(id))));
    // The subscriber was connected, so the node may have used the next identifiers without saving that.
    subscriber.gets("PUBLISH 25036 q1 t another");
    subscriber.waits();
}

#[test]
fn retained_and_delayed_messages_survive() {
    let dir = DataDir::new("retained");
    let mut node = dir.launch("n1").flag("--max-delayed-messages", "10").start();
    let mut client = Client::connect(node.mqtt_addr(), connect("c"));
    let retained = |id, topic, payload| Publish { retain: true, ..publish(id, Q1, topic, payload) };
    client.publishes(retained(1, "r/a", "old"));
    client.publishes(retained(2, "r/a", "new"));
    client.publishes(retained(3, "r/b", "cleared"));
    client.publishes(retained(4, "r/b", ""));
    client.publishes(publish(5, Q1, "$delayed/2/later", "it is time"));
    restart(&mut node);
    let mut client = Client::connect(node.mqtt_addr(), connect("c"));
    client.subscribes(&[("r/#", options(Q0)), ("later", options(Q0))], "0x00 0x00");
    client.gets("PUBLISH q0 r/a new retain");
    client.gets("PUBLISH q0 later it is time");
    client.waits();
}

/// A will is published once if its client does not return, and not at all if it does.
#[test]
#[ignore = "slow"]
fn wills_are_published_unless_their_clients_return() {
    let dir = DataDir::new("wills");
    let mut node = dir.launch("n1").start();
    let will = |topic: &'static str, delay_secs| Will {
        topic: Topic::new(topic).expect("a topic name"),
        payload: b"gone",
        qos: Q1,
        retain: false,
        properties: PropertySet { will_delay_interval_secs: Some(delay_secs), ..PropertySet::EMPTY }.into(),
    };
    let with_will = |id, topic, delay| Connect { will: Some(will(topic, delay)), ..lasting(id, 3600) };
    let mut witness = Client::connect(node.mqtt_addr(), lasting("witness", 3600));
    witness.subscribes(&[("will/#", options(Q1))], "0x01");
    let _connected = Client::connect(node.mqtt_addr(), with_will("connected", "will/connected", 2));
    let _returns = Client::connect(node.mqtt_addr(), with_will("returns", "will/returns", 2));
    Client::connect(node.mqtt_addr(), with_will("away", "will/away", 3)).vanishes();
    restart(&mut node);
    let _returned = resume(node.mqtt_addr(), lasting("returns", 3600));
    let mut witness = resume(node.mqtt_addr(), lasting("witness", 3600));
    let mut heard = [(); 2].map(|()| {
        let frame = witness.frame().expect("a will");
        let Packet::Publish(publish) = frame.packet() else { panic!("not a will") };
        witness.sends(Packet::PubAck(ack(publish.packet_id.expect("QoS 1").get())));
        publish.topic.expect("a topic").as_str().to_owned()
    });
    heard.sort_unstable();
    assert_eq!(heard, ["will/away", "will/connected"]);
    witness.waits();
    restart(&mut node);
    resume(node.mqtt_addr(), lasting("witness", 3600)).waits();
}

/// Times are compared by the wall clock, so the time while the node was away counts.
#[test]
#[ignore = "slow"]
fn sessions_and_messages_expire_while_the_node_is_away() {
    let dir = DataDir::new("expiry");
    let mut node = dir.launch("n1").start();
    for (id, expiry) in [("short", 2), ("long", 3600)] {
        let mut client = Client::connect(node.mqtt_addr(), lasting(id, expiry));
        client.subscribes(&[("t", options(Q1))], "0x01");
        client.vanishes();
    }
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    let expiry = PropertySet { message_expiry_interval_secs: Some(1), ..PropertySet::EMPTY };
    publisher.publishes(Publish { properties: expiry.into(), ..publish(1, Q1, "t", "soon over") });
    publisher.publishes(publish(2, Q1, "t", "stays"));
    awaits("everything is on disk", PATIENCE, || node.metric("unsaved_changes", &[]) == 0.0);
    node.kill();
    std::thread::sleep(Duration::from_millis(2100));
    node.restart();
    let mut client = resume(node.mqtt_addr(), lasting("long", 3600));
    client.gets("PUBLISH 1 q1 t stays");
    let sessions = || node.metric("sessions", &[]);
    awaits("the other session is over", PATIENCE, || sessions() == 1.0);
    Client::start(node.mqtt_addr(), lasting("short", 2)).gets("CONNACK 0x00");
}

/// Sessions that end with their connection are not written, and a clean start deletes the session on disk.
#[test]
fn ended_sessions_do_not_return() {
    let dir = DataDir::new("over");
    let mut node = dir.launch("n1").start();
    let mut clean = Client::connect(node.mqtt_addr(), connect("clean"));
    clean.subscribes(&[("t", options(Q1))], "0x01");
    let mut renewed = Client::connect(node.mqtt_addr(), lasting("renewed", 3600));
    renewed.subscribes(&[("t", options(Q1))], "0x01");
    renewed.vanishes();
    let anew = Connect { clean_start: true, ..lasting("renewed", 3600) };
    let _renewed = Client::connect(node.mqtt_addr(), anew);
    let mut old =
        Client::connect(node.mqtt_addr(), Connect { version: V311, clean_start: false, ..connect("old") });
    old.sends(Packet::Subscribe(subscribe(1, &[("t", options(Q1))])));
    old.gets("SUBACK 1 0x01");
    old.sends(Packet::Unsubscribe(unsubscribe(2, &["t"])));
    old.gets("UNSUBACK 2");
    restart(&mut node);
    assert_eq!(node.metric("sessions", &[]), 2.0);
    assert_eq!(node.metric("subscriptions", &[]), 0.0);
    Client::start(node.mqtt_addr(), Connect { version: V500, clean_start: false, ..connect("clean") })
        .gets("CONNACK 0x00");
}

/// In a cluster, messages that are published while the node is away wait for its sessions, and arrive once.
#[test]
fn messages_published_meanwhile_arrive() {
    let dir = DataDir::new("cluster");
    let other = Launch::new("n2").start();
    let mut node = dir.launch("n1").join(other.cluster_addr()).start();
    support::processes::await_converged(&[&node, &other]);
    let mut subscriber = Client::connect(node.mqtt_addr(), lasting("s", 3600));
    subscriber.subscribes(&[("t", options(Q2))], "0x02");
    subscriber.vanishes();
    let mut publisher = Client::connect(other.mqtt_addr(), connect("p"));
    publisher.publishes(publish(1, Q2, "t", "before"));
    awaits("everything is on disk", PATIENCE, || node.metric("unsaved_changes", &[]) == 0.0);
    node.kill();
    publisher.publishes(publish(2, Q2, "t", "meanwhile"));
    node.restart();
    support::processes::await_converged(&[&node, &other]);
    publisher.publishes(publish(3, Q2, "t", "after"));
    let mut subscriber = resume(node.mqtt_addr(), lasting("s", 3600));
    subscriber.gets("PUBLISH 1 q2 t before");
    subscriber.gets("PUBLISH 2 q2 t meanwhile");
    subscriber.gets("PUBLISH 3 q2 t after");
    subscriber.waits();
}

/// If a client has continued on another node, that session wins. It gets the messages that the restarted node still
/// had.
#[test]
#[ignore = "slow"]
fn a_session_that_continued_on_another_node_is_not_replaced() {
    let dir = DataDir::new("elsewhere");
    let other = Launch::new("n2").start();
    // With a replica, the other node would have the session.
    let launch = dir.launch("n1").flag("--session-copies", "1").join(other.cluster_addr());
    let mut node = launch.start();
    support::processes::await_converged(&[&node, &other]);
    let mut subscriber = Client::connect(node.mqtt_addr(), lasting("s", 3600));
    subscriber.subscribes(&[("t", options(Q1))], "0x01");
    subscriber.vanishes();
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    publisher.publishes(publish(1, Q1, "t", "kept"));
    awaits("everything is on disk", PATIENCE, || node.metric("unsaved_changes", &[]) == 0.0);
    node.kill();
    let mut subscriber = Client::connect(other.mqtt_addr(), lasting("s", 3600));
    subscriber.subscribes(&[("t", options(Q1))], "0x01");
    node.restart();
    subscriber.gets("PUBLISH 1 q1 t kept");
    subscriber.sends(Packet::PubAck(ack(1)));
    awaits("the older copy is gone", PATIENCE, || node.metric("sessions", &[]) == 0.0);
    subscriber.waits();
}
