//! Messages that wait: for how long, within which budgets, and through damage and restarts.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use rumormq::admin::view::MemberState;
use rumormq::config::{BacklogOverflow, Config};
use support::random::Random;

use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::harness::world::HostId;
use crate::scenarios::rules::{lasting, leave_session};
use crate::scenarios::timers::only_lists;

fn payloads(numbers: Range<usize>) -> Vec<String> {
    numbers.map(|number| format!("{number:>200}")).collect()
}

fn publish(script: &mut Script, node: HostId, topic: &str, numbers: Range<usize>) {
    let publisher = script.client(node, "p");
    payloads(numbers).iter().for_each(|payload| script.publish(&publisher, topic, payload, false));
}

fn retain(script: &mut Script, node: HostId, payload: &str) {
    let publisher = script.client(node, "p");
    script.publish(&publisher, "r", payload, true);
}

fn retained(script: &mut Script, node: HostId) -> Vec<String> {
    let reader = script.subscriber(node, "reader", "r");
    script.payloads(&reader)
}

fn stop(script: &mut Script, node: HostId) {
    script.nodes.terminate(node);
    script.awaits("the node ends", 10 * SOON, |script| !script.nodes.world.is_running(node));
}

fn unseen_losses(script: &mut Script, node: HostId) -> usize {
    script.nodes.metric(node, "unseen_losses").expect("the node answers") as usize
}

fn with_short_memory(config: &mut Config) {
    (config.forget_after, config.tombstone_ttl) = (Duration::from_secs(10), Duration::from_secs(15));
    (config.forward_buffer_age, config.session_copies) = (Duration::from_secs(90), 1);
}

#[test]
#[ignore = "slow"]
fn lasting_sessions_are_awaited_beyond_forget_after_and_tombstones_with_them() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, with_short_memory);
        let (stays, watches) = (script.connect(2, lasting("c")), script.subscriber(2, "dashboard", "#"));
        script.subscribe(&stays, "a");
        script.separate(&[1], &[2], true);
        script.nodes.world.run(3_000);
        retain(script, 2, "older");
        retain(script, 1, "newer");
        retain(script, 1, "");
        script.nodes.world.run(40_000);
        let waiting = script.nodes.metric(1, "forward_unacked").expect("the member is awaited");
        publish(script, 1, "a", 0..3);
        publish(script, 1, "b", 3..6);
        assert_eq!(script.nodes.metric(1, "forward_unacked"), Some(waiting + 3.0));
        script.separate(&[1], &[2], false);
        script.await_converged(4 * SOON);
        assert_eq!(script.payloads(&stays), payloads(0..3));
        script.payloads(&watches);
        publish(script, 1, "b", 6..7);
        assert_eq!(script.payloads(&watches), payloads(6..7));
        assert_eq!([1, 2].map(|node| retained(script, node).len() + unseen_losses(script, node)), [0, 0]);
    });
}

#[test]
#[ignore = "slow"]
fn the_end_of_that_wait_is_an_announced_loss() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, with_short_memory);
        leave_session(script, "c");
        script.nodes.world.kill(1);
        script.nodes.world.run(60_000);
        publish(script, 2, "a", 0..3);
        assert_eq!((script.state(2, 1), unseen_losses(script, 2)), (Some(MemberState::Dead), 0));
        script.nodes.world.run(40_000);
        assert_eq!((only_lists(script, 2, 1), unseen_losses(script, 2)), (true, 3));
    });
}

#[test]
#[ignore = "slow"]
fn a_node_whose_sessions_have_moved_is_forgotten_without_a_loss() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |config| config.forget_after = Duration::from_secs(10));
        leave_session(script, "c");
        script.subscriber(1, "dashboard", "#");
        script.nodes.world.kill(1);
        publish(script, 2, "a", 0..3);
        script.nodes.world.run(90_000);
        assert_eq!(
            [2, 3].map(|node| (only_lists(script, node, 1), unseen_losses(script, node))),
            [(true, 0); 2]
        );
        let client = script.connect(2, lasting("c"));
        assert_eq!(script.payloads(&client), payloads(0..3));
    });
}

#[test]
#[ignore = "slow"]
fn a_cleared_message_stays_cleared_when_all_who_knew_it_restart() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        retain(script, 3, "old");
        stop(script, 3);
        retain(script, 1, "");
        [1, 2].into_iter().for_each(|node| stop(script, node));
        (1..=3).for_each(|node| script.start(node));
        script.await_converged(4 * SOON);
        assert_eq!([1, 2, 3].map(|node| retained(script, node).len()), [0; 3]);
    });
}

#[test]
fn a_clock_that_is_set_forward_ends_no_session_at_the_next_start() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        leave_session(script, "c");
        publish(script, 1, "a", 0..3);
        script.nodes.world.run(1000);
        script.nodes.world.set_clock(1, 10 * 24 * 3_600_000);
        script.nodes.world.run(1000);
        script.nodes.world.kill(1);
        script.start(1);
        script.nodes.world.run(1000);
        let client = script.connect(1, lasting("c"));
        assert_eq!(script.payloads(&client), payloads(0..3));
    });
}

#[test]
#[ignore = "slow"]
fn forwards_for_sessions_that_are_not_stored_are_released() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        script.subscriber(2, "c", "a");
        script.nodes.world.run(1000);
        publish(script, 1, "a", 0..20);
        script.nodes.world.run(3000);
        assert_eq!(script.nodes.metric(1, "backlog_bytes"), Some(0.0));
    });
}

