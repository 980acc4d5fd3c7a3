//! Tests of clusters of detectors.

mod network;

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::{Duration, Instant};

use network::Network;

use super::member::{MemberConnection, MemberConnectionKind};
use super::packet::{ProbePacket, ProbePacketBody};

const SEEDS: Range<u64> = 0..20;

/// Returns the most packets that a node sends in the next 90 s.
fn load(network: &mut Network) -> usize {
    network.sent.clear();
    network.run(90_000);
    let sent_by = |node| network.sent.iter().filter(|(from, ..)| *from == node).count();
    (0..network.nodes.len()).map(sent_by).max().unwrap()
}

#[test]
fn the_idle_load_does_not_depend_on_the_size() {
    let loads = [2, 3, 16, 60].map(|size| load(&mut Network::settled(size, 1)));
    assert!(loads.iter().all(|load| (195..=201).contains(load)), "{loads:?}");
}

#[test]
fn a_longer_delay_makes_fewer_probes() {
    let mut network = Network::settled(8, 1);
    let loads = [1, 50, 300, 800].map(|millis| {
        network.delay = Duration::from_millis(millis);
        network.run(20_000);
        load(&mut network)
    });
    assert!(loads.is_sorted_by(|before, after| before > after) && loads[3] < loads[0] / 3, "{loads:?}");
    assert_eq!(network.deaths, []);
}

#[test]
fn a_new_member_on_a_slow_network_is_not_judged_by_its_first_probes() {
    for seed in SEEDS {
        let mut network = Network::new(3, seed);
        network.delay = Duration::from_millis(300);
        network.cut_where(|one, _| one == 0);
        network.run(8000);
        assert!(network.deaths.iter().all(|(_, judge, _)| *judge == 0));
        network.run(20_000);
        assert_eq!(network.deaths.iter().filter(|(.., dead)| *dead == 0).count(), 2);
    }
}

#[test]
fn all_nodes_see_a_death_in_time() {
    for (loss_percent, millis) in [(0, 3000), (30, 5000)] {
        for (seed, size) in SEEDS.zip([2, 3, 8, 30].into_iter().cycle()) {
            let mut network = Network::settled(size, seed);
            network.loss_percent = loss_percent;
            network.run(20_000);
            network.cut_where(|one, _| one == 0);
            network.run(millis);
            assert!((1..size).all(|judge| !network.is_live(judge, 0)));
            assert!(network.deaths.iter().all(|(_, judge, dead)| *judge == 0 || *dead == 0));
        }
    }
}

#[test]
fn a_death_on_a_slow_network_takes_no_longer_with_more_members() {
    let [few, many] = [16, 48].map(|size| {
        let mut network = Network::new(size, 1);
        network.delay = Duration::from_millis(100);
        network.run(60_000);
        network.cut_where(|one, _| one == 0);
        let (mut seen, mut alone) = (0, 0);
        for second in 1..=30 {
            seen = if (1..size).any(|judge| network.is_live(judge, 0)) { second } else { seen };
            alone = if (1..size).any(|other| network.is_live(0, other)) { second } else { alone };
            network.run(1000);
        }
        (seen, alone)
    });
    assert!(many.0 <= few.0 + 1 && many.0 < 10 && many.1 < 20, "{few:?} {many:?}");
}

#[test]
fn a_partition_gives_all_verdicts_together() {
    for (loss_percent, millis) in [(0, 3000), (30, 5000)] {
        for seed in 0..100 {
            let mut network = Network::settled(10, seed);
            network.loss_percent = loss_percent;
            network.run(2000);
            network.cut_where(|one, other| one < 5 && other >= 5);
            network.run(millis);
            for node in 0..10 {
                let times = network.deaths.iter().filter(|it| it.1 == node).map(|it| network.now - it.0);
                let times = Vec::from_iter(times);
                assert_eq!(
                    (times.len(), BTreeSet::from_iter(&times).len()),
                    (5, 1),
                    "{loss_percent} %: {times:?}"
                );
            }
        }
    }
}

