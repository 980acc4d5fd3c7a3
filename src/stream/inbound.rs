//! The receiving end of streams. Each forward counts once and in order, on whichever link it arrives.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use parking_lot::Mutex;
use rumormq_custody::unsettled::UnsavedForwardRanges;
use rumormq_custody::{SessionStreamPosition, StreamRetentionPins};
use rumormq_gossip::{Incarnation, IncarnationId};
use rumormq_mqtt::message::is_urgent_number;
use rumormq_wire::forward::{ForwardAck, ForwardSkip};
use rumormq_wire::origin_id_of;

/// The most streams of ended incarnations whose positions are remembered. Other nodes may still deliver their forwards.
const ENDED_INBOUND_STREAMS_MAX: usize = 64;

/// The progress of one received stream. It is locked while a forward is delivered to sessions, so that two links of one
/// origin cannot both deliver it.
pub type Received = Arc<Mutex<InboundStreamProgress>>;

/// The receiver's state of one stream: the last forward that arrived without a gap, and the origin's newest QoS 0
/// publish.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InboundStreamProgress {
    sequence: u64,
    /// All publishes up to `sequence` had lower numbers than this.
    next_number: u64,
    /// If sessions are stored, the position up to which everything is stored, so that a crash cannot lose it.
    stored: Option<u64>,
    /// A position after which sessions of this node's earlier incarnations may need the forwards.
    held: Option<u64>,
    /// Whether the origin is newly met and must keep all its forwards, because sessions that have moved from this
    /// node's earlier incarnations may need them.
    is_new: bool,
    /// The position up to which the origin was last told that it may delete its forwards.
    told: u64,
    /// The last forward that was returned to the origin because no group member took it. Cleared once it is
    /// acknowledged.
    returned: Option<u64>,
    /// The last forward from the origin itself, while a node that has inherited the stream has delivered later ones.
    /// The origin must still send those, because an inherited stream has nothing for shared subscriptions.
    overtaken: Option<u64>,
    /// The newest urgent publish that has arrived, in the stream or ahead of it. No earlier one is missing.
    urgent: u64,
    /// The number of the newest QoS 0 publish, and the link or path on which it arrived.
    newest: (u64, InboundPathId),
    /// The number of the newest QoS 0 publish that arrived on another link or path than `newest`.
    newest_elsewhere: u64,
    /// The forwards that persistent sessions have only in memory. They are not acknowledged yet.
    pub unsettled: UnsavedForwardRanges<SessionStreamPosition>,
}

/// Identifies a link or a relayed path on which frames arrive: a number that is unique within the process, and the hops
/// that relayed frames have left.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InboundPathId(u64, u8);

impl InboundPathId {
    /// Returns an identifier that no other link or path of this process has.
    pub fn next() -> InboundPathId {
        static WAYS: AtomicU64 = AtomicU64::new(1);
        InboundPathId(WAYS.fetch_add(1, Ordering::Relaxed), 0)
    }

    /// Returns the path of frames with this number of hops left. Paths that end on the same link can overtake each other.
    pub fn with_hops(self, hops: u8) -> InboundPathId {
        InboundPathId(self.0, hops)
    }
}

/// The action for a forwarded message that has arrived, going by its sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ForwardSequenceVerdict {
    /// The forward is the next in its stream. Deliver it.
    Next,
    /// Non-shared subscriptions already have the message from a node that inherited the stream. Deliver it only to
    /// shared ones.
    Overtaken,
    /// The forward was delivered before.
    Duplicate,
    /// An earlier forward is missing. The peer has broken the protocol.
    Gap,
}

impl InboundStreamProgress {
    /// Notes a forward from the origin, which carries the publish `number`. Returns what to do with it.
    #[inline]
    pub fn admit(&mut self, sequence: u64, number: u64) -> ForwardSequenceVerdict {
        let last = self.origin_resume_sequence();
        match sequence {
            _ if sequence <= last => ForwardSequenceVerdict::Duplicate,
            _ if sequence > last + 1 => ForwardSequenceVerdict::Gap,
            _ if self.overtaken.is_some() => {
                self.skip(sequence);
                ForwardSequenceVerdict::Overtaken
            }
            _ => {
                self.advance(sequence, number);
                ForwardSequenceVerdict::Next
            }
        }
    }

