//! Saves how far this node has applied each origin's stream of forwarded messages to its persistent sessions. After a
//! crash, the streams continue from there.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use rumormq_custody::SessionStreamPosition;
use rumormq_gossip::IncarnationId;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};

use super::BrokerStorage;
use super::entries::{for_each_decoded_entry, write};

/// A [`SessionStreamPosition`] by the origin of the stream.
pub(super) const STREAM_POSITIONS_TABLE: StoreTable = StoreTable("positions");

/// The positions that are on disk or about to be written. `None` stands for a position that must be written again.
#[derive(Debug, Default)]
pub(super) struct SavedStreamPositions(Mutex<BTreeMap<IncarnationId, Option<SessionStreamPosition>>>);

impl SavedStreamPositions {
    /// Adds to `changes` the positions that have changed since the last call.
    pub(super) fn take(
        &self,
        positions: &BTreeMap<IncarnationId, SessionStreamPosition>,
        changes: &mut StoreChanges,
    ) {
        let mut saved = self.0.lock();
        for origin in saved.keys().filter(|origin| !positions.contains_key(origin)) {
            changes.remove(STREAM_POSITIONS_TABLE, &write(origin));
        }
        for (origin, position) in positions {
            if saved.get(origin) != Some(&Some(*position)) {
                changes.put(STREAM_POSITIONS_TABLE, &write(origin), write(position));
            }
        }
        *saved = wrap_positions_in_some(positions);
    }

    /// Makes the next call of [`SavedStreamPositions::take`] add all positions.
    pub(super) fn note_all_unsaved(&self) {
        self.0.lock().values_mut().for_each(|position| *position = None);
    }
}

fn wrap_positions_in_some(
    positions: &BTreeMap<IncarnationId, SessionStreamPosition>,
) -> BTreeMap<IncarnationId, Option<SessionStreamPosition>> {
    positions.iter().map(|(origin, position)| (origin.clone(), Some(*position))).collect()
}

impl BrokerStorage {
    /// Makes the streams of other nodes continue from the positions of the persistent sessions.
    pub(super) fn restore_stream_positions(
        &self,
        state: &StateFile,
        unreadable: &mut usize,
    ) -> Result<(), StoreError> {
        let Some(cluster) = self.context.cluster() else { return Ok(()) };
        let mut positions = BTreeMap::new();
        for_each_decoded_entry(
            state,
            STREAM_POSITIONS_TABLE,
            unreadable,
            |origin, position: SessionStreamPosition| {
                positions.insert(postcard::from_bytes(origin).ok()?, position);
                Some(())
            },
        )?;
        cluster.streams.begin_storing(&positions);
        *self.unsaved.positions.0.lock() = wrap_positions_in_some(&positions);
        Ok(())
    }
}
