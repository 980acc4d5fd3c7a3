//! Asks the authorization service (`acl_url`) what a connection's client may publish and subscribe to. The connection
//! is not read while it waits for a verdict, so its packets stay in order, and no other client waits.

use std::collections::HashMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Instant;

use rumormq_access::Identity;
use rumormq_access::acl::AclRefusal;
use rumormq_access::actions::TopicActionSet;
use rumormq_access::callout::actions::{
    AuthzCalloutService, AuthzCalloutSubject, AuthzVerdict, CalloutAction,
};
use rumormq_access::callout::reads::CalloutReadAuthorizer;
use rumormq_access::edge::edge_name;
use rumormq_access::rules::ClientAccessRules;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{Connect, ReasonCode};

use super::ClientAccessControl;
use super::acl_denials::log_denied;
use super::authorizer::AuthzDecision;
use crate::broker::client::{AttachedConnection, Client};
use crate::broker::naming::is_own_bridge_state;

/// A cache with verdicts for more topics and filters than this is cleared before the next request to the service.
const CACHED_AUTHZ_VERDICTS_MAX: usize = 256;

/// One connection's cached verdicts of the authorization service, and its pending requests.
pub(super) struct AuthzCallout {
    service: Arc<AuthzCalloutService>,
    actor: Arc<AuthzCalloutSubject>,
    /// Whether the client has a mountpoint. Then its identifier is not unique.
    is_mounted: bool,
    /// The cached verdicts, by topic or filter.
    known: HashMap<Box<str>, CachedAuthzVerdicts>,
    answers: Option<PendingVerdicts>,
    /// Whether the service has just answered, so that the next packet is the one that has waited for it.
    is_answered: bool,
    /// When the current packet was read. `None` if it has waited for verdicts, which then apply even if they expired.
    packet_time: Option<Instant>,
}

/// The future of the authorization service's verdicts about one packet. `None` stands for a failed request.
type PendingVerdicts =
    Pin<Box<dyn Future<Output = Vec<(Box<str>, CalloutAction, Option<AuthzVerdict>)>> + Send>>;

/// The verdicts about a topic or filter.
struct CachedAuthzVerdicts {
    /// The actions that the service was asked about.
    asked: TopicActionSet,
    allowed: TopicActionSet,
    until: Instant,
}

impl AuthzCallout {
    /// Creates an empty cache for the client, or returns `None` if the authorization service is not asked about it.
    #[cold]
    pub fn of(permissions: &ClientAccessControl, client: &Client) -> Option<Box<AuthzCallout>> {
        let identity = permissions.identity_for_rules(client);
        AuthzCallout::new(permissions, client.own_id(), &identity, client.lock().attachment.as_ref())
            .map(Box::new)
    }

    fn new(
        permissions: &ClientAccessControl,
        client_id: &str,
        identity: &Identity,
        attachment: Option<&AttachedConnection>,
    ) -> Option<AuthzCallout> {
        if edge_name(client_id).is_some() {
            return None;
        }
        let access = permissions.access_of(identity);
        Some(AuthzCallout {
            service: access.authz_callout_for(identity)?.clone(),
            actor: Arc::new(AuthzCalloutSubject {
                client_id: client_id.into(),
                username: identity.username().map(Into::into),
                origin: attachment.map(AttachedConnection::origin).unwrap_or_default(),
                has_rules: ClientAccessRules::of(access.acl().map(Arc::as_ref), identity).is_some(),
            }),
            is_mounted: !identity.mountpoint().is_empty(),
            known: HashMap::new(),
            answers: None,
            is_answered: false,
            packet_time: Some(clock::now()),
        })
    }

    /// Decides about an action of the current packet by the cached verdicts. If the request to the service has failed
    /// and there is no earlier verdict, the action is denied.
    pub fn decide(&self, action: CalloutAction, topic: &str) -> AuthzDecision {
        let is_publish = matches!(action, CalloutAction::Publish { .. });
        if is_publish && !self.is_mounted && is_own_bridge_state(topic, &self.actor.client_id) {
            return AuthzDecision::Allow;
        }
        let (known, actions) = (self.known.get(topic), action.actions());
        let is_fresh = |now| known.is_some_and(|known| now < known.until && known.asked.overlaps(actions));
        match known {
            _ if !self.packet_time.is_none_or(is_fresh) => AuthzDecision::Wait,
            Some(known) if known.allowed.overlaps(actions) => AuthzDecision::Allow,
            _ => AuthzDecision::Deny(AclRefusal::Service),
        }
    }

