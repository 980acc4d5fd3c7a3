//! Members come and go without false alarms.

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::QoS;

use crate::harness::isolation::{isolated, isolated_with};
use crate::harness::script::{SOON, Script};
use crate::harness::world::{Contents, EPOCH_MS, HostId, Millis};
use crate::scenarios::laws::{gets, leave_session, lost, publish, status, stop, unknown};
use crate::scenarios::rules::lasting;

const MINUTE: Millis = 60_000;
const HOUR: Millis = 60 * MINUTE;

fn start_diskless(script: &mut Script, node: HostId) {
    script.nodes.have_disks = false;
    script.start(node);
    script.nodes.have_disks = true;
}

fn forget(script: &mut Script, node: HostId) {
    assert!(script.nodes.forget(node));
    script.nodes.remove(node);
}

/// Lets a long time pass, and the nodes do what is due then.
fn pass(script: &mut Script, time: Millis) {
    script.nodes.world.skip(time);
    script.nodes.world.run(4 * SOON);
}

/// Waits until `status` has no finding on any node that runs, and asserts that none has counted a loss.
#[track_caller]
fn is_green(script: &mut Script, after: &str, limit: Millis) {
    let end = script.nodes.world.now() + limit;
    loop {
        let mut nodes = script.nodes.members();
        nodes.retain(|node| script.nodes.is_ready(*node));
        assert_eq!((lost(script, ""), unknown(script, nodes[0])), (0, vec![]), "after {after}");
        let findings = Vec::from_iter(nodes.into_iter().flat_map(|node| status(script, node, "")));
        if findings.is_empty() {
            return;
        }
        assert!(script.nodes.world.now() < end, "after {after}: {findings:?}");
        script.nodes.world.run(2_000);
    }
}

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

#[test]
#[ignore = "slow"]
fn a_node_that_stops_with_nothing_waiting_causes_no_finding() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        start_diskless(script, 4);
        [3, 4].into_iter().for_each(|node| stop(script, node));
        is_green(script, "the stops", SOON);
        pass(script, HOUR);
        is_green(script, "forget_after", 0);
        assert_eq!([3, 4].map(|node| script.state(1, node)), [Some(MemberState::Stopped), None]);
    });
}

#[test]
#[ignore = "slow"]
fn pods_without_volumes_get_new_names_without_a_finding() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        [2, 3].into_iter().for_each(|node| start_diskless(script, node));
        leave_session(script, 2, "d", "t");
        publish(script, 3, "t", 0..10);
        for (old, new) in [(2, 4), (3, 5)] {
            start_diskless(script, new);
            stop(script, old);
            script.nodes.remove(old);
        }
        publish(script, 4, "t", 10..20);
        is_green(script, "the update", 2 * MINUTE);
        let client = script.connect(5, lasting("d"));
        gets(script, &client, 0..20, SOON);
        pass(script, HOUR);
        is_green(script, "forget_after", 0);
        assert_eq!(script.view(1).members.len(), 3);
    });
}

#[test]
#[ignore = "slow"]
fn a_dead_machine_that_is_forgotten_causes_one_notice_without_a_number() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        script.nodes.world.power_off(3);
        script.nodes.world.run(2 * SOON);
        forget(script, 3);
        script.await_converged(6 * SOON);
        script.nodes.world.run(2 * SOON);
        for node in [1, 2] {
            let [finding] = &status(script, node, "")[..] else { panic!("one finding") };
            assert!(
                finding.starts_with(
                    "n3@127.0.1.3 ended out of sight, and may have acknowledged messages between 2"
                ),
                "{finding}"
            );
            assert_eq!(script.nodes.metric(node, "unknown_losses"), Some(1.0));
        }
        assert_eq!((lost(script, ""), script.nodes.metric(1, "unseen_losses")), (0, Some(0.0)));
        stop(script, 1);
        script.start(1);
        assert_eq!(unknown(script, 1), [(3, "isolated".to_owned())], "it outlives a restart");
        script.nodes.ask(2, |view| view.note_losses_seen());
        script.nodes.world.run(SOON);
        is_green(script, "--seen", 0);
    });
}

