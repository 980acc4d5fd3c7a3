//! Sends early copies of a stream's urgent forwards.
//!
//! For example, forwards 1 to 6,000 wait, and 6,001 is an alarm. A copy of 6,001 goes at once, and the destination's sessions
//! [take it ahead](rumormq_session). The forward itself keeps its place, so the stream answers for it as for any other.

use std::collections::VecDeque;
use std::time::Instant;

use rumormq_storage::backlog::BacklogEntry;
use rumormq_wire::forward::ForwardPosition;

use super::{ForwardStream, OutgoingForward};

/// No further copy is sent while this many bytes of copies are not confirmed.
const AHEAD_WINDOW_BYTES: usize = 64 << 10;

/// The early copies that were sent on the current link or path.
#[derive(Debug, Default)]
pub(super) struct CopiesAhead {
    /// The position from which urgent forwards have no copy yet.
    next: u64,
    /// Whether the forward at `next` has to be loaded.
    awaits_load: bool,
    /// The publish of the last copy.
    last: u64,
    /// The position, the publish and the size of each copy that is not confirmed.
    unconfirmed: VecDeque<(u64, u64, usize)>,
    bytes: usize,
}

impl CopiesAhead {
    /// Returns the position of the urgent forward that has to be loaded.
    pub fn awaited(&self) -> Option<u64> {
        self.awaits_load.then_some(self.next)
    }

    fn confirm_while(&mut self, has_arrived: impl Fn(u64, u64) -> bool) {
        while let Some((.., size)) = self.unconfirmed.pop_front_if(|it| has_arrived(it.0, it.1)) {
            self.bytes -= size;
        }
    }
}

impl ForwardStream {
    /// Returns whether [`ForwardStream::poll_ahead`] may have work.
    #[inline]
    pub fn may_send_ahead(&self) -> bool {
        self.ahead.awaits_load || self.log.may_have_urgent(self.ahead.next.max(self.first))
    }

    /// Returns the next early copy, with the publish of the copy before it, or 0. The destination takes no copy after a gap.
    pub fn poll_ahead(&mut self, now: Instant) -> Option<(u64, OutgoingForward<'_>)> {
        let first = self.first;
        self.ahead.confirm_while(|sequence, _| sequence < first);
        self.ahead.awaits_load = false;
        if self.pause == Some(super::StreamPause::All) || self.ahead.bytes >= AHEAD_WINDOW_BYTES {
            return None;
        }
        let sequence = loop {
            let next = self.log.backlog.next_urgent(self.ahead.next.max(first));
            let Some(forward) = next.and_then(|sequence| self.log.entry(sequence)) else {
                (self.ahead.next, self.ahead.awaits_load) = (next.unwrap_or(self.last + 1), next.is_some());
                let from = self.next_to_send();
                self.log.backlog.unload_beyond_gap(from);
                return None;
            };
            self.ahead.next = forward.sequence + 1;
            if forward.is_plain() && !forward.message.is_expired(now) && !self.is_unwanted(forward) {
                break forward.sequence;
            }
        };
        let forward = self.log.entry(sequence)?;
        let after = std::mem::replace(&mut self.ahead.last, forward.publication.number);
        self.ahead.unconfirmed.push_back((sequence, self.ahead.last, forward.size()));
        self.ahead.bytes += forward.size();
        let place = ForwardPosition { sequence, publication: forward.publication };
        let (shares, late) = (forward.shares.as_deref(), forward.receipt.is_none());
        Some((after, OutgoingForward { place, message: &forward.message, shares, again: false, late }))
    }

    /// Handles that the destination has had all urgent publishes up to this number.
    pub fn handle_ahead_ack(&mut self, publish: u64) {
        self.ahead.confirm_while(|_, number| number <= publish);
    }
}
