//! A session's positions in *streams*: the numbered QoS 1 and 2 messages from an origin to one node.
//!
//! Usually a session takes each publish as it arrives, and has no position of its own. A session that has moved is
//! *behind* in the streams of the origins that its former owner could not reach, and its new owner reads the missed
//! messages for it. Meanwhile the session *passes over* (skips) new publishes of such an origin, and reads them
//! afterwards. So order is kept, and the newer messages wait at their origin. Other origins are not delayed.
//!
//! While the session is behind in an origin, its [parts](SessionCatchUpRange) have each publish of that origin that it lacks,
//! except for those that are still on their way to its node.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use rumormq_mqtt::message::{PublishId, QueuedMessage};
use rumormq_mqtt::topic::{Topic, TopicFilter};
use serde::{Deserialize, Serialize};

use super::{CatchUpReplyEntry, CatchUpRequest, CatchUpStreamSelection};

/// The most messages, and bytes, of one origin that a session buffers while it still reads older ones. The buffer
/// covers publishes that overtake the last reply. If it overflows, the session reads from the origin once more.
const CATCH_UP_BUFFER_MAX: (usize, usize) = (4096, 16 << 20);
/// When a moving session has this many `SessionCatchUpRange`s, a new part omits origins that an older part of the same node
/// covers.
const DEDUP_CATCH_UP_RANGES_AT: usize = 32;
/// The bit in `SessionCatchUpRange::claim` that marks publishes which a session skipped while it was reading older ones. No
/// real claim's timestamp has this bit.
const SKIPPED_PUBLISHES_CLAIM_BIT: u64 = 1 << 63;

/// Describes publishes that a session still has to read from the origins' message streams to one of its owners.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionCatchUpRange {
    /// The name of the node to which the publishes were addressed, because it owned the session.
    pub former: String,
    /// The timestamp of the claim by which the node `former` owned the session. Node and claim identify the part.
    pub claim: u64,
    /// The filters of the session's non-shared subscriptions on the node `former`.
    pub filters: Vec<TopicFilter>,
    /// For each origin ([`PublishId::origin`]), how far the session has received its message stream.
    pub after: BTreeMap<u64, SessionStreamPosition>,
}

/// How far a session has received a stream: the numbered messages from one origin to one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionStreamPosition {
    /// The session has had everything up to this position in the stream.
    pub sequence: u64,
    /// The session has also received all publishes with a lower publish number than this, wherever they are in the
    /// stream.
    pub from: u64,
}

/// The state of an origin's message stream to the session's current owner.
#[derive(Clone, Copy, Debug)]
pub struct StreamToCurrentOwner<'a> {
    /// The name of the session's current owner.
    pub node: &'a str,
    /// The position up to which the owner has received the origin's stream.
    pub sequence: u64,
}

/// Says that a session has finished reading what one origin sent to one of its owners, so that need not be kept for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinishedCatchUpRange {
    /// The node to which the messages were addressed, as in [`SessionCatchUpRange::former`].
    pub former: String,
    /// The claim under which the messages were kept, as in [`SessionCatchUpRange::claim`].
    pub claim: u64,
    /// The origin of the publishes.
    pub origin: u64,
}

/// A session's decision about a publish that its origin has sent to the session's node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PublishArrivalVerdict {
    /// The session accepts the publish now.
    Takes,
    /// The session ignores the publish: it has already received it, or reads it from the stream to a former owner.
    Has,
    /// The session skips the publish and reads it later, because it still lacks older messages of the same origin.
    PassesOver,
}

/// Tracks, for each origin, which messages a moved session has already received, and which it still has to read.
#[derive(Debug, Default)]
pub struct SessionCatchUpPositions {
    parts: Vec<SessionCatchUpRange>,
    /// For each origin, the number below which publishes that arrive at this node are not for the session.
    had: BTreeMap<u64, u64>,
    recent: BTreeMap<u64, SkippedMessages>,
    /// The origins that the session has read to the end, while it still reads others.
    finished: BTreeSet<u64>,
    /// The origin whose reply with missed messages is being applied. It is cleared if the session learns of further
    /// missed messages, because the reply does not cover those.
    reading: Option<u64>,
}

