//! The turns whose deliveries are neither acknowledged nor saved.
//!
//! A message that its subscribers acknowledge in time is never encoded. The publisher waits meanwhile, so the wait is
//! worth only a few times what the save would cost. A few messages are saved after milliseconds, and many get longer.
//! A distant keeper adds its round trip.

use std::time::{Duration, Instant};

/// The time that subscribers have for a single message.
const PATIENCE_MIN: Duration = Duration::from_millis(2);
/// The time that each further open delivery adds.
const PATIENCE_A_DELIVERY: Duration = Duration::from_micros(10);
/// The longest time. It bounds the list, and is well below the `puback_timeout` of other nodes.
const PATIENCE_MAX: Duration = Duration::from_millis(200);

/// The open turns of a node.
#[derive(Debug)]
pub struct OpenTurns<T>(Vec<OpenTurn<T>>);

#[derive(Debug)]
struct OpenTurn<T> {
    turn: T,
    deliveries: u32,
    since: Instant,
}

impl<T> Default for OpenTurns<T> {
    fn default() -> Self {
        OpenTurns(Vec::new())
    }
}

impl<T> OpenTurns<T> {
    /// Adds a turn that has ended. Returns whether it is the only one, so that [`OpenTurns::poll_due`] has news.
    pub fn handle_turn(&mut self, turn: T, deliveries: u32, since: Instant) -> bool {
        self.0.push(OpenTurn { turn, deliveries, since });
        self.0.len() == 1
    }

    /// Forgets the turns that are settled. Returns when the others have to be saved, by the oldest of them.
    pub fn poll_due(
        &mut self,
        keeper_round_trip: Duration,
        is_settled: impl Fn(&T) -> bool,
    ) -> Option<Instant> {
        self.0.retain(|open| !is_settled(&open.turn));
        let deliveries = self.0.iter().map(|open| open.deliveries).fold(0, u32::saturating_add);
        let patience =
            (PATIENCE_MIN + PATIENCE_A_DELIVERY * deliveries + keeper_round_trip).min(PATIENCE_MAX);
        Some(self.0.first()?.since + patience)
    }

    /// Takes all turns, for the batch that saves their deliveries.
    pub fn take(&mut self) -> impl Iterator<Item = T> + use<T> {
        std::mem::take(&mut self.0).into_iter().map(|open| open.turn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_open_turn_is_due_later_the_more_a_save_costs() {
        let (mut turns, began) = (OpenTurns::default(), Instant::now());
        let after = |ms| began + Duration::from_millis(ms);
        assert!(turns.handle_turn('a', 100, began));
        assert_eq!(turns.poll_due(Duration::ZERO, |_| false), Some(after(3)));
        assert!(!turns.handle_turn('b', 1000, after(1)));
        assert_eq!(turns.poll_due(Duration::ZERO, |_| false), Some(after(13)));
        assert_eq!(
            turns.poll_due(Duration::ZERO, |turn| *turn == 'a'),
            Some(after(13)),
            "the second began later"
        );
        turns.handle_turn('c', u32::MAX, after(2));
        assert_eq!(turns.poll_due(Duration::ZERO, |_| false), Some(after(1) + PATIENCE_MAX));
        assert_eq!(turns.take().collect::<String>(), "bc");
        assert_eq!(turns.poll_due(Duration::ZERO, |_| false), None);
    }
}
