//! The rights of single users: their roles in the access rules, their limits of connections, and whether they are disabled.
//!
//! Each of the three has a key of its own in the replicated set, `rights/ASPECT/NAME`. So a change sends only that
//! value, and new roles on one side of a partition do not enable a user that the other side has disabled.
//!
//! A removed user may still log in with a certificate or a JWT. So `rights/removed/NAME` keeps its [`RemovedUserRestrictions`].

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use parking_lot::{Mutex, RwLock};
use rumormq_access::Roles;
use rumormq_access::acl::{deny_only_role_name, is_role_name};

use super::catalog::{ClusterTableRow, Imported};
use super::users::{SavedUser, USER_KEY_PREFIX};
use super::{ClusterTables, UserRefused};
use serde::{Deserialize, Serialize};

pub(super) const USER_RIGHTS_KEY_PREFIX: &str = "rights/";
pub(super) const USER_ROLES_KEY_PREFIX: &str = "rights/roles/";
const USER_REMOVED_KEY_SEGMENT: &str = "removed";
const USER_ROLES_KEY_SEGMENT: &str = "roles";
const USER_DISABLED_KEY_SEGMENT: &str = "disabled";
const USER_MAX_CONNECTIONS_KEY_SEGMENT: &str = "max_connections";
/// The most roles of a user.
const ROLES_PER_USER_MAX: usize = 32;

/// The roles, limits and disabled flags of all users that have any. No other lock is taken under its locks.
#[derive(Debug, Default)]
pub(in crate::broker) struct UserRightsTable {
    /// Counts the changes of user rights. `Permissions` also increments it when the access rules change.
    pub generation: Arc<AtomicU64>,
    removed: RwLock<HashMap<Arc<str>, RemovedUserRestrictions>>,
    users: RwLock<HashMap<Arc<str>, UserRights>>,
    /// The users whose sessions do not have their present rights yet.
    changed: Mutex<HashSet<Arc<str>>>,
    /// Whether any user has ever had a limit of connections.
    had_limit: AtomicBool,
}

/// The rights of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UserRights {
    /// The user's roles in the access rules.
    pub roles: Roles,
    /// Whether the user's clients are refused.
    pub is_disabled: bool,
    /// The most connections that the user may have in the cluster.
    pub max_connections: Option<u32>,
}

/// The limits that outlive the removal of a user, until an operator gives the name a password or roles again.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct RemovedUserRestrictions {
    /// The removed user's roles. Only their denying access rules still apply.
    roles: Roles,
    max_connections: Option<u32>,
}

/// A change of one user. `None` and an empty list of verifiers change nothing.
#[derive(Clone, Default)]
pub struct UserEdit {
    pub name: String,
    /// The user's new password hashes, in the format of a password file.
    pub verifiers: Vec<String>,
    /// The roles that replace all of the user's roles.
    pub roles: Option<Vec<String>>,
    /// Whether to disable or enable the user.
    pub disabled: Option<bool>,
    /// The user's new limit of connections; 0 removes the limit.
    pub max_connections: Option<u32>,
}

/// The reason why users are not changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserEditError {
    /// A user cannot be added.
    #[error(transparent)]
    User(#[from] UserRefused),
    /// A change is not valid.
    #[error("user {name:?}: {reason}")]
    Invalid {
        name: String,
        /// The reason why the change is refused.
        reason: &'static str,
    },
}

impl ClusterTables {
    /// Returns the rights of a user, if it has any.
    pub fn rights_of(&self, name: &str) -> Option<UserRights> {
        self.rights.of(Some(name), UserRights::clone)
    }

    /// Calls `visit` with the name of each user that has rights, in no order.
    pub fn for_each_user_with_rights(&self, visit: impl FnMut(&str)) {
        self.rights.for_each(visit);
    }

    /// Returns whether there are sessions that may lack the present rights of their users.
    pub fn has_changed_rights(&self) -> bool {
        self.rights.has_changed()
    }

    /// Returns the users whose rights have changed since the last call.
    pub(crate) fn take_changed_rights(&self) -> HashSet<Arc<str>> {
        self.rights.take_changed()
    }

    /// Returns the roles whose access rules apply to a user.
    pub fn roles_of(&self, user: Option<&str>) -> Roles {
        let roles = self.rights.of(user, |rights| rights.roles.clone()).unwrap_or_default();
        match user.and_then(|name| self.rights.restrictions(name)) {
            Some(former) => roles
                .iter()
                .cloned()
                .chain(former.roles.iter().map(|role| deny_only_role_name(role)))
                .collect(),
            None => roles,
        }
    }

    /// Returns the most connections that a user may have in the cluster.
    pub(crate) fn max_connections_of(&self, user: &str) -> Option<u32> {
        self.rights
            .of(Some(user), |it| it.max_connections)
            .flatten()
            .or_else(|| self.rights.restrictions(user)?.max_connections)
    }

