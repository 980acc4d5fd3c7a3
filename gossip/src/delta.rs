//! The changes that bring a peer's copy of a lane forward.

use serde::{Deserialize, Serialize};

use crate::dots::{DotBitmap, DotList};
use crate::element::Element;
use crate::hash::SetHash;
use crate::incarnation_id::IncarnationId;

/// Identifies one of the replicated sets by its index in the list that the application gave at construction. The list
/// must be the same on all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SetId(pub u8);

/// How far a node's knowledge of a lane reaches: for every dot up to `covered` it knows whether the dot was live at
/// sequence number `version`. A lane that is complete at n has the frontier (n, n). During a large transfer, whose
/// pieces arrive in the order of dots, `covered` is below `version`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frontier {
    /// The highest dot that is covered.
    pub covered: u64,
    /// The sequence number whose state is known.
    pub version: u64,
}

impl Frontier {
    /// The frontier of a node that knows nothing. Every lane was empty at 0.
    pub const START: Frontier = Frontier { covered: 0, version: 0 };

    /// Returns the frontier of a node that knows the whole state at `seq`.
    pub fn complete(seq: u64) -> Frontier {
        Frontier { covered: seq, version: seq }
    }

    /// Returns whether a whole state is known.
    pub fn is_complete(self) -> bool {
        self.covered == self.version
    }

    /// Returns whether this frontier includes all that `other` does.
    pub fn reaches(self, other: Frontier) -> bool {
        self.covered >= other.covered && self.version >= other.version
    }
}

/// A delta interval of one lane. It brings a copy that is at `from`, or anywhere beyond, to `to`.
///
/// Dots up to `from.covered` that were removed between the two versions are listed. For the later dots, up to
/// `to.covered`, an exact rule holds: those in `kept` and `added` are live and no others, whatever the receiver has.
/// The exact rule lets one coalesced interval serve every receiver that is somewhere inside it: an element that was
/// added and removed again within the interval is in no list.
///
/// The plain interval (a, b] goes from (a, a) to (b, b). A large interval can be cut anywhere into pieces, each of
/// which is an interval of its own. Any node that has the state can serve the next piece. Only the last piece, which
/// ends with a complete state, changes what the receiver shows. An interval from [`Frontier::START`] with `held` above
/// 0 is a snapshot: it has one compressed bitmap in place of a list of removes that no node remembers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Interval {
    /// The least frontier that the receiver must have.
    pub from: Frontier,
    /// The receiver's frontier afterwards.
    pub to: Frontier,
    /// Live dots in (`from.covered`, `held`] are in `kept` without their elements: the receiver has those.
    pub held: u64,
    /// Dots up to `from.covered` that are no longer live at `to.version`.
    pub removed: DotList,
    /// Live dots in (`from.covered`, `held`], up to `to.covered`. Absent if there can be none.
    pub kept: Option<DotBitmap>,
    /// Live dots in (`held`, `to.covered`] with their elements, ascending.
    pub added: Vec<(u64, Element)>,
    /// Hash of the lane at `to.version`. Present only if the interval ends with a complete state: no other state can be
    /// checked.
    pub hash: Option<SetHash>,
}

impl Interval {
    /// Returns whether a copy at `frontier` that has the elements of all live dots up to `held` can apply this
    /// interval.
    pub fn fits(&self, frontier: Frontier, held: u64) -> bool {
        frontier.reaches(self.from) && self.held <= held
    }

    /// Returns whether the fields agree with each other. An interval from a peer must pass this check before it is
    /// used.
    pub fn is_well_formed(&self) -> bool {
        let floor = self.from.covered.max(self.held);
        self.from.covered <= self.from.version
            && self.to.covered <= self.to.version
            && self.to.reaches(self.from)
            && self.removed.last().is_none_or(|dot| dot <= self.from.covered)
            && self.added.is_sorted_by(|(one, _), (next, _)| one < next)
            && self.added.first().is_none_or(|(dot, _)| *dot > floor)
            && self.added.last().is_none_or(|(dot, _)| *dot <= self.to.covered)
            && self.hash.is_some() == self.to.is_complete()
    }

    /// Returns whether `dot` is live. `dot` must be in the part with the exact rule.
    pub(crate) fn lists_as_live(&self, dot: u64) -> bool {
        self.kept.as_ref().is_some_and(|kept| kept.contains(dot))
            || self.added.binary_search_by_key(&dot, |(added, _)| *added).is_ok()
    }

    /// Returns the approximate size in memory and on the wire, in bytes.
    pub(crate) fn estimated_bytes(&self) -> usize {
        let added: usize = self.added.iter().map(|(_, element)| estimated_element_bytes(element)).sum();
        200 + self.removed.written_len()
            + self.kept.as_ref().map_or(0, |kept| kept.len() as usize / 4)
            + added
    }
}

/// Returns the approximate size of an added element when written, in bytes: the element, its dot and two lengths.
pub(crate) fn estimated_element_bytes(element: &Element) -> usize {
    element.len() + 16
}

/// An interval with the set and the lane that it belongs to: the operation of the replicated set.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Delta {
    /// The set.
    pub set: SetId,
    /// The owner of the lane.
    pub replica: IncarnationId,
    /// The changes in the lane.
    pub interval: Interval,
}
