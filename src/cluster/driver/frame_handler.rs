//! Frames from another node. They are handled in the same way whether they come over its link or through a relay.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_gossip::{IncarnationId, Observation, Status};
use rumormq_mqtt::message::PublishId;
use rumormq_network::{FrameReceiver, LinkError, Peer, SharedMessageOrigin, decode_frame_body};
use rumormq_stream::{ForwardAckThrottle, ForwardSequenceVerdict, InboundPathId, Receipt, Received};
use rumormq_wire::custody::{CustodyMessage, ReplicaMessage};
use rumormq_wire::forward::{self, ForwardAck, ForwardRecipients, ForwardSkip, append_small_frame};
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::relay::{self, StreamPositionReply, StreamPositionRequest};
use rumormq_wire::{SharedDeliveryReport, kind, origin_id_of};

use super::deferred_acks::DeferredAcks;
use crate::cluster::Cluster;
use crate::cluster::host::{ForwardCopy, InboundForwardHandler};

/// Handles the frames that one incarnation of a peer sends over one link or relayed path.
pub struct FrameHandler {
    cluster: Arc<Cluster>,
    peer: Arc<Peer>,
    incarnation_id: IncarnationId,
    /// The number that identifies the sending incarnation as the origin of publishes.
    origin: u64,
    received: Received,
    inbound: Box<dyn InboundForwardHandler>,
    /// Whether the frames come through a relay, which may drop some.
    relayed: bool,
    way: InboundPathId,
    held: ForwardAckThrottle,
    deferred: Arc<DeferredAcks>,
    turn: FrameBatchResult,
}

/// The results of one batch of frames.
#[derive(Default)]
struct FrameBatchResult {
    received: u64,
    duplicate: u64,
    acknowledge: bool,
    /// The number of QoS 0 publishes that were dropped because newer ones had overtaken them on another path.
    late: u64,
    /// The number to acknowledge, if the batch had letters (frames that the peer repeats until they are confirmed).
    letters: Option<u64>,
    /// The urgent publish to confirm, if the batch had early copies.
    ahead: Option<u64>,
    /// Frames to send back on the path by which the batch came.
    answers: Vec<u8>,
}

impl FrameReceiver for FrameHandler {
    fn tracks_position_in(&self, received: &Received) -> bool {
        Arc::ptr_eq(&self.received, received)
    }

    fn begin(&mut self, now: Instant) {
        self.peer.note_heard(now);
        self.inbound.begin(now);
    }

    fn handle_frame(&mut self, frame: LinkFrame<'_>, now: Instant) -> Result<bool, LinkError> {
        let cluster = &*self.cluster;
        match frame.kind {
            kind::FORWARD | kind::FORWARD_AHEAD => self.handle_forward(frame, now)?,
            kind::FORWARD_AHEAD_ACK => {
                self.peer.handle_ahead_ack(&self.incarnation_id, decode_frame_body(frame)?, now)
            }
            kind::FORWARD_ACK => {
                let ack = ForwardAck::read(frame.body).map_err(|_| LinkError::MalformedFrame(frame.kind))?;
                self.peer.handle_ack(&self.incarnation_id, ack, now);
                if ack.is_pinned {
                    cluster.context.host.request_save();
                }
            }
            kind::FORWARD_SKIP => {
                let skip: ForwardSkip = decode_frame_body(frame)?;
                self.received.lock().handle_skip(skip, self.relayed);
                self.turn.acknowledge = true;
            }
            kind::SHARE_REPORT => {
                let report: SharedDeliveryReport = decode_frame_body(frame)?;
                append_small_frame(&mut self.turn.answers, kind::SHARE_REPORT_ACK, &report.ack());
                cluster.shared.handle_share_report(&self.incarnation_id, &report, now);
            }
            kind::SHARE_REPORT_ACK => self.peer.handle_share_report_ack(decode_frame_body(frame)?, now),
            kind::REBALANCE => {
                cluster.context.host.handle_rebalance(&self.incarnation_id, decode_frame_body(frame)?, now)
            }
            kind::ASK_POSITION => {
                let StreamPositionRequest { token } = decode_frame_body(frame)?;
                let received = self.received.lock().origin_resume_sequence();
                // Repeat the last acknowledgement, which a relay may have dropped.
                self.turn.acknowledge |= self.relayed;
                // The peer asks only when it uses a relay. If this node still uses the direct link, check that the link
                // works.
                self.peer.test_direct_link(now);
                append_small_frame(
                    &mut self.turn.answers,
                    kind::POSITION,
                    &StreamPositionReply { token, received },
                );
            }
            kind::POSITION => {
                self.peer.handle_stream_position(&self.incarnation_id, decode_frame_body(frame)?, now)
            }
            kind::HANDOVER => match ReplicaMessage::read(frame.body) {
                Some(message) => cluster.replicas.handle_message(&self.incarnation_id, message),
                None if let Some(message) = CustodyMessage::read(frame.body) => {
                    cluster.replicas.handle_custody(&self.incarnation_id, message);
                    cluster.context.custody_news.notify();
                }
                None => cluster.handovers.handle_handover(&self.incarnation_id, decode_frame_body(frame)?),
            },
            kind::QUESTION | kind::CALL => cluster.requests.handle_request(
                &self.peer,
                &self.incarnation_id,
                frame.kind,
                decode_frame_body(frame)?,
            ),
            kind::ANSWER => cluster.requests.handle_response(&self.incarnation_id, decode_frame_body(frame)?),
            kind::FAR_GOSSIP => {
                let message = decode_frame_body(frame)?;
                cluster.sets.with_replication(now, |it| {
                    it.node.handle_far_message(&self.incarnation_id, message, now)
                });
            }
            kind::MEMBERSHIP => cluster.transport.handle_membership(&self.incarnation_id, frame.body),
            kind::LETTER => return self.handle_relayed_frame(frame.body, now),
            kind::LETTER_ACK => {
                self.peer.handle_reliable_frame_ack(&self.incarnation_id, decode_frame_body(frame)?, now)
            }
            kind::GOODBYE => cluster.handle_goodbye(&self.incarnation_id, now),
            _ => return Ok(false),
        }
        self.cluster.context.activity.note();
        Ok(true)
    }

