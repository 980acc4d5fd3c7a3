//! A directory in memory. It has a capacity, can fail, and returns the states that a crash can leave.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_machine::files::{DirectoryFiles, File};

use super::Random;
use crate::store::{DataDir, FsyncMode, StateFile, StoreError};

const SECTOR: usize = 512;

#[derive(Clone, Debug, Default)]
pub struct FakeDisk(pub Arc<Mutex<Volume>>);

#[derive(Debug, Default)]
pub struct Volume {
    now: Image,
    /// The state before `steps`.
    start: Image,
    /// The steps since [`FakeDisk::record`].
    pub steps: Option<Vec<Step>>,
    /// The bytes that all files may have. Without it the volume is so large that it gets no reserve.
    pub capacity: Option<usize>,
    /// The number of steps that succeed before all fail.
    pub steps_left: Option<usize>,
    inodes: usize,
}

#[derive(Clone, Debug, Default)]
struct Image {
    names: BTreeMap<String, usize>,
    contents: BTreeMap<usize, Vec<u8>>,
}

#[derive(Clone, Debug)]
pub enum Step {
    Create(String, usize),
    Rename(String, String),
    Remove(String),
    SyncNames,
    Resize(usize, usize),
    Write(usize, usize, Vec<u8>),
    Sync(usize),
}

impl Image {
    fn apply(&mut self, step: &Step) {
        match step {
            Step::Create(name, inode) => drop(self.names.insert(name.clone(), *inode)),
            Step::Rename(from, to) => {
                let inode = self.names.remove(from);
                self.names.extend(inode.map(|inode| (to.clone(), inode)));
            }
            Step::Remove(name) => drop(self.names.remove(name).map(|inode| self.contents.remove(&inode))),
            Step::Resize(inode, size) => self.resize(*inode, *size),
            Step::Write(inode, offset, bytes) => {
                self.resize(*inode, self.content(*inode).len().max(offset + bytes.len()));
                self.contents.get_mut(inode).unwrap()[*offset..][..bytes.len()].copy_from_slice(bytes);
            }
            Step::SyncNames | Step::Sync(_) => {}
        }
    }

    fn resize(&mut self, inode: usize, size: usize) {
        let content = self.contents.entry(inode).or_default();
        content.truncate(size);
        content.extend_from_slice(&vec![0; size - content.len()]);
    }

    fn content(&self, inode: usize) -> &[u8] {
        self.contents.get(&inode).map_or(&[], |content| content)
    }

    fn used(&self) -> usize {
        self.names.values().map(|inode| self.content(*inode).len()).sum()
    }
}

impl FakeDisk {
    pub fn with_capacity(bytes: usize) -> FakeDisk {
        FakeDisk(Arc::new(Mutex::new(Volume { capacity: Some(bytes), ..Volume::default() })))
    }

    pub fn dir(&self) -> Arc<DataDir> {
        Arc::new(DataDir::unlocked(Path::new("data"), Box::new(self.clone())))
    }

    pub fn start(&self) -> Result<StateFile, StoreError> {
        StateFile::open(self.dir(), FsyncMode::Yes)
    }

    /// Takes everything as synced, and begins to record the steps.
    pub fn record(&self) {
        let mut volume = self.0.lock();
        (volume.start, volume.steps) = (volume.now.clone(), Some(Vec::new()));
    }

    pub fn step_count(&self) -> usize {
        self.0.lock().steps.as_ref().map_or(0, Vec::len)
    }

    pub fn used(&self) -> usize {
        self.0.lock().now.used()
    }

    pub fn copy(&self) -> FakeDisk {
        let volume = self.0.lock();
        FakeDisk(Arc::new(Mutex::new(Volume {
            now: volume.now.clone(),
            inodes: volume.inodes,
            ..Volume::default()
        })))
    }

