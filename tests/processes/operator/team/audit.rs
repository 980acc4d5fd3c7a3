//! Operators and the audit log through partitions, restarts and floods.

use std::io::{Read, Write};
use std::net::TcpStream;

use serde_json::{Value, json};
use support::directory::Directory;
use support::processes::netns::Network;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits, start_cluster_with};

use super::{add_operator, entries, says, with_token};

#[test]
#[ignore = "slow"]
fn entries_and_operators_outlive_a_machine_and_a_restart_and_a_flood_of_logins() {
    let directory = Directory::new("team-audit");
    let mut nodes = start_cluster_with(2, |launch| {
        let data = directory.path(launch.name());
        launch.flag("--data-dir", &data).flag("--join-grace", "1s")
    });
    let token = directory.write("token", &add_operator(&nodes[1], "ada", &["--role", "admin"]));
    says(&nodes[0], &["ban", "--client", "gauge-7", "--http-token-file", &token]);
    nodes[0].kill();
    for number in 0..300 {
        let login = json!({"name": format!("my-password-{number}"), "password": "x"});
        assert_eq!(nodes[1].call("POST", "/api/v1/login", &login.to_string()).0, 401);
    }
    let said = says(&nodes[1], &["audit", "gauge-7"]);
    assert!(
        said.contains("ada")
            && said.contains(&format!("the latest entries of {} may be missing", nodes[0].name())),
        "{said}"
    );

    nodes[1].terminate();
    assert!(nodes[1].wait().success());
    nodes[1].restart();
    let changes: Vec<_> = entries(&nodes[1], "kind=change")
        .iter()
        .map(|it| json!([it["operator"], it["action"], it["subject"], it["result"]]))
        .collect();
    assert_eq!(
        changes,
        [
            json!(["ada", "ban", "client/gauge-7", "done"]),
            json!(["(local)", "addOperator", "ada as admin", "done"])
        ]
    );
    let failed = entries(&nodes[1], "kind=unauthenticated");
    assert_eq!(failed.iter().map(|it| it["count"].as_u64().expect("a number")).sum::<u64>(), 300);
    assert!(failed.len() < 30 && !json!(failed).to_string().contains("my-password"), "{failed:?}");
    assert!(says(&nodes[1], &["operators", "list", "--http-token-file", &token]).contains("admin"));
}

#[test]
fn a_caller_that_hangs_up_gets_no_change_without_its_entry() {
    let nodes = start_cluster_with(2, |launch| launch);
    // The node waits for this one to confirm the ban.
    nodes[1].freeze();
    let mut stream = TcpStream::connect(nodes[0].http_addr()).expect("it listens");
    let head = "POST /api/v1/bans HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: 14\r\n\r\n";
    stream.write_all(format!("{head}{}", json!({"client": "c"})).as_bytes()).expect("written");
    awaits("the ban is there", PATIENCE, || nodes[0].page("/api/v1/bans").contains("\"c\""));
    drop(stream);
    nodes[1].thaw();
    awaits("the entry has its result", PATIENCE, || {
        entries(&nodes[0], "").iter().map(|it| &it["result"]).eq(["done"])
    });
}

