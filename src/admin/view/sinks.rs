//! Sinks and rules.

use rumormq_machine::sensitive::{RedactionAudience, Sensitive};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;
pub use crate::sink::SinkAction;

/// `GET /api/v1/sinks`. The numbers are sums over the nodes, since their starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SinksView {
    /// The sinks that are configured, or for which rows wait, by name.
    pub sinks: Vec<SinkView>,
    /// The SQL rules. The rule for the `topics` of a sink is called `sink:NAME`.
    pub rules: Vec<RuleView>,
    /// The nodes whose numbers are missing.
    pub missing: Vec<Missing>,
}

/// A sink.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SinkView {
    /// Its name.
    pub name: String,
    /// `http`, `influxdb`, `kafka`, `postgres` or `republish`; null if it is no longer configured.
    pub kind: Option<String>,
    /// The nodes on which rows wait, and whose last attempt has failed.
    pub failing: Vec<String>,
    /// The rows that the target has taken.
    pub written: u64,
    /// The rows that have changed nothing: a table has them or newer ones, or their messages have expired.
    pub skipped: u64,
    /// The rows that it has refused.
    pub refused: u64,
    /// The attempts that have failed.
    pub errors: u64,
    /// The rows that wait.
    pub waiting: u64,
    /// The memory that they would take, in bytes.
    pub waiting_bytes: u64,
    /// How long the oldest has waited, in milliseconds.
    pub oldest_ms: u64,
    /// The dead letters that wait.
    pub dead_letters: u64,
    /// The last failure or refusal.
    pub last_error: Option<SinkErrorView>,
}

impl SinkView {
    /// Leaves only as much of the last error as this reader may see.
    pub(crate) fn redact_error_for(&mut self, audience: RedactionAudience) {
        self.last_error.iter_mut().for_each(|it| it.text = Sensitive::new(&it.text).error_for(audience));
    }
}

/// A failure of a sink, or a refusal by its target.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SinkErrorView {
    /// Its time, in milliseconds since 1970.
    pub at_ms: u64,
    /// The node whose rows it concerns.
    pub node: String,
    /// The reason. It may quote a row, so only an admin gets more than its kind.
    pub text: String,
}

/// An SQL rule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RuleView {
    /// Its name.
    pub name: String,
    /// Its sinks.
    pub to: Vec<String>,
    /// The messages and events on which it has run.
    pub matched: u64,
    /// The rows that it has made.
    pub rows: u64,
    /// The messages and events on which it has failed. They are dead letters of its sinks.
    pub failed: u64,
    /// The messages that it has caused itself, and on which it has not run.
    pub circles: u64,
}

/// The body of `POST /api/v1/sinks/{id}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SinkRequest {
    /// The order for the sink's dead letters or rows.
    pub action: SinkAction,
}

/// The answer to `POST /api/v1/sinks/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SinkActedView {
    /// The number of dead letters or rows that the order concerns.
    pub count: u64,
    /// For `show`, the oldest 20 of each node, and 100 at most.
    pub letters: Vec<serde_json::Value>,
    /// The nodes that have not answered.
    pub missing: Vec<Missing>,
}
