//! The state of the cluster that operators see: no false alarm while all is well, and no trace of a fault that has ended.

use rumormq::admin::view::ClusterState::{self, CatchingUp, Converged, Partitioned};
use rumormq::admin::view::ConvergenceCause;
use rumormq::cluster::observe::{Convergence, OverdueLag};
use rumormq::emulation::NetworkProfile;

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{HostId, Line, Millis};
use crate::scenarios::networks::{MINUTE, named};

fn known(script: &mut Script, node: HostId) -> Convergence {
    let cluster = script.nodes.cluster(node);
    script.nodes.ask(node, |_| cluster.sets.convergence()).expect("the node answers")
}

/// Waits until each of these nodes knows the cluster in this state.
#[track_caller]
fn await_state(script: &mut Script, nodes: &[HostId], state: ClusterState, limit: Millis) {
    script
        .awaits(state.label(), limit, |script| nodes.iter().all(|node| known(script, *node).state == state));
}

/// Has one node after the other make a new route, one every 3 s. Checks that all nodes stay converged.
fn check_stays_converged(script: &mut Script, time: Millis) {
    let nodes = script.nodes.members();
    let clients = Vec::from_iter(nodes.iter().map(|node| script.client(*node, format!("c{node}").leak())));
    await_state(script, &nodes, Converged, MINUTE);
    for (number, client) in clients.iter().cycle().take((time / 3_000) as usize).enumerate() {
        client.add_filter(format!("changing/{number}").leak());
        for _ in 0..6 {
            script.nodes.world.run(500);
            for node in &nodes {
                let known = known(script, *node);
                assert!(known.state == Converged, "n{node} at {} ms: {known:?}", script.nodes.world.now());
            }
        }
    }
}

fn check_network(network: NetworkProfile) {
    isolated(|seed| {
        let script = &mut Script::on_network(seed, network.nodes.into(), network, 2 * MINUTE);
        script.nodes.world.run(MINUTE / 2);
        check_stays_converged(script, 2 * MINUTE);
    });
}

/// Cuts the nodes in `near` off, heals the partition, and restarts each node. No lag may stay behind.
fn check_recovers(script: &mut Script, near: &[HostId]) {
    let all = script.nodes.members();
    let far = &Vec::from_iter(all.iter().copied().filter(|it| !near.contains(it)));
    check_stays_converged(script, 15_000);
    script.separate(near, far, true);
    await_state(script, &all, Partitioned, 3 * SOON);
    script.separate(near, far, false);
    await_state(script, &all, Converged, 6 * SOON);
    for node in &all {
        script.nodes.world.kill(*node);
        script.start(*node);
        await_state(script, &all, Converged, 6 * SOON);
    }
    script.nodes.world.run(3 * SOON);
    check_stays_converged(script, 15_000);
}

#[test]
fn a_heal_over_a_thin_link_is_timed_and_names_the_lag() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let client = script.client(1, "c");
        script.separate(&[1], &[2], true);
        await_state(script, &[1, 2], Partitioned, SOON);
        // The old link has to end, or it would carry the routes.
        script.nodes.world.run(MINUTE);
        let mut random = support::random::Random::of(seed, 0);
        for _ in 0..200 {
            let filter = String::from_iter((0..500).map(|_| char::from(b'0' + random.below(75) as u8)));
            client.add_filter(filter.leak());
        }
        script.nodes.world.run(1_000);
        script.nodes.world.network().lines.insert((1, 2), Line { rate: 8, ..Line::LAN });
        script.separate(&[1], &[2], false);
        await_state(script, &[1, 2], CatchingUp, 3 * SOON);
        let healed = script.nodes.world.now();
        for node in [1, 2] {
            let lags = known(script, node).lags;
            let names = |it: &OverdueLag| (it.lane.node.name.to_string(), it.lane.set.0, it.missing);
            assert!(lags.iter().any(|it| names(it) == ("n2@127.0.1.2".to_owned(), 0, 200)), "{lags:?}");
        }
        // They take 13 s if they cross the link once.
        script.awaits("the routes arrive", 20_000, |it| it.view(2).members[0].routes == 200);
        let took = script.nodes.world.now() - healed;
        await_state(script, &[1, 2], Converged, SOON);
        let last = known(script, 2).recent[0];
        assert_eq!(last.cause, ConvergenceCause::Heal);
        assert!(
            took > 5_000 && took.abs_diff(last.took.as_millis() as Millis) < took / 5,
            "{last:?}, {took}"
        );
    });
}

#[test]
#[ignore = "slow"]
fn changes_in_transit_raise_no_alarm_on_radio() {
    check_network(named("radio"));
}

#[test]
#[ignore = "slow"]
fn changes_in_transit_raise_no_alarm_on_narrow() {
    check_network(named("narrow"));
}

#[test]
#[ignore = "slow"]
fn changes_in_transit_raise_no_alarm_on_satellite() {
    check_network(named("satellite"));
}

#[test]
#[ignore = "slow"]
fn changes_in_transit_raise_no_alarm_at_20_percent_loss() {
    check_network(NetworkProfile { nodes: 5, loss_percent: 20.0, ..named("lan") });
}

#[test]
#[ignore = "slow"]
fn no_lag_stays_after_faults_on_a_chain() {
    isolated(|seed| check_recovers(&mut Script::wired(seed, 5, |low, high| low + 1 == high), &[1, 2]));
}

#[test]
#[ignore = "slow"]
fn no_lag_stays_after_faults_between_sites() {
    isolated(|seed| {
        let layout = Layout { sites: 3, ..Layout::TWO };
        check_recovers(&mut Script::with_layout(seed, 6, Some(layout), |_| {}), &[2, 5]);
    });
}
