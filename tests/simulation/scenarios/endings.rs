//! Sessions and messages end only by their own time or their client's choice. Any other end is announced.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, Publish, QoS};

use crate::harness::isolation::isolated;
use crate::harness::mqtt::{self, Connection};
use crate::harness::operator::MONTH;
use crate::harness::script::{SOON, Script};
use crate::harness::world::Contents;
use crate::scenarios::kills::kill;
use crate::scenarios::laws::{gets, leave_session, lost, notices, publish, publish_expiring, status, stop};
use crate::scenarios::rules::lasting;
use crate::scenarios::sites::two_sites;

/// Waits until so many messages are counted as lost, and these are the only unknown losses.
#[track_caller]
fn await_reports(script: &mut Script, messages: usize, unknown: &str) {
    let limit = script.nodes.world.now() + 12 * SOON;
    while (lost(script, ""), &*notices(script).join(", ")) != (messages, unknown) {
        assert!(script.nodes.world.now() < limit, "{} lost, {:?}", lost(script, ""), notices(script));
        script.nodes.world.run(100);
    }
}

#[test]
#[ignore = "slow"]
fn a_keeper_lets_no_session_expire_whose_client_is_connected_beyond_a_cut() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let client = script.connect_for(3, lasting("c"), 20);
        script.subscribe(&client, "a");
        script.separate(&[1, 2], &[3], true);
        publish(script, 1, "a", 0..10);
        script.nodes.world.run(110_000);
        publish(script, 1, "a", 10..20);
        script.separate(&[1, 2], &[3], false);
        gets(script, &client, 0..20, 6 * SOON);
        script.await_converged(4 * SOON);
        assert!(script.connect_for(1, lasting("c"), 20).had_session);
    });
}

#[test]
#[ignore = "slow"]
fn a_new_session_beyond_a_cut_ends_no_subscription_of_the_old_one() {
    isolated(|seed| {
        for comes_home in [false, true] {
            let script = &mut two_sites(seed, 2, |_| {});
            leave_session(script, 2, "c", "a");
            publish(script, 2, "a", 0..10);
            script.separate(&[1], &[2], true);
            script.nodes.world.run(30_000);
            let mut client = script.connect(1, lasting("c"));
            script.subscribe(&client, "other");
            script.nodes.world.run(15_000);
            if comes_home {
                script.nodes.world.kill(client.host);
            }
            script.separate(&[1], &[2], false);
            script.nodes.world.run(30_000);
            if comes_home {
                client = script.connect(2, lasting("c"));
            }
            publish(script, 2, "a", 10..20);
            gets(script, &client, 0..20, 2 * SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_session_that_is_lost_with_its_only_place_is_announced() {
    isolated(|seed| {
        for is_forgotten in [false, true] {
            let script = &mut two_sites(seed, 3, |_| {});
            leave_session(script, 2, "till", "a");
            script.nodes.world.run(SOON);
            script.nodes.world.power_off(2);
            script.nodes.world.run(30_000);
            publish(script, 1, "a", 0..10);
            if is_forgotten {
                assert!(script.nodes.forget(2));
            } else {
                script.nodes.world.disk(2).restore(Contents::new());
                script.start(2);
            }
            await_reports(script, 10, "n2 session till");
        }
    });
}

#[test]
#[ignore = "slow"]
fn messages_that_end_with_the_operators_limit_for_sessions_are_announced() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |it| it.limits.max_session_expiry = Duration::from_secs(60));
        leave_session(script, 1, "capped", "a");
        let client = script.connect_for(1, lasting("has chosen"), 30);
        script.subscribe(&client, "a");
        script.nodes.world.kill(client.host);
        publish(script, 1, "a", 0..10);
        script.nodes.world.run(70_000);
        assert_eq!((lost(script, "abandoned"), lost(script, "")), (10, 10));
    });
}

#[test]
#[ignore = "slow"]
fn a_clock_that_is_set_forward_ages_no_message_of_a_long_backlog() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        leave_session(script, 1, "c", "a");
        publish_expiring(script, 1, "a", 0..5000, Some(3600));
        script.nodes.world.set_clock(1, MONTH);
        script.nodes.world.run(60_000);
        stop(script, 1);
        script.start(1);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..5000, 2 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_member_that_can_ask_no_other_for_the_time_keeps_its_sessions() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        leave_session(script, 2, "c", "a");
        script.nodes.world.run(SOON);
        script.separate(&[1], &[2], true);
        publish(script, 1, "a", 0..10);
        stop(script, 2);
        script.nodes.world.set_clock(2, MONTH);
        script.start(2);
        script.nodes.world.set_clock(2, 0);
        script.separate(&[1], &[2], false);
        let client = script.connect(2, lasting("c"));
        gets(script, &client, 0..10, 12 * SOON);
    });
}

