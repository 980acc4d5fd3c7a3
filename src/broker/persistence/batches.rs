//! Numbers the batches, so that a disk and a copy can be compared.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use rumormq_gossip::{Incarnation, ReplicaId};

use super::entries::{for_each, write};
use crate::store::{Changes, StateFile, StoreError, Table};

/// The number of the last batch of each start that the state has.
pub(super) const BATCHES: Table = Table("batches");
/// The most earlier starts that are remembered. The copy of an older one is merged session by session.
const STARTS_MAX: usize = 16;

/// The numbers of this node's batches.
#[derive(Debug, Default)]
pub(super) struct Batches(Mutex<Numbers>);

#[derive(Debug, Default)]
struct Numbers {
    /// The last batch of each earlier start.
    restored: BTreeMap<ReplicaId, u64>,
    last: u64,
    /// The start that has numbered the last batch.
    start: Option<Incarnation>,
    /// Whether a new keeper or the disk has still to get `restored`.
    resends: bool,
}

impl Batches {
    /// Reads the numbers of earlier starts. Returns the last of these starts.
    pub fn restore(
        &self,
        state: &StateFile,
        unreadable: &mut usize,
    ) -> Result<Option<ReplicaId>, StoreError> {
        let Numbers { restored, resends, .. } = &mut *self.0.lock();
        // A damaged state may lack any batch, so that every copy counts as newer.
        *resends = !state.damage().is_empty();
        for_each(state, BATCHES, unreadable, |start, last: u64| {
            restored.insert(postcard::from_bytes(start).ok()?, if *resends { 0 } else { last });
            Some(())
        })?;
        Ok(restored.last_key_value().map(|(start, _)| start.clone()))
    }

    /// Returns the last batch of each earlier start.
    pub fn restored(&self) -> Vec<(ReplicaId, u64)> {
        self.0.lock().restored.clone().into_iter().collect()
    }

    /// Notes that a new keeper does not know from which starts the state descends.
    pub fn begin_resend(&self) {
        self.0.lock().resends = true;
    }

    /// Returns whether the next batch needs a number even if it is empty. A start that the disk does not know counts as lost.
    pub fn is_due(&self, me: &ReplicaId) -> bool {
        let numbers = self.0.lock();
        numbers.resends || numbers.start != Some(me.incarnation)
    }

    /// Gives a batch of the incarnation `me` its number.
    pub fn number(&self, me: &ReplicaId, changes: &mut Changes) {
        let mut numbers = self.0.lock();
        (numbers.last, numbers.start) = (numbers.last + 1, Some(me.incarnation));
        changes.put(BATCHES, &write(me), write(&numbers.last));
        while numbers.restored.len() > STARTS_MAX
            && let Some((oldest, _)) = numbers.restored.pop_first()
        {
            changes.remove(BATCHES, &write(&oldest));
        }
        if std::mem::take(&mut numbers.resends) {
            numbers
                .restored
                .iter()
                .for_each(|(start, last)| changes.put(BATCHES, &write(start), write(last)));
        }
    }
}
