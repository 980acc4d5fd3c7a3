//! The known incarnations: their states, and when each is dropped.
//!
//! An incarnation has a [`MemberRecord`] exactly as long as its lanes may be merged. [`Departed`](super::departed::DepartedIncarnations)
//! has the incarnations that must not come back through a node that still has them.

use std::time::{Duration, Instant};

use super::Node;
use super::departed::DepartureReason;
use super::pending_acks::PendingAcks;
use super::registers::winner_event_callback;
use super::slot::MemberSlot;
use super::turns::IncarnationDropReason;
use crate::delta::SetId;
use crate::event::{Event, RestartReason};
use crate::head::Head;
use crate::incarnation_id::{Incarnation, IncarnationId, NodeName};
use crate::lane::Change;
use crate::membership::{MemberState, Observation, Status};
use crate::registers::StampedSetIndex;
use crate::set::ReplicatedSet;

/// The round trips within which the membership has judged a new member.
const NEW_MEMBER_VERDICT_ROUND_TRIPS: u32 = 64;
/// The least time for that on quiet links, unless the member's link has closed. A newcomer has measured no round trip yet, and its seed's queue
/// may be full of answers to other newcomers. A quiet link that stays silent is closed after this time, too.
const NEW_MEMBER_VERDICT_MIN: Duration = Duration::from_secs(15);

/// This node's knowledge of another incarnation.
#[derive(Debug)]
pub(super) struct MemberRecord {
    pub slot: MemberSlot,
    /// Whether its heartbeats arrive; `None` before the first observation.
    alive: Option<bool>,
    /// Whether probes suspect it; `None` if heartbeats decide. See [`Node::handle_verdict`].
    is_suspected: Option<bool>,
    status: Status,
    pub state: Option<MemberState>,
    first_seen: Instant,
    /// The time since which it has not been live.
    down_since: Option<Instant>,
    pub rtt: Option<Duration>,
    /// The time at which the last link to it ended.
    pub unlinked_at: Option<Instant>,
    /// Its lanes, by set.
    lanes: Vec<UnappliedLaneNews>,
    /// The sequence number that it has applied of this node's lane, by set.
    acked: Vec<u64>,
    /// Its acknowledgements that do not count yet, because something that it wrote before them has not arrived.
    pub pending_acks: PendingAcks,
    /// By set: if it missed its time for a change of this node's lane, changes do not wait for it until it has applied
    /// this sequence number.
    lagging: Vec<Option<u64>>,
    /// The digest round in which one of its lanes changed here.
    changed_round: u64,
    conflict_reported: bool,
    /// Whether it was dead and is back. It may know what the nodes know that were with it.
    pub returned: bool,
    /// Whether it needs the elements of its node's earlier starts no longer. See [`Node::hold_earlier_starts`].
    has_settled: bool,
    /// Whether it is held for a later start, and other nodes take over its entries already.
    is_orphaned: bool,
    /// Set if it is in another site.
    pub far: Option<super::far::CrossSiteAckRequests>,
}

/// News of a lane beyond the applied state.
#[derive(Clone, Copy, Debug, Default)]
struct UnappliedLaneNews {
    /// The newest sequence number that was mentioned.
    seq: u64,
    /// The newest head that the owner itself announced.
    said: Option<Head>,
    /// The first mentioned sequence number that is not applied yet, and since when it has been known.
    lag: Option<(u64, Instant)>,
}

impl MemberRecord {
    fn new(slot: MemberSlot, sets: usize, round: u64, now: Instant) -> MemberRecord {
        MemberRecord {
            slot,
            alive: None,
            is_suspected: None,
            status: Status::Running,
            state: None,
            first_seen: now,
            down_since: Some(now),
            rtt: None,
            unlinked_at: None,
            lanes: vec![UnappliedLaneNews::default(); sets],
            acked: vec![0; sets],
            pending_acks: PendingAcks::default(),
            lagging: vec![None; sets],
            changed_round: round,
            conflict_reported: false,
            returned: false,
            has_settled: false,
            is_orphaned: false,
            far: None,
        }
    }

