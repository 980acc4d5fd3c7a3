//! A cluster during an upgrade: nodes of this version with one of the release before, which is built from the
//! history.
//!
//! `RUMORMQ_RELEASED` is the command of that build; `.ci/run` creates it with `tests/systems/released`. Without it
//! these tests are skipped, unless `RUMORMQ_REQUIRE_CLIENTS=1` is set. They are always skipped if the variable is
//! empty, because then the history is missing.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use rumormq::codec::packet::{Packet, Publish, QoS};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_network::LinkError;
use rumormq_network::protocol::{
    HopDecoderOutput, LinkHello, LinkSecurityPreamble, ProtocolRange, SUPPORTED_PROTOCOLS, SlowHopReader,
};
use rumormq_network::setup::AdvertisedAddresses;
use rumormq_stream::PathDelay;
use rumormq_wire::{frame, kind};
use serde_json::json;
use support::client::{Client, Q0, Q1, Q2, ack, lasting, options, publish};
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use crate::cluster::bans::{ban, banned, is_refused};
use crate::cluster::clients::{connect, message, numbers, publish_numbers, subscriber, time_of_puback};
use crate::cluster::leave::{http, rumormq};
use crate::cluster::retained::found;
use crate::cluster::takeover::open;
use crate::cluster::users;
pub use support::processes::released;

const COOKIE: &str = "a secret for tests only";

fn launch(name: &str) -> Launch {
    Launch::new(name).cookie(COOKIE)
}

/// Starts two nodes of this version, as the first and the last, and one of the released version.
fn start_mixed(command: &str) -> [Process; 3] {
    let one = launch("n1").start();
    let old = launch("n2").command(command).join(one.cluster_addr()).start();
    let three = launch("n3").join(old.cluster_addr()).start();
    await_converged(&[&one, &old, &three]);
    assert!(one.has_logged(&["link up", "n2@", "protocol=9"]));
    [one, old, three]
}

/// Each node publishes with each QoS to a subscriber on each other node.
fn forwards_run(nodes: &[&Process]) {
    for (from, qos) in nodes.iter().flat_map(|node| [Q0, Q1, Q2].map(|qos| (node, qos))) {
        let topic = format!("from/{}/{}", from.name(), qos as u8);
        let others = nodes.iter().filter(|node| node.name() != from.name());
        let mut subscribers: Vec<Client> =
            others.map(|node| subscriber(node, &topic, &[&topic], qos)).collect();
        publish_numbers(&mut connect(from, "p"), &topic, qos, 0..100, 20);
        for client in &mut subscribers {
            let got: Vec<String> = (0..100).map(|_| message(client)).collect();
            assert_eq!(got, numbers(0..100), "{topic}");
        }
    }
}

/// A session with a queue moves from one node to another.
fn takeover_moves(from: &Process, to: &Process, publisher: &Process, id: &str) {
    let mut x = open(from, lasting(id, 1000), false);
    let topic = format!("to/{id}");
    x.subscribes(&[(&topic, options(Q2))], "0x02");
    x.disconnects();
    let mut publisher = connect(publisher, "p");
    publisher.publishes(publish(1, Q1, &topic, "one"));
    publisher.publishes(publish(2, Q2, &topic, "two"));
    let mut x = open(to, lasting(id, 1000), true);
    x.gets(&format!("PUBLISH 1 q1 {topic} one"));
    x.gets(&format!("PUBLISH 2 q2 {topic} two"));
    x.sends(Packet::PubAck(ack(1)));
    x.sends(Packet::PubRec(ack(2)));
    x.gets("PUBREL 2");
    x.sends(Packet::PubComp(ack(2)));
    publisher.publishes(publish(3, Q1, &topic, "three"));
    assert_eq!(message(&mut x), "three");
}

/// Members of one group on all nodes share what one of them publishes, each message once.
fn groups_share(nodes: &[&Process], publisher: &Process, filter: &str, topic: &str) {
    let marker = |node: &Process| format!("marker/{topic}/{}", node.name());
    let join = |node: &&Process| subscriber(node, topic, &[filter, &marker(node)], Q1);
    let mut members: Vec<Client> = nodes.iter().map(join).collect();
    publish_numbers(&mut connect(publisher, "p"), topic, Q1, 0..30, 5);
    // A member has everything that was published before its marker, because acknowledged messages are in the sessions.
    let mut all: Vec<u32> = Vec::new();
    for (node, client) in nodes.iter().zip(&mut members) {
        time_of_puback(&mut connect(node, "marker"), &marker(node), "done");
        let got = crate::cluster::clients::messages_until(client, "done");
        assert!(!got.is_empty(), "{} gets its share", node.name());
        all.extend(got.iter().map(|number| number.parse::<u32>().expect("a number")));
    }
    all.sort_unstable();
    assert_eq!(all, (0..30).collect::<Vec<_>>());
}

