//! The replicated set: the union of all lanes. An element is in the set while any incarnation has a live dot for it, so
//! an add wins over a concurrent remove by another incarnation.
//!
//! It is an observed-remove set in the sense of Shapiro et al. (2011), kept per writer: merging two copies of a lane
//! takes the newer one. That makes merging commutative, associative and idempotent.

use std::collections::BTreeMap;

use crdts::{CmRDT, CvRDT, VClock};
use hashbrown::HashTable;

use crate::delta::{Delta, SetId};
use crate::element::Element;
use crate::hash::LaneKey;
use crate::head::Head;
use crate::incarnation_id::IncarnationId;
use crate::lane::{Lane, LaneLimits, Outcome};

/// All lanes of one set: this incarnation's own, and copies of the others.
#[derive(Clone, Debug)]
pub struct ReplicatedSet {
    id: SetId,
    name: &'static str,
    me: IncarnationId,
    limits: LaneLimits,
    lanes: BTreeMap<IncarnationId, Lane>,
    /// Absent if the user of this set has an index of its own.
    index: Option<KeyIndex>,
}

/// Two copies of one lane differ at the same sequence number. The cause is a fault of memory or program, or an
/// incarnation that was used twice.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("copies of the lane of {replica} differ at sequence number {seq}")]
pub struct Diverged {
    /// The owner of the lane.
    pub replica: IncarnationId,
    /// The sequence number of both copies.
    pub seq: u64,
}

/// A delta begins beyond the state of this copy. The interval in between must be applied first.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the lane of {replica} is known up to {known} here, the delta begins at {from}")]
pub struct Gap {
    /// The owner of the lane.
    pub replica: IncarnationId,
    /// The sequence number of this copy.
    pub known: u64,
    /// The sequence number at which the delta begins.
    pub from: u64,
}

impl ReplicatedSet {
    /// Creates the empty set called `name`, in which `me` writes.
    pub fn new(id: SetId, name: &'static str, me: IncarnationId, limits: LaneLimits) -> ReplicatedSet {
        let index = KeyIndex { key: LaneKey::new(&me, name), dots: HashTable::new() };
        ReplicatedSet { index: Some(index), ..ReplicatedSet::unindexed(id, name, me, limits) }
    }

    /// Like [`new`](ReplicatedSet::new), without an index of keys: the caller knows its dots.
    pub(crate) fn unindexed(
        id: SetId,
        name: &'static str,
        me: IncarnationId,
        limits: LaneLimits,
    ) -> ReplicatedSet {
        let own = Lane::new(LaneKey::new(&me, name), limits);
        ReplicatedSet { id, name, lanes: BTreeMap::from([(me.clone(), own)]), me, limits, index: None }
    }

    /// Returns the name given at construction.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Adds an element to the own lane. It supersedes a live element with the same key. Returns the sequence number,
    /// which is the element's dot.
    pub fn insert(&mut self, key: &[u8], value: &[u8]) -> u64 {
        let (Some(own), Some(index)) = (self.lanes.get_mut(&self.me), &mut self.index) else { return 0 };
        let superseded = index.remove(own, key);
        let dot = own.write_add(Element::new(key, value), superseded);
        index.insert(key, dot);
        dot
    }

    /// Adds an element to the own lane of a set without an index, in place of the dot `superseded`.
    pub(crate) fn write(&mut self, element: Element, superseded: Option<u64>) -> u64 {
        self.lanes.get_mut(&self.me).map_or(0, |own| own.write_add(element, superseded))
    }

    /// Removes a dot from the own lane of a set without an index.
    pub(crate) fn erase(&mut self, dot: u64) -> u64 {
        self.lanes.get_mut(&self.me).map_or(0, |own| own.write_remove(dot))
    }

    /// Removes an element from the own lane. Returns the sequence number of the remove, or `None` if there is no such
    /// element.
    pub fn remove(&mut self, key: &[u8]) -> Option<u64> {
        let own = self.lanes.get_mut(&self.me)?;
        let dot = self.index.as_mut()?.remove(own, key)?;
        Some(own.write_remove(dot))
    }

    /// Returns the live dot of `key` in the own lane.
    pub fn dot(&self, key: &[u8]) -> Option<u64> {
        self.index.as_ref()?.find(self.own(), key)
    }

    /// Returns the writer of the own lane.
    pub(crate) fn me(&self) -> &IncarnationId {
        &self.me
    }

    /// Returns the own lane.
    pub fn own(&self) -> &Lane {
        &self.lanes[&self.me]
    }

    /// Returns the head of the own lane.
    pub fn head(&self) -> Head {
        self.own().head()
    }

    /// Returns an incarnation's lane.
    pub fn lane(&self, incarnation_id: &IncarnationId) -> Option<&Lane> {
        self.lanes.get(incarnation_id)
    }

    /// Returns the copy of another incarnation's lane, and creates an empty one if there is none. Copies are changed by
    /// merging only.
    pub(crate) fn get_or_create_lane_copy(&mut self, incarnation_id: &IncarnationId) -> Option<&mut Lane> {
        if *incarnation_id == self.me {
            return None;
        }
        let (name, limits) = (self.name, self.limits);
        Some(
            self.lanes
                .entry(incarnation_id.clone())
                .or_insert_with(|| Lane::new(LaneKey::new(incarnation_id, name), limits)),
        )
    }