    pub fn is_live(&self) -> bool {
        self.state.is_some_and(MemberState::is_live)
    }

    fn down_for(&self, now: Instant) -> Option<Duration> {
        self.down_since.map(|since| now.saturating_duration_since(since))
    }

    pub fn conflict_reported(&self) -> bool {
        self.conflict_reported
    }

    /// Returns whether it runs and its heartbeats arrive. Then no evidence of links is needed.
    fn is_alive_by_heartbeats(&self) -> bool {
        self.status == Status::Running && self.alive == Some(true)
    }

    /// Returns whether the incarnation was first heard of so recently that some of its links may not have been reported
    /// yet.
    pub fn is_new(&self, now: Instant) -> bool {
        now.saturating_duration_since(self.first_seen) < Duration::from_secs(3)
    }

    pub fn changed_round(&self) -> u64 {
        self.changed_round
    }

    pub fn known_seq(&self, set: SetId) -> u64 {
        self.lanes[usize::from(set.0)].seq
    }

    /// Returns the newest head that was mentioned. Its hash is zero if only the sequence number is known.
    pub fn known_head(&self, set: SetId, applied: Head) -> Head {
        let known = &self.lanes[usize::from(set.0)];
        match known.said {
            _ if known.seq <= applied.seq => applied,
            Some(said) if said.seq == known.seq => said,
            _ => Head { seq: known.seq, ..Head::default() },
        }
    }

    pub fn lags_since(&self, set: SetId) -> Option<Instant> {
        self.lanes[usize::from(set.0)].lag.map(|(_, since)| since)
    }

    /// Notes that some node has the lane at `seq`, while this node has applied it up to `applied`.
    pub fn heard(&mut self, set: SetId, seq: u64, applied: u64, now: Instant) {
        let known = &mut self.lanes[usize::from(set.0)];
        known.seq = known.seq.max(seq);
        if known.seq > applied && known.lag.is_none() {
            known.lag = Some((known.seq, now));
        }
    }

    /// Notes that this node has applied the lane up to `seq`.
    pub fn applied(&mut self, set: SetId, seq: u64, round: u64, now: Instant) {
        self.changed_round = round;
        let known = &mut self.lanes[usize::from(set.0)];
        known.seq = known.seq.max(seq);
        if known.lag.is_some_and(|(first, _)| seq >= first) {
            known.lag = (known.seq > seq).then_some((known.seq, now));
        }
    }

    pub fn acked(&self, set: SetId) -> u64 {
        self.acked[usize::from(set.0)]
    }

    /// Notes an acknowledgement. Returns true if it is higher than the previous ones.
    pub fn acknowledged(&mut self, set: SetId, seq: u64) -> bool {
        let index = usize::from(set.0);
        if self.lagging[index].is_some_and(|until| seq >= until) {
            self.lagging[index] = None;
        }
        let news = seq > self.acked[index];
        self.acked[index] = self.acked[index].max(seq);
        news
    }

    pub fn is_lagging(&self, set: SetId) -> bool {
        self.lagging[usize::from(set.0)].is_some()
    }

    pub fn missed(&mut self, set: SetId, until: u64) {
        self.lagging[usize::from(set.0)] = Some(until);
    }

    /// Forgets all acknowledgements, because this node begins a new lane.
    pub fn begin_new_lane(&mut self) {
        self.acked.fill(0);
        self.pending_acks = PendingAcks::default();
        self.lagging.fill(None);
    }

    /// Returns whether everything that the incarnation had at its start has arrived here.
    fn has_initial_state_arrived(
        &self,
        mut sets: impl Iterator<Item = SetId>,
        applied: impl Fn(SetId) -> u64,
    ) -> bool {
        sets.all(|set| applied(set) > 0 || self.is_said_empty(set))
    }

    pub fn is_said_empty(&self, set: SetId) -> bool {
        self.lanes[usize::from(set.0)].said.is_some_and(|head| head.seq == 0)
    }

