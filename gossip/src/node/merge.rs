//! Handles deltas, requests and acknowledgements as they arrive.

use std::collections::BTreeSet;
use std::time::Instant;

use super::registers::winner_event_callback;
use super::{Node, PendingMessage};
use crate::delta::{Delta, SetId};
use crate::event::{Event, RestartReason};
use crate::incarnation_id::IncarnationId;
use crate::lane::{Change, Outcome};
use crate::message::{Ack, Message, MessageError, Pull};

impl Node {
    pub(super) fn handle_delta(
        &mut self,
        from: &IncarnationId,
        delta: Delta,
        now: Instant,
    ) -> Result<(), MessageError> {
        self.counters.delta_received += 1;
        if !delta.interval.is_well_formed() {
            return Err(MessageError::MalformedDelta(from.clone()));
        }
        if usize::from(delta.set.0) >= self.sets.len() {
            self.counters.unknown_set += 1;
            return Ok(());
        }
        if delta.replica == self.me || !self.admit(&delta.replica, now) {
            self.counters.delta_duplicate += 1;
            return Ok(());
        }
        let (set, incarnation_id) = (delta.set, delta.replica.clone());
        let applied = self.lane(set, &incarnation_id).map_or(0, |lane| lane.head().seq);
        if let Some(member) = self.members.get_mut(&incarnation_id) {
            member.heard(set, delta.interval.to.version, applied, now);
        }
        // On a quiet link no digest repeats what the delta shows.
        if let Some((slot, link)) = self.slot(&incarnation_id).zip(self.links.get_mut(from))
            && link.told.is_some()
        {
            link.note_peer_applied(set, slot, delta.interval.to.version);
        }
        self.note_pull_answer(set, &incarnation_id, from, &delta.interval);
        self.merge_delta(from, delta, now);
        while let Some((from, delta)) = self.next_early_delta(set, &incarnation_id) {
            self.merge_delta(&from, delta, now);
        }
        Ok(())
    }

    fn merge_delta(&mut self, from: &IncarnationId, delta: Delta, now: Instant) {
        let outcome = self.sets[usize::from(delta.set.0)].merge_delta(&delta);
        let Delta { set, replica: incarnation_id, .. } = &delta;
        if matches!(outcome, Outcome::Diverged | Outcome::TooLarge) {
            self.report_transfer(*set, incarnation_id, Change::default(), now);
        }
        match outcome {
            Outcome::Applied(change) => {
                self.counters.delta_applied += 1;
                self.moved(*set, incarnation_id, change, now);
                self.acknowledge(*set, incarnation_id, from, now);
                self.forward_lane_change(*set, incarnation_id, from, now);
                if !self.precedes_answer(&delta) {
                    self.finish_repair(*set, incarnation_id, from, now);
                }
            }
            Outcome::Staged => {
                self.counters.delta_staged += 1;
                self.report_piece(&delta, now);
                if !self.precedes_answer(&delta) {
                    self.continue_repair(*set, incarnation_id, from, now);
                }
            }
            Outcome::Duplicate => {
                self.counters.delta_duplicate += 1;
                // The sender may have missed the acknowledgement.
                self.acknowledge(*set, incarnation_id, from, now);
            }
            Outcome::Gap => {
                self.counters.delta_gap += 1;
                let due = now + self.config.gap_wait + self.pause;
                self.want(*set, incarnation_id, due);
                if !self.early_deltas.hold(from.clone(), delta) {
                    self.counters.delta_waiting_dropped += 1;
                }
            }
            Outcome::Diverged => self.handle_lane_divergence(*set, incarnation_id, now),
            Outcome::TooLarge => self.counters.delta_too_large += 1,
        }
    }

    /// Reports a change of the elements of a copy that count.
    pub(super) fn report(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        change: Change,
        now: Instant,
    ) {
        let index = usize::from(set.0);
        match &mut self.registers[index] {
            Some(registers) => {
                let prune_at = now + self.config.prune_after;
                let sink = &mut winner_event_callback(&mut self.events, set);
                registers.merge(&self.sets[index], incarnation_id, &change, &mut self.clock, prune_at, sink);
            }
            None if change == Change::default() => {}
            None => self.events.push_back(Event::Changed { set, replica: incarnation_id.clone(), change }),
        }
    }

