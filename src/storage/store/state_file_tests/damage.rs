//! Stored bytes change or vanish.

use rumormq_machine::files::DirectoryFiles;

use super::{FakeDisk, Model, ONE, Random, changes, tidy};
use crate::store::StoreError;
use crate::store::check::check_dir;

/// Returns a disk with `count` batches of five new keys each, as a kill leaves it.
fn filled(count: u16, size: usize, random: &mut Random) -> (FakeDisk, Model) {
    let (disk, mut model) = (FakeDisk::default(), Model::default());
    let state = disk.start().unwrap();
    for keys in (0..count).map(|batch| 5 * batch..5 * batch + 5) {
        model.write(
            &state,
            &changes(|it| keys.for_each(|key| it.put(ONE, &key.to_be_bytes(), random.bytes(size)))),
        );
    }
    (disk, model)
}

/// Asserts that the damage is named once, and that no value is wrong. Returns the number of lost keys.
fn lost(disk: &FakeDisk, model: &Model) -> usize {
    disk.record();
    let checked = check_dir(disk.dir()).unwrap();
    assert_eq!(disk.step_count(), 0, "a check changes nothing");
    let state = disk.start().unwrap();
    assert!(!checked.damage.is_empty());
    assert_eq!(state.damage(), checked.damage);
    let found = Model::of(&state);
    assert!(found.values.iter().all(|(key, value)| model.values[key] == *value));
    assert!(Model::on(disk) == found);
    model.values.len() - found.values.len()
}

/// Returns the length of a file without the zeros at its end.
fn written_len(disk: &FakeDisk, name: &str) -> usize {
    disk.read(name).unwrap().iter().rposition(|byte| *byte != 0).unwrap() + 1
}

#[test]
#[ignore = "slow"]
fn a_flipped_bit_costs_at_most_one_entry() {
    let mut random = Random::new();
    let (sound, model) = filled(2, 3, &mut random);
    let name = &sound.named(".log")[0];
    for at in (random.below(3)..written_len(&sound, name)).step_by(3) {
        let disk = sound.copy();
        disk.edit(name, |bytes| bytes[at] ^= 1 << random.below(8));
        assert!(lost(&disk, &model) <= 1, "byte {at}");
        assert_eq!(disk.named(".log.damaged").len(), 1);
    }
}

#[test]
fn a_zeroed_page_costs_its_entries_even_at_the_end() {
    let (sound, model) = filled(20, 100, &mut Random::new());
    let name = &sound.named(".log")[0];
    for at in (0..written_len(&sound, name)).step_by(4096) {
        let disk = sound.copy();
        disk.edit(name, |bytes| bytes[at..at + 4096].fill(0));
        assert!((1..=34).contains(&lost(&disk, &model)), "byte {at}");
    }
}

#[test]
fn damage_is_told_from_a_torn_batch_when_a_power_cut_has_lost_the_extent() {
    let mut random = Random::new();
    let (sound, model) = filled(3, 300, &mut random);
    let (name, empty) = (&sound.named(".log")[0], filled(0, 0, &mut random).0);
    for at in [100, written_len(&sound, name) - 100] {
        let disk = sound.copy();
        disk.edit("state.extent", |bytes| *bytes = empty.read("state.extent").unwrap());
        disk.edit(name, |bytes| bytes[at] ^= 1);
        assert_eq!(lost(&disk, &model), 1);
    }
}

#[test]
fn a_missing_or_cut_file_costs_only_its_entries() {
    let (sound, model) = filled(25, 20_000, &mut Random::new());
    assert_eq!(sound.named(".log").len(), 3);
    for name in sound.named(".log") {
        let (missing, cut) = (sound.copy(), sound.copy());
        missing.remove(&name).unwrap();
        assert!((25..=50).contains(&lost(&missing, &model)));
        cut.edit(&name, |bytes| bytes.truncate(5 * 20_027 + 26));
        assert!((20..=45).contains(&lost(&cut, &model)));
    }
    for name in ["state", "state.extent"] {
        let disk = sound.copy();
        disk.edit(name, |bytes| bytes.fill(0));
        assert_eq!(lost(&disk, &model), 0);
    }
}

#[test]
fn segments_do_not_count_after_the_file_state_was_moved_away() {
    let (disk, model) = filled(2, 10, &mut Random::new());
    disk.rename("state", "elsewhere").unwrap();
    assert_eq!(lost(&disk, &model), model.values.len());
    assert_eq!(disk.named(".log.orphaned").len(), 1);
}

#[test]
fn a_damaged_block_is_named_until_it_is_put_again() {
    let disk = FakeDisk::default();
    let state = disk.start().unwrap();
    state.write(&changes(|it| (0..10).for_each(|id| it.put_block(id, vec![1; 50_000].into())))).unwrap();
    disk.edit("state-00000001.blocks", |bytes| bytes[50_007] ^= 1);
    let says = state.read_block(1).unwrap_err().to_string();
    assert!(says.contains("state-00000001.blocks is damaged (at byte 50000: block"), "{says}");
    assert_eq!(check_dir(disk.dir()).unwrap().damage.len(), 1);
    state.write(&changes(|it| (2..10).for_each(|id| it.remove_block(id)))).unwrap();
    tidy(&state);
    assert!(matches!(state.read_block(1), Err(StoreError::Damaged { .. })), "moving does not hide it");
    state.write(&changes(|it| it.put_block(1, vec![1; 50_000].into()))).unwrap();
    assert_eq!(Model::of(&state).blocks.len(), 2);

    disk.edit("state-00000002.blocks", |bytes| bytes.truncate(60_000));
    assert_eq!(disk.start().unwrap().damage()[0].what, "the file is cut off; blocks lost: 1");
    assert_eq!(Model::on(&disk).blocks.len(), 1);
}
