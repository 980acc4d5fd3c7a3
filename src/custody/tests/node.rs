//! One node of the model. Its state is a set of messages, which it writes at once.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;

use crate::{
    Keeper, LifecycleTimeouts, NodeLifecycle, QuestionRoundPauseRange, RecoveryAnswer, ReplicaMetadata,
    ReplicaNumber, ReplicaSummary, ReplicaTakeoverStage, Rounds, StateOnDisk, SupersededDiskData,
};

const TIMES: LifecycleTimeouts = LifecycleTimeouts {
    join_grace: Duration::from_secs(10),
    announcements: Duration::from_secs(2),
    forget_after: Duration::from_secs(7 * 86_400),
};

/// One incarnation of a node, with its disk.
pub struct Node {
    pub me: IncarnationId,
    pub process: Process,
    pub disk: Disk,
    pub found: StateOnDisk,
    /// The messages that it has only because it found them on its disk.
    pub restored: BTreeSet<u32>,
    pub life: NodeLifecycle,
    pub rounds: Rounds<RecoveryAnswer>,
    pub keeper: Keeper,
    /// The keeper that takes its batches, and the replica there.
    pub own_replica: Option<(IncarnationId, ReplicaNumber)>,
    /// Whether it keeps its publishes for the sessions of its earlier incarnations.
    pub keeps_publishes: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Process {
    Runs,
    /// It has started empty beside another such node, and the two take themselves for a cluster.
    Strays,
    /// The others know that it stops. It answers pings, and is asked nothing.
    Stops,
    Down,
    Forgotten,
}

#[derive(Default)]
pub struct Disk {
    pub state: State,
    pub replicas: BTreeMap<ReplicaNumber, Replica>,
}

#[derive(Clone, Default)]
pub struct State {
    pub messages: BTreeSet<u32>,
    /// The last batch of each incarnation from which this state descends.
    pub batches: BTreeMap<IncarnationId, u64>,
}

pub struct Replica {
    pub kept: ReplicaSummary,
    pub state: State,
}

impl Node {
    pub fn start(me: IncarnationId, disk: Disk, now: Instant) -> Node {
        let (mut life, batches) = (NodeLifecycle::new(TIMES), Vec::from_iter(disk.state.batches.clone()));
        if !batches.is_empty() {
            life.handle_restored();
        }
        Node {
            me,
            process: Process::Runs,
            found: StateOnDisk { is_restored: life.is_restored(), batches },
            restored: disk.state.messages.clone(),
            disk,
            life,
            rounds: Rounds::new(QuestionRoundPauseRange::PROMPT, now),
            keeper: Keeper::new(TIMES.forget_after),
            own_replica: None,
            keeps_publishes: false,
        }
    }

    pub fn replicas(&self) -> Vec<ReplicaSummary> {
        self.disk.replicas.values().map(|replica| replica.kept.clone()).collect()
    }

    pub fn has(&self, message: u32) -> bool {
        self.disk.state.messages.contains(&message)
    }
}

impl Replica {
    pub fn new(id: ReplicaNumber, of: &IncarnationId, state: State) -> Replica {
        let head = ReplicaMetadata {
            of: of.clone(),
            series: id,
            parent: None,
            is_arriving: false,
            is_complete: true,
            stage: ReplicaTakeoverStage::Intact,
            delayed_through: 0,
            taken_shares: Vec::new(),
            has_to_report: false,
            is_partial: false,
        };
        let kept = ReplicaSummary {
            id,
            head,
            nodes: vec![of.clone()],
            batch: state.batches.get(of).copied(),
            is_passed_on: false,
            sessions: 0,
            has_wills: false,
            has_published: false,
            has_declined: false,
            has_followed: true,
        };
        Replica { kept, state }
    }

    pub fn outdates(&self, last: Option<&(IncarnationId, u64)>) -> SupersededDiskData {
        let descends = last.is_none_or(|(start, batch)| self.state.batches.get(start) >= Some(batch));
        if descends { SupersededDiskData::Sessions } else { SupersededDiskData::Nothing }
    }
}
