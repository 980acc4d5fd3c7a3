//! Stored streams of origins that have ended or are away. They keep their origin and their numbers, so that a
//! destination takes each forward once, from whichever heir it comes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{NodeName, ReplicaId};
use serde::{Deserialize, Serialize};

use super::stream::{Backlog, RESEND_BYTES, SavedForward};

/// The most forwards that are sent at once. Subscribers have room for them.
const BATCH_MAX: usize = 256;
/// The bytes after which a batch gets no further forward.
pub const BATCH_BYTES: usize = 256 << 10;
/// The time after which a batch without an answer is sent again, and the destination is asked what it has released.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// The two ends of a stream.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StreamName {
    /// The incarnation that has numbered the forwards.
    pub origin: ReplicaId,
    /// The destination.
    pub to: NodeName,
}

/// The inherited streams of a node.
#[derive(Debug, Default)]
pub struct InheritedStreams {
    pub streams: BTreeMap<StreamName, InheritedStream>,
    /// The destinations whose own streams wait for inherited ones.
    pub paused: BTreeSet<NodeName>,
}

/// The forwards of a stream that its destination has not released.
#[derive(Debug, Default)]
pub struct InheritedStream {
    forwards: BTreeMap<u64, SavedForward>,
    /// The numbers of forwards that were added or removed since they were last saved.
    unsaved: BTreeSet<u64>,
    /// The first forward that a new keeper has still to get.
    resend_from: Option<u64>,
    /// The last forward that an incarnation of the destination has accepted.
    accepted: Option<(ReplicaId, u64)>,
    asked_at: Option<Instant>,
    /// Since when the destination has left, and all other nodes could have asked for replays.
    pub unwanted_since: Option<Instant>,
}

impl InheritedStream {
    /// Adds a forward. `is_stored` says whether it is stored as a part of this stream already.
    pub fn insert(&mut self, sequence: u64, forward: Option<SavedForward>, is_stored: bool) {
        if !is_stored || forward.is_none() {
            self.unsaved.insert(sequence);
        }
        self.forwards.extend(forward.map(|forward| (sequence, forward)));
    }

    /// Returns whether no forward is left.
    pub fn is_empty(&self) -> bool {
        self.forwards.is_empty()
    }

    /// Returns the forwards after this position.
    pub fn after(&self, position: u64) -> impl DoubleEndedIterator<Item = (u64, &SavedForward)> {
        self.forwards.range(position.saturating_add(1)..).map(|(sequence, forward)| (*sequence, forward))
    }

    /// Returns the forwards that this incarnation of the destination is not known to have.
    fn waiting(&self, to: Option<&ReplicaId>) -> impl DoubleEndedIterator<Item = (u64, &SavedForward)> {
        let accepted = self.accepted.as_ref().filter(|(by, _)| to.is_none_or(|to| by == to));
        self.after(accepted.map_or(0, |(_, sequence)| *sequence))
    }

    /// Returns whether this incarnation of the destination has all forwards. Without one, any counts.
    pub fn is_accepted(&self, by: Option<&ReplicaId>) -> bool {
        self.waiting(by).next().is_none()
    }

    /// Returns the next forwards for the destination, if it is time to send any or to ask for its position.
    pub fn poll_send(&mut self, to: &ReplicaId, now: Instant) -> Option<Vec<(u64, SavedForward)>> {
        if self.forwards.is_empty() || self.asked_at.is_some_and(|asked_at| now < asked_at + ASK_AGAIN) {
            return None;
        }
        self.asked_at = Some(now);
        let mut bytes = 0;
        let batch = self.waiting(Some(to)).take(BATCH_MAX).take_while(|(_, forward)| {
            let has_room = bytes == 0 || bytes + forward.message.size() <= BATCH_BYTES;
            bytes += forward.message.size();
            has_room
        });
        Some(batch.map(|(sequence, forward)| (sequence, forward.clone())).collect())
    }

