//! More QoS 2 messages at a time than their target takes.

use rumormq::codec::Packet;
use support::client::{Q2, publish};

use crate::bridge::mock::{MockSite, serves};
use crate::bridge::site::{send, until, watcher, with_both_versions};

#[test]
#[ignore = "needs mosquitto"]
fn mosquitto_with_its_default_window_gets_a_whole_backlog() {
    with_both_versions("burst", "max_inflight_messages 20", &[("t", "out", 2)], |site| {
        let mut far = watcher(site.far(), "t");
        site.cut();
        (0..60).for_each(|number| send(site.near(), Q2, "t", &number.to_string()));
        site.line.heal();
        (0..60).for_each(|number| _ = until(&mut far, &number.to_string()));
    });
}

#[test]
fn a_broker_that_exceeds_the_receive_maximum_keeps_its_connection() {
    let mut site = MockSite::start("exceeds", 5, &[("t", "in", 2)]);
    let (mut bridge, _) = site.accept();
    (1..=1500).for_each(|id| bridge.sends(Packet::Publish(publish(id, Q2, "t", &id.to_string()))));
    let mut received = 0;
    while received < 1500 {
        match bridge.frame().expect("the connection is open").packet() {
            Packet::PubRec(ack) if !ack.reason.is_error() => received += 1,
            other => assert!(serves(&mut bridge, &other, 5), "{other:?}"),
        }
    }
}
