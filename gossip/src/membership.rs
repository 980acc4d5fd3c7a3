//! The vocabulary of membership. A failure detector decides which incarnations are alive, and its results arrive as
//! [`Observation`]s. A detector that has tried all ways also decides the state *suspect*
//! ([`Node::handle_verdict`](crate::Node::handle_verdict)). Otherwise the node decides that from its links.

use serde::{Deserialize, Serialize};

use crate::delta::SetId;
use crate::head::Head;
use crate::incarnation_id::IncarnationId;

/// The state of an incarnation, as far as this node knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MemberState {
    /// The failure detector takes it for alive. It may still be out of reach.
    Alive,
    /// The failure detector suspects it, or takes it for dead while it still answers on a link.
    Suspect,
    /// It answers neither the failure detector nor on a link. Its lanes are kept.
    Dead,
    /// It announced that it stops. It may come back as another incarnation.
    Stopped,
    /// It announced that it leaves for good. Its lanes are dropped.
    Left,
}

impl MemberState {
    /// Returns whether the incarnation takes part: its elements count, and changes are sent to it.
    pub fn is_live(self) -> bool {
        matches!(self, MemberState::Alive | MemberState::Suspect)
    }
}

/// The state that an incarnation announces of itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// The incarnation is running.
    #[default]
    Running,
    /// The incarnation is stopping. This is final, like [`Left`](Status::Left).
    Stopped,
    /// The incarnation leaves for good.
    Left,
}

/// The news that membership gossip has of one incarnation of a node.
#[derive(Clone, Debug, PartialEq)]
pub struct Observation {
    /// The node and its incarnation.
    pub replica: IncarnationId,
    /// Whether the failure detector takes it for alive. An earlier incarnation does not count until it is certain that
    /// it still runs.
    pub alive: bool,
    /// The state that the incarnation itself announced.
    pub status: Status,
    /// The heads of its lanes that the incarnation itself announced. A lane that is still empty is included. With quiet
    /// links the list may be empty, because their greetings have the heads.
    pub heads: Vec<(SetId, Head)>,
}
