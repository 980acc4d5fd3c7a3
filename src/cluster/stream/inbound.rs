//! The receiving end of streams. Each forward counts once and in order, on whichever link it arrives.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use parking_lot::Mutex;
use rumormq_gossip::{Incarnation, ReplicaId};

use crate::cluster::wire::forward::{ForwardAck, ForwardSkip};
use crate::cluster::wire::origin_of;
use crate::custody::unsettled::Unsettled;
use crate::custody::{Floors, StreamPosition};
use crate::thin::ThinSort;

/// The most streams of ended incarnations whose positions are remembered. Their heirs may still deliver forwards.
const ENDED_MAX: usize = 64;

/// The progress of one received stream. It is locked while a forward is delivered to sessions, so that two links of one
/// origin cannot both deliver it.
pub type Received = Arc<Mutex<HighWater>>;

/// The last forward of a stream that arrived without a gap, and the progress of the QoS 0 messages beside it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HighWater {
    sequence: u64,
    /// All publishes up to `sequence` had lower numbers than this.
    next_number: u64,
    /// If sessions are stored, the position up to which everything is stored, so that a crash cannot lose it.
    stored: Option<u64>,
    /// A position after which sessions of this node's earlier starts may need the forwards.
    held: Option<u64>,
    /// Whether the origin is new, and sessions that earlier starts of this node have handed on may still read it.
    is_new: bool,
    /// The value of [`HighWater::released`] that was last sent to the origin.
    told: u64,
    /// The last forward that has gone back to the origin for a group, until an acknowledgement covers it.
    returned: Option<u64>,
    /// The last forward from the origin itself, while an heir is ahead of it. Heirs have nothing for shared subscriptions.
    overtaken: Option<u64>,
    /// The newest QoS 0 publish, and the way by which it arrived.
    newest: (u64, Way),
    /// The newest QoS 0 publish that arrived by any other way.
    newest_elsewhere: u64,
    /// The forwards that stored sessions have only in memory. They are not acknowledged yet.
    pub unsettled: Unsettled<StreamPosition>,
}

/// A way by which frames arrive: over a link or through a third node. Each way of a process has its own number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Way(u64);

impl Way {
    /// Creates a new way.
    pub fn next() -> Way {
        static WAYS: AtomicU64 = AtomicU64::new(1);
        Way(WAYS.fetch_add(1, Ordering::Relaxed))
    }
}

/// The decision about a forward.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ForwardVerdict {
    /// It is the next forward. Deliver it.
    Next,
    /// An heir has brought it for the plain subscribers. Deliver it only to shared subscriptions.
    Overtaken,
    /// It was delivered before.
    Duplicate,
    /// A forward before it is missing. The peer has broken the protocol.
    Gap,
}

impl HighWater {
    /// Notes a forward from the origin, which carries the publish `number`. Returns what to do with it.
    pub fn admit(&mut self, sequence: u64, number: u64) -> ForwardVerdict {
        let last = self.sequence_for_origin();
        match sequence {
            _ if sequence <= last => ForwardVerdict::Duplicate,
            _ if sequence > last + 1 => ForwardVerdict::Gap,
            _ if self.overtaken.is_some() => {
                self.skip(sequence);
                ForwardVerdict::Overtaken
            }
            _ => {
                self.advance(sequence, number);
                ForwardVerdict::Next
            }
        }
    }

    /// Like [`HighWater::admit`], for a forward from an heir, which may follow a gap. Returns whether it is new.
    pub fn admit_from_heir(&mut self, sequence: u64, number: u64) -> bool {
        let is_new = (self.sequence.saturating_add(1)..=u64::MAX / 2).contains(&sequence);
        if is_new {
            self.overtaken.get_or_insert(self.sequence);
            self.advance(sequence, number);
        }
        is_new
    }

    fn advance(&mut self, sequence: u64, number: u64) {
        self.sequence = sequence;
        self.next_number = self.next_number.max(number.saturating_add(1));
    }

