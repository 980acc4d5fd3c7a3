//! A rule and its sink are written, tested, changed and deleted, and the rest of the configuration stays.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::sync::mpsc::{Receiver, channel};

use serde_json::{Value, json};
use support::needs::has_program;
use support::processes::{self, Launch, Process};

use super::apply;
use crate::monitoring::browser::Browser;

const START: &str = "# Ask Ada first.\n[limits]\nmax_bans = 5 # enough\n";

/// Starts a service that gives all requests this status. Returns its address, and the first lines of the requests.
fn service(status: u16) -> (String, Receiver<String>) {
    let (listener, (sender, requests)) = (TcpListener::bind("127.0.0.1:0").unwrap(), channel());
    let address = format!("http://{}/rows", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
            let _ = sender.send(head.into_iter().next().unwrap_or_default());
            let _ =
                write!(stream, "HTTP/1.1 {status} Status\r\ncontent-length: 0\r\nconnection: close\r\n\r\n");
        }
    });
    (address, requests)
}

fn text(node: &Process) -> String {
    node.call("GET", "/api/v1/config", "").1["revision"]["text"].as_str().expect("a revision").to_owned()
}

fn post(node: &Process, path: &str, body: Value) -> (u16, Value) {
    node.call("POST", &format!("/api/v1/{path}"), &body.to_string())
}

#[test]
#[ignore = "needs chromium"]
fn a_first_rule_is_one_flow() {
    if !has_program("chromium") {
        return;
    }
    let (node, (locked, _), (open, requests)) = (Launch::new("n1").start(), service(401), service(200));
    apply(&node, START);
    let mut browser = Browser::on("flow", &node);
    browser.click("Rules");
    browser.fill("statement", "SELECT topic FROM \"farm/#\"");
    browser.fill("name-of-the-rule", "first");
    browser.fill("target", "http");
    browser.fill("new-sink-name", "archive");
    browser.fill("new-sink-http", &locked);
    browser.click("Topics");
    browser.shows("One topic");
    browser.open(&format!("http://{}/?again#/rules", node.http_addr()));
    browser.click("Test the connection");
    browser.shows("sink archive: ");
    browser.shows("401");
    browser.is_accessible();
    browser.fill("new-sink-http", &open);
    browser.click("Test the connection");
    browser.shows("No row was written.");
    assert_eq!(requests.try_iter().collect::<Vec<_>>(), ["HEAD /rows HTTP/1.1"]);

    browser.click("Check on all nodes");
    browser.shows("+name = \"first\"");
    let start = format!("# Added meanwhile.\n{START}");
    apply(&node, &start);
    browser.click("Apply");
    browser.shows("is in force");
    let sink = format!("{start}\n[[sink]]\nname = \"archive\"\nhttp = \"{open}\"\n");
    let rule =
        "\n[[rule]]\nname = \"first\"\nsql = '''\nSELECT topic FROM \"farm/#\"'''\nto = [\"archive\"]\n";
    assert_eq!(text(&node), format!("{sink}{rule}"));

    browser.shows("SELECT topic FROM \"farm/#\"");
    browser.click("Change");
    browser.shows("Change the rule first");
    browser.fill("statement", "SELECT qos FROM \"farm/#\"");
    browser.click("Check on all nodes");
    browser.click("Apply");
    browser.awaits("document.querySelector('.statement').textContent.includes('qos')");
    browser.click("Settings");
    browser.fill("saved-sink-batch_rows", "7");
    browser.is_accessible();
    browser.click("Check on all nodes");
    browser.click("Apply");
    browser.awaits("document.querySelector('[id^=field-saved]') === null");
    assert_eq!(text(&node), format!("{sink}batch_rows = 7\n{}", rule.replace("topic", "qos")));

    browser.evaluate("window.confirm = () => true");
    browser.click("Delete");
    browser.shows("There is no rule yet.");
    browser.click("Delete");
    processes::awaits("both are deleted", super::PATIENCE, || text(&node) == start);
    assert_eq!(browser.complaints, [""; 0]);
}

#[test]
fn of_concurrent_changes_of_a_rule_one_is_made() {
    let node = Launch::new("n1").start();
    apply(
        &node,
        "[[sink]]\nname = 'out'\nrepublish = 'out'\n[[rule]]\nname = 'r'\nsql = 'SELECT * FROM \"a\"'\nto = ['out']",
    );
    let from = &node.call("GET", "/api/v1/config/tables", "").1["rules"][0];
    let change = |number: usize| {
        let to = json!({"name": "r", "sql": format!("SELECT * FROM \"b/{number}\""), "to": ["out"]});
        post(&node, "config/tables", json!({"edits": [{"list": "rule", "from": from, "to": to}]})).0
    };
    let statuses: Vec<u16> = std::thread::scope(|scope| {
        let threads: Vec<_> = (0..6).map(|number| scope.spawn(move || change(number))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    assert_eq!(statuses.iter().filter(|status| **status == 409).count(), 5, "{statuses:?}");
    let winner = statuses.iter().position(|status| *status == 200).unwrap();
    assert!(text(&node).contains(&format!("b/{winner}")));
    assert_eq!(change(7), 409);
}

#[test]
fn a_sink_that_apply_refuses_is_not_connected_to() {
    let (node, (address, requests)) = (Launch::new("n1").start(), service(200));
    let sinks = [
        json!({"name": "s", "http": address, "headers": {"Authorization": "Bearer made-up"}}),
        json!({"name": "s", "http": address, "token_file": "/no/such/file"}),
    ];
    for sink in sinks {
        let edit = json!({"list": "sink", "to": sink});
        let refusal = post(&node, "config/tables", json!({"edits": [edit]}));
        assert_eq!(refusal.0, 400, "{refusal:?}");
        assert_eq!(post(&node, "config/test-sink", edit), refusal);
    }
    assert_eq!(requests.try_iter().count(), 0);
}

#[test]
#[ignore = "needs chromium"]
fn a_deleted_sink_loses_only_what_the_question_names() {
    if !has_program("chromium") {
        return;
    }
    let (node, (address, _)) = (Launch::new("n1").start(), service(503));
    let rule = "[[rule]]\nname = 'r'\nsql = 'SELECT payload.n AS n FROM \"t\"'\nto = ['s']";
    apply(&node, &format!("{rule}\n[[sink]]\nname = 's'\nhttp = '{address}'"));
    for payload in ["no JSON", "{}", "{}"] {
        assert_eq!(post(&node, "publish", json!({"topic": "t", "payload": payload, "qos": 1})).0, 200);
    }
    apply(&node, START);
    let counts = || {
        let sink = &node.call("GET", "/api/v1/sinks", "").1["sinks"][0];
        ["dead_letters", "waiting"].map(|key| sink[key].as_u64().unwrap_or(0))
    };
    let mut browser = Browser::on("deleted", &node);
    browser.click("Rules");
    browser.evaluate("window.confirm = question => Boolean(window.asked = question)");
    for (button, question, left) in
        [("Discard them", "1 dead letter", [0, 2]), ("Discard the waiting rows", "2 waiting rows", [0, 0])]
    {
        browser.click(button);
        browser.awaits(&format!("window.asked === 'Drop {question} permanently?'"));
        processes::awaits(question, super::PATIENCE, || counts() == left);
    }
}
