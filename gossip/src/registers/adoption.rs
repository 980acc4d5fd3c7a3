//! Adoption: the entries of a dropped incarnation stay readable, and a survivor takes over each of them.
//!
//! All survivors compute the same order of survivors for a key, by hash. The first one takes the entry over at once. It
//! may be gone, or may never have had the entry; then the others follow one by one. If two survivors see different
//! members and take over the same entry, no harm is done: both copies are equal, and the lower one is pruned.

use std::hash::Hasher;
use std::time::{Duration, Instant};

use siphasher::sip::SipHasher13;

use super::{
    EntryLocation, MAINTENANCE_BATCH_ENTRIES_MAX, MAINTENANCE_BATCH_PAUSE, ORPHAN_ENTRIES_SLOT, Orphans,
    RankedEntry, StampedSetIndex,
};
use crate::element::Element;
use crate::entry::Entry;
use crate::incarnation_id::{IncarnationId, NodeName};
use crate::set::ReplicatedSet;

/// An entry whose lane was dropped.
#[derive(Clone, Debug)]
pub(super) struct OrphanedEntry {
    pub element: Element,
    pub writer: IncarnationId,
    /// The owner of that lane.
    pub lane: IncarnationId,
    pub since: Instant,
}

impl StampedSetIndex {
    pub(super) fn add_orphan(&mut self, hash: u32, orphan: OrphanedEntry) {
        self.next_adoption.get_or_insert(orphan.since);
        self.orphans.insert(self.next_orphan, orphan);
        self.put(EntryLocation { hash, slot: ORPHAN_ENTRIES_SLOT, dot: self.next_orphan });
        self.next_orphan += 1;
    }

    /// Returns whether the entries of a dropped incarnation stay.
    pub fn adopts(&self) -> bool {
        self.policy == Orphans::Adopted
    }

    /// Makes orphans of the winners that only this lane has. The lane stays for now, but not all nodes get it.
    pub fn orphan_lane(&mut self, set: &ReplicatedSet, incarnation_id: &IncarnationId, now: Instant) {
        let lane = set.lane(incarnation_id).filter(|_| self.adopts());
        let Some((lane, slot)) = lane.zip(self.slot_of(set, incarnation_id)) else { return };
        for (dot, element) in lane.elements() {
            let hash = self.hash(element.key());
            let location = EntryLocation { hash, slot, dot };
            let Some(own) = RankedEntry::in_lane(location, incarnation_id, element) else { continue };
            if self
                .lasting_entries_of_key(set, hash, element.key())
                .all(|it| it.location == location || it.write() < own.write())
            {
                let writer = own.header.writer(incarnation_id);
                self.add_orphan(
                    hash,
                    OrphanedEntry {
                        element: element.clone(),
                        writer,
                        lane: incarnation_id.clone(),
                        since: now,
                    },
                );
            }
        }
    }

    /// Takes over some of the orphans that are this node's turn, with their original stamps. `others` are the other
    /// live members.
    pub fn adopt(
        &mut self,
        set: &mut ReplicatedSet,
        others: &[NodeName],
        patience: Duration,
        tombstone_ttl: Duration,
        now: Instant,
    ) {
        if self.next_adoption.is_none_or(|at| at > now) {
            return;
        }
        let me = set.me().name.clone();
        let falls_to_us = |orphan: &OrphanedEntry| {
            let own = rendezvous_score(&me, orphan.element.key());
            // A new start of the same node may not know what the previous start wrote.
            let ahead = others.iter().filter(|name| **name != orphan.lane.name);
            let ahead =
                ahead.filter(|name| rendezvous_score(name, orphan.element.key()) > own).count() as u32;
            now.saturating_duration_since(orphan.since) >= patience * ahead
        };
        let some: Vec<(u64, bool)> = self
            .orphans
            .range(self.adoption_cursor..)
            .take(MAINTENANCE_BATCH_ENTRIES_MAX)
            .map(|(number, orphan)| (*number, falls_to_us(orphan)))
            .collect();
        self.adoption_cursor = some.last().map_or(0, |(last, _)| last + 1);
        for (number, _) in some.into_iter().filter(|(_, ours)| *ours) {
            let Some(orphan) = self.orphans.get(&number).cloned() else { continue };
            let Some(entry) = Entry::read(&orphan.element) else { continue };
            let (seq, _) = self.write(set, entry.encode_as_adopted(&orphan.writer), now);
            if entry.value().is_none() {
                self.tombstones.cleared(seq, now + tombstone_ttl);
            }
        }
        self.next_adoption = (!self.orphans.is_empty()).then_some(now + MAINTENANCE_BATCH_PAUSE);
    }
}

/// Ranks a node for a key by rendezvous hashing (Thaler and Ravishankar, 1998). The node with the highest score comes
/// first.
fn rendezvous_score(name: &NodeName, key: &[u8]) -> u64 {
    let mut hasher = SipHasher13::new();
    hasher.write(&(name.as_str().len() as u64).to_le_bytes());
    hasher.write(name.as_str().as_bytes());
    hasher.write(key);
    hasher.finish()
}
