//! Operations that a bridge needs on its local session, and for which MQTT has no packet.

use std::collections::BTreeSet;

use rumormq_mqtt::topic::Topic;

use super::Sessions;
use crate::broker::naming::BRIDGE_CLIENT_ID_PREFIX;

impl Sessions {
    /// Returns the client identifiers of all bridges that have a session on any node. It reads all claims.
    pub fn bridge_sessions(&self) -> BTreeSet<String> {
        let claimed =
            self.context.cluster().map(|cluster| cluster.sets.claimed_sessions(BRIDGE_CLIENT_ID_PREFIX));
        self.bridge_sessions_here().into_iter().chain(claimed.into_iter().flatten()).collect::<BTreeSet<_>>()
    }

    /// Returns the client identifiers of the bridges with a session on this node. Packed sessions are skipped, because
    /// a bridge's is never packed.
    pub fn bridge_sessions_here(&self) -> BTreeSet<String> {
        let here = self.registry.awake().filter(|client| client.id().starts_with(BRIDGE_CLIENT_ID_PREFIX));
        here.map(|client| client.id().to_owned()).collect::<BTreeSet<_>>()
    }

    /// Returns whether any node has a session with this client identifier.
    pub fn exists(&self, id: &str) -> bool {
        self.find(id).is_some() || self.context.cluster().is_some_and(|it| it.sets.session_node(id).is_some())
    }

    /// Returns the filters of a session on this node, sorted.
    pub fn filters_of(&self, id: &str) -> BTreeSet<String> {
        let filters =
            self.find(id).map(|it| it.lock().record.subscriptions.keys().map(ToString::to_string).collect());
        filters.unwrap_or_default()
    }

    /// Has a session forget the packet identifiers of the QoS 2 messages that it has received.
    pub fn forget_received(&self, id: &str) {
        let Some(client) = self.find(id) else { return };
        let mut state = client.lock();
        if state.session.forget_received() {
            state.note_unsaved();
        }
    }

    /// Drops the queued messages of a session whose topics are not wanted. Returns their number.
    pub fn retain_queued_by_topic(&self, id: &str, is_wanted: impl Fn(Topic<'_>) -> bool) -> usize {
        let Some(client) = self.find(id) else { return 0 };
        let mut state = client.lock();
        let taken =
            state.session.take_queued(|queued| !Topic::new(queued.message.topic()).is_ok_and(&is_wanted));
        state.session.recheck_runs_on_load();
        state.note_unsaved();
        taken.len()
    }
}
