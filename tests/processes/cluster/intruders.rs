//! P7: a sender that does not belong to the cluster changes nothing in it, and is counted.

use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream, UdpSocket};
use std::time::Duration;

use rumormq_gossip::seal::{ClusterKeys, Cookie};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_network::protocol::{
    LinkHello, LinkSecurityPreamble, NOISE_HANDSHAKE_MESSAGE_LEN, NoiseInitiator, SUPPORTED_PROTOCOLS,
    SecureChannel, prologue,
};
use rumormq_network::setup::AdvertisedAddresses;
use rumormq_wire::{frame, kind};
use support::client::Q1;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use crate::cluster::clients::{connect, message, subscriber, time_of_puback};

const COOKIE: &str = "a secret for tests only";
const CLUSTER: &str = "rumormq";

/// Two nodes and a subscriber, which are checked before and after each attack.
struct Fortress {
    nodes: [Process; 2],
    routes: Vec<(String, Vec<String>)>,
}

impl Fortress {
    fn build(settings: impl Fn(Launch) -> Launch) -> Fortress {
        let one = settings(Launch::new("n1")).start();
        let two = settings(Launch::new("n2")).join(one.cluster_addr()).start();
        await_converged(&[&one, &two]);
        Fortress { nodes: [one, two], routes: Vec::new() }
    }

    fn address(&self) -> SocketAddr {
        self.nodes[0].cluster_addr()
    }

    /// Runs `attack`, and checks that only the counters of `reasons` have changed.
    fn withstands(&mut self, attack: impl FnOnce(SocketAddr), reasons: &[&str]) {
        let [one, two] = &self.nodes;
        let mut client = subscriber(two, "c", &["still/here"], Q1);
        self.routes = one.routes();
        let counts = || reasons.iter().map(|reason| one.rejected(reason)).collect::<Vec<f64>>();
        let before = counts();
        attack(self.address());
        awaits(&format!("counted as {reasons:?}"), PATIENCE, || {
            counts().iter().zip(&before).all(|(now, before)| now > before)
        });
        await_converged(&[one, two]);
        assert_eq!(one.routes(), self.routes);
        assert_eq!(two.routes(), self.routes);
        for node in &self.nodes {
            assert_eq!(node.cluster().members.len(), 2, "on {}", node.name());
            assert!(!node.log().contains("panicked"));
        }
        time_of_puback(&mut connect(one, "p"), "still/here", "x");
        assert_eq!(message(&mut client), "x");
    }
}

fn keys(cluster: &str, cookie: &str) -> ClusterKeys {
    ClusterKeys::derive(cluster, &[Cookie::new(cookie.as_bytes()).expect("long enough")]).expect("keys")
}

fn hello(name: &str, cluster: &str) -> LinkHello {
    LinkHello {
        site: Default::default(),
        transport: Default::default(),
        listens_at: Vec::new(),
        cluster: cluster.to_owned(),
        protocol: SUPPORTED_PROTOCOLS,
        incarnation_id: IncarnationId {
            name: NodeName::parse(name).expect("a name"),
            incarnation: Incarnation(u64::MAX / 2),
        },
        addresses: AdvertisedAddresses { cluster: "127.0.0.1:9".to_owned(), mqtt: None, http: None },
        gossip: Vec::new(),
        forwards_received: Default::default(),
        time_ms: 0,
        clock: Default::default(),
    }
}

fn hello_frame(hello: &LinkHello) -> Vec<u8> {
    let mut bytes = Vec::new();
    frame::append(&mut bytes, kind::HELLO, false, |out| hello.encode(out)).expect("it fits");
    bytes
}

/// Connects and sends these bytes. Returns when the node has closed the connection, as it must.
fn says(address: SocketAddr, bytes: &[u8]) {
    let mut stream = dial(address);
    // The node may close before it has read everything.
    let _ = stream.write_all(bytes);
    is_closed(stream);
}

fn dial(address: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect(address).expect("the node listens");
    stream.set_read_timeout(Some(PATIENCE)).expect("a timeout above zero");
    stream
}

fn is_closed(mut stream: TcpStream) {
    let mut rest = Vec::new();
    match stream.read_to_end(&mut rest) {
        Ok(_) => {}
        Err(error) if error.kind() == std::io::ErrorKind::ConnectionReset => {}
        Err(error) => panic!("the node keeps the connection: {error}"),
    }
}

/// Performs the handshake of a peer that has the cookie.
fn sealed(address: SocketAddr, cluster: &str, keys: &ClusterKeys) -> (TcpStream, SecureChannel) {
    let mut stream = dial(address);
    stream.write_all(&LinkSecurityPreamble::Sealed.bytes()).expect("the node reads");
    let (initiator, first) =
        NoiseInitiator::new(&prologue(LinkSecurityPreamble::Sealed, cluster, &[]), &keys.link_psks()[0])
            .expect("a handshake");
    stream.write_all(&first).expect("the node reads");
    let mut reply = [0; LinkSecurityPreamble::LEN + NOISE_HANDSHAKE_MESSAGE_LEN];
    stream.read_exact(&mut reply).expect("the node answers");
    let reply = reply[LinkSecurityPreamble::LEN..].try_into().expect("as long");
    (stream, initiator.finish(&reply).expect("the same cookie"))
}

