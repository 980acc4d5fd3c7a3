//! Adds and removes subscriptions.
//!
//! A subscription is in three places: the session's record, the trie, and this node's interest in the cluster. They agree
//! whenever the client's lock for subscriptions is free. The folder delivers no messages.

mod auto_subscribe;
mod exclusive;
mod leftover_routes;
mod long_request;
mod routes;
mod subscription;
mod unsubscription;

use std::sync::Arc;

use super::publish::{Rewrite, Subscriber};
use super::{BrokerContext, Extras};
use crate::router::Router;
pub use auto_subscribe::AutoSubscription;
use exclusive::Exclusive;
use leftover_routes::LeftoverRoutes;
pub(super) use long_request::LongRequest;

/// Keeps the routes in the trie and in the cluster in step with the subscriptions of this node.
pub struct Routing {
    context: Arc<BrokerContext>,
    router: Arc<Router<Subscriber>>,
    rewrite: Arc<Rewrite>,
    auto_subscribe: Vec<AutoSubscription>,
    exclusive: Exclusive,
    leftover_routes: LeftoverRoutes,
}

impl Routing {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        router: Arc<Router<Subscriber>>,
        rewrite: Arc<Rewrite>,
        extras: Extras,
    ) -> Routing {
        let (auto_subscribe, exclusive) =
            (extras.auto_subscribe, Exclusive::new(extras.exclusive_subscriptions));
        Routing {
            context,
            router,
            rewrite,
            auto_subscribe,
            exclusive,
            leftover_routes: LeftoverRoutes::default(),
        }
    }
}
