//! Judges the link to one node by its pings and its lost packets.
//!
//! A link that has become worse is published as such at once. One that has become better is published after a pause,
//! which grows with each setback. So a link that flaps, or that is poor only while it carries traffic, settles at its
//! worse state.

use std::time::{Duration, Instant};

use rumormq_gossip::probe::NetworkConditions;
use rumormq_machine::backoff::Backoff;

use super::LinkTransport;
use super::entry::{LinkGrade, PublishedLinkQuality};
use super::loss::{CLEAR_LOSSY_MARK_AFTER, FAST, PacketLossMeter};
use super::round_trips::{RoundTripEstimator, SAMPLE_ROUND_TRIP_EVERY};

/// The most extra time that a slow or lossy link gets to answer a ping, before it counts as silent.
const PING_EXTRA_TIMEOUT_MAX: Duration = Duration::from_millis(1500);
/// The share of lost packets from which a link is graded `Poor`, and gets all of `PING_EXTRA_TIMEOUT_MAX` to answer a ping.
const POOR_LINK_LOSS_THRESHOLD: f64 = 0.2;
/// A silence of this length without any datagram is an outage. Its lost packets say nothing about the link.
const OUTAGE_SILENCE_THRESHOLD: Duration = Duration::from_millis(600);
/// From this age on, a link with too few answered pings uses the round trip that probes have measured on the network.
const USE_PROBE_ROUND_TRIP_AFTER: Duration = Duration::from_millis(1500);
/// How long a link that has degraded repeatedly must stay better before its better grade is published.
const LINK_GRADE_RECOVERY_BACKOFF: Backoff = Backoff::from_millis(1000, 32_000);
/// A link's count of degradations restarts after this long without one.
const RESET_LINK_DEGRADATIONS_AFTER: Duration = Duration::from_secs(120);

/// The last proof that a link works in both directions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkLivenessProof {
    /// When the last answer arrived: to a ping, or to the handshake.
    pub answered: Instant,
    /// When the last answered ping or handshake was sent.
    pub asked: Instant,
}

/// The current measurements of an open link, from which its quality is graded.
pub struct LinkMeasurements<'a> {
    /// The number that tells this link from earlier links to the same node.
    pub id: u64,
    /// The hash that identifies the incarnation at the link's other end.
    pub end: u64,
    /// When the addresses of either end have last changed.
    pub moved: Option<Instant>,
    /// The protocol under the link.
    pub transport: LinkTransport,
    /// When the last answered ping was sent and answered.
    pub proof: LinkLivenessProof,
    /// When the first unanswered ping was sent, if the link is silent.
    pub silent_since: Option<Instant>,
    /// The state of the network, as probes measure it.
    pub network: NetworkConditions,
    /// When the last ping or probe was sent whose answer was in time for a LAN.
    pub lan_confirmed: Option<Instant>,
    /// Returns how many packets the link has sent, and how many of them were lost.
    pub packets: &'a dyn Fn() -> Option<(u64, u64)>,
    /// Whether datagrams arrive from the link's other end.
    pub is_heard: bool,
    /// Whether many messages are in flight on the link.
    pub is_busy: bool,
}

/// Grades the link to one node by loss and round trip, and keeps its history across reconnects. Call `handle_reading`
/// regularly while the link is in use.
#[derive(Debug, Default)]
pub struct LinkQualityGauge {
    link: Option<ConnectionMeasurements>,
    /// The incarnation at the other end of the last link.
    end: u64,
    /// When the addresses of either end last changed, as of the previous reading.
    moved: Option<Instant>,
    loss: PacketLossMeter,
    /// The loss estimate at the last answered ping. It is restored after an outage, whose losses must not count.
    loss_at_answer: PacketLossMeter,
    pub round_trips: RoundTripEstimator,
    damper: GradeFlapDamper,
    network: NetworkConditions,
}

/// The measurements that belong to the current connection, and restart when it is replaced.
#[derive(Debug)]
struct ConnectionMeasurements {
    id: u64,
    answered: Instant,
    silent_since: Option<Instant>,
    /// Whether the next reading of the packet counters includes an outage, and must be ignored.
    had_outage: bool,
    packets: (u64, u64),
    counted: Instant,
    began: Instant,
}

#[derive(Debug, Default)]
struct GradeFlapDamper {
    grade: LinkGrade,
    better_since: Option<Instant>,
    setbacks: u32,
    last_setback: Option<Instant>,
}

