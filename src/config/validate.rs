//! Checks a configuration for settings that are unsafe by accident or cannot work.

mod sign_on;
mod topic_classes;

use std::collections::BTreeSet;

use rumormq_rules::most_similar_name;

use super::{Authenticator, ClientListener, Config, ConfigError, Origin, SETTINGS, advertised};

impl Config {
    /// Checks every field, and whether the fields fit together. Returns the first error.
    pub fn validate(&self) -> Result<(), ConfigError> {
        self.mistakes().into_iter().next().map_or(Ok(()), Err)
    }

    /// Returns all errors in the fields and in their combination.
    pub(super) fn mistakes(&self) -> Vec<ConfigError> {
        let mut found = Vec::new();
        let mut copy = self.clone();
        for setting in SETTINGS {
            if let Err(reason) = setting.check(&mut copy) {
                found.push(invalid_field_error(setting.name, reason));
            }
        }
        if !(1.0..=100.0).contains(&self.phi) {
            found.push(invalid_field_error("phi", format!("{} is not between 1 and 100", self.phi)));
        }
        let name_fits = (1..=255).contains(&self.cluster_name.len())
            && self.cluster_name.bytes().all(|byte| byte.is_ascii_graphic());
        if !name_fits {
            let reason =
                format!("{:?} is not 1 to 255 printable ASCII characters without spaces", self.cluster_name);
            found.push(invalid_field_error("cluster_name", reason));
        }
        if !rumormq_network::setup::SiteHandshakeSettings::is_name(&self.site) {
            found.push(invalid_field_error(
                "site",
                format!("{:?} is not 1 to 63 small letters, digits, '-', '_' and '.'", self.site),
            ));
        }
        if (1..1000).contains(&self.line_rate) {
            found.push(invalid_field_error(
                "line_rate",
                format!("{} bytes a second are too few: give at least 1000, or 0", self.line_rate),
            ));
        }
        if self.tombstone_ttl <= self.forget_after {
            let reason = "tombstone_ttl must be longer than forget_after: otherwise a node that was unreachable could bring \
                          back retained messages that were cleared meanwhile";
            found.push(invalid_field_error("tombstone_ttl", reason.to_owned()));
        }
        found.extend(self.mistakes_in_topic_classes());
        found.extend(self.mistakes_in_listeners());
        found.extend(self.mistakes_in_sign_on());
        let listeners = self.listeners_with_settings();
        let may_show_one = listeners.iter().any(ClientListener::asks_for_certificates);
        if self.certificate_as_username && !may_show_one {
            let reason = "no client can show a certificate: this needs --mqtts or --wss, and --tls-client-ca-file FILE";
            found.push(invalid_field_error("certificate_as_username", reason.to_owned()));
        }
        found.extend(self.unused_authenticator_errors());
        for (name, is_set) in [
            ("jwt_issuer", self.jwt_issuer.is_some()),
            ("jwt_audience", self.jwt_audience.is_some()),
            ("jwt_username_claim", self.jwt_username_claim.is_some()),
        ] {
            if is_set && !self.accepts_tokens() {
                let reason = "no JWT is accepted: this needs --jwt-key-file FILE or --jwt-key-url URL";
                found.push(invalid_field_error(name, reason.to_owned()));
            }
        }
        for (name, is_set, has_authorities, needed) in [
            (
                "tls_client_crl_file",
                self.tls_client_crl_file.is_some(),
                self.tls_client_ca_file.is_some() || may_show_one,
                "--tls-client-ca-file",
            ),
            (
                "cluster_tls_crl_file",
                self.cluster_tls_crl_file.is_some(),
                self.cluster_tls_ca_file.is_some(),
                "--cluster-tls-ca-file",
            ),
        ] {
            if is_set && !has_authorities {
                found.push(invalid_field_error(
                    name,
                    format!("no certificates are asked for: this needs {needed} FILE"),
                ));
            }
        }
        found.extend(self.cluster_tls_files().err());
        found.extend(self.mistake_in_membership());
        if !self.cluster.ip().is_loopback() && self.cookies.is_empty() && !self.stores_name_and_cookie() {
            found.push(ConfigError::OpenCluster(self.cluster));
        }
        for (index, bridge) in self.bridge.iter().enumerate() {
            if self.bridge[..index].iter().any(|other| other.name == bridge.name) {
                found
                    .push(invalid_field_error("bridge", format!("two bridges are called {:?}", bridge.name)));
            }
        }
        for (name, options) in &self.bridge_options {
            let bridge = self.bridge.iter().find(|bridge| bridge.name == *name);
            let checked = bridge.map_or(Err("there is no such bridge".to_owned()), |it| options.check(it));
            found.extend(
                checked
                    .err()
                    .map(|reason| invalid_field_error("bridge_options", format!("{name}: {reason}"))),
            );
        }
        found.extend(self.mistakes_in_rules());
        let mut queues = std::collections::BTreeSet::new();
        for queue in self.queue.iter().filter(|queue| !queues.insert(&queue.name)) {
            found.push(invalid_field_error(
                "queue",
                format!("two queues are called {:?}: rename one", queue.name),
            ));
        }
        if self.queue.len() > super::QueueConfig::MAX {
            found.push(invalid_field_error(
                "queue",
                format!("there can be {} queues", super::QueueConfig::MAX),
            ));
        }
        let mut histories = std::collections::BTreeSet::new();
        for history in self.history.iter().filter(|history| !histories.insert(&history.name)) {
            found.push(invalid_field_error(
                "history",
                format!("two histories are called {:?}: rename one", history.name),
            ));
        }
        if self.history.len() > super::HistoryConfig::MAX {
            found.push(invalid_field_error(
                "history",
                format!("there can be {} histories", super::HistoryConfig::MAX),
            ));
        }
        found.extend(
            super::GrantConfig::check_edge_isolation(&self.grant)
                .err()
                .map(|reason| invalid_field_error("grant", reason)),
        );
        if self.edge_token.is_some() && self.data_dir.is_none() {
            found.push(invalid_field_error(
                "edge_token_file",
                "an edge keeps its secret on disk: give --data-dir DIR, and not --in-memory".to_owned(),
            ));
        }
        if self.has_generated_name || self.stores_name_and_cookie() && self.node.is_none() {
            return found;
        }
        let name = match self.node_name() {
            Ok(name) => name,
            Err(error) => {
                found.push(error);
                return found;
            }
        };
        for (listener, bound, explicit) in [
            ("cluster", self.cluster, &self.advertise_cluster),
            ("mqtt", listeners[0].address, &self.advertise_mqtt),
            ("http", self.http, &self.advertise_http),
        ] {
            if advertised(explicit.as_ref(), &name, bound).is_none() {
                let host = name.host().to_owned();
                found.push(ConfigError::NothingToAdvertise { listener, bound, host });
            }
        }
        found
    }

