//! Authentication and authorisation: which clients may connect, and what they may do. The crate takes plain values and
//! returns verdicts. It knows no sockets, packets or sessions. Only [`password::hashing`] uses threads, because checking a
//! password is slow on purpose, and only [`callout`] asks a service. [`team`] has the operators and their audit log.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

pub mod acl;
pub mod actions;
pub mod bans;
pub mod callout;
pub mod client_id;
pub mod edge;
pub mod explanation;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
pub mod jwt;
pub mod lane;
pub mod method;
pub mod mountpoint;
pub mod origin;
pub mod password;
pub mod pattern;
pub mod rule_filter;
pub mod rule_set;
pub mod rules;
pub mod team;
pub mod token_text;

mod authenticator;
mod denial;
pub mod emqx_topic;
mod identity;
mod network;
#[cfg(test)]
mod tests;
mod token_rules;

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::net::IpAddr;
use std::sync::Arc;

use ring::hmac;
use ring::rand::SystemRandom;

use acl::Acl;
pub use authenticator::Authenticator;
use callout::AuthnCallout;
use callout::actions::AuthzCalloutService;
pub use denial::{ConnectDenial, DenialLogThrottle};
pub use identity::{Identity, ListenerScope, Roles, SessionUser};
use jwt::{JwtCheck, JwtConfig};
use method::AuthMethod;
use mountpoint::Mountpoint;
pub use network::{parse_network, single_user_network_of};
use password::check::PasswordCheck;
use password::file::{PasswordFile, UserVerifiers};
use password::hashing::PasswordHashingQueue;
use password::scram_exchange::Scram;
use pattern::AclSubject;
use rules::ClientAccessRules;

/// Decides which clients may connect and what they may do.
pub struct AccessControl {
    config: AccessConfig,
    /// The users that were added while the node runs.
    added: RuntimeAddedUsers,
    /// The order in which the authenticators are asked.
    authenticators: Vec<Authenticator>,
    /// The users; `None` if there is no password file.
    passwords: Option<PasswordCheck>,
    /// The check of tokens; `None` if no token is accepted.
    jwt: Option<JwtCheck>,
    /// The service to ask about clients; `None` if there is none.
    callout: Option<Arc<AuthnCallout>>,
    waiting_max: usize,
    certificate_as_username: bool,
    methods: Vec<Box<dyn AuthMethod>>,
    allow_anonymous: bool,
    /// The access rules; `None` if clients may do everything.
    acl: Option<Arc<Acl>>,
    refuse_wide_subscriptions: bool,
    hashing: PasswordHashingQueue,
    /// The key for digests of passwords that were right; `None` if the machine provides no random numbers.
    key: Option<hmac::Key>,
    /// The access control of the listeners that may have users or rules of their own, by name.
    listeners: HashMap<Arc<str>, Arc<AccessControl>>,
}

/// The users that operators have added while the nodes run.
#[derive(Clone, Debug, Default)]
pub struct RuntimeAddedUsers {
    /// The users by name.
    pub users: Arc<HashMap<Arc<str>, Arc<UserVerifiers>>>,
    /// The number of changes.
    pub version: u64,
}

/// The configuration of access.
#[derive(Clone, Debug, PartialEq)]
pub struct AccessConfig {
    /// The authenticators, in the order in which they are asked. One that is not listed is never asked.
    pub authenticators: Vec<Authenticator>,
    /// The users that may connect. With `None` all clients may, and none has a user name.
    pub passwords: Option<Arc<PasswordFile>>,
    /// The tokens that are accepted in place of a password, if any.
    pub jwt: Option<JwtConfig>,
    /// The service that is asked about clients, if any.
    pub callout: Option<Arc<AuthnCallout>>,
    /// The access rules. With `None` clients may do everything.
    pub acl: Option<Arc<Acl>>,
    /// The service that is asked about publishes and subscriptions, if any.
    pub actions: Option<Arc<AuthzCalloutService>>,
    /// Whether to refuse a subscription that matches more than the client may read. Otherwise the client gets the
    /// subscription, and only the messages that it may read.
    pub refuse_wide_subscriptions: bool,
    /// Whether a client without a user name may connect although others must authenticate.
    pub allow_anonymous: bool,
    /// Whether the name in a client's certificate is its user name. The transport has verified the certificate.
    pub certificate_as_username: bool,
    /// Most passwords that may wait for a check, and most clients that may wait for the service. With a higher number,
    /// clients wait longer for an answer during a flood.
    pub max_pending_authentications: usize,
    /// The beginning of all topics of the clients. Only listeners have one.
    pub mountpoint: Option<Mountpoint>,
    /// Whether clients with different mountpoints may have the same identifier: see [`client_id`].
    pub separate_client_ids: bool,
    /// The listeners with a configuration of their own, by name. It may leave out the passwords, but not have others.
    pub listeners: Vec<(Arc<str>, AccessConfig)>,
}

