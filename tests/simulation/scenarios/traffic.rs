//! The bytes between nodes by purpose.

use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::harness::world::HostId;
use crate::scenarios::laws::{leave_session, publish};
use crate::scenarios::sites::two_sites;

fn sent(script: &mut Script, node: HostId, purpose: &str) -> f64 {
    script.nodes.labelled(node, "cluster_sent_bytes_total", purpose).expect("the node runs")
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
