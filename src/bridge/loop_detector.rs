//! Detects by their timing the messages that loop between brokers. MQTT 3.1.1 has no user property to mark where a
//! message has been, so a message that comes back looks like a new one.
//!
//! A looping copy comes back only after it was passed on. So if the same topic and payload pass again and again, all
//! messages in that direction are held for a moment and then passed on. Repeated messages of a device keep arriving
//! meanwhile. Looping copies do not, and come back right afterwards. When this has happened several times in a row, the
//! looping copies are removed, and only that number. No other message is lost, and the order does not change. The
//! detector is pure: `now` is an argument.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// A loop is suspected after the same topic and payload have passed this many times.
const REPEATS_TO_SUSPECT_LOOP: u32 = 256;
/// Most topics and payloads that are counted. If there are more, all counters start again.
const LOOP_REPEAT_COUNTERS_MAX: usize = 4096;
/// A loop is proved when a message has stopped arriving while held back, and returned on release, this many times.
const TRIALS_TO_PROVE_LOOP: u32 = 4;
/// How long messages are held back to test for a loop, as a multiple of the mean time between two duplicates.
const LOOP_TEST_HOLD_PERIODS: u32 = 16;
/// Most duplicates that may arrive while messages are held back. More must come from a publisher, not from a loop.
const LOOP_TEST_DUPLICATES_MAX: u32 = 4;
/// A loop test holds messages for at least the pause between tests divided by this number. The pause grows, so each
/// inconclusive test gives the next one more time, for example for a loop through a busy broker.
const LOOP_TEST_PAUSE_TO_HOLD_RATIO: u32 = 50;
/// The cap on the minimum hold time of a loop test, which grows with each inconclusive test.
const LOOP_TEST_HOLD_FLOOR_MAX: Duration = Duration::from_millis(500);
/// Longest time for which messages are held. Slower loops are not detected; they cause at most four messages a second.
const LOOP_TEST_HOLD_MAX: Duration = Duration::from_secs(4);
/// The pause after the first loop test that proves no loop. It doubles after each further such test.
const LOOP_TEST_PAUSE_MIN: Duration = Duration::from_secs(1);
/// The longest pause between two loop tests.
const LOOP_TEST_PAUSE_MAX: Duration = Duration::from_secs(3600);

/// Detects looping messages in one direction of a bridge, by holding messages back and watching whether duplicates
/// stop.
#[derive(Debug)]
pub struct LoopDetector {
    /// The counters, by a hash of topic and payload.
    counted: HashMap<u64, RepeatCount>,
    trial: Option<LoopTest>,
    /// No loop test begins before this time.
    next_trial: Option<Instant>,
    rest: Duration,
}

#[derive(Debug)]
struct RepeatCount {
    first: Instant,
    times: u32,
}

#[derive(Debug)]
struct LoopTest {
    message: u64,
    hold: Duration,
    /// The end of the phase.
    until: Instant,
    phase: LoopTestPhase,
    /// How often the suspected message has come back right after the held messages were released.
    returns: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LoopTestPhase {
    /// Messages are held back. The number counts the arrivals of the suspected message in this phase.
    Holding(u32),
    /// The held messages were released, with this many duplicates of the suspected one. In a loop, it comes back now.
    Waiting(u32),
    /// The loop is proved. This many duplicates of the message must still be dropped.
    Removing(u32),
}

impl Default for LoopDetector {
    fn default() -> LoopDetector {
        LoopDetector { counted: HashMap::new(), trial: None, next_trial: None, rest: LOOP_TEST_PAUSE_MIN }
    }
}

impl LoopDetector {
    /// Handles the hash of a message that is about to be passed on. Returns false if it loops and must be removed.
    pub fn handle(&mut self, message: u64, now: Instant) -> bool {
        self.handle_time(now);
        match &mut self.trial {
            Some(trial) if trial.message == message => self.handle_suspect(now),
            Some(_) => true,
            None => {
                self.count(message, now);
                true
            }
        }
    }

    /// Returns the time until which messages are held, if they are.
    pub fn held_until(&mut self, now: Instant) -> Option<Instant> {
        self.handle_time(now);
        let trial = self.trial.as_ref()?;
        matches!(trial.phase, LoopTestPhase::Holding(_)).then_some(trial.until)
    }

    /// Abandons the current loop test, so that messages are no longer held back, and pauses before the next test.
    pub fn release(&mut self, now: Instant) {
        if self.trial.take().is_some() {
            self.pause_tests_from(now);
        }
    }

    fn count(&mut self, message: u64, now: Instant) {
        if self.counted.len() >= LOOP_REPEAT_COUNTERS_MAX && !self.counted.contains_key(&message) {
            self.counted.clear();
        }
        let counted = self.counted.entry(message).or_insert(RepeatCount { first: now, times: 0 });
        counted.times += 1;
        if counted.times < REPEATS_TO_SUSPECT_LOOP {
            return;
        }
        let hold_min = (self.rest / LOOP_TEST_PAUSE_TO_HOLD_RATIO).min(LOOP_TEST_HOLD_FLOOR_MAX);
        let hold = (now.saturating_duration_since(counted.first) / REPEATS_TO_SUSPECT_LOOP
            * LOOP_TEST_HOLD_PERIODS)
            .max(hold_min);
        self.counted.remove(&message);
        if hold <= LOOP_TEST_HOLD_MAX && self.next_trial.is_none_or(|at| at <= now) {
            let phase = LoopTestPhase::Holding(1);
            self.trial = Some(LoopTest { message, hold, until: now + hold, phase, returns: 0 });
        }
    }

