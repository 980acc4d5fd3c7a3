//! Tells how late a member's datagram is, without an answer from it.
//!
//! A node whose own queue overflows gets no answers, but it still hears the others. The difference between its clock and the time in
//! their packets grows by the delay that the network has added.

use std::time::Duration;

use super::conditions::LATE_FOR_LAN;

/// Two clocks drift apart by at most a millisecond in so many.
const CLOCK_DRIFT_PERIOD_MS: i64 = 10_000;

/// The delay of a datagram, compared with the member's quickest one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Transit {
    /// The datagram has come as quickly as on the LAN.
    Prompt,
    /// The datagram has taken this much longer than the quickest one, which is too late for a LAN.
    Late(Duration),
    /// The delay is too short to tell, or may be the drift of a clock.
    Unclear,
}

/// The quickest of a member's datagrams.
#[derive(Debug, Default)]
pub(super) struct TransitBaseline {
    /// The least difference between the arrival and the sender's time, and when it was seen.
    least: Option<(i64, u64)>,
    /// Whether that difference is of a LAN. After a long silence, a slower network looks like the drift of a clock.
    is_of_lan: bool,
}

impl TransitBaseline {
    /// Handles a datagram with the sender's and this node's time in milliseconds.
    pub fn handle_datagram(&mut self, sent: u64, arrived: u64) -> Transit {
        let difference = arrived.wrapping_sub(sent).cast_signed();
        let (least, at) = *self.least.get_or_insert((difference, arrived));
        let beyond =
            |least: i64| Duration::from_millis(difference.saturating_sub(least).max(0).cast_unsigned());
        let drift = arrived.saturating_sub(at).cast_signed() / CLOCK_DRIFT_PERIOD_MS;
        let (late, is_prompt) = (beyond(least.saturating_add(drift)), beyond(least) < LATE_FOR_LAN / 2);
        if late.is_zero() {
            self.least = Some((difference, arrived));
            self.is_of_lan &= is_prompt;
        }
        match () {
            () if is_prompt && self.is_of_lan => Transit::Prompt,
            () if late >= LATE_FOR_LAN => Transit::Late(late),
            () => Transit::Unclear,
        }
    }

    /// Handles an answer that has come as quickly as on a LAN. It corrects the baseline after a machine has slept.
    pub fn handle_prompt_answer(&mut self, sent: u64, arrived: u64) {
        (self.least, self.is_of_lan) = (Some((arrived.wrapping_sub(sent).cast_signed(), arrived)), true);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delay_that_drift_could_explain_is_neither_prompt_nor_late() {
        let mut baseline = TransitBaseline::default();
        baseline.handle_prompt_answer(5000, 1000);
        assert_eq!(baseline.handle_datagram(6000, 2001), Transit::Prompt);
        assert_eq!(baseline.handle_datagram(7000, 3020), Transit::Late(Duration::from_millis(20)));
        for sent in [307_000, 308_000] {
            assert_eq!(baseline.handle_datagram(sent, sent - 3980), Transit::Unclear);
        }
    }
}
