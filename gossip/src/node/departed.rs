//! Incarnations that were dropped, and those of them that have returned.

use std::collections::{BTreeMap, VecDeque};

use crate::incarnation_id::{Incarnation, IncarnationId, NodeName};

/// The dropped incarnations: the highest one of each name.
#[derive(Debug)]
pub(super) struct DepartedIncarnations {
    by_name: BTreeMap<NodeName, (Incarnation, DepartureReason)>,
    order: VecDeque<NodeName>,
    max: usize,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum DepartureReason {
    /// The incarnation left for good.
    Left,
    /// The incarnation was dead for too long.
    Forgotten,
}

impl DepartedIncarnations {
    pub fn new(max: usize) -> DepartedIncarnations {
        DepartedIncarnations { by_name: BTreeMap::new(), order: VecDeque::new(), max }
    }

    pub fn insert(&mut self, incarnation_id: &IncarnationId, reason: DepartureReason) {
        let entry = (incarnation_id.incarnation, reason);
        match self.by_name.get_mut(&incarnation_id.name) {
            Some(before) if before.0 > incarnation_id.incarnation => return,
            Some(before) => *before = entry,
            None => {
                self.by_name.insert(incarnation_id.name.clone(), entry);
                self.order.push_back(incarnation_id.name.clone());
            }
        }
        if self.order.len() > self.max
            && let Some(oldest) = self.order.pop_front()
        {
            self.by_name.remove(&oldest);
        }
    }

    /// Returns whether the incarnation, or a later one with its name, was dropped.
    pub fn contains(&self, incarnation_id: &IncarnationId) -> bool {
        self.by_name
            .get(&incarnation_id.name)
            .is_some_and(|(incarnation, _)| *incarnation >= incarnation_id.incarnation)
    }

    /// Returns the number of the dropped incarnation with this name, if it is later than `incarnation_id`.
    pub fn later_than(&self, incarnation_id: &IncarnationId) -> Option<Incarnation> {
        let (incarnation, _) = self.by_name.get(&incarnation_id.name)?;
        (*incarnation > incarnation_id.incarnation).then_some(*incarnation)
    }

    /// Returns the incarnation with this name that was dropped for being dead too long, if it is `incarnation_id` or a later
    /// one.
    pub fn forgotten(&self, incarnation_id: &IncarnationId) -> Option<IncarnationId> {
        let (incarnation, departure) = *self.by_name.get(&incarnation_id.name)?;
        let fits = departure == DepartureReason::Forgotten && incarnation >= incarnation_id.incarnation;
        fits.then(|| IncarnationId { name: incarnation_id.name.clone(), incarnation })
    }

    /// Returns whether exactly this incarnation was dropped for being dead too long.
    pub fn is_forgotten(&self, incarnation_id: &IncarnationId) -> bool {
        self.by_name.get(&incarnation_id.name)
            == Some(&(incarnation_id.incarnation, DepartureReason::Forgotten))
    }

    /// Returns whether the incarnation, or a later one with its name, has left for good.
    pub fn has_left(&self, incarnation_id: &IncarnationId) -> bool {
        let last = self.by_name.get(&incarnation_id.name);
        last.is_some_and(|(incarnation, departure)| {
            *departure == DepartureReason::Left && *incarnation >= incarnation_id.incarnation
        })
    }

    /// Returns the incarnations that left for good, the latest first.
    pub fn left(&self) -> impl Iterator<Item = IncarnationId> {
        self.order.iter().rev().filter_map(|name| match self.by_name.get(name)? {
            (incarnation, DepartureReason::Left) => {
                Some(IncarnationId { name: name.clone(), incarnation: *incarnation })
            }
            _ => None,
        })
    }
}

/// Nodes that have returned after a node has forgotten them. They must begin a new lane, and any node that reaches them
/// tells them so. Each entry has the incarnation up to which the node was forgotten.
#[derive(Debug, Default)]
pub(super) struct RevokedIncarnations {
    /// Each with whether its heartbeats arrive here.
    incarnation_ids: BTreeMap<IncarnationId, bool>,
}

impl RevokedIncarnations {
    pub fn insert(&mut self, forgotten: &IncarnationId) {
        self.incarnation_ids.entry(forgotten.clone()).or_default();
    }

    /// Notes that heartbeats of an incarnation that was forgotten here arrive again.
    pub fn mark_heard(&mut self, forgotten: IncarnationId) {
        self.incarnation_ids.insert(forgotten, true);
    }

    /// Notes that no heartbeats of the incarnation arrive.
    pub fn mark_silent(&mut self, incarnation_id: &IncarnationId) {
        if let Some(beats) = self.incarnation_ids.get_mut(incarnation_id) {
            *beats = false;
        }
    }

    pub fn remove_name(&mut self, name: &NodeName) {
        self.incarnation_ids.retain(|incarnation_id, _| incarnation_id.name != *name);
    }

    pub fn retain(&mut self, keep: impl Fn(&IncarnationId, bool) -> bool) {
        self.incarnation_ids.retain(|incarnation_id, beats| keep(incarnation_id, *beats));
    }

    pub fn iter(&self) -> impl Iterator<Item = &IncarnationId> {
        self.incarnation_ids.keys()
    }
}
