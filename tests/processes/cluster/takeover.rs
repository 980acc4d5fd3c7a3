//! A session is on the node where its client has connected last.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::{Duration, Instant};

use rumormq::codec::packet::{Connect, Packet, PacketId, Publish, QoS};
use support::client::{self, Client, Q1, Q2, ack, lasting, options, publish, subscribe_as};
use support::processes::netns::Namespace;
use support::processes::{PATIENCE, Process, awaits, start_cluster, start_cluster_with};

use crate::cluster::clients::connect;
use crate::cluster::p5_partitions::hosts_with;

/// A CONNECT that waits once takes less. Its timeout grows by eight round trips, and those of a node that has just started are long.
const TWO_TAKEOVER_TIMEOUTS: Duration = Duration::from_secs(4);

/// Connects, and expects this Session Present flag.
#[track_caller]
pub fn open(node: &Process, connect: Connect<'_>, present: bool) -> Client {
    let mut client = node.beside(|| Client::start(node.mqtt_addr(), connect));
    let frame = client.frame().expect("CONNACK");
    match frame.packet() {
        Packet::ConnAck(connack) => {
            assert_eq!((connack.reason as u8, connack.session_present), (0, present), "on {}", node.name());
        }
        other => panic!("not a CONNACK: {other:?}"),
    }
    client
}

/// Starts two nodes that have no replicas of each other's sessions. So each side of a partition has only its own ones.
fn two_hosts() -> Option<Vec<(Arc<Namespace>, Process)>> {
    hosts_with::<2>(|launch| launch.flag("--session-copies", "1"))
}

#[track_caller]
fn resume(node: &Process, present: bool) -> Client {
    open(node, lasting("x", 1000), present)
}

#[test]
#[ignore = "slow"]
fn takeover_moves_subscriptions_and_queued_messages() {
    let nodes = start_cluster(3);
    let mut publisher = connect(&nodes[2], "p");
    let mut x = resume(&nodes[0], false);
    x.sends(Packet::Subscribe(subscribe_as(7, "a/#", options(Q1))));
    x.gets("SUBACK 1 0x01");
    x.disconnects();
    publisher.publishes(publish(1, Q1, "a/1", "one"));
    publisher.publishes(publish(2, Q1, "a/2", "two"));
    let mut x = resume(&nodes[1], true);
    x.gets("PUBLISH 1 q1 a/1 one id=7");
    x.gets("PUBLISH 2 q1 a/2 two id=7");
    x.sends(Packet::PubAck(ack(1)));
    x.sends(Packet::PubAck(ack(2)));
    publisher.publishes(publish(3, Q1, "a/3", "three"));
    x.gets("PUBLISH 3 q1 a/3 three id=7");
    x.sends(Packet::PubAck(ack(3)));
    x.waits();
    awaits("one node has the route", PATIENCE, || {
        nodes[2].routes() == [("a/#".to_owned(), vec![nodes[1].name().to_owned()])]
    });
}

#[test]
fn takeover_ends_the_connection_on_another_node() {
    let nodes = start_cluster(2);
    let mut former = resume(&nodes[0], false);
    let mut present = resume(&nodes[1], true);
    former.gets("DISCONNECT 0x8e");
    former.is_closed();
    present.waits();
    let mut clean = open(&nodes[0], client::connect("x"), false);
    present.gets("DISCONNECT 0x8e");
    clean.waits();
    drop(clean);
    awaits("its session is over", PATIENCE, || nodes[0].metric("connections", &[]) == 0.0);
    let _fresh = resume(&nodes[1], false);
}

/// QoS 2 in both directions, at each step of the exchange.
#[test]
#[ignore = "slow"]
fn takeover_continues_with_unacknowledged_messages() {
    let nodes = start_cluster(3);
    let mut publisher = connect(&nodes[2], "p");
    let mut watcher = crate::cluster::clients::subscriber(&nodes[2], "w", &["from/x"], Q2);
    let mut x = resume(&nodes[0], false);
    x.subscribes(&[("to/x", options(Q2))], "0x02");
    for (id, payload) in [(1, "a"), (2, "b")] {
        publisher.publishes(publish(id, Q2, "to/x", payload));
        x.gets(&format!("PUBLISH {id} q2 to/x {payload}"));
    }
    x.sends(Packet::PubRec(ack(1)));
    x.gets("PUBREL 1");
    x.sends(Packet::Publish(publish(9, Q2, "from/x", "mine")));
    x.gets("PUBREC 9");
    watcher.gets("PUBLISH 1 q2 from/x mine");
    let mut x = resume(&nodes[1], true);
    x.gets("PUBREL 1");
    x.gets("PUBLISH 2 q2 to/x b dup");
    x.sends(Packet::PubComp(ack(1)));
    x.sends(Packet::PubRec(ack(2)));
    x.gets("PUBREL 2");
    x.sends(Packet::Publish(Publish { dup: true, ..publish(9, Q2, "from/x", "mine") }));
    x.gets("PUBREC 9");
    let mut x = resume(&nodes[2], true);
    x.gets("PUBREL 2");
    x.sends(Packet::PubComp(ack(2)));
    x.sends(Packet::PubRel(ack(9)));
    x.gets("PUBCOMP 9");
    x.waits();
    watcher.waits();
}