#[test]
fn a_partition_heals_without_false_deaths() {
    for seed in SEEDS {
        let mut network = Network::settled(10, seed);
        network.cut_where(|one, other| one < 5 && other >= 5);
        // The short partitions end while suspicions spread.
        network.run(500 + 200 * seed);
        network.cut.clear();
        network.run(2000);
        assert!(network.is_whole());
        network.run(10_000);
        assert!(network.deaths.iter().all(|(_, judge, dead)| (*judge < 5) != (*dead < 5)));
    }
}

#[test]
fn a_fade_of_the_whole_channel_makes_no_member_dead() {
    for seed in SEEDS {
        let mut network = Network::new(8, seed);
        (network.delay, network.loss_percent) = (Duration::from_millis(20), 10);
        for _ in 0..5 {
            network.run(10_000);
            network.cut_where(|_, _| true);
            network.run(4000);
            network.cut.clear();
        }
        network.run(10_000);
        assert_eq!(network.deaths, []);
    }
}

#[test]
fn nodes_notice_at_once_that_they_leave_a_lan_and_return_to_it() {
    for seed in SEEDS {
        let mut network = Network::settled(8, seed);
        let lan = std::mem::replace(&mut network.delay, Duration::from_millis(20));
        network.run(2000);
        for conditions in network.nodes.iter().map(|it| it.conditions()) {
            assert!(
                conditions.is_thin && conditions.shortest() >= Duration::from_millis(40),
                "{conditions:?}"
            );
        }
        network.delay = lan;
        network.run(2000);
        assert!(network.nodes.iter().all(|it| !it.conditions().is_thin));
    }
}

#[test]
fn nodes_notice_within_seconds_that_they_leave_a_busy_lan() {
    for seed in SEEDS {
        let mut network = Network::settled(8, seed);
        for delay in [5, 10] {
            network.delay = Duration::from_millis(delay);
            network.run(15_000);
        }
        for conditions in network.nodes.iter().map(|it| it.conditions()) {
            assert!(conditions.is_thin, "{conditions:?}");
        }
    }
}

#[test]
fn the_delay_of_a_slow_network_counts_from_its_first_answer_on() {
    let (mut meter, mut now) = (super::conditions::NetworkConditionsMeter::default(), Instant::now());
    // A member is not known to be on the LAN if its only answer there came from a busy processor.
    for (millis, is_of_lan) in [(1, true); 10].into_iter().chain([(120, true), (150, false)].repeat(8)) {
        let took = Duration::from_millis(millis);
        now += took;
        meter.handle_answer(took, None, now);
        if is_of_lan && !meter.conditions.is_thin {
            meter.check_lan(took, now);
        }
        assert!(meter.conditions.delay >= took * 3 / 4, "{:?} after {took:?}", meter.conditions);
    }
    assert!(meter.conditions.is_thin && !meter.conditions.is_lan_doubtful);
}

#[test]
fn one_very_late_answer_makes_only_a_slow_network_thin() {
    for (usual, is_thin) in [(1, false), (54, true)] {
        let (mut meter, now) = (super::conditions::NetworkConditionsMeter::default(), Instant::now());
        let (late, prompt) = (Duration::from_millis(1400), Duration::from_millis(usual));
        (0..3).for_each(|_| meter.handle_answer(prompt, None, now));
        meter.handle_link_answer(late, now);
        assert!(!meter.conditions.is_thin, "a link may have retransmitted");
        meter.handle_answer(late, None, now);
        assert_eq!(meter.conditions.is_thin, is_thin, "after answers of {usual} ms");
    }
}

