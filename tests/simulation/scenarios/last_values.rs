//! After a partition, the last retained publish that a subscriber has got is the topic's retained message.

use rumormq::codec::packet::QoS::{AtLeastOnce, AtMostOnce, ExactlyOnce};
use rumormq::codec::packet::{RetainHandling, SubscriptionOptions};
use support::packets::options;
use support::random::Random;

use crate::harness::decisions::{Change, Decisions};
use crate::harness::isolation::isolated;
use crate::harness::layout::Layout;
use crate::harness::mqtt::Login;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Line};
use crate::scenarios::rules::lasting;

const NOTHING: [&str; 0] = [];

fn cut(script: &mut Script) {
    script.separate(&[1], &[2], true);
    script.nodes.world.run(6_000);
}

fn heal(script: &mut Script) {
    script.nodes.world.run(2_000);
    script.separate(&[1], &[2], false);
    script.await_converged(4 * SOON);
    script.nodes.world.run(2 * SOON);
}

fn subscriber(
    script: &mut Script,
    id: &'static str,
    filter: &'static str,
    options: SubscriptionOptions,
) -> Client {
    let client = script.client(2, id);
    script.subscribe_with(&client, filter, options);
    client
}

fn device(script: &mut Script, node: HostId, lasts: bool) -> Client {
    let device =
        script.connect(node, Login { lasts, will: Some(("t", "offline", None)), ..lasting("device") });
    script.publish(&device, "t", "online", true);
    device
}

fn corrections(script: &mut Script) -> f64 {
    let members = script.nodes.members().into_iter();
    members.map(|node| script.nodes.metric(node, "retained_corrections_total").expect("a counter")).sum()
}

#[test]
fn a_value_or_removal_that_no_publish_brings_arrives_as_a_live_message() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let (lamp, display) = (script.client(1, "lamp"), script.subscriber(2, "display", "t"));
        let uncorrected =
            SubscriptionOptions { retain_handling: RetainHandling::DoNotSend, ..options(AtLeastOnce) };
        let spared =
            [subscriber(script, "events", "t", uncorrected), script.subscriber(2, "member", "$share/g/t")];
        for last in ["OFF", ""] {
            script.publish(&lamp, "t", "ON", true);
            cut(script);
            lamp.retain("t", last, AtMostOnce);
            heal(script);
            assert_eq!(script.payloads(&display), ["ON", last]);
            spared.iter().for_each(|client| assert_eq!(script.payloads(client), ["ON"]));
        }
        assert_eq!((display.flagged(), corrections(script)), (0, 2.0));
    });
}

#[test]
#[ignore = "slow"]
fn the_winner_follows_an_older_message_but_not_with_qos_2_or_to_its_publisher() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let (first, display) = (script.subscriber(1, "first", "t"), script.subscriber(2, "display", "t"));
        let second =
            subscriber(script, "second", "t", SubscriptionOptions { no_local: true, ..options(AtLeastOnce) });
        let exact = subscriber(script, "exact", "t", options(ExactlyOnce));
        cut(script);
        script.publish(&first, "t", "1", true);
        second.retain("t", "2", ExactlyOnce);
        heal(script);
        assert_eq!(script.payloads(&display), ["2", "1", "2"]);
        assert_eq!(script.payloads(&first), ["1", "2"]);
        assert_eq!(script.payloads(&exact), ["2", "1"]);
        assert_eq!(script.payloads(&second), ["1"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_removal_follows_an_older_message() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let (first, second) = (script.subscriber(1, "first", "t"), script.subscriber(2, "second", "t"));
        cut(script);
        script.publish(&first, "t", "1", true);
        script.publish(&second, "t", "", true);
        heal(script);
        assert_eq!(script.payloads(&second), ["", "1", ""]);
        assert_eq!(script.payloads(&first), ["1", ""]);
    });
}

