//! Lets dials take turns with the links. All dials of a node are one sender in its window.

use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::probe::NetworkConditions;
use rumormq_machine::clock;
use tokio::sync::Notify;

use super::{SendClass, SendDemand, SendGrant, SharedSendWindow};
use crate::link_state::is_slow;

/// The number of that sender, which no link has.
const DIALS_SENDER_ID: u64 = u64::MAX;

/// The place of a node's dials in its window. The dialling task asks for each dial that is due, the most urgent first, and then
/// calls [`DialTurns::finish`].
#[derive(Debug)]
pub struct DialTurns {
    window: Arc<SharedSendWindow>,
    wake: Arc<Notify>,
    /// Set once a dial has got no room, to the time at which room may become free.
    refused: Option<Option<Instant>>,
    /// The dials that have neither failed nor become links. The dialling task sets this before it asks.
    pub unanswered: usize,
}

impl DialTurns {
    /// Creates the sender. `wake` is notified when a refused dial has to be asked for again.
    pub fn new(window: Arc<SharedSendWindow>, wake: Arc<Notify>) -> DialTurns {
        DialTurns { window, wake, refused: None, unanswered: 0 }
    }

    /// Takes the room for one dial, and returns whether there was any. On a fast network, a dial needs none.
    pub fn take(&mut self, class: SendClass, network: NetworkConditions, now: Instant) -> bool {
        // The system repeats the packets of a dial for seconds, so a network that may be full has few at a time.
        let most = if class == SendClass::Control { 2 } else { 1 };
        if network.may_be_full() && self.unanswered >= most {
            return false;
        }
        if self.refused.is_none() && is_slow(network) {
            match self.request(Some(class), network, now) {
                Ok(_) => self.window.handle_dial(DIALS_SENDER_ID, class, now),
                Err(ask_again) => self.refused = Some(ask_again),
            }
        }
        self.unanswered += usize::from(self.refused.is_none());
        self.refused.is_none()
    }

    /// Gives up the place in line, unless a dial waits. Returns when to ask for that dial again.
    pub fn finish(&mut self, network: NetworkConditions, now: Instant) -> Option<Instant> {
        self.refused.take().unwrap_or_else(|| self.request(None, network, now).err().flatten())
    }

    fn request(
        &self,
        class: Option<SendClass>,
        network: NetworkConditions,
        now: Instant,
    ) -> Result<SendGrant, Option<Instant>> {
        // A node without links knows the queue only from its probes.
        let classes = SendClass::ALL.map(|it| Some(it) == class);
        let demand = SendDemand { classes, shortest: network.delay, ..SendDemand::default() };
        self.window.request(DIALS_SENDER_ID, &self.wake, demand, now)
    }
}

impl Drop for DialTurns {
    fn drop(&mut self) {
        self.window.handle_link_gone(DIALS_SENDER_ID, clock::now());
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// Returns a window, its dials, and the conditions of a network with this round trip in milliseconds.
    fn on_network(millis: u64, now: Instant) -> (Arc<SharedSendWindow>, DialTurns, NetworkConditions) {
        let window = Arc::new(SharedSendWindow::new(now));
        let network = NetworkConditions { delay: Duration::from_millis(millis), ..Default::default() };
        (window.clone(), DialTurns::new(window, Arc::default()), network)
    }

    #[test]
    fn a_slow_network_has_two_dials_at_a_time_and_a_lan_has_all() {
        let now = Instant::now();
        for (millis, dials, next_after) in [(200, 2, 800), (1, 30, 0)] {
            let (_, mut turns, network) = on_network(millis, now);
            assert_eq!((0..30).filter(|_| turns.take(SendClass::Control, network, now)).count(), dials);
            let mut at = now;
            while let Some(ask_again) = turns.finish(network, at) {
                at = ask_again;
                turns.take(SendClass::Control, network, at);
            }
            assert_eq!(at - now, Duration::from_millis(next_after));
        }
    }

    #[test]
    fn dials_without_an_answer_hold_up_further_ones_on_a_thin_network() {
        let now = Instant::now();
        let (_, mut turns, network) = on_network(200, now);
        let network = NetworkConditions { is_thin: true, ..network };
        turns.unanswered = 1;
        let classes = [SendClass::Background, SendClass::Control, SendClass::Control];
        assert_eq!(classes.map(|class| turns.take(class, network, now)), [false, true, false]);
    }

    #[test]
    fn a_dial_that_is_not_asked_for_again_holds_up_no_link() {
        let now = Instant::now();
        let (window, mut turns, network) = on_network(200, now);
        let wait_in_line = |turns: &mut DialTurns| {
            while turns.take(SendClass::Control, network, now) {}
            turns.finish(network, now);
            assert!(window.is_waiting(SendClass::Control));
        };
        wait_in_line(&mut turns);
        turns.finish(network, now);
        assert!(!window.is_waiting(SendClass::Control));
        wait_in_line(&mut turns);
        drop(turns);
        assert!(!window.is_waiting(SendClass::Control));
    }
}