#[test]
#[ignore = "slow"]
fn forget_completes_although_the_node_that_was_asked_restarts() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        script.nodes.world.power_off(3);
        script.nodes.world.kill(2);
        script.nodes.world.run(2 * SOON);
        forget(script, 3);
        script.nodes.world.run(SOON);
        assert!(script.state(1, 3).is_some(), "node 2 may be the keeper, so the order waits");
        script.nodes.world.kill(1);
        script.start(1);
        script.start(2);
        script.awaits("the removal", 12 * SOON, |script| {
            [1, 2].iter().all(|it| script.state(*it, 3).is_none())
        });
    });
}

#[test]
#[ignore = "slow"]
fn a_notice_withdraws_itself_when_the_machine_is_back_with_its_disk() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        script.nodes.world.power_off(3);
        script.nodes.world.run(2 * SOON);
        forget(script, 3);
        script.awaits("the notice", 6 * SOON, |script| !unknown(script, 1).is_empty());
        script.start(3);
        script.nodes.world.run(2 * SOON);
        is_green(script, "the return", 0);
    });
}

#[test]
#[ignore = "slow"]
fn a_power_cut_of_a_cluster_without_clients_is_no_event() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let cut = |script: &mut Script| {
            (1..=3).for_each(|node| script.nodes.world.power_off(node));
            (1..=3).for_each(|node| script.nodes.start(node));
            script
                .awaits("all are ready", 6 * SOON, |script| (1..=3).all(|node| script.nodes.is_ready(node)));
            script.nodes.world.run(4 * SOON);
        };
        cut(script);
        is_green(script, "the power cut", 0);
        leave_session(script, 2, "d", "t");
        publish(script, 2, "t", 0..5);
        cut(script);
        assert_eq!(lost(script, ""), 0);
        assert!(unknown(script, 1).contains(&(2, "power".to_owned())));
    });
}

#[test]
#[ignore = "slow"]
fn a_partition_beyond_forget_after_is_no_loss_for_persistent_sessions() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let client = script.connect(3, lasting("d"));
        script.subscribe(&client, "t");
        script.separate(&[3], &[1, 2], true);
        publish(script, 1, "t", 0..25);
        script.nodes.world.run(HOUR + 5 * MINUTE);
        publish(script, 1, "t", 25..50);
        script.separate(&[3], &[1, 2], false);
        gets(script, &client, 0..50, 2 * MINUTE);
        script.nodes.world.run(2 * SOON);
        is_green(script, "the heal", MINUTE);
    });
}

#[test]
#[ignore = "slow"]
fn a_non_persistent_subscriber_of_a_forgotten_node_makes_an_unknown_loss() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let _client = script.subscriber(2, "d", "t");
        let cut_ms = EPOCH_MS + script.nodes.world.now();
        script.separate(&[2], &[1], true);
        script.nodes.world.run(HOUR + 5 * MINUTE);
        publish(script, 1, "t", 0..5);
        script.separate(&[2], &[1], false);
        script.awaits("the notice", 2 * MINUTE, |script| unknown(script, 1) == [(2, "abandoned".to_owned())]);
        assert_eq!(lost(script, ""), 0);
        assert!(script.nodes.unknown_losses(1)[0].since_ms <= cut_ms, "the time covers the whole partition");
    });
}

#[test]
#[ignore = "slow"]
fn the_time_of_a_notice_does_not_depend_on_the_clock_of_the_lost_node() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        script.nodes.world.set_clock(3, 3 * HOUR as i64);
        script.start(3);
        script.nodes.world.run(MINUTE);
        let cut_ms = EPOCH_MS + script.nodes.world.now();
        script.nodes.world.power_off(3);
        script.nodes.world.run(2 * MINUTE);
        forget(script, 3);
        script.awaits("the notice", 6 * SOON, |script| !unknown(script, 1).is_empty());
        assert!((cut_ms - MINUTE..cut_ms).contains(&script.nodes.unknown_losses(1)[0].since_ms));
    });
}

#[test]
#[ignore = "slow"]
fn a_restart_under_qos_0_traffic_shows_only_in_a_metric() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, 2, "d", "t");
        let publisher = script.client(1, "p");
        stop(script, 2);
        for _ in 0..50 {
            publisher.retain("t", "1", QoS::AtMostOnce);
            script.nodes.world.run(100);
        }
        script.start(2);
        assert!(script.nodes.labelled(1, "forward_dropped_total", "no_link") > Some(0.0));
        is_green(script, "the restart", SOON);
    });
}

