//! Reads the operators' decisions about access from the state of a node that does not run.

use rumormq_storage::store::{StateFile, StoreChanges, StoreError};

use super::ACCESS_ENTRIES_TABLE;
use super::restore::entries;
use crate::broker::tables::{AccessRowKind, ClusterConfigRevision};

/// The stored users, operators, bans, edges, invitations and revisions of the configuration, including withdrawn ones.
#[derive(Default)]
pub struct AccessDecisions {
    /// The number of their rows.
    pub count: usize,
    /// The keys and values of the users and bans, as a backup has them.
    pub users_and_bans: Vec<(String, String)>,
    /// The text of the latest revision.
    pub configuration: Option<String>,
    /// The changes that remove all rows from the state.
    pub removal: StoreChanges,
}

impl AccessDecisions {
    /// Reads the decisions.
    pub fn read(state: &StateFile) -> Result<AccessDecisions, StoreError> {
        let (mut all, mut revisions) = (AccessDecisions::default(), Vec::<ClusterConfigRevision>::new());
        for (key, value, _) in entries(state, ACCESS_ENTRIES_TABLE, &mut 0)? {
            let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
            match AccessRowKind::of(&text(&key)) {
                AccessRowKind::Record => continue,
                AccessRowKind::UserOrBan if !value.is_empty() => {
                    all.users_and_bans.push((text(&key), text(&value)))
                }
                AccessRowKind::Revision => revisions.extend(serde_json::from_slice(&value)),
                AccessRowKind::UserOrBan | AccessRowKind::OtherDecision => {}
            }
            all.count += 1;
            all.removal.remove(ACCESS_ENTRIES_TABLE, &key);
        }
        all.configuration = revisions.into_iter().max_by_key(|it| it.at_ms).map(|it| it.text);
        Ok(all)
    }
}
