//! Repair: a node that is behind requests the missing changes from the owner if there is a link to it, and otherwise
//! from any peer that has more.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use super::wan_links::WAN_LINK_PULL_TIMEOUT;
use super::{Node, PendingMessage};
use crate::delta::{Delta, Frontier, Interval, SetId};
use crate::incarnation_id::IncarnationId;
use crate::message::{Message, Pull};

/// The repair of a lane that is behind or in doubt.
#[derive(Clone, Debug)]
pub(super) struct LaneRepair {
    /// The time of the next request.
    pub due: Instant,
    asked: Option<IncarnationId>,
    /// The least version of the answer that a quiet link will bring, or 0 on another link. A delta with a lower version
    /// has left before the request arrived.
    answer_version: u64,
    attempts: usize,
    /// The kind of answer that has arrived.
    answered: Option<PullAnswerKind>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum PullAnswerKind {
    Range,
    Snapshot,
}

impl LaneRepair {
    pub fn forget_asked(&mut self, peer: &IncarnationId, now: Instant) {
        if self.asked.as_ref() == Some(peer) {
            self.asked = None;
            self.due = now;
        }
    }
}

/// Deltas that arrived before the one they follow.
#[derive(Debug)]
pub(super) struct EarlyDeltas {
    by_lane: BTreeMap<(SetId, IncarnationId), Vec<(IncarnationId, Delta)>>,
    bytes: usize,
    max_bytes: usize,
}

impl EarlyDeltas {
    /// Most deltas kept for one lane. If there are more, the lane is so far behind that a request costs less than
    /// keeping them.
    const MAX_PER_LANE: usize = 8;

    pub fn new(max_bytes: usize) -> EarlyDeltas {
        EarlyDeltas { by_lane: BTreeMap::new(), bytes: 0, max_bytes }
    }

    /// Keeps a delta with its sender. Returns false if there is no room.
    pub fn hold(&mut self, from: IncarnationId, delta: Delta) -> bool {
        let weight = delta.interval.estimated_bytes();
        let key = (delta.set, delta.replica.clone());
        let held = self.by_lane.get(&key).map_or(0, Vec::len);
        if held >= EarlyDeltas::MAX_PER_LANE || self.bytes + weight > self.max_bytes {
            return false;
        }
        self.bytes += weight;
        self.by_lane.entry(key).or_default().push((from, delta));
        true
    }

    fn is_empty(&self, set: SetId, incarnation_id: &IncarnationId) -> bool {
        !self.by_lane.contains_key(&(set, incarnation_id.clone()))
    }

    /// Removes and returns a delta that a copy at `frontier` can apply.
    fn take_applicable(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        frontier: Frontier,
        held: u64,
    ) -> Option<(IncarnationId, Delta)> {
        let key = (set, incarnation_id.clone());
        let lane = self.by_lane.get_mut(&key)?;
        let fits = lane.iter().position(|(_, delta)| delta.interval.fits(frontier, held));
        let taken = fits.map(|index| lane.swap_remove(index));
        if let Some((_, delta)) = &taken {
            self.bytes -= delta.interval.estimated_bytes();
        }
        if lane.is_empty() {
            self.by_lane.remove(&key);
        }
        taken
    }

    pub fn drop_lane(&mut self, set: SetId, incarnation_id: &IncarnationId) {
        for (_, delta) in self.by_lane.remove(&(set, incarnation_id.clone())).into_iter().flatten() {
            self.bytes -= delta.interval.estimated_bytes();
        }
    }
}

impl Node {
    /// Schedules a request for a lane at `due`, in case it is still behind then.
    pub(super) fn want(&mut self, set: SetId, incarnation_id: &IncarnationId, due: Instant) {
        let key = (set, incarnation_id.clone());
        let new = LaneRepair { due, asked: None, answer_version: 0, attempts: 0, answered: None };
        let repair = self.repairs.entry(key).or_insert(new);
        if repair.asked.is_none() && repair.due > due {
            repair.due = due;
        }
    }