#[test]
#[ignore = "slow"]
fn the_largest_backlog_pays_and_the_loss_shows_until_it_is_seen() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |config| config.backlog_disk = 30_000);
        leave_session(script, "large");
        let small = script.connect(1, lasting("small"));
        script.subscribe(&small, "b");
        script.nodes.world.kill(small.host);
        publish(script, 1, "b", 0..20);
        publish(script, 1, "a", 0..300);
        script.nodes.world.run(3000);
        stop(script, 1);
        script.start(1);
        let lost = unseen_losses(script, 1);
        assert!((150..250).contains(&lost), "{lost}");
        for (id, numbers) in [("small", 0..20), ("large", lost..300)] {
            let client = script.connect(1, lasting(id));
            assert_eq!(script.payloads(&client), payloads(numbers));
        }
        script.nodes.ask(1, |view| view.note_losses_seen());
        assert_eq!(unseen_losses(script, 1), 0);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_refuses_loses_nothing() {
    isolated(|seed| {
        let refuses =
            |it: &mut Config| (it.backlog_disk, it.backlog_overflow) = (30_000, BacklogOverflow::Refuse);
        let script = &mut Script::new(seed, 2, refuses);
        leave_session(script, "c");
        let publisher = script.client(2, "p");
        let sent = payloads(0..300).into_iter();
        let accepted: Vec<_> = sent.filter(|payload| script.try_publish(&publisher, "a", payload)).collect();
        assert!((100..200).contains(&accepted.len()), "{}", accepted.len());
        let client = script.connect(1, lasting("c"));
        assert_eq!((script.payloads(&client), unseen_losses(script, 1)), (accepted, 0));
    });
}

#[test]
#[ignore = "slow"]
fn damage_is_mended_from_the_keeper_or_announced() {
    isolated(|seed| {
        let mut random = Random::of(seed, 1);
        for (count, has_keeper) in [(2, true), (1, false)] {
            let script = &mut Script::new(seed, count, |config| config.backlog_memory = 1 << 20);
            for _ in 0..8 {
                leave_session(script, "c");
                publish(script, 1, "a", 0..60);
                stop(script, 1);
                script.nodes.world.disk(1).flip_bit(&mut random);
                script.start(1);
                let client = script.connect(1, lasting("c"));
                script.nodes.world.run(10_000);
                let (arrived, all) = (script.payloads(&client), payloads(0..60));
                let lost = script.nodes.ask(1, |view| view.note_losses_seen());
                assert!(
                    arrived.iter().all(|payload| all.contains(payload)) && arrived.len() <= all.len(),
                    "{arrived:?}"
                );
                assert!(
                    all.iter().all(|it| arrived.contains(it)) || !has_keeper && lost > Some(0),
                    "{}",
                    arrived.len()
                );
            }
        }
    });
}

/// Starts three nodes with little memory. A member of a group on the first is away, and 1,000 messages wait for it.
fn with_group_backlog(seed: u64, origin: HostId) -> Script {
    let mut script = Script::new(seed, 3, |config| config.backlog_memory = 1 << 18);
    let member = script.connect(1, lasting("c"));
    script.subscribe(&member, "$share/g/a");
    script.nodes.world.kill(member.host);
    script.nodes.world.run(SOON);
    publish(&mut script, origin, "a", 0..1000);
    script.nodes.world.run(1000);
    script
}

/// Returns what the member gets on this node, each message once.
fn member_gets(script: &mut Script, node: HostId) -> Vec<String> {
    let member = script.connect(node, lasting("c"));
    script.nodes.world.run(10_000);
    let mut seen = BTreeSet::new();
    script.payloads(&member).into_iter().filter(|payload| seen.insert(payload.clone())).collect()
}

#[test]
#[ignore = "slow"]
fn the_backlog_of_a_group_is_larger_than_memory_and_outlives_a_crash() {
    isolated(|seed| {
        for origin in [1, 2] {
            let script = &mut with_group_backlog(seed, origin);
            script.nodes.world.kill(origin);
            script.start(origin);
            let member = script.connect(3, lasting("c"));
            script.nodes.world.run(10_000);
            assert_eq!(script.payloads(&member), payloads(0..1000));
            assert_eq!([1, 2, 3].map(|node| unseen_losses(script, node)), [0; 3]);
        }
    });
}

#[test]
#[ignore = "slow"]
fn the_keeper_delivers_the_backlog_of_a_group_for_a_lost_node() {
    isolated(|seed| {
        let script = &mut with_group_backlog(seed, 2);
        script.nodes.world.kill(2);
        script.nodes.world.run(70_000);
        assert_eq!(member_gets(script, 3), payloads(0..1000));
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_returns_leaves_the_backlog_of_a_group_to_its_keeper() {
    isolated(|seed| {
        let script = &mut with_group_backlog(seed, 2);
        script.nodes.world.kill(2);
        script.nodes.world.run(70_000);
        script.start(2);
        let member = script.connect(3, lasting("c"));
        script.nodes.world.run(10_000);
        assert_eq!(script.payloads(&member), payloads(0..1000));
    });
}

#[test]
#[ignore = "slow"]
fn the_backlog_of_a_group_outlives_a_stop_of_all_nodes() {
    isolated(|seed| {
        let script = &mut with_group_backlog(seed, 3);
        (1..=3).for_each(|node| stop(script, node));
        (1..=3).for_each(|node| script.start(node));
        assert_eq!(member_gets(script, 2), payloads(0..1000));
    });
}

#[test]
#[ignore = "slow"]
fn a_member_that_is_stuck_holds_up_no_other() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| {
            config.backlog_memory = 1 << 18;
            std::sync::Arc::make_mut(&mut config.limits.session).max_inflight = 4.try_into().expect("not 0");
        });
        let (stuck, quick) =
            (script.subscriber(1, "s", "$share/g/a"), script.subscriber(1, "q", "$share/g/a"));
        script.nodes.world.pause(stuck.host);
        publish(script, 2, "a", 0..200);
        assert!(script.payloads(&quick).len() >= 180);
    });
}
