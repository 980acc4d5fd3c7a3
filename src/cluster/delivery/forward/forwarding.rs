//! Chooses what enters and leaves the forward buffers. Each [`Peer`] has one: its
//! [`ForwardStream`](rumormq_stream::ForwardStream). All buffers are limited together.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::Message;
use rumormq_network::{Destinations, Peer};
use rumormq_router::PeerSet;
use rumormq_storage::backlog::{CountedPublishIds, LossReason, MessageEvent, Overflow};
use rumormq_stream::{Receipt, confirm_all};
use rumormq_wire::forward::{ForwardTargetGroups, OwnedGroupDelivery, PublishNumberAndStamp};

use super::inherited::ForwardStreamId;
use super::loss_alarms::DroppedForwards;
use super::streams::ForwardStreams;

/// Most bytes that the fullest buffer drops at once when all buffers together hold too much.
const FORWARD_DROP_BATCH_BYTES_MAX: usize = 1 << 20;

impl ForwardStreams {
    /// Appends a QoS 1 or 2 message to the streams towards these nodes. If a node cannot be reached, the message stays
    /// in its buffer, and the receipt for this node is confirmed at once, or when the message is stored. Returns
    /// whether a receipt waits for that.
    pub fn forward(
        &self,
        mut destinations: Destinations,
        publication: PublishNumberAndStamp,
        message: Arc<Message>,
        receipt: impl Fn() -> Option<Receipt>,
        now: Instant,
    ) -> bool {
        let mut safe = Vec::new();
        let mut waits_for_storage = false;
        let is_own = |(peer, _): &(Arc<Peer>, _)| {
            !peer.was_just_reachable() && peer.name() == self.context.name_of_node()
        };
        let awaited = destinations.len();
        let newcomers =
            destinations.iter().any(is_own).then(|| self.context.peers.newcomers.add_to(&mut destinations));
        for (at, (peer, shares)) in destinations.into_iter().enumerate() {
            waits_for_storage |= !peer.was_just_reachable() || !peer.holds_publishers();
            peer.forward(
                publication,
                message.clone(),
                shares,
                if at < awaited { receipt() } else { None },
                now,
                &mut safe,
            );
        }
        drop(newcomers);
        confirm_all(safe, now);
        if self.context.peers.budget().is_over() {
            self.drop_oldest_over_budget(now);
        }
        waits_for_storage && self.context.peers.budget().publishers_wait_for_storage()
    }

    /// Sends a message that has waited on this node to a peer, only for one of its groups.
    pub fn forward_to_shared_group(
        &self,
        peer: Arc<Peer>,
        share: OwnedGroupDelivery,
        message: Arc<Message>,
        receipt: impl Fn() -> Option<Receipt>,
        now: Instant,
    ) {
        let shares = Box::new(ForwardTargetGroups { only: true, list: [share].into() });
        let publication = self.next_publication(None, None);
        MessageEvent::named(self.publish_id(publication), message.topic(), message.payload());
        self.forward(Destinations::from_iter([(peer, Some(shares))]), publication, message, receipt, now);
    }

    /// Returns whether new publishes are refused when a buffer is full, instead of dropping old ones.
    pub fn may_refuse(&self) -> bool {
        self.context.config.forward.overflow == Overflow::Refuse
    }

    /// Returns whether another node may have asked for publishes to be refused, because it has no room for backlogs.
    #[inline]
    pub fn may_have_full_peer(&self) -> bool {
        self.context.members.may_have_full_member()
    }

    /// Returns whether one of the matched nodes has asked for publishes to be refused, because it has no room for
    /// backlogs.
    pub fn has_full_peer(&self, matched: &PeerSet) -> bool {
        self.may_have_full_peer()
            && self.context.destinations(matched).iter().any(|peer| self.context.members.is_full(peer.name()))
    }

    /// Returns whether to refuse a publish to these nodes, because one of them cannot be reached and its buffer is
    /// full.
    pub fn refuses(&self, matched: &PeerSet) -> bool {
        self.may_refuse()
            && self.context.destinations(matched).iter().any(|peer| peer.is_unreachable_and_full())
    }

    /// Returns the number of bytes in all forward buffers. It is exact to 128 KiB for each buffer.
    pub fn buffered_forward_bytes(&self) -> usize {
        self.context.peers.budget().used()
    }

    /// Drops the oldest messages of the fullest buffer while all buffers together hold too much. Only buffers for nodes
    /// that cannot be reached are chosen, because publishers to live nodes wait. If the buffers hold twice as much as
    /// they may, all are chosen. If publishes are refused instead (`forward_overflow`), nothing is dropped before that.
    #[cold]
    pub(crate) fn drop_oldest_over_budget(&self, now: Instant) {
        let budget = self.context.peers.budget();
        while budget.is_over() {
            let all = budget.is_over_twice_the_limit();
            if self.may_refuse() && !all {
                return;
            }
            let peers = self.context.peers.all();
            let candidates = peers.iter().filter(|peer| all || !peer.is_reachable());
            let fullest =
                candidates.map(|peer| (peer.backlog(now).bytes, peer)).max_by_key(|(bytes, _)| *bytes);
            let Some((bytes, peer)) = fullest.filter(|(bytes, _)| *bytes > 0) else { return };
            let mut done = Vec::new();
            let mut stream = peer.stream();
            let dropped = stream.give_up(FORWARD_DROP_BATCH_BYTES_MAX.min(bytes), &mut done);
            stream.report_dropped_as_lost(LossReason::Limit, peer.name().as_str());
            drop(stream);
            peer.counters.dropped_total_overflow.inc_by(dropped);
            confirm_all(done, now);
        }
    }

