//! Users and permissions with clients on different nodes.

use std::io::Write;
use std::path::PathBuf;

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::{Connect, Packet, Properties, Publish, Will};
use rumormq::topic::Topic;
use rumormq_access::password::PasswordVerifier;
use support::client::{Client, Q0, Q1, ack, lasting, options, publish, subscribe, tcp};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits, start_cluster_with};

use crate::cluster::leave::{http, rumormq};

struct Files(PathBuf);

impl Files {
    fn new(name: &str, rules: &str) -> Files {
        let directory =
            std::env::temp_dir().join(format!("rumormq-cluster-access-{}-{name}", std::process::id()));
        std::fs::create_dir_all(&directory).expect("a directory");
        let hash = |password: &str| PasswordVerifier::hash(password.as_bytes()).expect("hashed");
        let users = format!("alice:{}\nbob:{}\n", hash("a-secret"), hash("b-secret"));
        std::fs::write(directory.join("users"), users).expect("written");
        std::fs::write(directory.join("rules"), rules).expect("written");
        Files(directory)
    }

    fn path(&self, name: &str) -> String {
        self.0.join(name).to_str().expect("text").to_owned()
    }
}

impl Drop for Files {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

fn as_user<'a>(username: &'a str, password: &'a str, connect: Connect<'a>) -> Connect<'a> {
    Connect { username: Some(username), password: Some(password.as_bytes()), ..connect }
}

/// Connects as a user, and expects this Session Present flag.
#[track_caller]
fn open(node: &Process, connect: Connect<'_>, present: bool) -> Client {
    let mut client = node.beside(|| Client::start(node.mqtt_addr(), connect));
    client.gets(if present { "CONNACK 0x00 present" } else { "CONNACK 0x00" });
    client
}

#[test]
#[ignore = "slow"]
fn a_session_moves_only_for_its_own_user() {
    let files = Files::new("moves", "user alice\ntopic a/#\nuser bob\ntopic b/#\n");
    let nodes = start_cluster_with(2, |launch| {
        let launch = launch.flag("--refuse-wide-subscriptions", "true");
        launch.flag("--password-file", &files.path("users")).flag("--acl-file", &files.path("rules"))
    });
    let alice = || as_user("alice", "a-secret", lasting("x", 1000));
    let bob = || as_user("bob", "b-secret", lasting("x", 1000));
    let mut x = open(&nodes[0], alice(), false);
    x.sends(Packet::Subscribe(subscribe(1, &[("a/#", options(Q1)), ("b/#", options(Q1))])));
    x.gets("SUBACK 1 0x01 0x87");
    x.disconnects();
    let mut publisher = open(&nodes[1], as_user("alice", "a-secret", lasting("p", 0)), false);
    publisher.publishes(publish(1, Q1, "a/1", "one"));
    // A wrong password does not move the session.
    let mut guesser = Client::start(nodes[1].mqtt_addr(), as_user("alice", "guess", lasting("x", 1000)));
    guesser.gets("CONNACK 0x86");
    guesser.is_closed();
    let mut x = open(&nodes[1], alice(), true);
    x.gets("PUBLISH 1 q1 a/1 one");
    x.sends(Packet::PubAck(ack(1)));
    x.waits();
    x.disconnects();
    publisher.publishes(publish(2, Q1, "a/2", "two"));
    for (node, clean_start) in [(0, false), (0, true), (1, false), (1, true)] {
        Client::start(nodes[node].mqtt_addr(), Connect { clean_start, ..bob() }).gets("CONNACK 0x85");
        nodes[node].logs(&["client refused", "user=bob", "session_user=alice", "rumormq kick"]);
    }
    let mut x = open(&nodes[0], alice(), true);
    receives(&mut x, &["a/2 two"]);
    Client::start(nodes[1].mqtt_addr(), bob()).gets("CONNACK 0x85");
    x.waits();
    assert_eq!(rumormq(&["kick", "x", "--http", &http(&nodes[1])]).0, Some(0));
    let mut stranger = open(&nodes[0], bob(), false);
    stranger.waits();
    stranger.subscribes(&[("b/#", options(Q1)), ("a/#", options(Q1))], "0x01 0x87");
    awaits("the session of alice is over", PATIENCE, || {
        nodes[1].routes() == [("b/#".to_owned(), vec![nodes[0].name().to_owned()])]
    });
}

