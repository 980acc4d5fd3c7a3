//! The authenticator that asks a service of the operator about clients, by HTTP. [`actions`] asks another one about
//! their publishes and subscriptions.

pub mod actions;
mod breaker;
mod cache;
pub mod reads;
mod reply;
mod service;
#[cfg(test)]
mod tests;

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use serde_json::json;
use tokio::time::timeout;

use super::identity::Grant;
use super::password::fair_queue::QueuePlace;
use super::pattern::Subject;
use super::token_rules::TokenRules;
use super::{Access, Authenticator, Credentials, Denial, Identity, Verdict};
use crate::http_client::ServiceEndpoint;
use crate::machine::clock;
use cache::Cache;
use reply::{ServiceDecision, ServiceReply};
use service::{Away, Service};

/// Asks the service. Only the clients that it is asked about wait for it.
pub struct Callout {
    service: Service,
    cache: Mutex<Cache>,
}

/// The service's answer about a client.
#[derive(Clone, Debug, PartialEq)]
enum ServiceVerdict {
    /// The client is accepted with this identity.
    Allow(Identity),
    /// The client is refused.
    Deny,
    /// The next authenticator decides.
    Ignore,
}

/// The credentials of a client that waits.
struct Waiting {
    client_id: String,
    username: Option<String>,
    password: Option<Vec<u8>>,
    certificate: Option<String>,
    peer: Option<IpAddr>,
}

impl Callout {
    /// Creates the authenticator for a service. An answer must arrive within `timeout`.
    pub fn new(endpoint: ServiceEndpoint, timeout: Duration) -> Callout {
        Callout { service: Service::new(endpoint, "auth_url", timeout), cache: Mutex::default() }
    }

    /// Returns the answer for a client. Returns `None` if the service is known to leave it to the next authenticator.
    /// At most `waiting_max` clients wait at a time.
    pub(super) fn check(
        self: &Arc<Self>,
        access: &Arc<Access>,
        credentials: Credentials<'_>,
        waiting_max: usize,
    ) -> Option<Verdict> {
        let Ok(password) = credentials.password.map(std::str::from_utf8).transpose() else {
            return Some(Verdict::Denied(Denial::WrongPassword)); // JSON has no place for it.
        };
        let question = json!({
            "clientid": credentials.client_id,
            "username": credentials.username,
            "password": password,
            "cert_common_name": credentials.certificate,
            "peerhost": credentials.peer,
        });
        let question = question.to_string().into_bytes();
        let now = clock::now();
        match self.cache.lock().find(&question, now) {
            Some(ServiceVerdict::Allow(identity))
                if identity.ends_at().is_some_and(|at| at <= clock::wall()) => {}
            Some(ServiceVerdict::Allow(identity)) => return Some(Verdict::Known(identity)),
            Some(ServiceVerdict::Deny) => return Some(Verdict::Denied(Denial::Service)),
            Some(ServiceVerdict::Ignore) => return None,
            None => {}
        }
        let Some(place) = self.service.enter(credentials.peer, waiting_max) else {
            return Some(Verdict::Denied(self.no_turn()));
        };
        if !self.service.may_ask(now) {
            return Some(Verdict::Denied(Denial::NoService));
        }
        let (callout, access, waiting) = (self.clone(), access.clone(), Waiting::new(credentials));
        Some(Verdict::Hashing(Box::pin(async move {
            match callout.ask(question, waiting.credentials(), place).await? {
                ServiceVerdict::Allow(identity) => Ok(identity),
                ServiceVerdict::Deny => Err(Denial::Service),
                ServiceVerdict::Ignore => {
                    match access.check_after(Some(Authenticator::Http), waiting.credentials()) {
                        Verdict::Known(identity) => Ok(identity),
                        Verdict::Denied(denial) => Err(denial),
                        Verdict::Hashing(verification) => verification.await,
                    }
                }
            }
        })))
    }

    /// Returns the reason for a client that does not get its turn.
    fn no_turn(&self) -> Denial {
        if self.service.is_failing() { Denial::NoService } else { Denial::Busy }
    }

    /// Asks the service when it is the client's turn.
    async fn ask(
        &self,
        question: Vec<u8>,
        credentials: Credentials<'_>,
        place: QueuePlace,
    ) -> Result<ServiceVerdict, Denial> {
        let _turn = timeout(self.service.timeout, place.wait()).await.map_err(|_| self.no_turn())?;
        let answer = self.service.ask(question.clone()).await.map_err(|Away| Denial::NoService)?;
        let max_age = answer.as_ref().ok().and_then(|answer| answer.max_age);
        let verdict =
            ServiceReply::parse(answer).and_then(|reply| verdict(reply, credentials)).map_err(|error| {
                self.service.complain(credentials.client_id, &error);
                Denial::NoService
            })?;
        if let Some(max_age) = max_age {
            self.cache.lock().insert(&question, verdict.clone(), max_age, clock::now());
        }
        Ok(verdict)
    }
}

/// Returns the decision about a client. The error says why the answer cannot be used.
fn verdict(reply: ServiceReply, credentials: Credentials<'_>) -> Result<ServiceVerdict, String> {
    let ServiceReply { outcome, mut fields } = reply;
    match outcome {
        ServiceDecision::Allow => {}
        ServiceDecision::Deny => return Ok(ServiceVerdict::Deny),
        ServiceDecision::Ignore | ServiceDecision::Missing => return Ok(ServiceVerdict::Ignore),
    }
    let username = fields.username()?.or_else(|| credentials.username.map(str::to_owned));
    let subject =
        Subject { username: username.as_deref(), client_id: credentials.client_id, conditional: &[] };
    let rules = fields
        .acl
        .take()
        .map(|acl| TokenRules::parse(acl, subject).ok_or("the acl in its answer cannot be used"));
    let rules = rules.transpose()?;
    let now = clock::wall();
    let ends_at = fields.ends_at(now)?;
    if ends_at.is_some_and(|ends_at| ends_at <= now) {
        return Ok(ServiceVerdict::Deny);
    }
    let grant = Grant { ends_at, is_superuser: fields.is_superuser(), rules };
    Ok(ServiceVerdict::Allow(Identity::with_grant(username.map(Into::into), grant)))
}

impl Waiting {
    fn new(credentials: Credentials<'_>) -> Waiting {
        Waiting {
            client_id: credentials.client_id.to_owned(),
            username: credentials.username.map(str::to_owned),
            password: credentials.password.map(<[u8]>::to_vec),
            certificate: credentials.certificate.map(str::to_owned),
            peer: credentials.peer,
        }
    }

    fn credentials(&self) -> Credentials<'_> {
        Credentials {
            client_id: &self.client_id,
            username: self.username.as_deref(),
            password: self.password.as_deref(),
            certificate: self.certificate.as_deref(),
            peer: self.peer,
        }
    }
}

/// A call-out is equal only to itself.
impl PartialEq for Callout {
    fn eq(&self, other: &Callout) -> bool {
        std::ptr::eq(self, other)
    }
}

impl fmt::Debug for Callout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Callout").field("url", &self.service.endpoint.url).finish_non_exhaustive()
    }
}
