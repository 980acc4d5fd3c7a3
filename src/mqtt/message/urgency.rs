//! The number of a publish says whether it is urgent.
//!
//! So its origin decides once, and every queue, relay, disk and replica knows the class without a format of its own. A change of
//! the setting `urgent` concerns only later publishes. Numbers still rise in the order of publishing.

use super::PublishId;

/// An origin's numbers jump here at its first urgent publish. No origin counts so far, also none of an earlier release.
const URGENT_NUMBERS_FROM: u64 = 1 << 48;
/// From there on, the multiples of this number are urgent.
const URGENT_NUMBER_STEP: u64 = 16;

impl PublishId {
    /// Returns whether the publish overtakes ordinary ones.
    #[inline]
    pub fn is_urgent(self) -> bool {
        is_urgent_number(self.number)
    }
}

/// Returns whether the publish with this number overtakes ordinary ones.
#[inline]
pub fn is_urgent_number(number: u64) -> bool {
    number >= URGENT_NUMBERS_FROM && number.is_multiple_of(URGENT_NUMBER_STEP)
}

/// Returns the lowest urgent number that is not below `from`.
pub fn first_urgent_number(from: u64) -> u64 {
    from.max(URGENT_NUMBERS_FROM).checked_next_multiple_of(URGENT_NUMBER_STEP).unwrap_or(u64::MAX)
}
