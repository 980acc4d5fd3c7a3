//! Machines that sleep, or boot with a wrong clock.

use rumormq::admin::{Ban, BanTarget, PageRange};

use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{EPOCH_MS, HostId, Millis};
use crate::scenarios::histories::{declare, expect, publish};
use crate::scenarios::laws::{gets, leave_session, lost, publish_expiring, status, stop};
use crate::scenarios::rules::lasting;

const HOUR: Millis = 3_600_000;
const NIGHT: Millis = 12 * HOUR;
const NOTHING: [&str; 0] = [];

/// The clocks with which a machine without a battery boots after a night.
#[derive(Clone, Copy, Debug)]
enum Boot {
    Right,
    In1970,
    AtShutdown,
}

fn boot(script: &mut Script, node: HostId, clock: Boot) {
    let behind = match clock {
        Boot::Right => 0,
        Boot::In1970 => EPOCH_MS + script.nodes.world.now() - 1000,
        Boot::AtShutdown => NIGHT,
    };
    script.nodes.world.set_clock(node, -(behind as i64));
    script.nodes.start(node);
    script.awaits("it is ready", 6 * SOON, |script| script.nodes.is_ready(node));
}

fn offset(script: &mut Script, node: HostId) -> i64 {
    script.nodes.metric(node, "clock_offset_seconds").expect("it runs").round() as i64
}

#[test]
#[ignore = "slow"]
fn sleep_is_time_that_has_passed() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 1, "c", "a");
        publish_expiring(script, 1, "a", 0..1, Some(20));
        publish_expiring(script, 1, "a", 1..2, Some(120));
        script.nodes.world.pause(1);
        script.nodes.world.run(45_000);
        script.separate(&[1], &[2, 3], true);
        let earlier = script.client(2, "earlier");
        script.publish(&earlier, "state", "earlier", true);
        script.nodes.world.wake(1);
        script.nodes.world.run(2 * SOON);
        let later = script.client(1, "later");
        script.publish(&later, "state", "later", true);
        script.separate(&[1], &[2, 3], false);
        script.await_converged(6 * SOON);
        let (client, display) = (script.connect(1, lasting("c")), script.subscriber(3, "display", "state"));
        gets(script, &client, 1..2, SOON);
        assert_eq!(script.payloads(&display), ["later"]);
        assert_eq!((offset(script, 1), status(script, 1, "clocks")), (0, vec![]));
    });
}

#[test]
#[ignore = "slow"]
fn a_reader_gets_the_records_of_a_node_that_boots_alone_in_the_past() {
    isolated(|seed| {
        for (clock, gets_ntp) in [(Boot::In1970, true), (Boot::In1970, false), (Boot::AtShutdown, false)] {
            let script = &mut Script::new(seed, 3, |config| declare(config, ""));
            stop(script, 3);
            script.nodes.world.skip(NIGHT);
            script.nodes.world.run(SOON);
            let reader = script.connect(1, lasting("reader"));
            script.subscribe(&reader, "$history/farm/latest/farm/#");
            script.separate(&[3], &[1, 2], true);
            boot(script, 3, clock);
            publish(script, 3, 0..10);
            if gets_ntp {
                script.nodes.world.set_clock(3, 0);
                script.nodes.world.run(60_000);
            }
            script.separate(&[3], &[1, 2], false);
            script.nodes.world.run(60_000);
            publish(script, 3, 10..20);
            let recent = script.subscriber(2, "recent", "$history/farm/1h/farm/#");
            [reader, recent].iter().for_each(|reader| expect(script, reader, 0..20));
        }
    });
}