fn retained_spreads(from: &Process, to: &[&Process], topic: &str) {
    let set =
        |payload: &'static str| Publish { retain: true, ..publish(1, QoS::AtLeastOnce, topic, payload) };
    connect(from, "retaining").publishes(set("kept"));
    for node in to {
        awaits("it is retained", PATIENCE, || found(node, topic).get(topic).is_some_and(|it| it == "kept"));
    }
    connect(from, "retaining").publishes(set(""));
    for node in to {
        awaits("it is cleared", PATIENCE, || found(node, topic).is_empty());
    }
}

#[test]
#[ignore = "needs the last release"]
fn mixed_versions_do_everything_together() {
    let Some(command) = released() else { return };
    let [one, mut old, three] = start_mixed(&command);
    let everything = |one: &Process, old: &Process, three: &Process, round: &str| {
        forwards_run(&[one, old, three]);
        takeover_moves(one, old, three, &format!("{round}-1"));
        takeover_moves(old, three, one, &format!("{round}-2"));
        takeover_moves(old, one, old, &format!("{round}-3"));
        groups_share(&[one, old, three], one, "$share/g/s/#", &format!("s/{round}/1"));
        groups_share(&[one, old, three], old, "$share/g/s/#", &format!("s/{round}/2"));
        retained_spreads(old, &[one, three], &format!("r/{round}/1"));
        retained_spreads(one, &[old, three], &format!("r/{round}/2"));
        await_converged(&[one, old, three]);
    };
    everything(&one, &old, &three, "first");

    for (on, client) in [(&one, "banned"), (&old, "banned too")] {
        ban(on, &json!({"client": client}));
        for node in [&one, &old, &three] {
            awaits("all nodes know the ban", PATIENCE, || banned(node).iter().any(|it| it == client));
            is_refused(node, client);
        }
    }
    await_converged(&[&one, &old, &three]);

    // These messages wait for the old node while it is away, and for others when it is back.
    let mut publisher = connect(&one, "until the end");
    old.kill();
    let mut client = subscriber(&three, "c", &["while/away"], Q1);
    time_of_puback(&mut publisher, "while/away", "x");
    assert_eq!(message(&mut client), "x");
    old.restart();
    await_converged(&[&one, &old, &three]);
    everything(&one, &old, &three, "second");

    // The upgrade ends: the old node's session moves away, and the node returns with this version.
    let mut x = open(&old, lasting("moves", 1000), false);
    x.subscribes(&[("moves", options(Q1))], "0x01");
    x.disconnects();
    time_of_puback(&mut publisher, "moves", "before");
    let mut x = open(&three, lasting("moves", 1000), true);
    assert_eq!(message(&mut x), "before");
    old.terminate();
    assert!(old.wait().success());
    old.restart_with(Launch::present_command);
    await_converged(&[&one, &old, &three]);
    is_refused(&old, "banned");
    time_of_puback(&mut connect(&old, "p"), "moves", "after");
    assert_eq!(message(&mut x), "after");
    for node in [&one, &old, &three] {
        for reason in ["link_protocol", "link_malformed", "link_hello", "malformed"] {
            assert_eq!(node.rejected(reason), 0.0, "{reason} on {}", node.name());
        }
        assert_eq!(node.metric("divergence_detected_total", &[]), 0.0, "on {}", node.name());
    }
}

/// Starts a node of each version.
fn start_pair(command: &str, settings: impl Fn(Launch) -> Launch) -> [Process; 2] {
    let new = settings(launch("n1")).start();
    let old = settings(launch("n2")).command(command).join(new.cluster_addr()).start();
    await_converged(&[&new, &old]);
    [new, old]
}

