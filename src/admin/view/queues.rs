//! Queues, their jobs and their dead letters.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{MessageView, Missing};

/// `GET /api/v1/queues`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct QueueStatesView {
    /// Sorted by name.
    pub queues: Vec<QueueStateView>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// A queue, with the state of its jobs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct QueueStateView {
    /// Its name, its workers, and the jobs that wait.
    #[serde(flatten)]
    pub queue: QueueView,
    /// The jobs that workers have, or that are on their way to a worker's node.
    pub in_flight: u64,
    /// The jobs that have failed `max_deliveries` times.
    pub dead_letters: u64,
    /// The waiting jobs whose topics no idle worker may read.
    pub denied: u64,
    /// For how many milliseconds no job was done, or a worker has held one job. Null within a minute and the queue's `ack_wait`.
    pub stuck_ms: Option<u64>,
    /// The client identifier of that worker.
    pub stuck_worker: Option<String>,
    /// A worker that has missed its Keep Alive during a job, in the last ten minutes.
    pub blocked_worker: Option<String>,
}

/// The body of `POST /api/v1/queues/{id}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct QueueRequest {
    /// The order.
    pub action: QueueAction,
}

/// Creates a request from all its fields, for the command.
pub fn queue_request(action: QueueAction) -> QueueRequest {
    QueueRequest { action }
}

/// An operator's order for a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum QueueAction {
    /// Returns the oldest jobs that wait, which stay.
    Peek,
    /// Returns the oldest dead letters, which stay.
    Show,
    /// Appends the dead letters to the queue, as new jobs.
    Retry,
    /// Drops the dead letters.
    Discard,
}

/// The answer to `POST /api/v1/queues/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct QueueActedView {
    /// The number of jobs or dead letters that the order concerns.
    pub count: u64,
    /// For `peek` and `show`, the oldest 20 of them.
    pub jobs: Vec<JobView>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// A job or a dead letter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct JobView {
    /// Its message.
    #[serde(flatten)]
    pub message: MessageView,
    /// The node that has it.
    pub node: String,
    /// How often a worker has got it.
    pub deliveries: u32,
    /// The reason why the last delivery has failed.
    pub reason: Option<String>,
}

/// The part of `GET /api/v1/queues` that a node of any release has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueuesView {
    /// Sorted by name.
    pub queues: Vec<QueueView>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// A queue, with the numbers of all nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueueView {
    /// Its name.
    pub name: String,
    /// Its filter.
    pub filter: String,
    /// Whether a node declares it. Otherwise it collects no more, and can still be read.
    pub declared: bool,
    /// The workers that are connected.
    pub workers: u64,
    /// The jobs that wait for a worker.
    pub waiting: u64,
    /// Their bytes.
    pub waiting_bytes: u64,
    /// How long the oldest of them has waited, in milliseconds.
    pub oldest_ms: u64,
}

/// `DELETE /api/v1/queues/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PurgedQueueView {
    /// The number of messages that were dropped.
    pub count: u64,
    /// The nodes that have not answered, and keep their part.
    pub missing: Vec<Missing>,
}
