//! Checks every stored byte of a data directory that no node uses.

use std::path::Path;
use std::sync::Arc;

use super::data_dir::IDENTITY_FILE_NAME;
use super::disk::{DataDirIo, FsyncMode};
use super::engine::StoreWriteEngine;
use super::format::DataDirLayout;
use super::identity::{IDENTITY_FORMAT_VERSION, IdentityDecodeError, StoredIdentity};
use super::names::{STATE_FORMAT_FILE, is_segment};
use super::{DataDir, StoreCorruption, StoreError};

/// The result of [`check`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DataDirCheckReport {
    /// The number of keys with a readable value, in all tables.
    pub entries: u64,
    /// The number of blocks that were read, damaged ones included.
    pub blocks: u64,
    /// The size of the files that were checked.
    pub bytes: u64,
    /// The damage that was found.
    pub damage: Vec<StoreCorruption>,
}

/// Reads the identity, all entries and all blocks of a data directory. It changes nothing and creates nothing.
///
/// # Errors
/// The directory is missing, in use or of a later version, or the system refuses access.
pub fn check(path: &Path) -> Result<DataDirCheckReport, StoreError> {
    check_dir(Arc::new(DataDir::open_to_read(path)?))
}

pub(super) fn check_dir(dir: Arc<DataDir>) -> Result<DataDirCheckReport, StoreError> {
    let (disk, mut checked) = (DataDirIo { dir, sync: FsyncMode::No }, DataDirCheckReport::default());
    for name in disk.names()? {
        if name == IDENTITY_FILE_NAME {
            check_identity(&disk, &mut checked)?;
        }
        if name == IDENTITY_FILE_NAME || name == STATE_FORMAT_FILE || is_segment(&name) {
            checked.bytes += disk.size_of(&name)?;
        }
    }
    match check_state(&disk, &mut checked) {
        Err(StoreError::Damaged { path, reason }) => {
            checked.damage.push(StoreCorruption {
                path,
                offset: 0,
                what: format!("{reason}; no node starts with this file"),
            });
        }
        done => done?,
    }
    Ok(checked)
}

fn check_identity(disk: &DataDirIo, checked: &mut DataDirCheckReport) -> Result<(), StoreError> {
    match StoredIdentity::decode(
        &disk.files().read(IDENTITY_FILE_NAME).map_err(disk.failed("read", IDENTITY_FILE_NAME))?,
    ) {
        Ok(_) => {}
        Err(IdentityDecodeError::Damaged) => {
            checked.damage.push(disk.damage(IDENTITY_FILE_NAME, 0, "the file is unreadable"))
        }
        Err(IdentityDecodeError::TooNew(found)) => {
            return Err(StoreError::TooNew {
                path: disk.path(IDENTITY_FILE_NAME),
                found,
                known: IDENTITY_FORMAT_VERSION,
            });
        }
    }
    Ok(())
}

fn check_state(disk: &DataDirIo, checked: &mut DataDirCheckReport) -> Result<(), StoreError> {
    match DataDirLayout::find(disk, &mut checked.damage)? {
        DataDirLayout::Nothing => Ok(()),
        DataDirLayout::Old(file) => file.for_each(|_, _, _| {
            checked.entries += 1;
            Ok(())
        }),
        DataDirLayout::Current | DataDirLayout::Unmarked => check_segments(disk, checked),
    }
}

fn check_segments(disk: &DataDirIo, checked: &mut DataDirCheckReport) -> Result<(), StoreError> {
    let StoreWriteEngine { mut log, blocks, .. } = StoreWriteEngine::read(disk.clone(), &mut checked.damage)?;
    checked.damage.append(&mut log.damage);
    let ids = blocks.index.list().into_iter().map(|(id, _)| id);
    let mut positions: Vec<_> = ids.filter_map(|id| Some((id, blocks.index.get(id)?))).collect();
    positions.sort_unstable_by_key(|(_, position)| (position.segment, position.offset));
    checked.blocks = positions.len() as u64;
    checked.entries = log.keys() - checked.blocks - blocks.unlogged.len() as u64;
    for (id, position) in positions {
        checked.damage.extend(position.read_checked(disk, id)?.err());
    }
    Ok(())
}
