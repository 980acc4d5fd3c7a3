//! Members from before this node's start whose routes no node can tell it. Such a member may have a subscriber for any
//! topic, so it gets a route for all of them, and publishes wait in its buffer.

use std::time::Instant;

use rumormq_gossip::{Incarnation, NodeName, ReplicaId};

use super::interest::ROUTES;
use crate::cluster::{Cluster, Sets, wall_clock_ms};
use crate::topic::TopicFilter;

impl Sets {
    /// Returns whether the routes of a node are here.
    fn knows_routes_of(&self, name: &NodeName, now: Instant) -> bool {
        let members = self.node().members(now);
        members.iter().filter(|member| member.replica.name == *name).any(|member| {
            let is_linked = self.context.has_way_to(&member.replica);
            let routes = member.lanes.iter().find(|lane| lane.set == ROUTES);
            routes.is_some_and(|lane| lane.lag_ops() == 0 && (is_linked || lane.applied.seq > 0))
        })
    }
}

impl Cluster {
    /// Gives the members whose routes are not known a route for all topics. Call this before clients are let in.
    pub(crate) fn route_to_unknown_members(&self, now: Instant) {
        let (Ok(all), context) = (TopicFilter::parse("#"), &self.context) else { return };
        let forget_after = context.config.gossip.forget_after.as_millis() as u64;
        // A node that has run for that long knows all members that are not forgotten.
        let peers = context.peers.all();
        let mut starts = peers.iter().filter_map(|peer| peer.destination()).map(|it| it.incarnation.0);
        if starts.any(|start_ms| start_ms.saturating_add(forget_after) < wall_clock_ms()) {
            return;
        }
        let last_ms = context.config.known.iter().map(|known| known.last_seen_ms).max().unwrap_or_default();
        for known in
            context.config.known.iter().filter(|it| it.last_seen_ms >= last_ms.saturating_sub(forget_after))
        {
            let stand_in = ReplicaId { name: known.name.clone(), incarnation: Incarnation(0) };
            if !self.sets.knows_routes_of(&known.name, now)
                && !self.sets.has_left(&known.name)
                && let Some(index) = context.peers.index_of(&stand_in)
            {
                tracing::info!(member = %known.name, "the member's routes are not known, so all messages wait for it");
                context.host.insert_routes(std::slice::from_ref(&all), index);
                self.sets.unknown.lock().push(stand_in);
            }
        }
    }

    /// Removes these routes for members that are known by now, have left or are forgotten. Called periodically.
    pub(crate) fn review_unknown_members(&self, now: Instant) {
        let unknown = self.sets.unknown.lock().clone();
        for stand_in in unknown {
            let (name, peers) = (&stand_in.name, &self.context.peers);
            let has_left = self.sets.has_left(name);
            let is_gone = has_left || !self.transport.recent_members(now).contains(name);
            if !is_gone && (!self.sets.knows_routes_of(name, now) || self.sets.has_returning()) {
                continue;
            }
            if let Some((all, index)) = TopicFilter::parse("#").ok().zip(peers.index_of(&stand_in)) {
                self.context.host.remove_route(&all, index);
            }
            peers.release_index(&stand_in);
            self.sets.unknown.lock().retain(|other| *other != stand_in);
            let is_member = self.sets.node().replicas().any(|replica| replica.name == *name);
            if let Some(peer) = (!is_member).then(|| peers.remove(name)).flatten() {
                self.streams.abandon_buffer(&self.sets.me(), &peer, has_left, now);
            }
        }
    }
}
