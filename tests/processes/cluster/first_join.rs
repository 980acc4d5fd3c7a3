//! A node that has never met its cluster serves no client without the cluster's state.

use std::net::SocketAddr;

use rumormq::codec::Packet;
use support::client::{Client, Q1, connect, publish};
use support::directory::Directory;
use support::processes::{Launch, Process, await_converged, free_address};

use crate::operator::confirmed::asks;

/// Prepares a node that says soon why it waits.
fn new_node(name: &str, seeds: &[SocketAddr]) -> Launch {
    seeds.iter().fold(Launch::new(name).flag("--join-grace", "300ms"), |launch, seed| launch.join(*seed))
}

/// Checks that the node lets no client in after `join_grace`, and names this cause everywhere.
#[track_caller]
fn waits_for(node: &Process, cause: &str) {
    node.logs(&["WARN", "no client is let in"]);
    Client::start(node.mqtt_addr(), connect("early")).is_closed();
    let (status, body) = node.call("GET", "/readyz", "");
    assert!(status == 503 && body["reason"].as_str().is_some_and(|it| it.contains(cause)), "{body}");
    assert!(asks(node, "status").0.contains(cause));
}

#[track_caller]
fn has_access_rules(node: &Process) {
    let mut client = Client::connect(node.mqtt_addr(), connect(node.name()));
    client.sends(Packet::Publish(publish(1, Q1, "closed", "x")));
    client.gets("PUBACK 1 0x87");
}

#[test]
fn a_new_node_whose_seed_is_down_waits_for_the_access_rules() {
    let files = Directory::new("first-join-rules");
    let mut seed = Launch::new("seed").flag("--data-dir", &files.path("seed")).start();
    let rules = files.write("rules.toml", "[access]\nacl = 'topic readwrite open/#'\n");
    asks(&seed, &format!("apply {rules}"));
    seed.terminate();
    assert!(seed.wait().success());

    let launch = Launch::new("new").join(seed.cluster_addr()).flag("--data-dir", &files.path("new"));
    let mut new = launch.flag("--join-grace", "300ms").start_waiting();
    waits_for(&new, &format!("seed {}", seed.cluster_addr()));
    // Neither another new node nor a restart after meeting it stands in for the cluster.
    let mut second = new_node("second", &[new.cluster_addr()]).start_waiting();
    new.logs(&["link up"]);
    waits_for(&second, "new@127.0.0.1");
    new.terminate();
    new.wait();
    new.restart_waiting();
    waits_for(&new, "seed 127.0.0.1");

    seed.restart();
    for node in [&new, &second] {
        node.await_ready();
        has_access_rules(node);
    }

    // From now on it may start alone, as in a partition.
    seed.kill();
    second.kill();
    new.terminate();
    assert!(new.wait().success());
    new.restart();
    has_access_rules(&new);
}

#[test]
fn nodes_with_one_list_of_seeds_found_a_cluster_when_all_have_started() {
    let seeds = [(); 3].map(|()| free_address());
    let start = |at: usize| new_node(&format!("n{at}"), &seeds).cluster_addr(seeds[at]).start_waiting();
    let (first, second) = (start(0), start(1));
    second.logs(&["link up"]);
    for node in [&first, &second] {
        waits_for(node, &format!("seed {}", seeds[2]));
    }
    let third = start(2);
    let all = [&first, &second, &third];
    all.iter().for_each(|node| node.await_ready());
    await_converged(&all);
}

/// The nodes of `dashboards/compose.yml` join like this.
#[test]
fn nodes_that_name_only_each_other_found_a_cluster() {
    let addresses = [(); 3].map(|()| free_address());
    let nodes = [(0, 1), (1, 0), (2, 1)].map(|(at, seed)| {
        Launch::new(&format!("n{at}")).cluster_addr(addresses[at]).join(addresses[seed]).start_waiting()
    });
    nodes.iter().for_each(Process::await_ready);
    await_converged(&nodes.each_ref());
}
