//! The stored pins of this node's [floors](crate::custody::Floors).

use rumormq_gossip::ReplicaId;

use super::Storage;
use super::entries::{for_each_raw, write};
use crate::cluster::Cluster;
use crate::custody::Pin;
use crate::store::{Changes, StateFile, StoreError, Table};

/// The pins by client identifier, after a zero byte. Earlier releases have written a list that is never empty, in which
/// each pin also has its origin as a replica.
const SLOTS: Table = Table("slots");

impl Storage {
    /// Adds the pins that have changed to `changes`.
    pub(super) fn take_floors(&self, cluster: &Cluster, changes: &mut Changes) {
        let mut floors = cluster.streams.floors();
        self.unsaved.begin(floors.unsaved());
        for (client, pins) in floors.take_unsaved() {
            changes.set(SLOTS, client.as_bytes(), (!pins.is_empty()).then(|| write(&(0u8, pins))));
        }
    }

    /// Restores the pins of the last start, and notes changes from then on.
    pub(super) fn restore_floors(&self, state: &StateFile, unreadable: &mut usize) -> Result<(), StoreError> {
        let Some(cluster) = self.context.cluster() else { return Ok(()) };
        let mut floors = cluster.streams.floors();
        for_each_raw(state, SLOTS, unreadable, |client, pins| {
            let client = std::str::from_utf8(client).ok()?;
            read_pins(pins)?.into_iter().for_each(|pin| floors.pin(client, pin));
            Some(())
        })?;
        floors.begin_saving();
        Ok(())
    }
}

fn read_pins(bytes: &[u8]) -> Option<Vec<Pin>> {
    if let [0, pins @ ..] = bytes {
        return postcard::from_bytes(pins).ok();
    }
    let pins: Vec<(u64, u64, ReplicaId, u64)> = postcard::from_bytes(bytes).ok()?;
    Some(pins.into_iter().map(|(claim, origin, _, position)| Pin { claim, origin, position }).collect())
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    #[test]
    fn pins_are_read_in_both_forms() {
        let replica =
            ReplicaId { name: NodeName::parse("a@b").expect("a name"), incarnation: Incarnation(5) };
        let pins = vec![Pin { claim: 1, origin: 2, position: 3 }];
        assert_eq!(read_pins(&write(&vec![(1u64, 2u64, replica, 3u64)])).as_ref(), Some(&pins));
        assert_eq!(read_pins(&write(&(0u8, &pins))), Some(pins));
    }
}