    /// Returns the state that follows from the evidence. `vouched` says whether a live node had an answer of the
    /// incarnation, `just_unlinked` whether the only link to it ended a moment ago.
    fn state_now(&self, vouched: bool, just_unlinked: bool) -> Option<MemberState> {
        match (self.status, self.alive) {
            (Status::Left, _) => Some(MemberState::Left),
            (Status::Stopped, _) => Some(MemberState::Stopped),
            (Status::Running, Some(true)) if self.is_suspected == Some(true) => Some(MemberState::Suspect),
            (Status::Running, Some(true)) => Some(MemberState::Alive),
            (Status::Running, Some(false)) if vouched => Some(MemberState::Suspect),
            (Status::Running, Some(false)) => Some(MemberState::Dead),
            (Status::Running, None) if vouched => Some(MemberState::Alive),
            // Two nodes that have just met may replace the link on which they met by one in the other direction.
            (Status::Running, None) if just_unlinked => self.state.map(|_| MemberState::Suspect),
            // The incarnation is known from a link that is silent now, and no heartbeats have arrived yet.
            (Status::Running, None) => self.state.map(|_| MemberState::Dead),
        }
    }
}

impl Node {
    /// Handles news of an incarnation from membership gossip.
    pub fn handle_observation(&mut self, observation: Observation, now: Instant) {
        self.observe(observation, None, now);
    }

    /// Like [`Node::handle_observation`], for a failure detector that has tried all ways to the incarnation. The links
    /// of other nodes then do not keep a dead incarnation suspect. `is_suspected` makes a live one suspect.
    pub fn handle_verdict(&mut self, observation: Observation, is_suspected: bool, now: Instant) {
        self.observe(observation, Some(is_suspected), now);
    }

    fn observe(&mut self, observation: Observation, is_suspected: Option<bool>, now: Instant) {
        self.resume_periodic_reviews(now);
        let Observation { replica: incarnation_id, alive, status, heads } = observation;
        self.handle_process_stall(now);
        if incarnation_id == self.me {
            return;
        }
        if status == Status::Left {
            self.handle_left(&incarnation_id, now);
            return;
        }
        match self.departed.forgotten(&incarnation_id).filter(|_| alive) {
            Some(forgotten) => self.revoked.mark_heard(forgotten),
            None => self.revoked.mark_silent(&incarnation_id),
        }
        if !self.admit_with_liveness(&incarnation_id, alive, now) {
            return;
        }
        if let Some(member) = self.members.get_mut(&incarnation_id) {
            (member.alive, member.is_suspected) = (Some(alive), is_suspected);
            // A node can run again only as another incarnation. So a message that says that it runs is older than
            // its last one.
            if member.status != Status::Stopped {
                member.status = status;
            }
        }
        for (set, head) in heads {
            if usize::from(set.0) < self.sets.len() {
                self.note_head(set, &incarnation_id, head, true, now);
            }
        }
        self.review_member(&incarnation_id, now);
        self.supersede(&incarnation_id.name, now);
    }

    /// Makes the incarnation a member if its lanes may be merged. Returns whether they may.
    pub(super) fn admit(&mut self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        self.admit_with_liveness(incarnation_id, false, now)
    }

    /// Like [`admit`](Node::admit). `alive` says whether heartbeats of the incarnation arrive.
    fn admit_with_liveness(&mut self, incarnation_id: &IncarnationId, alive: bool, now: Instant) -> bool {
        if *incarnation_id == self.me || self.members.contains_key(incarnation_id) {
            return true;
        }
        let is_connected =
            self.links.contains_key(incarnation_id) || self.wan_links.contains_key(incarnation_id);
        let linked = is_connected && incarnation_id.incarnation <= Incarnation::MAX;
        if !linked && !self.is_credible(incarnation_id) {
            return false;
        }
        if self.departed.contains(incarnation_id) {
            if is_connected && let Some(forgotten) = self.departed.forgotten(incarnation_id) {
                self.revoked.insert(&forgotten);
            }
            return false;
        }
        // The elements of an earlier start count until everything that the later start began with is here. The later
        // one may have died before any node had that.
        if let Some(newer) = self.newer_than(incarnation_id)
            && self.can_replace_predecessors(&newer)
            && !self.needs_predecessor_elements(&newer, now)
            && !self.vouches_for(incarnation_id, now)
            && !(alive && self.is_established(&newer, now))
        {
            return false;
        }
        if self.members.len() >= self.config.max_members {
            self.counters.members_refused += 1;
            return false;
        }
        let member = MemberRecord::new(self.slots.take(), self.sets.len(), self.digest_round, now);
        self.members.insert(incarnation_id.clone(), member);
        self.has_member_change = true;
        true
    }

