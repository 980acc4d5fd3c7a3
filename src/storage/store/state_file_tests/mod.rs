//! Tests a state file against a model, and under faults. `RUMORMQ_STORE_SEED` chooses another seed.

mod crashes;
mod damage;
mod fake_disk;
mod migration;
mod space;

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use self::fake_disk::FakeDisk;
use super::tests::Place;
use super::{FsyncMode, StateFile, StoreChanges, StoreError, StoreTable, check};

const ONE: StoreTable = StoreTable("one");
const TWO: StoreTable = StoreTable("two");

/// Random numbers from a seed (SplitMix64).
pub struct Random(u64);

impl Random {
    fn new() -> Random {
        let seed = std::env::var("RUMORMQ_STORE_SEED").map_or(1, |seed| seed.parse().unwrap());
        println!("RUMORMQ_STORE_SEED={seed}");
        Random(seed)
    }

    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ self.0 >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ mixed >> 31) % limit as u64) as usize
    }

    fn bytes(&mut self, len: usize) -> Vec<u8> {
        let mut bytes = [0; 7].map(|_| 1 + self.below(255) as u8).repeat(len / 7 + 1);
        bytes.truncate(len);
        bytes
    }

    /// Returns changes whose values have up to `size` bytes, and whose blocks up to eight times as many.
    fn changes(&mut self, size: usize) -> StoreChanges {
        let mut changes = StoreChanges::default();
        for _ in 0..=self.below(12) {
            let (table, key, len) = ([ONE, TWO][self.below(2)], [self.below(20) as u8], self.below(size));
            match self.below(10) {
                0 | 1 => changes.remove(table, &key),
                2 => changes.remove_block(key[0].into()),
                3 => changes.put_block(key[0].into(), self.bytes(100 + 8 * len).into()),
                _ => changes.put(table, &key, self.bytes(len)),
            }
        }
        changes
    }
}

/// The content of a state file.
#[derive(Clone, Default, PartialEq, Eq)]
struct Model {
    values: BTreeMap<(StoreTable, Vec<u8>), Vec<u8>>,
    blocks: BTreeMap<u64, Bytes>,
}

impl Model {
    fn of(state: &StateFile) -> Model {
        let mut values = Vec::new();
        for table in [ONE, TWO] {
            state.for_each(table, |key, value| values.push(((table, key.to_vec()), value.to_vec()))).unwrap();
        }
        assert!(values.is_sorted());
        let block = |(id, _)| (id, state.read_block(id).unwrap().unwrap());
        Model {
            values: values.into_iter().collect(),
            blocks: state.blocks().into_iter().map(block).collect(),
        }
    }

    /// Starts from a disk that has no damage, and returns the content.
    fn on(disk: &FakeDisk) -> Model {
        let state = disk.start().unwrap();
        assert_eq!(state.damage(), []);
        Model::of(&state)
    }

    fn apply(&mut self, changes: &StoreChanges) {
        for (table, key, value) in changes.iter() {
            self.values.remove(&(table, key.to_vec()));
            self.values.extend(value.map(|value| ((table, key.to_vec()), value.to_vec())));
        }
        for (id, bytes) in changes.block_changes() {
            self.blocks.remove(&id);
            self.blocks.extend(bytes.map(|bytes| (id, bytes.clone())));
        }
    }

    fn write(&mut self, state: &StateFile, changes: &StoreChanges) {
        state.write(changes).unwrap();
        self.apply(changes);
    }
}

fn changes(fill: impl FnOnce(&mut StoreChanges)) -> StoreChanges {
    let mut changes = StoreChanges::default();
    fill(&mut changes);
    changes
}

fn tidy(state: &StateFile) {
    assert!((0..100).any(|_| !state.tidy().unwrap()), "tidying ends");
}

#[test]
fn it_has_what_a_map_has_and_stays_small_without_tidying() {
    let (disk, mut random, mut model) = (FakeDisk::default(), Random::new(), Model::default());
    for start in 0..12 {
        let state = disk.start().unwrap();
        assert!(state.damage().is_empty() && Model::of(&state) == model);
        for _ in 0..60 {
            model.write(&state, &random.changes(40_000));
            if start > 8 && random.below(4) == 0 {
                state.tidy().unwrap();
            }
            assert!(disk.used() < 32 << 20, "{}", disk.used());
            assert!(disk.used().abs_diff(state.size() as usize) < 100);
        }
        assert!(Model::of(&state) == model);
    }
}

#[test]
fn a_real_directory_is_written_checked_and_deleted() {
    let (place, mut random, mut model) = (Place::new(), Random::new(), Model::default());
    let open = || StateFile::open(Arc::new(place.open()), FsyncMode::Yes).unwrap();
    assert!(matches!(check(&place.file("")), Err(StoreError::Io { .. })) && !place.file("").exists());
    let state = open();
    (0..20).for_each(|_| model.write(&state, &random.changes(1000)));
    assert!(matches!(check(&place.file("")), Err(StoreError::InUse { .. })));
    assert!(state.free_bytes().is_some());
    drop(state);
    std::fs::write(place.file("identity"), "nonsense").unwrap();
    let checked = check(&place.file("")).unwrap();
    assert_eq!((checked.entries, checked.blocks), (model.values.len() as u64, model.blocks.len() as u64));
    assert_eq!(checked.damage.iter().map(|it| &it.path).collect::<Vec<_>>(), [&place.file("identity")]);
    assert!(Model::of(&open()) == model);
    open().delete().unwrap();
    assert_eq!(place.open().files().names().unwrap().len(), 2, "the lock and the identity");
}

#[test]
fn a_block_is_read_while_it_moves() {
    let state = FakeDisk::default().start().unwrap();
    let block = Bytes::from(vec![7; 1000]);
    state.write(&changes(|it| it.put_block(0, block.clone()))).unwrap();
    std::thread::scope(|scope| {
        let writer = scope.spawn(|| {
            for _ in 0..200 {
                state.write(&changes(|it| it.put_block(1, vec![1; 100_000].into()))).unwrap();
                state.write(&changes(|it| it.remove_block(1))).unwrap();
                tidy(&state);
            }
        });
        while !writer.is_finished() {
            assert_eq!(state.read_block(0).unwrap().as_ref(), Some(&block));
        }
    });
}
