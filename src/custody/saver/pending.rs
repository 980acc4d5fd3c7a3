//! Values that wait until their batches of changes are written, replicated or synced.

use std::collections::VecDeque;

/// The most values in the queue. A further value is merged into the last one, which then waits for the later batch.
const PENDING_SAVE_ENTRIES_MAX: usize = 64;

/// A queue of values that each wait until a numbered batch of changes is saved, oldest first.
#[derive(Debug)]
pub struct PendingByBatch<T> {
    values: VecDeque<(u64, T)>,
    append: fn(&mut T, T),
}

impl<T> PendingByBatch<T> {
    /// Creates an empty queue. `append` adds the value of a later batch to that of an earlier one.
    pub fn new(append: fn(&mut T, T)) -> PendingByBatch<T> {
        PendingByBatch { values: VecDeque::new(), append }
    }

    /// Adds the value of a batch.
    pub fn push(&mut self, batch: u64, value: T) {
        assert!(self.values.back().is_none_or(|(last, _)| *last <= batch), "batches are out of order");
        match self.values.get_mut(PENDING_SAVE_ENTRIES_MAX - 1) {
            Some((last, earlier)) => {
                *last = batch;
                (self.append)(earlier, value);
            }
            None => self.values.push_back((batch, value)),
        }
    }

    /// Takes the values of the batches up to this one, as one value.
    pub fn take_through(&mut self, batch: u64) -> Option<T> {
        let count = self.values.partition_point(|(number, _)| *number <= batch);
        self.values.drain(..count).map(|(_, value)| value).reduce(|mut all, later| {
            (self.append)(&mut all, later);
            all
        })
    }
}
