//! The time of a write, as far as clocks that differ can tell: hybrid logical clocks (Kulkarni et al., 2014).

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// Orders the writes of a key: a higher stamp is later. A stamp is above all stamps that its writer had seen, and near
/// the time of its writer's clock. The upper 48 bits are milliseconds since 1970, the lower 16 bits a counter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stamp(pub u64);

impl Stamp {
    const COUNTER_BITS: u32 = 16;
    const COUNTS_PER_MICROSECOND: u64 = (1 << Stamp::COUNTER_BITS) / 1000;

    /// Returns the first stamp of a millisecond, which is given as milliseconds since 1970.
    pub fn at_ms(wall_ms: u64) -> Stamp {
        Stamp(wall_ms.min(u64::MAX >> Stamp::COUNTER_BITS) << Stamp::COUNTER_BITS)
    }

    /// Returns the stamp of a moment, which is given as the time since 1970. The counter tells the microsecond within
    /// the millisecond. A node that [absorbs](crate::Node::absorb) this stamp before a write orders that write after
    /// what another node wrote just before, even if it has not heard of it.
    pub fn at(since_1970: Duration) -> Stamp {
        let first = Stamp::at_ms(since_1970.as_millis().try_into().unwrap_or(u64::MAX));
        let microseconds = u64::from(since_1970.subsec_micros() % 1000);
        Stamp(first.0 | (microseconds * Stamp::COUNTS_PER_MICROSECOND))
    }

    fn next(self) -> Stamp {
        Stamp(self.0.saturating_add(1))
    }

    /// Returns the time of the stamp in milliseconds since 1970. It comes from the clock that was ahead of all others.
    pub fn ms(self) -> u64 {
        self.0 >> Stamp::COUNTER_BITS
    }
}

/// How far stamps of other nodes can push this node's stamps ahead of its wall clock. A wrong time zone is less. Stamps
/// that are further ahead are compared as usual, but not followed: a clock that shows the end of time would bring all
/// nodes there.
const STAMP_AHEAD_OF_CLOCK_MS_MAX: u64 = 24 * 60 * 60 * 1000;

/// Makes stamps. If it absorbs a stamp that is ahead of this node's clock, its time stands still until the clock
/// catches up, and only the counter grows. A stamp that is more than a day ahead affects only the key it was written
/// to.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct HybridClock {
    last: Stamp,
    /// The wall clock as last told; `None` before the first time.
    wall_ms: Option<u64>,
    /// See [`Node::limit_lead`](crate::Node::limit_lead).
    pub lead_max_ms: Option<u64>,
}

impl HybridClock {
    /// Notes the time of the wall clock.
    pub fn look(&mut self, wall_ms: u64) {
        self.wall_ms = Some(wall_ms);
        if self.lead_max_ms.is_some_and(|lead| self.ahead_ms(wall_ms) / 2 > lead) {
            self.last = Stamp::at_ms(wall_ms);
        }
    }

    /// Returns a stamp above all stamps that were made or absorbed, and above the stamp that is replaced. Nothing is
    /// above the highest stamp, so that one is returned again.
    pub fn tick(&mut self, wall_ms: u64, replaced: Option<Stamp>) -> Stamp {
        self.look(wall_ms);
        self.last = Stamp::at_ms(wall_ms).max(self.last.next());
        replaced.map_or(self.last, |replaced| self.last.max(replaced.next()))
    }

    /// Notes a stamp that another node has made.
    pub fn absorb(&mut self, stamp: Stamp) {
        if self.wall_ms.is_none_or(|wall_ms| {
            stamp.ms() <= wall_ms.saturating_add(self.lead_max_ms.unwrap_or(STAMP_AHEAD_OF_CLOCK_MS_MAX))
        }) {
            self.last = self.last.max(stamp);
        }
    }

    /// Returns how far stamps are ahead of the wall clock, in milliseconds.
    pub fn ahead_ms(&self, wall_ms: u64) -> u64 {
        self.last.ms().saturating_sub(wall_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stamps_of_one_millisecond_are_in_order() {
        let at = |micros| Stamp::at(Duration::from_micros(micros));
        assert_eq!(at(7000), Stamp::at_ms(7));
        assert!(at(7000) < at(7001) && at(7001) < at(7999) && at(7999) < at(8000));
        assert_eq!((at(7999).ms(), Stamp::at(Duration::MAX).ms()), (7, u64::MAX >> Stamp::COUNTER_BITS));
        let mut clock = HybridClock::default();
        clock.absorb(at(7500));
        let stamp = clock.tick(7, None);
        assert!(at(7500) < stamp && stamp < at(7501));
    }

    #[test]
    fn stamps_rise_whatever_the_clock_does() {
        let mut clock = HybridClock::default();
        let first = clock.tick(1000, None);
        assert_eq!(first, Stamp::at_ms(1000));
        assert_eq!(first.ms(), 1000);
        let second = clock.tick(1000, Some(first));
        assert!(second > first);
        assert!(clock.tick(400, None) > second, "the clock went back");
        assert_eq!(clock.ahead_ms(400), 600);
        clock.absorb(Stamp::at_ms(9000));
        assert!(clock.tick(1001, None) > Stamp::at_ms(9000));
        assert_eq!(clock.ahead_ms(1001), 7999);
        assert_eq!(clock.tick(9001, None), Stamp::at_ms(9001), "time has caught up");
        assert_eq!(clock.ahead_ms(9001), 0);
    }

    #[test]
    fn a_clock_far_ahead_is_only_followed_for_its_own_keys() {
        let mut clock = HybridClock::default();
        clock.look(1000);
        let (far, end) = (Stamp::at_ms(1001 + STAMP_AHEAD_OF_CLOCK_MS_MAX), Stamp(u64::MAX));
        clock.absorb(far);
        clock.absorb(end);
        assert_eq!(clock.tick(1000, None), Stamp::at_ms(1000));
        let outdone = clock.tick(1000, Some(far));
        assert!(outdone > far);
        assert!(clock.tick(1000, Some(outdone)) > outdone, "again and again");
        assert_eq!(clock.tick(1000, Some(end)), end, "nothing is higher, and nothing breaks");
        assert_eq!((clock.tick(2000, None), clock.ahead_ms(2000)), (Stamp::at_ms(2000), 0));
        clock.absorb(Stamp::at_ms(2000 + STAMP_AHEAD_OF_CLOCK_MS_MAX));
        assert_eq!(clock.ahead_ms(2000), STAMP_AHEAD_OF_CLOCK_MS_MAX, "a day is borne");
    }
}
