//! Decides when to send additional pings. The module does no I/O.
//!
//! If a packet is lost and nothing is sent after it, TCP repeats it after 200 ms or more. If the other end receives
//! something later and reports the gap, TCP repeats it after a round trip. A link carries small bursts, so that mostly
//! the last packet of a burst is lost. Therefore a ping follows a few milliseconds after a burst if the peer has sent
//! nothing since, and reveals the loss. If nothing was lost, the peer has usually answered before that.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

/// Least time to wait for an answer before a ping. If it were shorter than two round trips, pings would be sent for
/// nothing.
const LOSS_PROBE_DELAY_MIN: Duration = Duration::from_millis(20);
/// The number of unanswered pings in a row that are sent `LOSS_PROBE_DELAY_MIN` apart. By then TCP retransmits by itself, which
/// makes it slow for a while.
const QUICK_LOSS_PROBES_MAX: u32 = 9;
/// The time to wait for an answer once `QUICK_LOSS_PROBES_MAX` pings in a row have got none.
const LOSS_PROBE_BACKOFF_DELAY: Duration = Duration::from_millis(100);
/// No extra ping is sent if it would follow its frame later than this. It would gain little over the transport's
/// retransmission timer, and burden a slow network.
const LOSS_PROBE_USEFUL_WITHIN: Duration = Duration::from_millis(80);
/// A peer that was silent for this long gets no additional pings: lost packets are not the reason for its silence.
const LOSS_PROBE_PEER_SILENCE_MAX: Duration = Duration::from_secs(2);

/// The most extra pings on all links of a node, until one of them has a quick answer.
const NODE_LOSS_PROBES_MAX: u32 = QUICK_LOSS_PROBES_MAX;
/// The most of those for a link that has shown no loss.
const CLEAN_LINK_LOSS_PROBES_MAX: u32 = 2;

/// Counts the extra pings of all links since the last quick answer. Silence on all of them may mean that the network has
/// become slow, and then the pings alone would fill it.
#[derive(Debug, Default)]
pub struct LossProbeBudget(AtomicU32);

impl LossProbeBudget {
    /// Takes one ping from the budget, and returns whether there was one.
    pub fn take(&self, has_loss: bool) -> bool {
        let most = if has_loss { NODE_LOSS_PROBES_MAX } else { CLEAN_LINK_LOSS_PROBES_MAX };
        let next = |sent| (sent < most).then(|| sent + 1);
        self.0.try_update(Ordering::Relaxed, Ordering::Relaxed, next).is_ok()
    }

    /// Handles the answer to any ping.
    pub fn handle_pong(&self, round_trip: Duration) {
        if 2 * round_trip <= LOSS_PROBE_USEFUL_WITHIN {
            self.0.store(0, Ordering::Relaxed);
        }
    }
}

/// Schedules the extra pings after a burst of frames, which make TCP notice a lost last packet sooner.
#[derive(Debug)]
pub struct TailLossProbes {
    /// The number of pings in a row that got no answer.
    unanswered: u32,
    /// The time of the last frames to which the peer should answer.
    written: Instant,
    /// When the first frame of the current burst was written.
    began: Instant,
    /// When to check whether the peer has sent anything since `since`.
    armed: Option<LossProbeTimer>,
}

#[derive(Clone, Copy, Debug)]
struct LossProbeTimer {
    since: Instant,
    due: Instant,
}

impl TailLossProbes {
    /// Creates the state of a new link.
    pub fn new(now: Instant) -> TailLossProbes {
        TailLossProbes { unanswered: 0, written: now, began: now, armed: None }
    }

    /// Handles that frames were written, other than answers to pings.
    pub fn handle_written(&mut self, round_trip: Duration, is_question: bool, now: Instant) {
        // A frame that expects no answer is followed by a ping even if nothing is lost. Only a fast network can afford
        // that.
        if 2 * round_trip > if is_question { LOSS_PROBE_USEFUL_WITHIN } else { LOSS_PROBE_DELAY_MIN } {
            return;
        }
        self.written = now;
        if self.armed.is_none() {
            (self.unanswered, self.began) = (0, now);
            self.arm(round_trip, now);
        }
    }

    /// Returns when to call [`TailLossProbes::handle_due`].
    pub fn due(&self) -> Option<Instant> {
        self.armed.map(|armed| armed.due)
    }

