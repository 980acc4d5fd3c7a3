//! A service of the operator that is asked by HTTP.

use std::net::IpAddr;
use std::sync::Once;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_machine::http_client::{
    HttpClient, HttpError, HttpRequestLimits, HttpSuccessResponse, ServiceEndpoint,
};
use rumormq_machine::log_throttle::LogThrottle;

use super::breaker::CalloutCircuitBreaker;
use crate::password::fair_queue::{FairQueue, FairQueueSlot};

/// Most requests at a time. More clients wait for their turn.
const CONCURRENT_CALLOUTS_MAX: usize = 64;

/// Longest answer in bytes.
const CALLOUT_REPLY_BYTES_MAX: usize = 64 << 10;

/// The way to a service.
pub(super) struct CalloutService {
    /// Its address, and the headers for it.
    pub endpoint: ServiceEndpoint,
    /// The setting with the address.
    setting: &'static str,
    /// Longest time for an answer.
    pub timeout: Duration,
    client: HttpClient,
    /// The clients that wait for their turn or for an answer.
    queue: FairQueue,
    breaker: Mutex<CalloutCircuitBreaker>,
    /// The log lines about answers that cannot be used.
    complaints: Mutex<LogThrottle<1>>,
    /// The log line about the first status that says nothing about the client.
    first_status: Once,
}

/// The service does not answer.
#[derive(Debug)]
pub(super) struct ServiceUnavailable;

impl CalloutService {
    /// Creates the way to the service whose address is in this setting.
    pub fn new(endpoint: ServiceEndpoint, setting: &'static str, timeout: Duration) -> CalloutService {
        CalloutService {
            endpoint,
            setting,
            timeout,
            client: HttpClient::new(),
            queue: FairQueue::new(CONCURRENT_CALLOUTS_MAX),
            breaker: Mutex::default(),
            complaints: Mutex::default(),
            first_status: Once::new(),
        }
    }

    /// Takes one of `waiting_max` places in the queue for a client from this address. Returns `None` if there is none.
    pub fn enter(&self, peer: Option<IpAddr>, waiting_max: usize) -> Option<FairQueueSlot> {
        self.queue.enter(peer, waiting_max)
    }

    /// Returns whether a client may ask the service now, because it does not count as unavailable.
    pub fn may_ask(&self, now: Instant) -> bool {
        self.breaker.lock().may_ask(now)
    }

    /// Returns whether the last question has had no answer.
    pub fn is_failing(&self) -> bool {
        self.breaker.lock().is_failing()
    }

    /// Sends a question. Call this when it is the client's turn.
    pub async fn ask(
        &self,
        question: Vec<u8>,
    ) -> Result<Result<HttpSuccessResponse, HttpError>, ServiceUnavailable> {
        let limits = HttpRequestLimits { time: self.timeout, length: CALLOUT_REPLY_BYTES_MAX };
        let answer = self.client.post(&self.endpoint, question, limits).await;
        if let Err(HttpError::Status(status @ (400 | 404 | 405 | 415 | 422))) = &answer {
            let (url, setting) = (&self.endpoint.url, self.setting);
            self.first_status.call_once(|| {
                tracing::warn!(
                    %url,
                    status,
                    "the service at {setting} answers with a status that leaves the decision to others: unless that is \
                     meant, check {setting}, and that the service takes a POST with JSON"
                );
            });
        }
        let failure = match &answer {
            Err(error @ (HttpError::Connection(_) | HttpError::Broken(_) | HttpError::Timeout)) => {
                Some(error.to_string())
            }
            // A service that answers is available, whatever it answers to the question of a single client.
            _ => None,
        };
        let result = failure.as_deref().map_or(Ok(()), Err);
        self.breaker.lock().handle_answer(result, &self.endpoint.url, self.setting, clock::now());
        if failure.is_some() { Err(ServiceUnavailable) } else { Ok(answer) }
    }

    /// Logs that an answer about a client cannot be used, but not too often.
    pub fn complain(&self, client: &str, error: &str) {
        let Some(_) = self.complaints.lock().admit(clock::now()) else { return };
        let setting = self.setting;
        tracing::warn!(
            url = %self.endpoint.url,
            client,
            error,
            "the answer of the service at {setting} cannot be used: check the service and {setting}"
        );
    }
}