    /// Returns the position after which the origin has to go on.
    pub fn sequence_for_origin(&self) -> u64 {
        self.overtaken.unwrap_or(self.sequence)
    }

    /// Notes that no member of a group has taken the last forward. The origin has to store it before its publisher is answered.
    pub fn note_returned(&mut self) {
        self.returned = Some(self.sequence_for_origin());
    }

    /// Notes that no forward up to `to` will come.
    pub fn skip(&mut self, to: u64) {
        self.sequence = self.sequence.max(to);
        self.overtaken = self.overtaken.map(|last| last.max(to)).filter(|last| *last < self.sequence);
    }

    /// Handles a skip of the origin. It does not count if a relay has dropped a forward before it.
    pub fn handle_skip(&mut self, ForwardSkip { to, after }: ForwardSkip, is_relayed: bool) {
        if !is_relayed || after <= self.sequence_for_origin() {
            self.skip(to);
        }
    }

    /// Returns the position of the last forward that was received.
    pub fn sequence(&self) -> u64 {
        self.sequence
    }

    /// Returns the floor. `pinned` is the lowest position of a pin.
    fn released(&self, pinned: Option<u64>) -> u64 {
        [pinned, self.stored, self.held, self.is_new.then_some(0)]
            .into_iter()
            .flatten()
            .fold(self.sequence, u64::min)
    }

    /// Notes that everything up to this position is stored.
    pub fn handle_stored(&mut self, sequence: u64) {
        self.stored = self.stored.max(Some(sequence));
    }

    /// Returns whether the origin may forget more forwards than it was last told.
    pub fn has_news(&self, pinned: Option<u64>) -> bool {
        self.told < self.released(pinned)
    }

    /// Returns the position of this node's sessions in the stream.
    pub fn position(&self) -> StreamPosition {
        StreamPosition { sequence: self.sequence, from: self.next_number }
    }

    /// Returns the position up to which stored sessions have acknowledged their messages, or these are written.
    pub fn settled(&self) -> StreamPosition {
        self.unsettled.limit().unwrap_or(self.position())
    }

    /// Returns the acknowledgement for the origin with this number, and notes that it is sent. Lock the floors after the
    /// stream, because pins are set while that is locked.
    pub fn acknowledgement(&mut self, floors: &Floors, origin: u64) -> ForwardAck {
        let pinned = floors.of(origin);
        self.told = self.released(pinned);
        // The session for a forward may still be in the copy of an earlier start.
        let is_held = self.held.is_some() || self.is_new;
        let is_pinned = pinned.is_some() || is_held || floors.lacks_disk || self.returned.is_some();
        let sequence = self.settled().sequence.min(self.sequence_for_origin());
        self.returned.take_if(|returned| *returned <= sequence);
        ForwardAck { sequence, released: self.told.min(self.sequence_for_origin()), is_pinned }
    }

    /// Like [`HighWater::acknowledgement`], for an heir. Returns the accepted position and the released one.
    pub fn acknowledgement_for_heir(&self, floors: &Floors, origin: u64) -> (u64, u64) {
        (self.settled().sequence, self.released(floors.of(origin)))
    }

    /// Notes a QoS 0 publish. Returns `false` if a newer one has arrived by another way. Then this one would be out of
    /// order [MQTT-4.6.0-6].
    pub fn admit_at_most_once(&mut self, way: Way, publish: u64) -> bool {
        let (newest, by) = self.newest;
        if by == way {
            self.newest.0 = newest.max(publish);
            return publish >= self.newest_elsewhere;
        }
        // Numbers begin at 0.
        let is_first = by == Way::default();
        if is_first || publish > newest {
            (self.newest, self.newest_elsewhere) = ((publish, way), newest);
            return true;
        }
        false
    }
}

