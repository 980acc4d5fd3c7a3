//! Takes a message from its publisher to its subscribers, on this node and on others.
//!
//! For example, a sensor on node A publishes to `farm/temp` with QoS 1, and `app` subscribes on node B. On A, `submit`
//! checks the message and `distribution` forwards it. On B, `inbound` delivers it. When B confirms, A sends PUBACK.
//!
//! A publish is acknowledged only when all its receivers have it. The folder does not know how a session stores a message,
//! nor how the cluster carries it.

mod claims;
mod distribution;
mod inbound;
mod mountpoint;
mod operator;
mod resolved_topic;
mod route_barrier;
mod submit;

use std::sync::Arc;

use rumormq_router::Router;

use crate::broker::auth::ClientAccessControl;
use crate::broker::client::Subscriber;
use crate::broker::context::BrokerContext;
use crate::broker::delayed::DelayedMessages;
use crate::broker::delivery::Deliverer;
use crate::broker::histories::Histories;
use crate::broker::persistence::BrokerStorage;
use crate::broker::retained::RetainedMessages;
use crate::broker::rules::RuleRunner;
use crate::broker::shared::ShareGroups;
pub(crate) use distribution::{PublisherAwaitingAck, acknowledge};
pub use inbound::ForwardedPublishReceiver;
pub use operator::{DetailedPublishError, Published, Unpublished};
pub use resolved_topic::TopicResolver;
pub use route_barrier::RouteBarrier;
pub(crate) use submit::{PublishRejection, PublishSource, RecentPublishTopicCache};

/// Takes messages from their sources to their subscribers.
pub struct PublishPipeline {
    context: Arc<BrokerContext>,
    router: Arc<Router<Subscriber>>,
    permissions: Arc<ClientAccessControl>,
    topics: Arc<TopicResolver>,
    retained: Arc<RetainedMessages>,
    delayed: Arc<DelayedMessages>,
    storage: Arc<BrokerStorage>,
    rules: Arc<RuleRunner>,
    histories: Arc<Histories>,
    delivery: Arc<Deliverer>,
    shares: Arc<ShareGroups>,
    route_barrier: Arc<RouteBarrier>,
}

impl PublishPipeline {
    #[expect(clippy::too_many_arguments, reason = "these are the parts that it uses")]
    pub(super) fn new(
        context: Arc<BrokerContext>,
        router: Arc<Router<Subscriber>>,
        permissions: Arc<ClientAccessControl>,
        topics: Arc<TopicResolver>,
        retained: Arc<RetainedMessages>,
        delayed: Arc<DelayedMessages>,
        storage: Arc<BrokerStorage>,
        rules: Arc<RuleRunner>,
        histories: Arc<Histories>,
        delivery: Arc<Deliverer>,
        shares: Arc<ShareGroups>,
        route_barrier: Arc<RouteBarrier>,
    ) -> PublishPipeline {
        PublishPipeline {
            context,
            router,
            permissions,
            topics,
            retained,
            delayed,
            storage,
            rules,
            histories,
            delivery,
            shares,
            route_barrier,
        }
    }
}
