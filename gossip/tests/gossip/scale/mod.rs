//! Measures what a change, a join and a split cost in clusters of several sizes, in time and in bytes for each node.
//!
//! The nodes are real ([`rumormq_gossip::Node`], the code that brokers run), and have quiet links. The rest is a model: a
//! queue of events instead of sockets, links with a round trip time of 1 ms on which some messages are delayed like lost
//! TCP segments, their pings, and a membership that reports joins and deaths to every node after some time. The bytes on
//! links are those of the frames, without sealing (18 bytes for up to 64 KiB) and without TCP and IP headers.
//!
//! The bytes a second also have the `probes` of real failure detectors, as whole Ethernet frames. The membership's
//! traffic for a join or a split is not counted.
//!
//! - `cargo test -p rumormq-gossip scale::` runs few nodes for a short time, and checks their limits;
//! - `cargo test --release -p rumormq-gossip long_table -- --ignored --nocapture` runs all sizes, saves the
//!   figures, prints the table of `docs/reference/performance.md` and draws `gossip/scale.svg`. It takes a minute.
//!   `NODES=500` runs other sizes; the table has those of `SIZES`.

mod plot;
mod probes;
mod scenario;
mod sites;
mod traffic;
mod world;

use std::time::Duration;

use scenario::{Figures, Plan, run};

/// The numbers of nodes in the table.
const SIZES: [usize; 2] = [10, 100];

#[test]
fn ten_nodes_stay_within_their_bounds() {
    let figures = run(&Plan::short(10));
    figures.print();
    assert_bounds(&figures);
}

/// A small cluster that is a grid all the same.
#[test]
fn a_small_grid_stays_within_its_bounds() {
    let figures = run(&Plan { full_mesh_up_to: 10, ..Plan::short(24) });
    figures.print();
    assert!(figures.links_mean <= 16.0, "{} links", figures.links_mean);
    assert_bounds(&figures);
}

/// `cargo test --release -p rumormq-gossip long_a_hundred_nodes -- --ignored`
#[test]
#[ignore = "long: a minute without optimisation"]
fn long_a_hundred_nodes_stay_within_their_bounds() {
    let figures = run(&Plan::short(100));
    figures.print();
    assert!(figures.links_most <= 50, "{} links", figures.links_most);
    assert_bounds(&figures);
}

/// Checks only bytes and counts, because these do not depend on the machine.
fn assert_bounds(figures: &Figures) {
    let nodes = figures.nodes as f64;
    // A change has about 60 bytes, and every node gets it about once. The same is true of its acknowledgement.
    assert!(figures.one_change.copies <= 1.3, "{} copies of a change a node", figures.one_change.copies);
    assert!(figures.one_change.bytes <= 500.0, "{} bytes a node for one change", figures.one_change.bytes);
    assert!(figures.one_change.acks <= 2.2, "{} acknowledgements a node", figures.one_change.acks);
    assert!(figures.busy.bytes_a_change <= 500.0, "{} bytes a node and change", figures.busy.bytes_a_change);
    // An idle node sends a probe and an answer about once a second, in a cluster of any size.
    assert!(figures.idle_bytes_a_second <= 400.0, "{} bytes a second", figures.idle_bytes_a_second);
    // The joining node gets data about each lane from two or three others, with the lane itself.
    assert!(figures.join.bytes_joiner <= 100_000.0 + 5_000.0 * nodes, "{} bytes", figures.join.bytes_joiner);
    assert!(
        figures.heal.bytes_a_change <= 1_000.0,
        "{} bytes a node and change",
        figures.heal.bytes_a_change
    );
    assert_eq!(figures.settle_timeouts, 0, "a change was not acknowledged by everybody in time");
    assert_eq!(figures.divergence_detected, 0);
}

/// Runs the requested sizes, saves their figures, and makes the table and the picture of all saved figures.
#[test]
#[ignore = "long: takes a minute"]
fn long_table() {
    let variable = |name: &str| std::env::var(name).ok();
    let sizes = variable("NODES").map_or(SIZES.to_vec(), |sizes| {
        sizes.split(',').map(|size| size.parse().expect("NODES=10,100")).collect()
    });
    let split = variable("SPLIT_SECS").and_then(|secs| secs.parse().ok()).unwrap_or(600);
    for nodes in sizes {
        let figures = run(&Plan::long(nodes, Duration::from_secs(split)));
        figures.print();
        let text = serde_json::to_string_pretty(&figures).expect("figures can be written");
        std::fs::write(kept(nodes), text + "\n").expect("there is room for figures");
    }
    let all = SIZES.map(|nodes| -> Figures {
        let text = std::fs::read_to_string(kept(nodes)).expect("figures of this size have been kept");
        serde_json::from_str(&text).expect("these are figures")
    });
    println!("\n{}", scenario::markdown(&all));
    let picture = concat!(env!("CARGO_MANIFEST_DIR"), "/scale.svg");
    std::fs::write(picture, plot::svg(&all)).expect("the picture can be written");
}

fn kept(nodes: usize) -> String {
    format!("{}/tests/gossip/scale/figures/{nodes}.json", env!("CARGO_MANIFEST_DIR"))
}
