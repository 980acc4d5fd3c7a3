//! No clock, no size of a table and no passing fault ends data. A loss that cannot be avoided is announced.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, PropertySet, Publish, QoS};
use rumormq::config::Config;
use rumormq_machine::sensitive::RedactionAudience;
use support::random::Random;

use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::mqtt::{self, Connection, Login};
use crate::harness::nodes::name_of;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{Contents, HostId, Millis};
use crate::scenarios::rules::lasting;

/// The machine of the publisher.
const PUBLISHER: HostId = 99;

fn payloads(numbers: Range<usize>) -> Vec<String> {
    numbers.map(|number| format!("{number:>200}")).collect()
}

pub fn publish(script: &mut Script, node: HostId, topic: &'static str, numbers: Range<usize>) {
    publish_expiring(script, node, topic, numbers, None);
}

/// Publishes with QoS 1 and this Message Expiry Interval, and waits until all messages are accepted.
pub fn publish_expiring(
    script: &mut Script,
    node: HostId,
    topic: &'static str,
    numbers: Range<usize>,
    secs: Option<u32>,
) {
    script.nodes.world.start(PUBLISHER, async move {
        let login = Login { lasts: false, ..lasting("p") };
        let (mut connection, _) = Connection::open(node, login).await.expect("the node is ready");
        for part in payloads(numbers).chunks(20) {
            for (payload, id) in part.iter().zip((1..).filter_map(PacketId::new)) {
                let properties =
                    PropertySet { message_expiry_interval_secs: secs, ..PropertySet::EMPTY }.into();
                let publish = Publish { properties, ..mqtt::publish(topic, payload, QoS::AtLeastOnce, id) };
                connection.send(Packet::Publish(publish)).await.expect("the node reads");
            }
            for _ in part {
                let frame = connection.receive().await.expect("the node answers");
                assert!(matches!(frame.packet(), Packet::PubAck(ack) if !ack.reason.is_error()));
            }
        }
    });
    script.awaits("all are accepted", 4 * SOON, |script| !script.nodes.world.is_running(PUBLISHER));
}

/// Asserts that a client gets these messages within this time, in order, and no others.
#[track_caller]
pub fn gets(script: &mut Script, client: &Client, numbers: Range<usize>, limit: Millis) {
    script.awaits("the messages", limit, |_| client.messages() >= numbers.len());
    let got: Vec<usize> =
        script.payloads(client).iter().map(|it| it.trim().parse().expect("a number")).collect();
    assert!(got.iter().copied().eq(numbers), "{got:?}");
}

pub fn stop(script: &mut Script, node: HostId) {
    script.nodes.terminate(node);
    script.awaits("the node ends", 10 * SOON, |script| !script.nodes.world.is_running(node));
}

/// Leaves a session on a node that has subscribed to this filter.
pub fn leave_session(script: &mut Script, node: HostId, id: &'static str, filter: &'static str) {
    let client = script.connect(node, lasting(id));
    script.subscribe(&client, filter);
    script.nodes.world.kill(client.host);
    script.nodes.world.run(1000);
}

/// Returns the number of messages that the running nodes have announced as lost for this reason, or with "" for any.
pub fn lost(script: &mut Script, reason: &str) -> usize {
    let nodes = script.nodes.members().into_iter();
    nodes.filter_map(|node| script.nodes.labelled(node, "messages_lost_total", reason)).sum::<f64>() as usize
}

/// Returns the node and the reason of each unknown loss that a node shows.
pub fn unknown(script: &mut Script, node: HostId) -> Vec<(HostId, String)> {
    let host = |name: &str| (1..100).find(|it| name_of(*it).as_str() == name).expect("a node");
    script.nodes.unknown_losses(node).into_iter().map(|it| (host(&it.node), it.reason)).collect()
}

/// Returns the unknown losses that the running nodes show: the node, the reason and the lost sessions of each.
pub fn notices(script: &mut Script) -> Vec<String> {
    let nodes = script.nodes.members().into_iter();
    let all =
        nodes.filter_map(|node| script.nodes.ask(node, |view| view.backlogs(0).unknown_losses)).flatten();
    let texts = all.map(|it| [vec![it.node[..2].to_owned(), it.reason], it.sessions].concat().join(" "));
    Vec::from_iter(std::collections::BTreeSet::from_iter(texts))
}

