//! The data that all handlers of requests share.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use axum::extract::State;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, TryAcquireError};

use super::NodeView;
use super::handlers::team::login::LoginChecks;

/// Most watchers at a time.
pub(super) const EVENT_WATCHERS_MAX: usize = 16;

/// The data that all handlers share.
#[derive(Clone)]
pub(super) struct HandlerState {
    pub view: Arc<dyn NodeView>,
    pub guard: super::Guard,
    pub watchers: EventWatcherPermits,
    pub logins: Arc<LoginChecks>,
    /// The number of the next request in the audit log. It begins at random, so that nodes have different ones.
    pub requests: Arc<AtomicU64>,
    /// Held from the comparison of a request's base until its revision is made, and while operators are changed.
    pub revising: Arc<Mutex<()>>,
    /// The description of the paths, as text.
    pub document: Arc<str>,
}

/// The argument through which a handler gets this data.
pub(super) type ApiView = State<HandlerState>;

/// The places for watchers of events.
#[derive(Clone)]
pub(super) struct EventWatcherPermits(Arc<Semaphore>);

impl EventWatcherPermits {
    /// Takes a place until the returned value is dropped.
    ///
    /// # Errors
    /// There are [`EVENT_WATCHERS_MAX`].
    pub fn enter(&self) -> Result<OwnedSemaphorePermit, TryAcquireError> {
        self.0.clone().try_acquire_owned()
    }
}

impl Default for EventWatcherPermits {
    fn default() -> Self {
        EventWatcherPermits(Arc::new(Semaphore::new(EVENT_WATCHERS_MAX)))
    }
}
