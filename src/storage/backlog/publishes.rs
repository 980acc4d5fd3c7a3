//! Describes which messages are removed from a backlog, for loss reports and traces.

use std::fmt;
use std::ops::RangeInclusive;

use rumormq_mqtt::message::PublishId;

use super::{Backlog, BacklogEntry, MessageRun, PublishSet};

/// A count of messages, with the publish identifiers of those that have one.
///
/// It is displayed as ranges, such as `9f3a:1-5 9f3a:8`: the origin in hexadecimal, and its numbers. A precision limits
/// the number of ranges.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CountedPublishIds {
    names: PublishSet,
    count: u64,
}

impl CountedPublishIds {
    /// Describes a single message, with its publish identifier if it has one.
    pub fn one(name: Option<PublishId>) -> CountedPublishIds {
        CountedPublishIds::from_iter([name])
    }

    /// Describes `count` messages whose publish identifiers are not known.
    pub fn unnamed(count: u64) -> CountedPublishIds {
        CountedPublishIds { names: PublishSet::default(), count }
    }

    /// Returns the number of messages.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns the publish identifiers that are known.
    pub fn names(&self) -> impl Iterator<Item = PublishId> {
        self.names.iter()
    }

    /// Adds other messages.
    pub fn add(&mut self, other: &CountedPublishIds) {
        self.names.add(&other.names);
        self.count += other.count;
    }

    /// Adds the messages of a run that have these numbers in their backlog.
    pub fn add_run(&mut self, run: &MessageRun, numbers: &RangeInclusive<u64>) {
        if numbers.contains(&run.first()) && numbers.contains(&run.last()) {
            run.publishes().for_each(|(_, origin, numbers)| _ = self.names.insert_range(origin, numbers));
            self.count += run.count() as u64;
        } else {
            self.extend(run.stubs().iter().filter(|it| numbers.contains(&it.number)).map(|it| it.publish));
        }
    }
}

impl<T: BacklogEntry> Backlog<T> {
    /// Returns the count and publish identifiers of the messages with these numbers, without reading their bodies.
    pub fn publishes(&self, numbers: RangeInclusive<u64>) -> CountedPublishIds {
        self.publishes_if(numbers, |_| true)
    }

    /// Like [`Backlog::publishes`], without the entries in memory that `counts` does not accept.
    pub fn publishes_if(
        &self,
        numbers: RangeInclusive<u64>,
        counts: impl Fn(&T) -> bool,
    ) -> CountedPublishIds {
        let (first, last) = (*numbers.start(), *numbers.end());
        let loose = self.loose().range(self.index_of(first)..).take_while(|entry| entry.number() <= last);
        let mut publishes: CountedPublishIds =
            loose.filter(|it| counts(it)).map(|it| it.describe().0).collect();
        let runs = self.unloaded_from(first).take_while(|run| run.first() <= last);
        runs.for_each(|run| publishes.add_run(run, &numbers));
        publishes
    }

    /// Removes the oldest message, or its whole stored group if that is not loaded. Returns the removed publishes, and
    /// calls `removed` with each entry that was in memory. All entries must have numbers.
    pub fn remove_oldest(&mut self, removed: impl FnMut(T)) -> CountedPublishIds {
        let Some(first) = self.first_number() else { return CountedPublishIds::default() };
        let run = self.unloaded_from(first).next().filter(|run| run.first() == first);
        let last = run.map_or(first, MessageRun::last);
        let publishes = self.publishes(first..=last);
        self.remove_through(last, removed);
        publishes
    }
}

impl Extend<Option<PublishId>> for CountedPublishIds {
    fn extend<I: IntoIterator<Item = Option<PublishId>>>(&mut self, names: I) {
        for name in names {
            self.count += 1;
            name.inspect(|name| _ = self.names.insert(*name));
        }
    }
}

impl FromIterator<Option<PublishId>> for CountedPublishIds {
    fn from_iter<I: IntoIterator<Item = Option<PublishId>>>(names: I) -> CountedPublishIds {
        let mut publishes = CountedPublishIds::default();
        publishes.extend(names);
        publishes
    }
}

impl fmt::Display for CountedPublishIds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (mut names, mut ranges) = (self.names.iter().peekable(), 0);
        while let Some(PublishId { origin, number: first }) = names.next() {
            f.write_str(if ranges > 0 { " " } else { "" })?;
            if f.precision() == Some(ranges) {
                return f.write_str("...");
            }
            let mut last = first;
            while let Some(next) = names.next_if(|it| it.origin == origin && it.number - 1 == last) {
                last = next.number;
            }
            write!(f, "{origin:x}:{first}")?;
            if last > first {
                write!(f, "-{last}")?;
            }
            ranges += 1;
        }
        Ok(())
    }
}