impl Default for AccessConfig {
    fn default() -> Self {
        AccessConfig {
            authenticators: Authenticator::ALL.to_vec(),
            passwords: None,
            jwt: None,
            callout: None,
            acl: None,
            actions: None,
            refuse_wide_subscriptions: false,
            allow_anonymous: false,
            certificate_as_username: false,
            max_pending_authentications: 1000,
            mountpoint: None,
            separate_client_ids: false,
            listeners: Vec::new(),
        }
    }
}

impl AccessConfig {
    /// Returns whether clients may do the same with both configurations, on all listeners.
    pub fn has_same_rules_as(&self, other: &AccessConfig) -> bool {
        (&self.acl, self.refuse_wide_subscriptions) == (&other.acl, other.refuse_wide_subscriptions)
            && self.listeners.len() == other.listeners.len()
            && self.listeners.iter().zip(&other.listeners).all(|((name, own), (other_name, others))| {
                name == other_name && own.has_same_rules_as(others)
            })
    }
}

/// The credentials of a client.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClientCredentials<'a> {
    /// Client Identifier; empty if the client asks for one.
    pub client_id: &'a str,
    /// User Name.
    pub username: Option<&'a str>,
    /// Password.
    pub password: Option<&'a [u8]>,
    /// The name in the certificate.
    pub certificate: Option<&'a str>,
    /// The address of the client, unless it is a part of this node.
    pub peer: Option<IpAddr>,
}

impl ClientCredentials<'_> {
    /// Removes the user name and the password if both are empty. Many devices send the empty fields of their settings.
    fn without_empty_credentials(self) -> Self {
        let is_blank = self.username.is_none_or(str::is_empty) && self.password.is_none_or(<[u8]>::is_empty);
        if is_blank { ClientCredentials { username: None, password: None, ..self } } else { self }
    }
}

/// The immediate result of a check.
pub enum AccessVerdict {
    /// The client has this identity.
    Known(Identity),
    /// The client is refused.
    Denied(ConnectDenial),
    /// The password must be hashed first.
    Hashing(password::hashing::Verification),
}

impl AccessControl {
    /// Creates the access control for a configuration.
    pub fn new(config: AccessConfig) -> AccessControl {
        let key = hmac::Key::generate(hmac::HMAC_SHA256, &SystemRandom::new()).ok();
        let hashing = PasswordHashingQueue::new(config.max_pending_authentications);
        AccessControl::with_listener_scopes(config, RuntimeAddedUsers::default(), key, hashing)
    }

    /// Creates the access control for a new configuration. It remembers the passwords that this one has checked and
    /// that are still valid.
    pub fn reconfigured(&self, config: AccessConfig) -> AccessControl {
        if let (Some(passwords), Some(former)) = (&config.passwords, &self.passwords) {
            passwords.remember(&former.passwords);
        }
        let hashing = self.hashing.with_waiting_max(config.max_pending_authentications);
        AccessControl::with_listener_scopes(config, self.added.clone(), self.key.clone(), hashing)
    }

    /// Creates the access control for the same configuration with other added users.
    pub fn with_added(&self, added: RuntimeAddedUsers) -> AccessControl {
        AccessControl::with_listener_scopes(
            self.config.clone(),
            added,
            self.key.clone(),
            self.hashing.clone(),
        )
    }

    /// Returns whether users can log in with a password.
    pub fn checks_passwords(&self) -> bool {
        self.passwords.is_some()
    }

    /// Returns whether the password file has this user.
    pub fn has_password(&self, user: &str) -> bool {
        self.config.passwords.as_ref().is_some_and(|file| file.user(user).is_some())
    }

