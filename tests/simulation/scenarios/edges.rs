//! Edges and queues, where a step takes days or needs a split.

use rumormq::admin::view::{EdgeRequest, EdgeState, EdgeView};
use rumormq::config::EdgeToken;
use rumormq_machine::socket::{self, SocketListener};
use support::random::Random;

use crate::harness::boxes::{BALANCER, QUEUE, configure_hub};
use crate::harness::isolation::isolated;
use crate::harness::nodes::{MQTT_PORT, name_of};
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Line, Millis, address_of};
use crate::scenarios::bridges::apply;
use crate::scenarios::rules::lasting;

const BOX: HostId = 50;
const DAY: Millis = 24 * 3_600_000;

fn add(script: &mut Script, nodes: &[HostId]) -> EdgeToken {
    let addresses = nodes.iter().map(|node| format!("mqtt://{}", address_of(*node, MQTT_PORT))).collect();
    let request =
        EdgeRequest { name: "e".to_owned(), grant: "g".to_owned(), addresses, ..EdgeRequest::default() };
    let token = script.nodes.ask(1, |view| view.inspection().expect("a whole node").add_edge(&request));
    script.nodes.world.run(3_000);
    EdgeToken::parse(&token.expect("it answers").expect("it is added")).expect("a token")
}

fn edge(script: &mut Script, node: HostId) -> EdgeView {
    let asking =
        script.nodes.ask(node, |view| tokio::spawn(view.inspection().expect("a whole node").edges()));
    let asking = asking.expect("it answers");
    script.awaits("the answer", 3 * SOON, |_| asking.is_finished());
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
    runtime.block_on(asking).expect("no panic").edges.remove(0)
}

fn start_box(script: &mut Script, token: &EdgeToken) {
    script.nodes.start_box(BOX, token.clone());
    script.awaits("it is connected", 6 * SOON, |script| edge(script, 1).state == EdgeState::Connected);
}

fn set_line(script: &mut Script, line: Line) {
    script
        .nodes
        .world
        .network()
        .lines
        .extend((1..=3).flat_map(|node| [((BOX, node), line), ((node, BOX), line)]));
}

/// Returns a text that compression shortens by less than a fifth.
fn noise(random: &mut Random, bytes: usize) -> String {
    (0..bytes).map(|_| char::from(b' ' + random.below(95) as u8)).collect()
}

/// Lets days pass, of which the nodes see a moment each.
fn pass_days(script: &mut Script, days: usize) {
    for _ in 0..days {
        script.nodes.world.skip(DAY);
        script.nodes.world.run(2_000);
    }
}

#[test]
#[ignore = "slow"]
fn both_backlogs_outlast_an_outage_of_three_weeks() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, configure_hub);
        let token = add(script, &[1]);
        start_box(script, &token);
        script.separate(&[1], &[BOX], true);
        let (near, far) = (script.client(1, "near"), script.client(BOX, "far"));
        for payload in ["1", "2", "3"] {
            script.publish(&near, "edges/e/down", payload, false);
            script.publish(&far, "up", payload, false);
        }
        pass_days(script, 21);
        assert_eq!((edge(script, 1).state, edge(script, 1).waiting_down), (EdgeState::Away, 3));
        let (worker, till) = (script.subscriber(1, "worker", QUEUE), script.subscriber(BOX, "till", "down"));
        script.separate(&[1], &[BOX], false);
        script.awaits("all arrive", 24 * SOON, |_| worker.messages() + till.messages() >= 6);
        assert_eq!([script.payloads(&worker), script.payloads(&till)], [["1", "2", "3"]; 2]);
    });
}

#[test]
#[ignore = "slow"]
fn the_end_of_the_time_in_a_grant_is_an_announced_loss() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, configure_hub);
        let token = add(script, &[1]);
        start_box(script, &token);
        script.nodes.world.kill(BOX);
        let near = script.client(1, "near");
        script.publish(&near, "edges/e/down", "1", false);
        pass_days(script, 89);
        assert_eq!(script.nodes.metric(1, "messages_lost_total").unwrap_or(0.0), 0.0);
        pass_days(script, 2);
        assert_eq!(
            script.nodes.labelled(1, "messages_lost_total", "grant"),
            Some(2.0),
            "it, and all later ones"
        );
        // Its secret has not expired.
        start_box(script, &token);
    });
}

