//! The state machine of the failure detector.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound::{Excluded, Unbounded};
use std::time::{Duration, Instant};

use super::check::LivenessCheckStage;
use super::conditions::{LATE_FOR_LAN, NetworkConditionsMeter, ROUND_TRIP_MAX};
use super::member::{
    MemberConnection, MemberConnectionKind, MemberLiveness, ProbedMember, UNANSWERED_DATAGRAMS_MAX,
};
use super::packet::{LivenessRumour, MemberId, ProbePacket, ProbePacketBody, StateHashes};

/// The most relays that are probed regularly, besides the successor.
const PROBED_RELAYS_MAX: usize = 3;
/// If a timeout is handled this much too late, the process did not run. That time does not count against any member.
pub(super) const DETECTOR_STALL_THRESHOLD: Duration = Duration::from_millis(100);
/// Members that are out of reach get one probe in each round, in turn. This long after the last change, they get one in so many.
const UNREACHABLE_PROBE_SLOWDOWN: (Duration, u64) = (Duration::from_secs(60), 3);
/// A member without a way is out of direct reach after this many unanswered datagrams. Its own neighbours watch it then, and this
/// node checks it only after this time without a sign of life.
pub(super) const OUT_OF_DIRECT_REACH_THRESHOLDS: (u32, Duration) = (24, Duration::from_secs(60));
/// On a fast network, the first rounds follow each other quickly. The first answers come from nodes that are busy with their start.
const FAST_STARTUP_PROBE_ROUNDS: u64 = 8;
/// More lost probes in a row are an outage, and say nothing about the loss.
const LOST_PROBES_BEFORE_OUTAGE: u32 = 8;

/// Decides which members are alive.
///
/// `handle_*` takes input. After each input, call [`poll_transmit`](FailureDetector::poll_transmit) and
/// [`poll_event`](FailureDetector::poll_event) until they return `None`, and then [`poll_timeout`](FailureDetector::poll_timeout).
#[derive(Debug)]
pub struct FailureDetector {
    pub(super) me: MemberId,
    /// The usual time from a silent death to the verdict, on a fast network.
    pub(super) horizon: Duration,
    pub(super) epoch: u64,
    pub(super) members: BTreeMap<MemberId, ProbedMember>,
    pub(super) meter: NetworkConditionsMeter,
    /// No check sends a probe before this time.
    pub(super) paced_until: Instant,
    /// The last sign of life from any member.
    pub(super) heard: Instant,
    /// When a packet has last shown the state of the network, and the probes since the last answer.
    pub(super) answered: Instant,
    pub(super) probes_since_answer: u32,
    /// The unanswered probes that count for all checks, while this node is cut off.
    pub(super) shared_probes: u32,
    /// The rumours to spread.
    pub(super) rumours: BTreeMap<MemberId, LivenessRumour>,
    pub(super) events: VecDeque<DetectorEvent>,
    outbox: VecDeque<(ProbeFirstHop, ProbePacket)>,
    pub(super) started: Instant,
    rounds: u64,
    next_round: Instant,
    next_rumours: Instant,
    /// The last member out of reach that was probed.
    scouted: MemberId,
    /// When the health of a member or the kind of its way last changed.
    changed: Instant,
    /// When all dead members were last checked.
    searched: Option<Instant>,
    /// The time of the last input, and the timeout that was last named.
    ran: Instant,
    due: Option<Instant>,
    /// The end of the last pause.
    pub(super) resumed: Instant,
}

/// The first step of a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProbeFirstHop {
    /// A datagram to the address of this member.
    Datagram(MemberId),
    /// The application's way to this member.
    Way(MemberId),
    /// Back to where the last handled packet came from.
    Back,
}

/// News for the detector's driver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DetectorEvent {
    /// The health of a member has changed from the first value to the second.
    Health(MemberId, MemberLiveness, MemberLiveness),
    /// A member does not answer, so the link to it should be tested.
    Doubt(MemberId),
    /// A member has begun to answer datagrams.
    Reached(MemberId),
    /// A member has answered with its summary.
    Summary(MemberId, StateHashes),
    /// The sender of the last handled packet is not known.
    Stranger,
}

impl FailureDetector {
    /// Creates a detector without members. On a fast network, it probes twice in `horizon`, and waits for two thirds of it.
    pub fn new(me: MemberId, horizon: Duration, now: Instant) -> FailureDetector {
        FailureDetector {
            me,
            horizon,
            epoch: 0,
            members: BTreeMap::new(),
            meter: NetworkConditionsMeter::default(),
            paced_until: now,
            heard: now,
            answered: now,
            probes_since_answer: 0,
            shared_probes: 0,
            rumours: BTreeMap::new(),
            events: VecDeque::new(),
            outbox: VecDeque::new(),
            started: now,
            rounds: 0,
            next_round: now,
            next_rumours: now,
            scouted: me,
            changed: now,
            searched: None,
            ran: now,
            due: None,
            resumed: now,
        }
    }