    /// Begins a packet with these actions. Returns whether it has to wait for verdicts. If so, they are requested; see
    /// [`AuthzCallout::poll`].
    pub fn request<'a>(
        &mut self,
        actions: impl Iterator<Item = (CalloutAction, &'a str)> + Clone,
        now: Instant,
    ) -> bool {
        self.packet_time = (!std::mem::take(&mut self.is_answered)).then_some(now);
        if actions.clone().all(|(action, topic)| self.decide(action, topic) != AuthzDecision::Wait) {
            return false;
        }
        if self.known.len() > CACHED_AUTHZ_VERDICTS_MAX {
            self.known.clear();
        }
        let unknown = actions.filter(|(action, topic)| self.decide(*action, topic) == AuthzDecision::Wait);
        let unknown: Vec<(Box<str>, CalloutAction)> =
            unknown.map(|(action, topic)| (topic.into(), action)).collect();
        let (service, actor) = (self.service.clone(), self.actor.clone());
        self.answers = Some(Box::pin(async move {
            let (mut answers, mut is_unreachable) = (Vec::with_capacity(unknown.len()), false);
            for (topic, action) in unknown {
                // After one failure, skip the packet's other filters, so that they do not each wait for a timeout.
                let answer = if is_unreachable { None } else { service.ask(&actor, action, &topic).await };
                is_unreachable |= answer.is_none();
                answers.push((topic, action, answer));
            }
            answers
        }));
        true
    }

    /// Returns whether all requested verdicts are there. The task is woken when they are.
    pub fn poll(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        let Some(answers) = &mut self.answers else { return Poll::Ready(()) };
        let answers = ready!(answers.as_mut().poll(cx));
        self.answers = None;
        self.is_answered = true;
        let now = clock::now();
        for (topic, action, verdict) in answers {
            // If the request to the service has failed, the previous verdict stays in force.
            if let Some(verdict) = verdict {
                let new = || CachedAuthzVerdicts {
                    asked: TopicActionSet::NONE,
                    allowed: TopicActionSet::NONE,
                    until: now,
                };
                self.known.entry(topic).or_insert_with(new).note(action.actions(), verdict, now);
            }
        }
        Poll::Ready(())
    }
}

impl CachedAuthzVerdicts {
    fn note(&mut self, actions: TopicActionSet, verdict: AuthzVerdict, now: Instant) {
        let until = now + verdict.max_age;
        if self.until <= now {
            self.asked = TopicActionSet::NONE;
            self.until = until;
        }
        self.until = self.until.min(until);
        self.asked = self.asked.or(actions);
        self.allowed = match verdict.allows {
            true => self.allowed.or(actions),
            false => self.allowed.without(actions),
        };
    }
}

impl ClientAccessControl {
    /// Returns a handle for asking the authorization service which jobs and history records a client may read. Returns
    /// `None` if the service is not asked about this client.
    pub(crate) fn stored_read_authorizer(
        &self,
        client: &Client,
        answered: &Arc<tokio::sync::Notify>,
    ) -> Option<Arc<CalloutReadAuthorizer>> {
        let AuthzCallout { service, actor, .. } = *AuthzCallout::of(self, client)?;
        Some(CalloutReadAuthorizer::new(service, actor, answered.clone()))
    }

    /// Returns the service's decision about the will of a client that connects, if it has to be asked. The error is the
    /// reason code for CONNACK.
    pub(crate) fn request_will_authorization(
        &self,
        connect: &Connect<'_>,
        identity: &Identity,
        attachment: &AttachedConnection,
    ) -> Option<impl Future<Output = Result<(), ReasonCode>> + Send + use<>> {
        let will = connect.will.as_ref()?;
        let callout = AuthzCallout::new(self, connect.client_id, identity, Some(attachment))?;
        let action = CalloutAction::Publish { qos: will.qos as u8, retain: will.retain };
        if callout.decide(action, will.topic.as_str()) == AuthzDecision::Allow {
            return None;
        }
        let AuthzCallout { service, actor, .. } = callout;
        let (identity, peer, topic) = (identity.clone(), attachment.peer, will.topic.as_str().to_owned());
        Some(async move {
            let verdict = service.ask(&actor, action, &topic).await;
            if verdict.is_some_and(|verdict| verdict.allows) {
                return Ok(());
            }
            log_denied(&actor.client_id, &identity, peer, "will", &topic, AclRefusal::Service);
            Err(if verdict.is_some() { ReasonCode::NotAuthorized } else { ReasonCode::ServerUnavailable })
        })
    }
}