    /// Handles that the time of [`TailLossProbes::due`] has come, and returns whether to ping. `heard` is when something
    /// last arrived from the peer.
    pub fn handle_due(&mut self, heard: Instant, round_trip: Duration, now: Instant) -> bool {
        let Some(armed) = self.armed.take() else { return false };
        if heard > self.written
            || now.saturating_duration_since(heard.max(self.began)) > LOSS_PROBE_PEER_SILENCE_MAX
        {
            return false;
        }
        let silent = heard <= armed.since;
        self.unanswered = if silent { self.unanswered + 1 } else { 0 };
        self.arm(round_trip, now);
        silent
    }

    fn arm(&mut self, round_trip: Duration, now: Instant) {
        let patience = if self.unanswered < QUICK_LOSS_PROBES_MAX {
            LOSS_PROBE_DELAY_MIN
        } else {
            LOSS_PROBE_BACKOFF_DELAY
        };
        self.armed = Some(LossProbeTimer { since: now, due: now + patience.max(2 * round_trip) });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_on_a_clean_link_gets_few_pings() {
        let budget = LossProbeBudget::default();
        let taken = |has_loss| (0..100).filter(|_| budget.take(has_loss)).count();
        assert_eq!([taken(false), taken(true)], [2, 7]);
        budget.handle_pong(ms(1));
        assert_eq!(taken(true), 9);
    }

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    /// Runs the state until `until`, and returns the times of its pings in milliseconds. `heard` returns when something
    /// last had arrived from the peer.
    fn pings(
        probes: &mut TailLossProbes,
        start: Instant,
        round_trip: Duration,
        until: u64,
        heard: impl Fn(u64) -> u64,
    ) -> Vec<u64> {
        let mut pings = Vec::new();
        while let Some(due) = probes.due().filter(|due| *due < start + ms(until)) {
            let at = (due - start).as_millis() as u64;
            if probes.handle_due(start + ms(heard(at)), round_trip, due) {
                pings.push(at);
                probes.handle_written(round_trip, true, due);
            }
        }
        pings
    }

    #[test]
    fn an_answer_in_time_needs_no_probe() {
        let start = Instant::now();
        let mut probes = TailLossProbes::new(start);
        assert_eq!(probes.due(), None);
        probes.handle_written(ms(1), true, start);
        assert_eq!(pings(&mut probes, start, ms(1), 1000, |_| 1), [0; 0]);
        assert_eq!(probes.due(), None);
    }

    #[test]
    fn silence_is_probed_more_and_more_seldom_and_not_for_ever() {
        let start = Instant::now();
        let mut probes = TailLossProbes::new(start);
        probes.handle_written(ms(1), true, start);
        let pings = pings(&mut probes, start, ms(1), 10_000, |_| 0);
        assert_eq!(pings[..12], [20, 40, 60, 80, 100, 120, 140, 160, 180, 280, 380, 480]);
        assert_eq!((pings.len(), pings.last()), (27, Some(&1980)));
        assert_eq!(probes.due(), None);
    }

    #[test]
    fn an_answer_to_a_probe_ends_the_probing() {
        let start = Instant::now();
        let mut probes = TailLossProbes::new(start);
        probes.handle_written(ms(1), true, start);
        assert_eq!(pings(&mut probes, start, ms(1), 1000, |at| if at > 40 { 41 } else { 0 }), [20, 40]);
    }

    #[test]
    fn a_link_that_always_receives_needs_no_probe() {
        let start = Instant::now();
        let mut probes = TailLossProbes::new(start);
        for at in 0..100 {
            probes.handle_written(ms(1), true, start + ms(at));
            assert_eq!(pings(&mut probes, start, ms(1), at, |at| at / 10 * 10), [0; 0]);
        }
    }

    #[test]
    fn distant_peers_have_more_time_and_a_slow_network_gets_no_probes() {
        let start = Instant::now();
        let mut probes = TailLossProbes::new(start);
        probes.handle_written(ms(150), true, start);
        assert_eq!(probes.due(), None);
        probes.handle_written(ms(30), true, start);
        assert_eq!(pings(&mut probes, start, ms(30), 200, |_| 0), [60, 120, 180]);
    }
}
