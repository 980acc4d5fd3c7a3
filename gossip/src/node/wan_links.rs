//! WAN links: reliable, ordered connections to nodes of other sites, which carry only what has changed.
//!
//! A WAN link has no periodic messages and no acknowledgements. Its writer asks for the next message when it has room,
//! so changes of one key that wait for a slow WAN link cross it once. A lane that reaches the other end on another way
//! is not pushed. Its head is announced some seconds after a change, and the other end requests what it still lacks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::Node;
use super::slot::PeerAppliedSequences;
use crate::delta::{Delta, Frontier, SetId};
use crate::head::Head;
use crate::incarnation_id::IncarnationId;
use crate::message::{Digest, Message, MessageError};

/// Size of one delta on a WAN link, in bytes.
const WAN_LINK_DELTA_BYTES: usize = 64 << 10;
/// The time after a change at which a lane that is not pushed is announced.
const WAN_LANE_ANNOUNCE_DELAY: Duration = Duration::from_secs(5);
/// The time in which an announced change arrives on its usual way.
const ANNOUNCED_CHANGE_ARRIVAL_TIME: Duration = Duration::from_secs(5);
/// How long a request on a WAN link may stay unanswered. A WAN link loses nothing, so it is only slow.
pub(super) const WAN_LINK_PULL_TIMEOUT: Duration = Duration::from_secs(60);

type LaneId = (SetId, IncarnationId);

/// The sets that cross WAN links. All others stay within their site.
#[derive(Clone, Debug, Default)]
pub struct LineSets {
    /// The sets whose changes overtake others, in the order in which they are sent.
    pub urgent: Vec<SetId>,
    /// The sets that share a WAN link with the application's data.
    pub bulk: Vec<SetId>,
}

/// The state of one WAN link.
pub(super) struct WanLinkSync {
    /// The versions of the lanes at the other end, once all that was sent has arrived.
    pub has: PeerAppliedSequences,
    /// Whether this end has sent its first digest, and whether that of the other end has arrived.
    has_greeted: bool,
    pub(super) is_greeted: bool,
    asked: BTreeMap<LaneId, (Frontier, u64)>,
    /// The lanes to push.
    due: BTreeSet<LaneId>,
    /// The lanes whose further pieces the other end requests, each with the time of its last piece.
    suspended: BTreeMap<LaneId, Instant>,
    unpushed: BTreeSet<IncarnationId>,
    unannounced: BTreeSet<LaneId>,
    announce_at: Option<Instant>,
    /// The incarnations that have left, and those that are forgotten and back, as last sent.
    told: (Vec<IncarnationId>, Vec<IncarnationId>),
    has_departures: bool,
}

impl LineSets {
    pub(super) fn contains(&self, set: SetId) -> bool {
        self.urgent.contains(&set) || self.bulk.contains(&set)
    }
}

impl WanLinkSync {
    /// Returns the lanes whose changes wait for room on the WAN link, or cross it in pieces. If the other end stops
    /// requesting pieces, it has got the lane on another way.
    pub fn waiting_lanes(&self, now: Instant) -> impl Iterator<Item = &LaneId> {
        let in_pieces = self.suspended.iter().filter(move |(_, sent)| now < **sent + WAN_LINK_PULL_TIMEOUT);
        self.due
            .iter()
            .filter(|lane| self.is_greeted && !self.suspended.contains_key(lane))
            .chain(in_pieces.map(|(lane, _)| lane))
    }

    fn offer(&mut self, lane: LaneId, now: Instant) {
        if self.unpushed.contains(&lane.1) || self.suspended.contains_key(&lane) {
            self.unannounced.insert(lane);
            self.announce_at.get_or_insert(now + WAN_LANE_ANNOUNCE_DELAY);
        } else {
            self.due.insert(lane);
        }
    }
}

impl Node {
    /// Says which sets cross WAN links. Call this before the first WAN link opens.
    pub fn set_line_sets(&mut self, sets: LineSets) {
        self.wan_link_sets = sets;
    }

