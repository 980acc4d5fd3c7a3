//! Reads the messages of runs from their blocks.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::blocks::Place;
use super::{Blocks, Entry, Publishes, Run, Stub};
use crate::machine::clock::Clocks;
use crate::machine::spawn_blocking;
use crate::message::PortableMessage;
use crate::store::StoreError;

/// The time after which a block is read again that the system has refused to read.
const READ_AGAIN: Duration = Duration::from_secs(1);

/// A run with the bytes of its blocks. `None` stands for a block that no node has.
#[derive(Debug)]
pub struct LoadedRun {
    /// The run.
    pub run: Run,
    blocks: Vec<Option<Bytes>>,
}

impl Blocks {
    /// Reads the blocks of a run. Waits for those that have to be fetched from other nodes.
    pub async fn load(self: &Arc<Self>, run: Run) -> LoadedRun {
        let mut blocks = Vec::new();
        for block in run.blocks() {
            blocks.push(self.read(block.name()).await);
        }
        LoadedRun { run, blocks }
    }

    /// Like [`Blocks::load`], but blocks the thread. Returns `None` if a block has still to be fetched.
    pub fn load_now(&self, run: &Run) -> Option<LoadedRun> {
        let read = |name| {
            self.read_now(name).map(Some).or_else(|| (self.place(name).0 == Place::Lost).then_some(None))
        };
        let blocks: Option<_> = run.blocks().iter().map(|block| read(block.name())).collect();
        Some(LoadedRun { run: run.clone(), blocks: blocks? })
    }

    async fn read(self: &Arc<Self>, name: u64) -> Option<Bytes> {
        loop {
            let mut settled = pin!(self.settled.notified());
            settled.as_mut().enable();
            match self.place(name).0 {
                Place::Lost => return None,
                Place::Missing => {
                    self.hurry(name);
                    while self.place(name).0 == Place::Missing {
                        settled.as_mut().await;
                        settled.set(self.settled.notified());
                        settled.as_mut().enable();
                    }
                }
                _ => match self.read_here(name).await {
                    Some(bytes) => return Some(bytes),
                    None if self.place(name).0 == Place::Disk => tokio::time::sleep(READ_AGAIN).await,
                    None => {}
                },
            }
        }
    }

    /// Returns the bytes of a block if this node has it.
    pub async fn read_here(self: &Arc<Self>, name: u64) -> Option<Bytes> {
        let (Place::Disk, None) = self.place(name) else { return self.read_now(name) };
        let blocks = self.clone();
        spawn_blocking(move || blocks.read_now(name)).await.ok()?
    }

    /// Returns whether this node has a block, as far as it knows without reading it.
    pub fn has(&self, name: u64) -> bool {
        !matches!(self.place(name).0, Place::Missing | Place::Lost)
    }

    fn read_now(&self, name: u64) -> Option<Bytes> {
        let (place, bytes) = self.place(name);
        if place != Place::Disk || bytes.is_some() {
            return bytes;
        }
        let error = match self.disk.get()?.upgrade()?.read_block(name) {
            Ok(Some(bytes)) => return Some(bytes),
            Ok(None) => "its file is missing".to_owned(),
            // Other errors pass, such as that of too many open files.
            Err(StoreError::Io { error, .. })
                if rustix::io::Errno::from_io_error(&error) != Some(rustix::io::Errno::IO) =>
            {
                return None;
            }
            Err(StoreError::Damaged { path, reason }) => format!("{}: {reason}", path.display()),
            Err(error) => error.to_string(),
        };
        if self.place(name).0 == Place::Disk {
            tracing::error!(
                error,
                "stored messages are damaged, and are fetched from another node if one has them: check the disk"
            );
            self.handle_damage(name);
        }
        None
    }
}

impl LoadedRun {
    /// Returns the entries, and the messages that cannot be read.
    pub fn entries<T: Entry>(&self, clocks: Clocks) -> (Vec<T>, Publishes) {
        let decode = |bytes: &Option<Bytes>| postcard::from_bytes(bytes.as_ref()?).ok();
        let mut blocks: Vec<Option<(u64, Vec<Option<PortableMessage>>)>> =
            self.blocks.iter().map(decode).collect();
        let mut entry = |stub: &Stub| {
            let at = self.run.blocks().iter().position(|block| block.name() == stub.block.name())?;
            let (sealed_ms, messages) = blocks.get_mut(at)?.as_mut()?;
            let age = Duration::from_millis(clocks.wall_ms.saturating_sub(*sealed_ms));
            let portable = messages.get_mut(stub.index as usize)?.take()?;
            let mut message = portable.aged(age).into_message(clocks.now)?;
            message.in_block.set(stub.block.name(), stub.index);
            message.taken_at = Some(clocks.to_past_instant(stub.times.oldest_ms));
            T::load(stub, message, clocks)
        };
        let (mut entries, mut lost) = (Vec::new(), Publishes::default());
        for stub in self.run.stubs() {
            match entry(&stub) {
                Some(entry) => entries.push(entry),
                None => lost.extend([stub.publish]),
            }
        }
        (entries, lost)
    }
}
