//! The operators' views of links and paths.

use serde_json::{Value, json};
use support::processes::{PATIENCE, Process, awaits};

use crate::cluster::leave::{http, rumormq};
use crate::cluster::p5_partitions::{hosts, hosts_with};

fn get(node: &Process, path: &str) -> Value {
    node.call("GET", path, "").1
}

fn says(node: &Process, command: &str) -> String {
    node.beside(|| rumormq(&[command, "--http", &http(node)])).1
}

#[test]
#[ignore = "slow"]
fn a_chain_is_shown_with_its_paths_and_its_lossy_link_and_is_no_fault() {
    let Some(nodes) = hosts::<4>() else { return };
    for (one, other) in [(0, 2), (0, 3), (1, 3)] {
        nodes[one].0.separate(&nodes[other].0);
    }
    let (first, names) = (&nodes[0].1, Vec::from_iter(nodes.iter().map(|(_, node)| node.name())));
    awaits("only neighbours have links", 6 * PATIENCE, || {
        let mesh = get(first, "/api/v1/mesh");
        mesh["links"].as_array().is_some_and(|links| links.len() == 6) && mesh["missing"] == json!([])
    });
    let last = &get(first, "/api/v1/mesh")["paths"][2];
    assert_eq!((&last["to"], &last["through"]), (&json!(names[3]), &json!(names[1..3])));
    let table = says(first, "nodes");
    assert!(table.contains(&format!("3 hops: {} > {}", names[1], names[2])), "{table}");
    assert_eq!(table.matches(" tcp ").count() + table.matches(" quic ").count(), 3, "{table}");
    assert_eq!(first.metric("path_hops", &[&format!("peer=\"{}\"", names[3])]), 3.0);
    awaits("all is well", PATIENCE, || get(first, "/api/v1/overview")["findings"] == json!([]));

    nodes[3].0.lose(0.2);
    awaits("the last link shows its loss", 6 * PATIENCE, || {
        let mesh = get(first, "/api/v1/mesh");
        let mut links = mesh["links"].as_array().into_iter().flatten();
        links.any(|it| it["to"] == names[3] && it["transport"] == "quic" && it["loss"].as_f64() > Some(0.02))
    });
}

/// Gossip still passes, as through a firewall that is open only for UDP.
#[test]
#[ignore = "needs root"]
fn a_live_member_without_a_path_is_a_critical_finding() {
    let Some(nodes) = hosts_with::<2>(|launch| launch.flag("--cluster-transport", "tcp")) else { return };
    let ((host, first), second) = (&nodes[0], nodes[1].1.name());
    let block = ["-I", "INPUT", "-i", "eth0", "-p", "tcp", "-j", "DROP"];
    assert!(host.command("iptables").args(block).status().expect("iptables").success());
    awaits("the finding is there", 6 * PATIENCE, || {
        let worst = &get(first, "/api/v1/overview")["findings"][0];
        worst["subject"] == "paths" && worst["critical"] == true
    });
    let status = says(first, "status");
    assert!(status.contains(&format!("without a path from {}: {second}", first.name())), "{status}");
    assert!(status.contains("troubleshooting.md#a-node-has-no-path-to-a-member"), "{status}");
    assert_eq!(first.metric("path_hops", &[]), 0.0);
    host.heal();
    awaits("all is well", 6 * PATIENCE, || get(first, "/api/v1/overview")["findings"] == json!([]));
}
