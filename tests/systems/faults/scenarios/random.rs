//! All faults at random.

use std::time::Duration;

use super::{Arena, minutes};
use crate::faults::checker::Promises;
use crate::faults::nemesis::{Schedule, Settings};
use crate::faults::workload::Mix;

/// The time with load and without faults, before memory is measured.
const WARM_UP: Duration = Duration::from_secs(20);
/// The most by which a node's memory at the end may exceed the largest one after the warm-up, in MiB. Allocators keep
/// memory that was used once.
const GROWTH_MAX_MIB: f64 = 48.0;

#[test]
#[ignore = "timed"]
fn timed_random_faults() {
    harms(Duration::from_secs(12), Duration::from_secs(1), false);
}

/// The nodes keep their state on disk, and a machine may be lost with its disk.
#[test]
#[ignore = "timed"]
fn timed_random_faults_of_nodes_with_disks() {
    harms(Duration::from_secs(12), Duration::from_secs(1), true);
}

#[test]
#[ignore = "long: 20 minutes"]
fn long_random_faults() {
    harms(minutes(20.0), WARM_UP, false);
}

#[test]
#[ignore = "long: 20 minutes"]
fn long_random_faults_of_nodes_with_disks() {
    harms(minutes(20.0), WARM_UP, true);
}

fn harms(time: Duration, warm_up: Duration, data_dir: bool) {
    let settings = Settings { clocks: true, data_dir, ..Settings::of_size(5) };
    let Some(arena) = Arena::open("random", &settings) else { return };
    let cluster = &arena.cluster;
    let schedule = Schedule::random(arena.seed, &settings, time);
    println!("{schedule}");
    let workload = arena.workload(Mix::default());
    std::thread::sleep(warm_up);
    let before = cluster.resident_mib();
    arena.nemesis().carries_out(&schedule);
    arena.judge(workload, &Promises::default());
    let after = cluster.resident_mib();
    println!("MiB in use after warming up {before:.1?}, at the end {after:.1?}");
    let working_set = before.iter().copied().fold(0.0, f64::max);
    for after in after {
        assert!(after - working_set < GROWTH_MAX_MIB, "a node has grown to {after} MiB");
    }
    for gauge in ["forward_unacked", "forward_unacked_bytes"] {
        assert_eq!(cluster.metric(gauge, &[]), 0.0, "{gauge} at the end");
    }
}
