//! The bytes between nodes by purpose, and the sign that the network is the bottleneck.

use crate::isolation::isolated;
use crate::laws::{leave_session, publish};
use crate::script::{SOON, Script};
use crate::sites::two_sites;
use crate::world::{HostId, Line};

fn sent(script: &mut Script, node: HostId, purpose: &str) -> f64 {
    script.nodes.labelled(node, "cluster_sent_bytes_total", purpose).expect("the node runs")
}

fn has_bottleneck(script: &mut Script) -> bool {
    script.nodes.metric(1, "network_bottleneck").expect("the node runs") > 0.0
}

fn set_line(script: &mut Script, line: Line) {
    script.nodes.world.network().lines.extend([((1, 2), line), ((2, 1), line)]);
}

#[test]
fn an_origin_and_a_relay_count_each_message_once() {
    isolated(|seed| {
        let script = &mut Script::wired(seed, 3, |low, high| low + 1 == high);
        let (publisher, _subscriber) = (script.client(1, "p"), script.subscriber(3, "s", "a"));
        (0..10).for_each(|_| script.publish(&publisher, "a", &"x".repeat(10_000), false));
        for node in [1, 2] {
            let messages = sent(script, node, "messages");
            assert!((100_000.0..110_000.0).contains(&messages), "{messages} on {node}");
            for purpose in ["membership", "repair", "replicas"] {
                assert!(sent(script, node, purpose) > 0.0, "{purpose} on {node}");
            }
        }
    });
}

#[test]
#[ignore = "slow"]
fn the_bytes_of_a_wan_link_are_counted_after_compression() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        leave_session(script, 2, "s", "a");
        script.nodes.world.run(SOON);
        publish(script, 1, "a", 0..100);
        script.nodes.world.run(SOON);
        let line = script.nodes.metric(1, "line_sent_bytes_total").expect("the node runs");
        let [all, messages] = ["", "messages"].map(|purpose| sent(script, 1, purpose));
        assert!(0.0 < messages && messages < line && line <= all, "{messages}, {line}, {all}");
    });
}

#[test]
#[ignore = "slow"]
fn a_lossy_radio_is_the_bottleneck_only_while_it_is_overloaded() {
    isolated(|seed| {
        let script =
            &mut Script::new(seed, 2, |it| it.puback_timeout = std::time::Duration::from_millis(100));
        let (publisher, _subscriber) = (script.client(1, "p"), script.subscriber(2, "s", "a"));
        set_line(script, Line { delay: 20, loss: 0.1, rate: 19 });
        let mut publishes = |bytes: usize| {
            script.publish(&publisher, "a", &"x".repeat(bytes), false);
            script.nodes.world.run(250);
            has_bottleneck(script)
        };
        assert!(!(0..240).any(|_| publishes(100)));
        assert!((0..240).any(|_| publishes(10_000)));
        set_line(script, Line::LAN);
        script.awaits("the queue is gone", 60_000, |it| !has_bottleneck(it));
    });
}
