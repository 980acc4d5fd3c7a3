//! The configuration of the cluster.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;
use crate::broker::ClusterConfigRevision;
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
    /// The named operator, or else the author that the request has stated, with the address from which it came.
    pub by: String,
    /// The authenticated operator, as in the audit log; empty if a node of 0.1.1 or an import has made the revision.
    pub operator: String,
    /// The settings and tables that it adds, changes and removes.
    pub changes: String,
    /// The earlier revision whose text it has, if it is a rollback.
    pub restores: Option<String>,
    /// The node that was asked.
    pub node: String,
    /// The text, in TOML. Only an admin gets its comments, and the parts of addresses and headers that may be secret.
    pub text: String,
}

impl RevisionView {
    pub(crate) fn of(revision: &ClusterConfigRevision, text: String) -> RevisionView {
        RevisionView {
            id: revision.id(),
            at_ms: revision.at_ms,
            by: revision.by.clone(),
            operator: revision.operator.clone(),
            changes: revision.changes.clone(),
            restores: revision.restores.clone(),
            node: revision.node.clone(),
            text,
        }
    }
}

/// `GET /api/v1/config/revisions`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RevisionsView {
    /// The revisions, newest first, without their content.
    pub revisions: Vec<RevisionView>,
    /// The identifier of the revision in force.
    pub in_force: Option<String>,
}

/// `GET /api/v1/config/revisions/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ComparedRevisionView {
    /// The revision.
    pub revision: RevisionView,
    /// The revision with which it is compared; null for an empty text.
    pub from: Option<String>,
    /// The changed lines, as a unified diff.
    pub difference: String,
}

/// The body of `POST /api/v1/config/rollback`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct RollbackRequest {
    /// The revision to restore; by default, the one that was in force before the present one.
    pub revision: Option<String>,
    /// The author, if the caller is no named operator.
    pub by: Option<String>,
    /// Whether the text is only checked and compared.
    pub dry_run: bool,
    /// If this is given, it must be the identifier of the revision in force.
    pub base: Option<String>,
}

/// Creates a request from all its fields, for the command.
pub fn rollback_request(
    revision: Option<String>,
    by: Option<String>,
    dry_run: bool,
    base: Option<String>,
) -> RollbackRequest {
    RollbackRequest { revision, by, dry_run, base }
}

/// The body of `POST /api/v1/config`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ApplyRequest {
    /// The whole configuration, in TOML. It replaces the former one.
    pub text: String,
    /// Whether the text only adds or replaces the settings and tables that it names.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub merge: bool,
    /// The author, if the caller is no named operator.
    #[serde(default)]
    pub by: Option<String>,
    /// Whether the text is only checked and compared.
    #[serde(default)]
    pub dry_run: bool,
    /// If this is given, it must be the identifier of the revision in force, or empty if there is none.
    #[serde(default)]
    pub base: Option<String>,
}

/// Creates a request from all its fields, for the command.
pub fn apply_request(
    text: String,
    merge: bool,
    by: Option<String>,
    dry_run: bool,
    base: Option<String>,
) -> ApplyRequest {
    ApplyRequest { text, merge, by, dry_run, base }
}

/// The answer to `POST /api/v1/config` and `POST /api/v1/config/tables`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct AppliedView {
    /// The identifier of the revision that is in force now.
    pub revision: Option<String>,
    /// The changed lines, as a unified diff; empty if there are none.
    pub difference: String,
    /// The access rules, settings and tables that are no longer there.
    pub removes: Vec<String>,
    /// The stored data that the change deletes, each with the time for which that waits.
    pub deletes: Vec<String>,
    /// The probable mistakes of the text. It is applied all the same.
    pub warnings: Vec<String>,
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
