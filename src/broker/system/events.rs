//! Events of clients in the format of EMQX: `$SYS/brokers/NODE/clients/CLIENTID/connected` and others, in JSON.
//!
//! If there are no subscriptions below `$SYS` in the cluster, an event costs one look at a counter. Clients whose
//! identifier cannot be part of a topic name, because it has a `+` or `#`, have no such topics.

use std::time::Instant;

use rumormq_access::Identity;
use rumormq_access::client_id::{own_id, split_mounted_client_id};
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::Connect;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_rules::RuleEvent;
use serde_json::{Value, json};

use super::SystemTopics;
use crate::broker::client::Client;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::{ConnectionRecord, protocol};
use crate::broker::rules::SqlRuleClientFields;

impl SystemTopics {
    /// Publishes that a client has connected.
    pub(in crate::broker) fn announce_connected(
        &self,
        client: &Client,
        epoch: u64,
        connect: &Connect<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        if self.rules.has_rule_for_event(RuleEvent::Connected) {
            let mut state = client.lock();
            let (identity, expiry) = (state.record.identity.clone(), state.record.expiry.as_secs());
            let connection = state.record.connection_of(epoch).cloned();
            drop(state);
            let fields = SqlRuleClientFields(client.id(), &identity, connection.as_ref());
            self.rules.run_client_rules(RuleEvent::Connected, fields, &[("expiry_interval", expiry.into())]);
        }
        self.publish_client_event(client.id(), "connected", batch, || {
            let state = client.lock();
            let connection = state.record.connection.as_deref().filter(|_| state.epoch == epoch);
            let mut payload = describe(client.id(), &state.record.identity, connection);
            payload["keepalive"] = connect.keep_alive_secs.into();
            payload["clean_start"] = connect.clean_start.into();
            payload["expiry_interval"] = state.record.expiry.as_secs().into();
            payload["connack"] = 0.into();
            payload
        });
    }

    /// Publishes that a client's connection has ended.
    pub(in crate::broker) fn announce_disconnected(
        &self,
        client_id: &str,
        identity: &Identity,
        connection: Option<ConnectionRecord>,
        reason: &str,
        batch: &mut FlushAndMetricsBatch,
    ) {
        if self.rules.has_rule_for_event(RuleEvent::Disconnected) {
            let fields = SqlRuleClientFields(client_id, identity, connection.as_ref());
            self.rules.run_client_rules(RuleEvent::Disconnected, fields, &[("reason", reason.into())]);
        }
        self.publish_client_event(client_id, "disconnected", batch, || {
            let mut payload = describe(client_id, identity, connection.as_ref());
            payload["reason"] = reason.into();
            payload["disconnected_at"] = clock::cluster_ms().into();
            payload
        });
    }

    /// Publishes that a client has subscribed to these filters, or unsubscribed from them.
    pub(in crate::broker) fn announce_subscriptions(
        &self,
        client: &Client,
        filters: &[SubscriptionFilter],
        now: Instant,
    ) {
        let has_rules =
            [RuleEvent::Subscribed, RuleEvent::Unsubscribed].map(|it| self.rules.has_rule_for_event(it));
        if has_rules == [false; 2] && (self.interval.is_zero() || !self.router.has_system_filters()) {
            return;
        }
        let mut batch = FlushAndMetricsBatch::new(now);
        for filter in filters {
            let state = client.lock();
            let subscription = state.record.subscriptions.get(filter).copied();
            let (identity, connection) = (state.record.identity.clone(), state.record.connection.clone());
            drop(state);
            let (event, of_rules) = match subscription {
                Some(_) => ("subscribed", RuleEvent::Subscribed),
                None => ("unsubscribed", RuleEvent::Unsubscribed),
            };
            let own =
                [("topic", filter.to_string().into()), ("qos", subscription.map(|it| it.qos as u64).into())];
            self.rules.run_client_rules(
                of_rules,
                SqlRuleClientFields(client.id(), &identity, connection.as_deref()),
                &own,
            );
            self.publish_client_event(client.id(), event, &mut batch, || {
                let mut payload = json!({
                    "clientid": client.own_id(),
                    "username": identity.username(),
                    "protocol": "mqtt",
                    "topic": filter.to_string(),
                    "ts": clock::cluster_ms(),
                });
                if let Some(subscription) = subscription {
                    payload["subopts"] = json!({
                        "qos": subscription.qos as u8,
                        "nl": u8::from(subscription.no_local),
                        "rap": u8::from(subscription.retain_as_published),
                    });
                }
                payload
            });
        }
        batch.finish(&self.context.metrics);
    }

    fn publish_client_event(
        &self,
        client_id: &str,
        event: &str,
        batch: &mut FlushAndMetricsBatch,
        payload: impl FnOnce() -> Value,
    ) {
        if self.interval.is_zero() || !self.router.has_system_filters() {
            return;
        }
        let topic =
            format!("$SYS/brokers/{}/clients/{}/{event}", self.context.node_name(), own_id(client_id));
        let mut payload = payload();
        if let Some((mountpoint, _)) = split_mounted_client_id(client_id) {
            payload["mountpoint"] = mountpoint.into();
        }
        self.publish_value_cluster_wide((&topic, &payload.to_string()), batch);
    }
}

/// Returns the JSON fields that the `connected` and `disconnected` events share.
fn describe(client_id: &str, identity: &Identity, connection: Option<&ConnectionRecord>) -> Value {
    let protocol = connection.map(|connection| protocol(connection.version));
    json!({
        "clientid": own_id(client_id),
        "username": identity.username(),
        "ipaddress": connection.and_then(|connection| connection.peer).map(|peer| peer.ip().to_canonical().to_string()),
        "sockport": connection.and_then(|connection| connection.port),
        "protocol": "mqtt",
        "proto_name": protocol.map(|(name, _)| name),
        "proto_ver": protocol.map(|(_, version)| version),
        "connected_at": connection.map(|connection| connection.since_ms),
        "ts": clock::cluster_ms(),
    })
}
