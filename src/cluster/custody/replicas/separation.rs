//! Remembers when a partition last separated this node from other members of its site.

use std::ops::Range;
use std::time::{Duration, Instant};

use rumormq_custody::Keeper;

/// The time after a partition heals within which a keeper says which wills it has published.
pub(super) const PUBLISHED_WILLS_NOTICE_WITHIN: Duration = Duration::from_secs(5);

/// The periods of this node's last partition. Each is extended by the time that keepers need to say what they have
/// done.
#[derive(Debug, Default)]
pub(super) struct PartitionTimes {
    /// Since when this node sees fewer than half of the members.
    minority_since: Option<Instant>,
    /// The last period in which this node was in a minority, and assumed that its own network had failed.
    cut_off: Option<Range<Instant>>,
    /// The last period in which a member of this site was unreachable.
    apart: Option<Range<Instant>>,
}

impl PartitionTimes {
    /// Notes whether this node is in a minority. Returns `true` for the first `wait` of that state, during which the
    /// node assumes that its own network has failed.
    pub fn handle_minority(&mut self, is_minority: bool, wait: Duration, now: Instant) -> bool {
        self.minority_since = is_minority.then(|| self.minority_since.unwrap_or(now));
        let Some(since) = self.minority_since.filter(|since| now < *since + wait) else { return false };
        self.cut_off = Some(since..now + PUBLISHED_WILLS_NOTICE_WITHIN);
        true
    }

    /// Notes that a member cannot be reached.
    pub fn handle_member_unreachable(&mut self, now: Instant) {
        let since = self.apart.take().filter(|time| now < time.end).map_or(now, |time| time.start);
        self.apart = Some(since..now + PUBLISHED_WILLS_NOTICE_WITHIN);
    }

    /// Returns whether this node counts as cut off from the majority, and became so no earlier than `heard`.
    pub fn is_cut_off_after(&self, heard: Instant, now: Instant) -> bool {
        self.cut_off.as_ref().is_some_and(|time| heard <= time.start && now < time.end)
    }

    /// Returns whether a current or just healed partition has lasted so long that a keeper may have taken over this
    /// node's state.
    pub fn may_have_caused_takeover(&self, now: Instant) -> bool {
        self.apart.as_ref().is_some_and(|time| now < time.end && time.end >= time.start + Keeper::TAKE_AFTER)
    }
}
