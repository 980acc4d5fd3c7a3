//! Logins, single sign-on, the audit log and the revisions.

use std::path::Path;

use serde_json::{Value, json};
use support::needs::has_program;
use support::processes::nginx::Nginx;
use support::processes::{Launch, Process};

use super::{MARKUP, subscriber};
use crate::monitoring::browser::Browser;

const TOKEN: &str = "the-token-of-this-node";

/// Gives a node an admin token, so that the browser on its machine is no admin.
fn with_token(launch: Launch, test: &str) -> Launch {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("team-{test}-{}", std::process::id()));
    std::fs::write(&path, TOKEN).expect("a writable folder");
    launch.flag("--http-token-file", &path.to_string_lossy())
}

#[track_caller]
fn as_admin(node: &Process, method: &str, path: &str, body: Value) -> Value {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let answer = node.request(method, path, &[("authorization", &format!("Bearer {TOKEN}"))], &body);
    assert_eq!(answer.status, 200, "{}", answer.body);
    answer.body
}

#[test]
#[ignore = "needs chromium"]
fn an_operator_logs_in_on_one_node_goes_on_at_another_and_is_out_when_removed() {
    if !has_program("chromium") {
        return;
    }
    // Only nodes with access rules of their own accept a configuration that removes the cluster's.
    let files = support::directory::Directory::new("console-login-rules");
    let launch =
        |name| with_token(Launch::new(name), "login").flag("--acl-file", &files.write("rules", "topic #"));
    let first = launch("n1").start();
    let second = launch("n2").join(first.cluster_addr()).start();
    let nodes = [first, second];
    as_admin(
        &nodes[0],
        "POST",
        "/api/v1/operators",
        json!({"name": "ada", "role": "admin", "password": "a long secret"}),
    );
    as_admin(&nodes[0], "POST", "/api/v1/bans", json!({"client": MARKUP}));
    as_admin(&nodes[0], "PATCH", "/api/v1/users", json!({"users": [{"name": MARKUP, "roles": ["device"]}]}));
    for text in [format!("# {MARKUP}\n[access]\nacl = 'topic #'\n"), "[limits]\nmax_bans = 5\n".to_owned()] {
        as_admin(&nodes[0], "POST", "/api/v1/config", json!({"text": text, "by": MARKUP}));
    }
    let mut client = subscriber(&nodes[1], "c", "t");

    let mut browser = Browser::on("login", &nodes[0]);
    browser.shows("Log in to see this cluster.");
    browser.shows("rumormq operators add NAME --role admin --password");
    browser.is_accessible();
    for (password, text) in
        [("a wrong secret", "the name or the password is wrong"), ("a long secret", "ada (admin)")]
    {
        browser.fill("name", "Ada");
        browser.fill("password", password);
        browser.click("Log in");
        browser.shows(text);
    }
    assert_eq!(browser.evaluate("document.cookie"), "", "no script reads the login");

    browser.open(&format!("http://{}/#/clients/c", nodes[1].http_addr()));
    browser.shows("ada (admin)");
    browser.click("Disconnect");
    client.gets("DISCONNECT 0x98");
    browser.click("Config");
    let wrong = as_admin(&nodes[0], "GET", "/api/v1/config/revisions", Value::Null)["in_force"].clone();
    browser.click(wrong.as_str().expect("a revision"));
    browser.shows("Undo them");
    browser.is_accessible();
    browser.awaits(
        "{ const it = [...document.querySelectorAll('button.primary:enabled')].at(-1); it.click(); true }",
    );
    browser.shows("This removes [limits] max_bans.");
    browser.click("Apply");
    browser.shows("restores ");
    for (page, text) in [("Config", "name not verified"), ("Access", "device"), ("Team", "connection of c")] {
        browser.click(page);
        browser.shows(text);
        browser.shows(MARKUP);
        assert_eq!(browser.evaluate("document.querySelector('#taken, main img')"), Value::Null, "{page}");
        browser.is_accessible();
    }

    as_admin(&nodes[0], "DELETE", "/api/v1/operators/ada", Value::Null);
    browser.shows("Your login has ended.");
    assert_eq!(browser.evaluate("document.querySelector('main table')"), Value::Null);
}

#[test]
#[ignore = "needs chromium"]
fn behind_nginx_the_name_in_the_header_counts_and_from_anybody_else_it_does_not() {
    if !has_program("chromium") || !has_program("nginx") {
        return;
    }
    let launch = with_token(Launch::new("n1"), "nginx").flag("--http-trusted-proxies", "127.0.0.2");
    let node = launch.flag("--http-operator-header", "X-Forwarded-User").start();
    as_admin(&node, "POST", "/api/v1/operators", json!({"name": "ada", "role": "admin"}));
    as_admin(&node, "POST", "/api/v1/operators", json!({"name": "bob", "role": "viewer"}));
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("sign-on-{}", std::process::id()));
    std::fs::create_dir_all(&directory).expect("a directory");
    std::fs::write(directory.join("rumormq.users"), "bob:{PLAIN}secret\n").expect("written");
    let nginx =
        Nginx::start(&directory, include_str!("../../../../examples/deploy/nginx/sign-on.conf"), &node);

    let mut browser = Browser::start("sign-on", None);
    browser.call("Network.enable", json!({}));
    // The password is `bob:secret`. The browser also claims to be the admin.
    let headers = json!({"Authorization": "Basic Ym9iOnNlY3JldA==", "X-Forwarded-User": "ada"});
    browser.call("Network.setExtraHTTPHeaders", json!({"headers": headers}));
    browser.open(&format!("http://{}/#/team", node.http_addr()));
    browser.shows("Log in to see this cluster.");
    browser.open(&format!("http://{}/#/team", nginx.plain.address()));
    browser.shows("bob (viewer)");
    browser.shows("addOperator");
    assert_eq!(browser.evaluate("document.querySelector('main button:enabled')"), Value::Null);
    as_admin(&node, "DELETE", "/api/v1/operators/bob", Value::Null);
    browser.shows("you have signed on, and have no role");
    assert_eq!(browser.evaluate("document.querySelector('main table')"), Value::Null);
}
