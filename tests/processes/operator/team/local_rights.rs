//! The rights of callers without a credential, by HTTP and by MQTT.

use std::fs::{File, Permissions};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::os::fd::AsRawFd;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::process::Command;

use rustix::process::{Uid, geteuid};
use serde_json::json;
use support::client::{Client, Q1, connect, options, publish};
use support::directory::Directory;
use support::needs::{has, may_mount};
use support::processes::netns::Network;
use support::processes::{Launch, PATIENCE, Process};
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::{self, Message};

use super::says;

const RUMORMQ: &str = env!("CARGO_BIN_EXE_rumormq");
const OTHER_ACCOUNT: u32 = 4321;
const BAN: &str = r#"{"client": "c"}"#;
/// The CONNECT of an anonymous client with MQTT 3.1.1.
const CONNECT: &[u8] = b"\x10\x0c\0\x04MQTT\x04\x02\0\0\0\0";
const NOT_AUTHORIZED: u8 = 5;

/// Runs an action in a thread whose sockets belong to another account.
fn as_account<R: Send>(uid: u32, action: impl FnOnce() -> R + Send) -> R {
    let run = || {
        rustix::thread::set_thread_uid(Uid::from_raw(uid)).expect("root may");
        action()
    };
    std::thread::scope(|scope| scope.spawn(run).join().expect("it ends"))
}

