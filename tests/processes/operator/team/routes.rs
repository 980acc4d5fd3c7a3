//! Every route of `openapi.json`, with each role and with none.

use serde_json::{Value, json};
use support::directory::Directory;
use support::processes::Launch;

use super::{add_operator, apply, entries, with_token};

/// The callers. Each has the rights of those before it, except that a publisher sees no payloads.
const CALLERS: [&str; 5] = ["guest", "viewer", "watcher", "publisher", "admin"];
const ALL: &[&str] = &CALLERS;
const NAMED: &[&str] = &["viewer", "watcher", "publisher", "admin"];
const PAYLOADS: &[&str] = &["watcher", "admin"];
const PUBLISHERS: &[&str] = &["publisher", "admin"];
const ADMIN: &[&str] = &["admin"];

/// The requests that anybody may make, which leave no entry.
const FOR_GUESTS: &str = "statusPage metrics health readiness cluster stats events watch routes match clients client bans users \
    subscriptions slowSubscribers topTopics retained sites backlogs sinks edges invitations queues histories leaving prometheusTargets openapi \
    overview mesh history search diagnose retainedTopics systemTopics access rights troubleshooting";

/// Returns for a route the callers that may use it, the kind of its entry, and requests that are valid for it: each has
/// the rest of the path and a body.
fn rule(action: &str) -> (&'static [&'static str], &'static str, &'static str, Value) {
    let sink = json!({"list": "sink", "to": {"name": "new", "republish": "copy"}});
    let change = |rest, body| (ADMIN, "change", rest, body);
    match action {
        "topTopics" => (ALL, "", "?seconds=1", Value::Null),
        _ if FOR_GUESTS.split_whitespace().any(|it| it == action) => (ALL, "", "", Value::Null),
        "config" | "tables" | "operators" | "audit" | "revisions" | "revision" => {
            (NAMED, "", "", Value::Null)
        }
        "testRule" => (NAMED, "", "", json!({"sql": "SELECT * FROM 't'", "messages": []})),
        "waiting" | "retainedMessages" | "records" => (PAYLOADS, "", "", Value::Null),
        "trace" => (PAYLOADS, "trace", "", json!({"topic": "t", "seconds": 1})),
        "publish" => (PUBLISHERS, "publish", "", json!({"topic": "t", "payload": "secret-payload"})),
        "backup" | "backupOfNode" => (ADMIN, "export", "", json!({"list": "sessions"})),
        "backupClients" => (ALL, "", "", Value::Null),
        "login" => (ALL, "login", "", json!({"name": "spare", "password": "secret-password"})),
        // These callers have tokens, and no login that could end.
        "logout" => (NAMED, "refusal", "", Value::Null),
        "setPassword" => (NAMED, "login", "", json!({"password": "secret-password"})),
        "kick" | "removeUser" | "seeLosses" | "revokeEdge" | "revokeInvitation" | "purgeQueue"
        | "purgeHistory" | "reload" | "removeOperator" => change("", Value::Null),
        "ban" => change("", json!({"client": "c"})),
        "unban" => change("?client=c", Value::Null),
        "addUser" => change("", json!({"name": "u", "password": "secret-password"})),
        "changeUsers" => change("", json!({"users": [{"name": "u", "disabled": true}]})),
        "clearRetained" => change("?topic=t", Value::Null),
        "restore" | "invite" | "rotateCookie" | "rollback" => change("", json!({})),
        "actOnSink" | "actOnQueue" => change("", json!({"action": "discard"})),
        "addEdge" => change("", json!({"name": "e", "grant": "g", "addresses": ["mqtt://127.0.0.1:1"]})),
        // The only node has no other one to be drained to.
        "leave" => change("", json!({"drain": true})),
        "forget" => change("", json!({"node": "other@host"})),
        "apply" => change("", json!({"text": "[limits]\nmax_bans = 9", "merge": true})),
        "editTables" => change("", json!({"edits": [sink]})),
        "testSink" => change("", json!({"list": "sink", "to": {"name": "tried", "republish": "copy"}})),
        "addOperator" => change("", json!({"name": "new", "role": "viewer", "password": "secret-password"})),
        _ => panic!(
            "the route {action} has no rule in this test: say who may use it, and what the audit log gets"
        ),
    }
}

