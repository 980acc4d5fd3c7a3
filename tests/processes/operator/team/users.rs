//! Roles, limits and the state of single users.

use rumormq::codec::packet::{Connect, Packet};
use rumormq_access::password::PasswordVerifier;
use serde_json::json;
use support::client::{Client, Q1, lasting, options, publish};
use support::describe::describe;
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, awaits, start_cluster_with};

use super::{add_operator, apply, run, says, with_token};

const RULES: &str = "[access]\nacl = '''\nrole sensor\ntopic write up/%u\nrole display\ntopic read up/#\n'''";

fn start(directory: &Directory) -> Vec<Process> {
    let users = directory.users(&[("ann", "secret")]);
    let nodes = start_cluster_with(2, |launch| {
        let data = directory.path(launch.name());
        launch.flag("--password-file", &users).flag("--data-dir", &data)
    });
    apply(&nodes[0], RULES);
    nodes
}

/// Returns a client of a user, or the CONNACK that refuses it.
fn connect(node: &Process, user: &str, id: &str) -> Result<Client, String> {
    let connect = Connect { username: Some(user), password: Some(b"secret"), ..lasting(id, 600) };
    let mut client = Client::start(node.mqtt_addr(), connect);
    let connack = describe(&client.frame().expect("a CONNACK").packet());
    if connack.starts_with("CONNACK 0x00") { Ok(client) } else { Err(connack[..12].to_owned()) }
}

#[test]
#[ignore = "slow"]
fn roles_apply_at_once_and_to_sessions_that_are_offline_moved_or_restarted() {
    let directory = Directory::new("team-roles");
    let mut nodes = start(&directory);
    let (code, _, said) = run(&nodes[0], &["users", "add", "bob", "--role", "display,dispaly"], "secret\n");
    assert!(
        code == Some(0) && said.contains("no `role dispaly`") && !said.contains("role display"),
        "{said}"
    );
    let mut sensor = connect(&nodes[1], "ann", "s").expect("accepted");
    let mut display = connect(&nodes[0], "bob", "d").expect("accepted");
    display.subscribes(&[("up/#", options(Q1))], "0x01");
    sensor.sends(Packet::Publish(publish(1, Q1, "up/ann", "early")));
    sensor.gets("PUBACK 1 0x87");
    says(&nodes[0], &["users", "set", "ann", "--role", "sensor"]);
    display.disconnects();
    nodes[0].terminate();
    assert!(nodes[0].wait().success());
    nodes[0].restart();
    sensor.publishes(publish(2, Q1, "up/ann", "kept"));
    let mut display = connect(&nodes[1], "bob", "d").expect("accepted");
    display.gets_one_of(&["PUBLISH 1 q1 up/ann kept"]);

    says(&nodes[0], &["users", "set", "bob", "--role", ""]);
    sensor.publishes(publish(3, Q1, "up/ann", "secret"));
    display.waits();
    says(&nodes[0], &["users", "disable", "ann"]);
    sensor.gets("DISCONNECT 0x98");
    assert_eq!(connect(&nodes[0], "ann", "s").err().as_deref(), Some("CONNACK 0x87"));

    let token = add_operator(&nodes[0], "ada", &["--role", "viewer"]);
    let (code, backup, _) = run(&nodes[0], &["export", "-"], "");
    let other = Launch::new("other").flag("--password-file", &directory.path("users")).start();
    assert_eq!((code, run(&other, &["import", "backup", "-"], &backup).0), (Some(0), Some(0)));
    assert_eq!(connect(&other, "ann", "s").err().as_deref(), Some("CONNACK 0x87"));
    assert_eq!(with_token(&other, &token, "GET", "/api/v1/rights", json!(null)).body["role"], "viewer");
    says(&nodes[1], &["users", "enable", "ann"]);
    assert!(connect(&nodes[0], "ann", "s").is_ok());
}

