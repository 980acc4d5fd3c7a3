//! The disk of a simulated machine. It can be slow or full, and loses what was not synced when the power fails.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_machine::files::{DirectoryFiles, File};
use support::random::Random;

use super::Millis;

/// The free space of a disk that is not full. It is so large that a node keeps no reserve, which would cost memory.
const FREE_BYTES: u64 = 1 << 50;

/// The contents of all files, by name.
pub type Contents = BTreeMap<String, Vec<u8>>;

#[derive(Debug, Default)]
pub struct Disk {
    /// The files as the machine reads them.
    files: Contents,
    /// The files on the medium.
    durable: Contents,
    /// The steps that were done to `files` and not to `durable`.
    steps: Vec<Step>,
    /// The process that may use the disk. Files that an earlier one has opened fail.
    process: u64,
    /// Whether the present work has read or synced. Writes alone only fill the kernel's cache.
    needs_medium: bool,
    /// The time that work with the medium takes beyond the usual one.
    pub slowness: Millis,
    /// Whether the present work has changed a file.
    has_written: bool,
    /// Whether no work that changes a file ends.
    pub hangs: bool,
    pub is_full: bool,
    pub power_cuts: u64,
    /// The bytes that other programs leave for the files, unless there is no limit.
    pub capacity: Option<u64>,
    /// The next so many reads fail with EIO.
    pub failing_reads: u32,
    /// The next so many syncs fail with EIO.
    pub failing_syncs: u32,
}

#[derive(Clone, Debug)]
enum Step {
    Resize(String, usize),
    Write(String, usize, Vec<u8>),
    Rename(String, String),
    Remove(String),
    Sync,
}

impl Step {
    fn apply(&self, files: &mut Contents) {
        match self {
            Step::Resize(name, size) => files.entry(name.clone()).or_default().resize(*size, 0),
            Step::Write(name, offset, bytes) => {
                let file = files.entry(name.clone()).or_default();
                file.resize(file.len().max(offset + bytes.len()), 0);
                file[*offset..offset + bytes.len()].copy_from_slice(bytes);
            }
            Step::Rename(from, to) => {
                let file = files.remove(from).unwrap_or_default();
                files.insert(to.clone(), file);
            }
            Step::Remove(name) => drop(files.remove(name)),
            Step::Sync => {}
        }
    }
}

impl Disk {
    /// Returns the bytes of all files.
    pub fn used(&self) -> u64 {
        self.files.values().map(|file| file.len() as u64).sum()
    }

    fn free(&self) -> u64 {
        if self.is_full { 0 } else { self.capacity.map_or(FREE_BYTES, |it| it.saturating_sub(self.used())) }
    }

    /// Returns whether the work since the last call has to wait for the medium.
    pub fn take_needs_medium(&mut self) -> bool {
        std::mem::take(&mut self.needs_medium)
    }

    /// Returns whether the work since the last call hangs.
    pub fn take_hangs(&mut self) -> bool {
        std::mem::take(&mut self.has_written) && self.hangs
    }

    /// Lets the steps reach the medium that a sync has waited for.
    pub fn finish(&mut self) {
        self.keep_synced(self.steps.len());
    }

    fn keep_synced(&mut self, within: usize) -> usize {
        let synced = self.steps[..within].iter().rposition(|step| matches!(step, Step::Sync));
        let count = synced.map_or(0, |at| at + 1);
        self.steps.drain(..count).for_each(|step| step.apply(&mut self.durable));
        within - count
    }

    /// Ends the work of the process at any step. Of the writes after the last sync, any may be on the medium.
    pub fn lose_power(&mut self, random: &mut Random) {
        let unsynced = self.keep_synced(random.below(self.steps.len() + 1));
        for step in std::mem::take(&mut self.steps).into_iter().take(unsynced) {
            if !matches!(step, Step::Write(..)) || random.share() < 0.5 {
                step.apply(&mut self.durable);
            }
        }
        self.files = self.durable.clone();
        self.power_cuts += 1;
    }

    pub fn end_process(&mut self) {
        self.process += 1;
    }

    /// Returns a copy of all files, as a snapshot of the volume has them.
    pub fn snapshot(&self) -> Contents {
        self.durable.clone()
    }

