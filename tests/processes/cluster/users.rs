//! Users that an operator adds on one node can log in on all.

use rumormq::codec::packet::Connect;
use rumormq_access::password::PasswordVerifier;
use serde_json::json;
use support::client::{self, Client};
use support::processes::{Process, await_converged, start_cluster_with};

#[track_caller]
pub fn add(node: &Process, name: &str, password: &str) {
    let body = json!({"name": name, "password": password}).to_string();
    let (status, answer) = node.call("POST", "/api/v1/users", &body);
    assert_eq!(status, 200, "{answer}");
}

/// Returns whether the user can log in with this password.
pub fn logs_in(node: &Process, name: &str, password: &str) -> bool {
    let credentials = (Some(name), Some(password.as_bytes()));
    let connect = Connect { username: credentials.0, password: credentials.1, ..client::connect(name) };
    let mut client = Client::start(node.mqtt_addr(), connect);
    client
        .frame()
        .is_some_and(|frame| support::describe::describe(&frame.packet()).starts_with("CONNACK 0x00"))
}

#[test]
#[ignore = "slow"]
fn added_users_log_in_on_every_node_beside_those_of_the_password_file() {
    let directory = std::env::temp_dir().join(format!("rumormq-users-{}", std::process::id()));
    std::fs::create_dir_all(&directory).expect("a directory");
    let file = directory.join("passwords");
    let hash = PasswordVerifier::hash(b"of the file").expect("hashed");
    std::fs::write(&file, format!("bob:{hash}\n")).expect("written");
    let mut nodes = start_cluster_with(2, |launch| {
        let data = directory.join(launch.name());
        let launch = launch.flag("--data-dir", data.to_str().expect("text"));
        launch.flag("--password-file", file.to_str().expect("text"))
    });
    assert!(!logs_in(&nodes[1], "alice", "a-secret"));
    add(&nodes[0], "alice", "a-secret");
    for node in &nodes {
        assert!(logs_in(node, "alice", "a-secret"));
        assert!(!logs_in(node, "alice", "guess") && logs_in(node, "bob", "of the file"));
    }

    // An added user counts before one of the file with the same name.
    add(&nodes[1], "bob", "added");
    assert!(logs_in(&nodes[0], "bob", "added"));
    assert!(!logs_in(&nodes[0], "bob", "of the file"));
    assert_eq!(nodes[0].delete("/api/v1/users/bob"), 200);
    assert!(!logs_in(&nodes[1], "bob", "of the file"), "a removal brings no password back");
    assert!(!logs_in(&nodes[1], "bob", "added"));
    assert_eq!(nodes[0].delete("/api/v1/users/bob"), 200);
    assert!(!logs_in(&nodes[1], "bob", "of the file"), "the name stays disabled");
    assert_eq!(nodes[0].delete("/api/v1/users/nobody"), 404);

    for node in &mut nodes {
        node.terminate();
        assert!(node.wait().success());
    }
    nodes.iter_mut().for_each(Process::restart);
    await_converged(&nodes.iter().collect::<Vec<_>>());
    for node in &nodes {
        assert!(logs_in(node, "alice", "a-secret"));
        assert!(!node.page("/api/v1/users").contains("argon2"), "hashes are not shown");
    }
    drop(nodes);
    std::fs::remove_dir_all(&directory).expect("removed");
}
