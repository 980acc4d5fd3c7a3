//! Quiet links: reliable, ordered connections whose ends say once what they have, and then only what changes.
//!
//! | | other links | quiet links |
//! |---|---|---|
//! | the peer counts as answering | for `evidence_window` after a pong | until [`Node::handle_silence`] |
//! | this node's links | in each digest | in a beat, when they change |
//! | the heads of lanes | in periodic digests | once, unless the owner pushes the lane to both ends |
//! | any other difference | the periodic full digest | [`Node::compare_with`], if the [summaries](Node::summary) differ |
//!
//! A node that has only quiet links needs no ticks while nothing changes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::beat::diff_link_reports;
use super::pieces::PieceSize;
use super::slot::{MemberSlot, PeerAppliedSequences};
use super::{Node, PendingMessage};
use crate::delta::SetId;
use crate::incarnation_id::IncarnationId;
use crate::message::{Ask, Beat, Digest, Hello, Message};

/// After a change, reviews go on for so many evidence windows. By then a new incarnation counts as established.
const REVIEW_WINDOWS_AFTER_CHANGE: u32 = 7;
/// After that, the time between two reviews while any member has no working link.
const UNLINKED_MEMBER_REVIEW_EVERY: Duration = Duration::from_secs(5);
/// The rounds after which a peer that has not answered a request for its heads is asked for all of them.
const HEADS_REQUEST_TIMEOUT_ROUNDS: u64 = 6;

/// The state that the peer of a quiet link has been told.
pub(super) struct LastSentState {
    pub lanes: PeerAppliedSequences,
    pub links: Arc<BTreeMap<IncarnationId, bool>>,
    is_spare: bool,
    /// Whether the peer has stopped answering. A new link that has no answer yet is not silent.
    pub is_silent: bool,
    /// See [`Node::handle_arriving_delta`].
    pub arriving: Vec<SetId>,
    departures: Arc<DepartureLists>,
    /// Whether the peer has asked for the heads that it would not be told otherwise.
    pub wants_all: bool,
    /// The round in which this node has asked for those, until a digest comes.
    pub asked_round: Option<u64>,
    pub piece: PieceSize,
}

/// The incarnations that have left, and those that are forgotten and back.
type DepartureLists = (Vec<IncarnationId>, Vec<IncarnationId>);

impl Node {
    /// Like [`Node::handle_link_up`], for a link that loses nothing while it is up. Both ends must use this method.
    ///
    /// Observations need no heads if all links of the cluster are quiet, or if the application has [paths](Node::handle_paths).
    pub fn handle_quiet_link_up(&mut self, peer: IncarnationId, mut hello: Hello, now: Instant) -> bool {
        let told = LastSentState {
            lanes: PeerAppliedSequences::new(self.sets.len(), &self.slots),
            links: Arc::default(),
            is_spare: false,
            is_silent: false,
            arriving: Vec::new(),
            departures: Arc::new((hello.left.clone(), Vec::new())),
            wants_all: false,
            asked_round: None,
            piece: PieceSize::default(),
        };
        self.postpone_departures_in(&mut hello);
        self.open_link(peer, hello, Some(told), now)
    }

    /// Handles that the peer of a quiet link has stopped answering. [`Node::handle_pong`] reverses this.
    pub fn handle_silence(&mut self, peer: &IncarnationId, now: Instant) {
        if self.graph.handle_silence(peer) {
            self.resume_periodic_reviews(now);
            self.review_member(peer, now);
            self.note_silent(peer, true);
            // Changes that the link has swallowed must come through other nodes, and a client may wait for them.
            self.repairs.values_mut().for_each(|repair| repair.forget_asked(peer, now));
            self.send_changes_on_quiet_links(now);
        }
    }

    pub(super) fn note_silent(&mut self, peer: &IncarnationId, is_silent: bool) {
        if let Some(told) = self.links.get_mut(peer).and_then(|link| link.told.as_mut()) {
            told.is_silent = is_silent;
        }
    }

    /// Handles the measured state of the network: its round trip, and the time to leave between two pieces of background work.
    pub fn handle_network(&mut self, round_trip: Duration, pause: Duration) {
        (self.round_trip, self.pause) = (round_trip, pause);
        // A queue that is gone must not delay the next round.
        self.next_review = self.next_review.min(self.last_tick.0 + self.round() / 2);
        self.next_digest = self.next_digest.min(self.last_tick.0 + self.round());
    }

    /// Returns a hash of all lanes. Nodes that have converged have the same one.
    pub fn summary(&self) -> u32 {
        let heads = self.sets.iter().flat_map(|set| set.lanes()).map(|(_, lane)| lane.head());
        heads.map(|head| head.hash.0 as u32 ^ head.seq as u32).fold(0, u32::wrapping_add)
    }

