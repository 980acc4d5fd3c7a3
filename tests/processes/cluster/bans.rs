//! Clients that an operator bans on one node are kept out of the whole cluster.

use std::path::PathBuf;

use rumormq::admin::view::BansPage;
use rumormq::codec::packet::Connect;
use serde_json::json;
use support::client::{self, Client, V311};
use support::processes::{
    Launch, PATIENCE, Process, await_converged, awaits, start_cluster, start_cluster_with,
};

/// Bans on this node.
#[track_caller]
pub fn ban(node: &Process, body: &serde_json::Value) {
    let (status, answer) = node.call("POST", "/api/v1/bans", &body.to_string());
    assert_eq!(status, 200, "{answer}");
}

/// Returns what is banned, as this node knows it.
pub fn banned(node: &Process) -> Vec<String> {
    let page: BansPage = serde_json::from_str(&node.page("/api/v1/bans")).expect("a list");
    let names = page.bans.into_iter().map(|ban| ban.client.or(ban.user).or(ban.address));
    names.map(|name| name.expect("a ban has a target")).collect()
}

#[track_caller]
pub fn is_refused(node: &Process, id: &str) {
    let mut refused = Client::start(node.mqtt_addr(), client::connect(id));
    refused.gets("CONNACK 0x8a");
    refused.is_closed();
}

/// Connects with this client identifier.
#[track_caller]
pub fn connect(node: &Process, id: &str) -> Client {
    Client::connect(node.mqtt_addr(), client::connect(id))
}

#[test]
#[ignore = "slow"]
fn a_banned_client_is_disconnected_and_refused_on_every_node() {
    let nodes = start_cluster(3);
    let [one, two, three] = &nodes[..] else { panic!("three nodes") };
    let (mut thief, mut old_thief) = (connect(two, "thief"), {
        let mut client =
            Client::start(three.mqtt_addr(), Connect { version: V311, ..client::connect("old") });
        client.gets("CONNACK 0x00");
        client
    });
    let mut other = connect(two, "other");
    ban(one, &json!({"client": "thief", "reason": "stolen"}));
    thief.gets("DISCONNECT 0x98");
    thief.is_closed();
    ban(one, &json!({"client": "old", "seconds": 3600}));
    old_thief.is_closed();
    for node in &nodes {
        awaits("the ban is known", PATIENCE, || banned(node) == ["old", "thief"]);
        is_refused(node, "thief");
        assert_eq!(node.metric("auth_total", &["banned"]), 1.0);
        assert_eq!(node.metric("bans", &[]), 2.0);
    }
    assert_eq!(two.metric("disconnects_total", &["\"banned\""]), 1.0);
    other.waits();

    assert_eq!(three.delete("/api/v1/bans?client=thief"), 200);
    awaits("the ban is lifted", PATIENCE, || banned(two) == ["old"]);
    connect(two, "thief").waits();
}

#[test]
#[ignore = "slow"]
fn a_network_is_banned_until_the_ban_ends() {
    let nodes = start_cluster(2);
    let clients: Vec<Client> = nodes.iter().map(|node| connect(node, node.name())).collect();
    ban(&nodes[0], &json!({"address": "127.0.0.0/8", "seconds": 5}));
    for mut client in clients {
        client.gets("DISCONNECT 0x98");
    }
    is_refused(&nodes[1], "d");
    for node in &nodes {
        awaits("the ban ends on its own", PATIENCE, || node.metric("bans", &[]) == 0.0);
        connect(node, "d").waits();
    }
    await_converged(&nodes.iter().collect::<Vec<_>>());
}

#[test]
#[ignore = "slow"]
fn bans_survive_a_restart_of_all_nodes() {
    let data: PathBuf = std::env::temp_dir().join(format!("rumormq-bans-{}", std::process::id()));
    let mut nodes = start_cluster_with(2, |launch| {
        let path = data.join(launch.name());
        launch.flag("--data-dir", path.to_str().expect("text"))
    });
    ban(&nodes[0], &json!({"client": "kept"}));
    ban(&nodes[0], &json!({"client": "lifted"}));
    awaits("both are known", PATIENCE, || banned(&nodes[1]).len() == 2);
    // The second node misses that a ban is lifted.
    nodes[1].terminate();
    assert!(nodes[1].wait().success());
    assert_eq!(nodes[0].delete("/api/v1/bans?client=lifted"), 200);
    nodes[0].terminate();
    assert!(nodes[0].wait().success());
    nodes[1].restart();
    assert_eq!(banned(&nodes[1]), ["kept", "lifted"], "this is what it knows");
    nodes[0].restart();
    await_converged(&nodes.iter().collect::<Vec<_>>());
    for node in &nodes {
        awaits("the later decision counts", PATIENCE, || banned(node) == ["kept"]);
        is_refused(node, "kept");
        connect(node, "lifted").waits();
    }
    drop(nodes);
    std::fs::remove_dir_all(&data).expect("removed");
}

#[test]
fn more_bans_than_there_may_be_are_refused() {
    let node = Launch::new("n1").flag("--max-bans", "1").start();
    ban(&node, &json!({"client": "a"}));
    ban(&node, &json!({"client": "a", "reason": "another one"}));
    let (status, answer) = node.call("POST", "/api/v1/bans", &json!({"client": "b"}).to_string());
    assert_eq!(status, 409);
    assert!(answer["error"].as_str().is_some_and(|error| error.contains("there can be 1 bans")), "{answer}");
    assert_eq!(banned(&node), ["a"]);
}
