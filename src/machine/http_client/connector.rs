//! Opens the TCP connections of a client: straight to the server, or through a proxy's tunnel.

use std::io;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures_util::future::BoxFuture;
use hyper::Uri;
use hyper_util::client::legacy::connect::{Connected, Connection};
use hyper_util::rt::TokioIo;
use tower_service::Service;

use super::proxy::ProxiesByScheme;
use crate::socket::{self, SocketStream};

/// The way to servers.
#[derive(Clone, Default)]
pub struct ServerConnector {
    timeout: Option<Duration>,
    proxies: Option<Arc<ProxiesByScheme>>,
}

impl ServerConnector {
    /// Returns a connector whose requests give up on a connection after this time.
    pub fn with_timeout(self, timeout: Duration) -> ServerConnector {
        ServerConnector { timeout: Some(timeout), ..self }
    }

    /// Returns a connector that obeys `HTTPS_PROXY`, `HTTP_PROXY`, `ALL_PROXY` and `NO_PROXY`, in either letter case.
    pub fn with_proxies_of_environment(self) -> ServerConnector {
        ServerConnector {
            proxies: Some(Arc::new(ProxiesByScheme::read(|name| std::env::var_os(name)))),
            ..self
        }
    }

    /// Opens a connection to the server of an address. `turn` is that of [`socket::connect_rotating_addresses`].
    pub async fn connect(&self, url: &Uri, turn: usize) -> io::Result<SocketStream> {
        let port = url.port_u16().unwrap_or(if url.scheme_str() == Some("https") { 443 } else { 80 });
        let server = format!("{}:{port}", url.host().unwrap_or_default());
        match self.proxies.as_ref().and_then(|proxies| proxies.for_server(url)) {
            None => socket::connect_rotating_addresses(&server, turn).await,
            Some(Ok(proxy)) => proxy.open_tunnel(&server, turn).await,
            Some(Err(mistake)) => Err(io::Error::other(mistake.clone())),
        }
    }
}

impl Service<Uri> for ServerConnector {
    type Response = TokioIo<SocketStream>;
    type Error = io::Error;
    type Future = BoxFuture<'static, io::Result<Self::Response>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, server: Uri) -> Self::Future {
        let (connector, limit) = (self.clone(), self.timeout.unwrap_or(Duration::MAX));
        Box::pin(async move {
            tokio::time::timeout(limit, connector.connect(&server, 0)).await?.map(TokioIo::new)
        })
    }
}

impl Connection for SocketStream {
    fn connected(&self) -> Connected {
        Connected::new()
    }
}
