//! Tells whether an incarnation has ended with messages that neither its disk nor its replica has.
//!
//! A node keeps serving while its keeper is unreachable. If the node is lost before it has another replica, the keeper
//! restores sessions that look complete but lack the newer messages. So all nodes say what they know of that
//! incarnation, and the strongest [`IncarnationEvidence`] counts.

use rumormq_gossip::Incarnation;
use rumormq_storage::backlog::LossReason;
use serde::{Deserialize, Serialize};

/// The evidence of one or more nodes about an ended incarnation. It decides whether a possible loss is reported.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IncarnationEvidence {
    /// The serial number of the incarnation's last replica, and why that replica stopped receiving changes.
    pub replica: Option<(u64, ReplicationEndReason)>,
    /// How the incarnation has ended.
    pub end: IncarnationEnd,
    /// Whether the incarnation is still in the replicated sets: no successor has recovered its state or reported it
    /// lost.
    pub is_unsettled: bool,
    /// The incarnation's largest named backlogs, each with the message count that it last told other nodes.
    pub inventory: Vec<(String, u64)>,
}

/// How an incarnation has ended, as other nodes saw it. If nodes disagree, the later variant wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum IncarnationEnd {
    /// No node has told how the incarnation ended.
    #[default]
    Untold,
    /// The incarnation stopped responding. It may have kept running behind a partition.
    Silent,
    /// The incarnation's kernel closed a working link, and the incarnation has not been heard since.
    Crashed,
    /// The incarnation told other nodes that it was stopping.
    Stopped,
    /// The incarnation stopped without any waiting message.
    Empty,
}

/// How much of an ended incarnation's state is on the node's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskStateCompleteness {
    /// The disk has nothing of the incarnation.
    Missing,
    /// The disk has what was synced before a power cut. The flag says whether the incarnation had a replica then.
    PowerCut(bool),
    /// The disk has the state up to the moment when the process was killed, or a snapshot of the disk was taken.
    Running,
    /// The disk has the incarnation's complete final state.
    Whole,
}

/// One node's evidence about an ended incarnation's replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReplicaEvidence {
    /// The incarnation whose state the replica holds.
    pub start: Incarnation,
    /// The serial number that the replicated incarnation gave the replica.
    pub series: u64,
    /// Why the replica stopped receiving changes.
    pub end: ReplicationEndReason,
}

/// Why a replica stopped receiving changes. If nodes disagree, the later variant wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ReplicationEndReason {
    /// The keeper has ended while the node was running, or has never had all changes.
    KeeperEnded,
    /// The keeper received all changes until the replicated node stopped responding.
    NodeSilent,
    /// The replicated node told the cluster that it continues without this keeper.
    NodeWentOn,
}

impl IncarnationEvidence {
    /// Adds the knowledge of another node.
    pub fn merge(&mut self, other: IncarnationEvidence) {
        (self.replica, self.end) = (self.replica.max(other.replica), self.end.max(other.end));
        self.is_unsettled |= other.is_unsettled;
        self.inventory = std::mem::take(&mut self.inventory).max(other.inventory);
    }

    /// Returns why acknowledged messages may have been lost when the incarnation ended, or `None` if nothing suggests a
    /// loss.
    pub fn possible_loss(&self, disk: DiskStateCompleteness) -> Option<LossReason> {
        let is_replicated = self.replica.is_some_and(|(_, end)| end == ReplicationEndReason::NodeSilent);
        match (disk, self.end) {
            (DiskStateCompleteness::Whole, _) | (_, IncarnationEnd::Empty) => None,
            // The node stopped cleanly, but its disk does not show that. So the disk is outdated, and only a replica
            // helps.
            (_, IncarnationEnd::Stopped) => (!is_replicated).then_some(LossReason::Session),
            (DiskStateCompleteness::Running, _) => None,
            (DiskStateCompleteness::PowerCut(had_replica), _) => {
                (!is_replicated || !had_replica).then_some(LossReason::Power)
            }
            (DiskStateCompleteness::Missing, _) if !is_replicated => Some(LossReason::Session),
            (DiskStateCompleteness::Missing, end) => {
                (end == IncarnationEnd::Silent).then_some(LossReason::Isolated)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::DiskStateCompleteness::*;
    use super::IncarnationEnd::*;
    use super::ReplicationEndReason::*;
    use super::*;

    fn loss(
        replicas: &[(u64, ReplicationEndReason)],
        end: IncarnationEnd,
        disk: DiskStateCompleteness,
    ) -> Option<LossReason> {
        let mut all = IncarnationEvidence { end, ..IncarnationEvidence::default() };
        replicas.iter().for_each(|replica| {
            all.merge(IncarnationEvidence { replica: Some(*replica), ..IncarnationEvidence::default() })
        });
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
