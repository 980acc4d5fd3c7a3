//! Hashes of topic levels and of prefixes of levels. They are seeded, because peers choose the text.

use std::hash::BuildHasher;

use rumormq_machine::FastHasher;

use crate::topic::{Topic, TopicFilter};

/// Hashes single levels. All shards use one seed, so that a level has the same hash everywhere.
#[derive(Default, Clone)]
pub struct LevelHasher(FastHasher);

impl LevelHasher {
    /// Returns the hash of one level.
    pub fn level(&self, level: &str) -> u64 {
        self.0.hash_one(level)
    }
}

/// Multiplies two numbers and folds the full product, so that every bit of both reaches every bit of the result.
pub fn mix(a: u64, b: u64) -> u64 {
    let product = u128::from(a) * u128::from(b);
    product as u64 ^ (product >> 64) as u64
}

/// Most levels of a prefix. Longer prefixes count as their first levels. With the empty prefix the hashes fill a cache
/// line.
const MAX_LEVELS: usize = 7;

/// The hashes of the prefixes of a topic, or of a filter up to its first wildcard: of the empty prefix, the first
/// level, the first two levels, and so on.
pub struct Prefixes {
    hashes: [u64; MAX_LEVELS + 1],
    levels: usize,
}

impl Prefixes {
    /// The most hashes: one for each level, and one for the empty prefix.
    pub const MAX: usize = MAX_LEVELS + 1;

    /// Hashes the prefixes of a topic.
    pub fn of_topic(hasher: &LevelHasher, topic: Topic<'_>) -> Self {
        Self::of_levels(hasher, topic.levels())
    }

    /// Hashes the prefixes of a filter.
    pub fn of_filter(hasher: &LevelHasher, filter: &TopicFilter) -> Self {
        Self::of_levels(hasher, filter.literal_prefix())
    }

    fn of_levels<'a>(hasher: &LevelHasher, levels: impl Iterator<Item = &'a str>) -> Self {
        let mut prefixes = Prefixes { hashes: [0; Self::MAX], levels: 0 };
        for level in levels.take(MAX_LEVELS) {
            let shorter = prefixes.hashes[prefixes.levels];
            prefixes.levels += 1;
            prefixes.hashes[prefixes.levels] = mix(shorter ^ hasher.level(level), 0x9E37_79B9_7F4A_7C15);
        }
        prefixes
    }

    /// Returns the number of levels of the longest prefix.
    pub fn levels(&self) -> usize {
        self.levels
    }

    /// Returns the hashes, from the empty prefix to the longest.
    pub fn hashes(&self) -> &[u64] {
        &self.hashes[..=self.levels]
    }

    /// Returns the hash of the longest prefix.
    pub fn longest(&self) -> u64 {
        self.hashes[self.levels]
    }
}
