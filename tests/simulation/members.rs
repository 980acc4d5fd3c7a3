//! Members come and go without false alarms.

use rumormq::admin::view::MemberState;

use crate::isolation::isolated;
use crate::laws::{gets, leave_session, lost, publish, status, stop};
use crate::rules::lasting;
use crate::script::{SOON, Script};

#[test]
#[ignore = "slow"]
fn a_restarted_node_keeps_for_stopped_members_only_what_their_sessions_want() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 2, "d", "wanted");
        [3, 2, 1].into_iter().for_each(|node| stop(script, node));
        script.start(1);
        assert_eq!([2, 3].map(|node| script.state(1, node)), [Some(MemberState::Stopped); 2]);
        publish(script, 1, "unwanted", 0..500);
        assert_eq!(script.nodes.metric(1, "backlog_bytes"), Some(0.0));
        publish(script, 1, "wanted", 0..20);
        script.start(2);
        let client = script.connect(2, lasting("d"));
        gets(script, &client, 0..20, SOON);
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
#[ignore = "slow"]
fn members_that_have_stopped_before_a_restart_are_forgotten_without_a_report() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        [3, 2, 1].into_iter().for_each(|node| stop(script, node));
        script.start(1);
        publish(script, 1, "t", 0..50);
        for node in [2, 3] {
            assert!(script.nodes.forget(node));
            script.nodes.remove(node);
        }
        script.await_converged(6 * SOON);
        script.nodes.world.run(2 * SOON);
        assert_eq!((lost(script, ""), status(script, 1, "losses")), (0, vec![]));
    });
}
