//! Decides about the packets of one connection: by the operator's service, by the ACL file and by the client's token.

use std::task::{Context, Poll};
use std::time::Instant;

use super::Permissions;
use super::acl_cache::AclCache;
use super::authz_callout::AuthzCallout;
use crate::access::acl::Refusal;
use crate::access::callout::actions::Action;
use crate::broker::client::Client;
use crate::topic::Topic;

/// The permissions of one connection, with the results for its recent topics. By default, everything is allowed until
/// the rules change.
#[derive(Default)]
pub(crate) struct Authorizer {
    /// `None` if the rules allow everything.
    acl: Option<Box<AclCache>>,
    /// The generation of the rules that `acl` is from.
    acl_generation: u64,
    /// `None` if the service is not asked about the client.
    callout: Option<Box<AuthzCallout>>,
    /// The generation of the rules, plus one, that `callout` is from. It changes only between two packets, so that no
    /// packet loses its answers.
    callout_generation: u64,
}

/// The topic or filter of an action.
#[derive(Clone, Copy)]
pub(crate) struct Target<'a> {
    /// As the client has written it. The service decides about this.
    pub written: &'a str,
    /// The topic of a publish after mountpoint and renaming, once that is known. The rules decide about this.
    pub resolved: Option<Topic<'a>>,
}

/// The answer of [`Authorizer::authorize`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Decision {
    Allow,
    Deny(Refusal),
    /// The operator's service has to be [asked](Authorizer::request) first.
    Wait,
}

impl Authorizer {
    /// Creates the state for the client's present identity.
    pub fn new(permissions: &Permissions, client: &Client) -> Authorizer {
        let mut authorizer = Authorizer::default();
        authorizer.update_acl(permissions, client);
        authorizer
    }

    /// Decides whether the client may do this. The rules for a subscription are not applied here but by
    /// [`Permissions::check`], because they can also restrict one without refusing it.
    #[inline(always)]
    pub fn authorize(
        &mut self,
        permissions: &Permissions,
        client: &Client,
        action: Action,
        target: Target<'_>,
    ) -> Decision {
        if let Some(callout) = &self.callout
            && let decision @ (Decision::Deny(_) | Decision::Wait) = callout.decide(action, target.written)
        {
            return decision;
        }
        if permissions.generation() != self.acl_generation {
            self.update_acl(permissions, client);
        }
        match (&mut self.acl, target.resolved) {
            (Some(acl), Some(topic)) => acl.decide(permissions, client.own_id(), topic, action.actions()),
            _ => Decision::Allow,
        }
    }

    /// Returns whether the operator's service has a say about the client. Call this before each packet.
    #[inline]
    pub fn has_service(&mut self, permissions: &Permissions, client: &Client) -> bool {
        let generation = permissions.generation() + 1;
        if self.callout_generation != generation {
            self.callout = AuthzCallout::of(permissions, client);
            self.callout_generation = generation;
        }
        self.callout.is_some()
    }

    /// Asks the service about those actions of the next packet that have to wait. Returns whether there are any.
    pub fn request<'a>(
        &mut self,
        actions: impl Iterator<Item = (Action, &'a str)> + Clone,
        now: Instant,
    ) -> bool {
        self.callout.as_mut().is_some_and(|callout| callout.request(actions, now))
    }

    /// Returns whether all requested answers are there. The task is woken when they are.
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
    fn update_acl(&mut self, permissions: &Permissions, client: &Client) {
        // The generation is read first, so that rules which change meanwhile are noticed at the next publish.
        self.acl_generation = permissions.generation();
        self.acl = AclCache::of(permissions, client);
    }
}