#[test]
fn a_repeated_qos_2_publish_is_not_acknowledged_while_it_cannot_be_written() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        leave_session(script, 1, "c", "a");
        let (publisher, attempts) = (99, [false, true]);
        script.nodes.world.start(publisher, async move {
            for dup in attempts {
                let (mut connection, _) = Connection::open(1, lasting("p")).await.expect("the node is ready");
                tokio::time::sleep(Duration::from_secs(1)).await;
                // A small write would fit into the part of the log that is allocated ahead.
                let payload = "x".repeat(100_000);
                let publish =
                    Publish { dup, ..mqtt::publish("a", &payload, QoS::ExactlyOnce, PacketId::MIN) };
                connection.send(Packet::Publish(publish)).await.expect("the node reads");
                if let Ok(frame) = connection.receive().await {
                    let answer = frame.packet();
                    assert!(matches!(answer, Packet::Disconnect(_)), "{answer:?}");
                }
            }
        });
        script.nodes.world.run(500);
        script.nodes.world.disk(1).is_full = true;
        script.awaits("both attempts fail", 2 * SOON, |script| !script.nodes.world.is_running(publisher));
        assert_eq!(status(script, 1, "backlogs"), ["The disk is full, fails or hangs on n1@127.0.1.1."]);
    });
}

#[test]
#[ignore = "slow"]
fn a_restart_sends_no_job_again_that_waits_with_a_member_in_another_site() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        leave_session(script, 1, "w", "$share/g/a");
        script.nodes.world.run(SOON);
        publish(script, 2, "a", 0..100);
        script.nodes.world.run(SOON);
        stop(script, 2);
        script.start(2);
        script.nodes.world.run(4 * SOON);
        let worker = script.connect(1, lasting("w"));
        gets(script, &worker, 0..100, SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_session_that_moves_reads_no_stream_again_that_a_full_disk_has_not_released() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 5, |_| {});
        let client = script.connect(1, lasting("c"));
        script.subscribe(&client, "a");
        script.nodes.world.disk(1).is_full = true;
        publish(script, 5, "a", 0..10);
        gets(script, &client, 0..10, SOON);
        let client = script.connect(3, lasting("c"));
        script.nodes.world.run(SOON);
        assert_eq!(client.messages(), 0);
    });
}

#[test]
#[ignore = "slow"]
fn jobs_for_which_no_member_has_room_are_stored_and_wait() {
    isolated(|seed| {
        let script =
            &mut Script::new(seed, 3, |it| Arc::make_mut(&mut it.limits.session).max_queued_messages = 5);
        let members = [(2, "w2"), (3, "w3")];
        members.iter().for_each(|(node, id)| leave_session(script, *node, id, "$share/g/a"));
        publish(script, 1, "a", 0..11);
        script.nodes.world.run(SOON);
        let sent = script.nodes.metric(1, "forward_sent_total").expect("the node runs");
        assert!(sent < 200.0, "{sent} forwards");
        kill(script, &[1, 2, 3]);
        let workers = members.map(|(node, id)| script.connect(node, lasting(id)));
        script.nodes.world.run(2 * SOON);
        let jobs: BTreeSet<_> = workers.iter().flat_map(|it| script.payloads(it)).collect();
        assert_eq!((jobs.len(), lost(script, "")), (11, 0));
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_joins_late_announces_what_it_has_taken_before() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        leave_session(script, 1, "office", "a");
        script.separate(&[1], &[2], true);
        script.nodes.world.power_off(2);
        script.nodes.world.disk(2).restore(Contents::new());
        script.start_apart(&[2]);
        publish(script, 2, "a", 0..10);
        script.separate(&[1], &[2], false);
        script.awaits("it is announced", 12 * SOON, |script| lost(script, "unjoined") == 10);
    });
}

