//! Saves and restores the pins of this node's [floors](rumormq_custody::StreamRetentionPins). A pin marks the position from which an
//! origin has to keep its forwarded messages for a session.

use rumormq_custody::StreamRetentionPin;
use rumormq_gossip::IncarnationId;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};

use super::BrokerStorage;
use super::entries::{decode_pair_or_default, for_each_raw, write};
use crate::cluster::Cluster;

/// The table of pins: the stream positions from which origins keep messages for a session. The key is the client
/// identifier. The value is a zero byte, the pins, and the session's routes. Earlier releases wrote a non-empty list
/// instead, in which each pin also names its origin's incarnation.
const SESSION_STREAM_PINS_TABLE: StoreTable = StoreTable("slots");

impl BrokerStorage {
    /// Adds the changed pins to `changes`. A pin is the stream position from which an origin keeps messages for a
    /// session.
    pub(super) fn collect_stream_pin_changes(&self, cluster: &Cluster, changes: &mut StoreChanges) {
        let mut floors = cluster.streams.lock_retention_pins();
        self.unsaved.count_as_being_written(floors.unsaved());
        for (client, pins) in floors.take_unsaved() {
            changes.set(
                SESSION_STREAM_PINS_TABLE,
                client.as_bytes(),
                (!pins.is_empty()).then(|| write(&(0u8, pins, floors.routes(&client)))),
            );
        }
    }

    /// Restores the pins (stream positions from which origins keep messages for a session), and tracks their changes
    /// from then on.
    pub(super) fn restore_stream_pins(
        &self,
        state: &StateFile,
        unreadable: &mut usize,
    ) -> Result<(), StoreError> {
        let Some(cluster) = self.context.cluster() else { return Ok(()) };
        let (mut floors, mut routes) = (cluster.streams.lock_retention_pins(), Vec::new());
        for_each_raw(state, SESSION_STREAM_PINS_TABLE, unreadable, |client, pins| {
            let client = std::str::from_utf8(client).ok()?;
            let (pins, filters) = decode_stream_pins_and_routes(pins)?;
            pins.into_iter().for_each(|pin| floors.pin(client, pin));
            routes.extend_from_slice(&filters);
            floors.keep_routes(client, filters);
            Some(())
        })?;
        floors.begin_saving();
        drop(floors);
        cluster.pins.restore_routes(routes);
        Ok(())
    }
}

fn decode_stream_pins_and_routes(bytes: &[u8]) -> Option<(Vec<StreamRetentionPin>, Vec<TopicFilter>)> {
    if let [0, pins @ ..] = bytes {
        return decode_pair_or_default(pins);
    }
    let pins: Vec<(u64, u64, IncarnationId, u64)> = postcard::from_bytes(bytes).ok()?;
    let pins =
        pins.into_iter().map(|(claim, origin, _, position)| StreamRetentionPin { claim, origin, position });
    Some((pins.collect(), Vec::new()))
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    #[test]
    fn pins_are_read_in_both_forms() {
        let incarnation_id =
            IncarnationId { name: NodeName::parse("a@b").expect("a name"), incarnation: Incarnation(5) };
        let pins = vec![StreamRetentionPin { claim: 1, origin: 2, position: 3 }];
        assert_eq!(
            decode_stream_pins_and_routes(&write(&vec![(1u64, 2u64, incarnation_id, 3u64)])),
            Some((pins.clone(), Vec::new()))
        );
        let routes = vec![TopicFilter::parse("t/#").expect("a filter")];
        assert_eq!(decode_stream_pins_and_routes(&write(&(0u8, &pins, &routes))), Some((pins, routes)));
    }
}
