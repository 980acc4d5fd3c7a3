//! Peers that are reached through a third node, and frames that this node passes on to a peer for others.
//!
//! Frames for a relayed peer wait in a queue of their own. The writer of the third node's link takes them from there.
//! So if that link is slow, frames for the relayed peer wait, but frames for other peers do not.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::ReplicaId;

use super::far::FarWay;
use super::link::Link;
use super::{Peer, PeerState, QUEUE_MAX};
use crate::cluster::host::{Receipt, confirm_all};
use crate::cluster::membership::way::{PeerStatus, WayDecision};
use crate::cluster::wire::forward::append_small;
use crate::cluster::wire::frame::Frame;
use crate::cluster::wire::kind;
use crate::cluster::wire::relay::{self, AskPosition, Position, RelayHead, RoutedHead, append_packed};

/// Most bytes of other nodes' frames that wait for a link's writer. Beyond that, frames are dropped, and their origin
/// sends them again.
const PASSING_MAX: usize = 32 << 20;
/// Beyond this number of bytes, frames that are marked as best effort are dropped.
const PASSING_BEST_EFFORT_MAX: usize = 8 << 20;
/// Most capacity that an empty queue keeps.
const CAPACITY_KEPT: usize = 256 << 10;

/// A way through a third node.
#[derive(Debug)]
pub(super) struct Relay {
    /// The link to the third node.
    pub via: Arc<Link>,
    /// The incarnation at the other end.
    pub replica: ReplicaId,
    /// Frames that wait for the link's writer.
    pub queue: Vec<u8>,
    /// QoS 0 messages that wait for the link's writer.
    pub at_most_once: Vec<u8>,
    /// Whether the position of the other end in the stream is known. Only then forwards are sent.
    pub established: bool,
    /// Whether the way works, as far as is known.
    pub promising: bool,
    /// The rest of the way, if the other end is in another site.
    pub far: Option<FarWay>,
    /// The questions whose answers are accepted.
    tokens: std::ops::RangeInclusive<u64>,
}

impl Relay {
    fn head(&self, best_effort: bool) -> RelayHead {
        RelayHead { other: self.replica.clone(), best_effort }
    }

    pub fn ask(&mut self, token: u64) {
        self.tokens = *self.tokens.start()..=token;
        append_small(&mut self.queue, kind::ASK_POSITION, &AskPosition { token });
        self.via.wake.notify_one();
    }
}

impl Peer {
    /// Returns the incarnation of the peer that is reached through a relay, and the relay.
    pub fn relay(&self) -> Option<(ReplicaId, ReplicaId)> {
        let state = self.state.lock();
        state.relay.as_ref().map(|relay| (relay.replica.clone(), relay.via.replica.clone()))
    }

    /// Returns whether the way to the peer may have to change.
    pub fn needs_review(&self, now: Instant) -> bool {
        let state = self.state.lock();
        match (&state.link, &state.relay) {
            (Some(link), None) => {
                let status = PeerStatus {
                    now,
                    link: Some(*link.proof.lock()),
                    waiting_since: state.waiting_since(),
                    through: &[],
                };
                status.is_doubtful()
            }
            _ => true,
        }
    }

    /// Decides how to reach this incarnation of the peer: over its link, or through one of the given links, which are
    /// in order of preference. Receipts that nobody can confirm any more are returned in `done`.
    pub fn review_way(
        self: &Arc<Peer>,
        replica: &ReplicaId,
        through: &[Arc<Link>],
        now: Instant,
        done: &mut Vec<Receipt>,
    ) {
        let mut state = self.state.lock();
        if state.relay.as_ref().is_some_and(|relay| relay.replica != *replica) {
            state.end_relay();
        }
        let names: Vec<_> = through.iter().map(|link| link.replica.name.clone()).collect();
        let link = state.link.as_ref().filter(|link| link.replica == *replica);
        let link = link.map(|link| *link.proof.lock());
        let status = PeerStatus { now, link, waiting_since: state.waiting_since(), through: &names };
        let step = state.chooser.review(status);
        let mut carrier = None;
        match step {
            WayDecision::Stay => {}
            WayDecision::TakeLink => {
                state.leave_relay_for_link();
                state.rewind(now);
                tracing::info!(peer = %self.name, "the peer is reached directly again");
            }
            WayDecision::GiveUp => {
                state.relay = None;
                tracing::debug!(peer = %self.name, "the peer cannot be reached any more");
            }
            WayDecision::Ask => {
                let token = state.next_token();
                if let Some(relay) = &mut state.relay {
                    relay.ask(token);
                }
            }
            WayDecision::TakeRelay(via) => {
                if let Some(via) = through.iter().find(|link| link.replica.name == via) {
                    carrier = Some(via.clone());
                    state.begin_relay(via, replica, now);
                    state.alive = true;
                    tracing::debug!(peer = %replica, via = %via.replica, "the peer is reached through a third node");
                }
            }
        }
        self.note_reached(&state);
        if !state.is_reachable() {
            state.stream.confirm_receipts(now, Duration::ZERO, done);
        }
        self.fill(&mut state, now);
        drop(state);
        if let Some(via) = carrier {
            via.carried.insert(self);
            via.wake.notify_one();
        }
    }