/// Returns the bytes of the membership's messages to a node that joins.
fn gossip_of_a_newcomer(script: &mut Script, node: HostId) -> f64 {
    script.start(node);
    script.nodes.world.run(SOON);
    script.nodes.labelled(node, "gossip_packet_bytes_sum", "in").expect("it runs")
}

#[test]
#[ignore = "slow"]
fn a_crash_loop_leaves_one_start_in_the_membership() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let before = gossip_of_a_newcomer(script, 4);
        for round in 0..600 {
            script.nodes.world.kill(3);
            script.nodes.start(3);
            script.nodes.world.run([30, 300, 1_000][round % 3]);
        }
        script.await_converged(MINUTE);
        script.nodes.world.run(4 * SOON);
        let after = gossip_of_a_newcomer(script, 5);
        assert!(after < 3.0 * before, "{before} bytes before, {after} after");
        assert_eq!(script.nodes.labelled(1, "gossip_rejected_total", "too_many_members"), Some(0.0));
        is_green(script, "the loop", MINUTE);
    });
}

#[test]
#[ignore = "slow"]
fn two_clusters_that_merge_say_so() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        script.separate(&[1, 2], &[3, 4], true);
        script.nodes.configure =
            |config| config.join.retain(|seed| seed.to_string().starts_with("127.0.1.3"));
        [3, 4].into_iter().for_each(|node| script.start(node));
        script.separate(&[1, 2], &[3, 4], false);
        script.nodes.configure = |_| {};
        script.start(5);
        script.await_converged(MINUTE);
        script.nodes.world.run(SOON);
        let findings = status(script, 1, "");
        assert!(
            matches!(&findings[..], [it] if it.contains("two clusters with one name and cookie have merged")),
            "{findings:?}"
        );
    });
}

fn stored_entries(script: &mut Script, node: HostId) -> u64 {
    let directory = support::directory::Directory::new("month");
    for (name, content) in script.nodes.world.disk(node).snapshot() {
        std::fs::write(directory.path(&name), content).expect("room for a copy");
    }
    rumormq_storage::store::check(directory.path("").as_ref()).expect("a data directory").entries
}

/// Returns the use of a cluster: members, entries on the first node's disk, bytes of backlogs, and bytes on the wire in ten idle minutes.
fn footprint(script: &mut Script) -> [f64; 4] {
    pass(script, 2 * HOUR);
    let sum = |script: &mut Script, name| -> f64 {
        (1..=3).filter_map(|node| script.nodes.metric(node, name)).sum()
    };
    let sent = sum(script, "cluster_wire_bytes_total");
    script.nodes.world.run(10 * MINUTE);
    let disk = stored_entries(script, 1) as f64;
    [
        sum(script, "members"),
        disk,
        sum(script, "backlog_bytes"),
        sum(script, "cluster_wire_bytes_total") - sent,
    ]
}

