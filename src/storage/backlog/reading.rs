//! Reads the messages of runs from their blocks.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_machine::spawn_blocking;
use rumormq_mqtt::message::PortableMessageRef;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::blocks::BlockLocation;
use super::{BacklogEntry, BlockStore, CountedPublishIds, MessageRun, MessageStub};
use crate::store::StoreError;

/// The time after which a block is read again that the system has refused to read.
const BLOCK_READ_RETRY_AFTER: Duration = Duration::from_secs(1);

/// The most blocks that are read at a time. Each read takes a thread, and the allocator keeps memory for each thread.
const CONCURRENT_BLOCK_READS_MAX: usize = 4;

/// The permits to read a block from the disk.
#[derive(Debug)]
pub(super) struct BlockReadPermits(Semaphore);

impl Default for BlockReadPermits {
    fn default() -> BlockReadPermits {
        BlockReadPermits(Semaphore::new(CONCURRENT_BLOCK_READS_MAX))
    }
}

/// A run (stored group of backlog messages) with the bytes of the blocks that hold its bodies. A lost block is `None`.
#[derive(Debug)]
pub struct LoadedMessageRun {
    /// The run that was loaded.
    pub run: MessageRun,
    blocks: Vec<Option<Bytes>>,
    /// The milliseconds that the wall clock has jumped forward since the run's oldest message was queued.
    skipped_ms: u64,
}

impl BlockStore {
    /// Reads the blocks of a run. Waits for those that have to be fetched from other nodes.
    pub async fn load(self: &Arc<Self>, run: MessageRun) -> LoadedMessageRun {
        // Read all blocks under one permit. With a permit for each block, every waiting load would hold its first
        // blocks in memory.
        if run.blocks().len() > 1
            && run.blocks().iter().all(|it| self.place(it.name()).0 == BlockLocation::Disk)
        {
            let (blocks, run, _permit) = (self.clone(), run.clone(), self.reads.0.acquire().await);
            if let Ok(Some(loaded)) = spawn_blocking(move || blocks.load_blocking(&run)).await {
                return loaded;
            }
        }
        let mut blocks = Vec::new();
        for block in run.blocks() {
            blocks.push(self.read(block.name()).await);
        }
        LoadedMessageRun { skipped_ms: self.clock.steps().skipped_ms_since_queued(&run), run, blocks }
    }

    /// Like [`BlockStore::load`], but blocks the thread. Returns `None` if a block has still to be fetched.
    pub fn load_blocking(&self, run: &MessageRun) -> Option<LoadedMessageRun> {
        let read = |name| {
            self.read_blocking(name)
                .map(Some)
                .or_else(|| (self.place(name).0 == BlockLocation::Lost).then_some(None))
        };
        let blocks: Option<_> = run.blocks().iter().map(|block| read(block.name())).collect();
        Some(LoadedMessageRun {
            run: run.clone(),
            blocks: blocks?,
            skipped_ms: self.clock.steps().skipped_ms_since_queued(run),
        })
    }

    async fn read(self: &Arc<Self>, name: u64) -> Option<Bytes> {
        loop {
            match self.place(name).0 {
                BlockLocation::Lost => return None,
                BlockLocation::Missing => {
                    self.hurry(name);
                    self.wait_while(name, |place| place == BlockLocation::Missing).await;
                }
                _ => match self.read_here(name).await {
                    Some(bytes) => return Some(bytes),
                    // Retry the failed read after a pause, or as soon as another node has sent the block.
                    None => {
                        _ = timeout(BLOCK_READ_RETRY_AFTER, self.wait_while(name, BlockLocation::is_on_disk))
                            .await
                    }
                },
            }
        }
    }

    /// Waits while `holds` is true for the location of the block `name`. Checks again whenever a block arrives or is
    /// given up.
    async fn wait_while(&self, name: u64, holds: fn(BlockLocation) -> bool) {
        loop {
            let mut settled = pin!(self.settled.notified());
            settled.as_mut().enable();
            if !holds(self.place(name).0) {
                return;
            }
            settled.await;
        }
    }

