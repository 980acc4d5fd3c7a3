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

use std::sync::Arc;

use super::context::BrokerContext;
use super::extras::Extras;
use super::handover::MessageInterner;
use super::observe::SystemTopics;
use super::retained::RetainedMessages;
use super::shared::HeldShares;
use super::subscribe::{AutoSubscription, Exclusive, LeftoverRoutes};
use crate::router::{MatchingFilter, MatchingShare, Router, Strategy};
use crate::topic::Topic;
use delayed::Delayed;
pub(super) use distribution::{Publisher, acknowledge};
pub(super) use inbound::LinkInbound;
pub(super) use mountpoint::mounted_filter;
pub use operator::{NotPublished, Published, Unpublished};
use rewrite::Rewrite;
pub use rewrite::RewriteRule;
pub(super) use rewrite::Rewritten;
use route_barrier::RouteBarrier;
pub(super) use submit::{RecentTopics, Rejection, Source};
pub(super) use subscriber::{Occasion, Skipped, Subscriber, deliver_copy};
pub(super) use template::{Names, Template};
pub(super) use topic_memo::{Remembered, TopicMemo};

/// The subscriptions, and the messages that wait.
pub struct Routing {
    pub(super) context: Arc<BrokerContext>,
    pub(super) router: Router<Subscriber>,
    pub(super) rewrite: Rewrite,
    pub(super) auto_subscribe: Vec<AutoSubscription>,
    pub(super) common_messages: MessageInterner,
    pub(super) exclusive: Exclusive,
    pub(super) shared_strategy: Strategy,
    pub(super) held_shares: HeldShares,
    pub(super) leftover_routes: LeftoverRoutes,
    pub(super) retained: RetainedMessages,
    pub(super) delayed: Delayed,
    pub(super) system: SystemTopics,
    pub(super) behind: RouteBarrier,
}

impl Routing {
    pub(super) fn new(context: Arc<BrokerContext>, extras: Extras) -> Routing {
        Routing {
            router: Router::new(),
            rewrite: Rewrite::new(extras.rewrite),
            auto_subscribe: extras.auto_subscribe,
            common_messages: MessageInterner::default(),
            exclusive: Exclusive::new(extras.exclusive_subscriptions),
            shared_strategy: context.limits().shared_strategy,
            held_shares: HeldShares::default(),
            leftover_routes: LeftoverRoutes::default(),
            retained: RetainedMessages::default(),
            delayed: Delayed::new(extras.max_delayed_messages, extras.max_delayed_bytes),
            system: SystemTopics::new(extras.sys_interval),
            behind: RouteBarrier::default(),
            context,
        }
    }

    /// Returns the filters that match a topic, each with its number of local subscribers and its peers.
    pub fn matching_filters(&self, topic: Topic<'_>) -> Vec<MatchingFilter> {
        self.router.matching_filters(topic)
    }

    /// Returns the shared subscriptions that match a topic, with their members.
    pub fn matching_shares(&self, topic: Topic<'_>) -> Vec<MatchingShare> {
        self.router.matching_shares(topic)
    }

    /// Returns the number of filters with a subscriber on any node.
    pub fn filter_count(&self) -> usize {
        self.router.filter_count()
    }
}
