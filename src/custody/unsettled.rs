//! Tracks the ranges (*parts*) of an origin's forwarded messages that are only in this node's memory.
//!
//! A part is settled when the persistent sessions that got its messages have acknowledged them, or when the messages
//! are written. The origin is told nothing beyond the first part that is not settled, so its publishers go on waiting.

use std::collections::VecDeque;

/// The ranges of one origin's forwarded messages that are neither saved nor acknowledged by their subscribers, oldest
/// first. Each has its first sequence number, and the stream position `P` before it. The origin's window limits their
/// number.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UnsavedForwardRanges<P>(VecDeque<(u64, P)>);

impl<P: Copy> UnsavedForwardRanges<P> {
    /// Notes that a range of unsaved forwarded messages begins at `sequence`. `before` is the stream position before
    /// it.
    pub fn handle_begun(&mut self, sequence: u64, before: P) {
        assert!(self.0.back().is_none_or(|(last, _)| *last < sequence), "a forward is delivered twice");
        self.0.push_back((sequence, before));
    }

    /// Removes the range of messages that begins at `sequence`, which is now saved or acknowledged by its subscribers.
    /// Returns whether it was the oldest range.
    pub fn handle_settled(&mut self, sequence: u64) -> bool {
        let at = self.0.binary_search_by_key(&sequence, |(first, _)| *first).ok();
        at.and_then(|at| self.0.remove(at));
        at == Some(0)
    }

    /// Returns the highest position that may be acknowledged to the origin, if unsaved messages limit that.
    #[inline]
    pub fn limit(&self) -> Option<P> {
        self.0.front().map(|(_, before)| *before)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_unsettled_part_is_the_limit() {
        let mut parts = UnsavedForwardRanges::default();
        [3, 8, 20].into_iter().for_each(|first| parts.handle_begun(first, first - 1));
        assert!(!parts.handle_settled(8) && !parts.handle_settled(9));
        assert_eq!(parts.limit(), Some(2));
        assert!(parts.handle_settled(3));
        assert_eq!(parts.limit(), Some(19));
        assert!(parts.handle_settled(20));
        assert_eq!(parts.limit(), None);
    }
}
