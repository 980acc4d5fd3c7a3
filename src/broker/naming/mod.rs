//! Topics as operators write and rename them, and the topics that the broker reserves. The folder knows no clients.
//!
//! For example, `lamp1` publishes to `old/state` on node A. A rewrite rule with the destination `devices/%c/state`
//! renames the topic to `devices/lamp1/state`.

mod reserved;
mod rewrite;
mod template;
mod topic_memo;

pub use reserved::{
    BRIDGE_CLIENT_ID_PREFIX, EDGE_CONTROL_TOPIC, JOBS_TOPIC_PREFIX, SKIP_URGENT_SUBSCRIPTION_ID,
    SYS_TOPIC_ROOT, UPLINK_CLIENT_ID_PREFIX, bridge_state_name, edge_status_topic, is_edge_link_client,
    is_own_bridge_state, is_own_edge_state, is_sys_topic_filter, priority_lane_of_client,
};
pub use rewrite::{RewriteCache, RewriteRule, RewrittenTopic, TopicRewriteRules};
pub use template::{ClientIdAndUsername, TopicTemplate};
pub(crate) use topic_memo::{PerTopicCache, TopicCacheValue};
