//! A file for redb that keeps all writes in memory. redb repairs a file when it opens it, and ours must stay as it is.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use parking_lot::Mutex;
use redb::{BackendError, StorageBackend};
use rumormq_machine::files::File;

const OVERLAY_PAGE_BYTES: u64 = 4096;

/// A file, or nothing, and the pages that were written over it.
#[derive(Clone, Debug, Default)]
pub(super) struct CopyOnWriteFile(Arc<Mutex<FileWithPageOverlay>>);

#[derive(Debug, Default)]
struct FileWithPageOverlay {
    file: Option<Box<dyn File>>,
    /// The bytes of the file that were not cut off.
    file_len: u64,
    len: u64,
    pages: BTreeMap<u64, Vec<u8>>,
}

impl CopyOnWriteFile {
    pub fn over(file: Box<dyn File>) -> io::Result<CopyOnWriteFile> {
        let len = file.size()?;
        let layers = FileWithPageOverlay { file: Some(file), file_len: len, len, pages: BTreeMap::new() };
        Ok(CopyOnWriteFile(Arc::new(Mutex::new(layers))))
    }

    /// Returns the whole content.
    pub fn content(&self) -> io::Result<Vec<u8>> {
        let layers = self.0.lock();
        let mut bytes = vec![0; layers.len as usize];
        layers.read(0, &mut bytes).map(|()| bytes)
    }
}

impl FileWithPageOverlay {
    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let end = offset + out.len() as u64;
        let (below, beyond) = out.split_at_mut((end.min(self.file_len).saturating_sub(offset)) as usize);
        beyond.fill(0);
        self.file.iter().filter(|_| offset < self.file_len).try_for_each(|file| file.read(offset, below))?;
        for (start, page) in self.pages.range(offset - offset % OVERLAY_PAGE_BYTES..end) {
            let (from, to) = (offset.max(*start), end.min(start + OVERLAY_PAGE_BYTES));
            out[(from - offset) as usize..(to - offset) as usize]
                .copy_from_slice(&page[(from - start) as usize..(to - start) as usize]);
        }
        Ok(())
    }
}

impl StorageBackend for CopyOnWriteFile {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.0.lock().len)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        let layers = self.0.lock();
        if offset.saturating_add(out.len() as u64) > layers.len {
            return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
        }
        Ok(layers.read(offset, out)?)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        let mut layers = self.0.lock();
        (layers.len, layers.file_len) = (len, layers.file_len.min(len));
        layers.pages.retain(|start, _| *start < len);
        Ok(())
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        let (mut layers, end) = (self.0.lock(), offset + data.len() as u64);
        for start in (offset - offset % OVERLAY_PAGE_BYTES..end).step_by(OVERLAY_PAGE_BYTES as usize) {
            let mut page = vec![0; OVERLAY_PAGE_BYTES as usize];
            layers.read(start, &mut page)?;
            let (from, to) = (offset.max(start), end.min(start + OVERLAY_PAGE_BYTES));
            page[(from - start) as usize..(to - start) as usize]
                .copy_from_slice(&data[(from - offset) as usize..(to - offset) as usize]);
            layers.pages.insert(start, page);
        }
        Ok(())
    }
}