#[test]
#[ignore = "slow"]
fn messages_of_all_nodes_are_checked_by_the_acl_of_the_subscriber() {
    let files = Files::new("wide", "user alice\ntopic a/#\nuser bob\ntopic #\n");
    let nodes = start_cluster_with(2, |launch| {
        launch.flag("--password-file", &files.path("users")).flag("--acl-file", &files.path("rules"))
    });
    let alice = || as_user("alice", "a-secret", lasting("alice", 1000));
    let mut reader = open(&nodes[0], alice(), false);
    reader.subscribes(&[("+/1", options(Q1))], "0x01");
    let mut publishers = [0, 1].map(|node: usize| {
        open(&nodes[node], as_user("bob", "b-secret", lasting(["p0", "p1"][node], 0)), false)
    });
    for publisher in &mut publishers {
        publisher.publishes(publish(1, Q1, "b/1", "x"));
        publisher.publishes(publish(1, Q1, "a/1", "x"));
    }
    reader.gets_all_of(&["PUBLISH 1 q1 a/1 x", "PUBLISH 2 q1 a/1 x"]);
    for id in [1, 2] {
        reader.sends(Packet::PubAck(ack(id)));
    }
    reader.waits();
    // The session moves with its subscription, which has the same restrictions there.
    let mut reader = open(&nodes[1], alice(), true);
    for publisher in &mut publishers {
        publisher.publishes(publish(1, Q1, "b/1", "x"));
    }
    publishers[0].publishes(publish(0, Q0, "a/1", "y"));
    reader.gets("PUBLISH q0 a/1 y");
    // The group has members on two nodes. Each message goes to the member that may read it.
    reader.subscribes(&[("$share/g/b/#", options(Q1))], "0x01");
    let mut member = open(&nodes[0], as_user("bob", "b-secret", lasting("member", 0)), false);
    member.subscribes(&[("$share/g/b/#", options(Q1))], "0x01");
    for number in 1..=8 {
        let topic = format!("b/{number}0");
        publishers[number % 2].publishes(publish(1, Q1, &topic, "x"));
        member.gets(&format!("PUBLISH {number} q1 {topic} x"));
        let topic = format!("b/{number}1");
        publishers[number % 2].publishes(publish(0, Q0, &topic, "x"));
        member.gets(&format!("PUBLISH q0 {topic} x"));
    }
    reader.waits();
}

/// Two users have the same client identifier, one on each side of a partition. When the sides meet, the user who
/// connected last keeps the session, and gets nothing from the other one's.
#[test]
#[ignore = "needs root"]
fn a_session_of_another_user_beyond_a_partition_is_not_joined() {
    let files = Files::new("apart", "user alice\ntopic #\nuser bob\ntopic #\n");
    let launch = |launch: Launch| {
        launch.flag("--password-file", &files.path("users")).flag("--acl-file", &files.path("rules"))
    };
    let Some(nodes) = crate::cluster::p5_partitions::hosts_with::<2>(launch) else { return };
    let [(_, n1), (host, n2)] = &nodes[..] else { panic!("two nodes") };
    let bob = || as_user("bob", "b-secret", lasting("x", 1000));
    host.isolate();
    let mut x = open(n1, bob(), false);
    x.sends(Packet::Subscribe(subscribe(1, &[("b/#", options(Q1))])));
    assert!(matches!(x.frame().expect("an answer").packet(), Packet::SubAck(_)));
    x.disconnects();
    let mut alice = open(n2, as_user("alice", "a-secret", lasting("x", 1000)), false);
    alice.subscribes(&[("a/#", options(Q1)), ("b/#", options(Q1))], "0x01 0x01");
    alice.disconnects();
    let mut publisher = open(n2, as_user("alice", "a-secret", lasting("p", 0)), false);
    let is_dead = || n1.state_of(n2.name()) == Some(MemberState::Dead);
    awaits("the other side counts as dead", PATIENCE, is_dead);
    let mut x = open(n1, bob(), true);
    publisher.publishes(publish(1, Q1, "a/1", "for alice"));
    host.heal();
    awaits("alice's session is over", PATIENCE, || {
        n2.metric("sessions", &["state=\"disconnected\""]) == 0.0
            && n1.routes() == [("b/#".to_owned(), vec![n1.name().to_owned()])]
    });
    publisher.publishes(publish(2, Q1, "a/2", "for nobody"));
    publisher.publishes(publish(3, Q1, "b/1", "for bob"));
    // The dead node may have used the first identifiers.
    x.gets_after_skip("q1 b/1 for bob");
}

/// Connects through a proxy, which names this address of the client.
#[track_caller]
fn connect_from(node: &Process, address: &str, connect: Connect<'_>, present: bool) -> Client {
    let mut stream = tcp(node.mqtt_addr());
    write!(stream, "PROXY TCP4 {address} 10.0.0.1 5000 1883\r\n").expect("accepted");
    let mut client = Client::over(stream, connect.version);
    client.sends(Packet::Connect(Box::new(connect)));
    client.gets(if present { "CONNACK 0x00 present" } else { "CONNACK 0x00" });
    client
}