    /// Handles a new WAN link to `peer`, which replaces any other to it. Returns `false` if there is no room for the
    /// peer.
    pub fn handle_line_up(&mut self, peer: IncarnationId, now: Instant) -> bool {
        self.handle_line_down(&peer, now);
        let wan_link = WanLinkSync {
            has: PeerAppliedSequences::new(self.sets.len(), &self.slots),
            has_greeted: false,
            is_greeted: false,
            asked: BTreeMap::new(),
            due: BTreeSet::new(),
            suspended: BTreeMap::new(),
            unpushed: BTreeSet::new(),
            unannounced: BTreeSet::new(),
            announce_at: None,
            told: Default::default(),
            has_departures: true,
        };
        self.wan_links.insert(peer.clone(), wan_link);
        // A peer that has left or was forgotten keeps its WAN link: it must be told so.
        if !self.admit(&peer, now) && !self.departed.contains(&peer) {
            self.wan_links.remove(&peer);
            return false;
        }
        self.set_far(&peer);
        true
    }

    /// Handles the end of the WAN link to `peer`.
    pub fn handle_line_down(&mut self, peer: &IncarnationId, now: Instant) {
        self.resume_periodic_reviews(now);
        if self.wan_links.remove(peer).is_some() {
            self.outbox.retain(|(to, _)| to != peer);
            self.repairs.values_mut().for_each(|repair| repair.forget_asked(peer, now));
        }
    }

    /// Says which incarnations' lanes reach `peer` on another way than its WAN link.
    pub fn set_unpushed(
        &mut self,
        peer: &IncarnationId,
        incarnation_ids: BTreeSet<IncarnationId>,
        now: Instant,
    ) {
        let sets: Vec<SetId> = self.cross_site_sets().collect();
        let Some(wan_link) = self.wan_links.get_mut(peer) else { return };
        let former = std::mem::replace(&mut wan_link.unpushed, incarnation_ids);
        for incarnation_id in former.difference(&wan_link.unpushed.clone()) {
            sets.iter().for_each(|set| wan_link.offer((*set, incarnation_id.clone()), now));
        }
    }