    pub(super) fn write_rights(&self, edit: &UserEdit) {
        for (key, value) in edit.entries() {
            // Write a removal of roles even if this node knows none: they may have been given across a partition.
            let withdraws_roles = key.starts_with(USER_ROLES_KEY_PREFIX) && edit.verifiers.is_empty();
            let disables = value.is_some() && split(&key).is_some_and(|it| it.0 == USER_DISABLED_KEY_SEGMENT);
            if disables || withdraws_roles && value.is_none() {
                self.write_withdrawal(&key, value.as_ref());
            } else if value.is_some() || self.stored(&key).is_some() {
                self.write(&key, value.as_ref());
            }
        }
        let is_granted =
            !edit.verifiers.is_empty() || edit.roles.as_ref().is_some_and(|roles| !roles.is_empty());
        if is_granted && self.rights.restrictions(&edit.name).is_some() {
            self.write(&key(USER_REMOVED_KEY_SEGMENT, &edit.name), None::<&()>);
        }
    }

    /// Removes a user's rights, but keeps its connection limit and its roles' denials. A disabled name stays disabled.
    pub(super) fn withdraw_rights(&self, name: &str) {
        let roles = self.rights_of(name).map(|it| it.roles).filter(|it| !it.is_empty());
        let roles = roles.or_else(|| Some(self.rights.restrictions(name)?.roles)).unwrap_or_default();
        let restrictions = RemovedUserRestrictions { roles, max_connections: self.max_connections_of(name) };
        if restrictions != RemovedUserRestrictions::default() {
            self.write(&key(USER_REMOVED_KEY_SEGMENT, name), Some(&restrictions));
        }
        self.write_rights(&UserEdit {
            name: name.to_owned(),
            verifiers: Vec::new(),
            roles: Some(Vec::new()),
            disabled: None,
            max_connections: Some(0),
        });
    }

    pub(super) fn apply_rights(&self, row: ClusterTableRow<'_>) -> Option<u64> {
        let (aspect, name) = split(row.key)?;
        if self.rights.apply(aspect, name, row.value) {
            self.rights.note_changed(name);
        }
        None
    }

    /// Imports one of a user's rights from a backup, where rights precede their user. If the cluster has the user
    /// already, only restrictions are imported, and only if that user came from an import itself.
    pub(super) fn import_rights(&self, row: ClusterTableRow<'_>) -> Imported {
        row.imported_if(split(row.key).is_some_and(|(aspect, name)| {
            self.added_user(name).is_none()
                || aspect != USER_ROLES_KEY_SEGMENT
                    && !self.is_written_by_own_operator(&format!("{USER_KEY_PREFIX}{name}"))
        }))
    }
}

impl UserRightsTable {
    /// Sets one aspect of a user's rights. An empty value removes it. Returns whether the rights have changed.
    fn apply(&self, aspect: &str, name: &str, value: &[u8]) -> bool {
        if aspect == USER_REMOVED_KEY_SEGMENT {
            let Ok(next) = serde_json::from_slice::<RemovedUserRestrictions>(value) else {
                return self.removed.write().remove(name).is_some();
            };
            self.had_limit.fetch_or(next.max_connections.is_some(), Ordering::Release);
            return self.removed.write().insert(name.into(), next.clone()) != Some(next);
        }
        let mut users = self.users.write();
        let former = users.get(name).cloned().unwrap_or_default();
        let mut rights = former.clone();
        match aspect {
            USER_ROLES_KEY_SEGMENT => rights.roles = serde_json::from_slice(value).unwrap_or_default(),
            USER_DISABLED_KEY_SEGMENT => rights.is_disabled = !value.is_empty(),
            USER_MAX_CONNECTIONS_KEY_SEGMENT => rights.max_connections = serde_json::from_slice(value).ok(),
            _ => {}
        }
        if rights == former {
            return false;
        }
        self.had_limit.fetch_or(rights.max_connections.is_some(), Ordering::Release);
        if rights == UserRights::default() {
            users.remove(name);
        } else {
            users.insert(name.into(), rights);
        }
        true
    }

    /// Notes that the sessions of a user have to be checked again.
    pub(super) fn note_changed(&self, name: &str) {
        self.changed.lock().insert(name.into());
        self.generation.fetch_add(1, Ordering::Release);
    }

    fn restrictions(&self, name: &str) -> Option<RemovedUserRestrictions> {
        self.removed.read().get(name).cloned()
    }

    /// Returns a part of a user's rights, if it has any.
    pub fn of<T>(&self, name: Option<&str>, part: impl FnOnce(&UserRights) -> T) -> Option<T> {
        self.users.read().get(name?).map(part)
    }

    pub fn len(&self) -> usize {
        self.users.read().len()
    }

