//! A node that is killed again and again, at random moments and under load. `SEED` repeats the moments.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::net::{SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use rumormq::codec::packet::{Connect, Packet, PacketId, Publish, QoS};
use support::client::{Client, Q1, Q2, V500, ack, lasting, options, publish, subscribe};
use support::processes::{Launch, PATIENCE, Process, await_converged};
use support::random::Random;

use super::DataDir;

/// Publishes of the client that may be unacknowledged.
const WINDOW: usize = 20;
/// The publisher is so many messages ahead of the subscriber at most: else one that is not killed fills the queue.
const AHEAD_MAX: u64 = 2_000;
/// The last message.
const END: &str = "end";

#[test]
fn acknowledged_messages_arrive_although_the_node_is_killed() {
    run(5, Publishing::There);
}

#[test]
#[ignore = "slow"]
fn acknowledged_messages_of_another_node_arrive_although_the_node_is_killed() {
    run(5, Publishing::Elsewhere);
}

#[test]
#[ignore = "long: takes minutes"]
fn long_acknowledged_messages_arrive_although_the_node_is_killed_500_times() {
    run(500, Publishing::There);
}

#[test]
#[ignore = "long: takes minutes"]
fn long_acknowledged_messages_of_another_node_arrive_although_the_node_is_killed_500_times() {
    run(500, Publishing::Elsewhere);
}

/// The node to which the publisher is connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Publishing {
    /// The one that is killed.
    There,
    /// One that lives on, and has no data directory.
    Elsewhere,
}

fn run(rounds: u32, publishing: Publishing) {
    let mut random = Random::seeded();
    let dir = DataDir::new(&format!("crash-{rounds}-{publishing:?}"));
    // More than the publisher is ahead at most.
    let roomy = |launch: Launch| launch.flag("--max-queued-messages", "10000");
    let launch = roomy(dir.launch("n1").flag("--fsync", "always"));
    let other = (publishing == Publishing::Elsewhere).then(|| roomy(Launch::new("n2")).start());
    let launch = other.iter().fold(launch, |launch, other| launch.join(other.cluster_addr()));
    let mut node = launch.start();
    if let Some(other) = &other {
        await_converged(&[&node, other]);
    }
    let address = node.mqtt_addr();
    let publishers_address = other.as_ref().map_or(address, Process::mqtt_addr);
    let mut subscriber = Client::connect(address, lasting("subscriber", 3600));
    subscriber.sends(Packet::Subscribe(subscribe(1, &[("t", options(Q2))])));
    subscriber.gets("SUBACK 1 0x02");
    Client::connect(publishers_address, lasting("publisher", 3600)).waits();
    let (is_over, arrived) = (AtomicBool::new(false), AtomicU64::new(0));
    std::thread::scope(|scope| {
        let published = scope.spawn(|| Publisher::default().run(publishers_address, &is_over, &arrived));
        let received = scope.spawn(|| Subscriber::default().run(address, &arrived));
        for _ in 0..rounds {
            std::thread::sleep(Duration::from_millis(random.below(200) as u64));
            node.kill();
            node.restart();
        }
        is_over.store(true, Ordering::Relaxed);
        let published = published.join().expect("the publisher has ended");
        let received = received.join().expect("the subscriber has ended");
        println!("{published} messages, {} of them more than once", received.len() - distinct(&received));
        assert!(published > u64::from(rounds), "{published} messages in {rounds} rounds");
        let got: HashSet<u64> = received.iter().copied().collect();
        let lost: Vec<u64> = (0..published).filter(|number| !got.contains(number)).collect();
        assert!(lost.is_empty(), "{} of {published} messages were lost, from {} on", lost.len(), lost[0]);
        let twice: Vec<u64> = {
            let mut seen = HashSet::new();
            received.into_iter().filter(|number| qos_of(*number) == Q2 && !seen.insert(*number)).collect()
        };
        assert!(twice.is_empty(), "QoS 2, and twice: {twice:?}");
    });
}

fn distinct(numbers: &[u64]) -> usize {
    numbers.iter().collect::<BTreeSet<_>>().len()
}

fn qos_of(number: u64) -> QoS {
    if number.is_multiple_of(2) { Q1 } else { Q2 }
}