#[test]
#[ignore = "slow"]
fn a_limit_counts_the_connections_on_all_live_nodes() {
    let directory = Directory::new("team-limit");
    let mut nodes = start(&directory);
    let _early = connect(&nodes[0], "ann", "a").expect("accepted");
    says(&nodes[1], &["users", "set", "ann", "--max-connections", "2"]);
    let second = connect(&nodes[1], "ann", "b").expect("accepted");
    support::processes::await_converged(&[&nodes[0], &nodes[1]]);
    for node in &nodes {
        assert_eq!(connect(node, "ann", "c").err().as_deref(), Some("CONNACK 0x97"));
    }
    let _moved = connect(&nodes[0], "ann", "b").expect("it replaces its own connection");
    drop(second);
    support::processes::await_converged(&[&nodes[0], &nodes[1]]);
    assert!(connect(&nodes[1], "ann", "c").is_err());
    nodes[0].kill();
    awaits("the connections of a dead node do not count", PATIENCE, || {
        connect(&nodes[1], "ann", "c").is_ok()
    });
    for id in ["d", "e", "f"] {
        connect(&nodes[1], "ann", id).expect("the former one has ended").disconnects();
    }
}

/// Adds users from a password file, and returns the bytes that a node then sends for a change of one.
fn bytes_of_a_change(users: usize) -> f64 {
    let directory = Directory::new(&format!("team-{users}-users"));
    let (nodes, hash) = (start(&directory), PasswordVerifier::hash(b"secret").expect("hashed"));
    let file = directory
        .write("fleet", &(0..users).map(|number| format!("user-{number}:{hash}\r\n")).collect::<String>());
    assert!(
        says(&nodes[0], &["users", "add", "--file", &file, "--role", "sensor"])
            .starts_with(&format!("{users} users are added"))
    );
    support::processes::await_converged(&[&nodes[0], &nodes[1]]);
    says(&nodes[0], &["users", "set", "user-0", "--role", "display"]);
    connect(&nodes[1], "user-1", "c").expect("accepted").publishes(publish(1, Q1, "up/user-1", ""));
    let sent = || nodes[0].metric("delta_bytes_total", &["direction=\"out\""]);
    let before = sent();
    says(&nodes[0], &["users", "set", "user-1", "--role", "display"]);
    let bytes = sent() - before;
    println!("{bytes} bytes for one of {users} users");
    bytes
}

#[test]
#[ignore = "slow"]
fn a_change_sends_the_bytes_of_one_user() {
    assert!((1.0..5000.0).contains(&bytes_of_a_change(2000)));
}

#[test]
#[ignore = "long: it takes a minute without optimisation"]
fn long_a_change_among_100_000_users_sends_no_more() {
    assert!((1.0..5000.0).contains(&bytes_of_a_change(100_000)));
}

#[test]
#[ignore = "slow"]
fn neither_a_removal_nor_an_import_gives_rights_back() {
    let directory = Directory::new("team-rights-back");
    let nodes = start(&directory);
    let users = json!({"users": [{"name": "cy", "password": "secret", "roles": ["sensor"]}]});
    assert_eq!(nodes[0].call("PATCH", "/api/v1/users", &users.to_string()).0, 200);
    let backup = directory.path("backup");
    says(&nodes[0], &["export", &backup]);
    says(&nodes[0], &["users", "set", "cy", "--role", ""]);
    says(&nodes[0], &["import", "backup", &backup]);
    assert!(!says(&nodes[0], &["users", "list"]).contains("sensor"));
    says(&nodes[0], &["users", "disable", "ann"]);
    says(&nodes[0], &["users", "remove", "ann"]);
    assert_eq!(connect(&nodes[1], "ann", "a").err().as_deref(), Some("CONNACK 0x87"));
}

#[test]
fn the_audit_log_names_each_user_of_a_change_and_of_a_refusal() {
    let directory = Directory::new("team-named-users");
    let nodes = start(&directory);
    let viewer = add_operator(&nodes[0], "bob", &["--role", "viewer"]);
    let users: Vec<_> =
        (0..200).map(|number| json!({"name": format!("dev-{number}"), "disabled": true})).collect();
    let (status, answer) = nodes[0].call("PATCH", "/api/v1/users", &json!({"users": users}).to_string());
    assert_eq!((status, &answer["unknown_users"][199]), (200, &json!("dev-199")));
    assert!(says(&nodes[0], &["audit", "dev-199"]).contains("200 users, disabled"));
    let body = json!({"users": [{"name": "dave", "password": "never-shown"}]});
    assert_eq!(with_token(&nodes[0], &viewer, "PATCH", "/api/v1/users", body).status, 403);
    let refusals = says(&nodes[0], &["audit", "--kind", "refusal"]);
    assert!(refusals.contains("dave") && !refusals.contains("never-shown"), "{refusals}");
}
