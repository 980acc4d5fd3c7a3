//! Short forms of the seeds in which the search has found a fault.

use rumormq::config::{Config, TransportChoice};
use rumormq::emulation::NetworkProfile;

use crate::isolation::{isolated, run_if_isolated};
use crate::journal::Journal;
use crate::laws::{leave_session, notices, publish, stop};
use crate::networks::{MINUTE, named};
use crate::nodes::Nodes;
use crate::script::{SOON, Script};
use crate::search::run_seeds;

/// Returns whether the losses so far are reported as certain, without repeats.
fn certainties() -> Vec<bool> {
    let mut all = Vec::from_iter(Journal::so_far().losses().map(|it| it.is_certain));
    all.dedup();
    all
}

fn lose_second_node(script: &mut Script) {
    script.nodes.world.run(1_000);
    script.nodes.world.power_off(2);
    script.nodes.world.run(SOON);
    assert!(script.nodes.forget(2));
    script.nodes.world.run(SOON);
}

/// No packet tells the peers that the QUIC links of the last start have ended.
#[test]
#[ignore = "slow"]
fn a_node_that_reboots_at_once_on_a_lossy_network_keeps_its_name() {
    if !run_if_isolated(|seed| {
        let network = NetworkProfile { loss_percent: 30.0, ..named("lan") };
        let uses_quic = |config: &mut Config| config.cluster_transport = TransportChoice::Quic;
        let script = &mut Script::configured_on(seed, 2, network, MINUTE, uses_quic);
        script.nodes.world.run(MINUTE);
        script.nodes.world.power_off(2);
        script.start(2);
        script.await_converged(MINUTE);
    }) {
        run_seeds(1..=20);
    }
}

/// The node takes a later incarnation at its first link. Another peer may have seen the first one by then.
#[test]
#[ignore = "slow"]
fn a_node_without_a_disk_that_starts_in_the_past_has_lost_nothing() {
    if !run_if_isolated(|seed| {
        let nodes = Nodes::new(seed, false);
        nodes.world.network().emulate(named("radio"));
        let script = &mut Script::with_nodes(nodes, 3, MINUTE);
        leave_session(script, 2, "c", "t");
        script.nodes.world.run(SOON);
        stop(script, 2);
        script.nodes.world.set_clock(2, -300_000);
        script.start(2);
        script.nodes.world.run(MINUTE / 2);
        assert_eq!(notices(script), [""; 0]);
    }) {
        run_seeds(1..=20);
    }
}

#[test]
#[ignore = "slow"]
fn messages_of_a_session_from_a_replica_are_only_possibly_lost() {
    isolated(|seed| {
        Journal::begin();
        let script = &mut Script::new(seed, 2, |config| {
            (config.backlog_memory, config.backlog_disk) = (24 << 10, 3 << 10);
        });
        leave_session(script, 2, "c", "t");
        publish(script, 2, "t", 0..5);
        lose_second_node(script);
        publish(script, 1, "t", 5..1000);
        script.nodes.world.run(SOON);
        assert_eq!(certainties(), [false]);
    });
}

#[test]
#[ignore = "slow"]
fn jobs_from_a_replica_are_only_possibly_lost() {
    isolated(|seed| {
        Journal::begin();
        let script = &mut Script::new(seed, 2, |config| {
            config.queue.push(toml::from_str("name = 'q'\nfilter = 't'\nmax_age = '1m'").expect("a queue"));
        });
        publish(script, 2, "t", 0..5);
        lose_second_node(script);
        publish(script, 1, "t", 5..10);
        script.nodes.world.run(2 * MINUTE);
        assert_eq!(certainties(), [false, true]);
    });
}
