//! Keeps the [time of the cluster](clock::cluster_time) on this node. Only this folder judges clocks.
//!
//! For example, the wall clock of node `a` is set a month ahead. It asks `b` and `c`, and finds no majority for that.
//! So its time goes on as before, and it warns of its wall clock. If all three clocks are set, the time follows, and
//! nothing stored ages by that step.
//!
//! | a member's [`ClockReading`] comes | when |
//! |---|---|
//! | in its HELLO | a link opens, and before a node restores its state after a downtime (`transport::clock_check`) |
//! | on request (`timekeeping`) | clocks differ, a member's time has moved, and every hour |

mod boot;
mod trust;
mod vote;

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_storage::backlog::LateDowntime;
use serde::{Deserialize, Serialize};

use boot::UncountedDowntime;
use trust::ClockTrust;
pub use vote::CLOCK_VOTERS_MAX;
use vote::{ClockBallot, SAME_TIME_TOLERANCE_US, vote};

/// This node's timestamps follow a member whose time is ahead, but only if it is ahead by at most this much.
pub const MEMBER_CLOCK_LEAD_MAX: Duration =
    Duration::from_micros(rumormq_storage::history::CLOCK_LEAD_MICROS_MAX);
/// A wall clock that differs from the cluster's time by more than this is wrong.
const WALL_CLOCK_TOLERANCE_US: u64 = 10_000_000;
/// For this long after a wall clock has jumped, it is left out of the vote on the cluster's time.
const CLOCK_JUMP_SETTLE_TIME: Duration = Duration::from_secs(30);
/// How long a reading of a member's clocks counts in the vote on the cluster's time.
const CLOCK_VOTE_VALID_FOR: Duration = Duration::from_secs(20);
/// How long a corrected wall clock is still reported as wrong, and how long a member's last clock reading is kept.
const CLOCK_READING_RETENTION: Duration = Duration::from_secs(600);
/// A clock that shows an earlier time, in milliseconds since 1970, has never been set. This is in 2010.
pub const EARLIEST_REAL_TIME_MS: u64 = 1_262_304_000_000;
/// The latest plausible time, in microseconds since 1970. Later times from a peer are ignored.
const PLAUSIBLE_UNIX_MICROS_MAX: u64 = 1 << 54;

/// The clocks of a node, as it tells them to others.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ClockReading {
    /// The node's cluster time, in microseconds since 1970.
    pub time_us: u64,
    /// The node's wall clock offset, and how reliable its clocks are.
    pub state: ClockState,
}

/// The facts about a node's clocks beside its cluster time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockState {
    /// The milliseconds by which the node's wall clock is ahead of its cluster time.
    pub wall_offset_ms: i64,
    /// Whether the wall clock has no vote.
    is_unsettled: bool,
    is_confirmed: bool,
}

/// This node's view of its own and the members' clocks, from which it sets the cluster's time. No other lock is taken
/// while its lock is held.
#[derive(Debug)]
pub struct ClusterClock {
    known: Mutex<KnownClocks>,
    /// The cluster's time when this node has last run, in microseconds since 1970.
    last_run_us: u64,
    /// The starts of the members at that time. One that still runs is a *witness* of this node's downtime.
    former_members: Vec<IncarnationId>,
    /// The cluster's time when this incarnation started, in microseconds since 1970.
    started_us: u64,
    /// Whether the members have to be asked for their clocks.
    is_in_doubt: AtomicBool,
    /// Whether this node has adjusted its cluster time, and has not told the members yet.
    has_moved: AtomicBool,
    lead_us: AtomicU64,
}

#[derive(Debug, Default)]
struct KnownClocks {
    members: BTreeMap<NodeName, MemberClock>,
    is_confirmed: bool,
    /// The last [`clock::wall_clock_jumps_us`], and when it has changed.
    wall_steps: (i64, Option<Instant>),
    /// The last offset of the wall clock that was too large, in microseconds, and when it was seen.
    wrong: Option<(i64, Instant)>,
    trust: ClockTrust,
    /// Whether this node has had the confirmed time of a witness.
    has_witness: bool,
    /// The time before which the wall clock has no vote, in microseconds since 1970: the last run, unless members have
    /// corrected that.
    floor_us: u64,
    downtime: Option<UncountedDowntime>,
    /// The [`clock::moved_us`] after the last step that has corrected this node's boot.
    boot_corrected_to: Option<i64>,
}

