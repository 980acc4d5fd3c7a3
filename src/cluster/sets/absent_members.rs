//! The routes and claims of members that are down.

use std::time::{Duration, Instant};

use rumormq_gossip::{Element, IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_storage::backlog::LossReason;
use rumormq_wire::gossip::{ROUTES_SET, SESSION_CLAIMS_SET, SITE_LOCAL_ROUTES_SET};

use super::claims::Claim;
use super::interest::{decode_route_key, is_non_persistent_route};
use super::replication::SetReplication;
use crate::cluster::context::ClusterContext;

/// The most filters of a stopped member that are stored. With more, all messages wait for it after a restart.
const STOPPED_MEMBER_FILTERS_MAX: usize = 64;

impl SetReplication {
    /// Returns whether a node owns a persistent session, and has a route for such a session.
    pub fn has_persistent_sessions(&self, name: &NodeName) -> bool {
        let starts = || self.node.replicas().filter(|incarnation_id| incarnation_id.name == *name);
        let is_persistent = |claim: Claim| claim.owner.name == *name && !claim.value.is_transient;
        starts().flat_map(|it| self.routes_of(it)).any(|route| !is_non_persistent_route(route))
            && starts()
                .flat_map(|it| self.node.elements_of(SESSION_CLAIMS_SET, it))
                .filter_map(|claim| self.node.winner(SESSION_CLAIMS_SET, claim.key()))
                .any(|winner| is_persistent(Claim::of(&winner)))
    }

    /// Returns the filters of a start's persistent routes, unless they are too many or a shared subscription is among
    /// them.
    pub fn persistent_filters(&self, start: &IncarnationId) -> Option<Vec<String>> {
        let routes = self.routes_of(start).filter(|route| !is_non_persistent_route(route));
        let filter = |(at, route): (usize, &Element)| {
            let filter = decode_route_key(route.key())?;
            (at < STOPPED_MEMBER_FILTERS_MAX && filter.share.is_none()).then(|| filter.to_string())
        };
        routes.enumerate().map(filter).collect()
    }

    /// Returns the shared subscriptions that have members on a node. It reads all its routes.
    pub fn groups_of(&self, name: &NodeName) -> Vec<SubscriptionFilter> {
        self.node.replicas().filter(|it| it.name == *name).flat_map(|it| self.groups_of_start(it)).collect()
    }

    /// Returns the shared subscriptions of a start, unless its node has no persistent session that could be a member.
    pub fn persistent_groups_of(&self, start: &IncarnationId) -> Vec<SubscriptionFilter> {
        let groups = self.groups_of_start(start);
        if groups.is_empty() || self.has_persistent_sessions(&start.name) { groups } else { Vec::new() }
    }

    fn groups_of_start(&self, start: &IncarnationId) -> Vec<SubscriptionFilter> {
        let routes = self.node.elements_of(ROUTES_SET, start).filter(|it| it.key().starts_with(b"$share/"));
        routes.filter_map(|it| decode_route_key(it.key())).collect()
    }

    /// Returns whether all routes and claims of a start have arrived that any node has told of.
    pub fn has_tables_of(&self, start: &IncarnationId, now: Instant) -> bool {
        let lanes =
            self.node.members(now).into_iter().filter(|it| it.replica == *start).flat_map(|it| it.lanes);
        lanes
            .filter(|it| [ROUTES_SET, SITE_LOCAL_ROUTES_SET, SESSION_CLAIMS_SET].contains(&it.set))
            .all(|it| it.lag_ops() == 0)
    }

    /// Takes a start's routes for non-persistent sessions out of the trie, until it is back.
    pub fn park_routes(&mut self, start: &IncarnationId, context: &ClusterContext) {
        if let Some(index) = context.peers.index_of(start).filter(|_| self.parked.insert(start.clone())) {
            self.non_persistent_routes(start).iter().for_each(|it| context.host.remove_route(it, index));
        }
    }

    pub(super) fn unpark_routes(&mut self, start: &IncarnationId, context: &ClusterContext) {
        if self.parked.remove(start)
            && let Some(index) = context.peers.index_of(start)
        {
            context.host.insert_routes(&self.non_persistent_routes(start), index);
        }
    }

    /// Reports that the clients of this node may have missed messages, because other nodes have forgotten it and dropped its
    /// routes. By timeout and within `forward_buffer_age`, they do that only if a keeper has taken over its persistent
    /// sessions, which then miss nothing.
    pub(super) fn report_loss_while_forgotten(&self, is_by_timeout: bool, context: &ClusterContext) {
        let (me, now_ms) = (self.node.me(), clock::cluster_ms());
        tracing::info!(node = %me, "other nodes have forgotten this node, so it begins a new incarnation");
        let since_ms = context.roster().apart_since_ms(now_ms).unwrap_or(me.incarnation.0);
        let was_awaited = is_by_timeout
            && Duration::from_millis(now_ms.saturating_sub(since_ms)) < context.config.forward.age;
        let is_kept = |route: &Element| {
            was_awaited && !is_non_persistent_route(route) && !route.key().starts_with(b"$share/")
        };
        if !self.routes_of(me).all(is_kept) {
            context.report_unknown_loss(me, LossReason::Abandoned, since_ms, None);
        }
    }

    fn routes_of<'a>(
        &'a self,
        incarnation_id: &IncarnationId,
    ) -> impl Iterator<Item = &'a Element> + use<'a> {
        self.node
            .elements_of(ROUTES_SET, incarnation_id)
            .chain(self.node.elements_of(SITE_LOCAL_ROUTES_SET, incarnation_id))
    }

    fn non_persistent_routes(&self, incarnation_id: &IncarnationId) -> Vec<TopicFilter> {
        let routes = self.routes_of(incarnation_id).filter(|route| is_non_persistent_route(route));
        routes.filter_map(|route| Some(decode_route_key(route.key())?.filter)).collect()
    }
}
