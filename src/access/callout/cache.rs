//! Remembers the answers of a service for as long as it allows.

use std::time::{Duration, Instant};

use ring::digest;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};

use super::AuthnVerdict;

/// Most answers that are remembered.
const CACHED_AUTHN_VERDICTS_MAX: usize = 100_000;

/// Longest time for which an answer is remembered.
const CACHED_VERDICT_TTL_MAX: Duration = Duration::from_secs(3600);

/// Answers by the hash of the question, which has a password.
pub(super) struct AuthnVerdictCache(ExpiringMap<[u8; 32], AuthnVerdict>);

impl Default for AuthnVerdictCache {
    fn default() -> AuthnVerdictCache {
        AuthnVerdictCache(ExpiringMap::new(CACHED_AUTHN_VERDICTS_MAX, WhenFull::ReplaceExpired))
    }
}

impl AuthnVerdictCache {
    /// Returns the answer to a question, if it still counts.
    pub fn find(&self, question: &[u8], now: Instant) -> Option<AuthnVerdict> {
        if self.0.count() == 0 { None } else { self.0.get(&hash(question), now).cloned() }
    }

    /// Remembers an answer, unless there are too many.
    pub fn insert(&mut self, question: &[u8], verdict: AuthnVerdict, max_age: Duration, now: Instant) {
        if !max_age.is_zero() {
            self.0.insert(hash(question), verdict, now + max_age.min(CACHED_VERDICT_TTL_MAX), now);
        }
    }
}

fn hash(question: &[u8]) -> [u8; 32] {
    let mut hash = [0; 32];
    hash.copy_from_slice(digest::digest(&digest::SHA256, question).as_ref());
    hash
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn answers_count_for_their_time_and_are_bounded() {
        let (mut cache, now) = (AuthnVerdictCache::default(), Instant::now());
        let second = Duration::from_secs(1);
        cache.insert(b"never", AuthnVerdict::Deny, Duration::ZERO, now);
        cache.insert(b"long", AuthnVerdict::Deny, 100 * CACHED_VERDICT_TTL_MAX, now);
        for number in 1..CACHED_AUTHN_VERDICTS_MAX {
            cache.insert(&number.to_le_bytes(), AuthnVerdict::Ignore, second, now);
        }
        cache.insert(b"one too many", AuthnVerdict::Ignore, second, now);
        assert_eq!([&b"never"[..], b"one too many"].map(|it| cache.find(it, now)), [None, None]);
        assert_eq!(cache.find(&1_usize.to_le_bytes(), now), Some(AuthnVerdict::Ignore));
        assert_eq!(cache.find(&1_usize.to_le_bytes(), now + second), None);
        let later = now + second;
        cache.insert(b"later", AuthnVerdict::Ignore, second, later);
        assert_eq!(cache.find(b"later", later), Some(AuthnVerdict::Ignore));
        assert_eq!(
            [later, now + CACHED_VERDICT_TTL_MAX].map(|at| cache.find(b"long", at)),
            [Some(AuthnVerdict::Deny), None]
        );
    }
}
