//! Short forms of the seeds in which the search has found a fault.

use rumormq::admin::view::MemberState;
use rumormq::config::{Config, TransportChoice};
use rumormq::emulation::NetworkProfile;

use crate::harness::decisions::{Change, Decisions};
use crate::harness::isolation::{isolated, isolated_with, run_if_isolated};
use crate::harness::journal::Journal;
use crate::harness::mqtt::EXPIRY_SECS;
use crate::harness::nodes::Nodes;
use crate::harness::script::{SOON, Script};
use crate::harness::world::Line;
use crate::scenarios::histories::{self, declare, expect, start_reader};
use crate::scenarios::laws::{gets, leave_session, notices, publish, stop};
use crate::scenarios::networks::{MINUTE, named};
use crate::scenarios::rules::lasting;
use crate::scenarios::search::run_seeds;

/// Returns whether the losses so far are reported as certain, without repeats.
fn certainties() -> Vec<bool> {
    let mut all = Vec::from_iter(Journal::so_far().losses().map(|it| it.is_certain));
    all.dedup();
    all
}

fn lose_second_node(script: &mut Script) {
    script.nodes.world.run(1_000);
    script.nodes.world.power_off(2);
    script.nodes.world.run(SOON);
    assert!(script.nodes.forget(2));
    script.nodes.world.run(SOON);
}

/// No packet tells the peers that the QUIC links of the last start have ended.
#[test]
#[ignore = "slow"]
fn a_node_that_reboots_at_once_on_a_lossy_network_keeps_its_name() {
    if !run_if_isolated(|seed| {
        let network = NetworkProfile { loss_percent: 30.0, ..named("lan") };
        let uses_quic = |config: &mut Config| config.cluster_transport = TransportChoice::Quic;
        let script = &mut Script::configured_on(seed, 2, network, MINUTE, uses_quic);
        script.nodes.world.run(MINUTE);
        script.nodes.world.power_off(2);
        script.start(2);
        script.await_converged(MINUTE);
    }) {
        run_seeds(1..=20);
    }
}

/// The node takes a later incarnation at its first link. Another peer may have seen the first one by then.
#[test]
#[ignore = "slow"]
fn a_node_without_a_disk_that_starts_in_the_past_has_lost_nothing() {
    if !run_if_isolated(|seed| {
        let nodes = Nodes::new(seed, false);
        nodes.world.network().emulate(named("radio"));
        let script = &mut Script::with_nodes(nodes, 3, MINUTE);
        leave_session(script, 2, "c", "t");
        script.nodes.world.run(SOON);
        stop(script, 2);
        script.nodes.world.set_clock(2, -300_000);
        script.start(2);
        script.nodes.world.run(MINUTE / 2);
        assert_eq!(notices(script), [""; 0]);
    }) {
        run_seeds(1..=20);
    }
}

/// The start that has lost its disk has a higher number than the next one.
#[test]
#[ignore = "slow"]
fn a_disk_that_is_lost_after_a_start_in_the_future_accuses_no_older_start() {
    isolated(|seed| {
        let script = &mut Script::with_nodes(Nodes::new(seed, true), 3, MINUTE);
        leave_session(script, 2, "c", "t");
        // The keeper takes over from the first start, and that record stays.
        stop(script, 2);
        script.nodes.world.run(2 * MINUTE);
        script.nodes.world.set_clock(2, 365 * 24 * 60 * 60_000);
        script.start(2);
        script.nodes.world.run(MINUTE / 2);
        script.nodes.world.kill(2);
        script.nodes.world.set_clock(2, 0);
        script.nodes.world.disk(2).restore(Default::default());
        script.start(2);
        script.nodes.world.run(MINUTE / 2);
        assert_eq!(notices(script), [""; 0]);
    });
}

#[test]
#[ignore = "slow"]
fn messages_of_a_session_from_a_replica_are_only_possibly_lost() {
    isolated(|seed| {
        Journal::begin();
        let script = &mut Script::new(seed, 2, |config| {
            (config.backlog_memory, config.backlog_disk) = (24 << 10, 3 << 10);
        });
        leave_session(script, 2, "c", "t");
        publish(script, 2, "t", 0..5);
        lose_second_node(script);
        publish(script, 1, "t", 5..1000);
        script.nodes.world.run(SOON);
        assert_eq!(certainties(), [false]);
    });
}

