//! Commands that change users and bans return when the nodes have the change, and name those that do not.

use std::io::Write;
use std::process::{Command, Stdio};

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::Connect;
use support::client::{Client, connect};
use support::directory::Directory;
use support::processes::{PATIENCE, Process, awaits, start_cluster_with};

/// Runs a command that asks this node, with a password as its input. Returns its output and its errors.
#[track_caller]
pub fn asks(node: &Process, arguments: &str) -> (String, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_rumormq"));
    command.args(arguments.split(' ')).args(["--http", &node.http_addr().to_string()]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("it starts");
    // Most commands do not read their input, and may have ended.
    let _ = child.stdin.take().expect("a pipe").write_all(b"secret\n");
    let output = child.wait_with_output().expect("it ends");
    let [said, errors] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).expect("text"));
    assert!(output.status.success(), "{arguments}: {errors}");
    (said, errors)
}

#[track_caller]
fn carol_gets(node: &Process, answer: &str) {
    let carol = Connect { username: Some("carol"), password: Some(b"secret"), ..connect("") };
    let frame = Client::start(node.mqtt_addr(), carol).frame().expect("an answer");
    let got = support::describe::describe(&frame.packet());
    assert!(got.starts_with(answer), "{got}, not {answer}");
}

/// The commands in an order that works, each with its sentence and the next answer to the user.
const CHANGES: [(&str, &str, &str); 4] = [
    ("users add carol", "carol can log in", "CONNACK 0x00"),
    ("ban --user carol", "user carol is banned", "CONNACK 0x8a"),
    ("unban --user carol", "user carol may connect again", "CONNACK 0x00"),
    ("users remove carol", "carol is removed", "CONNACK 0x86"),
];

#[test]
#[ignore = "slow"]
fn a_change_is_in_force_on_all_nodes_when_its_command_returns() {
    let files = Directory::new("confirmed-all");
    let users = files.users(&[]);
    let nodes = start_cluster_with(3, |launch| launch.flag("--password-file", &users));
    for asked in &nodes {
        for (command, sentence, answer) in CHANGES {
            assert_eq!(asks(asked, command), (format!("{sentence} on all nodes\n"), String::new()));
            nodes.iter().for_each(|node| carol_gets(node, answer));
        }
    }
}

#[test]
#[ignore = "slow"]
fn nodes_without_the_change_are_named_and_get_it_later() {
    let files = Directory::new("confirmed-some");
    let users = files.users(&[]);
    let mut nodes = start_cluster_with(4, |launch| launch.flag("--password-file", &users));
    let (silent, stopped) = (nodes[2].name().to_owned(), nodes[3].name().to_owned());
    nodes[3].terminate();
    nodes[3].wait();
    awaits("the stop is known", PATIENCE, || nodes[0].state_of(&stopped) == Some(MemberState::Stopped));
    nodes[2].freeze();
    for (command, sentence, answer) in CHANGES.into_iter().chain([CHANGES[0]]) {
        let (said, errors) = asks(&nodes[0], command);
        assert_eq!(said, format!("{sentence} on all nodes but {silent}, {stopped}\n"));
        assert!(errors.contains(&format!("{silent} has not confirmed")), "{errors}");
        assert!(errors.ends_with("it is stopped\n"), "{errors}");
        carol_gets(&nodes[1], answer);
    }
    nodes[2].thaw();
    awaits("it has the user", PATIENCE, || nodes[2].page("/api/v1/users").contains("carol"));
    nodes[3].restart();
    carol_gets(&nodes[3], "CONNACK 0x00");
}

#[test]
#[ignore = "slow"]
fn a_change_that_no_disk_and_no_second_node_has_is_pending() {
    let mut nodes = start_cluster_with(2, |launch| launch);
    let other = nodes[1].name().to_owned();
    nodes[1].kill();
    awaits("the other node is dead", PATIENCE, || nodes[0].state_of(&other) == Some(MemberState::Dead));
    let output = crate::restart::backup::rumormq(&nodes[0], &["ban", "--client", "c"]);
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(1) && said.contains("is pending") && said.contains(&other),
        "{said}"
    );
    Client::start(nodes[0].mqtt_addr(), connect("c")).gets("CONNACK 0x8a");
}
