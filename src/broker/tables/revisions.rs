//! The revisions of the cluster's configuration in the replicated set.
//!
//! Each revision has a key of its own, and names those that it replaces. So two revisions from the two sides of a
//! partition both survive, and the nodes merge them. If both change one table, the later one wins, and the other one is
//! reported until a further revision replaces it.
//!
//! A revision that is replaced moves from `config/ID` to `revision/ID`. Under that key it is never in force, not even for
//! the moment in which a returning node has it and lacks its successor.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_machine::clock;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use super::ClusterTables;
use super::catalog::{ClusterTableRow, Imported};

/// The prefix of the keys of revisions.
pub(super) const CONFIG_REVISION_KEY_PREFIX: &str = "config/";
/// The prefix of the keys of replaced revisions.
pub(super) const REPLACED_REVISION_KEY_PREFIX: &str = "revision/";

/// One version of the cluster's configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ClusterConfigRevision {
    /// When the revision was made, in milliseconds since 1970. Always later than the revisions that it replaces.
    pub at_ms: u64,
    /// The author of the revision.
    pub by: String,
    /// The authenticated operator.
    pub operator: String,
    /// A readable summary of the settings and tables that the revision adds, changes and removes.
    pub changes: String,
    /// For a rollback, the identifier of the earlier revision whose text is restored.
    pub restores: Option<String>,
    /// The node on which the revision was made.
    pub node: String,
    /// The identifiers of the revisions that this one replaces: those that its node had when it was made.
    pub replaces: Vec<String>,
    /// The identifiers of revisions that were merged into this one only in part, because later changes conflicted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub overrides: Vec<String>,
    /// The text, in TOML.
    pub text: String,
}

/// The revisions that a node has, by their identifiers.
#[derive(Debug, Default)]
pub(super) struct ConfigRevisionTable {
    all: Mutex<BTreeMap<String, Arc<ClusterConfigRevision>>>,
    replaced: Mutex<BTreeMap<String, Arc<ClusterConfigRevision>>>,
    changed: Notify,
}

impl ClusterConfigRevision {
    /// The most revisions that are kept, with the one in force.
    pub const KEPT: usize = 50;

    /// Returns the identifier of the revision that was in force before this revision.
    pub fn previous(&self) -> Option<&str> {
        self.replaces.iter().max().map(String::as_str)
    }

    /// Returns the revision's identifier. Identifiers sort by time.
    pub fn id(&self) -> String {
        format!("{:011x}{:05x}", self.at_ms, crc32fast::hash(self.node.as_bytes()) >> 12)
    }
}

impl ConfigRevisionTable {
    /// Stores the revision in an entry of the replicated set. An empty value removes the revision.
    pub fn show(&self, key: &[u8], value: &[u8]) {
        let Ok(key) = std::str::from_utf8(key) else { return };
        let (id, table) = match (
            key.strip_prefix(CONFIG_REVISION_KEY_PREFIX),
            key.strip_prefix(REPLACED_REVISION_KEY_PREFIX),
        ) {
            (Some(id), _) => (id, &self.all),
            (_, Some(id)) => (id, &self.replaced),
            _ => return,
        };
        match serde_json::from_slice(value) {
            Ok(revision) => table.lock().insert(id.to_owned(), Arc::new(revision)),
            Err(_) => table.lock().remove(id),
        };
        self.changed.notify_one();
    }

    fn current(&self) -> Vec<Arc<ClusterConfigRevision>> {
        let all = self.all.lock();
        let is_replaced = |id: &String| all.values().any(|later| later.replaces.contains(id));
        all.iter().rev().filter(|(id, _)| !is_replaced(id)).map(|(_, revision)| revision.clone()).collect()
    }
}

impl ClusterTables {
    pub(super) fn apply_revision(&self, row: ClusterTableRow<'_>) -> Option<u64> {
        self.revisions.show(row.key.as_bytes(), row.value);
        None
    }

    /// Returns the row for a backup, if its revision is in force.
    pub(super) fn export_revision(&self, row: ClusterTableRow<'_>) -> Option<String> {
        row.text().filter(|_| self.revisions().first().is_some_and(|it| it.id() == row.name))
    }

