//! Forwards that their destination has accepted and not released. A session that has moved from there may still need
//! them. So may the destination, if it crashes before it has stored them.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Instant;

use super::limits::ForwardLimits;
use super::wire::Publication;
use crate::message::Message;

/// A forwarded publish that is replayed to the next owner of a session.
#[derive(Clone, Debug)]
pub struct Replayed {
    /// The number of the publish, and its stamp if it was retained.
    pub publication: Publication,
    /// The message.
    pub message: Arc<Message>,
}

/// Accepted forwards by their position in the stream, oldest first, each with the time at which it was appended. They take at most half as much room as the stream
/// may. Beyond that the oldest are dropped, so that a session that no node takes over does not slow down publishers.
#[derive(Debug, Default)]
pub struct ReplayableForwards {
    forwards: VecDeque<(u64, Replayed, Instant)>,
    bytes: usize,
    released: u64,
    dropped: u64,
}

impl ReplayableForwards {
    /// Returns the position of the last forward that the destination has released.
    pub fn released(&self) -> u64 {
        self.released
    }

    /// Keeps an accepted forward.
    pub fn push(&mut self, sequence: u64, replayed: Replayed, since: Instant, limits: &ForwardLimits) {
        self.bytes += replayed.message.size();
        self.forwards.push_back((sequence, replayed, since));
        while self.forwards.len() > limits.messages / 2 || self.bytes > limits.bytes / 2 {
            self.pop();
            self.dropped += 1;
        }
    }

    /// Drops the forwards up to this position.
    pub fn release(&mut self, released: u64) {
        self.released = released;
        while self.forwards.front().is_some_and(|(sequence, ..)| *sequence <= released) {
            self.pop();
        }
        if self.forwards.is_empty() {
            self.forwards = VecDeque::new();
        }
    }

    /// Returns the forwards after this position.
    pub fn after(&self, position: u64) -> impl ExactSizeIterator<Item = &(u64, Replayed, Instant)> {
        self.forwards.range(self.forwards.partition_point(|(sequence, ..)| *sequence <= position)..)
    }

    /// Removes and returns the forwards after this position, oldest first.
    pub fn take_after(&mut self, position: u64) -> VecDeque<(u64, Replayed, Instant)> {
        let first = self.forwards.partition_point(|(sequence, ..)| *sequence <= position);
        let taken = self.forwards.split_off(first);
        self.bytes -= taken.iter().map(|(_, replayed, _)| replayed.message.size()).sum::<usize>();
        taken
    }

    /// Returns how many forwards were dropped because there was no room, and resets that number.
    pub fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }

    fn pop(&mut self) {
        if let Some((_, replayed, _)) = self.forwards.pop_front() {
            self.bytes -= replayed.message.size();
        }
    }
}
