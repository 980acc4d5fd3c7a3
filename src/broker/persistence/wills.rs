//! Saves wills apart from their sessions, so that they are published if their node crashes. This covers clients without
//! a persistent session, and all clients if sessions are not replicated.
//!
//! Such a will is saved when the client connects, and removed when the connection ends. A node that finds one, in its
//! own data directory or in the replica of a lost node, publishes it unless the client has connected since.

use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::{HeldWill, NodePhase};
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};
use serde::{Deserialize, Serialize};

use super::BrokerStorage;
use super::entries::{decode_number_key, for_each_decoded_entry, write};
use crate::broker::client::{Client, ClientState};
use crate::broker::record::{PendingWill, WillSnapshot};

/// A [`SavedWill`] by the number of the session.
pub(super) const WILLS_TABLE: StoreTable = StoreTable("wills");
/// The least time that a client has to reconnect after its node restarts from a crash, before its will is published.
const WILL_DELAY_AFTER_CRASH_MIN: Duration = Duration::from_secs(10);

/// A client's will without its session.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedWill {
    pub client: String,
    /// The claim with which the client was connected.
    pub claim: u64,
    pub will: WillSnapshot,
}

/// Wills that are published unless their clients connect in time.
#[derive(Default)]
pub(in crate::broker) struct OrphanedWills {
    wills: Mutex<Vec<OrphanedWill>>,
}

struct OrphanedWill {
    due: Instant,
    client: Box<str>,
    claim: Stamp,
    will: PendingWill,
    /// The will's number on this node's disk.
    on_disk: u64,
}

impl SavedWill {
    pub(super) fn of(client: &Client, state: &ClientState, now: Instant) -> Option<SavedWill> {
        let will = state.will_snapshot(now)?;
        Some(SavedWill { client: client.id().to_owned(), claim: client.last_claim().0, will })
    }

    fn into_orphan(self, on_disk: u64, now: Instant) -> Option<OrphanedWill> {
        let will = self.will.into_pending(now)?;
        let due = now + WILL_DELAY_AFTER_CRASH_MIN.max(will.delay);
        Some(OrphanedWill { due, client: self.client.into(), claim: Stamp(self.claim), will, on_disk })
    }
}

impl BrokerStorage {
    /// Restores the wills that an earlier incarnation has left, and gives their clients time to connect again. Returns
    /// the highest number of a will.
    pub(super) fn restore_wills(&self, state: &StateFile, unreadable: &mut usize) -> Result<u64, StoreError> {
        let (now, mut last) = (clock::now(), 0);
        for_each_decoded_entry(state, WILLS_TABLE, unreadable, |number, saved: SavedWill| {
            let number = decode_number_key(number)?;
            last = last.max(number);
            self.orphaned_wills.wills.lock().push(saved.into_orphan(number, now)?);
            Some(())
        })?;
        Ok(last)
    }

    /// Returns whether any will that was restored from the disk still waits to be published.
    pub(in crate::broker) fn has_orphaned_wills(&self) -> bool {
        !self.orphaned_wills.wills.lock().is_empty()
    }

    /// Drops each will that was restored without a session and for which `goes` returns `true`.
    pub(in crate::broker) fn drop_orphaned_wills(&self, goes: impl Fn(HeldWill<'_>, &PendingWill) -> bool) {
        let goes = |it: &mut OrphanedWill| {
            let OrphanedWill { client, claim, will, .. } = &*it;
            let (claim, delay) = (*claim, will.delay);
            goes(
                HeldWill { client, connected: claim, claim, delay, is_persistent: false, is_orphan: true },
                will,
            )
        };
        for will in self.orphaned_wills.wills.lock().extract_if(.., goes) {
            self.unsaved.sessions.note_will_obsolete(will.on_disk);
        }
    }

    /// Publishes the restored wills whose clients have not connected in time.
    pub(in crate::broker) fn publish_orphaned_wills(
        &self,
        now: Instant,
        mut publish: impl FnMut(&str, Stamp, PendingWill) -> bool,
    ) {
        let due: Vec<OrphanedWill> = {
            let mut wills = self.orphaned_wills.wills.lock();
            if wills.is_empty() || self.context.phase() < NodePhase::Serving {
                return;
            }
            wills.extract_if(.., |will| will.due <= now).collect()
        };
        for OrphanedWill { client, claim, will, on_disk, .. } in due {
            self.context.activity.note();
            self.unsaved.sessions.note_will_obsolete(on_disk);
            publish(&client, claim, will);
        }
    }
}

/// Writes a client's will, or removes it.
pub(super) fn put_will(number: u64, will: Option<SavedWill>, changes: &mut StoreChanges) {
    changes.set(WILLS_TABLE, &number.to_be_bytes(), will.map(|will| write(&will)));
}