    /// Handles the end of the link to the relay.
    pub fn handle_relay_down(&self, link: u64) {
        let mut state = self.state.lock();
        if state.relay.as_ref().is_some_and(|relay| relay.via.id == link) {
            state.end_relay();
            self.note_reached(&state);
        }
    }

    /// Handles the position of the other end, which it sent through a relay.
    pub fn handle_position(&self, from: &ReplicaId, position: Position, now: Instant) {
        let (mut state, mut done) = (self.state.lock(), Vec::new());
        let Some(relay) = &mut state.relay else { return };
        let newest = *relay.tokens.end() == position.token;
        if relay.replica != *from
            || !(newest || (!relay.established && relay.tokens.contains(&position.token)))
        {
            return;
        }
        let began = !std::mem::replace(&mut relay.established, true);
        relay.promising = true;
        let via = (began && relay.far.is_none()).then(|| relay.via.clone());
        state.chooser.handle_answer(now);
        state.progress = now;
        state.stream.handle_link_up(position.received, now, &mut done);
        state.share_reports.handle_link_up(from);
        self.note_reached(&state);
        self.fill(&mut state, now);
        drop(state);
        confirm_all(done, now);
        if let Some(via) = via {
            tracing::info!(peer = %from, via = %via.replica, received = position.received, "the peer is reached through another node");
        }
    }

    /// Moves the waiting frames into relay frames for the writer of `link`. Returns `false` if the peer is not reached
    /// on this link any more.
    pub(super) fn take_relayed(&self, link: u64, out: &mut Vec<u8>, now: Instant) -> bool {
        let mut state = self.state.lock();
        if state.relay.as_ref().is_none_or(|relay| relay.via.id != link) {
            return false;
        }
        self.fill(&mut state, now);
        if let Some(relay) = &mut state.relay {
            for (frames, best_effort) in [(&relay.queue, false), (&relay.at_most_once, true)] {
                match &relay.far {
                    Some(way) => way.head.append(out, frames),
                    None => append_packed(out, kind::RELAY, &relay.head(best_effort), frames),
                }
            }
            empty(&mut relay.queue);
            empty(&mut relay.at_most_once);
        }
        true
    }

    /// Passes on frames that are on their way from or to another site.
    pub fn pass_routed(&self, head: &RoutedHead, frames: &[u8]) {
        let mut state = self.state.lock();
        if state.link.is_none() {
            return self.counters.passed_no_link.inc();
        }
        // Changes of the replicated sets that have come before these frames are in this queue, too.
        if state.queue.len() > PASSING_BEST_EFFORT_MAX {
            return self.counters.passed_link_full.inc();
        }
        head.append(&mut state.queue, frames);
        state.wake_link();
        self.counters.passed_on.inc();
    }

    /// Passes on the frames of another node, if this peer has a link as the incarnation that they are for.
    pub fn pass_on(&self, from: &ReplicaId, head: &RelayHead, frames: &[u8]) {
        let mut state = self.state.lock();
        let linked = state.link.as_ref().is_some_and(|link| link.replica == head.other);
        if !linked {
            return self.counters.passed_no_link.inc();
        }
        let limit = if head.best_effort { PASSING_BEST_EFFORT_MAX } else { PASSING_MAX };
        let head = RelayHead { other: from.clone(), best_effort: head.best_effort };
        if state.passing.len() > limit
            || relay::append(&mut state.passing, kind::RELAYED, &head, frames).is_err()
        {
            return self.counters.passed_link_full.inc();
        }
        state.wake_link();
        self.counters.passed_on.inc();
    }
}