#[test]
fn rules_for_addresses_count_after_a_session_has_moved_without_its_client() {
    const INSIDE: &str = "10.1.2.3";
    let files =
        Files::new("addresses", "pattern readwrite open/#\npattern from 10.0.0.0/8 readwrite plant/#\n");
    let nodes = start_cluster_with(2, |launch| {
        launch
            .flag("--trusted-proxies", "127.0.0.0/8")
            .flag("--allow-anonymous", "true")
            .flag("--acl-file", &files.path("rules"))
    });
    let mut client = connect_from(&nodes[0], INSIDE, lasting("c", 1000), false);
    client.subscribes(&[("plant/#", options(Q1)), ("open/#", options(Q1))], "0x01 0x01");
    client.disconnects();
    let mut writer = connect_from(&nodes[1], INSIDE, lasting("writer", 0), false);
    let mut publish_to_both = |payload: &str| {
        writer.publishes(publish(1, Q1, "plant/a", payload));
        writer.publishes(publish(2, Q1, "open/a", payload));
    };
    publish_to_both("before");
    assert_eq!(rumormq(&["leave", "--drain", "--grace", "0", "--http", &http(&nodes[0])]).0, Some(0));
    publish_to_both("after");
    let mut client = connect_from(&nodes[1], "192.0.2.7", lasting("c", 1000), true);
    receives(&mut client, &["open/a before", "open/a after"]);
    client.waits();
    client.disconnects();
    awaits("it is away", PATIENCE, || nodes[1].metric("sessions", &["disconnected"]) == 1.0);
    publish_to_both("inside");
    let mut client = connect_from(&nodes[1], INSIDE, lasting("c", 1000), true);
    receives(&mut client, &["plant/a inside", "open/a inside"]);
}

/// Receives and acknowledges these messages. Their identifiers depend on where the session was.
#[track_caller]
fn receives(client: &mut Client, messages: &[&str]) {
    for expected in messages {
        let frame = client.frame().expect("a message");
        let Packet::Publish(message) = frame.packet() else { panic!("not expected: {:?}", frame.packet()) };
        let topic = message.topic.map_or("", |topic| topic.as_str());
        assert_eq!(format!("{topic} {}", String::from_utf8_lossy(message.payload)), *expected);
        client.sends(Packet::PubAck(ack(message.packet_id.expect("QoS 1").get())));
    }
}

/// Connects bob's lamp, which retains "online" and has the will "offline".
fn lamp_of_bob(node: &Process) -> Client {
    let topic = Topic::new("lamp").expect("a topic");
    let will = Will { topic, payload: b"offline", qos: Q1, retain: true, properties: Properties::NONE };
    let mut lamp =
        open(node, as_user("bob", "b-secret", Connect { will: Some(will), ..lasting("lamp", 100) }), false);
    lamp.publishes(Publish { retain: true, ..publish(1, Q1, "lamp", "online") });
    lamp
}

/// Removes bob with `remove`, and expects that his lamp is disconnected, and that its will is published.
#[track_caller]
fn assert_removal_ends_the_lamp(mut lamp: Client, node: &Process, remove: impl FnOnce()) {
    let mut display = open(node, as_user("alice", "a-secret", lasting("display", 0)), false);
    display.subscribes(&[("lamp", options(Q0))], "0x00");
    display.gets("PUBLISH q0 lamp online retain");
    remove();
    lamp.gets("DISCONNECT 0x98");
    lamp.is_closed();
    display.gets("PUBLISH q0 lamp offline");
    display.waits();
}

#[test]
fn a_removed_user_is_disconnected_on_every_node_and_its_will_is_published() {
    for (at, roles) in [(0, "['lamp']"), (1, "['lamp']"), (1, "[]")] {
        let rules =
            if roles == "[]" { "pattern lamp" } else { "user alice\ntopic #\nrole lamp\ntopic lamp\n" };
        let files = Directory::new("removed");
        let (users, rules) = (files.users(&[("alice", "a-secret")]), files.write("rules", rules));
        let nodes =
            start_cluster_with(2, |launch| launch.flag("--password-file", &users).flag("--acl-file", &rules));
        let bob = format!("{{'name': 'bob', 'password': 'b-secret', 'roles': {roles}}}").replace('\'', "\"");
        assert_eq!(nodes[0].call("POST", "/api/v1/users", &bob).0, 200);
        let remove = || assert_eq!(nodes[0].delete("/api/v1/users/bob"), 200);
        assert_removal_ends_the_lamp(lamp_of_bob(&nodes[at]), &nodes[0], remove);
    }
}

#[test]
fn a_user_that_is_deleted_from_the_password_file_is_disconnected() {
    let files = Directory::new("deleted");
    let users = files.users(&[("alice", "a-secret"), ("bob", "b-secret")]);
    let node = Launch::new("n1").flag("--password-file", &users).start();
    assert_removal_ends_the_lamp(lamp_of_bob(&node), &node, || {
        files.users(&[("alice", "a-secret")]);
        node.hang_up();
    });
}

