//! Members that have been down or unreachable for `forget_after`. Such a member is forgotten, unless it still owns a
//! persistent session, or its sessions are not known. Then it is *awaited*, for `forward_buffer_age` in all: messages
//! for those sessions go on waiting, and tombstones stay. Its other routes count again only when it is back.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, MemberState, NodeName};

use super::ReplicatedSets;
use super::claims::Claim;
use super::interest::{
    ROUTES_SET, SESSION_CLAIMS_SET, SITE_LOCAL_ROUTES_SET, decode_route_key, is_non_persistent_route,
};
use super::replication::SetReplication;
use crate::backlog::{BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason};
use crate::cluster::context::ClusterContext;
use crate::cluster::membership::Peer;
use crate::topic::TopicFilter;

/// The time between two checks whether a member that has long been unreachable still owns a persistent session.
const DOWN_NODE_SESSION_CHECK_EVERY: Duration = Duration::from_secs(10);
/// How long tombstones are kept after the last unreachable member has returned, so that it receives them.
const TOMBSTONE_TTL_AFTER_NODE_RETURN: Duration = Duration::from_secs(600);

/// The members that have been unreachable for `forget_after`, but are kept because they may own persistent sessions.
#[derive(Debug, Default)]
pub(super) struct LongUnreachableMembers {
    /// The long unreachable incarnations that are kept, each with the time of the next check for persistent sessions.
    /// Their routes for other sessions are out of the trie, unless their whole site is unreachable.
    incarnation_ids: BTreeMap<IncarnationId, Instant>,
    /// The unreachable nodes with sessions that no other node is known to have. Dropping their messages is a loss.
    pub names: BTreeSet<NodeName>,
    /// The members of the sites that cannot be reached. They may all be alive, so all their routes count.
    silent: BTreeSet<IncarnationId>,
    /// Whether a member that may return is down or unreachable. `returned` is when the last such member came back.
    is_any_down: bool,
    returned: Option<Instant>,
    /// Whether any member has been down or unreachable for `forget_after` since this node started.
    has_had_overdue: bool,
}

impl SetReplication {
    /// Names the members of the sites that cannot be reached.
    pub fn set_unreachable_site_members(&mut self, silent: BTreeSet<IncarnationId>) {
        self.awaited.silent = silent;
    }

    fn routes_of<'a>(
        &'a self,
        incarnation_id: &IncarnationId,
    ) -> impl Iterator<Item = &'a rumormq_gossip::Element> + use<'a> {
        self.node
            .elements_of(ROUTES_SET, incarnation_id)
            .chain(self.node.elements_of(SITE_LOCAL_ROUTES_SET, incarnation_id))
    }

    /// Forgets the incarnations that have been unreachable for `forget_after`. One that owns a persistent session, or
    /// whose whole site is unreachable, is kept for up to `forward_buffer_age`.
    fn forget_long_unreachable(&mut self, context: &ClusterContext, now: Instant) {
        let overdue: Vec<_> =
            self.node.overdue(now).map(|(incarnation_id, time)| (incarnation_id.clone(), time)).collect();
        self.awaited.incarnation_ids.retain(|incarnation_id, _| self.node.is_member(incarnation_id));
        self.awaited.has_had_overdue |= !overdue.is_empty();
        for (incarnation_id, time) in overdue {
            let is_in_time = time < context.config.forward.age;
            if is_in_time && self.awaited.incarnation_ids.get(&incarnation_id).is_some_and(|next| now < *next)
            {
                continue;
            }
            let is_silent = self.awaited.silent.contains(&incarnation_id);
            let has_sessions = is_silent || self.is_down_with_persistent_sessions(&incarnation_id.name);
            match has_sessions {
                true => self.awaited.names.insert(incarnation_id.name.clone()),
                false => self.awaited.names.remove(&incarnation_id.name),
            };
            if !(has_sessions && is_in_time) {
                self.report_loss_if_diskless(&incarnation_id, context, now);
                self.node.forget(&incarnation_id, now);
            } else if self
                .awaited
                .incarnation_ids
                .insert(incarnation_id.clone(), now + DOWN_NODE_SESSION_CHECK_EVERY)
                .is_none()
            {
                tracing::warn!(
                    member = %incarnation_id,
                    "the member has been down or unreachable for a long time, and messages still wait for its sessions: start it, or run `rumormq forget`"
                );
                if !is_silent && let Some(index) = context.peers.index_of(&incarnation_id) {
                    self.non_persistent_routes(&incarnation_id)
                        .iter()
                        .for_each(|it| context.host.remove_route(it, index));
                }
            }
        }
    }

    /// Returns whether a node is down or unreachable, owns a persistent session, and has a route for such a session.
    fn is_down_with_persistent_sessions(&self, name: &NodeName) -> bool {
        let starts = || self.node.replicas().filter(|incarnation_id| incarnation_id.name == *name);
        let is_persistent = |claim: Claim| claim.owner.name == *name && !claim.value.is_transient;
        name != &self.node.me().name
            && !starts().any(|it| self.node.member_state(it).is_some_and(MemberState::is_live))
            && starts().flat_map(|it| self.routes_of(it)).any(|route| !is_non_persistent_route(route))
            && starts()
                .flat_map(|it| self.node.elements_of(SESSION_CLAIMS_SET, it))
                .filter_map(|claim| self.node.winner(SESSION_CLAIMS_SET, claim.key()))
                .any(|winner| is_persistent(Claim::of(&winner)))
    }

    fn non_persistent_routes(&self, incarnation_id: &IncarnationId) -> Vec<TopicFilter> {
        let routes = self.routes_of(incarnation_id).filter(|route| is_non_persistent_route(route));
        routes.filter_map(|route| Some(decode_route_key(route.key())?.filter)).collect()
    }

    /// Reports a possible loss: other nodes have forgotten this node and dropped its routes, so its clients may have
    /// missed messages. It counts as one message, because those nodes could not know that the clients were still
    /// connected.
    pub(super) fn report_loss_while_forgotten(&self, context: &ClusterContext) {
        tracing::info!(node = %self.node.me(), "other nodes have forgotten this node, so it begins a new incarnation");
        if self.routes_of(self.node.me()).next().is_some() {
            let receiver = BacklogReceiver::Node(self.node.me().name.as_str());
            context.blocks().note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Abandoned),
                receiver,
                || CountedPublishIds::unnamed(1),
            );
        }
    }

    /// Handles a live incarnation. Restores the routes that were taken out of the trie while it was long unreachable.
    pub(super) fn handle_member_return(&mut self, incarnation_id: &IncarnationId, context: &ClusterContext) {
        self.awaited.names.remove(&incarnation_id.name);
        if self.awaited.incarnation_ids.remove(incarnation_id).is_some()
            && let Some(index) = context.peers.index_of(incarnation_id)
        {
            context.host.insert_routes(&self.non_persistent_routes(incarnation_id), index);
        }
    }
}

