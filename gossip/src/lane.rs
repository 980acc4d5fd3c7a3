//! One incarnation's part of one set. Its owner writes it, and every other node has a copy.
//!
//! Invariant: the live dots at sequence number n are a function of (incarnation, n) alone. So any node that holds a
//! lane at n can serve it, and two nodes that hold it at n must have equal hashes.

mod dot_map;
mod staging;
mod turns;

use crate::delta::{Frontier, Interval, estimated_element_bytes};
use crate::dots::{DotBitmapBuilder, DotList};
use crate::element::Element;
use crate::hash::{LaneKey, SetHash};
use crate::head::Head;
use crate::history::RemoveHistory;
use dot_map::DotMap;
use staging::StagedLaneChanges;

/// The limits of a copy of a lane.
#[derive(Clone, Copy, Debug)]
pub struct LaneLimits {
    /// Number of removes that are remembered, 16 bytes each. A peer that is further behind gets a bitmap instead of a
    /// list. Too few cost bandwidth after short outages; too many cost memory on every node.
    pub remove_window: usize,
    /// Most live elements accepted from a peer. An interval that would exceed this number is refused.
    pub max_elements: usize,
    /// Most bytes of keys and values in a lane, pieces of an unfinished transfer included. An interval that would
    /// exceed this number is refused, and the copy stays behind. A low limit keeps other nodes' elements from this
    /// node; a high one lets a single node fill its memory.
    pub max_bytes: usize,
}

impl Default for LaneLimits {
    fn default() -> LaneLimits {
        LaneLimits {
            remove_window: 65_536,
            max_elements: 16_000_000,
            max_bytes: (1_usize << 30).saturating_mul(4),
        }
    }
}

/// A lane at one sequence number, with the pieces that have arrived of a later state.
#[derive(Clone, Debug)]
pub struct Lane {
    key: LaneKey,
    seq: u64,
    hash: SetHash,
    elements: DotMap,
    /// Length of all keys and values.
    bytes: usize,
    history: RemoveHistory,
    limits: LaneLimits,
    staged: Option<Box<StagedLaneChanges>>,
    doubt: Option<LaneDivergence>,
    turns: turns::LaneVisibility,
}

/// This copy was found to differ from the owner's lane at the same sequence number. The variant says what to request
/// instead of the next interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LaneDivergence {
    /// The list of live dots, and everything newer. That is enough if a dot was missed, or kept after its removal.
    Dots,
    /// The whole lane: the elements themselves differ.
    Elements,
}

/// The result of applying an interval.
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// The lane is at a new sequence number.
    Applied(Change),
    /// The interval is a piece of a larger one and was kept. The lane changes with the last piece.
    Staged,
    /// The interval contains nothing new.
    Duplicate,
    /// The interval begins beyond the state of this copy: an interval in between is missing.
    Gap,
    /// The result had another hash than the owner's lane, so nothing was applied. From now on the lane requests a
    /// snapshot.
    Diverged,
    /// The lane would exceed its [`LaneLimits`].
    TooLarge,
}

/// Added and removed elements with their dots, each list in the order of dots. A key in both lists has a new value.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Change {
    /// New dots.
    pub added: Vec<(u64, Element)>,
    /// Dots that are no longer live.
    pub removed: Vec<(u64, Element)>,
}

impl Lane {
    /// Creates the empty lane at sequence number 0.
    pub fn new(key: LaneKey, limits: LaneLimits) -> Lane {
        Lane {
            key,
            seq: 0,
            hash: SetHash::default(),
            elements: DotMap::default(),
            bytes: 0,
            history: RemoveHistory::new(0, limits.remove_window),
            limits,
            staged: None,
            doubt: None,
            turns: Default::default(),
        }
    }

    /// Returns the summary of the lane's state.
    pub fn head(&self) -> Head {
        Head { seq: self.seq, count: self.elements.len() as u64, hash: self.hash }
    }

    /// Returns the element of a live dot.
    pub fn element(&self, dot: u64) -> Option<&Element> {
        self.elements.get(dot)
    }

    /// Returns the live dots and their elements, ascending.
    pub fn elements(&self) -> impl ExactSizeIterator<Item = (u64, &Element)> {
        self.elements.iter()
    }

    /// Returns whether the copy was found to differ from its owner's lane and waits for a snapshot.
    pub fn in_doubt(&self) -> bool {
        self.doubt.is_some()
    }

    /// Returns whether pieces of an unfinished transfer are kept.
    pub fn is_staging(&self) -> bool {
        self.staged.is_some()
    }

