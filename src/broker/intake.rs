//! The admission of further clients: memory for those that connect, overload, and draining.

use std::sync::Arc;

use super::budget::Budget;
use super::contested_ids::ContestedIds;
use super::context::BrokerContext;
use super::drain::DrainTargets;
use super::overload::Overload;
use super::predecessors::ConnectQueue;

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
