//! A client finds its session as it has left it, wherever the holdings of that session are.

use crate::harness::isolation::isolated;
use crate::harness::operator::MONTH;
use crate::harness::script::{SOON, Script};
use crate::harness::world::Contents;
use crate::scenarios::laws::{gets, leave_session, publish, stop};
use crate::scenarios::rules::lasting;

#[test]
fn a_session_from_a_copy_moves_on_although_its_claim_is_ahead_of_all_clocks() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        script.nodes.world.set_clock(2, MONTH);
        let client = script.connect(2, lasting("d"));
        script.nodes.world.set_clock(2, 0);
        script.subscribe(&client, "a");
        script.nodes.world.run(SOON);
        script.nodes.world.power_off(2);
        script.nodes.world.kill(1);
        script.start(1);
        assert!(script.connect(1, lasting("d")).had_session);
        script.nodes.world.disk(2).restore(Contents::new());
        script.start(2);
        assert!(script.connect(2, lasting("d")).had_session);
    });
}

#[test]
#[ignore = "slow"]
fn an_old_disk_brings_back_no_subscription_that_was_ended_in_a_merged_session() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        script.separate(&[1], &[2], true);
        script.nodes.world.run(SOON);
        let client = script.connect(1, lasting("d"));
        ["before", "after", "kept"].into_iter().for_each(|filter| script.subscribe(&client, filter));
        script.nodes.world.kill(client.host);
        script.nodes.world.run(1000);
        let old = script.nodes.world.disk(1).snapshot();
        let client = script.connect(2, lasting("d"));
        assert!(!client.had_session);
        script.subscribe(&client, "new");
        script.unsubscribe(&client, "before");
        script.separate(&[1], &[2], false);
        script.nodes.world.run(5 * SOON);
        script.unsubscribe(&client, "after");
        stop(script, 1);
        script.nodes.world.disk(1).restore(old);
        script.start(1);
        script.nodes.world.run(SOON);
        publish(script, 2, "before", 0..1);
        publish(script, 2, "after", 1..2);
        publish(script, 2, "kept", 2..3);
        gets(script, &client, 2..3, SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_client_waits_for_a_keeper_whose_link_breaks_just_after_its_node_is_lost() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |_| {});
        leave_session(script, 1, "d", "a");
        let keeper = script.keeper_of(1);
        let next = if keeper == 2 { 3 } else { 2 };
        script.nodes.world.power_off(1);
        script.nodes.world.run(300);
        script.separate(&[next], &[keeper], true);
        assert!(script.connect(next, lasting("d")).had_session);
    });
}
