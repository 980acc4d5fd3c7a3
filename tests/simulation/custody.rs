//! Sessions through what operators do, with default settings.

use crate::isolation::isolated;
use crate::operator::{Fault, Step};
use crate::scenario::Scenario;
use crate::search::judge;
use crate::world::{HostId, Millis};

/// Judges three nodes through these faults. Each has the time before it, its node, and how long it lasts.
fn survive(have_disks: bool, faults: &[(Millis, Fault, HostId, Millis)]) {
    isolated(|seed| {
        let steps = (0..).zip(faults).map(|(number, &(after, fault, node, lasts))| {
            (after, Some(Step { number, after, fault, choice: node - 1, lasts }))
        });
        judge(&Scenario { seed, nodes: 3, have_disks, steps: steps.collect() });
    });
}

#[test]
fn acknowledgements_are_fast_again_after_all_nodes_have_restarted_in_turn() {
    survive(true, &[(0, Fault::RollingRestart, 1, 0)]);
}

#[test]
fn acknowledgements_are_fast_again_after_a_keeper_has_paused() {
    survive(false, &[(0, Fault::Pause, 1, 5_000), (20_000, Fault::Pause, 2, 5_000)]);
}

#[test]
fn sessions_outlive_their_node_after_its_keeper_has_restarted() {
    survive(true, &[(0, Fault::Stop, 1, 2_000), (20_000, Fault::LoseDisk, 2, 70_000)]);
}