    /// Reports the change of a copy that has come to a new sequence number, and updates what depends on it.
    pub(super) fn moved(&mut self, set: SetId, incarnation_id: &IncarnationId, change: Change, now: Instant) {
        self.report_transfer(set, incarnation_id, change, now);
        let seq = self.lane(set, incarnation_id).map_or(0, |lane| lane.head().seq);
        if let Some(member) = self.members.get_mut(incarnation_id) {
            member.applied(set, seq, self.digest_round, now);
        }
        self.answer_cross_site_ack_request(set, incarnation_id);
        self.count_pending_acks(incarnation_id, set, seq, now);
        self.supersede(&incarnation_id.name.clone(), now);
    }

    pub(super) fn handle_lane_divergence(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        now: Instant,
    ) {
        self.counters.divergence_detected += 1;
        self.events.push_back(Event::Diverged { set, replica: incarnation_id.clone() });
        self.want(set, incarnation_id, now);
    }

    pub(super) fn handle_pull(
        &mut self,
        from: &IncarnationId,
        pull: Pull,
        now: Instant,
    ) -> Result<(), MessageError> {
        if pull.from.covered > pull.from.version {
            return Err(MessageError::MalformedPull(from.clone()));
        }
        let seq = match self.lane(pull.set, &pull.replica) {
            Some(lane) => lane.head().seq,
            None => return Ok(()),
        };
        let Some(slot) = self.slot(&pull.replica) else { return Ok(()) };
        let Some(link) = self.links.get_mut(from) else { return Ok(()) };
        if let Some(told) = &mut link.told {
            told.piece.handle_request(!pull.from.is_complete(), self.delta_bytes, self.round_trip, now);
        }
        if link.told.is_none() || self.paths.is_awaited(pull.set) {
            link.suspend_push(pull.set, &pull.replica, slot, seq);
        }
        let lane = (pull.set, pull.replica);
        if link.asked.insert(lane.clone(), (pull.from, pull.held)).is_none() {
            self.outbox.push_back((from.clone(), PendingMessage::Answer(lane.0, lane.1)));
        }
        Ok(())
    }

    pub(super) fn make_pull_answer(
        &mut self,
        peer: &IncarnationId,
        set: SetId,
        incarnation_id: IncarnationId,
    ) -> Option<Message> {
        let (from, held) = self.links.get_mut(peer)?.asked.remove(&(set, incarnation_id.clone()))?;
        let interval = self.lane(set, &incarnation_id)?.interval(from, held, self.delta_bytes_for(peer))?;
        Some(Message::Delta(Delta { set, replica: incarnation_id, interval }))
    }

    /// Tells a lane's owner, and the peer that passed the delta on, how far the lane has been applied.
    fn acknowledge(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        from: &IncarnationId,
        now: Instant,
    ) {
        // Nothing waits for the link set, and its changes come when the network can least afford answers.
        if !self.paths.is_awaited(set) && self.is_quiet(from) {
            return;
        }
        // The peer that passed the delta on passes the acknowledgement back.
        let has_path = self.paths.lead_to(incarnation_id);
        let to_owner = match self.links.contains_key(incarnation_id) {
            true if !has_path || self.graph.answers(incarnation_id, now) => Some(incarnation_id),
            _ if self.graph.passes_on(from, incarnation_id, now) => None,
            _ if has_path => {
                self.acknowledge_on_path(set, incarnation_id);
                None
            }
            _ => self.graph.next_hop(incarnation_id, now),
        };
        let to: BTreeSet<IncarnationId> = to_owner.into_iter().chain([from]).cloned().collect();
        for peer in to {
            let Some(link) = self.links.get_mut(&peer) else { continue };
            if link.acks.insert((set, incarnation_id.clone())) {
                self.outbox.push_back((peer, PendingMessage::Ack(set, incarnation_id.clone())));
            }
        }
    }

    pub(super) fn make_ack(
        &mut self,
        peer: &IncarnationId,
        set: SetId,
        incarnation_id: IncarnationId,
    ) -> Option<Message> {
        self.links.get_mut(peer)?.acks.remove(&(set, incarnation_id.clone()));
        let seq = self.lane(set, &incarnation_id)?.head().seq;
        Some(Message::Ack(self.ack_of(set, incarnation_id, seq)))
    }