/// The newest messages of an origin that a session skipped while it was reading older ones, with their publish numbers.
#[derive(Debug, Default)]
struct SkippedMessages {
    messages: VecDeque<(u64, QueuedMessage)>,
    bytes: usize,
    /// The buffer has every skipped message from this publish number on. Older ones were evicted.
    complete_from: u64,
}

impl SessionStreamPosition {
    /// The position of a session from a replica in the publishes of that replica's node. Nothing is read after it: the node
    /// has given those publishes to its own copy of the session, which is merged.
    pub const UNTIL_MERGE: SessionStreamPosition = SessionStreamPosition { sequence: u64::MAX, from: 0 };
}

impl SessionCatchUpRange {
    /// Returns whether `claim` marks publishes that the session skipped while reading older ones, and is not a real
    /// claim.
    pub fn is_skipped_marker(claim: u64) -> bool {
        claim & SKIPPED_PUBLISHES_CLAIM_BIT != 0
    }

    /// Adds an origin that the session's former owner did not know. The session reads its stream from the beginning.
    pub fn meet(&mut self, origin: u64) {
        if !SessionCatchUpRange::is_skipped_marker(self.claim) {
            self.after.entry(origin).or_default();
        }
    }

    /// Returns the origins of this part that a session with the parts `others` does not have to read.
    pub fn not_covered_by(
        &self,
        others: &[SessionCatchUpRange],
    ) -> impl Iterator<Item = FinishedCatchUpRange> {
        let same = others.iter().find(|it| (&it.former, it.claim) == (&self.former, self.claim));
        let origins =
            self.after.keys().filter(move |origin| same.is_none_or(|it| !it.after.contains_key(origin)));
        origins.map(|&origin| FinishedCatchUpRange { former: self.former.clone(), claim: self.claim, origin })
    }

    fn covers_publish(&self, origin: u64, (sequence, number): (u64, u64), topic: Topic<'_>) -> bool {
        self.after.get(&origin).is_some_and(|it| sequence > it.sequence && number >= it.from)
            && self.filters.iter().any(|filter| filter.matches(topic))
    }
}

impl SessionCatchUpPositions {
    // Queries.

    /// Returns whether the session needs no tracking: it has no missed messages to read, and no duplicates to ignore.
    pub fn is_empty(&self) -> bool {
        self.parts.is_empty() && self.had.is_empty()
    }

    /// Returns the descriptions of the messages that the session still has to read.
    pub fn parts(&self) -> &[SessionCatchUpRange] {
        &self.parts
    }

    /// Returns whether the session still has to read missed messages of this origin.
    pub fn is_behind(&self, origin: u64) -> bool {
        self.parts.iter().any(|part| part.after.contains_key(&origin))
    }

    /// Returns the origins from which the session still has to read missed messages.
    pub fn behind(&self) -> BTreeSet<u64> {
        self.parts.iter().flat_map(|part| part.after.keys().copied()).collect::<BTreeSet<_>>()
    }

    /// Returns the origins for which the session has missed messages to read, or duplicates to ignore.
    pub fn origins(&self) -> BTreeSet<u64> {
        self.behind().into_iter().chain(self.had.keys().copied()).collect::<BTreeSet<_>>()
    }

    // Publishes that arrive at the session's node.

    /// Decides whether the session accepts an arriving publish, ignores it as a duplicate, or skips it to read it
    /// later.
    pub fn judge(&self, publish: PublishId) -> PublishArrivalVerdict {
        match self.had.get(&publish.origin) {
            Some(had) if publish.number < *had => PublishArrivalVerdict::Has,
            _ if self.is_behind(publish.origin) => PublishArrivalVerdict::PassesOver,
            _ => PublishArrivalVerdict::Takes,
        }
    }

    /// Buffers a message that the session skips while it reads older ones. Call [`SessionCatchUpPositions::note_passed`] next.
    pub fn remember(&mut self, publish: PublishId, message: QueuedMessage) {
        let recent = self.recent.entry(publish.origin).or_default();
        recent.bytes += message.size();
        recent.messages.push_back((publish.number, message));
        while (recent.messages.len() > CATCH_UP_BUFFER_MAX.0 || recent.bytes > CATCH_UP_BUFFER_MAX.1)
            && let Some((number, oldest)) = recent.messages.pop_front()
        {
            recent.bytes -= oldest.size();
            recent.complete_from = recent.complete_from.max(number.saturating_add(1));
        }
    }