#[test]
#[ignore = "slow"]
fn a_token_that_both_sides_of_a_split_take_names_its_edge() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, configure_hub);
        let token = add(script, &[1, 2]);
        script.separate(&[1, BOX], &[2, BOX + 1], true);
        [BOX, BOX + 1].into_iter().for_each(|host| script.nodes.start_box(host, token.clone()));
        script.awaits("each side has a box", 24 * SOON, |script| {
            [1, 2].into_iter().all(|node| script.nodes.metric(node, "edges_connected") == Some(1.0))
        });
        script.separate(&[1], &[2], false);
        script.awaits("both show it", 6 * SOON, |script| {
            [1, 2]
                .into_iter()
                .all(|node| script.nodes.labelled(node, "edge_fault", "edge=\"e\"") == Some(1.0))
        });
        assert_eq!(edge(script, 2).fault.as_deref(), Some("two edge nodes have used its enrolment token"));
    });
}

#[test]
#[ignore = "slow"]
fn a_queue_announces_what_is_older_than_its_limit() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, configure_hub);
        let publisher = script.connect(1, lasting("publisher"));
        script.publish(&publisher, "edges/e/up", "old", false);
        pass_days(script, 6);
        let publisher = script.client(1, "publisher");
        script.publish(&publisher, "edges/e/up", "new", false);
        pass_days(script, 2);
        assert_eq!(script.nodes.labelled(1, "messages_lost_total", "limit"), Some(1.0));
        let worker = script.subscriber(1, "worker", QUEUE);
        assert_eq!(script.payloads(&worker), ["new"]);
    });
}

#[test]
#[ignore = "slow"]
fn a_box_with_messages_leaves_a_node_that_hangs_within_20_seconds() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, configure_hub);
        set_line(script, Line { delay: 40, loss: 0.0, rate: 1250 });
        let token = add(script, &[1, 2, 3]);
        start_box(script, &token);
        let name = edge(script, 1).node.expect("it is connected");
        let hung = (1..=3).find(|node| name_of(*node).as_str() == name).expect("a node");
        let (service, till) =
            (script.subscriber(hung % 3 + 1, "service", "edges/#"), script.client(BOX, "till"));
        script.nodes.world.run(SOON);
        script.nodes.world.pause(hung);
        let began = script.nodes.world.now();
        script.publish(&till, "up", "1", false);
        script.awaits("it arrives", 20_000, |_| service.messages() > 0);
        println!("it has arrived after {} ms", script.nodes.world.now() - began);
    });
}

#[test]
#[ignore = "slow"]
fn a_box_keeps_its_connection_on_a_thin_line() {
    isolated(|seed| {
        let (script, random) = (&mut Script::new(seed, 1, configure_hub), &mut Random::of(seed, 0));
        set_line(script, Line { delay: 300, loss: 0.02, rate: 1 });
        let token = add(script, &[1]);
        start_box(script, &token);
        let (service, till) =
            (script.subscriber(1, "service", "edges/e/up"), script.subscriber(BOX, "till", "down"));
        let since = edge(script, 1).since_ms;
        for bytes in [30_000].into_iter().chain([1000; 50]) {
            script.publish(&till, "up", &noise(random, bytes), false);
            script.publish(&service, "edges/e/down", &noise(random, bytes), false);
        }
        script.awaits("all arrive", 120_000, |_| service.messages() + till.messages() >= 102);
        assert_eq!(edge(script, 1).since_ms, since);
    });
}

const GRANT: &str = "[[grant]]\nname = 'g'\nprefix = 'e/${edge}/'\nup = ['up/#']\ndown = ['down/#']\n";
const URGENT: &str = "urgent = ['+/alarm']";

/// A client at the hub and one on the box. Each gets what the other publishes.
struct Pair([Client; 2]);

impl Pair {
    /// Starts a box at the first node, with these further lines in its grant.
    fn start(script: &mut Script, node: HostId, rest: &str) -> Pair {
        apply(script, 1, &format!("{GRANT}{rest}"));
        let token = add(script, &[1]);
        start_box(script, &token);
        Pair([script.subscriber(node, "service", "e/e/up/#"), script.subscriber(BOX, "till", "down/#")])
    }

    fn retain(&self, script: &mut Script, level: &str, payload: &str) {
        script.publish(&self.0[0], &format!("e/e/down/{level}"), payload, true);
        script.publish(&self.0[1], &format!("up/{level}"), payload, true);
    }

    /// Publishes numbered messages of 5 kB.
    fn flood(&self, script: &mut Script, level: &str, count: usize) {
        let random = &mut Random::of(1, 0);
        (0..count)
            .for_each(|number| self.retain(script, level, &format!("{number} {}", noise(random, 5000))));
    }

