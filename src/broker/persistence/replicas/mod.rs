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
use rumormq_storage::store::{StoreChanges, StoreTable};
use serde::{Deserialize, Serialize};

use super::DELAYED_MESSAGES_TABLE;
use super::batches::LAST_SAVED_BATCH_TABLE;
use super::bundles::OFFLINE_MESSAGE_BUNDLES_TABLE;
use super::entries::{append_store_value, write};
use super::forwards::{
    INHERITED_FORWARDS_TABLE, PAGED_FORWARDS_TABLE, PAGED_INHERITED_FORWARDS_TABLE, PENDING_FORWARDS_TABLE,
};
use super::positions::STREAM_POSITIONS_TABLE;
use super::sessions::{
    PAGED_SESSION_MESSAGES_TABLE, SESSION_DELIVERY_PROGRESS_TABLE, SESSION_HEADERS_TABLE,
    SESSION_MESSAGES_TABLE, SESSION_QUEUE_ENTRIES_TABLE,
};
use super::shares::{GROUP_MESSAGES_TABLE, PAGED_GROUP_MESSAGES_TABLE};
use super::wills::{SavedWill, WILLS_TABLE};
use crate::broker::record::SessionSnapshotHeader;
use crate::cluster::custody::replicas::ReplicaScope;
pub use kept::HeldReplicas;
pub(in crate::broker) use kept::HeldReplicasLock;

/// The table of the replicas on this node. A key is the replica's number, the index of a table in [`TABLES_REPLICATED_TO_KEEPER`], and a key
/// in that table. The replica's number alone is the key of its metadata.
const HELD_REPLICAS_TABLE: StoreTable = StoreTable("kept");
/// A table that only replicas have: the client and the claim of each will that the keeper has published, by session
/// number.
const PUBLISHED_WILLS_TABLE: StoreTable = StoreTable("published");
/// A table that exists only in batches sent to the keeper: new blocks of message bodies, by name.
const REPLICATED_BODY_BLOCKS_TABLE: StoreTable = StoreTable("blocks");
/// The key in [`LAST_SAVED_BATCH_TABLE`] that marks a replica that has only wills ([`ReplicaScope::Wills`]).
const WILLS_ONLY_REPLICA_KEY: &[u8] = &[];
/// The key in [`LAST_SAVED_BATCH_TABLE`] that marks a replica whose keeper was receiving its changes until the replicated node fell
/// silent.
const REPLICA_SYNCED_UNTIL_SILENT_KEY: &[u8] = &[0];

/// The tables that are replicated to the keeper. A change names its table by the index here, and link protocol 4 knows
/// the first seven. Retained messages are left out, because every node has them.
const TABLES_REPLICATED_TO_KEEPER: [StoreTable; 19] = [
    SESSION_HEADERS_TABLE,
    SESSION_DELIVERY_PROGRESS_TABLE,
    SESSION_QUEUE_ENTRIES_TABLE,
    SESSION_MESSAGES_TABLE,
    STREAM_POSITIONS_TABLE,
    DELAYED_MESSAGES_TABLE,
    WILLS_TABLE,
    LAST_SAVED_BATCH_TABLE,
    PENDING_FORWARDS_TABLE,
    INHERITED_FORWARDS_TABLE,
    GROUP_MESSAGES_TABLE,
    PUBLISHED_WILLS_TABLE,
    HELD_REPLICAS_TABLE,
    PAGED_SESSION_MESSAGES_TABLE,
    PAGED_FORWARDS_TABLE,
    PAGED_INHERITED_FORWARDS_TABLE,
    REPLICATED_BODY_BLOCKS_TABLE,
    PAGED_GROUP_MESSAGES_TABLE,
    OFFLINE_MESSAGE_BUNDLES_TABLE,
];

/// A change as it is sent: the index of its table in [`TABLES_REPLICATED_TO_KEEPER`], the key, and the value. Without a value, the key is
/// removed.
#[derive(Serialize, Deserialize)]
struct ReplicatedChange<'a>(
    u8,
    #[serde(with = "serde_bytes")] &'a [u8],
    #[serde(with = "serde_bytes", borrow)] Option<&'a [u8]>,
);

