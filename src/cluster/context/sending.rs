//! Sends protocol messages to other nodes, and splits large payloads into pieces.

use std::time::Duration;

use rumormq_custody::HandoverMessage;
use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;
use rumormq_wire::custody::{CUSTODY_MESSAGE_TAG, CustodyMessage};
use rumormq_wire::forward::append_small_frame;
use rumormq_wire::kind;
use serde::Serialize;

use super::ClusterContext;

/// The maximum size in bytes of one piece of a session that is sent to another node.
const SESSION_PIECE_BYTES_MAX: usize = 256 << 10;
/// The first piece on a slow path within the site. The receiver gives up a transfer in which no piece arrives for seconds.
const SLOW_PATH_PIECE_BYTES: usize = 2 << 10;
/// On such a path, pieces double while they are confirmed within this time and a round trip.
const SLOW_PATH_PIECE_TIME: Duration = Duration::from_millis(250);

impl ClusterContext {
    /// Sends bytes in at least one piece, no faster than the link can send them. `message` creates the message for a
    /// piece from its number, its bytes, and whether it is the last. Returns `false` if the link is gone.
    pub(in crate::cluster) async fn send_pieces<'a>(
        &self,
        to: &IncarnationId,
        mut bytes: &'a [u8],
        message: impl Fn(u32, &'a [u8], bool) -> HandoverMessage,
    ) -> bool {
        let mut size = self.first_slow_piece_bytes(to).unwrap_or(SESSION_PIECE_BYTES_MAX);
        for number in 0.. {
            self.wait_for_room(to).await;
            let Some(peer) = self.peers.find(&to.name).filter(|it| it.has_way_to(to)) else { return false };
            let piece;
            (piece, bytes) = bytes.split_at(size.min(bytes.len()));
            self.send(to, &message(number, piece, bytes.is_empty()));
            if bytes.is_empty() {
                break;
            }
            if size < SESSION_PIECE_BYTES_MAX {
                let sent = clock::now();
                let is_confirmed = || peer.oldest_reliable_frame_time().is_none_or(|oldest| oldest > sent);
                peer.progress.wait_until(|| is_confirmed() || !peer.has_way_to(to)).await;
                size *= if clock::since(sent) < SLOW_PATH_PIECE_TIME + peer.round_trip() { 2 } else { 1 };
            }
        }
        true
    }

    /// Returns the bytes with which a transfer begins, if the path to this node of the site may have little bandwidth.
    pub(in crate::cluster) fn first_slow_piece_bytes(&self, to: &IncarnationId) -> Option<usize> {
        let peer = self.peers.find(&to.name)?;
        (!peer.is_far() && peer.delay().may_have_low_bandwidth()).then_some(SLOW_PATH_PIECE_BYTES)
    }

    /// Sends a message of the protocol that moves sessions. Does nothing if no link or path leads to `to`.
    pub(in crate::cluster) fn send(&self, to: &IncarnationId, message: &HandoverMessage) {
        self.send_letter(to, |out| append_small_frame(out, kind::HANDOVER, message));
    }

    /// Sends a message about replicas without retries, if a link or path leads to `to`. The caller repeats lost
    /// messages.
    pub(in crate::cluster) fn send_replica_message_once(&self, to: &IncarnationId, message: &impl Serialize) {
        if let Some(peer) = self.peers.find(&to.name) {
            peer.send(to, |out| append_small_frame(out, kind::HANDOVER, message));
        }
    }

    /// Sends a message of the custody protocol (replicas and takeovers) once, if `to` has a path and a compatible
    /// version.
    pub(in crate::cluster) fn tell(&self, to: &IncarnationId, message: &CustodyMessage) {
        if self.is_protocol_compatible(to) {
            self.send_replica_message_once(to, &(CUSTODY_MESSAGE_TAG, message));
        }
    }

    /// Sends a message of the custody protocol (replicas and takeovers) to all peers.
    pub(crate) fn tell_all(&self, message: &CustodyMessage) {
        self.peers.all().iter().filter_map(|peer| peer.destination()).for_each(|to| self.tell(&to, message));
    }
}