#[test]
#[ignore = "slow"]
fn a_subscription_from_within_the_partition_gets_a_value_with_qos_2_once() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let meter = script.client(1, "meter");
        cut(script);
        let exact = subscriber(script, "exact", "t", options(ExactlyOnce));
        meter.retain("t", "1", ExactlyOnce);
        heal(script);
        assert_eq!(script.payloads(&exact), ["1"]);
    });
}

#[test]
#[ignore = "slow"]
fn retain_handling_2_outlasts_a_move_of_its_session() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let (lamp, events) = (script.client(1, "lamp"), script.connect(1, lasting("events")));
        let uncorrected =
            SubscriptionOptions { retain_handling: RetainHandling::DoNotSend, ..options(AtLeastOnce) };
        script.subscribe_with(&events, "t", uncorrected);
        script.subscribe(&events, "u");
        let events = script.connect(2, lasting("events"));
        cut(script);
        ["t", "u"].into_iter().for_each(|topic| lamp.retain(topic, topic, AtMostOnce));
        heal(script);
        assert_eq!(script.payloads(&events), ["u"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_subscriber_that_fails_over_ends_on_the_winner() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let (first, second, display) =
            (script.client(1, "first"), script.client(2, "second"), script.connect(1, lasting("display")));
        script.subscribe(&display, "t");
        script.nodes.world.kill(display.host);
        cut(script);
        script.publish(&first, "t", "1", true);
        let display = script.connect(2, lasting("display"));
        script.publish(&second, "t", "2", true);
        heal(script);
        assert_eq!(script.payloads(&display), ["2", "1", "2"]);
    });
}