    /// Notes that the session has skipped the publish at position `own`, and has to read it later. `matching` returns
    /// the filters that match the publish, so a subscription never reads what arrived before it began. If no
    /// `SessionCatchUpRange` covers the publish yet, adds one and returns its claim: the origin then has to keep its stream
    /// from this publish on.
    pub fn note_passed(
        &mut self,
        own: StreamToCurrentOwner<'_>,
        PublishId { origin, number }: PublishId,
        topic: Topic<'_>,
        matching: impl FnOnce() -> Vec<TopicFilter>,
    ) -> Option<u64> {
        assert!(self.is_behind(origin), "only a session that is behind passes over a publish");
        let is_own = |part: &&SessionCatchUpRange| {
            SessionCatchUpRange::is_skipped_marker(part.claim) && part.former == own.node
        };
        let place = (own.sequence.max(1), number);
        if self.parts.iter().filter(is_own).any(|part| part.covers_publish(origin, place, topic)) {
            return None;
        }
        let position = SessionStreamPosition { sequence: own.sequence.saturating_sub(1), from: number };
        let (claim, after) =
            (SKIPPED_PUBLISHES_CLAIM_BIT | (origin ^ number), BTreeMap::from([(origin, position)]));
        self.parts.push(SessionCatchUpRange {
            former: own.node.to_owned(),
            claim,
            filters: matching(),
            after,
        });
        Some(claim)
    }

    // Reading.

    /// Returns what the session has to read of an origin. `filters` are those of its present subscriptions.
    pub fn wants(
        &self,
        origin: u64,
        own: StreamToCurrentOwner<'_>,
        filters: Vec<TopicFilter>,
    ) -> Vec<CatchUpStreamSelection> {
        if !self.is_behind(origin) {
            return Vec::new();
        }
        let position =
            SessionStreamPosition { sequence: own.sequence, from: self.received_watermark(origin) };
        let mut streams = vec![CatchUpStreamSelection {
            to: own.node.to_owned(),
            position,
            filters: filters.into_iter().collect(),
        }];
        for part in &self.parts {
            let (Some(&position), filters) = (part.after.get(&origin), part.filters.iter().cloned()) else {
                continue;
            };
            match streams.iter_mut().find(|stream| stream.to == part.former) {
                Some(stream) => stream.add(position, filters),
                None => streams.push(CatchUpStreamSelection {
                    to: part.former.clone(),
                    position,
                    filters: filters.collect(),
                }),
            }
        }
        streams
    }

    /// Prepares to apply the reply to `read`. Returns `false` if the session by now needs more than `read` asked for.
    pub fn begin(
        &mut self,
        read: &CatchUpRequest,
        own: StreamToCurrentOwner<'_>,
        filters: Vec<TopicFilter>,
    ) -> bool {
        self.reading = read.includes(&self.wants(read.origin, own, filters)).then_some(read.origin);
        self.reading.is_some()
    }

    /// Returns whether the session is applying a reply with this origin's missed messages, and the reply is still
    /// valid.
    pub fn is_applying_catch_up_reply(&self, origin: u64) -> bool {
        self.reading == Some(origin)
    }

    /// Advances the session's positions past one message of the reply to `read`. Returns whether the session lacked the
    /// message, which is then delivered if the client is still subscribed.
    pub fn pass<M>(
        &mut self,
        read: &CatchUpRequest,
        own: StreamToCurrentOwner<'_>,
        entry: &CatchUpReplyEntry<M>,
        topic: Topic<'_>,
    ) -> bool {
        assert!(self.is_applying_catch_up_reply(read.origin), "an entry counts only within its reply");
        let (origin, number, mut is_wanted) = (read.origin, entry.number, false);
        let places =
            entry.places.iter().filter_map(|(at, sequence)| Some((&read.streams.get(*at)?.to, *sequence)));
        for (to, sequence) in places {
            if to == own.node && self.is_behind(origin) {
                is_wanted |= sequence > own.sequence && number >= self.received_watermark(origin);
                self.raise_received_watermark(origin, number.saturating_add(1));
            }
            for part in self.parts.iter_mut().filter(|part| part.former == *to) {
                is_wanted |= part.covers_publish(origin, (sequence, number), topic);
                part.after.entry(origin).and_modify(|it| it.from = it.from.max(number.saturating_add(1)));
            }
        }
        is_wanted
    }

