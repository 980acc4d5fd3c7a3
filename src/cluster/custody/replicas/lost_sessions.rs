//! Reports the sessions that are lost because no disk and no replica has them. Only their claims show that they
//! existed.

use std::collections::{BTreeMap, BTreeSet};

use rumormq_custody::{RecoveredIncarnations, StateOnDisk, UnmovedSessions};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName, Stamp};
use rumormq_storage::backlog::LossReason;
use rumormq_wire::custody::CustodyMessage;

use crate::cluster::context::ClusterContext;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::sets::ReplicatedSets;

/// The most claims in one message.
const CLAIMS_PER_MESSAGE_MAX: usize = 100;

/// Reports as lost the sessions of a node's incarnations before `start` that no disk or replica in `found` covers.
pub(super) fn report_sessions_lost_before(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    start: &IncarnationId,
    found: &RecoveredIncarnations,
) {
    let mut lost = context.roster().starts_of(&start.name);
    lost.retain(|it| it < start && found.lacks(it));
    tracing::debug!(%start, ?found, ?lost, "the earlier starts of a node are accounted for");
    report_incarnation_sessions_lost(context, sets, &lost, &UnmovedSessions::default());
    notify_owners_of_lost_sessions(context, sets, &lost);
}

/// Reports as lost the sessions of a peer's [skipped](RecoveredIncarnations::has_skipped_incarnation) incarnations, unless they were claimed again.
/// The peer cannot do that itself, because a node keeps no claims of its own earlier incarnations.
pub(super) fn report_skipped_sessions_lost(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    peer: &IncarnationId,
    found: &RecoveredIncarnations,
    disk: &StateOnDisk,
) {
    for start in context
        .roster()
        .starts_of(&peer.name)
        .iter()
        .filter(|start| found.has_skipped_incarnation(start, disk))
    {
        let is_unclaimed =
            |client: &str| sets.session_owner(client).is_some_and(|claim| claim.owner == *start);
        let claims = sets.persistent_sessions_of(start);
        claims
            .iter()
            .filter(|(client, _)| is_unclaimed(client))
            .for_each(|(client, _)| report_lost_session(context, start, client));
    }
}

/// Reports as lost the [orphaned](orphaned_claims) sessions of `starts`, incarnations of one node that no disk or replica
/// covers, except those that have never moved there. Returns whether any was reported.
pub(super) fn report_incarnation_sessions_lost(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    starts: &[IncarnationId],
    unmoved: &UnmovedSessions,
) -> bool {
    let mut lost = orphaned_claims(context, sets, starts);
    lost.retain(|client, claim| !unmoved.0.contains(&claim_digest(client, *claim)));
    lost.keys().for_each(|client| report_lost_session(context, &starts[0], client));
    !lost.is_empty()
}

/// Returns the claims of `starts` on persistent sessions that no other node or running incarnation has claimed since.
pub(super) fn orphaned_claims(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    starts: &[IncarnationId],
) -> BTreeMap<String, Stamp> {
    let mut claims = claims_of(sets, starts);
    claims.retain(|client, _| {
        sets.session_owner(client)
            .is_some_and(|claim| is_ended_start_of(context, &claim.owner, &starts[0].name))
    });
    claims
}

/// Returns the sessions that the node `of` has claimed, but that are still here and go on when that node is forgotten.
pub(super) fn unmoved_sessions(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    of: &NodeName,
) -> UnmovedSessions {
    let mut claims = claims_of(sets, &context.roster().starts_of(of));
    claims.retain(|client, _| {
        context.host.is_persistent(client)
            && context.host.session_claim(client).is_some_and(|own| {
                own >= sets.sessions_discarded_below(client, || context.host.session_user(client))
            })
    });
    UnmovedSessions(
        claims.iter().map(|(client, claim)| claim_digest(client, *claim)).collect::<BTreeSet<_>>(),
    )
}

