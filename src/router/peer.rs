//! Incarnations of other nodes as small numbers, and sets of them.

use smallvec::SmallVec;

/// The number of another node's incarnation. The cluster assigns it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PeerIndex(u16);

impl PeerIndex {
    /// All indices are below this.
    pub const LIMIT: usize = 4608;

    /// Creates an index. Returns `None` if it is not below [`PeerIndex::LIMIT`].
    pub fn new(index: usize) -> Option<Self> {
        (index < Self::LIMIT).then_some(PeerIndex(index as u16))
    }

    /// Returns the index as a number, for use in an array of [`PeerIndex::LIMIT`] elements.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// A set of peers, in ascending order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PeerSet(SmallVec<PeerIndex, 16>);

impl PeerSet {
    /// Returns whether the set is empty.
    #[inline(always)]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number of peers in the set.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the peers in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = PeerIndex> {
        self.0.iter().copied()
    }
}

impl Extend<PeerIndex> for PeerSet {
    fn extend<I: IntoIterator<Item = PeerIndex>>(&mut self, peers: I) {
        for peer in peers {
            if let Err(at) = self.0.binary_search(&peer) {
                self.0.insert(at, peer);
            }
        }
    }
}

impl FromIterator<PeerIndex> for PeerSet {
    fn from_iter<I: IntoIterator<Item = PeerIndex>>(peers: I) -> Self {
        let mut set = PeerSet::default();
        set.extend(peers);
        set
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_has_each_peer_once_and_in_order() {
        let set: PeerSet = [700, 1, PeerIndex::LIMIT - 1, 1, PeerIndex::LIMIT]
            .into_iter()
            .filter_map(PeerIndex::new)
            .collect();
        assert_eq!(set.iter().map(PeerIndex::index).collect::<Vec<_>>(), [1, 700, PeerIndex::LIMIT - 1]);
    }
}