/// Connects to a session that the node has to know. Tries again while the node is down.
fn resume(address: SocketAddr, connect: &Connect<'_>) -> Client {
    let began = Instant::now();
    loop {
        assert!(began.elapsed() < 3 * PATIENCE, "the node does not come back");
        let Ok(stream) = TcpStream::connect(address) else {
            std::thread::sleep(Duration::from_millis(5));
            continue;
        };
        stream.set_read_timeout(Some(PATIENCE)).expect("a timeout above zero");
        stream.set_nodelay(true).expect("a TCP socket");
        let mut client = Client::over(stream, V500);
        if client.try_sends(Packet::Connect(Box::new(connect.clone()))).is_ok()
            && let Some(frame) = client.frame()
        {
            let Packet::ConnAck(connack) = frame.packet() else { panic!("no CONNACK") };
            assert!(connack.session_present, "the session is gone");
            return client;
        }
    }
}

/// Publishes numbers, with QoS 1 and 2 in turn, and sends again what is not acknowledged.
#[derive(Default)]
struct Publisher {
    /// By packet identifier: the number, and whether PUBREC has come.
    outstanding: BTreeMap<u16, (u64, bool)>,
    next: u64,
}

impl Publisher {
    /// Returns how many were published.
    fn run(mut self, address: SocketAddr, is_over: &AtomicBool, arrived: &AtomicU64) -> u64 {
        while self.talk(&mut resume(address, &lasting("publisher", 3600)), is_over, arrived).is_none() {}
        let mut client = resume(address, &lasting("publisher", 3600));
        client.publishes(publish(1, Q1, "t", END));
        self.next
    }

    /// None if the connection ends first.
    fn talk(&mut self, client: &mut Client, is_over: &AtomicBool, arrived: &AtomicU64) -> Option<()> {
        let mut by_number: Vec<(u64, u16, bool)> =
            self.outstanding.iter().map(|(id, (number, received))| (*number, *id, *received)).collect();
        by_number.sort_unstable();
        for (number, id, received) in by_number {
            match received {
                true => client.try_sends(Packet::PubRel(ack(id))).ok()?,
                false => send(client, id, number, true)?,
            }
        }
        loop {
            while self.outstanding.len() < WINDOW && !is_over.load(Ordering::Relaxed) {
                if self.next > arrived.load(Ordering::Relaxed) + AHEAD_MAX {
                    std::thread::sleep(Duration::from_millis(1));
                    continue;
                }
                let id = (1..).find(|id| !self.outstanding.contains_key(id))?;
                self.outstanding.insert(id, (self.next, false));
                self.next += 1;
                send(client, id, self.next - 1, false)?;
            }
            if self.outstanding.is_empty() {
                return Some(());
            }
            match client.frame()?.packet() {
                Packet::PubAck(ack) | Packet::PubComp(ack) => {
                    self.outstanding.remove(&ack.packet_id.get());
                }
                Packet::PubRec(answer) => {
                    let id: PacketId = answer.packet_id;
                    self.outstanding.get_mut(&id.get()).expect("published").1 = true;
                    client.try_sends(Packet::PubRel(ack(id.get()))).ok()?;
                }
                other => panic!("not for a publisher: {other:?}"),
            }
        }
    }
}

fn send(client: &mut Client, id: u16, number: u64, dup: bool) -> Option<()> {
    let payload = number.to_string();
    client.try_sends(Packet::Publish(Publish { dup, ..publish(id, qos_of(number), "t", &payload) })).ok()
}

/// Receives numbers, and answers for them as a client that keeps its state.
#[derive(Default)]
struct Subscriber {
    received: Vec<u64>,
    /// Packet identifiers of QoS 2 whose PUBREL has not come.
    held: HashSet<u16>,
}

impl Subscriber {
    fn run(mut self, address: SocketAddr, arrived: &AtomicU64) -> Vec<u64> {
        while self.talk(&mut resume(address, &lasting("subscriber", 3600)), arrived).is_none() {}
        self.received
    }

    fn talk(&mut self, client: &mut Client, arrived: &AtomicU64) -> Option<()> {
        loop {
            match client.frame()?.packet() {
                Packet::Publish(publish) => {
                    let id = publish.packet_id.expect("no QoS 0").get();
                    let text = std::str::from_utf8(publish.payload).expect("text");
                    if publish.qos == Q1 || self.held.insert(id) {
                        if text == END {
                            return Some(());
                        }
                        let number: u64 = text.parse().expect("a number");
                        self.received.push(number);
                        arrived.fetch_max(number, Ordering::Relaxed);
                    }
                    match publish.qos {
                        Q1 => client.try_sends(Packet::PubAck(ack(id))).ok()?,
                        _ => client.try_sends(Packet::PubRec(ack(id))).ok()?,
                    }
                }
                Packet::PubRel(answer) => {
                    let id = answer.packet_id.get();
                    self.held.remove(&id);
                    client.try_sends(Packet::PubComp(ack(id))).ok()?;
                }
                other => panic!("not for a subscriber: {other:?}"),
            }
        }
    }
}