    /// Advances the session to the publish `number` in all streams of an origin. The origin has confirmed that its
    /// reply omitted no earlier publish.
    pub fn advance_all_streams_to(&mut self, origin: u64, number: u64) {
        assert!(self.is_applying_catch_up_reply(origin), "an origin vouches only for what was asked for");
        self.skip_to(origin, number);
    }

    /// Notes the merge of the copy with this claim. `complete_below` has, for some origins, the number below which that copy
    /// had all publishes. They count for the origin [whose merge was awaited](SessionStreamPosition::UNTIL_MERGE).
    pub fn note_merged_copy(&mut self, claim: u64, complete_below: &[(u64, u64)]) {
        for &(origin, number) in complete_below {
            let mut positions =
                self.parts.iter().filter(|it| it.claim == claim).filter_map(|it| it.after.get(&origin));
            if positions.any(|it| it.sequence == SessionStreamPosition::UNTIL_MERGE.sequence) {
                self.skip_to(origin, number);
            }
        }
    }

    fn skip_to(&mut self, origin: u64, number: u64) {
        if self.is_behind(origin) {
            self.raise_received_watermark(origin, number);
        }
        self.parts
            .iter_mut()
            .filter_map(|it| it.after.get_mut(&origin))
            .for_each(|it| it.from = it.from.max(number));
    }

    /// Returns whether all of the origin's messages that the session has skipped, and not read since, are still
    /// buffered.
    pub fn buffers_all_skipped(&self, origin: u64) -> bool {
        self.recent.get(&origin).is_none_or(|recent| recent.complete_from <= self.received_watermark(origin))
    }

    /// Returns the publishes of the messages that [`SessionCatchUpPositions::catch_up`] would return.
    pub fn overtaken(&self, origin: u64) -> impl Iterator<Item = PublishId> {
        self.beyond_last_reply(origin).map(move |&(number, _)| PublishId { origin, number })
    }

    /// Returns the buffered messages of an origin that no reply has had, with their numbers.
    fn beyond_last_reply(&self, origin: u64) -> impl Iterator<Item = &(u64, QueuedMessage)> {
        let (had, recent) = (self.received_watermark(origin), self.recent.get(&origin));
        recent.into_iter().flat_map(|it| &it.messages).filter(move |(number, _)| *number >= had)
    }

    /// Finishes reading an origin's missed messages. Returns the buffered messages that have overtaken the last reply,
    /// and the stream parts that need no longer be kept for this session.
    pub fn catch_up(&mut self, origin: u64) -> (Vec<QueuedMessage>, Vec<FinishedCatchUpRange>) {
        let overtaken = self.beyond_last_reply(origin).map(|(_, message)| message.clone()).collect();
        self.recent.remove(&origin);
        let read = self.parts.iter_mut().filter_map(|part| {
            part.after.remove(&origin).map(|_| FinishedCatchUpRange {
                former: part.former.clone(),
                claim: part.claim,
                origin,
            })
        });
        let not_needed = read.collect();
        self.parts.retain(|part| !part.after.is_empty());
        (overtaken, not_needed)
    }

