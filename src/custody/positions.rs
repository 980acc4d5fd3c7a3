//! A session's positions in the streams of origins.
//!
//! Mostly a session is *with its node*: it takes each publish as it arrives, and has no position of its own. A session
//! that has moved is *behind* in the streams of the origins that its former owner could not reach. Its node then reads
//! for it. Meanwhile the session *passes over* what such an origin sends to its node, and reads that, too. So newer
//! messages wait behind older ones for as long as it takes, and they wait at their origin. Other origins do not wait.
//!
//! While the session is behind in an origin, its [parts](SessionPart) have each publish of that origin that it lacks,
//! except for those that are still on their way to its node.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use serde::{Deserialize, Serialize};

use super::{Read, ReadEntry, ReadStream};
use crate::message::{PublishId, QueuedMessage};
use crate::thin::ThinCollect;
use crate::topic::{Topic, TopicFilter};

/// The most messages of one origin that stay in memory after they were passed over, and their bytes. They are those that
/// overtake the last reply. If there are more, the session reads once more.
const RECENT_MAX: (usize, usize) = (4096, 16 << 20);
/// From this number of parts on, a new one leaves out what an older one of the same node has.
const MANY_PARTS: usize = 32;
/// Marks the claim of a part that has publishes which were passed over. No stamp is that high.
const PASSED_OVER: u64 = 1 << 63;

/// The publishes for a session in the streams to one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionPart {
    /// The name of that node, which has owned the session.
    pub former: String,
    /// The stamp of the claim with which it had the session. Together with the node, it names the part.
    pub claim: u64,
    /// The filters of the session's subscriptions there, without shared ones.
    pub filters: Vec<TopicFilter>,
    /// The position in the stream of each origin that the session has reached. The key is [`PublishId::origin`].
    pub after: BTreeMap<u64, StreamPosition>,
}

/// The part of a stream that a session has had.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamPosition {
    /// The session has had everything up to this position in the stream.
    pub sequence: u64,
    /// It has also had all publishes with lower numbers than this one, wherever they are in the stream.
    pub from: u64,
}

/// An origin's stream to the node that has the session.
#[derive(Clone, Copy, Debug)]
pub struct OwnStream<'a> {
    /// The node's name.
    pub node: &'a str,
    /// The position up to which the node has received it.
    pub sequence: u64,
}

/// A part that the session no longer needs from one origin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotNeeded {
    /// See [`SessionPart::former`].
    pub former: String,
    /// See [`SessionPart::claim`].
    pub claim: u64,
    /// The origin.
    pub origin: u64,
}

/// A session's decision about a publish that its origin has sent to the session's node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It takes the publish.
    Takes,
    /// It has had the publish, or reads it from the stream to a former owner.
    Has,
    /// It is behind in that origin.
    PassesOver,
}

/// The positions of one session.
#[derive(Debug, Default)]
pub struct Positions {
    parts: Vec<SessionPart>,
    /// For each origin, the number below which publishes that arrive at this node are not for the session.
    had: BTreeMap<u64, u64>,
    recent: BTreeMap<u64, Recent>,
    /// The origin whose reply is being taken. A new part ends that, because the reply was not made for it.
    reading: Option<u64>,
}

/// The newest messages of an origin that were passed over, with their numbers.
#[derive(Debug, Default)]
struct Recent {
    messages: VecDeque<(u64, QueuedMessage)>,
    bytes: usize,
    /// All messages from this number on are among them.
    complete_from: u64,
}

impl SessionPart {
    /// Returns whether this is the claim of a part with publishes that were passed over.
    pub fn is_passed_over(claim: u64) -> bool {
        claim & PASSED_OVER != 0
    }

    /// Notes an origin that the part's node did not know. The session reads its stream from the beginning.
    pub fn meet(&mut self, origin: u64) {
        if !SessionPart::is_passed_over(self.claim) {
            self.after.entry(origin).or_default();
        }
    }

    fn has(&self, origin: u64, (sequence, number): (u64, u64), topic: Topic<'_>) -> bool {
        self.after.get(&origin).is_some_and(|it| sequence > it.sequence && number >= it.from)
            && self.filters.iter().any(|filter| filter.matches(topic))
    }
}

