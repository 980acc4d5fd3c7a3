//! Answers to the question why a client does or does not get messages.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ClientView, Missing};
pub use crate::broker::IncidentKind;
pub use rumormq_access::explanation::TopicAction;

/// `GET /api/v1/search`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SearchView {
    /// The first clients that match, by identifier.
    pub clients: Vec<ClientView>,
    /// Whether more clients match.
    pub more: bool,
    /// Identifiers that begin with the text, and whose sessions are on a node that is down or unreachable, each with that
    /// node.
    pub away: Vec<(String, String)>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// `GET /api/v1/clients/{id}/diagnosis`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct DiagnosisView {
    /// The client; null if no node that answers has its session.
    pub client: Option<ClientView>,
    /// The node that has its session, if that node is down or unreachable.
    pub away: Option<String>,
    /// Its first 200 subscriptions, by filter.
    pub subscriptions: Vec<CheckedSubscription>,
    /// The reason why the access rules keep the topic of the request from it, if they do.
    pub topic_denied: Option<String>,
    /// How long its oldest message has waited, in milliseconds.
    pub oldest_ms: u64,
    /// Its latest disconnects and refusals, the latest first.
    pub incidents: Vec<IncidentView>,
    /// The publishes of the last ten minutes that it would have got, and that were denied to their senders.
    pub denied_publishes: Vec<DeniedPublishView>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// A publish that the access rules have denied.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct DeniedPublishView {
    /// The time of the last such publish, in milliseconds since 1970.
    pub at_ms: u64,
    /// The client that has sent it.
    pub client: String,
    /// The topic.
    pub topic: String,
    /// The reason.
    pub reason: String,
}

/// A subscription with the verdict of the access rules.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct CheckedSubscription {
    /// The filter.
    pub filter: String,
    /// The highest QoS.
    pub qos: u8,
    /// The reason why the client may not read some or all of its topics.
    pub denied: Option<String>,
    /// The reason why it looks like a mistyped subscription to a queue or a history.
    pub doubt: Option<String>,
}

/// A disconnect or a refusal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct IncidentView {
    /// Its time, in milliseconds since 1970.
    pub at_ms: u64,
    /// The node.
    pub node: String,
    /// Its kind.
    pub kind: IncidentKind,
    /// The reason.
    pub reason: String,
}

/// `GET /api/v1/clients/{id}/messages`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct MessagesView {
    /// The messages.
    pub messages: Vec<MessageView>,
}

/// `GET /api/v1/retained/messages`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RetainedMessagesView {
    /// The first messages, by topic.
    pub messages: Vec<MessageView>,
    /// The number of all messages that match.
    pub total: usize,
}

/// `GET /api/v1/retained/topics`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RetainedTopicsView {
    /// The first topics.
    pub topics: Vec<String>,
    /// The number of all topics that match.
    pub total: usize,
}

/// `GET /api/v1/system-topics`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SystemTopicsView {
    /// The topics below `$SYS` with their values, as a subscriber of this node gets them.
    pub values: BTreeMap<String, String>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// A message with the beginning of its payload.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct MessageView {
    /// The topic.
    pub topic: String,
    /// The QoS.
    pub qos: u8,
    /// The bytes of the whole payload.
    pub payload_size: usize,
    /// Its first 2,048 bytes, unless the request names another number. Those that are not UTF-8 are replaced.
    pub payload: String,
    /// The payload as JSON, if it is one of Sparkplug B and is not truncated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sparkplug: Option<String>,
    /// The time since its publish, in milliseconds, if that is known.
    pub age_ms: Option<u64>,
}

/// `GET /api/v1/access`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct AccessView {
    /// A decision for each action that is possible with the topic or the filter.
    pub decisions: Vec<DecisionView>,
}

/// Whether a client may do something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct DecisionView {
    /// The action.
    pub action: TopicAction,
    /// Whether it is allowed.
    pub allowed: bool,
    /// The reason.
    pub reason: String,
    /// The line that decides, if it is one of the cluster's configuration.
    pub rule: Option<String>,
}

/// `GET /api/v1/rights`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RightsView {
    /// Whether a request like this one may make changes.
    pub may_change: bool,
    /// The reason if it may not.
    pub reason: Option<String>,
    /// Whether the caller may see the configuration, the operators and the audit log.
    pub may_inspect: bool,
    /// Whether the caller may see payloads and trace.
    pub may_see_payloads: bool,
    /// Whether the caller may publish.
    pub may_publish: bool,
    /// The name of the caller in the audit log.
    pub operator: String,
    /// The role of a named operator.
    pub role: Option<super::Role>,
    /// Whether the caller has logged in with a password.
    pub has_login: bool,
    /// Whether the caller has given an operator's API token.
    pub has_token: bool,
}

/// The body of `POST /api/v1/rules/test`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct RuleTestRequest {
    /// The statement.
    pub sql: String,
    /// At most 50 messages.
    #[serde(default)]
    pub messages: Vec<TestMessage>,
}

/// A message for trying a statement.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct TestMessage {
    /// The topic.
    pub topic: String,
    /// The payload.
    pub payload: String,
    /// The identifier of the publisher.
    pub client: Option<String>,
    /// The QoS.
    pub qos: u8,
}

/// The answer to `POST /api/v1/rules/test`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RuleTestView {
    /// The mistake in the statement, with its position.
    pub mistake: Option<String>,
    /// The topic filters of its FROM.
    pub filters: Vec<String>,
    /// A result for each message.
    pub results: Vec<TestResult>,
}

/// The result of a statement for one message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TestResult {
    /// The first 20 rows; null if no filter matches the topic, or the statement fails.
    pub rows: Option<Vec<serde_json::Value>>,
    /// The number of all rows.
    pub row_count: usize,
    /// The reason why it fails.
    pub failure: Option<String>,
}
