//! How nodes choose between several starts of a node.

use std::collections::BTreeMap;
use std::time::{Duration, UNIX_EPOCH};

use rumormq_gossip::{Digest, Incarnation, IncarnationId, NodeName};
use rumormq_network::protocol::{
    EstablishedStream, LinkCredentials, LinkHello, SUPPORTED_PROTOCOLS, shake_hands,
};
use rumormq_network::setup::AdvertisedAddresses;
use support::processes::{Launch, await_converged};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;

fn incarnation_id(name: &str, incarnation: u64) -> IncarnationId {
    IncarnationId { name: NodeName::parse(name).expect("a name"), incarnation: Incarnation(incarnation) }
}

/// Plays a peer that remembers these starts, for the next node that connects. Returns the link to the node.
fn greet(
    runtime: &Runtime,
    listener: &TcpListener,
    remembered: &[IncarnationId],
) -> EstablishedStream<TcpStream> {
    let gossip = Digest {
        applied: remembered.iter().map(|incarnation_id| (incarnation_id.clone(), Vec::new())).collect(),
        ..Digest::default()
    };
    let hello = LinkHello {
        site: Default::default(),
        transport: Default::default(),
        listens_at: Vec::new(),
        cluster: "rumormq".to_owned(),
        protocol: SUPPORTED_PROTOCOLS,
        incarnation_id: incarnation_id("peer@127.0.0.1", 1),
        addresses: AdvertisedAddresses { cluster: "127.0.0.1:9".to_owned(), mqtt: None, http: None },
        gossip: postcard::to_vec(&gossip).expect("it can be written"),
        forwards_received: BTreeMap::new(),
        time_ms: 0,
        clock: Default::default(),
    };
    runtime.block_on(async {
        let (stream, _) = listener.accept().await.expect("a connection");
        let credentials = LinkCredentials { cluster: "rumormq".to_owned(), psks: Vec::new(), tls: None };
        shake_hands(stream, false, &credentials, || hello).await.expect("a greeting")
    })
}

/// A machine whose clock was set back starts its node again. Others would take it for an earlier start.
#[test]
fn a_start_with_a_clock_that_is_behind_counts_as_the_latest() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).expect("a free port");
    let seed = listener.local_addr().expect("bound");
    let node = Launch::new("n1").join(seed).start_waiting();
    let ahead = (UNIX_EPOCH.elapsed().expect("a clock") + Duration::from_secs(3600)).as_millis() as u64;
    // Impossible incarnations are ignored.
    let remembered = [1, ahead, Incarnation::MAX_HEARSAY.0 + 1, u64::MAX];
    let remembered = remembered.map(|incarnation| incarnation_id("n1@127.0.0.1", incarnation));
    let first = greet(&runtime, &listener, &remembered).hello.incarnation_id;
    assert!(first.incarnation.0 < ahead, "it learns of the other start here");
    let link = greet(&runtime, &listener, &[]);
    assert_eq!(link.hello.incarnation_id, incarnation_id("n1@127.0.0.1", ahead + 1));
    drop(link);
    assert_eq!(node.incarnation(), ahead + 1);
    // Others learn this incarnation by gossip and by links.
    let other = Launch::new("n2").join(node.cluster_addr()).start();
    await_converged(&[&node, &other]);
}

/// The name is in use: the new node ends with an error, and the existing one continues.
#[test]
#[ignore = "slow"]
fn a_name_that_is_taken_is_refused_to_newcomers() {
    let one = Launch::new("n1").start();
    let two = Launch::new("n2").join(one.cluster_addr()).start();
    await_converged(&[&one, &two]);
    let before = one.incarnation();
    // The node itself refuses the newcomer, and so does a third one.
    for seed in [&one, &two] {
        let (code, says) = Launch::new("n1").join(seed.cluster_addr()).fails();
        assert_eq!(code, Some(2), "{says}");
        let both = format!(
            "n1@127.0.0.1#{before} is running already, according to the node at {}",
            seed.cluster_addr()
        );
        assert!(says.contains(&both), "{says}");
    }
    await_converged(&[&one, &two]);
    assert_eq!(one.incarnation(), before);
}