/// A client connects to one node after the other while others publish to it without a pause.
fn hops(count: usize) {
    let nodes = start_cluster(3);
    let mut x = resume(&nodes[0], false);
    x.subscribes(&[("q1", options(Q1)), ("q2", options(Q2))], "0x01 0x02");
    let (over, sent) = (AtomicBool::new(false), AtomicU32::new(0));
    std::thread::scope(|scope| {
        let published = scope.spawn(|| publish_without_pause(&nodes[0], &over, &sent));
        let ends = Ends(&over);
        let (mut received, mut times) = (Received::default(), Vec::new());
        for hop in 1..=count {
            received.read(&mut x, 5);
            // Its queued messages stay below the limit of a queue.
            while received.next[0] + 100 < sent.load(Ordering::Acquire) {
                received.read(&mut x, 1);
            }
            let still_connected = match hop % 3 {
                0 => Some(x),
                1 => {
                    x.disconnects_and_reads(&mut received);
                    None
                }
                _ => {
                    x.disappears();
                    None
                }
            };
            let begin = Instant::now();
            x = resume(&nodes[hop % 3], true);
            times.push(begin.elapsed());
            drop(still_connected);
        }
        drop(ends);
        let published = published.join().expect("it publishes");
        received.read_until(&mut x, published);
        times.sort();
        println!(
            "{count} hops, {published} messages of each QoS, {} of QoS 1 came again; from CONNECT to CONNACK {:.1?} \
             (median), {:.1?} (95 of 100), {:.1?} (maximum)",
            received.again,
            times[count / 2],
            times[count * 95 / 100],
            times[count - 1]
        );
    });
}

/// Ends the publisher when the test ends, in any case.
pub struct Ends<'a>(pub &'a AtomicBool);

impl Drop for Ends<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Release);
    }
}

trait Leaves {
    fn disconnects_and_reads(self, received: &mut Received);
}

impl Leaves for Client {
    fn disconnects_and_reads(mut self, received: &mut Received) {
        use rumormq::codec::packet::{Disconnect, Properties, ReasonCode};
        let reason = ReasonCode::Success;
        self.sends(Packet::Disconnect(Disconnect { reason, properties: Properties::NONE }));
        while let Some(frame) = self.frame() {
            received.note(&frame.packet());
        }
    }
}

/// Publishes numbers with QoS 1 and 2 until `over` is set. Returns how many of each.
pub fn publish_without_pause(node: &Process, over: &AtomicBool, sent: &AtomicU32) -> u32 {
    let mut publisher = connect(node, "p");
    let mut number = 0;
    while !over.load(Ordering::Acquire) {
        let payload = number.to_string();
        publisher.sends(Packet::Publish(publish(1, Q1, "q1", &payload)));
        publisher.sends(Packet::Publish(publish(2, Q2, "q2", &payload)));
        publisher.gets_one_of(&["PUBACK 1", "PUBACK 1 0x10"]);
        publisher.gets_one_of(&["PUBREC 2", "PUBREC 2 0x10"]);
        publisher.sends(Packet::PubRel(ack(2)));
        publisher.gets("PUBCOMP 2");
        number += 1;
        sent.store(number, Ordering::Release);
    }
    number
}

/// The messages that have arrived. Checks that each was allowed to.
#[derive(Default)]
pub struct Received {
    /// The next expected number for QoS 1 and for QoS 2.
    pub next: [u32; 2],
    /// QoS 2 messages without a PUBREL, by packet identifier.
    unreleased: BTreeMap<PacketId, u32>,
    again: u32,
}

impl Received {
    fn read(&mut self, client: &mut Client, count: usize) {
        for _ in 0..count {
            self.answer(client);
        }
    }

