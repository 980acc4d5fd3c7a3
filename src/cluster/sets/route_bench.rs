//! Merges routes of a peer without a link, for benchmarks.

use rumormq_gossip::{Config, Incarnation, IncarnationId, Node, NodeName};
use rumormq_machine::clock;
use rumormq_wire::gossip::{REPLICATED_SET_SPECS, ROUTES_SET};

use super::ReplicatedSets;

impl ReplicatedSets {
    /// Adds a peer with this name and merges its routes. No messages are sent to it.
    pub fn merge_peer(&self, name: &str, routes: impl Iterator<Item = String>) {
        let now = clock::now();
        let name = NodeName::parse(name).expect("a name");
        let incarnation_id = IncarnationId { name, incarnation: Incarnation(1) };
        let mut peer = Node::new(Config::default(), incarnation_id.clone(), &REPLICATED_SET_SPECS, now);
        for route in routes {
            peer.insert(ROUTES_SET, route.as_bytes(), b"", now);
        }
        self.context.peers.find_or_insert(&incarnation_id.name);
        let me = self.context.me();
        let hello = self.replication.lock().node.hello(now);
        peer.handle_link_up(me.clone(), hello, now);
        self.with_replication(now, |replication| {
            replication.node.handle_link_up(incarnation_id.clone(), peer.hello(now), now);
        });
        loop {
            let mut quiet = true;
            while let Some((_, message)) = peer.poll_transmit() {
                quiet = false;
                self.with_replication(now, |replication| {
                    replication.node.handle_message(&incarnation_id, message, now).expect("well formed");
                    while let Some((to, message)) = replication.node.poll_transmit() {
                        if to == incarnation_id {
                            peer.handle_message(&me, message, now).expect("well formed");
                        }
                    }
                });
            }
            if quiet {
                return;
            }
        }
    }
}