#[test]
#[ignore = "needs the last release"]
fn a_keeper_of_the_other_version_continues_the_sessions_of_a_lost_node() {
    let Some(command) = released() else { return };
    for is_old_lost in [false, true] {
        let [new, old] = start_pair(&command, |launch| launch);
        let (mut owner, keeper) = if is_old_lost { (old, new) } else { (new, old) };
        awaits("the keeper knows that it has the copy", PATIENCE, || {
            let members = keeper.cluster().members;
            members.iter().any(|member| member.name == owner.name() && member.copy.is_some())
        });
        let mut x = open(&owner, lasting("x", 1000), false);
        x.subscribes(&[("t", options(Q1))], "0x01");
        x.disconnects();
        time_of_puback(&mut connect(&owner, "p"), "t", "queued");
        owner.kill();
        let mut x = open(&keeper, lasting("x", 1000), true);
        assert_eq!(message(&mut x), "queued");
        time_of_puback(&mut connect(&keeper, "q"), "t", "later");
        assert_eq!(message(&mut x), "later");
    }
}

#[test]
#[ignore = "needs the last release"]
fn users_of_either_version_log_in_on_the_other() {
    let Some(command) = released() else { return };
    let file =
        std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("users-{}", std::process::id()));
    std::fs::write(&file, "").expect("a writable directory");
    let [new, old] =
        start_pair(&command, |launch| launch.flag("--password-file", file.to_str().expect("text")));
    for (on, other, user) in [(&new, &old, "alice"), (&old, &new, "bob")] {
        users::add(on, user, "a-secret");
        awaits("the user logs in", PATIENCE, || users::logs_in(other, user, "a-secret"));
        assert!(!users::logs_in(other, user, "guess"));
    }
    std::fs::remove_file(&file).expect("removed");
}

#[test]
#[ignore = "needs the last release"]
fn an_export_through_either_version_has_the_sessions_of_both() {
    let Some(command) = released() else { return };
    let nodes = start_pair(&command, |launch| launch);
    for node in &nodes {
        open(node, lasting(node.name(), 1000), false).disconnects();
    }
    let file = format!("{}/mixed-backup-{}", env!("CARGO_TARGET_TMPDIR"), std::process::id());
    for node in &nodes {
        let said = rumormq(&["export", &file, "--http", &http(node)]).1;
        assert!(said.contains("2 sessions of 2 nodes"), "{said}");
        std::fs::remove_file(&file).expect("removed");
    }
}

#[test]
#[ignore = "needs the last release"]
fn each_version_reads_the_report_of_the_other() {
    let Some(command) = released() else { return };
    let [new, old] = start_pair(&command, |launch| launch);
    for node in [&new, &old] {
        let overview = node.call("GET", "/api/v1/overview", "").1;
        assert!([0, 1].iter().all(|at| overview["nodes"][at]["report"].is_object()), "{overview}");
        assert!(rumormq(&["nodes", "--http", &http(node)]).1.contains("direct"));
    }
    let mesh = new.call("GET", "/api/v1/mesh", "").1;
    assert_eq!(
        (&mesh["links"][0]["to"], &mesh["links"][0]["transport"]),
        (&json!(old.name()), &json!("tcp"))
    );
    assert_eq!(mesh["missing"], json!([]));
}

/// Connects as a peer with these protocol versions, and sends a greeting after `delay`.
fn greet(node: &Process, protocol: ProtocolRange, delay: Duration) -> TcpStream {
    let hello = LinkHello {
        site: Default::default(),
        transport: Default::default(),
        listens_at: Vec::new(),
        cluster: "rumormq".to_owned(),
        protocol,
        incarnation_id: IncarnationId {
            name: NodeName::parse("n9@127.0.0.1").expect("a name"),
            incarnation: Incarnation(1),
        },
        addresses: AdvertisedAddresses { cluster: "127.0.0.1:9".to_owned(), mqtt: None, http: None },
        gossip: postcard::to_vec(&rumormq_gossip::Digest::default()).expect("it can be written"),
        forwards_received: BTreeMap::new(),
        time_ms: 0,
        clock: Default::default(),
    };
    let mut bytes = LinkSecurityPreamble::Plain.bytes().to_vec();
    frame::append(&mut bytes, kind::HELLO, false, |out| hello.encode(out)).expect("it fits");
    let mut stream = TcpStream::connect(node.cluster_addr()).expect("it listens");
    stream.set_read_timeout(Some(PATIENCE)).expect("a timeout above zero");
    stream.peek(&mut [0]).expect("the node begins its handshake");
    std::thread::sleep(delay);
    stream.write_all(&bytes).expect("it reads");
    stream
}