impl ReplicatedSets {
    /// Returns when this node has started.
    pub(in crate::cluster) fn started(&self) -> Instant {
        self.started
    }

    /// Returns whether a member has been unreachable for `forget_after` while this node ran, and any member is still
    /// unreachable or has only just returned.
    pub(in crate::cluster) fn had_long_unreachable_member(&self, now: Instant) -> bool {
        let awaited = &self.replication.lock().awaited;
        awaited.has_had_overdue
            && (awaited.is_any_down
                || awaited.returned.is_some_and(|at| now < at + TOMBSTONE_TTL_AFTER_NODE_RETURN))
    }

    /// Forgets the members that have long been unreachable, unless messages must wait for their sessions. Keeps
    /// tombstones while any member may return. Called periodically.
    pub(in crate::cluster) fn review_awaited_members(&self, now: Instant) {
        let (unheard, is_any_missing) =
            (self.awaited_members_not_in_sets(), !self.missing_members().is_empty());
        let is_in_time = now < self.started + self.context.config.forward.age;
        let persistent = self.transport.persistent_members();
        let awaited = self.with_replication(now, |replication| {
            let node = &replication.node;
            let is_last =
                |it: &IncarnationId| node.replicas().all(|other| other.name != it.name || other <= it);
            let is_any_down = node
                .members_in(|state| !state.is_live())
                .any(|it| !node.has_left(it) && persistent.contains(&it.name) && is_last(it));
            replication.forget_long_unreachable(&self.context, now);
            let node = &replication.node;
            let absent = node.members_in(|state| matches!(state, MemberState::Dead | MemberState::Stopped));
            let absent: Vec<_> =
                absent.filter(|it| it.name != node.me().name && !node.has_left(it)).collect();
            self.transport.remember_absent_members(&absent, now);
            replication.awaited.names.extend(unheard.iter().cloned());
            let known =
                replication.awaited.incarnation_ids.keys().map(|incarnation_id| incarnation_id.name.clone());
            let awaited: Vec<NodeName> = known.chain(unheard.into_iter().filter(|_| is_in_time)).collect();
            let is_any_down = is_any_missing || is_any_down || !awaited.is_empty();
            let was_any_down = std::mem::replace(&mut replication.awaited.is_any_down, is_any_down);
            if is_any_down {
                // Hold the tombstones far ahead, because the process may be suspended for long before the next call.
                replication.node.hold_tombstones(
                    now + self.context.config.forward.age.max(TOMBSTONE_TTL_AFTER_NODE_RETURN),
                );
            } else if was_any_down {
                replication.awaited.returned = Some(now);
                replication.node.hold_tombstones(now + TOMBSTONE_TTL_AFTER_NODE_RETURN);
            }
            awaited
        });
        // Record the members that are still waited for, so that they count as members after a restart of this node.
        awaited.iter().for_each(|name| self.transport.postpone_forgetting(name, now));
    }

    /// Removes the nodes that have left from the peers, and from the members that the next incarnation waits for. Such
    /// a node may have left before this node started, or a late link may have added it again. Called periodically.
    pub(in crate::cluster) fn remove_left_peers(&self, now: Instant) {
        for name in self
            .transport
            .recent_members(now)
            .union(&self.transport.persistent_members())
            .filter(|name| self.has_left(name))
        {
            self.transport.forget_member(name);
        }
        let peers = &self.context.peers;
        let is_left = |peer: &&Arc<Peer>| {
            !peer.was_just_reachable()
                && peer.destination().is_none()
                && self.has_left(peer.name())
                && !peers.has_routes(peer.name())
        };
        for peer in peers.all().iter().filter(is_left).filter_map(|peer| peers.remove(peer.name())) {
            self.abandon_buffer(&peer, true, now);
        }
    }

    /// Ends the stream to a node that has left or is forgotten. Reports a possible loss if the node was forgotten with
    /// sessions that no other node has. Otherwise its sessions may have moved, and can still fetch the messages.
    pub(super) fn abandon_buffer(&self, peer: &Arc<Peer>, has_left: bool, now: Instant) {
        let is_lost = self.replication.lock().awaited.names.remove(peer.name()) && !has_left;
        let dropped = self.streams.abandon_buffer(&self.context.me(), peer, (has_left, !is_lost), now);
        if is_lost {
            let receiver = BacklogReceiver::Node(peer.name().as_str());
            self.context.blocks().note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Abandoned),
                receiver,
                || dropped,
            );
        }
    }
}
