//! Rules and sinks in a cluster. The sinks republish, because the simulator has no other targets.

use rumormq::config::{Config, RuleConfig};

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::mqtt::Login;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::HostId;

fn add(config: &mut Config, name: &str, sql: &str, sink: &str) {
    config.rule.push(RuleConfig::new(name, sql, &[name]).expect("a rule"));
    config.sink.push(toml::from_str(&format!("name = {name:?}\n{sink}")).expect("a sink"));
}

/// The target is in the site of the even nodes.
fn far_target(config: &mut Config) {
    add(config, "far", "SELECT payload.n AS n FROM 'in'", "republish = 'out'\nvalue = 'n'\nsite = 's1'");
    config.local_topics = vec![rumormq::topic::TopicFilter::parse("out").expect("a filter")];
}

/// Starts three nodes that have no WAN link to the target's site, and returns the subscriber there.
fn cut_off(seed: u64) -> (Script, Client) {
    let mut script = Script::with_layout(seed, 5, Some(Layout::TWO), far_target);
    let reader = script.subscriber(2, "reader", "out");
    script.separate(&[1, 3, 5], &[2, 4], true);
    script.nodes.world.run(15_000);
    (script, reader)
}

fn publish(script: &mut Script, node: HostId, numbers: std::ops::Range<usize>) {
    let publisher = script.client(node, "p");
    numbers.for_each(|n| script.publish(&publisher, "in", &format!("{{\"n\":{n}}}"), false));
}

fn heal_and_read(script: &mut Script, reader: &Client) -> Vec<usize> {
    script.separate(&[1, 3, 5], &[2, 4], false);
    script.nodes.world.run(25_000);
    script.payloads(reader).iter().map(|payload| payload.parse().expect("a number")).collect()
}

#[test]
#[ignore = "slow"]
fn rows_reach_their_site_in_order_after_a_crash_and_the_loss_of_a_machine() {
    isolated(|seed| {
        let (script, reader) = &mut cut_off(seed);
        publish(script, 1, 0..100);
        script.nodes.world.kill(1);
        script.start(1);
        publish(script, 1, 100..200);
        script.nodes.world.power_off(1);
        script.nodes.world.run(70_000);
        assert_eq!(heal_and_read(script, reader), (0..200).collect::<Vec<_>>());
    });
}

#[test]
#[ignore = "slow"]
fn rows_of_a_node_without_a_keeper_outlive_a_power_cut_and_keep_their_age() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 2, Some(Layout::TWO), far_target);
        let reader = script.subscriber(2, "reader", "out");
        script.separate(&[1, 3, 5], &[2, 4], true);
        publish(script, 1, 0..1);
        script.nodes.world.run(60_000);
        script.nodes.world.disk(1).slowness = 100;
        publish(script, 1, 1..10);
        script.nodes.world.power_off(1);
        script.start(1);
        assert!(script.nodes.metric(1, "sink_oldest_row_seconds") > Some(60.0));
        assert_eq!(heal_and_read(script, &reader), (0..10).collect::<Vec<_>>());
    });
}

#[test]
#[ignore = "slow"]
fn new_rows_do_not_overtake_those_that_a_keeper_has_taken_over() {
    isolated(|seed| {
        let (script, reader) = &mut cut_off(seed);
        publish(script, 1, 0..10);
        script.separate(&[1], &[3, 5], true);
        script.nodes.world.run(70_000);
        script.separate(&[1], &[3, 5], false);
        script.nodes.world.run(3 * SOON);
        publish(script, 1, 10..20);
        [3, 5].into_iter().for_each(|keeper| script.nodes.world.pause(keeper));
        assert_eq!(heal_and_read(script, reader), (0..20).collect::<Vec<_>>());
    });
}

#[test]
#[ignore = "slow"]
fn a_drain_hands_rows_over() {
    isolated(|seed| {
        let (script, reader) = &mut cut_off(seed);
        publish(script, 3, 0..100);
        assert!(script.nodes.leave(3, true));
        script.awaits("the node ends", 20 * SOON, |script| !script.nodes.world.is_running(3));
        assert_eq!(heal_and_read(script, reader), (0..100).collect::<Vec<_>>());
    });
}

#[test]
fn a_rule_runs_once_in_the_cluster_and_circles_end() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| {
            add(config, "a", "SELECT payload + 'a' AS v FROM 'ring/#'", "republish = 'ring/a'\nvalue = 'v'");
            add(config, "b", "SELECT payload + 'b' AS v FROM 'ring/#'", "republish = 'ring/b'\nvalue = 'v'");
            add(config, "c", "SELECT topic FROM '$events/message_dropped'", "republish = 'nowhere'");
        });
        let (reader, publisher) = (script.subscriber(2, "r", "ring/#"), script.client(1, "p"));
        script.publish(&publisher, "ring/x", "x", false);
        script.publish(&publisher, "void", "x", false);
        let mut got = script.payloads(&reader);
        got.sort();
        assert_eq!(got, ["x", "xa", "xab", "xb", "xba"]);
        assert_eq!(script.nodes.labelled(1, "rule_rows_total", "\"c\""), Some(1.0));
    });
}

#[test]
#[ignore = "slow"]
fn dead_letters_outlast_a_restart_and_the_copies_for_a_subscriber() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| {
            add(
                config,
                "s",
                "SELECT payload.room AS room FROM 'in'",
                "republish = 'out/${room}'\nvalue = 'room'",
            );
        });
        let (reader, publisher) = (script.subscriber(2, "r", "out/+"), script.client(1, "p"));
        for payload in ["no JSON", "{}", "{\"room\":\"a/#\"}"] {
            script.publish(&publisher, "in", payload, false);
        }
        assert_eq!(script.payloads(&reader), ["a/#"]);
        script.nodes.world.kill(1);
        script.start(1);
        let watcher = script.subscriber(2, "w", "$dead_letters/#");
        script.nodes.world.run(1000);
        let letters = script.payloads(&watcher);
        let letters: Vec<serde_json::Value> =
            letters.iter().map(|it| serde_json::from_str(it).expect("JSON")).collect();
        assert_eq!((letters.len(), &letters[0]["message"]["payload"]), (2, &"no JSON".into()));
        assert_eq!(letters[1]["reason"], "the row has no value for ${room}");
        assert_eq!(script.nodes.metric(1, "sink_dead_letters"), Some(2.0));
        let publisher = script.client(1, "p");
        script.publish(&publisher, "in", "[]", false);
        script.nodes.world.run(3000);
        assert_eq!(script.payloads(&watcher).len(), 1, "each letter is published once");
    });
}

#[test]
fn a_late_disconnect_has_the_number_of_an_earlier_connection() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| {
            let sql = "SELECT connection + ' ' + event AS v FROM '$events/client/+', '$events/session_subscribed' \
                WHERE clientid = 'device'";
            add(config, "s", sql, "republish = 'events'\nvalue = 'v'");
        });
        let reader = script.subscriber(1, "r", "events");
        let version = rumormq::codec::packet::ProtocolVersion::V500;
        let first = script.connect(1, Login { id: "device", version, lasts: true, will: None });
        script.subscribe(&first, "t");
        script.connect(2, Login { id: "device", version, lasts: true, will: None });
        let mut events = script.payloads(&reader);
        events.sort();
        let (numbers, names): (Vec<_>, Vec<_>) =
            events.iter().filter_map(|event| event.split_once(' ')).unzip();
        assert_eq!(
            names,
            ["client.connected", "client.disconnected", "session.subscribed", "client.connected"]
        );
        assert!(numbers[0] == numbers[2] && numbers[2] < numbers[3]);
    });
}