#[test]
#[ignore = "slow"]
fn jobs_from_a_replica_are_only_possibly_lost() {
    isolated(|seed| {
        Journal::begin();
        let script = &mut Script::new(seed, 2, |config| {
            config.queue.push(toml::from_str("name = 'q'\nfilter = 't'\nmax_age = '1m'").expect("a queue"));
        });
        publish(script, 2, "t", 0..5);
        lose_second_node(script);
        publish(script, 1, "t", 5..10);
        script.nodes.world.run(2 * MINUTE);
        assert_eq!(certainties(), [false, true]);
    });
}

/// The other nodes vouch for the last start until they have noticed its end.
#[test]
#[ignore = "slow"]
fn a_reboot_behind_a_satellite_is_no_conflict_of_names() {
    if !run_if_isolated(|seed| {
        let script = &mut Script::on_network(seed, 3, named("satellite"), 3 * MINUTE);
        script.nodes.world.run(MINUTE);
        script.nodes.world.power_off(3);
        script.nodes.start(3);
        let has_conflict =
            |nodes: &mut Nodes| (1..=3).any(|it| nodes.metric(it, "name_conflicts") > Some(0.0));
        assert!(!script.nodes.run_until(2 * MINUTE, has_conflict));
    }) {
        run_seeds(1..=6);
    }
}

/// The peer wakes with the link to the former start, and has had no time to test it.
#[test]
#[ignore = "slow"]
fn a_reboot_beside_a_suspended_peer_is_no_conflict_of_names() {
    if !run_if_isolated(|seed| {
        let network = NetworkProfile { nodes: 2, round_trip_ms: 80, ..NetworkProfile::default() };
        // With TCP, the new start's kernel would reset the former link.
        let script = &mut Script::configured_on(seed, 2, network, MINUTE, |config| {
            config.cluster_transport = TransportChoice::Quic
        });
        script.nodes.world.run(MINUTE);
        script.nodes.world.power_off(2);
        script.nodes.start(2);
        script.nodes.world.run(1_500);
        script.nodes.world.pause(1);
        script.nodes.world.run(6_500);
        script.nodes.world.resume(1);
        script.awaits("the new start is ready", MINUTE, |it| it.nodes.is_ready(2));
        script.await_converged(MINUTE);
    }) {
        run_seeds(1..=3);
    }
}

/// The first start's claim is still known, and only the second start's replica is taken over.
#[test]
#[ignore = "slow"]
fn a_session_that_returns_to_a_node_after_two_quick_restarts_is_not_lost() {
    if !run_if_isolated(|seed| {
        Journal::begin();
        let nodes = Nodes::new(seed, false);
        nodes.world.network().emulate(named("satellite"));
        let script = &mut Script::with_nodes(nodes, 3, 3 * MINUTE);
        script.nodes.world.run(MINUTE);
        script.connect(3, lasting("c"));
        script.nodes.world.run(MINUTE / 2);
        for _ in 0..2 {
            script.nodes.world.kill(3);
            script.nodes.start(3);
            script.awaits("the node is ready", MINUTE, |script| script.nodes.is_ready(3));
        }
        script.connect(3, lasting("c"));
        script.nodes.world.run(2 * MINUTE);
        assert!(Journal::so_far().reports().all(|it| it.kind != "client"));
    }) {
        run_seeds(1..=6);
    }
}

#[test]
#[ignore = "slow"]
fn a_reader_gets_the_records_of_a_leaving_node_before_its_slow_keeper_has_them() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |config| declare(config, ""));
        let keeper = script.keeper_of(2);
        let other = 4 - keeper;
        let reader = start_reader(script, other, "reader");
        script.nodes.world.run(SOON);
        script.nodes.world.kill(reader.host);
        histories::publish(script, 2, 0..5);
        histories::publish(script, other, 5..10);
        script.nodes.world.disk(keeper).slowness = 1_500;
        assert!(script.nodes.leave(2, false));
        script.nodes.world.run(100);
        let reader = script.connect(other, lasting("reader"));
        expect(script, &reader, 0..10);
    });
}