    pub fn read_until(&mut self, client: &mut Client, published: u32) {
        while self.next != [published; 2] {
            self.answer(client);
        }
    }

    fn answer(&mut self, client: &mut Client) {
        let frame = client.frame().expect("a packet");
        if let Some(answer) = self.note(&frame.packet()) {
            client.sends(answer);
        }
    }

    pub fn note(&mut self, packet: &Packet<'_>) -> Option<Packet<'static>> {
        match packet {
            Packet::Publish(publish) => {
                let id = publish.packet_id.expect("QoS 1 or 2");
                let number: u32 =
                    std::str::from_utf8(publish.payload).expect("text").parse().expect("a number");
                match publish.qos {
                    QoS::ExactlyOnce => {
                        if self.unreleased.get(&id) == Some(&number) {
                            assert!(publish.dup);
                        } else {
                            assert_eq!(number, self.next[1], "QoS 2, none missing and none twice");
                            self.next[1] += 1;
                            assert_eq!(self.unreleased.insert(id, number), None);
                        }
                        Some(Packet::PubRec(ack(id.get())))
                    }
                    _ => {
                        if number < self.next[0] {
                            assert!(publish.dup, "QoS 1 message {number} again, after {}", self.next[0]);
                            self.again += 1;
                        } else {
                            assert_eq!(number, self.next[0], "QoS 1, none missing");
                            self.next[0] += 1;
                        }
                        Some(Packet::PubAck(ack(id.get())))
                    }
                }
            }
            Packet::PubRel(release) => {
                self.unreleased.remove(&release.packet_id);
                Some(Packet::PubComp(ack(release.packet_id.get())))
            }
            Packet::Disconnect(_) => None,
            other => panic!("not expected: {other:?}"),
        }
    }
}

#[test]
#[ignore = "slow"]
fn takeover_under_load_loses_nothing_in_20_hops() {
    hops(20);
}

#[test]
#[ignore = "long"]
fn long_takeover_under_load_loses_nothing_in_200_hops() {
    hops(200);
}

/// A clean start deletes the session, on whichever node it was.
#[test]
fn takeover_by_a_clean_start_discards_the_session() {
    let nodes = start_cluster(2);
    let mut x = resume(&nodes[0], false);
    x.subscribes(&[("a", options(Q1))], "0x01");
    x.disconnects();
    let mut publisher = connect(&nodes[0], "p");
    publisher.publishes(publish(1, Q1, "a", "for the old one"));
    open(&nodes[1], Connect { clean_start: true, ..lasting("x", 1000) }, false).disconnects();
    awaits("nobody wants it any more", PATIENCE, || nodes[1].routes().is_empty());
    let mut x = resume(&nodes[0], true);
    x.waits();
}

/// Only the last node has the client.
#[test]
#[ignore = "slow"]
fn takeover_of_connects_at_the_same_time_ends_with_one() {
    let nodes = start_cluster(3);
    let mut first = resume(&nodes[0], false);
    first.subscribes(&[("a", options(Q1))], "0x01");
    first.disconnects();
    for round in 0..20_u16 {
        let clients: Vec<Client> = std::thread::scope(|scope| {
            let start =
                |node| scope.spawn(move || Client::start(Process::mqtt_addr(node), lasting("x", 1000)));
            let started: Vec<_> = nodes.iter().map(start).collect();
            started.into_iter().map(|client| client.join().expect("it connects")).collect()
        });
        let total =
            || nodes.iter().map(|node| node.metric("sessions", &["state=\"connected\""])).sum::<f64>();
        let wanted = |node: &Process| node.matches("a").first().map_or(0, |(_, nodes)| nodes.len());
        // The publisher of this test does not add a connection here.
        awaits("one connection is left", PATIENCE, || total() == 1.0);
        awaits("one node has the session", PATIENCE, || nodes.iter().all(|node| wanted(node) == 1));
        let payload = round.to_string();
        let mut publisher = connect(&nodes[usize::from(round % 3)], "p");
        publisher.publishes(publish(1, Q1, "a", &payload));
        publisher.disconnects();
        let mut alive = 0;
        for mut client in clients {
            let Some(frame) = client.frame() else { continue };
            if matches!(frame.packet(), Packet::ConnAck(connack) if connack.reason as u8 != 0) {
                continue;
            }
            match client.frame().as_ref().map(|frame| frame.packet()) {
                Some(Packet::Publish(publish)) => {
                    assert_eq!(publish.payload, payload.as_bytes(), "none before is missing or left");
                    let id = publish.packet_id.expect("QoS 1").get();
                    client.sends(Packet::PubAck(ack(id)));
                    client.disconnects();
                    alive += 1;
                }
                Some(Packet::Disconnect(disconnect)) => assert_eq!(disconnect.reason as u8, 0x8e),
                other => panic!("{other:?}"),
            }
        }
        assert_eq!(alive, 1);
    }
}

/// Both sides of a partition accept the client. When it heals, the newer connection stays, and has what the older
/// session had not sent, once.
#[test]
#[ignore = "needs root"]
fn takeover_after_a_partition_leaves_one_session_with_all_queued_messages() {
    let Some(nodes) = two_hosts() else { return };
    let [(_, n1), (host, n2)] = &nodes[..] else { panic!("two nodes") };
    let mut older = resume(n2, false);
    older.subscribes(&[("a", options(Q2))], "0x02");
    older.disconnects();
    let mut publisher = connect(n2, "p");
    publisher.publishes(publish(1, Q2, "a", "before"));
    host.isolate();
    let mut newer = resume(n1, false);
    newer.subscribes(&[("a", options(Q2))], "0x02");
    let mut other = connect(n1, "p");
    // This message goes to both sessions. It reaches the older one when the partition has healed.
    other.publishes(publish(1, Q2, "a", "to both"));
    newer.gets("PUBLISH 1 q2 a to both");
    newer.sends(Packet::PubRec(ack(1)));
    newer.gets("PUBREL 1");
    newer.sends(Packet::PubComp(ack(1)));
    publisher.publishes(publish(2, Q2, "a", "meanwhile"));
    host.heal();
    for (id, payload) in [(2, "before"), (3, "meanwhile")] {
        newer.gets(&format!("PUBLISH {id} q2 a {payload}"));
    }
    for id in [2, 3] {
        newer.sends(Packet::PubRec(ack(id)));
        newer.gets(&format!("PUBREL {id}"));
        newer.sends(Packet::PubComp(ack(id)));
    }
    awaits("the older one is gone", PATIENCE, || n2.metric("sessions", &["state=\"disconnected\""]) == 0.0);
    newer.waits();
}

/// A client that continues with an older copy of its session does not know that it is older. When the sides meet, the
/// session gets the subscriptions of the other side and their messages. Filters that the client has unsubscribed from
/// since then are left out.
#[test]
#[ignore = "needs root"]
fn takeover_after_a_partition_has_the_subscriptions_of_both_sides() {
    let Some(nodes) = two_hosts() else { return };
    let [(_, n1), (host, n2)] = &nodes[..] else { panic!("two nodes") };
    let mut x = resume(n1, false);
    x.subscribes(&[("a", options(Q2))], "0x02");
    x.disconnects();
    host.isolate();
    let mut x = resume(n2, false);
    x.subscribes(&[("b", options(Q2)), ("c", options(Q2))], "0x02 0x02");
    x.disconnects();
    let mut x = resume(n1, true);
    x.unsubscribes("c", "0x11");
    let mut publisher = connect(n2, "p");
    publisher.publishes(publish(1, Q2, "b", "meanwhile"));
    host.heal();
    // The other node may have used the next packet identifiers, so this one may leave some out.
    let gets = |x: &mut Client, expected: &str| {
        let frame = x.frame().expect("a message");
        let Packet::Publish(message) = frame.packet() else { panic!("not a message") };
        assert_eq!((std::str::from_utf8(message.payload), message.qos), (Ok(expected), Q2));
        message.packet_id.expect("an identifier").get()
    };
    let acknowledge = |x: &mut Client, id: u16| {
        x.sends(Packet::PubRec(ack(id)));
        x.gets(&format!("PUBREL {id}"));
        x.sends(Packet::PubComp(ack(id)));
    };
    let id = gets(&mut x, "meanwhile");
    acknowledge(&mut x, id);
    // Until then, a message for a filter of the other side may come by way of the session there, and late.
    awaits("the other one is gone", PATIENCE, || n2.metric("sessions", &["state=\"disconnected\""]) == 0.0);
    publisher.publishes(publish(2, Q2, "b", "after"));
    publisher.publishes(publish(3, Q2, "c", "unwanted"));
    publisher.publishes(publish(4, Q2, "a", "on n1"));
    let ids = ["after", "on n1"].map(|payload| gets(&mut x, payload));
    ids.into_iter().for_each(|id| acknowledge(&mut x, id));
    x.waits();
}

/// If a client was told that its session is new, but lost its connection before it could read that, it is told again.
#[test]
#[ignore = "needs root"]
fn takeover_tells_a_client_again_that_it_has_no_session() {
    let Some(nodes) = two_hosts() else { return };
    let [(_, n1), (host, n2)] = &nodes[..] else { panic!("two nodes") };
    let mut x = resume(n1, false);
    x.subscribes(&[("a", options(Q1))], "0x01");
    x.disconnects();
    host.isolate();
    for _ in 0..2 {
        drop(resume(n2, false));
    }
    let mut x = resume(n2, false);
    x.subscribes(&[("a", options(Q1))], "0x01");
    drop(x);
    drop(resume(n2, true));
}

/// If a client lost its connection before it could know of its new session, it gets the older one, on whichever node it
/// connects next.
#[test]
#[ignore = "slow"]
fn takeover_by_a_connection_that_fails_loses_nothing() {
    let Some(nodes) = two_hosts() else { return };
    let [(_, n1), (host, n2)] = &nodes[..] else { panic!("two nodes") };
    let mut publisher = connect(n2, "p");
    for (round, next) in [n1, n2].into_iter().enumerate() {
        let mut x = resume(n2, round > 0);
        x.subscribes(&[("a", options(Q1))], "0x01");
        x.disconnects();
        host.isolate();
        drop(resume(n1, false));
        publisher.publishes(publish(1, Q1, "a", "meanwhile"));
        host.heal();
        awaits("the session has gone where its client was", PATIENCE, || {
            n1.metric("sessions", &["state=\"disconnected\""]) == 1.0
                && n2.metric("sessions", &["state=\"disconnected\""]) == 0.0
        });
        let mut x = resume(next, true);
        let frame = x.frame().expect("a message");
        let Packet::Publish(publish) = frame.packet() else { panic!("{:?}", frame.packet()) };
        assert_eq!(publish.payload, b"meanwhile");
        let id = publish.packet_id.expect("QoS 1").get();
        x.sends(Packet::PubAck(ack(id)));
        x.disconnects();
    }
}

/// The older client is still connected, and is told.
#[test]
#[ignore = "timed"]
fn timed_takeover_after_a_partition_tells_the_older_connection() {
    let Some(nodes) = two_hosts() else { return };
    let [(_, n1), (host, n2)] = &nodes[..] else { panic!("two nodes") };
    let mut older = resume(n2, false);
    host.isolate();
    let began = std::time::Instant::now();
    let mut newer = resume(n1, false);
    let took = began.elapsed();
    println!("connected after {took:?}");
    assert!(took < TWO_TAKEOVER_TIMEOUTS, "{took:?}");
    host.heal();
    older.gets("DISCONNECT 0x8e");
    newer.waits();
}

/// The node that has the session is paused. There is no replica, which might arrive within the timeout or not.
#[test]
#[ignore = "timed"]
fn timed_takeover_costs_no_more_than_its_timeout_where_the_owner_is_silent() {
    let nodes = start_cluster_with(3, |launch| launch.flag("--session-copies", "1"));
    let former = resume(&nodes[0], false);
    nodes[0].freeze();
    let began = std::time::Instant::now();
    let mut present = resume(&nodes[1], false);
    let took = began.elapsed();
    println!("{took:?}");
    assert!(took < TWO_TAKEOVER_TIMEOUTS, "{took:?}");
    present.subscribes(&[("a", options(Q1))], "0x01");
    nodes[0].thaw();
    let mut former = former;
    former.gets("DISCONNECT 0x8e");
    awaits("the node has the route that it missed", PATIENCE, || !nodes[0].routes().is_empty());
    let mut publisher = connect(&nodes[0], "p");
    publisher.publishes(publish(1, Q1, "a", "still here"));
    present.gets("PUBLISH 1 q1 a still here");
}

/// This is how tools clear a session: they connect with a clean start, and disconnect before other nodes may have
/// noticed.
#[test]
#[ignore = "slow"]
fn a_short_clean_start_ends_the_session_on_another_node() {
    let nodes = start_cluster(3);
    for round in 0..20 {
        let mut x = resume(&nodes[0], false);
        x.subscribes(&[("a", options(Q1))], "0x01");
        x.disconnects();
        open(&nodes[1], client::connect("x"), false).disconnects();
        awaits(&format!("the session is over, round {round}"), PATIENCE, || {
            nodes[0].metric("sessions", &["state=\"disconnected\""]) == 0.0
        });
    }
}
