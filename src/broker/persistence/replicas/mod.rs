//! The replicas that this node holds as the keeper of other nodes.
//!
//! For example, node A queues a message on `cmd/7` for the offline client `pump-7`, and sends that change to its keeper
//! B. If A is lost, B continues the session from its replica of A.
//!
//! A node sends its keeper what it would write to a disk. The keeper holds these entries unchanged in memory (`replica`)
//! and on its own disk (`kept`), and does not use them while the node is reachable. Blocks of paged-out message bodies
//! are only on the disk. `takeover` continues a lost node's work. A keeper that lacks `room` declines the blocks of
//! some `runs`.

mod kept;
mod replica;
mod room;
mod runs;
mod takeover;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::DELAYED;
use super::batches::BATCHES;
use super::bundles::BUNDLES;
use super::entries::{write, write_after};
use super::forwards::{BUFFERED, BUFFERED_RUNS, INHERITED, INHERITED_RUNS};
use super::positions::POSITIONS;
use super::sessions::{MESSAGES, PROGRESS, QUEUED, RUNS, SESSIONS};
use super::shares::{SHARED_RUNS, SHARES};
use super::wills::{SavedWill, WILLS};
use crate::broker::record::SessionSnapshotHeader;
use crate::cluster::replicas::ReplicaScope;
use crate::store::{StoreChanges, StoreTable};
pub use kept::HeldReplicas;
pub(in crate::broker) use kept::HeldReplicasLock;

/// The table of the replicas on this node. A key is the replica's number, the index of a table in [`TABLES`], and a key
/// in that table. The replica's number alone is the key of its metadata.
const KEPT: StoreTable = StoreTable("kept");
/// A table that only replicas have: the client and the claim of each will that the keeper has published, by session
/// number.
const PUBLISHED: StoreTable = StoreTable("published");
/// A table that exists only in batches sent to the keeper: new blocks of message bodies, by name.
const BLOCKS: StoreTable = StoreTable("blocks");
/// The key in [`BATCHES`] that marks a replica that has only wills ([`ReplicaScope::Wills`]).
const ONLY_WILLS: &[u8] = &[];
/// The key in [`BATCHES`] that marks a replica whose keeper was receiving its changes until the replicated node fell
/// silent.
const FOLLOWED: &[u8] = &[0];

/// The tables that are replicated to the keeper. A change names its table by the index here, and link protocol 4 knows
/// the first seven. Retained messages are left out, because every node has them.
const TABLES: [StoreTable; 19] = [
    SESSIONS,
    PROGRESS,
    QUEUED,
    MESSAGES,
    POSITIONS,
    DELAYED,
    WILLS,
    BATCHES,
    BUFFERED,
    INHERITED,
    SHARES,
    PUBLISHED,
    KEPT,
    RUNS,
    BUFFERED_RUNS,
    INHERITED_RUNS,
    BLOCKS,
    SHARED_RUNS,
    BUNDLES,
];

/// A change as it is sent: the index of its table in [`TABLES`], the key, and the value. Without a value, the key is
/// removed.
#[derive(Serialize, Deserialize)]
struct ReplicatedChange<'a>(
    u8,
    #[serde(with = "serde_bytes")] &'a [u8],
    #[serde(with = "serde_bytes", borrow)] Option<&'a [u8]>,
);

/// Returns whether any of these changes is in a table that is replicated to the keeper.
pub(super) fn are_replicated(changes: &StoreChanges) -> bool {
    TABLES.iter().any(|table| changes.has(*table))
}

/// Encodes the changes within `scope` for the keeper. Changes of the replicas that this node holds are left out.
pub fn write_changes(changes: &StoreChanges, scope: ReplicaScope) -> Vec<u8> {
    let mut bytes = Vec::new();
    for (table, key, value) in changes.iter().filter(|(table, ..)| *table != KEPT) {
        match scope {
            ReplicaScope::Sessions => append(&mut bytes, table, key, value),
            ReplicaScope::Wills if table == WILLS => append(&mut bytes, table, key, value),
            ReplicaScope::Wills if table == BATCHES => {
                append(&mut bytes, table, key, value);
                append(&mut bytes, table, ONLY_WILLS, Some(&[]));
            }
            // The keeper gets only the session's will. The key stays, because sessions and wills share one range of
            // numbers.
            ReplicaScope::Wills if table == SESSIONS => {
                append(&mut bytes, WILLS, key, value.and_then(will_of).as_deref())
            }
            ReplicaScope::Wills => {}
        }
    }
    bytes
}

/// Appends new blocks of message bodies to an encoded batch for the keeper.
pub fn write_blocks(bytes: &mut Vec<u8>, blocks: &[(u64, Bytes)]) {
    blocks.iter().for_each(|(name, block)| append(bytes, BLOCKS, &name.to_be_bytes(), Some(block)));
}

fn append(bytes: &mut Vec<u8>, table: StoreTable, key: &[u8], value: Option<&[u8]>) {
    let place = place_of(table);
    if place < u8::MAX {
        *bytes = write_after(std::mem::take(bytes), &ReplicatedChange(place, key, value));
    }
}

/// Returns the will of a saved session in the form of a will that is saved alone.
fn will_of(session: &[u8]) -> Option<Vec<u8>> {
    let SessionSnapshotHeader { client, claim, will, .. } = postcard::from_bytes(session).ok()?;
    Some(write(&SavedWill { client, claim, will: will? }))
}

/// Returns the index of a table in [`TABLES`], or `u8::MAX`.
const fn place_of(table: StoreTable) -> u8 {
    let mut place = 0;
    while place < TABLES.len() {
        if TABLES[place].0.eq_ignore_ascii_case(table.0) {
            return place as u8;
        }
        place += 1;
    }
    u8::MAX
}