    /// Exchanges full digests with a linked peer, whose [summary](Node::summary) has differed for a while.
    pub fn compare_with(&mut self, peer: &IncarnationId, now: Instant) {
        self.resume_periodic_reviews(now);
        self.handle_ask(peer, &Ask { everything: true }, now);
        self.request_all_lanes(peer);
    }

    /// Notes a change, whose consequences need periodic work for a while.
    pub(super) fn resume_periodic_reviews(&mut self, now: Instant) {
        self.stirred = now;
    }

    /// Returns the time between two rounds. Peers of other links than quiet ones expect a fixed one.
    pub(super) fn round(&self) -> Duration {
        self.config.digest_interval + if self.has_periodic_links { Duration::ZERO } else { 4 * self.pause }
    }

    fn is_reviewing_after_change(&self, at: Instant) -> bool {
        at <= self.stirred + REVIEW_WINDOWS_AFTER_CHANGE * self.config.evidence_window + 8 * self.pause
    }

    /// Like [`Node::poll_timeout`], without periodic work that would find nothing to do.
    pub fn poll_needed_timeout(&self) -> Option<Instant> {
        if self.has_periodic_links || self.is_reviewing_after_change(self.last_tick.0) {
            return self.poll_urgent_timeout();
        }
        let is_settled =
            self.members.iter().all(|(it, member)| member.is_live() && self.graph.answers(it, self.stirred));
        let review =
            (!is_settled || !self.mesh.is_full()).then(|| self.next_review + UNLINKED_MEMBER_REVIEW_EVERY);
        self.next_deadline().into_iter().chain(review).min()
    }

    /// Notes that the greetings have told a new peer of the lanes, and tells it the rest.
    pub(super) fn greet_on_quiet_link(&mut self, peer: &IncarnationId, now: Instant) {
        let lanes = self.written_lanes();
        let Some(link) = self.links.get_mut(peer) else { return };
        let Some(told) = &mut link.told else { return };
        for (incarnation_id, slot, heads) in &lanes {
            // The greeting may be older than these heads. That matters where the peer has less, and where it waits for them.
            let is_exact = self.mesh.is_full() || *slot == MemberSlot::OWN;
            for (set, seq) in heads.iter().copied().filter(|_| incarnation_id != peer) {
                told.lanes.raise(
                    set,
                    *slot,
                    if is_exact { seq.min(link.applied.get(set, *slot)) } else { seq },
                );
            }
        }
        self.send_changes_to_peers(vec![peer.clone()], now);
    }

    /// Tells the peers of quiet links what has changed since the last round.
    pub(super) fn send_changes_on_quiet_links(&mut self, now: Instant) {
        if self.is_reviewing_after_change(self.last_tick.0) || !self.mesh.is_full() {
            let quiet = self.links.iter().filter(|(_, link)| link.told.is_some());
            let mut peers = Vec::from_iter(quiet.map(|(peer, _)| peer.clone()));
            if let Some(first) = (self.digest_round as usize).checked_rem(peers.len()) {
                peers.rotate_left(first);
                self.send_changes_to_peers(peers, now);
            }
        }
    }

    pub(super) fn send_changes_to_peers(&mut self, peers: Vec<IncarnationId>, now: Instant) {
        let links = Arc::new(self.graph.report(now).into_iter().map(|it| (it.peer, it.mutual)).collect());
        let (departures, lanes) = (Arc::new(self.departures()), self.written_lanes());
        for (turn, peer) in peers.into_iter().enumerate() {
            let beat = self.changed_links(&peer, &links, now).map(Message::Beat);
            // In a large cluster most lanes come through a peer, and one peer a round hears of them.
            let digest =
                self.changed_lanes(&peer, &lanes, turn == 0 || self.mesh.is_full(), &departures, now);
            for message in beat.into_iter().chain(digest.map(|it| Message::Digest(Arc::new(it)))) {
                self.outbox.push_back((peer.clone(), PendingMessage::Message(message)));
            }
        }
    }

    fn changed_links(
        &mut self,
        peer: &IncarnationId,
        links: &Arc<BTreeMap<IncarnationId, bool>>,
        now: Instant,
    ) -> Option<Beat> {
        let link = self.links.get_mut(peer)?;
        let (told, spare) = (link.told.as_mut()?, link.need.is_spare(&self.config, now));
        let before = std::mem::replace(&mut told.links, links.clone());
        let is_changed = std::mem::replace(&mut told.is_spare, spare) != spare || before != *links;
        is_changed.then(|| Beat { spare, ..diff_link_reports(&before, links) })
    }