impl LinkQualityGauge {
    /// Handles the measurements of the link, or `None` if it is closed. Returns the entry to publish for computing
    /// paths.
    pub fn handle_reading(
        &mut self,
        reading: Option<LinkMeasurements<'_>>,
        now: Instant,
    ) -> Option<PublishedLinkQuality> {
        let Some(reading) = reading else {
            if self.link.take().is_some() {
                self.damper.damp_grade(LinkGrade::Silent, now);
            }
            return None;
        };
        let former = std::mem::replace(&mut self.network, reading.network);
        // The node has left a LAN. A congested network adds no samples, so the LAN's round trip would stay.
        if former.shortest() <= FAST && self.network.shortest() > FAST && self.network.is_thin {
            self.round_trips.forget_answers();
        }
        // The node has come to a LAN. The former losses would make the link switch to QUIC, which floods the next slow network.
        if former.shortest() > FAST && self.network.shortest() <= FAST {
            self.loss = PacketLossMeter::default();
            if let Some(link) = &mut self.link {
                link.had_outage = true;
                // A thin link looks like a LAN whenever its queue drains, and each switch loses the frames in flight.
                if reading.transport == LinkTransport::Quic {
                    self.loss.mark_lossy(link.began);
                }
            }
            self.loss_at_answer = self.loss;
        }
        if self.network.is_thin {
            // Congestion is no fault of the link. So its degradations are forgotten, as are the TCP losses from just
            // before the congestion was detected.
            self.damper.setbacks = 0;
            if !former.is_thin && reading.transport == LinkTransport::Tcp {
                (self.loss, self.loss_at_answer) = Default::default();
            }
        }
        if std::mem::replace(&mut self.end, reading.end) != reading.end {
            // The peer has restarted. That is no fault of the network, so the link's earlier failures are forgotten.
            self.damper = GradeFlapDamper::default();
        }
        if std::mem::replace(&mut self.moved, reading.moved) != reading.moved {
            // A change of address is no fault of the network, so the failures and losses around it are forgotten.
            (self.damper.setbacks, self.loss) = (0, self.loss_at_answer);
        }
        let mut link = self
            .link
            .take()
            .filter(|link| link.id == reading.id)
            .unwrap_or_else(|| self.begin_measuring_connection(&reading, now));
        self.check_answers(&mut link, &reading, now);
        if now >= link.counted + SAMPLE_ROUND_TRIP_EVERY / 2 {
            self.count_packets(
                &mut link,
                &reading,
                former.is_network_congested() || self.network.is_network_congested(),
                now,
            );
        }
        let measured = match self.loss.significant_loss_rate(self.network) {
            _ if link.silent_since.is_some() => LinkGrade::Silent,
            // The grade stays mild on a congested network, which a detour through another node would cross twice.
            0.05..0.45 if self.network.is_thin => LinkGrade::Lossy,
            0.45.. => LinkGrade::Bad,
            POOR_LINK_LOSS_THRESHOLD.. => LinkGrade::Poor,
            0.05.. => LinkGrade::Lossy,
            _ => LinkGrade::Good,
        };
        // Two nodes that have just met are busy, and their first probes look like those of a slow network.
        let network = if now < link.began + USE_PROBE_ROUND_TRIP_AFTER {
            NetworkConditions::default()
        } else {
            self.network
        };
        self.link = Some(link);
        let grade = match self.damper.damp_grade(measured, now) {
            // Paths on a thin network do not avoid such a link, so that step would only cost a second publication.
            LinkGrade::Shaky if self.network.is_thin => measured,
            damped => damped,
        };
        let round_trip_ms = self.round_trips.published_ms(network);
        Some(PublishedLinkQuality { id: reading.id as u32, grade, round_trip_ms })
    }

    /// Returns whether the link is open and does not answer.
    pub fn is_silent(&self) -> bool {
        self.link.as_ref().is_some_and(|link| link.silent_since.is_some())
    }

    /// Returns the share of lost packets.
    pub fn loss(&self) -> f64 {
        self.loss.share()
    }

    /// Returns the share of packets that a slow network loses, as probes measure it, or 0 on a LAN.
    pub fn probed_loss(&self) -> f64 {
        if self.network.shortest() > FAST { self.network.loss } else { 0.0 }
    }

    /// Returns the shortest recent round trip.
    pub fn round_trip(&self) -> Duration {
        self.round_trips.shortest()
    }

    /// Returns the mean of the recent round trips, with their time in queues, if there was an answer.
    pub fn recent_round_trip(&self) -> Option<Duration> {
        Some(self.round_trips.smoothed()).filter(|it| !it.is_zero())
    }

    /// Returns the extra time to wait for the answer to a ping, from the slowest recent answers and the packet loss.
    pub fn extra_ping_timeout(&self) -> Duration {
        let for_loss = PING_EXTRA_TIMEOUT_MAX
            .mul_f64(self.loss_at_answer.share().max(self.network.loss) / POOR_LINK_LOSS_THRESHOLD);
        (2 * self.round_trips.longest()).max(for_loss).min(PING_EXTRA_TIMEOUT_MAX)
    }