    /// Adds an element under the next sequence number, which becomes its dot, and removes `superseded` under the same
    /// number. Only the owner of the lane may call this.
    pub(crate) fn write_add(&mut self, element: Element, superseded: Option<u64>) -> u64 {
        self.seq += 1;
        let gone = superseded.filter(|dot| self.drop_dot(*dot).is_some());
        self.hash.add(self.key.element_hash(self.seq, &element));
        self.bytes += element.len();
        self.elements.insert(self.seq, element);
        self.history.record(self.seq, gone);
        self.seq
    }

    /// Removes a live dot under the next sequence number. Only the owner of the lane may call this.
    pub(crate) fn write_remove(&mut self, dot: u64) -> u64 {
        self.seq += 1;
        let gone = self.drop_dot(dot).map(|_| dot);
        self.history.record(self.seq, gone);
        self.seq
    }

    fn drop_dot(&mut self, dot: u64) -> Option<Element> {
        let element = self.elements.remove(dot)?;
        self.hash.remove(self.key.element_hash(dot, &element));
        self.bytes -= element.len();
        Some(element)
    }

    /// Returns the frontier from which a peer is to continue, and the dot up to which this copy has all elements.
    pub fn wanted_from(&self) -> (Frontier, u64) {
        self.staged
            .as_ref()
            .map_or_else(|| self.committed_frontier(), |staged| (staged.frontier, staged.held))
    }

    /// Like [`wanted_from`](Lane::wanted_from), without the pieces of an unfinished transfer.
    fn committed_frontier(&self) -> (Frontier, u64) {
        match self.doubt {
            None => (Frontier::complete(self.seq), self.seq),
            Some(LaneDivergence::Dots) => (Frontier::START, self.seq),
            Some(LaneDivergence::Elements) => (Frontier::START, 0),
        }
    }

    /// Returns the sequence number that a peer must have reached to be of use.
    pub fn wanted_version(&self) -> u64 {
        self.staged.as_ref().map_or_else(|| self.wanted_version_without_pieces(), |it| it.frontier.version)
    }

    /// Like [`wanted_version`](Lane::wanted_version), without the pieces of an unfinished transfer.
    pub(crate) fn wanted_version_without_pieces(&self) -> u64 {
        self.seq.saturating_add(u64::from(self.doubt.is_none()))
    }

    /// Drops the pieces of an unfinished transfer. This is needed when their sender has gone, and other nodes have only
    /// an earlier state.
    pub fn abandon_staged(&mut self) {
        self.staged = None;
    }

    /// Notes that the owner has another hash at this sequence number. From now on the lane requests a snapshot. Returns
    /// false if that was known already.
    pub fn doubt(&mut self) -> bool {
        let first = self.doubt.is_none();
        self.doubt.get_or_insert(LaneDivergence::Dots);
        first
    }

    /// Returns the next piece, of about `max_bytes`, for a copy that is at `from` and has the elements of all live dots
    /// up to `held`. Returns `None` if this copy is not further than that.
    ///
    /// The piece begins at an earlier frontier if the removes since `from.version` are no longer remembered, or if
    /// `from.version` is not a boundary here. It always brings the receiver forward, if only by one dot.
    pub fn interval(&self, from: Frontier, held: u64, max_bytes: usize) -> Option<Interval> {
        if self.seq < from.version || Frontier::complete(self.seq) == from {
            return None;
        }
        let (from, removed) = self.delta_starting_point(from, max_bytes / 2);
        let held = held.min(self.seq).max(from.covered);
        let mut budget = max_bytes.saturating_sub(removed.written_len());
        let mut covered = from.covered;

        let mut kept = DotBitmapBuilder::new();
        for (dot, _) in self.elements.between(covered, held) {
            if kept.written_len() > budget / 2 {
                break;
            }
            kept.push(dot);
            covered = dot;
        }
        let all_kept = self.elements.between(covered, held).next().is_none();
        budget = budget.saturating_sub(kept.written_len());

        let mut added = Vec::new();
        if all_kept {
            covered = held;
            let mut more = self.elements.between(covered, self.seq);
            covered = loop {
                let Some((dot, element)) = more.next() else { break self.seq };
                let weight = estimated_element_bytes(element);
                if weight > budget && covered > from.covered {
                    break covered;
                }
                budget = budget.saturating_sub(weight);
                added.push((dot, element.clone()));
                covered = dot;
            };
        }
        let to = Frontier { covered, version: self.seq };
        let kept = (held > from.covered).then(|| kept.finish());
        Some(Interval { from, to, held, removed, kept, added, hash: to.is_complete().then_some(self.hash) })
    }

