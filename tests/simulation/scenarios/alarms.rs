//! A loss is reported if one is possible, and not otherwise.

use std::sync::Arc;
use std::time::Duration;

use rumormq::config::Config;

use crate::harness::isolation::isolated;
use crate::harness::journal::Journal;
use crate::harness::nodes::name_of;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{Contents, HostId, Millis};
use crate::scenarios::laws::{gets, leave_session, lost, notices, publish, status, stop};
use crate::scenarios::rules::lasting;

const HOUR: Millis = 3_600_000;

/// Skipping the default of a week would take the nodes' timers a minute.
fn keeps_for_an_hour(config: &mut Config) {
    config.forward_buffer_age = Duration::from_millis(HOUR);
}

fn restart(script: &mut Script, node: HostId) {
    stop(script, node);
    script.start(node);
}

fn leave(script: &mut Script, node: HostId) {
    assert!(script.nodes.leave(node, true));
    script.awaits("it leaves", 10 * SOON, |script| !script.nodes.world.is_running(node));
    script.nodes.remove(node);
}

/// Of two nodes one dies, the other restarts and takes 150 messages, and the operator has the first forgotten.
fn forget_after_a_restart(script: &mut Script) {
    leave_session(script, 1, "d", "wanted");
    script.nodes.world.power_off(1);
    script.nodes.world.run(SOON);
    restart(script, 2);
    publish(script, 2, "wanted", 0..100);
    publish(script, 2, "unwanted", 0..50);
    assert!(script.nodes.forget(1));
    script.nodes.world.run(4 * SOON);
}

#[test]
#[ignore = "slow"]
fn forgetting_a_node_whose_sessions_go_on_loses_none_of_their_messages() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, keeps_for_an_hour);
        forget_after_a_restart(script);
        let client = script.connect(2, lasting("d"));
        gets(script, &client, 0..100, SOON);
        assert_eq!((lost(script, ""), status(script, 2, "config")), (0, vec![]));
        assert_eq!(notices(script), ["n1 isolated"], "the node may have run on unheard");
        assert_eq!(script.nodes.metric(2, "backlog_bytes"), Some(0.0));
        restart(script, 2);
        script.nodes.world.skip(2 * HOUR);
        script.nodes.world.run(2 * SOON);
        assert_eq!((lost(script, ""), status(script, 2, "config")), (0, vec![]));
    });
}

#[test]
#[ignore = "slow"]
fn a_restart_just_after_forgetting_leaves_no_backlog_for_the_node() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, keeps_for_an_hour);
        leave_session(script, 1, "d", "wanted");
        script.nodes.world.power_off(1);
        script.nodes.world.run(SOON);
        publish(script, 2, "wanted", 0..50);
        restart(script, 2);
        publish(script, 2, "wanted", 50..100);
        let forgetting = script.nodes.ask(2, |view| view.forget(name_of(1).as_str()).map(tokio::spawn));
        let forgetting = forgetting.expect("the node runs").expect("the member is away");
        script.awaits("it is forgotten", 4 * SOON, |_| forgetting.is_finished());
        restart(script, 2);
        let client = script.connect(2, lasting("d"));
        gets(script, &client, 0..100, SOON);
        script.nodes.world.run(2 * SOON);
        script.nodes.world.skip(2 * HOUR);
        script.nodes.world.run(2 * SOON);
        assert_eq!((lost(script, ""), script.nodes.metric(2, "backlog_bytes")), (0, Some(0.0)));
    });
}

#[test]
#[ignore = "slow"]
fn messages_for_unknown_sessions_without_a_copy_are_possibly_lost() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| config.session_copies = 1);
        forget_after_a_restart(script);
        restart(script, 2);
        assert_eq!(
            status(script, 2, "losses")[0],
            "Possibly lost on n2@127.0.1.2: up to 150 acknowledged messages."
        );
        assert_eq!(notices(script), ["n1 session"]);
    });
}

#[test]
#[ignore = "slow"]
fn an_old_disk_that_knows_a_former_member_causes_no_report() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 3, "d", "t");
        let old = script.nodes.world.disk(1).snapshot();
        leave(script, 3);
        stop(script, 1);
        restart(script, 2);
        script.nodes.world.disk(1).restore(old);
        script.start(1);
        publish(script, 1, "t", 0..10);
        assert_eq!((script.state(1, 3), script.state(2, 3)), (None, None));
        assert!(script.nodes.forget(3));
        script.nodes.world.run(2 * SOON);
        let client = script.connect(2, lasting("d"));
        gets(script, &client, 0..10, SOON);
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
#[ignore = "slow"]
fn messages_wait_for_a_former_member_that_has_joined_again() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |config| config.session_copies = 1);
        leave(script, 3);
        stop(script, 1);
        script.start(3);
        leave_session(script, 3, "d", "t");
        stop(script, 3);
        restart(script, 2);
        // The first node knows only of the departure, and the fourth hears of that first.
        script.start(1);
        script.start(4);
        for (node, numbers) in [(1, 0..10), (2, 10..20), (4, 20..30)] {
            publish(script, node, "t", numbers);
        }
        script.start(3);
        let client = script.connect(3, lasting("d"));
        script.awaits("all arrive", 2 * SOON, |_| client.messages() == 30);
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
#[ignore = "slow"]
fn a_lost_session_is_reported_although_the_empty_start_has_ended_before_it_could_ask() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| config.session_copies = 1);
        leave_session(script, 1, "d", "t");
        script.nodes.world.kill(1);
        script.nodes.world.disk(1).restore(Contents::default());
        script.separate(&[1], &[2], true);
        script.start_apart(&[1]);
        leave_session(script, 1, "e", "t");
        stop(script, 1);
        script.separate(&[1], &[2], false);
        script.start(1);
        script.nodes.world.run(4 * SOON);
        assert_eq!(notices(script), ["n1 session d"]);
    });
}

