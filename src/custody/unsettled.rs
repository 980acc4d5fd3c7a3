//! The parts of a received stream that are only in this node's memory.
//!
//! A part is settled when the stored sessions that got its messages have acknowledged them, or when the messages are
//! written. The origin is told nothing beyond the first part that is not settled, so its publishers go on waiting.

use std::collections::VecDeque;

/// The unsettled parts of one stream, oldest first. Each is known by its first forward, and has the position `P` before
/// that. The origin's window limits their number.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unsettled<P>(VecDeque<(u64, P)>);

impl<P: Copy> Unsettled<P> {
    /// Notes that a part begins with the forward `sequence`.
    pub fn handle_begun(&mut self, sequence: u64, before: P) {
        assert!(self.0.back().is_none_or(|(last, _)| *last < sequence), "a forward is delivered twice");
        self.0.push_back((sequence, before));
    }

    /// Notes that the part which begins with this forward is settled. Returns whether it was the first.
    pub fn handle_settled(&mut self, sequence: u64) -> bool {
        let at = self.0.binary_search_by_key(&sequence, |(first, _)| *first).ok();
        at.and_then(|at| self.0.remove(at));
        at == Some(0)
    }

    /// Returns the position before the first unsettled part, if there is one.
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
        let mut parts = Unsettled::default();
        [3, 8, 20].into_iter().for_each(|first| parts.handle_begun(first, first - 1));
        assert!(!parts.handle_settled(8) && !parts.handle_settled(9));
        assert_eq!(parts.limit(), Some(2));
        assert!(parts.handle_settled(3));
        assert_eq!(parts.limit(), Some(19));
        assert!(parts.handle_settled(20));
        assert_eq!(parts.limit(), None);
    }
}
