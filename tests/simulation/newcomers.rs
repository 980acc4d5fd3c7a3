//! After an outage of all nodes, the first to start is one that had been down before, and has missed a member and a group.

use crate::isolation::isolated;
use crate::kills::kill;
use crate::laws::{gets, leave_session, lost, publish, stop};
use crate::rules::lasting;
use crate::script::{SOON, Script};

/// The node takes messages alone, `meanwhile` happens, and the others start. Both newcomers get all messages, once.
fn newcomers_miss_nothing(meanwhile: fn(&mut Script)) {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        stop(script, 3);
        script.start(4);
        leave_session(script, 4, "c", "a");
        leave_session(script, 4, "worker", "$share/g/a");
        [1, 2, 4].into_iter().for_each(|node| script.nodes.world.kill(node));
        script.start(3);
        publish(script, 3, "a", 0..2000);
        meanwhile(script);
        [1, 2, 4].into_iter().for_each(|node| {
            if !script.nodes.world.is_running(node) {
                script.nodes.start(node)
            }
        });
        script.awaits("all are ready", 6 * SOON, |script| (1..=4).all(|node| script.nodes.is_ready(node)));
        script.await_converged(6 * SOON);
        script.nodes.world.run(2 * SOON);
        publish(script, 3, "a", 2000..2010);
        let client = script.connect(4, lasting("c"));
        gets(script, &client, 0..2010, 2 * SOON);
        let worker = script.connect(4, lasting("worker"));
        gets(script, &worker, 0..2010, 2 * SOON);
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
fn all_others_start_together() {
    newcomers_miss_nothing(|_| {});
}

#[test]
fn a_third_node_tells_of_the_newcomers() {
    newcomers_miss_nothing(|script| {
        script.start(1);
        script.nodes.world.run(2 * SOON);
    });
}

#[test]
fn the_node_is_killed_before_it_meets_the_newcomers() {
    newcomers_miss_nothing(|script| kill(script, &[3]));
}

#[test]
fn no_later_start_waits_for_a_member_that_has_left_while_the_node_was_down() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        stop(script, 1);
        assert!(script.nodes.leave(3, true));
        script.awaits("the node leaves", 10 * SOON, |script| !script.nodes.world.is_running(3));
        script.nodes.remove(3);
        script.start(1);
        script.nodes.world.run(SOON);
        kill(script, &[1, 2]);
        script.await_converged(2 * SOON);
    });
}