/// Returns the findings with this subject, or with "" all, that `rumormq status` gets from a node.
pub fn status(script: &mut Script, node: HostId, subject: &str) -> Vec<String> {
    let answer = Arc::new(OnceLock::new());
    script.nodes.ask(node, |view| {
        let (overview, answer) = (
            view.inspection().expect("a whole node").overview(None, RedactionAudience::Admin),
            answer.clone(),
        );
        drop(tokio::spawn(async move { answer.set(overview.await) }));
    });
    script.awaits("the overview", SOON, |_| answer.get().is_some());
    let findings = answer.get().into_iter().flat_map(|overview| &overview.findings);
    findings
        .filter(|finding| subject.is_empty() || finding.subject == subject)
        .map(|finding| finding.text.clone())
        .collect()
}

/// Starts three nodes with small budgets, the first with the largest. A forgotten subscriber of `#` fills it.
fn with_forgotten_subscriber(seed: u64) -> Script {
    let mut script = Script::new(seed, 3, |config| {
        config.backlog_disk = if config.node == Some(name_of(1)) { 200_000 } else { 100_000 };
    });
    leave_session(&mut script, 1, "forgotten", "#");
    leave_session(&mut script, 1, "small", "b");
    publish(&mut script, 1, "b", 0..30);
    publish(&mut script, 1, "a", 30..1200);
    script.nodes.world.run(2 * SOON);
    script
}