    pub(super) fn ack_of(&self, set: SetId, incarnation_id: IncarnationId, seq: u64) -> Ack {
        let heads =
            self.heads().into_iter().map(|(set, head)| (set, head.seq)).filter(|it| it.1 > 0).collect();
        Ack { set, replica: incarnation_id, seq, by: self.me.clone(), heads }
    }

    pub(super) fn handle_ack(&mut self, from: &IncarnationId, ack: Ack, now: Instant) {
        if usize::from(ack.set.0) >= self.sets.len() {
            self.counters.unknown_set += 1;
            return;
        }
        if ack.by == *from {
            self.peer_applied(from, ack.set, &ack.replica, ack.seq, &ack.heads, now);
            // The peer sends its acknowledgement this way if it has no link to the owner.
            if ack.replica != self.me
                && self.links.contains_key(&ack.replica)
                && !self.graph.is_reported(from, &ack.replica, now)
            {
                self.counters.acks_relayed += 1;
                self.outbox.push_back((ack.replica.clone(), PendingMessage::Message(Message::Ack(ack))));
            }
        } else if ack.replica == self.me {
            self.member_applied(&ack.by, ack.set, ack.seq, &ack.heads, now);
        }
    }

    /// Notes that a linked peer has applied a lane up to `seq`, at a time when its own lanes were at `heads`.
    pub(super) fn peer_applied(
        &mut self,
        peer: &IncarnationId,
        set: SetId,
        incarnation_id: &IncarnationId,
        seq: u64,
        heads: &[(SetId, u64)],
        now: Instant,
    ) {
        // Nothing is noted about unknown incarnations: a peer could name any number of them.
        let Some(lane) = self.slot(incarnation_id) else { return };
        let is_pushed = self.links.get_mut(peer).is_some_and(|link| link.note_peer_applied(set, lane, seq));
        if *incarnation_id == self.me {
            self.member_applied(peer, set, seq, heads, now);
        }
        if is_pushed {
            self.push_if_ready(peer, set, incarnation_id, now);
        }
    }

    /// Notes that a member, linked or not, has applied this node's lane up to `seq`, at a time when its own lanes were
    /// at `heads`. The acknowledgement counts once this node has the lanes up to there.
    pub(super) fn member_applied(
        &mut self,
        incarnation_id: &IncarnationId,
        set: SetId,
        seq: u64,
        heads: &[(SetId, u64)],
        now: Instant,
    ) {
        let own = self.sets[usize::from(set.0)].head();
        if seq > own.seq {
            if !self.restart_asked {
                self.counters.divergence_detected += 1;
                self.events.push_back(Event::Diverged { set, replica: self.me.clone() });
            }
            self.request_new_incarnation(RestartReason::IncarnationReused, self.me.incarnation);
            return;
        }
        let missing: Vec<(SetId, u64)> = heads
            .iter()
            .filter(|(set, head)| self.lane(*set, incarnation_id).is_none_or(|lane| lane.head().seq < *head))
            .filter(|(set, head)| {
                *head > 0 && usize::from(set.0) < self.sets.len() && self.paths.is_awaited(*set)
            })
            .take(self.sets.len())
            .copied()
            .collect();
        let Some(member) = self.members.get_mut(incarnation_id) else { return };
        if !missing.is_empty() {
            member.pending_acks.add(set, seq, missing);
        } else if member.acknowledged(set, seq) && self.settlement[usize::from(set.0)].concerns(seq) {
            self.settle(set, now);
        }
    }

    /// A lane of a member has come to `seq`: counts the acknowledgements that waited for that.
    fn count_pending_acks(&mut self, incarnation_id: &IncarnationId, set: SetId, seq: u64, now: Instant) {
        let Some(member) = self.members.get_mut(incarnation_id) else { return };
        for (set, seq) in member.pending_acks.take_complete(set, seq) {
            let Some(member) = self.members.get_mut(incarnation_id) else { return };
            if member.acknowledged(set, seq) && self.settlement[usize::from(set.0)].concerns(seq) {
                self.settle(set, now);
            }
        }
    }
}