/// The first node takes its claim back before it has heard of the second one's, and so hides that, too.
#[test]
#[ignore = "slow"]
fn a_session_finds_its_client_after_an_abandoned_connect_on_another_node() {
    isolated(|seed| {
        for retries_after in [50, 200, 400, 800] {
            let script = &mut Script::new(seed, 4, |_| {});
            leave_session(script, 1, "c", "a");
            publish(script, 1, "a", 0..5);
            let holders = [1, script.keeper_of(1)];
            let others = Vec::from_iter((1..=4).filter(|it| !holders.contains(it)));
            let (first, second) = (others[0], others[1]);
            script.separate(&holders, &others, true);
            script.separate(&[first], &[second], true);
            let abandoned = script.begin_connect(first, lasting("c"), EXPIRY_SECS);
            script.nodes.world.run(retries_after);
            script.nodes.world.kill(abandoned.host);
            let client = script.connect(second, lasting("c"));
            script.subscribe(&client, "a");
            script.nodes.world.run(SOON);
            script.separate(&[first], &[second], false);
            script.nodes.world.run(4 * SOON);
            script.separate(&holders, &others, false);
            gets(script, &client, 0..5, MINUTE);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_session_that_a_forgotten_node_has_claimed_but_not_received_is_no_loss() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |_| {});
        let keeper = script.keeper_of(4);
        let holders = Vec::from_iter((1..=3).filter(|it| *it != keeper));
        let sessions = Vec::from_iter(holders.iter().copied().zip(["c", "d"]));
        sessions.iter().for_each(|(holder, id)| leave_session(script, *holder, id, "a"));
        publish(script, 1, "a", 0..5);
        script.separate(&holders, &[4], true);
        let clients =
            Vec::from_iter(sessions.iter().map(|(_, id)| script.begin_connect(4, lasting(id), EXPIRY_SECS)));
        script.nodes.world.run(300);
        clients.iter().for_each(|client| script.nodes.world.kill(client.host));
        script.nodes.world.power_off(4);
        script.nodes.world.run(SOON);
        assert!(script.nodes.forget(4));
        script.nodes.world.run(4 * SOON);
        let notices = notices(script);
        assert!(notices.iter().all(|it| !it.starts_with("n4 session")), "{notices:?}");
        for (_, id) in sessions {
            let client = script.connect(1, lasting(id));
            gets(script, &client, 0..5, SOON);
        }
    });
}

/// A client that still waits for the PUBREL of such an identifier would take the new message for a duplicate.
#[test]
fn an_imported_session_avoids_the_packet_identifiers_that_were_used_after_its_export() {
    isolated(|seed| {
        let (script, mut operator) = (&mut Script::new(seed, 1, |_| {}), Decisions::default());
        leave_session(script, 1, "c", "t");
        operator.export(&mut script.nodes);
        let receive = |script: &mut Script| {
            publish(script, 1, "t", 0..3);
            let client = script.connect(1, lasting("c"));
            gets(script, &client, 0..3, SOON);
            script.nodes.world.kill(client.host);
            client.packet_ids()
        };
        let used = receive(script);
        let clean = script.client(1, "c");
        script.nodes.world.kill(clean.host);
        script.nodes.world.run(SOON);
        operator.make(Change::Import, &mut script.nodes, 1);
        let later = receive(script);
        assert!(later.iter().all(|id| !used.contains(id)), "{later:?} after {used:?}");
    });
}

/// The origin has deleted its stored copies, because the member's node has them.
#[test]
fn a_stopping_node_keeps_the_shared_messages_of_an_origin_that_has_died_unnoticed() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 3, "c", "$share/g/t");
        publish(script, 2, "t", 0..5);
        script.nodes.world.run(SOON);
        script.nodes.world.power_off(2);
        script.nodes.terminate(3);
        script.nodes.world.run(20);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..5, SOON);
    });
}

