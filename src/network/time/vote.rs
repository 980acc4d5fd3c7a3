//! Decides the cluster's time from the clocks of the members. This module is pure.
//!
//! All times are microseconds by which a clock is ahead of this node's cluster time.

/// Times that differ by no more than this count as the same.
pub const SAME_TIME_TOLERANCE_US: u64 = 1_000_000;
/// Wall clocks that differ by no more than this agree.
pub const CLOCK_AGREEMENT_TOLERANCE_US: u64 = 60_000_000;
/// In a cluster with more members, a majority of this many clocks is enough to confirm the time.
pub const CLOCK_VOTERS_MAX: usize = 7;

/// One member's clocks in the vote on the cluster's time.
#[derive(Clone, Copy, Debug)]
pub struct ClockBallot {
    /// The microseconds by which the member's cluster time is ahead of this node's.
    pub time: i64,
    /// The microseconds by which the member's wall clock is ahead of this node's cluster time. `None` if it has no
    /// vote.
    pub wall: Option<i64>,
    /// Whether a majority has confirmed the member's cluster time.
    pub is_confirmed: bool,
}

/// Returns the cluster's time as an offset from this node's, and whether a majority confirms it. The first ballot is
/// this node's. Only a majority of all `members` can set the time before `floor`, when this node last ran.
pub fn vote(ballots: &[ClockBallot], members: usize, floor: i64) -> (i64, bool) {
    let mut walls: Vec<i64> = ballots.iter().filter_map(|it| it.wall).collect();
    walls.sort_unstable();
    let is_confirmed = ballots.iter().any(|it| it.is_confirmed);
    let rank = |time: &i64| {
        let same = ballots.iter().filter(|it| it.time.abs_diff(*time) <= SAME_TIME_TOLERANCE_US).count();
        // The earlier time wins a tie, because less data expires by it. Without any clock, the latest last run wins.
        (
            walls.iter().filter(|wall| wall.abs_diff(*time) <= CLOCK_AGREEMENT_TOLERANCE_US).count(),
            if walls.is_empty() && !is_confirmed { 0 } else { same },
            if walls.is_empty() && !is_confirmed { *time } else { -*time },
        )
    };
    let credible = ballots.iter().filter(|it| if is_confirmed { it.is_confirmed } else { it.time >= floor });
    let time = credible.map(|it| it.time).max_by_key(rank).unwrap_or(floor);
    // A joining node adopts the confirmed time without a vote, because it does not know the number of members yet.
    if is_confirmed && !ballots[0].is_confirmed {
        return (time, true);
    }
    match clamp_to_majority_time(time, &walls, members.min(CLOCK_VOTERS_MAX).max(ballots.len())) {
        Some(agreed) => (agreed, true),
        None if is_confirmed => (time, true),
        None => (
            clamp_to_majority_time(time, &walls, ballots.len()).filter(|it| *it >= floor).unwrap_or(time),
            false,
        ),
    }
}

/// Clamps `time` into the range of each majority of `voters` whose wall clocks (`sorted`) agree. Returns `None` if no
/// majority agrees.
fn clamp_to_majority_time(time: i64, sorted: &[i64], voters: usize) -> Option<i64> {
    debug_assert!(sorted.is_sorted(), "the wall clocks must be sorted");
    let majorities = sorted.windows(voters / 2 + 1).map(|walls| (walls[0], walls[walls.len() - 1]));
    let agreeing = majorities.filter(|(first, last)| first.abs_diff(*last) <= CLOCK_AGREEMENT_TOLERANCE_US);
    agreeing.fold(None, |found, (first, last)| Some(found.unwrap_or(time).clamp(first, last)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: i64 = 86_400_000_000;

    fn running(wall: i64) -> ClockBallot {
        ClockBallot { time: 0, wall: Some(wall), is_confirmed: true }
    }

    fn booted(wall: i64) -> ClockBallot {
        ClockBallot { time: wall, wall: Some(wall), is_confirmed: false }
    }

    #[test]
    fn only_a_majority_that_agrees_moves_the_time() {
        let time = |walls: &[i64], members| {
            vote(&Vec::from_iter(walls.iter().copied().map(running)), members, -DAY).0
        };
        for wrong in [-9 * DAY, -5_000_000, 5_000_000, DAY] {
            assert_eq!(
                [time(&[wrong, 0], 2), time(&[0, wrong, 0], 3), time(&[wrong], 3), time(&[wrong; 2], 4)],
                [0; 4]
            );
            assert_eq!([time(&[wrong], 1), time(&[0, wrong, wrong], 3), time(&[wrong; 4], 200)], [wrong; 3]);
        }
        assert_eq!(time(&[0, DAY, 2 * DAY], 3), 0);
    }

    #[test]
    fn a_node_that_starts_takes_a_confirmed_time_or_else_the_earlier_credible_one() {
        assert_eq!(vote(&[booted(0), ClockBallot { time: DAY, ..running(0) }], 2, -DAY), (DAY, true));
        assert_eq!(vote(&[booted(0), booted(-DAY)], 2, -2 * DAY), (-DAY, false));
        assert_eq!(vote(&[booted(0), booted(-9 * DAY)], 2, -2 * DAY), (0, false));
        assert_eq!(vote(&[booted(0)], 3, DAY), (DAY, false));
        assert_eq!(vote(&[booted(0), booted(0)], 3, DAY), (0, true));
    }
}
