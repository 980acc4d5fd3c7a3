//! Users that operators add and remove while the nodes run. All nodes have them.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use super::Permissions;
use super::replicated_access::{SavedUser, USER, UserRefused};
use super::user_rights::{UserEdit, UserRights, UsersRefused};
use crate::access::password::file::User;
use crate::access::{Identity, Roles};
use crate::thin::ThinCollect;

impl Permissions {
    /// Adds a user on all nodes, or replaces the verifiers of one. They have the format of a password file.
    ///
    /// # Errors
    /// The user is not valid, or cannot log in, or there are too many.
    pub fn add_user(&self, name: &str, verifiers: Vec<String>) -> Result<(), UserRefused> {
        self.check_new_users([(name, &verifiers[..])].into_iter())?;
        self.write_access(&format!("{USER}{name}"), Some(&SavedUser { verifiers }));
        tracing::info!(name, "a user is added on all nodes");
        Ok(())
    }

    /// Changes users on all nodes. Returns the roles among the changes that no access rule of this node names.
    ///
    /// # Errors
    /// A change is not valid, or there would be too many users. Then none is changed.
    pub fn change_users(&self, edits: Vec<UserEdit>) -> Result<Vec<String>, UsersRefused> {
        edits.iter().try_for_each(UserEdit::check)?;
        self.check_new_users(
            edits.iter().filter(|it| !it.verifiers.is_empty()).map(|it| (&*it.name, &it.verifiers[..])),
        )?;
        let (rights, max) = (&self.replicated.rights, self.context.limits().max_users);
        let gains_rights = |edit: &&UserEdit| {
            edit.entries().any(|(_, value)| value.is_some()) && rights.of(Some(&edit.name), |_| ()).is_none()
        };
        let new = edits.iter().filter(gains_rights).count();
        if new > 0 && rights.len() + new > max {
            return Err(UserRefused::Full(max).into());
        }
        let access = self.access();
        let (known, given) = (access.roles(), edits.iter().flat_map(|edit| edit.roles.iter().flatten()));
        let unknown: BTreeSet<String> =
            given.filter(|role| !known.contains(role.as_str())).cloned().collect_set();
        for edit in edits {
            // A new user must not be able to connect before it has its limits.
            self.write_rights(&edit);
            if !edit.verifiers.is_empty() {
                self.write_access(
                    &format!("{USER}{}", edit.name),
                    Some(&SavedUser { verifiers: edit.verifiers }),
                );
            }
        }
        Ok(unknown.into_iter().collect())
    }

    fn check_new_users<'a>(
        &self,
        users: impl Iterator<Item = (&'a str, &'a [String])>,
    ) -> Result<(), UserRefused> {
        let (max, added, mut new) =
            (self.context.limits().max_users, self.replicated.users(), HashSet::new());
        for (name, verifiers) in users {
            User::parse(name, verifiers)?;
            if !self.access().checks_passwords() {
                return Err(UserRefused::NoPasswords);
            }
            if !added.contains_key(name) && new.insert(name) && added.len() + new.len() > max {
                return Err(UserRefused::Full(max));
            }
        }
        Ok(())
    }

    fn write_rights(&self, edit: &UserEdit) {
        for (key, value) in edit.entries() {
            if value.is_some() || self.back_up_access(&key).is_some() {
                self.write_access(&key, value.as_ref());
            }
        }
    }

    /// Removes a user that was added, and the rights of that name. Returns `false` if there is neither. A user in the
    /// password file stays there.
    pub fn remove_user(&self, name: &str) -> bool {
        let (is_added, has_rights) =
            (self.replicated.users().contains_key(name), self.rights_of(name).is_some());
        if is_added {
            self.write_access(&format!("{USER}{name}"), None::<&SavedUser>);
            tracing::info!(name, "a user is removed on all nodes");
        }
        self.write_rights(&UserEdit::without_rights(name));
        is_added || has_rights
    }

    /// Returns a user that was added.
    pub fn added_user(&self, name: &str) -> Option<Arc<User>> {
        self.replicated.users().get(name).cloned()
    }

    /// Returns whether a user was added, or is in the password file.
    pub fn has_password(&self, name: &str) -> bool {
        self.added_user(name).is_some() || self.access().has_password(name)
    }

    /// Returns the rights of a user, if it has any.
    pub fn rights_of(&self, name: &str) -> Option<UserRights> {
        self.replicated.rights.of(Some(name), UserRights::clone)
    }

    /// Calls `visit` with the name of each user that has rights, in no order.
    pub fn for_each_user_with_rights(&self, visit: impl FnMut(&str)) {
        self.replicated.rights.for_each(visit);
    }

    /// Returns whether there are sessions that may lack the present rights of their users.
    pub fn has_changed_rights(&self) -> bool {
        self.replicated.rights.has_changed()
    }

    /// Returns the users whose rights have changed since the last call.
    pub(crate) fn take_changed_rights(&self) -> HashSet<Arc<str>> {
        self.replicated.rights.take_changed()
    }

    pub(super) fn roles_of(&self, user: Option<&str>) -> Roles {
        self.replicated.rights.of(user, |rights| rights.roles.clone()).unwrap_or_default()
    }

    pub(super) fn is_disabled(&self, identity: &Identity) -> bool {
        identity.username().is_some()
            && self.replicated.rights.of(identity.username(), |rights| rights.is_disabled) == Some(true)
    }

    /// Calls `visit` with each user that was added, in no order.
    pub fn for_each_added_user(&self, mut visit: impl FnMut(&str, &User)) {
        self.replicated.users().iter().for_each(|(name, user)| visit(name, user));
    }

    /// Lets clients log in with the present users, if these have changed.
    pub fn apply_users(&self) {
        // A caller that finds no change must not return while another one is still applying it.
        let _applying = self.replicated.applying_users.lock();
        if let Some(added) = self.replicated.take_changed_users() {
            let mut access = self.access.write();
            *access = Arc::new(access.with_added(added));
        }
    }
}