#[test]
fn a_long_first_round_trip_is_doubted_until_it_is_steady_or_sampled_enough() {
    let doubts = |answers: &[u64]| {
        let (mut meter, now) = (super::conditions::NetworkConditionsMeter::default(), Instant::now());
        let doubt = |millis: &u64| {
            meter.handle_answer(Duration::from_millis(*millis), None, now);
            meter.conditions.is_shortest_doubtful
        };
        Vec::from_iter(answers.iter().map(doubt))
    };
    assert_eq!(doubts(&[1600, 1620, 1610]), [true, true, false], "a satellite");
    assert_eq!(doubts(&[1400, 900, 250]), [true, true, false], "a queue that drains");
    assert_eq!(
        doubts(&[500, 1400, 1400, 1400, 900, 700]),
        [true, true, true, true, true, false],
        "one that stays"
    );
    assert_eq!(doubts(&[40]), [false]);
}

#[test]
fn a_late_answer_on_a_link_slows_the_probes_until_a_datagram_is_in_time() {
    let (mut network, late) = (Network::settled(3, 1), Duration::from_millis(300));
    network.nodes[0].handle_round_trip(late, network.now);
    assert!(!network.nodes[0].conditions().is_lan_doubtful, "no probe is unanswered");
    network.cut_where(|_, _| true);
    network.nodes[0].handle_check_request(network.ids[1], network.now);
    network.run(400);
    network.nodes[0].handle_round_trip(late, network.now);
    assert!(network.nodes[0].conditions().is_lan_doubtful);
    network.run(2600);
    assert!(network.is_live(0, 1) && network.is_live(0, 2) && !network.is_live(1, 0));
    network.cut.clear();
    network.run(3000);
    assert!(!network.nodes[0].conditions().is_lan_doubtful);
}

/// A ping that has waited out an outage looks like the first sign of a slow network.
#[test]
fn a_doubt_from_an_outage_ends_with_the_first_sign_of_the_lan() {
    let link = |id| MemberConnection {
        id,
        kind: MemberConnectionKind::Link,
        is_relay: false,
        is_of_lan: false,
        round_trip: Duration::ZERO,
    };
    for (sign, within) in [("a new link", 10), ("a prompt ping", 0), ("a regular probe", 2000)] {
        let mut network = Network::settled(2, 1);
        let other = network.ids[1];
        network.nodes[0].handle_way(other, Some(link(1)), network.now);
        network.nodes[0].members.get_mut(&other).unwrap().misses = 12;
        network.nodes[0].meter.lan_confirmed = Some(network.now - Duration::from_secs(3));
        network.nodes[0].handle_round_trip(Duration::from_secs(2), network.now);
        assert!(network.nodes[0].conditions().is_lan_doubtful);
        match sign {
            "a new link" => network.nodes[0].handle_way(other, Some(link(2)), network.now),
            "a prompt ping" => network.nodes[0].handle_round_trip(Duration::from_millis(1), network.now),
            _ => {}
        }
        network.carry_out(0, None);
        network.run(within);
        assert!(!network.nodes[0].conditions().is_lan_doubtful, "{sign}");
    }
}

#[test]
fn a_node_that_gets_no_answer_probes_slowly_even_on_a_lossy_lan() {
    for seed in SEEDS {
        let mut network = Network::settled(8, seed);
        network.loss_percent = 10;
        network.run(60_000);
        network.cut_where(|one, _| one == 0);
        let (ids, now) = (network.ids.clone(), network.now);
        ids.iter().for_each(|id| network.nodes[0].handle_check_request(*id, now));
        network.carry_out(0, None);
        network.sent.clear();
        network.run(1000);
        let is_probe = |packet: &ProbePacket| matches!(packet.body, ProbePacketBody::Probe { .. });
        let probes = network.sent.iter().filter(|(from, _, packet)| *from == 0 && is_probe(packet)).count();
        assert!((8..=20).contains(&probes), "{probes} probes in a second");
    }
}

