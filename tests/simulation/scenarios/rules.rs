//! Rules of custody that the devices of a [`Scenario`](crate::harness::scenario::Scenario) do not notice.

use rumormq::admin::view::MemberState;
use rumormq::broker::Kick;
use rumormq::codec::packet::ProtocolVersion;

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::mqtt::Login;
use crate::harness::nodes::name_of;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{Contents, HostId};

pub fn lasting(id: &'static str) -> Login<'static> {
    Login { id, version: ProtocolVersion::V500, lasts: true, will: None }
}

/// Leaves a session on the first node that has subscribed to `a`.
pub fn leave_session(script: &mut Script, id: &'static str) {
    let client = script.connect(1, lasting(id));
    script.subscribe(&client, "a");
    script.nodes.world.kill(client.host);
    script.nodes.world.run(1000);
}

fn restart_with(script: &mut Script, node: HostId, disk: Contents) {
    script.nodes.world.kill(node);
    script.nodes.world.disk(node).restore(disk);
    script.start(node);
    script.nodes.world.run(1000);
}

#[test]
#[ignore = "slow"]
fn a_session_that_has_ended_does_not_return_with_an_older_disk() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        for restarts in [false, true] {
            ["ends", "stays"].into_iter().for_each(|id| leave_session(script, id));
            let older = script.nodes.world.disk(1).snapshot();
            if restarts {
                restart_with(script, 1, older.clone());
            }
            assert_eq!(script.nodes.ask(1, |view| view.kick("ends", Kick::Session)), Some(true));
            let publisher = script.client(2, "p");
            script.publish(&publisher, "a", "later", false);
            restart_with(script, 1, older);
            assert!(!script.connect(1, lasting("ends")).had_session, "restarts: {restarts}");
            let stays = script.connect(1, lasting("stays"));
            assert_eq!(script.payloads(&stays), ["later"], "restarts: {restarts}");
        }
    });
}

/// All nodes were started once without their volumes.
#[test]
fn a_copy_of_an_empty_start_ends_no_session() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, "c");
        let disk = script.nodes.world.disk(1).snapshot();
        (1..=2).for_each(|node| script.nodes.world.kill(node));
        script.nodes.world.disk(2).restore(Contents::new());
        script.start_apart(&[2]);
        script.nodes.world.run(1000);
        restart_with(script, 1, Contents::new());
        leave_session(script, "other");
        restart_with(script, 1, disk);
        assert!(
            script.connect(1, lasting("c")).had_session && script.connect(1, lasting("other")).had_session
        );
    });
}

#[test]
#[ignore = "slow"]
fn a_minority_publishes_no_wills_of_others_until_it_is_told_to_forget_them() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let watcher = script.subscriber(1, "w", "will");
        for (node, id) in [(2, "b"), (3, "c")] {
            script.connect(node, Login { will: Some(("will", id, None)), ..lasting(id) });
        }
        script.nodes.world.run(1000);
        script.separate(&[1], &[2, 3], true);
        script.nodes.world.run(70_000);
        assert_eq!(script.payloads(&watcher), [""; 0]);
        for node in [2, 3] {
            assert_eq!(script.nodes.ask(1, |view| view.forget(name_of(node).as_str()).err()), Some(None));
        }
        script.nodes.world.run(3 * SOON);
        assert_eq!(script.payloads(&watcher).len(), 1, "it is the keeper of one of them");
    });
}

#[test]
#[ignore = "slow"]
fn a_node_without_a_network_leaves_the_wills_to_its_keeper() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let watcher = script.subscriber(2, "w", "will");
        let hosts = [("a", true), ("b", false)].map(|(id, lasts)| {
            script.connect(1, Login { will: Some(("will", id, None)), lasts, ..lasting(id) }).host
        });
        script.nodes.world.run(1000);
        let others = [2, 3, hosts[0], hosts[1]];
        script.separate(&[1], &others, true);
        script.nodes.world.run(90_000);
        assert_eq!(script.payloads(&watcher), ["b", "a"]);
        script.separate(&[1], &others, false);
        script.nodes.world.run(30_000);
        assert_eq!(script.payloads(&watcher), [""; 0]);
    });
}

