//! Stale sessions: their nodes could not be reached when the clients connected elsewhere. Such a node offers its
//! session when it can be reached, and the newer session gets the messages that the client may not have. So no stale
//! session is expected once every node has been reachable for a while.

use std::time::{Duration, Instant};

use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};

/// The most clients for which an older session on another node is expected individually. Beyond that, one is expected
/// for all.
const EXPECTED_STALE_SESSIONS_MAX: usize = 100_000;
/// The most clients for which one tick ends the wait for an older session from another node.
const STALE_SESSION_EXPIRIES_PER_TICK: usize = 4000;
/// How long all nodes must be reachable before no older session is expected any more. A broken link is noticed within
/// this time.
const STALE_SESSION_OFFER_TIMEOUT: Duration = Duration::from_secs(5);

/// The clients of which another node may still offer an older session.
#[derive(Debug)]
pub struct ExpectedStaleSessions {
    /// For each client, the time by which its older session should be offered. The entry expires `STALE_SESSION_OFFER_TIMEOUT` later.
    clients: ExpiringMap<Box<str>, Instant>,
    /// The time until which an older session is expected for every client, listed or not.
    all_until: Option<Instant>,
    /// Since when every node has been reachable.
    together: Option<Instant>,
}

impl Default for ExpectedStaleSessions {
    fn default() -> ExpectedStaleSessions {
        let clients = ExpiringMap::new(EXPECTED_STALE_SESSIONS_MAX, WhenFull::Refuse);
        ExpectedStaleSessions { clients, all_until: None, together: None }
    }
}

impl ExpectedStaleSessions {
    /// Notes that another node may still offer an older session of the client.
    pub fn expect(&mut self, client: &str, now: Instant) {
        self.expect_offer_until(client, now, now);
    }

    /// Notes that other nodes may still offer an older session of any client.
    pub fn expect_all(&mut self, now: Instant) {
        self.all_until = self.all_until.max(Some(now + STALE_SESSION_OFFER_TIMEOUT));
    }

    /// Notes a client whose stale session may be offered as late as `due`.
    pub(super) fn expect_offer_until(&mut self, client: &str, due: Instant, now: Instant) {
        let due = self.clients.peek(client).map_or(due, |former| due.max(*former));
        if !self.clients.insert(client.into(), due, due + STALE_SESSION_OFFER_TIMEOUT, now) {
            self.expect_all(due);
        }
    }

    /// Returns whether an older session of the client is expected.
    pub fn contains(&self, client: &str) -> bool {
        self.contains_all() || self.clients.peek(client).is_some()
    }

    /// Returns whether an older session is expected of every client.
    pub fn contains_all(&self) -> bool {
        self.all_until.is_some()
    }

    /// Returns whether an older session of any client is expected, or `None` while some node is unreachable.
    pub fn has_any_while_together(&self) -> Option<bool> {
        self.together.map(|_| self.contains_all() || self.clients.count() > 0)
    }

    /// Removes and returns the clients for which no older session is expected any more. Also returns whether the
    /// expectation for all unlisted clients has just ended. Offers may be late by `slack`.
    pub fn take_no_longer_expected(
        &mut self,
        reaches_all: bool,
        slack: Duration,
        now: Instant,
    ) -> (Vec<Box<str>>, bool) {
        self.together = reaches_all.then(|| self.together.unwrap_or(now));
        if self.together.is_none_or(|since| now < since + STALE_SESSION_OFFER_TIMEOUT + slack) {
            return (Vec::new(), false);
        }
        let named = std::iter::from_fn(|| self.clients.pop_expired(now));
        let named = named.take(STALE_SESSION_EXPIRIES_PER_TICK).collect();
        (named, self.all_until.take_if(|until| *until <= now).is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_older_session_is_expected_until_all_nodes_are_reachable_for_a_while() {
        let (mut copies, began) = (ExpectedStaleSessions::default(), Instant::now());
        let after = |secs| began + Duration::from_secs(secs);
        copies.expect("x", after(0));
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(0)).0.is_empty());
        assert!(copies.take_no_longer_expected(false, Duration::ZERO, after(4)).0.is_empty());
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(6)).0.is_empty());
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(10)).0.is_empty());
        copies.expect("y", after(10));
        assert_eq!(copies.take_no_longer_expected(true, Duration::ZERO, after(11)).0, ["x".into()]);
        assert!(copies.take_no_longer_expected(true, Duration::ZERO, after(14)).0.is_empty());
        assert_eq!(copies.take_no_longer_expected(true, Duration::ZERO, after(15)).0, ["y".into()]);
    }

    #[test]
    fn a_full_table_expects_a_stale_session_of_every_client() {
        let (mut table, now) = (ExpectedStaleSessions::default(), Instant::now());
        (0..EXPECTED_STALE_SESSIONS_MAX).for_each(|number| table.expect(&number.to_string(), now));
        assert!(!table.contains("further"));
        table.expect("further", now);
        assert!(!table.take_no_longer_expected(true, Duration::ZERO, now).1 && table.contains("further"));
        assert!(
            table.take_no_longer_expected(true, Duration::ZERO, now + STALE_SESSION_OFFER_TIMEOUT).1
                && !table.contains("further")
        );
    }
}
