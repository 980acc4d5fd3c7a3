//! The files of one directory. Calls block.

use std::fmt::Debug;
use std::fs::{self, OpenOptions};
use std::io;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::PathBuf;

/// The files of a directory, by name.
pub trait DirectoryFiles: Debug + Send + Sync {
    /// Returns the names of all files.
    fn names(&self) -> io::Result<Vec<String>>;

    /// Returns whether there is a file with this name.
    fn has(&self, name: &str) -> io::Result<bool>;

    /// Returns the content of a file.
    fn read(&self, name: &str) -> io::Result<Vec<u8>>;

    /// Opens a file for reading and writing. A missing file is created, accessible only to its owner.
    fn open(&self, name: &str) -> io::Result<Box<dyn File>>;

    /// Opens a file that exists, for reading only.
    fn open_to_read(&self, name: &str) -> io::Result<Box<dyn File>>;

    /// Renames a file, and replaces one that has the new name. When this returns, the new name is on disk.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;

    /// Removes a file.
    fn remove(&self, name: &str) -> io::Result<()>;

    /// Waits until the disk has the names of new files, and has lost those of removed files.
    fn sync_names(&self) -> io::Result<()>;

    /// Returns the bytes that can still be written to the volume.
    fn free_bytes(&self) -> io::Result<u64>;
}

/// An open file.
pub trait File: Debug + Send + Sync {
    /// Returns its size in bytes.
    fn size(&self) -> io::Result<u64>;

    /// Cuts it off, or adds zeros.
    fn resize(&self, size: u64) -> io::Result<()>;

    /// Fills `out` with the bytes from `offset` on.
    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()>;

    /// Writes all of `bytes` from `offset` on.
    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()>;

    /// Waits until everything that was written is on disk.
    fn sync(&self) -> io::Result<()>;
}

/// Returns the data directory of the simulated machine, if this thread is on one.
pub fn simulated_data_dir() -> Option<Box<dyn DirectoryFiles>> {
    super::current_simulated_machine().map(|machine| machine.files())
}

/// A directory of the operating system.
#[derive(Debug)]
pub struct OsDirectory(pub PathBuf);

impl DirectoryFiles for OsDirectory {
    fn names(&self) -> io::Result<Vec<String>> {
        fs::read_dir(&self.0)?.map(|file| Ok(file?.file_name().to_string_lossy().into_owned())).collect()
    }

    fn has(&self, name: &str) -> io::Result<bool> {
        self.0.join(name).try_exists()
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        fs::read(self.0.join(name))
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn File>> {
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false).mode(0o600);
        Ok(Box::new(options.open(self.0.join(name))?))
    }

    fn open_to_read(&self, name: &str) -> io::Result<Box<dyn File>> {
        Ok(Box::new(fs::File::open(self.0.join(name))?))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.0.join(from), self.0.join(to))?;
        self.sync_names()
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.0.join(name))
    }

    fn sync_names(&self) -> io::Result<()> {
        fs::File::open(&self.0)?.sync_all()
    }

    fn free_bytes(&self) -> io::Result<u64> {
        let volume = rustix::fs::statvfs(&self.0)?;
        Ok(volume.f_bavail.saturating_mul(volume.f_frsize))
    }
}

impl File for fs::File {
    fn size(&self) -> io::Result<u64> {
        Ok(self.metadata()?.len())
    }

    fn resize(&self, size: u64) -> io::Result<()> {
        self.set_len(size)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.read_exact_at(out, offset)
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.write_all_at(bytes, offset)
    }

    fn sync(&self) -> io::Result<()> {
        self.sync_data()
    }
}
