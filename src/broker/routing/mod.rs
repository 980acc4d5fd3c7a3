//! Changes the routes of subscriptions.
//!
//! For example, `app` on node A has the mountpoint `farm/` and subscribes to `temp/#`. This folder turns that into
//! `farm/temp/#`, and adds it to A's router. When `app` unsubscribes, it removes the route and tells the cluster.
//!
//! A subscription is in three places: the session's record, the trie, and this node's interest in the cluster. They agree
//! whenever the client's lock for subscriptions is free. The folder delivers no messages.

mod declared;
mod exclusive;
mod leftover_routes;
mod routes;

use std::sync::Arc;

use rumormq_router::Router;

use crate::broker::auth::ClientAccessControl;
use crate::broker::client::Subscriber;
use crate::broker::context::BrokerContext;
use crate::broker::naming::TopicRewriteRules;
use crate::broker::settings::{AutoSubscription, Extras};
pub use exclusive::ExclusiveSubscriptionTaken;
use exclusive::ExclusiveSubscriptions;
use leftover_routes::EndedSessionRoutes;
pub(crate) use routes::EDGE_OPTIONS;

/// Keeps the routes in the trie and in the cluster in step with the subscriptions of this node.
pub struct Routing {
    context: Arc<BrokerContext>,
    permissions: Arc<ClientAccessControl>,
    router: Arc<Router<Subscriber>>,
    rewrite: Arc<TopicRewriteRules>,
    auto_subscribe: Vec<AutoSubscription>,
    exclusive: ExclusiveSubscriptions,
    leftover_routes: EndedSessionRoutes,
}

impl Routing {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        permissions: Arc<ClientAccessControl>,
        router: Arc<Router<Subscriber>>,
        rewrite: Arc<TopicRewriteRules>,
        extras: Extras,
    ) -> Routing {
        let (auto_subscribe, exclusive) =
            (extras.auto_subscribe, ExclusiveSubscriptions::new(extras.exclusive_subscriptions));
        Routing {
            context,
            permissions,
            router,
            rewrite,
            auto_subscribe,
            exclusive,
            leftover_routes: EndedSessionRoutes::default(),
        }
    }
}
