//! Where and when the members were met. A node that knows no live member tries these addresses.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;
use rumormq_storage::store::{KnownPeer, MemberDiscoveryHints, StoredMembers};

use super::{Member, Roster};
use crate::sites::MULTI_SITE_MEMBERS_MAX;

/// The most addresses kept for a member in each of two lists: those that have worked, and untried ones.
const MEMBER_ADDRESS_HINTS_MAX: usize = 4;

/// The time for which a member that has fallen silent may still count as alive.
const DEATH_NOTICED_WITHIN_MS: u64 = 30_000;

#[derive(Clone, Debug)]
pub(super) struct Contact {
    address: String,
    last_seen_ms: u64,
    /// When the member was last met, by the monotonic clock. For members from before a restart, it is the start of this
    /// process, so that there is time to meet them again, or `None` if they had been missing for long by then.
    met: Option<Instant>,
    /// Like `last_seen_ms`, but it does not advance while the member is only awaited.
    heard_ms: u64,
    /// The last gap in `heard_ms` that was long enough for one of the two nodes to forget the other.
    absence_ms: Option<(u64, u64)>,
    hints: MemberDiscoveryHints,
}

impl Contact {
    pub fn restore(
        stored: &StoredMembers,
        search_for: Duration,
        now: Instant,
    ) -> impl Iterator<Item = (NodeName, Contact)> {
        let last_ms = stored.peers.iter().map(|peer| peer.last_seen_ms).max().unwrap_or_default();
        stored.peers.iter().cloned().map(move |KnownPeer { name, address, last_seen_ms, .. }| {
            // Earlier releases have stored one address, which may be the only one that works.
            let hints = stored.hints.get(&name).cloned().unwrap_or_else(|| MemberDiscoveryHints {
                worked: address.parse().into_iter().collect(),
                ..MemberDiscoveryHints::default()
            });
            let is_recent = last_seen_ms == 0 || Duration::from_millis(last_ms - last_seen_ms) < search_for;
            (
                name,
                Contact {
                    address,
                    last_seen_ms,
                    met: is_recent.then_some(now),
                    heard_ms: last_seen_ms,
                    absence_ms: None,
                    hints,
                },
            )
        })
    }

    /// Returns the beginning and the end of the member's present absence, or of one that has ended lately. A short one does
    /// not count.
    fn absence(&self, forget_after: Duration, now_ms: u64) -> Option<(u64, u64)> {
        let is_long =
            |since_ms: u64| Duration::from_millis(now_ms.saturating_sub(since_ms)) >= forget_after / 2;
        is_long(self.heard_ms)
            .then_some((self.heard_ms, now_ms))
            .or(self.absence_ms.filter(|it| !is_long(it.1)))
    }

    pub fn renew(&mut self, now: Instant, now_ms: u64) {
        (self.met, self.last_seen_ms) = (Some(now), now_ms);
    }
}

impl Member {
    pub(super) fn is_met_within(&self, time: Duration, now: Instant) -> bool {
        self.contact
            .as_ref()
            .and_then(|it| it.met)
            .is_some_and(|met| now.saturating_duration_since(met) < time)
    }

    pub(super) fn is_diskless(&self) -> bool {
        self.contact.as_ref().is_some_and(|it| it.hints.is_diskless)
    }

    pub(super) fn is_persistent(&self) -> bool {
        self.contact.as_ref().is_some_and(|it| !it.hints.is_diskless)
    }
}

impl Roster {
    /// Handles a member that is at this address. Returns `true` if it is new or has another address than before. If there
    /// are too many, the member that was met longest ago makes room.
    pub(crate) fn handle_contact(
        &mut self,
        name: &NodeName,
        address: &str,
        now: Instant,
        now_ms: u64,
    ) -> bool {
        if *name == self.me || self.has_left(name) {
            return false;
        }
        let contact = &mut self.members.entry(name.clone()).or_default().contact;
        let is_news = contact.as_ref().is_none_or(|before| before.address != address);
        let absence_ms = contact.as_ref().and_then(|it| it.absence(self.times.forget_after, now_ms));
        let hints = contact.take().map(|it| it.hints).unwrap_or_default();
        *contact = Some(Contact {
            address: address.to_owned(),
            last_seen_ms: now_ms,
            met: Some(now),
            heard_ms: now_ms,
            absence_ms,
            hints,
        });
        if self.members.len() > MULTI_SITE_MEMBERS_MAX {
            let outside = self.members.iter().filter(|(_, it)| it.starts.is_empty());
            let oldest =
                outside.min_by_key(|(_, it)| it.contact.as_ref().map(|it| (it.met, it.last_seen_ms)));
            oldest.map(|(name, _)| name.clone()).inspect(|name| _ = self.members.remove(name));
        }
        is_news
    }

    /// Handles a link to a member. `dialled` is the address at which this node has reached it.
    pub(crate) fn handle_link(&mut self, name: &NodeName, dialled: Option<SocketAddr>) {
        for (other, member) in &mut self.members {
            let Some(Contact { hints, .. }) = &mut member.contact else { continue };
            hints.worked.retain(|address| Some(*address) != dialled);
            if other == name {
                hints.worked.splice(..0, dialled);
                hints.worked.truncate(MEMBER_ADDRESS_HINTS_MAX);
                hints.was_linked = true;
            }
        }
    }

