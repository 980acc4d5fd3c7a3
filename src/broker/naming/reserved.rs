//! The topics and client identifiers that the broker reserves.

use std::num::NonZeroU32;

use rumormq_access::edge::edge_name;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_mqtt::topic::TopicFilter;

/// The first level of the broker's own topics.
pub const SYS_TOPIC_ROOT: &str = "$SYS";

/// The prefix of `$jobs/NAME/#`, with which a worker subscribes to a queue, and of the topics of the jobs that it gets.
pub const JOBS_TOPIC_PREFIX: &str = "$jobs/";

/// The prefix of client identifiers that are reserved for the node's own bridges.
pub const BRIDGE_CLIENT_ID_PREFIX: &str = "$bridge/";

/// The prefix of the client identifier of the bridge from this node to its hub.
pub const UPLINK_CLIENT_ID_PREFIX: &str = "$bridge/$edge/";

/// The topic on which an edge and its hub talk about their link. Its messages reach no subscriber.
pub const EDGE_CONTROL_TOPIC: &str = "$SYS/edge";

/// A Subscription Identifier that excludes topics: the ordinary session of a bridge or an edge skips matching messages,
/// because its urgent session carries them. It is stored and moves with the session. For other clients it is not
/// special.
pub const SKIP_URGENT_SUBSCRIPTION_ID: NonZeroU32 = NonZeroU32::new(0x0fff_ffff).unwrap();

/// Returns whether this is the ordinary or the urgent session of a bridge or an edge. `None` for other clients.
pub fn priority_lane_of_client(client_id: &str) -> Option<EdgePriorityLane> {
    (edge_name(client_id).is_some() || client_id.starts_with(BRIDGE_CLIENT_ID_PREFIX))
        .then(|| EdgePriorityLane::of_session(client_id).0)
}

/// Returns the topic of a retained message about an edge: its `state`, which is 1 or 0, or its last `report`.
pub fn edge_status_topic(name: &str, subject: &str) -> String {
    format!("$SYS/edges/{name}/{subject}")
}

/// Returns whether this is the topic of the will that the hub gives the edge with this client identifier.
pub fn is_own_edge_state(topic: &str, client_id: &str) -> bool {
    edge_name(client_id).is_some_and(|name| topic == edge_status_topic(name, "state"))
}

/// Returns whether a session is at either end of the link of an edge. `max_session_expiry` does not limit those.
pub fn is_edge_link_client(client_id: &str) -> bool {
    edge_name(client_id).is_some() || client_id.starts_with(UPLINK_CLIENT_ID_PREFIX)
}

/// Returns whether a filter matches only topics of the broker.
pub fn is_sys_topic_filter(filter: &TopicFilter) -> bool {
    filter.literal_prefix().next() == Some(SYS_TOPIC_ROOT)
}

/// Returns whether this is the topic on which a Mosquitto bridge with this client identifier reports its state: `1` in
/// a publish and `0` in its will, both retained. Bridges of 3.1.1, with and without the bridge bit, and of 5.0 all do
/// so. Therefore this topic identifies a client as a bridge. No ACL rule is needed for it, because it only concerns the
/// client itself. The node's own bridges may report under any name.
pub fn is_own_bridge_state(topic: &str, client_id: &str) -> bool {
    bridge_state_name(topic)
        .is_some_and(|name| name == client_id || client_id.starts_with(BRIDGE_CLIENT_ID_PREFIX))
}

/// Returns the name in a topic of the form `$SYS/broker/connection/NAME/state`.
pub fn bridge_state_name(topic: &str) -> Option<&str> {
    let name = topic.strip_prefix("$SYS/broker/connection/")?.strip_suffix("/state")?;
    (!name.is_empty() && !name.contains('/')).then_some(name)
}
