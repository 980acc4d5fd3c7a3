//! The check of a member, from the first probe to the verdict.

use std::time::{Duration, Instant};

use super::detector::{DetectorEvent, FailureDetector, ProbeFirstHop};
use super::member::{MemberConnectionKind, MemberLiveness, ProbedMember, UNANSWERED_DATAGRAMS_MAX};
use super::packet::{MemberId, ProbePacketBody};

/// The probes within the patience. At 30 % loss, all of them fail once in ten million checks.
const PROBES_PER_LIVENESS_CHECK: u32 = 24;
/// Above this loss, a verdict waits for all of them, also in a check that a rumour has shortened. On a thin network, and
/// while no member answers, probes are rarer, and half of this loss is enough.
const HEAVY_PROBE_LOSS_RATIO: f64 = 0.35;
/// The probes of a member that is dead already, unless another node says that it lives.
const PROBES_PER_DEAD_MEMBER_CHECK: u32 = 3;
/// The probes that may be sent at once, however slow the network is.
const PROBE_BURST_SIZE: u32 = 3;
/// A member that does not answer datagrams gets one with every so many probes on its link.
const LINK_PROBES_PER_DATAGRAM: u32 = 8;
/// A node that hears nothing counts as cut off after three probes for each of so many members.
const SILENT_MEMBERS_WHEN_CUT_OFF: u32 = 3;
/// The least members that a roll call asks, if there are so many. It asks more if the pace allows it.
const ROLL_CALL_MEMBERS_MIN: usize = 8;
/// The round trips between two probes of such a node. More probes would only fill the queue for the end of the outage.
const CUT_OFF_PROBE_GAP_ROUND_TRIPS: u32 = 3;
/// The round trips between a check's probes on a thin network without a queue. A short round trip shows that probes take little airtime.
const THIN_PROBE_GAP_ROUND_TRIPS: u32 = 7;
/// While no member answers, the probes of all checks follow each other after this part of the horizon.
const UNANSWERED_PROBES_PER_HORIZON: u32 = 18;
/// On a network with round trips up to this, probes are not paced.
const FAST_NETWORK_ROUND_TRIP_MAX: Duration = Duration::from_millis(10);

#[derive(Clone, Copy, Debug)]
pub(super) struct LivenessCheck {
    /// When this node began it. Only later traffic ends it.
    pub opened: Instant,
    /// The time from which the patience counts. It is earlier if another node has begun, and later after a pause.
    pub since: Instant,
    pub stage: LivenessCheckStage,
    probes: u32,
    probed: Instant,
    /// The way on which a probe has gone.
    probed_way: Option<u64>,
    /// Whether it is a watcher's regular probe.
    pub is_regular: bool,
    /// A node that takes the member for alive.
    pub witness: Option<MemberId>,
}

/// The last step that a check has taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LivenessCheckStage {
    Probing,
    Suspicion,
    RollCall,
    Suspect,
    /// The time is over, and the verdict waits for the roll call.
    Overdue,
}

impl LivenessCheckStage {
    /// Returns the next stage, with the twelfths of the patience and the number of probes that come before it.
    fn next(self) -> Option<(LivenessCheckStage, u32, u32)> {
        match self {
            LivenessCheckStage::Probing => Some((LivenessCheckStage::Suspicion, 4, 4)),
            LivenessCheckStage::Suspicion => Some((LivenessCheckStage::RollCall, 6, 4)),
            LivenessCheckStage::RollCall => Some((LivenessCheckStage::Suspect, 9, 6)),
            LivenessCheckStage::Suspect => Some((LivenessCheckStage::Overdue, 12, 10)),
            LivenessCheckStage::Overdue => None,
        }
    }
}

impl ProbedMember {
    /// Begins a check unless one is running, and returns it.
    pub fn begin_check(&mut self, now: Instant) -> &mut LivenessCheck {
        self.check.get_or_insert(LivenessCheck {
            opened: now,
            since: now,
            stage: LivenessCheckStage::Probing,
            probes: 0,
            probed: now,
            probed_way: None,
            is_regular: false,
            witness: None,
        })
    }
}

impl FailureDetector {
    /// Returns how long an answer of a member may take.
    fn probe_answer_timeout(&self, member: &ProbedMember) -> Duration {
        // Only a member that is probed regularly has recent answers of its own.
        let measured = match member.check.is_some_and(|check| check.is_regular) {
            true => member.round_trips.longest,
            false => self.meter.longest().unwrap_or_default(),
        };
        let on_path = member.way.map(|way| way.round_trip).unwrap_or_default();
        let delay = self.conditions_of(member).delay;
        // A process that has stood still answers late once. That must not delay the next verdict for long.
        measured
            .min(self.horizon / 18 + 8 * delay)
            .max(member.round_trips.shortest().unwrap_or_default())
            .max(on_path)
            .max(delay)
    }

