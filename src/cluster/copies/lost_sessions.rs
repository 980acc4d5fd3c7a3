//! Announces the sessions that have ended with all their places. Only their claims still tell of them.

use std::collections::BTreeMap;

use rumormq_gossip::{NodeName, ReplicaId, Stamp};

use crate::backlog::{Exit, LossReason, Publishes, Receiver};
use crate::cluster::context::ClusterContext;
use crate::cluster::forward::Streams;
use crate::cluster::sets::Sets;
use crate::cluster::wire::custody::CustodyMessage;
use crate::custody::{Accounted, FoundState};
use crate::thin::ThinCollect;

/// The most claims in one message.
const CLAIMS_MAX: usize = 100;

/// Announces the sessions of the starts before this one that are not accounted for.
pub(super) fn announce_before(context: &ClusterContext, sets: &Sets, start: &ReplicaId, found: &Accounted) {
    let mut lost = sets.starts_of(&start.name);
    lost.retain(|it| it < start && found.lacks(it));
    tracing::debug!(%start, ?found, ?lost, "the earlier starts of a node are accounted for");
    announce(context, sets, &lost);
    tell_owners(context, sets, &lost);
}

/// Announces the sessions of a peer's [skipped](Accounted::skips) starts that no other start has claimed. The peer cannot do
/// that itself, because a node keeps no claims of its own earlier starts.
pub(super) fn announce_skipped(
    context: &ClusterContext,
    sets: &Sets,
    peer: &ReplicaId,
    found: &Accounted,
    disk: &FoundState,
) {
    for start in sets.starts_of(&peer.name).iter().filter(|start| found.skips(start, disk)) {
        let is_unclaimed =
            |client: &str| sets.session_owner(client).is_some_and(|claim| claim.owner == *start);
        let claims = sets.lasting_sessions_of(start);
        claims
            .iter()
            .filter(|(client, _)| is_unclaimed(client))
            .for_each(|(client, _)| announce_one(context, client));
    }
}

/// Announces the lasting sessions that these starts of a node have claimed, unless another node has claimed them since. No
/// disk and no copy has these starts. Each session counts as one message, because no node knows how many it had.
/// Returns whether there is any.
pub(super) fn announce(context: &ClusterContext, sets: &Sets, starts: &[ReplicaId]) -> bool {
    let mut lost = claims_of(sets, starts);
    lost.retain(|client, _| sets.session_node(client).is_some_and(|owner| owner == starts[0].name));
    lost.keys().for_each(|client| announce_one(context, client));
    !lost.is_empty()
}

/// Has all nodes announce the messages that they have kept for a node whose sessions are lost.
pub(super) fn tell_origins(context: &ClusterContext, sets: &Sets, streams: &Streams, of: &NodeName) {
    for origin in &context.reachable() {
        context.tell(origin, &CustodyMessage::SessionsLost(of.clone()));
    }
    announce_kept(sets, streams, of, &context.me());
}

/// Announces the messages for such a node, if no start of it is known, or one other than `teller` has had a lasting session.
pub(super) fn announce_kept(sets: &Sets, streams: &Streams, of: &NodeName, teller: &ReplicaId) {
    let had_session = |start: &ReplicaId| start != teller && !sets.lasting_sessions_of(start).is_empty();
    if sets.unheard_members().contains(of) || sets.starts_of(of).iter().any(had_session) {
        streams.announce_kept_for(of);
    }
}

/// Tells the nodes that have claimed such sessions since. Only they know whether they have got them. Returns whether
/// this node has announced any.
pub(super) fn tell_owners(context: &ClusterContext, sets: &Sets, starts: &[ReplicaId]) -> bool {
    let mut by_owner = BTreeMap::<ReplicaId, Vec<_>>::new();
    for (client, lost) in claims_of(sets, starts) {
        if let Some(claim) = sets.session_owner(&client)
            && claim.owner.name != starts[0].name
            && claim.value.discard_below <= lost
        {
            by_owner.entry(claim.owner).or_default().push((client, lost));
        }
    }
    let own = by_owner.remove(&context.me()).unwrap_or_default();
    for (owner, claims) in &by_owner {
        for part in claims.chunks(CLAIMS_MAX) {
            context.tell(owner, &CustodyMessage::LostClaims(part.to_vec()));
        }
    }
    announce_replaced(context, &own)
}

/// Like [`announce`], for the sessions with these lost claims whose clients have had to begin new ones, which are here.
pub(super) fn announce_replaced(context: &ClusterContext, claims: &[(String, Stamp)]) -> bool {
    let replaced: Vec<_> =
        claims.iter().filter(|(client, lost)| context.host.has_begun_without(client, *lost)).collect();
    replaced.iter().for_each(|(client, _)| announce_one(context, client));
    !replaced.is_empty()
}

fn claims_of(sets: &Sets, starts: &[ReplicaId]) -> BTreeMap<String, Stamp> {
    starts.iter().flat_map(|start| sets.lasting_sessions_of(start)).collect_map()
}

fn announce_one(context: &ClusterContext, client: &str) {
    let exit = Exit::PossibleLoss(LossReason::Session);
    context.blocks().note_exit(exit, Receiver::Client(client), || Publishes::unnamed(1));
}