#[test]
#[ignore = "slow"]
fn every_route_has_a_rule_and_every_change_one_entry() {
    let directory = Directory::new("team-routes");
    let node = Launch::new("n1")
        .flag("--password-file", &directory.users(&[]))
        .flag("--http-guests", "read")
        .environment("RUMORMQ_LOG_LEVEL", "info")
        .start();
    apply(
        &node,
        "[[queue]]\nname = 'spare'\nfilter = 'jobs/#'\n[[sink]]\nname = 'spare'\nrepublish = 'copy'",
    );
    apply(
        &node,
        "[[queue]]\nname = 'spare'\nfilter = 'jobs/#'\n[[sink]]\nname = 'spare'\nrepublish = 'copy/2'",
    );
    let tokens = [
        String::new(),
        add_operator(&node, "viewer", &["--role", "viewer"]),
        add_operator(&node, "watcher", &["--role", "viewer", "--payloads"]),
        add_operator(&node, "publisher", &["--role", "publisher"]),
        add_operator(&node, "admin", &["--role", "admin"]),
    ];
    let spare = json!({"name": "spare", "role": "viewer", "password": "secret-password"});
    assert_eq!(node.call("POST", "/api/v1/operators", &spare.to_string()).0, 200);

    let (document, mut seen) = (node.call("GET", "/api/v1/openapi.json", "").1, entries(&node, ""));
    for (path, operations) in document["paths"].as_object().expect("paths") {
        for (method, operation) in operations.as_object().expect("operations") {
            let action = operation["operationId"].as_str().expect("a name");
            let (allowed, kind, rest, body) = rule(action);
            // A stream of events does not end.
            let method = if action == "watch" { "HEAD".to_owned() } else { method.to_uppercase() };
            for (caller, token) in CALLERS.iter().zip(&tokens) {
                let token = format!("Bearer {token}");
                // A caller without a token would have local rights, unless it is a browser.
                let headers = [("sec-fetch-site", "same-origin"), ("authorization", &token)];
                let headers = &headers[..if *caller == "guest" { 1 } else { 2 }];
                let answer = node.request(
                    &method,
                    &(path.replace("{id}", "spare") + rest),
                    headers,
                    &if body.is_null() { String::new() } else { body.to_string() },
                );
                let (is_allowed, context) =
                    (allowed.contains(caller), format!("{action} by {caller}: {}", answer.body));
                assert_eq!(![401, 403].contains(&answer.status), is_allowed, "{context}");

                // Beyond 50 refusals in 10 s, an entry comes at the end of that time.
                let has_entry = || is_allowed && kind.is_empty() || entries(&node, "").len() > seen.len();
                support::processes::awaits(&context, 2 * support::processes::PATIENCE, has_entry);
                let all = entries(&node, "");
                let new: Vec<_> = all
                    .iter()
                    .filter(|it| !seen.contains(it))
                    .map(|it| json!([it["kind"], it["action"], it["operator"], it["status"]]))
                    .collect();
                let (kind, operator) = match (is_allowed, *caller) {
                    (true, _) if action == "login" => (kind, "spare"),
                    (true, name) => (kind, name),
                    (false, "guest") => ("unauthenticated", "(guest)"),
                    (false, name) => ("refusal", name),
                };
                let expected = Vec::from_iter(
                    (!kind.is_empty()).then(|| json!([kind, action, operator, answer.status])),
                );
                assert_eq!(new, expected, "{context}");
                seen = all;
            }
        }
    }
    let (stored, log) = (json!(seen).to_string(), node.log());
    for secret in tokens[1..].iter().filter_map(|token| token.rsplit('.').next()).chain(["secret-"]) {
        assert!(!stored.contains(secret) && !log.contains(secret), "{secret}");
    }
    assert!(
        seen.iter().all(|it| it["address"] == "127.0.0.1" && it["node"] == node.name()),
        "no proxy is trusted"
    );
    support::processes::awaits("the log has each entry", support::processes::PATIENCE, || {
        node.log().matches("rumormq::audit").count() == seen.len()
    });
}

#[test]
fn a_viewer_sees_no_secret_that_a_stored_configuration_has() {
    let node = Launch::new("n1").start();
    let text = "# was hunter2\n[[sink]]\nname = 's'\nhttp = 'http://127.0.0.1:1/hunter2'\nheaders = {site = 'hunter2'}\n";
    apply(&node, text);
    apply(&node, &format!("{text}[limits]\nmax_bans = 5\n"));
    let viewer = add_operator(&node, "bob", &["--role", "viewer"]);
    let first = node.call("GET", "/api/v1/config/revisions", "").1["revisions"][1]["id"]
        .as_str()
        .expect("an id")
        .to_owned();
    for path in ["config".to_owned(), "config/tables".to_owned(), format!("config/revisions/{first}")] {
        let path = format!("/api/v1/{path}");
        let shown = with_token(&node, &viewer, "GET", &path, Value::Null).body.to_string();
        assert!(shown.contains("127.0.0.1:1") && !shown.contains("hunter2"), "{shown}");
        assert!(node.call("GET", &path, "").1.to_string().contains("hunter2"));
    }
}