#[test]
#[ignore = "slow"]
fn empty_nodes_that_have_met_only_each_other_announce_what_they_have_taken_also_after_a_restart() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "office", "a");
        script.separate(&[1], &[2, 3], true);
        for node in [2, 3] {
            script.nodes.world.power_off(node);
            script.nodes.world.disk(node).restore(Contents::new());
        }
        script.start_apart(&[2, 3]);
        script.nodes.world.run(3 * SOON);
        publish(script, 2, "a", 0..10);
        publish(script, 3, "a", 10..15);
        kill(script, &[3]);
        script.separate(&[1], &[2, 3], false);
        await_reports(script, 10, "n2 isolated, n3 unjoined");
    });
}

#[test]
#[ignore = "slow"]
fn a_session_that_an_outdated_copy_lacks_is_announced_when_its_node_is_forgotten() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        leave_session(script, 1, "early", "a");
        script.nodes.world.kill(3);
        leave_session(script, 1, "late", "a");
        script.nodes.world.run(SOON);
        script.nodes.world.power_off(1);
        script.start(3);
        script.nodes.world.run(4 * SOON);
        assert!(script.nodes.forget(1));
        await_reports(script, 0, "n1 session late");
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_starts_empty_awaits_the_keeper_that_has_stopped_before_it() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        stop(script, 3);
        script.nodes.world.run(SOON);
        script.nodes.world.power_off(1);
        script.nodes.world.disk(1).restore(Contents::new());
        script.nodes.start(1);
        script.nodes.world.run(60_000);
        publish(script, 2, "a", 0..10);
        script.start(3);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..10, 60_000);
        script.nodes.world.run(SOON);
        await_reports(script, 0, "n1 session");
    });
}

#[test]
#[ignore = "slow"]
fn a_lone_node_of_a_site_that_loses_its_disk_in_an_outage_is_announced() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |_| {});
        leave_session(script, 1, "c", "a");
        script.separate(&[1], &[2], true);
        publish(script, 2, "a", 0..10);
        script.nodes.world.power_off(2);
        script.nodes.world.disk(2).restore(Contents::new());
        script.separate(&[1], &[2], false);
        script.start(2);
        await_reports(script, 0, "n2 session");
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_is_emptied_again_outside_its_cluster_still_announces_what_it_had_taken() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let empty = |script: &mut Script, node| {
            script.nodes.world.power_off(node);
            script.nodes.world.disk(node).restore(Contents::new());
        };
        leave_session(script, 1, "office", "a");
        script.separate(&[1], &[2, 3], true);
        [2, 3].into_iter().for_each(|node| empty(script, node));
        script.start_apart(&[2, 3]);
        publish(script, 3, "a", 0..5);
        empty(script, 3);
        script.start(3);
        script.separate(&[1], &[2, 3], false);
        await_reports(script, 0, "n3 unjoined");
    });
}

#[test]
#[ignore = "slow"]
fn a_lost_session_is_announced_although_its_client_has_begun_a_new_one() {
    isolated(|seed| {
        for is_forgotten in [false, true] {
            let script = &mut two_sites(seed, 3, |_| {});
            ["a", "b", "clean"].into_iter().for_each(|id| leave_session(script, 2, id, "t"));
            script.nodes.world.power_off(2);
            script.nodes.world.run(4 * SOON);
            leave_session(script, 1, "a", "t");
            leave_session(script, 3, "b", "t");
            let _clean = script.client(1, "clean");
            script.nodes.world.disk(2).restore(Contents::new());
            match is_forgotten {
                true => assert!(script.nodes.forget(2)),
                false => script.start(2),
            }
            script.nodes.world.run(4 * SOON);
            await_reports(script, 0, "n2 session a b");
        }
    });
}

#[test]
#[ignore = "slow"]
fn the_gap_in_the_copy_of_a_keeper_that_was_down_is_announced() {
    isolated(|seed| {
        for (is_keeper_first, is_forgotten) in [(true, false), (true, true), (false, false)] {
            let script = &mut Script::new(seed, 2, |_| {});
            leave_session(script, 1, "c", "a");
            if is_keeper_first {
                script.nodes.world.kill(2);
            }
            publish(script, 1, "a", 0..10);
            script.nodes.world.power_off(1);
            script.nodes.world.disk(1).restore(Contents::new());
            script.nodes.world.run(SOON);
            kill(script, &[2]);
            match is_forgotten {
                true => assert!(script.nodes.forget(1)),
                false => script.start(1),
            }
            script.nodes.world.run(2 * SOON);
            assert_eq!(notices(script), [if is_keeper_first { "n1 session" } else { "n1 isolated" }]);
        }
    });
}

