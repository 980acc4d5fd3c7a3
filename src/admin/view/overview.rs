//! The state of the whole cluster in one answer, and its last hour.

mod convergence;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{LinkView, MemberState, Missing, NodeStats, PathView, QueueStateView, SinkView, SiteView};
pub use convergence::{ClusterState, ConvergedView, ConvergenceCause, ConvergenceView, LagView};

/// `GET /api/v1/overview`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct OverviewView {
    /// The node that answers.
    pub node: String,
    /// The name of the cluster.
    pub cluster: String,
    /// One sentence that says whether all is well, and if not, what is worst.
    pub summary: String,
    /// The state of the cluster, from the views of all nodes that answer.
    pub convergence: Option<ConvergenceView>,
    /// All that needs attention, the worst first.
    pub findings: Vec<Finding>,
    /// Whether the node was told to join a cluster, and has never reached it.
    pub stranded: bool,
    /// The members that have not left, by name.
    pub nodes: Vec<NodeOverview>,
    /// The settings that should be the same on the nodes of a site, and are not.
    pub differences: Vec<Difference>,
}

/// Something that needs attention.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Finding {
    /// Whether messages are lost, or parts of the cluster do not work.
    pub critical: bool,
    /// Its subject: `members`, `paths`, `network`, `losses`, `backlogs`, `copies`, `work`, `sinks`, `queues`, `bridges`,
    /// `edges` or `config`.
    pub subject: String,
    /// A sentence with the fact.
    pub text: String,
    /// A sentence with the next step.
    pub advice: String,
    /// Its entry in the manual, such as `docs/guides/troubleshooting.md#a-backlog-grows`.
    pub help: String,
}

/// A member.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct NodeOverview {
    /// Its name.
    pub name: String,
    /// Its address for other nodes, as last known.
    pub address: Option<String>,
    /// Its site.
    pub site: String,
    /// Its state, as the answering node sees it.
    pub state: MemberState,
    /// Its own data; null if it is unreachable, or has not answered yet.
    pub report: Option<NodeReport>,
    /// The reason why it has not answered, if it was asked.
    pub silent: Option<String>,
}

/// Returns whether an address says more of a node's machine than its name does.
pub fn address_adds_to_name(name: &str, address: &str) -> bool {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']']);
    name.rsplit('@').next().is_some_and(|it| it.trim_matches(['[', ']']) != host) && host != "127.0.0.1"
}

/// A link that carries less than it is given.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct BottleneckView {
    /// The node at its other end.
    pub to: String,
    /// The time that frames spend in queues, in milliseconds.
    pub delay_ms: u64,
    /// The bytes a second that the node has sent on all links since this one is full, by purpose.
    pub bytes_per_second: BTreeMap<String, u64>,
}

