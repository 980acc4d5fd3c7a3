//! Measures the network with the detector's packets and the application's round trips, and asks further members when a LAN is in doubt.

use std::time::{Duration, Instant};

use super::conditions::{LATE_FOR_LAN, LanVerdict, NetworkConditions, ROUND_TRIP_MAX};
use super::detector::{DETECTOR_STALL_THRESHOLD, FailureDetector, OUT_OF_DIRECT_REACH_THRESHOLDS};
use super::member::ProbedMember;
use super::packet::{MemberId, ProbePacket, ProbePacketBody};
use super::transit::Transit;

/// The network is [mute](NetworkConditions::is_mute) after so many probes without any answer.
const MUTE_NETWORK_PROBES: u32 = 6;

impl FailureDetector {
    /// Handles the delay of a datagram. While answers are missing, it shows whether the network is still a LAN.
    pub(super) fn check_transit(
        &mut self,
        id: MemberId,
        packet: &ProbePacket,
        is_fresh: bool,
        now: Instant,
    ) -> Option<()> {
        let (arrived, is_timed) = (self.stamp(now), now > self.resumed + DETECTOR_STALL_THRESHOLD);
        let member = self.members.get_mut(&id)?;
        if let ProbePacketBody::Answer { echo, .. } = packet.body
            && Duration::from_millis(arrived.saturating_sub(echo)) < LATE_FOR_LAN
        {
            member.transit.handle_prompt_answer(packet.sent, arrived);
        }
        let transit = is_fresh.then(|| member.transit.handle_datagram(packet.sent, arrived))?;
        (member.round_trips.is_of_lan() && is_timed).then_some(())?;
        match transit {
            Transit::Prompt => {
                member.outlier.handle_prompt_sign(now);
                self.meter.end_doubt();
                (self.answered, self.probes_since_answer) = (now, 0);
            }
            Transit::Late(late) => {
                if member.misses > 0 {
                    member.outlier.handle_delay(late, now);
                }
                if self.probes_since_answer > 1 && self.is_unanswered() {
                    self.meter.doubt_lan(2 * late, now);
                }
            }
            Transit::Unclear => {}
        }
        if transit != Transit::Prompt && matches!(packet.body, ProbePacketBody::Probe { next_within: 0, .. })
        {
            self.members.get_mut(&id)?.outlier.handle_hint(now.checked_sub(self.horizon)?, now);
        }
        Some(())
    }

    /// Finds the members that are on the LAN, too. Only their answers will show when it ends.
    pub(super) fn handle_arrival_on_lan(&mut self, now: Instant) {
        self.meter.forget_losses();
        self.members.values_mut().filter(|it| it.is_neighbour()).for_each(|it| it.misses = 0);
        let others = self.members.iter().filter(|(_, it)| it.is_neighbour() && !it.round_trips.is_of_lan());
        for id in Vec::from_iter(others.map(|(id, _)| *id)) {
            self.probe_directly(id, ProbePacketBody::Probe { next_within: 0, suspected: None }, now);
        }
    }

    /// Handles a member's round trip. If it is late for their LAN, the next member shows whether the whole network has changed.
    pub(super) fn check_lan(&mut self, id: MemberId, took: Duration, now: Instant) -> Option<()> {
        let is_on_lan = |it: &ProbedMember| it.round_trips.is_of_lan();
        self.members.get(&id).filter(|it| is_on_lan(it))?;
        match self.meter.check_lan(took, now) {
            LanVerdict::Present => {}
            LanVerdict::Doubtful => {
                let (&next, _) = self.ring_after(id).find(|(_, it)| it.is_neighbour() && is_on_lan(it))?;
                self.handle_check_request(next, now);
            }
            LanVerdict::Left => {
                for member in self.members.values_mut().filter(|it| is_on_lan(it)) {
                    member.round_trips = Default::default();
                    // The probe's delay tells a member that has stayed on the LAN that this node has not.
                    if member.is_neighbour() && member.outlier.was_last_on_lan() {
                        member.begin_check(now);
                    }
                }
            }
        }
        Some(())
    }

