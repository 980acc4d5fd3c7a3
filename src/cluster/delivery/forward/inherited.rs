//! Inherited streams: the stored forwards of origins that have ended or are unreachable. They keep their origin and
//! their numbers, so that a destination takes each forward once, whichever node delivers it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_storage::backlog::{BacklogEntry, BacklogSize, BlockStore, CountedPublishIds, MessageRun};
use rumormq_stream::{Forward, ForwardLog, SavedForward};
use serde::{Deserialize, Serialize};

/// The most forwards in a batch of an inherited stream, unless it is doubled for a slow path. Subscribers have room for
/// so many.
const INHERITED_BATCH_FORWARDS_MAX: usize = 256;
/// The bytes after which a batch gets no further forward.
pub const INHERITED_BATCH_BYTES_MAX: usize = 256 << 10;
/// The time after which an unanswered batch is sent again, or the destination is asked which forwards may be deleted.
const INHERITED_BATCH_RETRY_AFTER: Duration = Duration::from_secs(1);

/// How often the batch size for a distant node may be doubled. It doubles while a batch takes little more than a round
/// trip.
const BATCH_SIZE_DOUBLINGS_MAX: u32 = 5;

/// Identifies a stream of forwarded messages by its origin and its destination.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ForwardStreamId {
    /// The incarnation that has numbered the forwards.
    pub origin: IncarnationId,
    /// The destination.
    pub to: NodeName,
}

/// The forwards from one ended or unreachable origin to one destination, kept until the destination allows their
/// deletion.
#[derive(Debug, Default)]
pub struct InheritedForwardStream {
    pub log: ForwardLog,
    /// The position of the first forward that may not be stored yet.
    unsaved_from: Option<u64>,
    /// The last forward that an incarnation of the destination has accepted.
    accepted: Option<(IncarnationId, u64)>,
    asked_at: Option<Instant>,
    /// How often the destination was asked since its position last moved. Every fourth time doubles the pause.
    repeats: u32,
    /// The round trip, if the destination is in another site or the way to it is slow.
    pub wan_link: Option<Duration>,
    /// How often the batch size was doubled for a slow path, and how long the last batch took to be acknowledged.
    pace: (u32, Duration),
    /// Whether the last batch was empty, and only asked for the destination's position after a missing answer.
    is_probing: bool,
    /// Whether the destination has left, so that only sessions that have moved from there can need the stream.
    pub is_leftover: bool,
}

impl InheritedForwardStream {
    /// Adds a forward. `is_stored` says whether it is stored as a part of this stream already.
    pub fn insert(&mut self, sequence: u64, forward: Option<SavedForward>, is_stored: bool) {
        let forward = forward.filter(|_| !self.log.contains(sequence));
        if is_stored {
            self.log.note_stored(sequence, forward.is_none());
        } else if forward.is_some() {
            self.unsaved_from = Some(self.unsaved_from.map_or(sequence, |from| from.min(sequence)));
        }
        self.log
            .backlog
            .insert_in_memory(forward.map(|forward| Forward::new(sequence, forward)).into_iter().collect());
    }

    /// Like [`InheritedForwardStream::insert`], for a run: a range of messages whose bodies are not in memory.
    pub fn insert_run(&mut self, run: MessageRun, is_stored: bool) {
        if is_stored {
            self.log.note_stored_run(run.clone());
        }
        self.log.backlog.merge_run(run);
    }

    /// Returns the first position that this incarnation of the destination is not known to have.
    fn next(&self, to: Option<&IncarnationId>) -> u64 {
        let accepted = self.accepted.as_ref().filter(|(by, _)| to.is_none_or(|to| by == to));
        accepted.map_or(0, |(_, sequence)| sequence.saturating_add(1))
    }

    /// Returns whether the destination's incarnation `by` has all forwards. With `None`, any incarnation counts.
    pub fn is_fully_received_by(&self, by: Option<&IncarnationId>) -> bool {
        self.log.next_number(self.next(by)).is_none()
    }

    /// Returns the next forwards for the destination, if it is time to send any or to ask for its position.
    pub fn poll_send(&mut self, to: &IncarnationId, now: Instant) -> Option<Vec<(u64, SavedForward)>> {
        let from = self.next(Some(to));
        let is_loading = !self.is_fully_received_by(Some(to)) && self.log.loaded_from(from).next().is_none();
        let patience = INHERITED_BATCH_RETRY_AFTER * (1 << (self.repeats / 4).min(3))
            + self.wan_link.map_or(Duration::ZERO, |round_trip| 2 * (round_trip + self.pace.1));
        if self.log.is_empty()
            || is_loading
            || self.asked_at.is_some_and(|asked_at| now < asked_at + patience)
        {
            return None;
        }
        self.repeats = self.repeats.saturating_add(1);
        // A slow link must not carry a batch twice. So if an answer is missing, an empty batch asks what has arrived.
        self.is_probing = self.asked_at.replace(now).is_some() && self.wan_link.is_some();
        if self.is_probing {
            return Some(Vec::new());
        }
        let mut bytes = 0;
        let batch = self.log.loaded_from(from).take(INHERITED_BATCH_FORWARDS_MAX << self.pace.0).take_while(
            |forward| {
                let has_room =
                    bytes == 0 || bytes + forward.size() <= INHERITED_BATCH_BYTES_MAX << self.pace.0;
                bytes += forward.size();
                has_room
            },
        );
        Some(batch.map(|forward| (forward.sequence, forward.saved())).collect())
    }

