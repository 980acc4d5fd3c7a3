//! The stream of a node to itself. It is never sent. It keeps the node's publishes for sessions that read them later: those of
//! its earlier starts, and those that are behind in its streams.

use std::sync::Arc;
use std::time::Instant;

use super::streams::Streams;
use crate::cluster::membership::{Destinations, Peer};

impl Streams {
    /// Adds this node to the destinations of a publish that a session has passed over.
    #[cold]
    pub fn add_own_stream(&self, destinations: &mut Destinations) {
        if destinations.iter().all(|(peer, _)| peer.name() != self.context.name_of_node()) {
            destinations.push((self.open_own_stream(), None));
        }
    }

    pub(in crate::cluster) fn open_own_stream(&self) -> Arc<Peer> {
        // The sessions of this start get the publishes directly, and must not get them from an heir.
        self.inbound.stream(&self.context.me()).lock().skip(u64::MAX / 2);
        self.context.peers.find_or_insert(self.context.name_of_node())
    }

    /// Drops the stream if no session needs it. Called periodically.
    pub(in crate::cluster) fn drop_own_stream(&self, now: Instant) {
        let (name, peers) = (self.context.name_of_node(), &self.context.peers);
        if peers.find(name).is_none() {
            return;
        }
        // A session sets its pin before the publish enters the stream.
        let floors = self.floors();
        let unneeded =
            (floors.of(self.number()).is_none() && !peers.has_routes(name)).then(|| peers.remove(name));
        drop(floors);
        if let Some(peer) = unneeded.flatten() {
            self.drop_buffer(&peer, now);
        }
    }
}
