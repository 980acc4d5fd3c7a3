//! Topics and bridges that are removed from the configuration.

use support::client::{Client, Q1, lasting, options, publish};
use support::processes::{Launch, await_converged, awaits, free_address};

use crate::bridge::scenarios::{File, client};
use crate::bridge::site::{LONG, SYNC, Site, send, table, until, watcher, with_both_versions};

/// Publishes more messages than a queue takes by default.
fn flood(broker: std::net::SocketAddr, topic: &str) {
    let mut publisher = client(broker, "");
    (1..=1100).for_each(|id| publisher.publishes(publish(id, Q1, topic, "flood")));
}

#[test]
#[ignore = "slow"]
fn a_removed_topic_leaves_the_queue_here() {
    with_both_versions("removed-out", "", &[("old/#", "out", 1), ("kept", "out", 1)], |site| {
        let mut far = watcher(site.far(), "kept");
        site.cut();
        send(site.near(), Q1, "kept", "before");
        flood(site.near(), "old/1");
        site.stop();
        site.start_with(&[("kept", "out", 1)]);
        assert_eq!(site.node.metric("subscriptions", &[]), 1.0);
        flood(site.near(), "old/1");
        send(site.near(), Q1, "kept", "after");
        site.line.heal();
        assert_eq!(until(&mut far, "after"), ["before"]);
        site.node.logs(&["WARN", "no longer go out", "messages="]);
        site.await_lost(1100);
        site.stop();
        site.start_with(&[("kept", "in", 1)]);
        assert_eq!(site.node.metric("subscriptions", &[]), 0.0);
    });
}

const WITH_OLD: [(&str, &str, u8); 3] = [("old/+/x/#", "in", 1), SYNC[0], SYNC[1]];

/// Checks that a message which follows a flood of the removed topic arrives after an outage.
fn survives_a_flood(site: &Site) {
    let mut near = watcher(site.near(), "sync/in");
    site.cut();
    flood(site.far(), "old/2/x/z");
    send(site.far(), Q1, "sync/in", "wanted");
    site.line.heal();
    site.await_up(true);
    site.sync();
    send(site.far(), Q1, "sync/in", "end");
    assert!(until(&mut near, "end").contains(&"wanted".to_owned()), "the message is lost");
}

#[test]
#[ignore = "slow"]
fn a_removed_topic_leaves_the_session_there() {
    with_both_versions("removed-in", "", &WITH_OLD, |site| {
        site.sync();
        let mut near = Client::connect(site.near(), lasting("near", 1000));
        near.subscribes(&[("sync/in", options(Q1))], "0x01");
        site.stop();
        send(site.far(), Q1, "sync/in", "waited");
        site.start_with(&SYNC);
        until(&mut Client::connect(site.near(), lasting("near", 1000)), "waited");
        site.sync();
        survives_a_flood(site);
    });
}

/// So it is without a data directory, and with one of a version that had no such file.
#[test]
#[ignore = "slow"]
fn a_removed_topic_is_found_without_the_file_of_the_bridge() {
    with_both_versions("removed-unknown", "", &WITH_OLD, |site| {
        site.sync();
        site.stop();
        let _ = std::fs::remove_file(site.dir.0.join("bridge-b.json"));
        send(site.far(), Q1, "old/1/x/y", "tells");
        site.start_with(&SYNC);
        site.sync();
        survives_a_flood(site);
    });
}

#[test]
#[ignore = "slow"]
fn a_removed_bridge_keeps_no_further_messages() {
    with_both_versions("removed-bridge", "", &SYNC, |site| {
        let mut far = watcher(site.far(), "sync/out");
        site.cut();
        send(site.near(), Q1, "sync/out", "waited");
        site.stop();
        site.start_with(&[]);
        assert_eq!(site.node.metric("subscriptions", &[]), 0.0);
        site.node.logs(&["WARN", "no longer configured", "messages=1"]);
        site.node.logs(&["WARN", "remove its session there", "bridge-b-n1"]);
        site.stop();
        site.line.heal();
        site.start_with(&SYNC);
        until(&mut far, "waited");
        site.sync();
        site.stop();
        site.start_with(&[]);
        assert_eq!(site.node.metric("sessions", &[]), 0.0);
    });
}

#[test]
fn a_removed_bridge_ends_if_another_node_has_its_session() {
    let file = File::new("removed-elsewhere", &table(free_address(), 5, &[("t", "out", 1)]));
    let other = Launch::new("n2").start();
    let mut node = Launch::new("n1").flag("--config", &file.path()).join(other.cluster_addr()).start();
    await_converged(&[&node, &other]);
    awaits("the other node has a copy", LONG, || node.metric("session_copies", &[]) == 2.0);
    // On the session's own node, the acknowledgement says that the replica has the message.
    send(node.mqtt_addr(), Q1, "t", "waits");
    node.kill();
    node.wait();
    std::fs::write(file.path(), "").expect("a file");
    node.restart();
    node.logs(&["WARN", "no longer configured", "messages=1"]);
    awaits("no route", LONG, || node.routes().is_empty() && other.routes().is_empty());
}
