//! Changes for the disk and for other nodes, and copies of other nodes' sessions.

use std::sync::Arc;

use super::{CopiedStates, Unsaved};
use crate::broker::client::DurabilityGate;
use crate::broker::context::BrokerContext;

/// The changes for the disk and for other nodes, and the copies of other nodes' sessions.
pub struct Storage {
    pub(super) context: Arc<BrokerContext>,
    /// Changes that are not stored yet.
    pub(crate) unsaved: Unsaved,
    /// Clients whose output waits until a change is stored.
    pub gate: Arc<DurabilityGate>,
    /// Sessions of other nodes.
    pub(super) copies: CopiedStates,
}

impl Storage {
    pub(crate) fn new(context: Arc<BrokerContext>) -> Storage {
        Storage {
            unsaved: Unsaved::default(),
            gate: Arc::default(),
            copies: CopiedStates::new(context.blocks.clone()),
            context,
        }
    }
}
