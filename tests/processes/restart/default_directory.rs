//! Nodes that are given no data directory.

use std::process::Command;

use support::client::{Client, Q1, connect, lasting, options, publish};
use support::directory::Directory;
use support::processes::{Launch, Process};

fn at_home(launch: Launch, home: &Directory) -> Launch {
    launch.environment("XDG_STATE_HOME", &home.path("state")).environment("STATE_DIRECTORY", "")
}

/// Leaves an acknowledged message for an offline session.
fn leave_message(node: &Process, payload: &str) {
    let mut reader = Client::connect(node.mqtt_addr(), lasting("reader", 600));
    reader.subscribes(&[("t", options(Q1))], "0x01");
    reader.disconnects();
    Client::connect(node.mqtt_addr(), connect("writer")).publishes(publish(1, Q1, "t", payload));
}

#[track_caller]
fn has_message(node: &Process, payload: &str) {
    let frame = Client::connect(node.mqtt_addr(), lasting("reader", 600)).frame().expect("a message");
    assert!(frame.bytes().ends_with(payload.as_bytes()));
}

/// Returns all output of a command of the same user.
fn says(home: &Directory, arguments: &[&str]) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_rumormq"));
    let output =
        command.args(arguments).env_clear().env("XDG_STATE_HOME", home.path("state")).output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).expect("text")
}

#[test]
fn each_node_of_a_machine_finds_its_acknowledged_messages_again() {
    let home = Directory::new("default-directory");
    let launches = [Launch::unnamed(), Launch::unnamed(), Launch::new("a"), Launch::new("b")];
    let mut nodes = launches.map(|launch| at_home(launch, &home).start());
    for (number, node) in nodes.iter_mut().enumerate() {
        node.logs(&["keeps its state", &home.path("state/rumormq")]);
        leave_message(node, &format!("for {number}"));
        node.stop();
    }
    for (number, node) in nodes.iter_mut().enumerate().rev() {
        node.restart();
        has_message(node, &format!("for {number}"));
    }
}

#[test]
fn a_node_in_memory_writes_nothing() {
    let home = Directory::new("default-directory-memory");
    let mut node = at_home(Launch::new("a"), &home).flag("--in-memory", "true").start();
    leave_message(&node, "lost");
    node.stop();
    assert!(!std::fs::exists(home.path("state")).unwrap());
}

#[test]
fn commands_agree_on_the_directory() {
    let home = Directory::new("default-directory-commands");
    let mut node = at_home(Launch::new("a"), &home).start();
    let file = home.write("a.toml", "node = 'a@127.0.0.1'\n[listen]\nhttp = '127.0.0.1:1'\n");
    let dir = home.path("state/rumormq/a@127.0.0.1");
    assert!(says(&home, &["check", "--config", &file]).contains(&dir));
    assert!(says(&home, &["nodes", "--config", &file]).contains("alive"));
    // The address that a crashed node has left does not count.
    node.kill();
    assert!(says(&home, &["nodes", "--config", &file]).contains("127.0.0.1:1:"));
    at_home(Launch::new("renamed"), &home).start().logs(&["WARN", "begins a new data directory", &dir]);
}