#[test]
#[ignore = "slow"]
fn guessing_is_stopped_and_a_logout_and_a_removal_end_what_is_open() {
    let nodes = start_cluster_with(2, |launch| launch);
    let token = add_operator(&nodes[0], "ada", &["--role", "viewer", "--payloads"]);
    assert_eq!(
        with_token(&nodes[0], &token, "POST", "/api/v1/password", json!({"password": "short"})).status,
        400
    );
    assert_eq!(
        with_token(&nodes[0], &token, "POST", "/api/v1/password", json!({"password": "long enough"})).status,
        200
    );
    let log_in = |node: &Process, password| {
        node.request("POST", "/api/v1/login", &[], &json!({"name": "ada", "password": password}).to_string())
    };
    let cookie = log_in(&nodes[0], "long enough").cookie.expect("a login");
    let with_login =
        |method, path, more: (&str, &str)| nodes[1].request(method, path, &[("cookie", &cookie), more], "");
    let (own, foreign) = (("sec-fetch-site", "same-origin"), ("sec-fetch-site", "same-site"));
    assert_eq!(with_login("GET", "/api/v1/rights", own).body["operator"], "ada");
    assert_eq!([foreign, own].map(|site| with_login("DELETE", "/api/v1/login", site).status), [403, 200]);
    assert_eq!(nodes[0].request("GET", "/api/v1/rights", &[("cookie", &cookie)], "").status, 401);
    let tries: Vec<u16> = (0..11).map(|_| log_in(&nodes[0], "a guess").status).collect();
    assert_eq!(tries, [[401; 10].as_slice(), &[429]].concat());

    let mut trace = TcpStream::connect(nodes[1].http_addr()).expect("it listens");
    let head = format!(
        "POST /api/v1/trace HTTP/1.1\r\nconnection: close\r\nauthorization: Bearer {token}\r\ncontent-length: 25\r\n\r\n"
    );
    trace.write_all(format!("{head}{}", json!({"payload": 9, "topic": "t"})).as_bytes()).expect("written");
    trace.set_read_timeout(Some(PATIENCE)).expect("above zero");
    trace.peek(&mut [0]).expect("it has begun");
    says(&nodes[0], &["operators", "remove", "ada"]);
    nodes[1].call("POST", "/api/v1/publish", &json!({"topic": "t", "payload": "too late"}).to_string());
    let mut told = String::new();
    trace.read_to_string(&mut told).expect("it ends");
    assert!(told.starts_with("HTTP/1.1 200") && !told.contains("too late"), "{told}");
    assert_eq!(with_token(&nodes[1], &token, "GET", "/api/v1/cluster", Value::Null).status, 401);
}

#[test]
#[ignore = "needs root"]
fn after_a_partition_a_removal_wins_and_changes_of_users_merge() {
    let Some(network) = Network::new() else { return };
    let (hosts, cookie) = ([network.host(), network.host()], "the cookie of this test's cluster");
    let directory = Directory::new("team-partition");
    let launch = |at: usize, name| {
        Launch::within(&hosts[at], name)
            .cookie(cookie)
            .http_addr(([127, 0, 0, 1], 0).into())
            .flag("--password-file", &directory.users(&[]))
            .flag("--data-dir", &directory.path(name))
    };
    let one = launch(0, "n1").start();
    let other = launch(1, "n2").join(one.cluster_addr()).start();
    await_converged(&[&one, &other]);
    add_operator(&one, "ada", &["--role", "viewer"]);
    hosts[0].isolate();
    awaits("the nodes have lost each other", PATIENCE, || {
        [&one, &other].iter().all(|it| it.page("/api/v1/cluster").contains("\"dead\""))
    });
    says(&one, &["operators", "remove", "ada"]);
    says(&one, &["users", "disable", "both"]);
    says(&one, &["users", "set", "first", "--role", "a"]);
    let token = add_operator(&other, "ada", &["--role", "admin", "--replace"]);
    says(&other, &["users", "set", "both", "second", "--role", "b"]);
    hosts[0].heal();
    for node in [&one, &other] {
        awaits("the node has all entries", 2 * PATIENCE, || {
            entries(node, "kind=change").iter().filter(|it| it["result"] == "done").count() == 6
        });
        assert_eq!(with_token(node, &token, "GET", "/api/v1/rights", Value::Null).status, 401);
        let users = node.call("GET", "/api/v1/users", "").1;
        let users: Vec<_> = users["users"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|it| json!([it["name"], it["roles"], it["disabled"]]))
            .collect();
        assert_eq!(
            users,
            [json!(["both", ["b"], true]), json!(["first", ["a"], null]), json!(["second", ["b"], null])]
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_node_that_restarts_alone_lets_operators_only_read() {
    let directory = Directory::new("team-alone");
    let mut nodes = support::processes::start_cluster_with(2, |launch| {
        let data = directory.path(launch.name());
        launch.flag("--data-dir", &data).flag("--join-grace", "1s")
    });
    let token = add_operator(&nodes[0], "eve", &["--role", "admin"]);
    nodes[1].terminate();
    assert!(nodes[1].wait().success());
    says(&nodes[0], &["operators", "remove", "eve"]);
    nodes[0].kill();
    nodes[1].restart();
    let alone = &nodes[1];
    awaits("it lets clients in", PATIENCE, || alone.call("GET", "/readyz", "").0 == 200);
    assert_eq!(with_token(alone, &token, "POST", "/api/v1/bans", json!({"client": "a"})).status, 503);
}