    /// Handles a member's further addresses, and whether it has no data directory, as far as these are known.
    pub(crate) fn handle_announced(
        &mut self,
        name: &NodeName,
        addresses: Vec<SocketAddr>,
        is_diskless: Option<bool>,
    ) {
        let Some(Contact { hints, .. }) = self.members.get_mut(name).and_then(|it| it.contact.as_mut())
        else {
            return;
        };
        hints.is_diskless = is_diskless.unwrap_or(hints.is_diskless);
        if !addresses.is_empty() {
            let untried = addresses.into_iter().filter(|it| !hints.worked.contains(it));
            hints.untried = untried.take(MEMBER_ADDRESS_HINTS_MAX).collect();
        }
    }

    /// Stops looking for the members without a data directory that were not met for too long, or have stopped cleanly and
    /// are no longer in the replicated sets. Returns `true` if there were any.
    pub(crate) fn handle_expiry(&mut self, now: Instant) -> bool {
        let mut has_any = false;
        for member in self.members.values_mut().filter(|it| it.is_diskless()) {
            let has_ended = member.stop.is_some() && member.starts.is_empty() && !member.has_unknown_routes;
            if has_ended || !member.is_met_within(self.times.search_for, now) {
                (member.contact, has_any) = (None, true);
                member.missing.take_if(|_| member.starts.is_empty());
            }
        }
        self.remove_empty_records();
        has_any
    }

    /// Returns a member's further addresses, whether it was ever linked, and whether it has a data directory.
    pub fn hints(&self, name: &NodeName) -> Option<&MemberDiscoveryHints> {
        Some(&self.members.get(name)?.contact.as_ref()?.hints)
    }

    /// Returns about when a member was last alive, in milliseconds since 1970, and rather earlier.
    pub fn last_heard_ms(&self, name: &NodeName) -> Option<u64> {
        Some(self.members.get(name)?.contact.as_ref()?.heard_ms.saturating_sub(DEATH_NOTICED_WITHIN_MS))
    }

    /// Returns when the longest partition has begun that may have made members forget this node just now.
    pub fn apart_since_ms(&self, now_ms: u64) -> Option<u64> {
        self.contacts()
            .filter_map(|(_, it)| Some(it.absence(self.times.forget_after, now_ms)?.0))
            .min()
            .map(|it| it.saturating_sub(DEATH_NOTICED_WITHIN_MS))
    }

    /// Returns all addresses of a member, the most likely one first.
    pub(crate) fn addresses_of(&self, name: &NodeName) -> Vec<String> {
        let Some(Contact { address, hints, .. }) = self.members.get(name).and_then(|it| it.contact.as_ref())
        else {
            return Vec::new();
        };
        let others = hints.worked.iter().chain(&hints.untried).map(ToString::to_string);
        [address.clone()].into_iter().chain(others.filter(|it| it != address)).collect()
    }

    /// Returns the names and addresses of the members that were ever met.
    pub fn addresses(&self) -> impl Iterator<Item = (&NodeName, &str)> {
        self.contacts().map(|(name, contact)| (name, contact.address.as_str()))
    }

    /// Returns the members that were met within this time. A member from before a restart counts as met at the start.
    pub fn met_within(&self, time: Duration, now: Instant) -> impl Iterator<Item = &NodeName> {
        self.members.iter().filter(move |(_, it)| it.is_met_within(time, now)).map(|(name, _)| name)
    }

    /// Returns the members that were met within `forget_after`.
    pub fn recent(&self, now: Instant) -> BTreeSet<NodeName> {
        self.met_within(self.times.forget_after, now).cloned().collect::<BTreeSet<_>>()
    }

    /// Returns all other members, also those with a data directory that have been missing for any time.
    pub fn all(&self, now: Instant) -> BTreeSet<NodeName> {
        let mut names = self.current(now);
        names.extend(self.outside_sets().cloned());
        names
    }

    /// Returns the members that were ever met, without their sites.
    pub fn peers(&self) -> Vec<KnownPeer> {
        let peer = |(name, contact): (&NodeName, &Contact)| KnownPeer {
            name: name.clone(),
            address: contact.address.clone(),
            last_seen_ms: contact.last_seen_ms,
            site: None,
        };
        self.contacts().map(peer).collect()
    }

    /// Returns what the next start needs, without the sites and the departures.
    pub fn to_stored(&self) -> StoredMembers {
        let names = || self.contacts().map(|(name, _)| name);
        StoredMembers {
            peers: self.peers(),
            departed: Vec::new(),
            last_starts: names().filter_map(|name| self.last_start(name)).collect(),
            hints: self
                .contacts()
                .map(|(name, it)| (name.clone(), it.hints.clone()))
                .collect::<BTreeMap<_, _>>(),
            stops: names()
                .filter_map(|name| Some((name.clone(), self.stop_of(name)?.clone())))
                .collect::<BTreeMap<_, _>>(),
        }
    }

    fn contacts(&self) -> impl Iterator<Item = (&NodeName, &Contact)> {
        self.members.iter().filter_map(|(name, it)| Some((name, it.contact.as_ref()?)))
    }
}
