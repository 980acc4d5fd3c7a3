//! The wills of clients whose node crashes, while no other node knows that they were connected. This is about clients
//! whose sessions end with their connections, and about all clients if sessions are not copied to another node.
//!
//! Such a will is stored when the client connects, and removed when the connection ends. A node that finds one, in its
//! own data directory or in the copy of a lost node, publishes it unless the client has connected since.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::Stamp;
use serde::{Deserialize, Serialize};

use super::entries::{for_each, read_number, write};
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::handover::PortableWill;
use crate::broker::sessions::{PendingWill, SessionRecord, TimerKey};
use crate::broker::{Broker, Sessions};
use crate::machine::clock;
use crate::session::Session;
use crate::store::{Changes, StateFile, StoreError, Table};

/// A [`SavedWill`] by the number of the session.
pub(super) const WILLS: Table = Table("wills");
/// How long clients have to connect again after a crash.
const GRACE: Duration = Duration::from_secs(10);

/// A client's will without its session.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedWill {
    pub client: String,
    /// The claim with which the client was connected.
    pub claim: u64,
    pub will: PortableWill,
}

/// How long after its start a node waits for another node that has published its wills to say so.
const TOLD_WITHIN: Duration = Duration::from_secs(3);
/// How long the wills of restored sessions are listed for that.
const LISTED_FOR: Duration = Duration::from_secs(60);

/// Wills that are published unless their clients connect in time.
#[derive(Default)]
pub(in crate::broker) struct OrphanedWills {
    wills: Mutex<Vec<OrphanedWill>>,
    /// The wills of restored sessions. The sessions have them.
    of_sessions: Mutex<Vec<RestoredWill>>,
}

impl OrphanedWills {
    /// Returns whether no will is left.
    pub(in crate::broker) fn are_over(&self) -> bool {
        self.wills.lock().is_empty()
    }
}

struct RestoredWill {
    client: Weak<Client>,
    timer: TimerKey,
    listed_until: Instant,
}

struct OrphanedWill {
    due: Instant,
    client: Box<str>,
    claim: Stamp,
    will: PendingWill,
    /// The will's number, if it is on this node's disk.
    on_disk: Option<u64>,
}

impl SavedWill {
    pub(super) fn of(client: &Client, state: &ClientState, now: Instant) -> Option<SavedWill> {
        let will = state.portable_will(now)?;
        Some(SavedWill { client: client.id().to_owned(), claim: client.last_claim().0, will })
    }

    fn into_orphan(self, on_disk: Option<u64>, grace: Duration, now: Instant) -> Option<OrphanedWill> {
        let will = self.will.into_pending(now)?;
        let due = now + grace.max(will.delay);
        Some(OrphanedWill { due, client: self.client.into(), claim: Stamp(self.claim), will, on_disk })
    }
}

impl Sessions {
    /// Restores the wills that an earlier start has left, and gives their clients time to connect again. Returns the
    /// highest number of a will.
    pub(super) fn restore_wills(&self, state: &StateFile, unreadable: &mut usize) -> Result<u64, StoreError> {
        let (now, mut last) = (clock::now(), 0);
        for_each(state, WILLS, unreadable, |number, saved: SavedWill| {
            let number = read_number(number)?;
            last = last.max(number);
            self.orphaned_wills.wills.lock().push(saved.into_orphan(Some(number), GRACE, now)?);
            Some(())
        })?;
        Ok(last)
    }

    /// Takes over the wills of a lost node, and gives their clients time to connect again.
    pub(super) fn adopt_wills(&self, wills: Vec<SavedWill>, grace: Duration) {
        let now = clock::now();
        let wills = wills.into_iter().filter_map(|will| will.into_orphan(None, grace, now));
        self.orphaned_wills.wills.lock().extend(wills);
    }

    /// Sets the timer for the will of a restored session. It is published at `due`, or shortly after, because another node may
    /// have published it.
    pub(in crate::broker) fn set_restored_will_timer(
        &self,
        client: &Arc<Client>,
        state: &mut ClientState,
        due: Instant,
        now: Instant,
    ) {
        self.set_will_timer(client, state, due.max(now + TOLD_WITHIN));
        if let Some(timer) = state.record.timers.will {
            let restored =
                RestoredWill { client: Arc::downgrade(client), timer, listed_until: now + LISTED_FOR };
            self.orphaned_wills.of_sessions.lock().push(restored);
        }
    }
}

impl Broker {
    /// Drops the wills that were found on disk, because another node publishes them. `of_sessions` says whether that
    /// includes those of restored sessions.
    pub(in crate::broker) fn drop_restored_wills(&self, of_sessions: bool) {
        for will in self.sessions.orphaned_wills.wills.lock().extract_if(.., |will| will.on_disk.is_some()) {
            will.on_disk.into_iter().for_each(|number| self.storage.unsaved.sessions.note_will_over(number));
        }
        if !of_sessions {
            return;
        }
        let restored = std::mem::take(&mut *self.sessions.orphaned_wills.of_sessions.lock());
        for RestoredWill { client, timer, .. } in restored {
            let Some(client) = client.upgrade() else { continue };
            let mut state = client.lock();
            // If the client has connected since, it has another will.
            if state.record.timers.will == Some(timer) {
                self.sessions.cancel_timer(state.record.timers.allocate().will.take());
                state.record.will = None;
                state.note_record_unsaved();
            }
        }
    }

    /// Publishes the wills whose clients have not connected in time.
    pub(in crate::broker) fn publish_orphaned_wills(&self, batch: &mut Batch) {
        self.sessions.orphaned_wills.of_sessions.lock().retain(|will| will.listed_until > batch.now);
        let due: Vec<OrphanedWill> = {
            let mut wills = self.sessions.orphaned_wills.wills.lock();
            if wills.is_empty() {
                return;
            }
            wills.extract_if(.., |will| will.due <= batch.now).collect()
        };
        for OrphanedWill { client, claim, will, on_disk, .. } in due {
            if let Some(number) = on_disk {
                self.storage.unsaved.sessions.note_will_over(number);
            }
            let has_connected =
                self.context.cluster.get().is_some_and(|cluster| cluster.sets.last_claim(&client) > claim);
            if !has_connected {
                let session = Session::new(self.context.limits().session.clone());
                let client = Arc::new(Client::new(&client, session, SessionRecord::default()));
                self.publish_will(&client, will, batch);
            }
        }
    }
}

/// Writes a client's will, or removes it.
pub(super) fn put_will(number: u64, will: Option<SavedWill>, changes: &mut Changes) {
    changes.set(WILLS, &number.to_be_bytes(), will.map(|will| write(&will)));
}