    /// Returns the disk after `count` recorded steps. With `power_cut`, any sector or name that was not synced is lost.
    pub fn after(&self, count: usize, mut power_cut: Option<&mut Random>) -> FakeDisk {
        let volume = self.0.lock();
        let (steps, mut now) = (&volume.steps.as_ref().unwrap()[..count], volume.start.clone());
        // A sector that lacks a write also lacks the later ones.
        let mut stale = BTreeSet::new();
        for (at, step) in steps.iter().enumerate() {
            let is_synced = steps[at..].iter().any(|later| match (step, later) {
                (Step::Resize(inode, _) | Step::Write(inode, ..), Step::Sync(synced)) => inode == synced,
                (Step::Create(..) | Step::Rename(..) | Step::Remove(_), Step::SyncNames) => true,
                _ => false,
            });
            match (power_cut.as_mut().filter(|_| !is_synced), step) {
                (None, _) => now.apply(step),
                (Some(random), Step::Write(inode, offset, bytes)) => {
                    let (first, rest) = bytes.split_at((SECTOR - offset % SECTOR).min(bytes.len()));
                    let (mut offset, odds) = (*offset, [1, 2, 8, 1000][random.below(4)]);
                    for sector in [first].into_iter().chain(rest.chunks(SECTOR)) {
                        stale.extend((random.below(odds) == 0).then_some((*inode, offset / SECTOR)));
                        if !stale.contains(&(*inode, offset / SECTOR)) {
                            now.apply(&Step::Write(*inode, offset, sector.to_vec()));
                        }
                        offset += sector.len();
                    }
                }
                (Some(random), _) => {
                    if random.below(2) == 0 {
                        now.apply(step);
                    }
                }
            }
        }
        FakeDisk(Arc::new(Mutex::new(Volume { now, inodes: volume.inodes, ..Volume::default() })))
    }

    /// Returns the names that end with `suffix`.
    pub fn named(&self, suffix: &str) -> Vec<String> {
        self.names().unwrap().into_iter().filter(|name| name.ends_with(suffix)).collect()
    }

    /// Changes the content of a file, which is created if it is missing.
    pub fn edit(&self, name: &str, edit: impl FnOnce(&mut Vec<u8>)) {
        self.open(name).unwrap();
        let inode = self.inode(name).unwrap();
        edit(self.0.lock().now.contents.entry(inode).or_default());
    }

    fn inode(&self, name: &str) -> io::Result<usize> {
        self.0.lock().now.names.get(name).copied().ok_or(io::ErrorKind::NotFound.into())
    }

    fn take(&self, mut step: Step) -> io::Result<()> {
        let (mut volume, mut taken) = (self.0.lock(), Ok(()));
        if let Some(left) = &mut volume.steps_left {
            *left = left.checked_sub(1).ok_or(io::Error::other("the disk fails"))?;
        }
        if let (Some(capacity), Step::Write(inode, offset, bytes)) = (volume.capacity, &mut step) {
            let limit = volume.now.content(*inode).len() + capacity.saturating_sub(volume.now.used());
            if *offset + bytes.len() > limit {
                bytes.truncate(limit.saturating_sub(*offset));
                taken = Err(io::ErrorKind::StorageFull.into());
            }
        }
        volume.now.apply(&step);
        if let Some(steps) = &mut volume.steps {
            steps.push(step);
        }
        taken
    }
}

impl DirectoryFiles for FakeDisk {
    fn names(&self) -> io::Result<Vec<String>> {
        Ok(self.0.lock().now.names.keys().cloned().collect())
    }

    fn has(&self, name: &str) -> io::Result<bool> {
        Ok(self.inode(name).is_ok())
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        self.inode(name).map(|inode| self.0.lock().now.content(inode).to_vec())
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn File>> {
        if !self.has(name)? {
            self.0.lock().inodes += 1;
            let inode = self.0.lock().inodes;
            self.take(Step::Create(name.to_owned(), inode))?;
        }
        self.open_to_read(name)
    }

    fn open_to_read(&self, name: &str) -> io::Result<Box<dyn File>> {
        Ok(Box::new(FakeFile(self.clone(), self.inode(name)?)))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.inode(from)?;
        self.take(Step::Rename(from.to_owned(), to.to_owned()))?;
        self.sync_names()
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.inode(name)?;
        self.take(Step::Remove(name.to_owned()))
    }

    fn sync_names(&self) -> io::Result<()> {
        self.take(Step::SyncNames)
    }

    fn free_bytes(&self) -> io::Result<u64> {
        let volume = self.0.lock();
        Ok(volume.capacity.map_or(1 << 60, |capacity| capacity.saturating_sub(volume.now.used()) as u64))
    }
}

#[derive(Debug)]
struct FakeFile(FakeDisk, usize);

impl File for FakeFile {
    fn size(&self) -> io::Result<u64> {
        Ok(self.0.0.lock().now.content(self.1).len() as u64)
    }

    fn resize(&self, size: u64) -> io::Result<()> {
        self.0.take(Step::Resize(self.1, size as usize))
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let (volume, range) = (self.0.0.lock(), offset as usize..offset as usize + out.len());
        out.copy_from_slice(volume.now.content(self.1).get(range).ok_or(io::ErrorKind::UnexpectedEof)?);
        Ok(())
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.0.take(Step::Write(self.1, offset as usize, bytes.to_vec()))
    }

    fn sync(&self) -> io::Result<()> {
        self.0.take(Step::Sync(self.1))
    }
}
