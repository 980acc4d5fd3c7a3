//! The members that this node has met, with their addresses. A node that knows no live member tries these. The module
//! does no I/O; `now` is an argument.
//!
//! A member with a data directory stays until it leaves, or an operator has it forgotten. So both sides of a partition
//! find each other after any time, even if no seed connects them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

use crate::cluster::sites::MULTI_SITE_MEMBERS_MAX;
use crate::store::{KnownPeer, MemberDiscoveryHints};

/// Most members in the list, as many as a cluster may have. Beyond that, the one that was met longest ago is removed.
const MAX_PEERS: usize = MULTI_SITE_MEMBERS_MAX;

/// The most addresses kept for a member in each of two lists: those that have worked, and untried ones.
const MEMBER_ADDRESS_HINTS_MAX: usize = 4;

/// The members that this node has been in contact with, also before a restart, and their addresses.
#[derive(Debug)]
pub struct KnownPeers {
    peers: BTreeMap<NodeName, KnownPeerEntry>,
    /// The members that were removed, and not met since. A peer that has not heard of that may still name them.
    removed: BTreeSet<NodeName>,
    /// How long a member without a data directory stays after it was last met.
    keep_for: Duration,
}

#[derive(Debug)]
struct KnownPeerEntry {
    address: String,
    last_seen_ms: u64,
    /// When the member was last met, by the monotonic clock. For members from before a restart, it is the start of this
    /// process, so that there is time to meet them again, or `None` if they had been missing for long by then.
    met: Option<Instant>,
    hints: MemberDiscoveryHints,
}

impl KnownPeerEntry {
    fn is_met_within(&self, time: Duration, now: Instant) -> bool {
        self.met.is_some_and(|met| now.saturating_duration_since(met) < time)
    }
}

impl KnownPeers {
    /// Creates the list with the members from before a restart.
    pub fn new(
        former: Vec<KnownPeer>,
        mut hints: BTreeMap<NodeName, MemberDiscoveryHints>,
        keep_for: Duration,
        now: Instant,
    ) -> KnownPeers {
        let last_ms = former.iter().map(|peer| peer.last_seen_ms).max().unwrap_or_default();
        let known = |KnownPeer { name, address, last_seen_ms, .. }| {
            // Earlier releases have stored one address, which may be the only one that works.
            let hints = hints.remove(&name).unwrap_or_else(|| MemberDiscoveryHints {
                worked: address.parse().into_iter().collect(),
                ..MemberDiscoveryHints::default()
            });
            let is_recent = last_seen_ms == 0 || Duration::from_millis(last_ms - last_seen_ms) < keep_for;
            (name, KnownPeerEntry { address, last_seen_ms, met: is_recent.then_some(now), hints })
        };
        KnownPeers { peers: former.into_iter().map(known).collect(), removed: BTreeSet::new(), keep_for }
    }

    /// Notes that a member is present. Returns `true` if it is new or has another address than before.
    pub fn note(&mut self, name: &NodeName, address: &str, now: Instant, now_ms: u64) -> bool {
        let hints = self.hints(name).cloned().unwrap_or_default();
        let known =
            KnownPeerEntry { address: address.to_owned(), last_seen_ms: now_ms, met: Some(now), hints };
        self.removed.remove(name);
        let before = self.peers.insert(name.clone(), known);
        if self.peers.len() > MAX_PEERS {
            let oldest = self.peers.iter().min_by_key(|(_, known)| (known.met, known.last_seen_ms));
            if let Some(oldest) = oldest.map(|(name, _)| name.clone()) {
                self.peers.remove(&oldest);
            }
        }
        before.is_none_or(|before| before.address != address)
    }

    /// Notes a link to a member. `dialled` is the address at which this node has reached it.
    pub fn note_link(&mut self, name: &NodeName, dialled: Option<SocketAddr>) {
        for (other, KnownPeerEntry { hints, .. }) in &mut self.peers {
            hints.worked.retain(|address| Some(*address) != dialled);
            if other == name {
                hints.worked.splice(..0, dialled);
                hints.worked.truncate(MEMBER_ADDRESS_HINTS_MAX);
                hints.was_linked = true;
            }
        }
    }

    /// Notes a member's further addresses, and whether it has no data directory, as far as these are known.
    pub fn note_announced(&mut self, name: &NodeName, addresses: Vec<SocketAddr>, is_diskless: Option<bool>) {
        let Some(KnownPeerEntry { hints, .. }) = self.peers.get_mut(name) else { return };
        hints.is_diskless = is_diskless.unwrap_or(hints.is_diskless);
        if !addresses.is_empty() {
            hints.untried = addresses
                .into_iter()
                .filter(|it| !hints.worked.contains(it))
                .take(MEMBER_ADDRESS_HINTS_MAX)
                .collect();
        }
    }

    /// Returns a member's further addresses, whether it was ever linked, and whether it has a data directory.
    pub fn hints(&self, name: &NodeName) -> Option<&MemberDiscoveryHints> {
        self.peers.get(name).map(|known| &known.hints)
    }

    /// Returns all addresses of a member, the most likely one first.
    pub fn addresses_of(&self, name: &NodeName) -> Vec<String> {
        let Some(KnownPeerEntry { address, hints, .. }) = self.peers.get(name) else { return Vec::new() };
        let others = hints.worked.iter().chain(&hints.untried).map(ToString::to_string);
        [address.clone()].into_iter().chain(others.filter(|it| it != address)).collect()
    }

    /// Returns whether a member is in the list.
    pub fn contains(&self, name: &NodeName) -> bool {
        self.peers.contains_key(name)
    }

