//! The broker's part in moving sessions between nodes: it makes their images (snapshots), and installs them.
//!
//! For example, `car7` has a session on node A and reconnects to node B. On A, `departure` closes the old connection
//! and makes the image. On B, `arrival` subscribes the session and installs the image. Then A forgets the session.
//!
//! A session that moves loses no message and gets none twice. `cluster::custody::handover` decides which node owns a session and
//! carries the image; this folder knows no peers.

mod arrival;
mod departure;
mod install;
mod recovery;
mod stale_session;
mod will_topics;

use std::sync::Arc;

use parking_lot::Mutex;

use crate::broker::auth::ClientAccessControl;
use crate::broker::context::BrokerContext;
use crate::broker::delivery::Deliverer;
use crate::broker::endings::SessionTerminator;
use crate::broker::persistence::BrokerStorage;
use crate::broker::routing::Routing;
use crate::broker::sessions::Sessions;
use crate::broker::shared::ShareGroups;
use crate::broker::subscribe::SubscriptionManager;
use crate::broker::system::SystemTopics;
pub use departure::OutgoingHandovers;
pub use install::SessionSnapshotSource;

/// Installs snapshots of sessions on this node, or merges them into the sessions that the node has.
pub struct SessionInstaller {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    permissions: Arc<ClientAccessControl>,
    routing: Arc<Routing>,
    storage: Arc<BrokerStorage>,
    delivery: Arc<Deliverer>,
    shares: Arc<ShareGroups>,
    system: Arc<SystemTopics>,
    endings: Arc<SessionTerminator>,
    subscriptions: Arc<SubscriptionManager>,
    /// No other lock is taken while this one is held.
    will_topics: Mutex<Option<will_topics::WillTopics>>,
}

impl SessionInstaller {
    #[expect(clippy::too_many_arguments, reason = "these are the parts that it uses")]
    pub(super) fn new(
        context: Arc<BrokerContext>,
        sessions: Arc<Sessions>,
        permissions: Arc<ClientAccessControl>,
        routing: Arc<Routing>,
        storage: Arc<BrokerStorage>,
        delivery: Arc<Deliverer>,
        shares: Arc<ShareGroups>,
        system: Arc<SystemTopics>,
        endings: Arc<SessionTerminator>,
        subscriptions: Arc<SubscriptionManager>,
    ) -> SessionInstaller {
        SessionInstaller {
            context,
            sessions,
            permissions,
            routing,
            storage,
            delivery,
            shares,
            system,
            endings,
            subscriptions,
            will_topics: Mutex::default(),
        }
    }
}
