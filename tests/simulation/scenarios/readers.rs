//! Sessions that are behind in the streams of another site, and read on over a thin WAN link.

use std::ops::Range;

use rumormq::config::TopicFilter;
use support::random::Random;

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Line};
use crate::scenarios::rules::lasting;
use crate::scenarios::sites::{crossing, gets, two_sites};

/// The nodes of the two sites.
const CLOUD: [HostId; 2] = [1, 3];
pub const SHOP: HostId = 2;
/// 1 Mbit/s.
const THIN: Line = Line { rate: 125, ..Layout::TWO.line };

/// Returns payloads of 10 kB that hardly compress.
pub fn payloads(numbers: Range<u64>) -> Vec<String> {
    let payload = |number| {
        let mut random = Random::of(number, 1);
        format!("{number} ")
            + &(0..10_000).map(|_| char::from(b'!' + random.below(94) as u8)).collect::<String>()
    };
    numbers.map(payload).collect()
}

pub fn publish(script: &mut Script, publisher: &Client, topic: &str, numbers: Range<u64>) {
    payloads(numbers).iter().for_each(|payload| script.publish(publisher, topic, payload, false));
}

/// Leaves a session on node 1, cuts the WAN link, and publishes 3 MB for it in the shop. Returns the publisher.
fn outage(script: &mut Script) -> Client {
    let device = script.connect(1, lasting("device"));
    script.subscribe(&device, "t");
    script.nodes.world.kill(device.host);
    script.nodes.world.run(SOON);
    script.separate(&CLOUD, &[SHOP], true);
    let publisher = script.client(SHOP, "p");
    publish(script, &publisher, "t", 0..300);
    script.nodes.world.run(20_000);
    publisher
}

pub fn heal_thinly(script: &mut Script) {
    script.nodes.world.network().lines.values_mut().for_each(|line| *line = THIN);
    script.separate(&CLOUD, &[SHOP], false);
}

pub fn drain(script: &mut Script, node: HostId) {
    assert!(script.nodes.leave(node, true));
    script.awaits("it leaves", 120_000, |script| !script.nodes.world.is_running(node));
    script.nodes.remove(node);
}

#[track_caller]
pub fn assert_nothing_is_kept(script: &mut Script) {
    script.awaits("the shop keeps nothing", 60_000, |script| {
        script.nodes.metric(SHOP, "backlog_bytes").is_some_and(|bytes| bytes < 10_000.0)
    });
}

#[test]
#[ignore = "slow"]
fn a_backlog_follows_a_session_whose_node_was_drained_during_the_outage() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        outage(script);
        drain(script, 1);
        let device = script.connect(3, lasting("device"));
        heal_thinly(script);
        gets(script, &device, &payloads(0..300), 60_000);
        assert_nothing_is_kept(script);
    });
}

#[test]
#[ignore = "slow"]
fn newer_messages_wait_behind_the_backlog_of_a_session_that_has_moved() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let publisher = outage(script);
        let device = script.connect(3, lasting("device"));
        heal_thinly(script);
        for number in 300..400 {
            publish(script, &publisher, "t", number..number + 1);
            script.nodes.world.run(500);
        }
        gets(script, &device, &payloads(0..400), 90_000);
        assert_nothing_is_kept(script);
    });
}

#[test]
#[ignore = "slow"]
fn a_read_goes_on_where_it_was_after_restarts_at_both_ends() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        outage(script);
        drain(script, 1);
        heal_thinly(script);
        let crossed = crossing(script, 1, |script| {
            for node in [SHOP, 3] {
                script.nodes.world.run(15_000);
                script.nodes.terminate(node);
                script.awaits("it stops", 60_000, |script| !script.nodes.world.is_running(node));
                script.start(node);
            }
            let publisher = script.client(SHOP, "p");
            publish(script, &publisher, "t", 300..310);
            let device = script.connect(3, lasting("device"));
            gets(script, &device, &payloads(0..310), 90_000);
        });
        assert!(crossed < 4_000_000, "{crossed}");
    });
}

#[test]
#[ignore = "slow"]
fn what_was_kept_for_unknown_routes_crosses_only_if_it_is_wanted() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let wants = script.subscriber(3, "wants", "wanted");
        script.nodes.world.run(SOON);
        script.separate(&CLOUD, &[SHOP], true);
        for numbers in [0..50, 50..100] {
            script.nodes.terminate(SHOP);
            script.awaits("it stops", 60_000, |script| !script.nodes.world.is_running(SHOP));
            script.start(SHOP);
            let publisher = script.client(SHOP, "p");
            publish(script, &publisher, "wanted", numbers.start / 50..numbers.end / 50);
            publish(script, &publisher, "unwanted", numbers);
        }
        let crossed = crossing(script, 1, |script| {
            script.separate(&CLOUD, &[SHOP], false);
            gets(script, &wants, &payloads(0..2), 60_000);
            script.nodes.world.run(20_000);
        });
        assert!(crossed < 100_000, "{crossed}");
        assert_nothing_is_kept(script);
    });
}

#[test]
fn messages_of_local_topics_do_not_follow_a_session_to_another_site() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 2, |config| {
            config.local_topics = vec![TopicFilter::parse("own/#").expect("a filter")]
        });
        let printer = script.connect(1, lasting("printer"));
        script.subscribe(&printer, "+/jobs");
        script.nodes.world.kill(printer.host);
        let publisher = script.client(1, "p");
        publish(script, &publisher, "own/jobs", 100..200);
        publish(script, &publisher, "all/jobs", 0..3);
        let other = script.connect(2, lasting("printer"));
        gets(script, &other, &payloads(0..3), SOON);
        script.awaits("the loss is announced", SOON, |script| {
            script.nodes.labelled(1, "messages_lost_total", "site") == Some(100.0)
        });
    });
}

/// The keeper takes its node for lost, and delivers that node's stream on a faster WAN link.
#[test]
#[ignore = "slow"]
fn an_heir_that_overtakes_its_origin_costs_a_group_no_message() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        let (reader, worker) =
            (script.connect(SHOP, lasting("reader")), script.connect(SHOP, lasting("worker")));
        script.subscribe(&reader, "t");
        script.subscribe(&worker, "$share/g/jobs");
        script.nodes.world.run(SOON);
        script.nodes.world.network().lines.values_mut().for_each(|line| *line = THIN);
        let publisher = script.client(1, "p");
        publish(script, &publisher, "t", 0..300);
        publish(script, &publisher, "jobs", 0..3);
        script.nodes.world.run(100);
        publish(script, &publisher, "t", 300..310);
        script.nodes.world.network().lines.insert((3, SHOP), Layout::TWO.line);
        script.separate(&[1], &[3], true);
        gets(script, &reader, &payloads(0..310), 60_000);
        gets(script, &worker, &payloads(0..3), 60_000);
    });
}

#[test]
#[ignore = "slow"]
fn an_origin_that_restarts_in_a_partition_keeps_its_stream_to_a_node_that_has_left() {
    isolated(|seed| {
        let script = &mut two_sites(seed, 3, |_| {});
        outage(script);
        drain(script, 1);
        heal_thinly(script);
        script.nodes.world.run(15_000);
        script.separate(&CLOUD, &[SHOP], true);
        script.nodes.terminate(SHOP);
        script.awaits("it stops", 60_000, |script| !script.nodes.world.is_running(SHOP));
        script.start(SHOP);
        script.nodes.world.run(20_000);
        heal_thinly(script);
        let device = script.connect(3, lasting("device"));
        gets(script, &device, &payloads(0..300), 90_000);
    });
}
