//! The bytes that are written, the space that comes back, and a volume that is full.

use super::fake_disk::Step;
use super::{FakeDisk, Model, ONE, Random, changes, tidy};
use crate::store::{StateFile, StoreChanges};

const BLOCK: usize = 256 << 10;

/// Writes batches until one fails, and returns that one. Then another program takes the last bytes.
fn fill(
    disk: &FakeDisk,
    state: &StateFile,
    model: &mut Model,
    add: impl Fn(&mut StoreChanges, u64),
) -> StoreChanges {
    let mut batches = (0..).map(|number| changes(|it| add(it, number)));
    let refused = batches.find(|batch| state.write(batch).map(|()| model.apply(batch)).is_err()).unwrap();
    assert!(state.write(&refused).unwrap_err().to_string().contains("make room on the disk"));
    let free = state.free_bytes().unwrap() as usize;
    disk.edit("other", |bytes| *bytes = vec![0; free]);
    refused
}

#[test]
fn a_small_batch_costs_one_sync_and_about_one_page() {
    let disk = FakeDisk::default();
    let state = disk.start().unwrap();
    disk.record();
    state.write(&changes(|it| it.remove(ONE, b"unknown"))).unwrap();
    state.write(&changes(|it| it.remove_block(1))).unwrap();
    assert_eq!(disk.step_count(), 0);
    (0..1000).for_each(|_| state.write(&changes(|it| it.put(ONE, b"key", vec![1; 4]))).unwrap());
    let (mut syncs, mut bytes) = (0, 0);
    for step in disk.0.lock().steps.take().unwrap() {
        match step {
            Step::Sync(_) => syncs += 1,
            Step::Write(_, _, written) => bytes += written.len(),
            other => panic!("{other:?}"),
        }
    }
    assert!(syncs == 1000 && bytes < 150_000, "{syncs} syncs, {bytes} bytes");
}

#[test]
fn an_old_block_or_key_holds_no_segment() {
    let (disk, mut model) = (FakeDisk::default(), Model::default());
    let state = disk.start().unwrap();
    for id in 0..60 {
        model.write(&state, &changes(|it| it.put_block(id, vec![1; BLOCK].into())));
        model.write(&state, &changes(|it| it.put(ONE, &[id as u8], vec![2; 100_000])));
    }
    let delivered = || (0..60).filter(|id| id % 25 != 0);
    model.write(&state, &changes(|it| delivered().for_each(|id| it.remove_block(id))));
    model.write(&state, &changes(|it| delivered().for_each(|id| it.remove(ONE, &[id as u8]))));
    assert!(state.wants_tidy());
    tidy(&state);
    assert!(disk.used() < 4 << 20 && Model::on(&disk.copy()) == model, "{}", disk.used());
    state.write(&changes(|it| (0..60).for_each(|id| it.remove_block(id)))).unwrap();
    assert!(disk.named(".blocks").is_empty());
}

#[test]
fn removed_blocks_make_room_although_their_batch_does_not_fit() {
    for every in [1, 2] {
        let (disk, mut model, mut random) =
            (FakeDisk::with_capacity(16 << 20), Model::default(), Random::new());
        let mut pending =
            fill(&disk, &disk.start().unwrap(), &mut model, |it, id| it.put_block(id, vec![1; BLOCK].into()));
        let state = disk.start().unwrap();
        disk.dir().replace("identity", &[1; 5000]).unwrap();
        (100..124).for_each(|id| pending.put_block(id, vec![2; BLOCK].into()));
        (0..16).for_each(|id| pending.remove_block(id * every));
        disk.record();
        assert!(state.write(&pending).is_err());
        for count in (0..disk.step_count()).step_by(11) {
            let found = Model::on(&disk.after(count, Some(&mut random)));
            let is_removed = |id: u64| id.is_multiple_of(every) && id < 16 * every;
            assert!(model.blocks.keys().all(|id| is_removed(*id) || found.blocks.contains_key(id)));
        }
        (112..124).for_each(|id| pending.remove_block(id));
        model.write(&state, &pending);
        assert!(Model::on(&disk) == model && disk.named(".freed").is_empty());
    }
}

#[test]
fn keys_are_removed_from_a_full_volume_and_their_space_comes_back() {
    let (disk, mut model) = (FakeDisk::with_capacity(8 << 20), Model::default());
    let put = |it: &mut StoreChanges, key: u64| it.put(ONE, &key.to_be_bytes(), vec![1; 30_000]);
    let refused = fill(&disk, &disk.start().unwrap(), &mut model, put);
    let state = disk.start().unwrap();
    assert!(state.write(&refused).is_err(), "the reserve is not for new values");
    for key in 100..150u64 {
        model.write(&state, &changes(|it| it.remove(ONE, &key.to_be_bytes())));
    }
    (1000..1030).for_each(|key| model.write(&state, &changes(|it| put(it, key))));
    assert!(Model::on(&disk) == model);
}

#[test]
fn the_last_changes_of_a_node_may_take_the_reserve() {
    let (disk, mut model) = (FakeDisk::with_capacity(8 << 20), Model::default());
    let state = disk.start().unwrap();
    let refused = fill(&disk, &state, &mut model, |it, id| it.put_block(id, vec![1; BLOCK].into()));
    state.write_into_reserve(&refused).unwrap();
    model.apply(&refused);
    drop(state);
    assert!(Model::on(&disk) == model);
}
