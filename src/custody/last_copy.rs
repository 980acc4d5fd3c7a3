//! Tells whether a start of a node has ended with messages that neither its disk nor its replica has.
//!
//! A node goes on when its keeper is away. If it is lost before it has another copy, the keeper brings back sessions that look
//! whole, and lack what came meanwhile. So all nodes say what they know of that start, and the highest [`StartEvidence`] counts.

use rumormq_gossip::Incarnation;
use serde::{Deserialize, Serialize};

use crate::backlog::LossReason;

/// The knowledge of one or more nodes about a start that has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StartEvidence {
    /// The number of its last copy, and how that has ended.
    pub copy: Option<(u64, CopyEnd)>,
    /// How the start has ended.
    pub end: StartEnd,
    /// Whether it is in the replicated sets, so no later start has accounted for it.
    pub is_unsettled: bool,
    /// Its largest named backlogs, each with the number of messages that it has last announced.
    pub inventory: Vec<(String, u64)>,
}

/// The end of a start, as other nodes have seen it. A later variant refutes an earlier one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum StartEnd {
    /// Only nodes with protocol 7 have seen it, and they do not tell.
    #[default]
    Untold,
    /// It has fallen silent. It may have gone on behind a partition.
    Silent,
    /// Its kernel has closed a working link, and it has not been heard since.
    Crashed,
    /// It has announced its stop.
    Stopped,
    /// It has stopped without any waiting message.
    Empty,
}

/// The state that a node's disk has of a start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskEnd {
    /// Nothing.
    Missing,
    /// All that was synced before a power cut. It says whether the start had a replica then.
    PowerCut(bool),
    /// All until the process was killed, or until a snapshot of the disk was taken.
    Running,
    /// All.
    Whole,
}

/// One node's knowledge of a copy, as protocol 7 sends it.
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
    /// The keeper has ended while the node was running, or has never had all changes.
    KeeperEnded,
    /// The keeper has followed the node until that fell silent.
    NodeSilent,
    /// The node has announced that it goes on without the keeper.
    NodeWentOn,
}

impl StartEvidence {
    /// Adds the knowledge of another node.
    pub fn merge(&mut self, other: StartEvidence) {
        (self.copy, self.end) = (self.copy.max(other.copy), self.end.max(other.end));
        self.is_unsettled |= other.is_unsettled;
        self.inventory = std::mem::take(&mut self.inventory).max(other.inventory);
    }

    /// Returns the reason why acknowledged messages may have ended with the start, if there is one.
    pub fn possible_loss(&self, disk: DiskEnd) -> Option<LossReason> {
        let is_copied = self.copy.is_some_and(|(_, end)| end == CopyEnd::NodeSilent);
        match (disk, self.end) {
            (DiskEnd::Whole, _) | (_, StartEnd::Empty) => None,
            // A disk that knows nothing of the stop is an old one.
            (_, StartEnd::Stopped) => (!is_copied).then_some(LossReason::Session),
            (DiskEnd::Running, _) => None,
            (DiskEnd::PowerCut(had_replica), _) => (!is_copied || !had_replica).then_some(LossReason::Power),
            (DiskEnd::Missing, _) if !is_copied => Some(LossReason::Session),
            (DiskEnd::Missing, end) => (end == StartEnd::Silent).then_some(LossReason::Isolated),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::CopyEnd::*;
    use super::DiskEnd::*;
    use super::StartEnd::*;
    use super::*;

    fn loss(copies: &[(u64, CopyEnd)], end: StartEnd, disk: DiskEnd) -> Option<LossReason> {
        let mut all = StartEvidence { end, ..StartEvidence::default() };
        copies
            .iter()
            .for_each(|copy| all.merge(StartEvidence { copy: Some(*copy), ..StartEvidence::default() }));
        all.possible_loss(disk)
    }

    #[test]
    fn a_start_needs_its_disk_or_a_replica_that_is_known_to_be_current() {
        let current = &[(1, NodeWentOn), (2, NodeSilent), (2, KeeperEnded)];
        assert_eq!(
            [Crashed, Stopped, Silent].map(|end| loss(current, end, Missing)),
            [None, None, Some(LossReason::Isolated)]
        );
        assert_eq!(
            [true, false].map(|it| loss(current, Silent, PowerCut(it))),
            [None, Some(LossReason::Power)]
        );
        for outdated in [
            &[][..],
            &[(1, KeeperEnded)],
            &[(1, NodeSilent), (1, NodeWentOn)],
            &[(1, NodeSilent), (2, KeeperEnded)],
        ] {
            assert_eq!(
                [loss(outdated, Crashed, Missing), loss(outdated, Stopped, Running)],
                [Some(LossReason::Session); 2]
            );
            assert_eq!(
                [
                    loss(outdated, Silent, Running),
                    loss(outdated, Stopped, Whole),
                    loss(outdated, Empty, Missing)
                ],
                [None; 3]
            );
        }
    }
}
