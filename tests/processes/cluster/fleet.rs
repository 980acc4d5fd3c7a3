//! More sleeping devices than one batch has.

use std::time::Duration;

use support::processes::{Process, awaits};

use crate::cluster::identity::Disk;
use crate::cluster::leave::rumormq;

const DEVICES: f64 = 2400.0;

/// Does these steps of `rumormq bench fleet`, which fails unless each device gets its messages once and in order.
fn fleet(nodes: &[Process], steps: &str) {
    let at = Vec::from_iter(nodes.iter().map(|node| node.mqtt_addr().to_string())).join(",");
    let words = format!(
        "bench fleet --clients={DEVICES} --commands=1 --broadcasts=2 --patience=60s --steps={steps} --at={at}"
    );
    let (code, output) = rumormq(&Vec::from_iter(words.split(' ')));
    assert_eq!(code, Some(0), "{output}");
}

#[test]
#[ignore = "slow"]
fn the_sessions_of_a_replaced_machine_end_evenly_spread() {
    let (disk, patience) = (Disk::new("fleet"), Duration::from_secs(180));
    let mut nodes = disk.cluster(2);
    fleet(&nodes, "enroll,command,broadcast");
    awaits("all have a copy", patience, || nodes.iter().all(|it| it.metric("session_copies", &[]) == 2.0));
    nodes[1].kill();
    std::fs::remove_dir_all(disk.of("n2")).expect("it has a data directory");
    nodes[1].restart();
    let has_half = |node: &Process| (node.metric("sessions", &["disconnected"]) / DEVICES - 0.5).abs() < 0.1;
    awaits("each node has half", patience, || {
        // Pages of metrics without a pause would take the processors from the takeover.
        std::thread::sleep(Duration::from_millis(500));
        nodes.iter().all(has_half)
    });
    fleet(&nodes, "return");
}