#[derive(Debug)]
struct MemberClock {
    ballot: ClockBallot,
    /// The microseconds by which the member's time was ahead in the previous reading. A slow answer understates that,
    /// so the greater of the last two readings counts.
    former_lead: i64,
    is_witness: bool,
    at: Instant,
}

impl ClusterClock {
    /// Creates the view of a starting node, and moves its time forward to its last run if it is before that.
    pub(crate) fn new(last_run_ms: u64, former_members: Vec<IncarnationId>) -> ClusterClock {
        let (is_in_doubt, has_moved, lead_us) = Default::default();
        let last_run_us = last_run_ms.saturating_mul(1000).min(PLAUSIBLE_UNIX_MICROS_MAX);
        let after_last_run = clock::cluster_us() as i64 - last_run_us as i64;
        clock::move_cluster_time((-after_last_run).max(0));
        let trust = ClockTrust::of_new_clock(after_last_run);
        ClusterClock {
            known: Mutex::new(KnownClocks { trust, floor_us: last_run_us, ..KnownClocks::default() }),
            last_run_us,
            former_members,
            started_us: clock::cluster_us(),
            is_in_doubt,
            has_moved,
            lead_us,
        }
    }

    /// Returns the earliest credible time for anything that this incarnation has done, in microseconds since 1970.
    pub fn earliest_credible_time_us(&self) -> u64 {
        if self.last_run_us == 0 { self.started_us } else { self.last_run_us }
    }

    /// Reads this node's clocks.
    pub fn read(&self) -> ClockReading {
        ClockReading { state: self.known.lock().own_state(), time_us: clock::cluster_us() }
    }

    /// Records a member's clock reading that is at most `age` old. Returns `false` if the member's cluster time differs
    /// from this node's. An implausible reading is ignored.
    pub fn handle_reading(
        &self,
        start: &IncarnationId,
        ClockReading { time_us, state }: ClockReading,
        age: Duration,
    ) -> bool {
        if !(1..PLAUSIBLE_UNIX_MICROS_MAX).contains(&time_us)
            || state.wall_offset_ms.unsigned_abs() > PLAUSIBLE_UNIX_MICROS_MAX / 1000
        {
            return true;
        }
        let (from, is_witness) = (&start.name, self.former_members.contains(start));
        let (mut known, at) = (self.known.lock(), clock::now());
        let least = time_us as i64 - clock::cluster_us() as i64;
        // Only the part of a clock difference that network delay cannot explain is counted.
        let [time, wall] = [least, least + 1000 * state.wall_offset_ms]
            .map(|least| 0.clamp(least, least + age.as_micros() as i64));
        let ballot = ClockBallot {
            time,
            wall: (!state.is_unsettled).then_some(wall),
            is_confirmed: state.is_confirmed,
        };
        let former_lead =
            known.members.get(from).map_or(0, |it| it.ballot.time).min(time + age.as_micros() as i64);
        known.members.insert(from.clone(), MemberClock { ballot, former_lead, is_witness, at });
        known.members.retain(|_, it| at < it.at + CLOCK_READING_RETENTION);
        self.lead_us.store(known.largest_lead_us(), Relaxed);
        time.unsigned_abs() <= SAME_TIME_TOLERANCE_US
    }