    fn changed_lanes(
        &mut self,
        peer: &IncarnationId,
        lanes: &[WrittenLanes],
        has_turn: bool,
        departures: &Arc<DepartureLists>,
        now: Instant,
    ) -> Option<Digest> {
        let peer_slot = self.slot(peer);
        let gathered = Vec::from_iter(
            self.set_ids().filter(|set| self.links.get(peer).is_some_and(|it| it.gathers(*set))),
        );
        let super::LinkSync { told: Some(told), applied, .. } = self.links.get_mut(peer)? else {
            return None;
        };
        let mut changed = Vec::new();
        for (incarnation_id, slot, heads) in lanes {
            let is_wanted = told.wants_all || *slot == MemberSlot::OWN || Some(*slot) == peer_slot;
            let is_pushed = || {
                self.graph.answers(incarnation_id, now) && self.graph.is_reported(peer, incarnation_id, now)
            };
            let is_news = |&(set, seq): &(SetId, u64)| {
                seq > told.lanes.get(set, *slot)
                    && !(*slot == MemberSlot::OWN && gathered.contains(&set))
                    && (self.paths.is_awaited(set) || incarnation_id != peer && seq > applied.get(set, *slot))
            };
            if (is_wanted || has_turn) && heads.iter().any(is_news) && (is_wanted || !is_pushed()) {
                heads.iter().for_each(|(set, seq)| told.lanes.raise(*set, *slot, *seq));
                changed.push(incarnation_id);
            }
        }
        let before = std::mem::replace(&mut told.departures, departures.clone());
        let known = BTreeSet::from_iter(&before.0);
        let left = Vec::from_iter(departures.0.iter().filter(|it| !known.contains(it)).cloned());
        if changed.is_empty() && left.is_empty() && departures.1.iter().all(|it| before.1.contains(it)) {
            return None;
        }
        told.wants_all = false;
        // A digest acknowledges, and that counts only with the sender's own heads.
        let named = [&self.me].into_iter().chain(changed.into_iter().filter(|it| **it != self.me));
        let mut applied = Vec::from_iter(named.map(|it| (it.clone(), self.heads_of(it, true))));
        if !left.is_empty() {
            let named = BTreeSet::from_iter(applied.iter().map(|(it, _)| it.clone()));
            let others = self.heads_before_departures().filter(|(it, _)| !named.contains(it));
            applied.extend(others.map(|(it, heads)| (it.clone(), heads)));
        }
        Some(Digest { applied, links: Vec::new(), left, forgotten: departures.1.clone() })
    }

    fn written_lanes(&self) -> Vec<WrittenLanes> {
        let all = self
            .members
            .iter()
            .map(|(incarnation_id, member)| (incarnation_id, member.slot))
            .chain([(&self.me, MemberSlot::OWN)]);
        let seqs = |incarnation_id| {
            self.heads_of(incarnation_id, false).into_iter().map(|(set, head)| (set, head.seq)).collect()
        };
        all.map(|(incarnation_id, slot)| (incarnation_id.clone(), slot, seqs(incarnation_id))).collect()
    }

    /// Notes that a delta or an acknowledgement tells the peer of a quiet link how far this node has a lane.
    pub(super) fn note_lane_progress_sent(&mut self, peer: &IncarnationId, message: &Message) -> Option<()> {
        let (set, incarnation_id, seq) = match message {
            Message::Delta(delta) => (delta.set, &delta.replica, delta.interval.to.version),
            Message::Ack(ack) if ack.by == self.me => (ack.set, &ack.replica, ack.seq),
            _ => return None,
        };
        let slot = self.slot(incarnation_id)?;
        let link = self.links.get_mut(peer)?;
        link.told.as_mut()?.lanes.raise(set, slot, seq);
        if !self.paths.is_awaited(set) {
            link.expect_no_ack(set, slot);
        }
        Some(())
    }

    /// Asks the peer of a quiet link how far it has the lanes of third nodes. Returns `false` for another link, and if the
    /// answer is overdue.
    pub(super) fn request_heads_on_quiet_link(&mut self, peer: &IncarnationId) -> bool {
        let Some(told) = self.links.get_mut(peer).and_then(|link| link.told.as_mut()) else { return false };
        if told.asked_round.is_none() {
            self.outbox
                .push_back((peer.clone(), PendingMessage::Message(Message::Ask(Ask { everything: false }))));
        }
        self.digest_round < *told.asked_round.get_or_insert(self.digest_round) + HEADS_REQUEST_TIMEOUT_ROUNDS
    }

    /// Returns the most bytes of a delta for a linked peer.
    pub(super) fn delta_bytes_for(&self, peer: &IncarnationId) -> usize {
        let told = self.links.get(peer).and_then(|link| link.told.as_ref());
        told.map_or(self.delta_bytes, |told| told.piece.bytes.min(self.delta_bytes))
    }

    pub(super) fn is_quiet(&self, peer: &IncarnationId) -> bool {
        self.links.get(peer).is_some_and(|link| link.told.is_some())
    }
}

/// An incarnation with the sequence numbers of its lanes that are not empty.
type WrittenLanes = (IncarnationId, MemberSlot, Vec<(SetId, u64)>);
