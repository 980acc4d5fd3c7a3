//! Publishes that wait because routes of a peer are missing: this node would acknowledge them although it does not know
//! all their subscribers. All input waits here while the node is [waking](rumormq_custody::WaitAfterSuspension).

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_mqtt::codec::packet::{Packet, Publish, QoS};

use crate::broker::client::ConnectionSignal;
use crate::broker::context::BrokerContext;

/// The connections that wait until this node has its peers' routes, or has caught up after its process was suspended.
pub struct RouteBarrier {
    context: Arc<BrokerContext>,
    waiting: Mutex<Vec<Arc<ConnectionSignal>>>,
}

impl RouteBarrier {
    pub(crate) fn new(context: Arc<BrokerContext>) -> RouteBarrier {
        RouteBarrier { context, waiting: Mutex::default() }
    }

    /// Wakes all connections that wait for this node to catch up with the cluster.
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

    /// Returns whether the process was suspended, and has still to learn which sessions have moved meanwhile.
    #[inline]
    pub fn is_waking(&self) -> bool {
        self.context.cluster().is_some_and(|cluster| cluster.context.is_waking())
    }

    /// Returns whether a CONNECT has waited so long that the move of its session has timed out. This matters after the
    /// process was suspended.
    pub fn has_session_move_timed_out(&self, waited: Duration) -> bool {
        self.context.cluster().is_some_and(|cluster| waited >= cluster.context.session_move_timeout())
    }

    /// Returns the time for which a CONNECT may wait for its session, if that is longer than `connect_timeout`. A move takes about
    /// eight round trips, and more with lost packets.
    pub fn connect_session_move_timeout(&self) -> Duration {
        self.context.cluster().map_or(Duration::ZERO, |cluster| 20 * cluster.context.round_trip())
    }

    /// Returns whether a CONNECT may be obsolete: its client may have gone to another node while this one was
    /// suspended.
    pub fn may_be_obsolete_connect(&self, id: &str) -> bool {
        self.context.cluster().is_some_and(|cluster| cluster.sets.may_be_obsolete_connect(id))
    }

    /// Returns whether a packet has to wait until the node has caught up.
    #[inline(always)]
    pub fn must_wait(&self, packet: &Packet<'_>) -> bool {
        let Packet::Publish(Publish { qos, retain, .. }) = *packet else { return false };
        // The process may be suspended between any two packets. Detecting that reads the clock, so it is done only for
        // retained and QoS 2 publishes, which do harm if they are late.
        qos > QoS::AtMostOnce && self.lacks_routes()
            || (retain || qos == QoS::ExactlyOnce) && self.is_waking()
    }

    /// Registers a connection to be woken when the node has caught up. Returns `false` if it has.
    pub fn wait_until_caught_up(&self, signal: &Arc<ConnectionSignal>) -> bool {
        let is_behind = || self.lacks_routes() || self.is_waking();
        if !is_behind() {
            return false;
        }
        if !signal.waiting.swap(true, Ordering::AcqRel) {
            self.waiting.lock().push(signal.clone());
        }
        // The node may have caught up just before the connection was registered.
        is_behind()
    }
}
