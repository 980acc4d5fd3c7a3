//! A listener with `separate_client_ids` keeps the client identifiers of its mountpoints apart.

use rumormq::codec::packet::{Connect, Packet};
use support::client::{Client, Q1, connect, lasting, options, publish};
use support::directory::Directory;
use support::processes::{Launch, Process, await_converged};
use support::service::{Service, ok};

use crate::operator::confirmed::asks;

const TABLE: &str = "[[listener]]\nname = \"tenants\"\nprotocol = \"mqtt\"\naddress = \"127.0.0.1:0\"\n\
                     separate_client_ids = true\n";
const USERS: [&str; 2] = ["alice", "bob"];

/// Returns a node with a mountpoint for each user, and with these further lines in the table of the listener.
fn launch(files: &Directory, name: &str, rest: &str) -> Launch {
    let config = files.write("rumormq.toml", &format!("{TABLE}mountpoint = \"%u/\"\n{rest}"));
    let users = files.users(&USERS.map(|user| (user, "secret")));
    let launch = Launch::new(name).flag("--config", &config).flag("--password-file", &users);
    launch.flag("--allow-anonymous", "true")
}

fn start(node: &Process, user: &str, id: &str) -> Client {
    let connect = Connect { username: Some(user), password: Some(b"secret"), ..lasting(id, 1000) };
    Client::start(node.listener("tenants"), connect)
}

#[track_caller]
fn gets(node: &Process, user: &str, id: &str, answer: &str) -> Client {
    let mut client = start(node, user, id);
    client.gets(answer);
    client
}

#[test]
#[ignore = "slow"]
fn tenants_with_one_identifier_keep_their_queues_across_nodes_and_restarts() {
    let files = Directory::new("tenants-sessions");
    let launch = |name| launch(&files, name, "").flag("--data-dir", &files.path(name));
    let first = launch("n1").start();
    let second = launch("n2").join(first.cluster_addr()).start();
    let mut nodes = [first, second];
    let mut clients = [0, 1].map(|at| gets(&nodes[at], USERS[at], "gauge", "CONNACK 0x00"));
    let mut outside = Client::connect(nodes[0].mqtt_addr(), connect("gauge"));
    clients.iter_mut().for_each(|client| client.subscribes(&[("lamp", options(Q1))], "0x01"));
    clients.into_iter().for_each(Client::disconnects);
    USERS.iter().for_each(|user| outside.publishes(publish(1, Q1, &format!("{user}/lamp"), user)));
    for (node, user) in nodes.iter().rev().zip(USERS) {
        let mut client = gets(node, user, "gauge", "CONNACK 0x00 present");
        client.gets(&format!("PUBLISH 1 q1 lamp {user}"));
        client.disconnects();
    }

    for node in &mut nodes {
        node.terminate();
        node.wait();
    }
    nodes.iter_mut().for_each(Process::restart);
    await_converged(&nodes.each_ref());
    let [mut alice, mut bob] = USERS.map(|user| {
        let mut client = gets(&nodes[0], user, "gauge", "CONNACK 0x00 present");
        client.gets(&format!("PUBLISH 1 q1 lamp {user} dup"));
        client
    });
    // Within a mountpoint, an identifier still has one connection.
    let _again = gets(&nodes[1], "alice", "gauge", "CONNACK 0x00 present");
    alice.gets("DISCONNECT 0x8e");
    bob.waits();
}

#[test]
fn no_client_can_connect_with_a_whole_identifier() {
    let files = Directory::new("tenants-reserved");
    let node = launch(&files, "n1", "").start();
    let mut alice = gets(&node, "alice", "gauge", "CONNACK 0x00");
    gets(&node, "bob", "$mount/alice/#gauge", "CONNACK 0x85");
    Client::start(node.mqtt_addr(), connect("$mount/alice/#gauge")).gets("CONNACK 0x85");
    alice.waits();
}

#[test]
#[ignore = "slow"]
fn operators_kick_and_ban_the_client_of_one_tenant_or_ban_those_of_all() {
    let files = Directory::new("tenants-operators");
    let asked = launch(&files, "n1", "").start();
    let node = launch(&files, "n2", "").join(asked.cluster_addr()).start();
    await_converged(&[&asked, &node]);
    let [mut alice, mut bob] = USERS.map(|user| gets(&node, user, "gauge", "CONNACK 0x00"));
    let (listed, _) = asks(&asked, "clients --prefix $mount/alice/ --connected true");
    assert!(listed.contains("$mount/alice/#gauge") && !listed.contains("bob"), "{listed}");
    asks(&asked, "kick $mount/alice/#gauge");
    alice.gets("DISCONNECT 0x98");

    let mut alice = gets(&node, "alice", "gauge", "CONNACK 0x00");
    asks(&asked, "ban --client $mount/alice/#gauge");
    alice.gets("DISCONNECT 0x98");
    gets(&asked, "alice", "gauge", "CONNACK 0x8a");
    bob.waits();

    asks(&asked, "ban --client gauge");
    bob.gets("DISCONNECT 0x98");
    gets(&node, "bob", "gauge", "CONNACK 0x8a");
}

