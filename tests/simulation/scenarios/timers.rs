//! The timers of a cluster.

use std::time::Duration;

use rumormq::admin::ForgetRefused;
use rumormq::admin::view::MemberState;
use rumormq::codec::packet::ProtocolVersion;
use rumormq::config::Config;

use crate::harness::isolation::isolated;
use crate::harness::mqtt::Login;
use crate::harness::nodes::name_of;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Millis};

/// The `forget_after` of these tests. A simulated hour would take minutes.
const FORGET_AFTER: Millis = 30_000;

fn forgetful(config: &mut Config) {
    config.forget_after = Duration::from_millis(FORGET_AFTER);
}

/// Publishes 50 numbers to the topic `a`, and returns them.
fn publish_numbers(script: &mut Script, publisher: &Client) -> Vec<String> {
    let numbers: Vec<String> = (0..50).map(|number| number.to_string()).collect();
    numbers.iter().for_each(|number| script.publish(publisher, "a", number, false));
    numbers
}

#[track_caller]
fn await_state(script: &mut Script, nodes: &[HostId], of: HostId, state: Option<MemberState>) {
    script.awaits(&format!("n{of} is {state:?}"), SOON, |it| {
        nodes.iter().all(|node| it.state(*node, of) == state)
    });
}

#[track_caller]
fn await_forgotten(script: &mut Script, nodes: &[HostId], of: HostId) {
    script.awaits(&format!("n{of} is forgotten"), SOON + FORGET_AFTER, |it| {
        nodes.iter().all(|node| only_lists(it, *node, of))
    });
}

/// Returns whether a node has stopped waiting for a member, and still lists it as dead.
pub fn only_lists(script: &mut Script, node: HostId, of: HostId) -> bool {
    let members = script.view(node).members;
    members
        .iter()
        .any(|it| it.name == name_of(of).as_str() && it.state == MemberState::Dead && it.incarnation == 0)
}

/// Checks that a publish to `a` on each node reaches these clients once.
#[track_caller]
fn assert_reached(script: &mut Script, clients: &[&Client]) {
    for node in script.nodes.members() {
        let publisher = script.client(node, "p");
        script.publish(&publisher, "a", "x", false);
        clients.iter().for_each(|client| assert_eq!(script.payloads(client), ["x"], "from n{node}"));
    }
}

/// The process is paused and then continues, like a virtual machine that is moved, or a disk that hangs.
#[test]
#[ignore = "slow"]
fn p6_death_and_leave_a_paused_node_is_dead_until_it_runs_again() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let (beyond, publisher) = (script.subscriber(3, "beyond", "a"), script.client(1, "publisher"));
        let incarnation = script.view(3).incarnation;
        script.nodes.world.pause(3);
        await_state(script, &[1, 2], 3, Some(MemberState::Dead));
        let numbers = publish_numbers(script, &publisher);
        script.nodes.world.run(10_000);
        script.nodes.world.resume(3);
        script.await_converged(SOON);
        assert_eq!(script.payloads(&beyond), numbers);
        assert_reached(script, &[&beyond]);
        assert_eq!(script.view(3).incarnation, incarnation);
    });
}

/// When it continues, it begins a later incarnation and keeps its clients.
#[test]
#[ignore = "slow"]
fn p6_death_and_leave_a_forgotten_node_returns_with_its_clients() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, forgetful);
        let client = script.subscriber(3, "c", "a");
        for _ in 0..2 {
            let before = script.view(3).incarnation;
            script.nodes.world.pause(3);
            await_forgotten(script, &[1, 2], 3);
            assert_eq!(script.nodes.metric(1, "trie_filters"), Some(0.0));
            script.nodes.world.resume(3);
            script.await_converged(2 * SOON);
            assert!(script.view(3).incarnation > before);
            assert_reached(script, &[&client]);
        }
        script.nodes.world.pause(3);
        await_state(script, &[1, 2], 3, Some(MemberState::Dead));
    });
}

#[test]
fn a_node_that_the_operator_has_forgotten_returns_with_its_clients() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let client = script.subscriber(3, "c", "a");
        let forget =
            |script: &mut Script, node| script.nodes.ask(1, |view| view.forget(name_of(node).as_str()).err());
        assert_eq!(forget(script, 3), Some(Some(ForgetRefused::Answers)));
        assert_eq!(forget(script, 4), Some(Some(ForgetRefused::Unknown)));
        script.separate(&[1, 2], &[3], true);
        await_state(script, &[1, 2], 3, Some(MemberState::Dead));
        assert_eq!(forget(script, 3), Some(None));
        script.awaits("its route is gone", SOON, |script| {
            [1, 2].iter().all(|node| script.nodes.metric(*node, "trie_filters") == Some(0.0))
        });
        script.separate(&[1, 2], &[3], false);
        script.awaits("its route is back", 6 * SOON, |script| {
            [1, 2].iter().all(|node| script.nodes.metric(*node, "trie_filters") == Some(1.0))
        });
        assert_reached(script, &[&client]);
    });
}