    /// Returns the bytes of a block if this node has it.
    pub async fn read_here(self: &Arc<Self>, name: u64) -> Option<Bytes> {
        let (BlockLocation::Disk | BlockLocation::Unreadable, None) = self.place(name) else {
            return self.read_blocking(name);
        };
        let (blocks, _permit) = (self.clone(), self.reads.0.acquire().await.ok()?);
        spawn_blocking(move || blocks.read_blocking(name)).await.ok()?
    }

    /// Returns whether this node has a block, as far as it knows without reading it.
    pub fn has(&self, name: u64) -> bool {
        !matches!(self.place(name).0, BlockLocation::Missing | BlockLocation::Lost)
    }

    /// Reads a block from memory or disk, blocking the thread. Only a wrong checksum or a missing file marks the block
    /// as damaged. Other I/O errors say nothing about its content, so it can be read again.
    fn read_blocking(&self, name: u64) -> Option<Bytes> {
        let (place, bytes) = self.place(name);
        if !place.is_on_disk() || bytes.is_some() {
            return bytes;
        }
        let error = match self.disk.get()?.upgrade()?.read_block(name) {
            Ok(Some(bytes)) => {
                self.handle_read(name, BlockLocation::Disk);
                return Some(bytes);
            }
            Ok(None) => "its file is missing".to_owned(),
            Err(StoreError::Damaged { path, reason }) => format!("{}: {reason}", path.display()),
            Err(error) => {
                if self.handle_read(name, BlockLocation::Unreadable) {
                    tracing::warn!(
                        %error,
                        "stored messages cannot be read, and their receiver waits until they can, or come from another node: check the disk"
                    );
                }
                return None;
            }
        };
        if self.handle_read(name, BlockLocation::Missing) {
            tracing::error!(
                error,
                "stored messages are damaged, and are fetched from another node if one has them: check the disk"
            );
        }
        None
    }
}

impl LoadedMessageRun {
    /// Returns the payload of the first message without a copy, unless that cannot be read.
    pub fn first_payload(&self) -> Option<Bytes> {
        let (block, stub) = (self.blocks.first()?.as_ref()?, self.run.stubs().into_iter().next()?);
        let (_, messages): (u64, Vec<Option<PortableMessageRef<'_>>>) = postcard::from_bytes(block).ok()?;
        Some(block.slice_ref(messages.get(stub.index as usize)?.as_ref()?.payload()))
    }

    /// Decodes the messages from their blocks. Returns their backlog entries, and the publishes that could not be read.
    pub fn entries<T: BacklogEntry>(&self, clocks: InstantWallConverter) -> (Vec<T>, CountedPublishIds) {
        let clocks =
            InstantWallConverter { wall_ms: clocks.wall_ms.saturating_sub(self.skipped_ms), ..clocks };
        // Decode without copying, because most messages in a shared block belong to other backlogs.
        let mut blocks: Vec<Option<(u64, Vec<Option<PortableMessageRef<'_>>>)>> =
            self.blocks.iter().map(|bytes| postcard::from_bytes(bytes.as_ref()?).ok()).collect();
        let mut entry = |stub: &MessageStub| {
            let at = self.run.blocks().iter().position(|block| block.name() == stub.block.name())?;
            let (sealed_ms, messages) = blocks.get_mut(at)?.as_mut()?;
            let age = Duration::from_millis(clocks.wall_ms.saturating_sub(*sealed_ms));
            let portable = messages.get_mut(stub.index as usize)?.take()?.into_owned();
            let mut message = portable.aged(age).into_message(clocks.now)?;
            message.in_block.set(stub.block.name(), stub.index);
            message.taken_at = Some(clocks.to_past_instant(stub.times.oldest_ms));
            T::load(stub, message, clocks)
        };
        let (mut entries, mut lost) = (Vec::new(), CountedPublishIds::default());
        for stub in self.run.stubs() {
            match entry(&stub) {
                Some(entry) => entries.push(entry),
                None => lost.extend([stub.publish]),
            }
        }
        (entries, lost)
    }
}
