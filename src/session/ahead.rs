//! The urgent publishes that a session has taken ahead of their origins' streams.
//!
//! For example, 6,000 readings and then an alarm wait in the stream from node A. A also sends the alarm ahead, and the session
//! takes it. Minutes later the stream brings the alarm again, or a reader does after a move. The session then knows it.
//!
//! The stream alone answers for the message. So a session may always decline an early copy, and does so whenever it could lack an
//! earlier urgent publish of that origin.

use std::collections::{BTreeMap, BTreeSet};

use rumormq_custody::PublishArrivalVerdict;
use rumormq_mqtt::message::PublishId;

use super::frames::PublishFrames;
use super::{DeliveryOptions, Session, SessionDeliveryOutcome};

/// The most publishes by which one session is ahead. Beyond them, it declines early copies.
const PUBLISHES_AHEAD_MAX: usize = 4096;

/// The notes of one session on early copies.
#[derive(Debug, Default)]
pub(super) struct PublishesAhead {
    /// The origin and the number of each publish that was taken.
    taken: BTreeSet<(u64, u64)>,
    /// For each origin, the last early copy that was declined. Later ones must not overtake that publish.
    declined: BTreeMap<u64, u64>,
}

impl PublishesAhead {
    pub fn is_empty(&self) -> bool {
        self.taken.is_empty() && self.declined.is_empty()
    }

    fn has(&self, PublishId { origin, number }: PublishId) -> bool {
        self.taken.contains(&(origin, number))
    }

    /// Returns the numbers of the taken publishes, by origin.
    pub fn export(&self) -> Vec<(u64, Vec<u64>)> {
        let mut origins: Vec<(u64, Vec<u64>)> = Vec::new();
        for &(origin, number) in &self.taken {
            match origins.last_mut().filter(|(last, _)| *last == origin) {
                Some((_, numbers)) => numbers.push(number),
                None => origins.push((origin, vec![number])),
            }
        }
        origins
    }

    /// Notes a publish that the session has taken ahead.
    pub fn insert(&mut self, PublishId { origin, number }: PublishId) {
        self.taken.insert((origin, number));
    }

    fn decline(&mut self, PublishId { origin, number }: PublishId) {
        let last = self.declined.entry(origin).or_default();
        *last = number.max(*last);
    }

    /// Forgets the notes up to an urgent publish, because their origin's stream has passed it.
    fn handle_passed(&mut self, PublishId { origin, number }: PublishId) {
        self.taken.extract_if((origin, 0)..=(origin, number), |_| true).for_each(drop);
        self.declined.retain(|of, last| *of != origin || *last > number);
    }
}

impl Session {
    /// Handles the early copy of an urgent publish.
    pub(super) fn deliver_ahead(
        &mut self,
        publish: PublishId,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
    ) -> SessionDeliveryOutcome {
        let lacks_room = self.has_queue_limit() && self.lacks_room_for(frames.message().size());
        let (had, moved) = (self.has_had(publish), self.elsewhere.get_or_insert_default());
        let is_read =
            |number| moved.positions.judge(PublishId { number, ..publish }) == PublishArrivalVerdict::Has;
        if had || moved.ahead.has(publish) || is_read(publish.number) {
            self.drop_moved_state_if_empty();
            return SessionDeliveryOutcome::Known;
        }
        if lacks_room
            || moved.positions.is_behind(publish.origin)
            || moved.ahead.declined.get(&publish.origin).is_some_and(|number| !is_read(*number))
            || moved.ahead.taken.len() >= PUBLISHES_AHEAD_MAX
        {
            moved.ahead.decline(publish);
            return SessionDeliveryOutcome::Known;
        }
        moved.ahead.declined.remove(&publish.origin);
        moved.ahead.insert(publish);
        self.take(frames, delivery)
    }

    /// Leaves an urgent publish to its stream, because the session has yet to arrive on this node.
    pub fn decline_ahead(&mut self, publish: PublishId) {
        self.elsewhere.get_or_insert_default().ahead.decline(publish);
    }

    /// Takes over the early copies that `other` has declined in this session's place.
    pub(super) fn keep_declined(&mut self, other: &Session) {
        for (&origin, &number) in other.elsewhere.iter().flat_map(|it| &it.ahead.declined) {
            self.decline_ahead(PublishId { origin, number });
        }
    }

    /// Handles a publish that comes in the order of its origin's stream. Returns whether the session has taken it ahead.
    /// `is_last_copy` says that no other stream has it, or an earlier publish of that origin, for the session.
    pub(super) fn has_taken_ahead(&mut self, publish: PublishId, is_last_copy: bool) -> bool {
        let Some(moved) = self.elsewhere.as_mut().filter(|_| publish.is_urgent()) else { return false };
        let has_it = moved.ahead.has(publish);
        if is_last_copy {
            moved.ahead.handle_passed(publish);
            self.drop_moved_state_if_empty();
        }
        has_it
    }
}