    /// Returns the time from the first unanswered probe to the verdict.
    pub(super) fn patience(&self, member: &ProbedMember) -> Duration {
        let network = self.conditions_of(member);
        let is_unmeasured = self.meter.longest().is_none() && member.heard.is_none();
        // If other members are silent too, a slow channel may have faded. It then needs time to empty its queue.
        let may_fade = member.check.is_some_and(|check| check.probes < self.shared_probes);
        // A new member's first answers wait behind its handshakes with all others.
        let queues = if may_fade || network.is_member_new { 3 } else { 1 };
        self.horizon * 2 / 3
            + if is_unmeasured { self.horizon } else { network.unseen_queue() * queues }
            + 4 * self.probe_answer_timeout(member)
    }

    /// Returns whether no member answers. Then the network or this node's access to it has failed, more likely than all members.
    pub(super) fn is_cut_off(&self, now: Instant) -> bool {
        self.probes_while_cut_off(now) > 0
    }

    /// Returns the unanswered probes of all checks if no member answers, and else 0. They then count for each member, so that
    /// the verdicts do not take longer with more members.
    fn probes_while_cut_off(&self, now: Instant) -> u32 {
        if now <= self.heard + self.period() {
            return 0;
        }
        let (mut live, mut evidence, mut probes) = (0, 0, 0);
        for member in self.members.values().filter(|it| it.health.is_live()) {
            let missed = member.check.map_or(0, |check| check.probes);
            // Further probes to a member that may simply be dead say nothing about the others.
            (live, evidence, probes) = (live + 1, evidence + missed.min(3), probes + missed);
        }
        if evidence >= 3 * live.clamp(1, SILENT_MEMBERS_WHEN_CUT_OFF) { probes } else { 0 }
    }

    /// Handles that a member was heard. The time for which this node was cut off does not count against the other members.
    pub(super) fn handle_any_sign_of_life(&mut self, now: Instant) {
        if self.is_cut_off(now) {
            self.rumours.retain(|_, rumour| rumour.is_alive);
            for check in
                self.members.values_mut().filter(|it| it.health.is_live()).filter_map(|it| it.check.as_mut())
            {
                (check.since, check.stage, check.probes) = (now, LivenessCheckStage::Probing, 0);
            }
        }
        (self.heard, self.shared_probes) = (now, 0);
    }

    /// Returns when the next probe of a check is due, if the pace allows it.
    fn probe_due(&self, member: &ProbedMember, check: &LivenessCheck) -> Instant {
        let (round_trip, even) =
            (self.probe_answer_timeout(member), self.patience(member) / PROBES_PER_LIVENESS_CHECK);
        // Without losses so far, a missing answer is more likely late than lost.
        let network = self.conditions_of(member);
        let is_clean = member.health.is_live() && network.loss == 0.0;
        // On a thin network, the member's answers may wait in its queue. The probes of all others would keep that full.
        let even = match is_clean && check.probes < 4 || network.is_thin && network.is_network_congested() {
            true => even * 8 / 3,
            false if network.is_thin => {
                (THIN_PROBE_GAP_ROUND_TRIPS * network.shortest()).clamp(even, even * 8 / 3)
            }
            false => even,
        };
        match check.probes {
            0 => check.probed,
            1 => check.probed + even.max(round_trip * 3 / 2),
            2..PROBES_PER_LIVENESS_CHECK => check.probed + even.max(round_trip),
            _ => check.probed + (4 * even).max(round_trip),
        }
    }

    fn stage_due(
        &self,
        member: &ProbedMember,
        check: &LivenessCheck,
    ) -> Option<(LivenessCheckStage, Instant)> {
        // Beside one dead member, a few lost probes would make the only other one look dead, too.
        let is_one_of_two = || self.members.values().filter(|it| it.health.is_live()).nth(2).is_none();
        let needs_own = self.shared_probes > check.probes
            && check.probes < PROBES_PER_LIVENESS_CHECK / 2
            && self.conditions().loss > 0.0
            && is_one_of_two();
        let shared = if member.health.is_live() && !needs_own { self.shared_probes } else { 0 };
        let probes = check.probes.max(shared);
        let (stage, twelfths, _) = check.stage.next().filter(|(.., needed)| probes >= *needed)?;
        // The first probes to a new member can be lost together: they wait for ARP, or leave before the network is measured.
        let loss = self.conditions().loss;
        let needs_all_probes = member.health == MemberLiveness::Unknown
            || loss > HEAVY_PROBE_LOSS_RATIO
            || stage == LivenessCheckStage::Overdue
                && loss > HEAVY_PROBE_LOSS_RATIO / 2.0
                && (self.conditions().is_thin || self.is_unanswered());
        if stage == LivenessCheckStage::Overdue && probes < PROBES_PER_LIVENESS_CHECK && needs_all_probes {
            return None;
        }
        // A path ends when the member's neighbours lose it, and they can judge that better.
        let times = if stage >= LivenessCheckStage::RollCall
            && member.has_connection_of_kind(MemberConnectionKind::Path)
        {
            4
        } else {
            1
        };
        Some((stage, check.since + self.patience(member) * times * twelfths / 12))
    }

