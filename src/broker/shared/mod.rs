//! Shared subscriptions: each message goes to one member of a group, anywhere in the cluster.
//!
//! For example, `w1` on node A and `w2` on node B subscribe to `$share/g/orders`. For a publish on A, A may choose B,
//! and B chooses `w2`. If `w2` disconnects without acknowledging the QoS 1 message, `w1` gets it.
//!
//! A QoS 1 or 2 message stays with some node until a member has acknowledged it. The folder does not know how messages
//! travel between nodes. It passes the messages of declared queues on to [`JobQueues`].

mod backlogs;
mod closed;
mod dispatch;
mod groups;
mod held_shares;
mod offer;
mod rebalancing;
mod room;

use std::sync::Arc;

use rumormq_router::{Router, Strategy};

use crate::broker::client::Subscriber;
use crate::broker::context::BrokerContext;
use crate::broker::delivery::Deliverer;
use crate::broker::persistence::BrokerStorage;
use crate::broker::queues::JobQueues;
use closed::CleanlyEndedGroups;
use held_shares::OfflineMemberSearches;
use rebalancing::GroupsToRebalance;

/// The groups of shared subscriptions.
pub struct ShareGroups {
    context: Arc<BrokerContext>,
    pub(super) queues: Arc<JobQueues>,
    storage: Arc<BrokerStorage>,
    delivery: Arc<Deliverer>,
    router: Arc<Router<Subscriber>>,
    strategy: Strategy,
    held: OfflineMemberSearches,
    closed: CleanlyEndedGroups,
    crowded: GroupsToRebalance,
}

impl ShareGroups {
    pub(crate) fn new(
        context: Arc<BrokerContext>,
        queues: Arc<JobQueues>,
        storage: Arc<BrokerStorage>,
        delivery: Arc<Deliverer>,
        router: Arc<Router<Subscriber>>,
    ) -> ShareGroups {
        ShareGroups {
            strategy: context.limits().shared_strategy,
            context,
            queues,
            storage,
            delivery,
            router,
            held: OfflineMemberSearches::default(),
            closed: CleanlyEndedGroups::default(),
            crowded: GroupsToRebalance::default(),
        }
    }
}