/// Names a claim in a few bytes. Its stamp alone would not do, because claims on different sessions can have the same one.
fn claim_digest(client: &str, claim: Stamp) -> u64 {
    claim.0 ^ u64::from(crc32fast::hash(client.as_bytes())) << 32
}

/// Tells all reachable nodes, and this one, to report as lost the messages that they keep for `of`, whose sessions are
/// lost.
pub(super) fn notify_origins_of_lost_sessions(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    streams: &ForwardStreams,
    of: &NodeName,
) {
    for origin in &context.reachable() {
        context.tell(origin, &CustodyMessage::SessionsLost(of.clone()));
    }
    report_kept_messages_lost(context, sets, streams, of, &context.me());
}

/// Reports as lost the messages kept here for the node `of`, whose sessions are lost. Does so only if no incarnation of
/// `of` is known, or one other than `teller` has had a persistent session.
pub(super) fn report_kept_messages_lost(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    streams: &ForwardStreams,
    of: &NodeName,
    teller: &IncarnationId,
) {
    let had_session =
        |start: &IncarnationId| start != teller && !sets.persistent_sessions_of(start).is_empty();
    if context.roster().is_unheard(of) || context.roster().starts_of(of).iter().any(had_session) {
        streams.report_kept_as_lost(of);
    }
}

/// Tells the nodes that have since claimed sessions of the lost incarnations `starts`. Only those owners know whether
/// they have received the old sessions. Returns whether this node, as such an owner, has reported a loss.
pub(super) fn notify_owners_of_lost_sessions(
    context: &ClusterContext,
    sets: &ReplicatedSets,
    starts: &[IncarnationId],
) -> bool {
    let mut by_owner = BTreeMap::<IncarnationId, Vec<_>>::new();
    for (client, lost) in claims_of(sets, starts) {
        if let Some(claim) = sets.session_owner(&client)
            && !is_ended_start_of(context, &claim.owner, &starts[0].name)
            && claim.value.discard_below <= lost
        {
            by_owner.entry(claim.owner).or_default().push((client, lost));
        }
    }
    let own = by_owner.remove(&context.me()).unwrap_or_default();
    for (owner, claims) in &by_owner {
        for part in claims.chunks(CLAIMS_PER_MESSAGE_MAX) {
            let message = CustodyMessage::LostClaimsOf(starts[0].name.clone(), part.to_vec());
            context.tell(owner, &message);
        }
    }
    starts.first().is_some_and(|of| report_replaced_sessions_lost(context, &of.name, &own))
}

/// Reports a lost session for each of these clients that has had to begin a new session on this node. `claims` has the
/// claims of the lost sessions, which were on the node `of`. Returns whether any was reported.
pub(super) fn report_replaced_sessions_lost(
    context: &ClusterContext,
    of: &NodeName,
    claims: &[(String, Stamp)],
) -> bool {
    let replaced: Vec<_> = claims
        .iter()
        .filter(|(client, lost)| context.host.is_unmerged_and_newer_than(client, *lost))
        .collect();
    for (client, lost) in &replaced {
        report_lost_session(
            context,
            &IncarnationId { name: of.clone(), incarnation: Incarnation(lost.ms()) },
            client,
        );
    }
    !replaced.is_empty()
}

/// Returns whether `start` is an incarnation of `node` that cannot be asked about its sessions any more.
fn is_ended_start_of(context: &ClusterContext, start: &IncarnationId, node: &NodeName) -> bool {
    start.name == *node && *start != context.me() && !context.answers(start)
}

fn claims_of(sets: &ReplicatedSets, starts: &[IncarnationId]) -> BTreeMap<String, Stamp> {
    starts.iter().flat_map(|start| sets.persistent_sessions_of(start)).collect::<BTreeMap<_, _>>()
}

fn report_lost_session(context: &ClusterContext, start: &IncarnationId, client: &str) {
    context.report_unknown_loss(start, LossReason::Session, start.incarnation.0, Some(client));
}
