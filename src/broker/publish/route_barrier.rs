//! Publishes that wait because routes of a peer are missing: this node would acknowledge them although it does not know
//! all their subscribers.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use parking_lot::Mutex;

use crate::broker::client::Signal;
use crate::broker::context::BrokerContext;
use crate::codec::packet::{Packet, Publish, QoS};

/// Connections whose publish waits for the node to catch up.
pub struct RouteBarrier {
    context: Arc<BrokerContext>,
    waiting: Mutex<Vec<Arc<Signal>>>,
}

impl RouteBarrier {
    pub(crate) fn new(context: Arc<BrokerContext>) -> RouteBarrier {
        RouteBarrier { context, waiting: Mutex::default() }
    }

    /// Lets all connections go on.
    pub fn release(&self) {
        for signal in std::mem::take(&mut *self.waiting.lock()) {
            signal.waiting.store(false, Ordering::Release);
            signal.waker.wake();
        }
    }

    /// Returns whether routes of a peer are known to be missing. A publish that is matched now could be acknowledged
    /// without reaching all its subscribers.
    fn lacks_routes(&self) -> bool {
        self.context.cluster().is_some_and(|cluster| cluster.sets.lacks_routes())
    }

    /// Returns whether a packet has to wait until the missing routes have arrived.
    #[inline(always)]
    pub fn must_wait(&self, packet: &Packet<'_>) -> bool {
        matches!(packet, Packet::Publish(Publish { qos: QoS::AtLeastOnce | QoS::ExactlyOnce, .. }))
            && self.lacks_routes()
    }

    /// Registers a connection to be woken when the node has caught up. Returns `false` if it has.
    pub fn wait_until_caught_up(&self, signal: &Arc<Signal>) -> bool {
        if !self.lacks_routes() {
            return false;
        }
        if !signal.waiting.swap(true, Ordering::AcqRel) {
            self.waiting.lock().push(signal.clone());
        }
        // The node may have caught up just before the connection was registered.
        self.lacks_routes()
    }
}
