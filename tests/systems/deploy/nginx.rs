//! A real nginx in front of a real node. Its configuration is that of the example with other addresses and files.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Command;

use support::client::{Client, Q1, connect, options, publish};
use support::describe::describe;
use support::needs::{self, has_program};
use support::processes::nginx::Nginx;
use support::processes::{Launch, PATIENCE};
use tokio_tungstenite::tungstenite::{self, ClientRequestBuilder, Message};

const TOKEN: &str = "the-token-of-this-node";
const BEARER: &str = "Authorization: Bearer the-token-of-this-node\r\n";
const MESSAGE: &str = r#"{"topic": "t", "payload": "p"}"#;
const EXAMPLE: &str = include_str!("../../../examples/deploy/nginx/rumormq.conf");
/// The least that an operator may write. From version 1.29.7, nginx speaks HTTP/1.1 by default.
const BARE: &str = "server { listen 443 ssl;
    ssl_certificate /etc/nginx/example.org.pem; ssl_certificate_key /etc/nginx/example.org.key;
    location /rumormq/ { proxy_pass http://127.0.0.1:18083/; proxy_http_version 1.1; } }";

/// Sends a request as a browser at `example.org` does. Returns the whole answer.
fn ask(nginx: &Nginx, request: &str, headers: &str, body: &str) -> String {
    let mut answer = String::new();
    send(nginx.plain.address(), request, headers, body).read_to_string(&mut answer).expect("an answer");
    answer
}

/// Runs a command by HTTPS. Returns whether it has succeeded, and its output.
fn command(nginx: &Nginx, login: &str, arguments: &[&str]) -> (bool, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_rumormq"));
    command.args(arguments).arg(format!("--http=https://{login}{}/rumormq", nginx.tls.address()));
    command
        .env("SSL_CERT_FILE", nginx.directory.join("example.org.pem"))
        .env_remove("RUMORMQ_HTTP_TOKEN_FILE");
    let output = command.current_dir(&nginx.directory).output().expect("it runs");
    (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

fn directory(name: &str) -> PathBuf {
    let directory =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("nginx-{name}-{}", std::process::id()));
    fs::create_dir_all(&directory).expect("a directory");
    fs::write(directory.join("token"), TOKEN).expect("written");
    directory
}

fn send(to: SocketAddr, request: &str, headers: &str, body: &str) -> TcpStream {
    let mut stream = TcpStream::connect(to).expect("it listens");
    stream.set_read_timeout(Some(PATIENCE)).expect("above zero");
    let common = "Host: example.org\r\nConnection: close\r\nContent-Type: application/json\r\n";
    let text = format!("{request} HTTP/1.1\r\n{common}{headers}Content-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(text.as_bytes()).expect("written");
    stream
}

#[track_caller]
fn has(answer: &str, status: u16, words: &str) {
    assert!(answer.starts_with(&format!("HTTP/1.1 {status} ")) && answer.contains(words), "{answer:.2000}");
}

#[test]
#[ignore = "needs nginx"]
fn a_box_reaches_its_hub_through_the_example() {
    if !has_program("nginx") {
        return;
    }
    let directory = directory("edge");
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    fs::write(path("hub.toml"), "[[grant]]\nname = 'g'\nprefix = 'e/${edge}/'\nup = ['a']").expect("written");
    let hub = Launch::new("n1").flag("--config", &path("hub.toml")).flag("--ws", "127.0.0.1:0");
    let hub = hub.flag("--http-token-file", &path("token")).start();
    let nginx =
        Nginx::start(&directory, &EXAMPLE.replace("127.0.0.1:8083", &hub.listener("ws").to_string()), &hub);
    let address = format!("--address=wss://{}/mqtt", nginx.tls.address());
    let (is_added, said) = command(
        &nginx,
        "",
        &[
            "edges",
            "add",
            "shop",
            "--grant=g",
            &address,
            "--ca-file=example.org.pem",
            "--http-token-file=token",
        ],
    );
    assert!(is_added, "{said}");
    fs::write(path("edge"), said.lines().next().expect("a token")).expect("written");
    let shop = Launch::new("shop")
        .flag("--edge-token-file", &path("edge"))
        .flag("--data-dir", &path("data"))
        .start();
    let mut service = Client::connect(hub.mqtt_addr(), connect("service"));
    service.subscribes(&[("e/#", options(Q1))], "0x01");
    Client::connect(shop.mqtt_addr(), connect("till")).publishes(publish(1, Q1, "a", "x"));
    let frame = service.frame().expect("a message");
    assert!(describe(&frame.packet()).starts_with("PUBLISH 1 q1 e/shop/a x "));
}

#[test]
#[ignore = "needs nginx"]
fn callers_through_a_proxy_are_guests() {
    if !has_program("nginx") || !needs::has("root", Nginx::has_own_account()) {
        return;
    }
    let node = Launch::new("n1").start();
    for (name, site) in [("bare", BARE), ("guests", EXAMPLE)] {
        let nginx = Nginx::start(&directory(name), site, &node);
        has(&ask(&nginx, "GET /rumormq/healthz", "", ""), 200, "");
        has(&ask(&nginx, "GET /rumormq/api/v1/cluster", "", ""), 401, "log in");
        has(&ask(&nginx, "POST /rumormq/api/v1/publish", "", MESSAGE), 403, "--http-token-file");
        has(&ask(&nginx, "GET /rumormq/api/v1/config", "", ""), 403, "--http-token-file");
        has(&ask(&nginx, "POST /rumormq/api/v1/trace", "", r##"{"topic": "#"}"##), 403, "own account");
    }
    assert_eq!(node.call("POST", "/api/v1/publish", MESSAGE).0, 200);
}

#[test]
#[ignore = "needs nginx"]
fn an_anonymous_client_is_refused_through_the_example() {
    if !has_program("nginx") {
        return;
    }
    let node = Launch::new("n1").flag("--ws", "127.0.0.1:0").start();
    let site = EXAMPLE.replace("127.0.0.1:8083", &node.listener("ws").to_string());
    let nginx = Nginx::start(&directory("anonymous"), &site, &node);
    let request =
        ClientRequestBuilder::new("ws://localhost/mqtt".parse().expect("a URL")).with_sub_protocol("mqtt");
    let stream = TcpStream::connect(nginx.plain.address()).expect("it listens");
    let (mut socket, _) = tungstenite::client(request, stream).expect("a WebSocket");
    socket.send(Message::binary(&b"\x10\x0c\0\x04MQTT\x04\x02\0\0\0\0"[..])).expect("sent");
    assert_eq!(socket.read().expect("a CONNACK").into_data()[..], [0x20, 2, 0, 5], "not authorized");
}

#[test]
#[ignore = "needs nginx"]
fn the_console_and_the_api_work_below_a_path() {
    if !has_program("nginx") {
        return;
    }
    for (name, site, identifier, encoded) in [
        ("example", EXAMPLE, "/a//b %?/messages", "%2Fa%2F%2Fb%20%25%3F%2Fmessages"),
        ("plain", BARE, "a/b", "a%2Fb"),
    ] {
        let directory = directory(name);
        let node =
            Launch::new("n1").flag("--http-token-file", &directory.join("token").to_string_lossy()).start();
        let nginx = Nginx::start(&directory, site, &node);
        has(&ask(&nginx, "GET /rumormq", "", ""), 301, "/rumormq/\r\n");
        has(&ask(&nginx, "GET /rumormq/", "", ""), 200, "<title>RumorMQ");
        has(&ask(&nginx, "POST /rumormq/api/v1/publish", "", MESSAGE), 401, "admin token");
        if site == EXAMPLE {
            // This status makes the console ask for the token.
            has(&ask(&nginx, "GET /rumormq/api/v1/overview", "", ""), 401, "admin token");
            let large = serde_json::json!({"text": "#\n".repeat(400_000), "dry_run": true}).to_string();
            has(&ask(&nginx, "POST /rumormq/api/v1/config", BEARER, &large), 200, "difference");
        }
        let mut client = Client::connect(node.mqtt_addr(), connect(identifier));
        for (end, words) in [("?scope=cluster", identifier), ("/diagnosis?topic=a%2Fb", "subscriptions")] {
            has(&ask(&nginx, &format!("GET /rumormq/api/v1/clients/{encoded}{end}"), BEARER, ""), 200, words);
        }

        let trace = send(nginx.plain.address(), "POST /rumormq/api/v1/trace", BEARER, r#"{"topic": "live"}"#);
        let mut lines = BufReader::new(trace).lines().map(|line| line.expect("the trace is not held back"));
        assert!(lines.any(|line| line == "event: trace"));
        client.publishes(publish(1, Q1, "live", "now"));
        assert!(lines.any(|line| line.contains(r#""live""#)));

        let (has_kicked, said) = command(&nginx, "", &["kick", identifier, "--http-token-file=token"]);
        assert!(has_kicked, "{said}");
        client.gets("DISCONNECT 0x98");
    }
}

#[test]
#[ignore = "needs nginx"]
fn a_proxy_that_authenticates_takes_the_place_of_the_token() {
    if !has_program("nginx") {
        return;
    }
    let page = include_str!("../../../examples/deploy/nginx/README.md");
    let lines =
        page.split("```nginx\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example");
    let (directory, node) =
        (directory("users"), Launch::new("n1").flag("--http-proxy-authenticates", "true").start());
    fs::write(directory.join("rumormq.users"), "ann:{PLAIN}right\n").expect("written");
    let nginx =
        Nginx::start(&directory, &EXAMPLE.replace("proxy_set_header Host $server_name;", lines), &node);
    let (has_banned, said) = command(&nginx, "ann:right@", &["ban", "--client", "c"]);
    assert!(has_banned, "{said}");
    let (has_banned, said) = command(&nginx, "ann:mistyped@", &["ban", "--client", "c"]);
    assert!(!has_banned && said.contains("401") && !said.contains("mistyped"), "{said}");

    // A page that has pointed its own name at the node can add any header of a proxy.
    let mut answer = String::new();
    let mut direct =
        send(node.http_addr(), "POST /api/v1/publish", "X-Forwarded-For: 192.0.2.1\r\n", MESSAGE);
    direct.read_to_string(&mut answer).expect("an answer");
    has(&answer, 403, "Host");
}