/// The data that a node has of itself.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct NodeReport {
    /// Its statistics. `peers` has only the eight busiest members, and those that are unreachable, behind or waited for.
    pub stats: NodeStats,
    /// The state of the cluster as it knows it.
    pub convergence: Option<ConvergenceView>,
    /// The members of its site that have not confirmed all of its changes, each with the number of those changes. It includes
    /// changes in transit, and unreachable members.
    pub unconfirmed_changes: BTreeMap<String, u64>,
    /// The processor time of its process, in seconds.
    pub processor_seconds: Option<f64>,
    /// The resident memory of its process.
    pub memory_bytes: Option<u64>,
    /// The name and the address of each of its listeners.
    pub listeners: Vec<(String, String)>,
    /// The rows that wait on it for sinks.
    pub waiting_rows: u64,
    /// Its links within its site.
    pub links: Option<Vec<LinkView>>,
    /// Its paths to the members in `stats.peers`.
    pub paths: Vec<PathView>,
    /// The live members to which it has had no path for five seconds.
    pub without_path: Vec<String>,
    /// The live members to which its messages do not advance, each with the cause: `long_message`, `blocked` or `unconfirmed`.
    pub stalled: BTreeMap<String, String>,
    /// Its worst link on which messages wait because the network is full; null if there is none.
    pub bottleneck: Option<BottleneckView>,
    /// Its queues that are stuck or have dead letters.
    pub queues: Vec<QueueStateView>,
    /// The changes of routes that it has made since its start.
    pub changes: u64,
    /// The node that has its replica.
    pub copy: Option<String>,
    /// The eight largest backlogs of other nodes for whose replicas it has no room.
    pub declined: Vec<DeclinedView>,
    /// Its work on sessions that has lasted for two seconds.
    pub work: Vec<WorkView>,
    /// The other sites, with this node's own part of their numbers.
    pub sites: Vec<SiteView>,
    /// The used share of its fuller budget for backlogs, from 0 to 1.
    pub budget_used: f64,
    /// Whether its disk fails or is nearly full, so that it refuses publishes for persistent sessions.
    pub lacks_disk: bool,
    /// The milliseconds by which its machine's clock is ahead of the cluster's time, if it was wrong in the last ten minutes.
    pub wrong_clock_ms: Option<i64>,
    /// The limit because of which it refuses new clients.
    pub refusing: Option<String>,
    /// Acknowledged messages that are lost, as far as no operator has seen that.
    pub unseen_losses: u64,
    /// The part of `unseen_losses` that is only possibly lost.
    pub possible_losses: u64,
    /// The first 16 receivers of these losses.
    pub losses: Vec<super::LossView>,
    /// The messages that it has dropped in the last hour, by reason.
    pub dropped: BTreeMap<String, u64>,
    /// Its traffic in about the last 30 seconds, and in the last five minutes.
    pub traffic: Vec<TrafficView>,
    /// The hosts of another cluster that keep dialling it, or that it finds at the address of a member.
    pub other_cluster: Vec<String>,
    /// A member of an older cluster with which its own has merged in the last hour.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merged_with: Option<String>,
    /// The unreachable member because of which it refuses an invitation that a new node shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invitation_waits_for: Option<String>,
    /// The names that it finds on two nodes.
    pub same_name: Vec<String>,
    /// The live members to which it has never had a link, because both are behind NAT.
    pub unlinked_by_nat: Vec<String>,
    /// Its sinks that fail, or have dead letters.
    pub sinks: Vec<SinkView>,
    /// The bridges that run on it, and whether each is connected and has no message that is more than 5 s late.
    pub bridges: BTreeMap<String, bool>,
    /// The revision of the cluster's configuration that is in force on it.
    pub revision: Option<String>,
    /// The reasons why parts of that do not work on it.
    pub faults: Vec<String>,
}

/// The messages of a node in a recent time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TrafficView {
    /// The publishes of its clients.
    pub received: u64,
    /// The messages to its clients.
    pub delivered: u64,
    /// The subscriptions, deliveries and wills that access rules have denied.
    pub denied: u64,
    /// The messages that it has dropped, by reason.
    pub dropped: BTreeMap<String, u64>,
}

/// The messages of a backlog that have no replica, because their node's keeper has no room for them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct DeclinedView {
    /// The node that has them.
    pub node: String,
    /// The client, the group or the sink; null for another node.
    pub receiver: Option<String>,
    /// Their number.
    pub messages: u64,
}

/// The progress of long work.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct WorkView {
    /// Its kind: `copy`, `takeover`, `catch_up`, `spread` or `drain`.
    pub kind: String,
    /// The sessions that are done.
    pub done: u64,
    /// The sessions that are still to do.
    pub left: u64,
    /// The time for these at the pace so far; null while nothing is done.
    pub seconds_left: Option<u64>,
}

/// A setting that differs within a site.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Difference {
    /// The name of the setting.
    pub setting: String,
    /// Each value with the nodes that have it, the most common one first.
    pub values: Vec<(String, Vec<String>)>,
}

/// `GET /api/v1/history`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct HistoryView {
    /// The samples of each node, the oldest first. A node has 360, one for each 10 s since its start.
    pub nodes: BTreeMap<String, Vec<Sample>>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// Ten seconds of a node: their end in seconds since 1970; the messages that were received, delivered, dropped and lost in them;
/// the connections and the waiting messages at their end; and the mean time in which its changes of routes have reached all
/// peers, in microseconds, or null without a change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Sample(pub u64, pub u64, pub u64, pub u64, pub u64, pub u64, pub u64, pub Option<u64>);
