//! Counts what clients have done lately, for a limited number of them.

use std::cell::Cell;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};

/// Counts events by name. The counts of a name begin anew when the window since its first event is over.
#[derive(Debug)]
pub(crate) struct WindowedEventCounts {
    window: Duration,
    counts: Mutex<ExpiringMap<Box<str>, Cell<u32>>>,
}

/// Most names that are remembered. Others are not counted meanwhile, so that a flood of names resets no count.
const COUNTED_NAMES_MAX: usize = 1000;

impl WindowedEventCounts {
    pub fn new(window: Duration) -> WindowedEventCounts {
        WindowedEventCounts {
            window,
            counts: Mutex::new(ExpiringMap::new(COUNTED_NAMES_MAX, WhenFull::ReplaceExpired)),
        }
    }

    /// Counts an event. Returns the number of events in the window, or 0 if this name is not counted.
    pub fn note(&self, name: &str, now: Instant) -> u32 {
        let mut counts = self.counts.lock();
        let Some(events) = counts.get(name, now) else {
            return counts.insert(name.into(), Cell::new(1), now + self.window, now).into();
        };
        events.set(events.get().saturating_add(1));
        events.get()
    }

    /// Forgets the events of a name.
    pub fn forget(&self, name: &str) {
        self.counts.lock().remove(name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WINDOW: Duration = Duration::from_secs(10);

    #[test]
    fn counts_begin_anew_after_the_window() {
        let (counts, begin) = (WindowedEventCounts::new(WINDOW), Instant::now());
        let noted = [0, 1, 9, 10, 11, 20].map(|secs| counts.note("c", begin + Duration::from_secs(secs)));
        assert_eq!(noted, [1, 2, 3, 1, 2, 1]);
        counts.forget("c");
        assert_eq!(counts.note("c", begin + 2 * WINDOW), 1);
    }

    #[test]
    fn memory_is_bounded() {
        let (counts, begin) = (WindowedEventCounts::new(WINDOW), Instant::now());
        for number in 0..2 * COUNTED_NAMES_MAX {
            assert_eq!(counts.note(&number.to_string(), begin), u32::from(number < COUNTED_NAMES_MAX));
        }
        assert_eq!(counts.note("0", begin), 2);
        assert_eq!(counts.counts.lock().count(), COUNTED_NAMES_MAX);
        assert_eq!(counts.note("later", begin + WINDOW), 1);
        assert_eq!(counts.counts.lock().count(), COUNTED_NAMES_MAX);
    }
}
