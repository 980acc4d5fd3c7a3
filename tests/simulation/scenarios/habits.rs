//! Habits of clients on slow networks. Nodes send only what another node needs, and a slow node holds up no other.
//!
//! All nodes have default settings, and each test prints its figures.

use rumormq::codec::packet::ProtocolVersion;
use support::random::Random;

use crate::harness::isolation::isolated;
use crate::harness::mqtt::Login;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Line, Millis};
use crate::scenarios::networks::{MINUTE, named, settled};

fn persistent(id: &'static str) -> Login<'static> {
    Login { id, version: ProtocolVersion::V500, lasts: true, will: None }
}

fn display(script: &mut Script, node: HostId, filter: &'static str) -> Client {
    let display = script.connect(node, persistent(format!("display{node}").leak()));
    script.subscribe(&display, filter);
    display
}

/// Returns the bytes that all nodes send in a minute in which `step` is called with this pause, beyond those of an idle minute.
fn extra_bytes(script: &mut Script, pause: Millis, mut step: impl FnMut(&mut Script)) -> u64 {
    let sent = |script: &mut Script| -> u64 {
        script.nodes.world.network().take_sent().values().map(|it| it.datagrams + it.streams).sum()
    };
    script.nodes.world.run(MINUTE);
    sent(script);
    script.nodes.world.run(MINUTE);
    let (idle, began) = (sent(script), script.nodes.world.now());
    for turn in 1..=MINUTE / pause {
        step(script);
        let now = script.nodes.world.now();
        script.nodes.world.run((began + turn * pause).saturating_sub(now));
    }
    sent(script).saturating_sub(idle)
}

/// Starts nodes on a LAN, and a last one whose lines carry 64 kbit/s with this delay.
fn with_laggard(seed: u64, nodes: usize, delay: Millis) -> Script {
    let (mut script, line) = (Script::new(seed, nodes - 1, |_| {}), Line { delay, loss: 0.0, rate: 8 });
    let ways = (1..nodes).flat_map(|node| [((node, nodes), line), ((nodes, node), line)]);
    script.nodes.world.network().lines.extend(ways);
    script.start(nodes);
    script.await_converged(MINUTE);
    script
}

/// Returns a numbered payload of 1 kB that compresses little.
fn picture(number: usize, random: &mut Random) -> String {
    format!("{number:05}") + &String::from_iter((0..995).map(|_| char::from(b'#' + random.below(90) as u8)))
}

#[test]
#[ignore = "slow"]
fn messages_within_a_node_hardly_use_the_channel() {
    isolated(|seed| {
        let network = named("radio");
        let mut script = settled(seed, network);
        let clients = Vec::from_iter(script.nodes.members().into_iter().map(|node| {
            let topic = &*format!("local/{node}").leak();
            (topic, display(&mut script, node, topic), script.client(node, format!("sensor{node}").leak()))
        }));
        for (pause, share_max) in [(1000, 0.08), (100, 0.1)] {
            let send = |_: &mut Script| clients.iter().for_each(|(topic, _, it)| it.send(topic, "21.5"));
            let share = network.time_for(extra_bytes(&mut script, pause, send) as usize).as_secs_f64() / 60.0;
            println!("a message every {pause} ms takes {:.1} % of the channel", 100.0 * share);
            assert!(share <= share_max);
        }
        assert!(clients.iter().all(|(_, display, _)| display.messages() == 660));
    });
}

#[test]
#[ignore = "slow"]
fn changes_of_retained_messages_share_pushes_and_a_puback_still_waits_for_all_nodes() {
    isolated(|seed| {
        let network = named("radio");
        let mut script = settled(seed, network);
        let (controller, mut number) = (script.client(1, "controller"), 0);
        let change = |_: &mut Script| {
            number += 1;
            controller.send_retained(&format!("state/{}", number % 200), &format!("value {number}"));
        };
        let share = network.time_for(extra_bytes(&mut script, 100, change) as usize).as_secs_f64() / 60.0;
        println!("ten changes a second take {:.1} % of the channel", 100.0 * share);
        assert!(share <= 0.25);
        script.awaits("all PUBACKs", SOON, |_| controller.answers() > number);
        for node in script.nodes.members() {
            let last = script.nodes.cluster(node).sets.retained("state/0").expect("a message");
            assert!(last.entry.value().is_some_and(|it| it.ends_with(b"value 600")));
        }
        let began = script.nodes.world.now();
        (0..20).for_each(|_| script.publish(&controller, "state/0", "in turn", true));
        let time = (script.nodes.world.now() - began) / 20;
        println!("a publisher that waits for each PUBACK needs {time} ms for one");
        assert!(time < 1000);
    });
}

#[test]
#[ignore = "slow"]
fn a_keeper_that_lacks_the_last_progress_has_all_waiting_messages() {
    isolated(|seed| {
        let mut script = settled(seed, named("narrow"));
        let display = display(&mut script, 1, "plant/#");
        let sensors = [script.client(1, "near"), script.client(2, "far")];
        for number in 0..6 {
            script.publish(&sensors[number % 2], "plant/level", &format!("seen {number}"), false);
        }
        assert_eq!(script.payloads(&display).len(), 6);
        script.nodes.world.kill(display.host);
        script.publish(&sensors[0], "plant/level", "near", false);
        script.publish(&sensors[1], "plant/level", "far", false);
        script.nodes.world.kill(1);
        script.nodes.world.run(20_000);
        let display = script.connect(3, persistent("display1"));
        script.nodes.world.run(2 * SOON);
        let mut payloads = script.payloads(&display);
        payloads.retain(|it| !it.starts_with("seen"));
        payloads.sort();
        payloads.dedup();
        assert_eq!(payloads, ["far", "near"]);
    });
}

#[test]
#[ignore = "slow"]
fn gathered_claims_still_tell_clients_apart_and_a_new_session_is_found_at_once() {
    isolated(|seed| {
        let mut script = settled(seed, named("narrow"));
        let (first, second) = (script.client(1, "twin"), script.client(2, "twin"));
        script.awaits("the first twin is disconnected", 2 * SOON, |_| !first.is_connected());
        assert!(second.is_connected());

        let roamer = script.connect(1, persistent("roamer"));
        script.subscribe(&roamer, "orders");
        for node in [1, 2, 2, 3, 1] {
            assert!(script.connect(node, persistent("roamer")).had_session, "on node {node}");
        }
        script.await_converged(2 * SOON);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_lags_slows_nobody_else_and_loses_nothing() {
    const EACH: usize = 300;
    isolated(|seed| {
        let (mut script, mut random) = (with_laggard(seed, 4, 10), Random::of(seed, 0));
        let [fast, slow] = [1, 4].map(|node| display(&mut script, node, "plant/#"));
        script.nodes.world.run(2 * MINUTE);
        // Any of the three may have the slow node as its keeper.
        for node in 1..=3 {
            let (camera, began) = (script.client(node, "camera"), script.nodes.world.now());
            for number in (0..EACH).step_by(10) {
                (1..10).for_each(|at| camera.send("plant/camera", &picture(number + at, &mut random)));
                script.publish(&camera, "plant/camera", &picture(number + 10, &mut random), false);
                let sent = (node - 1) * EACH + number + 10;
                script.awaits("all PUBACKs", MINUTE, |_| {
                    camera.answers() > number + 10 && fast.messages() == sent
                });
            }
            let rate = 1000 * EACH as u64 / (script.nodes.world.now() - began);
            println!("node {node} accepts {rate} messages a second");
            assert!(rate >= 25, "the slow node takes about 8");
        }
        script.awaits("the slow node has all", 5 * MINUTE, |_| slow.messages() == 3 * EACH);
    });
}

#[test]
#[ignore = "slow"]
fn a_long_round_trip_to_one_node_does_not_pace_the_publishers_of_a_lan() {
    isolated(|seed| {
        let mut script = with_laggard(seed, 4, 500);
        let slow = display(&mut script, 4, "plant/#");
        script.nodes.world.run(2 * MINUTE);
        let (sensor, began) = (script.client(1, "sensor"), script.nodes.world.now());
        (0..100).for_each(|number| script.publish(&sensor, "plant/level", &number.to_string(), false));
        let time = (script.nodes.world.now() - began) / 100;
        println!("a publisher that waits for each PUBACK needs {time} ms for one");
        assert!(time < 250, "the round trip is 1000 ms");
        script.awaits("the slow node has all", MINUTE, |_| slow.messages() == 100);
    });
}

#[test]
#[ignore = "slow"]
fn a_node_behind_a_relay_lags_only_if_its_network_is_slow() {
    isolated(|seed| {
        for (line, lags) in [(Line::LAN, false), (Line { delay: 500, ..Line::LAN }, true)] {
            let mut script = Script::wired(seed, 3, |low, high| low + 1 == high);
            script.nodes.world.network().lines.extend([((2, 3), line), ((3, 2), line)]);
            let (behind, sensor) = (display(&mut script, 3, "plant/#"), script.client(1, "sensor"));
            script.nodes.world.run(2 * MINUTE);
            let answers = sensor.answers();
            // The node's processor is busy for a moment.
            script.nodes.world.pause(3);
            sensor.send("plant/level", "1");
            script.nodes.world.run(400);
            assert_eq!(sensor.answers() > answers, lags, "whether the PUBACK has not waited for the node");
            script.nodes.world.resume(3);
            script.awaits("the message", SOON, |_| behind.messages() == 1 && sensor.answers() > answers);
        }
    });
}

#[test]
#[ignore = "slow"]
fn commands_expire_while_they_wait_for_a_full_link() {
    isolated(|seed| {
        let (mut script, mut random) = (with_laggard(seed, 2, 10), Random::of(seed, 0));
        let (valve, controller) = (script.subscriber(2, "valve", "valve"), script.client(1, "controller"));
        script.nodes.world.run(2 * MINUTE);
        for number in 0..60 {
            controller.send_expiring("valve", picture(number, &mut random).leak(), 1);
        }
        script.nodes.world.run(3000);
        let in_time = valve.messages();
        script.awaits("all PUBACKs", MINUTE, |_| controller.answers() == 61);
        script.nodes.world.run(2 * SOON);
        let expired = script.nodes.labelled(1, "forward_dropped_total", "reason=\"expired\"");
        println!("{in_time} commands have arrived, and {expired:?} have expired");
        assert!(in_time > 0 && valve.messages() == in_time);
        assert_eq!(expired, Some((60 - in_time) as f64));
    });
}

#[test]
#[ignore = "slow"]
fn a_session_with_a_backlog_follows_its_client_over_a_narrow_network() {
    isolated(|seed| {
        let (mut script, mut random) = (settled(seed, named("narrow")), Random::of(seed, 0));
        let (away, camera) = (display(&mut script, 1, "plant/#"), script.client(1, "camera"));
        script.nodes.world.kill(away.host);
        script.nodes.world.run(MINUTE);
        let pictures = Vec::from_iter((0..150).map(|number| picture(number, &mut random)));
        pictures.iter().for_each(|it| camera.send("plant/camera", it));
        script.awaits("all PUBACKs", 5 * MINUTE, |_| camera.answers() > pictures.len());
        script.nodes.world.run(2 * MINUTE);
        let other = 5 - script.keeper_of(1);
        let back = script.connect(other, persistent("display1"));
        assert!(back.had_session);
        script.awaits("the backlog has arrived", 5 * MINUTE, |_| back.messages() >= pictures.len());
        assert!(script.payloads(&back) == pictures);
    });
}
