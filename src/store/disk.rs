//! The file that the engine of a state file reads and writes.

use redb::{BackendError, StorageBackend};

use crate::machine::files::File;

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
    file: Box<dyn File>,
    sync: Sync,
}

impl SyncedFile {
    /// Takes a file that is open for reading and writing.
    pub fn new(file: Box<dyn File>, sync: Sync) -> SyncedFile {
        SyncedFile { file, sync }
    }
}

impl StorageBackend for SyncedFile {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.file.size()?)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        Ok(self.file.read(offset, out)?)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        Ok(self.file.resize(len)?)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        match self.sync {
            Sync::Yes => Ok(self.file.sync()?),
            Sync::No => Ok(()),
        }
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        Ok(self.file.write(offset, data)?)
    }
}
