//! Compares this node's clock with those of its members, before it restores anything that can expire.
//!
//! A node cannot tell a long downtime from a clock that is ahead. Its members can. The node reads their HELLOs, and
//! sends none itself, so it is no member yet.

use std::cmp::Reverse;
use std::time::Duration;

use rumormq_machine::{clock, socket, spawn_in};
use tokio::task::JoinSet;
use tokio::time::timeout_at;

use super::ClusterTransport;
use crate::link::probe_peer_hello;
use crate::time::{CLOCK_VOTERS_MAX, EARLIEST_REAL_TIME_MS};

/// After a longer downtime, a starting node asks two members for the time. The saved time of its last run may be some
/// minutes older than its real stop.
const CLOCK_CHECK_AFTER_DOWNTIME: Duration = Duration::from_secs(60);
/// After a longer downtime, a starting node asks up to `CLOCK_VOTERS_MAX` members for the time. Unless one of them confirms
/// the downtime, nothing expires by it.
const CLOCK_VOTE_AFTER_DOWNTIME: Duration = Duration::from_secs(600);
/// How long a starting node waits for the members' clocks after a long downtime.
const STARTUP_CLOCK_CHECK_TIMEOUT: Duration = Duration::from_secs(3);

/// The time for which a node was down, as far as its members can tell.
#[derive(Clone, Copy, Debug)]
pub struct Downtime {
    /// The end of the period in which perhaps no other node continued this node's sessions, in milliseconds since 1970.
    pub until_ms: u64,
    /// The part of the downtime that may be a clock error. It does not count towards any expiry.
    pub skipped: Duration,
    /// The part of `skipped` that counts as soon as a member confirms it.
    pub put_off: Duration,
    /// The downtime that counts towards expiry although no member confirms it. Zero unless it exceeds `CLOCK_VOTE_AFTER_DOWNTIME`.
    pub unconfirmed: Duration,
}

impl ClusterTransport {
    /// Returns how long this node was down. It first adopts the members' time, unless its own clock shows a short
    /// downtime.
    ///
    /// `has_replica` says that this node's sessions have a replica. While another node of this site was running, they have
    /// then continued there, and have expired in the usual way.
    pub async fn determine_downtime(&self, has_replica: bool) -> Downtime {
        let (config, time, mut starts) = (&self.context.config, &self.context.clock, Vec::new());
        let last_ms = Some(config.last_run.time_ms).filter(|it| *it > 0).unwrap_or_else(clock::cluster_ms);
        let (has_members, gap) = (
            !config.remembered.peers.is_empty(),
            clock::cluster_ms().checked_sub(last_ms).map(Duration::from_millis),
        );
        if has_members && gap.is_none_or(|gap| gap > CLOCK_CHECK_AFTER_DOWNTIME) {
            starts = self
                .sync_time_with_members(last_ms, gap.is_none_or(|gap| gap > CLOCK_VOTE_AFTER_DOWNTIME))
                .await;
        }
        if last_ms < EARLIEST_REAL_TIME_MS && clock::cluster_ms() >= EARLIEST_REAL_TIME_MS {
            // The last run had a clock that was never set, so the difference is a step.
            let skipped = Duration::from_millis(clock::cluster_ms() - last_ms);
            return Downtime { until_ms: 0, skipped, put_off: Duration::ZERO, unconfirmed: Duration::ZERO };
        }
        let gap = Duration::from_millis(if time.has_agreeing_member() {
            0
        } else {
            clock::cluster_ms().saturating_sub(last_ms)
        });
        let skipped = if has_members && gap > CLOCK_VOTE_AFTER_DOWNTIME {
            tracing::warn!(
                seconds = gap.as_secs(),
                "no member confirms this node's downtime, so nothing expires by it yet: check the clock (NTP)"
            );
            gap
        } else {
            // If the wall clock was already ahead of the cluster's time at the last run, that offset is no real
            // downtime.
            gap.min(Duration::from_millis(config.last_run.wall_offset_ms.max(0) as u64))
        };
        Downtime {
            until_ms: starts.into_iter().filter(|_| has_replica).fold(
                clock::cluster_time().saturating_sub(CLOCK_VOTE_AFTER_DOWNTIME).as_millis() as u64,
                u64::min,
            ),
            skipped,
            put_off: if has_members && gap > CLOCK_VOTE_AFTER_DOWNTIME { gap } else { Duration::ZERO },
            unconfirmed: Some(gap - skipped)
                .filter(|rest| *rest > CLOCK_VOTE_AFTER_DOWNTIME)
                .unwrap_or_default(),
        }
    }

    /// Reads the clocks of members, preferring this site, and sets the cluster's time. Returns the start times of this
    /// site's members that have answered, in milliseconds since 1970.
    async fn sync_time_with_members(&self, last_ms: u64, is_long: bool) -> Vec<u64> {
        let (time, known, began) = (&self.context.clock, &self.context.config.remembered.peers, clock::now());
        let mut members: Vec<_> = known.iter().map(|it| (self.context.is_far(&it.name), it)).collect();
        members.sort_by_key(|(is_far, member)| (*is_far, Reverse(member.last_seen_ms)));
        let needs_witness = is_long && members.iter().any(|(is_far, _)| !is_far);
        let (count, patience) = if is_long {
            (CLOCK_VOTERS_MAX, STARTUP_CLOCK_CHECK_TIMEOUT)
        } else {
            (2, STARTUP_CLOCK_CHECK_TIMEOUT / 6)
        };
        let (mut questions, mut starts) = (JoinSet::new(), Vec::new());
        for (_, member) in members.into_iter().take(count) {
            let (address, credentials) = (member.address.clone(), self.credentials());
            spawn_in(&mut questions, async move {
                probe_peer_hello(socket::connect_by_name(&address).await.ok()?, &credentials).await.ok()
            });
        }
        while let Ok(Some(answer)) = timeout_at(clock::timer(began + patience), questions.join_next()).await {
            let Ok(Some(hello)) = answer else { continue };
            time.handle_reading(&hello.incarnation_id, hello.clock_reading(), clock::since(began));
            time.decide(1 + known.len());
            starts.extend(
                (!self.context.is_far(&hello.incarnation_id.name))
                    .then_some(hello.incarnation_id.incarnation.0),
            );
            // Stop waiting once the time is confirmed and, if needed, a member is found that ran throughout the
            // downtime.
            if time.is_confirmed() && (!needs_witness || starts.iter().any(|it| *it <= last_ms)) {
                break;
            }
        }
        time.decide(1 + known.len());
        starts
    }
}
