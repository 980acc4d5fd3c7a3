//! The state of the network, as the answers to probes show it.
//!
//! A datagram is never sent again and waits in no socket. Its round trip therefore shows the queue of the network, which the
//! round trip of a link cannot tell from loss or from the link's own backlog.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// A delay counts once this many answers in a row have had it. A single one may come from a busy processor.
const SUSTAINED_DELAY_SAMPLES: usize = 3;
/// The shortest round trip is that of the last one or two periods of this many answers.
const MIN_RTT_WINDOW_SAMPLES: u32 = 1024;
/// So many round trips in a row within a tenth of each other are those of a longer way. A queue is never that steady.
const STEADY_RTT_SAMPLES: u32 = 24;
/// A shortest round trip above this time may include a queue, until there are so many answers, or half as many equal ones.
const DOUBTFUL_RTT_AND_SAMPLES: (Duration, u32) = (Duration::from_millis(300), 6);
/// The number of probes that the estimate of the loss rests on.
const LOSS_ESTIMATE_WINDOW_PROBES: f64 = 32.0;
/// The network is strained if its queue is longer than half of its shortest round trip and this time.
const CONGESTION_QUEUE_DELAY: Duration = Duration::from_millis(100);
/// On a slow network, a single answer with so long a queue shows that the network is thin. Further ones may be seconds away.
const SUDDEN_QUEUE_DELAY: Duration = Duration::from_secs(1);
/// Timeouts allow for a queue of so many times the round trip beyond a LAN's, up to this time.
const QUEUE_DELAY_SPIKE_ALLOWANCE: (u32, Duration) = (150, Duration::from_secs(2));
/// With a shortest round trip below the first time, a delay below the second is that of busy processors, and is left out.
const LAN_RTT_AND_IGNORED_DELAY: (Duration, Duration) =
    (Duration::from_millis(10), Duration::from_millis(400));
/// The time for which a network counts as thin after its last queue. Except on a LAN, it is four times as long for each
/// time that the network has become thin, up to about an hour.
const LOW_BANDWIDTH_HOLD_TIME: Duration = Duration::from_secs(15);
const LOW_BANDWIDTH_BACKOFF_STEPS_MAX: u32 = 4;
/// An answer that takes this long is too late for a LAN.
pub(super) const LATE_FOR_LAN: Duration = Duration::from_millis(15);
/// A late answer is unusual if it takes this many times the mean of the earlier ones. On Wi-Fi, late answers are usual.
const UNUSUAL_ROUND_TRIP_FACTOR: u32 = 3;
/// It is also unusual if the row of late answers is four times as long as recent ones, within these bounds. A LAN that was busy has
/// left a mean as long as a slow network's.
const UNUSUAL_LATE_ROW_RANGE: (f32, f32) = (8.0, 44.0);
/// A LAN has been left after so many unusual answers over this time, without one in time.
const LAN_LEFT_AFTER: (u32, Duration) = (4, Duration::from_millis(500));
/// Only an answer in time ends a doubt about the LAN sooner than this. Other answers say nothing in its favour.
const LAN_DOUBT_LASTS: Duration = Duration::from_secs(2);
/// The time for which nodes on a slow network gather the changes that nothing waits for.
const SLOW_NETWORK_GATHERING: Duration = Duration::from_secs(3);
/// The longest round trip that is taken into account.
pub(super) const ROUND_TRIP_MAX: Duration = Duration::from_secs(4);

/// The measured state of the network around a node. All values are zero before the first answer.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NetworkConditions {
    /// The round trip at present, with the time in queues.
    pub delay: Duration,
    /// The part of `delay` that is spent in queues.
    pub queueing: Duration,
    /// The round trip as it was measured. On a LAN, `delay` leaves out as much as busy processors can explain.
    pub measured: Duration,
    /// The share of datagrams that are lost in one direction, from 0 to 1.
    pub loss: f64,
    /// Whether the network has been [strained](NetworkConditions::is_network_congested) and has not been without a queue for long since.
    pub is_thin: bool,
    /// Whether the last answer was too late for a LAN, and more are needed to tell a slower network from a busy processor.
    /// Meanwhile, `delay` and `queueing` are those of that answer.
    pub is_lan_doubtful: bool,
    /// Whether the first answers were slow, and more are needed to tell a long way from a queue. A node that fills the network
    /// meanwhile will never see its true round trip.
    pub is_shortest_doubtful: bool,
    /// Whether no member answers. The other values are then old, and the network may be too full for any answer.
    pub is_mute: bool,
    /// Whether these are the conditions of a LAN, towards a member that has not shown yet that it is on the LAN.
    pub is_member_new: bool,
}