    pub fn for_each(&self, mut visit: impl FnMut(&str)) {
        self.users.read().keys().for_each(|name| visit(name));
    }

    pub fn ever_had_connection_limit(&self) -> bool {
        self.had_limit.load(Ordering::Acquire)
    }

    pub fn has_changed(&self) -> bool {
        !self.changed.lock().is_empty()
    }

    fn take_changed(&self) -> HashSet<Arc<str>> {
        std::mem::take(&mut self.changed.lock())
    }
}

impl UserEdit {
    /// Returns the password or the right that a row of a backup gives a user. Returns `None` for any other row.
    pub fn of_backup_row(key: &str, value: &str) -> Option<UserEdit> {
        let of = |name: &str| UserEdit { name: name.to_owned(), ..UserEdit::default() };
        if let Some(name) = key.strip_prefix(USER_KEY_PREFIX) {
            return Some(UserEdit {
                verifiers: serde_json::from_str::<SavedUser>(value).ok()?.verifiers,
                ..of(name)
            });
        }
        match split(key).filter(|_| !value.is_empty())? {
            (USER_ROLES_KEY_SEGMENT, name) => {
                Some(UserEdit { roles: serde_json::from_str(value).ok(), ..of(name) })
            }
            (USER_DISABLED_KEY_SEGMENT, name) => Some(UserEdit { disabled: Some(true), ..of(name) }),
            (USER_MAX_CONNECTIONS_KEY_SEGMENT, name) => {
                Some(UserEdit { max_connections: value.parse().ok(), ..of(name) })
            }
            _ => None,
        }
    }

    /// Adds the changes of another edit that this one does not make itself.
    pub fn merge(&mut self, other: UserEdit) {
        if self.verifiers.is_empty() {
            self.verifiers = other.verifiers;
        }
        self.roles = self.roles.take().or(other.roles);
        self.disabled = self.disabled.or(other.disabled);
        self.max_connections = self.max_connections.or(other.max_connections);
    }

    /// Returns whether the edit changes more than the password.
    pub fn changes_rights(&self) -> bool {
        self.roles.is_some() || self.disabled.is_some() || self.max_connections.is_some()
    }

    /// Describes the change, without the name and the verifiers.
    pub fn summary(&self) -> String {
        let changes = [
            (!self.verifiers.is_empty()).then(|| "a new password".to_owned()),
            self.roles.as_ref().map(|roles| format!("roles [{}]", roles.join(", "))),
            self.disabled.map(|is_disabled| if is_disabled { "disabled" } else { "enabled" }.to_owned()),
            self.max_connections.map(|limit| format!("max_connections {limit}")),
        ];
        changes.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    /// Validates the edit. It allows names that a password file cannot have, as certificates and JWTs may have them.
    pub(super) fn check(&self) -> Result<(), UserEditError> {
        let roles = self.roles.as_deref().unwrap_or_default();
        let reason = match () {
            () if !(1..=1024).contains(&self.name.len()) || self.name.contains(char::is_control) => {
                "a name has 1 to 1,024 bytes, and no control character"
            }
            () if self.verifiers.is_empty() && !self.changes_rights() => {
                "give a password, roles, disabled or max_connections"
            }
            () if roles.len() > ROLES_PER_USER_MAX => "a user has at most 32 roles",
            () if !roles.iter().all(|role| is_role_name(role)) => {
                "a role's name has 1 to 64 letters, digits, and the characters . _ - : /"
            }
            () => return Ok(()),
        };
        Err(UserEditError::Invalid { name: self.name.chars().take(100).collect(), reason })
    }

    /// Returns the replicated keys that the edit changes, with their new values. `None` deletes a key.
    pub(super) fn entries(&self) -> impl Iterator<Item = (String, Option<serde_json::Value>)> {
        let roles = self
            .roles
            .as_ref()
            .map(|roles| (USER_ROLES_KEY_SEGMENT, (!roles.is_empty()).then(|| roles.clone().into())));
        let disabled =
            self.disabled.map(|is_disabled| (USER_DISABLED_KEY_SEGMENT, is_disabled.then(|| true.into())));
        let limit = self
            .max_connections
            .map(|limit| (USER_MAX_CONNECTIONS_KEY_SEGMENT, (limit > 0).then(|| limit.into())));
        [roles, disabled, limit].into_iter().flatten().map(|(aspect, value)| (key(aspect, &self.name), value))
    }
}

fn key(aspect: &str, name: &str) -> String {
    format!("{USER_RIGHTS_KEY_PREFIX}{aspect}/{name}")
}

/// Splits a key `rights/ASPECT/NAME` into the aspect, such as `roles`, and the user name.
fn split(key: &str) -> Option<(&str, &str)> {
    key.strip_prefix(USER_RIGHTS_KEY_PREFIX)?.split_once('/')
}
