//! Opens the TCP connections of a client: straight to the server, or through a proxy's tunnel.

use std::error::Error;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures_util::future::BoxFuture;
use hyper::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::proxy::Tunnel;
use hyper_util::client::proxy::matcher::Matcher;
use tower_service::Service;

/// The way to servers.
#[derive(Clone)]
pub struct Connector {
    direct: HttpConnector,
    proxies: Option<Arc<Matcher>>,
}

impl Connector {
    /// Returns a connector that gives up after this time, which the addresses of a name share.
    pub fn with_timeout(mut self, timeout: Duration) -> Connector {
        self.direct.set_connect_timeout(Some(timeout));
        self
    }

    /// Returns whether the way to this server leads through a proxy.
    pub fn has_proxy_for(&self, server: &Uri) -> bool {
        self.proxies.as_ref().is_some_and(|proxies| proxies.intercept(server).is_some())
    }

    /// Returns a connector that obeys `HTTPS_PROXY`, `HTTP_PROXY`, `ALL_PROXY` and `NO_PROXY`, in either letter case.
    pub fn with_proxies_of_environment(self) -> Connector {
        Connector { proxies: Some(Arc::new(Matcher::from_env())), ..self }
    }
}

impl Default for Connector {
    fn default() -> Connector {
        let mut direct = HttpConnector::new();
        direct.enforce_http(false);
        Connector { direct, proxies: None }
    }
}

impl Service<Uri> for Connector {
    type Response = <HttpConnector as Service<Uri>>::Response;
    type Error = Box<dyn Error + Send + Sync>;
    type Future = BoxFuture<'static, Result<Self::Response, Self::Error>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, server: Uri) -> Self::Future {
        let (mut direct, proxy) =
            (self.direct.clone(), self.proxies.as_ref().and_then(|it| it.intercept(&server)));
        Box::pin(async move {
            let Some(proxy) = proxy else { return Ok(direct.call(server).await?) };
            let name = proxy.uri().authority().map_or("", |it| it.as_str());
            if proxy.uri().scheme_str() != Some("http") {
                return Err(format!("the address of the proxy {name} does not begin with http://").into());
            }
            let mut tunnel = Tunnel::new(proxy.uri().clone(), direct);
            if let Some(login) = proxy.basic_auth() {
                tunnel = tunnel.with_auth(login.clone());
            }
            let port =
                server.port_u16().unwrap_or(if server.scheme_str() == Some("https") { 443 } else { 80 });
            let tunnelled =
                tunnel.call(format!("{}:{port}", server.host().unwrap_or_default()).parse()?).await;
            Ok(tunnelled.map_err(|error| format!("the proxy {name}: {}", super::innermost(&error)))?)
        })
    }
}
