//! Decides when to dial a node again. The module does no I/O: the time and random numbers are arguments.

use std::time::{Duration, Instant};

use rumormq_machine::backoff::Backoff;

/// If a link has lasted this long, its end does not count as a failure.
const STABLE_LINK_AGE: Duration = Duration::from_secs(5);

/// The reason for dialling a node, the least urgent first. It limits the backoff after failures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DialUrgency {
    /// The node has a link, and another of its addresses may be on a better network.
    Improvable,
    /// Likewise, and the link's network is full.
    Full,
    /// The node is reached already: through others, over the less suitable transport, or over a link that is silent.
    Reached,
    /// Nothing suggests that the node is there. But a network may block datagrams and still allow links.
    Dead,
    /// An operator gave this address, and this node has no link at all.
    Seed,
    /// The node is a live member, and there is no link to it, or one that may have ended at its other end.
    Live,
}

impl DialUrgency {
    /// Returns the pauses between attempts. They are short for live members, so that links return soon after an
    /// outage.
    fn dial_backoff(self) -> Backoff {
        let (first, longest) = match self {
            DialUrgency::Improvable => (4000, 120_000),
            DialUrgency::Full => (4000, 20_000),
            DialUrgency::Reached => (100, 30_000),
            DialUrgency::Dead => (100, 5000),
            DialUrgency::Seed => (100, 2000),
            DialUrgency::Live => (100, 1000),
        };
        Backoff::from_millis(first, longest)
    }
}

/// The backoff state for dialling one seed or member.
#[derive(Debug)]
pub struct DialAttempts {
    not_before: Instant,
    ended: Option<Instant>,
    failures: u32,
    /// A random factor of the waiting time. It spreads the next attempts of nodes that failed together.
    jitter: f64,
    /// An extra wait between attempts on a slow network. It doubles with each failure.
    pub pause: Duration,
    urgency: DialUrgency,
    /// Whether datagrams arrived from the target when it was last checked.
    heard: bool,
    /// Number of running attempts, including one that has become a link.
    running: u32,
    /// Number of all attempts so far.
    count: usize,
    /// Whether the last attempt led to this node itself.
    itself: bool,
}

/// The facts about a seed or member that decide how soon it is dialled.
#[derive(Clone, Copy, Debug)]
pub struct DialTargetStatus {
    /// The reason for dialling the target.
    pub urgency: DialUrgency,
    /// Whether there is a sign that an attempt may succeed: datagrams arrive from the target, or it has new addresses.
    pub heard: bool,
    /// Whether this node has dialled the current link to the target. That link still counts as a running attempt.
    pub held: bool,
    /// Time to wait before the first attempt, so that the other node can dial first.
    pub courtesy: Duration,
}

impl DialAttempts {
    /// Creates the state of a target that was not dialled yet.
    pub fn new(status: DialTargetStatus, now: Instant) -> DialAttempts {
        DialAttempts {
            not_before: now + status.courtesy,
            ended: None,
            failures: 0,
            jitter: 1.0,
            pause: Duration::ZERO,
            urgency: status.urgency,
            heard: status.heard,
            running: 0,
            count: 0,
            itself: false,
        }
    }

    /// Handles the present facts about the target, and returns whether an attempt is due.
    pub fn is_due(&mut self, status: DialTargetStatus, now: Instant) -> bool {
        // When the target has become easier to reach, earlier failures do not count.
        if status.urgency > self.urgency || (status.heard && !self.heard) {
            self.failures = 0;
            self.ended = None;
            self.not_before = now + status.courtesy;
        }
        (self.urgency, self.heard) = (status.urgency, status.heard);
        self.running <= u32::from(status.held) && now >= self.due()
    }

    /// Records the start of an attempt that may take up to `limit`, and returns the number of earlier attempts.
    pub fn begin(&mut self, limit: Duration, now: Instant) -> usize {
        self.running += 1;
        self.count += 1;
        self.not_before = now + limit;
        self.count - 1
    }

    /// Handles the end of an attempt, which failed or became a link that has ended. It had begun `lasted` ago. `jitter`
    /// is a new random number from 0.75 to 1.25.
    pub fn end(&mut self, lasted: Duration, itself: bool, jitter: f64, now: Instant) {
        self.running = self.running.saturating_sub(1);
        self.itself = itself;
        self.failures = if lasted > STABLE_LINK_AGE { 0 } else { self.failures.saturating_add(1) };
        self.jitter = jitter;
        self.ended = Some(now);
        self.not_before = now;
    }

    /// Returns whether the last attempt led to this node itself.
    pub fn has_dialled_self(&self) -> bool {
        self.itself
    }

    /// Returns whether an attempt is running, or its link is up.
    pub fn is_running(&self) -> bool {
        self.running > 0
    }

