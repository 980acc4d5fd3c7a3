//! Decides when an origin may delete its messages for a node that cannot release them itself: that node has left, or
//! does not know which sessions its earlier incarnations handed on. All other members are asked instead, in rounds.
//! Such rounds also establish that no further node has taken over the messages of an origin that has ended.

use std::collections::{BTreeMap, BTreeSet};

use super::EMPTY_QUESTION_ROUNDS_NEEDED;

/// For each origin with messages kept for one node: in how many successive rounds of questions no member needed them.
#[derive(Debug, Default)]
pub struct UnneededRoundsByOrigin(BTreeMap<u64, u8>);

impl UnneededRoundsByOrigin {
    /// Handles a round that began while the streams of these origins were kept. `needed` has the origins that sessions
    /// have named, and is `None` if a member has not answered or could not tell. Returns the origins that nobody needs.
    pub fn handle_round(&mut self, kept: &BTreeSet<u64>, needed: Option<&BTreeSet<u64>>) -> BTreeSet<u64> {
        let is_quiet = |origin: &&u64| needed.is_some_and(|needed| !needed.contains(origin));
        let rounds =
            kept.iter().filter(is_quiet).map(|origin| (*origin, self.0.get(origin).map_or(1, |it| it + 1)));
        self.0 = rounds.collect();
        self.0
            .extract_if(.., |_, rounds| *rounds >= EMPTY_QUESTION_ROUNDS_NEEDED)
            .map(|(origin, _)| origin)
            .collect::<BTreeSet<_>>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stream_goes_only_after_two_rounds_in_succession_in_which_all_have_answered() {
        let (mut successors, kept) = (UnneededRoundsByOrigin::default(), BTreeSet::from([1, 2]));
        let needed = BTreeSet::from([2]);
        for answer in [None, Some(&needed), None, Some(&needed)] {
            assert_eq!(successors.handle_round(&kept, answer), BTreeSet::new());
        }
        assert_eq!(successors.handle_round(&kept, Some(&needed)), BTreeSet::from([1]));
    }
}
