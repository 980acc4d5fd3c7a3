//! The positions of this node's sessions in the streams of other nodes. They are stored together with the sessions.

use std::collections::BTreeMap;

use rumormq_custody::SessionStreamPosition;
use rumormq_gossip::IncarnationId;
use rumormq_network::Peer;
use rumormq_wire::origin_id_of;

use super::streams::ForwardStreams;

impl ForwardStreams {
    /// Notes that sessions are stored from now on. Other nodes then keep what they have sent until it is stored. The
    /// streams continue from `positions`, which the node had reached before it was restarted. Call this before the node
    /// communicates with others.
    pub fn begin_storing(&self, positions: &BTreeMap<IncarnationId, SessionStreamPosition>) {
        self.inbound.begin_storing(positions.iter().map(|(origin, position)| (origin.clone(), *position)));
    }

    /// Calls `read` while no stream delivers anything. Returns the positions of the streams, and the result. `read` may
    /// take clients' locks.
    pub fn with_deliveries_paused<T>(
        &self,
        read: impl FnOnce() -> T,
    ) -> (BTreeMap<IncarnationId, SessionStreamPosition>, T) {
        let streams = self.inbound.all();
        // The streams are locked in the order of their origins. All code that locks several streams does so.
        let held: Vec<_> = streams.iter().map(|(_, stream)| stream.lock()).collect();
        let positions =
            streams.iter().zip(&held).map(|((origin, _), stream)| (origin.clone(), stream.position()));
        (positions.collect(), read())
    }

    /// Blocks until the forwards that are being delivered are in their sessions.
    pub fn await_deliveries(&self) {
        self.inbound.all().iter().for_each(|(_, stream)| drop(stream.lock()));
    }

    /// Returns for each origin the position up to which all messages for persistent sessions are acknowledged or
    /// written.
    pub fn acked_or_stored_positions(&self) -> BTreeMap<IncarnationId, SessionStreamPosition> {
        self.inbound
            .all()
            .into_iter()
            .map(|(origin, stream)| (origin, stream.lock().settled()))
            .collect::<BTreeMap<_, _>>()
    }

    /// Notes that the sessions' messages up to these stream positions are stored, so that a crash here cannot lose
    /// them.
    pub fn handle_stored(&self, positions: &BTreeMap<IncarnationId, SessionStreamPosition>) {
        for (origin, position) in positions {
            if let Some(stream) = self.inbound.find(origin) {
                stream.lock().handle_stored(position.sequence);
            }
        }
        self.context.activity.note_if(|| self.has_unsent_release_acks());
    }

    /// Returns whether any origin has yet to be told that it may delete more of its forwards.
    pub(super) fn has_unsent_release_acks(&self) -> bool {
        self.inbound.all().iter().any(|(origin, stream)| {
            let pinned = self.lock_retention_pins().of(origin_id_of(origin));
            let has_news = stream.lock().has_news(pinned);
            has_news && self.context.peers.find(&origin.name).is_some()
        })
    }

    /// Tells other nodes which forwards they may forget, unless an acknowledgement has told them already.
    pub(crate) fn send_release_acks(&self) {
        for (origin, stream) in self.inbound.all() {
            let pinned = self.lock_retention_pins().of(origin_id_of(&origin));
            if stream.lock().has_news(pinned)
                && let Some(peer) = self.context.peers.find(&origin.name)
            {
                let acknowledgement =
                    stream.lock().acknowledgement(&self.lock_retention_pins(), origin_id_of(&origin));
                peer.send_forward_ack(&origin, acknowledgement);
            }
        }
    }

    /// Waits until the forward `sequence` has arrived from the peer. Sessions are sure to have it only when the
    /// deliveries that are running at that time have finished.
    pub(crate) async fn receive(&self, peer: &Peer, from: &IncarnationId, sequence: u64) {
        let received = self.inbound.stream(from);
        peer.progress.wait_until(|| received.lock().sequence() >= sequence).await;
    }
}
