//! Files of other formats.

use redb::{Database, ReadableDatabase, ReadableTable, TableDefinition};
use rumormq_machine::files::DirectoryFiles;

use super::{FakeDisk, Model, ONE, Random, TWO};
use crate::store::check::check_dir;
use crate::store::disk::DataDirIo;
use crate::store::overlay::CopyOnWriteFile;
use crate::store::redb_file::write_format;
use crate::store::{FsyncMode, StoreChanges, StoreError};

const ABOUT: TableDefinition<'_, &str, u32> = TableDefinition::new("about");

/// Returns a disk with a file of format 1, as a stop or a kill leaves it.
fn old_disk(size: usize, is_killed: bool, random: &mut Random) -> (FakeDisk, Model) {
    let (overlay, mut model) = (CopyOnWriteFile::default(), Model::default());
    let database = Database::builder().create_with_backend(overlay.clone()).unwrap();
    let transaction = database.begin_write().unwrap();
    transaction.open_table(ABOUT).unwrap().insert("format", 1).unwrap();
    for table in [ONE, TWO] {
        let mut values = transaction.open_table(TableDefinition::<&[u8], &[u8]>::new(table.0)).unwrap();
        for key in 0..25 {
            let value = random.bytes(size);
            values.insert(&[key][..], &value[..]).unwrap();
            model.values.insert((table, vec![key]), value);
        }
    }
    transaction.commit().unwrap();
    let _running = is_killed.then_some(database);
    let disk = FakeDisk::default();
    disk.edit("state", |bytes| *bytes = overlay.content().unwrap());
    (disk, model)
}

#[test]
#[ignore = "slow"]
fn a_migration_survives_a_crash_at_every_step() {
    let mut random = Random::new();
    for (size, is_killed) in [(25_000, false), (100, true)] {
        let (disk, model) = old_disk(size, is_killed, &mut random);
        assert_eq!(check_dir(disk.dir()).unwrap().entries, 50);
        disk.record();
        assert!(Model::on(&disk) == model);
        for count in 0..=disk.step_count() {
            assert!(Model::on(&disk.after(count, None)) == model, "a kill after {count} steps");
            assert!(
                Model::on(&disk.after(count, Some(&mut random))) == model,
                "a power cut after {count} steps"
            );
        }
    }
}

#[test]
fn a_migration_without_room_leaves_the_old_file() {
    let (disk, model) = old_disk(25_000, false, &mut Random::new());
    let (old, used) = (disk.read("state").unwrap(), disk.used());
    disk.0.lock().capacity = Some(used + 500_000);
    assert!(disk.start().is_err_and(|error| error.to_string().contains("make room")));
    assert!(disk.read("state").unwrap() == old);
    disk.0.lock().capacity = None;
    assert!(Model::on(&disk) == model);
}

#[test]
fn a_damaged_old_file_is_named_and_left_alone() {
    let (disk, model) = old_disk(300, false, &mut Random::new());
    let sound = disk.read("state").unwrap();
    let used = (0..sound.len()).step_by(4096).filter(|at| sound[*at..at + 4096] != [0; 4096]);
    let zeroed = used.map(|at| [&sound[..at], &[0; 4096], &sound[at + 4096..]].concat());
    let mut refused = 0;
    for damaged in zeroed.chain([vec![], b"nonsense".repeat(1000), sound[..sound.len() / 2].to_vec()]) {
        let disk = FakeDisk::default();
        disk.edit("state", |bytes| bytes.clone_from(&damaged));
        match disk.start() {
            Ok(state) => assert!(Model::of(&state) == model),
            Err(error) => {
                assert!(matches!(error, StoreError::Damaged { .. }), "{error}");
                assert!(disk.read("state").unwrap() == damaged);
                assert_eq!(check_dir(disk.dir()).unwrap().damage.len(), 1);
                refused += 1;
            }
        }
    }
    assert!(refused > 5, "{refused}");
}

#[test]
fn the_format_is_2_until_topics_are_urgent_and_a_later_format_is_refused() {
    let disk = FakeDisk::default();
    disk.start().unwrap();
    assert!(disk.used() < 100_000, "{}", disk.used());
    let format = || {
        let file = CopyOnWriteFile::over(disk.open("state").unwrap()).unwrap();
        let database = Database::builder().create_with_backend(file).unwrap();
        database.begin_read().unwrap().open_table(ABOUT).unwrap().get("format").unwrap().unwrap().value()
    };
    assert_eq!(format(), 2);
    let (state, mut changes) = (disk.start().unwrap(), StoreChanges::default());
    changes.put_block(7, "kept".into());
    state.write(&changes).unwrap();
    state.allow_urgent_messages().unwrap();
    drop(state);
    assert_eq!(disk.start().unwrap().read_block(7).unwrap().unwrap(), "kept");
    assert_eq!(format(), 3);
    write_format(&DataDirIo { dir: disk.dir(), sync: FsyncMode::Yes }, "state", 4).unwrap();
    assert!(matches!(disk.start(), Err(StoreError::TooNew { found: 4, known: 3, .. })));
}
