//! Passes frames on towards a node of another site.
//!
//! ```text
//! A1  ROUTED {from A1, to B2}  A2  ==== line ====  B1  ROUTED {from A1, to B2}  B2
//! ```
//! Each hop chooses the next one, and drops frames for which it has none. The two ends repeat what is lost, as through a
//! [relay](crate::cluster::relay).

use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::ReplicaId;
use serde::{Deserialize, Serialize};

use crate::cluster::link::kind;
use crate::cluster::membership::Link;
use crate::cluster::relay::{Relayed, wire};
use crate::cluster::{Cluster, ClusterContext, origin_of};

/// The most hops of a frame. It ends frames that go round while nodes disagree on the topology.
const HOPS_MAX: u8 = 24;

/// The head of a [`ROUTED`](kind::ROUTED) frame.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RoutedHead {
    pub from: ReplicaId,
    pub to: ReplicaId,
    /// The number of further hops that the frames may take.
    pub hops: u8,
}

/// The routed frames that arrive on one link or line.
#[derive(Default)]
pub struct RoutedInbound(Relayed);

impl RoutedHead {
    pub fn new(from: ReplicaId, to: ReplicaId) -> RoutedHead {
        RoutedHead { from, to, hops: HOPS_MAX }
    }

    /// Appends whole frames under this head.
    pub fn append(&self, out: &mut Vec<u8>, frames: &[u8]) {
        wire::append_packed(out, kind::ROUTED, self, frames);
    }
}

impl RoutedInbound {
    /// Handles frames for this node, or passes them on. Answers go `back` on the way by which the frames came.
    pub fn handle(
        &mut self,
        cluster: &Arc<Cluster>,
        head: &RoutedHead,
        frames: &[u8],
        back: impl FnOnce(&RoutedHead, &[u8]),
        now: Instant,
    ) {
        if head.to.name != *cluster.context.name_of_node() {
            return cluster.context.pass_routed(head, frames, now);
        }
        if origin_of(&head.to) == cluster.streams.number() {
            let answers = self.0.handle_frames(cluster, &head.from, frames, now);
            if !answers.is_empty() {
                back(&RoutedHead::new(head.to.clone(), head.from.clone()), &answers);
            }
        }
    }

    /// Returns whether an acknowledgement is held back.
    pub fn is_held(&self) -> bool {
        self.0.is_held()
    }

    /// Sends the acknowledgements that were held back for long enough.
    pub fn acknowledge_held(&mut self, cluster: &Cluster, back: impl Fn(&RoutedHead, &[u8]), now: Instant) {
        for (origin, answer) in self.0.take_held(now) {
            back(&RoutedHead::new(cluster.sets.me(), origin), &answer);
        }
    }
}

impl ClusterContext {
    fn pass_routed(&self, head: &RoutedHead, frames: &[u8], now: Instant) {
        let Some(hops) = head.hops.checked_sub(1) else { return self.counters.relay_unroutable.inc() };
        let (head, route) =
            (RoutedHead { hops, ..head.clone() }, self.sites.routes.read().get(&head.to).cloned());
        let near = match route {
            Some(route) if route.holder.name != *self.name_of_node() => route.holder,
            Some(route) => match self.sites.line_to(&route.far_end) {
                Some(line) => return line.send(&head, frames, now),
                None => return self.counters.relay_unroutable.inc(),
            },
            None => head.to.clone(),
        };
        match self.link_towards(&near).and_then(|link| self.peers.find(&link.replica.name)) {
            Some(peer) => peer.pass_routed(&head, frames),
            None => self.counters.relay_unroutable.inc(),
        }
    }

    /// Returns the link on which a node of this site is reached: its own, or that of a node in between.
    pub(super) fn link_towards(&self, near: &ReplicaId) -> Option<Arc<Link>> {
        self.peers.find(&near.name).filter(|peer| !peer.is_far())?.first_link_to(near)
    }
}