    /// Like [`InboundStreamProgress::admit`], for a forward that another node delivers in the origin's place. Gaps are allowed.
    /// Returns whether the forward is new.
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
        if is_urgent_number(number) {
            self.urgent = self.urgent.max(number);
        }
    }

    /// Notes the early copy of an urgent forward. `after` is the publish of the copy before it, which a relay may have dropped.
    /// Returns whether sessions may take the copy.
    pub fn admit_ahead(&mut self, sequence: u64, number: u64, after: u64) -> bool {
        let is_next = sequence > self.sequence && (after..number).contains(&self.urgent);
        if is_next {
            self.urgent = number;
        }
        is_next
    }

    /// Returns the publish up to which all urgent ones have arrived.
    #[inline]
    pub fn last_urgent(&self) -> u64 {
        self.urgent
    }

    /// Returns the position after which the origin itself has to continue sending.
    #[inline]
    pub fn origin_resume_sequence(&self) -> u64 {
        self.overtaken.unwrap_or(self.sequence)
    }

    /// Notes that no member of a group has taken the last forward. The origin has to store it before its publisher is answered.
    pub fn note_returned(&mut self) {
        self.returned = Some(self.origin_resume_sequence());
    }

    /// Notes that no forward up to `to` will come.
    pub fn skip(&mut self, to: u64) {
        self.sequence = self.sequence.max(to);
        self.overtaken = self.overtaken.map(|last| last.max(to)).filter(|last| *last < self.sequence);
    }

    /// Handles the origin's notice that no forward up to `to` will come. It is ignored if a relay has dropped an
    /// earlier forward.
    pub fn handle_skip(&mut self, ForwardSkip { to, after }: ForwardSkip, is_relayed: bool) {
        if !is_relayed || after <= self.origin_resume_sequence() {
            self.skip(to);
        }
    }

    /// Returns the position of the last forward that was received.
    pub fn sequence(&self) -> u64 {
        self.sequence
    }

    /// Returns the position up to which the origin may delete its forwards. `pinned` is the lowest position after which
    /// a session has yet to read them.
    fn deletable_up_to(&self, pinned: Option<u64>) -> u64 {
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
        self.told < self.deletable_up_to(pinned)
    }

    /// Returns the position of this node's sessions in the stream.
    #[inline]
    pub fn position(&self) -> SessionStreamPosition {
        SessionStreamPosition { sequence: self.sequence, from: self.next_number }
    }

    /// Returns the position up to which all messages for persistent sessions are acknowledged or written.
    pub fn settled(&self) -> SessionStreamPosition {
        self.unsettled.limit().unwrap_or(self.position())
    }

    /// Returns the acknowledgement to send to `origin`, and records it as sent. Lock `floors` after the stream, because
    /// other code changes them while it holds the stream's lock.
    pub fn acknowledgement(&mut self, floors: &StreamRetentionPins, origin: u64) -> ForwardAck {
        let pinned = floors.of(origin);
        self.told = self.deletable_up_to(pinned);
        // The origin must store these forwards: their session may still be in the replica of an earlier incarnation of
        // this node.
        let is_held = self.held.is_some() || self.is_new;
        let is_pinned = pinned.is_some() || is_held || floors.lacks_disk || self.returned.is_some();
        let sequence = self.settled().sequence.min(self.origin_resume_sequence());
        self.returned.take_if(|returned| *returned <= sequence);
        ForwardAck { sequence, released: self.told.min(self.origin_resume_sequence()), is_pinned }
    }

    /// Like [`InboundStreamProgress::acknowledgement`], for a node that delivers in the origin's place. Returns the positions up to
    /// which forwards are accepted, and up to which they may be deleted.
    pub fn acknowledgement_for_heir(&self, floors: &StreamRetentionPins, origin: u64) -> (u64, u64) {
        (self.settled().sequence, self.deletable_up_to(floors.of(origin)))
    }

    /// Notes a QoS 0 publish. Returns `false` if a newer one has arrived on another link or path. Then this one would
    /// be out of order [MQTT-4.6.0-6].
    #[inline]
    pub fn admit_at_most_once(&mut self, way: InboundPathId, publish: u64) -> bool {
        let (newest, by) = self.newest;
        if by == way {
            self.newest.0 = newest.max(publish);
            return publish >= self.newest_elsewhere;
        }
        // The first publish is recognised by the unset path, because 0 is a valid publish number.
        let is_first = by == InboundPathId::default();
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
    streams: Mutex<BTreeMap<IncarnationId, Received>>,
    /// Whether sessions are stored. Then origins keep forwards until they are stored.
    are_stored: AtomicBool,
    /// Whether origins keep all forwards, see [`InboundStreams::hold`].
    are_held: AtomicBool,
    /// The origins that must still keep all their forwards after the others were released, by their numbers in publish
    /// IDs.
    needed: Mutex<BTreeSet<u64>>,
    /// This node's incarnation, and the origins that were reachable when it finished recovering from its restart.
    settled_with: Mutex<Option<(Incarnation, BTreeSet<u64>)>>,
}

