//! The readers of a `[[history]]` get every acknowledged message at least once, and those of each publisher in order. The
//! settings are the defaults, unless a test is about one.

use std::collections::BTreeSet;
use std::ops::Range;

use rumormq::admin::RecordsSearch;
use rumormq::admin::view::joined_gaps;
use rumormq::config::{Config, TopicFilter};
use support::random::Random;

use crate::checker::CLOCKS_KNOWN;
use crate::harness::device::READERS;
use crate::harness::features::Feature;
use crate::harness::history::Kind;
use crate::harness::isolation::{isolated, run_if_isolated, setting};
use crate::harness::operator::{Fault, Step};
use crate::harness::scenario::{Room, Scenario};
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{EPOCH_MS, HostId, Millis};
use crate::scenarios::rules::lasting;
use crate::scenarios::search::{judge, judged, run_seeds};

/// The subscription of all readers, and the topic on which they are told of a gap.
pub const EARLIEST: &str = "$history/farm/earliest/farm/#";
pub const GAP: &str = "$history/farm/gap";

/// Declares the history `farm`, with these further keys.
pub fn declare(config: &mut Config, keys: &str) {
    let table = format!("name = 'farm'\nfilter = 'farm/#'\n{keys}");
    config.history.push(toml::from_str(&table).expect("a history"));
}

pub fn start_reader(script: &mut Script, node: HostId, id: &'static str) -> Client {
    let reader = script.connect(node, lasting(id));
    script.subscribe(&reader, EARLIEST);
    reader
}

/// Connects the one publisher to a node, and publishes these numbers.
pub fn publish(script: &mut Script, node: HostId, numbers: Range<usize>) {
    let publisher = script.client(node, "publisher");
    numbers.for_each(|number| script.publish(&publisher, "farm/a", &number.to_string(), false));
}

/// Asserts that the next payloads of a reader are these numbers.
#[track_caller]
pub fn expect(script: &mut Script, reader: &Client, numbers: Range<usize>) {
    script.nodes.run_until(2 * SOON, |_| reader.messages() >= numbers.len());
    assert_eq!(script.payloads(reader), Vec::from_iter(numbers.map(|number| number.to_string())));
}

#[test]
fn live_messages_follow_the_recorded_ones_without_a_seam() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| declare(config, ""));
        publish(script, 1, 0..50);
        publish(script, 2, 50..100);
        let reader = start_reader(script, 2, "reader");
        publish(script, 1, 100..150);
        expect(script, &reader, 0..150);
        publish(script, 2, 150..160);
        expect(script, &reader, 150..160);
        assert_eq!(reader.topics(), ["farm/a"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_publisher_that_changes_its_node_keeps_its_order_although_the_clocks_differ() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |config| declare(config, ""));
        script.nodes.world.set_clock(1, 4_000);
        script.nodes.world.set_clock(3, -3_000);
        script.nodes.world.run(CLOCKS_KNOWN);
        let live = start_reader(script, 3, "live");
        // The publisher goes from each node to each other one.
        for (visit, node) in [1, 2, 3, 1, 3, 2].into_iter().cycle().take(18).enumerate() {
            publish(script, node, 5 * visit..5 * (visit + 1));
        }
        expect(script, &live, 0..90);
        let late = start_reader(script, 2, "late");
        expect(script, &late, 0..90);
    });
}

#[test]
#[ignore = "slow"]
fn a_reader_that_falls_behind_max_bytes_is_told_of_one_gap() {
    const LAST: usize = 299;
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| declare(config, "max_bytes = '128KiB'"));
        let reader = start_reader(script, 2, "reader");
        publish(script, 1, 0..10);
        expect(script, &reader, 0..10);
        script.nodes.world.kill(reader.host);
        let (publisher, mut random) = (script.client(1, "publisher"), Random::of(seed, 6));
        for number in 10..=LAST {
            let noise: String = (0..4000).map(|_| char::from(b'a' + random.below(26) as u8)).collect();
            script.publish(&publisher, "farm/a", &format!("{number}:{noise}"), false);
        }
        script.nodes.world.run(SOON);

        let reader = script.connect(2, lasting("reader"));
        assert!(reader.had_session);
        script.nodes.world.run(SOON);
        let payloads = script.payloads(&reader);
        assert_eq!(reader.topics(), [GAP, "farm/a"]);
        let gaps = Vec::from_iter((0..payloads.len()).filter(|at| payloads[*at].starts_with('{')));
        let [at] = gaps[..] else { panic!("gaps at {gaps:?}") };
        let gap: serde_json::Value = serde_json::from_str(&payloads[at]).expect("JSON");
        assert!(gap["history"] == "farm" && gap["until"].is_u64(), "{gap}");
        let numbers = |payloads: &[String]| -> Vec<usize> {
            payloads.iter().map(|it| it.split(':').next().unwrap_or(it).parse().expect("a number")).collect()
        };
        let (before, after) = (numbers(&payloads[..at]), numbers(&payloads[at + 1..]));
        let (missed, oldest) = (10 + before.len(), *after.first().expect("the newest records stay"));
        assert_eq!(before, Vec::from_iter(10..missed));
        assert!(missed < oldest, "no record has ended");
        assert_eq!(after, Vec::from_iter(oldest..=LAST));
    });
}

