//! Changes for the disk and for other nodes, and copies of other nodes' sessions.

use std::sync::Arc;

use super::client::DurabilityGate;
use super::context::BrokerContext;
use super::persistence::{CopiedStates, Unsaved};

/// The changes for the disk and for other nodes, and the copies of other nodes' sessions.
pub struct Storage {
    pub(super) context: Arc<BrokerContext>,
    /// Changes that are not stored yet.
    pub(super) unsaved: Unsaved,
    /// Clients whose output waits until a change is stored.
    pub withheld: Arc<DurabilityGate>,
    /// Sessions of other nodes.
    pub(super) copies: CopiedStates,
}

impl Storage {
    pub(super) fn new(context: Arc<BrokerContext>) -> Storage {
        Storage {
            context,
            unsaved: Unsaved::default(),
            withheld: Arc::default(),
            copies: CopiedStates::default(),
        }
    }
}
