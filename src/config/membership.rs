//! The defaults of a node that makes its cluster with `new_cluster`, or joins it by invitation.

use std::net::Ipv6Addr;

use rumormq_storage::store::StoredMembership;

use super::validate::invalid_field_error;
use super::{Authenticator, Config, ConfigError, PasswordFile};

impl Config {
    /// Returns whether the node keeps its name in its data directory, and its cookie unless the operator gives one.
    #[doc(hidden)]
    pub fn stores_name_and_cookie(&self) -> bool {
        self.new_cluster || self.invite_file.is_some() || self.has_membership
    }

    /// Takes the stored names, unless the operator has given others.
    pub(crate) fn adopt_stored_names(&mut self, stored: &StoredMembership) {
        self.has_generated_name |= self.node.is_none();
        self.node.get_or_insert_with(|| stored.node.clone());
        if self.cluster_name == Config::default().cluster_name {
            self.cluster_name.clone_from(&stored.cluster_name);
        }
    }

    /// Changes the defaults, if this is such a node. It reads the data directory.
    pub(super) fn apply_stored_membership(
        &mut self,
        is_given: impl Fn(&str) -> bool,
    ) -> Result<(), ConfigError> {
        let Some(dir) = &self.data_dir else { return Ok(()) };
        if !self.stores_name_and_cookie() && StoredMembership::is_join_unfinished(dir) {
            let reason = "the node has not finished joining its cluster: give --invite-file again, or empty the directory";
            return Err(invalid_field_error("data_dir", reason.to_owned()));
        }
        if let Some(stored) =
            StoredMembership::peek(dir).map_err(|it| invalid_field_error("data_dir", it.to_string()))?
        {
            self.has_membership = true;
            self.adopt_stored_names(&stored);
        }
        if !self.stores_name_and_cookie() {
            return Ok(());
        }
        (self.has_generated_name, self.finds_members) = (!is_given("node"), true);
        if !is_given("cluster") {
            self.cluster.set_ip(Ipv6Addr::UNSPECIFIED.into());
        }
        if !is_given("mqtt") && !self.listeners_with_settings()[0].has_table() {
            self.mqtt.set_ip(Ipv6Addr::UNSPECIFIED.into());
        }
        // With an empty password file, only the users of the cluster may connect.
        if self.authenticators.iter().any(|it| matches!(it, Authenticator::Password | Authenticator::Scram)) {
            self.password_file.get_or_insert_with(|| PasswordFile::default().into());
        }
        Ok(())
    }

    /// Returns the first setting that does not fit `new_cluster` or `invite_file`.
    pub(super) fn mistake_in_membership(&self) -> Option<ConfigError> {
        let is_invited = self.invite_file.is_some();
        let reason = if !is_invited && !self.new_cluster {
            return None;
        } else if self.data_dir.is_none() {
            "the node keeps its name and its cookie on disk: give --data-dir DIR, and not --in-memory"
        } else if is_invited && !self.cookies.is_empty() {
            "an invited node gets the cookie from its cluster: remove --cookie-file or RUMORMQ_COOKIE"
        } else if self.node.is_none() && self.cluster_tls_certificate_file.is_some() {
            "the certificate for other nodes has to name this node: give --node NAME@HOST"
        } else {
            return None;
        };
        Some(invalid_field_error(if is_invited { "invite_file" } else { "new_cluster" }, reason.to_owned()))
    }
}
