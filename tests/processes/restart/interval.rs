//! With `fsync = interval`, a process that is killed loses nothing that was acknowledged.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::time::Duration;

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::Packet;
use support::client::{Client, Q1, ack, connect, lasting, options, publish};
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};
use support::random::Random;

use super::DataDir;

/// Most unacknowledged publishes.
const WINDOW: u64 = 20;
/// Shortest time under load before each crash.
const LOAD: Duration = Duration::from_millis(500);

#[test]
#[ignore = "slow"]
fn a_kill_loses_nothing() {
    run(3);
}

/// Starts a node and two others. The second of them has the replica of its sessions.
fn start_copied(dir: &DataDir) -> (Process, [Process; 2]) {
    let node = dir.launch("n1").start();
    let mut others = ["n2", "n3"].map(|name| Launch::new(name).join(node.cluster_addr()).start());
    await_converged(&[&node, &others[0], &others[1]]);
    awaits("another node has a copy", PATIENCE, || node.metric("session_copies", &[]) == 2.0);
    let keeper =
        node.cluster().members.into_iter().find(|member| member.name == node.name()).expect("itself").copy;
    others.sort_by_key(|other| keeper.as_deref() == Some(other.name()));
    (node, others)
}

/// The node that has the replica is lost, and the next one is silent. Clients do not wait for that.
#[test]
#[ignore = "slow"]
fn messages_reach_the_disk_while_a_new_keeper_is_silent() {
    let dir = DataDir::new("silent-keeper");
    let (mut node, mut others) = start_copied(&dir);
    Client::connect(node.mqtt_addr(), lasting("s", 3600)).subscribes(&[("t", options(Q1))], "0x01");
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    let [next, keeper] = &mut others;
    next.freeze();
    keeper.kill();
    for number in 1..=8 {
        publisher.publishes(publish(number, Q1, "t", &number.to_string()));
        std::thread::sleep(Duration::from_millis(50));
    }
    std::thread::sleep(Duration::from_millis(300));
    node.kill();
    node.restart();
    let mut subscriber = Client::start(node.mqtt_addr(), lasting("s", 3600));
    subscriber.gets("CONNACK 0x00 present");
    for number in 1..=8 {
        // A keeper that cannot be asked may have used the first identifiers.
        subscriber.gets_after_skip(&format!("q1 t {number}"));
    }
}

/// Messages for another node wait on this node's disk. The node that has the replica of its sessions does not answer.
#[test]
fn buffered_messages_reach_the_disk_while_the_keeper_is_silent() {
    let dir = DataDir::new("buffered-silent-keeper");
    let (mut node, others) = start_copied(&dir);
    let [subscribed, keeper] = &others;
    let mut subscriber = Client::connect(subscribed.mqtt_addr(), connect("s"));
    subscriber.subscribes(&[("t", options(Q1))], "0x01");
    Client::connect(node.mqtt_addr(), lasting("stored", 3600)).subscribes(&[("u", options(Q1))], "0x01");

    subscribed.freeze();
    let is_dead = || node.state_of(subscribed.name()) == Some(MemberState::Dead);
    awaits("the subscriber's node counts as dead", PATIENCE, is_dead);
    keeper.freeze();
    let mut waiting = Client::connect(node.mqtt_addr(), connect("waiting"));
    waiting.sends(Packet::Publish(publish(1, Q1, "u", "for the keeper")));
    let mut publisher = Client::connect(node.mqtt_addr(), connect("p"));
    for number in 1..=8 {
        publisher.publishes(publish(number, Q1, "t", &number.to_string()));
        std::thread::sleep(Duration::from_millis(20));
    }
    std::thread::sleep(Duration::from_millis(300));
    node.kill();
    others.iter().for_each(Process::thaw);
    node.restart();
    for number in 1..=8 {
        subscriber.gets(&format!("PUBLISH {number} q1 t {number}"));
        subscriber.sends(Packet::PubAck(ack(number)));
    }
}

#[test]
#[ignore = "long: takes minutes"]
fn long_a_kill_loses_nothing_each_of_100_times() {
    run(100);
}

fn run(rounds: u32) {
    let mut random = Random::seeded();
    let dir = DataDir::new(&format!("interval-{rounds}"));
    let mut node = dir
        .launch("n1")
        .flag("--fsync", "interval")
        .flag("--max-queued-messages", "1000000")
        .flag("--max-queued-bytes", "1GiB")
        .start();
    let address = node.mqtt_addr();
    Client::connect(address, lasting("subscriber", 3600)).subscribes(&[("t", options(Q1))], "0x01");
    for round in 0..rounds {
        let publisher = std::thread::spawn(move || publish_all(address, round));
        awaits("messages wait", PATIENCE, || node.metric("queued_messages", &[]) > 200.0);
        std::thread::sleep(LOAD + Duration::from_millis(random.below(200) as u64));
        node.kill();
        let acknowledged = publisher.join().expect("the publisher has ended");
        node.restart();
        let received: HashSet<u64> = receive_all(address, round).into_iter().collect();
        assert!(acknowledged > 100, "{acknowledged} messages");
        assert_eq!((0..acknowledged).find(|number| !received.contains(number)), None, "of {acknowledged}");
    }
}

/// Publishes numbers until the connection ends. Returns how many were acknowledged.
fn publish_all(address: SocketAddr, round: u32) -> u64 {
    let mut client = Client::connect(address, connect("publisher"));
    let mut acknowledged = 0;
    let mut next = 0;
    loop {
        while next < acknowledged + WINDOW {
            let id = u16::try_from(next % 60_000 + 1).expect("in range");
            let payload = format!("{round} {next}");
            if client.try_sends(Packet::Publish(publish(id, Q1, "t", &payload))).is_err() {
                return acknowledged;
            }
            next += 1;
        }
        match client.frame() {
            Some(frame) => assert!(matches!(frame.packet(), Packet::PubAck(_))),
            None => return acknowledged,
        }
        acknowledged += 1;
    }
}

/// Receives all messages that wait for the subscriber. Returns the numbers of this round. Messages of earlier rounds
/// come again if the crash has lost that the client had them.
fn receive_all(address: SocketAddr, round: u32) -> Vec<u64> {
    let mut client = Client::start(address, lasting("subscriber", 3600));
    client.gets("CONNACK 0x00 present");
    Client::connect(address, connect("last")).publishes(publish(1, Q1, "t", &format!("{round} end")));
    let mut received = Vec::new();
    loop {
        let frame = client.frame().expect("a message");
        let Packet::Publish(publish) = frame.packet() else { panic!("not a message") };
        client.sends(Packet::PubAck(ack(publish.packet_id.expect("QoS 1").get())));
        match std::str::from_utf8(publish.payload).expect("text").split_once(' ') {
            Some((of, "end")) if of == round.to_string() => break,
            Some((of, number)) if of == round.to_string() => {
                received.push(number.parse().expect("a number"));
            }
            _ => {}
        }
    }
    client.waits();
    received
}