    /// Returns whether the addresses of either end have changed since the last reading.
    pub fn have_addresses_changed(&self, moved: Option<Instant>) -> bool {
        self.moved != moved
    }

    /// Returns whether the link needs pings even while idle. A link that paths avoid could otherwise never show that it
    /// has recovered.
    pub fn needs_idle_pings(&self, is_avoided: bool) -> bool {
        let is_recovering = is_avoided || self.damper.grade == LinkGrade::Shaky;
        self.round_trips.needs_samples(self.network)
            || is_recovering && !self.network.is_network_congested()
            || self.is_loss_doubtful()
    }

    /// Returns whether a link on a LAN has lost packets lately, but does not count as lossy yet.
    pub fn is_loss_doubtful(&self) -> bool {
        self.loss.is_doubtful(self.network)
    }

    /// Returns QUIC if the link loses packets, and TCP otherwise.
    pub fn best_transport(&self) -> LinkTransport {
        if self.loss.is_lossy() { LinkTransport::Quic } else { LinkTransport::Tcp }
    }

    /// Handles the peer's request to redial with QUIC. The peer sees packet loss, but cannot dial this node.
    pub fn handle_quic_request(&mut self, now: Instant) {
        // This end keeps QUIC for longer than the peer counts the link as lossy, or the peer would ask again.
        self.loss.mark_lossy(now + 4 * CLEAR_LOSSY_MARK_AFTER);
        self.loss_at_answer.mark_lossy(now + 4 * CLEAR_LOSSY_MARK_AFTER);
    }

    fn begin_measuring_connection(
        &mut self,
        reading: &LinkMeasurements<'_>,
        now: Instant,
    ) -> ConnectionMeasurements {
        // Adopt the transport of the new link. The peer may have chosen it for losses that this node has not seen, or
        // may have seen them end a moment earlier.
        match reading.transport {
            LinkTransport::Quic => self.loss.mark_lossy(now),
            LinkTransport::Tcp => self.loss.clear_lossy_if_clean(),
        }
        self.loss_at_answer = self.loss;
        ConnectionMeasurements {
            id: reading.id,
            answered: reading.proof.answered,
            silent_since: None,
            had_outage: false,
            packets: (0, 0),
            counted: now,
            began: now,
        }
    }

    fn check_answers(
        &mut self,
        link: &mut ConnectionMeasurements,
        reading: &LinkMeasurements<'_>,
        now: Instant,
    ) {
        let LinkLivenessProof { answered, asked } = reading.proof;
        if std::mem::replace(&mut link.answered, answered) != answered {
            if !link.had_outage {
                self.round_trips.handle_answer(answered.saturating_duration_since(asked), self.network, now);
            }
            self.loss_at_answer = self.loss;
        }
        link.silent_since = reading.silent_since;
        if link.silent_since.is_some_and(|since| now >= since + OUTAGE_SILENCE_THRESHOLD)
            && !link.had_outage
            && !reading.is_heard
        {
            (link.had_outage, self.loss) = (true, self.loss_at_answer);
        }
    }

    fn count_packets(
        &mut self,
        link: &mut ConnectionMeasurements,
        reading: &LinkMeasurements<'_>,
        is_strained: bool,
        now: Instant,
    ) {
        link.counted = now;
        let (sent, lost) = (reading.packets)().unwrap_or(link.packets);
        let before = std::mem::replace(&mut link.packets, (sent, lost));
        match link.had_outage {
            true => link.had_outage = link.silent_since.is_some(),
            // Losses under congestion are not counted, because a full queue drops the packets of all links alike.
            false if is_strained => {}
            false => {
                let packets = (sent.saturating_sub(before.0), lost.saturating_sub(before.1));

                self.loss.handle_packets(packets, reading.is_busy, self.network, reading.lan_confirmed, now);
            }
        }
    }
}

impl GradeFlapDamper {
    /// Handles the measured grade, and returns the one to publish.
    fn damp_grade(&mut self, measured: LinkGrade, now: Instant) -> LinkGrade {
        if measured >= self.grade {
            if measured > self.grade {
                let is_forgiven =
                    self.last_setback.replace(now).is_none_or(|at| now >= at + RESET_LINK_DEGRADATIONS_AFTER);
                self.setbacks = if is_forgiven { 1 } else { self.setbacks.saturating_add(1) };
            }
            (self.grade, self.better_since) = (measured, None);
            return self.grade;
        }
        let pause = LINK_GRADE_RECOVERY_BACKOFF.pause(self.setbacks.saturating_sub(1));
        self.grade = match now >= *self.better_since.get_or_insert(now) + pause {
            true => measured,
            false => self.grade.min(LinkGrade::Shaky),
        };
        self.grade
    }
}