#[test]
#[ignore = "slow"]
fn a_backlog_that_fills_the_budget_costs_no_other_session_its_copy() {
    isolated(|seed| {
        let script = &mut with_forgotten_subscriber(seed);
        let [finding] = &status(script, 3, "copies")[..] else { panic!("one backlog has no copy") };
        let uncopied = finding
            .strip_prefix("No replica of ")
            .and_then(|it| it.strip_suffix(" messages for forgotten on n1@127.0.1.1."));
        let uncopied: usize = uncopied.and_then(|number| number.parse().ok()).expect(finding);
        assert_eq!(script.nodes.metric(1, "session_copies"), Some(1.0));
        let dropped = lost(script, "budget");

        script.nodes.world.power_off(1);
        script.nodes.world.run(SOON);
        let small = script.connect(3, lasting("small"));
        gets(script, &small, 0..30, SOON);
        assert_eq!(lost(script, ""), 0, "the node may come back");
        assert!(script.nodes.forget(1));
        script.awaits("the loss is announced", 60_000, |script| lost(script, "damage") == uncopied);
        let forgotten = script.connect(2, lasting("forgotten"));
        gets(script, &forgotten, dropped + uncopied..1200, SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_keeper_that_has_room_again_fetches_what_it_has_declined() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| config.backlog_disk = 100_000);
        leave_session(script, 1, "c", "a");
        leave_session(script, 2, "other", "b");
        publish(script, 1, "a", 0..250);
        publish(script, 2, "b", 0..300);
        script.nodes.world.run(SOON);
        assert_eq!((status(script, 1, "copies").len(), lost(script, "")), (2, 0));
        let other = script.connect(2, lasting("other"));
        gets(script, &other, 0..300, SOON);
        script.nodes.world.run(SOON);
        assert_eq!(
            (status(script, 1, "copies").len(), script.nodes.metric(1, "session_copies")),
            (0, Some(2.0))
        );
        script.nodes.world.power_off(1);
        script.nodes.world.run(SOON);
        let client = script.connect(2, lasting("c"));
        gets(script, &client, 0..250, SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_read_that_fails_is_repeated_or_made_up_for_by_the_keeper() {
    isolated(|seed| {
        for (nodes, failures) in [(1, 1), (1, 10), (2, u32::MAX)] {
            let script = &mut Script::new(seed, nodes, |_| {});
            leave_session(script, 1, "c", "a");
            publish(script, 1, "a", 0..3000);
            script.nodes.world.run(1000);
            script.nodes.world.disk(1).failing_reads = failures;
            let client = script.connect(1, lasting("c"));
            gets(script, &client, 0..3000, 4 * SOON);
            assert!(script.nodes.world.disk(1).failing_reads < failures);
            assert_eq!(lost(script, ""), 0);
        }
    });
}

#[test]
fn a_sync_that_fails_is_repeated() {
    isolated(|seed| {
        // By default, the publisher would be disconnected without its acknowledgement.
        let script = &mut Script::new(seed, 1, |config| config.fsync = rumormq::config::Fsync::Interval);
        leave_session(script, 1, "c", "a");
        for from in [0, 1000] {
            publish(script, 1, "a", from..from + 999);
            script.nodes.world.disk(1).failing_syncs = 3;
            publish(script, 1, "a", from + 999..from + 1000);
            script.nodes.world.run(SOON);
            assert_eq!(script.nodes.world.disk(1).failing_syncs, 0);
        }
        script.nodes.world.power_off(1);
        script.start(1);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 0..2000, SOON);
    });
}

/// Lets each of two nodes accept 800 delayed messages, and ends the first. Asserts that each message arrives once.
fn delayed_messages_outlive(seed: u64, configure: fn(&mut Config), end: fn(&mut Script)) {
    let script = &mut Script::new(seed, 2, configure);
    let client = script.subscriber(2, "c", "a");
    publish(script, 1, "$delayed/10/a", 0..400);
    publish(script, 1, "$delayed/70/a", 400..800);
    publish(script, 2, "$delayed/70/a", 800..1600);
    end(script);
    script.nodes.world.run(75_000);
    let mut got = script.payloads(&client);
    got.sort();
    assert!(got == payloads(0..1600), "{} of 1600", got.len());
}

#[test]
#[ignore = "slow"]
fn a_keeper_takes_over_delayed_messages_beyond_its_own_limit() {
    isolated(|seed| {
        delayed_messages_outlive(
            seed,
            |it| it.extras.max_delayed_messages = 1000,
            |it| it.nodes.world.power_off(1),
        );
    });
}

#[test]
#[ignore = "slow"]
fn a_drained_node_leaves_its_delayed_messages_to_its_keeper() {
    isolated(|seed| {
        let drain = |script: &mut Script| assert!(script.nodes.leave(1, true));
        delayed_messages_outlive(seed, |it| it.extras.max_delayed_messages = 1000, drain);
        delayed_messages_outlive(
            seed,
            |it| (it.extras.max_delayed_messages, it.session_copies) = (1000, 1),
            drain,
        );
    });
}

#[test]
#[ignore = "slow"]
fn a_merge_keeps_more_subscriptions_than_a_client_may_make() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |config| config.limits.max_subscriptions = 1);
        let client = script.connect(1, lasting("c"));
        script.nodes.world.run(1000);
        script.separate(&[1], &[2], true);
        script.nodes.world.run(SOON);
        script.subscribe(&client, "a");
        script.nodes.world.kill(client.host);
        publish(script, 1, "a", 0..3);
        let client = script.connect(2, lasting("c"));
        assert!(client.had_session);
        script.subscribe(&client, "b");
        script.separate(&[1], &[2], false);
        gets(script, &client, 0..3, 4 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn the_messages_of_a_group_that_ends_with_its_only_worker_are_announced() {
    isolated(|seed| {
        // With little memory, most of them wait in the group's backlog, and not in the worker's session.
        let settings: [fn(&mut Config); 2] = [|_| {}, |it| it.backlog_memory = 1 << 20];
        for (configure, origin, pause) in
            [(0, 1, 100), (0, 2, 100), (1, 1, 100), (1, 1, 15_000), (1, 2, 15_000)]
        {
            let script = &mut Script::new(seed, 2, settings[configure]);
            let worker = script.subscriber(1, "w", "$share/g/a");
            script.nodes.world.pause(worker.host);
            publish(script, origin, "a", 0..2000);
            script.nodes.world.kill(worker.host);
            script.nodes.world.run(pause);
            let worker = script.subscriber(1, "w", "$share/g/a");
            script.nodes.world.run(2 * SOON);
            let (arrived, announced) = (script.payloads(&worker).len(), lost(script, "no_member"));
            assert!(announced > 0 && arrived + announced == 2000, "{arrived} and {announced}");
        }
    });
}

const DAY: i64 = 24 * 3_600_000;

/// Leaves two sessions on the first node. That of `c` lasts for a day, and has three messages. That of `connected` has no
/// end yet, and has two messages that expire in an hour. Then kills the node, and starts it with this clock.
fn restart_with_clock(script: &mut Script, ahead: i64) {
    leave_session(script, 1, "c", "a");
    publish(script, 1, "a", 0..3);
    let connected = script.connect(1, lasting("connected"));
    script.subscribe(&connected, "b");
    script.nodes.world.pause(connected.host);
    publish_expiring(script, 1, "b", 0..1026, Some(3600));
    script.nodes.world.run(1000);
    script.nodes.world.kill(1);
    script.nodes.world.kill(connected.host);
    script.nodes.world.set_clock(1, ahead);
    script.start(1);
    script.nodes.world.run(SOON);
}

#[test]
#[ignore = "slow"]
fn a_start_with_a_clock_that_is_ahead_ends_nothing_if_other_nodes_can_tell() {
    isolated(|seed| {
        for (nodes, layout) in [(3, None), (2, Some(Layout::TWO))] {
            let script = &mut Script::with_layout(seed, nodes, layout, |_| {});
            restart_with_clock(script, 30 * DAY);
            let connected = script.connect(1, lasting("connected"));
            gets(script, &connected, 0..1026, SOON);
            publish(script, 2, "a", 3..6);
            // The clock is set while the node runs, or before its next start.
            if layout.is_some() {
                script.nodes.world.set_clock(1, 0);
                script.nodes.world.run(1000);
            }
            stop(script, 1);
            script.nodes.world.set_clock(1, 0);
            script.start(1);
            script.await_converged(4 * SOON);
            publish(script, 1, "a", 6..9);
            let client = script.connect(2, lasting("c"));
            gets(script, &client, 0..9, SOON);
            assert_eq!(lost(script, ""), 0);
        }
    });
}

#[test]
fn a_node_that_can_ask_no_other_announces_what_has_expired_while_it_was_down() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |config| config.extras.max_delayed_messages = 1);
        restart_with_clock(script, 30 * DAY);
        // The messages in flight are sent again, whatever their age.
        assert_eq!(lost(script, "downtime"), 3 + 2);

        // The next start has the right time again, and finds times from the future.
        leave_session(script, 1, "c", "a");
        publish(script, 1, "a", 3..6);
        publish(script, 1, "$delayed/10/a", 6..7);
        stop(script, 1);
        script.nodes.world.set_clock(1, 0);
        script.start(1);
        let client = script.connect(1, lasting("c"));
        gets(script, &client, 3..7, 3 * SOON);
        assert_eq!((lost(script, ""), script.nodes.metric(1, "unseen_losses")), (0, Some(5.0)));
    });
}

