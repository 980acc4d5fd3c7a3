//! The state of the cluster for operators.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::time::{Duration, Instant};

use rumormq_gossip::{
    Counters, Head, LinkState, MemberState, MemberStatus, NodeName, ReplicaId, SetHash, SetId,
};

use crate::cluster::sets::{ROUTES, member_count};
use crate::cluster::{Sets, wall_clock_ms};
use crate::router::PeerIndex;

/// The cluster as this node sees it at one moment.
#[derive(Clone, Debug)]
pub struct ClusterStatus {
    /// This incarnation of this node.
    pub me: ReplicaId,
    /// The heads of this node's own lanes.
    pub heads: Vec<(SetId, Head)>,
    /// The other members, by name and incarnation.
    pub members: Vec<MemberStatus>,
    /// Number of names that more than one live node has.
    pub name_conflicts: usize,
    /// Whether this node has applied all writes that it knows of.
    pub converged: bool,
    /// For how long that has been so, to a tenth of a second.
    pub converged_for: Duration,
    /// How many milliseconds the stamps of writes are ahead of this node's clock, because other clocks run ahead.
    pub stamps_ahead_ms: u64,
    /// The counters of the replicated sets.
    pub counters: Counters,
}

impl ClusterStatus {
    /// Returns the hash of all visible routes. Nodes with the same hash have the same routes.
    pub fn routes_hash(&self) -> SetHash {
        let own = self.heads.iter().filter(|(set, _)| *set == ROUTES).map(|(_, head)| head.hash.0);
        let visible = self.members.iter().filter(|member| member.visible);
        let lanes = visible.flat_map(|member| &member.lanes).filter(|lane| lane.set == ROUTES);
        SetHash(own.chain(lanes.map(|lane| lane.applied.hash.0)).fold(0, u128::wrapping_add))
    }
}

impl Sets {
    /// Returns the state of the cluster.
    pub fn status(&self, now: Instant) -> ClusterStatus {
        let mut replication = self.replication.lock();
        let converged_since = replication.note_convergence(now);
        let node = &replication.node;
        let mut members = node.members(now);
        for member in &mut members {
            let relay = self.context.peers.find(&member.replica.name).and_then(|peer| peer.relay());
            if let Some((replica, via)) = relay
                && replica == member.replica
            {
                member.link = LinkState::Relayed(via);
            }
            // The connection to a dead member stays open for a while, but is not a link any more.
            if !member.state.is_some_and(MemberState::is_live) {
                (member.link, member.rtt) = (LinkState::None, None);
            }
        }
        ClusterStatus {
            me: node.me().clone(),
            heads: node.heads(),
            members,
            name_conflicts: node.name_conflicts(),
            converged: converged_since.is_some(),
            converged_for: converged_since
                .map_or(Duration::ZERO, |since| now.saturating_duration_since(since)),
            stamps_ahead_ms: node.stamps_ahead_ms(wall_clock_ms()),
            counters: *node.counters(),
        }
    }

    /// Returns the HTTP addresses of the members that have not left, including this node, by name. If a node has
    /// several incarnations, the newest counts.
    pub fn http_addresses(&self) -> Vec<(NodeName, String)> {
        let replication = self.replication.lock();
        let me = replication.node.me().clone();
        let not_left = |state| state != MemberState::Left;
        let others: Vec<ReplicaId> = replication.node.members_in(not_left).cloned().collect();
        drop(replication);
        let known = self.context.members.look_up(others.iter());
        let others = others.into_iter().zip(known);
        let addresses = others.filter_map(|(replica, known)| Some((replica.name, known?.0.http?)));
        let own = self.context.config.advertise.http.clone().map(|address| (me.name, address));
        addresses.chain(own).collect::<BTreeMap<_, _>>().into_iter().collect()
    }

    /// Calls `visit` with every route of a live node, including this one, or with `away`, of the nodes that are away.
    /// The order is not defined. If the route is for a shared subscription, its number of members is passed, too.
    /// Replication waits for `visit`, so it should filter before it copies.
    pub fn for_each_route(&self, away: bool, mut visit: impl FnMut(&str, &NodeName, Option<u32>)) {
        let replication = self.replication.lock();
        let node = &replication.node;
        for (replica, element) in node.elements(ROUTES, away) {
            if away && node.is_visible(replica) {
                continue;
            }
            if let Ok(filter) = std::str::from_utf8(element.key()) {
                visit(filter, &replica.name, member_count(filter, element.value()));
            }
        }
    }

    /// Returns the live replicas that indices in matches stand for.
    pub fn visible_replicas(
        &self,
        indices: impl IntoIterator<Item = PeerIndex>,
    ) -> BTreeMap<PeerIndex, ReplicaId> {
        self.replicas_by_presence(indices).0
    }

    /// Returns the replicas that indices in matches stand for: the live ones, and those that are away.
    pub fn replicas_by_presence(
        &self,
        indices: impl IntoIterator<Item = PeerIndex>,
    ) -> (BTreeMap<PeerIndex, ReplicaId>, BTreeMap<PeerIndex, ReplicaId>) {
        let mut replicas: BTreeMap<PeerIndex, ReplicaId> = BTreeMap::new();
        for index in indices {
            if let Entry::Vacant(place) = replicas.entry(index)
                && let Some(replica) = self.context.peers.replica(index)
            {
                place.insert(replica);
            }
        }
        let replication = self.replication.lock();
        replicas.into_iter().partition(|(_, replica)| replication.node.is_visible(replica))
    }
}
