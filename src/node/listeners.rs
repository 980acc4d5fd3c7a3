//! The listeners for clients, with their certificates and limits.

use std::collections::HashMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use rumormq_machine::pki::revocation::RevokedCertificates;

use super::StartError;
use crate::broker::Limits;
use crate::cluster::Cluster;
use crate::config::{ClientListener, Config, ListenerProtocol};
use crate::net::tls::{ListenerTlsFileError, ReloadableTlsConfig, TlsConfig};
use crate::net::{AllowedWebOrigins, Listener, ListenerTransportProtocol};

/// The name under which the HTTP API has its certificate. No listener for clients may have it.
const API_LISTENER_NAME: &str = "http";

/// The certificates and keys of the listeners with TLS, by the name of the listener.
#[derive(Clone)]
pub(super) struct TlsByListener(HashMap<&'static str, Arc<ReloadableTlsConfig>>);

/// The certificates and keys that the files of these listeners have.
pub(super) type ReadTls = Vec<(&'static str, TlsConfig)>;

impl TlsByListener {
    /// Reads the files of all listeners.
    pub fn read(config: &Config) -> Result<ReadTls, StartError> {
        let (read, faults) = TlsByListener::read_usable(config);
        faults.into_iter().next().map_or(Ok(read), Err)
    }

    /// Returns the files of the listeners that can use theirs, and the faults of the others. Files that several listeners have are
    /// read once.
    fn read_usable(config: &Config) -> (ReadTls, Vec<StartError>) {
        let (mut read, mut faults) = (ReadTls::new(), Vec::new());
        for listener in config.listeners_with_settings() {
            let of_files = |files| match read.iter().find(|(_, other)| *other.files() == files) {
                Some((_, same)) => Ok(same.clone()),
                None => TlsConfig::read(files).map_err(|error| listener_tls_start_error(&listener, error)),
            };
            match listener
                .tls_files()
                .map_err(StartError::from)
                .and_then(|files| files.map(of_files).transpose())
            {
                Ok(tls) => read.extend(tls.map(|tls| (listener.name, tls))),
                Err(fault) => faults.push(fault),
            }
        }
        let https = config.https_files().map_err(StartError::from);
        match https.and_then(|files| Ok(files.map(TlsConfig::read).transpose()?)) {
            Ok(tls) => read.extend(tls.map(|tls| (API_LISTENER_NAME, tls))),
            Err(fault) => faults.push(fault),
        }
        (read, faults)
    }

    /// Like [`TlsByListener::read_usable`], for the files that are to replace the present ones.
    pub fn read_renewed(&self, config: &Config) -> (ReadTls, Vec<StartError>) {
        let (mut read, mut faults) = TlsByListener::read_usable(config);
        read.retain(|(name, next)| {
            self.0
                .get(name)
                .is_none_or(|it| it.check_renewal(next).map_err(|error| faults.push(error.into())).is_ok())
        });
        (read, faults)
    }

    /// Creates the configurations from these files.
    pub fn new(read: ReadTls) -> TlsByListener {
        TlsByListener(
            read.into_iter().map(|(name, read)| (name, Arc::new(ReloadableTlsConfig::new(read)))).collect(),
        )
    }

    /// Returns the certificate and the key for `https`.
    pub fn of_api(&self) -> Option<Arc<ReloadableTlsConfig>> {
        self.0.get(API_LISTENER_NAME).cloned()
    }

    /// Uses these files for all later connections.
    pub fn replace(&self, read: ReadTls) {
        for (name, read) in read {
            if let Some(tls) = self.0.get(name) {
                tls.replace(read);
            }
        }
    }

    /// Reads the same files again. After an error nothing has changed.
    pub fn reload(&self) -> Result<(), ListenerTlsFileError> {
        let read = self.0.iter().map(|(name, tls)| Ok((*name, tls.read_again()?)));
        self.replace(read.collect::<Result<_, ListenerTlsFileError>>()?);
        Ok(())
    }

    /// Returns the client certificates that are revoked. All listeners that ask for certificates have the same lists.
    pub fn revoked(&self) -> Arc<RevokedCertificates> {
        let mut lists = self.0.values().map(|tls| tls.revoked());
        lists.find(|revoked| !revoked.is_empty()).unwrap_or_default()
    }
}

/// Binds the listeners, first the one for MQTT over TCP. Returns them with their names.
pub(super) fn bind(
    config: &Config,
    tls: &TlsByListener,
) -> Result<Vec<(&'static str, Listener)>, StartError> {
    let origins = AllowedWebOrigins::new(config.ws_origins.clone());
    let bind = |ClientListener { name, protocol, address, .. }: ClientListener| {
        let tls = tls.0.get(name).cloned();
        let protocol = match (protocol, tls) {
            (ListenerProtocol::Mqtts, Some(tls)) => ListenerTransportProtocol::Mqtts(tls),
            (ListenerProtocol::Wss, Some(tls)) => ListenerTransportProtocol::Wss(tls, origins.clone()),
            (ListenerProtocol::Ws, _) => ListenerTransportProtocol::Ws(origins.clone()),
            _ => ListenerTransportProtocol::Mqtt,
        };
        let bound = Listener::bind(name.into(), address, protocol);
        bound.map(|listener| (name, listener)).map_err(|error| StartError::Bind {
            listener: name,
            address,
            error,
        })
    };
    config.listeners_with_settings().into_iter().map(bind).collect()
}

/// Closes the connections of clients while the node still waits for its cluster after `join_grace`. They then try another node,
/// instead of waiting in the queue of a socket.
pub(super) async fn turn_clients_away(
    listeners: &[(&'static str, Listener)],
    cluster: &Cluster,
    join_grace: Duration,
) -> Infallible {
    tokio::time::sleep(join_grace).await;
    let is_waiting = || cluster.transport.awaits_cluster();
    join_all(listeners.iter().map(|(_, listener)| listener.close_connections_while(&is_waiting))).await;
    std::future::pending().await
}

/// Returns the limits of the listeners that may have their own.
pub(super) fn limits(config: &Config) -> HashMap<Arc<str>, Arc<Limits>> {
    let tables = config.listeners_with_settings().into_iter().filter(ClientListener::has_table);
    tables.map(|listener| (listener.name.into(), Arc::new(listener.config.limits))).collect()
}

fn listener_tls_start_error(listener: &ClientListener, error: ListenerTlsFileError) -> StartError {
    match listener.has_table() {
        true => StartError::ListenerTls { listener: listener.name.to_string(), error: Box::new(error) },
        false => error.into(),
    }
}