    /// Votes on the cluster's time with the recent clock readings, and adjusts this node's time. `members` is the size
    /// of the cluster, including members that are down. Returns the downtime that has become known.
    pub fn decide(&self, members: usize) -> Option<LateDowntime> {
        let mut known = self.known.lock();
        self.review_own_vote(&mut known);
        // Nodes that have booted together may have confirmed each other. A witness knows better.
        let defers = known.has_new_witness();
        known.has_witness |= defers;
        if defers && known.wall_steps.1.is_none() {
            known.is_confirmed = false;
            known.members.values_mut().for_each(|it| it.ballot.is_confirmed &= it.is_witness);
        }
        let ClockState { wall_offset_ms, is_unsettled, is_confirmed } = known.own_state();
        let own =
            ClockBallot { time: 0, wall: (!is_unsettled).then_some(1000 * wall_offset_ms), is_confirmed };
        let ballots = Vec::from_iter([own].into_iter().chain(known.recent_ballots()));
        let by;
        (by, known.is_confirmed) =
            vote(&ballots, members, known.floor_us as i64 - clock::cluster_us() as i64);
        if !is_confirmed && ballots.iter().any(|it| it.is_confirmed) && known.wall_steps.1.is_none() {
            known.trust.handle_joined(1000 * wall_offset_ms - by, clock::now());
        }
        let is_booting =
            known.downtime.as_ref().is_some_and(|it| it.is_open(known.has_witness && !defers, clock::now()));
        if by.unsigned_abs() > SAME_TIME_TOLERANCE_US {
            clock::move_cluster_time(by);
            for MemberClock { ballot, former_lead, .. } in known.members.values_mut() {
                (ballot.time, ballot.wall, *former_lead) =
                    (ballot.time - by, ballot.wall.map(|wall| wall - by), 0);
            }
            known.wrong = None;
            known.floor_us = known.floor_us.min(clock::cluster_us());
            known.boot_corrected_to = is_booting.then(clock::moved_us);
            self.lead_us.store(0, Relaxed);
            self.has_moved.store(true, Relaxed);
            self.doubt();
            tracing::info!(
                seconds = by / 1_000_000,
                is_confirmed = known.is_confirmed,
                "the cluster's time is set on this node"
            );
        }
        let is_trusted = known.is_confirmed || known.has_agreeing_clock();
        known.downtime.as_mut().filter(|_| is_booting && is_trusted)?.handle_trusted_time(clock::moved_us())
    }

    /// Decides from the members' clocks whether this machine's clock has a vote.
    fn review_own_vote(&self, known: &mut KnownClocks) {
        // A member with another time may be about to lose its vote, too.
        let counts =
            |it: &ClockBallot| !known.is_confirmed || it.time.unsigned_abs() <= SAME_TIME_TOLERANCE_US;
        let recent = known.members.iter().filter(|(_, it)| it.is_recent() && counts(&it.ballot));
        let is_new = |name: &NodeName| self.former_members.iter().all(|it| it.name != *name);
        for (wall, is_new) in
            Vec::from_iter(recent.filter_map(|(name, it)| Some((it.ballot.wall?, is_new(name)))))
        {
            known.trust.handle_voter(wall - clock::wall_offset_us(), is_new);
        }
        // A node without a past takes that of the members which go on from their last run.
        let resumed =
            known.recent_ballots().filter(|it| it.wall.is_none() && !it.is_confirmed).map(|it| it.time).max();
        if let Some(lead) = resumed.filter(|lead| {
            self.last_run_us == 0 && !known.is_confirmed && *lead > WALL_CLOCK_TOLERANCE_US as i64
        }) {
            known.floor_us = clock::cluster_us() + lead as u64;
            known.trust = ClockTrust::of_new_clock(clock::wall_offset_us() - lead);
        }
    }

    /// Notes that the node has restored its state, as if it had been down for `skipped` less.
    pub fn note_restored(&self, skipped: Duration) {
        let downtime = UncountedDowntime::new(clock::cluster_ms(), skipped, clock::moved_us(), clock::now());
        self.known.lock().downtime = Some(downtime);
    }

    /// Returns whether the last step of the time has corrected the time with which this node has booted.
    pub fn has_corrected_boot(&self) -> bool {
        self.known.lock().boot_corrected_to == Some(clock::moved_us())
    }

    /// Requests that the members' clocks be read again soon.
    pub fn doubt(&self) {
        self.is_in_doubt.store(true, Relaxed);
    }

    /// Takes a pending request to read the members' clocks, or returns `None`. The flag says whether this node has
    /// adjusted its time since the last such request was taken.
    pub fn take_recheck_request(&self) -> Option<bool> {
        self.is_in_doubt.swap(false, Relaxed).then(|| self.has_moved.swap(false, Relaxed))
    }

    /// Returns whether the time comes from a majority of the members.
    pub(crate) fn is_confirmed(&self) -> bool {
        self.known.lock().is_confirmed
    }

    /// Returns whether this node has to vote before it checks the timestamps of a member that it has just met.
    pub(crate) fn awaits_vote(&self) -> bool {
        let known = self.known.lock();
        !known.is_confirmed || known.has_new_witness()
    }