    /// Returns whether this node believes other nodes that such an incarnation exists or existed.
    pub(super) fn is_credible(&self, incarnation_id: &IncarnationId) -> bool {
        incarnation_id.incarnation <= Incarnation::MAX_HEARSAY
            || *incarnation_id == self.me
            || self.members.contains_key(incarnation_id)
    }

    /// Returns whether a live node had an answer of the incarnation lately: this node, the last one on a
    /// [path](Node::handle_paths), or a linked peer that reports the answer and is heard of itself. The report of a
    /// peer that has fallen silent does not count, because the incarnation may have failed together with it.
    pub fn vouches_for(&self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        let beats =
            |peer: &IncarnationId| self.members.get(peer).is_some_and(|peer| peer.alive == Some(true));
        self.graph.answers(incarnation_id, now)
            || self.paths.lead_to(incarnation_id)
            || self
                .graph
                .reporters(incarnation_id, now)
                .any(|peer| self.graph.answers(peer, now) || beats(peer))
    }

    /// Returns the newest known incarnation of the node of `incarnation_id`, if it is newer than `incarnation_id`.
    fn newer_than(&self, incarnation_id: &IncarnationId) -> Option<IncarnationId> {
        let newest = self.incarnations(&incarnation_id.name).last().map(|(incarnation_id, _)| incarnation_id);
        let own = (self.me.name == incarnation_id.name).then_some(&self.me);
        newest.max(own).filter(|newest| *newest > incarnation_id).cloned()
    }

    pub(super) fn incarnations(
        &self,
        name: &NodeName,
    ) -> impl DoubleEndedIterator<Item = (&IncarnationId, &MemberRecord)> {
        let any = |incarnation| IncarnationId { name: name.clone(), incarnation: Incarnation(incarnation) };
        self.members.range(any(0)..=any(u64::MAX))
    }

    /// Notes that some node has an incarnation's lane in the state `head`. `is_owner` says whether that node owns the
    /// lane.
    pub(super) fn note_head(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        head: Head,
        is_owner: bool,
        now: Instant,
    ) {
        let applied = self.lane(set, incarnation_id).map_or(Head::default(), |lane| lane.head());
        let Some(member) = self.members.get_mut(incarnation_id) else { return };
        member.heard(set, head.seq, applied.seq, now);
        if is_owner {
            let said = &mut member.lanes[usize::from(set.0)].said;
            if said.is_none_or(|before| before.seq <= head.seq) {
                *said = Some(head);
            }
        }
        if head.seq > applied.seq {
            self.want(set, incarnation_id, self.lane_pull_due_at(incarnation_id, now));
        } else if is_owner
            && head.seq == applied.seq
            && head.hash != applied.hash
            && self.sets[usize::from(set.0)]
                .get_or_create_lane_copy(incarnation_id)
                .is_some_and(|lane| lane.doubt())
        {
            self.handle_lane_divergence(set, incarnation_id, now);
        }
    }

    /// Returns the last incarnation of each name that has left for good, the latest departure first.
    pub fn left(&self) -> impl Iterator<Item = IncarnationId> {
        self.departed.left()
    }

    /// Returns whether [`Node::replicas`], their states or [`Node::left`] may have changed since the last call.
    pub fn poll_member_change(&mut self) -> bool {
        std::mem::take(&mut self.has_member_change)
    }

