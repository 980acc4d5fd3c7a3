//! Clients, services and peers that are not what they say.

use std::net::UdpSocket;

use rcgen::KeyPair;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use rumormq::admin::view::MemberState;
use rumormq::codec::packet::Connect;
use serde_json::json;
use support::client::{Client, connect};
use support::directory::Directory;
use support::processes::{Launch, PATIENCE, awaits};
use support::service::{Service, ok};
use support::tokens::{hs256, token};

use crate::abuse::stand::{endures, launch};

#[test]
#[ignore = "slow"]
fn tokens_that_are_wrong_expired_unsigned_or_signed_with_the_public_key() {
    let files = Directory::new("abuse-tokens");
    let (key, random) =
        (KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key"), SystemRandom::new());
    let public = key.public_key_pem();
    let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &key.serialize_der(), &random);
    let key = key.expect("a key of this kind");
    let sign = |text: &[u8]| key.sign(&random, text).expect("a signature").as_ref().to_vec();
    let node = launch()
        .flag("--jwt-key-file", &files.write("key", &public))
        .flag("--allow-anonymous", "true")
        .start();
    let alice = json!({"sub": "alice"});
    let tokens = [
        token(&json!({"alg": "ES256"}), &json!({"sub": "alice", "exp": 1}), sign),
        token(&json!({"alg": "ES256"}), &alice, |_| sign(b"another text")),
        token(&json!({"alg": "none"}), &alice, |_| Vec::new()),
        token(&json!({"alg": "HS256"}), &alice, hs256(public.as_bytes())),
    ];
    let rounds = endures(&node, 32, || {
        for number in 0..2000 {
            let token = &tokens[number % tokens.len()];
            let connect =
                Connect { username: Some("alice"), password: Some(token.as_bytes()), ..connect("c") };
            Client::start(node.mqtt_addr(), connect).gets("CONNACK 0x86");
        }
    });
    assert_eq!(node.metric("auth_total", &["result=\"wrong_token\""]), 2000.0 * rounds);
    // The log has one line a second about tokens. The first one is about the first token.
    node.logs(&["its JWT has expired", "client=\"c\"", "peer=127.0.0.1"]);
}

/// Clients of one listener depend on a service, and those of the other one do not.
#[test]
fn a_service_that_hangs_lies_or_answers_with_a_megabyte() {
    let hang = |_: &str| {
        std::thread::sleep(PATIENCE);
        String::new()
    };
    let service = Service::start(hang);
    let files = Directory::new("abuse-service");
    let config = format!(
        "[access]\nauth_url = '{}'\nauth_timeout = '300ms'\nauthenticators = []\n\
         [[listener]]\nname = 'asked'\nprotocol = 'mqtt'\naddress = '127.0.0.1:0'\nauthenticators = ['http']\n",
        service.url
    );
    let node = launch()
        .flag("--config", &files.write("rumormq.toml", &config))
        .flag("--allow-anonymous", "true")
        .start();
    let refuses = |clients: usize| {
        let start = |_| {
            let connect = Connect { username: Some("alice"), password: Some(b"secret"), ..connect("") };
            Client::start(node.listener("asked"), connect)
        };
        let clients: Vec<Client> = (0..clients).map(start).collect();
        for mut client in clients {
            client.is_closed();
        }
    };
    endures(&node, 64, || {
        service.answers(hang);
        refuses(200);
        for lie in ["{\"result\": \"perhaps\"}", "[[[[", "allow"] {
            service.answers(|_| ok(lie));
            refuses(50);
        }
        service.answers(|_| ok(&format!("{{\"result\": \"allow\", \"x\": \"{}\"}}", "x".repeat(1 << 20))));
        refuses(200);
    });
    assert!(node.metric("auth_total", &["result=\"no_service\""]) > 0.0);
    node.logs(&["the service at auth_url is unreachable"]);
}

/// A datagram of a real member is recorded, and sent again: as it was, and with a changed byte.
#[test]
#[ignore = "slow"]
fn gossip_that_is_replayed_or_forged() {
    const COOKIE: &str = "the cookie of this cluster";
    let node = launch().cookie(COOKIE).start();
    let recorder = UdpSocket::bind("127.0.0.1:0").expect("a port");
    recorder.set_read_timeout(Some(PATIENCE)).expect("a timeout");
    let seed = recorder.local_addr().expect("bound");
    // A node that waits for its cluster sends no gossip, so this one founds its own.
    let files = Directory::new("abuse-gossip");
    let stranger =
        Launch::new("n2").cookie(COOKIE).flag("--new-cluster", "true").flag("--data-dir", &files.path("n2"));
    let stranger = stranger.flag("--join-grace", "100ms").join(seed).start();
    let mut datagram = [0; 2048];
    let length = recorder.recv(&mut datagram).expect("it looks for its cluster");
    drop(stranger);
    let send = |bytes: &[u8]| {
        recorder.send_to(bytes, node.cluster_addr()).expect("sent");
    };
    // A node that is alone begins to gossip at the first datagram, and drops those that arrive meanwhile.
    awaits("the node reads gossip", PATIENCE, || {
        send(&datagram[..length]);
        node.metric("gossip_rejected_total", &[]) > 0.0
    });
    endures(&node, 32, || {
        for number in 0..10_000 {
            send(&datagram[..length]);
            let mut forged = datagram[..length].to_vec();
            forged[number % length] ^= 1;
            send(&forged);
        }
    });
    awaits("they are refused", PATIENCE, || node.metric("gossip_rejected_total", &[]) > 100.0);
    for reason in ["replay", "wrong_key"] {
        node.logs(&["gossip datagram refused", &format!("address={seed}"), reason]);
    }
    // The first copy is as good as the recorded datagram, so the node may know its sender. The others do not revive it.
    let members = node.cluster().members;
    let alive: Vec<&str> = members
        .iter()
        .filter(|member| member.state == MemberState::Alive)
        .map(|member| &*member.name)
        .collect();
    assert_eq!(alive, ["n1@127.0.0.1"]);
}

#[test]
#[ignore = "slow"]
fn http_requests_without_a_token() {
    let files = Directory::new("abuse-http");
    let token = files.write("token", "the-token-for-changes");
    let node = launch().flag("--http-token-file", &token).start();
    let rounds = endures(&node, 32, || {
        for _ in 0..1000 {
            assert_eq!(node.delete("/api/v1/clients/well-behaved"), 401);
            assert_eq!(node.post("/api/v1/bans"), 401);
        }
    });
    assert_eq!(node.metric("http_refused_total", &[]), 2000.0 * rounds);
    node.logs(&["HTTP request refused", "address=127.0.0.1", "path=\"/api/v1/bans\""]);
}
