//! Decides when the queries by mDNS return to their shortest interval.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

/// The least time between two restarts of the mDNS queries. On an overloaded network members come and go, and queries
/// would add to the load.
const MDNS_QUERY_RESTART_PAUSE: Duration = Duration::from_secs(60);

/// Decides when to restart the mDNS queries for members. It is used until this node's addresses change.
#[derive(Debug, Default)]
pub struct MdnsSearch {
    started: Option<Instant>,
    /// The members that have been missing ever since the mDNS queries were last restarted.
    sought: BTreeSet<NodeName>,
    is_restart_wanted: bool,
}

impl MdnsSearch {
    /// Returns whether to restart the mDNS queries now: on the first call, if a member is newly missing, or if no query
    /// is running (`is_asking`). Restarts are at least `MDNS_QUERY_RESTART_PAUSE` apart.
    pub fn poll_restart(&mut self, missing: BTreeSet<NodeName>, is_asking: bool, now: Instant) -> bool {
        self.sought.retain(|name| missing.contains(name));
        self.is_restart_wanted = self.sought != missing || !is_asking;
        let is_due = self.started.is_none() || self.poll_timeout().is_some_and(|at| at <= now);
        if is_due {
            *self = MdnsSearch { started: Some(now), sought: missing, is_restart_wanted: false };
        }
        is_due
    }

    /// Returns when a postponed restart of the mDNS queries is due.
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.started.filter(|_| self.is_restart_wanted).map(|at| at + MDNS_QUERY_RESTART_PAUSE)
    }
}

#[cfg(test)]
mod tests {
    use rumormq_machine::clock;

    use super::*;

    #[test]
    fn queries_restart_only_after_a_change_and_at_most_once_a_minute() {
        let (mut search, start) = (MdnsSearch::default(), clock::now());
        let mut poll = |second, missing: &[&str], is_asking| {
            let missing = missing.iter().map(|name| NodeName::parse(name).unwrap()).collect();
            let restarts = search.poll_restart(missing, is_asking, start + Duration::from_secs(second));
            (restarts, search.poll_timeout().map(|at| (at - start).as_secs()))
        };
        assert_eq!(poll(0, &[], false), (true, None));
        assert_eq!(poll(100, &[], true), (false, None));
        assert_eq!(poll(200, &["a@h"], true), (true, None));
        assert_eq!(poll(900, &["a@h"], true), (false, None), "it is still missing");
        assert_eq!(poll(901, &["a@h", "b@h"], true), (true, None));
        assert_eq!(poll(902, &["a@h"], true), (false, None));
        assert_eq!(poll(903, &["a@h", "b@h"], true), (false, Some(961)), "it is missing again");
        assert_eq!(poll(904, &[], true), (false, None));
        assert_eq!(poll(905, &[], false), (false, Some(961)));
        assert_eq!(poll(961, &[], false), (true, None));
    }
}
