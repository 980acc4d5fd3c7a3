//! The headers of requests to services, and where redirects take them.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel};

use rumormq::codec::packet::{Connect, Packet};
use rumormq_machine::pki::tls_cryptography;
use support::client::{Client, Q1, connect, publish};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE};
use support::service::{Service, ok};
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::rustls::{ServerConfig, ServerConnection, StreamOwned};

use crate::operator::reload::reload;

fn alice() -> Connect<'static> {
    Connect { username: Some("alice"), password: Some(b"hers"), ..connect("c") }
}

fn redirect(status: u16, to: &str) -> String {
    format!("HTTP/1.1 {status} Moved\r\nLocation: {to}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
}

/// Starts a service with TLS that has one answer. Returns its address, its certificate, and the heads of its requests.
fn secure_service(answer: String) -> (String, String, Receiver<String>) {
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
    let key = PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
    let config = ServerConfig::builder_with_provider(tls_cryptography())
        .with_safe_default_protocol_versions()
        .expect("versions that there are")
        .with_no_client_auth()
        .with_single_cert(vec![made.cert.der().clone()], key);
    let config = Arc::new(config.expect("a key"));
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("https://{}/keys", listener.local_addr().expect("bound"));
    let (sender, heads) = channel();
    std::thread::spawn(move || {
        for socket in listener.incoming().flatten() {
            let mut stream = StreamOwned::new(ServerConnection::new(config.clone()).expect("TLS"), socket);
            let lines = BufReader::new(&mut stream).lines().map_while(Result::ok);
            let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
            // The test may have ended.
            let _ = (sender.send(head.join("\n").to_ascii_lowercase()), stream.write_all(answer.as_bytes()));
        }
    });
    (url, made.cert.pem(), heads)
}

#[test]
fn keys_are_fetched_behind_a_redirect_and_the_credential_stays_behind() {
    let keys =
        r#"{"keys": [{"kty": "OKP", "crv": "Ed25519", "x": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"}]}"#;
    let (url, certificate, heads) = secure_service(ok(keys));
    let named = Service::start(move |_| redirect(301, &url));
    let files = Directory::new("redirected-keys");
    let node = Launch::new("n1")
        .environment("SSL_CERT_FILE", &files.write("ca.pem", &certificate))
        .flag("--jwt-key-url", &named.url)
        .flag("--jwt-key-header-file", &files.write("headers", "X-API-Key: sesame"))
        .start();
    node.logs(&["jwt_key_url has 1 Ed25519 public key"]);
    assert!(named.last_head().contains("x-api-key: sesame"));
    let head = heads.recv_timeout(PATIENCE).expect("a request");
    assert!(head.contains("user-agent: rumormq/") && !head.contains("sesame"), "{head}");
}

#[test]
fn each_service_gets_its_own_credential_and_no_other_server_does() {
    let allow = |_: &str| ok(r#"{"result": "allow"}"#);
    let (auth, acl, other) = (Service::start(allow), Service::start(allow), Service::start(allow));
    let files = Directory::new("service-headers");
    let (of_auth, of_acl) =
        (files.write("auth", "Authorization: Bearer sesame-1"), files.write("acl", "X-Key: sesame-2"));
    let flags = [
        ("--auth-url", &auth.url),
        ("--auth-header-file", &of_auth),
        ("--acl-url", &acl.url),
        ("--acl-header-file", &of_acl),
    ];
    let node = flags.iter().fold(Launch::new("n1"), |launch, (name, value)| launch.flag(name, value)).start();
    let mut client = Client::connect(node.mqtt_addr(), alice());
    client.sends(Packet::Publish(publish(1, Q1, "a", "x")));
    client.gets("PUBACK 1 0x10");
    assert!(
        auth.last_head().contains("authorization: bearer sesame-1") && !auth.last_head().contains("sesame-2")
    );
    assert!(acl.last_head().contains("x-key: sesame-2") && !acl.last_head().contains("sesame-1"));

    files.write("auth", "Authorization: Bearer sesame-3");
    reload(&node);
    let elsewhere = other.url.clone();
    auth.answers(move |_| redirect(307, &elsewhere));
    Client::start(node.mqtt_addr(), alice()).is_closed();
    node.logs(&["it redirects to another server"]);
    assert!(auth.last_head().contains("sesame-3") && other.last_head().is_empty());
    assert!(!node.log().contains("sesame"));

    let check = |flags: &[(&str, &String)]| {
        let mut check = std::process::Command::new(env!("CARGO_BIN_EXE_rumormq"));
        let output = check.arg("check").args(flags.iter().flat_map(|(name, value)| [*name, value])).output();
        let output = output.expect("it runs");
        let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(!said.contains("sesame"), "{said}");
        output.status.success()
    };
    assert!(check(&flags));
    files.write("auth", "sesame");
    assert!(!check(&flags));
    assert!(!check(&[("--auth-url", &"https://broker:sesame@127.0.0.1/".to_owned())]));
}