impl InboundStreams {
    /// Notes that sessions are stored from now on. The streams continue after `positions`, which the node had reached
    /// before it was restarted.
    pub fn begin_storing(&self, positions: impl Iterator<Item = (IncarnationId, SessionStreamPosition)>) {
        self.are_stored.store(true, Ordering::Release);
        let high_water = |position: SessionStreamPosition| InboundStreamProgress {
            sequence: position.sequence,
            next_number: position.from,
            stored: Some(position.sequence),
            held: self.are_held().then_some(0),
            ..InboundStreamProgress::default()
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

    /// Lets origins delete their delivered forwards again, except the origins in `needed`.
    pub fn release(&self, needed: &BTreeSet<u64>) {
        self.needed.lock().clone_from(needed);
        self.are_held.store(false, Ordering::Release);
        for (_, stream) in self.all().iter().filter(|(origin, _)| !needed.contains(&origin_id_of(origin))) {
            stream.lock().held = None;
        }
    }

    /// Records which members were reachable when this node finished recovering from its restart. An older origin that
    /// is not among them may later bring both a replica of an earlier incarnation and the messages for it.
    pub fn note_reachable_at_recovery(&self, me: &IncarnationId, members: BTreeSet<u64>) {
        *self.settled_with.lock() = Some((me.incarnation, members));
    }

    fn was_unreachable_at_recovery(&self, origin: &IncarnationId) -> bool {
        let settled_with = self.settled_with.lock();
        settled_with
            .as_ref()
            .is_some_and(|(me, members)| origin.incarnation < *me && !members.contains(&origin_id_of(origin)))
    }

    /// Returns the newly met origins that must keep all their forwards, for sessions of this node's earlier
    /// incarnations.
    pub fn origins_keeping_all_forwards(&self) -> BTreeSet<u64> {
        self.all()
            .iter()
            .filter(|(_, stream)| stream.lock().is_new)
            .map(|(origin, _)| origin_id_of(origin))
            .collect()
    }

    /// Lets these newly met origins delete their forwards, because no session of this node's earlier incarnations needs
    /// them.
    pub fn let_origins_delete_forwards(&self, origins: &BTreeSet<u64>) {
        self.all()
            .iter()
            .filter(|(origin, _)| origins.contains(&origin_id_of(origin)))
            .for_each(|(_, it)| it.lock().is_new = false);
    }

    /// Returns the stream of `origin`.
    pub fn stream(&self, origin: &IncarnationId) -> Received {
        let new = || {
            let stored = self.are_stored.load(Ordering::Acquire).then_some(0);
            let held = (self.are_held() || self.needed.lock().contains(&origin_id_of(origin))).then_some(0);
            let is_new = !self.needed.lock().is_empty() || self.was_unreachable_at_recovery(origin);
            Arc::new(Mutex::new(InboundStreamProgress {
                stored,
                held,
                is_new,
                ..InboundStreamProgress::default()
            }))
        };
        self.streams.lock().entry(origin.clone()).or_insert_with(new).clone()
    }

    /// Returns all streams.
    pub fn all(&self) -> Vec<(IncarnationId, Received)> {
        self.streams.lock().iter().map(|(origin, received)| (origin.clone(), received.clone())).collect()
    }

    /// Returns the stream of `origin`, if it has one.
    pub fn find(&self, origin: &IncarnationId) -> Option<Received> {
        self.streams.lock().get(origin).cloned()
    }

    /// Returns the last forward received of each stream, for HELLO.
    pub fn received(&self) -> BTreeMap<IncarnationId, u64> {
        self.streams
            .lock()
            .iter()
            .map(|(origin, received)| (origin.clone(), received.lock().origin_resume_sequence()))
            .collect()
    }

    /// Forgets the oldest streams of origins that have ended, if there are too many.
    pub fn forget_ended(&self, is_present: impl Fn(&IncarnationId) -> bool) {
        let mut ended: Vec<IncarnationId> = self.streams.lock().keys().cloned().collect();
        ended.retain(|origin| !is_present(origin));
        ended.sort_by_key(|origin| std::cmp::Reverse(origin.incarnation));
        for origin in ended.iter().skip(ENDED_INBOUND_STREAMS_MAX) {
            self.streams.lock().remove(origin);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_comes_by_one_way_is_late_only_behind_what_came_by_the_other() {
        let ways = [InboundPathId::next(), InboundPathId::next(), InboundPathId::next()];
        let mut high_water = InboundStreamProgress::default();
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
        let mut high_water = InboundStreamProgress::default();
        high_water.admit(1, 0);
        high_water.note_returned();
        high_water.admit(2, 1);
        assert!(high_water.acknowledgement(&StreamRetentionPins::default(), 0).is_pinned);
        high_water.admit(3, 2);
        assert!(!high_water.acknowledgement(&StreamRetentionPins::default(), 0).is_pinned);
    }

    #[test]
    fn the_origin_goes_on_where_an_heir_has_overtaken_it() {
        let (mut high_water, floors) = (InboundStreamProgress::default(), StreamRetentionPins::default());
        high_water.admit(1, 0);
        assert!(high_water.admit_from_heir(3, 2) && !high_water.admit_from_heir(3, 2));
        assert_eq!(high_water.acknowledgement_for_heir(&floors, 0), (3, 3));
        assert_eq!(high_water.acknowledgement(&floors, 0).sequence, 1);
        use ForwardSequenceVerdict::*;
        let verdicts = [4, 2, 2, 3, 4].map(|sequence| high_water.admit(sequence, sequence - 1));
        assert_eq!(verdicts, [Gap, Overtaken, Duplicate, Overtaken, Next]);
    }

    #[test]
    fn a_skip_does_not_hide_a_forward_that_a_relay_has_dropped() {
        let (mut high_water, skip) = (InboundStreamProgress::default(), ForwardSkip { to: 9, after: 1 });
        high_water.handle_skip(skip, true);
        assert_eq!(high_water.admit(1, 0), ForwardSequenceVerdict::Next);
        high_water.handle_skip(skip, true);
        assert_eq!(high_water.sequence(), 9);
    }

    #[test]
    fn the_first_of_all_counts() {
        let (mut high_water, way) = (InboundStreamProgress::default(), InboundPathId::next());
        assert!(high_water.admit_at_most_once(way, 0));
        assert!(!high_water.admit_at_most_once(InboundPathId::next(), 0));
    }

    #[test]
    fn a_publish_is_not_admitted_after_a_newer_one_that_took_a_shorter_path_to_the_same_link() {
        let (mut progress, link) = (InboundStreamProgress::default(), InboundPathId::next());
        assert!(progress.admit_at_most_once(link.with_hops(7), 74));
        assert!(!progress.admit_at_most_once(link.with_hops(6), 68));
        assert!(progress.admit_at_most_once(link.with_hops(6), 75));
    }
}