    /// Returns whether a client has logged in with the password of a user that is neither added nor in the file any more.
    pub fn is_removed(&self, identity: &Identity) -> bool {
        let both = self.passwords.as_ref().zip(identity.username_with_password());
        both.is_some_and(|(check, name)| check.passwords.user(name).is_none())
    }

    fn with_listener_scopes(
        config: AccessConfig,
        added: RuntimeAddedUsers,
        key: Option<hmac::Key>,
        hashing: PasswordHashingQueue,
    ) -> AccessControl {
        let joined = config.passwords.clone().map(|file| match added.users.is_empty() {
            true => file,
            false => Arc::new(file.joined_by(&added.users, added.version)),
        });
        let of = |config: &AccessConfig| {
            let passwords = config.passwords.as_ref().and(joined.clone());
            let config = AccessConfig { passwords, listeners: Vec::new(), ..config.clone() };
            AccessControl::without_listener_scopes(config, key.clone(), hashing.clone())
        };
        let of_listener = |(name, config): &(Arc<str>, AccessConfig)| (name.clone(), Arc::new(of(config)));
        let listeners = config.listeners.iter().map(of_listener).collect();
        let of_node = of(&config);
        AccessControl { config, added, listeners, ..of_node }
    }

    /// Creates the access control for a configuration without its listeners.
    fn without_listener_scopes(
        config: AccessConfig,
        key: Option<hmac::Key>,
        hashing: PasswordHashingQueue,
    ) -> AccessControl {
        let original = config.clone();
        let AccessConfig { authenticators, passwords, jwt, acl, refuse_wide_subscriptions, .. } = config;
        let AccessConfig { allow_anonymous, certificate_as_username, callout, .. } = config;
        let mut methods: Vec<Box<dyn AuthMethod>> = Vec::new();
        if let Some(passwords) = passwords.as_ref().filter(|passwords| passwords.has_scram())
            && authenticators.contains(&Authenticator::Scram)
        {
            methods.push(Box::new(Scram::new(passwords.clone())));
        }
        let jwt = jwt.as_ref().filter(|_| authenticators.contains(&Authenticator::Jwt)).map(JwtCheck::new);
        if let Some(jwt) = &jwt {
            methods.push(Box::new(jwt.clone()));
        }
        let passwords = passwords.map(|passwords| PasswordCheck {
            passwords,
            hashing: hashing.clone(),
            key: key.clone(),
        });
        AccessControl {
            config: original,
            added: RuntimeAddedUsers::default(),
            authenticators,
            passwords,
            jwt,
            callout,
            waiting_max: config.max_pending_authentications,
            certificate_as_username,
            methods,
            allow_anonymous,
            acl,
            refuse_wide_subscriptions,
            hashing,
            key,
            listeners: HashMap::new(),
        }
    }

    /// Returns the access control for the clients of this listener, or of a part of this node.
    pub fn on(self: Arc<Self>, listener: Option<&str>) -> Arc<AccessControl> {
        listener.and_then(|name| self.listeners.get(name).cloned()).unwrap_or(self)
    }

    /// Returns the identity that a client has on this listener.
    ///
    /// # Errors
    /// The client's names do not fit into the mountpoint of the listener.
    pub fn scoped(
        &self,
        identity: &Identity,
        client_id: &str,
        listener: Option<&str>,
    ) -> Result<Identity, ConnectDenial> {
        let own = listener.and_then(|name| Some((name, self.listeners.get(name)?)));
        let Some((name, own)) = own else { return Ok(identity.clone().within(None)) };
        let subject = AclSubject { username: identity.username(), client_id, conditional: &[] };
        let mountpoint = match &own.config.mountpoint {
            None => Box::default(),
            Some(mountpoint) => mountpoint.fill(subject).ok_or(ConnectDenial::Mountpoint)?,
        };
        Ok(identity.clone().within(Some(Arc::new(ListenerScope { listener: name.into(), mountpoint }))))
    }

