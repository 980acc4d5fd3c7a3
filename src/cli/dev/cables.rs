//! The network cables between the nodes of a development cluster. All traffic between the nodes goes through this
//! process, which can drop it as a cut cable does: no connection is closed, and both nodes continue to serve their
//! clients.
//!
//! Each node listens on its own address, and tells the others the address of its *plug* in this process. Traffic that
//! arrives at a plug goes on to its node. Datagrams are sent on from the plug of their sender, so that answers go
//! there.

use std::collections::BTreeSet;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use parking_lot::RwLock;
use rumormq::emulation::NetworkProfile;
use rumormq_machine::socket::OpenTcpSocket;
use rumormq_machine::{spawn_blocking, spawn_in};
use socket2::SockRef;
use tokio::io::AsyncReadExt;
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::lines::{WanDatagrams, WanLinkQuality};
use super::network::{CableDatagram, EmulatedNetwork, StreamDirection};
use super::owner;
use super::shape::CableLayout;

/// How often to look for a port that is free for both TCP and UDP.
const FREE_PORT_ATTEMPTS_MAX: usize = 100;
/// Most bytes that are read from a connection at a time.
const PROXY_READ_CHUNK_BYTES: usize = 64 * 1024;
/// The receive buffer of a plug, for the bursts of QUIC from all nodes. The kernel may grant less.
const PROXY_UDP_RECEIVE_BUFFER_BYTES: usize = 4 << 20;

/// All cables.
pub(super) struct DevClusterLinkProxy {
    plugs: Arc<[NodeProxyEndpoint]>,
    /// The pairs that have no cable in the network's shape.
    absent: UnorderedNodePairs,
    /// The cables that are cut or absent.
    cut: watch::Sender<UnorderedNodePairs>,
    /// The rate, delay and loss of all cables.
    pub network: Arc<EmulatedNetwork>,
    /// The WAN links between the sites.
    pub lines: Arc<WanLinkQuality>,
    /// The tasks that carry the traffic. They end when this is dropped.
    _carriers: JoinSet<()>,
}

/// The address at which other nodes reach a node.
struct NodeProxyEndpoint {
    address: SocketAddr,
    /// The address at which the node itself listens.
    node: SocketAddr,
    udp: UdpSocket,
    /// The process of the node, once it runs. The lock guards only this number.
    process: RwLock<Option<u32>>,
}

/// Pairs of nodes, in any order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct UnorderedNodePairs(BTreeSet<(u16, u16)>);

impl DevClusterLinkProxy {
    /// Creates a plug for each node. `nodes` are the addresses at which they listen.
    pub(super) async fn lay(
        nodes: impl Iterator<Item = SocketAddr>,
        shape: CableLayout,
        lines: WanLinkQuality,
        profile: NetworkProfile,
    ) -> io::Result<DevClusterLinkProxy> {
        let (mut plugs, mut listeners) = (Vec::new(), Vec::new());
        for node in nodes {
            let (listener, udp) = open().await?;
            SockRef::from(&udp).set_recv_buffer_size(PROXY_UDP_RECEIVE_BUFFER_BYTES)?;
            let address = udp.local_addr()?;
            plugs.push(NodeProxyEndpoint { address, node, udp, process: RwLock::default() });
            listeners.push(listener);
        }
        let (plugs, lines): (Arc<[NodeProxyEndpoint]>, _) = (plugs.into(), Arc::new(lines));
        let absent = UnorderedNodePairs(shape.absent_cables(plugs.len() as u16).collect());
        let (cut, network) = (watch::Sender::new(absent.clone()), Arc::new(EmulatedNetwork::new(profile)?));
        let mut carriers = JoinSet::new();
        spawn_in(&mut carriers, deliver_emulated_datagrams(plugs.clone(), network.clone(), lines.clone()));
        for (to, listener) in (0..).zip(listeners) {
            spawn_in(&mut carriers, proxy_datagrams(plugs.clone(), to, cut.subscribe(), network.clone()));
            spawn_in(
                &mut carriers,
                proxy_tcp_connections(
                    plugs.clone(),
                    listener,
                    to,
                    cut.subscribe(),
                    network.clone(),
                    lines.clone(),
                ),
            );
        }
        Ok(DevClusterLinkProxy { plugs, absent, cut, network, lines, _carriers: carriers })
    }

    /// Returns the address of a node's plug.
    pub(super) fn proxy_address_of(&self, node: u16) -> SocketAddr {
        self.plugs[usize::from(node)].address
    }

    /// Sets the process of a node, by which its connections are recognised.
    pub(super) fn set_node_process_id(&self, node: u16, process: Option<u32>) {
        *self.plugs[usize::from(node)].process.write() = process;
    }

