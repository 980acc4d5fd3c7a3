//! Growing pauses between tries. It is pure: the jitter follows from a seed.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

/// The pause after the first failure.
const FIRST: Duration = Duration::from_millis(250);

/// A pause that doubles after each failure. Each is shortened by up to a half, so that the bridges of many sites do not
/// try at the same time.
pub struct Backoff {
    next: Duration,
    longest: Duration,
    random: DefaultHasher,
}

impl Backoff {
    /// Creates pauses of up to `longest`.
    pub fn new(longest: Duration, seed: u64) -> Backoff {
        let mut random = DefaultHasher::new();
        seed.hash(&mut random);
        Backoff { next: FIRST, longest, random }
    }

    /// Returns the pause after a further failure.
    pub fn pause(&mut self) -> Duration {
        self.random.write_u8(0);
        let pause = self.next - self.next * (self.random.finish() % 500) as u32 / 1000;
        self.next = self.longest.min(self.next * 2);
        pause
    }

    /// Begins with the shortest pause again.
    pub fn reset(&mut self) {
        self.next = FIRST;
    }
}
