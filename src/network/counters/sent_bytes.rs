//! Counts the bytes that this node sends to other nodes.

use std::sync::atomic::{AtomicU64, Ordering};

use prometheus::{IntCounter, IntCounterVec};
use rumormq_machine::socket::PacketCount;
use rumormq_wire::{BytesByPurpose, TrafficPurpose};

/// The bytes sent to other nodes, with a counter for each [`TrafficPurpose`]. Clones share the counters.
#[derive(Clone, Debug)]
pub struct SentByteCounters([IntCounter; TrafficPurpose::ALL.len()]);

impl SentByteCounters {
    pub(super) fn new(family: &IntCounterVec) -> SentByteCounters {
        SentByteCounters(TrafficPurpose::ALL.map(|purpose| family.with_label_values(&[purpose.label()])))
    }

    /// Returns the counter for datagrams and handshakes.
    pub fn membership(&self) -> &IntCounter {
        &self.0[TrafficPurpose::Membership as usize]
    }

    /// Counts a write with this content, which has taken `written` bytes after compression and encryption.
    pub fn add_write(&self, content: BytesByPurpose, written: usize) {
        for (counter, bytes) in
            self.0.iter().zip(content.scaled_to(written).0).filter(|(_, bytes)| *bytes > 0)
        {
            counter.inc_by(bytes);
        }
    }

    /// Returns the bytes since the node's start.
    pub fn totals(&self) -> BytesByPurpose {
        BytesByPurpose(self.0.each_ref().map(IntCounter::get))
    }
}

/// Adds the Ethernet frames of a TCP connection to a counter. Only the kernel knows them, so they are counted on request.
#[derive(Debug)]
pub struct TcpWireMeter {
    packets: PacketCount,
    counted: AtomicU64,
    counter: IntCounter,
}

impl TcpWireMeter {
    /// Creates the meter of a new connection.
    pub fn new(packets: PacketCount, counter: IntCounter) -> TcpWireMeter {
        TcpWireMeter { packets, counted: AtomicU64::new(0), counter }
    }

    /// Counts the frames since the last call.
    pub fn update(&self) {
        let all = self.packets.wire_bytes().unwrap_or(0);
        self.counter.inc_by(all.saturating_sub(self.counted.fetch_max(all, Ordering::Relaxed)));
    }
}
