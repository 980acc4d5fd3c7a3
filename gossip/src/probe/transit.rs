//! Tells how late a member's datagram is, without an answer from it.
//!
//! A node whose own queue overflows gets no answers, but it still hears the others. The difference between its clock and the time in
//! their packets grows by the delay that the network has added.

use std::time::Duration;

/// Two clocks drift apart by at most a millisecond in so many.
const CLOCK_DRIFT_PERIOD_MS: i64 = 10_000;

/// The least difference between the arrival and the sender's time of a member's datagrams, and when it was seen.
#[derive(Debug, Default)]
pub(super) struct TransitBaseline(Option<(i64, u64)>);

impl TransitBaseline {
    /// Handles a datagram with the sender's and this node's time in milliseconds. Returns how much later it is than the quickest one.
    pub fn handle_datagram(&mut self, sent: u64, arrived: u64) -> Option<Duration> {
        let difference = arrived.wrapping_sub(sent).cast_signed();
        let drifted = |(least, at): (i64, u64)| {
            least.saturating_add(arrived.saturating_sub(at).cast_signed() / CLOCK_DRIFT_PERIOD_MS)
        };
        let late = self.0.map(|it| difference.saturating_sub(drifted(it)).max(0).cast_unsigned());
        if late.is_none_or(|late| late == 0) {
            self.0 = Some((difference, arrived));
        }
        late.map(Duration::from_millis)
    }

    /// Handles an answer that has come as quickly as on a LAN. It corrects the baseline after a machine has slept.
    pub fn handle_prompt_answer(&mut self, sent: u64, arrived: u64) {
        self.0 = Some((arrived.wrapping_sub(sent).cast_signed(), arrived));
    }
}
