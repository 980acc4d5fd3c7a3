//! The identity that a client has proved.

use std::fmt;
use std::sync::Arc;
use std::time::SystemTime;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::acl::Acl;
use super::origin::ClientConnectionInfo;
use super::pattern::AclSubject;
use super::rule_set::AccessRuleSet;
use super::token_rules::AclClaimRules;

/// The identity of a connection's client. An anonymous client has no name, whatever its CONNECT says. Two identities
/// are equal if they are of the same user with the same mountpoint, whatever their grants are.
#[derive(Clone, Debug, Default)]
pub struct Identity {
    username: Option<Arc<str>>,
    is_node: bool,
    /// Whether the client has proved its name with a password of this cluster. A stored session does not keep this.
    has_password: bool,
    /// The permission of the client's token. `None` for clients without a token.
    grant: Option<Arc<GrantedPermissions>>,
    /// The listener of the client. `None` if it always has the users and rules of the node.
    scope: Option<Arc<ListenerScope>>,
    /// `None` if the ACL file has no rules with conditions.
    conditional: Option<Arc<ApplicableConditionalRules>>,
}

/// The roles of a user in the access rules.
pub type Roles = Arc<[SmolStr]>;

/// A listener that may have users, rules or a mountpoint of its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListenerScope {
    /// The name of the listener.
    pub listener: Box<str>,
    /// The beginning of all topics of the client, which it does not see; empty if there is none.
    pub mountpoint: Box<str>,
}

/// The user that a persistent session belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionUser {
    /// `None` if the session is anonymous.
    name: Option<Arc<str>>,
    mountpoint: Box<str>,
}

/// The rules with conditions that apply to a client. They are found when it connects, and not for each message.
#[derive(Debug)]
struct ApplicableConditionalRules {
    acl: Arc<Acl>,
    roles: Roles,
    /// The client's connection, or its last one. `None` if neither is known.
    origin: Option<ClientConnectionInfo>,
    rules: Box<[AccessRuleSet]>,
}

/// The permission that a token gives.
#[derive(Debug, Default)]
pub struct GrantedPermissions {
    /// When the connection has to end. `None` if the token does not expire.
    pub ends_at: Option<SystemTime>,
    /// Whether the client may do everything.
    pub is_superuser: bool,
    /// The rules of the client's token, in addition to the rules of the ACL file.
    pub rules: Option<AclClaimRules>,
}

impl Identity {
    /// A client that has proved no name.
    pub const ANONYMOUS: Identity = Identity {
        username: None,
        is_node: false,
        has_password: false,
        grant: None,
        scope: None,
        conditional: None,
    };

    /// A part of this node. Nothing is forbidden to it.
    pub const NODE: Identity = Identity { is_node: true, ..Identity::ANONYMOUS };

    /// Creates the identity of a user that has proved its name.
    pub fn user(name: Arc<str>) -> Identity {
        Identity { username: Some(name), ..Identity::ANONYMOUS }
    }

    /// Creates the identity of a user that has proved its name with a password of this cluster.
    pub fn user_with_password(name: Arc<str>) -> Identity {
        Identity { has_password: true, ..Identity::user(name) }
    }

    /// Returns the user name, if the client has proved it with a password of this cluster.
    pub fn username_with_password(&self) -> Option<&str> {
        self.username().filter(|_| self.has_password)
    }

    /// Creates the identity of a client with a token.
    pub fn with_grant(username: Option<Arc<str>>, grant: GrantedPermissions) -> Identity {
        Identity { username, grant: Some(Arc::new(grant)), ..Identity::ANONYMOUS }
    }

    /// Returns the identity of the same client on another listener.
    pub fn within(self, scope: Option<Arc<ListenerScope>>) -> Identity {
        Identity { scope, ..self }
    }

    /// Returns the listener of the client, if it may have users and rules of its own.
    pub fn scope(&self) -> Option<&Arc<ListenerScope>> {
        self.scope.as_ref()
    }

    /// Returns the beginning of all topics of the client, which it does not see; empty if there is none.
    pub fn mountpoint(&self) -> &str {
        self.scope.as_ref().map_or("", |scope| &scope.mountpoint)
    }

