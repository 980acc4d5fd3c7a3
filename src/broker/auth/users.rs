//! Users that operators add and remove while the nodes run. All nodes have them.

use std::sync::Arc;

use super::Permissions;
use super::replicated_access::{SavedUser, USER, UserRefused};
use crate::access::password::file::User;

impl Permissions {
    /// Adds a user on all nodes, or replaces the verifiers of one. They have the format of a password file.
    ///
    /// # Errors
    /// The user is not valid, or cannot log in, or there are too many.
    pub fn add_user(&self, name: &str, verifiers: Vec<String>) -> Result<(), UserRefused> {
        User::parse(name, &verifiers)?;
        if !self.access().checks_passwords() {
            return Err(UserRefused::NoPasswords);
        }
        let (max, users) = (self.context.limits().max_users, self.replicated.users());
        if users.len() >= max && !users.contains_key(name) {
            return Err(UserRefused::Full(max));
        }
        self.write_access(&format!("{USER}{name}"), Some(&SavedUser { verifiers }));
        tracing::info!(name, "a user is added on all nodes");
        Ok(())
    }

    /// Removes a user that was added. Returns `false` if there is none. A user in the password file is not affected.
    pub fn remove_user(&self, name: &str) -> bool {
        let is_known = self.replicated.users().contains_key(name);
        if is_known {
            self.write_access(&format!("{USER}{name}"), None::<&SavedUser>);
            tracing::info!(name, "a user is removed on all nodes");
        }
        is_known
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