impl Positions {
    // Queries.

    /// Returns whether the session is with its node in all streams.
    pub fn is_empty(&self) -> bool {
        self.parts.is_empty() && self.had.is_empty()
    }

    /// Returns the parts.
    pub fn parts(&self) -> &[SessionPart] {
        &self.parts
    }

    /// Returns whether the session is behind in an origin.
    pub fn is_behind(&self, origin: u64) -> bool {
        self.parts.iter().any(|part| part.after.contains_key(&origin))
    }

    /// Returns the origins in which the session is behind.
    pub fn behind(&self) -> BTreeSet<u64> {
        self.parts.iter().flat_map(|part| part.after.keys().copied()).collect_set()
    }

    /// Returns the origins in which the session has a position of its own.
    pub fn origins(&self) -> BTreeSet<u64> {
        self.behind().into_iter().chain(self.had.keys().copied()).collect_set()
    }

    // Publishes that arrive at the session's node.

    /// Decides about a publish.
    pub fn judge(&self, publish: PublishId) -> Verdict {
        match self.had.get(&publish.origin) {
            Some(had) if publish.number < *had => Verdict::Has,
            _ if self.is_behind(publish.origin) => Verdict::PassesOver,
            _ => Verdict::Takes,
        }
    }

    /// Keeps a message in memory that is passed over. Call [`Positions::note_passed`] next.
    pub fn remember(&mut self, publish: PublishId, message: QueuedMessage) {
        let recent = self.recent.entry(publish.origin).or_default();
        recent.bytes += message.size();
        recent.messages.push_back((publish.number, message));
        while (recent.messages.len() > RECENT_MAX.0 || recent.bytes > RECENT_MAX.1)
            && let Some((number, oldest)) = recent.messages.pop_front()
        {
            recent.bytes -= oldest.size();
            recent.complete_from = recent.complete_from.max(number.saturating_add(1));
        }
    }

    /// Notes that the publish at this position of the own stream was passed over. `matching` returns the filters that
    /// match it, so a subscription never reads what has arrived before it began. Returns the claim of a new part, for
    /// which the origin has to keep the stream from this publish on.
    pub fn note_passed(
        &mut self,
        own: OwnStream<'_>,
        PublishId { origin, number }: PublishId,
        topic: Topic<'_>,
        matching: impl FnOnce() -> Vec<TopicFilter>,
    ) -> Option<u64> {
        assert!(self.is_behind(origin), "only a session that is behind passes over a publish");
        let is_own = |part: &&SessionPart| SessionPart::is_passed_over(part.claim) && part.former == own.node;
        let place = (own.sequence.max(1), number);
        if self.parts.iter().filter(is_own).any(|part| part.has(origin, place, topic)) {
            return None;
        }
        let position = StreamPosition { sequence: own.sequence.saturating_sub(1), from: number };
        let (claim, after) = (PASSED_OVER | (origin ^ number), BTreeMap::from([(origin, position)]));
        self.parts.push(SessionPart { former: own.node.to_owned(), claim, filters: matching(), after });
        Some(claim)
    }

    // Reading.

    /// Returns what the session has to read of an origin. `filters` are those of its present subscriptions.
    pub fn wants(&self, origin: u64, own: OwnStream<'_>, filters: Vec<TopicFilter>) -> Vec<ReadStream> {
        if !self.is_behind(origin) {
            return Vec::new();
        }
        let position = StreamPosition { sequence: own.sequence, from: self.had(origin) };
        let mut streams =
            vec![ReadStream { to: own.node.to_owned(), position, filters: filters.into_iter().collect() }];
        for part in &self.parts {
            let (Some(&position), filters) = (part.after.get(&origin), part.filters.iter().cloned()) else {
                continue;
            };
            match streams.iter_mut().find(|stream| stream.to == part.former) {
                Some(stream) => stream.add(position, filters),
                None => {
                    streams.push(ReadStream { to: part.former.clone(), position, filters: filters.collect() })
                }
            }
        }
        streams
    }