    /// Returns whether an attempt is running that has not become a link.
    pub fn is_unanswered(&self, holds_link: bool) -> bool {
        self.running > u32::from(holds_link)
    }

    /// Returns the number of failures in a row.
    pub fn failures(&self) -> u32 {
        self.failures
    }

    /// Returns the earliest time for the next attempt.
    pub fn due(&self) -> Instant {
        self.ended.map_or(self.not_before, |at| self.not_before.max(at + self.pause_before_retry()))
    }

    fn pause_before_retry(&self) -> Duration {
        let for_network = Backoff { first: self.pause, longest: 32 * self.pause };
        (self.urgency.dial_backoff().pause(self.failures.max(1))
            + for_network.pause(self.failures.saturating_add(1)))
        .mul_f64(self.jitter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_secs(2);

    fn target(urgency: DialUrgency, heard: bool) -> DialTargetStatus {
        DialTargetStatus { urgency, heard, held: false, courtesy: Duration::ZERO }
    }

    impl DialAttempts {
        fn try_begin(&mut self, status: DialTargetStatus, now: Instant) -> Option<usize> {
            self.is_due(status, now).then(|| self.begin(LIMIT, now))
        }
    }

    /// Checks every 100 ms, with attempts that fail at once. Returns the times of the attempts in milliseconds.
    fn attempts(
        attempts: &mut DialAttempts,
        start: Instant,
        status: impl Fn(u64) -> DialTargetStatus,
        until_ms: u64,
    ) -> Vec<u64> {
        let mut begun = Vec::new();
        for ms in (0..=until_ms).step_by(100) {
            let now = start + Duration::from_millis(ms);
            if attempts.try_begin(status(ms), now).is_some() {
                begun.push(ms);
                attempts.end(Duration::ZERO, false, 1.0, now);
            }
        }
        begun
    }

    #[test]
    fn pauses_grow_to_one_second_for_live_and_five_for_dead_members() {
        let start = Instant::now();
        let live = |_| target(DialUrgency::Live, false);
        let begun = attempts(&mut DialAttempts::new(live(0), start), start, live, 5000);
        assert_eq!(begun, [0, 100, 300, 700, 1500, 2500, 3500, 4500]);
        let dead = |_| target(DialUrgency::Dead, false);
        let begun = attempts(&mut DialAttempts::new(dead(0), start), start, dead, 20_000);
        assert_eq!(begun, [0, 100, 300, 700, 1500, 3100, 6300, 11_300, 16_300]);
    }

    #[test]
    fn better_news_of_a_member_ends_the_pause() {
        let start = Instant::now();
        let back = |ms| target(if ms < 9000 { DialUrgency::Dead } else { DialUrgency::Live }, ms >= 8000);
        let begun = attempts(&mut DialAttempts::new(back(0), start), start, back, 9000);
        assert_eq!(begun, [0, 100, 300, 700, 1500, 3100, 6300, 8000, 8100, 8300, 8700, 9000]);
    }

    #[test]
    fn one_attempt_at_a_time_and_one_more_beside_a_link() {
        let start = Instant::now();
        let (free, held) = (
            target(DialUrgency::Live, true),
            DialTargetStatus { held: true, ..target(DialUrgency::Live, true) },
        );
        let mut attempts = DialAttempts::new(free, start);
        assert!(attempts.try_begin(free, start).is_some());
        assert_eq!(attempts.try_begin(free, start + LIMIT), None, "it is under way");
        assert!(attempts.try_begin(held, start + LIMIT).is_some(), "it is a link");
        assert_eq!(attempts.try_begin(held, start + 2 * LIMIT), None);
        attempts.end(STABLE_LINK_AGE * 2, false, 1.0, start + 2 * LIMIT);
        attempts.end(Duration::ZERO, false, 1.25, start + 2 * LIMIT);
        assert!(!attempts.is_running());
        assert_eq!(attempts.try_begin(free, start + 2 * LIMIT + Duration::from_millis(124)), None);
        assert!(attempts.try_begin(free, start + 2 * LIMIT + Duration::from_millis(125)).is_some());
    }

    #[test]
    fn the_other_end_may_dial_first() {
        let start = Instant::now();
        let courteous = |heard| DialTargetStatus {
            courtesy: Duration::from_millis(500),
            ..target(DialUrgency::Live, heard)
        };
        let mut attempts = DialAttempts::new(courteous(false), start);
        assert_eq!(attempts.try_begin(courteous(false), start + Duration::from_millis(400)), None);
        assert_eq!(
            attempts.try_begin(courteous(true), start + Duration::from_millis(500)),
            None,
            "it came back"
        );
        assert!(attempts.try_begin(courteous(true), start + Duration::from_millis(1000)).is_some());
    }
}
