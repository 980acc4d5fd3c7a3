//! A fast hash function for short keys that clients choose.

use std::hash::{BuildHasher, RandomState};
use std::sync::LazyLock;

use foldhash::SharedSeed;
use foldhash::fast::{FoldHasher, SeedableRandomState};

/// Builds hashers with random seeds. The default of `hashbrown` takes its seeds from addresses in memory, which a
/// simulation cannot repeat.
#[derive(Clone, Debug)]
pub struct FastHasher(u64);

static SHARED: LazyLock<SharedSeed> = LazyLock::new(|| SharedSeed::from_u64(random()));

fn random() -> u64 {
    RandomState::new().hash_one(())
}

impl Default for FastHasher {
    fn default() -> FastHasher {
        FastHasher(random())
    }
}

impl BuildHasher for FastHasher {
    type Hasher = FoldHasher<'static>;

    #[inline]
    fn build_hasher(&self) -> FoldHasher<'static> {
        SeedableRandomState::with_seed(self.0, &SHARED).build_hasher()
    }
}
