//! A team runs a cluster: named operators, the audit log, revisions, and the rights of single users.

mod audit;
mod local_rights;
mod revisions;
mod routes;
mod sign_on;
mod truth;
mod users;

use std::io::Write;
use std::process::{Command, Stdio};

use serde_json::{Value, json};
use support::processes::Process;
use support::processes::http::Answer;

/// Runs a command at a node. Returns its exit code, its output and its messages.
pub(super) fn run(node: &Process, arguments: &[&str], typed: &str) -> (Option<i32>, String, String) {
    let program = env!("CARGO_BIN_EXE_rumormq");
    let mut command = node.host().map_or_else(|| Command::new(program), |host| host.command(program));
    command
        .args(arguments)
        .env("RUMORMQ_HTTP", node.http_addr().to_string())
        .env_remove("RUMORMQ_HTTP_TOKEN_FILE");
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("it starts");
    child.stdin.take().expect("piped").write_all(typed.as_bytes()).expect("it reads");
    let output = child.wait_with_output().expect("it ends");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

/// Runs a command that succeeds. Returns its output, followed by its messages.
#[track_caller]
pub fn says(node: &Process, arguments: &[&str]) -> String {
    let (code, output, messages) = run(node, arguments, "");
    assert_eq!(code, Some(0), "{arguments:?}: {output}{messages}");
    output + &messages
}

/// Adds an operator, and returns its API token.
#[track_caller]
fn add_operator(node: &Process, name: &str, flags: &[&str]) -> String {
    says(node, &[&["operators", "add", name], flags].concat()).lines().next().expect("a token").to_owned()
}

fn with_token(node: &Process, token: &str, method: &str, path: &str, body: Value) -> Answer {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    node.request(method, path, &[("authorization", &format!("Bearer {token}"))], &body)
}

/// Returns the entries of the audit log, the latest first.
#[track_caller]
fn entries(node: &Process, query: &str) -> Vec<Value> {
    let (status, page) = node.call("GET", &format!("/api/v1/audit?limit=1000&{query}"), "");
    assert_eq!(status, 200, "{page}");
    page["entries"].as_array().expect("a list").clone()
}

#[track_caller]
pub fn apply(node: &Process, text: &str) {
    let (status, answer) = node.call("POST", "/api/v1/config", &json!({"text": text}).to_string());
    assert_eq!(status, 200, "{answer}");
}
