//! The sockets for other nodes.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::chitchat::{Datagrams, StartError};

use super::dialing::keep_dialling;
use super::link;
use super::observations::observe_members;
use crate::cluster::Cluster;
use crate::machine::socket::{self, SocketListener};

/// The sockets for other nodes: TCP and UDP on the same port.
pub struct Endpoint {
    tcp: SocketListener,
    udp: Arc<dyn Datagrams>,
}

impl Endpoint {
    /// Binds TCP and UDP. Port 0 is any port that is free for both.
    pub fn bind(address: SocketAddr) -> io::Result<Endpoint> {
        const ATTEMPTS: u32 = 16;
        let mut attempt = 1;
        loop {
            let tcp = SocketListener::bind(address)?;
            match socket::bind_datagrams(tcp.address()) {
                Err(_) if address.port() == 0 && attempt < ATTEMPTS => attempt += 1,
                udp => return Ok(Endpoint { tcp, udp: udp? }),
            }
        }
    }

    /// Returns the address of both sockets.
    pub fn address(&self) -> SocketAddr {
        self.tcp.address()
    }
}

impl Cluster {
    /// Joins the membership, and begins to accept and dial links.
    pub(crate) async fn start_transport(self: &Arc<Self>, endpoint: Endpoint) -> Result<(), StartError> {
        let socket = endpoint.udp;
        let observations = self.transport.start_membership(socket.clone(), || self.published_keys()).await?;
        self.transport.spawn(observe_members(self.clone(), socket, observations));
        self.transport.spawn(accept(self.clone(), endpoint.tcp));
        self.transport.spawn(keep_dialling(self.clone()));
        Ok(())
    }
}

/// Accepts links from other nodes.
async fn accept(cluster: Arc<Cluster>, listener: SocketListener) {
    loop {
        match listener.accept().await {
            Ok((stream, address)) => {
                let cluster = cluster.clone();
                tokio::spawn(async move {
                    let result = link::run(cluster.clone(), stream, false).await;
                    cluster.transport.handle_link_end(address, false, result);
                });
                tokio::task::yield_now().await; // A flood of connections must not hold up clients.
            }
            Err(error) => {
                tracing::warn!(%error, "cannot accept a link: raise the limit of open files (ulimit -n, LimitNOFILE=)");
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
    }
}