    /// Cuts the cable between two nodes.
    pub(super) fn cut(&self, one: u16, other: u16) {
        self.cut.send_modify(|cut| cut.insert(one, other));
    }

    /// Cuts a node off from all others.
    pub(super) fn cut_off(&self, node: u16) {
        let others = (0..).take(self.plugs.len()).filter(|other| *other != node);
        self.cut.send_modify(|cut| others.for_each(|other| cut.insert(node, other)));
    }

    /// Cuts the cables between all sites.
    pub(super) fn cut_wan_links(&self) {
        let nodes = || (0..).take(self.plugs.len());
        let pairs = nodes().flat_map(|one| nodes().map(move |other| (one, other)));
        let apart = pairs.filter(|(one, other)| self.lines.site_of(*one) != self.lines.site_of(*other));
        self.cut.send_modify(|cut| apart.for_each(|(one, other)| cut.insert(one, other)));
    }

    /// Repairs all cables of the network's shape, and gives them the usual loss of the network.
    pub(super) fn repair(&self) {
        self.network.set_loss(self.network.profile().loss_percent);
        self.cut.send_replace(self.absent.clone());
    }
}

impl UnorderedNodePairs {
    fn insert(&mut self, one: u16, other: u16) {
        self.0.insert((one.min(other), one.max(other)));
    }

    /// Returns whether the cable between two nodes is cut. A sender that is not a node has no cable that could be cut.
    fn contains_pair(&self, one: Option<u16>, other: u16) -> bool {
        one.is_some_and(|one| self.0.contains(&(one.min(other), one.max(other))))
    }
}

/// Opens a port that is free for both TCP and UDP.
async fn open() -> io::Result<(TcpListener, UdpSocket)> {
    let mut attempts = 0;
    loop {
        attempts += 1;
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        match UdpSocket::bind(listener.local_addr()?).await {
            Ok(udp) => return Ok((listener, udp)),
            Err(error) if attempts == FREE_PORT_ATTEMPTS_MAX => return Err(error),
            Err(_) => {}
        }
    }
}

async fn proxy_datagrams(
    plugs: Arc<[NodeProxyEndpoint]>,
    to: u16,
    cut: watch::Receiver<UnorderedNodePairs>,
    network: Arc<EmulatedNetwork>,
) {
    let plug = &plugs[usize::from(to)];
    let mut datagram = vec![0; usize::from(u16::MAX)];
    loop {
        // Errors here are about earlier datagrams, which may be lost.
        let Ok((len, source)) = plug.udp.recv_from(&mut datagram).await else { continue };
        let from = (0..).zip(plugs.iter()).find(|(_, plug)| plug.node == source).map(|(index, _)| index);
        if !cut.borrow().contains_pair(from, to) {
            network.send(CableDatagram { from, to, bytes: datagram[..len].to_vec() });
        }
    }
}

/// Drives the network, and gives the nodes the datagrams that have crossed it, and any WAN link after it.
async fn deliver_emulated_datagrams(
    plugs: Arc<[NodeProxyEndpoint]>,
    network: Arc<EmulatedNetwork>,
    lines: Arc<WanLinkQuality>,
) {
    let mut between_sites = WanDatagrams::default();
    loop {
        let CableDatagram { from, to, bytes } = tokio::select! {
            datagram = network.drive() => match datagram.from.map(|from| (lines.site_of(from), lines.site_of(datagram.to))) {
                Some(sites) if sites.0 != sites.1 => {
                    between_sites.send(&lines, sites, datagram);
                    continue;
                }
                _ => datagram,
            },
            datagram = between_sites.next_arrival() => datagram,
        };
        let _ = plugs[usize::from(from.unwrap_or(to))].udp.send_to(&bytes, plugs[usize::from(to)].node).await;
    }
}

async fn proxy_tcp_connections(
    plugs: Arc<[NodeProxyEndpoint]>,
    listener: TcpListener,
    to: u16,
    cut: watch::Receiver<UnorderedNodePairs>,
    network: Arc<EmulatedNetwork>,
    lines: Arc<WanLinkQuality>,
) {
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            accepted = listener.accept() => match accepted {
                Ok((stream, source)) => {
                    let (plugs, cut, network, lines) = (plugs.clone(), cut.clone(), network.clone(), lines.clone());
                    spawn_in(&mut connections, async move {
                        let from = find_connecting_node(plugs.clone(), source, to).await;
                        // The connection has ended, which tells both ends.
                        let line = from.filter(|from| lines.site_of(*from) != lines.site_of(to)).map(|_| &*lines);
                        let _ = proxy_tcp_connection(stream, from, to, plugs[usize::from(to)].node, cut, &network, line).await;
                    });
                }
                // There are too many open files. The only remedy is to wait.
                Err(_) => tokio::time::sleep(std::time::Duration::from_millis(100)).await,
            },
            Some(_) = connections.join_next() => {}
        }
    }
}

