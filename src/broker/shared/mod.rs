//! Shared subscriptions: each message goes to one member of a group, anywhere in the cluster.
//!
//! A QoS 1 or 2 message stays with some node until a member has acknowledged it. The folder does not know how messages
//! travel between nodes.

mod backlogs;
mod dispatch;
mod groups;
mod held_shares;
mod offer;
mod queues;
mod room;

use std::sync::Arc;

use crate::broker::auth::Permissions;
use crate::broker::client::Subscriber;
use crate::broker::context::BrokerContext;
use crate::broker::delivery::Deliverer;
use crate::broker::persistence::Storage;
use crate::router::{Router, Strategy};
use held_shares::HeldShares;

/// The groups of shared subscriptions.
pub struct ShareGroups {
    context: Arc<BrokerContext>,
    permissions: Arc<Permissions>,
    storage: Arc<Storage>,
    delivery: Arc<Deliverer>,
    router: Arc<Router<Subscriber>>,
    strategy: Strategy,
    held: HeldShares,
}

impl ShareGroups {
    pub(crate) fn new(
        context: Arc<BrokerContext>,
        permissions: Arc<Permissions>,
        storage: Arc<Storage>,
        delivery: Arc<Deliverer>,
        router: Arc<Router<Subscriber>>,
    ) -> ShareGroups {
        ShareGroups {
            strategy: context.limits().shared_strategy,
            context,
            permissions,
            storage,
            delivery,
            router,
            held: HeldShares::default(),
        }
    }
}