    /// Returns whether another vote may change the cluster's time: no majority has confirmed it, or the wall clock
    /// differs from it. Returns `false` shortly after the wall clock has jumped.
    pub fn is_contested(&self) -> bool {
        let mut known = self.known.lock();
        let state = known.own_state();
        !known.is_settling(clock::now())
            && (!state.is_confirmed || state.wall_offset_ms.unsigned_abs() > SAME_TIME_TOLERANCE_US / 1000)
    }

    /// Returns whether a member agrees with this node's cluster time, and has that from a majority or from its own clock.
    pub(crate) fn has_agreeing_member(&self) -> bool {
        self.known.lock().has_agreeing_clock()
    }

    /// Returns when this node last received a clock reading from `member`.
    pub fn last_reading_at(&self, member: &NodeName) -> Option<Instant> {
        self.known.lock().members.get(member).map(|it| it.at)
    }

    /// Returns by how many microseconds the member with the latest time is ahead of this node. The estimate is never
    /// too large, and falls short by less than a publisher needs to move from that member to this node.
    pub fn largest_member_lead_us(&self) -> u64 {
        self.lead_us.load(Relaxed)
    }

    /// Returns by how many milliseconds the wall clock is ahead, if it is wrong or was so lately.
    pub fn wall_clock_error_ms(&self) -> Option<i64> {
        let mut known = self.known.lock();
        known.own_state();
        known.wrong.map(|(offset, _)| offset / 1000)
    }
}

impl MemberClock {
    /// Returns whether the reading still counts in a vote.
    fn is_recent(&self) -> bool {
        clock::since(self.at) < CLOCK_VOTE_VALID_FOR
    }
}

impl KnownClocks {
    /// Returns the state of this node's clocks. Notes a jump of the wall clock, and warns if that clock is wrong.
    fn own_state(&mut self) -> ClockState {
        let (steps, offset, now) = (clock::wall_clock_jumps_us(), clock::wall_offset_us(), clock::now());
        if steps.abs_diff(self.wall_steps.0) > SAME_TIME_TOLERANCE_US {
            self.wall_steps = (steps, Some(now));
            self.trust = ClockTrust::of_new_clock(clock::cluster_us() as i64 + offset - self.floor_us as i64);
        }
        self.wrong.take_if(|(_, at)| now >= *at + CLOCK_READING_RETENTION);
        if offset.unsigned_abs() > WALL_CLOCK_TOLERANCE_US && self.wrong.replace((offset, now)).is_none() {
            tracing::warn!(
                ahead_seconds = offset / 1_000_000,
                "this machine's clock differs from the cluster's time, by which the node goes: check the clocks (NTP)"
            );
        }
        let is_unsettled = self.is_settling(now) || !self.trust.has_vote(now);
        ClockState { wall_offset_ms: offset / 1000, is_unsettled, is_confirmed: self.is_confirmed }
    }

    fn has_new_witness(&self) -> bool {
        let is_witness = |it: &MemberClock| it.is_witness && it.ballot.is_confirmed && it.is_recent();
        !self.has_witness && self.members.values().any(is_witness)
    }

    fn is_settling(&self, now: Instant) -> bool {
        self.wall_steps.1.is_some_and(|at| now < at + CLOCK_JUMP_SETTLE_TIME)
    }

    fn has_agreeing_clock(&self) -> bool {
        let agrees = |us: i64| us.unsigned_abs() <= WALL_CLOCK_TOLERANCE_US;
        self.recent_ballots().any(|it| agrees(it.time) && (it.is_confirmed || it.wall.is_some_and(agrees)))
    }

    fn recent_ballots(&self) -> impl Iterator<Item = ClockBallot> {
        self.members.values().filter(|it| it.is_recent()).map(|it| it.ballot)
    }

    fn largest_lead_us(&self) -> u64 {
        // A member that is far ahead is ignored unless a majority has confirmed its time, because it will soon correct
        // it.
        let most = |it: &MemberClock| {
            if it.ballot.is_confirmed {
                MEMBER_CLOCK_LEAD_MAX.as_micros() as i64
            } else {
                SAME_TIME_TOLERANCE_US as i64
            }
        };
        self.members
            .values()
            .flat_map(|it| [it.ballot.time, it.former_lead].into_iter().filter(move |lead| *lead <= most(it)))
            .fold(0, i64::max) as u64
    }
}
