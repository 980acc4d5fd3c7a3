//! The users of a backup that the cluster has removed since. An import leaves them out. An operator can grant them access again.

use std::collections::{BTreeMap, BTreeSet};

use rumormq::admin::view::{AccessBackup, UserChange, UserDetailsPage, user_changes};
use rumormq::broker::UserEdit;

use crate::cli::client::{ApiClient, NodeApiEndpoint, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::remote::ask::{print, print_to_stderr};
use crate::cli::remote::users::USERS_API_PATH;

/// The most removed users that are named.
const NAMED_USERS_MAX: usize = 20;

/// The users of a backup.
pub(super) struct BackedUpUsers {
    /// The users with a password.
    names: BTreeSet<String>,
    /// The users that the operator wants back, with all that the backup has of them.
    wanted: BTreeMap<String, UserEdit>,
}

impl BackedUpUsers {
    pub fn new(wanted: &[String]) -> BackedUpUsers {
        let wanted = wanted.iter().map(|name| (name.clone(), UserEdit::default())).collect();
        BackedUpUsers { names: BTreeSet::new(), wanted }
    }

    /// Notes the users in a page of the backup.
    pub fn add_page(&mut self, page: &str) {
        #[derive(Default, serde::Deserialize)]
        struct AccessOfPage {
            #[serde(default)]
            access: Vec<AccessBackup>,
        }
        // The node has taken the page, so it is valid.
        let rows = serde_json::from_str::<AccessOfPage>(page).unwrap_or_default().access;
        for row in rows.iter().filter_map(|row| UserEdit::of_backup_row(&row.key, &row.value)) {
            self.names.extend((!row.verifiers.is_empty()).then(|| row.name.clone()));
            self.wanted.get_mut(&row.name).into_iter().for_each(|user| user.merge(row.clone()));
        }
    }

    /// Adds the wanted users again, and names the other removed ones. Call it after the import.
    pub fn finish(mut self, target: &NodeApiEndpoint) -> Result<(), CommandFailure> {
        if let Some(name) = self.wanted.keys().find(|name| !self.names.contains(*name)) {
            return Err(CommandFailure::Usage(format!("the backup has no user {name:?} with a password")));
        }
        if self.names.is_empty() {
            return Ok(());
        }
        let client = ApiClient { target: target.clone(), json: false };
        let present = client.all::<UserDetailsPage>(USERS_API_PATH, &[])?.users;
        for present in present.iter().filter(|it| it.user.password || it.user.scram) {
            self.names.remove(&present.user.name);
        }
        for (name, UserEdit { verifiers, roles, disabled, max_connections, .. }) in self.wanted {
            let shown = name.escape_debug().to_string();
            if !self.names.remove(&name) {
                print(&format!("{shown} exists, and is not changed"))?;
                continue;
            }
            let changes = user_changes(vec![UserChange::default().with(|it| {
                (it.name, it.verifiers) = (name, verifiers);
                (it.roles, it.disabled, it.max_connections) = (roles, disabled, max_connections);
            })]);
            target.patch(USERS_API_PATH, &serialize_api_response(&changes)?)?;
            print(&format!("{shown} is added again, with the password and the rights of the backup"))?;
        }
        if !self.names.is_empty() {
            let named = Vec::from_iter(self.names.iter().take(NAMED_USERS_MAX).map(|it| format!("{it:?}")));
            let more = Some(self.names.len() - named.len()).filter(|count| *count > 0);
            print_to_stderr(&format!(
                "rumormq: these users were removed after the backup, and stay removed: {}{}; --restore-user NAME adds one again",
                named.join(", "),
                more.map(|count| format!(" and {count} more")).unwrap_or_default()
            ));
        }
        Ok(())
    }
}
