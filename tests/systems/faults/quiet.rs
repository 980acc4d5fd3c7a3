//! Runs the workload without a fault. All messages are owed, and none is exempt.

use std::time::Duration;

use support::processes::{Process, start_cluster};
use support::random::{Random, seed};

use crate::faults::checker::{Promises, agreement, check};
use crate::faults::history::{Event, History, Moment, Recorder};
use crate::faults::workload::{Mix, Site, Workload};

/// Without faults, everything is promised.
const ALL: Promises = Promises { no_disconnects: true, no_exemptions: true };

#[test]
#[ignore = "timed"]
fn timed_every_promise_is_kept_where_nothing_happens() {
    let nodes = start_cluster(3);
    let names: Vec<&str> = nodes.iter().map(Process::name).collect();
    let sites: Vec<Site> = nodes.iter().map(Site::of).collect();
    let recorder = Recorder::new(seed(), &names);
    let workload = Workload::start(&sites, Mix::default(), &recorder);
    std::thread::sleep(Duration::from_secs(5));
    let history = workload.finish(&ALL);
    check(&history, &ALL).assert_kept(&history);
    agreement::assert_equal(&nodes.iter().collect::<Vec<_>>());
    harm(&history);
}

/// From this time on, the first subscriptions are known, and messages are owed.
const SUBSCRIBED: Moment = 2_500_000;

/// Changes a correct history in a few places, and checks that each change is found.
fn harm(history: &History) {
    let mut random = Random::of(history.seed, 0);
    let owed_once = |event: &Event| match event {
        Event::Delivered(it) if it.qos > 0 && !it.retained && !it.dup && it.at > SUBSCRIBED => {
            // These clients stay on their node and keep their subscriptions.
            ["lasting", "subscriber"].iter().any(|role| history.clients[it.client].starts_with(role))
        }
        _ => false,
    };
    let places: Vec<usize> = (0..history.events.len()).filter(|&at| owed_once(&history.events[at])).collect();
    assert!(places.len() > 100, "only {} deliveries", places.len());
    for _ in 0..5 {
        let at = *random.one_of(&places);
        let mut lost = history.clone();
        lost.events.remove(at);
        assert_eq!(
            check(&lost, &ALL).count("what is owed is delivered"),
            1,
            "without {:?}",
            history.events[at]
        );
        let mut moved = history.clone();
        let Event::Delivered(delivered) = &mut moved.events[at] else { panic!("a delivery") };
        delivered.topic.push_str("/else");
        assert_eq!(check(&moved, &ALL).count("what comes was published"), 1);
        let mut twice = history.clone();
        twice.events.push(history.events[at].clone());
        let (before, after) = (check(history, &ALL), check(&twice, &ALL));
        let more = after.duplicates - before.duplicates + after.count("QoS 2 and QoS 0 come once");
        assert_eq!(more, 1, "twice {:?}", history.events[at]);
    }
}

/// `HISTORY=FILE cargo test --test systems -- --ignored --nocapture a_history_from_a_file`
#[test]
#[ignore = "long: needs the file of a history"]
fn long_a_history_from_a_file_is_judged_again() {
    let Ok(file) = std::env::var("HISTORY") else { return };
    let history = History::load(file.as_ref()).expect("a history");
    println!("{}", check(&history, &Promises { no_disconnects: true, no_exemptions: false }));
}
