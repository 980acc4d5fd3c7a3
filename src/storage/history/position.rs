//! The records that a reader has had.

use serde::{Deserialize, Serialize};

/// The most spans. Beyond that the oldest records count as had, so a position stays small.
const HISTORY_POSITION_SPANS_MAX: usize = 4096;
/// So many spans stay, however old they are.
const HISTORY_POSITION_SPANS_KEPT: usize = 64;

/// The records that a reader has had, or does not want.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryPosition {
    /// No record up to this stamp is wanted.
    floor: u64,
    /// In order. Those of a track do not touch each other.
    spans: Vec<HistoryTrackSpan>,
}

/// The records of a track with stamps above `after`, up to `last`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct HistoryTrackSpan {
    track: u64,
    after: u64,
    last: u64,
}

impl HistoryPosition {
    /// Returns the position of a reader that wants all records above this stamp.
    pub fn above(floor: u64) -> HistoryPosition {
        HistoryPosition { floor, spans: Vec::new() }
    }

    /// Returns the highest stamp from `stamp` on up to which no record of a track is wanted.
    pub fn skip(&self, track: u64, stamp: u64) -> u64 {
        let stamp = stamp.max(self.floor);
        let span = self.spans.get(self.first_span_index_reaching(track, stamp));
        span.filter(|span| span.track == track && span.after <= stamp).map_or(stamp, |span| span.last)
    }

    /// Returns whether the record of a track with this stamp is wanted.
    pub fn wants(&self, track: u64, stamp: u64) -> bool {
        self.skip(track, stamp.saturating_sub(1)) < stamp
    }

    /// Notes that the reader has had the records of a track above `after`, up to `last`.
    pub fn add(&mut self, track: u64, after: u64, last: u64) {
        if last <= after.max(self.floor) {
            return;
        }
        let from = self.first_span_index_reaching(track, after);
        let touched = self.spans[from..].iter().take_while(|span| span.track == track && span.after <= last);
        let (mut new, mut count) = (HistoryTrackSpan { track, after, last }, 0);
        for span in touched {
            (new.after, new.last, count) = (new.after.min(span.after), new.last.max(span.last), count + 1);
        }
        match count {
            1 => self.spans[from] = new,
            _ => drop(self.spans.splice(from..from + count, [new])),
        }
        if self.spans.len() > HISTORY_POSITION_SPANS_MAX {
            self.floor = self.spans.iter().map(|span| span.last).min().unwrap_or_default().max(self.floor);
            self.forget_through(self.floor);
        }
    }

    /// Adds what the same reader has had in another holding of its session. It wants what either of them wants.
    pub fn merge(&mut self, other: &HistoryPosition) {
        self.floor = self.floor.min(other.floor);
        other.spans.iter().for_each(|span| self.add(span.track, span.after, span.last));
    }

    /// Returns whether the reader has had all that it has had at `other`, and more.
    pub fn is_beyond(&self, other: &HistoryPosition) -> bool {
        let mut both = self.clone();
        both.merge(other);
        both == *self && self != other
    }

    /// Like [`HistoryPosition::forget_through`], if there are many spans. A node whose time was set keeps records for longer,
    /// and the reader would get them again.
    pub fn forget_surplus_through(&mut self, stamp: u64) {
        if self.spans.len() > HISTORY_POSITION_SPANS_KEPT {
            self.forget_through(stamp);
        }
    }

    /// Forgets the spans that end by this stamp, because no node has their tracks any more.
    pub fn forget_through(&mut self, stamp: u64) {
        self.spans.retain(|span| span.last > stamp);
    }

    /// Returns the index of the first span that is of a later track, or of this one and ends at this stamp or later.
    fn first_span_index_reaching(&self, track: u64, stamp: u64) -> usize {
        self.spans.partition_point(|span| (span.track, span.last) < (track, stamp))
    }
}