    /// Restores the result of [`Node::left`] from an earlier start. Call this before any other input.
    pub fn restore_left(&mut self, left: &[IncarnationId]) {
        for incarnation_id in left.iter().rev().filter(|incarnation_id| incarnation_id.name != self.me.name) {
            self.departed.insert(incarnation_id, DepartureReason::Left);
        }
    }

    /// Handles the news that an incarnation has left for good.
    pub(super) fn handle_left(&mut self, incarnation_id: &IncarnationId, now: Instant) {
        if !self.is_credible(incarnation_id) {
            return;
        }
        if incarnation_id.name == self.me.name && *incarnation_id >= self.me {
            // This node is running, but others accept only lanes that are later than the one that has left.
            self.request_new_incarnation(RestartReason::Outdone, incarnation_id.incarnation);
            return;
        }
        // The incarnation may have returned after it was forgotten, and have left before it began a new lane.
        if self.departed.is_forgotten(incarnation_id) {
            self.revoked.remove_name(&incarnation_id.name);
        }
        if self.departed.has_left(incarnation_id) && !self.members.contains_key(incarnation_id) {
            return;
        }
        self.drop_incarnation_in_steps(incarnation_id, IncarnationDropReason::Left, now);
    }

    /// Drops an incarnation at once, and remembers why.
    pub(super) fn end_member(
        &mut self,
        incarnation_id: &IncarnationId,
        ending: IncarnationDropReason,
        now: Instant,
    ) {
        match ending {
            IncarnationDropReason::Superseded => self.counters.superseded += 1,
            IncarnationDropReason::Forgotten => {
                self.counters.forgotten += 1;
                self.departed.insert(incarnation_id, DepartureReason::Forgotten);
            }
            IncarnationDropReason::Left => return self.drop_departed_incarnations(incarnation_id, now),
        }
        self.drop_member(incarnation_id, None, now);
    }

    /// Drops an incarnation that has left, and the earlier incarnations of its node.
    fn drop_departed_incarnations(&mut self, incarnation_id: &IncarnationId, now: Instant) {
        self.departed.insert(incarnation_id, DepartureReason::Left);
        self.drop_member(incarnation_id, Some(MemberState::Left), now);
        let earlier = self.incarnations(&incarnation_id.name).map(|(other, _)| other);
        let earlier: Vec<IncarnationId> =
            earlier.filter(|other| self.has_departed_successor(other, now)).cloned().collect();
        for earlier in earlier {
            self.counters.superseded += 1;
            self.drop_member(&earlier, None, now);
        }
    }

    /// Returns whether a member is not alive and a later start of its node has left. Nodes do not accept elements of
    /// earlier starts once a later one has left, so the elements of a dead earlier one must go everywhere.
    fn has_departed_successor(&self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        self.departed.has_left(incarnation_id)
            && self.members.get(incarnation_id).is_some_and(|member| !member.is_live())
            && !self.vouches_for(incarnation_id, now)
    }

    pub(super) fn live_members(&self) -> impl Iterator<Item = (&IncarnationId, &MemberRecord)> {
        self.members.iter().filter(|(_, member)| member.is_live())
    }

    pub(super) fn review_member(&mut self, incarnation_id: &IncarnationId, now: Instant) {
        let Some(member) = self.members.get(incarnation_id) else { return };
        let vouched = match member.is_suspected {
            // The next verdict follows a new link within a moment.
            Some(_) => self.graph.answers(incarnation_id, now),
            None => !member.is_alive_by_heartbeats() && self.vouches_for(incarnation_id, now),
        };
        let just_unlinked = member
            .unlinked_at
            .is_some_and(|at| now.saturating_duration_since(at) <= self.config.evidence_window);
        // On a slow or lossy network, the first verdict on a new member takes a while. The link that vouched may be replaced meanwhile.
        let has_quiet_links = !self.has_periodic_links && !self.links.is_empty();
        let is_new =
            member.is_new(now) || has_quiet_links && now < member.first_seen + NEW_MEMBER_VERDICT_MIN;
        let awaits_verdict = member.is_live()
            && (member.unlinked_at.is_none() && is_new
                || now < member.first_seen + NEW_MEMBER_VERDICT_ROUND_TRIPS * self.round_trip);
        let state = member.state_now(vouched, just_unlinked || awaits_verdict);
        self.set_state(incarnation_id, state, now);
    }