    fn finish(&mut self, now: Instant) -> Vec<u8> {
        self.inbound.finish();
        self.peer.progress.notify();
        let FrameBatchResult { received, duplicate, acknowledge, late, letters, ahead, mut answers } =
            std::mem::take(&mut self.turn);
        letters.inspect(|next| append_small_frame(&mut answers, kind::LETTER_ACK, next));
        ahead.inspect(|publish| append_small_frame(&mut answers, kind::FORWARD_AHEAD_ACK, publish));
        self.peer.counters.received.inc_by(received);
        self.peer.counters.duplicate.inc_by(duplicate);
        self.peer.counters.dropped_overtaken.inc_by(late);
        if acknowledge {
            self.acknowledge(&mut answers, now);
        }
        answers
    }

    fn note_hops(&mut self, hops: u8) {
        self.way = self.way.with_hops(hops);
    }

    fn is_held(&self) -> bool {
        self.held.is_held()
    }

    fn poll_delayed_ack(&mut self, now: Instant) -> Option<Vec<u8>> {
        let mut answer = Vec::new();
        if self.is_held() {
            self.acknowledge(&mut answer, now);
        }
        Some(answer).filter(|answer| !answer.is_empty())
    }
}

impl FrameHandler {
    /// Creates the handler for the frames of this incarnation of the peer.
    pub fn new(
        cluster: Arc<Cluster>,
        peer: Arc<Peer>,
        incarnation_id: IncarnationId,
        received: Received,
        relayed: bool,
    ) -> FrameHandler {
        cluster.readers.meet_origins([origin_id_of(&incarnation_id)]);
        let origin = SharedMessageOrigin { peer: peer.clone(), incarnation_id: incarnation_id.clone() };
        let mut inbound = cluster.context.host.open_inbound(Arc::new(origin));
        inbound.defer_receipts();
        FrameHandler {
            origin: origin_id_of(&incarnation_id),
            inbound,
            deferred: Arc::new(DeferredAcks {
                peer: peer.clone(),
                origin: incarnation_id.clone(),
                received: received.clone(),
                floors: cluster.streams.shared_retention_pins(),
                is_held: false.into(),
            }),
            cluster,
            peer,
            incarnation_id,
            received,
            relayed,
            way: InboundPathId::next(),
            held: ForwardAckThrottle::default(),
            // Acknowledge at once on a new link: HELLO says what has arrived, but not what the origin may forget.
            turn: FrameBatchResult { acknowledge: !relayed, ..FrameBatchResult::default() },
        }
    }

    /// Acknowledges the received part of the stream, unless the acknowledgement is held back.
    fn acknowledge(&mut self, answers: &mut Vec<u8>, now: Instant) {
        let may_send = self.held.may_send(self.inbound.queued_after_burst(), now);
        self.deferred.is_held.store(!may_send, Ordering::Relaxed);
        if may_send {
            self.received.lock().acknowledgement(&self.deferred.floors.lock(), self.origin).append(answers);
        }
    }

