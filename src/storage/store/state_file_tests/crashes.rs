//! The process or the machine ends at any step, or the disk fails at any step.

use rumormq_machine::files::DirectoryFiles;

use super::{FakeDisk, Model, ONE, Random, changes, tidy};

#[test]
#[ignore = "slow"]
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
#[ignore = "slow"]
fn a_kill_loses_no_unsynced_batch_and_a_power_cut_only_the_last_ones() {
    let (disk, mut random, mut model) = (FakeDisk::default(), Random::new(), Model::default());
    let state = disk.start().unwrap();
    disk.record();
    // Each model with the number of steps after which it was written. And the steps after each sync, with its model.
    let (mut history, mut syncs) = (vec![(0, model.clone())], vec![(0, 0)]);
    for round in 1..=40 {
        let len = random.below(1500);
        let mut batch = changes(|it| it.put(ONE, &[round % 7], random.bytes(len)));
        match round % 10 {
            2 | 5 => batch.put_block(round.into(), random.bytes(2000).into()),
            7 => batch.remove_block((round - 5).into()),
            _ => {}
        }
        state.write_unsynced(&batch).unwrap();
        model.apply(&batch);
        history.push((disk.step_count(), model.clone()));
        if round % 8 == 0 {
            state.sync().unwrap();
            syncs.push((disk.step_count(), round.into()));
        }
    }
    let mut losses = 0;
    for count in 0..=disk.step_count() {
        let written = history.iter().rposition(|(steps, _)| *steps <= count).unwrap();
        let synced = syncs.iter().rfind(|(steps, _)| *steps <= count).unwrap().1;
        let place = |found: Model| history.iter().position(|(_, model)| *model == found);
        assert!(place(Model::on(&disk.after(count, None))) >= Some(written), "{count} steps");
        for _ in 0..8 {
            let found = place(Model::on(&disk.after(count, Some(&mut random))));
            assert!(found >= Some(synced), "{count} steps");
            losses += usize::from(found < Some(written));
        }
    }
    assert!(losses > 50, "{losses}");
}

#[test]
fn batches_whose_sync_has_failed_are_written_again() {
    let (disk, mut model) = (FakeDisk::default(), Model::default());
    let (state, first) = (disk.start().unwrap(), changes(|it| it.put(ONE, b"a", vec![1; 100])));
    state.write_unsynced(&first).unwrap();
    model.apply(&first);
    disk.0.lock().steps_left = Some(0);
    assert!(state.sync().is_err());
    disk.0.lock().steps_left = None;
    // The kernel drops the pages that it could not write.
    disk.edit(&disk.named(".log")[0], |bytes| bytes.fill(0));
    model.write(&state, &changes(|it| it.put(ONE, b"b", vec![2; 100])));
    assert!(Model::on(&disk.copy()) == model);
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
