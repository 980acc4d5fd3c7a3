//! Runs the SQL rules on events, such as a client connecting. An event without a rule costs only a bit test.

use rumormq_access::Identity;
use rumormq_access::client_id::{own_id, split_mounted_client_id};
use rumormq_machine::clock;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_rules::{EVENT_RULE_USER_PROPERTY, PublishFields, RuleEvent, RuleInput, Value};
use rumormq_session::DropReason;

use super::RuleRunner;
use crate::broker::client::Client;
use crate::broker::record::{ConnectionRecord, protocol};

/// The data of a client that SQL rules can select: its identifier with its mountpoint, its identity and its connection.
pub(in crate::broker) struct SqlRuleClientFields<'a>(
    pub &'a str,
    pub &'a Identity,
    pub Option<&'a ConnectionRecord>,
);

impl SqlRuleClientFields<'_> {
    pub fn get(&self, name: &str) -> Value {
        let SqlRuleClientFields(id, identity, connection) = *self;
        let peer = connection.and_then(|connection| connection.peer);
        match (name, connection) {
            ("clientid", _) => own_id(id).into(),
            ("mountpoint", _) => split_mounted_client_id(id).map(|(mountpoint, _)| mountpoint).into(),
            ("username", _) => identity.username().into(),
            ("peerhost", _) => peer.map(|peer| peer.ip().to_canonical().to_string()).into(),
            ("peername", _) => peer.map(|peer| peer.to_string()).into(),
            ("connection", Some(connection)) => connection.number.into(),
            ("connected_at", Some(connection)) => connection.since_ms.into(),
            ("keepalive", Some(connection)) => u64::from(connection.keep_alive_secs).into(),
            ("clean_start", Some(connection)) => connection.clean_start.into(),
            ("proto_name", Some(connection)) => protocol(connection.version).0.into(),
            ("proto_ver", Some(connection)) => (connection.version as u64).into(),
            _ => Value::Null,
        }
    }
}

impl RuleRunner {
    /// Runs the rules of an event of a client. `own` has the fields that only this event has.
    pub(in crate::broker) fn run_client_rules(
        &self,
        event: RuleEvent,
        client: SqlRuleClientFields<'_>,
        own: &[(&str, Value)],
    ) {
        let field = |name: &str| match own.iter().find(|(own, _)| *own == name) {
            Some((_, value)) => value.clone(),
            None if name == "node" => self.context.node_name().into(),
            None => client.get(name),
        };
        self.run_all(
            self.set().of_event(event),
            &RuleInput::new(event, &[], &field, clock::cluster_ns()),
            None,
        );
    }

    /// Runs the SQL rules for a delivery that was dropped. The client's lock must not be held.
    #[cold]
    pub(in crate::broker) fn run_drop_rules(
        &self,
        client: &Client,
        message: &ApplicationMessage<'_>,
        reason: DropReason,
    ) {
        // Prevent a loop: skip a message that an event's rule has published. That rule may have run on another node, so
        // only the user property shows it.
        if message.properties.user_properties.iter().any(|(name, _)| *name == EVENT_RULE_USER_PROPERTY) {
            return;
        }
        let field = |name: &str| match name {
            "reason" => reason.label().into(),
            _ => PublishFields(message)
                .get(name)
                .unwrap_or_else(|| self.node_or_client_field(Some(client), name)),
        };
        let event = RuleEvent::DeliveryDropped;
        self.run_all(
            self.set().of_event(event),
            &RuleInput::new(event, message.payload, &field, clock::cluster_ns()),
            None,
        );
    }
}