    /// Handles a round trip that the application has measured on a link. It counts only while no datagram comes back: at the
    /// start, without UDP, on a network that drops most packets, and just after the end of a LAN. One that is in time for a LAN
    /// always ends a doubt about it.
    pub fn handle_round_trip(&mut self, took: Duration, now: Instant) {
        let is_timed = self.meter.measured.is_none() || now >= self.resumed + took;
        let was_doubtful = self.conditions().is_lan_doubtful;
        if is_timed {
            self.end_muteness(took, now);
        }
        let ends_doubt = was_doubtful && took < LATE_FOR_LAN;
        if ends_doubt || is_timed && self.meter.measured.is_none_or(|at| now >= at + took.max(self.horizon)) {
            self.meter.handle_link_answer(took.min(ROUND_TRIP_MAX), now);
        }
        let is_probed = |it: &ProbedMember| {
            it.health.is_live() && (1..OUT_OF_DIRECT_REACH_THRESHOLDS.0).contains(&it.misses)
        };
        if is_timed && took >= LATE_FOR_LAN && self.members.values().any(is_probed) {
            self.meter.handle_late_link_answer(took, now);
        }
        if !was_doubtful && self.conditions().is_lan_doubtful {
            // The unanswered probes may all have gone to one member that has died.
            let is_idle =
                |it: &ProbedMember| it.is_neighbour() && it.round_trips.is_of_lan() && it.check.is_none();
            let other = self.members.values_mut().filter(|it| is_idle(it)).max_by_key(|it| it.heard);
            other.map(|it| it.begin_check(now));
        }
    }

    /// Handles the [round trip](FailureDetector::handle_round_trip) of a link to a known member.
    pub fn handle_member_round_trip(&mut self, id: MemberId, took: Duration, now: Instant) {
        // Without losses, the answer has not waited for a retransmission.
        let is_telling = now >= self.resumed + took && self.conditions().loss == 0.0;
        match self.members.get_mut(&id) {
            Some(member) if took < LATE_FOR_LAN => member.outlier.handle_prompt_sign(now),
            Some(member) if is_telling && member.misses > 0 => member.outlier.handle_delay(took, now),
            _ => {}
        }
        self.handle_round_trip(took, now);
    }

    /// Handles an answer on a link. If it is the first for long and late, the network has probably dropped the datagrams.
    pub(super) fn end_muteness(&mut self, took: Duration, now: Instant) {
        if self.conditions().is_mute && took >= LATE_FOR_LAN && self.meter.may_be_on_lan() {
            self.meter.doubt_lan(took, now);
        }
        self.probes_since_answer = 0;
    }

    /// Returns the measured state of the network.
    pub fn conditions(&self) -> NetworkConditions {
        // A node that has never had an answer may be behind a firewall that drops datagrams.
        let is_mute = self.probes_since_answer >= MUTE_NETWORK_PROBES && self.answered > self.started;
        NetworkConditions { is_mute, ..self.meter.conditions }
    }

    /// Returns the state of the network on the way to a member. Beside a LAN, that may be a slow network.
    pub fn conditions_towards(&self, id: MemberId) -> NetworkConditions {
        let network = self.conditions();
        let of_stranger = NetworkConditions { is_member_new: network.is_lan(), ..network };
        self.members.get(&id).map_or(of_stranger, |member| self.conditions_of(member))
    }

    pub(super) fn conditions_of(&self, member: &ProbedMember) -> NetworkConditions {
        let network = member.outlier.conditions(self.conditions());
        NetworkConditions { is_member_new: network.is_lan() && member.is_new(), ..network }
    }

    /// Returns whether slow members are the exception. While the whole network may be slow, further probes would only fill it.
    pub(super) fn rechecks_outliers(&self) -> bool {
        let network = self.conditions();
        network.is_lan() && !network.is_lan_doubtful && !network.is_mute
    }

    /// Returns when a member was last known to be on a LAN with this node.
    pub fn lan_confirmed(&self, id: MemberId) -> Option<Instant> {
        self.members.get(&id)?.outlier.lan_confirmed()
    }
}