#[test]
fn an_old_copy_of_a_lost_disk_withdraws_no_notice() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "c", "t");
        let old = script.nodes.world.disk(2).snapshot();
        script.separate(&[2], &[1, 3], true);
        script.nodes.world.run(SOON);
        publish(script, 2, "t", 0..5);
        script.nodes.world.power_off(2);
        script.separate(&[2], &[1, 3], false);
        for contents in [Default::default(), old] {
            script.nodes.world.disk(2).restore(contents);
            script.nodes.start(2);
            script.nodes.world.run(4 * SOON);
            assert!(notices(script).contains(&"n2 isolated".to_owned()), "{:?}", notices(script));
            stop(script, 2);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_reboot_beside_a_starved_peer_is_no_conflict_of_names() {
    isolated(|seed| {
        let script = &mut Script::configured_on(seed, 2, named("wifi"), MINUTE, |config| {
            config.cluster_transport = TransportChoice::Quic
        });
        script.nodes.world.run(MINUTE);
        script.nodes.world.power_off(2);
        script.nodes.start(2);
        for runs in [100, 30, 30, 1_500] {
            script.nodes.world.run(runs);
            script.nodes.world.pause(1);
            script.nodes.world.run(3_000);
            script.nodes.world.resume(1);
        }
        script.awaits("the new start is ready", MINUTE, |it| it.nodes.is_ready(2));
    });
}

/// No publisher would send the delayed message again, although one still waits for the forward before it.
#[test]
fn a_delayed_message_that_is_on_its_way_outlives_the_kill_of_all_nodes() {
    isolated(|seed| {
        let script = &mut Script::configured_on(seed, 2, named("satellite"), 3 * MINUTE, |it| {
            it.extras.max_delayed_messages = 10
        });
        leave_session(script, 1, "c", "t");
        script.nodes.world.run(MINUTE);
        let publisher = script.client(2, "p");
        publisher.send("$delayed/10/t", "delayed");
        script.nodes.world.run(9_900);
        publisher.send("t", "unanswered");
        script.nodes.world.run(600);
        (1..=2).for_each(|node| script.nodes.world.kill(node));
        (1..=2).for_each(|node| script.nodes.start(node));
        script.awaits("the node is ready", MINUTE, |it| it.nodes.is_ready(1));
        let client = script.connect(1, lasting("c"));
        script.awaits("the delayed message", MINUTE, |_| client.has_got("delayed"));
    });
}

/// The keeper continues the session from the replica, and the copy of the leaving node then replaces that one.
#[test]
#[ignore = "slow"]
fn a_leave_loses_nothing_of_a_publisher_that_hears_of_the_keepers_routes_late() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "d", "t");
        let keeper = script.keeper_of(1);
        let origin = 5 - keeper;
        let publisher = script.client(origin, "p");
        let slow = Line { delay: 400, ..Line::LAN };
        script.nodes.world.network().lines.extend([((keeper, origin), slow), ((origin, keeper), slow)]);
        script.nodes.world.run(SOON);
        assert!(script.nodes.leave(1, false));
        for number in 0..200 {
            publisher.send("t", &number.to_string());
            script.nodes.world.run(50);
        }
        script.awaits("it leaves", MINUTE, |script| !script.nodes.world.is_running(1));
        let client = script.connect(keeper, lasting("d"));
        gets(script, &client, 0..200, MINUTE);
    });
}

#[test]
#[ignore = "slow"]
fn the_members_learn_of_a_leave_over_a_lossy_network() {
    isolated_with(4, |seed| {
        let script = &mut Script::new(seed, 3, |config| config.cluster_transport = TransportChoice::Quic);
        for node in 4..12 {
            script.start(node);
            script.await_converged(MINUTE);
            let lossy = Line { delay: 300, loss: 0.3, ..Line::LAN };
            let ways = (1..=3).flat_map(|other| [((node, other), lossy), ((other, node), lossy)]);
            script.nodes.world.network().lines.extend(ways);
            script.nodes.world.run(SOON);
            assert!(script.nodes.leave(node, false));
            script.awaits("it leaves", 5 * MINUTE, |script| !script.nodes.world.is_running(node));
            script.nodes.remove(node);
            script.await_converged(MINUTE);
            assert_eq!(script.state(1, node).filter(|it| *it != MemberState::Left), None, "n{node}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_merge_beside_a_dead_member_lets_the_live_ones_delete_their_forwards() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |_| {});
        script.nodes.world.power_off(4);
        script.nodes.world.run(2 * SOON);
        leave_session(script, 1, "d", "t");
        let _stays = script.subscriber(1, "s", "t");
        script.nodes.world.pause(1);
        script.nodes.world.run(SOON);
        let client = script.connect(2, lasting("d"));
        script.nodes.world.resume(1);
        script.nodes.world.run(2 * SOON);
        assert_eq!(script.nodes.labelled(2, "takeovers_total", "merged"), Some(1.0));
        publish(script, 3, "t", 0..20);
        gets(script, &client, 0..20, SOON);
        script.nodes.world.run(SOON);
        assert_eq!(script.nodes.metric(3, "backlog_bytes"), Some(0.0));
    });
}
