//! The file `state.extent`: a witness of how far the log reaches.
//!
//! A log alone cannot tell a lost end from an end that was never written. So the extent is written after each sync of
//! the log. It is not synced itself, which would double the cost. After a power cut it may say too little.

use std::io;

use super::entry::read_u32_at;
use crate::store::StoreError;
use crate::store::disk::DataDirIo;
use crate::store::names::LOG_EXTENT_FILE;

/// The part of the log that is known to be complete.
#[derive(Clone, Copy, Debug)]
pub struct CompleteLogExtent {
    /// The number of the oldest segment. It is on disk before older segments are removed.
    pub first: u32,
    /// The number of the newest segment.
    pub last: u32,
    /// The end of the last synced batch in the newest segment.
    pub end: u32,
}

impl CompleteLogExtent {
    /// Reads the file. Returns `None` if it is missing or damaged.
    pub fn read(disk: &DataDirIo) -> Result<Option<CompleteLogExtent>, StoreError> {
        match disk.files().read(LOG_EXTENT_FILE) {
            Ok(bytes) => Ok(CompleteLogExtent::decode(&bytes)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(disk.failed("read", LOG_EXTENT_FILE)(error)),
        }
    }

    fn decode(bytes: &[u8]) -> Option<CompleteLogExtent> {
        let bytes = bytes.get(..16)?;
        let extent = CompleteLogExtent {
            first: read_u32_at(bytes, 0),
            last: read_u32_at(bytes, 4),
            end: read_u32_at(bytes, 8),
        };
        (extent.encode() == bytes).then_some(extent)
    }

    pub fn encode(self) -> Vec<u8> {
        let mut bytes = [self.first, self.last, self.end].map(u32::to_le_bytes).concat();
        bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
        bytes
    }
}
