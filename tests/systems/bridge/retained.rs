//! Retained messages that change while the bridge is not connected.

use support::client::{Q0, Q1};

use crate::bridge::site::{SYNC, Site, await_retained, retain, send, until, watcher, with_both_versions};

const TOPICS: [(&str, &str, u8); 5] =
    [("r/out/#", "out", 1), ("r/in/#", "in", 1), ("r/both/#", "both", 1), SYNC[0], SYNC[1]];

/// Gives topics a value on the side that will change them. Returns when both sides have them.
fn begin(site: &Site) {
    site.sync();
    let near = ["r/out/changed", "r/out/cleared", "r/both/near", "r/both/near-cleared"];
    let far = ["r/in/changed", "r/in/cleared", "r/both/far", "r/both/far-cleared", "r/both/same"];
    near.iter().for_each(|topic| retain(site.near(), Q1, topic, "old"));
    far.iter().for_each(|topic| retain(site.far(), Q1, topic, "old"));
    site.sync();
    let all: Vec<_> = near.iter().chain(&far).map(|topic| (*topic, "old")).collect();
    await_retained(site.near(), &all);
    await_retained(site.far(), &all);
}

fn change(site: &Site) {
    for (broker, one_way, both) in [(site.near(), "out", "near"), (site.far(), "in", "far")] {
        retain(broker, Q0, &format!("r/{one_way}/changed"), "new");
        retain(broker, Q0, &format!("r/{one_way}/added"), "new");
        retain(broker, Q0, &format!("r/{one_way}/cleared"), "");
        retain(broker, Q0, &format!("r/both/{both}"), "new");
        retain(broker, Q0, &format!("r/both/{both}-cleared"), "");
    }
}

fn await_changes(site: &Site) {
    let new = ["r/out/changed", "r/out/added", "r/in/changed", "r/in/added", "r/both/near", "r/both/far"];
    let all: Vec<_> = new.iter().map(|topic| (*topic, "new")).chain([("r/both/same", "old")]).collect();
    await_retained(site.near(), &all);
    await_retained(site.far(), &all);
}

#[test]
#[ignore = "needs mosquitto"]
fn changes_during_an_outage_reach_the_other_side() {
    with_both_versions("outage", "", &TOPICS, |site| {
        begin(site);
        site.cut();
        change(site);
        site.line.heal();
        await_changes(site);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn changes_reach_the_other_side_after_a_restart() {
    with_both_versions("outage-restart", "", &TOPICS, |site| {
        begin(site);
        site.cut();
        change(site);
        site.stop();
        site.line.heal();
        site.start_with(&TOPICS);
        await_changes(site);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn a_value_that_has_waited_does_not_replace_a_newer_one() {
    with_both_versions("waited", "", &TOPICS, |site| {
        site.sync();
        site.cut();
        for (broker, topic) in [(site.near(), "r/out/a"), (site.far(), "r/in/a")] {
            retain(broker, Q1, topic, "waited");
            retain(broker, Q0, topic, "newer");
        }
        retain(site.near(), Q1, "r/both/a", "near");
        retain(site.far(), Q1, "r/both/a", "far");
        site.line.heal();
        for broker in [site.far(), site.near()] {
            await_retained(broker, &[("r/out/a", "newer"), ("r/in/a", "newer"), ("r/both/a", "far")]);
        }
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn unchanged_values_are_not_repeated() {
    with_both_versions("unchanged", "", &TOPICS, |site| {
        site.sync();
        let (mut near, mut far) = (watcher(site.near(), "r/in/#"), watcher(site.far(), "r/out/#"));
        retain(site.near(), Q0, "r/out/a", "same");
        retain(site.far(), Q0, "r/in/a", "same");
        site.sync();
        site.cut();
        retain(site.near(), Q0, "r/out/b", "changed");
        site.line.heal();
        assert_eq!(until(&mut far, "changed"), ["same"]);
        site.sync();
        // A publisher's own repetition is a message like any other.
        retain(site.far(), Q1, "r/in/a", "same");
        send(site.far(), Q1, "r/in/end", "end");
        send(site.near(), Q1, "r/out/end", "end");
        assert_eq!(until(&mut near, "end"), ["same", "same"]);
        assert_eq!(until(&mut far, "end"), [""; 0]);
    });
}

/// Mosquitto sends no more retained messages for a subscription than its queue takes.
#[test]
#[ignore = "needs mosquitto"]
fn values_that_the_other_broker_leaves_out_are_not_cleared() {
    with_both_versions("left-out", "max_queued_messages 5\nmax_inflight_messages 5", &TOPICS, |site| {
        site.sync();
        let topics: Vec<String> = (0..40).map(|n| format!("r/in/{n}")).collect();
        let mut near = watcher(site.near(), "r/in/#");
        for topic in &topics {
            retain(site.far(), Q1, topic, topic);
            until(&mut near, topic);
        }
        site.sync();
        site.cut();
        retain(site.far(), Q0, &topics[0], "");
        site.line.heal();
        let rest: Vec<_> = topics[1..].iter().map(|topic| (topic.as_str(), topic.as_str())).collect();
        await_retained(site.near(), &rest);
    });
}

#[test]
#[ignore = "needs mosquitto"]
fn a_side_that_has_lost_its_data_clears_nothing_on_the_other() {
    with_both_versions("lost", "persistence false", &TOPICS, |site| {
        site.sync();
        retain(site.near(), Q1, "r/out/a", "1");
        retain(site.far(), Q1, "r/both/a", "2");
        retain(site.far(), Q1, "r/in/a", "3");
        site.sync();
        site.mosquitto.restart();
        await_retained(site.far(), &[("r/out/a", "1"), ("r/both/a", "2")]);
        await_retained(site.near(), &[("r/out/a", "1"), ("r/both/a", "2"), ("r/in/a", "3")]);
        site.stop();
        std::fs::remove_file(site.dir.0.join("state")).expect("the node's state");
        site.start_with(&TOPICS);
        site.await_up(true);
        site.sync();
        await_retained(site.far(), &[("r/out/a", "1"), ("r/both/a", "2")]);
    });
}
