//! The wrong clock of one machine neither ages nor reorders anything.

use crate::harness::isolation::isolated;
use crate::harness::operator::MONTH;
use crate::harness::script::{SOON, Script};
use crate::scenarios::histories::{declare, expect, publish, start_reader};
use crate::scenarios::laws::{self, gets, leave_session, lost, status, stop};
use crate::scenarios::rules::lasting;

const HOUR: i64 = 3_600_000;

#[test]
#[ignore = "slow"]
fn a_clock_that_is_a_month_ahead_for_three_seconds_is_only_a_finding() {
    isolated(|seed| {
        for nodes in [1, 2, 3] {
            let script = &mut Script::new(seed, nodes, |config| declare(config, ""));
            let reader = start_reader(script, 1, "reader");
            publish(script, 1, 0..100);
            script.nodes.world.set_clock(1, MONTH);
            script.nodes.world.run(3_000);
            publish(script, 1, 100..150);
            assert_eq!(script.nodes.metric(1, "clock_offset_seconds"), Some(MONTH as f64 / 1e3));
            script.nodes.world.set_clock(1, 0);
            publish(script, nodes, 150..200);
            let late = start_reader(script, nodes, "late");
            [reader, late].iter().for_each(|reader| expect(script, reader, 0..200));
            assert_eq!(status(script, nodes, "clocks").len(), 1);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_reader_gets_the_new_records_of_a_node_whose_clock_is_behind() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |config| declare(config, ""));
        script.nodes.world.set_clock(2, -300_000);
        script.start(2);
        let reader = script.subscriber(1, "reader", "$history/farm/latest/farm/#");
        script.nodes.world.run(100);
        publish(script, 2, 0..50);
        expect(script, &reader, 0..50);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_boots_ahead_twice_ends_no_session_and_wins_no_partition() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let sleeper = script.connect_for(1, lasting("c"), 3600);
        script.subscribe(&sleeper, "a");
        script.nodes.world.kill(sleeper.host);
        laws::publish(script, 1, "a", 0..3);
        for _ in 0..2 {
            script.nodes.world.kill(1);
            script.nodes.world.set_clock(1, 8 * HOUR);
            script.start(1);
            let client = script.client(1, "early");
            script.publish(&client, "state", "booted", true);
            script.nodes.world.set_clock(1, 0);
            script.nodes.world.run(SOON);
        }
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..3, SOON);
        let other = script.client(2, "other");
        script.separate(&[1], &[2, 3], true);
        (0..5).for_each(|_| script.publish(&client, "state", "older", true));
        script.publish(&other, "state", "newer", true);
        script.separate(&[1], &[2, 3], false);
        script.nodes.world.run(4 * SOON);
        let display = script.subscriber(1, "display", "state");
        assert_eq!(script.payloads(&display), ["newer"]);
    });
}

#[test]
#[ignore = "slow"]
fn the_time_follows_a_majority_and_its_step_ages_nothing() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |config| declare(config, ""));
        leave_session(script, 3, "c", "a");
        laws::publish(script, 3, "a", 0..3);
        publish(script, 3, 0..10);
        [1, 2].into_iter().for_each(|node| script.nodes.world.set_clock(node, MONTH));
        script.nodes.world.run(45_000);
        let offsets = [1, 2, 3]
            .map(|node| script.nodes.metric(node, "clock_offset_seconds").map(|it| it.round() as i64));
        assert_eq!(offsets, [0, 0, -MONTH / 1000].map(Some));
        stop(script, 3);
        script.start(3);
        publish(script, 1, 10..20);
        let (reader, client) = (start_reader(script, 2, "reader"), script.connect(2, lasting("c")));
        expect(script, &reader, 0..20);
        gets(script, &client, 0..3, SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_downtime_that_no_member_confirms_deletes_and_reorders_nothing() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| declare(config, ""));
        leave_session(script, 1, "c", "a");
        laws::publish_expiring(script, 1, "a", 0..3000, Some(3600));
        publish(script, 1, 0..10);
        [2, 1].into_iter().for_each(|node| stop(script, node));
        script.nodes.world.set_clock(1, MONTH);
        script.start(1);
        publish(script, 1, 10..20);
        script.nodes.world.run(40_000);
        script.start(2);
        script.nodes.world.run(SOON);
        publish(script, 2, 20..30);
        assert_eq!(script.nodes.metric(2, "clock_offset_seconds"), Some(0.0));
        let (reader, client) = (start_reader(script, 1, "reader"), script.connect(1, lasting("c")));
        expect(script, &reader, 0..30);
        gets(script, &client, 0..3000, SOON);
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
#[ignore = "slow"]
fn a_step_of_the_time_drops_no_jobs_that_wait_on_disk() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |config| {
            config.queue.push(toml::from_str("name = 'q'\nfilter = 't'").expect("a queue"));
        });
        laws::publish(script, 1, "t", 0..10_000);
        script.nodes.world.set_clock(1, MONTH);
        script.nodes.world.run(60_000);
        assert_eq!(script.nodes.metric(1, "clock_offset_seconds"), Some(0.0));
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
#[ignore = "slow"]
fn the_finding_tells_a_clock_that_is_ahead_from_one_that_is_behind() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        script.nodes.world.set_clock(2, HOUR);
        script.nodes.world.set_clock(3, -2 * HOUR);
        script.nodes.world.run(SOON);
        let [finding] = &status(script, 1, "clocks")[..] else { panic!("one finding") };
        let (ahead, behind) = finding.split_once(", and ").expect("two parts");
        assert!(ahead.contains("n2@") && ahead.contains("3,600 seconds ahead"), "{finding}");
        assert!(behind.contains("n3@") && behind.contains("7,200 seconds behind"), "{finding}");
    });
}
