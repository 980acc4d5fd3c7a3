//! Accepts or refuses connections, and opens and closes them.
//!
//! For example, `pump-7`, whose session on node A subscribes to `cmd/7`, sends a CONNECT to node B. B authenticates the
//! client, waits until the session has moved from A, and sends a CONNACK with Session Present.
//!
//! A client identifier has at most one open connection. The former connection's packets are handled before its session
//! goes to the next one. The folder knows no sockets: `net` polls a [`PendingConnect`] until it has an answer.

mod accept;
mod budget;
mod close;
mod contested_ids;
mod drain;
mod open;
mod overload;
mod pending_connect;
mod session_user;
mod takeover_order;
mod will;

use std::sync::Arc;

use crate::broker::auth::ClientAccessControl;
use crate::broker::context::BrokerContext;
use crate::broker::delivery::Deliverer;
use crate::broker::endings::SessionTerminator;
use crate::broker::persistence::BrokerStorage;
use crate::broker::publish::{PublishPipeline, TopicResolver};
use crate::broker::sessions::Sessions;
use crate::broker::shared::ShareGroups;
use crate::broker::subscribe::SubscriptionManager;
use crate::broker::system::SystemTopics;
pub use accept::{ConnectProgress, ConnectRequest};
use budget::ConnectMemoryBudget;
pub use close::ConnectionEnding;
use contested_ids::ContestedIds;
pub use drain::ClientDrainState;
use drain::DrainTargets;
pub use open::{
    AcceptedConnection, BRIDGE_CLUSTER_PROPERTY, BRIDGE_KEEP_ORDER_PROPERTY, EDGE_COMPRESSION_PROPERTY,
    EDGE_GRANT_PROPERTY, EDGE_URGENT_SESSION_PROPERTY, asks_for_compression,
};
use overload::Overload;
pub use overload::ProcessLoadSample;
pub use pending_connect::PendingConnect;
use takeover_order::TakeoverQueue;

/// Decides whether and when new clients may connect, given memory, overload, a drain and their earlier connections.
pub struct ClientAdmission {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    /// Memory for clients that are not accepted yet.
    pub connecting: ConnectMemoryBudget,
    /// Connects that wait for earlier connections of their clients.
    connects: Arc<TakeoverQueue>,
    contested: ContestedIds,
    overload: Overload,
    drain: DrainTargets,
}

impl ClientAdmission {
    pub(super) fn new(context: Arc<BrokerContext>, sessions: Arc<Sessions>) -> ClientAdmission {
        ClientAdmission {
            connecting: ConnectMemoryBudget::new(context.limits().max_connecting_bytes),
            connects: Arc::default(),
            contested: ContestedIds::default(),
            overload: Overload::default(),
            drain: DrainTargets::default(),
            context,
            sessions,
        }
    }
}

/// Opens and closes the connections of clients.
pub struct ClientConnector {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    permissions: Arc<ClientAccessControl>,
    topics: Arc<TopicResolver>,
    storage: Arc<BrokerStorage>,
    delivery: Arc<Deliverer>,
    shares: Arc<ShareGroups>,
    publishing: Arc<PublishPipeline>,
    system: Arc<SystemTopics>,
    endings: Arc<SessionTerminator>,
    subscriptions: Arc<SubscriptionManager>,
    intake: Arc<ClientAdmission>,
}

impl ClientConnector {
    #[expect(clippy::too_many_arguments, reason = "these are the parts that it uses")]
    pub(super) fn new(
        context: Arc<BrokerContext>,
        sessions: Arc<Sessions>,
        permissions: Arc<ClientAccessControl>,
        topics: Arc<TopicResolver>,
        storage: Arc<BrokerStorage>,
        delivery: Arc<Deliverer>,
        shares: Arc<ShareGroups>,
        publishing: Arc<PublishPipeline>,
        system: Arc<SystemTopics>,
        endings: Arc<SessionTerminator>,
        subscriptions: Arc<SubscriptionManager>,
        intake: Arc<ClientAdmission>,
    ) -> ClientConnector {
        ClientConnector {
            context,
            sessions,
            permissions,
            topics,
            storage,
            delivery,
            shares,
            publishing,
            system,
            endings,
            subscriptions,
            intake,
        }
    }
}
