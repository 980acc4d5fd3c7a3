//! Brokers that hang up on a packet, and network links that break.

use rumormq::codec::packet::Packet;
use support::client::{Q0, Q1, Q2};
use support::processes::awaits;

use crate::bridge::site::{LONG, SYNC, await_retained, retain, send, until, watcher, with_both_versions};

#[test]
#[ignore = "needs mosquitto"]
fn a_message_that_is_too_large_there_blocks_nothing() {
    with_both_versions("too-large", "max_packet_size 1000", &[("t/#", "out", 2)], |site| {
        let mut far = watcher(site.far(), "t/#");
        send(site.near(), Q2, "t/large", &"x".repeat(2000));
        send(site.near(), Q1, "t/small", "first");
        send(site.near(), Q2, "t/small", "second");
        assert_eq!(until(&mut far, "second"), ["first"]);
        awaits("it is counted", LONG, || site.dropped("set_aside") + site.dropped("too_large") == 1.0);
        site.node.logs(&["t/large", "bytes=20"]);
        site.await_lost(1);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn a_message_that_is_too_large_here_blocks_nothing() {
    with_both_versions("too-large-here", "", &SYNC, |site| {
        site.sync();
        let mut near = watcher(site.near(), "sync/in");
        send(site.far(), Q1, "sync/in", &"x".repeat(2 << 20));
        send(site.far(), Q1, "sync/in", "small");
        assert_eq!(until(&mut near, "small"), [""; 0]);
        site.await_lost(1);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn a_broker_without_retained_messages_gets_them_as_plain_ones() {
    with_both_versions("no-retain", "retain_available false", &[("t/#", "out", 1)], |site| {
        let mut far = watcher(site.far(), "t/#");
        retain(site.near(), Q1, "t/1", "retained");
        send(site.near(), Q1, "t/2", "plain");
        assert_eq!(until(&mut far, "plain"), ["retained"]);
    });
}

/// The catch-up would send it on each connection.
#[test]
#[ignore = "needs mosquitto"]
fn a_refused_retained_message_with_qos_0_blocks_nothing() {
    with_both_versions("refused-qos-0", "", &[("r/#", "out", 0), SYNC[0], SYNC[1]], |site| {
        site.line
            .hangs_up_on(|packet, _| matches!(packet, Packet::Publish(publish) if publish.payload == b"bad"));
        retain(site.near(), Q0, "r/bad", "bad");
        retain(site.near(), Q0, "r/good", "good");
        awaits("it is named", LONG, || site.node.has_logged(&["hangs up on a message", "r/bad"]));
        await_retained(site.far(), &[("r/good", "good")]);
        site.sync();
        awaits("it is set aside", LONG, || site.dropped("set_aside") == 1.0);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn a_broker_that_takes_few_filters_at_once_gets_all() {
    let filters: Vec<String> = (0..20).map(|n| format!("r/{n}")).collect();
    let topics: Vec<_> = filters.iter().map(|filter| (filter.as_str(), "in", 1)).collect();
    with_both_versions("many-filters", "", &SYNC, |site| {
        site.stop();
        site.line.hangs_up_on(
            |packet, _| matches!(packet, Packet::Subscribe(request) if request.filters.len() > 8),
        );
        filters.iter().for_each(|topic| retain(site.far(), Q1, topic, topic));
        site.start_with(&topics);
        let all: Vec<_> = filters.iter().map(|topic| (topic.as_str(), topic.as_str())).collect();
        await_retained(site.near(), &all);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn a_filter_that_the_broker_hangs_up_on_blocks_no_other() {
    with_both_versions("bad-filter", "", &SYNC, |site| {
        site.stop();
        site.line.hangs_up_on(
            |packet, _| matches!(packet, Packet::Subscribe(request) if request.filters.iter().any(|it| it.0 == "no/#")),
        );
        site.start_with(&[("no/#", "in", 1), SYNC[0], SYNC[1]]);
        site.sync();
        site.node.logs(&["refuses a subscription", "no/#", "hangs up"]);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn a_line_that_breaks_often_loses_nothing() {
    with_both_versions("bad-line", "", &[("t", "out", 1)], |site| {
        let mut far = watcher(site.far(), "t");
        let large = "x".repeat(3000);
        // No connection carries the large message.
        site.line.hangs_up_on(|_, bytes| bytes > 2000);
        send(site.near(), Q1, "t", &large);
        send(site.near(), Q1, "t", "small");
        awaits("many breaks", LONG, || site.line.hang_ups() >= 16);
        site.line.heal();
        assert_eq!(until(&mut far, "small"), [large]);
    });
}
