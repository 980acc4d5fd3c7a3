//! Sends frames to other nodes.

use rumormq_gossip::{IncarnationId, Message};
use rumormq_machine::clock;
use rumormq_wire::forward::append_small_frame;
use rumormq_wire::kind;

use super::NetworkContext;

/// While a link's send queue holds more bytes than this, no further piece of a session or replica is added.
const TRANSFER_SEND_QUEUE_BYTES_MAX: usize = 1 << 20;

impl NetworkContext {
    /// Sends one frame, if a link or path leads to `to`. Within the site, the frame is repeated on each new path until
    /// the peer confirms it.
    pub fn send_letter(&self, to: &IncarnationId, append: impl FnOnce(&mut Vec<u8>)) {
        let Some(peer) = self.peers.find(&to.name) else { return };
        if peer.is_far() || !self.is_protocol_compatible(to) {
            return peer.send(to, append);
        }
        let mut frame = Vec::new();
        append(&mut frame);
        peer.send_letter(to, frame, clock::now());
    }

    /// Returns an identifier of the current link or path to a node. When the identifier changes, messages in flight may
    /// have been lost.
    pub fn way_to(&self, to: &IncarnationId) -> Option<(u64, u64)> {
        self.peers.find(&to.name)?.way()
    }

    /// Waits until the send queue towards a node has room.
    pub async fn wait_for_room(&self, to: &IncarnationId) {
        if let Some(peer) = self.peers.find(&to.name) {
            peer.progress.wait_until(|| self.has_room(to)).await;
        }
    }

    /// Returns whether the send queue towards a node has room for another piece of a session or replica.
    pub fn has_room(&self, to: &IncarnationId) -> bool {
        self.peers.find(&to.name).is_none_or(|peer| peer.queue_len() <= TRANSFER_SEND_QUEUE_BYTES_MAX)
    }

    /// Sends a message of the replicated sets on the link or WAN link to a node, if one is up.
    pub fn send_gossip(&self, to: &IncarnationId, message: Message) {
        if let Some(wan_link) = self.has_sites().then(|| self.sites.wan_link_to(to)).flatten() {
            wan_link.send_gossip(message);
        } else if let Some(peer) = self.peers.find(&to.name) {
            peer.send_on_link(to, |out| {
                let before = out.len();
                append_small_frame(out, kind::GOSSIP, &message);
                if matches!(message, Message::Delta(_)) {
                    self.counters.delta_bytes_out.inc_by((out.len() - before) as u64);
                }
            });
        }
    }

    /// Lets the WAN link to a node take the messages that the replicated sets have for it.
    pub fn wake_wan_link(&self, to: &IncarnationId) {
        self.sites.wan_link_to(to).inspect(|wan_link| wan_link.link.wake.notify_one());
    }
}