    /// Returns whether the client is a part of this node.
    pub fn is_internal_client(&self) -> bool {
        self.is_node
    }

    /// Returns the proved user name.
    pub fn username(&self) -> Option<&str> {
        self.username.as_deref()
    }

    /// Returns the user that this client's sessions belong to.
    pub fn session_user(&self) -> SessionUser {
        SessionUser { name: self.username.clone(), mountpoint: self.mountpoint().into() }
    }

    /// Returns when the client's connection has to end, if it has to.
    pub fn ends_at(&self) -> Option<SystemTime> {
        self.grant.as_ref()?.ends_at
    }

    /// Returns the rules in the client's token.
    pub fn rules(&self) -> Option<&AclClaimRules> {
        self.grant.as_ref()?.rules.as_ref()
    }

    /// Returns whether the client's token allows it everything.
    pub fn is_superuser(&self) -> bool {
        self.grant.as_ref().is_some_and(|grant| grant.is_superuser)
    }

    /// Returns whether rules apply to this connection of the user that may not apply to its others.
    pub fn has_connection_specific_rules(&self) -> bool {
        self.rules().is_some() || self.is_superuser() || self.conditional.is_some()
    }

    /// Returns the rules with conditions that apply to the client, and the ACL that they belong to.
    pub fn conditional(&self) -> Option<(&Acl, &[AccessRuleSet])> {
        self.conditional.as_ref().map(|met| (&*met.acl, &*met.rules))
    }

    /// Finds the rules of `acl` whose conditions the client's connection meets, unless that was done before. `origin`
    /// returns the connection, or `None` if the client is offline. `roles` returns the roles of a user.
    pub fn resolve_conditional_rules(
        &mut self,
        acl: Option<&Arc<Acl>>,
        client_id: &str,
        roles: impl FnOnce(Option<&str>) -> Roles,
        origin: impl FnOnce() -> Option<ClientConnectionInfo>,
    ) {
        let acl = acl.filter(|acl| acl.has_conditions());
        let (former, roles) = (self.conditional.as_ref(), acl.map(|_| roles(self.username())));
        if former.map(|met| (Arc::as_ptr(&met.acl), &met.roles)) == acl.map(Arc::as_ptr).zip(roles.as_ref()) {
            return;
        }
        let origin = former.and_then(|met| met.origin.clone()).or_else(origin);
        self.conditional = acl.zip(roles).map(|(acl, roles)| {
            let subject = AclSubject { username: self.username(), client_id, conditional: &[] };
            let rules = acl.conditional(subject, &roles, origin.as_ref());
            Arc::new(ApplicableConditionalRules { acl: acl.clone(), roles, origin, rules })
        });
    }

    /// Notes that the client's connection has ended. It may read what is published meanwhile if its next connection
    /// meets the conditions, whatever the last one did.
    pub fn note_connection_ended(&mut self, client_id: &str) {
        if let Some(met) = self.conditional.take_if(|met| met.origin.is_some()) {
            self.resolve_conditional_rules(Some(&met.acl), client_id, |_| met.roles.clone(), || None);
        }
    }
}

impl SessionUser {
    /// Returns whether a client of `other` may continue or end this user's session. An anonymous session is open to every
    /// client with its mountpoint, so devices keep their sessions when they get passwords.
    pub fn admits(&self, other: &SessionUser) -> bool {
        self.mountpoint == other.mountpoint && (self.name.is_none() || self.name == other.name)
    }
}

impl fmt::Display for SessionUser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.name.as_deref().unwrap_or("(anonymous)").escape_debug())?;
        if self.mountpoint.is_empty() {
            Ok(())
        } else {
            write!(f, " with the mountpoint {:?}", self.mountpoint)
        }
    }
}

impl PartialEq for Identity {
    fn eq(&self, other: &Identity) -> bool {
        self.username == other.username
            && self.is_node == other.is_node
            && self.mountpoint() == other.mountpoint()
    }
}

impl Eq for Identity {}