    fn handle_suspect(&mut self, now: Instant) -> bool {
        let Some(trial) = &mut self.trial else { return true };
        match trial.phase {
            LoopTestPhase::Holding(copies) if copies > LOOP_TEST_DUPLICATES_MAX => {
                self.release(now);
                true
            }
            LoopTestPhase::Holding(copies) => {
                trial.phase = LoopTestPhase::Holding(copies + 1);
                true
            }
            LoopTestPhase::Waiting(copies) => {
                debug_assert!(trial.returns < TRIALS_TO_PROVE_LOOP, "a proved loop is not tested again");
                trial.returns += 1;
                trial.until = now + trial.hold;
                let is_proved = trial.returns == TRIALS_TO_PROVE_LOOP;
                trial.phase =
                    if is_proved { LoopTestPhase::Removing(copies - 1) } else { LoopTestPhase::Holding(1) };
                !is_proved
            }
            LoopTestPhase::Removing(0) => {
                self.trial = None;
                true
            }
            LoopTestPhase::Removing(copies) => {
                trial.phase = LoopTestPhase::Removing(copies - 1);
                false
            }
        }
    }

    fn handle_time(&mut self, now: Instant) {
        let Some(trial) = self.trial.as_mut().filter(|trial| trial.until <= now) else { return };
        match trial.phase {
            LoopTestPhase::Holding(copies) => {
                (trial.phase, trial.until) = (LoopTestPhase::Waiting(copies), now + trial.hold);
            }
            LoopTestPhase::Waiting(_) => self.release(now),
            LoopTestPhase::Removing(_) => self.trial = None,
        }
    }

    fn pause_tests_from(&mut self, now: Instant) {
        self.next_trial = Some(now + self.rest);
        self.rest = LOOP_TEST_PAUSE_MAX.min(self.rest * 2);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    const MS: Duration = Duration::from_millis(1);

    /// Runs messages that arrive at these times. If there is a loop, messages that are passed on come back after
    /// `round`.
    fn run(arrivals: impl Iterator<Item = (Duration, u64)>, round: Option<Duration>) -> (u32, u32) {
        run_unsteady(arrivals, round, Duration::ZERO)
    }

    /// Like `run`, but messages that were held come back later by `delay`.
    fn run_unsteady(
        arrivals: impl Iterator<Item = (Duration, u64)>,
        round: Option<Duration>,
        delay: Duration,
    ) -> (u32, u32) {
        let (mut detector, start) = (LoopDetector::default(), Instant::now());
        // The messages, and the times at which the driver calls the detector.
        let mut due: BTreeMap<(Instant, u32), Option<u64>> = BTreeMap::new();
        let mut number = 0;
        for (at, message) in arrivals {
            due.insert((start + at, number), Some(message));
            number += 1;
        }
        let (mut held, mut passed, mut removed) = (Vec::new(), 0, 0);
        while let Some(((now, _), message)) = due.pop_first() {
            assert!(passed < 100_000, "it does not end");
            match message {
                Some(message) if detector.handle(message, now) => held.push(message),
                Some(_) => removed += 1,
                None => {}
            }
            let mut let_go = Vec::new();
            match detector.held_until(now) {
                Some(until) => {
                    due.insert((until, u32::MAX), None);
                }
                None => let_go.append(&mut held),
            }
            let late = if message.is_none() { delay } else { Duration::ZERO };
            for message in let_go {
                passed += 1;
                if let Some(round) = round {
                    due.insert((now + round + late, number), Some(message));
                    number += 1;
                }
            }
        }
        assert!(held.is_empty(), "all were let go");
        (passed, removed)
    }

    #[test]
    fn looping_messages_are_removed_and_no_others() {
        for round in [MS / 2, 20 * MS, 200 * MS] {
            for copies in [1, 3] {
                let arrivals = (0..copies).map(|n| (n * MS / 10, 7));
                let (passed, removed) = run(arrivals, Some(round));
                assert_eq!(removed, copies, "{round:?}");
                assert!(passed < REPEATS_TO_SUSPECT_LOOP + 10 * copies, "{passed}");
            }
        }
    }

    #[test]
    fn loops_that_become_slower_end() {
        let (passed, removed) = run_unsteady([(MS, 7)].into_iter(), Some(MS), 100 * MS);
        assert_eq!(removed, 1);
        assert!(passed < 10_000, "{passed}");
    }

    #[test]
    fn messages_that_a_device_repeats_pass() {
        for period in [MS / 100, MS, 100 * MS, 1000 * MS] {
            let arrivals = (0..5000).map(|n| (n * period, 7));
            assert_eq!(run(arrivals, None), (5000, 0), "{period:?}");
        }
        // The messages come in bursts that end at any moment.
        let arrivals = (0..5000).map(|n| (n * MS + n / 257 * 5000 * MS, 7));
        assert_eq!(run(arrivals, None), (5000, 0));
    }
}
