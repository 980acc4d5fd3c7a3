//! Decides whether this machine's clock has a vote on the cluster's time. This module is pure.
//!
//! For example, two machines without a battery boot at the time of their last shutdown. Their clocks agree, and must not outvote
//! the third, which has run through the night.

use std::time::{Duration, Instant};

use super::WALL_CLOCK_TOLERANCE_US;
use super::vote::CLOCK_AGREEMENT_TOLERANCE_US;

/// How long a clock that boots ahead of a running cluster has no vote.
const AHEAD_CLOCK_PROBATION: Duration = Duration::from_secs(3600);

/// The standing of a machine's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ClockTrust {
    /// The clock has a vote.
    #[default]
    Sound,
    /// The clock is before the node's last run. A new member's clock does not outweigh that, because that member has no past.
    BeforeLastRun,
    /// The clock was behind the cluster that the node has joined. That is how machines without a battery boot, so waiting gives it no vote.
    Behind,
    /// The clock was ahead of the cluster that the node has joined, and has no vote until this time.
    Ahead(Instant),
}

impl ClockTrust {
    /// Returns the standing of a clock that is so many microseconds ahead of the node's last run, at a start or after it was set.
    pub fn of_new_clock(after_last_run_us: i64) -> ClockTrust {
        if after_last_run_us < -(WALL_CLOCK_TOLERANCE_US as i64) {
            ClockTrust::BeforeLastRun
        } else {
            ClockTrust::Sound
        }
    }

    /// Handles that a starting node has taken the confirmed time of others, of which its clock is `offset_us` ahead.
    pub fn handle_joined(&mut self, offset_us: i64, now: Instant) {
        if offset_us.unsigned_abs() > CLOCK_AGREEMENT_TOLERANCE_US && *self != ClockTrust::BeforeLastRun {
            *self = if offset_us < 0 {
                ClockTrust::Behind
            } else {
                ClockTrust::Ahead(now + AHEAD_CLOCK_PROBATION)
            };
        }
    }

    /// Handles the clock of a member that has a vote, and is so many microseconds ahead of this one.
    pub fn handle_voter(&mut self, difference_us: i64, is_new_member: bool) {
        if difference_us.unsigned_abs() <= CLOCK_AGREEMENT_TOLERANCE_US
            && !(is_new_member && *self == ClockTrust::BeforeLastRun)
        {
            *self = ClockTrust::Sound;
        }
    }

    /// Returns whether the clock has a vote.
    pub fn has_vote(self, now: Instant) -> bool {
        match self {
            ClockTrust::Sound => true,
            ClockTrust::BeforeLastRun | ClockTrust::Behind => false,
            ClockTrust::Ahead(until) => now >= until,
        }
    }
}