#[test]
#[ignore = "slow"]
fn two_nodes_that_boot_do_not_outvote_one_that_has_run_on() {
    isolated(|seed| {
        for ahead in [-(EPOCH_MS as i64), -(NIGHT as i64), NIGHT as i64] {
            let script = &mut Script::new(seed, 3, |_| {});
            [2, 3].into_iter().for_each(|node| stop(script, node));
            script.nodes.world.skip(NIGHT);
            for node in [2, 3] {
                script.nodes.world.set_clock(node, ahead);
                script.nodes.start(node);
            }
            script.nodes.world.run(15 * 60_000);
            assert_eq!([1, 2, 3].map(|node| offset(script, node)), [0, ahead / 1000, ahead / 1000]);
            let [finding] = &status(script, 1, "clocks")[..] else { panic!("one finding") };
            assert!(finding.contains("n2@") && !finding.contains("n1@"), "{finding}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_cluster_that_boots_in_1970_goes_on_from_its_last_run() {
    isolated(|seed| {
        for nodes in [1, 3] {
            let script = &mut Script::new(seed, nodes, |_| {});
            for node in 1..=nodes {
                stop(script, node);
                script.nodes.world.skip(HOUR);
            }
            let now = EPOCH_MS + script.nodes.world.now();
            for node in 1..=nodes {
                script.nodes.world.set_clock(node, -(now as i64));
                script.nodes.start(node);
            }
            script.nodes.world.run(10 * 60_000);
            for node in 1..=nodes {
                assert!((offset(script, node) + ((now - HOUR) / 1000) as i64).abs() <= 2, "n{node}");
            }
            script.nodes.world.set_clock(4, -(now as i64));
            script.nodes.start(4);
            script.nodes.world.run(10 * 60_000);
            for node in [1, 4] {
                assert!(
                    (offset(script, node) + ((now - HOUR) / 1000) as i64).abs() <= 2,
                    "n{node} with a newcomer"
                );
            }
            assert_eq!(status(script, 1, "clocks").len(), 1);
        }
    });
}

#[test]
#[ignore = "slow"]
fn commands_expire_in_a_night_whatever_the_order_and_the_clocks_of_the_boots() {
    isolated(|seed| {
        for (order, clock) in [&[1][..], &[1, 2, 3], &[3, 2, 1]]
            .into_iter()
            .flat_map(|it| [Boot::Right, Boot::In1970, Boot::AtShutdown].map(|clock| (it, clock)))
        {
            println!("{order:?} {clock:?}");
            let script = &mut Script::new(seed, order.len(), |_| {});
            let last = order.len();
            leave_session(script, 1, "c", "a");
            leave_session(script, 1, "many", "b");
            publish_expiring(script, 1, "b", 0..3000, Some(120));
            publish_expiring(script, 1, "a", 0..1, Some(120));
            publish_expiring(script, last, "a", 1..2, Some(120));
            publish_expiring(script, 1, "a", 2..3, Some(24 * 3600));
            let lamp = script.client(1, "lamp");
            lamp.retain_expiring("state", "old", 600);
            script.nodes.world.run(SOON);
            order.iter().for_each(|node| script.nodes.terminate(*node));
            script.awaits("all have stopped", 10 * SOON, |script| {
                order.iter().all(|it| !script.nodes.world.is_running(*it))
            });
            script.nodes.world.skip(NIGHT);
            order.iter().for_each(|node| boot(script, *node, clock));
            publish_expiring(script, 1, "a", 3..4, Some(600));
            order.iter().for_each(|node| script.nodes.world.set_clock(*node, 0));
            script.nodes.world.run(45_000);
            let (client, many) = (script.connect(1, lasting("c")), script.connect(1, lasting("many")));
            let display = script.subscriber(1, "display", "state");
            gets(script, &client, 2..4, SOON);
            assert_eq!([script.payloads(&many), script.payloads(&display)], [NOTHING; 2]);
            assert_eq!(lost(script, ""), lost(script, "downtime"));
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_ban_and_a_retained_message_last_their_day_across_a_step_and_a_restart() {
    isolated(|seed| {
        for nodes in [1, 3] {
            let script = &mut Script::new(seed, nodes, |_| {});
            let since_ms = EPOCH_MS + script.nodes.world.now();
            let ban = Ban { reason: None, since_ms, until_ms: Some(since_ms + 24 * HOUR) };
            script.nodes.ask(1, |view| view.ban(&BanTarget::Client("x".into()), &ban).expect("room"));
            let lamp = script.client(1, "lamp");
            lamp.retain_expiring("state", "on", 24 * 3600);
            script.nodes.world.run(SOON);
            (1..=nodes).for_each(|node| script.nodes.world.set_clock(node, 72 * HOUR as i64));
            script.nodes.world.run(60_000);
            for (time, expected) in [(0, 1), (23 * HOUR, 1), (2 * HOUR, 0)] {
                script.nodes.world.skip(time);
                script.nodes.world.run(4 * SOON);
                for node in 1..=nodes {
                    assert_eq!(offset(script, node), 0);
                    stop(script, node);
                    script.start(node);
                    let bans = script
                        .nodes
                        .ask(node, |view| view.bans(&PageRange { after: None, limit: 9 }).bans.len());
                    let display = script.subscriber(node, "display", "state");
                    assert_eq!(
                        (bans, script.payloads(&display).len()),
                        (Some(expected), expected),
                        "n{node} after {time}"
                    );
                }
            }
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_time_that_was_ahead_goes_back_only_with_trust_clock() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        for (ahead, expected) in [(NIGHT as i64, 0), (0, -12)] {
            stop(script, 1);
            script.nodes.world.set_clock(1, ahead);
            script.start(1);
            script.nodes.world.run(5 * 60_000);
            assert_eq!((offset(script, 1) as f64 / 3600.0).round() as i64, expected);
        }
        stop(script, 1);
        script.nodes.configure = |config| config.trust_clock = true;
        script.start(1);
        assert_eq!((offset(script, 1), status(script, 1, "clocks")), (0, vec![]));
    });
}

#[test]
#[ignore = "slow"]
fn a_night_counts_once_after_a_crash() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        leave_session(script, 1, "c", "a");
        script.nodes.world.run(75_000);
        let lamp = script.client(1, "lamp");
        lamp.retain_expiring("state", "old", 600);
        publish_expiring(script, 1, "a", 0..1, Some(48 * 3600));
        script.nodes.world.kill(1);
        script.nodes.world.skip(NIGHT);
        boot(script, 1, Boot::In1970);
        for ahead in [0, 72 * HOUR] {
            script.nodes.world.set_clock(1, ahead as i64);
            script.nodes.world.run(45_000);
        }
        let (client, display) = (script.connect(1, lasting("c")), script.subscriber(1, "display", "state"));
        gets(script, &client, 0..1, SOON);
        assert_eq!(script.payloads(&display), NOTHING);
    });
}

#[test]
#[ignore = "slow"]
fn a_cluster_that_has_run_in_1970_loses_nothing_when_it_boots_with_the_right_time() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 0, |config| declare(config, ""));
        for node in [1, 2] {
            script.nodes.world.set_clock(node, 1000 - EPOCH_MS as i64);
            script.start(node);
        }
        leave_session(script, 1, "c", "a");
        publish_expiring(script, 1, "a", 0..3, Some(600));
        publish(script, 1, 0..5);
        [1, 2].into_iter().for_each(|node| stop(script, node));
        [2, 1].into_iter().for_each(|node| boot(script, node, Boot::Right));
        script.nodes.world.run(60_000);
        let (client, reader) =
            (script.connect(1, lasting("c")), crate::scenarios::histories::start_reader(script, 2, "reader"));
        gets(script, &client, 0..3, SOON);
        script.nodes.world.run(SOON);
        expect(script, &reader, 0..5);
        assert_eq!(lost(script, ""), 0);
    });
}
