//! Stops asking a service that does not answer, so that clients get their answer at once and the service can recover.

use std::time::{Duration, Instant};

use rumormq_machine::http_client::ServiceUrl;

/// Number of failures in a row after which the service counts as unavailable.
const BREAKER_OPEN_AFTER_FAILURES: u32 = 5;

/// How long no client asks an unavailable service. After that, one client finds out whether it is back.
const BREAKER_OPEN_DURATION: Duration = Duration::from_secs(5);

/// Notes whether the service answers.
#[derive(Debug, Default)]
pub(super) struct CalloutCircuitBreaker {
    failures: u32,
    unavailable_until: Option<Instant>,
}

impl CalloutCircuitBreaker {
    /// Returns whether a client may ask the service now.
    pub fn may_ask(&mut self, now: Instant) -> bool {
        match self.unavailable_until {
            None => true,
            Some(until) if now < until => false,
            Some(_) => {
                self.unavailable_until = Some(now + BREAKER_OPEN_DURATION);
                true
            }
        }
    }

    /// Returns whether the last question has had no answer.
    pub fn is_failing(&self) -> bool {
        self.failures > 0
    }

    /// Notes an answer, or the reason why there is no usable one. `setting` has the address of the service.
    pub fn handle_answer(&mut self, answer: Result<(), &str>, url: &ServiceUrl, setting: &str, now: Instant) {
        let Err(error) = answer else {
            if self.unavailable_until.is_some() {
                tracing::info!(%url, "the service at {setting} is back");
            }
            *self = CalloutCircuitBreaker::default();
            return;
        };
        self.failures = self.failures.saturating_add(1);
        if self.failures == 1 {
            tracing::warn!(%url, error, "the service at {setting} does not answer a question: check the service and {setting}");
        }
        if self.failures >= BREAKER_OPEN_AFTER_FAILURES {
            if self.unavailable_until.is_none() {
                tracing::warn!(
                    %url,
                    error,
                    "the service at {setting} is unreachable, and clients that need it are refused: check the service and {setting}"
                );
            }
            self.unavailable_until = Some(now + BREAKER_OPEN_DURATION);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_that_fails_is_left_alone_and_tried_by_one() {
        let (url, now) = ("http://127.0.0.1/".parse().expect("an address"), Instant::now());
        let mut breaker = CalloutCircuitBreaker::default();
        for _ in 0..BREAKER_OPEN_AFTER_FAILURES {
            assert!(breaker.may_ask(now));
            breaker.handle_answer(Err("timeout"), &url, "auth_url", now);
        }
        assert!(!breaker.may_ask(now));
        let later = now + BREAKER_OPEN_DURATION;
        assert!(breaker.may_ask(later) && !breaker.may_ask(later), "one finds out");
        breaker.handle_answer(Err("timeout"), &url, "auth_url", later);
        assert!(!breaker.may_ask(later));
        assert!(breaker.may_ask(later + BREAKER_OPEN_DURATION));
        breaker.handle_answer(Ok(()), &url, "auth_url", later + BREAKER_OPEN_DURATION);
        assert!(
            breaker.may_ask(later + BREAKER_OPEN_DURATION) && breaker.may_ask(later + BREAKER_OPEN_DURATION)
        );
    }
}
