//! Gathering: on a slow network, changes that nothing waits for stay with their owner for some seconds, so that many share a push.
//!
//! Any message to a peer takes the gathered changes along. So an acknowledgement or a digest never names a change that the peer
//! would have to wait for.

use std::time::{Duration, Instant};

use super::slot::MemberSlot;
use super::{Node, PendingMessage};
use crate::delta::SetId;
use crate::incarnation_id::IncarnationId;

/// So many awaited changes are worth a push of their own. Many clients wait once 20 publishes are unacknowledged.
const AWAITED_BATCH_CHANGES: u64 = 16;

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

    /// Like [`Node::lazily`], but the changes are gathered for at most `most`.
    pub fn lazily_within<R>(&mut self, most: Duration, change: impl FnOnce(&mut Node) -> R) -> R {
        let time = self.gathering.time;
        self.gathering.time = time.min(most);
        let result = self.lazily(change);
        self.gathering.time = time;
        result
    }

    /// Like [`Node::await_settled`]. But a lazy change stays gathered if an earlier one is still awaited, so that changes in quick
    /// succession share a push. Whoever waits for each change before the next is not held up.
    ///
    /// # Panics
    /// If there is no such set.
    pub fn await_settled_in_batch(&mut self, set: SetId, seq: u64, now: Instant) {
        let gathered = self.links.values().filter_map(|link| link.gathered(set)).max();
        match gathered.filter(|(_, sent)| seq.saturating_sub(*sent) < AWAITED_BATCH_CHANGES) {
            Some((until, _)) if self.settlement[usize::from(set.0)].is_awaiting() => {
                self.begin_awaiting(set, seq, until.max(now), now)
            }
            _ => self.await_settled(set, seq, now),
        }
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
