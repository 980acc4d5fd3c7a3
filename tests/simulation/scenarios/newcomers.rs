//! Nodes that start after an outage have missed something: a member, a group, a leave or a lost disk.

use rumormq::admin::view::MemberState;
use support::random::Random;

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::script::{SOON, Script};
use crate::harness::world::Line;
use crate::scenarios::kills::kill;
use crate::scenarios::laws::{gets, leave_session, lost, notices, publish, stop};
use crate::scenarios::rules::lasting;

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
#[ignore = "slow"]
fn all_others_start_together() {
    newcomers_miss_nothing(|_| {});
}

#[test]
#[ignore = "slow"]
fn a_third_node_tells_of_the_newcomers() {
    newcomers_miss_nothing(|script| {
        script.start(1);
        script.nodes.world.run(2 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn the_node_is_killed_before_it_meets_the_newcomers() {
    newcomers_miss_nothing(|script| kill(script, &[3]));
}

#[test]
#[ignore = "slow"]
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

/// After a restart of all nodes, none knows the routes of the lost start, and the next one has none yet.
#[test]
#[ignore = "slow"]
fn the_empty_routes_of_a_node_that_has_lost_its_disk_do_not_count() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        let keeper = script.keeper_of(1);
        let origin = 5 - keeper;
        (1..=3).for_each(|node| script.nodes.world.kill(node));
        script.nodes.world.disk(1).restore(Default::default());
        script.start(keeper);
        script.start(origin);
        script.separate(&[keeper], &[1, origin], true);
        script.nodes.world.run(SOON);
        script.start(1);
        script.nodes.world.run(SOON);
        publish(script, origin, "a", 0..20);
        script.separate(&[keeper], &[1, origin], false);
        script.await_converged(6 * SOON);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..20, 2 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn an_emptied_node_keeps_publishes_for_its_group_while_the_keeper_is_down() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "worker", "$share/g/a");
        let keeper = script.keeper_of(1);
        [1, keeper].into_iter().for_each(|node| script.nodes.world.kill(node));
        script.nodes.world.disk(1).restore(Default::default());
        script.start(1);
        publish(script, 1, "a", 0..20);
        script.start(keeper);
        script.await_converged(6 * SOON);
        let worker = script.connect(1, lasting("worker"));
        gets(script, &worker, 0..20, 2 * SOON);
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
#[ignore = "slow"]
fn an_emptied_node_keeps_publishes_for_its_group_if_the_keeper_hangs_during_the_start() {
    isolated(|seed| {
        for hangs_after in 0..12 {
            let script = &mut Script::new(seed, 2, |_| {});
            leave_session(script, 1, "worker", "$share/g/a");
            script.nodes.world.kill(1);
            script.nodes.world.disk(1).restore(Default::default());
            script.nodes.world.run(SOON);
            script.nodes.start(1);
            while script.state(2, 1) != Some(MemberState::Alive) {
                script.nodes.world.run(1);
            }
            script.nodes.world.run(hangs_after);
            script.nodes.world.pause(2);
            script.awaits("the node is ready", 6 * SOON, |script| script.nodes.is_ready(1));
            publish(script, 1, "a", 0..20);
            script.nodes.world.resume(2);
            script.await_converged(6 * SOON);
            let worker = script.connect(1, lasting("worker"));
            gets(script, &worker, 0..20, 2 * SOON);
            assert_eq!(lost(script, ""), 0, "the keeper hangs after {hangs_after} ms");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_keeper_that_starts_together_with_its_emptied_node_keeps_publishes_for_the_copy() {
    isolated(|seed| {
        for offset in (0..100).step_by(20) {
            let script = &mut Script::new(seed, 2, |_| {});
            leave_session(script, 1, "c", "a");
            (1..=2).for_each(|node| script.nodes.world.kill(node));
            script.nodes.world.disk(1).restore(Default::default());
            script.nodes.start(2);
            script.nodes.world.run(1000 + offset);
            script.nodes.start(1);
            script.awaits("the keeper is ready", 2000, |script| script.nodes.is_ready(2));
            publish(script, 2, "a", 0..20);
            script.awaits("the node is ready", SOON, |script| script.nodes.is_ready(1));
            let client = script.connect(1, lasting("c"));
            gets(script, &client, 0..20, 2 * SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_keeper_that_has_just_started_hands_a_copy_over_with_the_origins_that_have_ended() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        let keeper = script.keeper_of(1);
        let origin = 5 - keeper;
        script.nodes.world.power_off(1);
        kill(script, &[origin]);
        publish(script, origin, "a", 0..20);
        script.nodes.world.run(1000);
        script.nodes.world.kill(keeper);
        kill(script, &[origin]);
        script.start(keeper);
        let client = script.connect(origin, lasting("c"));
        gets(script, &client, 0..20, 2 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_client_that_misses_a_connack_still_learns_that_its_session_is_lost() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 2, Some(Layout::TWO), |_| {});
        leave_session(script, 2, "c", "a");
        script.nodes.world.power_off(2);
        script.nodes.world.disk(2).restore(Default::default());
        script.nodes.world.run(6 * SOON);
        script.start(2);
        let given_up = script.connect(2, lasting("c"));
        script.nodes.world.kill(given_up.host);
        assert!(!script.connect(2, lasting("c")).had_session);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_joins_through_another_site_keeps_messages_for_the_absent_nodes_of_its_own() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 2, Some(Layout { seeds: 2, ..Layout::TWO }), |_| {});
        leave_session(script, 1, "c", "a");
        leave_session(script, 1, "worker", "$share/g/a");
        stop(script, 1);
        script.start(3);
        publish(script, 3, "a", 0..20);
        script.start(1);
        for id in ["c", "worker"] {
            let client = script.connect(1, lasting(id));
            gets(script, &client, 0..20, 2 * SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_keeper_keeps_the_routes_of_its_copy_although_the_emptied_node_has_settled_without_it() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, 1, "c", "a");
        script.separate(&[2], &[1, 3], true);
        script.nodes.world.power_off(1);
        script.nodes.world.disk(1).restore(Default::default());
        script.start_apart(&[1, 3]);
        script.nodes.world.run(SOON);
        script.separate(&[2], &[1, 3], false);
        (0..200).for_each(|number| publish(script, 2, "a", number..number + 1));
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..200, 2 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_late_notice_of_a_takeover_drops_no_delayed_message_of_a_later_start() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| config.extras.max_delayed_messages = 100);
        publish(script, 1, "$delayed/70/other", 0..10);
        stop(script, 1);
        script.nodes.world.run(75_000);
        stop(script, 2);
        script.start(1);
        leave_session(script, 1, "c", "a");
        kill(script, &[1]);
        publish(script, 1, "$delayed/40/a", 0..1);
        kill(script, &[1]);
        script.start(2);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..1, 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn a_message_for_an_emptied_node_is_stored_although_that_node_takes_it_before_its_session_is_back() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        let keeper = script.keeper_of(1);
        let origin = 5 - keeper;
        script.nodes.world.power_off(1);
        script.nodes.world.kill(keeper);
        script.nodes.world.disk(1).restore(Default::default());
        script.start(1);
        publish(script, origin, "a", 0..3);
        kill(script, &[origin]);
        script.start(keeper);
        script.nodes.world.run(SOON);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..3, 4 * SOON);
    });
}

/// Starts a second node on a network link that takes far longer than `join_grace` for the routes, and publishes there
/// at once.
fn joins_on_a_thin_line(seed: u64, layout: Option<Layout>, rate: u64) {
    let (script, mut random) = (&mut Script::with_layout(seed, 1, layout, |_| {}), Random::of(seed, 1));
    let client = script.subscriber(1, "c", "a");
    for _ in 0..100 {
        let filter: String = (0..20_000).map(|_| char::from(b'0' + random.below(64) as u8)).collect();
        script.subscribe(&client, filter.leak());
    }
    script.nodes.world.network().lines.insert((1, 2), Line { rate, ..Line::LAN });
    script.nodes.start(2);
    script.awaits("the node is ready", 20 * SOON, |script| script.nodes.is_ready(2));
    publish(script, 2, "a", 0..3);
    gets(script, &client, 0..3, 40 * SOON);
    assert_eq!(lost(script, ""), 0);
}

#[test]
#[ignore = "slow"]
fn a_new_node_loses_nothing_while_the_routes_are_on_their_way() {
    isolated(|seed| [60, 20].into_iter().for_each(|rate| joins_on_a_thin_line(seed, None, rate)));
}

#[test]
fn a_new_site_loses_nothing_while_the_routes_are_on_their_way() {
    isolated(|seed| joins_on_a_thin_line(seed, Some(Layout::TWO), 40));
}

#[test]
#[ignore = "slow"]
fn a_clock_that_is_ahead_makes_no_new_node_a_witness_of_the_members() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, 1, "c", "a");
        stop(script, 2);
        script.nodes.world.kill(1);
        script.nodes.world.set_clock(2, 2 * 3600 * 1000);
        script.nodes.start(3);
        script.start(2);
        script.nodes.world.run(SOON);
        publish(script, 2, "a", 0..3);
        publish(script, 3, "a", 3..6);
        script.start(1);
        let client = script.connect(1, lasting("c"));
        script.awaits("the messages", 2 * SOON, |_| client.messages() == 6);
    });
}

#[test]
#[ignore = "slow"]
fn a_restarted_site_waits_for_the_heir_of_a_node_that_has_left_another_site() {
    isolated(|seed| {
        let script =
            &mut Script::with_layout(seed, 6, Some(Layout { sites: 3, nat_from: 3, ..Layout::TWO }), |_| {});
        leave_session(script, 6, "c", "a");
        script.separate(&[3, 6], &[1, 2, 4, 5], true);
        script.nodes.world.run(3 * SOON);
        publish(script, 5, "a", 0..3);
        leave_session(script, 3, "c", "a");
        assert!(script.nodes.leave(5, false));
        script.awaits("the node has left", 10 * SOON, |script| !script.nodes.world.is_running(5));
        script.nodes.remove(5);
        script.nodes.world.run(SOON);
        stop(script, 2);
        script.separate(&[3, 6], &[1, 2, 4, 5], false);
        script.nodes.world.run(4 * SOON);
        kill(script, &[1, 3, 4, 6]);
        script.nodes.world.run(2 * SOON);
        script.start(2);
        let client = script.connect(3, lasting("c"));
        gets(script, &client, 0..3, 8 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn another_site_announces_that_a_whole_site_has_come_back_with_old_disks() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 3, Some(Layout::TWO), |_| {});
        let disks = [1, 3].map(|node| (node, script.nodes.world.disk(node).snapshot()));
        leave_session(script, 1, "c", "a");
        for is_old in [false, true] {
            script.separate(&[1, 3], &[2], true);
            for (node, disk) in disks.clone() {
                script.nodes.world.kill(node);
                if is_old {
                    script.nodes.world.disk(node).restore(disk);
                }
            }
            script.nodes.start(1);
            script.start(3);
            publish(script, 2, "a", 0..3);
            script.nodes.world.run(SOON);
            script.separate(&[1, 3], &[2], false);
            script.await_converged(8 * SOON);
            script.nodes.world.run(2 * SOON);
            assert_eq!(
                (lost(script, "session"), notices(script).len()),
                if is_old { (3, 2) } else { (0, 0) }
            );
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_keeper_does_not_read_again_what_an_earlier_start_of_the_lost_node_has_delivered() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |_| {});
        leave_session(script, 1, "c", "a");
        stop(script, 1);
        publish(script, 3, "a", 0..3);
        let client = script.connect(3, lasting("c"));
        gets(script, &client, 0..3, SOON);
        script.nodes.world.kill(client.host);
        stop(script, 3);
        script.start(3);
        script.nodes.world.run(SOON);
        script.nodes.world.kill(3);
        script.nodes.world.run(SOON);
        let client = script.connect(2, lasting("c"));
        script.start(1);
        script.nodes.world.run(2 * SOON);
        publish(script, 2, "a", 3..4);
        gets(script, &client, 3..4, SOON);
    });
}