    /// Begins to take the reply to a read. Returns `false` if the session wants more by now than that has asked for.
    pub fn begin(&mut self, read: &Read, own: OwnStream<'_>, filters: Vec<TopicFilter>) -> bool {
        self.reading = read.includes(&self.wants(read.origin, own, filters)).then_some(read.origin);
        self.reading.is_some()
    }

    /// Returns whether the reply for an origin still counts.
    pub fn is_reading(&self, origin: u64) -> bool {
        self.reading == Some(origin)
    }

    /// Moves on past the next entry of the reply. Returns whether the session gets it, if it is still subscribed.
    pub fn pass<M>(
        &mut self,
        read: &Read,
        own: OwnStream<'_>,
        entry: &ReadEntry<M>,
        topic: Topic<'_>,
    ) -> bool {
        assert!(self.is_reading(read.origin), "an entry counts only within its reply");
        let (origin, number, mut is_wanted) = (read.origin, entry.number, false);
        let places =
            entry.places.iter().filter_map(|(at, sequence)| Some((&read.streams.get(*at)?.to, *sequence)));
        for (to, sequence) in places {
            if to == own.node && self.is_behind(origin) {
                is_wanted |= sequence > own.sequence && number >= self.had(origin);
                self.raise(origin, number.saturating_add(1));
            }
            for part in self.parts.iter_mut().filter(|part| part.former == *to) {
                is_wanted |= part.has(origin, (sequence, number), topic);
                part.after.entry(origin).and_modify(|it| it.from = it.from.max(number.saturating_add(1)));
            }
        }
        is_wanted
    }

    /// Moves on in all streams of an origin, which vouches that the reply had all entries below this number.
    pub fn pass_all_below(&mut self, origin: u64, number: u64) {
        assert!(self.is_reading(origin), "an origin vouches only for what was asked for");
        if self.is_behind(origin) {
            self.raise(origin, number);
        }
        self.parts
            .iter_mut()
            .filter_map(|it| it.after.get_mut(&origin))
            .for_each(|it| it.from = it.from.max(number));
    }

    /// Returns whether all is in memory that was passed over and is not read.
    pub fn remembers_rest(&self, origin: u64) -> bool {
        self.recent.get(&origin).is_none_or(|recent| recent.complete_from <= self.had(origin))
    }

    /// Ends the reading in an origin. Returns the messages that have overtaken the last reply, and the parts.
    pub fn catch_up(&mut self, origin: u64) -> (Vec<QueuedMessage>, Vec<NotNeeded>) {
        let (had, recent) = (self.had(origin), self.recent.remove(&origin).unwrap_or_default());
        let overtaken = recent.messages.into_iter().filter(|(number, _)| *number >= had);
        let read = self.parts.iter_mut().filter_map(|part| {
            part.after.remove(&origin).map(|_| NotNeeded {
                former: part.former.clone(),
                claim: part.claim,
                origin,
            })
        });
        let not_needed = read.collect();
        self.parts.retain(|part| !part.after.is_empty());
        (overtaken.map(|(_, message)| message).collect(), not_needed)
    }

    /// Forgets the position in an origin, unless the session is behind. Its node has received all that it has had.
    pub fn rejoin(&mut self, origin: u64) {
        if !self.is_behind(origin) {
            self.had.remove(&origin);
        }
    }

    // Changes of the session.

    /// Notes an origin that the former owners did not know. It may have sent them publishes for the session.
    pub fn meet(&mut self, origin: u64) {
        self.parts.iter_mut().for_each(|part| part.meet(origin));
        self.reading.take_if(|reading| *reading == origin);
    }

    /// Notes that the client has unsubscribed. The publishes of that filter are not read.
    pub fn forget_filter(&mut self, filter: &TopicFilter) {
        self.parts.iter_mut().for_each(|part| part.filters.retain(|other| other != filter));
    }

    /// Notes that the session's node has received all that was on its way when the session arrived, except from these
    /// origins.
    pub fn finish_arrival(&mut self, missing: &[u64]) {
        let open: BTreeSet<u64> = self.behind().into_iter().chain(missing.iter().copied()).collect_set();
        self.had.retain(|origin, _| open.contains(origin));
        missing.iter().for_each(|origin| self.raise(*origin, 0));
    }

