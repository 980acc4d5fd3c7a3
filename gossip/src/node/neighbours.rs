//! Decides which links are needed: those of the [`Mesh`](crate::mesh::Mesh), and others while the application uses
//! them.

use std::time::Instant;

use super::{MemberRecord, Node};
use crate::config::Config;
use crate::incarnation_id::{IncarnationId, NodeName};

/// Whether the ends of a link need it.
#[derive(Debug, Default)]
pub(super) struct LinkNeed {
    /// Whether the application uses the link.
    in_use: bool,
    /// The time since which this node has not needed it.
    idle_since: Option<Instant>,
    /// Whether the peer has said that it does not need it.
    spare_to_peer: bool,
}

impl LinkNeed {
    /// Returns whether this end could do without the link.
    pub fn is_spare(&self, config: &Config, now: Instant) -> bool {
        let idle = self.idle_since.map(|since| now.saturating_duration_since(since));
        idle.is_some_and(|idle| idle >= config.spare_link_after)
    }

    pub fn peer_says(&mut self, spare: bool) {
        self.spare_to_peer = spare;
    }
}

impl Node {
    /// Returns whether the replicated sets need a link to the node of this name.
    pub fn wants_link(&self, name: &NodeName) -> bool {
        self.mesh.wants(name)
            || self.wan_link_holders.contains(name)
            || self.wan_link_holders.contains(&self.me.name)
    }

    /// Returns the live members to which a link is needed and missing.
    pub fn missing_links(&self) -> Vec<IncarnationId> {
        let wanted: Vec<(&IncarnationId, &MemberRecord)> = match self.mesh.neighbours() {
            Some(neighbours) if !self.wan_link_holders.contains(&self.me.name) => {
                neighbours.union(&self.wan_link_holders).flat_map(|name| self.incarnations(name)).collect()
            }
            _ => self.members.iter().collect(),
        };
        let missing = wanted.into_iter().filter(|(incarnation_id, member)| {
            member.is_live() && member.far.is_none() && !self.links.contains_key(*incarnation_id)
        });
        missing.map(|(incarnation_id, _)| incarnation_id.clone()).collect()
    }

    /// Returns whether every node links to every other.
    pub fn is_full_mesh(&self) -> bool {
        self.mesh.is_full()
    }

    /// Notes whether the application uses the link to this peer.
    pub fn use_link(&mut self, peer: &IncarnationId, in_use: bool) {
        if let Some(link) = self.links.get_mut(peer) {
            link.need.in_use = in_use;
        }
    }

    /// Returns whether neither end needs the link to `peer`. Then either end may close it. A link that is the only way
    /// to a live member is never spare.
    pub fn is_spare(&self, peer: &IncarnationId, now: Instant) -> bool {
        let Some(link) = self.links.get(peer) else { return false };
        let is_live = self.members.get(peer).is_some_and(MemberRecord::is_live);
        link.need.is_spare(&self.config, now)
            && link.need.spare_to_peer
            && (!is_live || self.graph.is_seen_by_others(peer, now))
    }

    /// Updates which links are needed. The node does this periodically; call it before dialling or closing links.
    pub fn review_links(&mut self, now: Instant) {
        if std::mem::take(&mut self.mesh_stale) {
            let live = self.members.iter().filter(|(_, member)| member.is_live() && member.far.is_none());
            self.mesh.handle_members(&self.me.name, live.map(|(incarnation_id, _)| &incarnation_id.name));
        }
        for (peer, link) in &mut self.links {
            let holds_wan_link =
                [&peer.name, &self.me.name].into_iter().any(|name| self.wan_link_holders.contains(name));
            if link.need.in_use || self.mesh.wants(&peer.name) || holds_wan_link {
                link.need.idle_since = None;
            } else {
                link.need.idle_since.get_or_insert(now);
            }
        }
    }
}
