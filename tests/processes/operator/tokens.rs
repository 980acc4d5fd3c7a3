//! Tokens whose keys the node fetches from a service.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use rumormq::codec::packet::{Connect, Packet, ReasonCode};
use serde_json::json;
use support::client::{Client, connect};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, Process, awaits};
use support::service::{Service, ok};
use support::tokens;

use crate::operator::reload::reload;

const SECRET: &[u8] = b"a secret of thirty-two bytes, ok";

fn is_let_in(node: &Process, token: &str) -> bool {
    let connect = Connect { username: Some("any"), password: Some(token.as_bytes()), ..connect("c") };
    let frame = Client::start(node.mqtt_addr(), connect).frame();
    frame.is_some_and(
        |it| matches!(it.packet(), Packet::ConnAck(connack) if connack.reason == ReasonCode::Success),
    )
}

/// Returns a token of `alice` that names this key.
fn token(key_id: &str) -> String {
    tokens::token(&json!({"alg": "HS256", "kid": key_id}), &json!({"sub": "alice"}), tokens::hs256(SECRET))
}

/// Returns the answer of a service that has this key.
fn keys(key_id: &str) -> String {
    let secret = BASE64_URL_SAFE_NO_PAD.encode(SECRET);
    ok(&json!({"keys": [{"kty": "oct", "kid": key_id, "k": secret}]}).to_string())
}

#[test]
fn keys_for_tokens_are_fetched_and_outlast_their_service() {
    const UNAVAILABLE: &str =
        "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    let service = Service::start(|_| UNAVAILABLE.to_owned());
    let node = Launch::new("n1").flag("--jwt-key-url", &service.url).start();
    node.logs(&["the keys for JWTs cannot be fetched", "it answers with status 503"]);
    assert!(!is_let_in(&node, &token("1")));
    service.answers(|_| keys("1"));
    awaits("the node asks again", PATIENCE, || is_let_in(&node, &token("1")));
    service.answers(|_| UNAVAILABLE.to_owned());
    assert!(is_let_in(&node, &token("1")));
}

#[test]
fn other_services_are_used_after_a_reload() {
    let (one, two) = (Service::start(|_| keys("1")), Service::start(|_| keys("2")));
    let decider = Service::start(|_| ok(r#"{"result": "allow"}"#));
    let files = Directory::new("reload-services");
    let config = |settings: &str| files.write("rumormq.toml", &format!("[access]\n{settings}\n"));
    let node = Launch::new("n1").flag("--config", &config(&format!("jwt_key_url = \"{}\"", one.url))).start();
    assert!(is_let_in(&node, &token("1")) && !is_let_in(&node, &token("2")));
    config(&format!("jwt_key_url = \"{}\"\nauth_url = \"{}\"", two.url, decider.url));
    reload(&node);
    assert!(is_let_in(&node, &token("2")) && !is_let_in(&node, &token("1")));
    assert!(is_let_in(&node, "a password"));
    config(&format!("jwt_key_url = \"{}\"", two.url));
    reload(&node);
    assert!(!is_let_in(&node, "a password") && is_let_in(&node, &token("2")));
}

#[test]
fn check_and_the_log_say_what_the_key_file_has() {
    let files = Directory::new("kind-of-key");
    let public = rcgen::KeyPair::generate().expect("a key").public_key_pem();
    let bare: String = public.lines().filter(|line| !line.starts_with('-')).collect();
    let file = files.write("key", &bare);
    let node = Launch::new("n1").flag("--jwt-key-file", &file).without_log_level().start();
    node.logs(&["jwt_key_file has 1 EC public key"]);
    let forged = tokens::token(&json!({"alg": "HS256"}), &json!({}), tokens::hs256(bare.as_bytes()));
    assert!(!is_let_in(&node, &forged));

    files.write("key", "a secret of thirty-two bytes, ok \n");
    let mut check = std::process::Command::new(env!("CARGO_BIN_EXE_rumormq"));
    let output = check.args(["check", "--jwt-key-file", &file]).output().expect("it runs");
    let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(said.contains("1 HMAC secret") && said.contains("begins or ends with a blank"), "{said}");
    assert!(!said.contains("thirty-two"), "{said}");
}

#[test]
fn one_unusable_key_does_not_keep_a_withdrawn_one_valid() {
    let service = Service::start(|_| keys("old"));
    let node = Launch::new("n1").flag("--jwt-key-url", &service.url).start();
    assert!(is_let_in(&node, &token("old")));
    let short = r#"{"kty": "RSA", "kid": "short", "n": "AQAB", "e": "AQAB"}"#;
    let new = json!({"kty": "oct", "kid": "new", "k": BASE64_URL_SAFE_NO_PAD.encode(SECRET)});
    service.answers(move |_| ok(&format!(r#"{{"keys": [{short}, {new}]}}"#)));
    assert!(is_let_in(&node, &token("new")) && !is_let_in(&node, &token("old")));
    node.logs(&["key 1 (\"short\") of jwt_key_url is skipped", "fewer than 2048 bits"]);
}

#[test]
fn nobody_is_banned_while_the_keys_are_away() {
    let service = Service::start(|_| "nonsense".to_owned());
    let node =
        Launch::new("n1").flag("--jwt-key-url", &service.url).flag("--ban-after-failures", "2").start();
    let token = token("1");
    for _ in 0..5 {
        let connect = Connect { username: Some("any"), password: Some(token.as_bytes()), ..connect("c") };
        Client::start(node.mqtt_addr(), connect).is_closed();
    }
    assert_eq!(node.metric("auth_total", &["result=\"no_keys\""]), 5.0);
    service.answers(|_| keys("1"));
    awaits("the node asks again", 7 * PATIENCE, || is_let_in(&node, &token));
}
