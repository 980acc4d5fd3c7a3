//! The state of the cluster for operators.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{
    Counters, Head, IncarnationId, LinkState, MemberState, MemberStatus, NodeName, SetHash, SetId,
};
use rumormq_machine::clock;
use rumormq_router::PeerIndex;
use rumormq_wire::gossip::{ROUTES_SET, SITE_LOCAL_ROUTES_SET};

use super::ReplicatedSets;
use super::interest::shared_route_member_count;

/// The cluster as this node sees it at one moment.
#[derive(Clone, Debug)]
pub struct ClusterStatus {
    /// This incarnation of this node.
    pub me: IncarnationId,
    /// For each replicated set, the sequence number and the hash of this node's own changes.
    pub heads: Vec<(SetId, Head)>,
    /// The other members, by name and incarnation.
    pub members: Vec<MemberStatus>,
    /// Number of names that more than one live node has.
    pub name_conflicts: usize,
    /// Whether this node has applied all writes that it knows of.
    pub converged: bool,
    /// For how long `converged` has been true, to a tenth of a second.
    pub converged_for: Duration,
    /// How many milliseconds the stamps of writes are ahead of this node's clock, because other clocks run ahead.
    pub stamps_ahead_ms: u64,
    /// The counters of the replicated sets.
    pub counters: Counters,
}

impl ClusterStatus {
    /// Returns the names that more than one live node has.
    pub fn names_in_conflict(&self) -> Vec<String> {
        let live = self
            .members
            .iter()
            .filter(|it| self.name_conflicts > 0 && it.state.is_some_and(MemberState::is_live));
        let mut seen = BTreeSet::from([&self.me.name]);
        live.map(|it| &it.replica.name).filter(|name| !seen.insert(name)).map(ToString::to_string).collect()
    }

    /// Returns the hash of all visible routes. Nodes with the same hash have the same routes.
    pub fn routes_hash(&self) -> SetHash {
        let own = self.heads.iter().filter(|(set, _)| *set == ROUTES_SET).map(|(_, head)| head.hash.0);
        let visible = self.members.iter().filter(|member| member.visible);
        let lanes = visible.flat_map(|member| &member.lanes).filter(|lane| lane.set == ROUTES_SET);
        SetHash(own.chain(lanes.map(|lane| lane.applied.hash.0)).fold(0, u128::wrapping_add))
    }
}

impl ReplicatedSets {
    /// Returns the state of the cluster.
    pub fn status(&self, now: Instant) -> ClusterStatus {
        let mut replication = self.replication.lock();
        let converged_since = replication.note_convergence(now);
        let node = &replication.node;
        let mut members = node.members(now);
        // On a slow network, a node that has just started would be shown as dead for a moment.
        members.retain(|it| !node.is_just_mentioned(&it.replica, now));
        for member in &mut members {
            let relay = self
                .context
                .peers
                .find(&member.replica.name)
                .and_then(|peer| peer.destination_and_first_relay());
            if let Some((incarnation_id, via)) = relay
                && incarnation_id == member.replica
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
            stamps_ahead_ms: node.stamps_ahead_ms(clock::cluster_ms()),
            counters: *node.counters(),
        }
    }

    /// Returns the HTTP addresses of the members that have not left, including this node, by name. If a node has
    /// several incarnations, the newest counts.
    pub fn http_addresses(&self) -> BTreeMap<NodeName, Option<String>> {
        let node = self.node();
        let me = node.me().clone();
        let not_left = |state| state != MemberState::Left;
        let others: Vec<IncarnationId> = node.members_in(not_left).cloned().collect();
        drop(node);
        let known = self.context.members.look_up(others.iter());
        let others = others.into_iter().zip(known);
        let mut addresses = BTreeMap::<_, Option<_>>::new();
        for (incarnation_id, known) in others {
            let address = addresses.entry(incarnation_id.name).or_default();
            *address = known.and_then(|(it, _)| it.http).or(address.take());
        }
        addresses.insert(me.name, self.transport.locator.advertised().http);
        addresses
    }

    /// Returns whether all nodes of this site try to link to each other.
    pub fn is_full_mesh(&self) -> bool {
        self.node().is_full_mesh()
    }

    /// Calls `visit` with every route of the live nodes, including this one, or with `unreachable`, of the nodes that are down
    /// or unreachable. The order is not defined. For a shared subscription, its number of members is passed, too.
    /// Replication waits for `visit`, so it should filter before it copies.
    pub fn for_each_route(&self, unreachable: bool, mut visit: impl FnMut(&str, &NodeName, Option<u32>)) {
        let node = self.node();
        for (incarnation_id, element) in
            node.elements(ROUTES_SET, unreachable).chain(node.elements(SITE_LOCAL_ROUTES_SET, unreachable))
        {
            if unreachable && node.is_visible(incarnation_id) {
                continue;
            }
            if let Ok(filter) = std::str::from_utf8(element.key()) {
                visit(filter, &incarnation_id.name, shared_route_member_count(filter, element.value()));
            }
        }
    }

    /// Returns the incarnations that these trie indexes stand for: the live ones, and those that are down or
    /// unreachable.
    pub fn live_and_down_incarnations(
        &self,
        indices: impl IntoIterator<Item = PeerIndex>,
    ) -> (BTreeMap<PeerIndex, IncarnationId>, BTreeMap<PeerIndex, IncarnationId>) {
        let mut incarnation_ids: BTreeMap<PeerIndex, IncarnationId> = BTreeMap::new();
        for index in indices {
            if let Entry::Vacant(place) = incarnation_ids.entry(index)
                && let Some(incarnation_id) = self.context.peers.incarnation_id(index)
            {
                place.insert(incarnation_id);
            }
        }
        let node = self.node();
        incarnation_ids.into_iter().partition(|(_, incarnation_id)| node.is_visible(incarnation_id))
    }

    /// Returns whether all linked peers have applied everything that this node has written.
    pub(crate) fn peers_have_own_changes(&self) -> bool {
        let ClusterStatus { heads, members, .. } = self.status(clock::now());
        let linked = members.iter().filter(|member| member.link == LinkState::Direct);
        linked.flat_map(|member| &member.lanes).all(|lane| {
            let own = heads.iter().find(|(set, _)| *set == lane.set);
            own.is_none_or(|(_, head)| lane.acked_seq >= head.seq)
        })
    }

    /// Returns whether every other node is leaving: it is drained, has stopped or has left. A dead node has not
    /// announced anything and may return.
    pub fn all_others_are_leaving(&self) -> bool {
        self.status(clock::now()).members.iter().all(|member| match member.state {
            Some(MemberState::Stopped | MemberState::Left) => true,
            Some(MemberState::Alive | MemberState::Suspect) => {
                self.context.members.published_by(&member.replica).draining
            }
            Some(MemberState::Dead) | None => false,
        })
    }

    /// Returns the last incarnation of each member that has left, the latest departure first.
    pub(crate) fn departed(&self) -> Vec<IncarnationId> {
        self.node().left().collect()
    }
}
