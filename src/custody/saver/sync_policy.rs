//! Decides whether an acknowledgement waits for a sync of the disk.
//!
//! A node acknowledges unsynced changes only while its file `identity` has a *mark* that says so. So the next start
//! knows whether a power cut can have lost anything. For example, a node that is alone syncs before each PUBACK, has no
//! mark, and gives no warning after a power cut.

use rumormq_storage::store::Fsync;

use super::{DiskDurabilityLevel, SaveProgress};

/// Follows the setting `fsync`, and says when the node needs the mark.
#[derive(Debug)]
pub struct SyncPolicy {
    fsync: Fsync,
    /// Whether the node has had anything to acknowledge since its start.
    is_in_use: bool,
    wants_mark: bool,
}

impl SyncPolicy {
    /// Creates the policy of a node that has not acknowledged anything yet.
    pub fn new(fsync: Fsync) -> SyncPolicy {
        SyncPolicy { fsync, is_in_use: false, wants_mark: false }
    }

    /// Notes that the node has something to acknowledge.
    pub fn handle_use(&mut self) {
        self.is_in_use = true;
    }

    /// Returns whether the file needs the mark. `has_keeper` says that acknowledgements wait for a keeper.
    pub fn poll_wants_mark(&mut self, has_keeper: bool, progress: SaveProgress) -> bool {
        self.wants_mark = match self.fsync {
            // The mark stays until the disk has all that was acknowledged under it.
            Fsync::Auto => {
                self.is_in_use && (has_keeper || self.wants_mark && progress.stored < progress.written)
            }
            Fsync::Always => false,
            Fsync::Interval => self.is_in_use,
            Fsync::Never => true,
        };
        self.wants_mark
    }

    /// Returns how durable a batch has to be before it is acknowledged. `needs_mark` says that the disk works, and the
    /// file lacks the mark.
    pub fn level(&self, needs_mark: bool) -> DiskDurabilityLevel {
        match self.fsync {
            Fsync::Always => DiskDurabilityLevel::Synced,
            Fsync::Auto | Fsync::Interval if needs_mark => DiskDurabilityLevel::Synced,
            Fsync::Auto => DiskDurabilityLevel::SyncedOrReplicated,
            Fsync::Interval | Fsync::Never => DiskDurabilityLevel::Written,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mark_lasts_from_the_first_use_with_a_keeper_until_the_sync_after_its_loss() {
        let progress = |written, stored| SaveProgress { written, safe: written, stored };
        let mut policy = SyncPolicy::new(Fsync::Auto);
        assert!(!policy.poll_wants_mark(true, progress(1, 0)));
        policy.handle_use();
        assert!(!policy.poll_wants_mark(false, progress(2, 1)));
        assert!(policy.poll_wants_mark(true, progress(2, 2)));
        assert!(policy.poll_wants_mark(false, progress(3, 2)));
        assert!(!policy.poll_wants_mark(false, progress(3, 3)));
    }
}
