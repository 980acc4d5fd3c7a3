//! Members of release 0.1.2, which know no probes. It is pure: `now` is an argument.
//!
//! They judge all others by the heartbeats in chitchat's exchanges, and are judged by theirs. So while one of them runs, this
//! node has a round of exchanges in each `gossip_interval`. The file can go as a whole with the support for that release.
//! The broker's `cluster::sets::introductions` and its uses of `Link::is_quiet` also exist only for these members.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use super::config::MembershipConfig;
use crate::probe::{MemberId, MemberLiveness};

/// The members, and the further neighbours, that get an exchange in each round.
const HEARTBEAT_PARTNERS_PER_ROUND: (usize, usize) = (3, 2);
/// If a round is this late, the process did not run.
const HEARTBEAT_ROUND_STALL_AFTER: Duration = Duration::from_millis(200);

pub(super) struct Heartbeats {
    interval: Duration,
    initial_interval: Duration,
    phi: f64,
    members: BTreeMap<MemberId, HeartbeatRecord>,
    rounds: usize,
    next_round: Instant,
}

struct HeartbeatRecord {
    /// The generation and the number of the last heartbeat, and its time.
    last: ((u64, u64), Instant),
    mean_interval: Duration,
    health: MemberLiveness,
}

impl Heartbeats {
    pub fn new(config: &MembershipConfig, now: Instant) -> Heartbeats {
        let MembershipConfig { gossip_interval: interval, initial_interval, phi, .. } = *config;
        Heartbeats { interval, initial_interval, phi, members: BTreeMap::new(), rounds: 0, next_round: now }
    }

    /// Handles the highest known heartbeat of a member.
    pub fn handle_heartbeat(&mut self, id: MemberId, beat: (u64, u64), now: Instant) {
        if self.poll_timeout().is_none() {
            self.next_round = now;
        }
        let new = HeartbeatRecord {
            last: (beat, now),
            mean_interval: self.initial_interval,
            health: MemberLiveness::Unknown,
        };
        let pulse = self.members.entry(id).or_insert(new);
        if beat > pulse.last.0 {
            if pulse.health == MemberLiveness::Alive {
                pulse.mean_interval =
                    (pulse.mean_interval * 31 + now.saturating_duration_since(pulse.last.1)) / 32;
            }
            // A node that has rebuilt its state tells 0.
            pulse.health = if pulse.last.0.1 > 0 { MemberLiveness::Alive } else { MemberLiveness::Unknown };
            pulse.last = (beat, now);
        }
    }

    pub fn health(&self, id: MemberId) -> Option<MemberLiveness> {
        Some(self.members.get(&id)?.health)
    }

    pub fn forget(&mut self, id: MemberId) {
        self.members.remove(&id);
    }

    /// Returns the time of the next round, if any member needs one.
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.members.values().any(|pulse| pulse.health != MemberLiveness::Dead).then_some(self.next_round)
    }

    /// Judges the members, and returns the addresses for the exchanges of this round.
    pub fn handle_round(
        &mut self,
        live: &[SocketAddr],
        neighbours: &[SocketAddr],
        now: Instant,
    ) -> Vec<SocketAddr> {
        let late =
            now.saturating_duration_since(std::mem::replace(&mut self.next_round, now + self.interval));
        for pulse in self.members.values_mut() {
            if late > HEARTBEAT_ROUND_STALL_AFTER {
                pulse.last.1 = (pulse.last.1 + late).min(now);
            } else if now > pulse.last.1 + pulse.mean_interval.max(self.interval).mul_f64(self.phi) {
                pulse.health = MemberLiveness::Dead;
            }
        }
        self.rounds += 1;
        let in_turn = |all: &[SocketAddr], count: usize| {
            let first = (count * self.rounds).checked_rem(all.len()).unwrap_or(0);
            Vec::from_iter(all.iter().copied().cycle().skip(first).take(count.min(all.len())))
        };
        [in_turn(live, HEARTBEAT_PARTNERS_PER_ROUND.0), in_turn(neighbours, HEARTBEAT_PARTNERS_PER_ROUND.1)]
            .concat()
    }
}
