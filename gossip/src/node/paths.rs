//! Members that the application reaches through any number of nodes.
//!
//! The [link graph](crate::LinkGraph) ends two links from this node. An application that routes further says which members
//! it reaches. These count as answering, changes wait for them, and the application carries their acknowledgements as
//! [`FarMessage`]s. Changes themselves still go from link to link.

use std::collections::BTreeSet;
use std::time::Instant;

use super::{FarMessage, Node};
use crate::delta::SetId;
use crate::head::Head;
use crate::incarnation_id::IncarnationId;

/// The members to which the application has a working path.
#[derive(Debug, Default)]
pub(super) struct ReachableMembers {
    members: BTreeSet<IncarnationId>,
    /// The set with which the application finds paths.
    set: Option<SetId>,
    /// By set: the sequence number of this node's lane at the last review.
    reviewed: Vec<u64>,
}

impl ReachableMembers {
    pub fn lead_to(&self, incarnation_id: &IncarnationId) -> bool {
        self.members.contains(incarnation_id)
    }

    /// Returns whether the application finds paths at all.
    pub fn are_used(&self) -> bool {
        self.set.is_some()
    }

    /// Returns whether acknowledgements, convergence and the start of an incarnation wait for a set.
    pub fn is_awaited(&self, set: SetId) -> bool {
        self.set != Some(set)
    }
}

impl Node {
    /// Names the plain set in which the application publishes its links. Nothing waits for that set, and no status shows it:
    /// paths depend on it, and a node of an earlier version in between does not pass it on.
    pub fn set_link_set(&mut self, set: SetId) {
        self.paths.set = Some(set);
    }

    /// Handles a change of the members to which the application has a working path, linked ones included.
    pub fn handle_paths(&mut self, members: BTreeSet<IncarnationId>, now: Instant) {
        self.resume_periodic_reviews(now);
        let former = std::mem::replace(&mut self.paths.members, members);
        for incarnation_id in &former ^ &self.paths.members {
            self.review_member(&incarnation_id, now);
        }
        self.settle_all(now);
    }

    /// Returns the sets other than the [link set](Node::set_link_set).
    pub(super) fn awaited_sets(&self) -> impl Iterator<Item = SetId> {
        self.set_ids().filter(|set| self.paths.is_awaited(*set))
    }

    /// Sends an acknowledgement of a lane on the path to its owner.
    pub(super) fn acknowledge_on_path(&mut self, set: SetId, owner: &IncarnationId) {
        if self.paths.is_awaited(set) {
            let ack =
                self.ack_of(set, owner.clone(), self.lane(set, owner).map_or(0, |lane| lane.head().seq));
            self.far_outbox.push_back((owner.clone(), FarMessage::Ack(ack)));
        }
    }

    /// Asks again for the acknowledgements that have been missing since the last review. A path that changes loses them, and
    /// no digest makes up for that.
    pub(super) fn review_paths(&mut self, now: Instant) {
        let is_gathered = |set| self.links.values().any(|link| link.gathers(set));
        let heads = self.set_ids().map(|set| if is_gathered(set) { 0 } else { self.head(set).seq }).collect();
        let reviewed = std::mem::replace(&mut self.paths.reviewed, heads);
        for incarnation_id in
            self.paths.members.iter().filter(|incarnation_id| !self.graph.answers(incarnation_id, now))
        {
            let Some(member) = self.members.get(incarnation_id).filter(|member| member.is_live()) else {
                continue;
            };
            for (set, seq) in self.set_ids().zip(&reviewed) {
                if member.acked(set) < *seq && self.paths.is_awaited(set) {
                    self.far_outbox.push_back((incarnation_id.clone(), FarMessage::Ask(set, *seq)));
                }
            }
            // Only its peers are told which of its lanes are empty.
            let unknown =
                self.awaited_sets().next().filter(|_| !self.can_replace_predecessors(incarnation_id));
            self.far_outbox.extend(unknown.map(|set| (incarnation_id.clone(), FarMessage::Ask(set, 0))));
        }
    }

    /// Handles a message that has come on a path within the site.
    pub(super) fn handle_path_message(&mut self, from: &IncarnationId, message: FarMessage, now: Instant) {
        match message {
            FarMessage::Ask(set, seq) if self.lane(set, from).map_or(0, |lane| lane.head().seq) >= seq => {
                self.acknowledge_on_path(set, from);
            }
            FarMessage::Ack(ack) if ack.replica == self.me && usize::from(ack.set.0) < self.sets.len() => {
                self.member_applied(from, ack.set, ack.seq, &ack.heads, now);
                if !self.can_replace_predecessors(from) {
                    let is_empty = |set: &SetId| ack.heads.iter().all(|(named, _)| named != set);
                    let empty: Vec<SetId> = self.awaited_sets().filter(is_empty).collect();
                    empty.into_iter().for_each(|set| self.note_head(set, from, Head::default(), true, now));
                    self.supersede(&from.name, now);
                }
            }
            _ => {}
        }
    }
}
