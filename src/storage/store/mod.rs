//! The files that a node keeps on disk: its identity, the members it knew, and its state.
//!
//! A [`DataDir`] belongs to one process at a time. Its small files are replaced as a whole, and the new file reaches
//! the disk before the old one goes. So after any crash the node finds either the old or the new one. The [`StateFile`]
//! takes [`StoreChanges`], each of which is in it completely or not at all. Every stored byte has a checksum. Unreadable files
//! are never deleted. Calls block, so make them on threads that may block. This module knows nothing of clusters,
//! sessions or messages.

mod block_index;
mod block_segments;
mod changes;
mod check;
mod damage;
mod data_dir;
mod disk;
mod engine;
mod format;
mod fsync;
mod identity;
mod key;
mod log;
mod membership;
mod names;
mod overlay;
mod packed_map;
mod redb_file;
mod reserve;
mod state_file;
#[cfg(test)]
mod state_file_tests;
#[cfg(test)]
mod tests;

use std::io;
use std::path::PathBuf;

pub use changes::{StoreChanges, StoreTable};
pub use check::{DataDirCheckReport, check};
pub use damage::StoreCorruption;
pub use data_dir::{DataDir, FoundIdentity};
pub use disk::FsyncMode;
pub use fsync::Fsync;
pub use identity::{
    CleanStop, IDENTITY_FORMAT_VERSION as IDENTITY_FORMAT, KnownPeer, LastIncarnationState,
    MemberDiscoveryHints, StoredIdentity, StoredMembers,
};
pub use key::StoreKey;
pub use membership::{COOKIE_FILE, JOIN_NONCE_FILE, StoredMembership};
pub use packed_map::{PackedMap, PackedMapEntry};
pub use redb_file::{
    STORE_FORMAT_VERSION as STATE_FORMAT, STORE_FORMAT_WITH_URGENT as STATE_FORMAT_WITH_URGENT,
};
pub use state_file::StateFile;

/// The reason why a data directory cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// Another process uses it.
    #[error("the data directory {} is in use by another process{}; each node needs one of its own: stop that process, or give another --data-dir", path.display(), pid_in_parentheses(*pid))]
    InUse {
        /// The directory.
        path: PathBuf,
        /// The id of that process, if known.
        pid: Option<u32>,
    },
    /// The directory belongs to another node.
    #[error(
        "the data directory {} belongs to {owner}, and this node is {node}: give it a --data-dir of its own, or the name {owner}",
        path.display()
    )]
    OtherNode {
        /// The directory.
        path: PathBuf,
        /// The name of the node that it belongs to.
        owner: String,
        /// The name of this node.
        node: String,
    },
    /// A later version of the program has written the file.
    #[error("{} has format {found}, and this version of RumorMQ reads up to {known}: start the version that wrote it", path.display())]
    TooNew {
        /// The file.
        path: PathBuf,
        /// Its format.
        found: u32,
        /// The highest format that this version reads.
        known: u32,
    },
    /// The file has changed since it was written.
    #[error(
        "{} is damaged ({reason}): restore it from a backup of the data directory, or move it away, and the node starts without what is in it",
        path.display()
    )]
    Damaged {
        /// The file.
        path: PathBuf,
        /// The reason.
        reason: String,
    },
    /// The system refuses access: the disk is read-only or full, or permissions are missing.
    #[error("cannot {action} {}: {error}; {}", path.display(), data_dir_error_hint(error))]
    Io {
        /// The action that was tried.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The error of the system.
        error: io::Error,
    },
}

impl StoreError {
    /// Returns whether the operator has to choose another directory, node or program.
    pub fn is_usage(&self) -> bool {
        matches!(self, StoreError::OtherNode { .. } | StoreError::TooNew { .. } | StoreError::Damaged { .. })
    }
}

fn data_dir_error_hint(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => {
            "make room on the disk, or give another --data-dir"
        }
        io::ErrorKind::ReadOnlyFilesystem => {
            "remount the file system for writing, or give another --data-dir"
        }
        io::ErrorKind::PermissionDenied => {
            "give the directory to the node's user (chown), or give another --data-dir"
        }
        _ => "check the disk, or give another --data-dir",
    }
}

fn pid_in_parentheses(pid: Option<u32>) -> String {
    pid.map(|pid| format!(" ({pid})")).unwrap_or_default()
}