#[test]
#[ignore = "slow"]
fn messages_that_only_a_disk_has_reach_a_session_that_has_moved_on_from_the_older_copy() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 3, Some(Layout::TWO), |_| {});
        leave_session(script, "c");
        script.separate(&[1], &[3], true);
        script.nodes.world.run(4 * SOON);
        let publisher = script.client(2, "p");
        script.publish(&publisher, "a", "x", false);
        script.nodes.world.run(SOON);
        script.nodes.terminate(1);
        script.awaits("it stops", 12 * SOON, |script| !script.nodes.world.is_running(1));
        script.separate(&[1], &[3], false);
        script.nodes.world.run(4 * SOON);
        let client = script.connect(2, lasting("c"));
        assert!(client.had_session && script.payloads(&client).is_empty());
        script.start(1);
        script.nodes.world.run(4 * SOON);
        assert_eq!(script.payloads(&client), ["x"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_stale_session_is_merged_soon_although_its_line_is_replaced_meanwhile() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 3, Some(Layout::TWO), |_| {});
        let connect_and_vanish = |script: &mut Script, node| {
            let client = script.connect(node, lasting("c"));
            script.subscribe(&client, "a");
            script.nodes.world.kill(client.host);
            script.nodes.world.run(2 * SOON);
        };
        connect_and_vanish(script, 2);
        let old = script.nodes.world.disk(2).snapshot();
        connect_and_vanish(script, 1);
        script.separate(&[1, 3], &[2], true);
        restart_with(script, 2, old);
        let client = script.connect(2, lasting("c"));
        script.nodes.terminate(1);
        script.awaits("it stops", 12 * SOON, |script| !script.nodes.world.is_running(1));
        script.start(1);
        let publisher = script.client(3, "p");
        script.publish(&publisher, "a", "x", false);
        script.separate(&[1, 3], &[2], false);
        script.nodes.world.run(3 * SOON);
        assert_eq!(script.payloads(&client), ["x"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_without_seeds_remembers_a_member_that_it_has_met_just_before_a_crash() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let reader = script.subscriber(2, "reader", "a");
        script.nodes.world.kill(1);
        script.separate(&[1], &[2], true);
        script.nodes.configure = |config| config.join.clear();
        script.start(1);
        let publisher = script.client(1, "p");
        script.publish(&publisher, "a", "x", false);
        script.separate(&[1], &[2], false);
        script.nodes.world.run(2 * SOON);
        assert_eq!(script.payloads(&reader), ["x"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_is_not_forgotten_while_its_keeper_is_away() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, "c");
        let keeper = script.keeper_of(1);
        let third = 2 + 3 - keeper;
        [1, keeper].into_iter().for_each(|node| script.nodes.world.power_off(node));
        script.nodes.world.run(SOON);
        assert!(script.nodes.forget(1));
        script.nodes.remove(1);
        script.nodes.world.run(20_000);
        let publisher = script.client(third, "p");
        script.publish(&publisher, "a", "x", false);
        script.nodes.world.run(20_000);
        script.start(keeper);
        script.await_converged(4 * SOON);
        let client = script.connect(third, lasting("c"));
        assert_eq!(script.payloads(&client), ["x"]);
    });
}

/// The node knows no routes of its own earlier start, and the third node drops them when it says so.
#[test]
#[ignore = "slow"]
fn sessions_miss_nothing_while_their_node_is_back_and_its_keeper_is_away() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, "c");
        let keeper = script.keeper_of(1);
        script.nodes.world.power_off(keeper);
        restart_with(script, 1, Contents::new());
        for (node, id) in [(1, "own"), (2 + 3 - keeper, "other")] {
            script.nodes.world.run(150_000);
            let publisher = script.client(node, id);
            script.publish(&publisher, "a", id, false);
        }
        script.start(keeper);
        script.await_converged(4 * SOON);
        let client = script.connect(1, lasting("c"));
        let mut payloads = script.payloads(&client);
        payloads.sort();
        assert_eq!(payloads, ["other", "own"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_group_misses_nothing_while_its_node_is_the_last_to_start() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let member = script.connect(1, lasting("c"));
        script.subscribe(&member, "$share/g/a");
        script.nodes.world.kill(member.host);
        script.nodes.world.run(SOON);
        let keeper = script.keeper_of(1);
        let third = 2 + 3 - keeper;
        (1..=3).for_each(|node| script.nodes.world.power_off(node));
        script.start(third);
        assert_eq!(script.state(third, 1), Some(MemberState::Dead));
        assert_eq!(script.nodes.labelled(third, "members", "dead"), Some(2.0));
        let publisher = script.client(third, "p");
        script.publish(&publisher, "a", "x", false);
        [keeper, 1].into_iter().for_each(|node| script.start(node));
        let member = script.connect(1, lasting("c"));
        script.nodes.world.run(SOON);
        assert_eq!(script.payloads(&member), ["x"]);
    });
}

