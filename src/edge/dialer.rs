//! Opens the connections from an edge to its hub: TCP, perhaps through the HTTP proxy of the environment, then TLS and
//! WebSocket.

use std::io;
use std::sync::Arc;

use hyper::Uri;
use rumormq_machine::http_client::ServerConnector;
use rumormq_machine::pki::{client_config, client_config_with, explain_client_tls_error};
use rumormq_machine::socket;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

use super::token::{EdgeToken, HubAddress};
use crate::net::packet_stream::Stream;
use crate::net::web_socket::WebSocketClient;

/// The most bytes that wait in TLS. A ping cannot overtake them.
const TLS_UNSENT_BYTES_MAX: usize = 8 << 10;
/// The way in which a box gets other authorities.
const REPLACE_EDGE_CA_HINT: &str = "`rumormq edges add --replace --ca-file FILE` at the hub";

/// The ways to a hub.
pub(super) struct HubDialer {
    addresses: Vec<HubAddress>,
    /// Boxes begin at different addresses, and each keeps its own while that works: a queue has an order on each node.
    turn: usize,
    has_worked: bool,
    tls: Option<TlsConnector>,
    proxies: ServerConnector,
}

impl HubDialer {
    /// Creates the dialer of a token. Without authorities in the token, it reads those of the system.
    pub fn new(token: &EdgeToken) -> Result<HubDialer, String> {
        let config = match token.authorities()? {
            _ if token.addresses.iter().all(|address| !address.has_tls) => None,
            Some(roots) => Some(client_config_with(roots, None)),
            None => Some(client_config(None, None)),
        };
        Ok(HubDialer {
            addresses: token.addresses.clone(),
            turn: crc32fast::hash(token.name.as_bytes()) as usize / 2,
            has_worked: false,
            tls: config.transpose().map_err(|error| error.to_string())?.map(|it| Arc::new(it).into()),
            proxies: ServerConnector::default().with_proxies_of_environment(),
        })
    }

    /// Returns the address of the last attempt.
    pub fn address(&self) -> &HubAddress {
        &self.addresses[self.turn % self.addresses.len()]
    }

    /// Has the next attempt take the same address.
    pub fn keep_address(&mut self) {
        self.has_worked = true;
    }

    /// Has the next attempt take another address.
    pub fn leave_address(&mut self) {
        self.has_worked = false;
    }

    /// Returns whether the next attempt takes the address of the last one.
    pub fn repeats_address(&self) -> bool {
        self.has_worked || self.addresses.len() == 1
    }

    pub async fn connect(&mut self) -> io::Result<Box<dyn Stream>> {
        self.turn += usize::from(!std::mem::take(&mut self.has_worked));
        let address = self.address().clone();
        let server = format!("{}:{}", address.url.host().unwrap_or_default(), address.port);
        let as_https: Uri = format!("https://{server}").parse().map_err(io::Error::other)?;
        let round = self.turn / self.addresses.len();
        let tcp = match address.has_tls {
            true => self.proxies.connect(&as_https, round).await?,
            false => socket::connect_rotating_addresses(&server, round).await?,
        };
        tcp.control().tune_for_wan_link();
        let stream: Box<dyn Stream> = match self.tls.as_ref().filter(|_| address.has_tls) {
            None => Box::new(tcp),
            Some(tls) => {
                let name = ServerName::try_from(address.host().to_owned()).map_err(io::Error::other)?;
                let opening =
                    tls.connect_with(name, tcp, |it| it.set_buffer_limit(Some(TLS_UNSENT_BYTES_MAX)));
                Box::new(
                    opening.await.map_err(|error| explain_client_tls_error(&error, REPLACE_EDGE_CA_HINT))?,
                )
            }
        };
        match address.is_web_socket {
            true => Ok(Box::new(WebSocketClient::open(address.url, stream).await?)),
            false => Ok(stream),
        }
    }
}
