//! Answers of the commands and the API that an operator acts on.

use rumormq::codec::packet::Packet;
use serde_json::json;
use support::client::{Client, Q1, connect, lasting, options, publish};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, awaits, start_cluster};

use super::{apply, run, says};

#[test]
#[ignore = "slow"]
fn queues_rules_and_denied_senders_are_named() {
    let nodes = start_cluster(2);
    let tables = "[[queue]]\nname = 'jobs'\nfilter = 'a/#'\n[[sink]]\nname = 'copy'\nrepublish = 'c'\ntopics = ['b/+', 'a/+']";
    apply(&nodes[0], &format!("[access]\nacl = 'topic read #'\n{tables}"));
    let said = says(&nodes[1], &["match", "a/1"]);
    assert!(
        said.contains("the queue jobs takes it, by a/#") && said.contains("runs on it, by a/+, for copy"),
        "{said}"
    );
    for topic in ["a/1/2", "b/1"] {
        assert_eq!(
            nodes[0].call("POST", "/api/v1/publish", &json!({"topic": topic}).to_string()).1["matched"],
            true,
            "{topic}"
        );
    }

    let mut receiver = Client::connect(nodes[0].mqtt_addr(), connect("receiver"));
    receiver.subscribes(&[("t/#", options(Q1))], "0x01");
    let mut sender = Client::connect(nodes[1].mqtt_addr(), connect("sender"));
    for (id, topic) in [(1, "t/1"), (2, "other")] {
        sender.sends(Packet::Publish(publish(id, Q1, topic, "")));
        sender.gets(&format!("PUBACK {id} 0x87"));
    }
    let denied = nodes[0].call("GET", "/api/v1/clients/receiver/diagnosis", "").1["denied_publishes"].clone();
    assert_eq!(json!([denied[0]["client"], denied[0]["topic"], denied[1]]), json!(["sender", "t/1", null]));
}

#[test]
#[ignore = "slow"]
fn a_restart_is_no_forgetting_and_a_report_has_the_process() {
    let mut nodes = start_cluster(2);
    nodes[1].terminate();
    assert!(nodes[1].wait().success());
    nodes[1].restart();
    awaits("the restart is an event", PATIENCE, || nodes[0].page("/api/v1/events").contains("has restarted"));
    assert!(!nodes[0].page("/api/v1/events").contains("forgotten"));
    let report = nodes[0].call("GET", "/api/v1/overview", "").1["nodes"][1]["report"].clone();
    assert!(
        report["memory_bytes"].as_u64() > Some(1 << 20) && report["processor_seconds"].as_f64() > Some(0.0),
        "{report}"
    );
    assert_eq!(report["listeners"][0], json!(["mqtt", nodes[1].mqtt_addr().to_string()]));
}

#[test]
#[ignore = "slow"]
fn only_a_session_that_was_begun_anew_gets_the_advice_to_import_again() {
    let (directory, source, nodes) =
        (Directory::new("team-import"), Launch::new("source").start(), start_cluster(2));
    Client::connect(source.mqtt_addr(), lasting("c", 600)).subscribes(&[("t", options(Q1))], "0x01");
    says(&source, &["export", &directory.path("backup")]);
    let advises = |at: usize| {
        let (code, _, errors) = run(&nodes[at], &["import", "backup", &directory.path("backup")], "");
        assert_eq!(code, Some(errors.contains("kick").into()), "{errors}");
        errors.contains("kick")
    };
    assert!(!advises(0));
    support::processes::await_converged(&[&nodes[0], &nodes[1]]);
    assert_eq!([0, 1].map(advises), [false; 2]);
    says(&nodes[0], &["kick", "c"]);
    let _anew = Client::connect(nodes[1].mqtt_addr(), lasting("c", 600));
    assert!(advises(1));
}

#[test]
fn a_password_in_place_of_the_name_of_its_variable_or_file_is_not_repeated() {
    let (directory, node) = (Directory::new("team-echo"), Launch::new("n1").start());
    for key in ["password_env", "password_file"] {
        let sink = json!({"name": "s", "http": "http://127.0.0.1:1/", "username": "u", key: "Hunter2!"});
        let (status, answer) =
            node.call("POST", "/api/v1/config/test-sink", &json!({"list": "sink", "to": sink}).to_string());
        assert!(status == 400 && !answer.to_string().contains("Hunter2"), "{answer}");
    }
    let file = directory
        .write("sink", "[[sink]]\nname = 's'\nhttp = 'http://127.0.0.1:1/'\ntoken_env = 'SINK_TOKEN'");
    assert!(run(&node, &["apply", &file], "").2.contains("no variable SINK_TOKEN"));
}
