//! Fills and empties backlogs on real nodes with default settings, and beside other brokers.
//!
//! ```text
//! cargo bench --bench backlogs -- [slow] [cut] [split] [away] [group] [crowd] [large] [rates]
//! ```
//!
//! Without a name, it runs the first four. `large` needs 20 GB in the temporary directory. It fails if a message is missing.

mod broker;
mod client;

use std::time::{Duration, Instant};

use broker::{Broker, cluster};
use client::Client;

/// The bytes of a large and of a small message.
const LARGE: usize = 1500;
const SMALL: usize = 200;
/// The longest time that one broker gets for filling, and for emptying. Its rate until then counts.
const TURN: Duration = Duration::from_secs(10);
/// A data directory of at most this size counts as empty. It has a reserve for a full volume.
const EMPTY_MIB: u64 = 128;

fn main() {
    let mut names: Vec<String> = std::env::args().skip(1).filter(|name| !name.starts_with('-')).collect();
    if names.is_empty() {
        names = ["slow", "cut", "split", "away"].map(String::from).into();
    }
    for name in names {
        println!("{name}");
        match &*name {
            "slow" => slow(12_000),
            "cut" => split(20_000, SMALL),
            "split" => split(400_000, LARGE),
            "away" => away(400_000),
            "group" => group(400_000),
            "crowd" => crowd(20, 50_000),
            "large" => away(4_000_000),
            "rates" => rates(2_000_000),
            _ => panic!("there is no such case"),
        }
    }
}

fn timed<T>(what: &str, work: impl FnOnce() -> T) -> T {
    let (began, result) = (Instant::now(), work());
    println!("  {what}: {:.2} s", began.elapsed().as_secs_f64());
    result
}

/// A connected consumer with a clean session takes 2 ms for each message.
fn slow(count: u64) {
    let nodes = cluster(3);
    let consumer = Client::connect(nodes[1].port, "consumer", false).subscribe();
    let consumer = std::thread::spawn(move || consumer.consume(count, Duration::from_millis(2)));
    timed("published", || Client::connect(nodes[0].port, "publisher", false).publish(count, SMALL));
    finish(&nodes, count, consumer.join().expect("the consumer ends"));
}

/// The node of a consumer with a clean session stands still, and the publisher's node is killed meanwhile.
fn split(count: u64, size: usize) {
    let mut nodes = cluster(3);
    let consumer = Client::connect(nodes[2].port, "consumer", false).subscribe();
    nodes[2].signal("-STOP");
    std::thread::sleep(Duration::from_secs(4));
    timed("published", || Client::connect(nodes[0].port, "publisher", false).publish(count, size));
    crash(&mut nodes[0]);
    nodes[2].signal("-CONT");
    finish(&nodes, count, timed("delivered", || consumer.consume(count, Duration::ZERO)));
}

/// A consumer is away, its node is killed, and it connects to another one.
fn away(count: u64) {
    let mut nodes = cluster(3);
    drop(Client::connect(nodes[0].port, "consumer", true).subscribe());
    timed("published", || Client::connect(nodes[0].port, "publisher", false).publish(count, LARGE));
    crash(&mut nodes[0]);
    let emptiest = nodes[1..].iter().min_by_key(|node| node.disk_mib()).expect("a node");
    let consumer = timed("CONNACK on another node", || Client::connect(emptiest.port, "consumer", true));
    finish(&nodes, count, timed("delivered", || consumer.consume(count, Duration::ZERO)));
}

/// The only member of a shared subscription is away, and comes back on the third node.
fn group(count: u64) {
    let mut nodes = cluster(3);
    drop(Client::connect(nodes[0].port, "consumer", true).join());
    timed("published", || Client::connect(nodes[1].port, "publisher", false).publish(count, LARGE));
    crash(&mut nodes[1]);
    let consumer = timed("CONNACK on another node", || Client::connect(nodes[2].port, "consumer", true));
    finish(&nodes, count, timed("delivered", || consumer.consume(count, Duration::ZERO)));
}

/// Several consumers have been away, and fetch the same messages from one node at the same time.
fn crowd(consumers: usize, count: u64) {
    let nodes = cluster(1);
    let (node, port) = (&nodes[0], nodes[0].port);
    let connect = move |number| Client::connect(port, &format!("consumer{number}"), true);
    (0..consumers).for_each(|number| drop(connect(number).subscribe()));
    println!("  memory before: {} MiB", node.memory_mib());
    timed("published", || Client::connect(port, "publisher", false).publish(count, SMALL));
    let fewest = timed("delivered", || {
        let fetch = |number| std::thread::spawn(move || connect(number).consume(count, Duration::ZERO));
        let threads: Vec<_> = (0..consumers).map(fetch).collect();
        threads.into_iter().map(|thread| thread.join().expect("the consumer ends")).min()
    });
    std::thread::sleep(Duration::from_secs(60));
    println!("  memory a minute later: {} MiB", node.memory_mib());
    finish(&nodes, count, fewest.expect("a consumer"));
}

fn crash(node: &mut Broker) {
    println!("  on disk: {} MiB", node.disk_mib());
    timed("from kill -9 to CONNACK", || {
        node.crash();
        Client::connect(node.port, "probe", false)
    });
}

fn finish(nodes: &[Broker], count: u64, arrived: u64) {
    let (began, is_empty) = (Instant::now(), || nodes.iter().all(|node| node.disk_mib() <= EMPTY_MIB));
    timed("waited for the disks to be free", || {
        while !is_empty() && began.elapsed() < Duration::from_secs(90) {
            std::thread::sleep(Duration::from_millis(100));
        }
    });
    println!("  on disk: {:?} MiB", nodes.iter().map(Broker::disk_mib).collect::<Vec<_>>());
    println!("  most memory: {:?} MiB", nodes.iter().map(Broker::peak_mib).collect::<Vec<_>>());
    nodes.iter().flat_map(Broker::warnings).take(20).for_each(|line| println!("  {line}"));
    println!("  {arrived} of {count} have arrived in order");
    assert_eq!(arrived, count);
}

/// Each broker gets the messages for a client that is away, and then delivers them. The brokers take turns.
fn rates(count: u64) {
    type Start = fn() -> Option<Broker>;
    let brokers: [(&str, Start); 3] =
        [("RumorMQ", || cluster(1).pop()), ("Mosquitto", broker::mosquitto), ("NATS", broker::nats)];
    let runs = std::env::var("RUNS").ok().and_then(|runs| runs.parse().ok()).unwrap_or(3);
    let mut rates = [const { [Vec::new(), Vec::new()] }; 3];
    for _ in 0..runs {
        for ((_, start), [filling, emptying]) in brokers.iter().zip(&mut rates) {
            let Some(broker) = start() else { continue };
            drop(Client::connect(broker.port, "consumer", true).subscribe());
            let began = Instant::now();
            let count = Client::connect(broker.port, "publisher", false).within(TURN).publish(count, SMALL);
            let filled = Instant::now();
            let arrived =
                Client::connect(broker.port, "consumer", true).within(TURN).consume(count, Duration::ZERO);
            filling.push((count as f64 / (filled - began).as_secs_f64()) as u64);
            emptying.push((arrived as f64 / filled.elapsed().as_secs_f64()) as u64);
        }
    }
    for ((name, _), mut rates) in brokers.into_iter().zip(rates) {
        rates.iter_mut().for_each(|rates| rates.sort_unstable());
        println!("  {name}: filled with {:?} and emptied with {:?} messages a second", rates[0], rates[1]);
    }
}