#[test]
#[ignore = "slow"]
fn retained_messages_outlive_quick_restarts_without_data_directories() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |config| config.data_dir = None);
        let publisher = script.client(1, "p");
        (0..50).for_each(|number| script.publish(&publisher, &format!("a/{number}"), "x", true));
        for node in (1..=4).cycle().take(12) {
            script.nodes.terminate(node);
            script.awaits("the node stops", SOON, |script| !script.nodes.world.is_running(node));
            script.start(node);
            assert_eq!(script.nodes.metric(node, "retained_messages"), Some(50.0), "when n{node} is ready");
        }
        script.nodes.world.run(2 * SOON);
        let subscriber = script.subscriber(1, "s", "a/+");
        assert_eq!(script.payloads(&subscriber).len(), 50);
    });
}

#[test]
#[ignore = "slow"]
fn a_session_that_moves_in_a_split_gets_the_messages_of_nodes_that_start_on_the_other_side() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |_| {});
        leave_session(script, "c");
        script.separate(&[1, 2], &[3, 4, 5], true);
        script.nodes.world.run(SOON);
        let client = script.connect(2, lasting("c"));
        script.nodes.world.kill(3);
        for (node, id) in [(3, "restarted"), (5, "new")] {
            script.start(node);
            let publisher = script.client(node, id);
            script.publish(&publisher, "a", id, false);
        }
        script.separate(&[1, 2], &[3, 4, 5], false);
        script.nodes.world.run(3 * SOON);
        let mut payloads = script.payloads(&client);
        payloads.sort();
        assert_eq!(payloads, ["new", "restarted"]);
    });
}

/// The publisher's node hears from the former owner before it can hear from the new one.
#[test]
#[ignore = "slow"]
fn a_session_that_moves_in_a_split_misses_nothing_at_the_heal() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, "c");
        let publisher = script.client(3, "p");
        script.separate(&[3], &[1, 2], true);
        script.nodes.world.run(2_000);
        let client = script.connect(2, lasting("c"));
        script.nodes.world.run(1_000);
        script.separate(&[3], &[1], false);
        (0..1000).for_each(|number| script.publish(&publisher, "a", &number.to_string(), false));
        script.separate(&[3], &[2], false);
        script.nodes.world.run(SOON);
        assert_eq!(script.payloads(&client).len(), 1000);
    });
}

#[test]
#[ignore = "slow"]
fn a_connected_client_of_a_node_that_is_forgotten_by_mistake_misses_nothing() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let client = script.connect(3, lasting("c"));
        script.subscribe(&client, "a");
        let publisher = script.client(1, "p");
        script.separate(&[3], &[1, 2], true);
        script.nodes.world.run(SOON);
        script.publish(&publisher, "a", "before", false);
        assert!(script.nodes.forget(3));
        script.nodes.world.run(1_000);
        script.publish(&publisher, "a", "after", false);
        script.separate(&[3], &[1, 2], false);
        script.nodes.world.run(SOON);
        assert_eq!(script.payloads(&client), ["before", "after"]);
    });
}

#[test]
#[ignore = "slow"]
fn sessions_outlive_their_zone() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |config| {
            let is_west = (1..=3).any(|node| config.node == Some(name_of(node)));
            config.zone = Some(if is_west { "west" } else { "east" }.to_owned());
        });
        let ids = [(1, "a"), (2, "b"), (3, "c")];
        script.nodes.world.run(SOON);
        for (node, id) in ids {
            let client = script.connect(node, lasting(id));
            script.subscribe(&client, "a");
            script.nodes.world.kill(client.host);
        }
        let publisher = script.client(1, "p");
        script.publish(&publisher, "a", "x", false);
        (1..=3).for_each(|node| script.nodes.world.power_off(node));
        script.nodes.world.run(SOON);
        for (_, id) in ids {
            let client = script.connect(4, lasting(id));
            assert_eq!(script.payloads(&client), ["x"], "{id}");
        }
    });
}

/// The third node is the only one that knows the routes of the first, and its keeper.
#[test]
#[ignore = "slow"]
fn messages_wait_for_a_keeper_although_the_only_witness_restarts() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, "c");
        let keeper = script.keeper_of(1);
        let third = 5 - keeper;
        script.nodes.world.kill(keeper);
        script.nodes.world.kill(1);
        script.nodes.world.disk(1).restore(Contents::new());
        script.start(1);
        script.nodes.world.kill(third);
        script.nodes.world.run(3000);
        script.start(third);
        let publisher = script.client(third, "p");
        script.publish(&publisher, "a", "meanwhile", false);
        script.nodes.world.run(20_000);
        script.start(keeper);
        script.nodes.world.run(5000);
        let client = script.connect(1, lasting("c"));
        assert_eq!(script.payloads(&client), ["meanwhile"]);
    });
}

