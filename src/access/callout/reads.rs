//! The service's verdicts about the stored messages that one connection reads from a queue or a history.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::{clock, spawn};
use tokio::sync::Notify;

use super::actions::{AuthzCalloutService, AuthzCalloutSubject, CalloutAction};

/// With more verdicts than this, all are forgotten.
const CACHED_READ_VERDICTS_MAX: usize = 4096;
/// The least time before the same question is asked again.
const READ_CALLOUT_RETRY_AFTER: Duration = Duration::from_secs(1);

/// Asks one question at a time. A permission lasts as long as the connection, like that for a subscription.
pub struct CalloutReadAuthorizer {
    service: Arc<AuthzCalloutService>,
    actor: Arc<AuthzCalloutSubject>,
    /// Notified when a question has ended.
    answered: Arc<Notify>,
    state: Mutex<CachedReadVerdicts>,
}

#[derive(Default)]
struct CachedReadVerdicts {
    /// By topic or filter: `None` if it is allowed, or else the end of its denial.
    known: HashMap<Box<str>, Option<Instant>>,
    is_asking: bool,
    has_failed: bool,
}

impl CalloutReadAuthorizer {
    /// Creates the state for a client about which nothing is known.
    pub fn new(
        service: Arc<AuthzCalloutService>,
        actor: Arc<AuthzCalloutSubject>,
        answered: Arc<Notify>,
    ) -> Arc<CalloutReadAuthorizer> {
        Arc::new(CalloutReadAuthorizer { service, actor, answered, state: Mutex::default() })
    }

    /// Returns whether the client may subscribe to a topic or filter, or `None` until the service has answered.
    pub fn allows(self: &Arc<Self>, filter: &str) -> Option<bool> {
        let mut state = self.state.lock();
        let known = state.known.get(filter).copied();
        let is_due = known.is_none_or(|denial| denial.is_some_and(|until| until <= clock::now()));
        if is_due && !std::mem::replace(&mut state.is_asking, true) {
            spawn(self.clone().ask(filter.into()));
        }
        known.map(|denial| denial.is_none())
    }

    /// Returns whether the last question has got no answer.
    pub fn has_failed(&self) -> bool {
        self.state.lock().has_failed
    }

    async fn ask(self: Arc<Self>, filter: Box<str>) {
        let verdict = self.service.ask(&self.actor, CalloutAction::Subscribe, &filter).await;
        if verdict.is_none() {
            tokio::time::sleep(READ_CALLOUT_RETRY_AFTER).await;
        }
        let mut state = self.state.lock();
        if state.known.len() >= CACHED_READ_VERDICTS_MAX {
            state.known.clear();
        }
        state.known.extend(verdict.map(|it| {
            (filter, (!it.allows).then(|| clock::now() + it.max_age.max(READ_CALLOUT_RETRY_AFTER)))
        }));
        (state.is_asking, state.has_failed) = (false, verdict.is_none());
        self.answered.notify_one();
    }
}