    /// Handles the news that a member exists. A new one is checked.
    pub fn handle_member(&mut self, id: MemberId, now: Instant) {
        if self.members.is_empty() {
            // Nodes that start together must not probe together.
            self.next_round = now + self.period() / 4 * (self.me.hash_with(0) % 256) as u32 / 256;
        }
        if id != self.me && !self.members.contains_key(&id) {
            self.members.entry(id).or_default().begin_check(now);
        }
    }

    /// Handles the news that a later start of a member's node exists. The member is dead unless it proves otherwise.
    pub fn handle_superseded(&mut self, id: MemberId, now: Instant) {
        if self.members.get_mut(&id).is_some_and(|member| !std::mem::replace(&mut member.is_superseded, true))
        {
            self.set_health(id, MemberLiveness::Dead, now);
            self.handle_check_request(id, now);
        }
    }

    /// Removes a member.
    pub fn forget(&mut self, id: MemberId) {
        self.members.remove(&id);
    }

    /// Handles the application's present way to a member.
    pub fn handle_way(&mut self, id: MemberId, way: Option<MemberConnection>, now: Instant) {
        let Some(member) = self.members.get_mut(&id) else { return };
        let former = std::mem::replace(&mut member.way, way);
        if former.map(|way| (way.id, way.kind)) == way.map(|way| (way.id, way.kind)) {
            return;
        }
        self.changed = now;
        member.outlier.handle_way(now);
        match way.map(|way| way.kind) {
            Some(MemberConnectionKind::Link) => {
                let is_new = member.last_datagram == 0;
                self.set_health(id, MemberLiveness::Alive, now);
                // The late answers that raised a doubt may have waited out an outage, which has now ended.
                if is_new || self.conditions().is_lan_doubtful {
                    self.probe_directly(id, ProbePacketBody::Probe { next_within: 0, suspected: None }, now);
                }
            }
            Some(_)
                if member.health.is_live()
                    && former.is_none_or(|way| way.kind != MemberConnectionKind::Link) => {}
            None if !member.health.is_live() => {}
            // A link that was closed or silent has taken the place of the first probes.
            None | Some(MemberConnectionKind::Path)
                if former.is_some_and(|way| way.kind == MemberConnectionKind::Link) =>
            {
                let check = member.begin_check(now);
                check.since = check.since.min(now.checked_sub(self.horizon / 6).unwrap_or(now));
            }
            _ => _ = member.begin_check(now),
        }
    }

    /// Handles a reason to check a member at once, such as a frame without an answer.
    pub fn handle_check_request(&mut self, id: MemberId, now: Instant) {
        self.members.get_mut(&id).map(|member| member.begin_check(now));
    }

    /// Handles the time at which other traffic last came from a [checked](FailureDetector::checked) member.
    pub fn handle_traffic(&mut self, id: MemberId, at: Instant, now: Instant) {
        let Some(member) = self.members.get(&id) else { return };
        // Only the answer to a datagram shows whether the network is still a LAN.
        let needs_answer = self.conditions().is_lan_doubtful && member.misses <= UNANSWERED_DATAGRAMS_MAX;
        if member.health.is_live() && member.check.is_some_and(|check| at > check.opened) && !needs_answer {
            self.set_health(id, MemberLiveness::Alive, now);
        }
    }

