//! Translates between this node and those of the release before, which speak link protocol 5.
//!
//! Such a node knows no [reads](super::readers). As an owner, it asks for *replays* of one session each, which `readers::old_owners`
//! answers. As a source, it answers those of heirs, of which `readers::old_sources` makes replies. It also does not store a forward that
//! this node passes over, so that is not acknowledged until it is read.

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;

use super::context::ClusterContext;
use super::membership::Peer;
use super::wire::origin_of;
use crate::custody::Floors;

/// Returns whether a peer speaks no later protocol.
pub(super) fn is_spoken_by(context: &ClusterContext, peer: &ReplicaId) -> bool {
    peer.name != *context.name_of_node() && context.protocol_of(peer) == Some(5)
}

/// Returns whether this node has met a peer that is not known to speak a later protocol.
pub fn may_be_spoken(context: &ClusterContext) -> bool {
    context
        .peers
        .all()
        .iter()
        .filter_map(|peer| peer.destination())
        .any(|it| context.protocol_of(&it) < Some(6))
}

/// Returns whether the forwards of a peer must not be acknowledged now. One in another site stores all of them anyway.
pub(super) fn withholds_ack(
    context: &ClusterContext,
    floors: &Mutex<Floors>,
    peer: &Peer,
    replica: &ReplicaId,
) -> bool {
    let passes_over = floors.lock().passes_over(origin_of(replica));
    passes_over && peer.is_awaited() && is_spoken_by(context, replica)
}