/// Leaves a session whose only copy is on a keeper that is down, and starts its node with an empty disk. Returns the
/// keeper.
fn lose_disk_while_keeper_is_down(script: &mut Script) -> HostId {
    leave_session(script, "c");
    let keeper = script.keeper_of(1);
    script.nodes.world.kill(keeper);
    script.nodes.world.kill(1);
    script.nodes.world.run(4000);
    restart_with(script, 1, Contents::new());
    keeper
}

fn stop(script: &mut Script, node: HostId) {
    script.nodes.terminate(node);
    script.awaits("the node ends", 10 * SOON, |script| !script.nodes.world.is_running(node));
}

/// Publishes one message on each of these nodes, and adds their payloads to `sent`.
fn publish_on(script: &mut Script, nodes: &[HostId], sent: &mut Vec<String>) {
    for node in nodes {
        let publisher = script.client(*node, "p");
        sent.push(format!("{:02}", sent.len()));
        script.publish(&publisher, "a", &sent[sent.len() - 1], false);
    }
}

fn all_payloads(script: &mut Script, node: HostId) -> Vec<String> {
    let client = script.connect(node, lasting("c"));
    script.nodes.world.run(20_000);
    let mut payloads = script.payloads(&client);
    payloads.sort();
    payloads
}

#[test]
#[ignore = "slow"]
fn the_wait_for_a_keeper_outlives_a_rolling_restart() {
    isolated(|seed| {
        let (script, mut sent) = (&mut Script::new(seed, 4, |_| {}), Vec::new());
        let keeper = lose_disk_while_keeper_is_down(script);
        assert_eq!(script.nodes.metric(1, "session_copies"), Some(1.0));
        let live: Vec<HostId> = (1..=4).rev().filter(|node| *node != keeper).collect();
        for node in live.iter().chain(&live) {
            publish_on(script, &live, &mut sent);
            stop(script, *node);
            script.start(*node);
        }
        publish_on(script, &live, &mut sent);
        script.start(keeper);
        assert_eq!(all_payloads(script, 1), sent);
        assert_eq!(script.nodes.metric(1, "session_copies"), Some(2.0));
    });
}

#[test]
#[ignore = "slow"]
fn messages_wait_for_a_keeper_although_its_node_is_asked_to_leave() {
    isolated(|seed| {
        let (script, mut sent) = (&mut Script::new(seed, 4, |_| {}), Vec::new());
        let keeper = lose_disk_while_keeper_is_down(script);
        let others: Vec<HostId> = (2..=4).filter(|node| *node != keeper).collect();
        publish_on(script, &[1, others[0]], &mut sent);
        assert!(script.nodes.leave(1, true));
        script.awaits("the node ends", 20 * SOON, |script| !script.nodes.world.is_running(1));
        publish_on(script, &others, &mut sent);
        script.nodes.world.run(20_000);
        script.start(keeper);
        script.nodes.world.run(70_000);
        assert_eq!(all_payloads(script, keeper), sent);
    });
}

/// Another session on the keeper has the same subscription, so that the messages wait for the keeper, too.
#[test]
#[ignore = "slow"]
fn the_obsolete_copy_of_a_keeper_that_returns_doubles_nothing() {
    isolated(|seed| {
        let (script, mut sent) = (&mut Script::new(seed, 4, |_| {}), Vec::new());
        let keeper = script.keeper_of(1);
        let live: Vec<HostId> = (1..=4).filter(|node| *node != keeper).collect();
        for (node, id) in [(keeper, "other"), (1, "c")] {
            let client = script.connect(node, lasting(id));
            script.subscribe(&client, "a");
            script.nodes.world.kill(client.host);
        }
        script.nodes.world.run(1000);
        script.nodes.world.kill(keeper);
        script.nodes.world.run(4000);
        publish_on(script, &live, &mut sent);
        assert_eq!(all_payloads(script, 1), sent);
        stop(script, 1);
        script.start(1);
        let client = script.connect(1, lasting("c"));
        script.nodes.world.run(4000);
        script.start(keeper);
        script.nodes.world.run(20_000);
        assert_eq!(script.payloads(&client), [""; 0]);
    });
}