#[test]
#[ignore = "slow"]
fn another_site_tells_of_the_gap_in_the_copy_of_a_keeper_that_was_cut_off() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        script.separate(&[3], &[1, 2], true);
        publish(script, 2, "a", 0..10);
        script.nodes.world.run(6 * SOON);
        script.nodes.world.power_off(1);
        script.nodes.world.disk(1).restore(Contents::new());
        script.separate(&[3], &[1, 2], false);
        script.nodes.world.run(6 * SOON);
        script.start(1);
        await_reports(script, 0, "n1 session");
    });
}

#[test]
#[ignore = "slow"]
fn a_backlog_that_the_keeper_has_given_to_its_group_does_not_come_again_after_the_heal() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let keeper = script.keeper_of(1);
        let home = 5 - keeper;
        leave_session(script, home, "worker", "$share/g/a");
        script.separate(&[1], &[home], true);
        script.separate(&[keeper], &[home], true);
        script.nodes.world.run(SOON);
        publish(script, 1, "a", 0..100);
        script.separate(&[1], &[keeper], true);
        script.separate(&[keeper], &[home], false);
        let worker = script.connect(home, lasting("worker"));
        gets(script, &worker, 0..100, 90_000);
        script.separate(&[1], &[home], false);
        script.nodes.world.run(4 * SOON);
        assert_eq!(worker.messages(), 0);
    });
}

#[test]
#[ignore = "slow"]
fn an_unsettled_node_says_again_that_a_session_is_new() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        let other = 5 - script.keeper_of(1);
        (1..=3).for_each(|node| script.nodes.world.power_off(node));
        script.nodes.world.disk(1).restore(Contents::new());
        [other, 1].into_iter().for_each(|node| script.nodes.start(node));
        script.nodes.world.run(60_000);
        // The client misses the first CONNACK, and subscribes only if it has no session.
        for _ in 0..2 {
            assert!(!script.connect(1, lasting("c")).had_session);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_client_that_is_back_cancels_a_will_that_was_stored_by_a_clock_ahead() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        script.nodes.world.set_clock(1, MONTH);
        let login = |id| mqtt::Login { lasts: false, will: Some(("gone", id, None)), ..lasting(id) };
        let _clients = ["back", "away"].map(|id| script.connect(1, login(id)));
        script.nodes.world.set_clock(1, 0);
        script.nodes.world.run(SOON);
        kill(script, &[1]);
        let (_back, watcher) = (script.client(1, "back"), script.subscriber(1, "w", "gone"));
        script.nodes.world.run(3 * SOON);
        assert_eq!(script.payloads(&watcher), ["away"]);
    });
}

