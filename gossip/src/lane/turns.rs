//! The elements of a copy that count while it comes or goes [in turns](crate::Node::work_in_turns). They are no part of
//! its state: heads, hashes and intervals do not show them.

use super::dot_map::DotMap;
use super::{Change, Lane};
use crate::delta::Interval;
use crate::element::Element;

/// The difference between the elements of a copy and those that count.
#[derive(Clone, Debug, Default)]
pub(super) struct LaneVisibility {
    /// The staged elements of the first interval, which count already.
    early: DotMap,
    /// The dots up to this one count no longer.
    withdrawn: u64,
}

impl Lane {
    /// Returns the element of a dot that counts.
    pub(crate) fn visible_element(&self, dot: u64) -> Option<&Element> {
        self.elements.get(dot).or_else(|| self.turns.early.get(dot)).filter(|_| dot > self.turns.withdrawn)
    }

    /// Returns whether pieces of an unfinished transfer count.
    pub(crate) fn has_visible_pieces(&self) -> bool {
        self.turns.early.len() > 0
    }

    /// Returns the dots that count and their elements, ascending.
    pub(crate) fn visible_elements(&self) -> impl Iterator<Item = (u64, &Element)> {
        [&self.turns.early, &self.elements]
            .into_iter()
            .flat_map(|it| it.between(self.turns.withdrawn, u64::MAX))
    }

    /// Ends the lane and returns the elements that count.
    pub(crate) fn into_elements(self) -> impl Iterator<Item = (u64, Element)> {
        let LaneVisibility { early, withdrawn } = self.turns;
        early.into_elements().chain(self.elements.into_elements()).filter(move |(dot, _)| *dot > withdrawn)
    }

    /// Lets a piece that was just staged count, if it belongs to the first interval. [Hidden](Lane::hide_pieces) pieces
    /// count again. Returns the change.
    pub(crate) fn make_piece_visible(&mut self, piece: &Interval) -> Change {
        let Some(staged) = self.staged.as_ref().filter(|_| self.seq == 0) else { return Change::default() };
        let early = &mut self.turns.early;
        let after = if early.len() == 0 { 0 } else { piece.from.covered };
        let mut change = difference(early, &staged.added, after, piece.to.covered);
        change
            .removed
            .splice(..0, piece.removed.iter().filter_map(|dot| Some((dot, early.get(dot)?.clone()))));
        change.removed.iter().for_each(|(dot, _)| _ = early.remove(*dot));
        change.added.iter().for_each(|(dot, element)| _ = early.insert(*dot, element.clone()));
        early.share_runs(&staged.added, after, piece.to.covered);
        self.without_withdrawn(change)
    }

    /// Returns what a change of the state does to the elements that count. If a transfer has ended in any way, its pieces
    /// count only as far as the state has them.
    pub(crate) fn count_change(&mut self, change: Change) -> Change {
        if self.staged.is_none() && self.has_visible_pieces() {
            return self.show_state_only();
        }
        self.without_withdrawn(change)
    }

    /// Lets the pieces of an unfinished transfer count no longer, but keeps them. Returns the change.
    pub(crate) fn hide_pieces(&mut self) -> Change {
        if self.has_visible_pieces() { self.show_state_only() } else { Change::default() }
    }

    fn show_state_only(&mut self) -> Change {
        let change = difference(&std::mem::take(&mut self.turns.early), &self.elements, 0, u64::MAX);
        self.without_withdrawn(change)
    }

    /// Lets the first `max` elements count no longer, if there are more. Returns the change.
    pub(crate) fn withdraw(&mut self, max: usize) -> Option<Change> {
        let (next, _) = self.visible_elements().nth(max)?;
        let removed =
            self.visible_elements().take(max).map(|(dot, element)| (dot, element.clone())).collect();
        self.turns.withdrawn = next - 1;
        Some(Change { added: Vec::new(), removed })
    }

    fn without_withdrawn(&self, mut change: Change) -> Change {
        for list in [&mut change.added, &mut change.removed] {
            list.drain(..list.partition_point(|(dot, _)| *dot <= self.turns.withdrawn));
        }
        change
    }
}

/// Returns the change from one map to another, for the dots above `after` and up to `last`.
fn difference(from: &DotMap, to: &DotMap, after: u64, last: u64) -> Change {
    let only_in = |one: &DotMap, other: &DotMap| {
        let mut others = other.between(after, last).peekable();
        let lacks = |entry: &(u64, &Element)| {
            while others.next_if(|(dot, _)| *dot < entry.0).is_some() {}
            others.peek() != Some(entry)
        };
        one.between(after, last).filter(lacks).map(|(dot, element)| (dot, element.clone())).collect()
    };
    Change { added: only_in(to, from), removed: only_in(from, to) }
}