#[test]
#[ignore = "slow"]
fn the_will_of_a_device_that_has_failed_over_is_not_the_last_word() {
    isolated(|seed| {
        for (lasts, unplugged_for) in [(false, 0), (false, 20_000), (true, 0), (true, 20_000)] {
            let script = &mut Script::new(seed, 2, |_| {});
            let displays = [script.subscriber(1, "a", "t"), script.subscriber(2, "b", "t")];
            let former = device(script, 1, lasts);
            script.nodes.world.power_off(former.host);
            cut(script);
            let _present = device(script, 2, lasts);
            script.nodes.world.run(unplugged_for);
            heal(script);
            for display in &displays {
                // A client that is disconnected announces itself again, but must not need to.
                assert_eq!(
                    script.payloads(display).pop().as_deref(),
                    Some("online"),
                    "{lasts} {unplugged_for}"
                );
            }
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_client_whose_will_was_published_is_disconnected_whichever_node_was_with_its_own() {
    isolated(|seed| {
        for partner in 2..=5 {
            let script = &mut Script::new(seed, 5, |_| {});
            let others = Vec::from_iter((2..=5).filter(|node| *node != partner));
            let (display, device) = (script.subscriber(others[0], "display", "t"), device(script, 1, false));
            script.nodes.world.run(2_000);
            script.separate(&[1], &[2, 3, 4, 5], true);
            script.nodes.world.run(6_000);
            script.separate(&[partner], &others, true);
            script.separate(&[1], &[partner], false);
            script.nodes.world.run(20_000);
            script.separate(&[1, partner], &others, false);
            script.await_converged(4 * SOON);
            script.nodes.world.run(SOON);
            assert_eq!(script.payloads(&display), ["online", "offline"], "with n{partner}");
            assert!(!device.is_connected(), "with n{partner}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn the_unread_input_of_a_suspended_site_does_not_replace_newer_values() {
    isolated(|seed| {
        for wakes_in_partition in [false, true] {
            let script = &mut Script::with_layout(seed, 2, Some(Layout::TWO), |_| {});
            let (display, former) = (script.subscriber(2, "display", "t"), script.client(1, "sensor"));
            script.nodes.world.run(2_000);
            script.nodes.world.pause(1);
            former.retain("t", "older", AtLeastOnce);
            script.nodes.world.run(8_000);
            let present = script.client(2, "sensor");
            script.publish(&present, "t", "newer", true);
            if wakes_in_partition {
                script.separate(&[1], &[2], true);
            }
            script.nodes.world.resume(1);
            script.nodes.world.run(8_000);
            if wakes_in_partition {
                heal(script)
            } else {
                script.nodes.world.run(4 * SOON)
            }
            assert_eq!(script.payloads(&display).pop().as_deref(), Some("newer"), "{wakes_in_partition}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_new_client_of_a_node_that_has_just_woken_replaces_older_values() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let (display, sensor) = (script.subscriber(2, "display", "t"), script.client(2, "sensor"));
        script.nodes.world.pause(1);
        cut(script);
        script.publish(&sensor, "t", "older", true);
        script.nodes.world.run(9_000);
        script.nodes.world.resume(1);
        // The node first waits for its peer's claims.
        script.nodes.world.run(5_000);
        let new = script.client(1, "new");
        script.publish(&new, "t", "newer", true);
        heal(script);
        assert_eq!(script.payloads(&display).pop().as_deref(), Some("newer"));
    });
}

#[test]
#[ignore = "slow"]
fn a_heal_corrects_100_000_topics_and_disconnects_no_client() {
    const TOPICS: usize = 100_000;
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let (sensor, clean, persistent) = (
            script.client(1, "sensor"),
            script.subscriber(2, "clean", "#"),
            script.connect(2, lasting("kept")),
        );
        script.subscribe(&persistent, "#");
        cut(script);
        (0..TOPICS).for_each(|number| sensor.retain(format!("t/{number}").leak(), "OFF", AtMostOnce));
        heal(script);
        for display in [clean, persistent] {
            script.awaits("all corrections", 6 * SOON, |_| display.messages() >= TOPICS);
            assert_eq!(
                (display.topics().len(), display.messages(), display.is_connected()),
                (TOPICS, TOPICS, true)
            );
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_healthy_cluster_sends_no_correction() {
    isolated(|seed| {
        for layout in [None, Some(Layout::TWO)] {
            let script = &mut Script::with_layout(seed, 4, layout, |_| {});
            let (sensor, display, mover) = (
                script.client(1, "sensor"),
                script.subscriber(2, "display", "t"),
                script.connect(1, lasting("mover")),
            );
            script.subscribe(&mover, "t");
            script.nodes.world.run(2_000);
            let mut clients = Vec::new();
            for number in 0..60 {
                let payload = if number % 7 == 0 { "" } else { number.to_string().leak() };
                sensor.retain("t", payload, [AtMostOnce, AtLeastOnce][number / 30]);
                // A client that moves while the set's change crosses a WAN link may get the value twice.
                script.nodes.world.run(if layout.is_some() { 2_000 } else { [0, 10, 700][number % 3] });
                clients.push(script.connect(1 + number % 4, lasting("mover")));
            }
            assert_eq!(script.payloads(&display).len(), 60);
            let topic = rumormq::topic::Topic::new("t").expect("a topic");
            assert_eq!(script.nodes.ask(1, |view| view.clear_retained(topic)), Some(true));
            script.nodes.world.run(8 * SOON);
            assert_eq!(script.payloads(&display), NOTHING);
            assert_eq!(corrections(script), 0.0, "{layout:?}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn an_offline_subscriber_ends_on_the_winner_although_its_node_crashes_in_the_heal() {
    isolated(|seed| {
        for (winner, pause) in [("newer", 0), ("newer", 200), ("", 200)] {
            let script = &mut Script::new(seed, 2, |_| {});
            crate::scenarios::laws::leave_session(script, 2, "display", "t");
            let (far, near, witness) =
                (script.client(1, "far"), script.client(2, "near"), script.subscriber(2, "witness", "t"));
            script.publish(&near, "t", "first", true);
            cut(script);
            script.publish(&far, "t", "older", true);
            script.nodes.world.run(1_000);
            script.publish(&near, "t", winner, true);
            script.separate(&[1], &[2], false);
            script.awaits("the older message", 4 * SOON, |_| witness.messages() >= 3);
            script.nodes.world.run(pause);
            script.nodes.world.kill(2);
            script.nodes.world.run(SOON);
            script.start(2);
            script.await_converged(4 * SOON);
            let display = script.connect(1, lasting("display"));
            script.nodes.world.run(SOON);
            assert_eq!(script.payloads(&display).pop().as_deref(), Some(winner), "after {pause} ms");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_session_from_a_backup_gets_the_retained_messages_that_have_changed() {
    isolated(|seed| {
        let (script, mut operator) = (&mut Script::new(seed, 2, |_| {}), Decisions::default());
        let (display, lamps) = (script.connect(1, lasting("display")), script.client(2, "lamps"));
        script.subscribe(&display, "lamp/+");
        ["lamp/1", "lamp/2", "door"].into_iter().for_each(|topic| script.publish(&lamps, topic, "ON", true));
        assert_eq!(script.payloads(&display), ["ON", "ON"]);
        operator.export(&mut script.nodes);

        let clean = script.client(1, "display");
        script.nodes.world.kill(clean.host);
        script.nodes.world.run(SOON);
        ["lamp/1", "door"].into_iter().for_each(|topic| script.publish(&lamps, topic, "OFF", true));
        script.nodes.world.run(SOON);
        operator.make(Change::Import, &mut script.nodes, 1);
        let display = script.connect(2, lasting("display"));
        assert_eq!(script.payloads(&display), ["OFF"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_will_from_an_isolated_node_is_corrected_although_that_node_is_lost() {
    isolated(|seed| {
        for (nodes, home) in [(2, 1), (3, 1), (3, 3)] {
            let script = &mut Script::new(seed, nodes, |_| {});
            let monitor = script.connect(2, lasting("monitor"));
            script.subscribe(&monitor, "t");
            let _device = device(script, home, false);
            script.nodes.world.run(SOON);
            script.separate(&[2], &[1, 3], true);
            script.nodes.world.run(6 * 60_000);
            let mut got = script.payloads(&monitor);
            assert!(nodes == 3 || got == ["online", "offline"], "{got:?}");
            script.nodes.world.power_off(2);
            let monitor = script.connect(1, lasting("monitor"));
            script.nodes.world.run(SOON);
            got.extend(script.payloads(&monitor));
            assert_eq!(got.last().map(String::as_str), Some("online"), "{nodes} nodes: {got:?}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_cut_in_the_middle_of_a_heal_takes_no_delivered_value_back() {
    const TOPICS: usize = 40;
    isolated(|seed| {
        let (script, mut random) = (&mut Script::new(seed, 2, |_| {}), Random::of(seed, 0));
        let (camera, display) = (script.client(1, "camera"), script.connect(2, lasting("display")));
        script.subscribe(&display, "picture/#");
        cut(script);
        script.nodes.world.run(4 * SOON);
        for number in 0..TOPICS {
            let picture = String::from_iter((0..5000).map(|_| char::from(b'0' + random.below(64) as u8)));
            script.publish(&camera, &format!("picture/{number}"), &picture, true);
        }
        let line = Line { delay: 20, loss: 0.0, rate: 16 };
        script.nodes.world.network().lines.extend([((1, 2), line), ((2, 1), line)]);
        script.separate(&[1], &[2], false);
        script.awaits("half of the pictures", 12 * SOON, |_| display.messages() >= TOPICS / 2);
        cut(script);
        script.nodes.world.run(12 * SOON);
        script.separate(&[1], &[2], false);
        script.await_converged(24 * SOON);
        script.nodes.world.run(12 * SOON);
        assert_eq!((display.messages(), corrections(script)), (TOPICS, 0.0));
    });
}
