//! Times how long live members have been without a path. A join or a restart leaves one so for a moment.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

use super::ConsoleInspector;
use crate::cluster::wakeups;
use crate::machine::clock;
use crate::node::members::topology::{self, MemberPaths};

/// The time for which a path may be missing before that is a fault.
const MISSING_PATH_FAULT_AFTER: Duration = Duration::from_secs(5);
/// The time between two looks while no operator asks.
const MISSING_PATH_CHECK_EVERY: Duration = Duration::from_secs(2);

/// The live members without a path, each with the time at which that was first seen.
#[derive(Default)]
pub(super) struct MissingPaths(BTreeMap<NodeName, Instant>);

impl MissingPaths {
    /// Notes the present paths. Returns the members that have had none for [`MISSING_PATH_FAULT_AFTER`].
    pub fn handle_paths(&mut self, paths: &MemberPaths, now: Instant) -> Vec<String> {
        let missing = paths.iter().filter(|(_, path)| path.is_none());
        self.0 = missing.map(|(name, _)| (name.clone(), *self.0.get(name).unwrap_or(&now))).collect();
        self.0
            .iter()
            .filter(|(_, since)| now >= **since + MISSING_PATH_FAULT_AFTER)
            .map(|(name, _)| name.to_string())
            .collect()
    }
}

impl ConsoleInspector {
    /// Looks for missing paths until the node stops, so that an operator's first request finds them.
    pub async fn watch_paths(self: Arc<Self>) {
        let cluster = &self.node.cluster;
        loop {
            let now = clock::now();
            let paths = topology::paths(cluster, &cluster.sets.status(now));
            self.missing_paths.lock().handle_paths(&paths, now);
            // With many members, a look takes some time. It may take at most a hundredth of all time.
            tokio::time::sleep_until(
                wakeups::next_aligned_tick(now + 100 * clock::since(now), MISSING_PATH_CHECK_EVERY).into(),
            )
            .await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::link_state::PathStatus;

    #[test]
    fn only_a_path_that_stays_missing_is_reported() {
        let (mut missing, began) = (MissingPaths::default(), Instant::now());
        let mut look = |seconds, has_path: bool| {
            let path = has_path.then(|| PathStatus { through: Vec::new(), round_trip: Duration::ZERO });
            let paths = [(NodeName::parse("a@h").unwrap(), path)].into();
            missing.handle_paths(&paths, began + Duration::from_secs(seconds))
        };
        for (seconds, has_path) in [(0, false), (4, false), (5, true), (6, false), (10, false)] {
            assert_eq!(look(seconds, has_path), [""; 0], "after {seconds} s");
        }
        assert_eq!(look(11, false), ["a@h"]);
        assert_eq!(look(12, true), [""; 0]);
    }
}
