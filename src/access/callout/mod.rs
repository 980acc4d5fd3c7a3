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
use rumormq_machine::clock;
use rumormq_machine::http_client::ServiceEndpoint;
use serde_json::json;
use tokio::time::timeout;

use super::identity::GrantedPermissions;
use super::password::fair_queue::FairQueueSlot;
use super::pattern::AclSubject;
use super::token_rules::AclClaimRules;
use super::{AccessControl, AccessVerdict, Authenticator, ClientCredentials, ConnectDenial, Identity};
use cache::AuthnVerdictCache;
use reply::{CalloutDecision, CalloutReply};
use service::{CalloutService, ServiceUnavailable};

/// Asks the service. Only the clients that it is asked about wait for it.
pub struct AuthnCallout {
    service: CalloutService,
    cache: Mutex<AuthnVerdictCache>,
}

/// The service's answer about a client.
#[derive(Clone, Debug, PartialEq)]
enum AuthnVerdict {
    /// The client is accepted with this identity.
    Allow(Identity),
    /// The client is refused.
    Deny,
    /// The next authenticator decides.
    Ignore,
}

/// The credentials of a client that waits.
struct PendingCredentials {
    client_id: String,
    username: Option<String>,
    password: Option<Vec<u8>>,
    certificate: Option<String>,
    peer: Option<IpAddr>,
}

impl AuthnCallout {
    /// Creates the authenticator for a service. An answer must arrive within `timeout`.
    pub fn new(endpoint: ServiceEndpoint, timeout: Duration) -> AuthnCallout {
        AuthnCallout { service: CalloutService::new(endpoint, "auth_url", timeout), cache: Mutex::default() }
    }

    /// Returns the answer for a client. Returns `None` if the service is known to leave it to the next authenticator.
    /// At most `waiting_max` clients wait at a time.
    pub(super) fn check(
        self: &Arc<Self>,
        access: &Arc<AccessControl>,
        credentials: ClientCredentials<'_>,
        waiting_max: usize,
    ) -> Option<AccessVerdict> {
        let Ok(password) = credentials.password.map(std::str::from_utf8).transpose() else {
            return Some(AccessVerdict::Denied(ConnectDenial::WrongPassword)); // JSON has no place for it.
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
            Some(AuthnVerdict::Allow(identity))
                if identity.ends_at().is_some_and(|at| at <= clock::latest_wall()) => {}
            Some(AuthnVerdict::Allow(identity)) => return Some(AccessVerdict::Known(identity)),
            Some(AuthnVerdict::Deny) => return Some(AccessVerdict::Denied(ConnectDenial::Service)),
            Some(AuthnVerdict::Ignore) => return None,
            None => {}
        }
        let Some(place) = self.service.enter(credentials.peer, waiting_max) else {
            return Some(AccessVerdict::Denied(self.queue_wait_denial()));
        };
        if !self.service.may_ask(now) {
            return Some(AccessVerdict::Denied(ConnectDenial::NoService));
        }
        let (callout, access, waiting) = (self.clone(), access.clone(), PendingCredentials::new(credentials));
        Some(AccessVerdict::Hashing(Box::pin(async move {
            match callout.ask(question, waiting.credentials(), place).await? {
                AuthnVerdict::Allow(identity) => Ok(identity),
                AuthnVerdict::Deny => Err(ConnectDenial::Service),
                AuthnVerdict::Ignore => {
                    match access.check_after(Some(Authenticator::Http), waiting.credentials()) {
                        AccessVerdict::Known(identity) => Ok(identity),
                        AccessVerdict::Denied(denial) => Err(denial),
                        AccessVerdict::Hashing(verification) => verification.await,
                    }
                }
            }
        })))
    }

    /// Returns the reason for a client that does not get its turn.
    fn queue_wait_denial(&self) -> ConnectDenial {
        if self.service.is_failing() { ConnectDenial::NoService } else { ConnectDenial::Busy }
    }

    /// Asks the service when it is the client's turn.
    async fn ask(
        &self,
        question: Vec<u8>,
        credentials: ClientCredentials<'_>,
        place: FairQueueSlot,
    ) -> Result<AuthnVerdict, ConnectDenial> {
        let _turn =
            timeout(self.service.timeout, place.wait()).await.map_err(|_| self.queue_wait_denial())?;
        let answer = self
            .service
            .ask(question.clone())
            .await
            .map_err(|ServiceUnavailable| ConnectDenial::NoService)?;
        let max_age = answer.as_ref().ok().and_then(|answer| answer.max_age);
        let verdict =
            CalloutReply::parse(answer).and_then(|reply| verdict(reply, credentials)).map_err(|error| {
                self.service.complain(credentials.client_id, &error);
                ConnectDenial::NoService
            })?;
        if let Some(max_age) = max_age {
            self.cache.lock().insert(&question, verdict.clone(), max_age, clock::now());
        }
        Ok(verdict)
    }
}

/// Returns the decision about a client. The error says why the answer cannot be used.
fn verdict(reply: CalloutReply, credentials: ClientCredentials<'_>) -> Result<AuthnVerdict, String> {
    let CalloutReply { outcome, mut fields } = reply;
    match outcome {
        CalloutDecision::Allow => {}
        CalloutDecision::Deny => return Ok(AuthnVerdict::Deny),
        CalloutDecision::Ignore | CalloutDecision::Missing => return Ok(AuthnVerdict::Ignore),
    }
    let username = fields.username()?.or_else(|| credentials.username.map(str::to_owned));
    let subject =
        AclSubject { username: username.as_deref(), client_id: credentials.client_id, conditional: &[] };
    let rules = fields
        .acl
        .take()
        .map(|acl| AclClaimRules::parse(acl, subject).ok_or("the acl in its answer cannot be used"));
    let rules = rules.transpose()?;
    let now = clock::latest_wall();
    let ends_at = fields.ends_at(now)?;
    if ends_at.is_some_and(|ends_at| ends_at <= now) {
        return Ok(AuthnVerdict::Deny);
    }
    let grant = GrantedPermissions { ends_at, is_superuser: fields.is_superuser(), rules };
    Ok(AuthnVerdict::Allow(Identity::with_grant(username.map(Into::into), grant)))
}

impl PendingCredentials {
    fn new(credentials: ClientCredentials<'_>) -> PendingCredentials {
        PendingCredentials {
            client_id: credentials.client_id.to_owned(),
            username: credentials.username.map(str::to_owned),
            password: credentials.password.map(<[u8]>::to_vec),
            certificate: credentials.certificate.map(str::to_owned),
            peer: credentials.peer,
        }
    }

    fn credentials(&self) -> ClientCredentials<'_> {
        ClientCredentials {
            client_id: &self.client_id,
            username: self.username.as_deref(),
            password: self.password.as_deref(),
            certificate: self.certificate.as_deref(),
            peer: self.peer,
        }
    }
}

/// A call-out is equal only to itself.
impl PartialEq for AuthnCallout {
    fn eq(&self, other: &AuthnCallout) -> bool {
        std::ptr::eq(self, other)
    }
}

impl fmt::Debug for AuthnCallout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Callout").field("url", &self.service.endpoint.url).finish_non_exhaustive()
    }
}