#[test]
#[ignore = "slow"]
fn p5_partitions_splits_heal_within_two_seconds() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 5, |_| {});
        for (split, ids) in [(1_000, ["a", "b"]), (5_000, ["c", "d"]), (20_000, ["e", "f"])] {
            script.separate(&[1, 2, 3], &[4, 5], true);
            let _clients = [script.subscriber(1, ids[0], ids[0]), script.subscriber(5, ids[1], ids[1])];
            script.nodes.world.run(split);
            script.separate(&[1, 2, 3], &[4, 5], false);
            script.await_converged(2_000);
        }
    });
}

/// No seed leads from one half to the other. The nodes remember peers that they have met before.
#[test]
#[ignore = "slow"]
fn two_halves_that_have_forgotten_each_other_become_one_again() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, forgetful);
        script.nodes.configure = |config| {
            forgetful(config);
            config.join.clear();
        };
        for node in 1..=4 {
            script.nodes.world.kill(node);
            script.start(node);
        }
        script.await_converged(2 * SOON);
        let (left, right) = (script.subscriber(1, "left", "a"), script.subscriber(4, "right", "a"));
        script.separate(&[1, 2], &[3, 4], true);
        for (nodes, of) in [([1, 2], 3), ([1, 2], 4), ([3, 4], 1), ([3, 4], 2)] {
            await_forgotten(script, &nodes, of);
        }
        script.separate(&[1, 2], &[3, 4], false);
        script.await_converged(40_000);
        assert_reached(script, &[&left, &right]);
    });
}

/// Publishes for a client of the second node, which is then killed. Returns the publisher.
fn fill_buffer(script: &mut Script) -> Client {
    let (_away, publisher) = (script.subscriber(2, "s", "a"), script.client(1, "publisher"));
    script.nodes.world.kill(2);
    publish_numbers(script, &publisher);
    assert_eq!(script.nodes.metric(1, "forward_unacked"), Some(50.0));
    publisher
}

#[test]
#[ignore = "slow"]
fn buffers_drop_messages_that_are_too_old() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| config.forward_buffer_age = Duration::from_secs(30));
        let publisher = fill_buffer(script);
        script.nodes.world.run(20_000);
        assert!(script.nodes.metric(1, "forward_oldest_seconds") >= Some(20.0));
        script.awaits("all are too old", 20_000, |it| it.nodes.metric(1, "forward_unacked") == Some(0.0));
        assert_eq!(script.nodes.labelled(1, "forward_dropped_total", "reason=\"age\""), Some(50.0));
        assert_eq!(script.nodes.metric(1, "forward_unacked_bytes"), Some(0.0));
        script.start(2);
        let back = script.subscriber(2, "s", "a");
        script.publish(&publisher, "a", "last", false);
        assert_eq!(script.payloads(&back), ["last"]);
    });
}

#[test]
#[ignore = "slow"]
fn buffers_of_forgotten_nodes_are_dropped() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, forgetful);
        fill_buffer(script);
        await_forgotten(script, &[1], 2);
        let label = "peer=\"gone\",reason=\"forgotten\"";
        assert_eq!(script.nodes.labelled(1, "forward_dropped_total", label), Some(50.0));
        assert_eq!(script.nodes.metric(1, "forward_unacked").unwrap_or(0.0), 0.0);
    });
}

/// When another node takes the client over, a will without delay is published once, and a delayed one is not
/// [MQTT-3.1.3-9].
#[test]
#[ignore = "slow"]
fn takeover_calls_off_a_delayed_will_and_no_other() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let watcher = script.subscriber(3, "w", "will");
        let login = |payload, delay_secs| Login {
            id: "x",
            version: ProtocolVersion::V500,
            lasts: true,
            will: Some(("will", payload, delay_secs)),
        };
        script.connect(1, login("first", None));
        let second = script.connect(2, login("second", Some(10)));
        assert_eq!(script.payloads(&watcher), ["first"]);
        script.nodes.world.kill(second.host);
        script.nodes.world.run(8_000);
        let third = script.connect(1, login("third", Some(10)));
        script.nodes.world.kill(third.host);
        script.nodes.world.run(8_000);
        assert_eq!(script.payloads(&watcher), [""; 0]);
        script.nodes.world.run(1_000);
        assert_eq!(script.payloads(&watcher), ["third"]);
    });
}