    /// Returns when a check has its next work.
    pub(super) fn check_due(&self, member: &ProbedMember) -> Option<Instant> {
        let check = member.check.as_ref()?;
        let probe = self.probe_due(member, check).max(self.paced_until);
        Some(self.stage_due(member, check).map_or(probe, |(_, at)| at.min(probe)))
    }

    /// Takes the due steps of all checks.
    pub(super) fn run_checks(&mut self, now: Instant) {
        self.shared_probes = self.probes_while_cut_off(now);
        for id in Vec::from_iter(self.checked()) {
            self.advance_check(id, now);
        }
        self.give_verdicts(now);
        let due = |(id, member): (&MemberId, &ProbedMember)| {
            Some((self.probe_due(member, member.check.as_ref()?), *id))
        };
        let mut due: Vec<_> = self.members.iter().filter_map(due).filter(|(at, _)| *at <= now).collect();
        // Shared probes count against each member, so the member with the fewest of its own goes first.
        let own_probes = |id| {
            self.members.get(&id).and_then(|it| it.check).map_or(0, |it| it.probes.min(self.shared_probes))
        };
        due.sort_unstable_by_key(|(at, id)| (own_probes(*id), *at, *id));
        let round_trips = if self.is_cut_off(now) { CUT_OFF_PROBE_GAP_ROUND_TRIPS } else { 1 };
        let least =
            if self.is_unanswered() { self.horizon / UNANSWERED_PROBES_PER_HORIZON } else { Duration::ZERO };
        let gap = least.max(self.probe_gap() * round_trips);
        for (_, id) in due {
            if self.paced_until > now {
                break;
            }
            self.paced_until =
                self.paced_until.max(now.checked_sub(gap * PROBE_BURST_SIZE).unwrap_or(now)) + gap;
            self.probe(id, now);
        }
    }

    /// Returns whether live members are checked, and none has answered since. The network may then have become slow, and quick
    /// repeats would bury the answer that shows it.
    pub(super) fn is_unanswered(&self) -> bool {
        let live = self.members.values().filter(|it| it.health.is_live());
        live.filter_map(|it| it.check).map(|it| it.opened).min().is_some_and(|oldest| self.answered < oldest)
    }

    /// Returns the time between two probes of all checks.
    fn probe_gap(&self) -> Duration {
        self.conditions().delay.saturating_sub(FAST_NETWORK_ROUND_TRIP_MAX)
    }

    /// Checks as many other neighbours as can answer well before the verdict. Each one that is silent checks further ones.
    fn begin_roll_call(&mut self, opened: Instant, patience: Duration, now: Instant) {
        let is_due = |it: &ProbedMember| {
            it.health.is_live()
                && !it.has_connection_of_kind(MemberConnectionKind::Path)
                && it.heard < Some(opened)
                && it.check.is_none()
        };
        let most = ((patience / 4).div_duration_f64(self.probe_gap()) as usize).max(ROLL_CALL_MEMBERS_MIN);
        let due = self.ring_after(self.me).filter(|(_, it)| is_due(it)).take(most);
        for id in Vec::from_iter(due.map(|(id, _)| *id)) {
            self.handle_check_request(id, now);
        }
    }

    fn advance_check(&mut self, id: MemberId, now: Instant) -> Option<()> {
        let member = self.members.get(&id)?;
        let (check, is_live, patience) = (member.check?, member.health.is_live(), self.patience(member));
        let (stage, _) = self.stage_due(member, &check).filter(|(_, at)| *at <= now)?;
        let network = self.conditions_of(member);
        self.members.get_mut(&id)?.check.as_mut()?.stage = stage;
        match stage {
            LivenessCheckStage::Suspicion if is_live || check.witness.is_some() => {
                self.spread_suspicion(id, now)
            }
            LivenessCheckStage::RollCall if is_live => {
                self.spread_suspicion(id, now);
                self.begin_roll_call(check.opened, patience, now);
            }
            LivenessCheckStage::Suspect if is_live => {
                // A node that first hears of it with the verdict needs most of the patience again.
                if !network.is_network_congested() {
                    self.spread_suspicion(id, now);
                }
                self.set_health(id, MemberLiveness::Suspect, now);
            }
            _ => {}
        }
        Some(())
    }

