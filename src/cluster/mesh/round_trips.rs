//! Estimates the round trip to one node or site. The waits for that end follow from it, from connecting to silence.

use std::time::{Duration, Instant};

use rumormq_gossip::probe::Conditions;

use super::loss::FAST;

/// The round trip that is assumed for a path of which nothing is known (RFC 9002, 6.2.2).
pub const UNMEASURED: Duration = Duration::from_millis(333);
/// Probes measure shorter round trips as zero, which also stands for no measurement.
pub const RESOLUTION: Duration = Duration::from_millis(1);
/// The least time between two answers that count. Packets are counted twice as often.
pub(super) const COUNT_EVERY: Duration = Duration::from_millis(350);
/// The round trip is the shortest of the last one or two periods of this many answers.
const ANSWERS_A_PERIOD: u32 = 20;
/// Fewer answers may all have waited for a busy processor or a lost packet.
const ANSWERS_MIN: u32 = 4;
/// Shorter round trips are published as zero.
const DISTANT_FROM_MS: u16 = 8;

/// The answers to pings on one path.
#[derive(Debug, Default)]
pub struct RoundTrips {
    answers: u32,
    /// When the last of them was counted.
    counted: Option<Instant>,
    /// The shortest of this period, and of the one before.
    shortest: [Option<Duration>; 2],
    smoothed: Duration,
    longest: Duration,
    published_ms: u16,
}

impl RoundTrips {
    pub fn handle_answer(&mut self, took: Duration, network: Conditions, now: Instant) {
        // Even the shortest of several answers may have waited in a queue, above all if they come in a burst.
        let counts = !network.is_thin && self.counted.is_none_or(|at| now >= at + COUNT_EVERY);
        self.counted = counts.then_some(now).or(self.counted);
        self.answers = self.answers.wrapping_add(u32::from(counts));
        let [present, _] = self.shortest;
        match counts && self.answers.is_multiple_of(ANSWERS_A_PERIOD) {
            true => self.shortest = [Some(took), present],
            false => self.shortest[0] = Some(present.map_or(took, |present| present.min(took))),
        }
        self.smoothed = if self.smoothed.is_zero() { took } else { (self.smoothed + took) / 2 };
        self.longest = took.max(self.longest * 7 / 8);
    }

    /// Returns the round trip to publish, which changes only by large steps.
    pub(super) fn published_ms(&mut self, network: Conditions) -> u16 {
        // The first answers wait behind all that two nodes have to tell each other.
        let shortest =
            if self.is_measured() { self.shortest() } else { network.shortest().min(self.shortest()) };
        let measured = u16::try_from(shortest.as_millis()).unwrap_or(u16::MAX);
        let is_near = measured.abs_diff(self.published_ms) < (self.published_ms / 2).max(DISTANT_FROM_MS);
        if !is_near {
            self.published_ms = if measured < DISTANT_FROM_MS { 0 } else { measured };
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

    pub fn is_measured(&self) -> bool {
        self.answers >= ANSWERS_MIN
    }

    /// Returns the state of this path. That is the state of the network around the node, unless the path is clearly longer.
    /// `guess` stands for the round trip until the first answer.
    pub fn conditions(&self, network: Conditions, guess: Duration) -> Conditions {
        let own = if self.smoothed.is_zero() { guess } else { self.shortest() };
        let margin = if self.is_measured() { FAST } else { UNMEASURED };
        if own <= 2 * network.delay + margin || network.is_thin && !self.is_measured() {
            return network;
        }
        Conditions { delay: own + network.queueing, measured: own + network.queueing, ..network }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_has_its_own_delay_only_if_it_is_clearly_longer_than_the_others() {
        let (ms, began) = (Duration::from_millis, Instant::now());
        let lan = Conditions { delay: ms(1), ..Conditions::default() };
        for (took, answers, delay) in [(1600, 0, 1600), (1600, 1, 1600), (80, 1, 1), (80, 4, 80), (5, 9, 1)] {
            let mut path = RoundTrips::default();
            (0..answers).for_each(|at| path.handle_answer(ms(took), lan, began + ms(1000 * at)));
            assert_eq!(path.conditions(lan, ms(took)).delay, ms(delay), "{answers} answers after {took} ms");
        }
    }
}
