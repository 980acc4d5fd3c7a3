//! The two messages by which unsent work of a group or a queue finds an idle member on another node.

use std::time::Duration;

use rumormq_mqtt::topic::SubscriptionFilter;
use serde::{Deserialize, Serialize};

/// The body of [`REBALANCE`](super::kind::REBALANCE). It may be lost, and the question is repeated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupRebalanceMessage {
    /// The group or the queue.
    pub share: SubscriptionFilter,
    /// The state of the sender's members.
    pub members: GroupMemberLoad,
}

/// The state of the members that a group has on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum GroupMemberLoad {
    /// Messages wait for the sender's group members. A node with an idle member answers.
    Busy,
    /// Messages wait for the sender's group members, which acknowledge none. A node whose members make progress
    /// answers.
    Stalled,
    /// The answer to `Busy` or `Stalled`: the sender's members would take the waiting messages sooner.
    Available,
}

impl GroupRebalanceMessage {
    /// The time that a message waits for the members of its node before others are asked, and between two questions.
    pub const PATIENCE: Duration = Duration::from_millis(100);
}
