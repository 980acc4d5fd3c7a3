//! Adds and ends the subscriptions of clients: at their request, and when their permissions change.
//!
//! For example, `app` on node A subscribes to `farm/#`. A checks the access rules, adds the route, and sends SUBACK
//! when node B has confirmed that route.
//!
//! A SUBACK is sent when all live nodes have the routes. The folder delivers no messages.

mod declared;
mod enforcement;
mod lanes;
mod long_request;
mod subscription;
mod unsubscription;
mod wills;

use std::sync::Arc;

use crate::broker::auth::ClientAccessControl;
use crate::broker::context::BrokerContext;
use crate::broker::histories::Histories;
use crate::broker::publish::TopicResolver;
use crate::broker::retained::RetainedMessages;
use crate::broker::routing::Routing;
use crate::broker::sessions::Sessions;
use crate::broker::shared::ShareGroups;
use crate::broker::system::SystemTopics;
pub(crate) use long_request::PartialSubscriptionRequest;

/// Adds and ends subscriptions.
pub struct SubscriptionManager {
    context: Arc<BrokerContext>,
    topics: Arc<TopicResolver>,
    sessions: Arc<Sessions>,
    permissions: Arc<ClientAccessControl>,
    routing: Arc<Routing>,
    retained: Arc<RetainedMessages>,
    shares: Arc<ShareGroups>,
    system: Arc<SystemTopics>,
    histories: Arc<Histories>,
    /// Held while changed rights of users are applied. Taken before any other lock.
    applying_rights: parking_lot::Mutex<()>,
}

impl SubscriptionManager {
    #[expect(clippy::too_many_arguments, reason = "these are the parts that it uses")]
    pub(super) fn new(
        context: Arc<BrokerContext>,
        topics: Arc<TopicResolver>,
        sessions: Arc<Sessions>,
        permissions: Arc<ClientAccessControl>,
        routing: Arc<Routing>,
        retained: Arc<RetainedMessages>,
        shares: Arc<ShareGroups>,
        system: Arc<SystemTopics>,
        histories: Arc<Histories>,
    ) -> SubscriptionManager {
        SubscriptionManager {
            context,
            topics,
            sessions,
            permissions,
            routing,
            retained,
            shares,
            system,
            histories,
            applying_rights: Default::default(),
        }
    }
}