#[test]
fn a_tenant_that_connects_in_a_loop_gets_no_other_banned() {
    let files = Directory::new("tenants-loop");
    let node = launch(&files, "n1", "").flag("--ban-after-connects", "2").start();
    gets(&node, "alice", "gauge", "CONNACK 0x00").disconnects();
    start(&node, "alice", "gauge").frame();
    node.logs(&["banned", "$mount/alice/#gauge"]);
    gets(&node, "alice", "gauge", "CONNACK 0x8a");
    gets(&node, "bob", "gauge", "CONNACK 0x00").waits();
}

#[test]
fn rules_automatic_subscriptions_and_events_have_the_own_identifier() {
    let files = Directory::new("tenants-placeholders");
    let rules = files.write("rules", "pattern readwrite %u/%c/#\n");
    let rest = format!("acl_file = \"{rules}\"\n[[auto_subscribe]]\ntopic = \"%c/in\"\nqos = 1\n");
    let node = launch(&files, "n1", &rest).start();
    let mut outside = Client::connect(node.mqtt_addr(), connect("outside"));
    outside.subscribes(&[("$SYS/brokers/+/clients/gauge/connected", options(Q1))], "0x01");
    let mut alice = gets(&node, "alice", "gauge", "CONNACK 0x00");
    let frame = outside.frame().expect("an event");
    let Packet::Publish(event) = frame.packet() else { panic!("no PUBLISH") };
    let event: serde_json::Value = serde_json::from_slice(event.payload).expect("JSON");
    assert_eq!((event["clientid"].as_str(), event["mountpoint"].as_str()), (Some("gauge"), Some("alice/")));

    alice.subscribes(&[("gauge/more", options(Q1))], "0x01");
    outside.publishes(publish(1, Q1, "alice/gauge/in", "hi"));
    alice.gets("PUBLISH 1 q1 gauge/in hi");
    for (topic, answer) in [("gauge/out", "PUBACK 1 0x10"), ("other/out", "PUBACK 1 0x87")] {
        alice.sends(Packet::Publish(publish(1, Q1, topic, "x")));
        alice.gets(answer);
    }
}

#[test]
fn a_client_returns_with_the_identifier_that_it_was_assigned() {
    let files = Directory::new("tenants-assigned");
    let node = launch(&files, "n1", "").start();
    let mut client = start(&node, "alice", "");
    let frame = client.frame().expect("an answer");
    let Packet::ConnAck(answer) = frame.packet() else { panic!("no CONNACK") };
    let id = answer.properties.assigned_client_identifier.expect("an identifier");
    assert!(id.starts_with("auto-"), "{id}");
    client.disconnects();
    gets(&node, "bob", id, "CONNACK 0x00");
    gets(&node, "alice", id, "CONNACK 0x00 present");
}

#[test]
fn the_setting_needs_a_mountpoint() {
    let files = Directory::new("tenants-mistake");
    let (code, said) = Launch::new("n1").flag("--config", &files.write("rumormq.toml", TABLE)).fails();
    assert_eq!(code, Some(2));
    assert!(said.contains("separate_client_ids has no effect without a mountpoint"), "{said}");
}

#[test]
fn a_service_decides_about_a_delayed_publish_as_a_tenant_has_written_it() {
    let files = Directory::new("tenants-delayed");
    let result = |question: &str| if question.contains("\"$delayed/1/a\"") { "allow" } else { "deny" };
    let service = Service::start(move |question| ok(&format!("{{\"result\": \"{}\"}}", result(question))));
    let launch = launch(&files, "n1", "").flag("--acl-url", &service.url);
    let node = launch.flag("--max-delayed-messages", "10").start();
    let mut alice = gets(&node, "alice", "gauge", "CONNACK 0x00");
    for (topic, answer) in [("$delayed/1/a", "PUBACK 1"), ("$delayed/1/b", "PUBACK 1 0x87")] {
        alice.sends(Packet::Publish(publish(1, Q1, topic, "")));
        alice.gets(answer);
    }
}
