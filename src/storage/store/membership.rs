//! The file `membership` of a node that has made its cluster with `new_cluster`, or has joined it by invitation.

use std::io;
use std::path::Path;

use rumormq_gossip::NodeName;
use rumormq_machine::files::{DirectoryFiles, OsDirectory};
use serde::{Deserialize, Serialize};

use super::{DataDir, StoreError};

/// The file with the cookies of such a node. It has the format of an operator's cookie file.
pub const COOKIE_FILE: &str = "cluster-cookie";
/// The file with the secret by which members recognise a node that asks again. It is written before all others.
pub const JOIN_NONCE_FILE: &str = "join-nonce";
const MEMBERSHIP_FILE_NAME: &str = "membership";

/// The values that later starts need in place of flags.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredMembership {
    /// The name of the node.
    pub node: NodeName,
    /// The name of its cluster.
    pub cluster_name: String,
    /// The identifier of the last invitation that the node has used.
    pub invitation: Option<String>,
    /// The address of the member that has honoured that invitation.
    pub seed: Option<String>,
}

impl StoredMembership {
    /// Reads the file, if the directory has one.
    pub fn load(dir: &DataDir) -> Result<Option<StoredMembership>, StoreError> {
        StoredMembership::read(dir.files(), dir.path())
    }

    /// Like [`StoredMembership::load`], for a directory that a running node may have locked.
    pub fn peek(dir: &Path) -> Result<Option<StoredMembership>, StoreError> {
        StoredMembership::read(&OsDirectory(dir.to_owned()), dir)
    }

    /// Writes the file. When this returns, it is on disk.
    pub fn save(&self, dir: &DataDir) -> Result<(), StoreError> {
        dir.replace(MEMBERSHIP_FILE_NAME, &serde_json::to_vec_pretty(self).expect("strings are JSON"))
    }

    /// Returns whether a node has begun to join with a directory, and has never run in it.
    pub fn is_join_unfinished(dir: &Path) -> bool {
        let has = |name| OsDirectory(dir.to_owned()).has(name).unwrap_or_default();
        has(JOIN_NONCE_FILE) && !has(MEMBERSHIP_FILE_NAME) && !has(super::names::STATE_FORMAT_FILE)
    }

    /// Removes the file, the cookies and the nonce.
    pub fn remove(dir: &DataDir) -> Result<(), StoreError> {
        [JOIN_NONCE_FILE, COOKIE_FILE, MEMBERSHIP_FILE_NAME].into_iter().try_for_each(|name| {
            match dir.files().remove(name) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    Err(StoreError::Io { action: "remove", path: dir.path().join(name), error })
                }
                _ => Ok(()),
            }
        })
    }

    fn read(files: &dyn DirectoryFiles, dir: &Path) -> Result<Option<StoredMembership>, StoreError> {
        let path = dir.join(MEMBERSHIP_FILE_NAME);
        match files.read(MEMBERSHIP_FILE_NAME) {
            Ok(bytes) => serde_json::from_slice(&bytes)
                .map(Some)
                .map_err(|error| StoreError::Damaged { path, reason: error.to_string() }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            // A directory that cannot be entered is reported when the node opens it.
            Err(_) if files.has(MEMBERSHIP_FILE_NAME).is_err() => Ok(None),
            Err(error) => Err(StoreError::Io { action: "read", path, error }),
        }
    }
}