    /// Handles the answer of the destination.
    pub fn handle_ack(&mut self, from: &ReplicaId, sequence: u64, released: u64) {
        let former = self.accepted.replace((from.clone(), sequence));
        if former != self.accepted && !self.is_accepted(Some(from)) {
            self.asked_at = None;
        }
        self.remove_while(|number, _| number <= released);
    }

    /// Removes the oldest forwards as long as `goes` accepts them. Returns how many of them were not accepted.
    pub fn remove_while(&mut self, goes: impl Fn(u64, &SavedForward) -> bool) -> u64 {
        let (accepted, mut lost) = (self.accepted.as_ref().map_or(0, |(_, sequence)| *sequence), 0);
        while let Some(oldest) = self.forwards.first_entry().filter(|it| goes(*it.key(), it.get())) {
            let (sequence, _) = oldest.remove_entry();
            self.unsaved.insert(sequence);
            lost += u64::from(sequence > accepted);
        }
        lost
    }

    /// Adds the forwards that the destination has not accepted to a backlog.
    pub fn count(&self, backlog: &mut Backlog, now: Instant) {
        for (_, forward) in self.waiting(None) {
            backlog.messages += 1;
            backlog.bytes += forward.message.size();
            backlog.oldest = backlog.oldest.max(now.saturating_duration_since(forward.since));
        }
    }

    /// Returns how many changes [`InheritedStream::save`] would report.
    pub fn unsaved(&self) -> usize {
        self.unsaved.len()
    }

    /// Calls `save` with the number of each forward that has changed, and with the forward if it is to be written.
    pub fn save(&mut self, mut save: impl FnMut(u64, Option<SavedForward>)) {
        for sequence in std::mem::take(&mut self.unsaved) {
            save(sequence, self.forwards.get(&sequence).cloned());
        }
    }

    /// Notes that a new keeper has none of the forwards.
    pub fn begin_resend(&mut self) {
        self.resend_from = Some(0);
    }

    /// Calls `save` with the next forwards that a new keeper lacks. Returns whether there are more.
    pub fn resend(&mut self, mut save: impl FnMut(u64, Option<SavedForward>)) -> bool {
        let (Some(from), mut bytes) = (self.resend_from, 0) else { return false };
        let last = self.forwards.range(from..).find(|(sequence, forward)| {
            bytes += forward.message.size();
            save(**sequence, Some((*forward).clone()));
            bytes >= RESEND_BYTES
        });
        self.resend_from = last.map(|(last, _)| last.saturating_add(1));
        self.resend_from.is_some()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use rumormq_gossip::Incarnation;

    use super::*;
    use crate::cluster::forward::wire::Publication;
    use crate::message::Message;
    use crate::topic::Topic;

    #[test]
    fn forwards_are_sent_until_accepted_and_kept_until_released() {
        let start = |number| ReplicaId {
            name: NodeName::parse("d@h").expect("a name"),
            incarnation: Incarnation(number),
        };
        let (mut stream, now) = (InheritedStream::default(), Instant::now());
        for sequence in [3, 4, 7] {
            let message = Arc::new(Message::new(Topic::new("t").expect("a topic"), ""));
            let publication = Publication { number: sequence, retained: None };
            stream.insert(sequence, Some(SavedForward { publication, message, since: now }), true);
        }
        let sends = |stream: &mut InheritedStream, to, secs| {
            let batch = stream.poll_send(&start(to), now + Duration::from_secs(secs))?;
            Some(batch.iter().map(|(sequence, _)| *sequence).collect::<Vec<_>>())
        };
        assert_eq!(sends(&mut stream, 1, 0), Some(vec![3, 4, 7]));
        assert_eq!(sends(&mut stream, 1, 0), None);
        stream.handle_ack(&start(1), 7, 3);
        assert_eq!(sends(&mut stream, 1, 1), Some(vec![]), "it only asks");
        assert_eq!(sends(&mut stream, 2, 2), Some(vec![4, 7]), "the next start may lack them");
        stream.handle_ack(&start(2), 7, 7);
        assert!(stream.is_empty() && stream.unsaved() == 3);
    }
}
