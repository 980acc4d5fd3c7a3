//! An origin of shared messages and jobs, for tests.

use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_mqtt::message::{DeliveryTokenOrigin, SharedDeliveryOutcome};

/// Another node, with the outcomes that it was told.
pub struct OtherNode {
    incarnation_id: IncarnationId,
    pub heard: Mutex<Vec<(u64, SharedDeliveryOutcome)>>,
}

impl OtherNode {
    pub fn new() -> Arc<OtherNode> {
        let name = NodeName::parse("other@host").expect("a name");
        let incarnation_id = IncarnationId { name, incarnation: Incarnation(1) };
        Arc::new(OtherNode { incarnation_id, heard: Mutex::default() })
    }
}

impl DeliveryTokenOrigin for OtherNode {
    fn report(&self, copy: u64, outcome: SharedDeliveryOutcome) {
        self.heard.lock().push((copy, outcome));
    }

    fn incarnation_id(&self) -> &IncarnationId {
        &self.incarnation_id
    }
}