    /// Returns the whole identifier of a client. `identity` is the one that it has on its listener.
    pub fn whole_id<'a>(&self, identity: &Identity, own_id: &'a str) -> Cow<'a, str> {
        let listener = identity.scope().and_then(|scope| self.listeners.get(&*scope.listener));
        match listener.is_some_and(|listener| listener.config.separate_client_ids) {
            true => client_id::mounted_client_id(identity.mountpoint(), own_id).into(),
            false => own_id.into(),
        }
    }

    /// Returns the access rules, if there are any.
    pub fn acl(&self) -> Option<&Arc<Acl>> {
        self.acl.as_ref()
    }

    /// Returns the roles that have rules, on any listener.
    pub fn roles(&self) -> HashSet<&str> {
        self.listeners
            .values()
            .map(|it| &**it)
            .chain([self])
            .flat_map(|it| &it.acl)
            .flat_map(|acl| acl.roles())
            .collect()
    }

    /// Returns the service that is asked about what a client with this identity does, if there is one.
    pub fn authz_callout_for(&self, identity: &Identity) -> Option<&Arc<AuthzCalloutService>> {
        self.config
            .actions
            .as_ref()
            .filter(|_| !ClientAccessRules::is_unrestricted(self.acl.as_deref(), identity))
    }

    /// Returns [`AccessConfig::refuse_wide_subscriptions`].
    pub fn refuses_wide_subscriptions(&self) -> bool {
        self.refuse_wide_subscriptions
    }

    /// Returns the method with this name.
    pub fn method(&self, name: &str) -> Option<&dyn AuthMethod> {
        self.methods.iter().map(Box::as_ref).find(|method| method.name() == name)
    }

    /// Returns whether clients have to authenticate. If not, all are anonymous.
    pub fn is_configured(&self) -> bool {
        let has_own = self.passwords.is_some() || self.certificate_as_username || !self.methods.is_empty();
        has_own || self.callout.is_some()
    }

    /// Returns whether anonymous clients are accepted only because they are programs on this machine.
    pub fn relies_on_loopback(&self) -> bool {
        !self.allow_anonymous && !self.is_configured()
    }

    /// Returns the identity that the credentials prove. The authenticators are asked in their order, and the first one
    /// that says yes or no decides. If all leave the client to the next one, a client without a user name and password
    /// may be accepted as anonymous, and every other one is refused.
    pub fn check(self: &Arc<Self>, credentials: ClientCredentials<'_>) -> AccessVerdict {
        if !self.is_configured() {
            return AccessVerdict::Known(Identity::ANONYMOUS);
        }
        self.check_after(None, credentials.without_empty_credentials())
    }

    /// Like [`AccessControl::check`], but asks only the authenticators after this one.
    fn check_after(
        self: &Arc<Self>,
        after: Option<Authenticator>,
        credentials: ClientCredentials<'_>,
    ) -> AccessVerdict {
        let first = after.and_then(|after| self.authenticators.iter().position(|it| *it == after));
        let authenticators = &self.authenticators[first.map_or(0, |asked| asked + 1)..];
        let answers = authenticators.iter().map(|authenticator| self.ask(*authenticator, credentials));
        answers.flatten().next().unwrap_or_else(|| self.check_unknown_client(credentials))
    }

    /// Asks one authenticator. Returns `None` if it leaves the client to the next one.
    fn ask(
        self: &Arc<Self>,
        authenticator: Authenticator,
        credentials: ClientCredentials<'_>,
    ) -> Option<AccessVerdict> {
        match authenticator {
            Authenticator::Certificate => {
                let name = credentials.certificate.filter(|_| self.certificate_as_username)?;
                Some(AccessVerdict::Known(Identity::user(name.into())))
            }
            Authenticator::Scram => None,
            Authenticator::Jwt => self.jwt.as_ref()?.check(credentials),
            Authenticator::Password => self.passwords.as_ref()?.check(credentials),
            Authenticator::Http => self.callout.as_ref()?.check(self, credentials, self.waiting_max),
        }
    }

    /// Decides about a client that no authenticator knows.
    fn check_unknown_client(&self, credentials: ClientCredentials<'_>) -> AccessVerdict {
        match (credentials.username, credentials.password) {
            (None, None) if self.allow_anonymous => AccessVerdict::Known(Identity::ANONYMOUS),
            (None, None) => AccessVerdict::Denied(ConnectDenial::Anonymous),
            _ => match &self.passwords {
                Some(passwords) if self.authenticators.contains(&Authenticator::Password) => {
                    passwords.refuse(credentials)
                }
                _ => AccessVerdict::Denied(ConnectDenial::WrongPassword),
            },
        }
    }
}
