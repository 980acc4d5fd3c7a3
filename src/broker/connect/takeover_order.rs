//! Lets a client's former connection handle all received data before the client's session goes to a new connection. So
//! a DISCONNECT still counts, and publishes keep the order of the client's connections.
//!
//! The connects of one client wait in a queue, each for the one before it, because that connection may have received
//! more than its CONNECT.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};

use super::ClientAdmission;
use crate::broker::client::{ConnectionSignal, Handled};

/// Longest time that a connect, on this node or another, waits for the client's former connection. A connection that is
/// stuck within a packet is not awaited at all. Only one that goes on receiving, or whose publishes wait for other
/// nodes, takes that long.
const FORMER_CONNECTION_WAIT_TIMEOUT: Duration = Duration::from_millis(500);

/// The last connect of each client whose connects wait for former connections. Their number is limited by that of the
/// connections that are not accepted yet.
#[derive(Debug, Default)]
pub struct TakeoverQueue {
    last: Mutex<HashMap<Box<str>, Arc<ConnectionSignal>>>,
}

/// A connect that waits for its client's former connections. The client's next connect waits for it until it is
/// dropped.
pub struct QueuedTakeover {
    queue: Arc<TakeoverQueue>,
    id: Box<str>,
    signal: Arc<ConnectionSignal>,
    predecessors: Vec<Handled>,
}

impl QueuedTakeover {
    /// Returns the client identifier.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Waits until the former connections have handled all received data, for a limited time.
    pub async fn wait(&mut self) {
        let deadline = Instant::now() + FORMER_CONNECTION_WAIT_TIMEOUT;
        for handled in self.predecessors.drain(..) {
            // Only the timeout matters. An error of `handled` itself means that the former connection has ended.
            if timeout_at(deadline, handled).await.is_err() {
                tracing::debug!(client = &*self.id, "an earlier connection has not ended in time");
            }
        }
    }
}

impl Drop for QueuedTakeover {
    fn drop(&mut self) {
        if let Entry::Occupied(last) = self.queue.last.lock().entry(std::mem::take(&mut self.id))
            && Arc::ptr_eq(last.get(), &self.signal)
        {
            last.remove();
        }
    }
}

impl ClientAdmission {
    /// Queues the connect behind the client's former connections. `signal` reaches its connection. Returns `None` if it
    /// need not wait.
    pub(super) fn follow(&self, id: &str, signal: &Arc<ConnectionSignal>) -> Option<QueuedTakeover> {
        let mut last = self.connects.last.lock();
        // Wait for both the client's previous CONNECT and its open connection, which stays open if that CONNECT is
        // refused.
        let connecting = last.get(id).and_then(|signal| signal.finish_received());
        let predecessors: Vec<Handled> =
            connecting.into_iter().chain(self.sessions.finish_received(id)).collect();
        if predecessors.is_empty() {
            return None;
        }
        last.insert(id.into(), signal.clone());
        let (queue, signal) = (self.connects.clone(), signal.clone());
        Some(QueuedTakeover { queue, id: id.into(), signal, predecessors })
    }
}