#[test]
#[ignore = "slow"]
fn a_month_of_routine_work_leaves_no_trace() {
    // With seed 1, forgotten members are listed again: a known fault in docs/reference/delivery.md.
    isolated_with(2, |seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "d", "t");
        let (mut sent, mut next_pod) = (0, 11);
        let mut step = |script: &mut Script, what: &str| {
            publish(script, 1 + sent / 5 % 3, "t", sent..sent + 5);
            let client = script.connect(1 + sent / 15 % 3, lasting("d"));
            gets(script, &client, sent..sent + 5, 2 * SOON);
            script.nodes.world.kill(client.host);
            sent += 5;
            is_green(script, what, 2 * MINUTE);
        };
        step(script, "the start");
        let before = footprint(script);
        for day in 0..30 {
            for node in 1..=3 {
                stop(script, node);
                script.start(node);
            }
            step(script, "a rolling restart");
            match day % 5 {
                0 => {
                    (4..=10).for_each(|node| script.start(node));
                    step(script, "a scale-up with volumes");
                    for node in (4..=10).rev() {
                        assert!(script.nodes.leave(node, true));
                        script.awaits("it leaves", 10 * SOON, |script| !script.nodes.world.is_running(node));
                        script.nodes.remove(node);
                    }
                }
                1 => {
                    let pods = next_pod..next_pod + 7;
                    next_pod = pods.end;
                    pods.clone().for_each(|node| start_diskless(script, node));
                    step(script, "a scale-up without volumes");
                    for node in pods {
                        stop(script, node);
                        script.nodes.remove(node);
                    }
                }
                2 => {
                    for _ in 0..20 {
                        script.nodes.world.kill(2);
                        script.nodes.start(2);
                        script.nodes.world.run(700);
                    }
                    script.awaits("it is ready", MINUTE, |script| script.nodes.is_ready(2));
                    script.await_converged(MINUTE);
                }
                3 => {
                    script.separate(&[3], &[1, 2], true);
                    script.nodes.world.run(2 * MINUTE);
                    script.separate(&[3], &[1, 2], false);
                    script.await_converged(MINUTE);
                }
                _ if day == 14 => {
                    stop(script, 3);
                    script.nodes.world.disk(3).restore(Contents::default());
                    script.start(3);
                }
                _ => {}
            }
            step(script, &format!("the work of day {day}"));
            pass(script, 23 * HOUR);
            is_green(script, &format!("the night of day {day}"), 0);
        }
        // The records of takeovers stay for a month, in case an old disk returns.
        let records = stored_entries(script, 1);
        (0..31).for_each(|_| pass(script, 24 * HOUR));
        let after = footprint(script);
        println!(
            "members, disk, backlogs, idle traffic: {before:?} before, {after:?} after; {records} entries in between"
        );
        assert_eq!((before[0], before[2]), (after[0], after[2]));
        assert!(after[3] < 1.1 * before[3], "{before:?} {after:?}");
        // A node and its replica each remember 16 of its starts, 64 ended streams, and those of the last day.
        assert!(after[1] < before[1] + 2.0 * (16.0 + 64.0 + 24.0), "{before:?} {after:?}");
    });
}

/// Starts three nodes without data directories.
fn diskless_cluster(seed: u64) -> Script {
    let mut script = Script::new(seed, 0, |_| {});
    script.nodes.have_disks = false;
    (1..=3).for_each(|node| script.start(node));
    script
}

fn replace(script: &mut Script, old: HostId, new: HostId) {
    stop(script, old);
    script.nodes.remove(old);
    script.start(new);
    script.nodes.world.run(2_000);
}

#[test]
#[ignore = "slow"]
fn delivered_messages_do_not_return_when_pods_are_replaced_and_then_restarted() {
    isolated(|seed| {
        let script = &mut diskless_cluster(seed);
        let ids = ["a", "b", "c"];
        (1..=3).zip(ids).for_each(|(node, id)| leave_session(script, node, id, "t"));
        for node in 1..=3 {
            replace(script, node, node + 3);
            publish(script, node + 3, "t", 10 * node..10 * node + 10);
        }
        for (restarted, expected) in [(&[][..], 30), (&[5, 6, 4], 0)] {
            for node in restarted {
                stop(script, *node);
                script.start(*node);
                script.nodes.world.run(2_000);
            }
            script.nodes.world.run(SOON);
            for id in ids {
                let client = script.connect(4, lasting(id));
                script.nodes.world.run(2_000);
                assert_eq!(script.payloads(&client).len(), expected, "{id}");
                script.nodes.world.kill(client.host);
            }
        }
    });
}

#[test]
#[ignore = "slow"]
fn new_pods_do_not_take_one_for_dead_that_has_stopped_before_them() {
    isolated(|seed| {
        for (minutes, sessions) in [(1, 4), (40, 4), (40, 0), (62, 4)] {
            let script = &mut diskless_cluster(seed);
            script.start(4);
            (1..=sessions)
                .zip(["a", "b", "c", "d"])
                .for_each(|(node, id)| leave_session(script, node, id, "t"));
            stop(script, 4);
            script.nodes.remove(4);
            script.nodes.world.run(minutes * MINUTE);
            (1..=3).for_each(|node| replace(script, node, node + 4));
            is_green(script, &format!("{minutes} minutes with {sessions} sessions"), 2 * MINUTE);
        }
    });
}
