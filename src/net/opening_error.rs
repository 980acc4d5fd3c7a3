//! Errors before the first packet of a connection.

use std::io;
use std::net::IpAddr;

/// The reason why an accepted connection did not become a stream of MQTT.
#[derive(Debug, thiserror::Error)]
pub enum TransportHandshakeError {
    /// The handshake took longer than `connect_timeout`.
    #[error("it took too long")]
    Timeout,
    /// Too many handshakes ran at a time, and this one had taken the longest.
    #[error("there were too many at a time")]
    CrowdedOut,
    /// A proxy closed the connection before it had named its client.
    #[error("PROXY protocol: {0}")]
    Proxy(io::Error),
    /// A trusted proxy did not send a PROXY header.
    #[error(
        "the trusted proxy {0} sends no PROXY protocol header: let it send one, or take it out of --trusted-proxies"
    )]
    NoProxyHeader(IpAddr),
    /// An address that is not a trusted proxy sent a PROXY header.
    #[error("{0} sends a PROXY protocol header and is not in --trusted-proxies")]
    UntrustedProxy(IpAddr),
    /// The peer closed the connection, or broke the TLS protocol.
    #[error("TLS: {}", rumormq_machine::pki::explain_tls_error(.0))]
    Tls(io::Error),
    /// The peer did not request a WebSocket for MQTT.
    #[error("WebSocket: {0}")]
    WebSocket(Box<tokio_tungstenite::tungstenite::Error>),
}

impl TransportHandshakeError {
    /// Returns the value of the counter's label.
    pub(super) fn reason(&self) -> &'static str {
        match self {
            TransportHandshakeError::Timeout => "timeout",
            TransportHandshakeError::CrowdedOut => "crowded_out",
            TransportHandshakeError::Proxy(_) | TransportHandshakeError::NoProxyHeader(_) => "proxy_header",
            TransportHandshakeError::UntrustedProxy(_) => "untrusted_proxy",
            TransportHandshakeError::Tls(_) => "tls",
            TransportHandshakeError::WebSocket(_) => "websocket",
        }
    }
}