#[test]
fn a_node_that_gets_no_answer_doubts_its_lan_when_the_packets_of_others_are_late() {
    for (delay, is_doubted) in [(0, false), (30, true)] {
        let mut network = Network::settled(4, 1);
        network.delay += Duration::from_millis(delay);
        network.cut.extend((1..4).map(|other| (0, other)));
        network.run(1800);
        assert_eq!(network.nodes[0].conditions().is_lan_doubtful, is_doubted, "{delay} ms");
    }
}

#[test]
fn a_node_that_comes_to_a_lan_forgets_the_losses_and_finds_all_members_there() {
    let mut network = Network::new(8, 1);
    let lan = std::mem::replace(&mut network.delay, Duration::from_millis(20));
    network.loss_percent = 10;
    network.run(60_000);
    (network.delay, network.loss_percent) = (lan, 0);
    network.run(3000);
    for node in &network.nodes {
        assert_eq!(node.conditions().loss, 0.0);
        assert!(node.members.values().all(|it| it.round_trips.is_of_lan() || !it.is_neighbour()));
    }
}

#[test]
fn a_member_that_leaves_the_lan_alone_is_checked_as_on_its_own_network() {
    for seed in SEEDS {
        let mut network = Network::settled(8, seed);
        let (slow, ids) = (network.ids[0], network.ids.clone());
        network.slow_node = Some((0, Duration::from_millis(25)));
        network.run(5000);
        for (node, other) in network.nodes[1..].iter().zip(ids[1..].iter().rev()) {
            assert!(!node.conditions_towards(slow).is_lan() && node.conditions_towards(*other).is_lan());
        }
        network.cut_where(|one, _| one == 0);
        network.run(3000);
        network.cut.clear();
        network.run(10_000);
        assert_eq!(network.deaths, []);
        network.slow_node = None;
        network.run(20_000);
        assert!(network.nodes.iter().all(|it| !it.conditions_towards(slow).is_thin));
    }
}

#[test]
fn a_stall_of_a_slow_member_does_not_hide_its_death() {
    for seed in SEEDS {
        let mut network = Network::settled(8, seed);
        network.slow_node = Some((0, Duration::from_millis(25)));
        network.run(90_000);
        network.paused[0] = network.now + Duration::from_secs(6);
        network.run(12_000);
        assert!(network.is_whole());
        network.cut_where(|one, _| one == 0);
        network.run(8000);
        assert!((1..8).all(|judge| !network.is_live(judge, 0)));
    }
}

#[test]
fn a_doubt_from_a_link_is_put_to_a_member_that_is_not_checked() {
    let mut network = Network::settled(3, 1);
    network.cut_where(|one, _| one == 1);
    network.nodes[0].handle_check_request(network.ids[1], network.now);
    network.carry_out(0, None);
    network.run(200);
    network.nodes[0].meter.lan_confirmed = Some(network.now - Duration::from_secs(1));
    network.nodes[0].handle_round_trip(Duration::from_millis(300), network.now);
    assert!(network.nodes[0].conditions().is_lan_doubtful);
    network.carry_out(0, None);
    network.run(5);
    assert!(!network.nodes[0].conditions().is_lan_doubtful);
}

#[test]
fn one_busy_member_does_not_end_a_lan() {
    for seed in SEEDS {
        let mut network = Network::settled(4, seed);
        for _ in 0..50 {
            network.paused[0] = network.now + Duration::from_millis(200);
            network.run(201);
            assert!(network.nodes[1..].iter().all(|it| !it.conditions().is_thin));
        }
    }
}

#[test]
fn a_refutation_goes_around_a_ring_with_a_broken_edge() {
    for seed in SEEDS {
        let mut network = Network::ring(8, seed);
        network.cut_where(|one, other| (one, other) == (0, 1));
        network.run(15_000);
        assert_eq!(network.deaths, []);
        assert!(network.nodes[0].epoch > 0 && network.nodes[1].epoch > 0);
    }
}

