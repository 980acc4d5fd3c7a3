//! Accepts connections.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::clock;
use rumormq_machine::socket::SocketListener;

use super::admission::{ConnectionAdmission, ListenerPort};
use super::opening;
use super::protocol::ListenerTransportProtocol;

/// A bound address for clients.
pub struct Listener {
    listener: SocketListener,
    protocol: ListenerTransportProtocol,
    port: ListenerPort,
}

/// Pause after an accept failed for lack of memory or file descriptors.
const ACCEPT_ERROR_PAUSE: Duration = Duration::from_millis(100);

impl Listener {
    /// Binds an IPv4 or IPv6 `address` for clients that use `protocol`. Port 0 is any free one. The broker's limits and
    /// access rules for the listener have its `name`.
    pub fn bind(
        name: Arc<str>,
        address: SocketAddr,
        protocol: ListenerTransportProtocol,
    ) -> io::Result<Listener> {
        let listener = SocketListener::bind(address)?;
        let port = ListenerPort { listener: name, number: listener.address().port(), in_use: Arc::default() };
        Ok(Listener { listener, protocol, port })
    }

    /// Returns the bound address.
    pub fn address(&self) -> SocketAddr {
        self.listener.address()
    }

    /// Accepts connections and closes them at once, as long as `holds` is true before each.
    pub async fn close_connections_while(&self, holds: &(dyn Fn() -> bool + Sync)) {
        while holds() {
            if self.listener.accept().await.is_err() {
                tokio::time::sleep(ACCEPT_ERROR_PAUSE).await;
            }
        }
    }

    /// Accepts connections until the task is dropped. Each connection has its own task.
    pub async fn run(self, admission: Arc<ConnectionAdmission>) {
        loop {
            match self.listener.accept().await {
                Ok((stream, peer)) => {
                    let Some(permit) = admission.enter(&self.port) else { continue };
                    opening::serve(&admission, &self.protocol, stream, peer, permit);
                    // A client's connections are to be read in the order in which it opened them. Without this, the
                    // runtime begins with the last one of those that are accepted together.
                    tokio::task::yield_now().await;
                    let pause = admission.pause_after_accept(clock::now());
                    if !pause.is_zero() {
                        tokio::time::sleep(pause).await;
                    }
                }
                Err(error) => {
                    tracing::warn!(%error, "cannot accept a connection: raise the limit of open files (ulimit -n, LimitNOFILE=), or lower max_connections");
                    tokio::time::sleep(ACCEPT_ERROR_PAUSE).await;
                }
            }
        }
    }
}
