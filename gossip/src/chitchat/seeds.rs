//! Addresses to contact besides those of the members. A seed may lead to a cluster, or to the other side of a long partition.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tokio::net::lookup_host;
use tokio::sync::watch;

use super::heard::HeardAddresses;

/// Most addresses that seeds may resolve to.
const RESOLVED_SEED_ADDRESSES_MAX: usize = 1024;
/// Number of seeds that a node without live members contacts at once.
const SEED_FAN_OUT_WHEN_ALONE: usize = 3;
/// The gossip intervals between two contacts while there are live members. Each contact adds one, up to the second number. A node
/// that is alone begins with one, and ends with the first number.
const SEED_CONTACT_BACKOFF_ROUNDS: (u32, u32) = (10, 64);
/// A seed that has answered is another address of a member, and is left alone for this time.
const ANSWERED_SEED_COOLDOWN: Duration = Duration::from_secs(120);
const SEED_RESOLVE_EVERY: Duration = Duration::from_secs(60);
const SEED_RESOLVE_RETRY_EVERY: Duration = Duration::from_secs(5);

pub(super) struct Seeds {
    me: SocketAddr,
    interval: Duration,
    resolved: watch::Receiver<Vec<SocketAddr>>,
    /// The seeds at which no member is contacted anyway.
    strangers: Vec<SocketAddr>,
    is_alone: bool,
    next: usize,
    /// The contacts since the strangers have changed, and the time of the last one.
    contacts: u32,
    contacted: Option<Instant>,
}

impl Seeds {
    pub(super) fn new(
        me: SocketAddr,
        interval: Duration,
        resolved: watch::Receiver<Vec<SocketAddr>>,
    ) -> Seeds {
        Seeds {
            me,
            interval,
            resolved,
            strangers: Vec::new(),
            is_alone: true,
            next: 0,
            contacts: 0,
            contacted: None,
        }
    }

    /// Waits until the seeds have been resolved again. Then call [`Seeds::handle_members`].
    pub(super) async fn changed(&mut self) {
        if self.resolved.changed().await.is_err() {
            std::future::pending().await
        }
    }

    /// Handles the addresses of the members, and whether all of them are dead.
    pub(super) fn handle_members(&mut self, members: &BTreeSet<SocketAddr>, is_alone: bool, now: Instant) {
        let mut strangers = self.resolved.borrow().clone();
        strangers.retain(|seed| *seed != self.me && !members.contains(seed));
        if (&strangers, is_alone) != (&self.strangers, self.is_alone) {
            (self.strangers, self.is_alone, self.contacts) = (strangers, is_alone, 0);
            self.contacted = self.contacted.or((!is_alone).then_some(now));
        }
    }

    /// Returns the time of the next contact. `pause` is that of the network.
    pub(super) fn poll_timeout(&self, pause: Duration, now: Instant) -> Option<Instant> {
        let intervals = match self.is_alone {
            true => (1 + self.contacts).min(SEED_CONTACT_BACKOFF_ROUNDS.0),
            false => (SEED_CONTACT_BACKOFF_ROUNDS.0 + self.contacts).min(SEED_CONTACT_BACKOFF_ROUNDS.1),
        };
        let due = self.contacted.map_or(now, |at| at + (self.interval + pause / 2) * intervals);
        (!self.strangers.is_empty()).then_some(due)
    }

    /// Returns the addresses to contact now, in turn.
    pub(super) fn poll_targets(
        &mut self,
        heard: &HeardAddresses,
        pause: Duration,
        now: Instant,
    ) -> Vec<SocketAddr> {
        if self.poll_timeout(pause, now).is_none_or(|at| now < at) {
            return Vec::new();
        }
        (self.contacts, self.contacted) = ((self.contacts + 1).min(SEED_CONTACT_BACKOFF_ROUNDS.1), Some(now));
        let is_silent =
            |seed: SocketAddr| heard.spell(seed).is_none_or(|it| now >= it.last + ANSWERED_SEED_COOLDOWN);
        let is_urgent = self.is_alone || self.contacts <= SEED_CONTACT_BACKOFF_ROUNDS.0;
        let due = Vec::from_iter(self.strangers.iter().copied().filter(|seed| is_urgent || is_silent(*seed)));
        let at_once = if self.is_alone { SEED_FAN_OUT_WHEN_ALONE } else { 1 }.min(due.len());
        let first = self.next.checked_rem(due.len()).unwrap_or(0);
        self.next = first + at_once;
        due.into_iter().cycle().skip(first).take(at_once).collect()
    }
}

