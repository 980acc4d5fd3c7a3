//! One configuration for all nodes: it is checked, spreads, is stored, and ends the same after a split.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rumormq::codec::packet::Packet;
use serde_json::{Value, json};
use support::client::{self, Client, Q1, ack, options, publish};
use support::processes::netns::Network;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits, start_cluster_with};

use crate::cluster::clients::{connect, publish_numbers};
use crate::cluster::leave::{http, rumormq};

fn directory(name: &str) -> PathBuf {
    let directory =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("config-{name}-{}", std::process::id()));
    std::fs::create_dir_all(&directory).expect("a directory");
    directory
}

fn write(directory: &Path, name: &str, content: &str) -> String {
    std::fs::write(directory.join(name), content).expect("written");
    directory.join(name).to_string_lossy().into_owned()
}

fn start(size: usize, directory: &Path) -> Vec<Process> {
    start_cluster_with(size, |launch| {
        let data = directory.join(launch.name());
        launch.flag("--data-dir", &data.to_string_lossy())
    })
}

fn overview(node: &Process) -> Value {
    node.call("GET", "/api/v1/overview", "").1
}

/// Checks that a client may publish below `open`, and nowhere else.
#[track_caller]
fn has_the_rules(node: &Process) {
    let mut client = Client::connect(node.mqtt_addr(), client::connect("probe"));
    client.publishes(publish(1, Q1, "open/a", ""));
    client.sends(Packet::Publish(publish(2, Q1, "closed/a", "")));
    client.gets("PUBACK 2 0x87");
}

#[test]
#[ignore = "slow"]
fn a_configuration_reaches_absent_nodes_and_outlives_a_restart_and_a_backup() {
    let directory = directory("spread");
    let mut nodes = start(3, &directory);
    write(&directory, "rules.acl", "topic open/#\r\n");
    let file =
        write(&directory, "all.toml", "[access]\nacl_file = 'rules.acl'\n[limits]\nmax_inflight = 7\n");
    let (code, said) = rumormq(&["apply", &file, "--dry-run", "--http", &http(&nodes[0])]);
    assert!(
        code == Some(0) && said.contains("+topic open/#") && said.contains("nothing has changed"),
        "{said}"
    );
    assert!(rumormq(&["get", "--http", &http(&nodes[1])]).1.contains("nothing has been applied"));

    nodes[2].kill();
    let (code, said) = rumormq(&["apply", &file, "--by", "ada", "--http", &http(&nodes[0])]);
    assert!(
        code == Some(0) && said.contains(&format!("in force on all nodes but {}", nodes[2].name())),
        "{said}"
    );
    has_the_rules(&nodes[1]);
    nodes[2].restart();
    has_the_rules(&nodes[2]);

    let backup = directory.join("backup").to_string_lossy().into_owned();
    let (code, said) = rumormq(&["export", &backup, "--http", &http(&nodes[2])]);
    assert!(code == Some(0) && said.contains("0 users and bans"), "{said}");
    nodes.iter().for_each(Process::terminate);
    nodes.iter_mut().for_each(|node| assert!(node.wait().success()));
    nodes[1].restart_with(|launch| launch.flag("--join-grace", "1s"));
    has_the_rules(&nodes[1]);

    let other = Launch::new("other").start();
    assert_eq!(rumormq(&["import", "backup", &backup, "--http", &http(&other)]).0, Some(0));
    has_the_rules(&other);
    let said = rumormq(&["get", "--http", &http(&other)]).1;
    assert!(said.contains("by ada from 127.0.0.1") && said.contains("max_inflight = 7"), "{said}");
}