    /// Flips one bit in the segments of the state.
    pub fn flip_bit(&mut self, random: &mut Random) {
        let mut contents = self.files.clone();
        let mut segments: Vec<_> =
            contents.iter_mut().filter(|(name, it)| name.starts_with("state-") && !it.is_empty()).collect();
        if !segments.is_empty() {
            let (_, segment) = segments.swap_remove(random.below(segments.len()));
            let at = random.below(segment.len());
            segment[at] ^= 1 << random.below(8);
        }
        self.restore(contents);
    }

    /// Replaces all files.
    pub fn restore(&mut self, contents: Contents) {
        (self.files, self.durable, self.steps) = (contents.clone(), contents, Vec::new());
    }
}

/// The disk as one process uses it.
#[derive(Clone, Debug)]
pub struct Mounted {
    disk: Arc<Mutex<Disk>>,
    process: u64,
}

impl Mounted {
    pub fn new(disk: Arc<Mutex<Disk>>) -> Mounted {
        let process = disk.lock().process;
        Mounted { disk, process }
    }

    fn take(&self, step: Step) -> io::Result<()> {
        let mut disk = self.disk.lock();
        if disk.process != self.process {
            return Err(io::Error::other("the process has ended"));
        }
        if let Step::Write(name, offset, bytes) = &step
            && (disk.is_full
                || disk.free()
                    < (offset + bytes.len()).saturating_sub(disk.files.get(name).map_or(0, Vec::len)) as u64)
        {
            return Err(io::ErrorKind::StorageFull.into());
        }
        disk.needs_medium |= matches!(step, Step::Sync);
        if matches!(step, Step::Sync) {
            fail_if_due(&mut disk.failing_syncs)?;
        }
        step.apply(&mut disk.files);
        disk.steps.push(step);
        disk.has_written = true;
        Ok(())
    }

    fn with_file<T>(&self, name: &str, look: impl FnOnce(&[u8]) -> T) -> io::Result<T> {
        self.disk.lock().files.get(name).map(|file| look(file)).ok_or(io::ErrorKind::NotFound.into())
    }
}

fn fail_if_due(failures: &mut u32) -> io::Result<()> {
    const EIO: i32 = 5;
    let Some(left) = failures.checked_sub(1) else { return Ok(()) };
    *failures = left;
    Err(io::Error::from_raw_os_error(EIO))
}

impl DirectoryFiles for Mounted {
    fn names(&self) -> io::Result<Vec<String>> {
        Ok(self.disk.lock().files.keys().cloned().collect())
    }

    fn has(&self, name: &str) -> io::Result<bool> {
        Ok(self.disk.lock().files.contains_key(name))
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        self.with_file(name, <[u8]>::to_vec)
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn File>> {
        if self.with_file(name, |_| ()).is_err() {
            self.take(Step::Resize(name.to_owned(), 0))?;
        }
        Ok(Box::new(OpenFile(self.clone(), name.to_owned())))
    }

    fn open_to_read(&self, name: &str) -> io::Result<Box<dyn File>> {
        self.with_file(name, |_| ())?;
        Ok(Box::new(OpenFile(self.clone(), name.to_owned())))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.with_file(from, |_| ())?;
        self.take(Step::Rename(from.to_owned(), to.to_owned()))?;
        self.take(Step::Sync)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.with_file(name, |_| ())?;
        self.take(Step::Remove(name.to_owned()))
    }

    fn sync_names(&self) -> io::Result<()> {
        self.take(Step::Sync)
    }

    fn free_bytes(&self) -> io::Result<u64> {
        Ok(self.disk.lock().free())
    }
}

#[derive(Debug)]
struct OpenFile(Mounted, String);

impl File for OpenFile {
    fn size(&self) -> io::Result<u64> {
        self.0.with_file(&self.1, |file| file.len() as u64)
    }

    fn resize(&self, size: u64) -> io::Result<()> {
        self.0.take(Step::Resize(self.1.clone(), size as usize))
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.0.disk.lock().needs_medium = true;
        fail_if_due(&mut self.0.disk.lock().failing_reads)?;
        let range = offset as usize..offset as usize + out.len();
        let read =
            self.0.with_file(&self.1, |file| file.get(range).map(|bytes| out.copy_from_slice(bytes)))?;
        read.ok_or(io::ErrorKind::UnexpectedEof.into())
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.0.take(Step::Write(self.1.clone(), offset as usize, bytes.to_vec()))
    }

    fn sync(&self) -> io::Result<()> {
        self.0.take(Step::Sync)
    }
}
