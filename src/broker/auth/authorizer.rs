//! Authorizes one connection's packets: by the authorization service (`acl_url`), the ACL file and the client's JWT.

use std::task::{Context, Poll};
use std::time::Instant;

use rumormq_access::acl::AclRefusal;
use rumormq_access::callout::actions::CalloutAction;
use rumormq_mqtt::topic::Topic;

use super::ClientAccessControl;
use super::acl_cache::AclCache;
use super::authz_callout::AuthzCallout;
use crate::broker::client::Client;

/// The permissions of one connection, with the results for its recent topics. By default, everything is allowed until
/// the rules change.
#[derive(Default)]
pub(crate) struct Authorizer {
    /// The client's access rules, with cached results. `None` if they allow everything.
    acl: Option<Box<AclCache>>,
    /// The change counter of the access rules when `acl` was built.
    acl_generation: u64,
    /// The verdicts of the authorization service (`acl_url`). `None` if it is not asked about this client.
    callout: Option<Box<AuthzCallout>>,
    /// The change counter of the access rules, plus one, when `callout` was built. `callout` is rebuilt only between
    /// two packets, so that no packet loses the verdicts that it has waited for.
    callout_generation: u64,
}

/// The topic or filter of an action.
#[derive(Clone, Copy)]
pub(crate) struct AuthzTarget<'a> {
    /// The topic or filter as the client wrote it. The authorization service (`acl_url`) is asked about this form.
    pub written: &'a str,
    /// The topic of a publish after mountpoint and rewrite rules, once that is known. Access rules apply to this form.
    pub resolved: Option<Topic<'a>>,
}

/// The answer of [`Authorizer::authorize`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AuthzDecision {
    Allow,
    Deny(AclRefusal),
    /// The authorization service (`acl_url`) has to be [asked](Authorizer::request) first.
    Wait,
}

impl Authorizer {
    /// Creates the state for the client's present identity.
    pub fn new(permissions: &ClientAccessControl, client: &Client) -> Authorizer {
        let mut authorizer = Authorizer::default();
        authorizer.update_acl(permissions, client);
        authorizer
    }

    /// Decides whether the client may publish or subscribe to `target`. The access rules for a subscription are left to
    /// [`ClientAccessControl::check`], because they can also restrict a subscription without refusing it.
    #[inline(always)]
    pub fn authorize(
        &mut self,
        permissions: &ClientAccessControl,
        client: &Client,
        action: CalloutAction,
        target: AuthzTarget<'_>,
    ) -> AuthzDecision {
        if let Some(callout) = &self.callout
            && let decision @ (AuthzDecision::Deny(_) | AuthzDecision::Wait) =
                callout.decide(action, target.written)
        {
            return decision;
        }
        if permissions.generation() != self.acl_generation {
            self.update_acl(permissions, client);
        }
        match (&mut self.acl, target.resolved) {
            (Some(acl), Some(topic)) => acl.decide(permissions, client.own_id(), topic, action.actions()),
            _ => AuthzDecision::Allow,
        }
    }

    /// Returns whether the authorization service (`acl_url`) is asked about the client. Call this before each packet.
    #[inline]
    pub fn has_service(&mut self, permissions: &ClientAccessControl, client: &Client) -> bool {
        let generation = permissions.generation() + 1;
        if self.callout_generation != generation {
            self.callout = AuthzCallout::of(permissions, client);
            self.callout_generation = generation;
        }
        self.callout.is_some()
    }

    /// Asks the authorization service about the next packet's actions that have no cached verdict. Returns whether the
    /// packet has to wait.
    pub fn request<'a>(
        &mut self,
        actions: impl Iterator<Item = (CalloutAction, &'a str)> + Clone,
        now: Instant,
    ) -> bool {
        self.callout.as_mut().is_some_and(|callout| callout.request(actions, now))
    }

    /// Polls for the verdicts that were requested from the authorization service.
    pub fn poll(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        self.callout.as_mut().map_or(Poll::Ready(()), |callout| callout.poll(cx))
    }

    /// Clears the results of the rules for recent topics.
    pub fn clear_cache(&mut self) {
        if let Some(acl) = &mut self.acl {
            acl.clear();
        }
    }

    #[cold]
    fn update_acl(&mut self, permissions: &ClientAccessControl, client: &Client) {
        // The generation is read first, so that rules which change meanwhile are noticed at the next publish.
        self.acl_generation = permissions.generation();
        self.acl = AclCache::of(permissions, client);
    }
}