/// The first of two nodes loses its disk, before or after its keeper begins to stop. Returns the notices.
fn lose_disk_while_the_keeper_stops(seed: u64, is_before: bool) -> Vec<String> {
    let script = &mut Script::new(seed, 2, |_| {});
    leave_session(script, 1, "d", "t");
    publish(script, 1, "t", 0..10);
    if !is_before {
        script.nodes.terminate(2);
        script.nodes.world.run(50);
    }
    script.nodes.world.power_off(1);
    script.nodes.world.run(100);
    restart(script, 2);
    script.nodes.world.disk(1).restore(Contents::default());
    script.start(1);
    let client = script.connect(1, lasting("d"));
    gets(script, &client, 0..10, SOON);
    assert_eq!(lost(script, ""), 0);
    notices(script)
}

#[test]
#[ignore = "slow"]
fn a_keeper_that_stops_just_after_its_node_is_lost_has_a_current_replica() {
    isolated(|seed| assert_eq!(lose_disk_while_the_keeper_stops(seed, true), ["n1 isolated"]));
}

#[test]
#[ignore = "slow"]
fn a_keeper_that_stops_in_the_moment_of_a_crash_has_a_current_replica() {
    isolated(|seed| {
        for delay in [2, 5, 20] {
            let script = &mut Script::new(seed + delay, 3, |_| {});
            leave_session(script, 1, "d", "t");
            publish(script, 1, "t", 0..10);
            script.nodes.world.run(1000);
            let keeper = script.keeper_of(1);
            script.nodes.world.kill(1);
            script.nodes.world.disk(1).restore(Contents::default());
            script.nodes.world.run(delay);
            stop(script, keeper);
            script.start(1);
            script.start(keeper);
            script.await_converged(4 * SOON);
            let client = script.connect(1, lasting("d"));
            gets(script, &client, 0..10, SOON);
            assert_eq!(notices(script), [""; 0], "after {delay} ms");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_is_lost_just_after_its_keeper_began_to_stop_is_reported() {
    isolated(|seed| assert_eq!(lose_disk_while_the_keeper_stops(seed, false), ["n1 session"]));
}

#[test]
#[ignore = "slow"]
fn a_full_queue_of_a_session_that_has_gone_on_elsewhere_is_no_certain_loss() {
    isolated(|seed| {
        Journal::begin();
        let limit = |config: &mut Config| Arc::make_mut(&mut config.limits.session).max_queued_messages = 30;
        let script = &mut Script::new(seed, 3, limit);
        leave_session(script, 3, "d", "t");
        stop(script, 3);
        let client = script.connect(1, lasting("d"));
        publish(script, 2, "t", 0..100);
        script.start(3);
        script.nodes.world.run(SOON);
        gets(script, &client, 0..100, SOON);
        assert_eq!(Journal::end().losses().filter(|loss| loss.is_certain).count(), 0);
    });
}

#[test]
fn messages_that_were_sent_to_the_last_member_of_a_group_are_only_possibly_lost() {
    isolated(|seed| {
        Journal::begin();
        let script = &mut Script::new(seed, 2, |_| {});
        let worker = script.subscriber(1, "w", "$share/g/t");
        script.nodes.world.pause(worker.host);
        publish(script, 1, "t", 0..3);
        publish(script, 2, "t", 3..6);
        script.nodes.world.kill(worker.host);
        script.nodes.world.run(3 * SOON);
        assert_eq!(lost(script, "no_member"), 6);
        assert_eq!(Journal::end().losses().filter(|loss| loss.is_certain).count(), 0);
    });
}

#[test]
#[ignore = "slow"]
fn messages_that_have_returned_to_the_backlog_of_a_group_are_only_possibly_lost() {
    isolated(|seed| {
        Journal::begin();
        let script = &mut Script::new(seed, 2, |_| {});
        let worker = script.subscriber(1, "w", "$share/g/t");
        script.nodes.world.pause(worker.host);
        publish(script, 2, "t", 0..3);
        script.separate(&[1], &[2], true);
        script.nodes.world.run(2 * SOON);
        publish(script, 2, "t", 3..8);
        script.nodes.world.kill(1);
        script.separate(&[1], &[2], false);
        script.start(1);
        script.awaits("the group ends", 20 * SOON, |script| lost(script, "no_member") >= 8);
        let certain: u64 = Journal::end().losses().filter(|it| it.is_certain).map(|it| it.messages).sum();
        assert_eq!(certain, 5);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_is_lost_while_its_keeper_is_suspended_is_reported() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, 1, "d", "t");
        script.nodes.world.pause(2);
        script.nodes.world.run(SOON);
        publish(script, 1, "t", 0..2);
        script.nodes.world.kill(1);
        script.nodes.world.resume(2);
        script.nodes.world.run(2 * SOON);
        assert!(script.nodes.forget(1));
        script.nodes.remove(1);
        script.nodes.world.run(2 * SOON);
        assert_eq!(notices(script), ["n1 session"]);
    });
}
