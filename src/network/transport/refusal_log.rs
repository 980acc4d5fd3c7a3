//! Limits the warnings about refused peers. They try again every few seconds. The log gets one warning a minute, and
//! the counter counts every attempt.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};

use crate::link::{HandshakeError, LinkError, PreambleError};

/// Time between two warnings about the same peer and reason.
const REFUSAL_WARNING_EVERY: Duration = Duration::from_secs(60);
/// Most warnings that are remembered. Beyond that, the oldest is forgotten and can be repeated sooner.
const REMEMBERED_REFUSALS_MAX: usize = 256;

/// Refusals count as temporary for this long. That lets nodes find a member whose former address now belongs to another
/// cluster.
const REFUSAL_TEMPORARY_FOR: Duration = Duration::from_secs(20);

/// A refusal that recurs for this time is no accident of a restart.
const REFUSAL_IS_CONFLICT_AFTER: Duration = Duration::from_secs(5);

/// A misconfiguration that makes nodes refuse links until an operator fixes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LinkConfigConflict {
    /// The node on a host has another cookie, or another name for its cluster.
    OtherCluster,
    /// Two running nodes have the same name.
    SameName,
}

/// The recently refused links, to limit warnings and detect persistent conflicts. No other lock is taken under its
/// locks.
#[derive(Debug)]
pub(crate) struct RefusalLog {
    /// The latest warnings, by peer and reason.
    logged: Mutex<ExpiringMap<(SocketAddr, &'static str), ()>>,
    /// Since when each host is refused.
    since: Mutex<ExpiringMap<IpAddr, Instant>>,
    /// The conflicts by their host or name, with the times of the first refusal and the last one.
    conflicts: Mutex<ExpiringMap<String, (LinkConfigConflict, Instant, Instant)>>,
}

impl Default for RefusalLog {
    fn default() -> RefusalLog {
        RefusalLog {
            logged: Mutex::new(ExpiringMap::new(REMEMBERED_REFUSALS_MAX, WhenFull::ReplaceEarliest)),
            since: Mutex::new(ExpiringMap::new(REMEMBERED_REFUSALS_MAX, WhenFull::ReplaceEarliest)),
            conflicts: Mutex::new(ExpiringMap::new(REMEMBERED_REFUSALS_MAX, WhenFull::ReplaceEarliest)),
        }
    }
}

impl RefusalLog {
    /// Notes a conflict with a host, or about a name.
    pub(super) fn note(&self, conflict: LinkConfigConflict, subject: String, now: Instant) {
        let mut conflicts = self.conflicts.lock();
        let first = conflicts.get(&subject, now).map_or(now, |(_, first, _)| *first);
        // A conflict with another cluster is remembered longer, because that cluster dials a missing member only now
        // and then.
        let lasts = if conflict == LinkConfigConflict::SameName {
            REFUSAL_TEMPORARY_FOR
        } else {
            2 * REFUSAL_WARNING_EVERY
        };
        conflicts.insert(subject, (conflict, first, now), now + lasts, now);
    }

    /// Ends the conflict with a host, or about a name.
    pub(super) fn forget(&self, subject: &str) {
        self.conflicts.lock().remove(subject);
    }

    /// Returns the hosts or node names whose refusals have recurred over at least `REFUSAL_IS_CONFLICT_AFTER` plus `delay`.
    pub(super) fn conflicts(&self, of: LinkConfigConflict, delay: Duration, now: Instant) -> Vec<String> {
        let conflicts = self.conflicts.lock();
        let recurring = conflicts.iter(now).filter(|(_, (it, first, last))| {
            *it == of && *last >= *first + REFUSAL_IS_CONFLICT_AFTER + delay
        });
        recurring.map(|(subject, _)| subject.clone()).collect()
    }

    /// Notes a refusal. Returns whether those of this host have gone on for longer than a change of addresses explains.
    pub(super) fn note_and_check_persistent(&self, host: IpAddr, now: Instant) -> bool {
        let mut refused = self.since.lock();
        let since = refused.get(&host, now).copied().unwrap_or(now);
        refused.insert(host, since, now + REFUSAL_TEMPORARY_FOR, now);
        now >= since + REFUSAL_TEMPORARY_FOR
    }

