//! Estimates the round trip to one node or site. The timeouts for connecting and for detecting a silent link derive
//! from it.

use std::time::{Duration, Instant};

use rumormq_gossip::probe::NetworkConditions;

use super::loss::FAST;

/// The round trip that is assumed for a path of which nothing is known (RFC 9002, 6.2.2).
pub const UNMEASURED_PATH_ROUND_TRIP: Duration = Duration::from_millis(333);
/// Probes measure shorter round trips as zero, which also stands for no measurement.
pub const PROBE_ROUND_TRIP_RESOLUTION: Duration = Duration::from_millis(1);
/// The least time between two ping answers that count as separate samples. The packet counters of a link are read twice
/// as often.
pub(super) const SAMPLE_ROUND_TRIP_EVERY: Duration = Duration::from_millis(350);
/// The round trip is the shortest of the last one or two periods of this many answers.
const ROUND_TRIP_SAMPLES_PER_PERIOD: u32 = 20;
/// The ping answers needed before the round trip counts as measured. Fewer may all have been delayed by a busy
/// processor or a lost packet.
const ROUND_TRIP_SAMPLES_MIN: u32 = 4;
/// Shorter round trips are published as zero.
const PUBLISHED_ROUND_TRIP_MIN_MS: u16 = 8;

/// Estimates the round trip of one path from the answers to pings.
#[derive(Debug, Default)]
pub struct RoundTripEstimator {
    answers: u32,
    /// When a ping answer last counted as a sample.
    counted: Option<Instant>,
    /// The shortest round trip in the current period of `ROUND_TRIP_SAMPLES_PER_PERIOD` answers, and in the period before.
    shortest: [Option<Duration>; 2],
    /// The round trip in the handshake of a new link, until that link's first answer.
    of_handshake: Option<Duration>,
    smoothed: Duration,
    longest: Duration,
    published_ms: u16,
}

impl RoundTripEstimator {
    /// Handles a time from a link's handshake that is at least one round trip. The first pings wait behind the initial exchange
    /// of state. Taken for the round trip, their delay would allow a longer queue, and so confirm itself.
    pub fn handle_handshake(&mut self, took: Duration) {
        self.of_handshake = Some(took);
    }

    pub fn handle_answer(&mut self, took: Duration, network: NetworkConditions, now: Instant) {
        // Answers in a burst or under congestion are not counted as samples, because all of them may have waited in a
        // queue.
        let counts = !network.is_thin && self.counted.is_none_or(|at| now >= at + SAMPLE_ROUND_TRIP_EVERY);
        self.counted = counts.then_some(now).or(self.counted);
        self.answers = self.answers.wrapping_add(u32::from(counts));
        let ([present, _], least) = (self.shortest, took.min(self.of_handshake.take().unwrap_or(took)));
        match counts && self.answers.is_multiple_of(ROUND_TRIP_SAMPLES_PER_PERIOD) {
            true => self.shortest = [Some(least), present],
            false => self.shortest[0] = Some(present.map_or(least, |present| present.min(least))),
        }
        self.smoothed = if self.smoothed.is_zero() { took } else { (self.smoothed + took) / 2 };
        self.longest = took.max(self.longest * 7 / 8);
    }

    /// Forgets the answers on a former network.
    pub(super) fn forget_answers(&mut self) {
        *self = RoundTripEstimator { published_ms: self.published_ms, ..RoundTripEstimator::default() };
    }

    /// Returns the round trip to publish, which changes only by large steps.
    pub(super) fn published_ms(&mut self, network: NetworkConditions) -> u16 {
        // The first pings wait behind the initial exchange of state, so the network's round trip caps the early
        // estimate.
        let shortest =
            if self.is_measured() { self.shortest() } else { network.shortest().min(self.shortest()) };
        let measured = u16::try_from(shortest.as_millis()).unwrap_or(u16::MAX);
        let is_near =
            measured.abs_diff(self.published_ms) < (self.published_ms / 2).max(PUBLISHED_ROUND_TRIP_MIN_MS);
        if !is_near {
            self.published_ms = if measured < PUBLISHED_ROUND_TRIP_MIN_MS { 0 } else { measured };
        }
        self.published_ms
    }

    /// Returns the shortest recent round trip, or zero.
    pub fn shortest(&self) -> Duration {
        self.shortest.into_iter().flatten().min().unwrap_or_default()
    }

    /// Returns the mean of the last round trips, with their times in queues.
    pub fn smoothed(&self) -> Duration {
        self.smoothed
    }

    /// Returns the longest round trip, which fades with each answer.
    pub fn longest(&self) -> Duration {
        self.longest
    }

    /// Returns whether more answers could show that this path is longer than the others of its network.
    pub fn needs_samples(&self, network: NetworkConditions) -> bool {
        let is_as_short = network.shortest() > FAST
            && !self.smoothed.is_zero()
            && self.shortest() <= 2 * network.shortest();
        !self.is_measured() && !network.is_thin && !is_as_short
    }

    fn is_measured(&self) -> bool {
        self.answers >= ROUND_TRIP_SAMPLES_MIN
    }

    /// Returns the conditions on this path: those of `network`, but with the path's own round trip if that is clearly
    /// longer. `guess` stands for the round trip until the first answer.
    pub fn conditions(&self, network: NetworkConditions, guess: Duration) -> NetworkConditions {
        let guess = guess.min(self.of_handshake.unwrap_or(guess));
        let own = if self.smoothed.is_zero() { guess } else { self.shortest() };
        let margin = if self.is_measured() { FAST } else { UNMEASURED_PATH_ROUND_TRIP };
        if own <= 2 * network.delay + margin || network.is_thin && !self.is_measured() {
            return network;
        }
        NetworkConditions { delay: own + network.queueing, measured: own + network.queueing, ..network }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_has_its_own_delay_only_if_it_is_clearly_longer_than_the_others() {
        let (ms, began) = (Duration::from_millis, Instant::now());
        let lan = NetworkConditions { delay: ms(1), ..NetworkConditions::default() };
        for (took, answers, delay) in [(1600, 0, 1600), (1600, 1, 1600), (80, 1, 1), (80, 4, 80), (5, 9, 1)] {
            let mut path = RoundTripEstimator::default();
            (0..answers).for_each(|at| path.handle_answer(ms(took), lan, began + ms(1000 * at)));
            assert_eq!(path.conditions(lan, ms(took)).delay, ms(delay), "{answers} answers after {took} ms");
        }
    }

    #[test]
    fn pings_behind_a_backlog_do_not_lengthen_the_round_trip_of_the_handshake() {
        let (ms, began) = (Duration::from_millis, Instant::now());
        let network = NetworkConditions { delay: ms(200), ..NetworkConditions::default() };
        let mut path = RoundTripEstimator::default();
        path.handle_handshake(ms(300));
        for at in 0..8 {
            assert_eq!(path.conditions(network, ms(1500)), network);
            path.handle_answer(ms(7000), network, began + ms(1000 * at));
        }
    }
}
