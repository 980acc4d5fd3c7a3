//! The service of the operator that is asked about publishes and subscriptions.

use std::fmt;
use std::sync::Once;
use std::time::Duration;

use rumormq_machine::clock;
use rumormq_machine::http_client::ServiceEndpoint;
use serde_json::json;

use super::reply::{CalloutDecision, CalloutReply};
use super::service::CalloutService;
use crate::actions::TopicActionSet;
use crate::origin::ClientConnectionInfo;

/// How long an answer counts if the service does not say it.
const AUTHZ_VERDICT_DEFAULT_TTL: Duration = Duration::from_secs(60);

/// Asks the service. It can only forbid more than the rules do.
pub struct AuthzCalloutService {
    service: CalloutService,
    /// Whether `ignore` denies the action of a client that has no rules.
    denies_ignored: bool,
    /// The log line about the first action that only `ignore` has allowed.
    first_ignored: Once,
}

/// The client that a question is about.
#[derive(Clone, Debug)]
pub struct AuthzCalloutSubject {
    /// Its identifier.
    pub client_id: Box<str>,
    /// Its proved user name.
    pub username: Option<Box<str>>,
    /// Its address and the name in its certificate.
    pub origin: ClientConnectionInfo,
    /// Whether an ACL file or rules of its own apply to it. They decide what the service leaves open.
    pub has_rules: bool,
}

/// The action that a question is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CalloutAction {
    /// To publish in this way.
    Publish {
        /// QoS of the publish.
        qos: u8,
        /// Whether it is retained.
        retain: bool,
    },
    /// To subscribe.
    Subscribe,
}

/// The service's answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AuthzVerdict {
    /// Whether the service does not forbid the action.
    pub allows: bool,
    /// How long the answer counts.
    pub max_age: Duration,
}

impl CalloutAction {
    /// Returns the action as a set.
    pub fn actions(self) -> TopicActionSet {
        match self {
            CalloutAction::Publish { qos, retain } => TopicActionSet::publish(qos, retain),
            CalloutAction::Subscribe => TopicActionSet::READ,
        }
    }
}

impl AuthzCalloutService {
    /// Creates the way to the service. An answer must arrive within `timeout`. With `denies_ignored`, the answer
    /// `ignore` denies the action of a client that has no rules.
    pub fn new(endpoint: ServiceEndpoint, timeout: Duration, denies_ignored: bool) -> AuthzCalloutService {
        AuthzCalloutService {
            service: CalloutService::new(endpoint, "acl_url", timeout),
            denies_ignored,
            first_ignored: Once::new(),
        }
    }

    /// Asks whether the client may publish to this topic, or subscribe to this filter. Returns `None` if the service
    /// gives no usable answer.
    pub async fn ask(
        &self,
        actor: &AuthzCalloutSubject,
        action: CalloutAction,
        topic: &str,
    ) -> Option<AuthzVerdict> {
        let AuthzCalloutSubject { client_id, username, origin, has_rules } = actor;
        // Each connection waits at most once.
        let place = self.service.enter(origin.address, usize::MAX)?;
        let _turn = place.wait().await?;
        if !self.service.may_ask(clock::now()) {
            return None;
        }
        let mut question = json!({
            "clientid": client_id,
            "username": username,
            "cert_common_name": origin.certificate.as_deref(),
            "peerhost": origin.address,
            "action": "subscribe",
            "topic": topic,
        });
        if let CalloutAction::Publish { qos, retain } = action {
            question["action"] = "publish".into();
            question["qos"] = qos.into();
            question["retain"] = retain.into();
        }
        let answer = self.service.ask(question.to_string().into_bytes()).await.ok()?;
        let max_age =
            answer.as_ref().ok().and_then(|answer| answer.max_age).unwrap_or(AUTHZ_VERDICT_DEFAULT_TTL);
        match CalloutReply::parse(answer) {
            Ok(reply) => Some(AuthzVerdict { allows: self.allows(reply.outcome, *has_rules), max_age }),
            Err(error) => {
                self.service.complain(client_id, &error);
                None
            }
        }
    }

    /// Returns whether the action goes on to the client's rules. Without rules, that allows it.
    fn allows(&self, outcome: CalloutDecision, has_rules: bool) -> bool {
        match outcome {
            CalloutDecision::Allow => true,
            CalloutDecision::Deny => false,
            CalloutDecision::Ignore if !has_rules && !self.denies_ignored => {
                self.first_ignored.call_once(|| {
                    tracing::warn!(
                        "the service at acl_url answers ignore, which allows the action, because the client has no access rules: \
                         set deny_ignored_actions if it should deny, or give an acl_file"
                    );
                });
                true
            }
            // A wrong address must not allow everything.
            CalloutDecision::Ignore | CalloutDecision::Missing => has_rules,
        }
    }
}

/// A service is equal only to itself.
impl PartialEq for AuthzCalloutService {
    fn eq(&self, other: &AuthzCalloutService) -> bool {
        std::ptr::eq(self, other)
    }
}

impl fmt::Debug for AuthzCalloutService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ActionService").field("url", &self.service.endpoint.url).finish_non_exhaustive()
    }
}
