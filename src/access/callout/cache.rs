//! Remembers the answers of a service for as long as it allows.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use ring::digest;

use super::ServiceVerdict;

/// Most answers that are remembered.
const ANSWERS_MAX: usize = 100_000;

/// Longest time for which an answer is remembered.
const AGE_MAX: Duration = Duration::from_secs(3600);

/// Least time between two searches for answers that are out of date.
const TIDY_INTERVAL: Duration = Duration::from_secs(10);

/// Answers by the hash of the question, which has a password.
#[derive(Default)]
pub(super) struct Cache {
    answers: HashMap<[u8; 32], (Instant, ServiceVerdict)>,
    tidied: Option<Instant>,
}

impl Cache {
    /// Returns the answer to a question, if it still counts.
    pub fn find(&self, question: &[u8], now: Instant) -> Option<ServiceVerdict> {
        if self.answers.is_empty() {
            return None;
        }
        let (until, opinion) = self.answers.get(&hash(question))?;
        (now < *until).then(|| opinion.clone())
    }

    /// Remembers an answer, unless there are too many.
    pub fn insert(&mut self, question: &[u8], opinion: ServiceVerdict, max_age: Duration, now: Instant) {
        if self.answers.len() >= ANSWERS_MAX && self.tidied.is_none_or(|tidied| now >= tidied + TIDY_INTERVAL)
        {
            self.tidied = Some(now);
            self.answers.retain(|_, (until, _)| now < *until);
        }
        if self.answers.len() < ANSWERS_MAX && !max_age.is_zero() {
            self.answers.insert(hash(question), (now + max_age.min(AGE_MAX), opinion));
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
    fn answers_count_for_their_time_and_are_bounded() {
        let (mut cache, now) = (Cache::default(), Instant::now());
        let second = Duration::from_secs(1);
        cache.insert(b"never", ServiceVerdict::Deny, Duration::ZERO, now);
        cache.insert(b"long", ServiceVerdict::Deny, 100 * AGE_MAX, now);
        for number in 1..ANSWERS_MAX {
            cache.insert(&number.to_le_bytes(), ServiceVerdict::Ignore, second, now);
        }
        cache.insert(b"one too many", ServiceVerdict::Ignore, second, now);
        assert_eq!([&b"never"[..], b"one too many"].map(|it| cache.find(it, now)), [None, None]);
        assert_eq!(cache.find(&1_usize.to_le_bytes(), now), Some(ServiceVerdict::Ignore));
        assert_eq!(cache.find(&1_usize.to_le_bytes(), now + second), None);
        let later = now + TIDY_INTERVAL;
        cache.insert(b"later", ServiceVerdict::Ignore, second, later);
        assert_eq!((cache.answers.len(), cache.find(b"later", later)), (2, Some(ServiceVerdict::Ignore)));
        assert_eq!(
            [later, now + AGE_MAX].map(|at| cache.find(b"long", at)),
            [Some(ServiceVerdict::Deny), None]
        );
    }
}
