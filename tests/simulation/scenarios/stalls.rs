//! Publishers do not wait for a stream that cannot send.

use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::scenarios::laws::{gets, leave_session, lost, publish, stop};
use crate::scenarios::rules::lasting;

#[test]
#[ignore = "slow"]
fn a_publisher_does_not_wait_behind_a_backlog_that_cannot_be_read() {
    isolated(|seed| {
        // After a restart, the backlog is that of an earlier start.
        for restarts in [false, true] {
            let script = &mut Script::new(seed, 2, |config| config.backlog_memory = 200 << 10);
            leave_session(script, 2, "c", "t");
            stop(script, 2);
            publish(script, 1, "t", 0..1000);
            script.nodes.world.run(2000);
            if restarts {
                stop(script, 1);
                script.start(1);
            }
            script.nodes.world.disk(1).failing_reads = u32::MAX;
            script.nodes.start(2);
            script.nodes.world.run(3000);
            let began = script.nodes.world.now();
            publish(script, 1, "t", 1000..1001);
            let waited = script.nodes.world.now() - began;
            assert!(waited < 500, "{waited} ms, restarts: {restarts}");
            assert!(std::mem::take(&mut script.nodes.world.disk(1).failing_reads) < u32::MAX);
            script.awaits("the node is ready", 3 * SOON, |script| script.nodes.is_ready(2));
            let client = script.connect(2, lasting("c"));
            gets(script, &client, 0..1001, 4 * SOON);
            assert_eq!(lost(script, ""), 0);
        }
    });
}

#[test]
fn a_puback_waits_one_second_for_a_silent_node() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let other = if script.keeper_of(1) == 2 { 3 } else { 2 };
        let (subscriber, publisher) = (script.client(other, "s"), script.client(1, "p"));
        script.subscribe(&subscriber, "t");
        script.nodes.world.pause(other);
        let began = script.nodes.world.now();
        script.publish(&publisher, "t", "0", false);
        let waited = script.nodes.world.now() - began;
        assert!((900..1500).contains(&waited), "{waited} ms");
    });
}
