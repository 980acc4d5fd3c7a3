//! Saves which shared subscriptions have members on other nodes. If such a node stays down after a restart of the whole
//! cluster, no other node knows its members, but messages still have to wait for them.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use parking_lot::Mutex;
use rumormq_custody::NodePhase;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};

use super::BrokerStorage;
use super::entries::{for_each_raw, write};

/// The table of groups that have members on other nodes. The key is the shared subscription, and the value is empty.
const GROUPS_WITH_REMOTE_MEMBERS_TABLE: StoreTable = StoreTable("groups");

/// The groups that the disk lists as having members on other nodes, and the groups to check again. No other lock is
/// taken while either lock is held.
#[derive(Default)]
pub(super) struct SavedGroupsWithRemoteMembers {
    saved: Mutex<BTreeSet<SubscriptionFilter>>,
    changed: Mutex<BTreeSet<SubscriptionFilter>>,
}

impl BrokerStorage {
    /// Notes that the members of a group on another node have changed.
    pub(in crate::broker) fn note_remote_members_changed(&self, group: &SubscriptionFilter) {
        if self.unsaved.has_disk.load(Ordering::Relaxed) {
            self.unsaved.groups.changed.lock().insert(group.clone());
        }
    }

    pub(super) fn restore_groups(&self, state: &StateFile, unreadable: &mut usize) -> Result<(), StoreError> {
        let mut groups = BTreeSet::new();
        for_each_raw(state, GROUPS_WITH_REMOTE_MEMBERS_TABLE, unreadable, |key, _| {
            groups.insert(postcard::from_bytes::<SubscriptionFilter>(key).ok()?);
            Some(())
        })?;
        self.context.cluster().inspect(|cluster| cluster.catch_all.restore_groups(&groups));
        self.unsaved.groups.changed.lock().extend(groups.iter().cloned());
        *self.unsaved.groups.saved.lock() = groups;
        Ok(())
    }

    /// Adds to `changes` the groups that have got their first member on another node, or have lost the last one.
    pub(super) fn collect_remote_group_changes(&self, changes: &mut StoreChanges) {
        if self.context.phase() < NodePhase::Serving {
            return;
        }
        let SavedGroupsWithRemoteMembers { saved, changed } = &self.unsaved.groups;
        let changed = std::mem::take(&mut *changed.lock());
        for group in changed {
            let has_peers = group
                .share
                .as_ref()
                .and_then(|name| self.router.group(name, &group.filter))
                .is_some_and(|it| !it.peers().is_empty());
            let key = write(&group);
            let is_changed = if has_peers { saved.lock().insert(group) } else { saved.lock().remove(&group) };
            if is_changed {
                changes.set(GROUPS_WITH_REMOTE_MEMBERS_TABLE, &key, has_peers.then(Vec::new));
            }
        }
    }
}
