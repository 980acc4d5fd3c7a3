//! A model of membership gossip. Heartbeats travel any path. A node counts as dead if it was not heard of for some
//! time. The highest incarnation represents a name. The state that a node announces arrives with its heartbeat.

use std::collections::BTreeMap;
use std::time::Duration;

use rumormq_gossip::{Head, Incarnation, IncarnationId, NodeName, Observation, SetId, Status};

/// A node that was not heard of for this long counts as dead. With a round to three others every 200 ms, this is 15
/// rounds.
pub const DEAD_AFTER: Duration = Duration::from_secs(3);

/// The data of a gossip message.
pub type Table = BTreeMap<NodeName, State>;

#[derive(Clone, Debug)]
pub struct State {
    pub incarnation: Incarnation,
    pub heartbeat: u64,
    pub status: Status,
    pub heads: Vec<(SetId, Head)>,
}

/// The knowledge of one node.
#[derive(Clone, Debug, Default)]
pub struct Membership {
    table: Table,
    heard: BTreeMap<NodeName, Duration>,
    superseded: Vec<IncarnationId>,
    reported: Vec<Observation>,
}

impl Membership {
    pub fn beat(&mut self, me: &IncarnationId, status: Status, heads: Vec<(SetId, Head)>) {
        let heartbeat = self.table.get(&me.name).map_or(0, |state| state.heartbeat) + 1;
        let state = State { incarnation: me.incarnation, heartbeat, status, heads };
        self.table.insert(me.name.clone(), state);
    }

    /// Continues the node under another incarnation.
    pub fn restart(&mut self, me: &IncarnationId) {
        self.table.remove(&me.name);
        self.reported.clear();
    }

    pub fn table(&self) -> &Table {
        &self.table
    }

    pub fn merge(&mut self, theirs: &Table, now: Duration) {
        for (name, state) in theirs {
            let newer = self
                .table
                .get(name)
                .is_none_or(|ours| (ours.incarnation, ours.heartbeat) < (state.incarnation, state.heartbeat));
            if !newer {
                continue;
            }
            self.heard.insert(name.clone(), now);
            if let Some(old) = self.table.insert(name.clone(), state.clone())
                && old.incarnation < state.incarnation
            {
                self.superseded.push(IncarnationId { name: name.clone(), incarnation: old.incarnation });
            }
        }
    }

    /// Returns the observations that have changed since the last call.
    pub fn news(&mut self, me: &IncarnationId, now: Duration) -> Vec<Observation> {
        let all = self.observations(me, now);
        let former = std::mem::replace(&mut self.reported, all.clone());
        all.into_iter().filter(|observation| !former.contains(observation)).collect()
    }

    pub fn observations(&mut self, me: &IncarnationId, now: Duration) -> Vec<Observation> {
        let superseded = std::mem::take(&mut self.superseded).into_iter().map(|incarnation_id| Observation {
            replica: incarnation_id,
            alive: false,
            status: Status::Running,
            heads: Vec::new(),
        });
        let others = self.table.iter().filter(|(name, _)| **name != me.name);
        let current = others.map(|(name, state)| Observation {
            replica: IncarnationId { name: name.clone(), incarnation: state.incarnation },
            alive: self.heard.get(name).is_some_and(|at| now - *at < DEAD_AFTER),
            status: state.status,
            heads: state.heads.clone(),
        });
        superseded.chain(current).collect()
    }
}
