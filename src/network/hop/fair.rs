//! Publishes that wait for a hop. They go in order of arrival, but each origin gets an equal share of bytes per round.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;
use rumormq_storage::backlog::{LatestOnlyMessage, LatestOnlyTopics, NewestMessages, Obsolescence};
use rumormq_wire::forward::{forward_without_message, is_later_forward, replaceable_topic};
use rumormq_wire::origin_id_of;

use super::queue::QueuedFrame;

/// The bytes that one origin may send in a round. Routed messages with QoS 0 have a share of their own.
const FAIR_QUEUE_QUANTUM_BYTES: isize = 8 << 10;

/// One flow for each origin, and for whether its frames may be dropped for their age. Empty flows are removed.
#[derive(Debug, Default)]
pub(super) struct FairQueue(BTreeMap<(u64, bool), Flow>);

#[derive(Debug)]
struct Flow {
    frames: VecDeque<QueuedFrame>,
    /// The bytes that the flow may still send in the current round.
    credit: isize,
    newest: Option<NewestMessages>,
}

impl FairQueue {
    /// Appends a frame. If its message replaces a waiting one, returns that frame, with the bytes that it no longer has.
    pub fn push(
        &mut self,
        queued: QueuedFrame,
        latest_only: &Arc<LatestOnlyTopics>,
    ) -> Option<(&QueuedFrame, usize)> {
        let new = || Flow { frames: VecDeque::new(), credit: FAIR_QUEUE_QUANTUM_BYTES, newest: None };
        let Flow { frames, newest, .. } =
            self.0.entry((origin_id_of(&queued.head.from), queued.may_go_stale())).or_insert_with(new);
        frames.push_back(queued);
        let (front, new) = frames.front().zip(frames.back()).filter(|_| !latest_only.filters.is_empty())?;
        let topic = replaceable_topic(&new.frame).filter(|it| latest_only.filters.matches(it.0))?;
        let newest = newest.get_or_insert_with(|| NewestMessages::new(latest_only.clone(), new.arrival));
        let key = (topic, new.is_at_most_once);
        let message = LatestOnlyMessage {
            key,
            origin: origin_id_of(&new.head.to),
            number: new.arrival,
            is_local: false,
        };
        let older = newest.handle_queued(message, front.arrival - 1).pop()?;
        let at = frames.binary_search_by_key(&older, |it| it.arrival).ok()?;
        // The receiver ignores a position that it has passed, so a repeat cannot stand in for the forward.
        let is_later = is_later_forward(&new.frame, &frames.get(at)?.frame);
        let replaced = frames.get_mut(at).filter(|_| is_later)?;
        let rest = Bytes::from(forward_without_message(&replaced.frame));
        let freed = replaced.frame.len().checked_sub(rest.len())?;
        replaced.note_obsolete(Obsolescence::Replaced);
        replaced.frame = rest;
        newest.count_replaced(1);
        Some((replaced, freed))
    }

    /// Takes the next frame. `to_send` returns the bytes that are sent of it, which count against its origin's share.
    pub fn pop(&mut self, to_send: impl FnOnce(&QueuedFrame) -> Bytes) -> Option<(QueuedFrame, Bytes)> {
        let most = self.0.values().map(|flow| flow.credit).max()?;
        if most <= 0 {
            let rounds = 1 - most / FAIR_QUEUE_QUANTUM_BYTES;
            self.0.values_mut().for_each(|flow| flow.credit += rounds * FAIR_QUEUE_QUANTUM_BYTES);
        }
        let entitled = self.0.iter_mut().filter(|(_, flow)| flow.credit > 0);
        let (&key, flow) = entitled.min_by_key(|(_, flow)| flow.frames.front().map(|it| it.arrival))?;
        debug_assert!(!flow.frames.is_empty(), "an empty flow must have been removed");
        let queued = flow.frames.pop_front()?;
        let frame = to_send(&queued);
        flow.credit -= frame.len() as isize;
        if flow.frames.is_empty() {
            self.0.remove(&key);
        }
        Some((queued, frame))
    }
}
