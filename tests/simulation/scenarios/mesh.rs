//! Networks in which not every node reaches every other, and links that lose packets. All nodes have default settings.

use rumormq::codec::packet::ProtocolVersion;
use rumormq::config::TransportChoice;

use crate::harness::isolation::isolated;
use crate::harness::mqtt::Login;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Line, Millis};

const WANDERER: Login<'static> =
    Login { id: "wanderer", version: ProtocolVersion::V500, lasts: true, will: None };

fn chain(seed: u64, count: usize) -> Script {
    Script::wired(seed, count, |low, high| low + 1 == high)
}

fn ring(seed: u64, count: usize) -> Script {
    let mut script = Script::wired(seed, count, |low, high| low + 1 == high || (low, high) == (1, count));
    script.nodes.world.run(SOON);
    script
}

/// Gives the ways between these pairs of nodes a quality.
fn set_lines(script: &mut Script, pairs: &[(HostId, HostId)], line: Line) {
    let ways = pairs.iter().flat_map(|(one, other)| [((*one, *other), line), ((*other, *one), line)]);
    script.nodes.world.network().lines.extend(ways);
}

fn publish_numbers(script: &mut Script, publisher: &Client, count: usize) -> Vec<String> {
    let numbers: Vec<String> = (0..count).map(|number| number.to_string()).collect();
    numbers.iter().for_each(|number| script.publish(publisher, "a", number, false));
    numbers
}

/// Publishes until a condition holds, for at most `limit`. Returns the number of messages.
#[track_caller]
fn publish_until(
    script: &mut Script,
    publisher: &Client,
    limit: Millis,
    mut holds: impl FnMut(&mut Script) -> bool,
) -> usize {
    let (end, mut count) = (script.nodes.world.now() + limit, 0);
    while !holds(script) {
        assert!(script.nodes.world.now() < end, "not within {limit} ms");
        script.publish(publisher, "a", "x", false);
        count += 1;
    }
    count
}

fn quic_links(script: &mut Script, node: HostId) -> f64 {
    script.nodes.labelled(node, "link_transport", "quic").unwrap_or_default()
}

fn carried(script: &mut Script, way: (HostId, HostId)) -> u64 {
    script.nodes.world.network().carried.get(&way).copied().unwrap_or_default()
}

#[test]
#[ignore = "slow"]
fn a_chain_forms_from_its_neighbours_and_carries_messages_and_sessions_from_end_to_end() {
    isolated(|seed| {
        let mut script = chain(seed, 8);
        let (publisher, wanderer) = (script.client(8, "p"), script.connect(1, WANDERER));
        script.subscribe(&wanderer, "a");
        let numbers = publish_numbers(&mut script, &publisher, 5);
        assert_eq!(script.payloads(&wanderer), numbers);
        script.nodes.world.kill(wanderer.host);
        let numbers = publish_numbers(&mut script, &publisher, 20);
        let wanderer = script.connect(8, WANDERER);
        assert!(wanderer.had_session);
        assert_eq!(script.payloads(&wanderer), numbers);
        assert_eq!(script.nodes.metric(1, "suback_timeouts_total"), Some(0.0));
        assert_eq!((script.keeper_of(1), script.keeper_of(8)), (2, 7), "the neighbours keep the copies");
    });
}

#[test]
#[ignore = "slow"]
fn a_node_returns_to_a_chain_that_has_no_udp() {
    isolated(|seed| {
        let mut script = chain(seed, 4);
        let (publisher, wanderer) = (script.client(1, "p"), script.connect(4, WANDERER));
        script.subscribe(&wanderer, "a");
        script.nodes.world.network().without_udp.extend([(2, 3), (3, 2)]);
        script.nodes.world.kill(4);
        let numbers = publish_numbers(&mut script, &publisher, 5);
        script.start(4);
        script.awaits("the earlier start is gone", 2 * SOON, |it| it.view(1).members.len() == 4);
        let wanderer = script.connect(1, WANDERER);
        assert_eq!(script.payloads(&wanderer), numbers);
    });
}

