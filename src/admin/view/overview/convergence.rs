//! The state of the cluster: converged, catching up or partitioned.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use crate::cluster::observe::{ClusterState, ConvergenceCause};
use rumormq_machine::unit::format_span;

/// The state of the cluster, with its reasons and the last convergences.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ConvergenceView {
    /// The state.
    pub state: ClusterState,
    /// The time since the state began, in seconds. For `catching up`, it counts from the heal, the join or the change.
    pub seconds: f64,
    /// The beginning of the state, in milliseconds since 1970.
    pub since_ms: u64,
    /// The state with its duration and its main reason, such as `partitioned for 12 s: node3@h is unreachable`.
    pub text: String,
    /// The members that have not announced their stop, and that some node cannot reach.
    pub unreachable: Vec<String>,
    /// The members that have announced their stop.
    pub stopped: Vec<String>,
    /// The reachable members whose own view is missing. Only they may know that they lag.
    pub unanswered: Vec<String>,
    /// The 32 oldest lags that are overdue.
    pub lags: Vec<LagView>,
    /// The last five convergences, the newest first.
    pub recent: Vec<ConvergedView>,
}

/// Overdue changes that a node lacks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct LagView {
    /// The node that lacks the changes.
    pub node: String,
    /// The node that has made the changes.
    pub origin: String,
    /// The replicated table, such as `routes`, `sessions`, `retained` or `access`.
    pub table: String,
    /// The number of changes that have still to arrive.
    pub changes: u64,
    /// The time for which they have been missing, in seconds.
    pub seconds: f64,
}

/// A finished convergence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ConvergedView {
    /// The event from which its time counts.
    pub cause: ConvergenceCause,
    /// Its end, in milliseconds since 1970.
    pub ended_ms: u64,
    /// The time from the cause to the end, in seconds.
    pub seconds: f64,
    /// The length of the partition before a heal, in seconds. It is 0 for other causes.
    pub partitioned_seconds: f64,
}

impl fmt::Display for LagView {
    /// Writes, for example, `node3@h lacks 900 changes of node1@h in routes`.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let LagView { node, origin, table, changes, .. } = self;
        write!(
            out,
            "{node} lacks {changes} change{} of {origin} in {table}",
            if *changes == 1 { "" } else { "s" }
        )
    }
}

impl fmt::Display for ConvergedView {
    /// Writes, for example, `converged 30.0 s after the heal of a partition of 80 s`.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "converged {:.1} s after the {}", self.seconds, self.cause.label())?;
        match self.cause {
            ConvergenceCause::Heal => {
                write!(out, " of a partition of {}", format_span(self.partitioned_seconds))
            }
            ConvergenceCause::Join | ConvergenceCause::Change => Ok(()),
        }
    }
}
