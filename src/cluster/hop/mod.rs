//! The frames of many pairs of nodes on one hop: a link, or a line between sites. The folder does no I/O.
//!
//! No hop answers for a routed frame. It drops what it has no room for, and the origin sends that again.
//!
//! | file | job |
//! |---|---|
//! | `queue` | lets acknowledgements overtake, and gives origins equal shares |
//! | `records` | carries a message once for all nodes that get it |
//! | `streams`, `chunks` | let urgent records overtake a long message on a slow hop, and compress all |
//! | `flight` | keeps a long message from filling the queue of the network |
//! | `packer` | turns the frames of a fast link into records, while the link carries any for further nodes |

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod chunks;
mod flight;
mod packer;
mod queue;
mod records;
mod streams;
#[cfg(test)]
mod tests;

pub use chunks::Compression;
pub use flight::Flight;
pub use packer::{Batch, Packer};
pub use queue::HopQueue;
pub use records::{Control, Decoded, Decoder};
pub use streams::{PART_MAX, PartSize, Source, StreamReader, StreamWriter};

/// Reads bytes as the other end of a hop would send them.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let ignore = |_: Decoded<'_>| Ok::<_, crate::cluster::link::MalformedLine>(());
    let _ = Decoder::default().read(&mut data.to_vec(), ignore);
    for is_compressed in [false, true] {
        let _ = StreamReader::new(is_compressed).map(|mut reader| reader.read(&mut &*data, ignore));
    }
}
