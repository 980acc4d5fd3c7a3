//! The time of the cluster, for stamps and stored times.

use std::time::{Duration, UNIX_EPOCH};

use rumormq_gossip::Stamp;

use crate::machine::clock;

/// Returns the milliseconds since 1970, by the [time of the cluster](clock::cluster_time). Returns 0 for a time before 1970.
pub fn wall_clock_ms() -> u64 {
    since_1970().as_millis() as u64
}

/// Returns the time on the wall clock with the precision of stamps.
pub(super) fn wall_clock_stamp() -> Stamp {
    Stamp::at(since_1970())
}

fn since_1970() -> Duration {
    clock::cluster_time().duration_since(UNIX_EPOCH).unwrap_or_default()
}