fn says_sealed(address: SocketAddr, frames: &[u8]) {
    let (mut stream, mut channel) = sealed(address, CLUSTER, &keys(CLUSTER, COOKIE));
    let mut records = Vec::new();
    channel.sealer.seal(frames, &mut records).expect("sealed");
    let _ = stream.write_all(&records);
    is_closed(stream);
}

#[test]
#[ignore = "slow"]
fn p7_bounded_nonsense_on_the_link_port() {
    let mut fortress = Fortress::build(|launch| launch);
    let plain = LinkSecurityPreamble::Plain.bytes();
    let noise: Vec<u8> =
        (0..100_000_u32).map(|number| (number.wrapping_mul(2_654_435_761) >> 13) as u8).collect();
    fortress.withstands(|address| says(address, &noise), &["link_malformed"]);
    fortress.withstands(|address| says(address, b"GET / HTTP/1.1\r\n\r\n"), &["link_malformed"]);
    fortress.withstands(|address| says(address, &[&plain[..], &noise].concat()), &["link_malformed"]);
    // A frame that is too large for any memory.
    let endless = [&plain[..], &[0xff, 0xff, 0xff, 0xff, kind::HELLO, 0], &noise].concat();
    fortress.withstands(|address| says(address, &endless), &["link_malformed"]);
    // A frame that is not HELLO, and a HELLO with a malformed body.
    let ping = [&plain[..], &[0, 0, 0, 0, kind::PING, 0]].concat();
    fortress.withstands(|address| says(address, &ping), &["link_malformed"]);
    let empty = [&plain[..], &[3, 0, 0, 0, kind::HELLO, 0, 1, 2, 3]].concat();
    fortress.withstands(|address| says(address, &empty), &["link_hello"]);
    // Another cluster, and a cookie where none is used.
    let other = [&plain[..], &hello_frame(&hello("x@127.0.0.1", "other"))].concat();
    fortress.withstands(|address| says(address, &other), &["link_other_cluster"]);
    fortress.withstands(|address| says(address, &LinkSecurityPreamble::Sealed.bytes()), &["link_mode"]);
    // A handshake that is cut off at any byte.
    let whole = [&plain[..], &hello_frame(&hello("x@127.0.0.1", "other"))].concat();
    for length in 0..whole.len() - 1 {
        let mut stream = dial(fortress.address());
        stream.write_all(&whole[..length]).expect("the node reads");
        stream.shutdown(Shutdown::Write).expect("connected");
        is_closed(stream);
    }
    fortress.withstands(|address| says(address, &noise), &["link_malformed"]);
}

#[test]
#[ignore = "slow"]
fn p7_bounded_strangers_with_and_without_cookies() {
    let mut fortress = Fortress::build(|launch| launch.cookie(COOKIE));
    let plain_hello =
        [&LinkSecurityPreamble::Plain.bytes()[..], &hello_frame(&hello("x@127.0.0.1", CLUSTER))].concat();
    fortress.withstands(|address| says(address, &plain_hello), &["link_mode"]);
    // A wrong cookie, and the right one with another cluster name.
    for (cluster, cookie) in [(CLUSTER, "another secret, as long"), ("other", COOKIE)] {
        let psks = keys(cluster, cookie).link_psks();
        let (_, first) = NoiseInitiator::new(&prologue(LinkSecurityPreamble::Sealed, cluster, &[]), &psks[0])
            .expect("a handshake");
        let bytes = [&LinkSecurityPreamble::Sealed.bytes()[..], &first].concat();
        fortress.withstands(|address| says(address, &bytes), &["link_wrong_key"]);
    }
    // The right cookie, and then malformed data.
    fortress.withstands(|address| says_sealed(address, &[0xff; 100]), &["link_malformed"]);
    fortress.withstands(
        |address| says_sealed(address, &hello_frame(&hello("x@127.0.0.1", "other"))),
        &["link_other_cluster"],
    );
    // A record that was changed on the way.
    let tampered = |address| {
        let (mut stream, mut channel) = sealed(address, CLUSTER, &keys(CLUSTER, COOKIE));
        let mut records = Vec::new();
        channel.sealer.seal(&hello_frame(&hello("x@127.0.0.1", CLUSTER)), &mut records).expect("sealed");
        let last = records.len() - 1;
        records[last] ^= 1;
        let _ = stream.write_all(&records);
        is_closed(stream);
    };
    fortress.withstands(tampered, &["link_wrong_key"]);
    // Nodes that are started with other settings are refused as well.
    let address = fortress.address();
    let alone = |launch: Launch| launch.join(address).flag("--join-grace", "500ms").start_waiting();
    let strangers = [
        alone(Launch::new("without")),
        alone(Launch::new("wrong").cookie("another secret, as long")),
        alone(Launch::new("elsewhere").cookie(COOKIE).flag("--cluster-name", "other")),
    ];
    fortress.withstands(|_| (), &[]);
    for stranger in &strangers {
        stranger.logs(&["no seed has led to a cluster"]);
    }
}

