//! Listeners from tables `[[listener]]`, beside those of the settings.

use rumormq::codec::packet::{Connect, Packet};
use support::client::{Client, Q1, connect, lasting, options, publish};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, awaits};

use crate::operator::reload::reload;

fn table(name: &str, rest: &str) -> String {
    format!("[[listener]]\nname = \"{name}\"\nprotocol = \"mqtt\"\naddress = \"127.0.0.1:0\"\n{rest}\n")
}

/// Connects to the listener with this name, and expects this answer.
#[track_caller]
fn gets(node: &Process, listener: &str, connect: Connect<'_>, answer: &str) -> Client {
    let address = if listener == "mqtt" { node.mqtt_addr() } else { node.listener(listener) };
    let mut client = Client::start(address, connect);
    client.gets(answer);
    client
}

#[track_caller]
fn publishes(client: &mut Client, topic: &str, answer: &str) {
    client.sends(Packet::Publish(publish(1, Q1, topic, "x")));
    client.gets(answer);
}

#[test]
fn each_listener_has_its_own_users_and_rules() {
    let files = Directory::new("listeners-access");
    let users = files.users(&[("alice", "a-secret")]);
    let rules = files.write("rules", "user alice\ntopic a/#\n");
    let of_devices = files.write("rules-of-devices", "pattern write b/%c\n");
    let config = format!(
        "[access]\npassword_file = \"{users}\"\nacl_file = \"{rules}\"\n{}{}",
        table("devices", &format!("authenticators = []\nacl_file = \"{of_devices}\"")),
        table("people", ""),
    );
    let node = Launch::new("n1").flag("--config", &files.write("rumormq.toml", &config)).start();
    let alice = || Connect { username: Some("alice"), password: Some(b"a-secret"), ..connect("alice") };
    for listener in ["mqtt", "people"] {
        gets(&node, listener, connect("nobody"), "CONNACK 0x87");
        let mut alice = gets(&node, listener, alice(), "CONNACK 0x00");
        publishes(&mut alice, "a/1", "PUBACK 1 0x10");
        publishes(&mut alice, "b/alice", "PUBACK 1 0x87");
    }
    let mut device = gets(&node, "devices", connect("d1"), "CONNACK 0x00");
    publishes(&mut device, "b/d1", "PUBACK 1 0x10");
    publishes(&mut device, "b/d2", "PUBACK 1 0x87");
    publishes(&mut device, "a/1", "PUBACK 1 0x87");
    let clients = node.page("/api/v1/clients");
    assert!(clients.contains("\"listener\":\"devices\""), "{clients}");
}

/// The messages that wait for a client are also subject to the rules of the listener to which it returns.
#[test]
fn a_session_gets_the_rules_of_the_listener_that_its_client_uses() {
    let files = Directory::new("listeners-session");
    let narrow = files.write("narrow", "topic a/#\ntopic write #\n");
    let config = files.write("rumormq.toml", &table("narrow", &format!("acl_file = \"{narrow}\"")));
    let node = Launch::new("n1").flag("--config", &config).start();
    let mut client = gets(&node, "mqtt", lasting("c", 1000), "CONNACK 0x00");
    client.subscribes(&[("#", options(Q1))], "0x01");
    client.disconnects();
    let mut other = gets(&node, "mqtt", connect("other"), "CONNACK 0x00");
    for topic in ["a/1", "b/1"] {
        other.publishes(publish(1, Q1, topic, "waits"));
    }
    let mut client = gets(&node, "narrow", lasting("c", 1000), "CONNACK 0x00 present");
    client.gets("PUBLISH 1 q1 a/1 waits");
    for topic in ["b/2", "a/2"] {
        other.publishes(publish(1, Q1, topic, "new"));
    }
    client.gets("PUBLISH 2 q1 a/2 new");
    client.disconnects();
    let mut client = gets(&node, "mqtt", lasting("c", 1000), "CONNACK 0x00 present");
    client.gets_all_of(&["PUBLISH 1 q1 a/1 waits dup", "PUBLISH 2 q1 a/2 new dup"]);
    other.publishes(publish(1, Q1, "b/3", "new"));
    client.gets("PUBLISH 3 q1 b/3 new");
}