    /// Empties the buffer of a peer that is removed. Returns its messages.
    pub(crate) fn drop_buffer(&self, peer: &Arc<Peer>, now: Instant) -> CountedPublishIds {
        let mut done = Vec::new();
        peer.stream().has_ended = true;
        let dropped = peer.stream().clear(now, &mut done);
        self.saved_forwards.abandon(peer);
        confirm_all(done, now);
        dropped
    }

    /// Ends the stream to a node that has left or is forgotten. Reports a possible loss if the node was forgotten with
    /// sessions that no other node has. Otherwise its sessions may have moved, and can still fetch the messages.
    pub(crate) fn end_stream_to(&self, peer: &Arc<Peer>, now: Instant) {
        let (has_left, is_lost) =
            self.context.update_roster(|it| (it.has_left(peer.name()), it.handle_stream_end(peer.name())));
        let dropped = self.abandon_buffer(&self.context.me(), peer, (has_left, !is_lost), now);
        if is_lost {
            let exit = rumormq_storage::backlog::BacklogRemovalReason::PossibleLoss(
                rumormq_storage::backlog::LossReason::Abandoned,
            );
            self.context.blocks().note_messages_removed(
                exit,
                rumormq_storage::backlog::BacklogReceiver::Node(peer.name().as_str()),
                || dropped,
            );
        }
    }

    /// Drops the forward buffer for a node that has `left` or is forgotten, and returns the publishes that waited in
    /// it. With `keeps`, that node's sessions may live on elsewhere, so this node (`me`) keeps the messages until they
    /// have read them.
    fn abandon_buffer(
        &self,
        me: &IncarnationId,
        peer: &Arc<Peer>,
        (left, keeps): (bool, bool),
        now: Instant,
    ) -> CountedPublishIds {
        let mut all = CountedPublishIds::default();
        if !left {
            self.drop_inherited(peer.name(), &mut all);
        }
        if keeps {
            let forwards = peer.stream().forwards_after(0);
            self.inherit_all(&ForwardStreamId { origin: me.clone(), to: peer.name().clone() }, forwards);
        }
        all.add(&self.drop_buffer(peer, now));
        let dropped = all.count();
        let counter =
            if left { &self.context.counters.dropped_left } else { &self.context.counters.dropped_forgotten };
        counter.inc_by(dropped);
        if dropped > 0 {
            match left {
                true => tracing::info!(
                    peer = %peer.name(),
                    messages = dropped,
                    "messages have waited for a node that has left the cluster or was forgotten, and only sessions that outlive it get them"
                ),
                false => tracing::warn!(
                    peer = %peer.name(),
                    dropped,
                    "messages for a node that has been unreachable for too long are dropped: if it had sessions that are nowhere else, start \
                     it sooner next time, or raise forget_after and forward_buffer_age"
                ),
            }
        }
        all
    }

    /// Logs the losses since the last warning.
    pub(crate) fn warn_of_losses(&self, now: Instant) {
        let peers = self.context.peers.all();
        let losses = self.alarms.lock().poll(now, || {
            let mut dropped: BTreeMap<&'static str, u64> = BTreeMap::new();
            for (reason, count) in peers.iter().flat_map(|peer| peer.counters.dropped()) {
                *dropped.entry(reason).or_default() += count;
            }
            dropped
        });
        for DroppedForwards { reason, dropped } in losses {
            // These reasons concern only QoS 0 and expired messages, which the broker need not deliver, so there is no
            // warning.
            if matches!(reason, "no_link" | "link_full" | "overtaken" | "expired") {
                tracing::debug!(reason, dropped, "messages for other nodes were dropped");
                continue;
            }
            let waiting = peers.iter().map(|peer| (peer, peer.backlog(now)));
            let fullest = waiting.max_by_key(|(_, backlog)| backlog.bytes);
            let (fullest, backlog) = fullest.map(|(peer, backlog)| (peer.name(), backlog)).unzip();
            let backlog = backlog.unwrap_or_default();
            tracing::warn!(
                reason,
                dropped,
                fullest = fullest.map(tracing::field::display),
                its_messages = backlog.messages,
                its_bytes = backlog.bytes,
                its_oldest_seconds = backlog.oldest.as_secs(),
                all_bytes = self.buffered_forward_bytes(),
                "acknowledged messages for nodes that cannot be reached were dropped: bring the nodes back, or raise the limit that was \
                 reached: backlog_disk, backlog_memory, forward_buffer_* or forward_total_bytes"
            );
        }
    }
}