impl NetworkConditions {
    /// Returns the round trip without queues.
    pub fn shortest(&self) -> Duration {
        self.delay.saturating_sub(self.queueing)
    }

    /// Returns whether answers are as quick as on a LAN, or were so until a doubt.
    pub(super) fn is_lan(&self) -> bool {
        self.shortest() < LAN_RTT_AND_IGNORED_DELAY.0
    }

    /// Returns whether the network is full, so that all traffic which can wait should.
    pub fn is_network_congested(&self) -> bool {
        self.queueing > self.shortest() / 2 + CONGESTION_QUEUE_DELAY
    }

    /// Returns whether the network was full lately, or may be full without the answers to show it.
    pub fn may_be_full(&self) -> bool {
        self.is_thin || self.is_lan_doubtful || self.is_mute
    }

    /// Returns the queue that every timeout has to allow for, because it can fill faster than it is measured. A LAN has none.
    pub fn unseen_queue(&self) -> Duration {
        let round_trip = if self.is_lan_doubtful { self.delay } else { self.shortest() };
        let (factor, most) = QUEUE_DELAY_SPIKE_ALLOWANCE;
        if self.is_member_new {
            return most;
        }
        (factor * round_trip.saturating_sub(LAN_RTT_AND_IGNORED_DELAY.0)).min(most)
    }

    /// Returns for how long to [gather](crate::Node::gather_for) changes that nothing waits for. On a LAN, that is zero.
    pub fn gathering(&self) -> Duration {
        if self.is_thin || self.shortest() > LATE_FOR_LAN { SLOW_NETWORK_GATHERING } else { Duration::ZERO }
    }

    /// Returns the least time between two pieces of background work of one kind. All nodes see the queue of a shared channel,
    /// so together they slow down until it is short.
    pub fn pause(&self) -> Duration {
        2 * self.delay + 6 * self.queueing
    }
}

/// The round trips to one member.
#[derive(Debug, Default)]
pub(super) struct ProbeRoundTrips {
    answers: u32,
    /// The shortest of this period, and of the one before.
    shortest: [Option<Duration>; 2],
    /// The longest, which fades with each answer.
    pub longest: Duration,
    /// The first of the last round trips that are about equal, and their number.
    steady: (Duration, u32),
    /// Whether they have ever been steady.
    is_known: bool,
}

impl ProbeRoundTrips {
    pub fn handle_answer(&mut self, took: Duration) {
        self.answers = self.answers.wrapping_add(1);
        let [present, former] = self.shortest;
        self.shortest = match self.answers.is_multiple_of(MIN_RTT_WINDOW_SAMPLES) {
            true => [Some(took), present],
            false => [Some(present.map_or(took, |present| present.min(took))), former],
        };
        self.steady = if took.abs_diff(self.steady.0) <= took / 10 {
            (self.steady.0, self.steady.1.saturating_add(1))
        } else {
            (took, 1)
        };
        if self.steady.1 == STEADY_RTT_SAMPLES {
            self.is_known = true;
            self.shortest = [Some(took.min(self.steady.0)), None];
        }
        self.longest = took.max(self.longest / 2);
    }

    /// Returns the shortest round trip, if it is known not to include a queue.
    pub fn shortest(&self) -> Option<Duration> {
        self.least().filter(|_| self.is_known)
    }

    /// Returns whether an answer has been as quick as on a LAN.
    pub fn is_of_lan(&self) -> bool {
        self.least().is_some_and(|least| least < LAN_RTT_AND_IGNORED_DELAY.0)
    }

    fn is_least_doubtful(&self) -> bool {
        let ((long, samples), least) = (DOUBTFUL_RTT_AND_SAMPLES, self.least().unwrap_or_default());
        let is_steady = self.steady.1 >= samples / 2 && self.steady.0 <= least + least / 10;
        least > long && self.answers < samples && !is_steady
    }

    fn least(&self) -> Option<Duration> {
        self.shortest.into_iter().flatten().min()
    }
}

/// The answers in a row that were too late for a LAN.
#[derive(Debug)]
struct LateAnswers {
    since: Instant,
    round_trips: ProbeRoundTrips,
    /// The round trip from which an answer is unusual, and the number of such answers.
    unusual_from: Duration,
    unusual: u32,
}

