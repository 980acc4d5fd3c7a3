//! Reports what the ACL denies to clients, in the log and in traces of the client or the topic.

use std::net::SocketAddr;

use super::Permissions;
use crate::access::Identity;
use crate::access::acl::Refusal;
use crate::broker::client::Client;
use crate::broker::context::IncidentKind;
use crate::machine::clock;
use crate::topic::Topic;

impl Permissions {
    /// Reports that the rules deny a client to `publish` to this topic, or to `subscribe` to this filter. Must not be
    /// called while the client's lock is held.
    #[cold]
    pub(crate) fn report_denied(&self, client: &Client, action: &str, topic: &str, refusal: Refusal) {
        self.context.trace_acl_denied(client, topic, || format!("the ACL denies the {action}: {refusal}"));
        if action == "subscribe" {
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
        refusal: Refusal,
    ) {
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
    pub(crate) fn report_delivery_denied(&self, client: &Client, topic: Topic<'_>, refusal: Refusal) {
        let topic = topic.as_str();
        self.context.trace_acl_denied(client, topic, || format!("the ACL denies the delivery: {refusal}"));
        let mut state = client.lock();
        let record = &mut state.record;
        // It is common that a subscription matches more than its client may read, and there can be many such messages.
        if !record.begins_loss(clock::now()) {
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

/// Logs that the rules or the operator's service deny an action.
pub(super) fn log_denied(
    client: &str,
    identity: &Identity,
    address: Option<SocketAddr>,
    action: &str,
    topic: &str,
    refusal: Refusal,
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
