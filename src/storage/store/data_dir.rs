use std::fs::{self, DirBuilder, File, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use parking_lot::Mutex;
use rumormq_machine::files::{self, DirectoryFiles, OsDirectory};

use super::StoreError;
use super::disk::is_disk_full_io_error;
use super::identity::{IDENTITY_FORMAT_VERSION, IdentityDecodeError, StoredIdentity};
use super::reserve::DiskSpaceReserve;

pub(super) const IDENTITY_FILE_NAME: &str = "identity";
const LOCK_FILE_NAME: &str = "lock";

/// A data directory. It belongs to this process alone until the value is dropped.
#[derive(Debug)]
pub struct DataDir {
    path: PathBuf,
    files: Box<dyn DirectoryFiles>,
    /// Holds the lock. The system releases it however the process ends. A simulated machine has only one process.
    _lock: Option<DataDirLock>,
    /// Held while a file is replaced, because all files are written under one temporary name.
    writing: Mutex<()>,
    pub(super) reserve: DiskSpaceReserve,
}

/// The locked file of a data directory.
#[derive(Debug)]
struct DataDirLock(File);

impl DataDirLock {
    fn take(mut file: File, dir: &Path) -> Result<DataDirLock, StoreError> {
        match file.try_lock() {
            Ok(()) => Ok(DataDirLock(file)),
            Err(TryLockError::WouldBlock) => {
                let mut pid = String::new();
                let _ = file.read_to_string(&mut pid);
                Err(StoreError::InUse { path: dir.to_owned(), pid: pid.trim().parse().ok() })
            }
            Err(TryLockError::Error(error)) => {
                Err(StoreError::Io { action: "lock", path: dir.join(LOCK_FILE_NAME), error })
            }
        }
    }
}

impl Drop for DataDirLock {
    fn drop(&mut self) {
        // Closing is not enough. A child process that another thread is starting shares the file until it runs its program.
        let _ = self.0.unlock();
    }
}

/// The identity that an earlier start has left.
#[derive(Debug, PartialEq, Eq)]
pub enum FoundIdentity {
    /// Nothing: the directory is new.
    Nothing,
    /// The identity of the node.
    Identity(Box<StoredIdentity>),
    /// The file was damaged. It is kept under a new name.
    Damaged {
        /// The new name.
        kept_as: PathBuf,
    },
}

impl DataDir {
    /// Opens and locks the directory. Creates it, accessible only to its owner, if it does not exist.
    pub fn open(path: &Path) -> Result<DataDir, StoreError> {
        let (files, lock) = match files::simulated_data_dir() {
            Some(files) => (files, None),
            None => (Box::new(OsDirectory(path.to_owned())) as _, Some(DataDir::lock(path)?)),
        };
        Ok(DataDir { _lock: lock, ..DataDir::unlocked(path, files) })
    }

    /// Opens and locks a directory that exists. It creates no file and changes none.
    pub(super) fn open_to_read(path: &Path) -> Result<DataDir, StoreError> {
        let lock = match File::open(path.join(LOCK_FILE_NAME)) {
            Ok(file) => Some(DataDirLock::take(file, path)?),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => {
                return Err(StoreError::Io { action: "read", path: path.join(LOCK_FILE_NAME), error });
            }
        };
        Ok(DataDir { _lock: lock, ..DataDir::unlocked(path, Box::new(OsDirectory(path.to_owned()))) })
    }

    pub(super) fn unlocked(path: &Path, files: Box<dyn DirectoryFiles>) -> DataDir {
        let reserve = DiskSpaceReserve::find(&*files);
        DataDir { path: path.to_owned(), files, _lock: None, writing: Mutex::new(()), reserve }
    }

    fn lock(path: &Path) -> Result<DataDirLock, StoreError> {
        let failed =
            |action| move |path: &Path, error| StoreError::Io { action, path: path.to_owned(), error };
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(path)
            .map_err(|error| failed("make the data directory")(path, error))?;
        if let Ok(metadata) = fs::metadata(path)
            && metadata.permissions().mode() & 0o007 != 0
        {
            // The directory's group may have access on purpose, as with `fsGroup` in Kubernetes.
            tracing::warn!(path = %path.display(), "every user of this machine may read the data directory: close it with chmod 700");
        }
        let lock_path = path.join(LOCK_FILE_NAME);
        let lock = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .mode(0o600)
            .open(&lock_path)
            .map_err(|error| failed("write to the data directory, its file")(&lock_path, error))?;
        let mut lock = DataDirLock::take(lock, path)?;
        // The process id is only for the message of a process that is refused. The lock holds without it.
        let _ = write_pid_to_lock_file(&mut lock.0);
        Ok(lock)
    }

    /// Returns the files in the directory.
    pub fn files(&self) -> &dyn DirectoryFiles {
        &*self.files
    }

    /// Returns the path of the directory.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Reads the identity of the node. A damaged file is set aside, so that the node can start without it.
    pub fn load_identity(&self) -> Result<FoundIdentity, StoreError> {
        let path = self.path.join(IDENTITY_FILE_NAME);
        let bytes = match self.files.read(IDENTITY_FILE_NAME) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(FoundIdentity::Nothing),
            Err(error) => return Err(StoreError::Io { action: "read", path, error }),
        };
        match StoredIdentity::decode(&bytes) {
            Ok(identity) => Ok(FoundIdentity::Identity(Box::new(identity))),
            Err(IdentityDecodeError::TooNew(found)) => {
                Err(StoreError::TooNew { path, found, known: IDENTITY_FORMAT_VERSION })
            }
            Err(IdentityDecodeError::Damaged) => {
                let kept_as = self.unused_file_name(&format!("{IDENTITY_FILE_NAME}.damaged"));
                match self.files.rename(IDENTITY_FILE_NAME, &kept_as) {
                    Ok(()) => Ok(FoundIdentity::Damaged { kept_as: self.path.join(kept_as) }),
                    Err(error) => Err(StoreError::Io { action: "set aside the damaged file", path, error }),
                }
            }
        }
    }

    /// Writes the identity of the node. When this returns, it is on disk.
    pub fn save_identity(&self, identity: &StoredIdentity) -> Result<(), StoreError> {
        self.replace(IDENTITY_FILE_NAME, &identity.encode())
    }

    /// Replaces a file as a whole. On a full volume it uses the reserve.
    pub fn replace(&self, name: &str, content: &[u8]) -> Result<(), StoreError> {
        let _writing = self.writing.lock();
        let new = format!("{name}.new");
        let write = || {
            let file = self.files.open(&new)?;
            file.resize(0)?;
            file.write(0, content)?;
            file.sync()?;
            self.files.rename(&new, name)
        };
        let written = match write() {
            Err(error) if is_disk_full_io_error(&error) => {
                self.reserve.lend(self.files(), content.len() as u64, write)
            }
            written => written,
        };
        written.map_err(|error| StoreError::Io { action: "write", path: self.path.join(name), error })
    }

    /// Returns `name`, with a number added if a file has that name.
    pub(super) fn unused_file_name(&self, name: &str) -> String {
        let mut names =
            std::iter::once(name.to_owned()).chain((1..).map(|number| format!("{name}.{number}")));
        names.find(|name| !self.files.has(name).unwrap_or_default()).unwrap_or_default()
    }
}

fn write_pid_to_lock_file(lock: &mut File) -> io::Result<()> {
    lock.set_len(0)?;
    lock.rewind()?;
    writeln!(lock, "{}", std::process::id())
}

#[cfg(test)]
mod tests {
    use crate::store::tests::Place;

    #[test]
    fn a_child_process_does_not_keep_the_lock() {
        let place = Place::new();
        let dir = place.open();
        let _inherited = dir._lock.as_ref().unwrap().0.try_clone().unwrap();
        drop(dir);
        place.open();
    }
}