    /// Sets the time of the last contact with a member to now, if the member is in the list.
    pub fn renew(&mut self, name: &NodeName, now: Instant, now_ms: u64) {
        if let Some(known) = self.peers.get_mut(name) {
            (known.met, known.last_seen_ms) = (Some(now), now_ms);
        }
    }

    /// Removes a member that has left for good. Returns `true` if it was known.
    pub fn remove(&mut self, name: &NodeName) -> bool {
        debug_assert!(self.removed.len() <= MAX_PEERS, "the list of removed members exceeds its limit");
        if self.removed.len() == MAX_PEERS {
            self.removed.pop_first();
        }
        self.removed.insert(name.clone());
        self.peers.remove(name).is_some()
    }

    /// Lets a member that has joined again no longer count as removed.
    pub fn readmit(&mut self, name: &NodeName) {
        self.removed.remove(name);
    }

    /// Returns whether a member was removed, and has not been met since.
    pub fn is_removed(&self, name: &NodeName) -> bool {
        self.removed.contains(name)
    }

    /// Returns whether any member was removed, and has not been met since.
    pub fn has_removed(&self) -> bool {
        !self.removed.is_empty()
    }

    /// Removes the members without a data directory that were not met for too long. Returns `true` if there were any.
    pub fn expire(&mut self, now: Instant) -> bool {
        let before = self.peers.len();
        self.peers.retain(|_, known| !known.hints.is_diskless || known.is_met_within(self.keep_for, now));
        self.peers.len() != before
    }

    /// Returns the names of the members that were met within this time.
    pub fn met_within(&self, time: Duration, now: Instant) -> impl Iterator<Item = &NodeName> {
        self.peers.iter().filter(move |(_, known)| known.is_met_within(time, now)).map(|(name, _)| name)
    }

    /// Returns the names and addresses of the members.
    pub fn addresses(&self) -> impl Iterator<Item = (&NodeName, &str)> {
        self.peers.iter().map(|(name, known)| (name, known.address.as_str()))
    }

    /// Returns all members by name, without their sites.
    pub fn all(&self) -> Vec<KnownPeer> {
        let peer = |(name, known): (&NodeName, &KnownPeerEntry)| KnownPeer {
            name: name.clone(),
            address: known.address.clone(),
            last_seen_ms: known.last_seen_ms,
            site: None,
        };
        self.peers.iter().map(peer).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: Duration = Duration::from_secs(24 * 3600);

    fn name(number: usize) -> NodeName {
        NodeName::parse(&format!("n{number}@h")).unwrap()
    }

    fn addresses(known: &KnownPeers) -> Vec<&str> {
        known.addresses().map(|(_, address)| address).collect()
    }

    #[test]
    fn only_a_new_name_or_address_is_a_change() {
        let now = Instant::now();
        let mut known = KnownPeers::new(Vec::new(), BTreeMap::new(), DAY, now);
        assert!(known.note(&name(1), "a:1", now, 1));
        assert!(!known.note(&name(1), "a:1", now + DAY / 2, 2));
        assert_eq!(known.all()[0].last_seen_ms, 2);
        assert!(known.note(&name(1), "b:1", now + DAY / 2, 3), "it has moved");
        assert_eq!(addresses(&known), ["b:1"]);
        assert!(known.remove(&name(1)));
        assert!(!known.remove(&name(1)));
    }

    #[test]
    fn only_a_peer_without_a_data_directory_expires() {
        let now = Instant::now();
        // Last seen in 1970: this machine was off for a long time, and the others may have been, too.
        let former = KnownPeer { site: None, name: name(1), address: "a:1".to_owned(), last_seen_ms: 5 };
        let mut known = KnownPeers::new(vec![former.clone()], BTreeMap::new(), DAY, now);
        known.note(&name(2), "b:1", now, 9);
        assert!(!known.expire(now + DAY / 2));
        assert_eq!(known.all()[0], former);
        known.note(&name(2), "b:1", now + DAY / 2, 9);
        assert!(!known.expire(now + 1000 * DAY));
        known.note_announced(&name(1), Vec::new(), Some(true));
        assert!(!known.expire(now + DAY / 2), "the time counts from the start of this process");
        assert!(known.expire(now + DAY));
        assert_eq!(addresses(&known), ["b:1"]);
    }

    #[test]
    fn an_address_that_has_worked_stays_until_another_member_answers_there() {
        let (now, outer) = (Instant::now(), "192.0.2.1:1".parse().ok());
        let mut known = KnownPeers::new(Vec::new(), BTreeMap::new(), DAY, now);
        known.note(&name(1), "192.0.2.1:1", now, 1);
        known.note_link(&name(1), outer);
        known.note(&name(1), "10.0.0.1:1", now, 2);
        assert_eq!(known.addresses_of(&name(1)), ["10.0.0.1:1", "192.0.2.1:1"]);
        known.note_link(&name(2), outer);
        assert_eq!(known.addresses_of(&name(1)), ["10.0.0.1:1"]);
    }

    #[test]
    fn the_peer_that_was_met_longest_ago_makes_room() {
        let now = Instant::now();
        let mut known = KnownPeers::new(Vec::new(), BTreeMap::new(), DAY, now);
        for number in 0..=MAX_PEERS {
            known.note(&name(number), "a:1", now + Duration::from_secs(number as u64), number as u64);
        }
        let all = known.all();
        assert_eq!(all.len(), MAX_PEERS);
        assert!(all.iter().all(|peer| peer.name != name(0)));
    }
}
