//! The winners of a stamped set. Several incarnations write its keys, each in its own lane, and a key reads as a
//! register in which the last write wins.
//!
//! Invariant: the winner of a key is the highest of its entries in all lanes and orphans. Entries are ordered by stamp,
//! then by writer, then tombstones before values (a value that has expired keeps its stamp), then by owner of the lane.
//! So the winner is a function of the lanes alone, and nodes with equal lanes have equal winners. In addition to the
//! lanes, this module keeps only an index and the list of what this node must still remove from its own lane.

mod adoption;
mod tombstones;

use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};
use std::time::{Duration, Instant};

use hashbrown::HashTable;

use crate::element::Element;
use crate::entry::{Entry, EntryHeader};
use crate::hash::LaneKey;
use crate::incarnation_id::{Incarnation, IncarnationId};
use crate::lane::{Change, Lane};
use crate::set::ReplicatedSet;
use crate::stamp::{HybridClock, Stamp};
use adoption::OrphanedEntry;
pub(crate) use tombstones::TombstoneExpiry;
use tombstones::Tombstones;

/// The treatment of entries whose incarnation is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Orphans {
    /// They stay, and another incarnation takes each of them over into its own lane.
    Adopted,
    /// They are dropped with it.
    Dropped,
}

/// The entry of a key that counts.
#[derive(Clone, Debug, PartialEq)]
pub struct Winner {
    /// The writer. It may be dead, or have left for good.
    pub replica: IncarnationId,
    /// The key, the value and the stamp.
    pub entry: Entry,
    /// Whether the entry's lane was dropped and no incarnation has taken the entry over yet, as far as is known here.
    pub orphan: bool,
}

impl Winner {
    fn is_value(&self) -> bool {
        self.entry.value().is_some()
    }
}

/// A callback for each key whose winning value has changed. It gets the previous and the new winner; a tombstone counts
/// as none.
pub(crate) type WinnerCallback<'a> = &'a mut dyn FnMut(Option<Winner>, Option<Winner>);

/// The index and the maintenance state of a stamped set.
pub(crate) struct StampedSetIndex {
    key: LaneKey,
    policy: Orphans,
    /// All entries of all lanes and all orphans, by the hash of the key. It holds no keys, because those are in the
    /// lanes.
    locations: HashTable<EntryLocation>,
    /// The owner of the copy that each slot stands for, beginning with [`FIRST_LANE_COPY_SLOT`].
    slots: Vec<Option<IncarnationId>>,
    orphans: BTreeMap<u64, OrphanedEntry>,
    next_orphan: u64,
    adoption_cursor: u64,
    next_adoption: Option<Instant>,
    /// Beaten entries of the own lane, with the time at which to remove them.
    losers: VecDeque<(Instant, u64)>,
    known_losers: HashSet<u64>,
    tombstones: Tombstones,
    /// Number of keys that have a value.
    count: u64,
}

/// The location of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct EntryLocation {
    /// Part of the key's hash, kept so that growing the table reads no element.
    hash: u32,
    slot: u32,
    /// The dot of the entry in its lane, or its number among the orphans.
    dot: u64,
}

const ORPHAN_ENTRIES_SLOT: u32 = 0;
const OWN_LANE_SLOT: u32 = 1;
const FIRST_LANE_COPY_SLOT: u32 = 2;

