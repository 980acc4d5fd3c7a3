//! Backlogs: the messages that wait on a node.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/backlogs`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct BacklogsView {
    /// The node that answers.
    pub node: String,
    /// Its budget `backlog_memory`.
    pub memory: BudgetView,
    /// Its budget `backlog_disk`; null without a data directory.
    pub disk: Option<BudgetView>,
    /// Acknowledged messages that are lost, as far as no operator has said to have seen that.
    pub unseen_losses: u64,
    /// Those of them that are only possibly lost.
    pub possible_losses: u64,
    /// The first 16 receivers of these losses.
    pub losses: Vec<LossView>,
    /// The nodes of the cluster of which it is unknown whether messages are gone with them, as far as no operator has seen that.
    pub unknown_losses: Vec<UnknownLossView>,
    /// The time of the last loss, in milliseconds since 1970; null if there is none.
    pub last_loss_ms: Option<u64>,
    /// The largest backlogs, at most as many as `limit` says. The largest is the first.
    pub backlogs: Vec<BacklogView>,
}

/// The messages that one receiver has lost, or possibly lost, for one reason.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct LossView {
    /// The client, shared subscription, queue, sink, history or node.
    pub receiver: String,
    /// The reason, as in the metric `messages_lost_total`.
    pub reason: String,
    /// The number of messages.
    pub messages: u64,
}

impl LossView {
    pub(crate) fn of(
        rumormq_storage::backlog::LossReportEntry { reason, receiver, messages }: rumormq_storage::backlog::LossReportEntry,
    ) -> LossView {
        LossView { receiver, reason, messages }
    }
}

/// A node that may have acknowledged messages which no other node has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct UnknownLossView {
    /// The node.
    pub node: String,
    /// The reason: `isolated`, `session`, `power`, `abandoned` or `unjoined`.
    pub reason: String,
    /// The beginning of the time in question, in milliseconds since 1970.
    pub since_ms: u64,
    /// The end of that time.
    pub until_ms: u64,
    /// The first 16 clients whose persistent sessions are gone.
    pub sessions: Vec<String>,
    /// All of this as sentences.
    pub text: String,
}

impl UnknownLossView {
    pub(crate) fn of(notice: rumormq_storage::backlog::UnknownLoss) -> UnknownLossView {
        let text = notice.text();
        let rumormq_storage::backlog::UnknownLoss { node, reason, since_ms, until_ms, sessions, .. } = notice;
        UnknownLossView { node, reason, since_ms, until_ms, sessions: sessions.into_iter().collect(), text }
    }
}

/// A budget of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BudgetView {
    /// The bytes that backlogs take.
    pub used: u64,
    /// The bytes that they may take.
    pub budget: u64,
}

/// The messages that wait for one client, shared subscription or node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BacklogView {
    /// The kind of the receiver.
    pub kind: ReceiverKind,
    /// The client identifier, the shared subscription, or the name of the node.
    pub receiver: String,
    /// Whether the receiver is connected.
    pub connected: bool,
    /// The number of messages.
    pub messages: u64,
    /// The memory that they would take, in bytes. On disk they take less.
    pub bytes: u64,
    /// How long the oldest has waited, in milliseconds.
    pub oldest_ms: u64,
}

/// The kind of a backlog's receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ReceiverKind {
    /// A client with a session on the node.
    Client,
    /// Another node.
    Node,
    /// A shared subscription, with the messages that were published on the node.
    Group,
    /// A sink, with the rows of the node or their dead letters.
    Sink,
}

/// `DELETE /api/v1/backlogs/losses`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ClearedLossesView {
    /// The lost messages that count as seen now.
    pub seen_losses: u64,
    /// The nodes that have not answered. They keep their reports.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing: Vec<super::Missing>,
}

/// A [`ClearedLossesView`] without the nodes that have not answered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SeenLossesView {
    /// The lost messages that count as seen now.
    pub seen_losses: u64,
}