    fn set_state(&mut self, incarnation_id: &IncarnationId, to: Option<MemberState>, now: Instant) {
        let Some(member) = self.members.get_mut(incarnation_id) else { return };
        let from = std::mem::replace(&mut member.state, to);
        if from == to {
            return;
        }
        (self.mesh_stale, self.has_member_change, self.stirred) = (true, true, now);
        if member.is_live() {
            member.returned |= from == Some(MemberState::Dead);
            member.down_since = None;
        } else {
            member.down_since.get_or_insert(now);
        }
        self.events.push_back(Event::Member { replica: incarnation_id.clone(), from, to });
        self.settle_all(now);
    }

    /// Reviews the state of all members, because evidence ages without any message.
    pub(super) fn review(&mut self, now: Instant) {
        let mut before = &self.me.name;
        let mut concerned = Vec::new();
        for (incarnation_id, member) in &self.members {
            // For most members, time alone changes nothing.
            if *before == incarnation_id.name
                || !member.is_alive_by_heartbeats()
                || member.state != Some(MemberState::Alive)
            {
                concerned.push(incarnation_id.clone());
            }
            before = &incarnation_id.name;
        }
        concerned.extend(self.incarnations(&self.me.name).map(|(incarnation_id, _)| incarnation_id.clone()));
        for incarnation_id in concerned {
            self.review_member(&incarnation_id, now);
            let Some(member) = self.members.get(&incarnation_id) else { continue };
            if self.forgets && member.down_for(now).is_some_and(|time| time >= self.config.forget_after) {
                self.forget(&incarnation_id, now);
            } else if self.has_departed_successor(&incarnation_id, now) {
                self.counters.superseded += 1;
                self.drop_member(&incarnation_id, None, now);
            } else {
                self.supersede(&incarnation_id.name, now);
            }
        }
        let mut revoked = std::mem::take(&mut self.revoked);
        revoked.retain(|forgotten, beats| {
            let is_meant = |incarnation_id: &IncarnationId| {
                incarnation_id.name == forgotten.name && incarnation_id <= forgotten
            };
            let returned = self.departed.is_forgotten(forgotten)
                && (beats || self.links.keys().chain(self.wan_links.keys()).any(is_meant));
            let is_known =
                || self.incarnations(&forgotten.name).any(|(incarnation_id, _)| is_meant(incarnation_id));
            self.newer_than(forgotten).is_none() && (returned || is_known())
        });
        self.revoked = revoked;
        self.review_own_incarnation(now);
    }

    /// Drops older incarnations of a name once the newest one is complete here. An older incarnation that still answers
    /// is kept: then two nodes were given the same name.
    pub(super) fn supersede(&mut self, name: &NodeName, now: Instant) {
        let own = (self.me.name == *name).then_some(&self.me);
        let known: Vec<&IncarnationId> =
            self.incarnations(name).map(|(incarnation_id, _)| incarnation_id).chain(own).collect();
        if known.len() < 2 {
            return;
        }
        let Some(newest) = known.iter().max().map(|newest| (*newest).clone()) else { return };
        let older: Vec<IncarnationId> = known.into_iter().filter(|older| **older < newest).cloned().collect();
        let (complete, is_held) =
            (self.can_replace_predecessors(&newest), self.needs_predecessor_elements(&newest, now));
        if older.contains(&self.me) && self.members.get(&newest).is_some_and(MemberRecord::is_live) {
            self.report_conflict(&self.me.clone(), &newest, now);
        }
        for older in older {
            if older == self.me {
                continue;
            }
            // If heartbeats of an incarnation continue beside a later one, another node has the same name.
            let beats = self.members.get(&older).is_some_and(|member| member.alive == Some(true));
            if self.vouches_for(&older, now) || (beats && self.is_established(&newest, now)) {
                let lives = newest == self.me || self.members.get(&newest).is_some_and(MemberRecord::is_live);
                if lives {
                    self.report_conflict(&older, &newest, now);
                }
                continue;
            }
            let known = self.members.get(&older);
            let empty = known.is_none_or(|member| self.awaited_sets().all(|set| member.known_seq(set) == 0));
            if complete && !is_held || empty {
                self.drop_incarnation_in_steps(&older, IncarnationDropReason::Superseded, now);
            } else if complete
                && self
                    .members
                    .get_mut(&older)
                    .is_some_and(|it| !std::mem::replace(&mut it.is_orphaned, true))
            {
                for (set, registers) in self.sets.iter().zip(&mut self.registers) {
                    registers.iter_mut().for_each(|registers| registers.orphan_lane(set, &older, now));
                }
            }
        }
    }

