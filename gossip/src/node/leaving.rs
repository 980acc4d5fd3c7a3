//! Lets the news that an incarnation has left wait for the elements that replace its own.
//!
//! For example, node A hands its subscribers to node B, and leaves. Node C hears of that from node D, while B's new routes are
//! still on a slow link. If C dropped A's routes at once, it would have none for these subscribers. So a digest that tells of
//! a departure names its sender's lanes, and the departure counts when the receiver has as much of them. Until then, the
//! receiver does not pass the news on.

use std::collections::BTreeMap;
use std::time::Instant;

use super::Node;
use crate::delta::SetId;
use crate::head::Head;
use crate::incarnation_id::IncarnationId;
use crate::message::{Digest, Hello};

/// The departures that this node has heard of, and that do not count yet.
#[derive(Default)]
pub(super) struct WaitingDepartures {
    /// See [`Node::let_departures_follow`].
    sets: Vec<SetId>,
    /// The lanes that each pair of a departed member and a teller waits for. Those of any one teller are enough.
    awaited: BTreeMap<(IncarnationId, IncarnationId), Vec<AwaitedLane>>,
}

/// A lane, by its set and its owner, with the sequence number up to which it has to arrive.
type AwaitedLane = (SetId, IncarnationId, u64);

impl Node {
    /// Names the sets in which other nodes take over the elements of a node before it leaves. A departure that a peer tells of
    /// counts only when this node has all of these sets that the peer had. One in an [observation](Node::handle_observation)
    /// counts at once.
    pub fn let_departures_follow(&mut self, sets: Vec<SetId>) {
        self.waiting_departures.sets = sets;
    }

    pub(super) fn precedes_departures(&self, set: SetId) -> bool {
        self.waiting_departures.sets.contains(&set)
    }

    /// Returns the heads of other incarnations that a digest needs if it tells of a departure.
    pub(super) fn heads_before_departures(
        &self,
    ) -> impl Iterator<Item = (&IncarnationId, Vec<(SetId, Head)>)> {
        let heads = |incarnation_id| {
            let mut heads = self.heads_of(incarnation_id, false);
            heads.retain(|(set, _)| self.precedes_departures(*set));
            (!heads.is_empty()).then_some((incarnation_id, heads))
        };
        self.members.keys().filter_map(heads)
    }

    /// Leaves the departures of members out of a greeting that may not name all lanes. The peer of a quiet link tells of
    /// them again, because this node's greeting lacks them.
    pub(super) fn postpone_departures_in(&self, hello: &mut Hello) {
        if !self.mesh.is_full() {
            hello.left.retain(|it| !self.has_elements_to_replace(it));
        }
    }

    /// Handles the departures in a digest. Call [`Node::complete_departures`] when its incarnations are admitted.
    pub(super) fn handle_departures_in(&mut self, from: &IncarnationId, digest: &Digest, now: Instant) {
        for left in &digest.left {
            if !self.has_elements_to_replace(left) {
                self.handle_left(left, now);
                continue;
            }
            let is_far = self.wan_links.contains_key(from);
            let is_awaited =
                |set: SetId| self.precedes_departures(set) && (!is_far || self.wan_link_sets.contains(set));
            let staying =
                digest.applied.iter().filter(|(it, _)| digest.left.iter().all(|left| left.name != it.name));
            let lanes = staying.flat_map(|(it, heads)| {
                heads
                    .iter()
                    .filter(|(set, _)| is_awaited(*set))
                    .map(|(set, head)| (*set, it.clone(), head.seq))
            });
            let lanes = lanes.collect();
            self.waiting_departures.awaited.entry((left.clone(), from.clone())).or_insert(lanes);
        }
    }

    /// Drops the members whose departures have all their lanes.
    pub(super) fn complete_departures(&mut self, now: Instant) {
        let has_arrived = |(set, owner, seq): &AwaitedLane| {
            !self.members.contains_key(owner) || self.lane(*set, owner).map_or(0, |it| it.head().seq) >= *seq
        };
        let is_due = |((left, _), lanes): &(&(IncarnationId, IncarnationId), &Vec<_>)| {
            !self.has_elements_to_replace(left) || lanes.iter().all(has_arrived)
        };
        let due = self.waiting_departures.awaited.iter().filter(is_due);
        for left in Vec::from_iter(due.map(|((left, _), _)| left.clone())) {
            self.waiting_departures.awaited.retain(|(it, _), _| *it != left);
            self.handle_left(&left, now);
        }
    }

    /// Returns whether the departure of this incarnation would drop a member, whose elements others may have taken over.
    fn has_elements_to_replace(&self, left: &IncarnationId) -> bool {
        !self.waiting_departures.sets.is_empty()
            && left.name != self.me.name
            && !self.departed.has_left(left)
            && self.incarnations(&left.name).any(|(member, _)| member <= left)
    }
}
