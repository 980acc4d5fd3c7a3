//! The pieces of an interval that have arrived. They are kept beside the lane until the last one is there.

use std::collections::BTreeSet;

use super::dot_map::DotMap;
use crate::delta::{Frontier, Interval};

/// The changes that the pieces so far make to the lane. Readers of the lane see none of them.
#[derive(Clone, Debug)]
pub(super) struct StagedLaneChanges {
    /// The frontier that the pieces reach.
    pub frontier: Frontier,
    /// The elements of all live dots up to this one are in the lane or in `added`.
    pub held: u64,
    /// Dots of the lane that are no longer live.
    pub removed: BTreeSet<u64>,
    /// Dots that the lane lacks, or has with another element.
    pub added: DotMap,
    /// Length of their keys and values.
    pub added_bytes: usize,
}

impl StagedLaneChanges {
    pub fn new(frontier: Frontier, held: u64) -> StagedLaneChanges {
        StagedLaneChanges {
            frontier,
            held,
            removed: BTreeSet::new(),
            added: DotMap::default(),
            added_bytes: 0,
        }
    }

    /// Adds a piece, which must fit at the frontier. `lane` has the elements of the lane.
    pub fn add(&mut self, lane: &DotMap, piece: &Interval) {
        for dot in piece.removed.iter() {
            self.forget(dot);
            if lane.get(dot).is_some() {
                self.removed.insert(dot);
            }
        }

        let unlisted = |elements: &DotMap| -> Vec<u64> {
            let covered = elements.between(piece.from.covered, piece.to.covered);
            covered.map(|(dot, _)| dot).filter(|dot| !piece.lists_as_live(*dot)).collect()
        };
        self.removed.extend(unlisted(lane));
        unlisted(&self.added).into_iter().for_each(|dot| self.forget(dot));

        for (dot, element) in &piece.added {
            match lane.get(*dot) {
                Some(present) if present == element => {}
                present => {
                    if present.is_some() {
                        self.removed.insert(*dot);
                    }
                    self.added_bytes += element.len();
                    if let Some(replaced) = self.added.insert(*dot, element.clone()) {
                        self.added_bytes -= replaced.len();
                    }
                }
            }
        }

        self.frontier = piece.to;
        self.held = self.held.max(piece.to.covered);
    }

    fn forget(&mut self, dot: u64) {
        if let Some(element) = self.added.remove(dot) {
            self.added_bytes -= element.len();
        }
    }
}
