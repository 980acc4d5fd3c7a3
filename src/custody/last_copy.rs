//! Tells whether the copy of a lost node had all of its state.
//!
//! A node goes on when its keeper is away. If it is lost before it has another copy, the keeper brings back sessions that look
//! whole, and lack what came meanwhile. So all nodes say what they know of the copies, and the highest [`CopyEvidence`] counts.

use rumormq_gossip::Incarnation;
use serde::{Deserialize, Serialize};

/// One node's knowledge of a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CopyEvidence {
    /// The start whose state the copy has.
    pub start: Incarnation,
    /// That start's number for the copy.
    pub series: u64,
    /// How the copy has ended.
    pub end: CopyEnd,
}

/// The end of a copy's changes. A later variant refutes an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CopyEnd {
    /// The keeper has ended while the node was running.
    KeeperEnded,
    /// The keeper has followed the node until that fell silent.
    NodeSilent,
    /// The node has announced that it goes on without the keeper.
    NodeWentOn,
}

impl CopyEvidence {
    /// Returns whether changes may be lost if this is the highest evidence, and the node's disk ends with this start.
    pub fn shows_gap(&self, stored: Option<Incarnation>) -> bool {
        self.end != CopyEnd::NodeSilent && stored < Some(self.start)
    }
}

#[cfg(test)]
mod tests {
    use super::CopyEnd::*;
    use super::*;

    fn shows_gap(all: &[(u64, CopyEnd)], stored: u64) -> bool {
        let all = all.iter().map(|&(series, end)| CopyEvidence { start: Incarnation(5), series, end });
        all.max().expect("there is evidence").shows_gap(Some(Incarnation(stored)))
    }

    #[test]
    fn a_later_copy_or_the_disk_closes_the_gap() {
        assert!(shows_gap(&[(1, KeeperEnded)], 4) && !shows_gap(&[(1, KeeperEnded)], 5));
        assert!(shows_gap(&[(1, NodeSilent), (1, NodeWentOn)], 4));
        assert!(!shows_gap(&[(1, NodeWentOn), (2, NodeSilent)], 4));
    }
}
