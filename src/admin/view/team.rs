//! Named operators and the audit log.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;
pub use rumormq_access::team::{AuditEntry, AuditKind, AuditResult, Role};

/// `GET /api/v1/operators`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct OperatorsView {
    /// Sorted by name.
    pub operators: Vec<OperatorView>,
}

/// An operator. Its API token and password are never shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct OperatorView {
    /// The name.
    pub name: String,
    /// The role.
    pub role: Role,
    /// Whether the operator may see payloads and trace.
    pub payloads: bool,
    /// Whether the operator can log in with a password.
    pub password: bool,
    /// When the operator was added, in milliseconds since 1970.
    pub added_ms: u64,
}

/// The body of `POST /api/v1/operators`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct OperatorRequest {
    /// The name, such as `ada` or `ada@example.org`. Letter case does not count.
    pub name: String,
    /// The role.
    pub role: Role,
    /// Whether the operator may see payloads and trace. An admin always may.
    #[serde(default)]
    pub payloads: bool,
    /// The password for the console. The node keeps only its hash.
    #[serde(default)]
    pub password: Option<String>,
    /// Such a hash, instead of the password.
    #[serde(default)]
    pub verifier: Option<String>,
    /// Whether to replace an operator with this name, and so end its API token, its password and its logins.
    #[serde(default)]
    pub replace: bool,
}

/// Creates a request from all its fields, for the command.
pub fn operator_request(
    name: String,
    role: Role,
    payloads: bool,
    password: Option<String>,
    verifier: Option<String>,
    replace: bool,
) -> OperatorRequest {
    OperatorRequest { name, role, payloads, password, verifier, replace }
}

/// The answer to `POST /api/v1/operators`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct AddedOperatorView {
    /// The name.
    pub name: String,
    /// The API token. It is shown only once.
    pub token: String,
}

/// `DELETE /api/v1/operators/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RemovedOperatorView {
    /// The name of the operator that was removed.
    pub name: String,
}

/// The body of `POST /api/v1/login`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct LoginRequest {
    /// The name of the operator.
    pub name: String,
    /// The password.
    pub password: String,
}

/// The body of `POST /api/v1/password`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct PasswordRequest {
    /// The new password.
    pub password: String,
    /// The present password. A caller with an API token needs none.
    #[serde(default)]
    pub current: Option<String>,
}

/// Creates a request from all its fields, for the command.
pub fn password_request(password: String, current: Option<String>) -> PasswordRequest {
    PasswordRequest { password, current }
}

/// The answer to a request about the caller's own login or password.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct LoginView {
    /// The name of the operator.
    pub name: String,
}

/// `GET /api/v1/audit`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct AuditPage {
    /// The latest first.
    pub entries: Vec<AuditEntry>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
    /// The nodes whose latest entries may be missing. Their earlier entries are here.
    pub missing: Vec<Missing>,
}
