//! The room for blocks on the volume of the data directory, which other programs may fill.

use super::BlockStore;

/// Publishes are refused while the free space is below both this and a quarter of the space available to the node. The
/// reserve holds the messages that were already acknowledged.
const FREE_DISK_BYTES_MIN: u64 = 64 << 20;
/// The most that the files of blocks take beyond one and a half times their content.
const BLOCK_FILE_OVERHEAD_MAX: u64 = 20 << 20;
/// The deletion of fewer bytes than this frees no file.
const RECLAIMABLE_DISK_BYTES_MIN: u64 = 1 << 20;

/// The free and used bytes of the file system with the data directory, at one moment.
#[derive(Clone, Copy, Debug)]
pub struct DiskSpace {
    free: u64,
    /// The bytes of all the node's state files. `blocks` is the part of them that holds message bodies.
    state: u64,
    blocks: u64,
}

impl DiskSpace {
    /// Returns the bytes that would be free without the node's state.
    pub fn capacity(self) -> u64 {
        self.free.saturating_add(self.state)
    }

    /// Returns how many bytes of message blocks fit on the volume without causing publishes to be refused.
    pub fn room(self) -> usize {
        let spared = self.required_free_bytes() / 4 * 5 + BLOCK_FILE_OVERHEAD_MAX.min(self.capacity() / 8);
        let room = self.free.saturating_add(self.blocks).saturating_sub(spared) / 3 * 2;
        usize::try_from(room.max(RECLAIMABLE_DISK_BYTES_MIN)).unwrap_or(usize::MAX)
    }

    /// Returns whether free space is so short that publishes have to be refused. Blocks take `used` bytes, of which
    /// `records` bytes are history records that can be deleted to make room.
    pub fn is_low_on_space(self, used: usize, records: usize) -> bool {
        let coming = if records > 0 {
            self.blocks.saturating_sub(used.saturating_sub(records) as u64 + RECLAIMABLE_DISK_BYTES_MIN)
        } else {
            0
        };
        self.free.saturating_add(coming) < self.required_free_bytes()
            || self.free < self.required_free_bytes().min(RECLAIMABLE_DISK_BYTES_MIN)
    }

    fn required_free_bytes(self) -> u64 {
        FREE_DISK_BYTES_MIN.min(self.capacity() / 4)
    }
}

impl BlockStore {
    /// Measures the volume of the data directory. Asks the system for the free bytes unless `free` is given. Returns
    /// `None` without a data directory, or if the system does not tell.
    pub fn measure_disk_space(&self, free: Option<u64>) -> Option<DiskSpace> {
        let state = self.disk.get()?.upgrade()?;
        Some(DiskSpace {
            free: free.or_else(|| state.free_bytes())?,
            state: state.size(),
            blocks: state.size_of_blocks(),
        })
    }
}
