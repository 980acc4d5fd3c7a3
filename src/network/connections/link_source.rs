//! Collects the frames to write on a link, and adds the pings that are due.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::Message;
use rumormq_wire::forward::append_small_frame;
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::gossip::{ACK, DELTA, LINK_STATE_SET, PULL};
use rumormq_wire::kind;
use rumormq_wire::relay::RoutedHead;

use super::link::RemoteEnd;
use crate::context::NetworkContext;
use crate::hop::{HopDrops, HopFrameRole, HopFrameSource, LinkWriteBatch, QueuedFrame};
use crate::link::{LossProbeBudget, TailLossProbes};
use crate::local_node::LocalNode;
use crate::membership::Link;

/// The most bytes for the directly linked peer in the link's own queue. Further frames stay in the peer's queue.
const LINK_QUEUE_DIRECT_BYTES_MAX: usize = 4 << 20;
/// A longer message of the membership is no probe or answer, and can wait for room in the send window.
const PROBE_BYTES_MAX: usize = 64;

/// The source of the frames on one link.
pub struct OutgoingFrameSource {
    context: Arc<NetworkContext>,
    local: Arc<dyn LocalNode>,
    pub link: Arc<Link>,
    pub end: RemoteEnd,
    pub probes: TailLossProbes,
    /// Whether the next write needs a ping that reveals a lost packet.
    is_probe_due: bool,
    /// Whether the peer has another link by now.
    pub is_superseded: bool,
}

impl OutgoingFrameSource {
    pub fn new(local: &Arc<dyn LocalNode>, link: Arc<Link>, end: RemoteEnd) -> OutgoingFrameSource {
        let (context, local) = (local.context.clone(), local.clone());
        let probes = TailLossProbes::new(link.started);
        OutgoingFrameSource { context, local, link, end, probes, is_probe_due: false, is_superseded: false }
    }

    /// Decides, at the time of [`TailLossProbes::due`], whether the next write gets a ping that reveals a lost packet.
    pub fn handle_probe_due(&mut self, budget: &LossProbeBudget, now: Instant) {
        self.is_probe_due = self.probes.handle_due(self.link.heard(), round_trip(&self.link), now)
            && budget.take(self.may_lose_packets());
    }

    fn may_lose_packets(&self) -> bool {
        let RemoteEnd::Peer(peer) = &self.end else { return true };
        let of_probes = self.link.pings.lock().network.loss;
        of_probes > 0.0 || peer.gauge.lock().loss() > 0.0
    }

    /// Returns whether a ping or a pong is due, even without other frames.
    pub fn has_ping(&self) -> bool {
        self.is_probe_due || self.link.pings.lock().is_wanted()
    }

    /// Takes the frames for one write, including about `passing_bytes` that this node relays for others. The queues are
    /// read in the reverse of the order of writing, so that no frame overtakes one that it must follow.
    pub fn take_batch<'a>(
        &mut self,
        own: &'a mut Vec<u8>,
        passing_bytes: usize,
        now: Instant,
    ) -> LinkWriteBatch<'a> {
        let mut dropped = HopDrops::default();
        let passing = self.link.passing.lock().take(passing_bytes, &mut dropped, now);
        self.count_outdated(dropped);
        self.take_own_frames(own, now);
        let carried = self.link.carried.take(self.link.id, now);
        if !own.is_empty() || !carried.is_empty() || !passing.is_empty() || self.has_ping() {
            let is_routed = !carried.is_empty() || !passing.is_empty();
            let content =
                if is_routed { WriteReplyExpectation::Questions } else { WriteReplyExpectation::of(own) };
            self.append_pings(own, content, false, now);
        }
        LinkWriteBatch { carried, own, passing }
    }

    /// Returns the relayed frames of a batch to the front of the link's queue.
    pub fn put_back(&self, passing: Vec<QueuedFrame>, now: Instant) {
        let mut outdated = HopDrops::default();
        let dropped = self.link.passing.lock().put_back(passing, &mut outdated, now);
        self.count_dropped(dropped);
        self.count_outdated(outdated);
    }

    /// Puts this node's frames into the link's queue: `carried` for further nodes, and `own` for the linked peer.
    pub fn enqueue(&self, carried: &[(Arc<RoutedHead>, Vec<u8>)], own: &[u8], now: Instant) {
        let mut queue = self.link.passing.lock();
        self.count_dropped(carried.iter().map(|(head, frames)| queue.push(head, frames, now)).sum());
        if !own.is_empty() {
            queue.push(&RoutedHead::direct(self.link.incarnation_id.clone()), own, now);
        }
    }

    /// Counts the messages that have waited for too long. Expired ones count for the node at the other end of the link.
    pub fn count_outdated(&self, HopDrops { stale, expired }: HopDrops) {
        self.count_dropped(stale);
        if expired > 0 {
            let end = self.context.peers.find(&self.link.incarnation_id.name);
            end.inspect(|peer| peer.counters.dropped_expired.inc_by(expired));
        }
    }

    /// Adds to the counter of routed frames that this link has dropped.
    fn count_dropped(&self, frames: u64) {
        match &self.end {
            _ if frames == 0 => {}
            RemoteEnd::Peer(peer) => peer.counters.passed_link_full.inc_by(frames),
            RemoteEnd::Site(wan_link) => {
                _ = wan_link.counters.dropped.fetch_add(frames, std::sync::atomic::Ordering::Relaxed)
            }
        }
    }

    fn take_own_frames(&mut self, own: &mut Vec<u8>, now: Instant) {
        own.clear();
        if let RemoteEnd::Peer(peer) = &self.end {
            self.is_superseded |= !peer.take_queue(self.link.id, own, now);
        }
    }

    /// Ends a write with the pong and the ping that are due. Returns whether there was a ping.
    pub fn append_pings(
        &mut self,
        own: &mut Vec<u8>,
        content: WriteReplyExpectation,
        needs_ping: bool,
        now: Instant,
    ) -> bool {
        let (link, is_probe) = (&self.link, std::mem::take(&mut self.is_probe_due) || needs_ping);
        let mut pings = link.pings.lock();
        pings.pong_due.take().inspect(|sent_micros| append_small_frame(own, kind::PONG, sent_micros));
        let is_due = pings.handle_write(content == WriteReplyExpectation::Questions, is_probe, now);
        if pings.poll_earlier_timeout() {
            link.wake_watch.notify_one();
        }
        drop(pings);
        if is_due {
            append_small_frame(
                own,
                kind::PING,
                &(now.saturating_duration_since(link.started).as_micros() as u64),
            );
        }
        if is_due || content > WriteReplyExpectation::Probes {
            self.probes.handle_written(
                round_trip(link),
                is_due || content == WriteReplyExpectation::Questions,
                now,
            );
        }
        tracing::trace!(to = %link.incarnation_id.name, frames = ?kinds_and_lengths(own), "write");
        is_due
    }
}