    /// Returns the next run of messages that must be read into memory for sending. Each run is returned once.
    pub fn poll_load(&mut self, to: &IncarnationId, window: usize) -> Option<MessageRun> {
        let from = self.next(Some(to));
        self.log.backlog.poll_load(from, window)
    }

    /// Handles the answer of the destination.
    pub fn handle_ack(&mut self, from: &IncarnationId, sequence: u64, released: u64, now: Instant) {
        let former = self.accepted.replace((from.clone(), sequence));
        let (has_moved, was_probing) = (former != self.accepted, std::mem::take(&mut self.is_probing));
        if has_moved {
            self.repeats = 0;
        }
        if (has_moved || was_probing)
            && !self.is_fully_received_by(Some(from))
            && let Some((asked_at, round_trip)) = self.asked_at.take().zip(self.wan_link)
        {
            let took = now.saturating_duration_since(asked_at);
            self.pace = match was_probing {
                true => (
                    self.pace.0.saturating_sub(1),
                    (2 * self.pace.1).max(took).min(60 * INHERITED_BATCH_RETRY_AFTER),
                ),
                false => {
                    ((self.pace.0 + u32::from(took < 3 * round_trip)).min(BATCH_SIZE_DOUBLINGS_MAX), took)
                }
            };
        }
        self.remove_through(released);
        self.log.backlog.unload(|run| run.last() <= sequence);
    }

    /// Removes the forwards up to this one.
    pub fn remove_through(&mut self, last: u64) {
        self.log.backlog.remove_through(last, drop);
    }

    /// Like [`InheritedForwardStream::remove_through`]. Returns the forwards that were not accepted.
    pub fn give_up(&mut self, last: u64) -> CountedPublishIds {
        let waiting = self.log.publishes(self.next(None)..=last);
        self.remove_through(last);
        waiting
    }

    /// Returns the number and the bytes of the forwards that the destination has not accepted.
    fn unaccepted_count_and_bytes(&self) -> (usize, usize) {
        let accepted = self.log.size_before(self.next(None));
        (self.log.len() - accepted.0, self.log.bytes() - accepted.1)
    }

    /// Adds the number, bytes and age of the forwards that the destination has not accepted to `backlog`.
    pub fn count(&self, backlog: &mut BacklogSize, now: Instant) {
        let (messages, bytes) = self.unaccepted_count_and_bytes();
        backlog.messages += messages;
        backlog.bytes += bytes;
        backlog.oldest = backlog.oldest.max(self.log.age_from(self.next(None), now));
    }

    /// Moves forwards into blocks if too many are in memory. Call this periodically.
    pub fn page(&mut self, blocks: &Arc<BlockStore>) {
        let budget = blocks.budget();
        if self.log.has_run_to_seal(budget.window_bytes(), budget.bytes_per_message_run()) {
            self.log.seal((self.next(None), budget.window_bytes()), blocks);
        }
        self.log.backlog.charge(blocks);
    }

    /// Returns about how many changes [`InheritedForwardStream::save`] would report. It is 0 only if there are none.
    pub fn unsaved(&self) -> usize {
        self.log.unsaved() + usize::from(self.unsaved_from.is_some())
    }

    /// Calls `save` with the number of each forward that has changed, and with the forward if it is to be written.
    pub fn save(&mut self, save: impl FnMut(u64, Option<SavedForward>)) {
        self.log.save(self.unsaved_from.take().unwrap_or(u64::MAX)..u64::MAX, save);
    }
}
#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use rumormq_gossip::Incarnation;
    use rumormq_mqtt::message::Message;
    use rumormq_mqtt::topic::Topic;
    use rumormq_wire::forward::PublishNumberAndStamp;

    use super::*;

    #[test]
    fn forwards_are_sent_until_accepted_and_kept_until_released() {
        let start = |number| IncarnationId {
            name: NodeName::parse("d@h").expect("a name"),
            incarnation: Incarnation(number),
        };
        let (mut stream, now) = (InheritedForwardStream::default(), Instant::now());
        for sequence in [3, 4, 7] {
            let message = Arc::new(Message::new(Topic::new("t").expect("a topic"), ""));
            let publication = PublishNumberAndStamp { number: sequence, retained: None };
            stream.insert(sequence, Some(SavedForward { publication, message, since: now }), true);
        }
        let sends = |stream: &mut InheritedForwardStream, to, secs| {
            let batch = stream.poll_send(&start(to), now + Duration::from_secs(secs))?;
            Some(batch.iter().map(|(sequence, _)| *sequence).collect::<Vec<_>>())
        };
        assert_eq!(sends(&mut stream, 1, 0), Some(vec![3, 4, 7]));
        assert_eq!(sends(&mut stream, 1, 0), None);
        stream.handle_ack(&start(1), 7, 3, now);
        assert_eq!(sends(&mut stream, 1, 1), Some(vec![]), "it only asks");
        assert_eq!(sends(&mut stream, 2, 2), Some(vec![4, 7]), "the next start may lack them");
        stream.handle_ack(&start(2), 7, 7, now);
        assert!(stream.log.is_empty() && stream.unsaved() == 3);
    }
}