    /// Handles a packet. `summary` returns that of this node.
    pub fn handle_packet(
        &mut self,
        packet: ProbePacket,
        is_datagram: bool,
        summary: &dyn Fn() -> StateHashes,
        now: Instant,
    ) {
        self.account_for_process_stall(now);
        let ProbePacket { from, to, via, sent, epoch, .. } = packet;
        if from == self.me {
            return;
        }
        // The receiver's address may be this node's by now, so a packet is passed on only once.
        if via == Some((self.me, false)) && self.members.contains_key(&to) {
            return self
                .outbox
                .push_back((self.hop_to(to), ProbePacket { via: Some((self.me, true)), ..packet }));
        }
        let via = via.map(|(via, _)| via);
        if !self.members.contains_key(&from) && via.is_none() {
            self.events.push_back(DetectorEvent::Stranger);
        }
        if to != self.me {
            return;
        }
        let is_fresh = self.handle_sign_of_life(from, sent, epoch, now);
        if is_datagram && via.is_none() {
            self.check_transit(from, &packet, is_fresh, now);
        }
        match packet.body {
            ProbePacketBody::Probe { next_within, suspected } => {
                if let Some(member) = self.members.get_mut(&from).filter(|member| member.health.is_live()) {
                    if is_fresh && next_within > 0 && via.is_none() {
                        member.expected = Some(now + Duration::from_millis(next_within.into()));
                    }
                    suspected.into_iter().for_each(|epoch| self.refute(epoch));
                }
                self.send(
                    ProbeFirstHop::Back,
                    from,
                    via,
                    ProbePacketBody::Answer { echo: sent, summary: summary() },
                    now,
                );
            }
            ProbePacketBody::Answer { echo, summary } => {
                if self.handle_answer(from, echo, via.is_none().then_some(is_datagram), now).is_some() {
                    self.events.push_back(DetectorEvent::Summary(from, summary));
                }
            }
            ProbePacketBody::Rumours(rumours) => self.handle_rumours(from, &rumours, now),
            ProbePacketBody::Living(living) => self.handle_live_member_list(from, &living, now),
        }
        self.give_verdicts(now);
    }

    /// Handles a packet as a sign of life. Returns whether it is newer than all others of its sender.
    fn handle_sign_of_life(&mut self, id: MemberId, sent: u64, epoch: u64, now: Instant) -> bool {
        let Some(member) = self.members.get_mut(&id).filter(|member| sent > member.last_sent) else {
            return false;
        };
        member.last_sent = sent;
        if epoch > member.epoch {
            member.epoch = epoch;
            if member.accused.take().is_some() {
                self.rumours.insert(id, LivenessRumour { about: id, epoch, is_alive: true });
            }
        }
        // Only an answer shows that a dead member hears this node, and that the packet is not an old one.
        match member.health.is_live() {
            true => self.set_health(id, MemberLiveness::Alive, now),
            false => _ = member.begin_check(now),
        }
        true
    }

    /// Handles an answer. `is_datagram` is `None` if another member has passed it on. Returns `None` if it is outdated.
    fn handle_answer(
        &mut self,
        id: MemberId,
        echo: u64,
        is_datagram: Option<bool>,
        now: Instant,
    ) -> Option<()> {
        let stamp = self.stamp(now);
        let took = Duration::from_millis(stamp.checked_sub(echo)?).min(ROUND_TRIP_MAX);
        let is_timed = echo >= self.stamp(self.resumed);
        let ends_check = self.members.get(&id)?.check.is_some_and(|check| echo >= self.stamp(check.opened));
        let (was_on_lan, network) = (self.meter.may_be_on_lan(), self.conditions());
        let (member, mut is_sample) = (self.members.get_mut(&id)?, false);
        if is_datagram == Some(true) {
            // An answer that is too late for the verdict still shows the queue. A replayed one does not.
            member.last_echo = Some(echo).filter(|echo| *echo > member.last_echo)?;
            // A member that has stood still answers all the probes that have waited in its socket.
            if Duration::from_millis(stamp - echo) > 2 * ROUND_TRIP_MAX && !member.health.is_live() {
                member.resumed = stamp;
            }
            if is_timed && echo >= member.resumed {
                let was_member_on_lan = member.outlier.conditions(network).is_lan();
                member.outlier.handle_answer(took, self.meter.is_unusual(took), now);
                if member.outlier.conditions(network).is_lan() != was_member_on_lan {
                    self.events.push_back(DetectorEvent::Doubt(id));
                }
                member.round_trips.handle_answer(took);
                self.meter.handle_answer(took, member.round_trips.shortest(), now);
                is_sample = true;
            }
        } else if is_timed
            && is_datagram.is_some()
            && member.misses > LOST_PROBES_BEFORE_OUTAGE
            && member.has_connection_of_kind(MemberConnectionKind::Link)
        {
            member.round_trips.handle_answer(took);
            if self.meter.conditions.is_lan_doubtful {
                self.meter.handle_link_answer(took, now);
            }
        }
        // An answer on a link may have waited for retransmissions. A late one counts only if the member has no UDP.
        let lacks_udp = is_timed && member.last_echo == 0 && member.misses > 2 * LOST_PROBES_BEFORE_OUTAGE;
        if is_datagram == Some(false) && (took < LATE_FOR_LAN || lacks_udp) {
            member.outlier.handle_answer(took, false, now);
        }
        if is_sample || took < LATE_FOR_LAN {
            (self.answered, self.probes_since_answer) = (now, 0);
        } else if is_timed && is_datagram.is_some() {
            self.end_muteness(took, now);
        }
        let member = self.members.get_mut(&id).filter(|member| echo >= member.died)?;
        if is_datagram == Some(true) {
            let lost = std::mem::take(&mut member.misses).saturating_sub(1);
            if echo == member.last_datagram && lost <= LOST_PROBES_BEFORE_OUTAGE && member.health.is_live() {
                self.meter.handle_losses(lost);
            }
            if member.answers_since.is_none() {
                member.answers_since = Some(now);
                self.events.push_back(DetectorEvent::Reached(id));
            }
        }
        if ends_check || !member.health.is_live() {
            self.set_health(id, MemberLiveness::Alive, now);
        }
        if is_sample {
            self.check_lan(id, took, now);
        }
        if !was_on_lan && self.meter.may_be_on_lan() {
            self.handle_arrival_on_lan(now);
        }
        Some(())
    }