/// Returns the node that has opened a connection to a plug.
async fn find_connecting_node(plugs: Arc<[NodeProxyEndpoint]>, source: SocketAddr, to: u16) -> Option<u16> {
    let look = move || {
        let socket = OpenTcpSocket::find(source, plugs[usize::from(to)].address)?;
        let mut nodes = (0..).zip(plugs.iter());
        nodes
            .find(|(_, plug)| {
                plug.process.read().is_some_and(|process| owner::process_has_socket(process, &socket))
            })
            .map(|(index, _)| index)
    };
    spawn_blocking(look).await.ok()?
}

async fn proxy_tcp_connection(
    mut stream: TcpStream,
    from: Option<u16>,
    to: u16,
    node: SocketAddr,
    mut cut: watch::Receiver<UnorderedNodePairs>,
    network: &EmulatedNetwork,
    line: Option<&WanLinkQuality>,
) -> io::Result<()> {
    if cut.borrow().contains_pair(from, to) {
        // No connection opens over a cut cable. Its node gives it up, or connects again once the cable is repaired.
        let mut lost = [0; 256];
        let given_up = async { while stream.read(&mut lost).await.is_ok_and(|len| len > 0) {} };
        tokio::select! {
            () = given_up => {}
            _ = cut.wait_for(|cut| !cut.contains_pair(from, to)) => {}
        }
        return Ok(());
    }
    let [forward, backward] = network.connect(from, to).await?;
    let mut onward = TcpStream::connect(node).await?;
    stream.set_nodelay(true)?;
    onward.set_nodelay(true)?;
    let (there, back) = (stream.split(), onward.split());
    let is_cut = |cut: &UnorderedNodePairs| cut.contains_pair(from, to);
    tokio::select! {
        ended = proxy_one_direction(there.0, forward, line, back.1.as_ref(), cut.clone(), is_cut) => ended,
        ended = proxy_one_direction(back.0, backward, line, there.1.as_ref(), cut, is_cut) => ended,
    }
}

/// Passes bytes over the network, and then over the WAN link if there is one.
async fn proxy_one_direction(
    from: impl AsyncReadExt + Unpin,
    direction: StreamDirection<'_>,
    line: Option<&WanLinkQuality>,
    to: &TcpStream,
    cut: watch::Receiver<UnorderedNodePairs>,
    is_cut: impl Fn(&UnorderedNodePairs) -> bool,
) -> io::Result<()> {
    let (crossing, crossed) = tokio::io::duplex(PROXY_READ_CHUNK_BYTES);
    let onward = async move {
        let Some(line) = line else { return copy_pausing_on_partition(crossed, to, cut, is_cut).await };
        let (delaying, delayed) = tokio::io::duplex(PROXY_READ_CHUNK_BYTES);
        tokio::select! {
            ended = line.delay(crossed, delaying) => ended,
            ended = copy_pausing_on_partition(delayed, to, cut, is_cut) => ended,
        }
    };
    tokio::select! {
        ended = direction.pass(from, crossing) => ended,
        ended = onward => ended,
    }
}

