//! The file that the engine of a state file reads and writes.

use std::fs::File;
use std::os::unix::fs::FileExt;

use redb::{BackendError, StorageBackend};

/// Whether a write waits until the data is on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sync {
    /// A write waits. Nothing that was written is lost, whatever fails.
    Yes,
    /// The operating system decides when the data reaches the disk. The end of the process loses nothing. If the
    /// machine fails, the file may be damaged.
    No,
}

/// A file whose writes reach the disk according to [`Sync`].
#[derive(Debug)]
pub struct SyncedFile {
    file: File,
    sync: Sync,
}

impl SyncedFile {
    /// Takes a file that is open for reading and writing.
    pub fn new(file: File, sync: Sync) -> SyncedFile {
        SyncedFile { file, sync }
    }
}

impl StorageBackend for SyncedFile {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.file.metadata()?.len())
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        Ok(self.file.read_exact_at(out, offset)?)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        Ok(self.file.set_len(len)?)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        match self.sync {
            Sync::Yes => Ok(self.file.sync_data()?),
            Sync::No => Ok(()),
        }
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        Ok(self.file.write_all_at(data, offset)?)
    }
}