/// Returns whether any of these changes is in a table that is replicated to the keeper.
pub(super) fn touches_replicated_table(changes: &StoreChanges) -> bool {
    TABLES_REPLICATED_TO_KEEPER.iter().any(|table| changes.has(*table))
}

/// Returns the changes for the keeper, if they only say that messages are delivered. Without them, a failover repeats these
/// messages, and loses nothing.
pub fn as_delivery_progress(changes: &StoreChanges) -> Option<StoreChanges> {
    let mut progress = StoreChanges::default();
    for (table, key, value) in changes.iter() {
        match (table, value) {
            _ if table == HELD_REPLICAS_TABLE || !TABLES_REPLICATED_TO_KEEPER.contains(&table) => {}
            (SESSION_DELIVERY_PROGRESS_TABLE | STREAM_POSITIONS_TABLE | LAST_SAVED_BATCH_TABLE, _)
            | (SESSION_QUEUE_ENTRIES_TABLE | SESSION_MESSAGES_TABLE | PENDING_FORWARDS_TABLE, None) => {
                progress.set(table, key, value.map(Vec::from))
            }
            _ => return None,
        }
    }
    Some(progress)
}

/// Encodes the changes within `scope` for the keeper. Changes of the replicas that this node holds are left out.
pub fn encode_changes_for_keeper(changes: &StoreChanges, scope: ReplicaScope) -> Vec<u8> {
    let mut bytes = Vec::new();
    for (table, key, value) in changes.iter().filter(|(table, ..)| *table != HELD_REPLICAS_TABLE) {
        match scope {
            ReplicaScope::Sessions => append_replicated_change(&mut bytes, table, key, value),
            ReplicaScope::Wills if table == WILLS_TABLE => {
                append_replicated_change(&mut bytes, table, key, value)
            }
            ReplicaScope::Wills if table == LAST_SAVED_BATCH_TABLE => {
                append_replicated_change(&mut bytes, table, key, value);
                append_replicated_change(&mut bytes, table, WILLS_ONLY_REPLICA_KEY, Some(&[]));
            }
            // The keeper gets only the session's will. The key stays, because sessions and wills share one range of
            // numbers.
            ReplicaScope::Wills if table == SESSION_HEADERS_TABLE => append_replicated_change(
                &mut bytes,
                WILLS_TABLE,
                key,
                value.and_then(extract_saved_will).as_deref(),
            ),
            ReplicaScope::Wills => {}
        }
    }
    bytes
}

/// Appends new blocks of message bodies to an encoded batch for the keeper.
pub fn append_body_blocks_for_keeper(bytes: &mut Vec<u8>, blocks: &[(u64, Bytes)]) {
    blocks.iter().for_each(|(name, block)| {
        append_replicated_change(bytes, REPLICATED_BODY_BLOCKS_TABLE, &name.to_be_bytes(), Some(block))
    });
}

fn append_replicated_change(bytes: &mut Vec<u8>, table: StoreTable, key: &[u8], value: Option<&[u8]>) {
    let place = replicated_table_index(table);
    if place < u8::MAX {
        *bytes = append_store_value(std::mem::take(bytes), &ReplicatedChange(place, key, value));
    }
}

/// Returns the will of a saved session in the form of a will that is saved alone.
fn extract_saved_will(session: &[u8]) -> Option<Vec<u8>> {
    let SessionSnapshotHeader { client, claim, will, .. } = postcard::from_bytes(session).ok()?;
    Some(write(&SavedWill { client, claim, will: will? }))
}

/// Returns the index of a table in [`TABLES_REPLICATED_TO_KEEPER`], or `u8::MAX`.
const fn replicated_table_index(table: StoreTable) -> u8 {
    let mut place = 0;
    while place < TABLES_REPLICATED_TO_KEEPER.len() {
        if TABLES_REPLICATED_TO_KEEPER[place].0.eq_ignore_ascii_case(table.0) {
            return place as u8;
        }
        place += 1;
    }
    u8::MAX
}
