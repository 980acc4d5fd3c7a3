//! Brings a data directory into the current format, and deletes its state.
//!
//! `state.new` is on disk before the first segment, and becomes `state` after the last. So whatever step a crash
//! interrupts, the next start finds either all of the state or the reason to begin again.

use super::disk::{DataDirIo, FsyncMode};
use super::log::{LogBatch, LogEntryKind, SegmentLog};
use super::names::{
    DAMAGED_FILE_SUFFIX, DISK_RESERVE_FILE, LOG_EXTENT_FILE, ORPHANED_SEGMENT_SUFFIX,
    REPAIRED_STATE_FORMAT_FILE, STATE_FORMAT_FILE, UNFINISHED_STATE_MARKER_FILE, is_segment,
};
use super::redb_file::{RedbFile, STORE_FORMAT_VERSION, write_format};
use super::{StoreCorruption, StoreError};

/// The bytes of a batch of a migration.
const MIGRATION_BATCH_BYTES: usize = 960 << 10;

/// The state that a data directory holds.
pub(super) enum DataDirLayout {
    /// No state.
    Nothing,
    /// A file of format 1.
    Old(RedbFile),
    /// Segments.
    Current,
    /// Segments, and a damaged file `state`.
    Unmarked,
}

impl DataDirLayout {
    /// Looks at the directory, and adds what it finds to `damage`. It changes no file.
    pub fn find(disk: &DataDirIo, damage: &mut Vec<StoreCorruption>) -> Result<DataDirLayout, StoreError> {
        let names = disk.names()?;
        let has_segments = has_finished_segments(&names);
        let layout = match names.iter().any(|name| name == STATE_FORMAT_FILE).then(|| RedbFile::open(disk)) {
            None => DataDirLayout::Nothing,
            Some(Ok(file)) if file.format >= STORE_FORMAT_VERSION => return Ok(DataDirLayout::Current),
            Some(Ok(file)) => DataDirLayout::Old(file),
            Some(Err(StoreError::Damaged { reason, .. })) if has_segments => {
                damage.push(disk.damage(
                    STATE_FORMAT_FILE,
                    0,
                    format!("the file is unreadable ({reason}); nothing is lost"),
                ));
                return Ok(DataDirLayout::Unmarked);
            }
            Some(Err(error)) => return Err(error),
        };
        if has_segments {
            let what = "the file was moved away or replaced, so the files state-* do not count; a start renames them \
                        to *.orphaned";
            damage.push(disk.damage(STATE_FORMAT_FILE, 0, what));
        }
        Ok(layout)
    }

    /// Makes the layout [`DataDirLayout::Current`]. It syncs in any case, because the old state is gone afterwards.
    pub fn make_current(self, disk: &DataDirIo) -> Result<(), StoreError> {
        let disk = &DataDirIo { sync: FsyncMode::Yes, ..disk.clone() };
        match self {
            DataDirLayout::Nothing => create_or_migrate_state(disk, None),
            DataDirLayout::Old(file) => create_or_migrate_state(disk, Some(file)),
            DataDirLayout::Current => Ok(()),
            DataDirLayout::Unmarked => {
                // The segments can be used without it, and the next start tries again.
                let _ = repair(disk);
                Ok(())
            }
        }
    }
}

/// Deletes the state.
pub(super) fn delete_stored_state(disk: &DataDirIo) -> Result<(), StoreError> {
    disk.files()
        .rename(STATE_FORMAT_FILE, UNFINISHED_STATE_MARKER_FILE)
        .map_err(disk.failed("remove", STATE_FORMAT_FILE))?;
    remove_segments(disk)?;
    [DISK_RESERVE_FILE, UNFINISHED_STATE_MARKER_FILE].into_iter().try_for_each(|name| disk.remove(name))
}

fn has_finished_segments(names: &[String]) -> bool {
    names.iter().any(|name| is_segment(name))
        && !names.iter().any(|name| name == UNFINISHED_STATE_MARKER_FILE)
}

fn create_or_migrate_state(disk: &DataDirIo, old: Option<RedbFile>) -> Result<(), StoreError> {
    let names = disk.names()?;
    if has_finished_segments(&names) {
        let mut orphans = names.iter().filter(|name| is_segment(name) || *name == LOG_EXTENT_FILE);
        orphans.try_for_each(|name| disk.set_aside(name, ORPHANED_SEGMENT_SUFFIX))?;
    }
    remove_segments(disk)?;
    write_format(disk, UNFINISHED_STATE_MARKER_FILE, STORE_FORMAT_VERSION)?;
    if let Err(error) = create_log_from_old_state(disk, old) {
        // The version that wrote the old file may need the room.
        let _ = remove_segments(disk);
        return Err(error);
    }
    disk.files()
        .rename(UNFINISHED_STATE_MARKER_FILE, STATE_FORMAT_FILE)
        .map_err(disk.failed("write", STATE_FORMAT_FILE))
}

fn create_log_from_old_state(disk: &DataDirIo, old: Option<RedbFile>) -> Result<(), StoreError> {
    let (mut log, mut batch) = (SegmentLog::create(disk.clone())?, LogBatch::default());
    let Some(old) = old else { return Ok(()) };
    tracing::info!(path = %disk.path(STATE_FORMAT_FILE).display(), "the node's state is converted to format {STORE_FORMAT_VERSION}");
    old.for_each(|table, key, value| {
        batch.push(LogEntryKind::Put, table.as_bytes(), key, value);
        if batch.len() < MIGRATION_BATCH_BYTES {
            Ok(())
        } else {
            log.append(std::mem::take(&mut batch), FsyncMode::Yes)
        }
    })?;
    log.append(batch, FsyncMode::Yes)?;
    log.sync_extent()
}

fn remove_segments(disk: &DataDirIo) -> Result<(), StoreError> {
    let names = disk.names()?;
    names
        .iter()
        .filter(|name| is_segment(name) || *name == LOG_EXTENT_FILE)
        .try_for_each(|name| disk.remove(name))?;
    disk.files().sync_names().map_err(disk.failed("write", ""))
}

/// Replaces a damaged file `state`. It is copied aside, because without it the segments would not count.
fn repair(disk: &DataDirIo) -> Result<(), StoreError> {
    let content = disk.files().read(STATE_FORMAT_FILE).map_err(disk.failed("read", STATE_FORMAT_FILE))?;
    disk.dir.replace(
        &disk.dir.unused_file_name(&format!("{STATE_FORMAT_FILE}.{DAMAGED_FILE_SUFFIX}")),
        &content,
    )?;
    replace_format(disk, STORE_FORMAT_VERSION)
}

/// Replaces the file `state` by one that names this format.
pub(super) fn replace_format(disk: &DataDirIo, format: u32) -> Result<(), StoreError> {
    write_format(disk, REPAIRED_STATE_FORMAT_FILE, format)?;
    disk.files()
        .rename(REPAIRED_STATE_FORMAT_FILE, STATE_FORMAT_FILE)
        .map_err(disk.failed("write", STATE_FORMAT_FILE))
}