    /// Returns whether the incarnation's elements can take the place of those of earlier incarnations. For this node
    /// itself that is true.
    pub(super) fn can_replace_predecessors(&self, incarnation_id: &IncarnationId) -> bool {
        let applied = |set| self.lane(set, incarnation_id).map_or(0, |lane| lane.head().seq);
        self.members
            .get(incarnation_id)
            .is_none_or(|member| member.has_initial_state_arrived(self.awaited_sets(), applied))
    }

    /// Returns whether the incarnation still needs the elements of its node's earlier incarnations.
    fn needs_predecessor_elements(&self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        let holds = |member: &MemberRecord| {
            !member.has_settled && now.saturating_duration_since(member.first_seen) < self.hold
        };
        self.members.get(incarnation_id).is_some_and(holds)
    }

    /// Returns whether this node has entries that it cannot give an incarnation which has just started: orphans, and
    /// those of its node's earlier incarnations.
    pub fn withholds_from(&self, incarnation_id: &IncarnationId) -> bool {
        let adopts = |(set, registers): (&ReplicatedSet, &Option<StampedSetIndex>)| {
            let Some(registers) = registers.as_ref().filter(|it| it.adopts()) else { return false };
            let mut earlier = self
                .incarnations(&incarnation_id.name)
                .filter(|(it, member)| *it < incarnation_id && !member.is_orphaned);
            registers.orphans() > 0
                || earlier.any(|(it, _)| set.lane(it).is_some_and(|lane| lane.elements().len() > 0))
        };
        self.sets.iter().zip(&self.registers).any(adopts)
    }

    /// Keeps the elements of a node's earlier starts until [`Node::handle_settled`] is called for its latest one, but at
    /// most for this time. This is for applications in which a node may start without the state behind these elements.
    pub fn hold_earlier_starts(&mut self, at_most: Duration) {
        self.hold = at_most;
    }

    /// Keeps incarnations that have not been live for [`Config::forget_after`](crate::Config::forget_after), until
    /// [`Node::forget`] is called for them. This is for applications that wait longer for some incarnations.
    pub fn leave_forgetting_to_caller(&mut self) {
        self.forgets = false;
    }

    /// Returns the incarnations that have not been live for [`Config::forget_after`](crate::Config::forget_after), each
    /// with the time for which that has been so.
    pub fn overdue(&self, now: Instant) -> impl Iterator<Item = (&IncarnationId, Duration)> {
        let down = self
            .members
            .iter()
            .filter_map(move |(incarnation_id, it)| Some((incarnation_id, it.down_for(now)?)));
        down.filter(|(_, time)| *time >= self.config.forget_after)
    }

    /// Drops an incarnation that has been down or unreachable for too long. If it returns, it must begin a new lane.
    pub fn forget(&mut self, incarnation_id: &IncarnationId, now: Instant) {
        if self.members.contains_key(incarnation_id) {
            self.drop_incarnation_in_steps(incarnation_id, IncarnationDropReason::Forgotten, now);
        }
    }