    /// Returns whether to log that the peer at `address` was refused for `reason`.
    pub(super) fn is_news(
        &self,
        address: SocketAddr,
        dialled: bool,
        reason: &'static str,
        now: Instant,
    ) -> bool {
        // A peer that connects to this node has another port each time.
        let peer = if dialled { address } else { SocketAddr::new(address.ip(), 0) };
        let mut logged = self.logged.lock();
        logged.get(&(peer, reason), now).is_none()
            && logged.insert((peer, reason), (), now + REFUSAL_WARNING_EVERY, now)
    }
}

/// Returns what an operator can do about a peer that is refused for this reason.
pub(crate) fn advice_for_link_refusal(error: &LinkError) -> Option<&'static str> {
    Some(match error.rejection()? {
        _ if matches!(error, LinkError::Handshake(HandshakeError::Preamble(PreambleError::PeerSeals))) => {
            "run `rumormq invite` on the peer, and start this node with --invite-file FILE; or give all nodes a cookie"
        }
        _ if matches!(
            error,
            LinkError::Handshake(HandshakeError::Preamble(PreambleError::PeerDoesNotSeal))
        ) =>
        {
            "run `rumormq invite` here, and start the peer with --invite-file FILE; or give all nodes a cookie"
        }
        "link_wrong_key" => {
            "give both nodes the same cookie (--cookie-file), or run `rumormq invite` on a member and start the other node with --invite-file FILE"
        }
        "link_mode" => {
            "give all nodes certificates for TLS between nodes (--cluster-tls-...), or none of them"
        }
        "link_tls" => "check the certificates and authorities of both nodes (--cluster-tls-...)",
        "link_other_node" => "give the peer a certificate for its own name",
        "link_other_cluster" => "give both the same --cluster-name, or remove one from the other's --join",
        "link_no_common_protocol" => "upgrade the older of the two",
        "link_same_name" => "start one of the two under another --node",
        "link_not_admitted" => {
            "remove members that are permanently gone with `rumormq leave`; a cluster has at most 500"
        }
        "link_late" | "link_crowded_out" => {
            "check the network between the two, and who else connects to the cluster port"
        }
        // The remaining reasons mean that the peer does not speak the cluster protocol.
        _ => "check what connects to the cluster port, and that --join names one, not a port for clients",
    })
}

/// Returns what an operator can do about a seed to which no connection opens.
pub(crate) fn advice_for_failed_connect(error: &io::Error, address: SocketAddr) -> &'static str {
    match error.kind() {
        io::ErrorKind::ConnectionRefused if address.ip().is_loopback() => {
            "start that node, or check that --join names its cluster address"
        }
        io::ErrorKind::ConnectionRefused => {
            "no node runs there, or it listens only on loopback, as it does by default: start it, with --new-cluster if it \
             has no cluster yet, run `rumormq invite` there, and start this node with --invite-file FILE"
        }
        _ => {
            "check that --join names a machine that runs, and that firewalls let TCP and UDP through to its cluster port"
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_complaint_is_logged_once_a_minute() {
        let refusal_log = RefusalLog::default();
        let start = Instant::now();
        let at = |port| SocketAddr::from(([10, 0, 0, 1], port));
        assert!(refusal_log.is_news(at(7), true, "a", start));
        assert!(!refusal_log.is_news(at(7), true, "a", start));
        assert!(refusal_log.is_news(at(7), true, "b", start) && refusal_log.is_news(at(8), true, "a", start));
        assert!(refusal_log.is_news(at(50_001), false, "a", start));
        assert!(!refusal_log.is_news(at(50_002), false, "a", start + REFUSAL_WARNING_EVERY / 2));
        assert!(refusal_log.is_news(at(50_003), false, "a", start + REFUSAL_WARNING_EVERY));
        for port in 0..1000 {
            refusal_log.is_news(at(port), true, "c", start + REFUSAL_WARNING_EVERY);
        }
        assert_eq!(refusal_log.logged.lock().count(), REMEMBERED_REFUSALS_MAX);
    }
}
