//! Applies the cluster's users and their rights to this node's access control.

use std::collections::BTreeSet;

use rumormq_access::Identity;
use std::sync::Arc;

use super::ClientAccessControl;
use crate::broker::tables::{UserEdit, UserRefused};

impl ClientAccessControl {
    /// Checks that added users can log in on this node.
    ///
    /// # Errors
    /// The node asks no client for a password.
    pub fn check_password_login_enabled(&self) -> Result<(), UserRefused> {
        self.access().checks_passwords().then_some(()).ok_or(UserRefused::NoPasswords)
    }

    /// Returns the roles in these changes that no access rule of this node names.
    pub fn unknown_roles(&self, edits: &[UserEdit]) -> BTreeSet<String> {
        let access = self.access();
        let (known, given) = (access.roles(), edits.iter().flat_map(|edit| edit.roles.iter().flatten()));
        given.filter(|role| !known.contains(role.as_str())).cloned().collect::<BTreeSet<_>>()
    }

    /// Returns whether this node's password file has a user.
    pub fn is_in_password_file(&self, name: &str) -> bool {
        self.access().has_password(name)
    }

    /// Returns whether a client's user is disabled, or was removed after the client had given its password.
    pub(crate) fn is_locked_out(&self, identity: &Identity) -> bool {
        identity.username().is_some()
            && (self.tables.rights.of(identity.username(), |rights| rights.is_disabled) == Some(true)
                || self.access.read().is_removed(identity))
    }

    /// Disconnects the clients of users that the password file has no longer. It looks at every connected client.
    pub fn end_removed_users(&self) {
        self.sessions.awake().for_each(|client| _ = self.end_if_banned(client.id(), &client.lock()));
    }

    /// Lets clients log in with the present users, if these have changed.
    pub fn apply_users(&self) {
        // A caller that finds no change must not return while another one is still applying it.
        let _applying = self.applying_users.lock();
        if let Some(added) = self.tables.take_changed_users() {
            let mut access = self.access.write();
            *access = Arc::new(access.with_added(added));
        }
    }
}
