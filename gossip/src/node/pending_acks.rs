//! Acknowledgements that arrived before something that their sender had written earlier.
//!
//! When a member has acknowledged a change, this node may rely on having everything that the member wrote before. For
//! example, once a route is acknowledged, every message that was retained there before has arrived here. So such an
//! acknowledgement counts only when the member's lanes have come to where they were when it was sent.

use std::collections::VecDeque;

use crate::delta::SetId;

/// One member's acknowledgements that do not count yet, in the order of arrival.
#[derive(Debug, Default)]
pub(super) struct PendingAcks(VecDeque<PendingAck>);

#[derive(Debug)]
struct PendingAck {
    set: SetId,
    seq: u64,
    /// The sequence numbers that lanes of the member must reach first.
    missing: Vec<(SetId, u64)>,
}

impl PendingAcks {
    /// Most acknowledgements that are complete apart. Further ones are merged with the last one, and count when that
    /// does.
    const MAX: usize = 64;

    pub fn add(&mut self, set: SetId, seq: u64, missing: Vec<(SetId, u64)>) {
        let is_full = self.0.len() >= PendingAcks::MAX;
        let last = self.0.iter_mut().rev().find(|ack| ack.set == set);
        match last {
            // The member repeated its acknowledgement after it had written more. The first one is enough.
            Some(last) if last.seq >= seq => {}
            Some(last) if is_full => *last = PendingAck { set, seq, missing },
            _ => self.0.push_back(PendingAck { set, seq, missing }),
        }
    }

    /// Returns the highest sequence number that is acknowledged in a set, or 0.
    pub fn highest(&self, set: SetId) -> u64 {
        self.0.iter().rfind(|ack| ack.set == set).map_or(0, |ack| ack.seq)
    }

    /// Removes and returns the acknowledgements that count now that a lane of the member has come to `seq`.
    pub fn take_complete(&mut self, set: SetId, seq: u64) -> Vec<(SetId, u64)> {
        let mut complete = Vec::new();
        self.0.retain_mut(|ack| {
            ack.missing.retain(|(missing, head)| *missing != set || *head > seq);
            if ack.missing.is_empty() {
                complete.push((ack.set, ack.seq));
            }
            !ack.missing.is_empty()
        });
        complete
    }
}
