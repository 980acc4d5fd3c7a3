//! The connections that follow a restart or an outage.

use std::collections::BTreeSet;
use std::time::Duration;

use rumormq::codec::packet::{Packet, Publish, ReasonCode};
use support::client::{Q1, Q2, publish};
use support::processes::{Launch, awaits, free_address};

use crate::bridge::mock::{MockSite, answer, expects, serves};
use crate::bridge::scenarios::File;
use crate::bridge::site::{LONG, await_retained, send, table};

/// Only the session there knows that the message has arrived.
#[test]
fn a_restart_keeps_the_session_of_a_bridge_that_only_sends() {
    let mut site = MockSite::start("only-out", 5, &[("t", "out", 2)]);
    let (mut bridge, _) = site.accept();
    send(site.node.mqtt_addr(), Q2, "t", "once");
    let id = expects(&mut bridge, "once");
    site.node.terminate();
    site.node.wait();
    site.node.restart();
    let (mut bridge, has_session) = site.accept();
    assert_eq!(expects(&mut bridge, "once"), id);
    assert!(has_session, "the message arrives twice");
    // EMQX answers a repetition in this way.
    bridge.sends(Packet::PubRec(answer(id, ReasonCode::PacketIdentifierInUse)));
    while let frame = bridge.frame().expect("open")
        && !matches!(frame.packet(), Packet::PubRel(_))
    {
        assert!(serves(&mut bridge, &frame.packet(), 5), "{:?}", frame.packet());
    }
}

/// The other broker has queued its retained message behind a backlog, of which it sends one message for each PUBACK.
fn keeps_values_during_a_backlog(version: u8) {
    let mut site = MockSite::start(&format!("backlog-{version}"), version, &[("r/#", "in", 1)]);
    let (mut bridge, _) = site.accept();
    bridge.sends(Packet::Publish(Publish { retain: true, ..publish(1, Q1, "r/value", "valid") }));
    await_retained(site.node.mqtt_addr(), &[("r/value", "valid")]);
    drop(bridge);

    let (mut bridge, _) = site.accept();
    (1..=20)
        .for_each(|id| bridge.sends(Packet::Publish(publish(id, Q1, "r/reading", &format!("first {id}")))));
    // The bridge sends a PINGREQ at the end of each wait for retained messages.
    let (mut pings, mut sent, mut sent_after) = (0, 0, 0);
    while sent_after < 60 {
        let frame = bridge.frame().expect("open");
        pings += u32::from(matches!(frame.packet(), Packet::PingReq));
        if let Packet::PubAck(ack) = frame.packet() {
            std::thread::sleep(Duration::from_millis(5));
            bridge.sends(Packet::Publish(publish(ack.packet_id.get(), Q1, "r/reading", &sent.to_string())));
            (sent, sent_after) = (sent + 1, sent_after + u32::from(pings >= 4));
        }
        serves(&mut bridge, &frame.packet(), version);
    }
    assert_eq!(crate::bridge::site::retained(site.node.mqtt_addr()).len(), 1, "the value is cleared");

    // The backlog ends without the value.
    std::thread::spawn(move || {
        while let Some(frame) = bridge.frame() {
            serves(&mut bridge, &frame.packet(), version);
        }
    });
    await_retained(site.node.mqtt_addr(), &[]);
}

#[test]
#[ignore = "slow"]
fn a_long_backlog_of_5_0_clears_no_retained_value() {
    keeps_values_during_a_backlog(5);
}

#[test]
#[ignore = "slow"]
fn a_long_backlog_of_3_1_1_clears_no_retained_value() {
    keeps_values_during_a_backlog(4);
}

#[test]
fn bridges_that_fail_together_try_again_at_different_times() {
    let (address, names) = (free_address(), ["b0", "b1", "b2", "b3"]);
    let named = |name| table(address, 5, &[("t", "out", 1)]).replace("\"b\"", &format!("\"{name}\""));
    let file = File::new("jitter", &names.map(named).join("\n"));
    let node = Launch::new("n1").flag("--config", &file.path()).start();
    let first_pause = |name: &str| {
        let log = node.log();
        let line =
            log.lines().find(|line| line.contains(&format!("\"{name}\"")) && line.contains("retry_in="))?;
        line.split_whitespace().find(|word| word.starts_with("retry_in=")).map(str::to_owned)
    };
    awaits("all have failed", LONG, || names.iter().all(|name| first_pause(name).is_some()));
    let pauses: BTreeSet<_> = names.into_iter().filter_map(first_pause).collect();
    assert!(pauses.len() > 1, "{pauses:?}");
}