/// All streams to this node, by origin.
#[derive(Debug, Default)]
pub struct InboundStreams {
    streams: Mutex<BTreeMap<ReplicaId, Received>>,
    /// Whether sessions are stored. Then origins keep forwards until they are stored.
    are_stored: AtomicBool,
    /// Whether origins keep all forwards, see [`InboundStreams::hold`].
    are_held: AtomicBool,
    /// The origins that go on doing so, by their numbers in the names of publishes.
    needed: Mutex<BTreeSet<u64>>,
    /// This node's incarnation, and the members when its earlier starts were settled.
    settled_with: Mutex<Option<(Incarnation, BTreeSet<u64>)>>,
}

impl InboundStreams {
    /// Notes that sessions are stored from now on. The streams continue after `positions`, which the node had reached
    /// before it was restarted.
    pub fn begin_storing(&self, positions: impl Iterator<Item = (ReplicaId, StreamPosition)>) {
        self.are_stored.store(true, Ordering::Release);
        let high_water = |position: StreamPosition| HighWater {
            sequence: position.sequence,
            next_number: position.from,
            stored: Some(position.sequence),
            held: self.are_held().then_some(0),
            ..HighWater::default()
        };
        let streams =
            positions.map(|(origin, position)| (origin, Arc::new(Mutex::new(high_water(position)))));
        self.streams.lock().extend(streams);
    }

    /// Makes origins keep the forwards from now on, until [`InboundStreams::release`] is called.
    pub fn hold(&self) {
        self.are_held.store(true, Ordering::Release);
        for (_, stream) in self.all() {
            let mut stream = stream.lock();
            stream.held = stream.held.or(Some(stream.told));
        }
    }

    /// Returns whether all origins keep their forwards.
    pub fn are_held(&self) -> bool {
        self.are_held.load(Ordering::Acquire)
    }

    /// Lets origins forget their forwards, except these.
    pub fn release(&self, needed: &BTreeSet<u64>) {
        self.needed.lock().clone_from(needed);
        self.are_held.store(false, Ordering::Release);
        for (_, stream) in self.all().iter().filter(|(origin, _)| !needed.contains(&origin_of(origin))) {
            stream.lock().held = None;
        }
    }

    /// Notes the members with which this node has settled its earlier starts. An older origin that is not among them was
    /// out of reach, and may bring both a copy of such a start and the messages for it.
    pub fn note_settled(&self, me: &ReplicaId, members: BTreeSet<u64>) {
        *self.settled_with.lock() = Some((me.incarnation, members));
    }

    fn was_out_of_reach(&self, origin: &ReplicaId) -> bool {
        let settled_with = self.settled_with.lock();
        settled_with
            .as_ref()
            .is_some_and(|(me, members)| origin.incarnation < *me && !members.contains(&origin_of(origin)))
    }

    /// Returns the origins that keep all their forwards because they are new.
    pub fn new_origins(&self) -> BTreeSet<u64> {
        self.all()
            .iter()
            .filter(|(_, stream)| stream.lock().is_new)
            .map(|(origin, _)| origin_of(origin))
            .collect()
    }

    /// Notes that no session of this node's earlier starts reads these origins.
    pub fn end_new(&self, origins: &BTreeSet<u64>) {
        self.all()
            .iter()
            .filter(|(origin, _)| origins.contains(&origin_of(origin)))
            .for_each(|(_, it)| it.lock().is_new = false);
    }

    /// Returns the stream of `origin`.
    pub fn stream(&self, origin: &ReplicaId) -> Received {
        let new = || {
            let stored = self.are_stored.load(Ordering::Acquire).then_some(0);
            let held = (self.are_held() || self.needed.lock().contains(&origin_of(origin))).then_some(0);
            let is_new = !self.needed.lock().is_empty() || self.was_out_of_reach(origin);
            Arc::new(Mutex::new(HighWater { stored, held, is_new, ..HighWater::default() }))
        };
        self.streams.lock().entry(origin.clone()).or_insert_with(new).clone()
    }

