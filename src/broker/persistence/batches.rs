//! Numbers the saved batches of changes, so that a node can tell whether its disk or its replica is newer.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};

use super::entries::{for_each_decoded_entry, write};

/// The table with the number of the last saved batch of each incarnation of the node.
pub(super) const LAST_SAVED_BATCH_TABLE: StoreTable = StoreTable("batches");
/// The most earlier incarnations whose last batch is remembered. The replica of an older incarnation is merged session
/// by session.
const REMEMBERED_INCARNATIONS_MAX: usize = 16;

/// The numbers of this node's batches.
#[derive(Debug, Default)]
pub(super) struct SaveBatchNumbers(Mutex<SaveBatchNumbersState>);

#[derive(Debug, Default)]
struct SaveBatchNumbersState {
    /// The number of the last batch that each earlier incarnation has saved on the disk.
    restored: BTreeMap<IncarnationId, u64>,
    last: u64,
    /// The incarnation of this node that numbered the last batch.
    start: Option<Incarnation>,
    /// Whether the next batch has to repeat the batch numbers of earlier incarnations, for a new keeper or a damaged
    /// disk.
    resends: bool,
}

impl SaveBatchNumbers {
    /// Reads the last batch number of each earlier incarnation from the disk. Returns the latest of these incarnations.
    /// They get the node's present `name`, which differs if the node has run alone under its default name.
    pub fn restore(
        &self,
        state: &StateFile,
        name: Option<&NodeName>,
        unreadable: &mut usize,
    ) -> Result<Option<IncarnationId>, StoreError> {
        let SaveBatchNumbersState { restored, resends, .. } = &mut *self.0.lock();
        // A damaged disk may lack any batch. Its batch numbers are reset to 0, so that every replica counts as newer.
        *resends = !state.damage().is_empty();
        for_each_decoded_entry(state, LAST_SAVED_BATCH_TABLE, unreadable, |start, last: u64| {
            let mut start: IncarnationId = postcard::from_bytes(start).ok()?;
            name.inspect(|name| start.name.clone_from(name));
            restored.insert(start, if *resends { 0 } else { last });
            Some(())
        })?;
        Ok(restored.last_key_value().map(|(start, _)| start.clone()))
    }

    /// Returns the last batch of each earlier incarnation.
    pub fn last_batch_per_incarnation(&self) -> Vec<(IncarnationId, u64)> {
        self.0.lock().restored.clone().into_iter().collect()
    }

    /// Makes the next batch repeat the batch numbers of earlier incarnations, because a new keeper does not have them.
    pub fn begin_resend(&self) {
        self.0.lock().resends = true;
    }

    /// Returns whether the next batch needs a number even if it is empty. The state of an incarnation that has no batch
    /// number on the disk counts as lost.
    pub fn is_due(&self, me: &IncarnationId) -> bool {
        let numbers = self.0.lock();
        numbers.resends || numbers.start != Some(me.incarnation)
    }

    /// Gives a batch of the incarnation `me` its number.
    pub fn number(&self, me: &IncarnationId, changes: &mut StoreChanges) {
        let mut numbers = self.0.lock();
        (numbers.last, numbers.start) = (numbers.last + 1, Some(me.incarnation));
        changes.put(LAST_SAVED_BATCH_TABLE, &write(me), write(&numbers.last));
        while numbers.restored.len() > REMEMBERED_INCARNATIONS_MAX
            && let Some((oldest, _)) = numbers.restored.pop_first()
        {
            changes.remove(LAST_SAVED_BATCH_TABLE, &write(&oldest));
        }
        if std::mem::take(&mut numbers.resends) {
            numbers
                .restored
                .iter()
                .for_each(|(start, last)| changes.put(LAST_SAVED_BATCH_TABLE, &write(start), write(last)));
        }
    }
}
