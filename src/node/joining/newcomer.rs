//! Prepares the data directory of a node that has run alone, and now joins a cluster by invitation.
//!
//! Its sessions and messages join with it. Its decisions about access do not: they would count on all members, and let in
//! users, operators and edges that the cluster has never admitted. A part of them is kept in files for the operator.

use std::sync::Arc;

use rumormq_storage::store::{DataDir, FsyncMode, StateFile, StoreError};
use serde_json::json;

use crate::broker::AccessDecisions;

/// The file with the users and bans, for `rumormq import backup`.
const FORMER_USERS_FILE: &str = "before-joining.backup";
/// The file with the configuration, for `rumormq apply`.
const FORMER_CONFIG_FILE: &str = "before-joining.toml";

/// Moves the node's decisions about access out of its state. After a crash, this can be repeated.
pub(super) fn set_access_decisions_aside(dir: &Arc<DataDir>) -> Result<(), StoreError> {
    if !StateFile::exists(dir) {
        return Ok(());
    }
    let state = StateFile::open(dir.clone(), FsyncMode::Yes)?;
    for damage in state.damage() {
        tracing::error!(%damage, "the data directory is damaged, and the node goes on without what was hit: check the disk");
    }
    let AccessDecisions { count, users_and_bans, configuration, removal } = AccessDecisions::read(&state)?;
    if count == 0 {
        return Ok(());
    }
    let mut advice = String::new();
    if !users_and_bans.is_empty() {
        let access =
            Vec::from_iter(users_and_bans.iter().map(|(key, value)| json!({"key": key, "value": value})));
        let backup = format!("{}\n{}\n", json!({"rumormq_backup": 1}), json!({"access": access}));
        dir.replace(FORMER_USERS_FILE, backup.as_bytes())?;
        let path = dir.path().join(FORMER_USERS_FILE);
        advice +=
            &format!("; `rumormq import backup {}` adds its users and bans to the cluster", path.display());
    }
    if let Some(text) = configuration {
        dir.replace(FORMER_CONFIG_FILE, text.as_bytes())?;
        let path = dir.path().join(FORMER_CONFIG_FILE);
        advice += &format!("; {} has its configuration, for `rumormq apply`", path.display());
    }
    state.write(&removal)?;
    tracing::warn!(
        "the node joins with its sessions and messages, but without the users, operators, bans, edges, invitations and \
         configuration from its time alone{advice}"
    );
    Ok(())
}