    /// Makes the deltas for linked peers smaller than [`Config::max_delta_bytes`](crate::Config::max_delta_bytes), or ends
    /// that with `None`. A transfer that a broken link interrupts goes on after its last whole piece.
    pub fn limit_delta_bytes(&mut self, bytes: Option<usize>) {
        self.delta_bytes = bytes.unwrap_or(usize::MAX).min(self.config.max_delta_bytes);
    }

    /// Returns the peers that owe an answer whose time is over.
    pub fn overdue_repair_sources(&self, now: Instant) -> impl Iterator<Item = &IncarnationId> {
        self.repairs
            .values()
            .filter(move |repair| repair.due <= now)
            .filter_map(|repair| repair.asked.as_ref())
    }

    /// Handles that the answers of a peer wait behind other data on its link. To repeat a request would only add to that.
    pub fn handle_full_link(&mut self, peer: &IncarnationId, now: Instant) {
        for repair in self.repairs.values_mut().filter(|repair| repair.asked.as_ref() == Some(peer)) {
            repair.due = repair.due.max(now + self.config.pull_timeout);
        }
    }

    /// Handles that the beginning of a long delta of one of these sets has arrived on a quiet link. Call this again without
    /// sets when the delta is complete. Until then, lanes that the peer owns or was asked for are not requested, unless the
    /// link is [silent](Node::handle_silence).
    pub fn handle_arriving_delta(&mut self, peer: &IncarnationId, sets: &[SetId]) {
        if let Some(told) = self.links.get_mut(peer).and_then(|link| link.told.as_mut()) {
            told.arriving = sets.to_vec();
        }
    }

    /// Returns whether a lane is known to be behind or wrong.
    fn needs_repair(&self, set: SetId, incarnation_id: &IncarnationId) -> bool {
        let known = self.members.get(incarnation_id).map_or(0, |member| member.known_seq(set));
        match self.lane(set, incarnation_id) {
            None => known > 0,
            Some(lane) => {
                known > lane.head().seq
                    || lane.in_doubt()
                    || lane.is_staging()
                    || !self.early_deltas.is_empty(set, incarnation_id)
            }
        }
    }

    pub(super) fn run_repairs(&mut self, now: Instant) {
        let due: Vec<(SetId, IncarnationId)> = self
            .repairs
            .iter()
            .filter(|(_, repair)| repair.due <= now)
            .map(|(lane, _)| lane.clone())
            .collect();
        for (set, incarnation_id) in due {
            self.request_lane_from_next_peer(set, &incarnation_id, now);
        }
    }

    /// Requests a lane from the next peer that may have it.
    fn request_lane_from_next_peer(&mut self, set: SetId, incarnation_id: &IncarnationId, now: Instant) {
        if !self.members.contains_key(incarnation_id) || !self.needs_repair(set, incarnation_id) {
            self.repairs.remove(&(set, incarnation_id.clone()));
            return;
        }
        let is_sending = |peer| {
            let told = self.links.get(peer).and_then(|link| link.told.as_ref());
            told.is_some_and(|told| !told.is_silent && told.arriving.contains(&set))
        };
        if let Some(repair) = self.repairs.get_mut(&(set, incarnation_id.clone()))
            && repair.asked.iter().chain([incarnation_id]).any(is_sending)
        {
            repair.due = now + self.config.pull_timeout;
            return;
        }
        let attempts = self.repairs.get(&(set, incarnation_id.clone())).map_or(0, |repair| repair.attempts);
        let wanted = self.lane(set, incarnation_id).map_or(1, |lane| lane.wanted_version());
        let source = self
            .source(set, incarnation_id, wanted, attempts)
            .or_else(|| self.interrupt_transfer(set, incarnation_id, attempts, now));
        let busy = |peer: &IncarnationId| {
            let asked = self.repairs.values().filter(|repair| repair.asked.as_ref() == Some(peer));
            asked.count() >= self.config.max_pulls_per_peer
        };
        let busy = source.as_ref().is_some_and(busy);
        let timeout =
            source.as_ref().map_or(self.config.pull_timeout, |peer| self.pull_timeout(peer, attempts));
        let Some(repair) = self.repairs.get_mut(&(set, incarnation_id.clone())) else { return };
        match source {
            None => {
                repair.asked = None;
                repair.due = now + timeout;
            }
            Some(_) if busy => {
                repair.asked = None;
                repair.due = now + Duration::from_millis(10) + self.round_trip;
            }
            Some(peer) => {
                repair.attempts += 1;
                self.request_piece(set, incarnation_id, peer, now + timeout);
            }
        }
    }

