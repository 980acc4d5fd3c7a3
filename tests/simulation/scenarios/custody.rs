//! Sessions through what operators do, with default settings.

use crate::harness::isolation::isolated;
use crate::harness::operator::{Fault, Step};
use crate::harness::scenario::Scenario;
use crate::harness::world::{HostId, Millis};
use crate::scenarios::search::judge;

/// Judges three nodes through these faults. Each has the time before it, its node, and how long it lasts.
fn survive(have_disks: bool, faults: &[(Millis, Fault, HostId, Millis)]) {
    isolated(|seed| {
        let steps = (0..).zip(faults).map(|(number, &(after, fault, node, lasts))| {
            (after, Some(Step { number, after, fault, choice: node - 1, lasts }))
        });
        judge(&Scenario { seed, nodes: 3, have_disks, steps: steps.collect(), ..Scenario::default() });
    });
}

#[test]
#[ignore = "slow"]
fn sessions_outlive_their_node_after_its_keeper_has_restarted() {
    survive(true, &[(0, Fault::Stop, 1, 2_000), (20_000, Fault::Forget, 2, 0)]);
}

#[test]
#[ignore = "slow"]
fn acknowledgements_are_fast_again_after_a_keeper_has_paused() {
    survive(false, &[(0, Fault::Pause, 1, 5_000), (10_000, Fault::Pause, 2, 5_000)]);
}

#[test]
#[ignore = "slow"]
fn sessions_outlive_their_node_and_a_restart_of_its_keeper() {
    survive(
        true,
        &[(0, Fault::LoseDisk, 1, 40_000), (20_000, Fault::Kill, 2, 0), (6_000, Fault::Kill, 3, 0)],
    );
}

#[test]
#[ignore = "slow"]
fn sessions_outlive_a_rolling_restart_without_data_directories() {
    survive(false, &[(0, Fault::RollingRestart, 1, 0)]);
}

#[test]
#[ignore = "slow"]
fn sessions_outlive_the_stop_of_two_nodes_of_three() {
    survive(false, &[(0, Fault::Stop, 1, 20_000), (300, Fault::Stop, 2, 20_000)]);
}

#[test]
#[ignore = "slow"]
fn an_older_data_directory_loses_nothing() {
    survive(true, &[(20_000, Fault::OldDisk, 1, 0), (6_000, Fault::Kill, 2, 0)]);
}

#[test]
#[ignore = "slow"]
fn clients_that_stay_connected_in_a_long_split_get_nothing_twice() {
    survive(true, &[(0, Fault::Cut, 1, 90_000)]);
}

#[test]
#[ignore = "slow"]
fn clients_that_leave_a_starved_node_get_nothing_twice() {
    survive(true, &[(0, Fault::Stutter, 1, 30_000)]);
}

#[test]
#[ignore = "slow"]
fn clients_that_have_left_a_suspended_node_get_nothing_twice_if_their_new_node_is_killed() {
    survive(true, &[(0, Fault::Pause, 1, 20_000), (23_500, Fault::Kill, 2, 10_000)]);
}
