//! The sockets for other nodes.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::chitchat::StartError;
use rumormq_machine::socket::{DatagramSocket, SocketListener};
use rumormq_machine::spawn;

use super::link;
use super::membership_links::MembershipLinks;
use super::neighbourhood::LocalNetworkView;
use super::observations::observe_members;
use super::topology::follow_topology;
use crate::link::UnauthenticatedConnection;
use crate::link_state::{PROBE_ROUND_TRIP_RESOLUTION, TransportChoice, UNMEASURED_PATH_ROUND_TRIP};
use crate::local_node::LocalNode;
use crate::quic::QuicEndpoint;

/// The sockets for other nodes: TCP and UDP on the same port.
pub struct ClusterSockets {
    tcp: SocketListener,
    udp: DatagramSocket,
}

impl ClusterSockets {
    /// Binds TCP and UDP. Port 0 is any port that is free for both.
    pub fn bind(address: SocketAddr) -> io::Result<ClusterSockets> {
        const ATTEMPTS: u32 = 16;
        let mut attempt = 1;
        loop {
            let tcp = SocketListener::bind(address)?;
            match DatagramSocket::bind(tcp.address()) {
                Err(_) if address.port() == 0 && attempt < ATTEMPTS => attempt += 1,
                udp => return Ok(ClusterSockets { tcp, udp: udp? }),
            }
        }
    }

    /// Returns the address of both sockets.
    pub fn address(&self) -> SocketAddr {
        self.tcp.address()
    }
}

impl dyn LocalNode {
    /// Joins the membership, and begins to accept and dial links.
    pub async fn start_transport(self: &Arc<Self>, endpoint: ClusterSockets) -> Result<(), StartError> {
        let accepts = self.context.config.transport != TransportChoice::Tcp;
        let counters = &self.context.counters;
        let quic = QuicEndpoint::start(
            endpoint.udp,
            accepts,
            counters.quic_dropped.clone(),
            counters.wire_bytes.clone(),
        );
        let quic = self.transport.set_quic(quic.map_err(StartError::Socket)?);
        if let Some(neighbourhood) = LocalNetworkView::start(self.clone()) {
            self.transport.spawn(neighbourhood.run());
        }
        let socket = self.transport.locator.gossip_socket(quic.gossip_socket());
        let observations = self
            .transport
            .start_membership(socket.clone(), MembershipLinks::of(self), || self.published_keys())
            .await?;
        self.transport.spawn(observe_members(self.clone(), socket, observations));
        self.transport.spawn(accept(self.clone(), endpoint.tcp));
        self.transport.spawn(accept_quic(self.clone(), quic));
        self.transport.spawn(follow_topology(self.clone()));
        Ok(())
    }
}

/// Accepts links from other nodes.
async fn accept(local: Arc<dyn LocalNode>, listener: SocketListener) {
    loop {
        match listener.accept().await {
            Ok((stream, address)) => {
                spawn(run_accepted(local.clone(), stream.into(), address));
                tokio::task::yield_now().await; // A flood of connections must not hold up clients.
            }
            Err(error) => {
                tracing::warn!(%error, "cannot accept a link: raise the limit of open files (ulimit -n, LimitNOFILE=)");
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
    }
}

/// Accepts links over QUIC.
async fn accept_quic(local: Arc<dyn LocalNode>, quic: Arc<QuicEndpoint>) {
    // The expected round trip to a dialling node. If it is changing from TCP to QUIC, its old link has measured that.
    let delay = |from: SocketAddr| {
        let links = local.context.connections().filter(|link| link.remote.ip() == from.ip());
        links
            .map(|link| {
                link.pings.lock().network.delay.min(link.round_trip()).max(PROBE_ROUND_TRIP_RESOLUTION)
            })
            .fold(local.transport.conditions().delay, Ord::max)
    };
    while let Some((address, opening)) = quic.accept(&delay).await {
        let local = local.clone();
        spawn(async move {
            let place = local.transport.handshakes().enter();
            let opened = tokio::select! {
                opened = opening => opened.ok(),
                () = place.lost() => None,
            };
            drop(place);
            match opened {
                Some(stream) => run_accepted(local, stream.into(), address).await,
                None => local.context.counters.quic_dropped.inc(),
            }
        });
        tokio::task::yield_now().await;
    }
}

async fn run_accepted(local: Arc<dyn LocalNode>, connection: UnauthenticatedConnection, address: SocketAddr) {
    let result = link::run(local.clone(), connection, address, UNMEASURED_PATH_ROUND_TRIP, None).await;
    local.transport.handle_link_end(address, false, result);
}