    /// Returns the frontier at or before `from` at which this copy can start, and the removes since. A list of more
    /// than `max_bytes` is not worth sending, because the bitmap of all live dots is smaller.
    fn delta_starting_point(&self, from: Frontier, max_bytes: usize) -> (Frontier, DotList) {
        if let Some(boundary) = self.history.boundary_at_or_below(from.version) {
            let covered = from.covered.min(boundary);
            let removed = self.history.removed_since(boundary).filter(|dot| *dot <= covered).collect();
            let removed = DotList::new(removed);
            if removed.written_len() <= max_bytes {
                return (Frontier { covered, version: boundary }, removed);
            }
        }
        (Frontier::START, DotList::default())
    }

    /// Applies an interval, which must be [well formed](Interval::is_well_formed).
    pub fn apply(&mut self, interval: &Interval) -> Outcome {
        let continues = self.staged.as_ref().filter(|staged| interval.fits(staged.frontier, staged.held));
        if let Some(staged) = continues {
            if staged.frontier.reaches(interval.to) || interval.to.version < staged.frontier.version {
                return Outcome::Duplicate;
            }
        } else {
            if interval.to.version < self.seq || (interval.to.version == self.seq && self.doubt.is_none()) {
                return Outcome::Duplicate;
            }
            let (frontier, held) = self.committed_frontier();
            if !interval.fits(frontier, held) {
                return Outcome::Gap;
            }
            if self.staged.is_some() && !interval.to.is_complete() {
                // Two transfers at a time would undo each other, so the first one goes on.
                return Outcome::Duplicate;
            }
            self.staged = Some(Box::new(StagedLaneChanges::new(frontier, held)));
        }
        let Some(mut staged) = self.staged.take() else { return Outcome::Duplicate };
        staged.add(&self.elements, interval);
        if self.is_too_large(&staged) {
            return Outcome::TooLarge;
        }
        match interval.hash {
            Some(hash) if interval.to.is_complete() => self.commit(*staged, interval.to.version, hash),
            _ => {
                self.staged = Some(staged);
                Outcome::Staged
            }
        }
    }

    /// Returns whether the lane would exceed its limits together with the staged pieces.
    fn is_too_large(&self, staged: &StagedLaneChanges) -> bool {
        let elements = self.elements.len() + staged.added.len();
        let bytes = self.bytes + staged.added_bytes;
        // The removed elements are measured only if they can make the difference.
        elements > self.limits.max_elements.saturating_add(staged.removed.len())
            || (bytes > self.limits.max_bytes && {
                let removed = staged.removed.iter().filter_map(|dot| self.elements.get(*dot));
                bytes - removed.map(Element::len).sum::<usize>() > self.limits.max_bytes
            })
    }

    /// Makes the staged pieces the state at `seq`, provided that the hash then equals the owner's.
    fn commit(&mut self, staged: StagedLaneChanges, seq: u64, expected: SetHash) -> Outcome {
        let mut hash = self.hash;
        for dot in &staged.removed {
            if let Some(element) = self.elements.get(*dot) {
                hash.remove(self.key.element_hash(*dot, element));
            }
        }
        for (dot, element) in staged.added.iter() {
            hash.add(self.key.element_hash(dot, element));
        }
        if hash != expected {
            self.doubt =
                Some(if self.doubt.is_none() { LaneDivergence::Dots } else { LaneDivergence::Elements });
            return Outcome::Diverged;
        }

        let removed: Vec<(u64, Element)> =
            staged.removed.iter().filter_map(|dot| Some((*dot, self.elements.remove(*dot)?))).collect();
        let added = staged.added.iter().map(|(dot, element)| (dot, element.clone())).collect();
        let removed_bytes: usize = removed.iter().map(|(_, element)| element.len()).sum();
        self.bytes = self.bytes - removed_bytes + staged.added_bytes;
        self.elements.append(staged.added);
        self.hash = hash;
        self.seq = seq;
        if self.doubt.take().is_some() {
            // The copy was wrong, so its removes are not known either.
            self.history = RemoveHistory::new(seq, self.limits.remove_window);
        } else {
            self.history.record(seq, staged.removed);
        }
        Outcome::Applied(Change { added, removed })
    }
}

#[cfg(test)]
mod tests;
