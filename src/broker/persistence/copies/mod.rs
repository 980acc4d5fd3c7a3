//! Copies of other nodes' states, for the case that such a node is lost.
//!
//! A node sends its keeper what it would write to a disk. The keeper has it unchanged in memory (`copy`) and on its own
//! disk (`kept`), the blocks of its runs only on the disk, and does not use it while the node can be reached. `takeover` continues what it has.
//! Without `room` for all blocks, it declines those of some `runs`.

mod copy;
mod kept;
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
use crate::broker::record::SessionHead;
use crate::cluster::copies::CopyScope;
use crate::store::{Changes, Table};
pub(in crate::broker) use kept::CopiedStates;
pub use kept::Kept;

/// The copies on this node. The key is the number of the copy, which alone has its head as the value, followed by the
/// index of a table in [`TABLES`] and a key in that.
const KEPT: Table = Table("kept");
/// Only in copies: the wills that the keeper has published, each with its client and its claim, by number.
const PUBLISHED: Table = Table("published");
/// Only on the way to the keeper: the bytes of new blocks, by their names.
const BLOCKS: Table = Table("blocks");
/// The key in [`BATCHES`] that marks a copy with [`CopyScope::Wills`].
const ONLY_WILLS: &[u8] = &[];
/// The key in [`BATCHES`] that marks a copy whose keeper has seen its node fall silent.
const FOLLOWED: &[u8] = &[0];

/// The tables that are copied to another node. A change names its table by the index here, and link protocol 4 knows
/// the first seven. Retained messages are not copied, because every node has them.
const TABLES: [Table; 19] = [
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
struct Change<'a>(
    u8,
    #[serde(with = "serde_bytes")] &'a [u8],
    #[serde(with = "serde_bytes", borrow)] Option<&'a [u8]>,
);

/// Returns whether another node gets any of these changes.
pub(super) fn are_copied(changes: &Changes) -> bool {
    TABLES.iter().any(|table| changes.has(*table))
}

/// Returns the part of `changes` that another node gets, encoded. The copies that are passed on are not in it.
pub fn write_changes(changes: &Changes, scope: CopyScope) -> Vec<u8> {
    let mut bytes = Vec::new();
    for (table, key, value) in changes.iter().filter(|(table, ..)| *table != KEPT) {
        match scope {
            CopyScope::Sessions => append(&mut bytes, table, key, value),
            CopyScope::Wills if table == WILLS => append(&mut bytes, table, key, value),
            CopyScope::Wills if table == BATCHES => {
                append(&mut bytes, table, key, value);
                append(&mut bytes, table, ONLY_WILLS, Some(&[]));
            }
            // Sessions and wills have their numbers in common.
            CopyScope::Wills if table == SESSIONS => {
                append(&mut bytes, WILLS, key, value.and_then(will_of).as_deref())
            }
            CopyScope::Wills => {}
        }
    }
    bytes
}

/// Appends new blocks to the encoded changes that have their runs.
pub fn write_blocks(bytes: &mut Vec<u8>, blocks: &[(u64, Bytes)]) {
    blocks.iter().for_each(|(name, block)| append(bytes, BLOCKS, &name.to_be_bytes(), Some(block)));
}

fn append(bytes: &mut Vec<u8>, table: Table, key: &[u8], value: Option<&[u8]>) {
    let place = place_of(table);
    if place < u8::MAX {
        *bytes = write_after(std::mem::take(bytes), &Change(place, key, value));
    }
}

/// Returns the will of a saved session in the form of a will that is saved alone.
fn will_of(session: &[u8]) -> Option<Vec<u8>> {
    let SessionHead { client, claim, will, .. } = postcard::from_bytes(session).ok()?;
    Some(write(&SavedWill { client, claim, will: will? }))
}

/// Returns the index of a table in [`TABLES`], or `u8::MAX`.
const fn place_of(table: Table) -> u8 {
    let mut place = 0;
    while place < TABLES.len() {
        if TABLES[place].0.eq_ignore_ascii_case(table.0) {
            return place as u8;
        }
        place += 1;
    }
    u8::MAX
}