    /// Imports a revision into a cluster that has none. It keeps its identifier, so any revision that has replaced it still wins.
    pub(super) fn import_revision(&self, row: ClusterTableRow<'_>) -> Imported {
        let ClusterConfigRevision { text, by, at_ms, node, .. } = serde_json::from_slice(row.value)?;
        let revision = ClusterConfigRevision {
            text,
            by,
            at_ms,
            node,
            changes: "imported from a backup".to_owned(),
            ..ClusterConfigRevision::default()
        };
        let key = &format!("{CONFIG_REVISION_KEY_PREFIX}{}", revision.id());
        ClusterTableRow { key, value: &super::to_json(&revision), ..row }
            .imported_if(self.revisions().is_empty())
    }

    /// Returns the revision in force, followed by concurrent, older revisions that nothing has replaced yet.
    pub fn revisions(&self) -> Vec<Arc<ClusterConfigRevision>> {
        self.revisions.current()
    }

    /// Resolves when the revisions may have changed. Only one task waits for this.
    pub async fn revisions_changed(&self) {
        self.revisions.changed.notified().await;
    }

    /// Returns the revisions that are kept, the latest first.
    pub fn kept_revisions(&self) -> Vec<Arc<ClusterConfigRevision>> {
        let mut all = self.revisions.replaced.lock().clone();
        all.extend(self.revisions.all.lock().clone());
        all.into_values().rev().collect()
    }

    /// Replaces all revisions by a new one, on all nodes. The draft gets its time, its node and its predecessors here.
    pub fn revise(&self, draft: ClusterConfigRevision) {
        let known = self.revisions.all.lock().clone();
        let at_ms = known
            .values()
            .map(|revision| revision.at_ms.saturating_add(1))
            .fold(clock::cluster_ms(), u64::max);
        let node = self.context.node_name().to_owned();
        let revision =
            ClusterConfigRevision { at_ms, node, replaces: known.keys().cloned().collect(), ..draft };
        self.write_revision(&revision);
    }

    /// Adds a revision on all nodes, in place of those that it replaces.
    pub fn write_revision(&self, revision: &ClusterConfigRevision) {
        let mut known = self.revisions.all.lock().clone();
        known.retain(|id, _| revision.replaces.contains(id));
        self.write(&format!("{CONFIG_REVISION_KEY_PREFIX}{}", revision.id()), Some(&revision));
        for (id, former) in known {
            self.write(&format!("{REPLACED_REVISION_KEY_PREFIX}{id}"), Some(&former));
            self.write(&format!("{CONFIG_REVISION_KEY_PREFIX}{id}"), None::<&()>);
        }
        let oldest: Vec<_> = self
            .revisions
            .replaced
            .lock()
            .keys()
            .rev()
            .skip(ClusterConfigRevision::KEPT - 1)
            .cloned()
            .collect();
        oldest.iter().for_each(|id| self.write(&format!("{REPLACED_REVISION_KEY_PREFIX}{id}"), None::<&()>));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_later_side_of_a_split_wins_in_any_order() {
        let made = |at_ms, node: &str, replaces: &[&ClusterConfigRevision]| {
            let replaces = replaces.iter().map(|it| it.id()).collect();
            ClusterConfigRevision {
                at_ms,
                node: node.to_owned(),
                replaces,
                ..ClusterConfigRevision::default()
            }
        };
        let base = made(1, "a", &[]);
        let (one, other) = (made(2, "a", &[&base]), made(3, "b", &[&base]));
        for order in [[&base, &one, &other], [&other, &one, &base], [&one, &base, &other]] {
            let revisions = ConfigRevisionTable::default();
            for revision in order {
                let value = serde_json::to_vec(revision).expect("JSON");
                revisions.show(format!("{CONFIG_REVISION_KEY_PREFIX}{}", revision.id()).as_bytes(), &value);
            }
            assert_eq!(revisions.current(), [Arc::new(other.clone()), Arc::new(one.clone())]);
        }
    }
}
