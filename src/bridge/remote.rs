//! The connection to the other broker: TCP, with TLS if configured.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

use super::config::{BridgeConfig, BridgeTls};
use crate::machine::socket;
use crate::net::packet_stream::Stream;
use crate::pki::{ClientTlsError, FileError, client_config, explain_to_client};

/// The reason why a bridge cannot be set up. The operator must correct all of these.
#[derive(Debug, thiserror::Error)]
pub enum RemoteError {
    /// A file with certificates or a key cannot be used.
    #[error("bridge {bridge}: {error}")]
    Pem {
        /// The name of the bridge.
        bridge: String,
        /// The error.
        error: FileError,
    },
    /// The password file cannot be read.
    #[error("bridge {bridge}: cannot read {}: {error}", path.display())]
    Password {
        /// The name of the bridge.
        bridge: String,
        /// The file.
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
        /// The error.
        reason: String,
    },
    /// The node cannot be an edge.
    #[error("edge_token_file: {0}")]
    Edge(String),
}

/// The address of the other broker, and the configuration of TLS.
#[derive(Clone)]
pub struct Remote {
    address: String,
    /// It chooses the first of the addresses of a name.
    turn: usize,
    tls: Option<(TlsConnector, ServerName<'static>)>,
}

impl Remote {
    /// Reads the files for TLS.
    pub fn new(config: &BridgeConfig) -> Result<Remote, RemoteError> {
        let tls = config.tls.as_ref().map(|tls| connector(config, tls)).transpose()?;
        Ok(Remote { address: config.address.clone(), turn: 0, tls })
    }

    /// Has later connections begin with another address of the name.
    pub fn leave_address(&mut self) {
        self.turn += 1;
    }

    /// Opens a connection. One that `shares_line` with another lane keeps the queues on its way short.
    pub async fn connect(&self, shares_line: bool) -> io::Result<Box<dyn Stream>> {
        let stream = socket::connect_in_turn(&self.address, self.turn).await?;
        if shares_line {
            stream.control().tune_for_line();
        }
        match &self.tls {
            None => Ok(Box::new(stream)),
            Some((connector, name)) => match connector.connect(name.clone(), stream).await {
                Ok(stream) => Ok(Box::new(stream)),
                Err(error) => Err(explain_to_client(&error, "tls_ca_file")),
            },
        }
    }
}

fn connector(
    config: &BridgeConfig,
    tls: &BridgeTls,
) -> Result<(TlsConnector, ServerName<'static>), RemoteError> {
    let pem = |error| RemoteError::Pem { bridge: config.name.clone(), error };
    let unfit = |reason: String| RemoteError::Tls {
        bridge: config.name.clone(),
        address: config.address.clone(),
        reason,
    };
    let client = client_config(Some(&tls.ca_file), tls.identity.as_ref()).map_err(|error| match error {
        ClientTlsError::File(error) => pem(error),
        ClientTlsError::Unfit(error) => unfit(error.to_string()),
    })?;
    let host = config.address.rsplit_once(':').map_or(config.address.as_str(), |(host, _)| host);
    let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
    let name = ServerName::try_from(host).map_err(|error| unfit(error.to_string()))?;
    Ok((TlsConnector::from(Arc::new(client)), name))
}
