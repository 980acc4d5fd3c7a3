//! Tracks jumps (*steps*) of the cluster's wall clock. Stored messages and history records keep their timestamps when
//! the clock is set. A device without a clock battery sets it some time after each boot, which must not age waiting
//! messages.

use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::Message;
use serde::{Deserialize, Serialize};

use super::MessageRun;

/// A jump of the wall clock by less than this is ignored.
pub const CLOCK_STEP_MIN_MS: u64 = 30_000;
/// The most clock jumps that are remembered.
const REMEMBERED_CLOCK_STEPS_MAX: usize = 16;

/// The forward jumps of the wall clock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockSteps {
    /// The time after each jump, and its size, in milliseconds. The oldest is the first.
    steps: Vec<(u64, u64)>,
    /// The parts of these jumps that were downtime: the time up to which data has aged by each, and its length.
    #[serde(deserialize_with = "super::losses::trailing_field_or_default")]
    downtimes: Vec<(u64, u64)>,
}

/// Downtime that has become known after the node had restored its state.
#[derive(Clone, Copy, Debug)]
pub struct LateDowntime {
    /// The stored times up to which data is from before the downtime, in milliseconds since 1970.
    pub before_ms: u64,
    /// When the node had restored its state.
    pub restored: Instant,
    /// The length of the downtime.
    pub length: Duration,
}

impl LateDowntime {
    /// Returns whether a message is from before the downtime, and has expired if that counts.
    pub fn has_ended(&self, message: &Message, now: Instant) -> bool {
        message.taken_at.is_some_and(|at| at <= self.restored) && message.is_expired(now + self.length)
    }
}

/// Detects jumps of a node's wall clock. No other lock is taken while its lock is held.
#[derive(Debug, Default)]
pub struct ClockStepDetector(Mutex<ClockStepDetectorState>);

#[derive(Debug, Default)]
struct ClockStepDetectorState {
    steps: ClockSteps,
    last: Option<InstantWallConverter>,
    is_unsaved: bool,
    /// The downtime by which the broker has still to age its data.
    late: Option<LateDowntime>,
}

impl ClockSteps {
    /// Returns the milliseconds that the clock has jumped forward since the oldest message of `run` was queued.
    pub fn skipped_ms_since_queued(&self, run: &MessageRun) -> u64 {
        self.skipped_since(run.times().oldest_ms)
    }

    /// Returns the milliseconds that the clock has jumped forward since `wall_ms`. A time inside a skipped interval
    /// comes from another node's clock, so that jump does not count.
    pub fn skipped_since(&self, wall_ms: u64) -> u64 {
        let add = |sum: u64, (_, by): &(u64, u64)| sum.saturating_add(*by);
        let steps =
            self.steps.iter().filter(|(after, by)| wall_ms <= after.saturating_sub(*by) + CLOCK_STEP_MIN_MS);
        let downtimes = self.downtimes.iter().filter(|(before, _)| wall_ms <= *before);
        steps.fold(0, add).saturating_sub(downtimes.fold(0, add))
    }

    /// Returns the milliseconds that the clock has skipped while the last `age_ms` have passed.
    pub fn skipped_within(&self, age_ms: u64, now_ms: u64) -> u64 {
        let add = |skipped: u64, (after, by): &(u64, u64)| {
            if now_ms.saturating_sub(*after) < age_ms.saturating_add(skipped) {
                skipped.saturating_add(*by)
            } else {
                skipped
            }
        };
        self.steps.iter().rev().fold(0, add)
    }

    /// Notes that the clock shows `shown` in place of `expected`. A step back undoes the last steps forward.
    fn handle_step(&mut self, expected: u64, shown: u64) {
        let mut back = expected.saturating_sub(shown);
        while back >= CLOCK_STEP_MIN_MS
            && let Some((after, by)) = self.steps.pop()
        {
            self.steps.extend((by >= back + CLOCK_STEP_MIN_MS).then(|| (after - back, by - back)));
            back = back.saturating_sub(by);
        }
        self.steps.extend((shown > expected).then(|| (shown, shown - expected)));
        self.steps.drain(..self.steps.len().saturating_sub(REMEMBERED_CLOCK_STEPS_MAX));
    }
}