    /// Handles the news that an incarnation needs the elements of its node's earlier incarnations no longer.
    pub fn handle_settled(&mut self, incarnation_id: &IncarnationId, now: Instant) {
        if self
            .members
            .get_mut(incarnation_id)
            .is_some_and(|member| !std::mem::replace(&mut member.has_settled, true))
        {
            self.supersede(&incarnation_id.name, now);
        }
    }

    /// Handles the case that a start of this node with a higher incarnation is known. If that one is alive, two nodes
    /// were given the same name, and both go on. If it is not, this node's clock was behind at its start, and the node
    /// continues under a later incarnation.
    fn review_own_incarnation(&mut self, now: Instant) {
        if let Some(gone) = self.departed.later_than(&self.me) {
            self.request_new_incarnation(RestartReason::Outdone, gone);
        }
        let Some((newest, member)) = self.incarnations(&self.me.name).last() else { return };
        if *newest > self.me
            && !member.is_live()
            && !self.vouches_for(newest, now)
            && self.is_established(newest, now)
            && self.is_established(&self.me, now)
        {
            self.request_new_incarnation(RestartReason::Outdone, newest.incarnation);
        }
    }

    /// Returns whether the incarnation has been known for so long that the end of an earlier or a later incarnation
    /// would have been noticed.
    fn is_established(&self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        let since = self.members.get(incarnation_id).map_or(self.started, |member| member.first_seen);
        now.saturating_duration_since(since) > 6 * self.config.evidence_window
    }

    /// Reports two incarnations that seem to run side by side, once that has lasted. For a while after a restart, other
    /// nodes still vouch for the previous incarnation, even if a clock has given it the higher number.
    fn report_conflict(&mut self, older: &IncarnationId, newer: &IncarnationId, now: Instant) {
        let Some(before) = now.checked_sub(NEW_MEMBER_VERDICT_ROUND_TRIPS * self.round_trip) else { return };
        if !self.is_established(older, before) || !self.is_established(newer, before) {
            return;
        }
        let mut news = false;
        for incarnation_id in [older, newer] {
            if let Some(member) = self.members.get_mut(incarnation_id) {
                news |= !std::mem::replace(&mut member.conflict_reported, true);
            }
        }
        if news {
            self.events.push_back(Event::Conflict { older: older.clone(), newer: newer.clone() });
        }
    }

    /// Drops an incarnation with its lanes. The application is told of this even if the incarnation's state was never
    /// known, because it may have seen changes of its lanes.
    pub(super) fn drop_member(
        &mut self,
        incarnation_id: &IncarnationId,
        to: Option<MemberState>,
        now: Instant,
    ) {
        self.resume_periodic_reviews(now);
        self.has_member_change = true;
        self.withdrawals.iter_mut().for_each(|it| _ = it.remove(incarnation_id));
        let Some(member) = self.members.remove(incarnation_id) else { return };
        self.mesh_stale = true;
        self.events.push_back(Event::Member { replica: incarnation_id.clone(), from: member.state, to });
        for set in self.set_ids() {
            self.repairs.remove(&(set, incarnation_id.clone()));
            self.early_deltas.drop_lane(set, incarnation_id);
            let index = usize::from(set.0);
            let Some(lane) = self.sets[index].drop_lane(incarnation_id) else { continue };
            if let Some(registers) = &mut self.registers[index] {
                registers.drop_lane(
                    &self.sets[index],
                    incarnation_id,
                    lane,
                    now,
                    &mut winner_event_callback(&mut self.events, set),
                );
                continue;
            }
            let removed: Vec<_> = lane.into_elements().collect();
            if !removed.is_empty() {
                let change = Change { added: Vec::new(), removed };
                self.events.push_back(Event::Changed { set, replica: incarnation_id.clone(), change });
            }
        }
        for link in self.links.values_mut() {
            link.forget_lane(member.slot);
        }
        self.wan_links.values_mut().for_each(|wan_link| wan_link.has.forget(member.slot));
        self.slots.give_back(member.slot);
        self.settle_all(now);
    }
}
