//! Finds the downtime that a node could not count at its start, for want of a trusted time. This module is pure.
//!
//! For example, a cluster is off for a night. The first node to boot cannot tell that from a wrong clock, so nothing ages. When
//! the second one agrees with it, the commands that it has restored are 12 hours old after all.

use std::time::{Duration, Instant};

use rumormq_storage::backlog::{CLOCK_STEP_MIN_MS, LateDowntime};

/// For this long after the start of a whole cluster, a step forward of its time makes up for the downtime.
const FIRST_CLOCK_STEP_WITHIN: Duration = Duration::from_secs(3600);
/// Nodes that boot together correct each other by up to this much, before their clocks are set.
const SMALL_CORRECTION_MS_MAX: u64 = 600_000;

/// The downtime that a node has not counted yet.
#[derive(Debug)]
pub struct UncountedDowntime {
    /// The stored times up to which data is from before the start, in milliseconds since 1970.
    before_ms: u64,
    restored: Instant,
    /// The microseconds by which the cluster's time had moved when all downtime was counted.
    counted_us: i64,
    was_trusted: bool,
    /// Whether the boot is corrected, so that further steps are no downtime.
    is_corrected: bool,
}

impl UncountedDowntime {
    /// Begins after a node has restored its state at `now_ms` less `skipped`. The cluster's time had moved by `moved_us`.
    pub fn new(now_ms: u64, skipped: Duration, moved_us: i64, restored: Instant) -> UncountedDowntime {
        let skipped_ms = skipped.as_millis() as u64;
        let before_ms = now_ms.saturating_sub(skipped_ms) + skipped_ms.min(CLOCK_STEP_MIN_MS);
        UncountedDowntime {
            before_ms,
            restored,
            counted_us: moved_us - skipped.as_micros() as i64,
            was_trusted: false,
            is_corrected: false,
        }
    }

    /// Returns whether a step forward corrects this node's boot. `has_witness` says that a member has run throughout the downtime.
    pub fn is_open(&self, has_witness: bool, now: Instant) -> bool {
        !self.was_trusted
            || !self.is_corrected && !has_witness && now < self.restored + FIRST_CLOCK_STEP_WITHIN
    }

    /// Handles a trusted time, which has moved by `moved_us` since the process began. Returns the downtime that it shows.
    pub fn handle_trusted_time(&mut self, moved_us: i64) -> Option<LateDowntime> {
        self.was_trusted = true;
        let ms =
            u64::try_from((moved_us - self.counted_us) / 1000).ok().filter(|ms| *ms >= CLOCK_STEP_MIN_MS)?;
        (self.counted_us, self.is_corrected) = (moved_us, ms > SMALL_CORRECTION_MS_MAX);
        // The distance from a clock that was never set is no downtime.
        (self.before_ms >= super::EARLIEST_REAL_TIME_MS).then_some(())?;
        Some(LateDowntime {
            before_ms: self.before_ms,
            restored: self.restored,
            length: Duration::from_millis(ms),
        })
    }
}
