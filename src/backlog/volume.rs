//! The room for blocks on the volume of the data directory, which other programs may fill.

use super::Blocks;

/// Publishes are refused while less than this is free, and less than a quarter of what the state can have. So what was
/// acknowledged until then still fits.
const FREE_MIN: u64 = 64 << 20;
/// The most that the files of blocks take beyond one and a half times their content.
const SLACK: u64 = 20 << 20;
/// The deletion of fewer bytes than this frees no file.
const NEGLIGIBLE: u64 = 1 << 20;

/// The bytes of a volume at one moment.
#[derive(Clone, Copy, Debug)]
pub struct Volume {
    free: u64,
    /// The files of the state, and those of them that have blocks.
    state: u64,
    blocks: u64,
}

impl Volume {
    /// Returns the bytes that would be free without the node's state.
    pub fn capacity(self) -> u64 {
        self.free.saturating_add(self.state)
    }

    /// Returns the bytes of blocks with which no publish is refused.
    pub fn room(self) -> usize {
        let spared = self.needed() / 4 * 5 + SLACK.min(self.capacity() / 8);
        let room = self.free.saturating_add(self.blocks).saturating_sub(spared) / 3 * 2;
        usize::try_from(room.max(NEGLIGIBLE)).unwrap_or(usize::MAX)
    }

    /// Returns whether publishes have to be refused. Blocks have `used` bytes, of which `records` can give way.
    pub fn is_short(self, used: usize, records: usize) -> bool {
        let coming = if records > 0 {
            self.blocks.saturating_sub(used.saturating_sub(records) as u64 + NEGLIGIBLE)
        } else {
            0
        };
        self.free.saturating_add(coming) < self.needed() || self.free < self.needed().min(NEGLIGIBLE)
    }

    fn needed(self) -> u64 {
        FREE_MIN.min(self.capacity() / 4)
    }
}

impl Blocks {
    /// Returns the volume of the data directory, if there is one and the system tells. It asks for the free bytes unless given.
    pub fn volume(&self, free: Option<u64>) -> Option<Volume> {
        let state = self.disk.get()?.upgrade()?;
        Some(Volume {
            free: free.or_else(|| state.free_bytes())?,
            state: state.size(),
            blocks: state.size_of_blocks(),
        })
    }
}
