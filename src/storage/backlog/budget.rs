//! The memory and the disk that all backlogs of a node may take.

use rumormq_machine::clock::InstantWallConverter;
use strum::{IntoStaticStr, VariantArray};

use super::{Backlog, BacklogEntry};
pub use rumormq_machine::unit::UNLIMITED;
/// The size in bytes of a run: a group of backlog messages that leaves memory together. A small budget lowers it.
pub const MESSAGE_RUN_BYTES: usize = 256 << 10;
/// The most bytes of messages that backlogs hold individually, outside of blocks. A starting node reads all of them,
/// and they take more memory than blocks.
const BYTES_OUTSIDE_BLOCKS_MAX: usize = 48 << 20;
/// When more bytes of blocks than this wait to be written to disk, publishers have to wait.
const UNWRITTEN_BLOCK_BYTES_MAX: usize = 16 << 20;

/// The percentage of a budget at which publishes are refused, if that is the overflow policy.
const REFUSE_AT_BUDGET_PERCENT: usize = 95;
/// The bytes that other nodes may acknowledge until they learn that this one refuses publishes.
const IN_TRANSIT_RESERVE_BYTES: usize = 256 << 20;

/// The memory and disk space that all backlogs of a node may take, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BacklogBudget {
    /// The limit for backlog messages in memory, held individually or in blocks.
    pub memory: usize,
    /// The limit for blocks of message bodies in the data directory. `None` if the node has no data directory.
    pub disk: Option<usize>,
    /// The policy for a budget that is used up.
    pub overflow: Overflow,
}

/// The policy for a budget for backlogs that is used up, or a forward buffer that is full.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Overflow {
    /// The oldest messages are dropped. Under a budget, they are those of the largest backlog: first of absent clients,
    /// then of slow ones, and last of nodes.
    #[default]
    DropOldest,
    /// Publishes that would have to wait are refused, as far as their node can know.
    Refuse,
}

/// The bytes that the backlogs of a node take.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BacklogUsage {
    /// The bytes of messages held individually in memory. A message counts once for each backlog that has it.
    pub loose: usize,
    /// The bytes in memory: individually held messages, and blocks of message bodies.
    pub memory: usize,
    /// Blocks that are in the data directory or on their way there.
    pub disk: usize,
}

/// The size of one backlog.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BacklogSize {
    /// The number of messages.
    pub messages: usize,
    /// The memory that the messages would take if all were loaded, in bytes.
    pub bytes: usize,
    /// How long the oldest message has waited.
    pub oldest: std::time::Duration,
}

impl<T: BacklogEntry> Backlog<T> {
    /// Returns the count, bytes and age of the messages.
    pub fn size(&self, clocks: InstantWallConverter) -> BacklogSize {
        let of_run = || Some(clocks.to_past_instant(self.runs().next()?.times().oldest_ms));
        let since = self.loaded_from(0).next().and_then(|oldest| oldest.describe().2).or_else(of_run);
        let since = since.or_else(|| self.loose().front()?.describe().2).unwrap_or(clocks.now);
        BacklogSize {
            messages: self.len(),
            bytes: self.bytes(),
            oldest: clocks.now.saturating_duration_since(since),
        }
    }
}

impl Default for BacklogBudget {
    fn default() -> BacklogBudget {
        BacklogBudget { memory: usize::MAX, disk: None, overflow: Overflow::default() }
    }
}

impl BacklogBudget {
    /// Returns the size in bytes of a run: a group of backlog messages that leaves memory together.
    pub fn bytes_per_message_run(&self) -> usize {
        (self.memory.min(self.disk.unwrap_or(usize::MAX)) / 256).clamp(512, MESSAGE_RUN_BYTES)
    }

    /// Returns the bytes of entries that are kept in memory for a receiver that takes messages now.
    pub fn window_bytes(&self) -> usize {
        2 * self.bytes_per_message_run()
    }

    /// Returns the bytes of individually held messages beyond which even short backlogs are moved into blocks.
    pub fn bytes_outside_blocks_max(&self) -> usize {
        (self.memory / 4).min(BYTES_OUTSIDE_BLOCKS_MAX)
    }

    /// Returns the share of [`BacklogBudget::bytes_outside_blocks_max`] for the in-memory messages of offline sessions that are kept in
    /// compact form.
    pub fn packed_session_bytes_max(&self) -> usize {
        self.bytes_outside_blocks_max() / 16
    }

    pub(super) fn unwritten_max(&self) -> usize {
        (self.memory / 4).min(UNWRITTEN_BLOCK_BYTES_MAX)
    }

    /// Returns whether publishes that would have to wait are refused.
    pub fn refuses(&self, usage: BacklogUsage) -> bool {
        self.overflow == Overflow::Refuse && self.excess(usage, REFUSE_AT_BUDGET_PERCENT) > 0
    }

    /// Returns how many bytes have to be dropped. A node that refuses publishes leaves room for those that other nodes
    /// have acknowledged before they knew of that.
    pub fn to_drop(&self, usage: BacklogUsage) -> usize {
        let (memory, disk) = (
            usage.memory.saturating_sub(IN_TRANSIT_RESERVE_BYTES / 4),
            usage.disk.saturating_sub(IN_TRANSIT_RESERVE_BYTES),
        );
        match self.overflow {
            Overflow::DropOldest => self.excess(usage, 100),
            Overflow::Refuse => self.excess(BacklogUsage { memory, disk, ..usage }, 150),
        }
    }

    /// Returns the budget that limits blocks, and the part of it that is used.
    pub fn block_limit_and_usage(&self, usage: BacklogUsage) -> (usize, usize) {
        self.disk.map_or((self.memory, usage.memory), |disk| (disk, usage.disk))
    }

    /// Returns a usage without this many bytes of blocks.
    pub fn subtract_block_bytes(&self, usage: BacklogUsage, bytes: usize) -> BacklogUsage {
        match self.disk {
            Some(_) => BacklogUsage { disk: usage.disk.saturating_sub(bytes), ..usage },
            None => BacklogUsage { memory: usage.memory.saturating_sub(bytes), ..usage },
        }
    }

    /// Returns by how many bytes `usage` exceeds `percent` percent of the memory or the disk budget, whichever is more.
    pub fn excess(&self, usage: BacklogUsage, percent: usize) -> usize {
        let beyond = |used: usize, budget: usize| used.saturating_sub((budget / 100).saturating_mul(percent));
        beyond(usage.memory, self.memory).max(self.disk.map_or(0, |disk| beyond(usage.disk, disk)))
    }
}

impl Overflow {
    /// All values, in the order of the documentation.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the value as operators write it.
    pub fn name(self) -> &'static str {
        self.into()
    }
}
