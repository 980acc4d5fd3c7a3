//! Incarnations that were dropped, and those of them that have returned.

use std::collections::{BTreeMap, VecDeque};

use crate::replica::{Incarnation, NodeName, ReplicaId};

/// The dropped incarnations: the highest one of each name.
#[derive(Debug)]
pub(super) struct Departed {
    by_name: BTreeMap<NodeName, (Incarnation, DropReason)>,
    order: VecDeque<NodeName>,
    max: usize,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum DropReason {
    /// The incarnation left for good.
    Left,
    /// The incarnation was dead for too long.
    Forgotten,
}

impl Departed {
    pub fn new(max: usize) -> Departed {
        Departed { by_name: BTreeMap::new(), order: VecDeque::new(), max }
    }

    pub fn insert(&mut self, replica: &ReplicaId, reason: DropReason) {
        let entry = (replica.incarnation, reason);
        match self.by_name.get_mut(&replica.name) {
            Some(before) if before.0 > replica.incarnation => return,
            Some(before) => *before = entry,
            None => {
                self.by_name.insert(replica.name.clone(), entry);
                self.order.push_back(replica.name.clone());
            }
        }
        if self.order.len() > self.max
            && let Some(oldest) = self.order.pop_front()
        {
            self.by_name.remove(&oldest);
        }
    }

    /// Returns whether the incarnation, or a later one with its name, was dropped.
    pub fn contains(&self, replica: &ReplicaId) -> bool {
        self.by_name.get(&replica.name).is_some_and(|(incarnation, _)| *incarnation >= replica.incarnation)
    }

    /// Returns the number of the dropped incarnation with this name, if it is later than `replica`.
    pub fn later_than(&self, replica: &ReplicaId) -> Option<Incarnation> {
        let (incarnation, _) = self.by_name.get(&replica.name)?;
        (*incarnation > replica.incarnation).then_some(*incarnation)
    }

    /// Returns the incarnation with this name that was dropped for being dead too long, if it is `replica` or a later
    /// one.
    pub fn forgotten(&self, replica: &ReplicaId) -> Option<ReplicaId> {
        let (incarnation, departure) = *self.by_name.get(&replica.name)?;
        let fits = departure == DropReason::Forgotten && incarnation >= replica.incarnation;
        fits.then(|| ReplicaId { name: replica.name.clone(), incarnation })
    }

    /// Returns whether exactly this incarnation was dropped for being dead too long.
    pub fn is_forgotten(&self, replica: &ReplicaId) -> bool {
        self.by_name.get(&replica.name) == Some(&(replica.incarnation, DropReason::Forgotten))
    }

    /// Returns whether the incarnation, or a later one with its name, has left for good.
    pub fn has_left(&self, replica: &ReplicaId) -> bool {
        let last = self.by_name.get(&replica.name);
        last.is_some_and(|(incarnation, departure)| {
            *departure == DropReason::Left && *incarnation >= replica.incarnation
        })
    }

    /// Returns the incarnations that left for good, the latest first.
    pub fn left(&self) -> impl Iterator<Item = ReplicaId> {
        self.order.iter().rev().filter_map(|name| match self.by_name.get(name)? {
            (incarnation, DropReason::Left) => {
                Some(ReplicaId { name: name.clone(), incarnation: *incarnation })
            }
            _ => None,
        })
    }
}

/// Nodes that have returned after a node has forgotten them. They must begin a new lane, and any node that reaches them
/// tells them so. Each entry has the incarnation up to which the node was forgotten.
#[derive(Debug, Default)]
pub(super) struct Revoked {
    /// Each with whether its heartbeats arrive here.
    replicas: BTreeMap<ReplicaId, bool>,
}

impl Revoked {
    pub fn insert(&mut self, forgotten: &ReplicaId) {
        self.replicas.entry(forgotten.clone()).or_default();
    }

    /// Notes that heartbeats of an incarnation that was forgotten here arrive again.
    pub fn mark_heard(&mut self, forgotten: ReplicaId) {
        self.replicas.insert(forgotten, true);
    }

    /// Notes that no heartbeats of the incarnation arrive.
    pub fn mark_silent(&mut self, replica: &ReplicaId) {
        if let Some(beats) = self.replicas.get_mut(replica) {
            *beats = false;
        }
    }

    pub fn remove_name(&mut self, name: &NodeName) {
        self.replicas.retain(|replica, _| replica.name != *name);
    }

    pub fn retain(&mut self, keep: impl Fn(&ReplicaId, bool) -> bool) {
        self.replicas.retain(|replica, beats| keep(replica, *beats));
    }

    pub fn iter(&self) -> impl Iterator<Item = &ReplicaId> {
        self.replicas.keys()
    }
}