/// Spreads the stored part of a hash over all bits that the table uses.
fn spread(hash: u32) -> u64 {
    u64::from(hash).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

/// An entry, prepared for comparison with others of its key.
struct RankedEntry<'a> {
    location: EntryLocation,
    element: &'a Element,
    stamp: Stamp,
    writer: (&'a str, Incarnation),
    /// The owner of the lane; `None` for an orphan.
    owner: Option<&'a IncarnationId>,
    header: EntryHeader<'a>,
    /// The writer, if the entry is an orphan.
    orphaned_by: Option<&'a IncarnationId>,
}

impl<'a> RankedEntry<'a> {
    fn in_lane(
        location: EntryLocation,
        owner: &'a IncarnationId,
        element: &'a Element,
    ) -> Option<RankedEntry<'a>> {
        let header = EntryHeader::read(element)?;
        let writer = header.writer.unwrap_or((owner.name.as_str(), owner.incarnation));
        let stamp = header.stamp;
        Some(RankedEntry { location, element, stamp, writer, owner: Some(owner), header, orphaned_by: None })
    }

    fn of_orphan(location: EntryLocation, orphan: &'a OrphanedEntry) -> Option<RankedEntry<'a>> {
        let header = EntryHeader::read(&orphan.element)?;
        let writer = (orphan.writer.name.as_str(), orphan.writer.incarnation);
        let (element, stamp) = (&orphan.element, header.stamp);
        let orphaned_by = Some(&orphan.writer);
        Some(RankedEntry { location, element, stamp, writer, owner: None, header, orphaned_by })
    }

    /// Returns what identifies the write, whichever lane has its entry.
    fn write(&self) -> (Stamp, (&'a str, Incarnation), bool) {
        (self.stamp, self.writer, self.header.is_tombstone)
    }

    fn rank(&self) -> (impl Ord + use<'a>, Option<&'a IncarnationId>) {
        (self.write(), self.owner)
    }

    fn winner(&self) -> Option<Winner> {
        let incarnation_id = match (self.orphaned_by, self.owner) {
            (Some(writer), _) => writer.clone(),
            (None, Some(owner)) => self.header.writer(owner),
            (None, None) => return None,
        };
        Some(Winner {
            replica: incarnation_id,
            entry: Entry::read(self.element)?,
            orphan: self.owner.is_none(),
        })
    }
}

impl StampedSetIndex {
    pub fn new(set: &ReplicatedSet, policy: Orphans) -> StampedSetIndex {
        StampedSetIndex {
            // Any key will do, because the hashes never leave this node.
            key: LaneKey::new(set.me(), set.name()),
            policy,
            locations: HashTable::new(),
            slots: Vec::new(),
            orphans: BTreeMap::new(),
            next_orphan: 0,
            adoption_cursor: 0,
            next_adoption: None,
            losers: VecDeque::new(),
            known_losers: HashSet::new(),
            tombstones: Tombstones::default(),
            count: 0,
        }
    }

    // ---- Queries ----

    /// Returns the number of keys that have a value.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns the number of entries of dropped lanes that no incarnation has taken over yet.
    pub fn orphans(&self) -> usize {
        self.orphans.len()
    }

    /// Returns the number of tombstones in the own lane.
    pub fn tombstones(&self) -> usize {
        self.tombstones.live()
    }

    /// Returns the latest entry of a key, which may be a tombstone.
    pub fn latest(&self, set: &ReplicatedSet, key: &[u8]) -> Option<Winner> {
        self.winning_entry(set, self.hash(key), key)?.winner()
    }

    /// Returns the value that counts for a key.
    pub fn winner(&self, set: &ReplicatedSet, key: &[u8]) -> Option<Winner> {
        self.latest(set, key).filter(Winner::is_value)
    }

    /// Returns the values that count, for the keys that `wanted` accepts, in no order.
    pub fn winners<'a>(
        &'a self,
        set: &'a ReplicatedSet,
        mut wanted: impl FnMut(&[u8]) -> bool + 'a,
    ) -> impl Iterator<Item = Winner> + 'a {
        // This goes lane by lane, because the elements of a lane are in order. The index only tells whether a key has
        // other entries.
        let in_lanes = set.lanes().flat_map(move |(owner, lane)| {
            let slot = self.slot_of(set, owner);
            lane.visible_elements().filter_map(move |(dot, element)| Some((slot?, dot, element)))
        });
        let orphans =
            self.orphans.iter().map(|(number, orphan)| (ORPHAN_ENTRIES_SLOT, *number, &orphan.element));
        in_lanes.chain(orphans).filter_map(move |(slot, dot, element)| {
            if !wanted(element.key()) {
                return None;
            }
            let location = EntryLocation { hash: self.hash(element.key()), slot, dot };
            let mut locations =
                self.locations.iter_hash(spread(location.hash)).filter(|other| other.hash == location.hash);
            let is_alone = locations.all(|other| *other == location);
            let wins = is_alone
                || self
                    .winning_entry(set, location.hash, element.key())
                    .is_some_and(|best| best.location == location);
            if wins { self.ranked_entry_at(set, location)?.winner().filter(Winner::is_value) } else { None }
        })
    }

    fn slot_of(&self, set: &ReplicatedSet, owner: &IncarnationId) -> Option<u32> {
        if owner == set.me() {
            return Some(OWN_LANE_SLOT);
        }
        let index = self.slots.iter().position(|slot| slot.as_ref() == Some(owner))?;
        Some(index as u32 + FIRST_LANE_COPY_SLOT)
    }

    fn hash(&self, key: &[u8]) -> u32 {
        self.key.key_hash(key) as u32
    }

    fn ranked_entry_at<'a>(
        &'a self,
        set: &'a ReplicatedSet,
        location: EntryLocation,
    ) -> Option<RankedEntry<'a>> {
        match location.slot {
            ORPHAN_ENTRIES_SLOT => RankedEntry::of_orphan(location, self.orphans.get(&location.dot)?),
            OWN_LANE_SLOT => RankedEntry::in_lane(location, set.me(), set.own().element(location.dot)?),
            copy => {
                let owner = self.slots.get((copy - FIRST_LANE_COPY_SLOT) as usize)?.as_ref()?;
                RankedEntry::in_lane(location, owner, set.lane(owner)?.visible_element(location.dot)?)
            }
        }
    }

    fn ranked_entries_of_key<'a>(
        &'a self,
        set: &'a ReplicatedSet,
        hash: u32,
        key: &[u8],
    ) -> impl Iterator<Item = RankedEntry<'a>> {
        let locations = self.locations.iter_hash(spread(hash)).filter(move |location| location.hash == hash);
        let versions = locations.filter_map(move |location| self.ranked_entry_at(set, *location));
        versions.filter(move |version| version.element.key() == key)
    }

    fn winning_entry<'a>(&'a self, set: &'a ReplicatedSet, hash: u32, key: &[u8]) -> Option<RankedEntry<'a>> {
        self.ranked_entries_of_key(set, hash, key).max_by(|one, other| one.rank().cmp(&other.rank()))
    }

    /// Returns the entries of a key that cannot be taken back. Only these may displace an entry that would be adopted.
    fn lasting_entries_of_key<'a>(
        &'a self,
        set: &'a ReplicatedSet,
        hash: u32,
        key: &[u8],
    ) -> impl Iterator<Item = RankedEntry<'a>> {
        self.ranked_entries_of_key(set, hash, key).filter(move |entry| {
            let copy = entry.owner.filter(|_| self.adopts() && entry.location.slot >= FIRST_LANE_COPY_SLOT);
            !copy.and_then(|owner| set.lane(owner)).is_some_and(Lane::has_visible_pieces)
        })
    }

    // ---- Others' lanes ----

    /// Removes the entries that a copy beats, when its transfer in pieces is complete.
    pub fn remove_beaten_by(
        &mut self,
        set: &ReplicatedSet,
        incarnation_id: &IncarnationId,
        prune_at: Instant,
    ) {
        if !self.orphans.is_empty() || set.own().head().count > 0 {
            for (_, element) in set.lane(incarnation_id).into_iter().flat_map(Lane::elements) {
                self.update_winner(set, self.hash(element.key()), element.key(), prune_at);
            }
        }
    }

    /// Handles a change of another incarnation's lane.
    pub fn merge(
        &mut self,
        set: &ReplicatedSet,
        incarnation_id: &IncarnationId,
        change: &Change,
        clock: &mut HybridClock,
        prune_at: Instant,
        sink: WinnerCallback<'_>,
    ) {
        let slot = self.slot(incarnation_id);
        // Removed winners, by key. Most of them have a successor among the added elements, and the two make one change.
        let mut dethroned: HashMap<&[u8], Winner> = HashMap::new();
        for (dot, element) in &change.removed {
            let hash = self.hash(element.key());
            let location = EntryLocation { hash, slot, dot: *dot };
            if !self.take(location) {
                continue;
            }
            let Some(gone) = RankedEntry::in_lane(location, incarnation_id, element) else { continue };
            let beaten =
                self.winning_entry(set, hash, element.key()).is_some_and(|best| best.rank() > gone.rank());
            if !beaten && let Some(winner) = gone.winner() {
                let known = dethroned.entry(element.key()).or_insert_with(|| winner.clone());
                if known.entry.stamp() < winner.entry.stamp() {
                    *known = winner;
                }
            }
        }
        for (dot, element) in &change.added {
            let Some(header) = EntryHeader::read(element) else { continue };
            clock.absorb(header.stamp);
            let (key, hash) = (element.key(), self.hash(element.key()));
            let before = match dethroned.remove(key) {
                Some(winner) => Some(winner),
                None => self.winning_entry(set, hash, key).and_then(|best| best.winner()),
            };
            self.put(EntryLocation { hash, slot, dot: *dot });
            let after = self.update_winner(set, hash, key, prune_at);
            self.report_change(before, after, sink);
        }
        for (key, before) in dethroned {
            let after = self.winning_entry(set, self.hash(key), key).and_then(|best| best.winner());
            self.report_change(Some(before), after, sink);
        }
    }

    /// Handles the removal of another incarnation's lane.
    pub fn drop_lane(
        &mut self,
        set: &ReplicatedSet,
        incarnation_id: &IncarnationId,
        lane: Lane,
        now: Instant,
        sink: WinnerCallback<'_>,
    ) {
        let slot = self.slot(incarnation_id);
        for (dot, element) in lane.into_elements() {
            let hash = self.hash(element.key());
            let location = EntryLocation { hash, slot, dot };
            self.take(location);
            let Some(gone) = RankedEntry::in_lane(location, incarnation_id, &element) else { continue };
            let rest = self
                .lasting_entries_of_key(set, hash, element.key())
                .max_by(|one, other| one.rank().cmp(&other.rank()));
            if let Some(rest) = rest.as_ref().filter(|rest| rest.write() >= gone.write()) {
                // An own entry that has lost only to the same write in this lane is the last one now.
                let location = rest.location;
                if location.slot == OWN_LANE_SLOT && rest.write() == gone.write() {
                    self.known_losers.remove(&location.dot);
                }
                continue;
            }
            match self.policy {
                Orphans::Adopted => {
                    let writer = gone.header.writer(incarnation_id);
                    self.add_orphan(
                        hash,
                        OrphanedEntry { element, writer, lane: incarnation_id.clone(), since: now },
                    );
                }
                Orphans::Dropped => {
                    let (before, after) = (gone.winner(), rest.and_then(|rest| rest.winner()));
                    self.report_change(before, after, sink);
                }
            }
        }
        if let Some(free) = self.slots.get_mut((slot - FIRST_LANE_COPY_SLOT) as usize) {
            *free = None;
        }
    }

    /// Returns the slot of an incarnation's copy, and assigns one if it has none.
    fn slot(&mut self, incarnation_id: &IncarnationId) -> u32 {
        let found = self.slots.iter().position(|slot| slot.as_ref() == Some(incarnation_id));
        let index = found.unwrap_or_else(|| {
            let free = self.slots.iter().position(Option::is_none);
            let index = free.unwrap_or_else(|| {
                self.slots.push(None);
                self.slots.len() - 1
            });
            self.slots[index] = Some(incarnation_id.clone());
            index
        });
        index as u32 + FIRST_LANE_COPY_SLOT
    }

    // ---- The own lane ----

    /// Writes an element to the own lane, whatever other entries the key has. Returns the sequence number and the
    /// previous winner.
    pub fn write(
        &mut self,
        set: &mut ReplicatedSet,
        element: Element,
        prune_at: Instant,
    ) -> (u64, Option<Winner>) {
        let key = element.key();
        let hash = self.hash(key);
        let before = self.winning_entry(set, hash, key).and_then(|best| best.winner());
        let own =
            self.ranked_entries_of_key(set, hash, key).find(|version| version.location.slot == OWN_LANE_SLOT);
        let superseded = own.map(|own| (own.location, own.header.is_tombstone));
        if let Some((location, is_tombstone)) = superseded {
            self.take(location);
            self.tombstones.removed(is_tombstone);
        }
        let is_tombstone = EntryHeader::read(&element).is_some_and(|header| header.is_tombstone);
        self.tombstones.added(is_tombstone);
        let seq = set.write(element.clone(), superseded.map(|(location, _)| location.dot));
        self.put(EntryLocation { hash, slot: OWN_LANE_SLOT, dot: seq });
        let after = self.update_winner(set, hash, element.key(), prune_at);
        self.report_change(before.clone(), after, &mut |_, _| ());
        (seq, before.filter(Winner::is_value))
    }

    /// Removes a dot from the own lane. Returns false if it is not there.
    fn erase(&mut self, set: &mut ReplicatedSet, dot: u64, sink: WinnerCallback<'_>) -> bool {
        let Some(element) = set.own().element(dot).cloned() else { return false };
        let (key, hash) = (element.key(), self.hash(element.key()));
        let before = self.winning_entry(set, hash, key).and_then(|best| best.winner());
        self.take(EntryLocation { hash, slot: OWN_LANE_SLOT, dot });
        self.tombstones.removed(EntryHeader::read(&element).is_some_and(|header| header.is_tombstone));
        set.erase(dot);
        let after = self.winning_entry(set, hash, key).and_then(|best| best.winner());
        self.report_change(before, after, sink);
        true
    }

    /// Returns whether the winner of a key is a value in the own lane.
    pub fn holds(&self, set: &ReplicatedSet, key: &[u8]) -> bool {
        let best = self.winning_entry(set, self.hash(key), key);
        best.is_some_and(|best| best.location.slot == OWN_LANE_SLOT && !best.header.is_tombstone)
    }

    /// Removes beaten entries from the own lane. An entry that has lost stays beaten, whatever happens to the winner.
    /// But if a node may have only the loser, the loser stays for now: `is_everywhere` says whether all nodes have the
    /// winner's dot.
    pub fn prune(
        &mut self,
        set: &mut ReplicatedSet,
        is_everywhere: impl Fn(&IncarnationId, u64) -> bool,
        now: Instant,
        sink: WinnerCallback<'_>,
    ) {
        for _ in 0..MAINTENANCE_BATCH_ENTRIES_MAX {
            let Some((_, dot)) = self.losers.front().copied().filter(|(due, _)| *due <= now) else { return };
            self.losers.pop_front();
            let Some(element) = set.own().element(dot).filter(|_| self.known_losers.contains(&dot)) else {
                self.known_losers.remove(&dot);
                continue;
            };
            let best = self.winning_entry(set, self.hash(element.key()), element.key());
            let may_go = best.is_none_or(|best| {
                best.location.slot == OWN_LANE_SLOT
                    || best.owner.is_some_and(|owner| is_everywhere(owner, best.location.dot))
            });
            if may_go {
                self.known_losers.remove(&dot);
                self.erase(set, dot, sink);
            } else {
                self.losers.push_back((now + 10 * MAINTENANCE_BATCH_PAUSE, dot));
            }
        }
    }

    /// Begins the own lane anew under another incarnation id.
    pub fn restart(&mut self, set: &mut ReplicatedSet, me: IncarnationId) {
        let renumbered: BTreeMap<u64, u64> = set.restart(me).into_iter().collect();
        self.locations.retain(|location| location.slot != OWN_LANE_SLOT);
        for dot in renumbered.values() {
            let Some(element) = set.own().element(*dot) else { continue };
            if EntryHeader::read(element).is_some() {
                self.put(EntryLocation { hash: self.hash(element.key()), slot: OWN_LANE_SLOT, dot: *dot });
            }
        }
        self.tombstones.renumber(&renumbered);
        // An entry that had lost against a copy taken over by another incarnation may win now, because its writer is a
        // later one. Then only the other copy is removed.
        self.known_losers.clear();
        for (due, dot) in std::mem::take(&mut self.losers) {
            let Some(dot) = renumbered.get(&dot).copied() else { continue };
            let Some(element) = set.own().element(dot) else { continue };
            let best = self.winning_entry(set, self.hash(element.key()), element.key());
            if best.is_some_and(|best| best.location.slot != OWN_LANE_SLOT) && self.known_losers.insert(dot) {
                self.losers.push_back((due, dot));
            }
        }
    }

    /// Returns when the next maintenance is due.
    pub fn next_upkeep(&self) -> Option<Instant> {
        let loser = self.losers.front().map(|(due, _)| *due);
        let adoption = if self.orphans.is_empty() { None } else { self.next_adoption };
        loser.into_iter().chain(adoption).chain(self.tombstones.next_due()).min()
    }

    // ---- The index ----

    fn put(&mut self, location: EntryLocation) {
        self.locations.insert_unique(spread(location.hash), location, |location| spread(location.hash));
    }

    /// Removes a location from the index. Returns false if it is not there.
    fn take(&mut self, location: EntryLocation) -> bool {
        let found = self.locations.find_entry(spread(location.hash), |entry| *entry == location);
        found.map(hashbrown::hash_table::OccupiedEntry::remove).is_ok()
    }

    /// Returns the winner of a key after one of its entries was added. Orphans that it beats are removed; a beaten
    /// entry of the own lane is scheduled for removal.
    fn update_winner(
        &mut self,
        set: &ReplicatedSet,
        hash: u32,
        key: &[u8],
        prune_at: Instant,
    ) -> Option<Winner> {
        let winner = self.winning_entry(set, hash, key)?.winner();
        let mut lasting = self.lasting_entries_of_key(set, hash, key);
        let mut beaten = Vec::new();
        if let Some(mut best) = lasting.next() {
            for mut other in &mut lasting {
                if other.rank() > best.rank() {
                    std::mem::swap(&mut best, &mut other);
                }
                beaten.push(other.location);
            }
        }
        drop(lasting);
        for other in beaten {
            match other.slot {
                ORPHAN_ENTRIES_SLOT => {
                    self.take(other);
                    self.orphans.remove(&other.dot);
                }
                OWN_LANE_SLOT if self.known_losers.insert(other.dot) => {
                    self.losers.push_back((prune_at, other.dot))
                }
                _ => {}
            }
        }
        winner
    }

    /// Updates the count, and calls `sink` if the winning value has changed.
    fn report_change(&mut self, before: Option<Winner>, after: Option<Winner>, sink: WinnerCallback<'_>) {
        let (before, after) = (before.filter(Winner::is_value), after.filter(Winner::is_value));
        match (&before, &after) {
            (None, None) => return,
            (None, Some(_)) => self.count += 1,
            (Some(_), None) => self.count = self.count.saturating_sub(1),
            (Some(before), Some(after)) => {
                let (one, other) = (&before.entry, &after.entry);
                let same_write = before.replica == after.replica && one.stamp() == other.stamp();
                if same_write && one.value() == other.value() {
                    return;
                }
            }
        }
        sink(before, after);
    }
}

/// Most entries that one round of maintenance handles.
const MAINTENANCE_BATCH_ENTRIES_MAX: usize = 1024;
/// Time until the next round, if there is more to do.
const MAINTENANCE_BATCH_PAUSE: Duration = Duration::from_millis(50);

#[cfg(test)]
mod tests;
