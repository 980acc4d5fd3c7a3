//! Finds the urgent messages of a backlog, also in runs that are not loaded.

use rumormq_mqtt::message::first_urgent_number;

use super::{Backlog, BacklogEntry, MessageRun};

impl<T: BacklogEntry> Backlog<T> {
    /// Returns whether there may be an urgent message with at least this number.
    #[inline]
    pub fn may_have_urgent(&self, from: u64) -> bool {
        self.last_urgent >= from.max(1)
    }

    /// Returns the number of the first urgent message from this number on. It is `u64::MAX` if the message has none yet.
    pub fn next_urgent(&mut self, from: u64) -> Option<u64> {
        if !self.may_have_urgent(from) {
            return None;
        }
        let loose = self.loose.range(self.index_of(from)..).find(|it| it.is_urgent()).map(T::number);
        let runs = self.unloaded_from(from).take_while(|run| loose.is_none_or(|it| run.first() < it));
        let sealed = runs.flat_map(MessageRun::urgent_numbers).find(|number| *number >= from);
        let found = loose.into_iter().chain(sealed).min();
        if found.is_none() {
            self.last_urgent = from.saturating_sub(1);
        }
        found
    }

    /// Frees the memory of the runs that were loaded only for their urgent messages. The receiver is at message `from`.
    pub fn unload_beyond_gap(&mut self, from: u64) {
        let gap = self.unloaded_from(from).next().map(MessageRun::first);
        gap.inspect(|gap| self.unload(|run| run.first() > *gap));
    }
}

impl MessageRun {
    /// Returns the numbers of the run's urgent messages in their backlog.
    pub(super) fn urgent_numbers(&self) -> impl Iterator<Item = u64> {
        self.publishes().flat_map(|(number, _, publishes)| {
            let (first, last) = publishes.into_inner();
            let next = |publish: &u64| Some(first_urgent_number(publish.checked_add(1)?));
            let urgent = std::iter::successors(Some(first_urgent_number(first)), next);
            urgent.take_while(move |publish| *publish <= last).map(move |publish| number + (publish - first))
        })
    }
}