/// Whether a node is still on the LAN that it has measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LanVerdict {
    Present,
    /// The last answers were late. More are needed.
    Doubtful,
    Left,
}

/// Turns answers into [`NetworkConditions`].
#[derive(Debug, Default)]
pub struct NetworkConditionsMeter {
    all: ProbeRoundTrips,
    /// The last round trips, each with its time in queues.
    recent: VecDeque<(Duration, Duration)>,
    /// The share of probes without an answer.
    unanswered: f64,
    /// The answers since the last loss.
    clean: f64,
    /// The time of the last answer, and of the last one on a strained network.
    pub measured: Option<Instant>,
    strained: Option<Instant>,
    /// The mean of the recent round trips, and its value before the last one.
    mean: Option<Duration>,
    former_mean: Duration,
    late: Option<LateAnswers>,
    /// When an answer has last cast doubt on the LAN, unless one in time has followed.
    doubted: Option<Instant>,
    /// The longest row of late answers that has ended on a LAN. It fades with each answer in time.
    longest_late_row: f32,
    /// When the last probe was sent whose answer was in time for a LAN.
    pub(super) lan_confirmed: Option<Instant>,
    /// How often the network has become thin.
    relapses: u32,
    /// The result of the answers so far.
    pub conditions: NetworkConditions,
}

impl NetworkConditionsMeter {
    /// Handles the round trip of a datagram. `shortest` is the shortest one to the same member.
    pub fn handle_answer(&mut self, took: Duration, shortest: Option<Duration>, now: Instant) {
        let least = self.all.least().filter(|least| *least >= LATE_FOR_LAN);
        let is_sudden_queue =
            least.is_some_and(|least| took >= shortest.unwrap_or(least) + SUDDEN_QUEUE_DELAY);
        self.handle_sample(took, shortest, is_sudden_queue, now);
    }

    /// Handles a round trip on a link. A single one shows no queue, because it may include retransmissions.
    pub(super) fn handle_link_answer(&mut self, took: Duration, now: Instant) {
        self.handle_sample(took, None, false, now);
    }

    fn handle_sample(
        &mut self,
        took: Duration,
        shortest: Option<Duration>,
        is_sudden_queue: bool,
        now: Instant,
    ) {
        // A queue of the former network says nothing about a LAN.
        if took < LAN_RTT_AND_IGNORED_DELAY.0 && self.all.least() >= Some(LATE_FOR_LAN) {
            (self.strained, self.conditions.is_thin) = (None, false);
        }
        self.all.handle_answer(took);
        self.conditions.is_shortest_doubtful = self.all.is_least_doubtful();
        self.former_mean = self.mean.unwrap_or(took);
        self.mean = Some((7 * self.former_mean + took) / 8);
        self.recent.truncate(SUSTAINED_DELAY_SAMPLES - 1);
        let queueing = took.saturating_sub(shortest.or(self.all.least()).unwrap_or(took));
        self.recent.push_front((took, queueing));
        self.take_recent_delay();
        self.measured = Some(now);
        let has_queue = self.conditions.is_network_congested()
            || is_sudden_queue
            || self.conditions.is_thin && self.conditions.queueing > CONGESTION_QUEUE_DELAY / 4;
        self.relapses = (self.relapses + u32::from(has_queue && !self.conditions.is_thin))
            .min(LOW_BANDWIDTH_BACKOFF_STEPS_MAX);
        let thin_for = if self.conditions.is_lan() {
            LOW_BANDWIDTH_HOLD_TIME
        } else {
            LOW_BANDWIDTH_HOLD_TIME * 4_u32.pow(self.relapses)
        };
        self.strained = has_queue.then_some(now).or(self.strained.filter(|at| now < *at + thin_for));
        self.conditions.is_thin = self.strained.is_some();
        self.doubted.take_if(|at| took < LATE_FOR_LAN || now >= *at + LAN_DOUBT_LASTS);
        if let Some(at) = self.doubted {
            self.doubt_lan(took, at);
        }
    }

    /// Sets the delay to that of the last answers, without any doubt.
    fn take_recent_delay(&mut self) {
        (self.conditions.delay, self.conditions.queueing) =
            self.recent.iter().copied().min().unwrap_or_default();
        (self.conditions.measured, self.conditions.is_lan_doubtful) = (self.conditions.delay, false);
        if self.conditions.is_lan() && self.conditions.queueing < LAN_RTT_AND_IGNORED_DELAY.1 {
            (self.conditions.delay, self.conditions.queueing) = (self.conditions.shortest(), Duration::ZERO);
        }
    }

