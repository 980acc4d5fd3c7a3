//! The table of the users that operators add while the nodes run. `user/NAME` has a [`SavedUser`].

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use rumormq_access::RuntimeAddedUsers;
use rumormq_access::password::file::{PasswordLineError, UserVerifiers};
use serde::{Deserialize, Serialize};

use super::ClusterTables;
use super::catalog::{ClusterTableRow, Imported};
use super::user_rights::{UserEdit, UserEditError};

pub(super) const USER_KEY_PREFIX: &str = "user/";

#[derive(Debug, Default)]
pub(super) struct UserTable {
    added: RuntimeAddedUsers,
    /// Whether the table has changes that authentication has not picked up yet.
    changed: bool,
}

/// The value of a user in the replicated set.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedUser {
    /// The user's password hashes, in the format of a password file.
    pub verifiers: Vec<String>,
}

/// The reason why a user is not added.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserRefused {
    /// The name or a verifier is not valid.
    #[error(transparent)]
    Invalid(#[from] PasswordLineError),
    /// The table of users is full. The number is the limit `max_users`.
    #[error("there can be {0} added users: remove some with `rumormq users remove`, or raise max_users")]
    Full(usize),
    /// No client is asked for a password.
    #[error(
        "this node asks no client for a password: start all nodes with --password-file; the file may be empty"
    )]
    NoPasswords,
}

impl ClusterTables {
    /// Adds a user on all nodes, or replaces its verifiers. They have the format of a password file.
    ///
    /// # Errors
    /// The user is not valid, or there are too many.
    pub fn add_user(&self, name: &str, verifiers: Vec<String>) -> Result<(), UserRefused> {
        self.check_new_users([(name, &verifiers[..])].into_iter())?;
        self.write_user(UserEdit { name: name.to_owned(), verifiers, ..UserEdit::default() });
        tracing::info!(name, "a user is added on all nodes");
        Ok(())
    }

    /// Changes users on all nodes.
    ///
    /// # Errors
    /// A change is not valid, or there would be too many users. Then none is changed.
    pub fn change_users(&self, edits: Vec<UserEdit>) -> Result<(), UserEditError> {
        edits.iter().try_for_each(UserEdit::check)?;
        self.check_new_users(
            edits.iter().filter(|it| !it.verifiers.is_empty()).map(|it| (&*it.name, &it.verifiers[..])),
        )?;
        let (rights, max) = (&self.rights, self.context.limits().max_users);
        let gains_rights = |edit: &&UserEdit| {
            edit.entries().any(|(_, value)| value.is_some()) && rights.of(Some(&edit.name), |_| ()).is_none()
        };
        let new = edits.iter().filter(gains_rights).count();
        if new > 0 && rights.len() + new > max {
            return Err(UserRefused::Full(max).into());
        }

        edits.into_iter().for_each(|edit| self.write_user(edit));
        Ok(())
    }

    fn write_user(&self, edit: UserEdit) {
        // A new user must not be able to connect before it has its limits.
        self.write_rights(&edit);
        if !edit.verifiers.is_empty() {
            self.write(
                &format!("{USER_KEY_PREFIX}{}", edit.name),
                Some(&SavedUser { verifiers: edit.verifiers }),
            );
        }
    }

    fn check_new_users<'a>(
        &self,
        users: impl Iterator<Item = (&'a str, &'a [String])>,
    ) -> Result<(), UserRefused> {
        let (max, added, mut new) = (self.context.limits().max_users, self.users(), HashSet::new());
        for (name, verifiers) in users {
            UserVerifiers::parse(name, verifiers)?;

            if !added.contains_key(name) && new.insert(name) && added.len() + new.len() > max {
                return Err(UserRefused::Full(max));
            }
        }
        Ok(())
    }

    /// Removes a user that was added, and the rights of that name. Returns `false` if there is neither. `is_in_file` says that the
    /// password file has the name, too. The name is then disabled, or the password that it had before would count again.
    pub fn remove_user(&self, name: &str, is_in_file: bool) -> bool {
        let is_added = self.added_user(name).is_some();
        if !is_added && self.rights_of(name).is_none() {
            return false;
        }
        if is_added && is_in_file {
            self.write_rights(&UserEdit {
                name: name.to_owned(),
                disabled: Some(true),
                ..UserEdit::default()
            });
        }
        // The roles go last, so that the user's clients are disconnected while they still may publish their wills.
        self.write_withdrawal(&format!("{USER_KEY_PREFIX}{name}"), None::<&SavedUser>);
        self.withdraw_rights(name);
        tracing::info!(name, "a user is removed on all nodes");
        true
    }

    /// Returns a user that was added.
    pub fn added_user(&self, name: &str) -> Option<Arc<UserVerifiers>> {
        self.users.lock().added.users.get(name).cloned()
    }

    /// Calls `visit` with each user that was added, in no order.
    pub fn for_each_added_user(&self, mut visit: impl FnMut(&str, &UserVerifiers)) {
        self.users().iter().for_each(|(name, user)| visit(name, user));
    }

    fn users(&self) -> Arc<HashMap<Arc<str>, Arc<UserVerifiers>>> {
        self.users.lock().added.users.clone()
    }

    /// Returns the added users if they have changed since the last call.
    pub(crate) fn take_changed_users(&self) -> Option<RuntimeAddedUsers> {
        let mut users = self.users.lock();
        std::mem::take(&mut users.changed).then(|| users.added.clone())
    }

    pub(super) fn apply_user(&self, ClusterTableRow { name, value, .. }: ClusterTableRow<'_>) -> Option<u64> {
        let user = serde_json::from_slice::<SavedUser>(value)
            .ok()
            .and_then(|it| UserVerifiers::parse(name, &it.verifiers).ok());
        let mut users = self.users.lock();
        // The map is cloned only while authentication shares it, so a series of changes costs one clone.
        let map = Arc::make_mut(&mut users.added.users);
        let is_removed = match user {
            Some(user) => {
                map.insert(name.into(), Arc::new(user));
                false
            }
            None => map.remove(name).is_some(),
        };
        users.added.version += 1;
        users.changed = true;
        drop(users);
        if is_removed {
            self.rights.note_changed(name);
        }
        None
    }

    pub(super) fn import_user(&self, row: ClusterTableRow<'_>) -> Imported {
        let SavedUser { verifiers } = serde_json::from_slice(row.value)?;
        self.check_new_users([(row.name, &verifiers[..])].into_iter())?;
        row.imported_if(true)
    }
}
