//! Users that were added while the nodes run.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A page of the users, without their rights.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UsersPage {
    /// Sorted by name.
    pub users: Vec<UserView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
}

/// A user. Its password and hashes are never shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UserView {
    /// The user name.
    pub name: String,
    /// Whether it can log in with its password.
    pub password: bool,
    /// Whether it can log in with SCRAM-SHA-256.
    pub scram: bool,
}

/// The body of `POST /api/v1/users` for a user without rights. Either `password` or `verifiers` is needed.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct UserRequest {
    /// The user name.
    pub name: String,
    /// The password. The node keeps only its hash.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
    /// The verifiers that `rumormq passwd` writes behind the name: at most one hash, and at most one SCRAM verifier.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub verifiers: Vec<String>,
}

/// `DELETE /api/v1/users/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemovedUserView {
    /// The name of the user that was removed.
    pub name: String,
}

/// `GET /api/v1/users`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct UserDetailsPage {
    /// Sorted by name.
    pub users: Vec<UserDetailsView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
}

/// A user with its rights. A user without a password here is one of a password file, a certificate, a JWT or a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct UserDetailsView {
    /// The name, and the ways to log in.
    #[serde(flatten)]
    pub user: UserView,
    /// Its roles in the access rules. Absent if it has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub roles: Vec<String>,
    /// Whether it is disabled. Absent if it is not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disabled: bool,
    /// The most connections that it may have in the cluster. Absent if there is no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_connections: Option<u32>,
    /// In the answer to a change, those of its roles that no access rule of the node names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown_roles: Vec<String>,
}

impl From<UserView> for UserDetailsView {
    fn from(user: UserView) -> UserDetailsView {
        UserDetailsView { user, ..UserDetailsView::default() }
    }
}

/// The body of `POST /api/v1/users`, which needs `password` or `verifiers`. A field that is absent changes nothing.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct UserChange {
    /// The user name.
    pub name: String,
    /// The password. The node keeps only its hash.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
    /// The verifiers that `rumormq passwd` writes behind the name: at most one hash, and at most one SCRAM verifier.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub verifiers: Vec<String>,
    /// All its roles in the access rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub roles: Option<Vec<String>>,
    /// Whether its clients are disconnected and refused. Their sessions stay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disabled: Option<bool>,
    /// The most connections that it may have in the cluster; 0 for no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_connections: Option<u32>,
}

impl UserChange {
    /// Returns this change after an edit of its fields, for the command.
    #[doc(hidden)]
    pub fn with(mut self, edit: impl FnOnce(&mut UserChange)) -> UserChange {
        edit(&mut self);
        self
    }
}

/// The body of `PATCH /api/v1/users`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct UserChanges {
    /// At most 10,000 users. If one of them is refused, none is changed.
    pub users: Vec<UserChange>,
}

/// Creates a request from all its fields, for the command.
pub fn user_changes(users: Vec<UserChange>) -> UserChanges {
    UserChanges { users }
}

/// The answer to `PATCH /api/v1/users`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ChangedUsersView {
    /// The number of users.
    pub users: usize,
    /// The roles in the request that no access rule of the node names. They give no rights until one does.
    pub unknown_roles: Vec<String>,
    /// The names in the request that have no password on the node: those from certificates or JWTs, or mistyped ones.
    pub unknown_users: Vec<String>,
}
