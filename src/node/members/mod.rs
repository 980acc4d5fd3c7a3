//! Members of the cluster and their sites, in the terms of the HTTP API.

pub(super) mod convergence;
pub(super) mod names;
pub(super) mod sites;
pub(super) mod topology;

use rumormq_gossip::{LinkState, MemberState as State, MemberStatus};
use rumormq_network::{Roster, Standing};

use crate::admin::view::{LinkKind, MemberState};

/// Returns how a member is reached, and through which node.
pub(super) fn link_kind_and_relay(status: &MemberStatus) -> (LinkKind, Option<String>) {
    match &status.link {
        LinkState::Direct => (LinkKind::Direct, None),
        LinkState::Relayed(via) => (LinkKind::Relayed, Some(via.name.to_string())),
        LinkState::None => (LinkKind::None, None),
    }
}

/// Returns the state of a member that is not in the replicated sets.
pub(super) fn outside_state(roster: &Roster, name: &rumormq_gossip::NodeName) -> MemberState {
    if roster.standing(name) == Some(Standing::Stopped) { MemberState::Stopped } else { MemberState::Dead }
}

/// Returns the state of a member.
pub(super) fn state_of(status: &MemberStatus) -> MemberState {
    match status.state {
        Some(State::Alive) => MemberState::Alive,
        Some(State::Suspect) => MemberState::Suspect,
        Some(State::Stopped) => MemberState::Stopped,
        Some(State::Left) => MemberState::Left,
        // The member is known only from third nodes; this node has not heard of it directly.
        Some(State::Dead) | None => MemberState::Dead,
    }
}
