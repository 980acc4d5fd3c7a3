//! The process or the machine ends at any step, or the disk fails at any step.

use super::{FakeDisk, Model, Random, tidy};
use crate::machine::files::Files;

#[test]
fn every_crash_leaves_whole_batches_and_no_damage() {
    for (size, rounds) in [(300, 10), (200_000, 8)] {
        let (disk, mut random, mut model) = (FakeDisk::default(), Random::new(), Model::default());
        let state = disk.start().unwrap();
        (0..12).for_each(|_| model.write(&state, &random.changes(size)));
        disk.record();
        // Each model with the number of steps after which it was promised.
        let mut history = vec![(0, model.clone())];
        for _ in 0..rounds {
            model.write(&state, &random.changes(size));
            history.push((disk.step_count(), model.clone()));
            tidy(&state);
        }
        for count in 0..=disk.step_count() {
            let promised = history.iter().rposition(|(steps, _)| *steps <= count).unwrap();
            let left = disk.after(count, (size < 1000 || count % 3 > 0).then_some(&mut random));
            let mut found = Model::on(&left);
            assert!(history[promised..].iter().take(2).any(|(_, model)| *model == found), "{count} steps");
            if size < 1000 {
                found.write(&left.start().unwrap(), &random.changes(size));
                assert!(Model::on(&left) == found, "{count} steps");
            }
        }
    }
}

#[test]
fn a_write_that_fails_at_any_step_can_be_repeated_with_more_changes() {
    let (disk, mut random, mut model) = (FakeDisk::default(), Random::new(), Model::default());
    let (state, mut failures) = (disk.start().unwrap(), 0);
    for round in 0..120 {
        let (mut changes, mut attempted) = (random.changes(50_000), model.clone());
        attempted.apply(&changes);
        disk.0.lock().steps_left = Some(round % 20);
        let written = state.write(&changes).and_then(|()| state.tidy());
        disk.0.lock().steps_left = None;
        if written.is_err() {
            failures += 1;
            let found = Model::on(&disk.copy());
            assert!(found == model || found == attempted, "round {round}");
        }
        changes.append(random.changes(100));
        model.write(&state, &changes);
    }
    assert!(failures > 10 && Model::on(&disk) == model);
}

#[test]
fn an_interrupted_deletion_leaves_all_or_nothing() {
    let (disk, mut random, mut model) = (FakeDisk::default(), Random::new(), Model::default());
    let state = disk.start().unwrap();
    (0..10).for_each(|_| model.write(&state, &random.changes(300)));
    disk.record();
    state.delete().unwrap();
    assert!(disk.names().unwrap().is_empty());
    for count in 0..=disk.step_count() {
        let found = Model::on(&disk.after(count, Some(&mut random)));
        assert!(found == model || found == Model::default(), "{count} steps");
    }
}
