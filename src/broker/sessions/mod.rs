//! The sessions of this node: the table of clients, and their timers.
//!
//! For example, `pump-7` subscribes to `cmd/7` on node A, and disconnects with a Session Expiry Interval of an hour.
//! Its session stays in A's table, and a timer ends it after that hour unless the client returns.
//!
//! A client identifier has at most one session here, and a session without a connection has a timer for its end. The
//! folder does not know where sessions are stored or where they move.

mod bridge_sessions;
mod timing;

use std::sync::{Arc, Weak};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_router::observation::trace::{Order, TracePart, TraceSelector, TracerFull};

use crate::broker::client::{BrokerCloseReason, Client, ClientRegistry, ClientState, Handled};
use crate::broker::context::BrokerContext;
use crate::broker::record::Timers;

/// All sessions of this node.
pub struct Sessions {
    context: Arc<BrokerContext>,
    registry: Arc<ClientRegistry>,
    /// The timers of sessions without a connection. This lock is taken under a client's lock, never the other way
    /// round.
    timers: Mutex<Timers<Weak<Client>>>,
    /// The sessions that this node, or its previous incarnation, has taken over without their clients connecting here.
    adopted: Mutex<Vec<Weak<Client>>>,
}

impl Sessions {
    pub(super) fn new(context: Arc<BrokerContext>) -> Sessions {
        Sessions { context, registry: Arc::default(), timers: Mutex::default(), adopted: Mutex::default() }
    }

    /// Records that this node has taken a session over, for example from a replica, without its client connecting here.
    pub(super) fn note_adopted(&self, client: &Arc<Client>) {
        self.adopted.lock().push(Arc::downgrade(client));
    }

    /// Returns the sessions that this node has taken over since the last call without their clients connecting here.
    pub fn take_adopted(&self) -> Vec<Weak<Client>> {
        std::mem::take(&mut self.adopted.lock())
    }

    /// Returns whether the timer of any session is due at this time.
    pub(super) fn has_due_timer(&self, at: Instant) -> bool {
        self.timers.lock().has_due(at)
    }

    /// Closes all connections, because the node stops.
    pub fn close_all(&self, why: BrokerCloseReason) {
        for client in self.registry.awake() {
            if let Some(attachment) = &client.lock().attachment {
                attachment.signal.close(why);
            }
        }
    }

    /// Returns the table of clients.
    pub(super) fn registry(&self) -> &Arc<ClientRegistry> {
        &self.registry
    }

    /// Returns whether messages wait here for the client with this identifier.
    pub fn has_backlog(&self, id: &str) -> bool {
        self.registry.find(id).is_some_and(|client| !client.lock().session.backlog().is_empty())
    }

    /// Returns all clients with a session on this node, in no order.
    pub fn clients(&self) -> impl Iterator<Item = Arc<Client>> {
        self.registry.clients()
    }

    /// Returns the clients, in no order, without the offline ones whose sessions are packed.
    pub fn awake(&self) -> impl Iterator<Item = Arc<Client>> {
        self.registry.awake()
    }

    /// Returns the client with this identifier.
    pub fn find(&self, id: &str) -> Option<Arc<Client>> {
        self.registry.find(id)
    }

    /// Returns the clients with a session on this node, connected or not, in no order. The node's internal clients,
    /// such as bridges, are left out, because they are not moved.
    pub fn non_internal_clients(&self) -> Vec<Arc<Client>> {
        let clients = self.registry.clients();
        clients
            .filter(|client| {
                client.is_packed_offline() || !client.lock().record.identity.is_internal_client()
            })
            .collect()
    }

    pub(super) fn assign_client_id(&self) -> String {
        loop {
            let random = getrandom::u64().unwrap_or_default();
            let id = format!("auto-{random:016x}");
            if !self.registry.contains(&id) {
                return id; // [MQTT-3.2.2-16]
            }
        }
    }

    /// Asks the client's open connection, if there is one, to handle all received data.
    pub fn finish_received(&self, id: &str) -> Option<Handled> {
        let client = self.registry.find(id)?;
        let signal = client.lock().attachment.as_ref().map(|attachment| attachment.signal.clone())?;
        signal.finish_received()
    }

    /// Makes all persistent sessions record their changes for a later merge, because the keeper may continue them from
    /// its replica meanwhile.
    pub fn start_all_merge_logs(&self) {
        let Some(cluster) = self.context.cluster() else { return };
        // Packed offline sessions are not visited here. They check this mark, and start recording, when they are
        // unpacked.
        cluster.handovers.note_possible_stale_sessions(clock::now());
        for client in self.registry.awake() {
            let mut state = client.lock();
            if state.is_stored() {
                let ClientState { record, session, .. } = &mut *state;
                record.lineage.start_merge_log(session);
            }
        }
    }

    /// Stops a session from recording its publishes and subscription changes, because no older instance of it will be
    /// merged.
    pub(crate) fn expects_no_stale_session(&self, id: &str) {
        if let Some(client) = self.registry.find(id) {
            let mut state = client.lock();
            if self.context.cluster().is_some_and(|cluster| cluster.handovers.expects_stale_session(id)) {
                return; // A stale session is expected again.
            }
            let ClientState { record, session, .. } = &mut *state;
            if record.lineage.stop_merge_log(session, &record.subscriptions) {
                state.note_unsaved_internal_record_change();
            }
        }
    }

    /// Begins a trace, or continues the one with this identifier. Returns the events after number `after`, with at most
    /// `bytes_max` bytes. Beginning a trace may take a while, because the clients that match are looked up.
    pub fn trace(&self, order: Order, after: u64, bytes_max: usize) -> Result<TracePart, TracerFull> {
        let now = clock::now();
        let (trace, begun) = self.context.tracer.begin(order, after, now, clock::cluster_ms())?;
        if begun && let TraceSelector::Client(pattern) = trace.selector() {
            match pattern.exact().filter(|id| self.registry.is_unambiguous(id)) {
                Some(id) => self.registry.find(id).iter().for_each(|client| client.trace(&trace)),
                None => {
                    let meant =
                        self.registry.clients().filter(|client| trace.selector().is_of_client(client.id()));
                    meant.for_each(|client| client.trace(&trace));
                }
            }
        }
        Ok(trace.read(after, bytes_max, now, clock::cluster_ms()))
    }
}
