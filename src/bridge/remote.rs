//! The connection to the other broker: TCP, with TLS if configured, and the secrets from the bridge's files.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use rumormq_machine::pki::{
    ClientTlsError, PkiFileError, client_config_with_server_check, explain_bridge_tls_error,
};
use rumormq_machine::{socket, spawn_blocking, text_file};
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

use super::BridgeFileCheck;
use super::config::{BridgeConfig, BridgeOptions, BridgeTls};
use crate::net::packet_stream::Stream;

/// The reason why a bridge cannot be set up. The operator must correct all of these.
#[derive(Debug, thiserror::Error)]
pub enum BridgeSetupError {
    /// A file with certificates or a key cannot be used.
    #[error("bridge {bridge}: {error}")]
    Pem {
        /// The name of the bridge.
        bridge: String,
        /// The file, and what is wrong with it.
        error: PkiFileError,
    },
    /// The password file cannot be read.
    #[error("bridge {bridge}: cannot read {}: {error}", path.display())]
    Password {
        /// The name of the bridge.
        bridge: String,
        /// The path of the password file.
        path: PathBuf,
        /// The error of the operating system.
        error: io::Error,
    },
    /// The certificates or the address cannot be used for TLS.
    #[error("bridge {bridge}: TLS to {address} cannot be set up: {reason}")]
    Tls {
        /// The name of the bridge.
        bridge: String,
        /// The address of the other broker.
        address: String,
        /// Why TLS cannot be set up.
        reason: String,
    },
    /// The cluster's configuration names a file that it may not name.
    #[error("{0}")]
    Forbidden(String),
    /// The node cannot be an edge.
    #[error("edge_token_file: {0}")]
    Edge(String),
}

/// The address of the other broker, the configuration of TLS, and the password.
#[derive(Clone)]
pub struct RemoteBrokerEndpoint {
    address: String,
    /// Selects which of the host name's resolved addresses is tried first.
    turn: usize,
    tls: Option<(TlsConnector, ServerName<'static>)>,
    pub password: Option<Vec<u8>>,
}

impl RemoteBrokerEndpoint {
    /// Reads the password and TLS files of a bridge. It blocks.
    pub fn new(
        config: &BridgeConfig,
        options: &BridgeOptions,
        check: Option<&BridgeFileCheck>,
    ) -> Result<RemoteBrokerEndpoint, BridgeSetupError> {
        check.map_or(Ok(()), |check| check(config)).map_err(BridgeSetupError::Forbidden)?;
        let tls = config.tls.as_ref().map(|tls| connector(config, tls, options)).transpose()?;
        let read = |path: &PathBuf| {
            let failed =
                |error| BridgeSetupError::Password { bridge: config.name.clone(), path: path.clone(), error };
            text_file::read_first_line(path).map_err(failed)
        };
        let password = config.password_file.as_ref().map(read).transpose()?;
        Ok(RemoteBrokerEndpoint { address: config.address.clone(), turn: 0, tls, password })
    }

    /// Reads the password and TLS files again, which may have been renewed. After an error the former content stays in
    /// use.
    pub async fn read_again(
        &mut self,
        config: &BridgeConfig,
        options: &BridgeOptions,
        check: Option<BridgeFileCheck>,
    ) {
        if self.tls.is_none() && self.password.is_none() {
            return;
        }
        let (config, options) = (config.clone(), options.clone());
        match spawn_blocking(move || RemoteBrokerEndpoint::new(&config, &options, check.as_ref())).await {
            Ok(Ok(read)) => *self = RemoteBrokerEndpoint { turn: self.turn, ..read },
            Ok(Err(error)) => {
                tracing::warn!("{error}; the bridge goes on with what it has read before: correct the file")
            }
            Err(_) => {}
        }
    }

    /// Makes later connections try another resolved address of the host name first.
    pub fn leave_address(&mut self) {
        self.turn += 1;
    }

    /// Connects to the other broker. With `shares_uplink`, the socket keeps its queues short, because the bridge's urgent
    /// and ordinary connections share one WAN link.
    pub async fn connect(&self, shares_uplink: bool) -> io::Result<Box<dyn Stream>> {
        let stream = socket::connect_rotating_addresses(&self.address, self.turn).await?;
        if shares_uplink {
            stream.control().tune_for_wan_link();
        }
        match &self.tls {
            None => Ok(Box::new(stream)),
            Some((connector, name)) => match connector.connect(name.clone(), stream).await {
                Ok(stream) => Ok(Box::new(stream)),
                Err(error) => Err(explain_bridge_tls_error(&error)),
            },
        }
    }
}

fn connector(
    config: &BridgeConfig,
    tls: &BridgeTls,
    options: &BridgeOptions,
) -> Result<(TlsConnector, ServerName<'static>), BridgeSetupError> {
    let pem = |error| BridgeSetupError::Pem { bridge: config.name.clone(), error };
    let unfit = |reason: String| BridgeSetupError::Tls {
        bridge: config.name.clone(),
        address: config.address.clone(),
        reason,
    };
    let mut client = client_config_with_server_check(&tls.ca_file, options.tls_check, tls.identity.as_ref())
        .map_err(|error| match error {
            ClientTlsError::File(error) => pem(error),
            ClientTlsError::Unfit(error) => unfit(error.to_string()),
        })?;
    client.alpn_protocols.extend(options.tls_alpn.clone().map(String::into_bytes));
    let host = config.address.rsplit_once(':').map_or(config.address.as_str(), |(host, _)| host);
    let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
    let name = ServerName::try_from(host).map_err(|error| unfit(error.to_string()))?;
    Ok((TlsConnector::from(Arc::new(client)), name))
}