/// Asks for a WebSocket with these headers, and returns the return code for an anonymous client.
fn connack_by_web_socket(address: SocketAddr, headers: &[(&'static str, &str)]) -> u8 {
    let mut request = format!("ws://{address}/mqtt").into_client_request().expect("a URL");
    for (name, value) in [("sec-websocket-protocol", "mqtt")].iter().chain(headers) {
        request.headers_mut().insert(*name, value.parse().expect("a header"));
    }
    let stream = TcpStream::connect(address).expect("it listens");
    stream.set_read_timeout(Some(PATIENCE)).expect("above zero");
    let (mut socket, _) = tungstenite::client(request, stream).expect("a WebSocket");
    socket.send(Message::binary(CONNECT)).expect("sent");
    socket.read().expect("a CONNACK").into_data()[3]
}

fn with_web_socket() -> Launch {
    Launch::new("n1").flag("--ws", "127.0.0.1:0")
}

#[test]
#[ignore = "needs root"]
fn another_account_is_a_guest() {
    if !has("root", geteuid().is_root()) {
        return;
    }
    let directory = Directory::new("other-account");
    let node = Launch::new("n1").flag("--password-file", &directory.users(&[])).start();
    // The other account may not be able to reach the command by its path.
    let program = File::open(RUMORMQ).expect("the command");
    let mut command = Command::new(format!("/proc/self/fd/{}", program.as_raw_fd()));
    command.args(["users", "add", "mallory", "--http", &node.http_addr().to_string()]).env_clear();
    command.stdin(File::open(directory.write("password", "a long secret\n")).expect("written"));
    let output = command.uid(OTHER_ACCOUNT).output().expect("it runs");
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(1) && said.contains("--http-token-file"), "{said}");
    assert!(!says(&node, &["users", "list"]).contains("mallory"));

    let status = |path| as_account(OTHER_ACCOUNT, || node.call("GET", path, "").0);
    assert_eq!(["/metrics", "/api/v1/users", "/api/v1/config"].map(status), [200, 401, 403]);
    assert_eq!(node.call("POST", "/api/v1/users", r#"{"name": "ann", "password": "a long secret"}"#).0, 200);
}

/// In a user namespace, the kernel shows all accounts outside it as 65534.
#[test]
#[ignore = "needs root"]
fn accounts_outside_a_user_namespace_are_not_the_nodes_own() {
    if !may_mount("unshare --user true") {
        return;
    }
    let directory = Directory::new("unmapped");
    for (inside, own_status) in [(1000, 200), (65534, 403)] {
        let text =
            format!("#!/bin/sh\nexec unshare --map-user={inside} --map-group={inside} {RUMORMQ} \"$@\"\n");
        let script = directory.write(&format!("launcher-{inside}"), &text);
        std::fs::set_permissions(&script, Permissions::from_mode(0o755)).expect("a file of the test");
        let node = Launch::new("n1").command(&script).start();
        let ban = || node.call("POST", "/api/v1/bans", BAN).0;
        assert_eq!([as_account(OTHER_ACCOUNT, ban), ban()], [403, own_status], "{inside}");
    }
}

#[test]
fn a_viewer_gains_nothing_by_logging_out() {
    let node = Launch::new("n1").start();
    let browser = ("sec-fetch-site", "same-origin");
    let ban = |headers: &[(&str, &str)]| node.request("POST", "/api/v1/bans", headers, BAN);
    assert_eq!(ban(&[browser]).status, 200, "the cluster has no operator yet");

    let viewer = json!({"name": "bob", "role": "viewer", "password": "a long secret"});
    assert_eq!(node.call("POST", "/api/v1/operators", &viewer.to_string()).0, 200);
    let login = json!({"name": "bob", "password": "a long secret"}).to_string();
    let cookie = node.request("POST", "/api/v1/login", &[browser], &login).cookie.expect("a login");
    let cookie = ("cookie", cookie.as_str());
    assert_eq!(node.request("DELETE", "/api/v1/login", &[browser, cookie], "").status, 200);
    for header in [browser, cookie, ("origin", "http://localhost:18083")] {
        let refused = ban(&[header]);
        assert!(
            refused.status == 403 && refused.body.to_string().contains("operators add"),
            "{}",
            refused.body
        );
        assert_eq!(node.request("GET", "/api/v1/clients", &[header], "").status, 401);
    }
    says(&node, &["operators", "remove", "bob"]);
    assert_eq!([ban(&[browser]).status, ban(&[]).status], [403, 200]);
}

#[test]
#[ignore = "needs root"]
fn another_machine_sees_only_health_and_metrics() {
    let Some(network) = Network::new() else { return };
    let (host, other) = (network.host(), network.host());
    let launch = Launch::within(&host, "n1").cookie("the cookie of this test's cluster");
    let node = launch.without_flag("--http-guests").http_addr(([0; 4], 18083).into()).start();
    let _client = node.beside(|| {
        let mut client = Client::connect(node.mqtt_addr(), connect("private-client"));
        client.publishes(publish(1, Q1, "private-topic", "private-payload"));
        client.subscribes(&[("private-filter/#", options(Q1))], "0x01");
        client
    });
    let get = |path: &str| {
        let mut stream = other.enter(|| TcpStream::connect((host.address(), 18083))).expect("it listens");
        write!(stream, "GET {path} HTTP/1.0\r\n\r\n").expect("written");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("an answer");
        assert!(!answer.contains("private-") && !answer.contains(&other.address().to_string()), "{answer}");
        answer
    };
    for path in ["/healthz", "/readyz", "/metrics", "/api/v1/prometheus/targets"] {
        assert!(get(path).starts_with("HTTP/1.0 200"), "{path}");
    }
    assert!(get("/api/v1/prometheus/targets").contains(&format!("\"{}:18083\"", host.address())));
    for list in ["clients", "users", "subscriptions", "routes", "cluster", "bans", "retained", "overview"] {
        assert!(get(&format!("/api/v1/{list}")).starts_with("HTTP/1.0 401"), "{list}");
    }
}

#[test]
fn anonymous_clients_are_not_accepted_from_foreign_pages_or_proxies() {
    let node = with_web_socket().start();
    let answer = |node: &Process, header| connack_by_web_socket(node.listener("ws"), &[header]);
    let page = ("origin", "https://example.org");
    for header in [page, ("origin", "null"), ("host", "example.org"), ("x-forwarded-for", "192.0.2.1")] {
        assert_eq!(answer(&node, header), NOT_AUTHORIZED, "{header:?}");
    }
    node.logs(&["client refused", "ws_origins", "allow_anonymous"]);
    assert_eq!([("origin", "http://localhost:3000"), ("accept", "*/*")].map(|it| answer(&node, it)), [0, 0]);
    for (flag, value) in [("--ws-origins", page.1), ("--allow-anonymous", "true")] {
        assert_eq!(answer(&with_web_socket().flag(flag, value).start(), page), 0, "{flag}");
    }

    let node = Launch::new("n1").flag("--trusted-proxies", "127.0.0.1").start();
    let mut stream = TcpStream::connect(node.mqtt_addr()).expect("it listens");
    stream.write_all(&[b"PROXY TCP4 192.0.2.1 192.0.2.2 5000 1883\r\n", CONNECT].concat()).expect("written");
    let mut connack = [0; 4];
    stream.read_exact(&mut connack).expect("an answer");
    assert_eq!(connack[3], NOT_AUTHORIZED);
}

#[test]
#[ignore = "needs root"]
fn another_account_may_be_a_proxy_for_web_sockets() {
    if !has("root", geteuid().is_root()) {
        return;
    }
    let node = with_web_socket().start();
    assert_eq!(as_account(OTHER_ACCOUNT, || connack_by_web_socket(node.listener("ws"), &[])), NOT_AUTHORIZED);
    as_account(OTHER_ACCOUNT, || drop(Client::connect(node.mqtt_addr(), connect("local"))));
}