#[test]
#[ignore = "slow"]
fn an_origin_that_was_cut_off_announces_what_it_has_kept_for_lost_sessions() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        leave_session(script, 2, "c", "a");
        script.nodes.world.run(SOON);
        script.nodes.world.power_off(2);
        script.separate(&[3], &[1, 2], true);
        script.nodes.world.run(SOON);
        publish(script, 3, "a", 0..10);
        script.nodes.world.disk(2).restore(Contents::new());
        script.nodes.start(2);
        script.nodes.world.run(8 * SOON);
        let before = lost(script, "session");
        script.separate(&[3], &[1, 2], false);
        script
            .awaits("the messages are announced", 6 * SOON, |script| lost(script, "session") >= before + 10);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_is_not_forgotten_while_its_keeper_stops() {
    isolated(|seed| {
        for after in [0, 300] {
            let script = &mut two_sites(seed, 4, |_| {});
            leave_session(script, 2, "c", "a");
            script.nodes.world.power_off(2);
            script.nodes.world.run(30_000);
            // The stop lasts while the keeper has messages for a member that has just fallen silent.
            let _subscriber = script.subscriber(3, "s", "b");
            script.nodes.world.run(SOON);
            script.nodes.world.power_off(3);
            publish(script, 4, "b", 0..1);
            script.nodes.terminate(4);
            script.nodes.world.run(after);
            assert!(script.nodes.forget(2));
            script.nodes.world.run(60_000);
            publish(script, 1, "a", 0..10);
            [4, 3].into_iter().for_each(|node| script.start(node));
            let client = script.connect(4, lasting("c"));
            gets(script, &client, 0..10, 6 * SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_starts_publishes_no_delayed_message_before_it_has_its_routes() {
    isolated(|seed| {
        for later in [0, 1030, 3100] {
            let script = &mut Script::new(seed, 2, |config| config.extras.max_delayed_messages = 10);
            leave_session(script, 1, "c", "a");
            publish(script, 2, "$delayed/20/a", 0..10);
            script.nodes.world.run(SOON);
            (1..=2).for_each(|node| script.nodes.world.power_off(node));
            script.nodes.world.disk(1).restore(Contents::new());
            script.nodes.world.run(30_000);
            script.nodes.start(2);
            script.nodes.world.run(later);
            script.start(1);
            script.nodes.world.run(SOON);
            let client = script.connect(1, lasting("c"));
            gets(script, &client, 0..10, SOON);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_session_of_an_earlier_start_gets_all_that_follows_the_announcement_of_a_late_join() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        let keeper = script.keeper_of(1);
        let emptied = [1, 5 - keeper];
        script.separate(&[keeper], &emptied, true);
        for node in emptied {
            script.nodes.world.power_off(node);
            script.nodes.world.disk(node).restore(Contents::new());
        }
        script.start_apart(&emptied);
        let publisher = script.client(1, "p");
        script.nodes.world.run(SOON);
        script.separate(&[keeper], &emptied, false);
        for number in 0..1000 {
            script.publish(&publisher, "a", &number.to_string(), false);
        }
        script.nodes.world.run(2 * SOON);
        let client = script.connect(1, lasting("c"));
        script.nodes.world.run(SOON);
        let (got, announced) = (client.messages(), lost(script, "unjoined"));
        assert!(got > 0 && got + announced >= 1000, "{got} have arrived, {announced} are announced");
    });
}

#[test]
#[ignore = "slow"]
fn a_node_does_not_leave_with_messages_that_no_other_one_has() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let subscriber = script.connect(1, lasting("subscriber"));
        script.subscribe(&subscriber, "a");
        let publisher = script.client(2, "publisher");
        script.separate(&[2], &[1, 3], true);
        script.nodes.world.run(30_000);
        script.publish(&publisher, "a", "acknowledged", false);
        assert!(!script.nodes.leave(2, false));

        script.separate(&[2], &[1, 3], false);
        script.awaits("the node may leave", 60_000, |script| script.nodes.leave(2, false));
        script.awaits("its end", 60_000, |script| !script.nodes.world.is_running(2));
        assert!(!script.nodes.has_stopped(2));
        assert_eq!(script.payloads(&subscriber), ["acknowledged"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_runs_on_after_it_was_forgotten_announces_what_its_clients_have_missed() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let subscriber = script.subscriber(3, "s", "a");
        script.separate(&[1, 2], &[3], true);
        script.nodes.world.run(SOON);
        assert!(script.nodes.forget(3));
        script.nodes.world.run(SOON);
        publish(script, 1, "a", 0..10);
        script.separate(&[1, 2], &[3], false);
        await_reports(script, 0, "n3 abandoned");
        script.await_converged(12 * SOON);
        publish(script, 1, "a", 10..20);
        gets(script, &subscriber, 10..20, SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_loss_stays_in_view_when_its_node_leaves() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |it| it.limits.max_session_expiry = Duration::from_secs(10));
        leave_session(script, 2, "capped", "a");
        publish(script, 2, "a", 0..10);
        script.awaits("it is announced", 6 * SOON, |script| lost(script, "abandoned") == 10);
        assert_eq!(script.nodes.metric(1, "unseen_losses"), Some(0.0));
        assert!(script.nodes.leave(2, false));
        script.awaits("its end", 12 * SOON, |script| !script.nodes.world.is_running(2));
        assert_eq!(script.nodes.metric(1, "unseen_losses"), Some(10.0));
        script.nodes.world.run(1000);
        script.nodes.world.kill(1);
        script.start(1);
        assert_eq!(script.nodes.metric(1, "unseen_losses"), Some(10.0));
    });
}