impl ClockStepDetector {
    /// Checks for a new jump of the wall clock, and returns all jumps so far. Read the time to be corrected before this
    /// call.
    pub fn steps(&self) -> ClockSteps {
        let ClockStepDetectorState { steps, last, is_unsaved, .. } = &mut *self.0.lock();
        let clocks = InstantWallConverter::read();
        let expected = last.replace(clocks).map_or(clocks.wall_ms, |last| last.to_future_wall_ms(clocks.now));
        if expected.abs_diff(clocks.wall_ms) >= CLOCK_STEP_MIN_MS {
            steps.handle_step(expected, clocks.wall_ms);
            *is_unsaved = true;
        }
        steps.clone()
    }

    /// Like [`ClockSteps::skipped_since`], for the jumps that are known already.
    pub fn skipped_since(&self, wall_ms: u64) -> u64 {
        self.0.lock().steps.skipped_since(wall_ms)
    }

    /// Lets a part of the last jumps count as downtime.
    pub fn handle_late_downtime(&self, downtime: LateDowntime) {
        self.steps();
        let ClockStepDetectorState { steps, is_unsaved, late, .. } = &mut *self.0.lock();
        steps.downtimes.push((downtime.before_ms, downtime.length.as_millis() as u64));
        steps.downtimes.drain(..steps.downtimes.len().saturating_sub(REMEMBERED_CLOCK_STEPS_MAX));
        let length = downtime.length + late.map_or(Duration::ZERO, |it| it.length);
        (*is_unsaved, *late) = (true, Some(LateDowntime { length, ..downtime }));
    }

    /// Takes the downtime that has become known since the last call.
    pub fn take_late_downtime(&self) -> Option<LateDowntime> {
        self.0.lock().late.take()
    }

    /// Sets the baseline for detecting clock jumps to the clock readings with which the node restored its state.
    pub fn set_baseline(&self, clocks: InstantWallConverter) {
        self.0.lock().last = Some(clocks);
    }

    /// Restores the clock jumps that earlier incarnations have saved.
    pub fn restore(&self, mut steps: ClockSteps) {
        // The time was set back while the node was down, which undoes these steps.
        let latest_ms = rumormq_machine::clock::cluster_ms() + 20 * CLOCK_STEP_MIN_MS;
        steps.steps.retain(|(after, _)| *after <= latest_ms);
        self.0.lock().steps = steps;
    }

    /// Returns the clock jumps for saving, if they have changed since the last call.
    pub fn take_unsaved(&self) -> Option<ClockSteps> {
        let steps = self.steps();
        std::mem::take(&mut self.0.lock().is_unsaved).then_some(steps)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_counts_for_earlier_times_until_it_is_undone() {
        const DAY: u64 = 86_400_000;
        let mut steps = ClockSteps::default();
        steps.handle_step(DAY, 31 * DAY);
        assert_eq!([DAY, 31 * DAY].map(|since| steps.skipped_since(since) / DAY), [30, 0]);
        steps.handle_step(32 * DAY, 22 * DAY);
        assert_eq!([DAY, 22 * DAY].map(|since| steps.skipped_since(since) / DAY), [20, 0]);
        steps.handle_step(23 * DAY, 3 * DAY);
        assert_eq!(steps, ClockSteps::default());
    }

    #[test]
    fn the_steps_that_earlier_releases_have_stored_are_read() {
        let stored = postcard::to_vec(&vec![(90_000u64, 60_000u64)]).unwrap();
        assert_eq!(postcard::from_bytes::<ClockSteps>(&stored).unwrap().skipped_since(0), 60_000);
    }
}