impl HopFrameSource for OutgoingFrameSource {
    fn refill(&mut self, now: Instant) -> bool {
        let mut own = Vec::new();
        let queue = self.link.passing.lock();
        // The peer limits messages with QoS 0 by itself. They must not keep other frames out.
        let has_room = queue.direct_bytes() - queue.direct_at_most_once_bytes() < LINK_QUEUE_DIRECT_BYTES_MAX;
        drop(queue);
        if has_room {
            self.take_own_frames(&mut own, now);
        }
        let carried = self.link.carried.take(self.link.id, now);
        if !own.is_empty() {
            tracing::trace!(to = %self.link.incarnation_id.name, frames = ?kinds_and_lengths(&own), "queue");
        }
        self.enqueue(&carried, &own, now);
        !carried.is_empty() || !own.is_empty()
    }

    fn poll_replicated_set_message(&mut self, is_urgent: bool, now: Instant) -> Option<Message> {
        let RemoteEnd::Site(wan_link) = &self.end else { return None };
        // WAN links are replaced under this lock, so the link cannot change between the check and the poll.
        let (mut sets, to) = (self.local.lock_sets(), &wan_link.link.incarnation_id);
        self.context.sites.wan_link_to(to).filter(|present| Arc::ptr_eq(present, wan_link))?;
        sets.poll_line(to, is_urgent, now)
    }

    fn role_of(&self, bytes: &[u8]) -> HopFrameRole {
        let frame = LinkFrame::parse(bytes).ok().flatten().map(|(frame, _)| (frame.kind, frame.body));
        match frame {
            Some((kind::POSITION, _)) => HopFrameRole::Answer,
            // The offer of a session must arrive before the acknowledgement of the claim on it.
            Some((kind::GOSSIP, [ACK, ..])) => HopFrameRole::OrderedAnswer,
            Some((kind::GOSSIP, _))
                if WriteReplyExpectation::of(bytes) != WriteReplyExpectation::Questions =>
            {
                HopFrameRole::News
            }
            Some((kind::MEMBERSHIP, body)) if body.len() > PROBE_BYTES_MAX => HopFrameRole::News,
            _ if WriteReplyExpectation::of(bytes) == WriteReplyExpectation::Questions => {
                HopFrameRole::Question
            }
            _ => HopFrameRole::Answer,
        }
    }
}

/// Classifies the frames of a write by whether the peer will answer them, which decides whether a ping follows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum WriteReplyExpectation {
    /// Only messages of the membership. A ping behind each would keep an idle link busy.
    Probes,
    /// Frames that the peer does not answer.
    Answers,
    Questions,
}

impl WriteReplyExpectation {
    fn of(mut frames: &[u8]) -> WriteReplyExpectation {
        let mut content = WriteReplyExpectation::Probes;
        while let Ok(Some((frame, length))) = LinkFrame::parse(frames) {
            match frame.kind {
                kind::MEMBERSHIP => {}
                kind::FORWARD_ACK
                | kind::FORWARD_AHEAD_ACK
                | kind::LETTER_ACK
                | kind::SHARE_REPORT_ACK
                | kind::ANSWER => content = WriteReplyExpectation::Answers,
                kind::GOSSIP if !expects_answer(frame) => content = WriteReplyExpectation::Answers,
                _ => return WriteReplyExpectation::Questions,
            }
            frames = frames.get(length..).unwrap_or_default();
        }
        content
    }
}

/// Returns whether the peer will answer this gossip frame: a request, or a delta that is acknowledged.
fn expects_answer(frame: LinkFrame<'_>) -> bool {
    matches!(*frame.body, [DELTA | PULL, set, ..] if set != LINK_STATE_SET.0)
}

fn kinds_and_lengths(mut frames: &[u8]) -> Vec<(u8, usize)> {
    let next = || {
        let (frame, length) = LinkFrame::parse(frames).ok()??;
        frames = frames.get(length..)?;
        Some((frame.kind, length))
    };
    std::iter::from_fn(next).collect()
}

/// Returns the link's round trip, including queueing in the network but no retransmissions.
fn round_trip(link: &Link) -> Duration {
    let network = link.pings.lock().network;
    (link.round_trip() + network.queueing).max(network.measured)
}
