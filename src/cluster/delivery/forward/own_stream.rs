//! The stream of a node to itself, which is never sent. It keeps the node's publishes for sessions that read them
//! later: sessions of its earlier incarnations, and sessions that must first catch up on its older publishes.

use std::sync::Arc;
use std::time::Instant;

use rumormq_network::{Destinations, Peer};

use super::streams::ForwardStreams;

impl ForwardStreams {
    /// Adds this node itself to a publish's destinations. That keeps the publish for a local session which has skipped
    /// it while catching up on older messages.
    #[cold]
    pub fn add_self_as_destination(&self, destinations: &mut Destinations) {
        if destinations.iter().all(|(peer, _)| peer.name() != self.context.name_of_node()) {
            destinations.push((self.open_stream_to_self(), None));
        }
    }

    pub(in crate::cluster) fn open_stream_to_self(&self) -> Arc<Peer> {
        // Marks the whole stream as received. Local sessions get these publishes directly, and must not get them again
        // from a node that inherits the stream.
        self.inbound.stream(&self.context.me()).lock().skip(u64::MAX / 2);
        self.context.peers.find_or_insert(self.context.name_of_node())
    }

    /// Drops this node's stream to itself if no session needs its messages. Called periodically.
    pub(in crate::cluster) fn drop_unused_stream_to_self(&self, now: Instant) {
        let (name, peers) = (self.context.name_of_node(), &self.context.peers);
        if peers.find(name).is_none() {
            return;
        }
        // A session marks the stream as needed (a pin) before its publish is appended. So holding this lock makes the
        // removal safe.
        let floors = self.lock_retention_pins();
        let unneeded =
            (floors.of(self.number()).is_none() && !peers.has_routes(name)).then(|| peers.remove(name));
        drop(floors);
        if let Some(peer) = unneeded.flatten() {
            self.drop_buffer(&peer, now);
        }
    }
}
