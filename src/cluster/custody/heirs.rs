//! Sends and receives inherited streams. When an origin ends or is unreachable, a node that has its undelivered QoS 1
//! and 2 messages (its *heir*) sends them to their destination nodes in its place.
//!
//! | message | from, to |
//! |---|---|
//! | `Forwards`, one batch at a time | heir, destination |
//! | `Ack`, with the positions of [`ForwardAck`](rumormq_wire::forward::ForwardAck) | destination, heir |
//!
//! Sessions that have moved from a destination [read](crate::cluster::custody::readers) an heir like the origin itself.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use rumormq_machine::{clock, spawn};
use rumormq_mqtt::message::{DeliveryTokenOrigin, PublishId, SharedDeliveryOutcome};
use rumormq_network::ClusterTransport;
use rumormq_storage::backlog::{MessageEvent, Obsolescence};
use rumormq_stream::ForwardAckThrottle;
use rumormq_wire::custody::{CustodyMessage, HeirForward, HeirMessage};
use rumormq_wire::forward::{ForwardRecipients, PublishNumberAndStamp};
use rumormq_wire::origin_id_of;

use crate::cluster::context::ClusterContext;
use crate::cluster::custody::readers::CatchUpReaders;
use crate::cluster::delivery::forward::{ForwardStreamId, ForwardStreams};
use crate::cluster::host::ForwardCopy;
use crate::cluster::sets::ReplicatedSets;

/// The time between two checks whether subscribers have taken a batch.
const BATCH_DELIVERED_CHECK_EVERY: Duration = Duration::from_millis(5);

/// Sends the undelivered messages of ended origins in their place, and receives such messages from other nodes.
pub struct EndedOriginForwarder {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    readers: Arc<CatchUpReaders>,
}

impl EndedOriginForwarder {
    pub(crate) fn new(
        context: Arc<ClusterContext>,
        transport: Arc<ClusterTransport>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
        readers: Arc<CatchUpReaders>,
    ) -> EndedOriginForwarder {
        EndedOriginForwarder { context, transport, streams, sets, readers }
    }

    /// Handles a batch of messages that `from` delivers in place of their origin, or the acknowledgement of such a
    /// batch. `from` may be this node.
    pub(in crate::cluster) fn handle_inherited_batch_or_ack(
        self: &Arc<Self>,
        from: &IncarnationId,
        message: HeirMessage,
    ) {
        match message {
            HeirMessage::Forwards(origin, forwards) => {
                self.receive_inherited_forwards(from, origin, forwards)
            }
            HeirMessage::Ack(origin, sequence, released) => {
                let name = ForwardStreamId { origin, to: from.name.clone() };
                self.streams.handle_inherited_stream_ack(&name, from, sequence, released);
                self.send_inherited(&name, from, clock::now());
                self.streams.pause_behind_inherited_streams(&self.context.me(), clock::now());
            }
        }
    }

    /// Sends a batch of an inherited stream, or its acknowledgement, to the node `to`, which may be this node.
    fn send_inherited_batch_or_ack(self: &Arc<Self>, to: &IncarnationId, message: HeirMessage) {
        if to.name != *self.context.name_of_node() {
            return self.context.tell(to, &CustodyMessage::Heir(message));
        }
        let (heirs, me) = (self.clone(), to.clone());
        spawn(async move { heirs.handle_inherited_batch_or_ack(&me, message) });
    }

    fn receive_inherited_forwards(
        self: &Arc<Self>,
        heir: &IncarnationId,
        origin: IncarnationId,
        forwards: Vec<HeirForward>,
    ) {
        let Some(answer) = self.context.try_peer_request_permit() else { return };
        if !self.readers.knows(origin_id_of(&origin)) {
            self.sets.origins.note_unconfirmed_origins([origin.clone()]);
            self.readers.meet_origins([origin_id_of(&origin)]);
        }
        let (received, now) = (self.streams.inbound().stream(&origin), clock::now());
        let mut inbound = self.context.host.open_inbound(Arc::new(InheritedStreamOrigin(origin.clone())));
        inbound.begin(now);
        inbound.begin_delayed_burst();
        for (sequence, PublishNumberAndStamp { number, retained }, message) in forwards {
            let mut received = received.lock();
            if received.admit_from_heir(sequence, number)
                && let Some(message) = message.into_message(now)
            {
                let (publish, to) =
                    (PublishId { origin: origin_id_of(&origin), number }, ForwardRecipients::plain(sequence));
                if message.is_expired(now) {
                    MessageEvent::obsolete(Obsolescence::Expired, || Some(publish));
                    continue;
                }
                message.with_application(|application| {
                    inbound.deliver(publish, application, retained, (to, ForwardCopy::Only))
                });
            }
        }
        inbound.finish();
        let (heirs, heir) = (self.clone(), heir.clone());
        spawn(async move {
            let mut held = ForwardAckThrottle::default();
            while !held.may_send(inbound.queued_after_burst(), clock::now()) {
                tokio::time::sleep(BATCH_DELIVERED_CHECK_EVERY).await;
            }
            let (accepted, released) = received
                .lock()
                .acknowledgement_for_heir(&heirs.streams.lock_retention_pins(), origin_id_of(&origin));
            heirs.send_inherited_batch_or_ack(&heir, HeirMessage::Ack(origin, accepted, released));
            drop(answer);
        });
    }

    /// Sends the due batches of the streams that this node delivers in place of their origins. Called periodically.
    pub fn handle_tick(self: &Arc<Self>, now: Instant) {
        let (streams, me) = (&self.streams, self.context.me());
        let names = streams.inherited_names();
        for name in &names {
            let peer = self.context.peers.find(&name.to).filter(|peer| peer.is_reachable());
            match peer.and_then(|peer| peer.destination()) {
                _ if name.to == me.name => self.send_inherited(name, &me, now),
                // This incarnation inherits its own stream only when the destination has left. A reachable node with
                // that name is then a new member, and must not get the stream.
                Some(to) if name.origin != me && self.context.is_protocol_compatible(&to) => {
                    self.send_inherited(name, &to, now)
                }
                _ => self.streams.expire_inherited_forwards(name, self.context.started(), now),
            }
        }
        if !names.is_empty() {
            streams.page_out_and_prune_inherited();
            streams.pause_behind_inherited_streams(&me, now);
            let (key, value) = streams.inherited_origins_gossip_entry();
            self.transport.announce(&key, value);
        }
    }

    /// Sends the next batch of an inherited stream, if one is due.
    fn send_inherited(self: &Arc<Self>, name: &ForwardStreamId, to: &IncarnationId, now: Instant) {
        let load = |run| {
            let (heirs, name, to) = (self.clone(), name.clone(), to.clone());
            spawn(async move {
                heirs.streams.load_inherited(&name, run).await;
                heirs.send_inherited(&name, &to, clock::now());
            });
        };
        if let Some(batch) = self.streams.poll_inherited(name, to, load, now) {
            self.send_inherited_batch_or_ack(to, batch);
        }
    }
}

/// An origin whose messages another node delivers in its place. None of them is for a shared subscription, so no
/// outcome is reported back.
struct InheritedStreamOrigin(IncarnationId);

impl DeliveryTokenOrigin for InheritedStreamOrigin {
    fn report(&self, _replica: u64, _outcome: SharedDeliveryOutcome) {}

    fn incarnation_id(&self) -> &IncarnationId {
        &self.0
    }
}