    /// Handles a sign that the network is still a LAN.
    pub(super) fn end_doubt(&mut self) {
        if self.doubted.take().is_some() {
            self.take_recent_delay();
        }
    }

    /// Handles the answer of a member that has been on a LAN with this node. If all such answers are late, the LAN's round trip
    /// is forgotten. Otherwise the delay of a slower network would be taken for that of busy processors.
    pub(super) fn check_lan(&mut self, took: Duration, now: Instant) -> LanVerdict {
        if took < LATE_FOR_LAN {
            let row = self.late.take().map_or(0, |late| late.round_trips.answers);
            self.longest_late_row = (self.longest_late_row * 63.0 / 64.0).max(row as f32);
            self.lan_confirmed = now.checked_sub(took);
            return LanVerdict::Present;
        }
        let unusual_from = UNUSUAL_ROUND_TRIP_FACTOR * self.former_mean;
        let round_trips = ProbeRoundTrips::default();
        let mut late =
            self.late.take().unwrap_or(LateAnswers { since: now, round_trips, unusual_from, unusual: 0 });
        late.round_trips.handle_answer(took);
        let unusual_row =
            (4.0 * self.longest_late_row).clamp(UNUSUAL_LATE_ROW_RANGE.0, UNUSUAL_LATE_ROW_RANGE.1);
        let is_unusual = took >= late.unusual_from || late.round_trips.answers as f32 >= unusual_row;
        late.unusual += u32::from(is_unusual);
        if late.unusual >= LAN_LEFT_AFTER.0 && now >= late.since + LAN_LEFT_AFTER.1 {
            // Nothing is known of the new network's rate.
            (self.all, self.strained, self.doubted) = (late.round_trips, Some(now), None);
            // Their queues were measured against the LAN, so they would be left out as the delay of busy processors.
            self.recent.clear();
            self.handle_answer(took, None, now);
            return LanVerdict::Left;
        }
        self.late = Some(late);
        if !is_unusual {
            return LanVerdict::Present;
        }
        self.doubt_lan(took, now);
        LanVerdict::Doubtful
    }

    /// Handles a late answer on a link, while probes are unanswered. A full queue drops datagrams, but a link repeats its bytes.
    pub(super) fn handle_late_link_answer(&mut self, took: Duration, now: Instant) {
        let is_clean_lan = self.conditions.loss == 0.0 && self.conditions.is_lan();
        if is_clean_lan && self.lan_confirmed.is_some_and(|at| at + took < now) {
            self.doubt_lan(took, now);
        }
    }

    pub(super) fn doubt_lan(&mut self, took: Duration, since: Instant) {
        self.doubted = Some(since);
        let delay = self.conditions.delay.max(took.min(LAN_RTT_AND_IGNORED_DELAY.1));
        let queueing = delay.saturating_sub(self.conditions.shortest());
        self.conditions =
            NetworkConditions { delay, queueing, measured: delay, is_lan_doubtful: true, ..self.conditions };
    }

    /// Handles an answer that has come after this many lost probes.
    pub fn handle_losses(&mut self, lost: u32) {
        self.clean = if lost == 0 { self.clean + 1.0 } else { 0.0 };
        if self.clean >= LOSS_ESTIMATE_WINDOW_PROBES {
            self.unanswered = 0.0;
        }
        for value in (0..lost).map(|_| 1.0).chain([0.0]) {
            self.unanswered += (value - self.unanswered) / LOSS_ESTIMATE_WINDOW_PROBES;
        }
        self.conditions.loss = 1.0 - (1.0 - self.unanswered).sqrt();
    }

    /// Returns whether a round trip is far above the recent ones.
    pub(super) fn is_unusual(&self, took: Duration) -> bool {
        took >= UNUSUAL_ROUND_TRIP_FACTOR * self.mean.unwrap_or_default()
    }

    /// Forgets the losses of a former network.
    pub(super) fn forget_losses(&mut self) {
        (self.unanswered, self.conditions.loss) = (0.0, 0.0);
    }

    /// Returns whether a recent answer was as quick as on a LAN, or there was none at all.
    pub(super) fn may_be_on_lan(&self) -> bool {
        self.all.least().is_none() || self.all.is_of_lan()
    }

    /// Returns the longest recent round trip to any member, if there was an answer.
    pub fn longest(&self) -> Option<Duration> {
        self.all.least().map(|_| self.all.longest)
    }
}
