//! Where the nodes of a development cluster keep their data while it runs.

use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;

/// A temporary directory, which is removed with what is in it when this is dropped.
#[derive(Debug)]
pub(super) struct TempDataDirs(PathBuf);

impl TempDataDirs {
    /// Creates the directory. Only this user can read it.
    pub(super) fn create() -> io::Result<TempDataDirs> {
        let path = std::env::temp_dir().join(format!("rumormq-dev-{}", std::process::id()));
        std::fs::DirBuilder::new().mode(0o700).create(&path)?;
        Ok(TempDataDirs(path))
    }

    /// Returns the path of a file beside the directories.
    pub(super) fn file(&self, name: &str) -> PathBuf {
        self.0.join(name)
    }

    /// Returns the data directory of a node, which the node creates.
    pub(super) fn of(&self, index: u16) -> PathBuf {
        self.0.join(format!("node{}", index + 1))
    }
}

impl Drop for TempDataDirs {
    fn drop(&mut self) {
        // Files that cannot be deleted do no harm.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