/// Returns the complete frames in the bytes that a node has sent, with the chunks of a slow link unpacked.
fn unpacked_frames(sent: &[u8]) -> Vec<u8> {
    let (mut frames, mut chunks) = (Vec::new(), None);
    let mut rest = sent.get(LinkSecurityPreamble::LEN..).unwrap_or_default();
    while let Some((mut frame, length)) = frame::LinkFrame::parse(rest).expect("frames") {
        match frame.kind {
            kind::CHUNKS if frame.body.is_empty() => chunks = None,
            kind::CHUNKS => {
                let reader = chunks.get_or_insert_with(|| SlowHopReader::new(true).expect("a reader"));
                let mut append = |decoded: HopDecoderOutput<'_>| {
                    if let HopDecoderOutput::Frames(_, unpacked) = decoded {
                        frames.extend_from_slice(unpacked);
                    }
                    Ok::<_, LinkError>(())
                };
                while reader.read(&mut frame.body, &mut append).expect("records") {}
            }
            _ => frames.extend_from_slice(&rest[..length]),
        }
        rest = &rest[length..];
    }
    frames
}

/// A later version sends more than this one knows: in frames that it marks as optional, and after the known fields of
/// others.
#[test]
fn additions_of_later_versions_are_skipped() {
    check_that_additions_are_skipped(Duration::ZERO);
}

#[test]
fn additions_of_later_versions_are_skipped_on_a_slow_link() {
    check_that_additions_are_skipped(4 * PathDelay::LAN_ROUND_TRIP_MAX);
}

fn check_that_additions_are_skipped(handshake: Duration) {
    let node = Launch::new("n1").start();
    let mut stream = greet(&node, ProtocolRange { min: 1, max: 99 }, handshake);
    let ping = |stream: &mut TcpStream, unknown: u8, skip: bool| {
        let mut bytes = Vec::new();
        frame::append(&mut bytes, unknown, skip, |out| out.extend_from_slice(b"of a later version"))
            .expect("it fits");
        // 300 in postcard's encoding, and an unknown field.
        frame::append(&mut bytes, kind::PING, false, |out| out.extend_from_slice(&[0xac, 2, 7, 7]))
            .expect("it fits");
        stream.write_all(&bytes).expect("it reads");
    };
    ping(&mut stream, 200, true);
    let mut answers = Vec::new();
    let pong = [&[2, 0, 0, 0, kind::PONG, 0][..], &[0xac, 2]].concat();
    while !unpacked_frames(&answers).windows(pong.len()).any(|window| window == pong) {
        let mut buffer = [0; 4096];
        let count = stream.read(&mut buffer).expect("the link is up");
        assert!(count > 0, "the link is up");
        answers.extend_from_slice(&buffer[..count]);
    }
    awaits("the link is up", PATIENCE, || {
        node.has_logged(&["link up", "n9@", &format!("protocol={}", SUPPORTED_PROTOCOLS.max)])
    });
    ping(&mut stream, 200, false);
    awaits("it is counted", PATIENCE, || node.rejected("link_protocol") == 1.0);
    awaits("it is told", PATIENCE, || node.has_logged(&["the peer sent a frame of unknown type 200"]));
}

/// Nodes without a common version tell each other. The rest of the cluster is not affected.
#[test]
fn both_nodes_report_that_they_have_no_common_version() {
    let one = Launch::new("n1").start();
    let two = Launch::new("n2").join(one.cluster_addr()).start();
    await_converged(&[&one, &two]);
    for (node, min, max) in [(&one, 98, 99), (&two, 6, 7)] {
        let mut stream = greet(node, ProtocolRange { min, max }, Duration::ZERO);
        // The node sends its versions before it closes the connection, so that its peer knows the reason, too.
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).expect("it closes");
        let (frame, _) = frame::LinkFrame::parse(&answer[LinkSecurityPreamble::LEN..])
            .expect("a frame")
            .expect("a whole one");
        assert_eq!(LinkHello::decode(frame.body).expect("a greeting").protocol, SUPPORTED_PROTOCOLS);
        awaits("it is counted", PATIENCE, || node.rejected("link_no_common_protocol") == 1.0);
    }
    let own = format!("this node {} to {}", SUPPORTED_PROTOCOLS.min, SUPPORTED_PROTOCOLS.max);
    one.logs(&["WARN", &format!("the peer speaks protocol 98 to 99, {own}")]);
    assert!(!one.has_logged(&["upgrade the peer"]));
    two.logs(&["WARN", &format!("protocol 6 to 7, {own}; upgrade the peer one release at a time")]);
    await_converged(&[&one, &two]);
    let mut client = subscriber(&two, "c", &["t"], Q1);
    time_of_puback(&mut connect(&one, "p"), "t", "x");
    assert_eq!(message(&mut client), "x");
}
