//! The last times in which this node was apart from other members of its site.

use std::ops::Range;
use std::time::{Duration, Instant};

use crate::custody::Keeper;

/// The time after a split in which a keeper has told which wills it has published.
const TOLD_WITHIN: Duration = Duration::from_secs(5);

/// Each time lasts until keepers have reported.
#[derive(Debug, Default)]
pub(super) struct Separation {
    /// Since when this node sees fewer than half of the members.
    minority_since: Option<Instant>,
    /// The last time in which it has assumed that it is itself cut off.
    cut_off: Option<Range<Instant>>,
    /// The last time in which a member could not be reached.
    apart: Option<Range<Instant>>,
}

impl Separation {
    /// Notes whether the node is in a minority. Returns whether it assumes that it is itself cut off, which lasts for `wait`.
    pub fn handle_minority(&mut self, is_minority: bool, wait: Duration, now: Instant) -> bool {
        self.minority_since = is_minority.then(|| self.minority_since.unwrap_or(now));
        let Some(since) = self.minority_since.filter(|since| now < *since + wait) else { return false };
        self.cut_off = Some(since..now + TOLD_WITHIN);
        true
    }

    /// Notes that a member cannot be reached.
    pub fn handle_apart(&mut self, now: Instant) {
        let since = self.apart.take().filter(|time| now < time.end).map_or(now, |time| time.start);
        self.apart = Some(since..now + TOLD_WITHIN);
    }

    /// Returns whether the node is cut off, and was not before this time.
    pub fn is_cut_off_after(&self, heard: Instant, now: Instant) -> bool {
        self.cut_off.as_ref().is_some_and(|time| heard <= time.start && now < time.end)
    }

    /// Returns whether a member was just away for so long that it may have taken over this node's state.
    pub fn was_long(&self, now: Instant) -> bool {
        self.apart.as_ref().is_some_and(|time| now < time.end && time.end >= time.start + Keeper::TAKE_AFTER)
    }
}
