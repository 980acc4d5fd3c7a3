//! Relays: if two nodes cannot reach each other, and a third node reaches both, their frames go through the third node.
//!
//! ```text
//! A  RELAY {to C, frames}  B  RELAYED {from A, frames}  C
//! ```
//! B copies the frames from one link into the queue of the other, and does not read them. If the queue is full, it
//! drops them. A and C take care of order, acknowledgements and repetition. A stream of forwards continues on whichever
//! way it goes, so that nothing is delivered twice. Answers go back on the way by which the question came. `way`
//! decides which way to use, and when to change it.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::{MemberState, Node, NodeName, ReplicaId};

use super::ClusterContext;
use crate::cluster::host::confirm_all;
use crate::cluster::link::LinkError;
use crate::cluster::membership::Link;
use crate::cluster::wire::kind;
use crate::cluster::wire::relay::{self, RelayHead};

/// If more bytes than this wait for a peer, it relays frames for others only if no other peer can.
const CONGESTED: usize = 4 << 20;

/// For each live member, the peers that can relay to it, the best first.
type Ways = BTreeMap<ReplicaId, Vec<NodeName>>;

impl ClusterContext {
    /// Passes on frames that a linked peer sends to another node.
    pub(crate) fn pass_on(&self, from: &ReplicaId, body: &[u8]) -> Result<(), LinkError> {
        let (head, frames) = relay::read::<RelayHead>(body).ok_or(LinkError::MalformedFrame(kind::RELAY))?;
        match self.peers.find(&head.other.name) {
            Some(peer) => peer.pass_on(from, &head, frames),
            None => self.counters.relay_unroutable.inc(),
        }
        Ok(())
    }

    /// Returns the relays for the live members that need one. If a name has several incarnations, the newest counts.
    pub(crate) fn ways(&self, node: &Node, now: Instant) -> Ways {
        let mut ways = Ways::new();
        let mut members = node.members_in(MemberState::is_live).peekable();
        while let Some(member) = members.next() {
            let is_newest = members.peek().is_none_or(|next| next.name != member.name);
            if is_newest
                && !node.is_far(member)
                && !self.is_far(&member.name)
                && self.peers.find(&member.name).is_none_or(|peer| peer.needs_review(now))
            {
                ways.insert(member.clone(), Vec::new());
            }
        }
        if !ways.is_empty() {
            for (member, through) in node.link_graph().relays(|member| ways.contains_key(member), now) {
                ways.insert(member, through);
            }
        }
        ways
    }

    pub(crate) fn take_ways(&self, ways: &Ways, now: Instant) {
        let mut links: BTreeMap<&NodeName, Option<(Arc<Link>, bool)>> = BTreeMap::new();
        let mut done = Vec::new();
        for (replica, through) in ways {
            let peer = match through.is_empty() {
                true => self.peers.find(&replica.name),
                false => Some(self.peers.find_or_insert(&replica.name)),
            };
            let Some(peer) = peer else { continue };
            let mut carriers: Vec<(Arc<Link>, bool)> = Vec::new();
            for via in through {
                let link = links.entry(via).or_insert_with(|| {
                    let peer = self.peers.find(via)?;
                    let link = peer.link()?;
                    Some((link, peer.queue_len() > CONGESTED))
                });
                carriers.extend(link.clone());
            }
            carriers.sort_by_key(|(_, congested)| *congested);
            let carriers: Vec<Arc<Link>> = carriers.into_iter().map(|(link, _)| link).collect();
            peer.review_way(replica, &carriers, now, &mut done);
        }
        confirm_all(done, now);
    }
}
