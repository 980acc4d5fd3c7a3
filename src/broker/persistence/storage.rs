//! Changes for the disk and for other nodes, and copies of other nodes' sessions.

use std::sync::Arc;

use super::{CopiedStates, Unsaved};
use crate::broker::client::DurabilityGate;
use crate::broker::client::Sleepers;
use crate::broker::context::BrokerContext;
use crate::broker::sessions::Registry;

/// The changes for the disk and for other nodes, and the copies of other nodes' sessions.
pub struct Storage {
    pub(super) context: Arc<BrokerContext>,
    /// Changes that are not stored yet.
    pub(crate) unsaved: Unsaved,
    /// Clients whose output waits until a change is stored.
    pub gate: Arc<DurabilityGate>,
    /// The stored sessions that sleep.
    pub sleepers: Arc<Sleepers>,
    /// Sessions of other nodes.
    pub(super) copies: CopiedStates,
}

impl Storage {
    pub(in crate::broker) fn new(context: Arc<BrokerContext>, registry: &Arc<Registry>) -> Storage {
        let (unsaved, gate) = (Unsaved::default(), Arc::<DurabilityGate>::default());
        Storage {
            sleepers: Arc::new(Sleepers::new(&context, registry, &unsaved.sessions.changed, gate.clone())),
            unsaved,
            gate,
            copies: CopiedStates::new(context.blocks.clone()),
            context,
        }
    }
}
