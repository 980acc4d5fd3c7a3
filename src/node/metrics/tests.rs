//! The cost of reading the metrics of a large cluster.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, NodeName};
use rumormq_mqtt::topic::Topic;
use rumormq_network::setup::{AdvertisedAddresses, OwnAddressSettings};
use rumormq_storage::store::StoredIdentity;

use super::super::{OwnAddresses, cluster_config};
use super::render_prometheus_metrics;
use crate::broker::{Broker, Limits};
use crate::cluster::Cluster;
use crate::config::Config;

/// Run this in a release build, on one core: `cargo test --release --lib a_scrape -- --ignored --nocapture`.
#[test]
#[ignore = "long: measures"]
fn long_a_scrape_of_a_hundred_peers_and_a_million_routes_takes_less_than_50_ms() {
    const PEERS: usize = 100;
    const ROUTES: usize = 1_000_000;
    let config = Config::default();
    let node = NodeName::parse("n@127.0.0.1").expect("a name");
    let start = StoredIdentity {
        node,
        incarnation: Incarnation(1),
        members: Default::default(),
        founded_ms: None,
        is_last: false,
        has_left: false,
        has_cluster_state: None,
        last_run: Default::default(),
    };
    let address = "127.0.0.1:7883".parse().expect("an address");
    let broker = Arc::new(Broker::new(Limits::default()));
    let addressing = OwnAddressSettings {
        bound: address,
        announces: false,
        advertises_first: [false; 3],
        discovers: false,
        mqtt_service: None,
        ranks: Default::default(),
    };
    let own = OwnAddresses { advertise: AdvertisedAddresses::default(), socket: address, addressing };
    let cluster = cluster_config(&config, &start, own, broker.context.blocks.clone()).expect("valid");
    let cluster = Cluster::new(cluster, broker.cluster_host());
    broker.join(cluster.clone());
    for peer in 0..PEERS {
        let routes = (0..ROUTES / PEERS).map(|n| format!("building/{peer}/room/{n}/temperature"));
        cluster.sets.merge_peer(&format!("peer{peer}@10.0.0.{peer}"), routes);
    }
    assert_eq!(broker.router.filter_count(), ROUTES);

    let mut scrapes: Vec<Duration> = Vec::new();
    let mut stalls: Vec<Duration> = Vec::new();
    std::thread::scope(|scope| {
        let scraper = scope.spawn(|| {
            let scrape = |_| {
                let began = cpu_time();
                assert!(
                    render_prometheus_metrics(
                        &broker,
                        &cluster,
                        &Default::default(),
                        (&Default::default(), 0),
                        &Default::default()
                    )
                    .len()
                        > 100 * PEERS
                );
                cpu_time() - began
            };
            (0..50).map(scrape).collect::<Vec<_>>()
        });
        // Meanwhile, publishes and subscriptions read the same tables.
        let topic = Topic::new("building/7/room/7/temperature").expect("a topic");
        while !scraper.is_finished() {
            let began = Instant::now();
            assert_eq!(broker.router.matching_filters(topic).len(), 1);
            let _ = cluster.sets.live_and_down_incarnations([]);
            stalls.push(began.elapsed());
        }
        scrapes = scraper.join().expect("no panic");
    });
    scrapes.sort_unstable();
    stalls.sort_unstable();
    let (median, slowest) = (scrapes[scrapes.len() / 2], scrapes[scrapes.len() - 1]);
    println!("a scrape: median {median:?}, slowest {slowest:?} of CPU");
    let at = |share: f64| stalls[((stalls.len() - 1) as f64 * share) as usize];
    println!("traffic beside it: p50 {:?}, p99.9 {:?}, longest {:?}", at(0.5), at(0.999), at(1.0));
    assert!(median < Duration::from_millis(50), "{median:?}");
}

/// Returns the CPU time of this thread, because other threads may keep the machine busy.
fn cpu_time() -> Duration {
    let text = std::fs::read_to_string("/proc/thread-self/schedstat").expect("a Linux system");
    let nanos = text.split(' ').next().and_then(|text| text.parse().ok()).expect("nanoseconds");
    Duration::from_nanos(nanos)
}