    fn handle_relayed_frame(&mut self, body: &[u8], now: Instant) -> Result<bool, LinkError> {
        let malformed = || LinkError::MalformedFrame(kind::LETTER);
        let (head, content) = relay::read(body).ok_or_else(malformed)?;
        let (frame, _) = LinkFrame::parse(content)?
            .filter(|(frame, _)| frame.kind != kind::LETTER)
            .ok_or_else(malformed)?;
        let (is_next, next) = self.peer.admit_reliable_frame(&self.incarnation_id, head);
        self.turn.letters = Some(next);
        Ok(!is_next || self.handle_frame(frame, now)?)
    }

    fn handle_forward(&mut self, frame: LinkFrame<'_>, now: Instant) -> Result<(), LinkError> {
        let FrameHandler { received, inbound, origin, turn, relayed, way, deferred, .. } = self;
        if frame.late {
            inbound.begin_delayed_burst();
        }
        let (after, body) = forward::split_ahead(frame)?;
        forward::read(body, now, |place, application, addressees| {
            let publish = PublishId { origin: *origin, number: place.publication.number };
            let retained = place.publication.retained;
            // The lock is held until the message is delivered, because the next one may arrive on another path
            // meanwhile.
            let mut received = received.lock();
            // An early copy that is the next in its stream has overtaken nothing, and counts as the forward itself.
            let is_expired = || application.expires_at.is_some_and(|at| at <= now);
            if let Some(after) =
                after.filter(|_| place.sequence != received.origin_resume_sequence() + 1 || is_expired())
            {
                tracing::trace!(?publish, after, last = received.last_urgent(), "an early copy has arrived");
                if publish.is_urgent()
                    && received.admit_ahead(place.sequence, publish.number, after)
                    && !is_expired()
                {
                    let plain = ForwardRecipients { shares: &[], ..addressees };
                    inbound.deliver(publish, application, retained, (plain, ForwardCopy::Ahead));
                }
                turn.ahead = Some(received.last_urgent());
                return Ok(());
            }
            if place.sequence == 0 {
                turn.received += 1;
                match received.admit_at_most_once(*way, publish.number) {
                    true => {
                        _ = inbound.deliver(publish, application, retained, (addressees, ForwardCopy::Only))
                    }
                    false => turn.late += 1,
                }
                return Ok(());
            }
            let before = received.position();
            let was_ahead = publish.is_urgent() && publish.number <= received.last_urgent();
            let copy = if was_ahead { ForwardCopy::Again } else { ForwardCopy::Only };
            match received.admit(place.sequence, publish.number) {
                ForwardSequenceVerdict::Next => {
                    turn.received += 1;
                    if !inbound.deliver(publish, application, retained, (addressees, copy)) {
                        received.note_returned();
                    }

                    inbound.hold_receipt(&mut || {
                        received.unsettled.handle_begun(place.sequence, before);
                        Receipt { to: deferred.clone(), slot: place.sequence }
                    });
                    turn.acknowledge |= frame.late || received.unsettled.limit().is_none();
                    Ok(())
                }
                ForwardSequenceVerdict::Overtaken if !addressees.shares.is_empty() => {
                    inbound.deliver(
                        publish,
                        application,
                        None,
                        (ForwardRecipients { plain: false, ..addressees }, copy),
                    );
                    // This node's stored stream position is already past this message, so the origin stays responsible
                    // for it.
                    received.note_returned();
                    turn.acknowledge = true;
                    Ok(())
                }
                ForwardSequenceVerdict::Duplicate | ForwardSequenceVerdict::Overtaken => {
                    turn.acknowledge = true;
                    turn.duplicate += u64::from(!publish.is_urgent());
                    Ok(())
                }
                // A relay may drop frames. The origin notices and sends them again.
                ForwardSequenceVerdict::Gap if *relayed => Ok(()),
                ForwardSequenceVerdict::Gap => Err(LinkError::ForwardGap(place.sequence)),
            }
        })?
    }
}

impl Cluster {
    /// Notes that a peer has announced over its link that it stops.
    fn handle_goodbye(&self, from: &IncarnationId, now: Instant) {
        let stopped =
            Observation { replica: from.clone(), alive: false, status: Status::Stopped, heads: Vec::new() };
        self.sets.with_replication(now, |replication| replication.node.handle_observation(stopped, now));
    }
}
