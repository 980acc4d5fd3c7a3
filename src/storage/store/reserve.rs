//! The file `state.reserve`: space that a node holds, because freeing space on a full volume takes some.

use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;
use rumormq_machine::files::DirectoryFiles;

use super::names::DISK_RESERVE_FILE;

/// The size of the reserve, unless that is more than a quarter of the space that the state can have.
pub(super) const DISK_RESERVE_BYTES: u64 = 4 << 20;
/// The step in which the reserve grows, and the allowance for what a write needs beyond its bytes.
const DISK_RESERVE_STEP_BYTES: u64 = 64 << 10;
/// A volume with this much free space needs no reserve.
const FREE_BYTES_NEEDING_NO_RESERVE: u64 = 1 << 50;

/// The reserve of a data directory. It is a help only, so its errors are not reported.
#[derive(Debug, Default)]
pub(super) struct DiskSpaceReserve {
    size: AtomicU64,
    /// Held while space is lent, so that the reserve does not take it back too early.
    lending: Mutex<()>,
}

impl DiskSpaceReserve {
    /// Finds the reserve that an earlier start has left.
    pub fn find(files: &dyn DirectoryFiles) -> DiskSpaceReserve {
        let size = files.open_to_read(DISK_RESERVE_FILE).and_then(|file| file.size()).unwrap_or(0);
        DiskSpaceReserve { size: size.into(), ..DiskSpaceReserve::default() }
    }

    /// Returns its size in bytes.
    pub fn size(&self) -> u64 {
        self.size.load(Ordering::Relaxed)
    }

    /// Frees room for writing `bytes`, as far as there is any, and does the work.
    pub fn lend<T>(&self, files: &dyn DirectoryFiles, bytes: u64, work: impl FnOnce() -> T) -> T {
        let _lending = self.lending.lock();
        let size = self.size().saturating_sub(bytes + DISK_RESERVE_STEP_BYTES);
        // Some file systems reuse space only after a sync.
        let shrink =
            || files.open(DISK_RESERVE_FILE).and_then(|file| file.resize(size).and_then(|()| file.sync()));
        if size < self.size() && shrink().is_ok() {
            self.size.store(size, Ordering::Relaxed);
        }
        work()
    }

    /// Grows the reserve, as far as the volume has room. `state_bytes` is the size of the segments.
    pub fn refill(&self, files: &dyn DirectoryFiles, state_bytes: u64) {
        let _lending = self.lending.lock();
        let size = self.size();
        if size >= DISK_RESERVE_BYTES {
            return;
        }
        let Some(free) = files.free_bytes().ok().filter(|free| *free < FREE_BYTES_NEEDING_NO_RESERVE) else {
            return;
        };
        let wanted = DISK_RESERVE_BYTES
            .min((free + size + state_bytes) / 4)
            .min(size + free.saturating_sub(DISK_RESERVE_STEP_BYTES));
        if wanted < size + DISK_RESERVE_STEP_BYTES && wanted < DISK_RESERVE_BYTES {
            return;
        }
        let Ok(file) = files.open(DISK_RESERVE_FILE) else { return };
        // Zeros would take no space on a file system that compresses.
        let noise: Vec<u8> =
            (0..DISK_RESERVE_STEP_BYTES as u32 / 4).flat_map(|at| scramble(at).to_le_bytes()).collect();
        let _ = (size..wanted)
            .step_by(DISK_RESERVE_STEP_BYTES as usize)
            .try_for_each(|at| file.write(at, &noise[..DISK_RESERVE_STEP_BYTES.min(wanted - at) as usize]));
        self.size.store(file.size().unwrap_or(size), Ordering::Relaxed);
    }
}

fn scramble(number: u32) -> u32 {
    let mixed = number.wrapping_mul(0x9e37_79b1);
    (mixed ^ mixed >> 15).wrapping_mul(0x85eb_ca6b)
}