#[test]
#[ignore = "slow"]
fn messages_and_sessions_go_the_other_way_round_a_ring_when_a_link_breaks() {
    isolated(|seed| {
        let mut script = ring(seed, 8);
        let (publisher, subscriber) = (script.client(1, "p"), script.subscriber(4, "s", "a"));
        let wanderer = script.connect(1, WANDERER);
        script.subscribe(&wanderer, "b");
        script.separate(&[2], &[3], true);
        let broken = script.nodes.world.now();
        // No node has noticed the break yet.
        assert!(script.connect(4, WANDERER).had_session);
        let numbers = publish_numbers(&mut script, &publisher, 20);
        script.awaits("all arrive", SOON, |_| subscriber.messages() == 20);
        assert!(script.nodes.world.now() < broken + 2_500);
        assert_eq!(script.payloads(&subscriber), numbers);
        assert_eq!(script.nodes.metric(4, "takeovers_total{result=\"failed\"}"), Some(0.0));
    });
}

#[test]
#[ignore = "slow"]
fn the_first_link_of_a_chain_carries_a_message_once_for_all_nodes() {
    isolated(|seed| {
        let mut script = chain(seed, 6);
        let subscribers: Vec<_> = [(2, "2"), (3, "3"), (4, "4"), (5, "5"), (6, "6")]
            .map(|(node, id)| script.subscriber(node, id, "a"))
            .into();
        let (publisher, payload) = (script.client(1, "p"), "x".repeat(10_000));
        let before = carried(&mut script, (1, 2));
        (0..50).for_each(|_| script.publish(&publisher, "a", &payload, false));
        let bytes = carried(&mut script, (1, 2)) - before;
        assert!(bytes < 50 * 15_000, "{bytes}");
        subscribers.iter().for_each(|subscriber| assert_eq!(script.payloads(subscriber).len(), 50));
    });
}

#[test]
#[ignore = "slow"]
fn a_session_moves_over_hops_that_take_longer_together_than_its_timeout() {
    isolated(|seed| {
        let mut script = chain(seed, 6);
        for delay in [60, 150] {
            set_lines(&mut script, &[(1, 2), (2, 3), (3, 4), (4, 5), (5, 6)], Line { delay, ..Line::LAN });
            script.nodes.world.run(25_000);
        }
        let wanderer = script.connect(1, WANDERER);
        script.subscribe(&wanderer, "a");
        script.connect_within = 4 * SOON;
        assert!(script.connect(6, WANDERER).had_session);
    });
}

#[test]
#[ignore = "slow"]
fn a_lossy_link_changes_to_quic_and_back_when_it_is_clean() {
    isolated(|seed| {
        let mut script = Script::new(seed, 2, |_| {});
        let (publisher, subscriber) = (script.client(1, "p"), script.subscriber(2, "s", "a"));
        set_lines(&mut script, &[(1, 2)], Line { loss: 0.3, ..Line::LAN });
        let count = publish_until(&mut script, &publisher, 2_000, |it| quic_links(it, 1) == 1.0);
        let began = script.nodes.world.now();
        for _ in 0..100 {
            // `Script::publish` would add 20 or 40 ms, depending on the phase of the simulator's turns.
            let answers = publisher.answers();
            publisher.send("a", "x");
            while publisher.answers() == answers {
                // TCP would take 200 ms for each loss.
                assert!(script.nodes.world.now() < began + 100 * 130);
                script.nodes.world.run(1);
            }
        }
        println!("100 messages in {} ms", script.nodes.world.now() - began);
        script.nodes.world.run(SOON);
        assert_eq!(script.payloads(&subscriber).len(), count + 100);
        // Any delay varies here, so that datagrams overtake each other. QUIC takes that for loss.
        set_lines(&mut script, &[(1, 2)], Line { delay: 0, ..Line::LAN });
        script.awaits("TCP is back", 180_000, |it| quic_links(it, 1) == 0.0);
        let numbers = publish_numbers(&mut script, &publisher, 5);
        assert_eq!(script.payloads(&subscriber), numbers);
    });
}

