//! Follows a local change until all live members have applied it, or their time to do so is over. A member that has
//! missed its time is not waited for again until it has caught up.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::Node;
use super::members::MemberRecord;
use crate::delta::SetId;
use crate::event::Event;
use crate::incarnation_id::IncarnationId;

/// A member that answers gets this many times the part of the round trip beyond that of a LAN in addition, up to a limit. On a slow
/// network, TCP can take longer than the usual timeout to repeat one packet.
const ACK_EXTRA_TIMEOUT_RTT_FACTOR: u32 = 400;
const LAN_ROUND_TRIP: Duration = Duration::from_millis(15);
const ACK_EXTRA_TIMEOUT_MAX: Duration = Duration::from_secs(10);

/// Local changes of one set that are being followed.
#[derive(Debug, Default)]
pub(super) struct SetChangeAckTracker {
    awaited: VecDeque<AwaitedChange>,
    checked: Option<Instant>,
    /// A member that had not acknowledged the first awaited change at the last check.
    holdout: Option<IncarnationId>,
    /// Changes whose propagation time is measured.
    samples: VecDeque<(u64, Instant)>,
}

#[derive(Debug)]
struct AwaitedChange {
    seq: u64,
    since: Instant,
}

impl SetChangeAckTracker {
    /// Time between two checks for missed deadlines.
    const CHECK_EVERY: Duration = Duration::from_millis(50);
    /// Most changes that are measured at a time, and the least time between two of them.
    const MAX_SAMPLES: usize = 256;
    const SAMPLE_EVERY: Duration = Duration::from_millis(1);

    /// Adds a change to the queue. Returns true if it is the first in the queue: then it may be settled already.
    ///
    /// The queue is in the order of sequence numbers. A change that is put before another one takes over the earlier of
    /// their start times, because a member that misses the first misses both.
    pub fn await_settled(&mut self, seq: u64, now: Instant) -> bool {
        let index = self.awaited.partition_point(|awaited| awaited.seq <= seq);
        let since = self.awaited.get(index).map_or(now, |next| next.since.min(now));
        self.awaited.insert(index, AwaitedChange { seq, since });
        index == 0
    }

    pub fn is_awaiting(&self) -> bool {
        !self.awaited.is_empty()
    }

    pub fn awaited(self) -> impl Iterator<Item = u64> {
        self.awaited.into_iter().map(|awaited| awaited.seq)
    }

    /// Returns whether an acknowledgement up to `seq` can settle a change or complete a measurement.
    pub fn concerns(&self, seq: u64) -> bool {
        let first = self.awaited.front().map(|awaited| awaited.seq);
        let sample = self.samples.front().map(|(sample, _)| *sample);
        first.into_iter().chain(sample).any(|waiting| waiting <= seq)
    }

    pub fn next_check(&self) -> Option<Instant> {
        let front = self.awaited.front()?;
        Some(self.checked.map_or(front.since, |at| at.max(front.since)) + SetChangeAckTracker::CHECK_EVERY)
    }

    fn is_check_due(&self, now: Instant) -> bool {
        self.next_check().is_some_and(|at| at <= now)
    }

    pub fn sample(&mut self, seq: u64, now: Instant) {
        let due = |(_, last): &(u64, Instant)| {
            now.saturating_duration_since(*last) >= SetChangeAckTracker::SAMPLE_EVERY
        };
        if self.samples.len() < SetChangeAckTracker::MAX_SAMPLES && self.samples.back().is_none_or(due) {
            self.samples.push_back((seq, now));
        }
    }
}

impl Node {
    /// Returns how far a member has acknowledged this node's changes of a set.
    pub fn acknowledged_by(&self, set: SetId, member: &IncarnationId) -> u64 {
        self.members.get(member).map_or(0, |member| member.acked(set))
    }

    pub(super) fn settle_all(&mut self, now: Instant) {
        for set in self.set_ids() {
            let settlement = &self.settlement[usize::from(set.0)];
            if !settlement.awaited.is_empty() || !settlement.samples.is_empty() {
                self.settle(set, now);
            }
        }
    }

