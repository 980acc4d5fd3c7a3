//! Accepts or refuses connections, and opens and closes them.
//!
//! A client identifier has at most one open connection. The former connection's packets are handled before its session
//! goes to the next one. The folder knows no sockets: `net` polls a [`PendingConnect`] until it has an answer.

mod accept;
mod budget;
mod capabilities;
mod contested_ids;
mod drain;
mod open;
mod overload;
mod pending_connect;
mod refused;
mod takeover_order;

use std::sync::Arc;

use super::context::BrokerContext;
pub use accept::{ConnectProgress, Request};
use budget::Budget;
pub use capabilities::{Capabilities, ResponseTopic, ServerReference};
use contested_ids::ContestedIds;
use drain::DrainTargets;
pub use drain::Whereabouts;
pub use open::{BRIDGE_CLIENTS, BRIDGE_MARK, Connected, Ending, KEEP_ORDER};
pub use overload::Load;
use overload::Overload;
pub use pending_connect::PendingConnect;
pub use refused::Refused;
use takeover_order::ConnectQueue;

/// The admission of further clients.
pub struct Intake {
    pub(super) context: Arc<BrokerContext>,
    /// Memory for clients that are not accepted yet.
    pub connecting: Budget,
    /// Connects that wait for earlier connections of their clients.
    pub(super) connects: Arc<ConnectQueue>,
    pub(super) contested: ContestedIds,
    pub(super) overload: Overload,
    pub(super) drain: DrainTargets,
}

impl Intake {
    pub(super) fn new(context: Arc<BrokerContext>) -> Intake {
        Intake {
            connecting: Budget::new(context.limits().max_connecting_bytes),
            connects: Arc::default(),
            contested: ContestedIds::default(),
            overload: Overload::default(),
            drain: DrainTargets::default(),
            context,
        }
    }
}
