//! Decides when a difference between two nodes' hashes is repaired (Trickle, RFC 6206).
//!
//! Most differences are changes on their way, and go by themselves. Some cannot be repaired, because one node has forgotten a
//! member before the other.

use std::time::{Duration, Instant};

/// The longest time between two repairs while the hashes differ.
const HASH_REPAIR_BACKOFF_MAX: Duration = Duration::from_secs(120);

/// The comparison of one hash with one member.
#[derive(Debug, Default)]
pub struct HashMismatchRepairTimer(Option<StateHashMismatch>);

#[derive(Debug)]
struct StateHashMismatch {
    /// The present difference, and since when it has been the same.
    present: (u32, Instant),
    /// The difference at the last repair, and its time.
    repaired: (u32, Instant),
    repairs: u32,
}

impl HashMismatchRepairTimer {
    /// Handles the XOR of the two hashes, and returns whether to repair now. A change arrives within `grace`.
    pub fn handle_difference(&mut self, difference: u32, grace: Duration, now: Instant) -> bool {
        if difference == 0 {
            self.0 = None;
            return false;
        }
        let mismatch = self.0.get_or_insert(StateHashMismatch {
            present: (difference, now),
            repaired: (0, now),
            repairs: 0,
        });
        if mismatch.present.0 != difference {
            mismatch.present = (difference, now);
        }
        let is_new = difference != mismatch.repaired.0 && now >= mismatch.present.1 + grace;
        let is_due = is_new
            || now >= mismatch.repaired.1 + (grace * (4 << mismatch.repairs)).min(HASH_REPAIR_BACKOFF_MAX);
        if is_due {
            mismatch.repaired = (difference, now);
            mismatch.repairs = if is_new { 0 } else { (mismatch.repairs + 1).min(16) };
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the seconds at which there is a repair.
    fn repairs(difference: impl Fn(u32) -> u32) -> Vec<u32> {
        let (mut trickle, start, second) =
            (HashMismatchRepairTimer::default(), Instant::now(), Duration::from_secs(1));
        (0..100)
            .filter(|at| trickle.handle_difference(difference(*at), second, start + second * *at))
            .collect()
    }

    #[test]
    fn a_passing_difference_is_not_repaired() {
        assert_eq!(repairs(|at| at % 3), [0; 0]);
    }

    #[test]
    fn a_lasting_difference_is_repaired_ever_more_rarely() {
        assert_eq!(repairs(|_| 7), [1, 5, 13, 29, 61]);
        assert_eq!(repairs(|at| at + 1), [4, 12, 28, 60]);
    }

    #[test]
    fn a_new_difference_does_not_wait_behind_an_old_one() {
        assert_eq!(repairs(|at| if at < 96 { 7 } else { 9 }), [1, 5, 13, 29, 61, 97]);
    }
}