#[test]
#[ignore = "slow"]
fn p7_bounded_nonsense_in_datagrams() {
    let plain = Fortress::build(|launch| launch);
    let sealed = Fortress::build(|launch| launch.cookie(COOKIE));
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a free port");
    for mut fortress in [plain, sealed] {
        let total = |fortress: &Fortress| fortress.nodes[0].metric("gossip_rejected_total", &[]);
        let before = total(&fortress);
        let noise = |address| {
            for length in 0..1400_usize {
                let bytes: Vec<u8> = (0..length)
                    .map(|at| ((at * 31 + length).wrapping_mul(2_654_435_761) >> 7) as u8)
                    .collect();
                socket.send_to(&bytes, address).expect("sent");
            }
        };
        fortress.withstands(noise, &[]);
        awaits("datagrams are counted", PATIENCE, || total(&fortress) > before);
        println!("{} datagrams turned away", total(&fortress) - before);
    }
}

#[test]
#[ignore = "slow"]
fn p7_bounded_strangers_and_nonsense_over_quic() {
    let over_quic = |launch: Launch| launch.flag("--cluster-transport", "quic");
    let mut fortress = Fortress::build(|launch| over_quic(launch.cookie(COOKIE)));
    let metric = |fortress: &Fortress, name, labels| fortress.nodes[0].metric(name, labels);
    awaits("QUIC is used", PATIENCE, || metric(&fortress, "link_transport", &["transport=\"quic\""]) == 1.0);
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a free port");
    let forged = |address| {
        // The first packet of a connection, a later one of its handshake, and one of a connection that is open.
        for head in [&[0xc0, 0, 0, 0, 1, 8][..], &[0xe0, 0, 0, 0, 1, 8], b"\x40ql"] {
            for length in (0..1300_usize).step_by(13) {
                let noise = (0..length).map(|at| ((at * 31 + length).wrapping_mul(2_654_435_761) >> 7) as u8);
                socket
                    .send_to(&head.iter().copied().chain(noise).collect::<Vec<u8>>(), address)
                    .expect("sent");
            }
        }
    };
    fortress.withstands(forged, &[]);
    awaits("they are counted", PATIENCE, || metric(&fortress, "quic_datagrams_dropped_total", &[]) > 0.0);
    socket.set_nonblocking(true).expect("a socket");
    let answered: usize = std::iter::from_fn(|| socket.recv(&mut [0; 1500]).ok()).sum();
    assert!(answered < 1200, "{answered} bytes go to an address that may be forged");
    let mut stranger = None;
    let launch =
        over_quic(Launch::new("wrong").cookie("another secret, as long")).flag("--join-grace", "500ms");
    fortress.withstands(|address| stranger = Some(launch.join(address).start_waiting()), &["link_wrong_key"]);
}

/// Malformed messages inside valid frames, from a peer that has the cookie.
#[test]
#[ignore = "slow"]
fn p7_bounded_a_member_that_talks_nonsense_is_cut_off() {
    let fortress = Fortress::build(|launch| launch.cookie(COOKIE));
    let hello = hello_frame(&hello("mad@127.0.0.1", CLUSTER));
    let keys = keys(CLUSTER, COOKIE);
    for kind in 0..=255_u8 {
        let (mut stream, mut channel) = sealed(fortress.address(), CLUSTER, &keys);
        let mut frames = hello.clone();
        for length in [0, 1, 7, 40, 300] {
            let body: Vec<u8> =
                (0..length).map(|at: u32| (at.wrapping_mul(0x9E37_79B9) >> 9) as u8).collect();
            frame::append(&mut frames, kind, false, |out| out.extend_from_slice(&body)).expect("it fits");
        }
        let mut records = Vec::new();
        channel.sealer.seal(&frames, &mut records).expect("sealed");
        let _ = stream.write_all(&records);
        let _ = stream.shutdown(Shutdown::Write);
        is_closed(stream);
    }
    let [one, two] = &fortress.nodes;
    let mut client = subscriber(two, "c", &["still/here"], Q1);
    time_of_puback(&mut connect(one, "p"), "still/here", "x");
    assert_eq!(message(&mut client), "x");
    assert_eq!(one.routes(), two.routes());
    awaits("nobody counts on it", PATIENCE, || {
        one.state_of("mad@127.0.0.1") != Some(rumormq::admin::view::MemberState::Alive)
    });
}

/// Silent connections do not prevent real nodes from connecting.
#[test]
#[ignore = "timed"]
fn timed_p7_bounded_silent_connections_do_not_block_others() {
    let one = Launch::new("n1").start();
    let silent: Vec<TcpStream> = (0..300).map(|_| dial(one.cluster_addr())).collect();
    let began = std::time::Instant::now();
    let two = Launch::new("n2").join(one.cluster_addr()).start();
    await_converged(&[&one, &two]);
    println!("joined {:?} beside {} silent connections", began.elapsed(), silent.len());
    assert!(began.elapsed() < Duration::from_secs(8));
}
