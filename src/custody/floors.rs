//! Tracks how much of its message stream to this node each origin has to keep. The *floor* of a stream is the lowest
//! position that a session may still read from.
//!
//! A session that still has to read a [part](super::SessionCatchUpRange) of the streams to this node has a *pin* here: a mark
//! at its position, which stays even if the session moves. A pin is removed only when the session's owner has stored
//! that the part is no longer needed.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use rumormq_mqtt::topic::TopicFilter;
use serde::{Deserialize, Serialize};

use super::SessionCatchUpRange;

/// A session's mark in an origin's message stream to this node. The origin keeps the messages after the mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRetentionPin {
    /// The claim that identifies the session's unread messages, as in [`SessionCatchUpRange::claim`].
    pub claim: u64,
    /// The origin whose stream is marked, as in [`PublishId::origin`](rumormq_mqtt::message::PublishId::origin).
    pub origin: u64,
    /// The stream position after which the session still needs the messages.
    pub position: u64,
}

/// Identifies a pin: a session's mark in an origin's message stream, after which the origin keeps the messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRetentionPinId {
    /// The client identifier.
    pub client: Box<str>,
    /// The origin whose message stream is marked.
    pub origin: u64,
    /// The claim that identifies the session's unread messages, as in [`StreamRetentionPin::claim`].
    pub claim: u64,
}

/// All pins of a node. A pin marks the position in an origin's message stream to this node after which a session still
/// needs the messages. The origin keeps its stream from the lowest pin on, the *floor*.
#[derive(Debug, Default)]
pub struct StreamRetentionPins {
    /// The stream positions that sessions still have to read from, by client and then by origin and claim. No inner map
    /// is empty.
    pins: BTreeMap<Box<str>, BTreeMap<(u64, u64), u64>>,
    /// The filters of sessions that have moved to another node. This node keeps their routes while the client has pins.
    routes: BTreeMap<Box<str>, Vec<TopicFilter>>,
    /// The number of pins at each origin and position.
    counts: BTreeMap<(u64, u64), usize>,
    /// The clients whose pins have changed since they were last written. `None` if there is no disk.
    unsaved: Option<BTreeSet<Box<str>>>,
    /// The last client that [`StreamRetentionPins::next_pins_to_check`] has returned. The next call continues after this client.
    doubted: Option<Box<str>>,
    /// Whether this node's disk is failing. The node then takes no responsibility for forwarded messages, so origins
    /// write them to their own disks before they acknowledge them to publishers.
    pub lacks_disk: bool,
}

impl StreamRetentionPins {
    /// Returns the lowest position in an origin's message stream that any session still has to read from.
    #[inline]
    pub fn of(&self, origin: u64) -> Option<u64> {
        self.counts.range((origin, 0)..=(origin, u64::MAX)).next().map(|((_, position), _)| *position)
    }

    /// Returns whether the client's session has pins: marks that make origins keep messages for it.
    pub fn has(&self, client: &str) -> bool {
        self.pins.contains_key(client)
    }

    /// Returns whether no stream has a pin.
    pub fn is_empty(&self) -> bool {
        self.pins.is_empty()
    }

    /// Marks a stream position after which the client's session needs the messages. An existing pin with the same
    /// origin and claim stays unchanged, because its position is the older one.
    pub fn pin(&mut self, client: &str, StreamRetentionPin { claim, origin, position }: StreamRetentionPin) {
        let pins = self.pins.entry(client.into()).or_default();
        if let std::collections::btree_map::Entry::Vacant(free) = pins.entry((origin, claim)) {
            free.insert(position);
            *self.counts.entry((origin, position)).or_default() += 1;
            self.note_unsaved(client);
        }
    }

    /// Removes a session's mark from an origin's stream, if it exists, so the origin need not keep messages for it.
    pub fn unpin(&mut self, StreamRetentionPinId { client, origin, claim }: &StreamRetentionPinId) {
        let Some(pins) = self.pins.get_mut(client) else { return };
        debug_assert!(!pins.is_empty(), "a client without pins is listed");
        let Some(position) = pins.remove(&(*origin, *claim)) else { return };
        if pins.is_empty() {
            self.pins.remove(client);
        }
        count_down(&mut self.counts, &(*origin, position));
        assert_eq!(self.pins.is_empty(), self.counts.is_empty());
        self.note_unsaved(client);
    }

    /// Keeps the routes of a session that has moved away, for as long as it has pins (marks of unread messages) here.
    pub fn keep_routes(&mut self, client: &str, filters: Vec<TopicFilter>) {
        self.routes.entry(client.into()).or_default().extend(filters);
        self.note_unsaved(client);
    }

    /// Returns the filters whose routes this node keeps for a client whose session has moved away.
    pub fn routes(&self, client: &str) -> &[TopicFilter] {
        self.routes.get(client).map_or(&[], Vec::as_slice)
    }

