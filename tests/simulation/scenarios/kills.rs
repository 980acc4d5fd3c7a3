//! A process that is killed loses nothing that was acknowledged, with default settings.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Millis};
use crate::scenarios::rules::lasting;

fn publish(script: &mut Script, node: HostId, topic: &str, numbers: Range<usize>) {
    let publisher = script.client(node, "p");
    numbers.for_each(|number| script.publish(&publisher, topic, &number.to_string(), false));
}

/// Connects a client whose session outlives its connection.
fn subscriber(script: &mut Script, node: HostId, id: &'static str, filter: &'static str) -> Client {
    let client = script.connect(node, lasting(id));
    script.subscribe(&client, filter);
    client
}

/// Leaves a session without a client.
pub fn sleeper(script: &mut Script, node: HostId, id: &'static str, filter: &'static str) {
    let client = subscriber(script, node, id, filter);
    script.nodes.world.kill(client.host);
    script.nodes.world.run(100);
}

/// Kills these nodes at once, and starts them again.
pub fn kill(script: &mut Script, nodes: &[HostId]) {
    nodes.iter().for_each(|node| script.nodes.world.kill(*node));
    nodes.iter().for_each(|node| script.nodes.start(*node));
    script.awaits("all are ready", 6 * SOON, |script| nodes.iter().all(|node| script.nodes.is_ready(*node)));
}

/// Checks that a client gets all numbers below `count` within a time. It may get some twice.
#[track_caller]
fn gets(script: &mut Script, client: &Client, count: usize, limit: Millis) {
    let (mut missing, end) = ((0..count).collect::<BTreeSet<_>>(), script.nodes.world.now() + limit);
    while !missing.is_empty() && script.nodes.world.now() < end {
        script.payloads(client).iter().for_each(|it| _ = missing.remove(&it.parse().expect("a number")));
    }
    assert!(missing.is_empty(), "{missing:?} of {count} are lost");
}

#[test]
#[ignore = "slow"]
fn the_only_node_of_a_site_is_killed_three_times_during_an_outage() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 2, Some(Layout::TWO), |_| {});
        let readers = [subscriber(script, 1, "plain", "t"), subscriber(script, 1, "worker", "$share/g/t")];
        script.nodes.world.run(10_000);
        script.separate(&[1], &[2], true);
        for round in 0..3 {
            publish(script, 2, "t", 21 * round..21 * (round + 1));
            kill(script, &[2]);
        }
        script.separate(&[1], &[2], false);
        readers.iter().for_each(|reader| gets(script, reader, 63, 60_000));
    });
}

#[test]
#[ignore = "slow"]
fn all_three_nodes_are_killed_at_once_three_times() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let sessions = [(1, "near", "t"), (2, "far", "t"), (3, "worker", "$share/g/t")];
        sessions.into_iter().for_each(|(node, id, filter)| sleeper(script, node, id, filter));
        for round in 0..3 {
            publish(script, 1, "t", 21 * round..21 * (round + 1));
            kill(script, &[1, 2, 3]);
            script.await_converged(4 * SOON);
        }
        for (node, id, _) in sessions {
            let client = script.connect(node, lasting(id));
            gets(script, &client, 63, 30_000);
        }
    });
}

/// The subscriber is connected and acknowledges nothing. Its node is the only one that stores anything for it.
#[test]
#[ignore = "slow"]
fn messages_in_flight_outlive_the_kill_of_all_nodes() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        for (round, id) in ["a", "b", "c"].into_iter().enumerate() {
            let stuck = subscriber(script, 1 + round % 2, id, id);
            script.nodes.world.pause(stuck.host);
            publish(script, 1, id, 0..7 + round);
            kill(script, &[1, 2, 3]);
            script.nodes.world.kill(stuck.host);
            script.await_converged(4 * SOON);
            let client = script.connect(3, lasting(id));
            gets(script, &client, 7 + round, 30_000);
        }
    });
}

#[test]
fn a_message_for_a_group_outlives_a_kill_while_the_members_node_is_silent() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        subscriber(script, 2, "worker", "$share/g/t");
        script.nodes.world.pause(2);
        publish(script, 1, "t", 0..1);
        kill(script, &[1, 2]);
        let worker = script.connect(2, lasting("worker"));
        gets(script, &worker, 1, 30_000);
    });
}

#[test]
#[ignore = "slow"]
fn the_jobs_of_a_slow_worker_with_a_clean_session_outlive_its_node_and_come_once() {
    isolated(|seed| {
        for (origin, killed) in [(1, &[1][..]), (2, &[1]), (2, &[1, 2, 3])] {
            let script = &mut Script::new(seed, 3, |_| {});
            let slow = script.subscriber(1, "slow", "$share/g/t");
            script.nodes.world.pause(slow.host);
            publish(script, origin, "t", 0..50);
            // The group does not end with the first worker.
            sleeper(script, 3, "worker", "$share/g/t");
            kill(script, killed);
            let worker = script.connect(3, lasting("worker"));
            script.nodes.world.run(30_000);
            let mut jobs: Vec<usize> = script.payloads(&worker).iter().flat_map(|it| it.parse()).collect();
            jobs.sort_unstable();
            assert_eq!(jobs, Vec::from_iter(0..50), "from {origin}, with {killed:?} killed");
        }
    });
}

#[test]
fn a_worker_whose_session_begins_to_outlive_its_connection_is_stored_whole() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        let worker = script.connect_for(1, lasting("worker"), 0);
        script.subscribe(&worker, "$share/g/t");
        publish(script, 1, "t", 0..1);
        sleeper(script, 1, "worker", "a");
        publish(script, 1, "a", 0..3);
        kill(script, &[1]);
        let worker = script.connect(1, lasting("worker"));
        gets(script, &worker, 3, SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_single_node_keeps_queued_retained_and_delayed_messages() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |config| config.extras.max_delayed_messages = 10);
        sleeper(script, 1, "sleeper", "t");
        for number in 0..9 {
            let publisher = script.client(1, "p");
            let topic = ["t".to_owned(), format!("r/{number}"), "$delayed/5/t".to_owned()];
            script.publish(&publisher, &topic[number % 3], &number.to_string(), number % 3 == 1);
            kill(script, &[1]);
        }
        let client = subscriber(script, 1, "sleeper", "r/#");
        gets(script, &client, 9, 10_000);
    });
}

/// This shows that the simulated disk tells a kill from a power cut.
#[test]
fn a_power_cut_loses_what_a_slow_disk_has_not_synced_and_a_kill_does_not() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |config| config.fsync = rumormq::config::Fsync::Interval);
        sleeper(script, 1, "sleeper", "t");
        let mut survivors = |end: fn(&mut Script)| {
            script.nodes.world.disk(1).slowness = 2000;
            publish(script, 1, "t", 0..30);
            end(script);
            script.nodes.world.disk(1).slowness = 0;
            script.start(1);
            let client = script.connect(1, lasting("sleeper"));
            let count = script.payloads(&client).len();
            script.nodes.world.kill(client.host);
            script.nodes.world.run(1000);
            count
        };
        assert_eq!(survivors(|script| script.nodes.world.kill(1)), 30);
        assert!(survivors(|script| script.nodes.world.power_off(1)) < 30);
    });
}