    /// Returns the parts and the numbers for the next owner. `own` is this owner's part, with the positions that it has
    /// pinned. `reached` has for each other origin the number below which this owner has received all publishes.
    pub fn export(
        &self,
        own: &mut SessionPart,
        reached: &[(u64, u64)],
    ) -> (Vec<SessionPart>, Vec<(u64, u64)>) {
        let mut had = self.had.clone();
        let numbers = own.after.iter().map(|(origin, position)| (*origin, position.from));
        for (origin, number) in numbers.chain(reached.iter().copied()) {
            let had = had.entry(origin).or_default();
            *had = number.max(*had);
        }
        // Publishes are only nearly in the order of their numbers, so the position in the stream decides.
        own.after.iter_mut().for_each(|(origin, position)| position.from = self.had(*origin));
        // A node that has restarted has the same claim as its copy. Its part must not skip what the copy has still to read.
        for older in self.parts.iter().filter(|it| (&it.former, it.claim) == (&own.former, own.claim)) {
            for (origin, position) in &mut own.after {
                if let Some(unread) = older.after.get(origin).filter(|it| it.sequence < position.sequence) {
                    *position = *unread;
                }
            }
        }
        if self.parts.len() >= MANY_PARTS {
            let has_all = |part: &&SessionPart| {
                part.former == own.former && own.filters.iter().all(|it| part.filters.contains(it))
            };
            let older: Vec<_> = self.parts.iter().filter(has_all).collect();
            own.after.retain(|origin, _| older.iter().all(|part| !part.after.contains_key(origin)));
        }
        let own = (!own.after.is_empty()).then(|| own.clone());
        (self.parts.iter().cloned().chain(own).collect(), had.into_iter().collect())
    }

    /// Adds what [`Positions::export`] has returned. If two holdings have the same part, the higher position counts.
    pub fn import(&mut self, parts: Vec<SessionPart>, had: Vec<(u64, u64)>) {
        had.into_iter().for_each(|(origin, number)| self.raise(origin, number));
        for part in parts.into_iter().filter(|part| !part.after.is_empty()) {
            self.reading = None;
            let is_same = |own: &&mut SessionPart| (&own.former, own.claim) == (&part.former, part.claim);
            let Some(own) = self.parts.iter_mut().find(is_same) else {
                self.parts.push(part);
                continue;
            };
            for (origin, position) in part.after {
                let own = own.after.entry(origin).or_insert(position);
                own.sequence = own.sequence.max(position.sequence);
            }
        }
    }

    /// Takes over what `former` has passed over, which is the holding that this one replaces on its node. Those publishes
    /// do not arrive there again. If this holding `descends` from it, it has had those below its own numbers.
    pub fn keep_passed_over(&mut self, former: Positions, descends: bool) {
        let mut parts = former.parts;
        parts.retain(|part| SessionPart::is_passed_over(part.claim));
        for (origin, position) in parts.iter_mut().filter(|_| descends).flat_map(|part| &mut part.after) {
            position.from = position.from.max(self.had(*origin));
        }
        self.import(parts, Vec::new());
        self.recent = former.recent;
    }

    fn had(&self, origin: u64) -> u64 {
        self.had.get(&origin).copied().unwrap_or_default()
    }

    fn raise(&mut self, origin: u64, number: u64) {
        let had = self.had.entry(origin).or_default();
        *had = number.max(*had);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_part_of_a_restarted_node_does_not_skip_what_its_copy_has_still_to_read() {
        let part = |sequence, from| SessionPart {
            former: "n".to_owned(),
            claim: 1,
            filters: Vec::new(),
            after: BTreeMap::from([(7, StreamPosition { sequence, from })]),
        };
        let (mut merged, mut next, mut own) = (Positions::default(), Positions::default(), part(20, 40));
        merged.import(vec![part(10, 15)], vec![(7, 30)]);
        let (parts, had) = merged.export(&mut own, &[]);
        next.import(parts, had);
        assert_eq!(next.parts(), [part(10, 15)]);
        assert_eq!(own, part(10, 15), "the pin has the lower position");
    }
}
