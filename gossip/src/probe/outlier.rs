//! A member on a slow network, while the node itself measures a LAN.
//!
//! For example, one of eight vehicles has left the depot, and is reached over a radio. The other members answer at once, so the
//! node's network stays a LAN. Seven nodes that treated the vehicle with a LAN's patience and pace would fill its channel.

use std::time::{Duration, Instant};

use super::conditions::{LATE_FOR_LAN, NetworkConditions, NetworkConditionsMeter};

/// The least round trip that sets a member apart. It is above the LAN's limit, because no other member can clear this one of a doubt.
const OUTLIER_ROUND_TRIP_MIN: Duration = LATE_FOR_LAN.saturating_mul(2);
/// A longer wait of one member's answers is taken for a stall of its process.
const OUTLIER_QUEUE_MAX: Duration = Duration::from_secs(1);
/// The time between two probes that ask for a member's first answer, and the longest between two that ask whether it is still slow.
const OUTLIER_RECHECK_PAUSES: (Duration, Duration) = (Duration::from_millis(300), Duration::from_secs(60));

/// Measures the network by the answers of one member alone.
#[derive(Debug, Default)]
pub(super) struct OutlierMeter {
    meter: NetworkConditionsMeter,
    /// Since when the member seems slow.
    slow_since: Option<Instant>,
    /// When to probe a member that seems slow, or has a way and has never answered.
    pub recheck: Option<Instant>,
}

impl OutlierMeter {
    /// Handles the round trip of a datagram. `is_unusual` says that it is far above those of the network. On Wi-Fi, late ones are usual.
    pub fn handle_answer(&mut self, took: Duration, is_unusual: bool, now: Instant) {
        self.meter.handle_answer(took, None, now);
        if self.meter.may_be_on_lan() {
            self.meter.check_lan(took, now);
        }
        if is_unusual {
            self.handle_delay(took, now);
        }
        let is_slow = self.meter.conditions.delay >= OUTLIER_ROUND_TRIP_MIN;
        self.slow_since = is_slow.then(|| self.slow_since.unwrap_or(now));
        self.recheck = self.next_recheck(now);
    }

    /// Returns whether the member has had a way, and has never answered.
    pub fn awaits_first_answer(&self) -> bool {
        self.is_unmeasured() && self.recheck.is_some()
    }

    fn is_unmeasured(&self) -> bool {
        self.meter.measured.is_none()
    }

    /// Returns whether the member's last answer has come over a LAN.
    pub fn was_last_on_lan(&self) -> bool {
        !self.is_unmeasured() && self.meter.conditions.is_lan() && self.slow_since.is_none()
    }

    /// Returns when the member was last known to be on the LAN.
    pub fn lan_confirmed(&self) -> Option<Instant> {
        self.meter.lan_confirmed
    }

    /// Handles a sign that the member may have left the LAN. It is probed, unless it has answered after `since`.
    pub fn handle_hint(&mut self, since: Instant, now: Instant) {
        if self.meter.measured < Some(since) {
            self.recheck.get_or_insert(now);
        }
    }

    /// Handles that the application has a way to the member.
    pub fn handle_way(&mut self, now: Instant) {
        self.recheck = self.recheck.or(self.next_recheck(now));
    }

    /// Handles a sign that a round trip to the member takes at least this long.
    pub fn handle_delay(&mut self, delay: Duration, now: Instant) {
        if self.meter.conditions.is_lan() && !self.is_unmeasured() && delay >= OUTLIER_ROUND_TRIP_MIN {
            self.meter.doubt_lan(delay, now);
            self.slow_since.get_or_insert(now);
            self.recheck.get_or_insert(now);
        }
    }

    /// Handles a packet that has come as quickly as on the LAN. A member that seemed slow is probed at once.
    pub fn handle_prompt_sign(&mut self, now: Instant) {
        self.meter.end_doubt();
        self.meter.lan_confirmed = now.checked_sub(LATE_FOR_LAN);
        if self.slow_since.take().is_some() {
            self.recheck = Some(now);
        }
    }

    /// Returns whether a further probe is due, and then plans the next one.
    pub fn poll_recheck(&mut self, now: Instant) -> bool {
        let is_due = self.recheck.is_some_and(|at| at <= now);
        if is_due {
            self.recheck = self.next_recheck(now + OUTLIER_ROUND_TRIP_MIN);
        }
        is_due
    }

    /// The pauses double, so a member that was only busy counts as slow for at most twice as long.
    fn next_recheck(&self, now: Instant) -> Option<Instant> {
        let (first, longest) = OUTLIER_RECHECK_PAUSES;
        // A queue or a stall passes soon, and must not delay later verdicts.
        let own = self.meter.conditions;
        let longest = if own.is_network_congested() || own.is_shortest_doubtful {
            (2 * own.delay).min(2 * OUTLIER_QUEUE_MAX)
        } else {
            longest
        };
        let pause = self.slow_since.map(|since| now.duration_since(since).min(longest));
        Some(now + pause.or(self.is_unmeasured().then_some(first))?)
    }

    /// Returns the conditions on the way to the member. They are those of the `network`, unless that is a LAN and the member is not on it.
    pub fn conditions(&self, network: NetworkConditions) -> NetworkConditions {
        let own = self.meter.conditions;
        if !network.is_lan() || own.delay < network.delay.max(OUTLIER_ROUND_TRIP_MIN) {
            return network;
        }
        let (is_thin, queueing) = (own.is_thin || network.is_thin, own.queueing.min(OUTLIER_QUEUE_MAX));
        let delay = own.shortest() + queueing;
        NetworkConditions {
            delay,
            queueing,
            measured: delay,
            loss: network.loss,
            is_thin,
            is_mute: network.is_mute,
            ..own
        }
    }
}