    /// Returns all lanes, by incarnation.
    pub fn lanes(&self) -> impl Iterator<Item = (&IncarnationId, &Lane)> {
        self.lanes.iter()
    }

    /// Continues as another incarnation: begins a new lane with all elements of the own one, which is dropped. Returns
    /// the previous and the new dot of each element, ascending.
    pub(crate) fn restart(&mut self, me: IncarnationId) -> Vec<(u64, u64)> {
        let key = LaneKey::new(&me, self.name);
        let mut index = self.index.is_some().then(|| KeyIndex { key, dots: HashTable::new() });
        let old = self.lanes.remove(&self.me).into_iter().flat_map(Lane::into_elements);
        let mut own = Lane::new(key, self.limits);
        let mut renumbered = Vec::new();
        for (former, element) in old {
            if let Some(index) = &mut index {
                index.insert(element.key(), own.head().seq + 1);
            }
            renumbered.push((former, own.write_add(element, None)));
        }
        self.lanes.insert(me.clone(), own);
        self.index = index;
        self.me = me;
        renumbered
    }

    /// Removes the copy of another incarnation's lane and returns it.
    pub(crate) fn drop_lane(&mut self, incarnation_id: &IncarnationId) -> Option<Lane> {
        if *incarnation_id == self.me { None } else { self.lanes.remove(incarnation_id) }
    }

    /// Returns the sequence number that has been applied of each lane.
    pub fn clock(&self) -> VClock<IncarnationId> {
        let known = self.lanes.iter().filter(|(_, lane)| lane.head().seq > 0);
        VClock {
            dots: known.map(|(incarnation_id, lane)| (incarnation_id.clone(), lane.head().seq)).collect(),
        }
    }

    /// Applies a delta of another incarnation's lane.
    pub fn merge_delta(&mut self, delta: &Delta) -> Outcome {
        match self.get_or_create_lane_copy(&delta.replica) {
            Some(lane) => lane.apply(&delta.interval),
            None => Outcome::Duplicate,
        }
    }
}

impl CmRDT for ReplicatedSet {
    type Op = Delta;
    type Validation = Gap;

    fn validate_op(&self, delta: &Delta) -> Result<(), Gap> {
        let known = self.lanes.get(&delta.replica).map_or(0, |lane| lane.wanted_from().0.version);
        let from = delta.interval.from.version;
        if from <= known { Ok(()) } else { Err(Gap { replica: delta.replica.clone(), known, from }) }
    }

    fn apply(&mut self, delta: Delta) {
        if delta.set == self.id && delta.interval.is_well_formed() {
            self.merge_delta(&delta);
        }
    }
}

impl CvRDT for ReplicatedSet {
    type Validation = Diverged;

    fn validate_merge(&self, other: &ReplicatedSet) -> Result<(), Diverged> {
        let diverged = self.lanes.iter().find(|(incarnation_id, lane)| {
            other.lanes.get(*incarnation_id).is_some_and(|other| {
                let (ours, theirs) = (lane.head(), other.head());
                ours.seq == theirs.seq && ours.hash != theirs.hash
            })
        });
        match diverged {
            None => Ok(()),
            Some((incarnation_id, lane)) => {
                Err(Diverged { replica: incarnation_id.clone(), seq: lane.head().seq })
            }
        }
    }

    /// Takes the newer copy of each lane. No copy of the own lane is newer than the lane itself.
    fn merge(&mut self, other: ReplicatedSet) {
        for (incarnation_id, theirs) in other.lanes {
            if let Some(ours) = self.get_or_create_lane_copy(&incarnation_id)
                && ours.head().seq < theirs.head().seq
            {
                *ours = theirs;
            }
        }
    }
}

/// Finds the live dot of a key in the own lane. It holds no keys, because those are in the lane.
#[derive(Clone, Debug)]
struct KeyIndex {
    key: LaneKey,
    /// (hash of the key, dot). The hash is kept so that growing the table touches no element.
    dots: HashTable<(u64, u64)>,
}

impl KeyIndex {
    fn find(&self, lane: &Lane, key: &[u8]) -> Option<u64> {
        let hash = self.key.key_hash(key);
        self.dots.find(hash, |entry| is_dot_of(lane, *entry, hash, key)).map(|(_, dot)| *dot)
    }

    fn insert(&mut self, key: &[u8], dot: u64) {
        let hash = self.key.key_hash(key);
        self.dots.insert_unique(hash, (hash, dot), |(hash, _)| *hash);
    }

    fn remove(&mut self, lane: &Lane, key: &[u8]) -> Option<u64> {
        let hash = self.key.key_hash(key);
        let found = self.dots.find_entry(hash, |entry| is_dot_of(lane, *entry, hash, key)).ok()?;
        let ((_, dot), _) = found.remove();
        Some(dot)
    }
}

fn is_dot_of(lane: &Lane, (entry_hash, dot): (u64, u64), hash: u64, key: &[u8]) -> bool {
    entry_hash == hash && lane.element(dot).is_some_and(|element| element.key() == key)
}
