//! Keys that the issuer of the tokens publishes. Another part of the node fetches them.

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::{Notify, watch};

use super::JwtKeys;

/// Least time between two requests for keys that tokens name and the node does not have. Otherwise clients with made-up
/// tokens could keep the issuer busy.
const JWKS_REFETCH_INTERVAL_MIN: Duration = Duration::from_secs(30);

/// The keys as they were when they were last fetched.
pub struct RemoteJwtKeys {
    state: watch::Sender<RemoteJwtKeysState>,
    /// Wakes the task that fetches the keys.
    wanted: Notify,
}

struct RemoteJwtKeysState {
    /// `None` until the keys have been fetched for the first time.
    keys: Option<Arc<JwtKeys>>,
    fetch: JwksFetchState,
    /// When a token last caused a request.
    asked: Option<Instant>,
}

/// The state of the last request for the keys.
#[derive(Clone, Copy, PartialEq, Eq)]
enum JwksFetchState {
    /// It is the first one, or a token has caused it, and it has not ended.
    Awaited,
    /// It has brought keys.
    Done,
    /// It has failed, or has brought no key that can be used.
    Failed,
}

impl RemoteJwtKeys {
    /// Returns the current keys.
    pub fn current(&self) -> Option<Arc<JwtKeys>> {
        self.state.borrow().keys.clone()
    }

    /// Returns whether the issuer may have keys that the node could not get, or has not got yet.
    pub(super) fn are_unavailable(&self) -> bool {
        self.state.borrow().fetch != JwksFetchState::Done
    }

    /// Notes that the keys were fetched, or could not be: then the former ones stay.
    pub fn handle_fetched(&self, keys: Option<JwtKeys>) {
        self.state.send_modify(|state| {
            let has_any = keys.as_ref().is_some_and(|keys| !keys.keys.is_empty());
            state.fetch = if has_any { JwksFetchState::Done } else { JwksFetchState::Failed };
            state.keys = keys.map(Arc::new).or(state.keys.take());
        });
    }

    /// Waits until a token names a key that is not there.
    pub async fn wanted(&self) {
        self.wanted.notified().await;
    }

    /// Asks for the keys, because a token names one that is not there. Returns whether there is an
    /// [answer](RemoteJwtKeys::answer) to wait for. There is none if another token has caused a request a moment ago.
    pub(super) fn ask(&self, now: Instant) -> bool {
        let mut is_awaited = false;
        self.state.send_if_modified(|state| {
            let asks = state.fetch != JwksFetchState::Awaited
                && state.asked.is_none_or(|asked| now >= asked + JWKS_REFETCH_INTERVAL_MIN);
            if asks {
                (state.fetch, state.asked) = (JwksFetchState::Awaited, Some(now));
                self.wanted.notify_one();
            }
            is_awaited = state.fetch == JwksFetchState::Awaited;
            asks
        });
        is_awaited
    }

    /// Waits until the keys have been fetched, or could not be.
    pub async fn answer(&self) {
        // The sender lives as long as `self`.
        let _ = self.state.subscribe().wait_for(|state| state.fetch != JwksFetchState::Awaited).await;
    }
}

impl Default for RemoteJwtKeys {
    fn default() -> RemoteJwtKeys {
        let state = RemoteJwtKeysState { keys: None, fetch: JwksFetchState::Awaited, asked: None };
        RemoteJwtKeys { state: watch::Sender::new(state), wanted: Notify::new() }
    }
}

/// The keys are equal only to themselves.
impl PartialEq for RemoteJwtKeys {
    fn eq(&self, other: &RemoteJwtKeys) -> bool {
        std::ptr::eq(self, other)
    }
}

impl fmt::Debug for RemoteJwtKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("RemoteKeys").field(&self.current()).finish()
    }
}
