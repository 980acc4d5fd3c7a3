//! Detects client identifiers that several devices use. Each device takes the session from the other, which connects
//! again and takes it back.

use std::time::{Duration, Instant};

use crate::broker::auth::RecentCounts;

/// Client identifiers whose connections were recently taken over.
#[derive(Debug)]
pub(crate) struct ContestedIds(RecentCounts);

/// The time in which takeovers are counted together. The operator is warned once in it.
const WINDOW: Duration = Duration::from_secs(300);
/// Number of takeovers in that time that cause a warning. A device with a bad network has one or two.
const TAKEOVERS: u32 = 4;

impl Default for ContestedIds {
    fn default() -> ContestedIds {
        ContestedIds(RecentCounts::new(WINDOW))
    }
}

impl ContestedIds {
    /// Counts a takeover. Returns whether to warn the operator now.
    pub fn note(&self, client_id: &str, now: Instant) -> bool {
        self.0.note(client_id, now) == TAKEOVERS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_contested_identifier_is_reported_rarely() {
        let (ids, begin) = (ContestedIds::default(), Instant::now());
        let told = |secs: std::ops::Range<u64>| {
            secs.filter(|secs| ids.note("c", begin + Duration::from_secs(*secs))).collect::<Vec<_>>()
        };
        assert_eq!(told(0..300), [3]);
        assert_eq!(told(300..600), [303]);
        // A client that reconnects rarely is a single device.
        assert!((1..9).all(|round| !ids.note("d", begin + round * WINDOW / 3)));
    }
}
