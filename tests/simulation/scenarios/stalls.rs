//! The waits of clients for a stream that cannot send, and for a node that is silent or starved.

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::QoS;

use crate::harness::isolation::isolated;
use crate::harness::operator::STUTTER;
use crate::harness::script::{Client, SOON, Script};
use crate::scenarios::laws::{gets, leave_session, lost, publish, stop};
use crate::scenarios::rules::lasting;

#[test]
#[ignore = "slow"]
fn a_publisher_does_not_wait_behind_a_backlog_that_cannot_be_read() {
    isolated(|seed| {
        // After a restart, the backlog is that of an earlier start.
        for restarts in [false, true] {
            let script = &mut Script::new(seed, 2, |config| config.backlog_memory = 200 << 10);
            leave_session(script, 2, "c", "t");
            stop(script, 2);
            publish(script, 1, "t", 0..1000);
            script.nodes.world.run(2000);
            if restarts {
                stop(script, 1);
                script.start(1);
            }
            script.nodes.world.disk(1).failing_reads = u32::MAX;
            script.nodes.start(2);
            script.nodes.world.run(3000);
            let began = script.nodes.world.now();
            publish(script, 1, "t", 1000..1001);
            let waited = script.nodes.world.now() - began;
            assert!(waited < 500, "{waited} ms, restarts: {restarts}");
            assert!(std::mem::take(&mut script.nodes.world.disk(1).failing_reads) < u32::MAX);
            script.awaits("the node is ready", 3 * SOON, |script| script.nodes.is_ready(2));
            let client = script.connect(2, lasting("c"));
            gets(script, &client, 0..1001, 4 * SOON);
            assert_eq!(lost(script, ""), 0);
        }
    });
}

#[test]
fn a_puback_waits_one_second_for_a_silent_node() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let other = if script.keeper_of(1) == 2 { 3 } else { 2 };
        let (subscriber, publisher) = (script.client(other, "s"), script.client(1, "p"));
        script.subscribe(&subscriber, "t");
        script.nodes.world.pause(other);
        let began = script.nodes.world.now();
        script.publish(&publisher, "t", "0", false);
        let waited = script.nodes.world.now() - began;
        assert!((900..1500).contains(&waited), "{waited} ms");
    });
}

/// Lets a client of node 1 make a change while node 3 is suspended.
fn is_acknowledged_only_after_a_verdict(change: fn(&Client)) {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let client = script.client(1, "c");
        script.nodes.world.pause(3);
        change(&client);
        script.awaits("the acknowledgement", 2 * SOON, |_| client.answers() > 1);
        assert_eq!(script.state(1, 3), Some(MemberState::Dead));
    });
}

#[test]
fn a_suback_waits_for_a_silent_node_until_it_is_dead() {
    is_acknowledged_only_after_a_verdict(|client| client.add_filter("t"));
}

#[test]
fn a_retained_puback_waits_for_a_silent_node_until_it_is_dead() {
    is_acknowledged_only_after_a_verdict(|client| client.retain("t", "on", QoS::AtLeastOnce));
}

#[test]
#[ignore = "slow"]
fn a_starved_node_has_each_subscription_that_was_acknowledged() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let (subscriber, publisher) = (script.client(1, "s"), script.client(3, "p"));
        script.nodes.world.starve(3, Some(STUTTER));
        for (answers, topic) in ["a", "b", "c", "d", "e", "f"].into_iter().enumerate() {
            subscriber.add_filter(topic);
            script.awaits("SUBACK", 6 * SOON, |_| subscriber.answers() > 1 + answers);
            if script.state(1, 3) != Some(MemberState::Dead) {
                publisher.send(topic, topic);
                script.awaits(topic, 6 * SOON, |_| subscriber.has_got(topic));
            }
        }
        assert!(subscriber.messages() > 0, "the node was dead all the time");
    });
}

#[test]
#[ignore = "slow"]
fn a_session_that_has_left_a_silent_node_gets_that_nodes_publishes_in_order() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 3, "s", "t");
        let publisher = script.client(3, "p");
        script.separate(&[3], &[1, 2], true);
        publisher.send("t", "0");
        script.awaits("the verdict", 2 * SOON, |script| script.state(1, 3) == Some(MemberState::Dead));
        let subscriber = script.connect(1, lasting("s"));
        script.separate(&[3], &[1, 2], false);
        for number in 1..2000 {
            publisher.send("t", &number.to_string());
            script.nodes.world.run(2);
        }
        script.awaits("all messages", 6 * SOON, |_| subscriber.messages() >= 2000);
        assert_eq!(script.payloads(&subscriber), Vec::from_iter((0..2000).map(|it| it.to_string())));
    });
}

#[test]
#[ignore = "slow"]
fn merged_messages_do_not_repeat_after_a_second_failover() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        leave_session(script, 3, "s", "t");
        let (publisher, neighbour) = (script.client(3, "p"), script.subscriber(1, "n", "t"));
        script.separate(&[3], &[1, 2], true);
        script.awaits("the verdict", 2 * SOON, |script| script.state(1, 3) == Some(MemberState::Dead));
        let subscriber = script.connect(1, lasting("s"));
        script.publish(&publisher, "t", "0", false);
        script.separate(&[3], &[1, 2], false);
        script.awaits("the merge", 6 * SOON, |_| subscriber.has_got("0") && neighbour.has_got("0"));
        script.nodes.world.run(200);
        script.nodes.world.power_off(1);
        script.connect_within = 2 * SOON;
        let subscriber = script.connect(2, lasting("s"));
        script.publish(&publisher, "t", "1", false);
        script.awaits("the next message", 2 * SOON, |_| subscriber.has_got("1"));
        assert_eq!(script.payloads(&subscriber), ["1"]);
    });
}