    /// Handles that no peer can continue an unfinished transfer, if there is one. Returns a peer with an earlier state that is
    /// still news. Without such a peer, the pieces are kept for their sender's return.
    fn interrupt_transfer(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        attempts: usize,
        now: Instant,
    ) -> Option<IncarnationId> {
        let lane = self.lane(set, incarnation_id).filter(|lane| lane.is_staging())?;
        let source = self.source(set, incarnation_id, lane.wanted_version_without_pieces(), attempts);
        let outlives_owner = self.registers[usize::from(set.0)].as_ref().is_some_and(|it| it.adopts());
        let lane = self.sets[usize::from(set.0)].get_or_create_lane_copy(incarnation_id)?;
        if source.is_some() {
            lane.abandon_staged();
        } else if outlives_owner {
            // These values stay valid, and this node may have their last copy.
            return None;
        }
        let change = lane.hide_pieces();
        self.report(set, incarnation_id, change, now);
        source
    }

    /// Requests the next piece of a lane that is being repaired. The answer is overdue at `due`.
    fn request_piece(&mut self, set: SetId, lane: &IncarnationId, peer: IncarnationId, due: Instant) {
        let answer_version = if self.is_quiet(&peer) { self.known_seq_at(&peer, set, lane) } else { 0 };
        if let Some(repair) = self.repairs.get_mut(&(set, lane.clone())) {
            (repair.asked, repair.answer_version, repair.due) = (Some(peer.clone()), answer_version, due);
        }
        let (from, held) = self.lane(set, lane).map_or((Frontier::START, 0), |it| it.wanted_from());
        self.counters.pulls_sent += 1;
        let pull = Pull { set, replica: lane.clone(), from, held };
        self.outbox.push_back((peer, PendingMessage::Message(Message::Pull(pull))));
    }

    /// Returns the sequence number up to which a linked peer is known to have a lane.
    fn known_seq_at(&self, peer: &IncarnationId, set: SetId, lane: &IncarnationId) -> u64 {
        match self.members.get(lane) {
            Some(owner) if peer == lane => owner.known_seq(set),
            Some(owner) => self.links.get(peer).map_or(0, |link| link.has(set, owner.slot)),
            None => 0,
        }
    }

    /// Returns whether the answer to a request is still to come after this delta. Each further request would be answered in
    /// full, behind the first one.
    pub(super) fn precedes_answer(&self, delta: &Delta) -> bool {
        let repair = self.repairs.get(&(delta.set, delta.replica.clone()));
        repair.is_some_and(|it| it.asked.is_some() && delta.interval.to.version < it.answer_version)
    }

    /// Returns how long to wait for the answer to a request. A quiet link has not lost the earlier `attempts`, but is slow.
    fn pull_timeout(&self, peer: &IncarnationId, attempts: usize) -> Duration {
        let doublings = if self.is_quiet(peer) { (attempts / 2).min(4) } else { 0 };
        if self.wan_links.contains_key(peer) {
            WAN_LINK_PULL_TIMEOUT
        } else {
            self.config.pull_timeout * (1 << doublings) + 2 * self.pause
        }
    }

