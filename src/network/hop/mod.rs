//! Queues and encodes the frames of many pairs of nodes on one hop: a link or a WAN link. The folder does no I/O.
//!
//! For example, node `a` reaches `c` and `d` only through `b`. A client's publish to `news` with subscribers on both
//! crosses the hop from `a` to `b` once. The second frame only refers to the first.
//!
//! A hop does not guarantee delivery. It drops routed frames when its queue is full, and their origin sends them again.
//!
//! | file | job |
//! |---|---|
//! | `queue` | lets acknowledgements and urgent publishes overtake, and drops expired messages |
//! | `fair` | gives origins equal shares, and replaces messages of `latest_only` topics |
//! | `records` | carries a message once for all nodes that get it |
//! | `streams`, `chunks` | let urgent records overtake a long message on a slow hop, and compress all |
//! | `background` | lets all other frames overtake a long transfer of retained messages |
//! | `flight` | keeps a long message from filling the queue of a WAN link |
//! | `packer` | turns the frames of a fast link into records, while the link carries any for further nodes |

// This module reads input from peers, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod background;
mod chunks;
mod fair;
mod flight;
mod packer;
mod queue;
mod records;
mod streams;
#[cfg(test)]
mod tests;

pub use chunks::CompressionWindow;
pub use flight::LongFrameCongestionWindow;
pub use packer::{LinkWriteBatch, RelayedFrameDedupEncoder};
pub use queue::{HopDrops, HopQueue, QueuedFrame};
pub use records::{HopDecoderOutput, HopRecordDecoder, WanControl};
pub use streams::{
    HopFrameRole, HopFrameSource, HopWrite, HopWriteLimits, HopWriteSize, NON_URGENT_WRITE_BYTES_MAX,
    SlowHopReader, SlowHopWriter,
};

/// Fuzzes the decoders with `data` as the bytes received from a peer.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let ignore = |_: HopDecoderOutput<'_>| Ok::<_, crate::link::MalformedWanFrame>(());
    let _ = HopRecordDecoder::default().read(&mut data.to_vec(), ignore);
    for is_compressed in [false, true] {
        let _ = SlowHopReader::new(is_compressed).map(|mut reader| reader.read(&mut &*data, ignore));
    }
}
