//! Decides when messages have to be saved that subscribers have not acknowledged yet. They are tracked by *turn*: the
//! work that a publisher's task does before it yields.
//!
//! A message that its subscribers acknowledge in time is never encoded. The publisher waits meanwhile, so the wait is
//! worth only a few times what the save would cost. A few messages are saved after milliseconds, and many get longer.
//! A distant keeper adds its round trip.

use std::time::{Duration, Instant};

/// The time that subscribers get to acknowledge a single message before the node saves it.
const ACK_WAIT_BEFORE_SAVE_MIN: Duration = Duration::from_millis(2);
/// The time that each unacknowledged delivery adds to the wait before messages are saved.
const ACK_WAIT_PER_DELIVERY: Duration = Duration::from_micros(10);
/// The longest wait for subscribers' acknowledgements before messages are saved. It bounds the list of waiting
/// deliveries, and is well below the `puback_timeout` of other nodes.
const ACK_WAIT_BEFORE_SAVE_MAX: Duration = Duration::from_millis(200);

/// The deliveries that are neither acknowledged nor saved, grouped by turn (the work of a task before it yields).
#[derive(Debug)]
pub struct UnsavedDeliveryBatches<T>(Vec<UnsavedDeliveryBatch<T>>);

#[derive(Debug)]
struct UnsavedDeliveryBatch<T> {
    turn: T,
    deliveries: u32,
    since: Instant,
}

impl<T> Default for UnsavedDeliveryBatches<T> {
    fn default() -> Self {
        UnsavedDeliveryBatches(Vec::new())
    }
}

impl<T> UnsavedDeliveryBatches<T> {
    /// Adds the unacknowledged deliveries that a task made before it yielded. Returns whether the list was empty, so
    /// that [`UnsavedDeliveryBatches::poll_save_deadline`] has a new deadline.
    pub fn handle_unacked_deliveries(&mut self, turn: T, deliveries: u32, since: Instant) -> bool {
        self.0.push(UnsavedDeliveryBatch { turn, deliveries, since });
        self.0.len() == 1
    }

    /// Removes the entries whose deliveries need no save any more (`is_settled`). Returns the deadline for saving the
    /// remaining deliveries, counted from the oldest.
    pub fn poll_save_deadline(
        &mut self,
        keeper_round_trip: Duration,
        is_settled: impl Fn(&T) -> bool,
    ) -> Option<Instant> {
        self.0.retain(|open| !is_settled(&open.turn));
        let deliveries = self.0.iter().map(|open| open.deliveries).fold(0, u32::saturating_add);
        let patience = (ACK_WAIT_BEFORE_SAVE_MIN + ACK_WAIT_PER_DELIVERY * deliveries + keeper_round_trip)
            .min(ACK_WAIT_BEFORE_SAVE_MAX);
        Some(self.0.first()?.since + patience)
    }

    /// Removes and returns all entries, so that the next batch saves their unacknowledged deliveries.
    pub fn take(&mut self) -> impl Iterator<Item = T> + use<T> {
        std::mem::take(&mut self.0).into_iter().map(|open| open.turn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_open_turn_is_due_later_the_more_a_save_costs() {
        let (mut turns, began) = (UnsavedDeliveryBatches::default(), Instant::now());
        let after = |ms| began + Duration::from_millis(ms);
        assert!(turns.handle_unacked_deliveries('a', 100, began));
        assert_eq!(turns.poll_save_deadline(Duration::ZERO, |_| false), Some(after(3)));
        assert!(!turns.handle_unacked_deliveries('b', 1000, after(1)));
        assert_eq!(turns.poll_save_deadline(Duration::ZERO, |_| false), Some(after(13)));
        assert_eq!(
            turns.poll_save_deadline(Duration::ZERO, |turn| *turn == 'a'),
            Some(after(13)),
            "the second began later"
        );
        turns.handle_unacked_deliveries('c', u32::MAX, after(2));
        assert_eq!(
            turns.poll_save_deadline(Duration::ZERO, |_| false),
            Some(after(1) + ACK_WAIT_BEFORE_SAVE_MAX)
        );
        assert_eq!(turns.take().collect::<String>(), "bc");
        assert_eq!(turns.poll_save_deadline(Duration::ZERO, |_| false), None);
    }
}
