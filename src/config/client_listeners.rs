//! All listeners for clients, each with the settings that apply on it: those of the settings `mqtt`, `mqtts`, `ws` and
//! `wss`, and those of the tables `[[listener]]`.

use std::net::SocketAddr;

use rumormq_access::mountpoint::Mountpoint;

use super::{ClientCertificates, Config, ConfigError, ListenerConfig, ListenerProtocol};
use crate::net::tls::TlsFiles;

/// Most tables `[[listener]]`.
const LISTENER_TABLES_MAX: usize = 32;
/// Names in the line that `rumormq run` prints when it is ready. There each address has the name of its listener.
const RESERVED_LISTENER_NAMES: [&str; 3] = ["node", "cluster", "http"];

/// A listener for clients.
pub struct ClientListener {
    /// The name: that of the setting, or that in the table.
    pub name: &'static str,
    /// The protocol of the clients.
    pub protocol: ListenerProtocol,
    /// The address to listen on.
    pub address: SocketAddr,
    /// The beginning of all topics of the clients, which they do not see.
    pub mountpoint: Option<Mountpoint>,
    /// Whether clients with different mountpoints may have the same identifier.
    pub separate_client_ids: bool,
    /// The node's configuration, with the listener's own values.
    pub config: Config,
    /// The number of its table, from 1. `None` if a setting of the node opens it.
    table: Option<usize>,
}

impl Config {
    /// Returns the listeners for clients, with their names.
    pub fn client_listeners(&self) -> impl Iterator<Item = (&'static str, SocketAddr)> {
        self.listeners_with_settings().into_iter().map(|listener| (listener.name, listener.address))
    }

    /// Returns the listeners for clients, with all settings that apply on them. The first one is for MQTT over TCP.
    #[doc(hidden)]
    pub fn listeners_with_settings(&self) -> Vec<ClientListener> {
        let of_table = |(table, at): (&ListenerConfig, usize)| ClientListener {
            name: table.name,
            protocol: table.protocol,
            address: table.address,
            mountpoint: table.mountpoint.clone(),
            separate_client_ids: table.separate_client_ids,
            config: table.within(self),
            table: Some(at),
        };
        let of_setting = |protocol: ListenerProtocol, address| ClientListener {
            name: protocol.name(),
            protocol,
            address,
            mountpoint: None,
            separate_client_ids: false,
            config: self.clone(),
            table: None,
        };
        let mut tables: Vec<ClientListener> = self.listener.iter().zip(1..).map(of_table).collect();
        let first = match tables.iter().position(|table| self.is_default_listener_replaced_by(table)) {
            Some(at) => tables.remove(at),
            None => of_setting(ListenerProtocol::Mqtt, self.mqtt),
        };
        let others = [
            (ListenerProtocol::Mqtts, self.mqtts),
            (ListenerProtocol::Ws, self.ws),
            (ListenerProtocol::Wss, self.wss),
        ];
        let others =
            others.into_iter().filter_map(|(protocol, address)| Some(of_setting(protocol, address?)));
        std::iter::once(first).chain(others).chain(tables).collect()
    }

    /// Returns whether a table takes the place of the listener that is there by default: it has its name or needs its
    /// port.
    fn is_default_listener_replaced_by(&self, table: &ClientListener) -> bool {
        self.mqtt == Config::default().mqtt
            && table.protocol == ListenerProtocol::Mqtt
            && (table.name == "mqtt" || have_same_port(table.address, self.mqtt))
    }

    /// Returns the errors in the listeners for clients.
    pub(super) fn mistakes_in_listeners(&self) -> Vec<ConfigError> {
        let listeners = self.listeners_with_settings();
        let mut found = Vec::new();
        if self.listener.len() > LISTENER_TABLES_MAX {
            let reason =
                format!("there are {} tables, and {LISTENER_TABLES_MAX} at most", self.listener.len());
            found.push(ConfigError::Table {
                number: LISTENER_TABLES_MAX + 1,
                error: Box::new(ConfigError::Listener(reason)),
            });
        }
        for (at, listener) in listeners.iter().enumerate() {
            let Some(number) = listener.table else {
                found.extend(listener.mistakes());
                continue;
            };
            let mut mistakes = self.ineffective_listener_settings(&self.listener[number - 1]);
            mistakes.extend(listeners[..at].iter().filter_map(|other| listener.conflict_with(other)));
            let mistakes = mistakes.into_iter().map(ConfigError::Listener).chain(listener.mistakes());
            found.extend(mistakes.map(|error| ConfigError::Table { number, error: Box::new(error) }));
        }
        found
    }

