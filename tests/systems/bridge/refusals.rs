//! Messages that a side refuses, for now or for good.

use std::net::SocketAddr;
use std::path::PathBuf;

use rumormq::codec::packet::ReasonCode::{
    ImplementationSpecificError, MessageRateTooHigh, NotAuthorized, QuotaExceeded,
};
use rumormq::codec::packet::{Connect, Disconnect, Packet, Properties, QoS};
use support::client::{Client, Q1, Q2, V311, ack, connect, lasting, options, publish};
use support::processes::{Launch, Process, awaits};

use crate::bridge::mock::{MockSite, answer, expects};
use crate::bridge::scenarios::{File, client};
use crate::bridge::site::{Directory, LONG, send, table, until, watcher};

const MESSAGE_BYTES: usize = 10_000;

fn payload(number: usize) -> String {
    format!("{number:<MESSAGE_BYTES$}")
}

/// Publishes the numbers below `count`, a hundred at a time.
fn publish_numbers(broker: SocketAddr, qos: QoS, count: usize) {
    let mut publisher = client(broker, "p");
    publisher.stream().set_read_timeout(Some(LONG)).expect("a timeout above zero");
    for first in (0..count).step_by(100) {
        for id in 1..=100 {
            publisher.sends(Packet::Publish(publish(id, qos, "t", &payload(first + usize::from(id) - 1))));
        }
        (1..=100)
            .for_each(|id| publisher.gets(&format!("{} {id}", if qos == Q1 { "PUBACK" } else { "PUBREC" })));
        if qos == Q2 {
            publisher.sends_together((1..=100).map(|id| Packet::PubRel(ack(id))));
            (1..=100).for_each(|id| publisher.gets(&format!("PUBCOMP {id}")));
        }
    }
}

fn refusing(name: &str, budget: &str) -> (Launch, Directory) {
    let dir =
        PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("bridge-{}-{name}.data", std::process::id()));
    let launch = Launch::new("target")
        .flag("--cluster-name", "target")
        .flag("--data-dir", &dir.display().to_string())
        .flag("--backlog-disk", budget)
        .flag("--backlog-overflow", "refuse");
    (launch, Directory(dir))
}

fn leave_a_reader(node: &Process, qos: QoS) {
    let mut reader = Client::connect(node.mqtt_addr(), lasting("reader", 1000));
    reader.subscribes(&[("t", options(qos))], &format!("0x0{}", qos as u8));
    reader.disconnects();
}

/// A bridge carries more messages than the target has room for, to a client that returns later.
fn all_arrive(direction: &str, qos: QoS, budget: &str, count: usize) {
    let name = format!("full-{direction}-{}", qos as u8);
    let (source, (target, _dir)) = (Launch::new("source"), refusing(&name, budget));
    let (near, far) = if direction == "out" { (source, target) } else { (target, source) };
    let far = far.start();
    let file = File::new(&name, &table(far.mqtt_addr(), 5, &[("t", direction, qos as u8)]));
    let near = near.flag("--config", &file.path()).start();
    let (source, target) = if direction == "out" { (&near, &far) } else { (&far, &near) };
    awaits("the bridge subscribes", LONG, || !source.routes().is_empty());
    leave_a_reader(target, qos);
    publish_numbers(source.mqtt_addr(), qos, count);
    awaits("a refusal", LONG, || target.metric("messages_dropped_total", &["reason=\"backlog_full\""]) > 0.0);

    let mut reader = Client::connect(target.mqtt_addr(), lasting("reader", 1000));
    reader.stream().set_read_timeout(Some(LONG / 3)).expect("a timeout above zero");
    let mut next = 0;
    while next < count {
        let frame = reader.frame().expect("open");
        match frame.packet() {
            Packet::Publish(publish) => {
                assert_eq!(String::from_utf8_lossy(publish.payload).trim(), next.to_string());
                let ack = ack(publish.packet_id.expect("QoS 1 or 2").get());
                reader.sends(if qos == Q1 { Packet::PubAck(ack) } else { Packet::PubRec(ack) });
                next += 1;
            }
            Packet::PubRel(released) => reader.sends(Packet::PubComp(ack(released.packet_id.get()))),
            other => panic!("{other:?}"),
        }
    }
    near.logs(&["WARN", "for now", "QuotaExceeded"]);
    assert_eq!(near.metric("messages_lost_total", &[]) + far.metric("messages_lost_total", &[]), 0.0);
}

#[test]
#[ignore = "slow"]
fn forty_megabytes_pass_a_full_node_once_and_in_order() {
    all_arrive("out", Q1, "16MiB", 4000);
}