    /// Does the work that is due.
    pub fn handle_timeout(&mut self, now: Instant) {
        self.account_for_process_stall(now);
        if now >= self.next_round {
            self.begin_round(now);
        }
        let rechecks = self.rechecks_outliers();
        for member in self.members.values_mut() {
            let is_recheck = rechecks && member.is_neighbour() && member.outlier.poll_recheck(now);
            if member.expected.take_if(|at| *at <= now).is_some() || is_recheck {
                member.begin_check(now);
            }
        }
        self.run_checks(now);
        if !self.rumours.is_empty() && now >= self.next_rumours {
            self.next_rumours = now + self.horizon / 90 + self.conditions().delay;
            if !self.is_cut_off(now) {
                self.spread_rumours(now);
            }
        }
    }

    fn begin_round(&mut self, now: Instant) {
        let early = (self.rounds < FAST_STARTUP_PROBE_ROUNDS)
            .then(|| self.horizon / 24 + 4 * self.conditions().delay);
        (self.rounds, self.next_round) =
            (self.rounds + 1, now + early.into_iter().fold(self.period(), Ord::min));
        for id in self.watched() {
            self.members.entry(id).and_modify(|member| member.begin_check(now).is_regular = true);
        }
        if now < self.changed + UNREACHABLE_PROBE_SLOWDOWN.0
            || self.rounds.is_multiple_of(UNREACHABLE_PROBE_SLOWDOWN.1)
        {
            self.probe_next_unreachable(now);
        }
    }

    /// Probes the next member that is dead or no neighbour, to notice the end of a partition.
    fn probe_next_unreachable(&mut self, now: Instant) {
        let is_wanted = |it: &ProbedMember| {
            !it.is_neighbour()
                && it.check.is_none()
                && (!it.is_superseded || it.has_connection_of_kind(MemberConnectionKind::Link))
        };
        let Some((&id, member)) = self.ring_after(self.scouted).find(|(_, it)| is_wanted(it)) else { return };
        let is_dead = member.health == MemberLiveness::Dead;
        if !is_dead
            && member.way.is_none()
            && member.heard.is_some_and(|at| now >= at + OUT_OF_DIRECT_REACH_THRESHOLDS.1)
        {
            return self.handle_check_request(id, now);
        }
        let body = ProbePacketBody::Probe { next_within: 0, suspected: is_dead.then_some(member.epoch) };
        if is_dead && member.way.is_some() {
            self.send(ProbeFirstHop::Way(id), id, None, body.clone(), now);
        }
        self.scouted = id;
        self.probe_directly(id, body, now);
    }

    fn account_for_process_stall(&mut self, now: Instant) {
        let ran = std::mem::replace(&mut self.ran, now);
        let late = self.due.map_or(Duration::ZERO, |due| now.saturating_duration_since(due.max(ran)));
        if late > DETECTOR_STALL_THRESHOLD {
            self.resumed = now;
            let checks = self.members.values_mut().filter_map(|member| member.check.as_mut());
            checks.for_each(|check| check.since = (check.since + late).min(now));
        }
    }

    /// Returns when to call [`handle_timeout`](FailureDetector::handle_timeout). A detector without members has no timeout.
    pub fn poll_timeout(&mut self) -> Option<Instant> {
        let rechecks = self.rechecks_outliers();
        let of_member = |it: &ProbedMember| {
            let recheck = it.outlier.recheck.filter(|_| rechecks && it.is_neighbour());
            [self.check_due(it), it.expected, recheck].into_iter().flatten().fold(self.next_round, Ord::min)
        };
        let rumours = (!self.rumours.is_empty()).then_some(self.next_rumours);
        self.due = self.members.values().map(of_member).chain(rumours).min();
        self.due
    }

