//! The types of `/api/v1/leave` and `/api/v1/forget`.

use std::num::NonZeroU32;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The body of `POST /api/v1/leave`. An empty body is the default request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct LeaveRequest {
    /// Whether clients and sessions move to other nodes first.
    pub drain: bool,
    /// Clients that are disconnected in a second; by default `drain_rate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<NonZeroU32>,
    /// Time in seconds, at most an hour, in which only `/readyz` reports that the node is not ready; by default
    /// `drain_grace`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grace_seconds: Option<f64>,
}

/// The beginning of the event by which a node says that it only stops. The reason follows.
pub const UNMET_LEAVE_EVENT: &str = "has not left, and only stops";

impl LeaveRequest {
    /// Returns the requested time of grace, if there is one.
    pub fn grace(&self) -> Option<Duration> {
        self.grace_seconds.and_then(|seconds| Duration::try_from_secs_f64(seconds).ok())
    }
}

/// The progress of a drain.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct DrainView {
    /// The current stage.
    pub stage: DrainStage,
    /// Clients that are still connected.
    pub clients: u64,
    /// Sessions without a connection that are still on the node.
    pub sessions: u64,
    /// Clients that were disconnected.
    pub clients_sent_away: u64,
    /// Sessions that moved to other nodes.
    pub sessions_moved: u64,
    /// Seconds since the request.
    pub seconds: f64,
}

/// The stages of a drain, in their order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum DrainStage {
    /// The node waits until load balancers have noticed.
    #[default]
    Grace,
    /// Clients and sessions move to other nodes.
    Moving,
    /// Clients and sessions wait, because there is no other live node.
    NoOtherNode,
    /// The last messages are sent to the other nodes.
    Flushing,
    /// The node leaves.
    Leaving,
}

/// The reason why a node refuses to leave.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeaveRefused {
    /// There is no other node for its clients and sessions.
    #[error(
        "no other live node takes this one's clients and sessions: start one. Once all others are forgotten and no message waits, a leave without a drain ends them"
    )]
    NoOtherNode,
}

/// The body of `POST /api/v1/forget`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ForgetRequest {
    /// The name of the member that will not come back.
    pub node: String,
}

/// The answer to `POST /api/v1/forget`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ForgottenView {
    /// The member.
    pub node: String,
    /// Whether it is forgotten already. Otherwise its sessions are still being taken over.
    pub done: bool,
}

/// The reason why a node refuses to forget another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ForgetRefused {
    /// There is no member with that name.
    #[error("there is no member with this name: `rumormq nodes` lists them")]
    Unknown,
    /// The member answers.
    #[error("this member runs: use `rumormq leave` on it, or stop it first")]
    Answers,
}
