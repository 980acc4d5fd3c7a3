//! The files of a data directory, as the parts of a state file use them.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use rumormq_machine::files::{DirectoryFiles, File};

use super::{DataDir, StoreCorruption, StoreError};

/// Whether a write waits until the data is on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FsyncMode {
    /// A write waits. Nothing that was written is lost, whatever fails.
    Yes,
    /// The operating system decides when the data reaches the disk. The end of the process loses nothing. If the
    /// machine fails, the files may be damaged.
    No,
}

/// A data directory whose writes reach the disk according to [`FsyncMode`]. Its errors name the file.
#[derive(Clone, Debug)]
pub(super) struct DataDirIo {
    pub dir: Arc<DataDir>,
    pub sync: FsyncMode,
}

impl DataDirIo {
    pub fn files(&self) -> &dyn DirectoryFiles {
        self.dir.files()
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Returns the names of all files, sorted.
    pub fn names(&self) -> Result<Vec<String>, StoreError> {
        let mut names = self.files().names().map_err(self.failed("list", ""))?;
        names.sort_unstable();
        Ok(names)
    }

    pub fn size_of(&self, name: &str) -> Result<u64, StoreError> {
        self.files().open_to_read(name).and_then(|file| file.size()).map_err(self.failed("read", name))
    }

    pub fn sync(&self, file: &dyn File) -> io::Result<()> {
        if self.sync == FsyncMode::Yes { file.sync() } else { Ok(()) }
    }

    pub fn sync_names(&self) -> io::Result<()> {
        if self.sync == FsyncMode::Yes { self.files().sync_names() } else { Ok(()) }
    }

    /// Removes a file, if it is there.
    pub fn remove(&self, name: &str) -> Result<(), StoreError> {
        match self.files().remove(name) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed.map_err(self.failed("remove", name)),
        }
    }

    /// Adds a suffix to the name of a file, so that no node reads or deletes the file.
    pub fn set_aside(&self, name: &str, suffix: &str) -> Result<(), StoreError> {
        let kept_as = self.dir.unused_file_name(&format!("{name}.{suffix}"));
        self.files().rename(name, &kept_as).map_err(self.failed("set aside", name))
    }

    pub fn damage(&self, name: &str, offset: u64, what: impl Into<String>) -> StoreCorruption {
        StoreCorruption { path: self.path(name), offset, what: what.into() }
    }

    /// Returns a function that adds the action and the file to an error.
    pub fn failed(&self, action: &'static str, name: &str) -> impl Fn(io::Error) -> StoreError {
        move |error| StoreError::Io { action, path: self.path(name), error }
    }
}

/// Returns whether an error says that the volume has no room.
pub(super) fn is_disk_full_io_error(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
}