#[test]
#[ignore = "slow"]
fn no_loss_is_announced_for_messages_that_expire_while_a_node_runs_or_that_a_keeper_has_delivered() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        leave_session(script, 1, "c", "a");
        publish_expiring(script, 1, "a", 0..3, Some(1));
        script.nodes.world.run(40_000);
        script.nodes.world.kill(1);
        script.nodes.world.set_clock(1, DAY / 2);
        script.start(1);
        script.nodes.world.run(1000);
        assert_eq!(lost(script, ""), 0);

        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, 1, "c", "a");
        publish(script, 1, "a", 0..3);
        script.nodes.world.power_off(1);
        script.nodes.world.run(SOON);
        let client = script.connect(2, lasting("c"));
        gets(script, &client, 0..3, SOON);
        [1, 2].into_iter().for_each(|node| script.nodes.world.set_clock(node, 2 * DAY));
        script.start(1);
        publish(script, 1, "a", 3..6);
        gets(script, &client, 3..6, SOON);
        assert_eq!(lost(script, ""), 0);
    });
}

#[test]
#[ignore = "slow"]
fn two_boxes_from_one_image_are_named() {
    isolated(|seed| {
        let script = &mut Script::with_layout(seed, 2, Some(Layout { nat_from: 1, ..Layout::TWO }), |_| {});
        assert_eq!(status(script, 1, "config"), [""; 0]);
        script.separate(&[2], &[4], true);
        script.start(4);
        script.nodes.world.run(SOON);
        let text = "n2@127.0.1.2 and n4@127.0.1.4 are in the site s1, and reach each other only through another site.";
        [1, 2, 4].into_iter().for_each(|node| assert_eq!(status(script, node, "config"), [text]));
        script.separate(&[2], &[4], false);
        script.await_converged(4 * SOON);
        script.nodes.world.run(1000);
        assert_eq!(status(script, 1, "config"), [""; 0]);
    });
}

#[test]
#[ignore = "slow"]
fn messages_flow_again_when_a_busy_hub_is_stopped_killed_and_replaced() {
    isolated(|first| {
        for seed in 10 * first..10 * first + 10 {
            let layout = Layout { sites: 3, nat_from: 1, ..Layout::TWO };
            let (script, mut random) =
                (&mut Script::with_layout(seed, 3, Some(layout), |_| {}), Random::of(seed, 1));
            let client = script.subscriber(3, "c", "t");
            script.nodes.world.run(1000);
            for round in 0..3 {
                match round {
                    0 => stop(script, 1),
                    _ => script.nodes.world.kill(1),
                }
                if round == 2 {
                    script.nodes.world.disk(1).restore(Contents::new());
                }
                publish(script, 2, "t", 5 * round..5 * round + 5);
                script.nodes.start(1);
                // Each site dials the hub as its seed and as another site. Both connections wait, and open together.
                script.nodes.world.run(20 + random.below(40) as Millis);
                script.nodes.world.pause(1);
                script.nodes.world.run(1000 + random.below(5000) as Millis);
                [2, 3].into_iter().for_each(|node| script.nodes.world.pause(node));
                script.nodes.world.resume(1);
                script.nodes.world.run(100 + random.below(400) as Millis);
                [2, 3].into_iter().for_each(|node| script.nodes.world.resume(node));
                gets(script, &client, 5 * round..5 * round + 5, 2 * SOON);
                script.awaits("the hub is ready", 3 * SOON, |script| script.nodes.is_ready(1));
            }
        }
    });
}
