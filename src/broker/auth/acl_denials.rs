//! Reports what the ACL denies to clients, in the log and in traces of the client or the topic.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_access::Identity;
use rumormq_access::acl::AclRefusal;
use rumormq_machine::clock;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_mqtt::topic::Topic;
use rumormq_router::observation::trace::truncate_event_text;

use super::ClientAccessControl;
use crate::broker::client::Client;
use crate::broker::context::IncidentKind;

/// The most pairs of a topic and a client whose denied publishes are remembered, and the time for which they are.
const DENIED_PUBLISH_LOG_LIMITS: (usize, Duration) = (1000, Duration::from_secs(600));

/// A record of the operations that access rules have denied.
pub(super) struct AclDenialLog {
    /// The time and the reason of the last denied publish, by its topic and its client.
    publishes: Mutex<ExpiringMap<(String, String), (u64, AclRefusal)>>,
    /// The number of denied subscriptions, deliveries and wills.
    others: AtomicU64,
}

impl Default for AclDenialLog {
    fn default() -> AclDenialLog {
        AclDenialLog {
            publishes: Mutex::new(ExpiringMap::new(DENIED_PUBLISH_LOG_LIMITS.0, WhenFull::ReplaceEarliest)),
            others: AtomicU64::new(0),
        }
    }
}

impl ClientAccessControl {
    /// Returns the number of subscriptions, deliveries and wills that were denied.
    pub fn denials(&self) -> u64 {
        self.denied.others.load(Ordering::Relaxed)
    }

    /// Calls `visit` with the topic, the client, the time and the reason of each publish that was denied lately.
    pub fn for_each_denied_publish(&self, mut visit: impl FnMut(&str, &str, u64, AclRefusal)) {
        let denied = self.denied.publishes.lock();
        denied
            .iter(clock::now())
            .for_each(|((topic, client), (at_ms, refusal))| visit(topic, client, *at_ms, *refusal));
    }

    /// Reports that the rules deny a client to `publish` to this topic, or to `subscribe` to this filter. Must not be
    /// called while the client's lock is held.
    #[cold]
    pub(crate) fn report_denied(&self, client: &Client, action: &str, topic: &str, refusal: AclRefusal) {
        self.context.trace_acl_denied(client, topic, || format!("the ACL denies the {action}: {refusal}"));
        if action == "publish" {
            let (key, now) = ((truncate_event_text(topic), truncate_event_text(client.id())), clock::now());
            self.denied.publishes.lock().insert(
                key,
                (clock::cluster_ms(), refusal),
                now + DENIED_PUBLISH_LOG_LIMITS.1,
                now,
            );
        }
        if action == "subscribe" {
            self.denied.others.fetch_add(1, Ordering::Relaxed);
            self.context.incidents.note(client.id(), IncidentKind::Denied, format!("{topic}: {refusal}"));
        }
        let (identity, address) = {
            let record = &client.lock().record;
            (record.identity.clone(), record.connection.as_ref().and_then(|connection| connection.peer))
        };
        log_denied(client.id(), &identity, address, action, topic, refusal);
    }

    /// Reports that the rules deny a client its will, so that its CONNECT is refused.
    #[cold]
    pub(crate) fn report_will_denied(
        &self,
        client_id: &str,
        identity: &Identity,
        address: Option<SocketAddr>,
        topic: &str,
        refusal: AclRefusal,
    ) {
        self.denied.others.fetch_add(1, Ordering::Relaxed);
        self.context.trace_denied(client_id, format!("the ACL denies the will to {topic}: {refusal}"));
        self.context.incidents.note(
            client_id,
            IncidentKind::Refused,
            format!("its will to {topic}: {refusal}"),
        );
        log_denied(client_id, identity, address, "will", topic, refusal);
    }

    /// Reports that a client does not get a message that one of its subscriptions matches. Must not be called while the
    /// client's lock is held.
    pub(crate) fn report_delivery_denied(&self, client: &Client, topic: Topic<'_>, refusal: AclRefusal) {
        self.denied.others.fetch_add(1, Ordering::Relaxed);
        let topic = topic.as_str();
        self.context.trace_acl_denied(client, topic, || format!("the ACL denies the delivery: {refusal}"));
        let mut state = client.lock();
        let record = &mut state.record;
        // Do not log each denial: subscriptions often match more than their clients may read.
        if !record.note_drop_and_should_log(clock::now()) {
            return;
        }
        let (username, id) = (record.identity.username().map(str::to_owned), client.id());
        drop(state);
        tracing::info!(
            client = id,
            username,
            action = "receive",
            topic,
            "message not delivered because of the ACL: {refusal}"
        );
    }
}

/// Logs that the access rules or the authorization service (`acl_url`) deny an action.
pub(super) fn log_denied(
    client: &str,
    identity: &Identity,
    address: Option<SocketAddr>,
    action: &str,
    topic: &str,
    refusal: AclRefusal,
) {
    let (username, address) = (identity.username(), address.map(tracing::field::display));
    tracing::warn!(
        client,
        username,
        remote_address = address,
        action,
        topic,
        "denied by the ACL: {refusal}; allow it there if the client needs it"
    );
}