/// Resolves seeds periodically, and at once when they change, until the receiver is dropped. Host names may change
/// their addresses and take time to resolve; seeds given as addresses do not wait for them.
pub(super) async fn keep_resolving_seeds(
    mut seeds: watch::Receiver<Vec<String>>,
    resolved: watch::Sender<Vec<SocketAddr>>,
) {
    loop {
        let all = seeds.borrow_and_update().clone();
        let mut addresses = BTreeSet::new();
        let mut names = Vec::new();
        for seed in all {
            match seed.parse() {
                Ok(address) => drop(addresses.insert(address)),
                Err(_) => names.push(seed),
            }
        }
        let tell = |addresses: &BTreeSet<SocketAddr>| {
            resolved.send_replace(addresses.iter().take(RESOLVED_SEED_ADDRESSES_MAX).copied().collect());
        };
        if !addresses.is_empty() {
            tell(&addresses);
        }
        let mut failed = false;
        for name in &names {
            match lookup_host(name).await {
                Ok(found) => addresses.extend(found),
                Err(error) => {
                    failed = true;
                    tracing::warn!(seed = %name, %error, "cannot resolve a seed: check the name and the DNS server");
                }
            }
        }
        // If a name cannot be resolved now, its previous addresses are better than none.
        if !(addresses.is_empty() && failed) {
            tell(&addresses);
        }
        let pause = if failed { SEED_RESOLVE_RETRY_EVERY } else { SEED_RESOLVE_EVERY };
        tokio::select! {
            () = tokio::time::sleep(pause), if !names.is_empty() => {}
            changed = seeds.changed() => if changed.is_err() { return },
            () = resolved.closed() => return,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(port: u16) -> SocketAddr {
        ([127, 0, 0, 1], port).into()
    }

    /// Returns the ports that a node at port 1, with a member at port 2, contacts within so many gossip intervals.
    fn contacted(seeds: u16, is_alone: bool, intervals: u32) -> Vec<u16> {
        let (start, interval) = (Instant::now(), Duration::from_millis(150));
        let mut seeds =
            Seeds::new(address(1), interval, watch::channel((1..=seeds).map(address).collect()).1);
        seeds.handle_members(&[address(2)].into(), is_alone, start);
        let at =
            |count| seeds.poll_targets(&HeardAddresses::default(), Duration::ZERO, start + interval * count);
        (0..intervals).flat_map(at).map(|seed| seed.port()).collect()
    }

    #[test]
    fn a_lonely_node_tries_all_its_seeds_in_turn_but_not_itself() {
        assert_eq!(contacted(6, true, 3), [3, 4, 5, 6, 3, 4]);
    }

    #[test]
    fn a_node_with_live_members_tries_only_other_seeds_and_rarely() {
        assert_eq!(contacted(3, false, 30), [3; 2]);
        assert_eq!(contacted(2, false, 30), [0; 0]);
    }

    #[tokio::test]
    async fn seeds_are_resolved_when_they_change() {
        let (seeds, given) =
            watch::channel(vec!["127.0.0.1:1".to_owned(), "no.such.name.invalid:1".to_owned()]);
        let (sender, mut resolved) = watch::channel(Vec::new());
        let task = tokio::spawn(keep_resolving_seeds(given, sender));
        resolved.wait_for(|found| *found == [address(1)]).await.unwrap();
        seeds.send_replace(vec!["127.0.0.1:2".to_owned(), "127.0.0.1:3".to_owned()]);
        resolved.wait_for(|found| *found == [address(2), address(3)]).await.unwrap();
        drop(seeds);
        task.await.unwrap();
    }
}
