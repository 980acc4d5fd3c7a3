//! The configuration of the cluster.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;
use crate::config::JsonTable;
pub use crate::config::{TableEdit, TableList};

/// `GET /api/v1/config`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ConfigView {
    /// The revision in force; null if nothing was applied yet.
    pub revision: Option<RevisionView>,
    /// The revisions that were made at the same time elsewhere, and have lost against it.
    pub lost: Vec<RevisionView>,
    /// The settings and tables of the answering node's own sources that do not count, because the revision has them.
    pub overridden: Vec<String>,
}

/// One text of the cluster's configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RevisionView {
    /// Its identifier.
    pub id: String,
    /// Its time, in milliseconds since 1970.
    pub at_ms: u64,
    /// The author that the request has named, and the address from which it came.
    pub by: String,
    /// The node that was asked.
    pub node: String,
    /// The text, in TOML.
    pub text: String,
}

/// The body of `POST /api/v1/config`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ApplyRequest {
    /// The whole configuration, in TOML. It replaces the former one.
    pub text: String,
    /// The author.
    #[serde(default)]
    pub by: Option<String>,
    /// Whether the text is only checked and compared.
    #[serde(default)]
    pub dry_run: bool,
    /// If this is given, it must be the identifier of the revision in force, or empty if there is none.
    #[serde(default)]
    pub base: Option<String>,
}

/// The answer to `POST /api/v1/config` and `POST /api/v1/config/tables`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct AppliedView {
    /// The identifier of the revision that is in force now.
    pub revision: Option<String>,
    /// The changed lines, as a unified diff; empty if there are none.
    pub difference: String,
    /// The nodes that have not checked the text, or have not confirmed it. They get it as soon as they can be reached.
    pub missing: Vec<Missing>,
}

/// `GET /api/v1/config/tables`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TablesView {
    /// The tables `[[rule]]` of the cluster's configuration.
    pub rules: Vec<JsonTable>,
    /// Its tables `[[sink]]`.
    pub sinks: Vec<JsonTable>,
    /// The tables `[[rule]]` of the answering node's own file.
    pub own_rules: Vec<JsonTable>,
}

/// The body of `POST /api/v1/config/tables`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct EditRequest {
    /// At most 16 changes, which make one revision.
    pub edits: Vec<TableEdit>,
    /// The author.
    #[serde(default)]
    pub by: Option<String>,
    /// Whether the result is only checked and compared.
    #[serde(default)]
    pub dry_run: bool,
}

/// The answer to `POST /api/v1/config/test-sink`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SinkTestView {
    /// The node that has made the test.
    pub node: String,
    /// The reason why it has failed; null if it has passed.
    pub failure: Option<String>,
}
