//! Compares this node's clock with those of its members, before it restores anything that can expire.
//!
//! A node cannot tell a long downtime from a clock that is ahead. Its members can. The node reads their HELLOs, and sends
//! none itself, so it is no member yet.

use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::timeout_at;

use super::ClusterTransport;
use crate::cluster::link::{LinkCredentials, read_hello};
use crate::cluster::stamps::wall_clock_ms;
use crate::machine::{clock, socket, spawn_in};
use crate::thin::ThinSort;

/// A downtime, or a difference between clocks, of less than this is not looked into.
const TOLERANCE_MS: u64 = 10 * 60 * 1000;
/// The longest time for all answers.
const ANSWER_MAX: Duration = Duration::from_secs(3);
/// The most members that are asked.
const ASKED_MAX: usize = 8;

/// A member that has answered.
#[derive(Clone, Copy, Debug)]
struct Witness {
    /// How far this node's clock is ahead of the member's.
    ahead_ms: u64,
    /// When the member was started, if it is in this site.
    started_ms: Option<u64>,
}

/// The time for which a node was down, as far as its members can tell.
#[derive(Clone, Copy, Debug)]
pub struct Downtime {
    /// The end of the time that may have passed without a witness, in milliseconds since 1970.
    pub until_ms: u64,
    /// Whether the node has members, and none has said whether its clock is right.
    pub is_doubtful: bool,
}

impl ClusterTransport {
    /// [Corrects](clock::correct) the clock if it tells of a long downtime, and the members say that it is ahead.
    ///
    /// With `has_copy`, a running node of this site is a witness: the sessions have gone on there, and have expired in the
    /// usual way.
    pub async fn check_clock(&self, has_copy: bool) -> Downtime {
        let last_ms = self.context.config.known.iter().map(|member| member.last_seen_ms).max();
        let (mut witnesses, mut is_doubtful) = (Vec::new(), false);
        if let Some(last_ms) =
            last_ms.filter(|last_ms| wall_clock_ms().saturating_sub(*last_ms) > TOLERANCE_MS)
        {
            witnesses = self.ask_members(last_ms).await;
            is_doubtful = witnesses.is_empty();
            if let Some(ahead_ms) = lead_of(&witnesses, clock::wall_ms().saturating_sub(last_ms)) {
                tracing::warn!(
                    ahead_seconds = ahead_ms / 1000,
                    "this node's clock is ahead of the other nodes', and sessions and messages go by their time until it is set: check the clock (NTP)"
                );
                clock::correct(Duration::from_millis(ahead_ms));
            }
        }
        let starts = witnesses.iter().filter_map(|witness| witness.started_ms).filter(|_| has_copy);
        Downtime {
            until_ms: starts.fold(wall_clock_ms().saturating_sub(TOLERANCE_MS), u64::min),
            is_doubtful,
        }
    }

    /// Asks the members, those of this site first. This node has last seen one at `last_ms`.
    async fn ask_members(&self, last_ms: u64) -> Vec<Witness> {
        let mut members: Vec<_> =
            self.context.config.known.iter().map(|it| (self.context.is_far(&it.name), it)).collect();
        members.thin_sort_by_key(|(is_far, member)| (*is_far, last_ms - member.last_seen_ms));
        let is_alone = members.iter().all(|(is_far, _)| *is_far);
        let mut questions = JoinSet::new();
        for (is_far, member) in members.into_iter().take(ASKED_MAX) {
            let (address, credentials) = (member.address.clone(), self.credentials());
            spawn_in(&mut questions, async move { ask(&address, is_far, &credentials).await });
        }
        let (deadline, mut witnesses) = (clock::now() + ANSWER_MAX, Vec::new());
        while let Ok(Some(answer)) = timeout_at(deadline.into(), questions.join_next()).await {
            let Ok(Some(witness)) = answer else { continue };
            witnesses.push(witness);
            // No further answer could tell more.
            if witness.ahead_ms <= TOLERANCE_MS
                && (is_alone || witness.started_ms.is_some_and(|it| it <= last_ms))
            {
                return vec![witness];
            }
        }
        witnesses
    }
}

async fn ask(host: &str, is_far: bool, credentials: &LinkCredentials) -> Option<Witness> {
    let hello = read_hello(socket::connect_by_name(host).await.ok()?, credentials).await.ok()?;
    let ahead_ms = clock::wall_ms().saturating_sub(hello.wall_clock_ms);
    Some(Witness { ahead_ms, started_ms: (!is_far).then_some(hello.replica.incarnation.0) })
}

/// Returns how far this node's clock is ahead, if at least half of the witnesses say so. It tells of a downtime of `gap_ms`.
fn lead_of(witnesses: &[Witness], gap_ms: u64) -> Option<u64> {
    // A clock that is behind this node's last run is wrong itself.
    let credible =
        witnesses.iter().map(|it| it.ahead_ms).filter(|ahead_ms| *ahead_ms <= gap_ms + TOLERANCE_MS);
    let mut leads: Vec<u64> = credible.collect();
    leads.sort_unstable();
    leads.get(leads.len() / 2).copied().filter(|lead| *lead > TOLERANCE_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clock_is_ahead_if_half_of_the_credible_members_say_so() {
        const DAY: u64 = 24 * 3600 * 1000;
        let lead = |days: &[u64]| {
            let witnesses: Vec<_> =
                days.iter().map(|it| Witness { ahead_ms: it * DAY, started_ms: None }).collect();
            lead_of(&witnesses, 30 * DAY).map(|lead| lead / DAY)
        };
        assert_eq!([lead(&[30]), lead(&[0, 30]), lead(&[30, 9000, 9000])], [Some(30); 3]);
        assert_eq!([lead(&[]), lead(&[0]), lead(&[0, 0, 30]), lead(&[9000])], [None; 4]);
    }
}