/// Passes bytes on until one end closes. Bytes that are on their way when the cable is cut arrive when it is repaired,
/// as with TCP. So does the end of the stream.
async fn copy_pausing_on_partition(
    mut from: impl AsyncReadExt + Unpin,
    to: &TcpStream,
    mut cut: watch::Receiver<UnorderedNodePairs>,
    is_cut: impl Fn(&UnorderedNodePairs) -> bool,
) -> io::Result<()> {
    let mut bytes = vec![0; PROXY_READ_CHUNK_BYTES];
    loop {
        let len = from.read(&mut bytes).await?;
        cut.wait_for(|cut| !is_cut(cut)).await.map_err(io::Error::other)?;
        if len == 0 {
            return Ok(());
        }
        let mut rest = &bytes[..len];
        while !rest.is_empty() {
            to.writable().await?;
            match to.try_write(rest) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                written => rest = &rest[written?..],
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::io::AsyncWriteExt;
    use tokio::time::timeout;

    use super::*;

    const PATIENCE: Duration = Duration::from_secs(10);

    #[test]
    fn pairs_have_no_order() {
        let mut pairs = UnorderedNodePairs::default();
        pairs.insert(2, 0);
        assert!(pairs.contains_pair(Some(0), 2) && pairs.contains_pair(Some(2), 0));
        assert!(!pairs.contains_pair(Some(0), 1) && !pairs.contains_pair(None, 2));
    }

    /// This process plays both nodes. The one that dials is the first.
    #[tokio::test]
    async fn bytes_under_way_when_a_cable_is_cut_arrive_after_mending() {
        let (one, two) = (open().await.unwrap(), open().await.unwrap());
        let address = |node: &(TcpListener, UdpSocket)| node.1.local_addr().unwrap();
        let cables = DevClusterLinkProxy::lay(
            [address(&one), address(&two)].into_iter(),
            CableLayout::Full,
            WanLinkQuality::new(9),
            NetworkProfile::default(),
        )
        .await
        .unwrap();
        cables.set_node_process_id(0, Some(std::process::id()));
        let mut dialled = TcpStream::connect(cables.proxy_address_of(1)).await.unwrap();
        let (mut accepted, _) = two.0.accept().await.unwrap();
        dialled.write_all(b"before").await.unwrap();
        let mut bytes = [0; 6];
        accepted.read_exact(&mut bytes).await.unwrap();

        cables.cut_off(0);
        dialled.write_all(b"during").await.unwrap();
        let _late = TcpStream::connect(cables.proxy_address_of(1)).await.unwrap();
        one.1.send_to(b"lost", cables.proxy_address_of(1)).await.unwrap();
        // No event shows that nothing arrives, so the test waits for a short time.
        assert!(timeout(Duration::from_millis(200), two.0.accept()).await.is_err());
        assert_eq!(accepted.try_read(&mut bytes).unwrap_err().kind(), io::ErrorKind::WouldBlock);

        cables.repair();
        timeout(PATIENCE, accepted.read_exact(&mut bytes)).await.unwrap().unwrap();
        assert_eq!(&bytes, b"during");
        one.1.send_to(b"kept", cables.proxy_address_of(1)).await.unwrap();
        let mut datagram = [0; 16];
        let (len, source) = timeout(PATIENCE, two.1.recv_from(&mut datagram)).await.unwrap().unwrap();
        assert_eq!((&datagram[..len], source), (&b"kept"[..], cables.proxy_address_of(0)));
    }

    #[tokio::test]
    async fn a_stream_longer_than_the_window_crosses_at_the_rate_of_the_network() {
        let (one, two) = (open().await.unwrap(), open().await.unwrap());
        let nodes = [&one, &two].map(|node| node.1.local_addr().unwrap());
        let wifi = NetworkProfile { loss_percent: 0.0, ..NetworkProfile::named("wifi").unwrap() };
        let cables =
            DevClusterLinkProxy::lay(nodes.into_iter(), CableLayout::Full, WanLinkQuality::new(9), wifi)
                .await
                .unwrap();
        let mut dialled = TcpStream::connect(cables.proxy_address_of(1)).await.unwrap();
        let (mut accepted, _) = two.0.accept().await.unwrap();
        let (began, sent, mut received) = (std::time::Instant::now(), vec![7; 100_000], Vec::new());
        dialled.write_all(&sent).await.unwrap();
        drop(dialled);
        timeout(PATIENCE, accepted.read_to_end(&mut received)).await.unwrap().unwrap();
        assert!(received == sent && began.elapsed() > wifi.time_for(sent.len()));
    }

    #[tokio::test]
    async fn a_lossy_cable_drops_a_share_of_datagrams_and_makes_tcp_retransmit() {
        let (one, two) = (open().await.unwrap(), open().await.unwrap());
        let nodes = [&one, &two].map(|node| node.1.local_addr().unwrap());
        let cables = DevClusterLinkProxy::lay(
            nodes.into_iter(),
            CableLayout::Chain,
            WanLinkQuality::new(9),
            NetworkProfile::default(),
        )
        .await
        .unwrap();
        let mut dialled = TcpStream::connect(cables.proxy_address_of(1)).await.unwrap();
        let (mut accepted, _) = two.0.accept().await.unwrap();
        cables.network.set_loss(20.0);
        let mut arrived = 0;
        for _ in 0..10 {
            for _ in 0..100 {
                one.1.send_to(b"x", cables.proxy_address_of(1)).await.unwrap();
            }
            while timeout(Duration::from_millis(100), two.1.recv(&mut [0])).await.is_ok() {
                arrived += 1;
            }
        }
        assert!((700..900).contains(&arrived), "{arrived} of 1000");

        cables.network.set_loss(100.0);
        dialled.write_all(b"x").await.unwrap();
        assert!(timeout(Duration::from_millis(300), accepted.read_u8()).await.is_err());
        cables.repair();
        assert_eq!(timeout(PATIENCE, accepted.read_u8()).await.unwrap().unwrap(), b'x');
    }
}