    /// Stops filtering duplicates from an origin, unless the session still has missed messages to read. Call this when
    /// the node has received every publish that the session has read ahead.
    pub fn rejoin(&mut self, origin: u64) {
        if !self.is_behind(origin) {
            self.had.remove(&origin);
            self.finished.insert(origin);
            self.finished.retain(|_| !self.parts.is_empty());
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

    /// Stops filtering duplicates after a move: the new owner has received all publishes that were in transit, except
    /// those of the `missing` origins.
    pub fn finish_arrival(&mut self, missing: &[u64]) {
        let open: BTreeSet<u64> = self.behind().into_iter().chain(missing.iter().copied()).collect();
        self.had.retain(|origin, _| open.contains(origin));
        missing.iter().for_each(|origin| self.raise_received_watermark(*origin, 0));
    }

    /// Returns the state for the session's next owner: the stream parts still to read, and for each origin the publish
    /// number below which arriving publishes are ignored. `own` describes the streams to this owner, at the positions
    /// that it has pinned. `reached` has, for each other origin, the number below which this owner has received all
    /// publishes.
    pub fn export(
        &self,
        own: &mut SessionCatchUpRange,
        reached: &[(u64, u64)],
    ) -> (Vec<SessionCatchUpRange>, Vec<(u64, u64)>) {
        let mut had = self.had.clone();
        // The next owner must not take these for new origins, and read them from the beginning.
        let finished = self.finished.iter().filter(|_| !self.parts.is_empty()).map(|origin| (*origin, 0));
        let numbers = own.after.iter().map(|(origin, position)| (*origin, position.from)).chain(finished);
        for (origin, number) in numbers.chain(reached.iter().copied()) {
            let had = had.entry(origin).or_default();
            *had = number.max(*had);
        }
        // Publishes are only nearly in the order of their numbers, so the position in the stream decides.
        own.after.iter_mut().for_each(|(origin, position)| position.from = self.received_watermark(*origin));
        // A restarted node has the same claim as the session in its replica. The new part must not skip messages that
        // the session from the replica still has to read.
        for older in self.parts.iter().filter(|it| (&it.former, it.claim) == (&own.former, own.claim)) {
            for (origin, position) in &mut own.after {
                if let Some(unread) = older.after.get(origin).filter(|it| it.sequence < position.sequence) {
                    *position = *unread;
                }
            }
        }
        if self.parts.len() >= DEDUP_CATCH_UP_RANGES_AT {
            let has_all = |part: &&SessionCatchUpRange| {
                part.former == own.former && own.filters.iter().all(|it| part.filters.contains(it))
            };
            let older: Vec<_> = self.parts.iter().filter(has_all).collect();
            own.after.retain(|origin, _| older.iter().all(|part| !part.after.contains_key(origin)));
        }
        let own = (!own.after.is_empty()).then(|| own.clone());
        (self.parts.iter().cloned().chain(own).collect(), had.into_iter().collect())
    }

    /// Merges the result of [`SessionCatchUpPositions::export`] into these positions. If both have the same part, the higher position
    /// wins.
    pub fn import(&mut self, parts: Vec<SessionCatchUpRange>, had: Vec<(u64, u64)>) {
        had.into_iter().for_each(|(origin, number)| self.raise_received_watermark(origin, number));
        for part in parts.into_iter().filter(|part| !part.after.is_empty()) {
            self.reading = None;
            let is_same =
                |own: &&mut SessionCatchUpRange| (&own.former, own.claim) == (&part.former, part.claim);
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

    /// Takes over the record of skipped publishes from `former`, the version of the session that this one replaces on
    /// its node. Those publishes will not arrive again, so they still have to be read. If this version `descends` from
    /// `former`, the publishes that it has already received are excluded.
    pub fn keep_passed_over(&mut self, former: SessionCatchUpPositions, descends: bool) {
        let mut parts = former.parts;
        parts.retain(|part| SessionCatchUpRange::is_skipped_marker(part.claim));
        for (origin, position) in parts.iter_mut().filter(|_| descends).flat_map(|part| &mut part.after) {
            position.from = position.from.max(self.received_watermark(*origin));
        }
        self.import(parts, Vec::new());
        self.recent = former.recent;
    }

    fn received_watermark(&self, origin: u64) -> u64 {
        self.had.get(&origin).copied().unwrap_or_default()
    }

    fn raise_received_watermark(&mut self, origin: u64, number: u64) {
        let had = self.had.entry(origin).or_default();
        *had = number.max(*had);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_part_of_a_restarted_node_does_not_skip_what_its_copy_has_still_to_read() {
        let part = |sequence, from| SessionCatchUpRange {
            former: "n".to_owned(),
            claim: 1,
            filters: Vec::new(),
            after: BTreeMap::from([(7, SessionStreamPosition { sequence, from })]),
        };
        let (mut merged, mut next, mut own) =
            (SessionCatchUpPositions::default(), SessionCatchUpPositions::default(), part(20, 40));
        merged.import(vec![part(10, 15)], vec![(7, 30)]);
        let (parts, had) = merged.export(&mut own, &[]);
        next.import(parts, had);
        assert_eq!(next.parts(), [part(10, 15)]);
        assert_eq!(own, part(10, 15), "the pin has the lower position");
    }
}