    /// Returns the peer to ask for the version `wanted`. The owner comes first, and then every other time. In between the
    /// other peers take turns. A silent peer is not asked.
    fn source(
        &self,
        set: SetId,
        incarnation_id: &IncarnationId,
        wanted: u64,
        attempts: usize,
    ) -> Option<IncarnationId> {
        let slot = self.slot(incarnation_id)?;
        let works = |link: &super::LinkSync| link.told.as_ref().is_none_or(|told| !told.is_silent);
        let owner_has = self.links.get(incarnation_id).is_some_and(works)
            && self.members.get(incarnation_id).is_some_and(|member| member.known_seq(set) >= wanted);
        let others = self
            .links
            .iter()
            .filter(|(peer, link)| *peer != incarnation_id && works(link) && link.has(set, slot) >= wanted);
        let others: Vec<&IncarnationId> = others.map(|(peer, _)| peer).collect();
        if owner_has && (attempts.is_multiple_of(2) || others.is_empty()) {
            return Some(incarnation_id.clone());
        }
        let mut wan_links = self
            .wan_links
            .iter()
            .filter(|(_, wan_link)| wan_link.has.get(set, slot) >= wanted)
            .map(|(peer, _)| peer);
        // A peer that has not answered twice may be gone.
        let near = others.get((attempts / 2) % others.len().max(1)).copied();
        match attempts % 4 {
            3 => wan_links.next().or(near),
            _ => near.or_else(|| wan_links.next()),
        }
        .cloned()
    }

    /// Notes whether a delta answers a request, and of which kind the answer is.
    pub(super) fn note_pull_answer(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        from: &IncarnationId,
        interval: &Interval,
    ) {
        if let Some(repair) = self.repairs.get_mut(&(set, incarnation_id.clone()))
            && repair.asked.as_ref() == Some(from)
        {
            let is_snapshot = interval.from == Frontier::START && interval.held > 0;
            if is_snapshot || repair.answered.is_none() {
                repair.answered =
                    Some(if is_snapshot { PullAnswerKind::Snapshot } else { PullAnswerKind::Range });
            }
            repair.attempts = 0;
        }
    }

    /// Requests the next piece of a lane from the sender of the last one, unless another peer was asked.
    pub(super) fn continue_repair(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        from: &IncarnationId,
        now: Instant,
    ) {
        self.want(set, incarnation_id, now);
        let Some(repair) = self.repairs.get(&(set, incarnation_id.clone())) else { return };
        if repair.asked.as_ref().is_some_and(|asked| asked != from) {
            return;
        }
        self.request_piece(set, incarnation_id, from.clone(), now + self.pull_timeout(from, 0));
    }

    /// Ends the repair of a lane that has come to a new sequence number. If the lane is still behind, requests more.
    pub(super) fn finish_repair(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        from: &IncarnationId,
        now: Instant,
    ) {
        let Some(repair) = self.repairs.remove(&(set, incarnation_id.clone())) else { return };
        if let Some(answer) = repair.answered {
            let counter = match (answer, from == incarnation_id) {
                (PullAnswerKind::Range, true) => &mut self.counters.repair_range_origin,
                (PullAnswerKind::Range, false) => &mut self.counters.repair_range_peer,
                (PullAnswerKind::Snapshot, true) => &mut self.counters.repair_snapshot_origin,
                (PullAnswerKind::Snapshot, false) => &mut self.counters.repair_snapshot_peer,
            };
            *counter += 1;
        }
        if self.needs_repair(set, incarnation_id) {
            self.want(set, incarnation_id, self.lane_pull_due_at(incarnation_id, now));
        }
        // With one request less on its way there is room for another one.
        if repair.asked.is_some() && !self.repairs.is_empty() {
            self.run_repairs(now);
        }
    }

    /// Returns when to request a lane that is found to be behind. A linked owner pushes by itself, and in a large
    /// cluster a peer passes changes on, so these get some time.
    pub(super) fn lane_pull_due_at(&self, incarnation_id: &IncarnationId, now: Instant) -> Instant {
        let is_pushed =
            self.links.contains_key(incarnation_id) || !self.mesh.is_full() || self.is_far(incarnation_id);
        if is_pushed { now + self.config.push_grace + self.pause } else { now }
    }

    /// Removes and returns an early delta of the lane that can be applied now.
    pub(super) fn next_early_delta(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
    ) -> Option<(IncarnationId, Delta)> {
        let (frontier, held) = self.lane(set, incarnation_id)?.wanted_from();
        self.early_deltas.take_applicable(set, incarnation_id, frontier, held)
    }
}