impl PeerState {
    fn begin_relay(&mut self, via: &Arc<Link>, replica: &ReplicaId, now: Instant) {
        let token = self.next_token();
        let former = self.relay.take();
        let same = former.as_ref().filter(|former| former.via.id == via.id);
        let mut relay = Relay {
            via: via.clone(),
            replica: replica.clone(),
            queue: Vec::new(),
            at_most_once: Vec::new(),
            established: false,
            // A relay after the first one counts only when it has answered.
            promising: former.is_none(),
            far: None,
            tokens: same.map_or(token, |same| *same.tokens.start())..=token,
        };
        if let Some(former) = former.filter(|former| former.replica == *replica) {
            carry_over(&former.queue, &mut relay.queue);
        }
        relay.ask(token);
        self.relay = Some(relay);
        self.progress = now;
    }

    /// Begins a way to another site. The topology says that it works.
    pub(super) fn begin_far_way(&mut self, via: &Arc<Link>, way: FarWay, now: Instant) {
        let (replica, token, mut queue) = (way.head.to.clone(), self.next_token(), Vec::new());
        if let Some(former) = self.relay.take().filter(|former| former.replica == replica) {
            carry_over(&former.queue, &mut queue);
        }
        let (via, at_most_once, far, tokens) = (via.clone(), Vec::new(), Some(way), token..=token);
        self.relay = Some(Relay {
            via,
            replica,
            queue,
            at_most_once,
            established: false,
            promising: true,
            far,
            tokens,
        });
        self.progress = now;
    }

    pub(super) fn end_relay(&mut self) {
        self.relay = None;
        self.chooser.handle_relay_down();
    }

    /// Makes the link the current way. Frames that no stream repeats move to it.
    pub(super) fn leave_relay_for_link(&mut self) {
        let Some(relay) = self.relay.take() else { return };
        if self.link.as_ref().is_some_and(|link| link.replica == relay.replica) {
            carry_over(&relay.queue, &mut self.queue);
            self.wake_link();
        }
    }

    /// Sends everything that was not acknowledged again, on the current way.
    fn rewind(&mut self, now: Instant) {
        self.stream.rewind();
        self.share_reports.rewind();
        self.progress = now;
    }

    /// Returns the time since which something was sent and nothing was acknowledged.
    pub(super) fn waiting_since(&self) -> Option<Instant> {
        if self.relay.as_ref().is_some_and(|relay| !relay.established) {
            return None;
        }
        let told = self.share_reports.is_waiting().then_some(self.told_at);
        let since = self.stream.waiting_since().into_iter().chain(told).min()?;
        Some(since.max(self.progress))
    }

    fn next_token(&mut self) -> u64 {
        self.last_token += 1;
        self.last_token
    }

    /// Returns the queue of the current way, or `None` if there is no way or the queue is full.
    pub(super) fn way_queue(&mut self) -> Option<&mut Vec<u8>> {
        match (&mut self.relay, &self.link) {
            (Some(relay), _) => Some(&mut relay.queue),
            (None, Some(_)) => Some(&mut self.queue),
            (None, None) => None,
        }
        .filter(|queue| queue.len() <= 2 * QUEUE_MAX)
    }
}

/// Appends the frames of a queue that would not be sent again.
fn carry_over(mut queue: &[u8], to: &mut Vec<u8>) {
    while let Ok(Some((frame, length))) = Frame::parse(queue) {
        let (frames, rest) = queue.split_at(length);
        if matches!(frame.kind, kind::HANDOVER | kind::GOODBYE) {
            to.extend_from_slice(frames);
        }
        queue = rest;
    }
}

fn empty(queue: &mut Vec<u8>) {
    queue.clear();
    if queue.capacity() > CAPACITY_KEPT {
        *queue = Vec::new();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::wire::frame;

    #[test]
    fn frames_that_no_stream_repeats_move_to_the_next_way() {
        let queue = |kinds: &[u8]| {
            let mut queue = Vec::new();
            for kind in kinds {
                frame::append(&mut queue, *kind, false, |out| out.extend_from_slice(b"body"))
                    .expect("it fits");
            }
            queue
        };
        let mut next = queue(&[kind::PING]);
        carry_over(&queue(&[kind::FORWARD, kind::HANDOVER, kind::SHARE_REPORT, kind::HANDOVER]), &mut next);
        assert_eq!(next, queue(&[kind::PING, kind::HANDOVER, kind::HANDOVER]));
    }
}
