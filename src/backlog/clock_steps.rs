//! Tracks jumps (*steps*) of the cluster's wall clock. Stored messages and history records keep their timestamps when
//! the clock is set. A device without a clock battery sets it some time after each boot, which must not age waiting
//! messages.

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use super::MessageRun;
use crate::machine::clock::InstantWallConverter;

/// A jump of the wall clock by less than this is ignored.
const CLOCK_STEP_MIN_MS: u64 = 30_000;
/// The most clock jumps that are remembered.
const REMEMBERED_CLOCK_STEPS_MAX: usize = 16;

/// The forward jumps of the wall clock, oldest first: the time after each jump, and its size, in milliseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockSteps(Vec<(u64, u64)>);

/// Detects jumps of a node's wall clock. No other lock is taken while its lock is held.
#[derive(Debug, Default)]
pub struct ClockStepDetector(Mutex<ClockStepDetectorState>);

#[derive(Debug, Default)]
struct ClockStepDetectorState {
    steps: ClockSteps,
    last: Option<InstantWallConverter>,
    is_unsaved: bool,
}

impl ClockSteps {
    /// Returns the milliseconds that the clock has jumped forward since the oldest message of `run` was queued.
    pub fn skipped_ms_since_queued(&self, run: &MessageRun) -> u64 {
        self.skipped_since(run.times().oldest_ms)
    }

    /// Returns the milliseconds that the clock has jumped forward since `wall_ms`. A time inside a skipped interval
    /// comes from another node's clock, so that jump does not count.
    fn skipped_since(&self, wall_ms: u64) -> u64 {
        self.0
            .iter()
            .filter(|(after, by)| wall_ms <= after.saturating_sub(*by) + CLOCK_STEP_MIN_MS)
            .fold(0, |sum, (_, by)| sum.saturating_add(*by))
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
        self.0.iter().rev().fold(0, add)
    }

    /// Notes that the clock shows `shown` in place of `expected`. A step back undoes the last steps forward.
    fn handle_step(&mut self, expected: u64, shown: u64) {
        let mut back = expected.saturating_sub(shown);
        while back >= CLOCK_STEP_MIN_MS
            && let Some((after, by)) = self.0.pop()
        {
            self.0.extend((by >= back + CLOCK_STEP_MIN_MS).then(|| (after - back, by - back)));
            back = back.saturating_sub(by);
        }
        self.0.extend((shown > expected).then(|| (shown, shown - expected)));
        self.0.drain(..self.0.len().saturating_sub(REMEMBERED_CLOCK_STEPS_MAX));
    }
}

impl ClockStepDetector {
    /// Checks for a new jump of the wall clock, and returns all jumps so far. Read the time to be corrected before this
    /// call.
    pub fn steps(&self) -> ClockSteps {
        let ClockStepDetectorState { steps, last, is_unsaved } = &mut *self.0.lock();
        let clocks = InstantWallConverter::read();
        let expected = last.replace(clocks).map_or(clocks.wall_ms, |last| last.to_future_wall_ms(clocks.now));
        if expected.abs_diff(clocks.wall_ms) >= CLOCK_STEP_MIN_MS {
            steps.handle_step(expected, clocks.wall_ms);
            *is_unsaved = true;
        }
        steps.clone()
    }

    /// Sets the baseline for detecting clock jumps to the clock readings with which the node restored its state.
    pub fn set_baseline(&self, clocks: InstantWallConverter) {
        self.0.lock().last = Some(clocks);
    }

    /// Restores the clock jumps that earlier incarnations have saved.
    pub fn restore(&self, steps: ClockSteps) {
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
}