    /// Reports the changes that have settled, in order.
    pub(super) fn settle(&mut self, set: SetId, now: Instant) {
        let index = usize::from(set.0);
        self.report_propagation(set, now);
        let Some(last) = self.settlement[index].awaited.back().map(|awaited| awaited.seq) else { return };
        if !self.settlement[index].is_check_due(now) && self.is_awaiting_member_ack(set, now) {
            return;
        }
        self.settlement[index].checked = Some(now);
        let mut waited_for: Vec<(IncarnationId, u64)> = Vec::new();
        let mut lagging: Vec<(IncarnationId, u64)> = Vec::new();
        for (incarnation_id, member) in self.live_members() {
            if member.acked(set) >= last || member.far.is_some() && !self.waits_for_other_sites(set) {
                continue;
            } else if member.is_lagging(set) {
                lagging.push((incarnation_id.clone(), member.acked(set)));
            } else if self.can_reach(incarnation_id, member, now) {
                waited_for.push((incarnation_id.clone(), member.acked(set)));
            }
        }
        while let Some(front) = self.settlement[index].awaited.front() {
            let (seq, since) = (front.seq, front.since);
            let late: Vec<IncarnationId> = waited_for
                .iter()
                .filter(|(incarnation_id, acked)| {
                    *acked < seq && self.has_missed_ack_deadline(incarnation_id, since, now)
                })
                .map(|(incarnation_id, _)| incarnation_id.clone())
                .collect();
            let until = self.sets[index].head().seq;
            for incarnation_id in late {
                self.counters.settle_timeouts += 1;
                if let Some(member) = self.members.get_mut(&incarnation_id) {
                    member.missed(set, until);
                    lagging.push((incarnation_id.clone(), member.acked(set)));
                }
                waited_for.retain(|(waited, _)| *waited != incarnation_id);
            }
            if waited_for.iter().any(|(_, acked)| *acked < seq) {
                break;
            }
            self.settlement[index].awaited.pop_front();
            let missed = lagging.iter().filter(|(_, acked)| *acked < seq);
            let missed = missed.map(|(incarnation_id, _)| incarnation_id.clone()).collect();
            self.events.push_back(Event::Settled { set, seq, missed });
        }
    }

    /// Returns whether a member has not acknowledged the first awaited change and still has time. In a large cluster
    /// most acknowledgements are not the last one, so the member that was found last time is checked first.
    fn is_awaiting_member_ack(&mut self, set: SetId, now: Instant) -> bool {
        let settlement = &self.settlement[usize::from(set.0)];
        let first = settlement.awaited.front().map_or(0, |awaited| awaited.seq);
        let holds_out = |incarnation_id: &IncarnationId, member: &MemberRecord| {
            member.is_live()
                && !member.is_lagging(set)
                && member.acked(set) < first
                && (member.far.is_none() || self.waits_for_other_sites(set))
                && self.can_reach(incarnation_id, member, now)
        };
        let known =
            settlement.holdout.as_ref().and_then(|incarnation_id| self.members.get_key_value(incarnation_id));
        if known.is_some_and(|(incarnation_id, member)| holds_out(incarnation_id, member)) {
            return true;
        }
        let holdout = self.members.iter().find(|(incarnation_id, member)| holds_out(incarnation_id, member));
        let holdout = holdout.map(|(incarnation_id, _)| incarnation_id.clone());
        let is_waited_for = holdout.is_some();
        self.settlement[usize::from(set.0)].holdout = holdout;
        is_waited_for
    }

    /// Returns whether a member can be reached over a link, through one peer or on a path. A link that was just lost may be back
    /// in a moment. Its peer is silent until then, and changes wait for it no longer than for a silent one.
    fn can_reach(&self, incarnation_id: &IncarnationId, member: &MemberRecord, now: Instant) -> bool {
        let lost = member.unlinked_at.map(|at| now.saturating_duration_since(at));
        self.links.contains_key(incarnation_id)
            || member.far.is_some()
            || self.paths.lead_to(incarnation_id)
            || self.graph.next_hop(incarnation_id, now).is_some()
            || lost.is_some_and(|time| time <= self.config.evidence_window)
    }

    /// Returns whether a member has used up its time for a change that has been awaited since `since`.
    fn has_missed_ack_deadline(&self, incarnation_id: &IncarnationId, since: Instant, now: Instant) -> bool {
        let waited = now.saturating_duration_since(since + 2 * self.round_trip);
        let answers = self.vouches_for(incarnation_id, now) || self.is_far(incarnation_id);
        let slack = (ACK_EXTRA_TIMEOUT_RTT_FACTOR * self.round_trip.saturating_sub(LAN_ROUND_TRIP))
            .min(ACK_EXTRA_TIMEOUT_MAX);
        waited >= self.config.settle_timeout + slack
            || (!answers && waited >= self.config.settle_timeout_silent)
    }

    /// Reports how long changes took to reach the last linked peer.
    fn report_propagation(&mut self, set: SetId, now: Instant) {
        let Some((first, _)) = self.settlement[usize::from(set.0)].samples.front() else { return };
        let linked = self.links.keys().filter_map(|peer| self.members.get(peer));
        let waited_for = linked.filter(|member| member.is_live() && !member.is_lagging(set));
        if waited_for.clone().any(|member| member.acked(set) < *first) {
            return;
        }
        let Some(everywhere) = waited_for.map(|member| member.acked(set)).min() else {
            self.settlement[usize::from(set.0)].samples.clear();
            return;
        };
        let samples = &mut self.settlement[usize::from(set.0)].samples;
        while let Some((_, since)) = samples.front().filter(|(seq, _)| *seq <= everywhere) {
            let elapsed = now.saturating_duration_since(*since);
            self.events.push_back(Event::Propagated { set, elapsed });
            samples.pop_front();
        }
    }
}
