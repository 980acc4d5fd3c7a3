//! Takes a message from its publisher to its subscribers, on this node and on others.
//!
//! A publish is acknowledged only when all its receivers have it. The folder does not know how a session stores a message,
//! nor how the cluster carries it.

mod delayed;
mod distribution;
mod inbound;
mod mountpoint;
mod operator;
mod resolved_topic;
mod rewrite;
mod route_barrier;
mod submit;
mod subscriber;
mod template;
mod topic_memo;

pub use delayed::Delayed;
pub(super) use distribution::{Publisher, acknowledge};
pub(super) use inbound::LinkInbound;
pub(super) use mountpoint::mounted_filter;
pub use operator::{NotPublished, Published, Unpublished};
pub use resolved_topic::TopicResolver;
pub use rewrite::RewriteRule;
pub(super) use rewrite::{Rewrite, Rewritten};
pub use route_barrier::RouteBarrier;
pub(super) use submit::{RecentTopics, Rejection, Source};
pub(super) use subscriber::{Occasion, Skipped, Subscriber, deliver_copy};
pub(super) use template::{Names, Template};
pub(super) use topic_memo::{Remembered, TopicMemo};
