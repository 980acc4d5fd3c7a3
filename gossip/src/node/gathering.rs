//! Gathering: on a slow network, changes that nothing waits for stay with their owner for some seconds, so that many share a push.
//!
//! Any message to a peer takes the gathered changes along. So an acknowledgement or a digest never names a change that the peer
//! would have to wait for.

use std::time::{Duration, Instant};

use super::slot::MemberSlot;
use super::{Node, PendingMessage};
use crate::delta::SetId;
use crate::incarnation_id::IncarnationId;

/// The time for which a node gathers changes, and whether it gathers the present ones.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Gathering {
    time: Duration,
    is_on: bool,
}

impl Gathering {
    /// Returns until when a change that is made now is gathered.
    pub fn until(self, now: Instant) -> Option<Instant> {
        (self.is_on && !self.time.is_zero()).then(|| now + self.time)
    }
}

impl Node {
    /// Sets the longest time for which [lazy](Node::lazily) changes are gathered. It is zero at first.
    pub fn gather_for(&mut self, time: Duration) {
        self.gathering.time = time;
    }

    /// Makes changes that linked peers need not get at once. They leave with the next message to a peer, when they are
    /// [awaited](Node::await_settled) or [released](Node::release_gathered), or when their [time](Node::gather_for) is over.
    pub fn lazily<R>(&mut self, change: impl FnOnce(&mut Node) -> R) -> R {
        let was_on = std::mem::replace(&mut self.gathering.is_on, true);
        let result = change(self);
        self.gathering.is_on = was_on;
        result
    }

    /// Sends the gathered changes of a set to all linked peers.
    pub fn release_gathered(&mut self, set: SetId) {
        let peers = self.links.iter().filter(|(_, link)| link.gathers(set)).map(|(peer, _)| peer.clone());
        Vec::from_iter(peers).iter().for_each(|peer| self.release_gathered_for(peer));
    }

    /// Sends the gathered changes of all sets to a peer.
    pub(super) fn release_gathered_for(&mut self, peer: &IncarnationId) {
        for set in self.set_ids() {
            let push = self.links.get_mut(peer).and_then(|link| link.push_mut(set, MemberSlot::OWN));
            if push.is_some_and(|push| push.end_gathering()) {
                self.outbox.push_back((peer.clone(), PendingMessage::Push(set, self.me.clone())));
            }
        }
    }
}
