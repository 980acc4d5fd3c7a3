//! Applies a change in a peer's part of the set of routes to the trie.

use std::collections::HashSet;

use rumormq_gossip::{Change, IncarnationId};
use rumormq_router::{PeerGroupMembers, PeerIndex};
use rumormq_wire::node_name_hash;

use super::interest::{decode_member_count, decode_route_key};
use crate::cluster::host::Host;

/// Most routes that are added together. The router is faster with many, and these take about 1 MiB meanwhile.
const ROUTE_INSERT_BATCH_MAX: usize = 16_384;

/// Adds and removes the routes of `incarnation_id`, which has the index `peer`.
pub(super) fn apply_to_routes(
    change: &Change,
    incarnation_id: &IncarnationId,
    peer: PeerIndex,
    host: &dyn Host,
) {
    let identity = node_name_hash(incarnation_id.name.as_str());
    // Add routes first. A route that has a new value, or was only removed for a moment, must not be missing in between.
    let mut gone: HashSet<&[u8]> = change.removed.iter().map(|(_, element)| element.key()).collect();
    for added in change.added.chunks(ROUTE_INSERT_BATCH_MAX) {
        let mut plain = Vec::with_capacity(added.len());
        for (_, element) in added {
            let Some(filter) = decode_route_key(element.key()) else { continue };
            if !gone.is_empty() {
                gone.remove(element.key());
            }
            if filter.share.is_none() {
                plain.push(filter.filter);
            } else {
                let members = decode_member_count(element.value());
                host.set_peer_members(&filter, PeerGroupMembers { peer, identity, members });
            }
        }
        host.insert_routes(&plain, peer);
    }
    for (_, element) in change.removed.iter().filter(|(_, element)| gone.contains(element.key())) {
        let Some(filter) = decode_route_key(element.key()) else { continue };
        if filter.share.is_none() {
            host.remove_route(&filter.filter, peer);
        } else {
            host.remove_peer_members(&filter, peer);
        }
    }
}