#[test]
#[ignore = "slow"]
fn the_gap_of_a_lost_node_covers_its_time_out_of_range() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |config| declare(config, ""));
        let now_us = |script: &Script| (EPOCH_MS + script.nodes.world.now()) * 1000;
        publish(script, 3, 0..10);
        script.nodes.world.run(6 * SOON);
        script.separate(&[3], &[1, 2], true);
        let left = now_us(script);
        for number in 10..30 {
            publish(script, 3, number..number + 1);
            script.nodes.world.run(1_000);
        }
        script.nodes.world.power_off(3);
        let ended = now_us(script);
        assert!(script.nodes.forget(3));
        script.nodes.remove(3);
        script.nodes.world.run(6 * SOON);
        let search = RecordsSearch {
            history: "farm".to_owned(),
            filter: TopicFilter::parse("farm/#").expect("a filter"),
            floor: left - 3_600_000_000,
            through: now_us(script),
            last: None,
            is_by_topic: false,
            limit: 100,
            payload_max: 10,
        };
        let page = script.nodes.inspect(1, |it| it.records(search)).ok().expect("a page");
        let [gap] = joined_gaps(page.gaps)[..] else { panic!("not one gap") };
        assert_eq!((page.messages.len(), gap.possible), (10, true));
        assert!(
            (left - 15_000_000..=left).contains(&gap.after_us) && gap.until_us >= ended,
            "{gap:?} for {left} to {ended}"
        );
    });
}

#[test]
#[ignore = "slow"]
fn readers_keep_the_order_beside_a_starved_node() {
    read_through(&[(0, Fault::Stutter, 2, 20_000), (25_000, Fault::Stutter, 1, 20_000)]);
}

/// Judges three nodes and the [`READERS`] through these faults. Each has the time before it, its node, and how long it lasts.
/// The steady reader begins on the first node. These faults leave a copy of each record, so no loss has an excuse.
fn read_through(faults: &[(Millis, Fault, HostId, Millis)]) {
    isolated(|seed| {
        let steps = (0..).zip(faults).map(|(number, &(after, fault, node, lasts))| {
            (after, Some(Step { number, after, fault, choice: node - 1, lasts }))
        });
        let scenario =
            Scenario { seed, nodes: 3, have_disks: true, steps: steps.collect(), ..Scenario::default() };
        let history = judged(&scenario.with_features(vec![Feature::Histories]));
        assert_eq!(history.incidents.len(), faults.len(), "a fault was not possible");
        let messages = history.messages.iter().enumerate();
        let records = messages.filter(|(_, it)| it.kind == Kind::Record && it.acknowledged.is_some());
        let records: BTreeSet<_> = records.map(|(id, _)| id).collect();
        assert!(records.len() >= 50, "only {} records", records.len());
        for reader in READERS.into_iter().flat_map(|habit| history.devices_with(habit)) {
            let read: BTreeSet<_> = history.records[&reader].iter().copied().collect();
            let missing = records.difference(&read).next();
            assert_eq!(missing.map(|id| history.message(*id, reader)), None);
        }
    });
}

#[test]
#[ignore = "slow"]
fn readers_keep_the_order_while_clocks_are_set() {
    read_through(&[(0, Fault::ClockJump(4_000), 2, 30_000), (0, Fault::ClockJump(-3_000), 1, 30_000)]);
}

#[test]
#[ignore = "slow"]
fn readers_get_the_records_of_both_sides_of_a_partition() {
    read_through(&[(0, Fault::Cut, 1, 15_000), (25_000, Fault::Cut, 2, 15_000)]);
}

#[test]
#[ignore = "slow"]
fn readers_get_all_records_through_kills_of_their_own_node_and_of_others() {
    read_through(&[
        (0, Fault::BusyKill, 2, 8_000),
        (16_000, Fault::BusyKill, 1, 0),
        (10_000, Fault::BusyKill, 3, 2_000),
    ]);
}

#[test]
#[ignore = "slow"]
fn readers_keep_the_order_through_a_drain() {
    read_through(&[(0, Fault::Drain, 1, 0)]);
}

#[test]
#[ignore = "slow"]
fn records_outlive_a_lost_disk() {
    read_through(&[(0, Fault::LoseDisk, 1, 5_000)]);
}

#[test]
#[ignore = "slow"]
fn records_outlive_a_lost_machine() {
    read_through(&[(0, Fault::Forget, 2, 10_000)]);
}

/// Judges the [`READERS`] and an operator who works at random for `MINUTES`, or else for this many.
fn judge_random(seed: u64, minutes: u64) {
    use Fault::*;
    let (time, mut random) = (60_000 * setting("MINUTES").unwrap_or(minutes), Random::of(seed, 7));
    let mut passed = 0;
    let steps = (0..).map(|number| {
        let (other, ahead) = (random.below(5), *random.one_of(&[-4_000, -2_000, 2_000, 4_000]));
        let faults = [
            Cut,
            Cut,
            CutFrom(other),
            Split(0),
            Stop,
            Kill,
            BusyKill,
            PowerOff,
            Drain,
            Add,
            Add,
            LoseDisk,
            LoseDisk,
            Forget,
            ClockJump(ahead),
            ClockJump(ahead),
        ];
        // A short scenario has several faults, too.
        let step = Step::random(seed, number);
        let (after, lasts) = (step.after.min(time / 4), step.lasts.min(time / 4));
        Step { fault: *random.one_of(&faults), after, lasts, ..step }
    });
    let steps = steps.take_while(|step| {
        passed += step.after;
        passed <= time
    });
    let steps = steps.map(|step| (step.after, Some(step))).collect();
    let scenario = Scenario { have_disks: true, room: Room::Default, steps, ..Scenario::random(seed, 0) };
    judge(&scenario.with_features(vec![Feature::Histories]));
}

#[test]
#[ignore = "slow"]
fn fixed_seeds_with_readers_have_no_finding() {
    if !run_if_isolated(|seed| judge_random(seed, 1)) {
        run_seeds(1..=3);
    }
}