#[test]
fn a_full_listener_refuses_clients_and_says_so() {
    let files = Directory::new("listeners-full");
    let small = |max: u8| table("small", &format!("max_connections = {max}\nmax_packet_size = 2048"));
    let config = files.write("rumormq.toml", &small(1));
    let node = Launch::new("n1").flag("--config", &config).start();
    let mut first = gets(&node, "small", connect("first"), "CONNACK 0x00");
    Client::start(node.listener("small"), connect("second")).is_closed();
    let full = ["WARN", "there are as many connections as there may be", "listener=\"small\""];
    awaits("it is logged", PATIENCE, || node.has_logged(&full));
    let mut elsewhere = gets(&node, "mqtt", connect("second"), "CONNACK 0x00");
    let large = "x".repeat(3000);
    elsewhere.publishes(publish(1, Q1, "t", &large));
    first.sends(Packet::Publish(publish(1, Q1, "t", &large)));
    first.gets("DISCONNECT 0x95");

    files.write("rumormq.toml", &(small(9) + &table("new", "")));
    reload(&node);
    node.logs(&["[[listener]] small: what it says has changed", "new connections"]);
    node.logs(&["WARN", "[[listener]]: what it says has changed", "restart"]);
    let _both = ["a", "b"].map(|id| gets(&node, "small", connect(id), "CONNACK 0x00"));
}

#[test]
fn rules_that_a_listener_gets_apply_to_its_clients_at_once() {
    let files = Directory::new("listeners-rules");
    let rules = files.write("rules", "topic a/#\n");
    let config = files.write("rumormq.toml", &table("l", ""));
    let node = Launch::new("n1").flag("--config", &config).start();
    let mut client = gets(&node, "l", connect("c"), "CONNACK 0x00");
    publishes(&mut client, "b/1", "PUBACK 1 0x10");
    files.write("rumormq.toml", &table("l", &format!("acl_file = \"{rules}\"")));
    reload(&node);
    publishes(&mut client, "b/1", "PUBACK 1 0x87");
    let mut other = gets(&node, "mqtt", connect("other"), "CONNACK 0x00");
    publishes(&mut other, "b/1", "PUBACK 1 0x10");
}

/// The session belongs to the mountpoint, also on another node and after a restart.
#[test]
#[ignore = "slow"]
fn a_session_keeps_its_mountpoint_when_it_moves() {
    let files = Directory::new("listeners-mountpoint");
    let config = files.write("rumormq.toml", &table("homes", "mountpoint = \"homes/${clientid}/\""));
    let launch = |name| Launch::new(name).flag("--config", &config).flag("--data-dir", &files.path(name));
    let first = launch("n1").start();
    let mut second = launch("n2").join(first.cluster_addr()).start();
    let mut client = gets(&first, "homes", lasting("c", 1000), "CONNACK 0x00");
    client.subscribes(&[("lamp", options(Q1))], "0x01");
    client.disconnects();
    let mut other = gets(&first, "mqtt", connect("other"), "CONNACK 0x00");
    other.publishes(publish(1, Q1, "homes/c/lamp", "on"));
    let mut client = gets(&second, "homes", lasting("c", 1000), "CONNACK 0x00 present");
    client.gets("PUBLISH 1 q1 lamp on");
    client.disconnects();
    second.terminate();
    second.wait();
    second.restart();
    let mut client = gets(&second, "homes", lasting("c", 1000), "CONNACK 0x00 present");
    client.gets("PUBLISH 1 q1 lamp on dup");
    client.publishes(publish(1, Q1, "door", "open"));
    gets(&second, "mqtt", lasting("c", 1000), "CONNACK 0x85");
}