    /// Returns the first words of the payloads that each client has got.
    fn got(&self, script: &mut Script) -> [Vec<String>; 2] {
        let word = |payload: &String| payload.split(' ').next().expect("a word").to_owned();
        self.0.each_ref().map(|client| script.payloads(client).iter().map(word).collect())
    }

    /// Cuts the WAN link, and waits until both ends know it.
    fn cut(script: &mut Script) {
        script.separate(&[1], &[BOX], true);
        script.nodes.world.run(80_000);
        set_line(script, Line { delay: 20, loss: 0.0, rate: 125 });
    }
}

#[test]
#[ignore = "slow"]
fn urgent_messages_overtake_a_backlog_in_both_directions_once_and_in_order() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        let pair = Pair::start(script, 2, URGENT);
        script.nodes.world.run(SOON);
        Pair::cut(script);
        pair.flood(script, "reading", 300);
        pair.retain(script, "alarm", "waited");
        assert_eq!(edge(script, 2).waiting_down, 301);
        script.separate(&[1], &[BOX], false);
        script.awaits("the backlog moves", 90_000, |_| pair.0.iter().all(|it| it.messages() > 50));
        pair.retain(script, "alarm", "live");
        script.nodes.world.run(30_000);
        for mut got in pair.got(script) {
            assert_eq!(got.remove(0), "waited");
            // The simulated WAN link queues 256 KiB, which are about 60 of these messages.
            got.remove(got[..150].iter().position(|it| it == "live").expect("it overtakes"));
            assert_eq!(got, (0..300).map(|number| number.to_string()).collect::<Vec<_>>());
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_flood_of_urgent_messages_leaves_the_others_a_share_of_the_line() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        let pair = Pair::start(script, 1, URGENT);
        Pair::cut(script);
        pair.flood(script, "alarm", 800);
        pair.retain(script, "reading", "ordinary");
        script.separate(&[1], &[BOX], false);
        script.awaits("most have come", 120_000, |_| pair.0.iter().all(|it| it.messages() > 500));
        for got in pair.got(script) {
            assert!(got[..500].iter().any(|it| it == "ordinary"));
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_change_of_urgent_behind_a_backlog_loses_nothing_and_keeps_the_last_retained_value() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        let pair = Pair::start(script, 1, "");
        for (rest, lanes) in [(URGENT, 2), ("", 1)] {
            Pair::cut(script);
            pair.flood(script, "alarm", 400);
            apply(script, 1, &format!("{GRANT}{rest}"));
            script.separate(&[1], &[BOX], false);
            script.awaits("the backlog moves", 90_000, |_| pair.0.iter().all(|it| it.messages() > 250));
            pair.retain(script, "alarm", "last");
            script.nodes.world.run(130_000);
            for got in pair.got(script) {
                assert!(
                    (0..400).map(|it| it.to_string()).chain(["last".to_owned()]).all(|it| got.contains(&it))
                );
            }
            pair.retain(script, "reading", "once");
            assert_eq!(pair.got(script), [["once"]; 2]);
            for (node, topic) in [(1, "e/e/up/alarm"), (BOX, "down/alarm")] {
                let late = script.subscriber(node, "late", topic);
                assert!(script.payloads(&late) == ["last"], "{topic}");
            }
            pair.retain(script, "alarm", "once");
            assert_eq!(pair.got(script), [["once"]; 2]);
            // The others are those of the service and of the late client.
            assert_eq!(script.nodes.metric(1, "sessions"), Some(f64::from(lanes + 2)));
        }
    });
}

#[test]
fn both_lanes_connect_through_a_load_balancer_that_loses_every_second_connection() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 1, |_| {});
        script.nodes.world.start(BALANCER, async {
            let listener = SocketListener::bind(address_of(BALANCER, MQTT_PORT)).expect("the port is free");
            while let Ok((mut near, _)) = listener.accept().await {
                let mut far = socket::connect(address_of(1, MQTT_PORT)).await.expect("the hub runs");
                tokio::spawn(async move { tokio::io::copy_bidirectional(&mut near, &mut far).await });
                drop(listener.accept().await);
            }
        });
        apply(script, 1, &format!("{GRANT}{URGENT}"));
        let token = add(script, &[BALANCER]);
        start_box(script, &token);
        assert_eq!(script.nodes.metric(1, "sessions"), Some(2.0));
    });
}
