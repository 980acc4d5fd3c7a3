//! Clean sessions, state topics, pinned certificates and the bridge bit.

use std::io::Read;
use std::process::Command;

use rumormq::codec::Packet;
use support::client::{Q1, Q2, publish};
use support::needs::has_program;
use support::processes::{Launch, awaits, free_address};

use crate::bridge::mock::{MockSite, serves};
use crate::bridge::mosquitto::Mosquitto;
use crate::bridge::site::{
    Directory, LONG, SYNC, await_retained, send, table, until, watcher, with_both_versions,
};

#[test]
#[ignore = "needs mosquitto"]
fn a_clean_session_keeps_no_commands_during_an_outage() {
    let topics = [("down", "in", 1), ("up", "out", 1), SYNC[0], SYNC[1]];
    with_both_versions("clean", "", &topics, |site| {
        for (keys, kept) in
            [("clean_session = true", 3), ("clean_session = true\nlocal_clean_session = true", 0)]
        {
            site.stop();
            site.start_with_keys(
                &topics,
                &format!("{keys}\nlocal_state_topic = 'r/state'\nremote_state_topic = 'r/state'"),
            );
            let (mut near, mut far) = (watcher(site.near(), "down"), watcher(site.far(), "up"));
            let await_state =
                |state| [site.near(), site.far()].map(|side| await_retained(side, &[("r/state", state)]));
            await_state("1");
            site.cut();
            await_state("0");
            for _ in 0..3 {
                send(site.far(), Q1, "down", "stale");
                send(site.near(), Q1, "up", "stale");
            }
            site.line.heal();
            await_state("1");
            // A subscription is new with each connection.
            let arrives = |to: &mut support::client::Client, from, topic| {
                let mut before = Vec::new();
                awaits("a new message arrives", LONG, || {
                    send(from, Q1, topic, "fresh");
                    let frame = to.frame_until(std::time::Instant::now() + LONG / 300).ok().flatten();
                    before.extend(
                        frame.map(|it| matches!(it.packet(), Packet::Publish(it) if it.payload == b"stale")),
                    );
                    before.last() == Some(&false)
                });
                before.len() - 1
            };
            assert_eq!(
                (arrives(&mut near, site.far(), "down"), arrives(&mut far, site.near(), "up")),
                (0, kept),
                "{keys}"
            );
            site.await_lost(0);
        }
    });
}

#[test]
fn a_new_session_of_the_other_broker_may_use_a_packet_identifier_again() {
    let mut site = MockSite::start("anew", 5, &[("t", "in", 2)]);
    let mut near = watcher(site.node.mqtt_addr(), "t");
    for payload in ["first", "second"] {
        site.has_session = false;
        let (mut bridge, _) = site.accept();
        bridge.sends(Packet::Publish(publish(1, Q2, "t", payload)));
        while bridge.frame().is_some_and(|frame| serves(&mut bridge, &frame.packet(), 5)) {}
        until(&mut near, payload);
    }
}

#[test]
fn connections_that_are_closed_without_an_answer_do_not_turn_the_bridge_bit_off() {
    // Each attempt has two connections, of which the first asks whether this is a RumorMQ.
    for closed in 1..=6 {
        let mut site = MockSite::start(&format!("bit-{closed}"), 4, &[("#", "both", 1)]);
        for _ in 0..closed {
            let _ = site.next_stream().read(&mut [0; 1000]);
        }
        let level = loop {
            let (mut bridge, _) = site.accept();
            if matches!(bridge.frame().expect("open").packet(), Packet::Subscribe(_)) {
                break site.last_level;
            }
        };
        assert_eq!(level, 0x84, "after {closed} closed connections");
    }
}

#[test]
#[ignore = "needs mosquitto"]
fn a_certificate_that_the_usual_check_refuses_can_be_pinned() {
    if !has_program("mosquitto") {
        return;
    }
    let dir = Directory(
        std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("pinned-{}", std::process::id())),
    );
    std::fs::create_dir_all(&dir.0).expect("a writable directory");
    let path = |name: &str| dir.0.join(name).display().to_string();
    for name in ["own", "other"] {
        let words = format!(
            "req -x509 -newkey rsa:2048 -nodes -subj /CN=raspberrypi -keyout {name}.key -out {name}.pem"
        );
        assert!(
            Command::new("openssl")
                .args(words.split(' '))
                .current_dir(&dir.0)
                .output()
                .expect("it comes with Mosquitto")
                .status
                .success()
        );
    }
    let secure = free_address();
    let lines = format!(
        "listener {} 127.0.0.1\ncertfile {}\nkeyfile {}",
        secure.port(),
        path("own.pem"),
        path("own.key")
    );
    let _far = Mosquitto::start("pinned", &lines);
    for (keys, words) in [
        (format!("tls_pinned_file = '{}'", path("own.pem")), "bridge connected"),
        (format!("tls_pinned_file = '{}'", path("other.pem")), "none of those in tls_pinned_file"),
        (format!("tls_ca_file = '{}'", path("own.pem")), "pin it with tls_pinned_file"),
        (
            format!("tls_ca_file = '{}'\ntls_common_name = true", path("own.pem")),
            "pin it with tls_pinned_file",
        ),
        (format!("tls_ca_file = '{}'\ntls_insecure = true", path("own.pem")), "bridge connected"),
    ] {
        std::fs::write(path("rumormq.toml"), format!("{}\n{keys}", table(secure, 5, &[("t", "out", 1)])))
            .expect("a writable directory");
        let node = Launch::new("n1").flag("--config", &path("rumormq.toml")).start();
        node.logs(&[words]);
        assert_eq!(node.has_logged(&["WARN", "has tls_insecure"]), keys.contains("tls_insecure"));
    }
}
