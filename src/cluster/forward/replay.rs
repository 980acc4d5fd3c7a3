//! Reads the forwards that a session still needs from the streams to its former owners. The streams may be larger than
//! memory.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::log::{Forward, Forwards};
use super::wire::Publication;
use crate::backlog::{Blocks, Run};
use crate::machine::clock::Clocks;
use crate::message::Message;
use crate::session::pending_replays::{ReplayStream, StreamPosition};
use crate::topic::{Topic, TopicFilter};

/// A forwarded publish that is replayed to the next owner of a session.
#[derive(Clone, Debug)]
pub struct Replayed {
    /// The number of the publish, and its stamp if it was retained.
    pub publication: Publication,
    /// The message.
    pub message: Arc<Message>,
}

/// The publishes of one origin for one session. Each comes once, in the order of their numbers.
#[derive(Default)]
pub struct Replay {
    found: BTreeMap<u64, Replayed>,
    /// The runs that are still to be read, each with the lowest number of its publishes. The lowest is the last.
    runs: Vec<(u64, Run, Arc<Wanted>)>,
}

struct Wanted {
    position: StreamPosition,
    filters: Vec<TopicFilter>,
}

impl Replay {
    /// Adds the forwards of a stream, as far as their publishes have at least the number `from`.
    pub fn add(&mut self, forwards: Forwards, stream: &ReplayStream, from: u64) {
        let wanted = Arc::new(Wanted {
            position: StreamPosition { from: stream.position.from.max(from), ..stream.position },
            filters: stream.filters.iter().filter_map(|filter| TopicFilter::parse(filter).ok()).collect(),
        });
        forwards
            .loose
            .into_iter()
            .for_each(|(sequence, it)| self.consider(Forward::new(sequence, it), &wanted));
        for run in forwards.runs {
            let numbers = run.publishes().map(|(.., numbers)| numbers);
            let lowest = numbers.filter(|it| *it.end() >= wanted.position.from).map(|it| *it.start()).min();
            self.runs.extend(lowest.map(|lowest| (lowest, run, wanted.clone())));
        }
        self.runs.sort_by_key(|(lowest, ..)| Reverse(*lowest));
    }

    fn consider(&mut self, Forward { sequence, publication, message, .. }: Forward, wanted: &Wanted) {
        let matches = |topic: Topic<'_>| wanted.filters.iter().any(|filter| filter.matches(topic));
        let is_later = sequence > wanted.position.sequence && publication.number >= wanted.position.from;
        if is_later && Topic::new(message.topic()).is_ok_and(matches) {
            self.found.insert(publication.number, Replayed { publication, message });
        }
    }

    /// Returns the next publishes, or `None` at the end.
    pub async fn next(&mut self, blocks: &Arc<Blocks>) -> Option<Vec<Replayed>> {
        loop {
            let later = self.runs.last().map(|(lowest, ..)| self.found.split_off(lowest)).unwrap_or_default();
            let next = std::mem::replace(&mut self.found, later);
            if !next.is_empty() {
                return Some(next.into_values().collect());
            }
            let (_, run, wanted) = self.runs.pop()?;
            let (forwards, _) = blocks.load(run).await.entries(Clocks::read());
            forwards.into_iter().for_each(|forward| self.consider(forward, &wanted));
        }
    }

    /// Returns whether [`Replay::next`] has returned all publishes.
    pub fn is_over(&self) -> bool {
        self.found.is_empty() && self.runs.is_empty()
    }
}