    /// Removes and returns the routes kept for a moved session. Returns `None` while it has pins (marks of unread
    /// messages).
    pub fn take_routes_if_unpinned(&mut self, client: &str) -> Option<Vec<TopicFilter>> {
        if self.has(client) { None } else { self.routes.remove(client) }
    }

    /// Pins position 0 in the message stream of a newly known origin, for each session that has moved away with unread
    /// messages. Those sessions read that stream from its beginning.
    pub fn meet(&mut self, origin: u64) {
        let moves =
            self.pins.iter().flat_map(|(client, pins)| pins.keys().map(move |(_, claim)| (client, *claim)));
        let moves: BTreeSet<_> =
            moves.filter(|(_, claim)| !SessionCatchUpRange::is_skipped_marker(*claim)).collect();
        let moves: Vec<_> = moves.into_iter().map(|(client, claim)| (client.clone(), claim)).collect();
        moves
            .into_iter()
            .for_each(|(client, claim)| self.pin(&client, StreamRetentionPin { claim, origin, position: 0 }));
    }

    /// Returns about `count` pins (marks of unread messages), so that the caller can check whether their sessions still
    /// need them. Successive calls cycle through all clients.
    pub fn next_pins_to_check(&mut self, count: usize) -> Vec<StreamRetentionPinId> {
        let (after, mut doubts) = (self.doubted.take(), Vec::new());
        let from = after.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
        for (client, pins) in self.pins.range::<str, _>((from, Bound::Unbounded)) {
            doubts.extend(pins.keys().map(|&(origin, claim)| StreamRetentionPinId {
                client: client.clone(),
                origin,
                claim,
            }));
            if doubts.len() >= count {
                self.doubted = Some(client.clone());
                break;
            }
        }
        doubts
    }

    /// Starts to track which clients' pins change, so that they can be written to disk.
    pub fn begin_saving(&mut self) {
        self.unsaved = Some(BTreeSet::new());
    }

    /// Returns how many clients' pins have changed since they were last written.
    pub fn unsaved(&self) -> usize {
        self.unsaved.as_ref().map_or(0, BTreeSet::len)
    }

    /// Returns each client whose pins have changed since the last call, with all its pins.
    pub fn take_unsaved(&mut self) -> Vec<(Box<str>, Vec<StreamRetentionPin>)> {
        let pins_of = |client: &str| {
            let pins = self.pins.get(client).into_iter().flatten();
            pins.map(|(&(origin, claim), &position)| StreamRetentionPin { claim, origin, position }).collect()
        };
        let clients = self.unsaved.as_mut().map(std::mem::take).into_iter().flatten();
        clients.map(|client| (client.clone(), pins_of(&client))).collect()
    }

    fn note_unsaved(&mut self, client: &str) {
        self.unsaved.iter_mut().for_each(|unsaved| _ = unsaved.insert(client.into()));
    }
}

fn count_down<K: Ord>(counts: &mut BTreeMap<K, usize>, key: &K) {
    let count = counts.get_mut(key).expect("each pin is counted");
    *count -= 1;
    if *count == 0 {
        counts.remove(key);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(client: &str, origin: u64) -> StreamRetentionPinId {
        StreamRetentionPinId { client: client.into(), origin, claim: 1 }
    }

    #[test]
    fn the_floor_is_the_lowest_pin_of_any_number_of_sessions() {
        let mut floors = StreamRetentionPins::default();
        (0..50_000).for_each(|it| {
            floors.pin(&it.to_string(), StreamRetentionPin { claim: 1, origin: 7, position: 10 + it / 2 })
        });
        floors.pin("0", StreamRetentionPin { claim: 1, origin: 7, position: 99 });
        for (client, floor) in [("0", 10), ("1", 11), ("1", 11)] {
            floors.unpin(&id(client, 7));
            assert_eq!((floors.of(7), floors.of(8)), (Some(floor), None));
        }
        let doubted: BTreeSet<_> =
            (0..50).flat_map(|_| floors.next_pins_to_check(1000)).map(|pin| pin.client).collect();
        assert_eq!(doubted.len(), 49_998);
    }

    #[test]
    fn a_new_stream_begins_with_floor_0_while_a_session_that_has_moved_is_behind() {
        let mut floors = StreamRetentionPins::default();
        floors.meet(8);
        floors.pin("c", StreamRetentionPin { claim: 1, origin: 7, position: 10 });
        floors.begin_saving();
        floors.meet(9);
        assert_eq!((floors.of(8), floors.of(9)), (None, Some(0)));
        [7, 9].into_iter().for_each(|origin| floors.unpin(&id("c", origin)));
        assert!(floors.is_empty());
        assert_eq!(floors.take_unsaved(), [("c".into(), Vec::new())]);
    }
}
