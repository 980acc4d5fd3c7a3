//! The topics and client identifiers that the broker reserves.

use crate::topic::TopicFilter;

/// The first level of the broker's own topics.
pub const ROOT: &str = "$SYS";

/// The prefix of client identifiers that are reserved for the node's own bridges.
pub const BRIDGE_CLIENTS: &str = "$bridge/";

/// Returns whether a filter matches only topics of the broker.
pub fn is_system(filter: &TopicFilter) -> bool {
    filter.literal_prefix().next() == Some(ROOT)
}

/// Returns whether this is the topic on which a Mosquitto bridge with this client identifier reports its state: `1` in
/// a publish and `0` in its will, both retained. Bridges of 3.1.1, with and without the bridge bit, and of 5.0 all do
/// so. Therefore this topic identifies a client as a bridge. No ACL rule is needed for it, because it only concerns the
/// client itself.
pub fn is_own_bridge_state(topic: &str, client_id: &str) -> bool {
    let name = topic.strip_prefix("$SYS/broker/connection/").and_then(|rest| rest.strip_suffix("/state"));
    name == Some(client_id) && !client_id.is_empty() && !client_id.contains('/')
}