    /// Returns the next packet to send.
    pub fn poll_transmit(&mut self) -> Option<(ProbeFirstHop, ProbePacket)> {
        self.outbox.pop_front()
    }

    /// Returns the next event.
    pub fn poll_event(&mut self) -> Option<DetectorEvent> {
        self.events.pop_front()
    }

    /// Returns the verdict on a member.
    pub fn health(&self, id: MemberId) -> Option<MemberLiveness> {
        Some(self.members.get(&id)?.health)
    }

    /// Returns the time since which a member answers datagrams directly, unless the last ones were unanswered.
    pub fn answers_since(&self, id: MemberId) -> Option<Instant> {
        self.members.get(&id)?.answers_since
    }

    /// Returns the members from which an answer is awaited.
    pub fn checked(&self) -> impl Iterator<Item = MemberId> {
        self.members.iter().filter(|(_, member)| member.check.is_some()).map(|(id, _)| *id)
    }

    /// Returns whether a member is probably about to be taken for dead.
    pub fn expects_death(&self) -> bool {
        self.members.values().any(|it| {
            it.health.is_live() && it.check.is_some_and(|it| it.stage >= LivenessCheckStage::RollCall)
        })
    }

    /// Returns the time between two regular probes.
    pub fn period(&self) -> Duration {
        self.horizon / 2 + 2 * self.conditions().delay
    }

    /// Returns the members that get regular probes.
    pub(super) fn watched(&self) -> Vec<MemberId> {
        let live = || self.ring_after(self.me).filter(|(_, member)| member.health.is_live());
        let successor = live().find(|(_, member)| member.is_neighbour()).or_else(|| live().next());
        let relays =
            live().filter(|(_, member)| member.way.is_some_and(|way| way.is_relay)).take(PROBED_RELAYS_MAX);
        // After a few lost datagrams the next member is no neighbour, but it may have no other watcher.
        let next =
            live().next().filter(|(_, it)| it.way.is_none() && it.misses < OUT_OF_DIRECT_REACH_THRESHOLDS.0);
        successor.into_iter().chain(next).chain(relays).map(|(id, _)| *id).collect()
    }

    pub(super) fn ring_after(&self, id: MemberId) -> impl Iterator<Item = (&MemberId, &ProbedMember)> {
        self.members.range((Excluded(id), Unbounded)).chain(self.members.range(..=id))
    }

    pub(super) fn set_health(&mut self, id: MemberId, health: MemberLiveness, now: Instant) {
        let (stamp, period) = (self.stamp(now), self.period());
        if health == MemberLiveness::Alive {
            self.handle_any_sign_of_life(now);
        }
        let Some(member) = self.members.get_mut(&id) else { return };
        let former = std::mem::replace(&mut member.health, health);
        match health {
            MemberLiveness::Alive => (member.check, member.heard) = (None, Some(now)),
            MemberLiveness::Dead => {
                (member.check, member.expected, member.answers_since, member.accused) =
                    (None, None, None, None);
                member.died = stamp;
            }
            MemberLiveness::Suspect | MemberLiveness::Unknown => {}
        }
        if former != health {
            self.changed = now;
            self.events.push_back(DetectorEvent::Health(id, former, health));
        }
        // A partition may have ended.
        if (former, health) == (MemberLiveness::Dead, MemberLiveness::Alive)
            && self.searched.is_none_or(|at| now >= at + period)
        {
            self.searched = Some(now);
            let dead =
                self.members.values_mut().filter(|it| it.health == MemberLiveness::Dead && !it.is_superseded);
            dead.for_each(|member| _ = member.begin_check(now));
        }
    }

    pub(super) fn hop_to(&self, id: MemberId) -> ProbeFirstHop {
        if self.members.get(&id).is_some_and(ProbedMember::prefers_connection) {
            ProbeFirstHop::Way(id)
        } else {
            ProbeFirstHop::Datagram(id)
        }
    }

    pub(super) fn send(
        &mut self,
        hop: ProbeFirstHop,
        to: MemberId,
        via: Option<MemberId>,
        body: ProbePacketBody,
        now: Instant,
    ) {
        let via = via.map(|via| (via, false));
        let packet = ProbePacket { from: self.me, to, via, sent: self.stamp(now), epoch: self.epoch, body };
        self.outbox.push_back((hop, packet));
    }

    /// Returns a time as [`ProbePacket::sent`] has it, which is never 0.
    pub(super) fn stamp(&self, at: Instant) -> u64 {
        at.saturating_duration_since(self.started).as_millis() as u64 + 1
    }
}