#[test]
fn a_node_that_has_stood_still_takes_no_member_for_dead() {
    for seed in SEEDS {
        let mut network = Network::settled(4, seed);
        // The pause begins in the middle of a check.
        network.cut_where(|one, _| one == 0);
        network.run(1100);
        network.paused[0] = network.now + Duration::from_secs(10);
        network.run(10_000);
        network.cut.clear();
        network.run(3000);
        assert!(network.deaths.iter().all(|(.., dead)| *dead == 0) && network.is_whole());
    }
}

#[test]
fn replays_keep_no_dead_node_alive_and_revive_none() {
    for seed in SEEDS {
        let mut network = Network::settled(4, seed);
        network.nodes[1].spread_suspicion(network.ids[0], network.now);
        network.run(3000);
        let recorded = std::mem::take(&mut network.sent);
        let has = |is: fn(&ProbePacketBody) -> bool| {
            recorded.iter().any(|(from, _, it)| *from == 0 && is(&it.body))
        };
        assert!(
            has(|it| matches!(it, ProbePacketBody::Probe { .. }))
                && has(|it| matches!(it, ProbePacketBody::Answer { .. }))
        );
        assert!(has(|it| matches!(it, ProbePacketBody::Rumours(rumours) if rumours[0].is_alive)));
        network.cut_where(|one, _| one == 0);
        for tenths in 0..80 {
            for (from, to, packet) in recorded.iter().filter(|(_, to, _)| *to != 0).cloned() {
                network.deliver(from, to, tenths % 2 == 0, packet);
                assert!(tenths < 30 || !network.is_live(to, 0));
            }
            network.run(100);
        }
    }
}

fn probe(network: &Network, from: usize, to: usize) -> ProbePacket {
    let body = ProbePacketBody::Probe { next_within: 0, suspected: None };
    ProbePacket { from: network.ids[from], to: network.ids[to], via: None, sent: 1, epoch: 0, body }
}

#[test]
fn a_packet_that_returns_to_its_relay_is_dropped() {
    let mut network = Network::settled(3, 1);
    network.deliver(0, 1, true, ProbePacket { via: Some((network.ids[1], false)), ..probe(&network, 0, 2) });
    let (.., relayed) = network.sent.pop().unwrap();
    network.deliver(1, 1, true, relayed);
    assert_eq!(network.sent, []);
}

#[test]
fn a_packet_with_a_wrong_time_does_not_make_its_sender_dead() {
    let mut network = Network::settled(2, 1);
    network.deliver(0, 1, true, ProbePacket { sent: u64::MAX, epoch: u64::MAX, ..probe(&network, 0, 1) });
    network.run(10_000);
    assert_eq!(network.deaths, []);
}

#[test]
fn the_death_of_a_member_that_has_answered_only_through_others_is_seen() {
    for (misses, millis) in [(4, 3000), (100, 70_000)] {
        let mut network = Network::settled(3, 1);
        for member in network.nodes.iter_mut().filter_map(|node| node.members.get_mut(&network.ids[0])) {
            (member.misses, member.answers_since, member.expected) = (misses, None, None);
        }
        network.cut_where(|one, _| one == 0);
        network.run(millis);
        assert!(!network.is_live(1, 0) && !network.is_live(2, 0));
    }
}

#[test]
fn the_probes_to_a_dead_member_do_not_replace_those_to_the_only_other_one() {
    let own_probes = (0..100).map(|seed| {
        let mut network = Network::settled(3, seed);
        network.loss_percent = 30;
        network.run(20_000);
        network.sent.clear();
        network.cut_where(|one, _| one == 0);
        network.run(20 * seed);
        network.cut_where(|_, _| true);
        while network.is_live(1, 2) {
            network.run(10);
        }
        let is_probe = |it: &ProbePacket| matches!(it.body, ProbePacketBody::Probe { .. });
        network.sent.iter().filter(|(from, to, it)| (*from, *to) == (1, 2) && is_probe(it)).count()
    });
    let fewest = own_probes.min().unwrap();
    assert!(fewest >= 9, "{fewest}: a verdict takes ten, of which one may be from before");
}