#[test]
fn a_session_keeps_its_user_through_a_restart_and_an_import() {
    let files = Directory::new("session-user");
    let users = files.users(&[("alice", "a-secret"), ("bob", "b-secret")]);
    let launch = |launch: Launch| {
        let data = files.path(launch.name());
        launch.flag("--password-file", &users).flag("--data-dir", &data)
    };
    let alice = || as_user("alice", "a-secret", lasting("x", 1000));
    let bob = || as_user("bob", "b-secret", Connect { clean_start: true, ..lasting("x", 0) });
    let mut old = launch(Launch::new("old")).start();
    let mut x = open(&old, alice(), false);
    x.subscribes(&[("a", options(Q1))], "0x01");
    x.disconnects();
    open(&old, as_user("alice", "a-secret", lasting("p", 0)), false).publishes(publish(1, Q1, "a", "one"));
    old.kill();
    old.restart();
    Client::start(old.mqtt_addr(), bob()).gets("CONNACK 0x85");
    let (nodes, backup) = (start_cluster_with(2, launch), files.path("backup"));
    assert_eq!(rumormq(&["export", &backup, "--http", &http(&old)]).0, Some(0));
    assert_eq!(rumormq(&["import", "backup", &backup, "--http", &http(&nodes[0])]).0, Some(0));
    await_converged(&[&nodes[0], &nodes[1]]);
    for node in [1, 0, 1] {
        Client::start(nodes[node].mqtt_addr(), bob()).gets("CONNACK 0x85");
    }
    receives(&mut open(&nodes[0], alice(), true), &["a one"]);
}

#[test]
fn a_device_that_gets_a_password_keeps_its_anonymous_session() {
    let files = Directory::new("anonymous-session");
    let users = files.users(&[("alice", "a-secret")]);
    let nodes = start_cluster_with(2, |launch| {
        launch.flag("--password-file", &users).flag("--allow-anonymous", "true")
    });
    let mut x = open(&nodes[0], lasting("x", 1000), false);
    x.subscribes(&[("a", options(Q1))], "0x01");
    x.disconnects();
    open(&nodes[0], lasting("p", 0), false).publishes(publish(1, Q1, "a", "one"));
    let mut x = open(&nodes[1], as_user("alice", "a-secret", lasting("x", 1000)), true);
    receives(&mut x, &["a one"]);
    await_converged(&[&nodes[0], &nodes[1]]);
    Client::start(nodes[0].mqtt_addr(), lasting("x", 1000)).gets("CONNACK 0x85");
    x.waits();
}

/// Bob's node cannot know of alice's session. With `is_node_lost`, that session is only in a replica after the heal.
fn a_clean_start_beyond_a_partition_spares_the_session(is_node_lost: bool) {
    let files = Files::new(&format!("clean-apart-{is_node_lost}"), "");
    let launch = |launch: Launch| launch.flag("--password-file", &files.path("users"));
    let Some(mut nodes) = crate::cluster::p5_partitions::hosts_with::<3>(launch) else { return };
    let [(_, n1), (_, n2), (host, n3)] = &mut nodes[..] else { panic!("three nodes") };
    host.isolate();
    awaits("the first node has a replica on its side", PATIENCE, || {
        let members = n2.cluster().members;
        n2.state_of(n3.name()) == Some(MemberState::Dead)
            && members.iter().any(|it| it.name == n1.name() && it.copy.as_deref() == Some(n2.name()))
    });
    let alice = |id| as_user("alice", "a-secret", lasting(id, 1000));
    let mut x = open(n1, alice("x"), false);
    x.subscribes(&[("a", options(Q1))], "0x01");
    x.disconnects();
    open(n1, alice("p"), false).publishes(publish(1, Q1, "a", "one"));
    open(n3, as_user("bob", "b-secret", Connect { clean_start: true, ..lasting("x", 0) }), false)
        .disconnects();
    if is_node_lost {
        n1.kill();
    }
    host.heal();
    if is_node_lost {
        let is_known = || n2.state_of(n3.name()) == Some(MemberState::Alive) && n2.cluster().converged;
        awaits("the keeper has bob's claim", PATIENCE, is_known);
    } else {
        await_converged(&[n1, n2, n3]);
    }
    receives(&mut open(n2, alice("x"), true), &["a one"]);
}

#[test]
#[ignore = "needs root"]
fn a_clean_start_of_another_user_beyond_a_partition_ends_no_session() {
    a_clean_start_beyond_a_partition_spares_the_session(false);
}

#[test]
#[ignore = "needs root"]
fn a_clean_start_of_another_user_beyond_a_partition_ends_no_replica() {
    a_clean_start_beyond_a_partition_spares_the_session(true);
}