    /// Ends the checks whose time is over. A node that is cut off loses all members at once, so that it never believes to be with
    /// the majority while it takes one of them for dead.
    pub(super) fn give_verdicts(&mut self, now: Instant) {
        let judged = self
            .members
            .values()
            .filter(|it| it.health.is_live() && !it.has_connection_of_kind(MemberConnectionKind::Path));
        let open = judged
            .filter_map(|it| it.check)
            .filter(|it| it.stage < LivenessCheckStage::Overdue)
            .map(|it| it.opened)
            .min();
        let end = |it: &ProbedMember| {
            Some(it.check.filter(|it| it.stage == LivenessCheckStage::Overdue)?.since + self.patience(it))
        };
        let Some(last) = self.members.values().filter_map(end).max() else { return };
        // Each verdict waits for the same checks as the last one, but a series of deaths does not delay it for ever.
        let is_over = |member: &ProbedMember| {
            end(member).is_some_and(|end| {
                !member.health.is_live() || open.is_none_or(|at| at > last.min(end + self.patience(member)))
            })
        };
        let over = self.members.iter().filter(|(_, member)| is_over(member));
        for (id, was_live) in Vec::from_iter(over.map(|(id, member)| (*id, member.health.is_live()))) {
            if was_live {
                self.spread_suspicion(id, now);
            }
            self.set_health(id, MemberLiveness::Dead, now);
        }
    }

    /// Sends the next probe of a check.
    fn probe(&mut self, id: MemberId, now: Instant) -> Option<()> {
        let next_within =
            self.period() + self.horizon / 18 + 2 * self.probe_answer_timeout(self.members.get(&id)?);
        let (is_unanswered, network) = (self.is_unanswered(), self.conditions_of(self.members.get(&id)?));
        let member = self.members.get_mut(&id)?;
        let mut check = member.check?;
        (check.probes, check.probed) = (check.probes + 1, now);
        let is_dead = member.health == MemberLiveness::Dead;
        let body = ProbePacketBody::Probe {
            next_within: if check.is_regular {
                next_within.as_millis().try_into().unwrap_or(u32::MAX)
            } else {
                0
            },
            suspected: (is_dead || member.health.is_live() && check.stage > LivenessCheckStage::Probing)
                .then_some(member.epoch),
        };
        // A link repeats the probe by itself.
        let way = member.way.filter(|way| {
            let is_due = check.probed_way != Some(way.id)
                || way.kind != MemberConnectionKind::Link && check.probes % 4 == 0;
            is_due && (member.misses >= UNANSWERED_DATAGRAMS_MAX || !member.health.is_live())
        });
        check.probed_way = way.map(|way| way.id).or(check.probed_way);
        let is_spared = way.is_some()
            && !self.meter.conditions.is_lan_doubtful
            && member.misses >= PROBES_PER_LIVENESS_CHECK / 2
            && member.spared_datagrams < LINK_PROBES_PER_DATAGRAM;
        member.spared_datagrams = if is_spared { member.spared_datagrams + 1 } else { 0 };
        let is_last = is_dead
            && check.witness.is_none()
            && member.way.is_none()
            && check.probes >= PROBES_PER_DEAD_MEMBER_CHECK;
        member.check = (!is_last).then_some(check);
        // Once the suspicion has spread, the other nodes try by themselves.
        let asks_others = check.probes > UNANSWERED_DATAGRAMS_MAX
            && (check.stage == LivenessCheckStage::Probing && !is_unanswered || check.probes % 4 == 0);
        if way.is_some() {
            self.send(ProbeFirstHop::Way(id), id, None, body.clone(), now);
        }
        if asks_others
            && !network.is_network_congested()
            && let Some(via) = check.witness.or_else(|| self.some_neighbours(1, id, now).pop())
        {
            self.send(self.hop_to(via), id, Some(via), body.clone(), now);
        }
        if !is_spared {
            self.probe_directly(id, body, now);
        }
        Some(())
    }

    /// Sends a probe in a datagram, and counts it as missed until an answer comes.
    pub(super) fn probe_directly(&mut self, id: MemberId, body: ProbePacketBody, now: Instant) {
        let stamp = self.stamp(now);
        self.probes_since_answer = self.probes_since_answer.saturating_add(1);
        let Some(member) = self.members.get_mut(&id) else { return };
        if member.misses == UNANSWERED_DATAGRAMS_MAX {
            member.answers_since = None;
            self.events.push_back(DetectorEvent::Doubt(id));
        }
        // The answers to two probes with one stamp look alike, so the second would count as a loss.
        let is_further = std::mem::replace(&mut member.last_datagram, stamp) != stamp;
        member.misses = member.misses.saturating_add(u32::from(is_further));
        self.send(ProbeFirstHop::Datagram(id), id, None, body, now);
    }
}
