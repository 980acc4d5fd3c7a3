//! The parts of access control that need other services: the keys for tokens, and the services that are asked about
//! clients and about what they do.

mod key_fetcher;

use std::sync::Arc;

use rumormq_access::AccessConfig;
use rumormq_access::callout::AuthnCallout;
use rumormq_access::callout::actions::AuthzCalloutService;
use rumormq_access::jwt::{JwtCheck, JwtConfig};
use rumormq_access::team::SingleSignOnConfig;
use rumormq_machine::http_client::{ServiceEndpoint, ServiceHeaders, ServiceUrl};

use self::key_fetcher::JwksFetcher;
use crate::config::{ClientListener, Config};

/// The connections to the services in the current configuration.
pub(super) struct AuthenticationServices {
    key_fetcher: Option<JwksFetcher>,
    /// Like `key_fetcher`, for the JWTs of operators.
    operator_keys: Option<JwksFetcher>,
    callout: Option<Arc<AuthnCallout>>,
    actions: Option<Arc<AuthzCalloutService>>,
}

impl AuthenticationServices {
    /// Begins to use the services of a configuration.
    pub fn start(config: &Config) -> AuthenticationServices {
        let key_fetcher = issuer(config).map(JwksFetcher::start);
        AuthenticationServices {
            key_fetcher,
            operator_keys: operator_keys(config),
            callout: callout(config),
            actions: actions(config),
        }
    }

    /// Waits until the keys for tokens are there, but not for long.
    pub fn ready(&self) -> impl Future<Output = ()> + use<> {
        let keys = self.key_fetcher.as_ref().map(JwksFetcher::ready);
        async move {
            if let Some(keys) = keys {
                keys.await;
            }
        }
    }

    /// Uses the services of another configuration. Those that are the same in both go on.
    pub fn replace(&mut self, former: &Config, next: &Config) {
        if next.jwt_key_url != former.jwt_key_url {
            self.key_fetcher = issuer(next).map(JwksFetcher::start);
        } else if next.jwt_key_header_file != former.jwt_key_header_file
            && let (Some(fetcher), Some(issuer)) = (&mut self.key_fetcher, issuer(next))
        {
            fetcher.restart(issuer);
        }
        if next.http_jwt_key_url != former.http_jwt_key_url {
            self.operator_keys = operator_keys(next);
        }
        if (authenticator(next), next.auth_timeout) != (authenticator(former), former.auth_timeout) {
            self.callout = callout(next);
        }
        if (acl_service_endpoint(next), next.auth_timeout, next.deny_ignored_actions)
            != (acl_service_endpoint(former), former.auth_timeout, former.deny_ignored_actions)
        {
            self.actions = actions(next);
        }
    }

    /// Returns the users and rules of a configuration. All tables `[[listener]]` are in it, because those that have
    /// none of their own may get some while clients are connected.
    pub fn access(&self, config: &Config) -> AccessConfig {
        let tables = config.listeners_with_settings().into_iter().filter(ClientListener::has_table);
        let listeners = tables.map(|listener| {
            let access = self.access_without_listeners(&listener.config);
            let ClientListener { name, mountpoint, separate_client_ids, .. } = listener;
            (name.into(), AccessConfig { mountpoint, separate_client_ids, ..access })
        });
        AccessConfig { listeners: listeners.collect(), ..self.access_without_listeners(config) }
    }

    /// Returns the single sign-on of a configuration.
    pub fn sign_on(&self, config: &Config) -> SingleSignOnConfig {
        let jwt = JwtConfig {
            keys: config.http_jwt_key_file.clone(),
            remote: self.operator_keys.as_ref().map(|fetcher| fetcher.keys.clone()),
            issuer: config.http_jwt_issuer.clone(),
            audience: config.http_jwt_audience.clone(),
            username_claim: config.http_jwt_name_claim.clone(),
        };
        SingleSignOnConfig {
            proxies: config.http_trusted_proxies.clone(),
            operator_header: config.http_operator_header.clone(),
            role_header: config.http_role_header.clone(),
            role_separator: config.http_role_separator,
            jwt: config.accepts_operator_tokens().then(|| JwtCheck::new(&jwt)),
            role_claim: config.http_jwt_role_claim.clone(),
            roles: config.http_roles.clone(),
        }
    }

    /// Returns the users and rules without those of listeners.
    fn access_without_listeners(&self, config: &Config) -> AccessConfig {
        AccessConfig {
            authenticators: config.authenticators.clone(),
            passwords: config.password_file.clone(),
            jwt: config.accepts_tokens().then(|| JwtConfig {
                keys: config.jwt_key_file.clone(),
                remote: self.key_fetcher.as_ref().map(|fetcher| fetcher.keys.clone()),
                issuer: config.jwt_issuer.clone(),
                audience: config.jwt_audience.clone(),
                username_claim: config.jwt_username_claim.clone(),
            }),
            callout: self.callout.clone().filter(|_| config.auth_url.is_some()),
            acl: config.acl_file.clone(),
            actions: self.actions.clone(),
            refuse_wide_subscriptions: config.refuse_wide_subscriptions,
            allow_anonymous: config.allow_anonymous,
            certificate_as_username: config.certificate_as_username,
            max_pending_authentications: config.limits.max_pending_authentications,
            mountpoint: None,
            separate_client_ids: false,
            listeners: Vec::new(),
        }
    }
}

fn operator_keys(config: &Config) -> Option<JwksFetcher> {
    endpoint(&config.http_jwt_key_url, &None).map(JwksFetcher::start)
}

fn callout(config: &Config) -> Option<Arc<AuthnCallout>> {
    Some(Arc::new(AuthnCallout::new(authenticator(config)?, config.auth_timeout)))
}

fn actions(config: &Config) -> Option<Arc<AuthzCalloutService>> {
    Some(Arc::new(AuthzCalloutService::new(
        acl_service_endpoint(config)?,
        config.auth_timeout,
        config.deny_ignored_actions,
    )))
}

fn issuer(config: &Config) -> Option<ServiceEndpoint> {
    endpoint(&config.jwt_key_url, &config.jwt_key_header_file)
}

fn authenticator(config: &Config) -> Option<ServiceEndpoint> {
    endpoint(&config.auth_url, &config.auth_header_file)
}

fn acl_service_endpoint(config: &Config) -> Option<ServiceEndpoint> {
    endpoint(&config.acl_url, &config.acl_header_file)
}

fn endpoint(url: &Option<ServiceUrl>, headers: &Option<ServiceHeaders>) -> Option<ServiceEndpoint> {
    Some(ServiceEndpoint { url: url.clone()?, headers: headers.clone().unwrap_or_default() })
}