#[test]
fn tcp_takes_over_when_udp_stops_working() {
    isolated(|seed| {
        for blocked in [&[(1, 2), (2, 1)][..], &[(1, 2)], &[(2, 1)]] {
            let mut script = Script::new(seed, 2, |config| config.cluster_transport = TransportChoice::Quic);
            let (publisher, subscriber) = (script.client(1, "p"), script.subscriber(2, "s", "a"));
            assert_eq!(quic_links(&mut script, 1), 1.0);
            script.nodes.world.network().without_udp.extend(blocked);
            let broken = script.nodes.world.now();
            let numbers = publish_numbers(&mut script, &publisher, 10);
            script.awaits("all arrive", SOON, |_| subscriber.messages() == 10);
            assert!(script.nodes.world.now() < broken + 3_000, "{blocked:?}");
            assert_eq!(script.payloads(&subscriber), numbers);
            script.nodes.world.network().without_udp.clear();
            script.awaits("QUIC is back", 40_000, |it| quic_links(it, 1) == 1.0);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_node_that_wants_only_tcp_keeps_it_and_a_cut_is_no_loss() {
    isolated(|seed| {
        let mut script = Script::new(seed, 2, |_| {});
        script.separate(&[1], &[2], true);
        script.nodes.world.run(SOON);
        script.separate(&[1], &[2], false);
        script.nodes.world.run(SOON);
        assert_eq!(quic_links(&mut script, 1), 0.0);
        script.nodes.configure = |config| config.cluster_transport = TransportChoice::Tcp;
        script.start(3);
        set_lines(&mut script, &[(1, 2), (1, 3), (2, 3)], Line { loss: 0.1, ..Line::LAN });
        let (publisher, _subscribers) = (
            script.client(1, "p"),
            [(2, "s2"), (3, "s3")].map(|(node, id)| script.subscriber(node, id, "a")),
        );
        for _ in 0..40 {
            publish_numbers(&mut script, &publisher, 5);
            script.nodes.world.run(100);
        }
        assert_eq!([1, 2, 3].map(|node| quic_links(&mut script, node)), [1.0, 1.0, 0.0]);
    });
}

#[test]
#[ignore = "slow"]
fn two_good_hops_replace_a_link_that_loses_half_of_its_packets_and_the_choice_holds() {
    isolated(|seed| {
        let mut script = Script::new(seed, 3, |_| {});
        let (publisher, _subscriber) = (script.client(1, "p"), script.subscriber(3, "s", "a"));
        set_lines(&mut script, &[(1, 3)], Line { loss: 0.5, ..Line::LAN });
        let counts = |it: &mut Script| {
            ["path_changes_total", "forward_relayed_total"]
                .map(|name| it.nodes.metric(1, name).unwrap_or_default())
        };
        publish_until(&mut script, &publisher, 20_000, |it| counts(it)[1] > 100.0);
        script.nodes.world.run(20_000);
        let [changes, relayed] = counts(&mut script);
        for _ in 0..30 {
            publish_numbers(&mut script, &publisher, 10);
            script.nodes.world.run(1_000);
        }
        assert_eq!(counts(&mut script), [changes, relayed + 300.0]);
    });
}

#[test]
#[ignore = "slow"]
fn nodes_back_off_from_members_that_they_reach_only_through_others() {
    isolated(|seed| {
        let mut script = chain(seed, 4);
        script.nodes.world.run(60_000);
        // On a way that is cut, only attempts to connect count.
        let before = carried(&mut script, (1, 4));
        script.nodes.world.run(60_000);
        let attempts = (carried(&mut script, (1, 4)) - before) / 66;
        assert!(attempts < 40, "{attempts} SYNs");
        script.separate(&[1], &[4], false);
        // A node probes the members that it reaches only through others in turn, one in about two seconds.
        script.awaits("they link", 6_000, |it| it.nodes.labelled(1, "link_transport", "n4") == Some(1.0));
    });
}

/// The late answers after a repair make a link patient, so its next break is noticed only after `takeover_timeout`.
#[test]
#[ignore = "slow"]
fn a_session_follows_its_client_while_links_break_again_and_again() {
    isolated(|seed| {
        let (script, mut random) = (&mut Script::new(seed, 4, |_| {}), support::random::Random::of(seed, 0));
        script.connect_within = 2 * SOON;
        let _subscribers = [script.subscriber(1, "s1", "a"), script.subscriber(4, "s4", "a")];
        let publishers = [script.client(1, "p1"), script.client(4, "p4")];
        let wanderer = script.connect(1, WANDERER);
        script.subscribe(&wanderer, "b");
        for round in 0..8 {
            let broken = [2 + round % 2, 4];
            for is_cut in [true, false] {
                script.separate(&[1], &broken, is_cut);
                for _ in 0..5 + random.below(20) {
                    publishers.iter().for_each(|it| it.send("a", "x"));
                    script.nodes.world.run(if is_cut { 50 } else { 200 });
                }
            }
            script.separate(&[1], &broken, true);
            assert!(script.connect([4, 1][round % 2], WANDERER).had_session, "round {round}");
            script.separate(&[1], &broken, false);
            script.nodes.world.run(SOON);
        }
    });
}