#[test]
fn a_restart_keeps_what_only_the_rules_of_the_cluster_allow() {
    let directory = directory("restart");
    let launch = Launch::new("n1").flag("--data-dir", &directory.join("data").to_string_lossy());
    let mut node = launch
        .flag("--acl-file", &write(&directory, "own.acl", "topic other\n"))
        .flag("--refuse-wide-subscriptions", "true")
        .start();
    assert_eq!(node.call("POST", "/api/v1/config", r#"{"text": "[access]\nacl = 'topic open/#'"}"#).0, 200);
    let mut reader = Client::connect(node.mqtt_addr(), client::lasting("reader", 600));
    reader.subscribes(&[("open/#", options(Q1))], "0x01");
    reader.disconnects();
    publish_numbers(&mut connect(&node, "p"), "open/a", Q1, 0..3, 1);
    node.terminate();
    node.wait();
    node.restart();
    let kept = node.call("GET", "/api/v1/clients/reader", "").1;
    assert_eq!((&kept["subscriptions"], &kept["queued"]), (&json!(1), &json!(3)));
}

#[test]
fn access_rules_go_only_with_a_text_that_allows_all() {
    let node = Launch::new("n1").start();
    let apply = |text: &str| node.call("POST", "/api/v1/config", &json!({ "text": text }).to_string());
    assert_eq!(apply("[access]\nacl = 'topic open/#'").0, 200);
    for (status, answer) in
        [apply("[broker]\nurgent = ['a']"), apply(""), node.call("POST", "/api/v1/config/rollback", "{}")]
    {
        assert!(status == 400 && answer.to_string().contains("pattern readwrite #"), "{status} {answer}");
    }
    let mut client = connect(&node, "c");
    client.sends(Packet::Publish(client::publish(1, Q1, "closed", "x")));
    client.gets("PUBACK 1 0x87");
    assert_eq!(apply("[access]\nacl = \"pattern readwrite #\"").0, 200);
    client.publishes(client::publish(1, Q1, "closed", "x"));
}

#[test]
fn a_reload_does_not_take_the_access_rules_away() {
    let files = support::directory::Directory::new("reload-rules");
    let rules = files.write("rules", "topic open/#");
    let file = files.write("node.toml", &format!("[access]\nacl_file = '{rules}'"));
    let node = Launch::new("n1").flag("--config", &file).start();
    files.write("node.toml", "[access]");
    let (code, said) = rumormq(&["reload", "--http", &http(&node)]);
    assert!(code != Some(0) && said.contains("pattern readwrite #"), "{said}");
    let mut client = connect(&node, "c");
    client.sends(Packet::Publish(client::publish(1, Q1, "closed", "x")));
    client.gets("PUBACK 1 0x87");
}

#[test]
fn a_node_that_has_never_reached_its_cluster_says_so_and_replaces_nothing() {
    let node =
        Launch::new("n1").join(support::processes::free_address()).flag("--join-grace", "1s").start_waiting();
    assert!(rumormq(&["status", "--http", &http(&node)]).1.contains("never reached"));
    assert_eq!(node.call("POST", "/api/v1/config", r#"{"text": "[limits]"}"#).0, 400);
}

#[test]
fn nodes_that_differ_are_named_and_one_that_lacks_a_secret_stops_a_change() {
    let first = Launch::new("n1").environment("SINK_SECRET", "s").start();
    let second = Launch::new("n2").flag("--max-inflight", "5").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    let said = rumormq(&["status", "--http", &http(&first)]).1;
    assert!(
        said.contains("max_inflight differs") && said.contains(&format!("5 on {}", second.name())),
        "{said}"
    );

    let apply = |text: &str| first.call("POST", "/api/v1/config", &json!({"text": text}).to_string());
    let (status, answer) =
        apply("[[sink]]\nname = 's'\nhttp = 'http://127.0.0.1:1/'\ntoken_env = 'SINK_SECRET'");
    assert!(
        status == 400 && answer["error"].to_string().contains(&format!("on {}: ", second.name())),
        "{answer}"
    );
    assert_eq!(first.call("GET", "/api/v1/config", "").1["revision"], Value::Null);

    assert_eq!(apply("[limits]\nmax_inflight = 9").0, 200);
    assert_eq!(overview(&first)["findings"], json!([]));
    assert_eq!(second.call("GET", "/api/v1/config", "").1["overridden"], json!(["[limits] max_inflight"]));
    second.hang_up();
    second.logs(&["have been read again"]);
    assert_eq!(overview(&first)["differences"], json!([]));
}

#[test]
fn a_limit_that_keeps_clients_out_is_reported_and_can_be_taken_back() {
    let node = Launch::new("n1").start();
    for (text, words) in [("[limits]\nmax_memory = '1MiB'", "New clients are refused"), ("", "All is well")] {
        assert_eq!(node.call("POST", "/api/v1/config", &json!({"text": text}).to_string()).0, 200);
        awaits(words, PATIENCE, || overview(&node)["summary"].to_string().contains(words));
    }
    connect(&node, "c");
}

#[test]
fn the_drops_of_a_bridge_are_reported_and_so_is_a_node_that_could_not_take_it_over() {
    let directory = directory("refused");
    let (acl, secret) = (write(&directory, "far.acl", "topic other\n"), write(&directory, "secret", "s"));
    let far = Launch::new("far").flag("--cluster-name", "far").flag("--acl-file", &acl).start();
    let launch = |name| Launch::new(name).environment("CREDENTIALS_DIRECTORY", &directory.to_string_lossy());
    let first = launch("n1").start();
    let text = format!(
        "[[bridge]]\nname = 'b'\naddress = '{}'\nusername = 'u'\npassword_file = '{secret}'\n\
         topics = [{{filter = 'up', direction = 'out', qos = 1}}]",
        far.mqtt_addr()
    );
    assert_eq!(first.call("POST", "/api/v1/config", &json!({"text": text}).to_string()).0, 200);
    let says = |words| awaits(words, PATIENCE, || overview(&first)["findings"].to_string().contains(words));
    publish_numbers(&mut connect(&first, "p"), "up", Q1, 0..1, 1);
    says("a bridge has refused them");
    std::fs::remove_file(secret).expect("it exists");
    let _second = launch("n2").join(first.cluster_addr()).start();
    says("does not work on n2");
}

#[test]
#[ignore = "needs root"]
fn changes_on_both_sides_of_a_split_end_the_same_and_the_loser_is_reported() {
    let Some(network) = Network::new() else { return };
    let hosts = [network.host(), network.host()];
    let http = "127.0.0.1:0".parse().expect("an address");
    let files = support::directory::Directory::new("config-split");
    let launch = |host: usize, name| {
        Launch::within(&hosts[host], name)
            .flag("--data-dir", &files.path(name))
            .cookie("a cookie for a test")
            .http_addr(http)
            .flag("--advertise-http", "127.0.0.1:1")
    };
    let first = launch(0, "n1").start();
    let second = launch(1, "n2").join(first.cluster_addr()).start();
    await_converged(&[&first, &second]);
    let apply = |node: &Process, by: &str, limit: u16| {
        let body = json!({"text": format!("[limits]\nmax_inflight = {limit}"), "by": by});
        assert_eq!(node.call("POST", "/api/v1/config", &body.to_string()).0, 200);
    };
    apply(&first, "before", 1);
    hosts[1].isolate();
    awaits("the split is noticed", PATIENCE, || {
        overview(&first)["summary"].to_string().contains("behind a partition")
    });
    apply(&first, "early", 2);
    apply(&second, "late", 3);
    hosts[1].heal();
    for node in [&first, &second] {
        awaits("the loser is reported", 3 * PATIENCE, || {
            overview(node)["summary"].to_string().contains("by early")
        });
        let config = node.call("GET", "/api/v1/config", "").1;
        assert_eq!(
            (&config["revision"]["text"], &config["lost"][0]["text"]),
            (&json!("[limits]\nmax_inflight = 3"), &json!("[limits]\nmax_inflight = 2"))
        );
    }
    apply(&first, "after", 3);
    assert_eq!(second.metric("config_lost_revisions", &[]), 0.0);
}

#[test]
#[ignore = "slow"]
fn a_bridge_of_the_cluster_moves_with_its_messages_when_its_node_is_lost() {
    let directory = directory("bridge");
    let mut nodes = start(3, &directory);
    let mut far = Launch::new("far")
        .flag("--cluster-name", "far")
        .flag("--data-dir", &directory.join("far").to_string_lossy())
        .start();
    let mut reader = Client::connect(far.mqtt_addr(), client::lasting("reader", 600));
    reader.subscribes(&[("up/#", options(Q1))], "0x01");
    reader.disconnects();
    far.terminate();
    far.wait();
    let text = format!(
        "[[bridge]]\nname = 'b'\naddress = '{}'\ntopics = [{{filter = 'up/#', direction = 'out', qos = 1}}]",
        far.mqtt_addr()
    );
    assert_eq!(nodes[0].call("POST", "/api/v1/config", &json!({"text": text}).to_string()).0, 200);
    let mut publisher = connect(&nodes[1], "p");
    publish_numbers(&mut publisher, "up/n", Q1, 0..100, 10);
    nodes[0].kill();
    publish_numbers(&mut publisher, "up/n", Q1, 100..200, 10);
    far.restart();

    let runs = |node: &Process| node.page("/metrics").contains("rumormq_bridge_up{bridge=\"b\"} 1");
    awaits("another node runs the bridge", Duration::from_secs(40), || runs(&nodes[1]) || runs(&nodes[2]));
    nodes[0].restart();
    publish_numbers(&mut publisher, "up/n", Q1, 200..300, 10);
    let (mut reader, mut arrived) =
        (Client::connect(far.mqtt_addr(), client::lasting("reader", 600)), BTreeSet::new());
    while arrived.len() < 300 {
        let frame = reader.frame().expect("a message");
        let Packet::Publish(message) = frame.packet() else { continue };
        assert!(arrived.insert(message.payload.to_vec()), "each arrives once");
        reader.sends(Packet::PubAck(ack(message.packet_id.expect("QoS 1").get())));
    }
    assert_eq!(nodes.iter().filter(|node| runs(node)).count(), 1);

    assert_eq!(nodes[0].call("POST", "/api/v1/config", r#"{"text": ""}"#).0, 200);
    awaits("its route is gone", PATIENCE, || nodes[0].matches("up/n").is_empty());
}

fn with_rule(sql: &str) -> String {
    format!("[[rule]]\nname = 'r'\nsql = '{sql}'\nto = ['s']\n[[sink]]\nname = 's'\nrepublish = 'out'\n")
}

#[test]
fn a_rule_without_rows_fails_check_and_apply_and_is_a_warning_at_a_start() {
    const SQL: &str = "SELECT * FROM \"m\" WHERE 1";
    const CAUSE: &str = "line 1, column 25 of the statement: no message can give a row";
    let directory = directory("futile");
    let file = write(&directory, "node.toml", &with_rule(SQL));
    let node = Launch::new("n1").flag("--config", &file).start();
    node.logs(&["WARN", "rule r", CAUSE]);
    for command in [
        &["check", "--config", &file][..],
        &["apply", &file, "--http", &http(&node)],
        &["rules", "test", "--sql", SQL, "--topic", "other"],
    ] {
        let (code, said) = rumormq(command);
        assert!(code == Some(2) && said.contains(CAUSE), "{command:?}: {said}");
    }
    let (status, answer) = node.call("POST", "/api/v1/config", &json!({"text": with_rule(SQL)}).to_string());
    assert!(status >= 400 && answer.to_string().contains(CAUSE), "{answer}");
    let preview = node.call("POST", "/api/v1/rules/test", &json!({"sql": SQL, "messages": []}).to_string()).1;
    assert!(preview["mistake"].as_str().is_some_and(|it| it.contains(CAUSE)), "{preview}");

    write(&directory, "node.toml", "[[sink]]\nname = 's'\nrepublish = 'out'\ntopics = ['$bridges/#']");
    node.hang_up();
    node.logs(&["WARN", "sink s: its topics give no row"]);
}

#[test]
#[ignore = "slow"]
fn a_stored_rule_without_rows_is_a_warning() {
    let directory = directory("stored-futile");
    let mut node = start(1, &directory).remove(0);
    let file = write(&directory, "all.toml", &with_rule("SELECT * FROM \"$delayed/+/a\""));
    let (code, said) = rumormq(&["apply", &file, "--http", &http(&node)]);
    assert_eq!(code, Some(0), "without delayed messages, it is a topic like any other: {said}");
    node.terminate();
    node.wait();
    node.restart_with(|launch| launch.flag("--max-delayed-messages", "10"));
    node.logs(&["WARN", "rule r", "leave out $delayed/SECONDS/"]);
    assert_eq!(node.call("GET", "/api/v1/sinks", "").1["rules"][0]["name"], "r");
    let (code, said) = rumormq(&["apply", &file, "--http", &http(&node)]);
    assert!(code != Some(0) && said.contains("leave out $delayed/SECONDS/"), "{said}");
}