    /// Returns the settings of a table that have no effect.
    fn ineffective_listener_settings(&self, table: &ListenerConfig) -> Vec<String> {
        let mut found = Vec::new();
        if RESERVED_LISTENER_NAMES.contains(&table.name) {
            found.push(format!(
                "{:?} is the name of something else: give the listener another name",
                table.name
            ));
        }
        if table.separate_client_ids && table.mountpoint.is_none() {
            found.push(
                "separate_client_ids has no effect without a mountpoint: write one, such as mountpoint = \"%u/\", or remove it"
                    .to_owned(),
            );
        }
        for key in ["tls_certificate_file", "tls_key_file", "tls_client_ca_file", "tls_client_certificates"] {
            if table.overrides_setting(key) && !table.protocol.has_tls() {
                let secure = if table.protocol == ListenerProtocol::Ws { "wss" } else { "mqtts" };
                found.push(format!(
                    "{key} has no effect without TLS: write protocol = \"{secure}\", or remove it"
                ));
            }
        }
        if table.overrides_setting("authenticators") {
            let settings = self.authenticator_settings();
            for authenticator in table.within(self).authenticators {
                let mut of_it = settings.iter().filter(|(_, _, by)| by.contains(&authenticator));
                if !of_it.clone().any(|(_, is_set, _)| *is_set) {
                    let needed = of_it.next().map_or("", |(name, _, _)| name);
                    found.push(format!(
                        "authenticators: {authenticator} knows nobody without {needed}: set it in [access]"
                    ));
                }
            }
        }
        found
    }
}

impl ClientListener {
    /// Returns whether it is from a table `[[listener]]`.
    pub fn has_table(&self) -> bool {
        self.table.is_some()
    }

    /// Returns the files for TLS, if the listener uses it.
    pub fn tls_files(&self) -> Result<Option<TlsFiles>, ConfigError> {
        if !self.protocol.has_tls() {
            return Ok(None);
        }
        let missing = |flag| ConfigError::NoTlsFile { listener: self.name, flag };
        let config = &self.config;
        Ok(Some(TlsFiles {
            certificate: config
                .tls_certificate_file
                .clone()
                .ok_or_else(|| missing("--tls-certificate-file"))?,
            key: config.tls_key_file.clone().ok_or_else(|| missing("--tls-key-file"))?,
            chain: config.tls_chain_file.clone(),
            min_version: config.tls_min_version,
            client_ca: config.tls_client_ca_file.clone(),
            client_crl: config.tls_client_crl_file.clone(),
            client_crl_required: config.tls_client_crl_required,
            client_certificates: config.tls_client_certificates,
        }))
    }

    /// Returns whether clients are asked for certificates.
    pub(super) fn asks_for_certificates(&self) -> bool {
        self.protocol.has_tls() && self.config.tls_client_ca_file.is_some()
    }

    fn mistakes(&self) -> Vec<ConfigError> {
        let ClientListener { address, config, .. } = self;
        let knows_clients =
            config.password_file.is_some() || config.accepts_tokens() || config.auth_url.is_some();
        let needs_certificate =
            self.asks_for_certificates() && config.tls_client_certificates == ClientCertificates::Required;
        let mut found = Vec::new();
        if !(address.ip().is_loopback() || config.allow_anonymous || knows_clients || needs_certificate) {
            found.push(ConfigError::AnonymousClients { listener: self.name, address: *address });
        }
        found.extend(self.tls_files().err());
        found
    }

    /// Returns why two listeners cannot both be there.
    fn conflict_with(&self, other: &ClientListener) -> Option<String> {
        if self.name == other.name {
            return Some(format!("two listeners are called {:?}: give each a name of its own", self.name));
        }
        have_same_port(self.address, other.address).then(|| {
            let (name, address) = (&other.name, other.address);
            format!(
                "{} is taken by the listener {name} ({address}): give one of them another port",
                self.address
            )
        })
    }
}

/// Returns whether the system would refuse to open both addresses.
fn have_same_port(one: SocketAddr, other: SocketAddr) -> bool {
    let is_any = one.ip().is_unspecified() || other.ip().is_unspecified();
    one.port() == other.port() && one.port() != 0 && (is_any || one.ip() == other.ip())
}
