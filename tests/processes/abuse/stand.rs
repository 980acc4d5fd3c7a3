//! A node, and a client that behaves well.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use rumormq::codec::packet::Packet;
use rustix::process::{Pid, getpid, setpriority_process};
use rustix::thread::{CpuSet, gettid, sched_setaffinity};
use support::client::{Client, Q1, ack, connect, options, publish};
use support::processes::{Launch, Process};

const MIB: u64 = 1 << 20;
/// The pause between two messages.
const PAUSE: Duration = Duration::from_millis(2);
/// Least number of messages before and during the abuse, if their delays are measured.
const SAMPLES: usize = 1000;
/// Most repetitions of an abuse.
const ROUNDS_MAX: f64 = 200.0;
/// The priority of abusers. They are other machines in reality, so they must not take the processor from the client.
const LOWEST: i32 = 19;

/// Returns the command line of the node. It has the default log level, because operators have to find offenders there.
pub fn launch() -> Launch {
    Launch::new("n1").without_log_level()
}

/// Lets `abuse` happen while another client exchanges messages. The node's memory may grow by this many MiB. If delays
/// are measured, the abuse is repeated until there are enough of them. Returns how often it has happened.
#[track_caller]
pub fn endures(node: &Process, growth_max: u64, mut abuse: impl FnMut() + Send) -> f64 {
    let processor =
        std::env::var("CLIENT_CPU").ok().map(|text| text.parse().expect("CLIENT_CPU is a number"));
    let samples = processor.map_or(0, |_| SAMPLES);
    if let Some(processor) = processor {
        move_threads_to(processor);
    }
    let before = exchange(node.mqtt_addr(), |count| count >= samples);
    let memory = node.resident_bytes();
    let (exchanged, mut rounds) = (AtomicUsize::new(0), 0.0);
    let during = std::thread::scope(|scope| {
        let abuser = scope.spawn(|| {
            let _ = setpriority_process(Some(gettid()), LOWEST);
            while rounds == 0.0 || exchanged.load(Ordering::Relaxed) < samples && rounds < ROUNDS_MAX {
                abuse();
                rounds += 1.0;
            }
        });
        exchange(node.mqtt_addr(), |count| {
            exchanged.store(count, Ordering::Relaxed);
            abuser.is_finished()
        })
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
    rounds
}

/// Moves the threads of this test to a processor. Threads other than this one play services or read the log, and get the
/// priority of abusers. The main thread stays, because the next test's node inherits its processor.
fn move_threads_to(processor: usize) {
    let mut processors = CpuSet::new();
    processors.set(processor);
    sched_setaffinity(None, &processors).expect("CLIENT_CPU is a processor of this machine");
    let threads = std::fs::read_dir("/proc/self/task").expect("Linux").flatten();
    let threads = threads.filter_map(|entry| Pid::from_raw(entry.file_name().to_str()?.parse().ok()?));
    for thread in threads.filter(|thread| ![getpid(), gettid()].contains(thread)) {
        // It may have ended.
        let _ = sched_setaffinity(Some(thread), &processors);
        let _ = setpriority_process(Some(thread), LOWEST);
    }
}

/// The times from a publish to its delivery, sorted.
struct Delays(Vec<Duration>);

impl Delays {
    fn delay(&self, percentile: usize) -> Duration {
        self.0[(self.0.len() * percentile / 100).min(self.0.len() - 1)]
    }
}

/// Sends messages to itself until `is_over` for their number, and expects each of them.
fn exchange(address: SocketAddr, is_over: impl Fn(usize) -> bool) -> Delays {
    let mut client = Client::connect(address, connect("well-behaved"));
    client.subscribes(&[("well/behaved", options(Q1))], "0x01");
    let mut delays = Vec::new();
    while delays.is_empty() || !is_over(delays.len()) {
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
