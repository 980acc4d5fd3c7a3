//! The HTTP server, with its limits for each client.

use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use rumormq_machine::socket::SocketListener;
use rumormq_machine::{spawn, spawn_in};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::{Semaphore, watch};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{sleep, timeout};

use super::authorization::{ApiCallerConnection, Guard};
use super::{NodeView, router};
use crate::net::tls::ReloadableTlsConfig;

/// A bound address that answers HTTP/1.1 requests.
pub struct HttpServer {
    listener: SocketListener,
    /// The further address with TLS.
    secure: Option<(SocketListener, Arc<ReloadableTlsConfig>)>,
}

/// A server that runs in a task. If it is dropped, its connections end at once.
#[derive(Debug)]
pub(crate) struct RunningHttpServer {
    stop: watch::Sender<()>,
    task: JoinHandle<()>,
}

/// Time for a TLS handshake.
const ADMIN_TLS_HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// Most connections that are served at a time at each address. Further ones wait to be accepted.
const HTTP_CONNECTIONS_MAX: usize = 256;
/// Time for the head of a request, and between two requests of a connection.
const HTTP_REQUEST_HEAD_TIMEOUT: Duration = Duration::from_secs(30);
/// Longest duration of a connection. It ends between two requests. A request that is running gets [`HTTP_CONNECTION_CLOSE_GRACE`] more.
const HTTP_CONNECTION_LIFETIME_MAX: Duration = Duration::from_secs(300);
/// Time for a running answer when its connection must end.
const HTTP_CONNECTION_CLOSE_GRACE: Duration = Duration::from_secs(10);
/// Time for running answers when the server stops.
const HTTP_SERVER_STOP_TIMEOUT: Duration = Duration::from_secs(1);
/// Most headers of a request.
const MAX_HEADERS: usize = 64;
/// Most bytes of a request's head.
const HTTP_REQUEST_HEAD_BYTES_MAX: usize = 256 << 10;
/// Pause after an accept failed for lack of memory or file descriptors.
const HTTP_ACCEPT_ERROR_BACKOFF: Duration = Duration::from_millis(100);

impl HttpServer {
    /// Binds `address`. Port 0 is any free one.
    pub async fn bind(address: SocketAddr) -> io::Result<HttpServer> {
        Ok(HttpServer { listener: SocketListener::bind(address)?, secure: None })
    }

    /// Binds a further address, at which clients use TLS. Returns the bound address.
    pub(crate) fn bind_secure(
        &mut self,
        address: SocketAddr,
        tls: Arc<ReloadableTlsConfig>,
    ) -> io::Result<SocketAddr> {
        Ok(self.secure.insert((SocketListener::bind(address)?, tls)).0.address())
    }

    /// Returns the bound address.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.listener.address())
    }

    /// Answers requests until it is dropped, which also ends its connections.
    pub async fn run(self, view: Arc<dyn NodeView>, guard: Guard) {
        let (_stop, stopping) = watch::channel(());
        self.accept(router(view, guard), stopping, &mut Default::default()).await;
    }

    /// Answers requests in a new task.
    pub(crate) fn spawn(self, view: Arc<dyn NodeView>, guard: Guard) -> RunningHttpServer {
        let (stop, mut stopping) = watch::channel(());
        let task = spawn(async move {
            let mut connections = Default::default();
            tokio::select! {
                () = self.accept(router(view, guard), stopping.clone(), &mut connections) => {}
                _ = stopping.changed() => {}
            }
            for mut connections in connections {
                while connections.join_next().await.is_some() {}
            }
        });
        RunningHttpServer { stop, task }
    }

    async fn accept(
        self,
        router: axum::Router,
        stopping: watch::Receiver<()>,
        [plain, secure]: &mut [JoinSet<()>; 2],
    ) {
        let with_tls = async {
            if let Some((listener, tls)) = &self.secure {
                accept(listener, Some(tls), &router, &stopping, secure).await;
            }
        };
        tokio::join!(accept(&self.listener, None, &router, &stopping, plain), with_tls);
    }
}

async fn accept(
    listener: &SocketListener,
    tls: Option<&Arc<ReloadableTlsConfig>>,
    router: &axum::Router,
    stopping: &watch::Receiver<()>,
    connections: &mut JoinSet<()>,
) {
    let permits =
        Arc::new(Semaphore::new(HTTP_CONNECTIONS_MAX.min(rumormq_machine::untrusted_sockets_per_port())));
    loop {
        let Ok(permit) = permits.clone().acquire_owned().await else { return };
        match listener.accept().await {
            Ok((stream, address)) => {
                let Ok(reached) = stream.local_address() else { continue };
                let (router, stopping, acceptor) =
                    (router.clone(), stopping.clone(), tls.map(|tls| tls.acceptor()));
                spawn_in(connections, async move {
                    let _permit = permit;
                    let router = router.layer(Extension(ApiCallerConnection {
                        address,
                        reached,
                        is_encrypted: acceptor.is_some(),
                        is_own_account: stream.peer_is_own_account_or_root().await,
                    }));
                    let Some(acceptor) = acceptor else { return serve(stream, router, stopping).await };
                    match timeout(ADMIN_TLS_HANDSHAKE_TIMEOUT, acceptor.accept(stream))
                        .await
                        .map_err(io::Error::from)
                        .flatten()
                    {
                        Ok(stream) => serve(stream, router, stopping).await,
                        Err(error) => {
                            tracing::info!(peer = %address.ip(), %error, "a TLS handshake at the https address has failed")
                        }
                    }
                });
                tokio::task::yield_now().await; // A flood of connections must not hold up clients.
            }
            Err(error) => {
                tracing::warn!(%error, "cannot accept an HTTP connection: raise the limit of open files (ulimit -n, LimitNOFILE=)");
                sleep(HTTP_ACCEPT_ERROR_BACKOFF).await;
            }
        }
        while connections.try_join_next().is_some() {}
    }
}

impl RunningHttpServer {
    /// Stops the server when the running answers are written, or after [`HTTP_SERVER_STOP_TIMEOUT`]. These include the answer to the
    /// request that ends the node, and the last message to watchers of events.
    pub async fn stop(&mut self) {
        self.stop.send_replace(());
        let _ = timeout(HTTP_SERVER_STOP_TIMEOUT, &mut self.task).await;
    }
}

impl Drop for RunningHttpServer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn serve(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    router: axum::Router,
    mut stopping: watch::Receiver<()>,
) {
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HTTP_REQUEST_HEAD_TIMEOUT)
        .max_headers(MAX_HEADERS)
        .max_buf_size(HTTP_REQUEST_HEAD_BYTES_MAX)
        .serve_connection(TokioIo::new(stream), TowerToHyperService::new(router));
    let mut connection = pin!(connection);
    tokio::select! {
        // It does not matter how the client ends the connection.
        _ = connection.as_mut() => return,
        _ = timeout(HTTP_CONNECTION_LIFETIME_MAX, stopping.changed()) => {}
    }
    connection.as_mut().graceful_shutdown();
    let _ = timeout(HTTP_CONNECTION_CLOSE_GRACE, connection).await;
}