#[test]
#[ignore = "slow"]
fn messages_with_qos_2_wait_for_a_full_node() {
    all_arrive("out", Q2, "4MiB", 1000);
}

#[test]
#[ignore = "slow"]
fn incoming_messages_wait_while_this_node_is_full() {
    all_arrive("in", Q1, "4MiB", 1000);
    all_arrive("in", Q2, "4MiB", 1000);
}

/// Mosquitto's bridges speak 3.1.1, whose PUBACK cannot refuse.
#[test]
#[ignore = "slow"]
fn a_full_node_acknowledges_no_message_of_3_1_1_that_it_refuses() {
    let (launch, _dir) = refusing("full-3-1-1", "4MiB");
    let node = launch.start();
    leave_a_reader(&node, Q1);
    let mut publisher = Client::connect(node.mqtt_addr(), Connect { version: V311, ..connect("p") });
    let is_disconnected = (0..3000).any(|number| {
        publisher.sends(Packet::Publish(publish(1, Q1, "t", &payload(number))));
        publisher.frame().is_none()
    });
    assert!(is_disconnected);
    assert_eq!(node.metric("messages_dropped_total", &["reason=\"backlog_full\""]), 1.0);
}

/// Returns a site whose bridge has sent these messages, and has no answers yet.
fn with_unanswered<const N: usize>(name: &str, payloads: [&str; N]) -> (MockSite, Client, [u16; N]) {
    let mut site = MockSite::start(name, 5, &[("t", "out", 1), ("in", "in", 1)]);
    let (mut bridge, _) = site.accept();
    payloads.iter().for_each(|payload| send(site.node.mqtt_addr(), Q1, "t", payload));
    let ids = payloads.map(|payload| expects(&mut bridge, payload));
    (site, bridge, ids)
}

#[test]
fn the_other_direction_goes_on_during_a_refusal() {
    let (site, mut bridge, [id]) = with_unanswered("other-direction", ["1"]);
    let mut near = watcher(site.node.mqtt_addr(), "in");
    bridge.sends(Packet::PubAck(answer(id, QuotaExceeded)));
    assert_eq!(expects(&mut bridge, "1"), id);
    bridge.sends(Packet::PubAck(answer(id, QuotaExceeded)));
    bridge.sends(Packet::Publish(publish(1, Q1, "in", "command")));
    until(&mut near, "command");
}

#[test]
fn a_message_that_has_overtaken_a_refused_one_comes_again_behind_it() {
    let (site, mut bridge, ids) = with_unanswered("overtaken", ["1", "2", "3"]);
    bridge.sends_together([ack(ids[0]), answer(ids[1], QuotaExceeded), ack(ids[2])].map(Packet::PubAck));
    send(site.node.mqtt_addr(), Q1, "t", "4");
    for payload in ["2", "3", "4"] {
        let id = expects(&mut bridge, payload);
        bridge.sends(Packet::PubAck(ack(id)));
    }
}

#[test]
fn after_a_disconnect_for_the_rate_messages_go_one_at_a_time() {
    let (mut site, mut bridge, _) = with_unanswered("rate", ["1", "2"]);
    bridge.sends(Packet::Disconnect(Disconnect { reason: MessageRateTooHigh, properties: Properties::NONE }));
    let (mut bridge, _) = site.accept();
    let id = expects(&mut bridge, "1");
    bridge.sends(Packet::Publish(publish(9, Q1, "in", "x")));
    loop {
        match bridge.frame().expect("open").packet() {
            Packet::PubAck(_) => break,
            other => assert!(crate::bridge::mock::serves(&mut bridge, &other, 5), "{other:?}"),
        }
    }
    bridge.sends(Packet::PubAck(ack(id)));
    expects(&mut bridge, "2");
}

#[test]
fn a_refusal_for_good_is_an_announced_loss() {
    let (site, mut bridge, ids) = with_unanswered("for-good", ["denied", "odd", "good"]);
    let answers = [answer(ids[0], NotAuthorized), answer(ids[1], ImplementationSpecificError), ack(ids[2])];
    bridge.sends_together(answers.map(Packet::PubAck));
    awaits("the first loss", LONG / 3, || site.lost() == 1.0);
    let id = expects(&mut bridge, "odd");
    bridge.sends(Packet::PubAck(answer(id, ImplementationSpecificError)));
    awaits("the second loss", LONG / 3, || site.lost() == 2.0);
    site.node.logs(&["WARN", "refuses a message", "topic=\"t\"", "NotAuthorized"]);
    site.node.logs(&["WARN", "acknowledged messages are lost", "bridge b"]);
    awaits("the status", LONG / 3, || site.node.page("/api/v1/overview").contains("2 acknowledged messages"));
}