    /// Returns the names of rules and sinks that are there twice, and those of sinks that are missing.
    fn mistakes_in_rules(&self) -> Vec<ConfigError> {
        let (mut found, mut sinks, mut rules) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
        for sink in self.sink.iter().filter(|sink| !sinks.insert(sink.name.as_str())) {
            found.push(invalid_field_error(
                "sink",
                format!("two sinks are called {:?}: rename one", sink.name),
            ));
        }
        for rule in &self.rule {
            if !rules.insert(&rule.name) {
                found.push(invalid_field_error(
                    "rule",
                    format!("two SQL rules are called {:?}: rename one", rule.name),
                ));
            }
            for sink in rule.to.iter().filter(|sink| !sinks.contains(sink.as_str())) {
                let known = most_similar_name(sink, sinks.iter().copied());
                let advice =
                    known.map_or("add a [[sink]]".to_owned(), |known| format!("did you mean {known:?}?"));
                found.push(invalid_field_error(
                    "rule",
                    format!("rule {} goes to {sink:?}, which is no sink: {advice}", rule.name),
                ));
            }
        }
        found
    }

    /// Returns whether clients may connect with tokens.
    pub(crate) fn accepts_tokens(&self) -> bool {
        self.jwt_key_file.is_some() || self.jwt_key_url.is_some()
    }

    /// Returns an error for each setting of an authenticator that is never asked. If these were accepted, clients that
    /// the operator means to refuse could be let in.
    fn unused_authenticator_errors(&self) -> impl Iterator<Item = ConfigError> {
        let of_tables = self.listener.iter().flat_map(|table| table.within(self).authenticators);
        let asked: Vec<Authenticator> = self.authenticators.iter().copied().chain(of_tables).collect();
        let settings = self.authenticator_settings().into_iter();
        let idle =
            settings.filter(move |(_, is_set, by)| *is_set && !by.iter().any(|one| asked.contains(one)));
        idle.map(|(setting, _, by)| {
            let names: Vec<&str> = by.iter().map(|one| one.name()).collect();
            let reason =
                format!("{setting} has no effect without {}: add it to the list", names.join(" or "));
            invalid_field_error("authenticators", reason)
        })
    }

    /// Returns the settings that set up authenticators, whether they are set, and the authenticators that use them.
    pub(super) fn authenticator_settings(&self) -> [(&'static str, bool, &'static [Authenticator]); 5] {
        [
            ("password_file", self.password_file.is_some(), &[Authenticator::Password, Authenticator::Scram]),
            ("jwt_key_file", self.jwt_key_file.is_some(), &[Authenticator::Jwt]),
            ("jwt_key_url", self.jwt_key_url.is_some(), &[Authenticator::Jwt]),
            ("auth_url", self.auth_url.is_some(), &[Authenticator::Http]),
            ("certificate_as_username", self.certificate_as_username, &[Authenticator::Certificate]),
        ]
    }
}

pub(super) fn invalid_field_error(name: &'static str, reason: String) -> ConfigError {
    ConfigError::Value { origin: Origin::Field(name), reason }
}
