//! The stream of a node to itself. It is never sent. It keeps the node's publishes for sessions that read them later: those of
//! its earlier starts, and those that are behind in its streams.

use std::sync::Arc;
use std::time::Instant;

use super::Destinations;
use crate::cluster::{Cluster, Peer};

impl Cluster {
    /// Adds this node to the destinations of a publish that a session has passed over.
    #[cold]
    pub fn add_own_stream(&self, destinations: &mut Destinations) {
        if destinations.iter().all(|(peer, _)| peer.name() != self.context.name_of_node()) {
            destinations.push((self.open_own_stream(), None));
        }
    }

    pub(in crate::cluster) fn open_own_stream(&self) -> Arc<Peer> {
        // The sessions of this start get the publishes directly, and must not get them from an heir.
        self.streams.inbound.stream(&self.sets.me()).lock().skip(u64::MAX / 2);
        self.context.peers.find_or_insert(self.context.name_of_node())
    }

    /// Drops the stream if no session needs it. Called periodically.
    pub(in crate::cluster) fn drop_own_stream(&self, now: Instant) {
        let (name, peers) = (self.context.name_of_node(), &self.context.peers);
        if peers.find(name).is_none() {
            return;
        }
        // A session sets its pin before the publish enters the stream.
        let floors = self.streams.floors();
        let unneeded = (floors.of(self.streams.number()).is_none() && !peers.has_routes(name))
            .then(|| peers.remove(name));
        drop(floors);
        if let Some(peer) = unneeded.flatten() {
            self.streams.drop_buffer(&peer, now);
        }
    }
}