    /// Handles a message from the WAN link to `from`. An error means that the peer broke the protocol: close the WAN
    /// link.
    pub fn handle_line_message(
        &mut self,
        from: &IncarnationId,
        message: Message,
        now: Instant,
    ) -> Result<(), MessageError> {
        self.resume_periodic_reviews(now);
        let Some(wan_link) = self.wan_links.get_mut(from) else {
            return Err(MessageError::NotLinked(from.clone()));
        };
        match message {
            Message::Delta(delta) if self.wan_link_sets.contains(delta.set) => {
                let (set, incarnation_id, version) =
                    (delta.set, delta.replica.clone(), delta.interval.to.version);
                self.admit(&incarnation_id, now);
                self.note_wan_peer_progress(from, set, &incarnation_id, version);
                self.handle_delta(from, delta, now)
            }
            Message::Pull(pull) if pull.from.covered > pull.from.version => {
                Err(MessageError::MalformedPull(from.clone()))
            }
            Message::Pull(pull) => {
                if self.wan_link_sets.contains(pull.set)
                    && (pull.replica == self.me || self.members.contains_key(&pull.replica))
                {
                    wan_link.asked.insert((pull.set, pull.replica), (pull.from, pull.held));
                }
                Ok(())
            }
            Message::Digest(digest) => {
                self.check_digest(&digest)?;
                self.merge_wan_link_digest(from, &digest, now);
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Returns the other ends of the WAN links for which [`Node::poll_line`] may have a message.
    pub fn lines_with_work(&self, now: Instant) -> impl Iterator<Item = &IncarnationId> {
        let has_work = move |wan_link: &WanLinkSync| {
            let is_due = wan_link.announce_at.is_some_and(|at| at <= now) || wan_link.has_departures;
            !wan_link.has_greeted
                || wan_link.is_greeted && (is_due || !wan_link.asked.is_empty() || !wan_link.due.is_empty())
        };
        self.wan_links.iter().filter(move |(_, wan_link)| has_work(wan_link)).map(|(peer, _)| peer)
    }

    /// Returns whether the other end of any WAN link has still to say what it has.
    pub fn awaits_line_greeting(&self) -> bool {
        self.wan_links.values().any(|wan_link| !wan_link.is_greeted)
    }

    /// Returns the next urgent message for the WAN link to `peer`, or the next other one. Requests of this node come
    /// from [`Node::poll_transmit`].
    pub fn poll_line(&mut self, peer: &IncarnationId, is_urgent: bool, now: Instant) -> Option<Message> {
        let wan_link = self.wan_links.get_mut(peer)?;
        if is_urgent && !std::mem::replace(&mut wan_link.has_greeted, true) {
            return Some(Message::Digest(Arc::new(self.wan_link_digest(self.cross_site_lanes()))));
        }
        if !wan_link.is_greeted {
            return None;
        }
        let sets = if is_urgent { &self.wan_link_sets.urgent } else { &self.wan_link_sets.bulk };
        let delta = sets.clone().into_iter().find_map(|set| self.next_wan_link_delta(peer, set, now));
        delta
            .map(Message::Delta)
            .or_else(|| is_urgent.then(|| self.next_wan_link_digest(peer, now)).flatten())
    }

    /// Notes that a lane has changed here.
    pub(super) fn offer_on_wan_links(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        from: &IncarnationId,
        now: Instant,
    ) {
        if !self.wan_links.is_empty() && self.wan_link_sets.contains(set) {
            let others = self.wan_links.iter_mut().filter(|(peer, _)| *peer != from);
            others.for_each(|(_, wan_link)| wan_link.offer((set, incarnation_id.clone()), now));
        }
    }

    /// Checks whether WAN links have to tell of incarnations that have left or must begin a new lane. Called
    /// periodically.
    pub(super) fn review_wan_links(&mut self) {
        if !self.wan_links.is_empty() {
            let departures = self.departures();
            self.wan_links
                .values_mut()
                .for_each(|wan_link| wan_link.has_departures = wan_link.told != departures);
        }
    }

    pub(super) fn departures(&self) -> (Vec<IncarnationId>, Vec<IncarnationId>) {
        (
            self.departed.left().take(super::digest::DEPARTURES_PER_DIGEST_MAX).collect(),
            self.revoked.iter().cloned().collect(),
        )
    }

    fn cross_site_sets(&self) -> impl Iterator<Item = SetId> {
        self.set_ids().filter(|set| self.wan_link_sets.contains(*set))
    }

    fn cross_site_lanes(&self) -> BTreeSet<LaneId> {
        let incarnation_ids = self.members.keys().chain([&self.me]);
        incarnation_ids
            .flat_map(|incarnation_id| self.cross_site_sets().map(move |set| (set, incarnation_id.clone())))
            .collect()
    }

    fn note_wan_peer_progress(
        &mut self,
        peer: &IncarnationId,
        set: SetId,
        incarnation_id: &IncarnationId,
        seq: u64,
    ) {
        if let Some((slot, wan_link)) = self.slot(incarnation_id).zip(self.wan_links.get_mut(peer)) {
            wan_link.has.raise(set, slot, seq);
        }
    }

    fn merge_wan_link_digest(&mut self, from: &IncarnationId, digest: &Digest, now: Instant) {
        self.handle_departures_in(from, digest, now);
        digest.forgotten.iter().for_each(|incarnation_id| self.handle_revoked(incarnation_id));
        for (incarnation_id, heads) in &digest.applied {
            self.admit(incarnation_id, now);
            for (set, Head { seq, .. }) in heads.iter().copied() {
                if !self.wan_link_sets.contains(set) {
                    continue;
                }
                self.note_wan_peer_progress(from, set, incarnation_id, seq);
                let applied = self.lane(set, incarnation_id).map_or(0, |lane| lane.head().seq);
                if let Some(member) = self.members.get_mut(incarnation_id).filter(|_| seq > applied) {
                    member.heard(set, seq, applied, now);
                    self.want(set, incarnation_id, now + ANNOUNCED_CHANGE_ARRIVAL_TIME);
                }
            }
        }
        self.complete_departures(now);
        if self.wan_links.get(from).is_some_and(|wan_link| !wan_link.is_greeted) {
            let lanes = self.cross_site_lanes();
            if let Some(wan_link) = self.wan_links.get_mut(from) {
                wan_link.is_greeted = true;
                lanes.into_iter().for_each(|lane| wan_link.offer(lane, now));
            }
        }
    }

    /// Returns the next answer or push of a set.
    fn next_wan_link_delta(&mut self, peer: &IncarnationId, set: SetId, now: Instant) -> Option<Delta> {
        loop {
            let wan_link = self.wan_links.get_mut(peer)?;
            let asked = wan_link.asked.keys().find(|lane| lane.0 == set);
            let lane = asked.or_else(|| wan_link.due.iter().find(|lane| lane.0 == set))?.clone();
            let asked = wan_link.asked.remove(&lane);
            wan_link.due.remove(&lane);
            let Some(slot) = self.slot(&lane.1) else { continue };
            let (wan_link, copy) =
                (self.wan_links.get_mut(peer)?, self.sets.get(usize::from(set.0))?.lane(&lane.1));
            let has = wan_link.has.get(set, slot);
            let Some(copy) = copy.filter(|copy| asked.is_some() || copy.head().seq > has) else { continue };
            let (from, held) = asked.unwrap_or((Frontier::complete(has), has));
            let Some(interval) = copy.interval(from, held, WAN_LINK_DELTA_BYTES) else { continue };
            if interval.to.is_complete() {
                wan_link.has.raise(set, slot, interval.to.version);
                wan_link.suspended.remove(&lane);
                wan_link.unannounced.remove(&lane);
                wan_link.due.extend((copy.head().seq > interval.to.version).then(|| lane.clone()));
            } else {
                wan_link.suspended.insert(lane.clone(), now);
            }
            self.counters.delta_sent += 1;
            return Some(Delta { set, replica: lane.1, interval });
        }
    }

    fn next_wan_link_digest(&mut self, peer: &IncarnationId, now: Instant) -> Option<Message> {
        let wan_link = self.wan_links.get_mut(peer)?;
        let lanes =
            wan_link.announce_at.take_if(|at| *at <= now).map(|_| std::mem::take(&mut wan_link.unannounced));
        let has_departures = std::mem::take(&mut wan_link.has_departures);
        let (mut lanes, mut digest) = (lanes.unwrap_or_default(), Digest::default());
        if has_departures {
            let departures = self.departures();
            let (left, forgotten) =
                std::mem::replace(&mut self.wan_links.get_mut(peer)?.told, departures.clone());
            digest.left =
                departures.0.into_iter().filter(|incarnation_id| !left.contains(incarnation_id)).collect();
            digest.forgotten = departures
                .1
                .into_iter()
                .filter(|incarnation_id| !forgotten.contains(incarnation_id))
                .collect();
        }
        if !digest.left.is_empty() {
            lanes.extend(
                self.cross_site_lanes().into_iter().filter(|(set, _)| self.precedes_departures(*set)),
            );
        }
        digest.applied = self.wan_link_digest(lanes).applied;
        (digest != Digest::default()).then(|| Message::Digest(Arc::new(digest)))
    }

    /// Returns a digest with the sequence numbers of these lanes. Hashes would not compress, and deltas have them.
    fn wan_link_digest(&self, lanes: BTreeSet<LaneId>) -> Digest {
        let mut applied: BTreeMap<IncarnationId, Vec<(SetId, Head)>> = BTreeMap::new();
        for (set, incarnation_id) in lanes {
            if let Some(seq @ 1..) = self.lane(set, &incarnation_id).map(|lane| lane.head().seq) {
                applied.entry(incarnation_id).or_default().push((set, Head { seq, ..Head::default() }));
            }
        }
        Digest { applied: applied.into_iter().collect(), ..Digest::default() }
    }
}
