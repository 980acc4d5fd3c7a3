//! A node, and a client that behaves well.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use rumormq::codec::packet::Packet;
use rustix::thread::{CpuSet, sched_setaffinity};

use crate::processes::{Launch, Process};
use crate::support::client::{Client, Q1, ack, connect, options, publish};

const MIB: u64 = 1 << 20;
/// The time for which delays are measured without abuse.
const QUIET: Duration = Duration::from_secs(1);
/// The pause between two messages.
const PAUSE: Duration = Duration::from_millis(2);

/// Returns the command line of the node. It has the default log level, because operators have to find offenders there.
pub fn launch() -> Launch {
    Launch::new("n1").without_log_level()
}

/// Lets `abuse` happen while another client exchanges messages. The node's memory may grow by this many MiB.
#[track_caller]
pub fn endures(node: &Process, growth_max: u64, abuse: impl FnOnce()) {
    move_to_client_processor();
    let before = exchange(node.mqtt_addr(), |began| began.elapsed() > QUIET);
    let memory = node.resident_bytes();
    let is_over = AtomicBool::new(false);
    let during = std::thread::scope(|scope| {
        let other = scope.spawn(|| exchange(node.mqtt_addr(), |_| is_over.load(Ordering::Relaxed)));
        // Abusers are other machines in reality. So they must not take the processor from this client.
        let _ = rustix::process::nice(19);
        abuse();
        is_over.store(true, Ordering::Relaxed);
        other.join().expect("the other client gets its messages")
    });
    let growth = node.resident_bytes().saturating_sub(memory) / MIB;
    println!(
        "others: p50 {:?}, p99 {:?} before; p50 {:?}, p99 {:?} in {} exchanges; {growth} MiB more memory",
        before.delay(50),
        before.delay(99),
        during.delay(50),
        during.delay(99),
        during.0.len(),
    );
    assert!(growth <= growth_max, "{growth} MiB more memory");
}

/// Moves this thread and the threads that it starts to the processor `CLIENT_CPU`, if that variable is set.
fn move_to_client_processor() {
    let Ok(number) = std::env::var("CLIENT_CPU") else { return };
    let mut processors = CpuSet::new();
    processors.set(number.parse().expect("CLIENT_CPU is a number"));
    sched_setaffinity(None, &processors).expect("CLIENT_CPU is a processor of this machine");
}

/// The times from a publish to its delivery, sorted.
struct Delays(Vec<Duration>);

impl Delays {
    fn delay(&self, percentile: usize) -> Duration {
        self.0[(self.0.len() * percentile / 100).min(self.0.len() - 1)]
    }
}

/// Sends messages to itself until `is_over`, and expects each of them.
fn exchange(address: SocketAddr, is_over: impl Fn(Instant) -> bool) -> Delays {
    let mut client = Client::connect(address, connect("well-behaved"));
    client.subscribes(&[("well/behaved", options(Q1))], "0x01");
    let (began, mut delays) = (Instant::now(), Vec::new());
    while delays.is_empty() || !is_over(began) {
        let number = delays.len().to_string();
        let sent = Instant::now();
        client.sends(Packet::Publish(publish(1, Q1, "well/behaved", &number)));
        for _ in 0..2 {
            match client.frame().expect("the node serves others").packet() {
                Packet::PubAck(_) => {}
                Packet::Publish(message) => {
                    delays.push(sent.elapsed());
                    assert_eq!(message.payload, number.as_bytes());
                    let id = message.packet_id.expect("QoS 1").get();
                    client.sends(Packet::PubAck(ack(id)));
                }
                other => panic!("not expected: {other:?}"),
            }
        }
        std::thread::sleep(PAUSE);
    }
    client.disconnects();
    delays.sort_unstable();
    Delays(delays)
}