    /// Returns all streams.
    pub fn all(&self) -> Vec<(ReplicaId, Received)> {
        self.streams.lock().iter().map(|(origin, received)| (origin.clone(), received.clone())).collect()
    }

    /// Returns the stream of `origin`, if it has one.
    pub fn find(&self, origin: &ReplicaId) -> Option<Received> {
        self.streams.lock().get(origin).cloned()
    }

    /// Returns the last forward received of each stream, for HELLO.
    pub fn received(&self) -> BTreeMap<ReplicaId, u64> {
        self.streams
            .lock()
            .iter()
            .map(|(origin, received)| (origin.clone(), received.lock().sequence_for_origin()))
            .collect()
    }

    /// Forgets the oldest streams of origins that have ended, if there are too many.
    pub fn forget_ended(&self, is_present: impl Fn(&ReplicaId) -> bool) {
        let mut ended: Vec<ReplicaId> = self.streams.lock().keys().cloned().collect();
        ended.retain(|origin| !is_present(origin));
        ended.thin_sort_by_key(|origin| std::cmp::Reverse(origin.incarnation));
        for origin in ended.iter().skip(ENDED_MAX) {
            self.streams.lock().remove(origin);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_comes_by_one_way_is_late_only_behind_what_came_by_the_other() {
        let ways = [Way::next(), Way::next(), Way::next()];
        let mut high_water = HighWater::default();
        let mut admits = |way: usize, publish: u64| high_water.admit_at_most_once(ways[way], publish);
        assert!(admits(0, 5));
        assert!(
            admits(0, 4),
            "publishers side by side do not always get into the queue in the order of their numbers"
        );
        assert!(admits(1, 9));
        assert!(!admits(0, 8));
        assert!(!admits(2, 7));
        assert!(admits(1, 8) && admits(2, 12));
        assert!(!admits(1, 11) && admits(2, 10));
        assert!(admits(0, 20) && !admits(2, 19));
    }

    #[test]
    fn the_origin_answers_for_a_forward_that_goes_back() {
        let mut high_water = HighWater::default();
        high_water.admit(1, 0);
        high_water.note_returned();
        high_water.admit(2, 1);
        assert!(high_water.acknowledgement(&Floors::default(), 0).is_pinned);
        high_water.admit(3, 2);
        assert!(!high_water.acknowledgement(&Floors::default(), 0).is_pinned);
    }

    #[test]
    fn the_origin_goes_on_where_an_heir_has_overtaken_it() {
        let (mut high_water, floors) = (HighWater::default(), Floors::default());
        high_water.admit(1, 0);
        assert!(high_water.admit_from_heir(3, 2) && !high_water.admit_from_heir(3, 2));
        assert_eq!(high_water.acknowledgement_for_heir(&floors, 0), (3, 3));
        assert_eq!(high_water.acknowledgement(&floors, 0).sequence, 1);
        use ForwardVerdict::*;
        let verdicts = [4, 2, 2, 3, 4].map(|sequence| high_water.admit(sequence, sequence - 1));
        assert_eq!(verdicts, [Gap, Overtaken, Duplicate, Overtaken, Next]);
    }

    #[test]
    fn a_skip_does_not_hide_a_forward_that_a_relay_has_dropped() {
        let (mut high_water, skip) = (HighWater::default(), ForwardSkip { to: 9, after: 1 });
        high_water.handle_skip(skip, true);
        assert_eq!(high_water.admit(1, 0), ForwardVerdict::Next);
        high_water.handle_skip(skip, true);
        assert_eq!(high_water.sequence(), 9);
    }

    #[test]
    fn the_first_of_all_counts() {
        let (mut high_water, way) = (HighWater::default(), Way::next());
        assert!(high_water.admit_at_most_once(way, 0));
        assert!(!high_water.admit_at_most_once(Way::next(), 0));
    }
}
