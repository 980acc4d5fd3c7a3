//! Publishes that wait because routes of a peer are missing: this node would acknowledge them although it does not know
//! all their subscribers.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use parking_lot::Mutex;

use crate::broker::Routing;
use crate::broker::client::Signal;
use crate::codec::packet::{Packet, Publish, QoS};

/// Connections whose publish waits for the node to catch up.
#[derive(Debug, Default)]
pub(crate) struct RouteBarrier(Mutex<Vec<Arc<Signal>>>);

impl RouteBarrier {
    fn insert(&self, signal: &Arc<Signal>) {
        if !signal.waiting.swap(true, Ordering::AcqRel) {
            self.0.lock().push(signal.clone());
        }
    }

    /// Lets all connections go on.
    pub fn release(&self) {
        for signal in std::mem::take(&mut *self.0.lock()) {
            signal.waiting.store(false, Ordering::Release);
            signal.waker.wake();
        }
    }
}

impl Routing {
    /// Returns whether routes of a peer are known to be missing. A publish that is matched now could be acknowledged
    /// without reaching all its subscribers.
    pub fn is_behind(&self) -> bool {
        self.context.cluster.get().is_some_and(|cluster| cluster.sets.is_behind())
    }

    /// Returns whether a packet has to wait until the missing routes have arrived.
    pub fn must_wait(&self, packet: &Packet<'_>) -> bool {
        matches!(packet, Packet::Publish(Publish { qos: QoS::AtLeastOnce | QoS::ExactlyOnce, .. }))
            && self.is_behind()
    }

    /// Registers a connection to be woken when the node has caught up. Returns `false` if it has.
    pub fn wait_until_caught_up(&self, signal: &Arc<Signal>) -> bool {
        if !self.is_behind() {
            return false;
        }
        self.behind.insert(signal);
        // The node may have caught up just before the connection was registered.
        self.is_behind()
    }
}
