use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use proptest::collection::vec;
use proptest::prelude::*;
use rumormq_gossip::NodeName;
use rumormq_gossip::probe::NetworkConditions;

use super::entry::LinkGrade;
use super::{
    LinkEntries, LinkLivenessProof, LinkMeasurements, LinkQualityGauge, LinkStateGraph, LinkTransport, Path,
    PublishedLinkQuality,
};

fn link(grade: LinkGrade) -> PublishedLinkQuality {
    PublishedLinkQuality { id: 1, grade, round_trip_ms: 0 }
}

/// The links of nodes 0 to 9, each of which has published its own.
#[derive(Default)]
struct Site(BTreeMap<u64, LinkEntries>);

impl Site {
    fn of(links: &[(u64, u64, LinkGrade)]) -> Site {
        let mut site = Site::default();
        for (one, other, grade) in links.iter().filter(|(one, other, _)| one != other) {
            site.0.entry(*one).or_default().insert(*other, link(*grade));
            site.0.entry(*other).or_default().insert(*one, link(*grade));
        }
        site
    }

    fn paths(&self, me: u64) -> BTreeMap<u64, Path> {
        let mut graph = LinkStateGraph::default();
        for (node, links) in self.0.iter().filter(|(node, _)| **node != me) {
            graph.set(*node, NodeName::parse(&format!("{node}@h")).expect("a name"), links.clone());
        }
        graph.paths(me, &self.0.get(&me).cloned().unwrap_or_default())
    }

    /// Returns the nodes between two, by the first character of their names.
    fn through(&self, from: u64, to: u64) -> Option<String> {
        Some(self.paths(from).get(&to)?.through.iter().map(|name| &name.as_str()[..1]).collect())
    }
}

proptest! {
    #[test]
    fn frames_from_hop_to_hop_take_the_path_of_their_origin_in_both_directions(
        links in vec((0..10u64, 0..10u64, prop_oneof![4 => Just(LinkGrade::Good), 1 => Just(LinkGrade::Poor), 1 => Just(LinkGrade::Silent)]), 0..25),
    ) {
        let site = Site::of(&links);
        let mut connected = vec![0];
        while let Some(next) = (0..10).find(|it| !connected.contains(it) && site.0.get(it).is_some_and(|links| links.keys().any(|end| connected.contains(end)))) {
            connected.push(next);
        }
        prop_assert_eq!(site.paths(0).len(), connected.len() - 1);
        for to in connected.into_iter().skip(1) {
            let (mut at, mut hops) = (site.paths(0)[&to].first, String::new());
            while at != to && hops.len() < 10 {
                hops += &at.to_string();
                at = site.paths(at)[&to].first;
            }
            prop_assert_eq!(site.through(to, 0), Some(hops.chars().rev().collect()));
            prop_assert_eq!(site.through(0, to), Some(hops));
        }
    }
}

#[test]
fn the_cost_decides_between_one_hop_and_two() {
    let through = |direct, other| {
        Site::of(&[(0, 2, direct), (0, 1, other), (1, 2, other)]).through(0, 2).expect("a path")
    };
    assert_eq!([LinkGrade::Good, LinkGrade::Lossy].map(|it| through(it, LinkGrade::Good)), ["", ""]);
    assert_eq!(
        [LinkGrade::Poor, LinkGrade::Bad, LinkGrade::Shaky, LinkGrade::Silent]
            .map(|it| through(it, LinkGrade::Good)),
        ["1"; 4]
    );
    assert_eq!(
        [through(LinkGrade::Poor, LinkGrade::Poor), through(LinkGrade::Silent, LinkGrade::Silent)],
        ["", ""]
    );
    assert!(!Site::of(&[(0, 1, LinkGrade::Good), (1, 2, LinkGrade::Silent)]).paths(0)[&2].is_sound);
}

#[test]
fn a_link_counts_if_both_ends_publish_it() {
    let mut site = Site::of(&[(0, 1, LinkGrade::Good), (1, 2, LinkGrade::Good), (2, 3, LinkGrade::Good)]);
    let before = site.paths(0)[&3].id;
    site.0.get_mut(&2).expect("a node").insert(3, PublishedLinkQuality { id: 2, ..link(LinkGrade::Good) });
    assert_ne!(site.paths(0)[&3].id, before, "the last link was replaced");
    // Node 2 has died, and its entry is still there.
    site.0.get_mut(&1).expect("a node").remove(&2);
    assert_eq!((site.through(0, 2), site.through(0, 3)), (None, None));
}

#[test]
fn a_link_is_read_with_and_without_further_bytes() {
    let entry = link(LinkGrade::Poor);
    assert_eq!(entry.value(), [1, 2, 0]);
    for value in [&[1, 2, 0][..], &[1, 2, 0, 0]] {
        assert_eq!(PublishedLinkQuality::read(&PublishedLinkQuality::key(5), value), Some((5, entry)));
    }
}

/// A link with a ping every 500 ms, and its gauge with a reading every 100 ms.
struct Bench {
    gauge: LinkQualityGauge,
    now: Instant,
    rounds: u64,
    proof: LinkLivenessProof,
    round_trip: Duration,
    packets: (u64, u64),
    network: NetworkConditions,
    moved: Option<Instant>,
    transport: LinkTransport,
    published: Vec<PublishedLinkQuality>,
}

impl Bench {
    fn new() -> Bench {
        let now = Instant::now();
        let (proof, round_trip) = (LinkLivenessProof { answered: now, asked: now }, Duration::from_millis(1));
        Bench {
            gauge: LinkQualityGauge::default(),
            now,
            rounds: 0,
            proof,
            round_trip,
            packets: (0, 0),
            network: NetworkConditions::default(),
            moved: None,
            transport: LinkTransport::Tcp,
            published: Vec::new(),
        }
    }

    /// Lets time pass, in each round of which these packets are sent and lost. Returns the last grade.
    fn run(&mut self, ms: u64, works: bool, (sent, lost): (u64, u64)) -> LinkGrade {
        for _ in 0..ms / 100 {
            (self.now, self.rounds) = (self.now + Duration::from_millis(100), self.rounds + 1);
            self.packets = (self.packets.0 + sent, self.packets.1 + lost);
            if works && self.rounds.is_multiple_of(5) {
                self.proof = LinkLivenessProof { answered: self.now, asked: self.now - self.round_trip };
            }
            let (proof, packets) = (self.proof, &|| Some(self.packets));
            let reading = LinkMeasurements {
                id: 1,
                end: 7,
                moved: self.moved,
                transport: self.transport,
                proof,
                silent_since: Some(proof.answered).filter(|at| self.now >= *at + Duration::from_millis(900)),
                network: self.network,
                lan_confirmed: Some(self.now),
                packets,
                is_heard: works,
                is_busy: false,
            };
            self.published.extend(self.gauge.handle_reading(Some(reading), self.now));
        }
        self.published.dedup();
        self.published.last().expect("an entry").grade
    }
}

#[test]
fn a_link_that_flaps_is_down_at_once_and_up_after_a_pause_that_grows() {
    let mut bench = Bench::new();
    assert_eq!(
        (bench.run(800, false, (0, 0)), bench.run(200, false, (0, 0))),
        (LinkGrade::Good, LinkGrade::Silent)
    );
    assert_eq!(bench.run(500, true, (0, 0)), LinkGrade::Good, "the first failure is forgiven");
    let after_flaps = [0; 4].map(|_| (bench.run(1000, false, (0, 0)), bench.run(2000, true, (0, 0))).1);
    assert_eq!(after_flaps, [LinkGrade::Good, LinkGrade::Shaky, LinkGrade::Shaky, LinkGrade::Shaky]);
    assert_eq!(bench.run(8000, true, (0, 0)), LinkGrade::Good);
}

#[test]
fn on_a_thin_network_a_link_recovers_in_one_step() {
    let mut bench = Bench::new();
    bench.network.is_thin = true;
    bench.run(1000, false, (0, 0));
    bench.run(3000, true, (0, 0));
    let grades = Vec::from_iter(bench.published.iter().map(|it| it.grade));
    assert_eq!(grades, [LinkGrade::Good, LinkGrade::Silent, LinkGrade::Good]);
    assert!(bench.published[2].has_recovered_from(&link(LinkGrade::Shaky)));
    assert!(!bench.published[2].has_recovered_from(&link(LinkGrade::Lossy)));
}

#[test]
fn a_link_that_breaks_with_each_new_address_does_not_flap() {
    let mut bench = Bench::new();
    for _ in 0..6 {
        bench.moved = Some(bench.now);
        assert_eq!(
            (bench.run(2000, false, (0, 0)), bench.run(1000, true, (0, 0))),
            (LinkGrade::Silent, LinkGrade::Good)
        );
    }
}

#[test]
fn the_first_losses_of_a_busy_link_count_at_once_and_those_of_an_outage_do_not() {
    let mut bench = Bench::new();
    bench.run(10_000, true, (30_000, 1));
    bench.run(5_000, false, (1, 1));
    assert_eq!(bench.run(1_000, true, (1, 0)), LinkGrade::Good);
    assert_eq!(bench.gauge.best_transport(), LinkTransport::Tcp);
    bench.run(10_000, true, (30_000, 0));
    bench.run(800, true, (4, 1));
    assert_eq!(bench.gauge.best_transport(), LinkTransport::Quic);
    assert_eq!(bench.run(20_000, true, (10, 3)), LinkGrade::Poor);
    assert!((bench.gauge.loss() - 0.3).abs() < 0.01);
    assert_eq!(bench.run(50_000, true, (10, 0)), LinkGrade::Good);
    assert_eq!(bench.gauge.best_transport(), LinkTransport::Quic);
    bench.run(30_000, true, (10, 0));
    assert_eq!(bench.gauge.best_transport(), LinkTransport::Tcp);
}

#[test]
fn a_new_quic_link_stays_for_a_minute_while_its_queue_fills_and_drains() {
    let mut bench = Bench { transport: LinkTransport::Quic, ..Bench::new() };
    let queued = NetworkConditions {
        delay: Duration::from_millis(200),
        is_thin: true,
        ..NetworkConditions::default()
    };
    for second in 1..70 {
        for network in [queued, NetworkConditions::default()] {
            bench.network = network;
            bench.run(500, true, (10, 0));
        }
        assert_eq!(bench.gauge.best_transport() == LinkTransport::Quic, second <= 60, "after {second} s");
    }
}

#[test]
fn jitter_changes_nothing_that_is_published() {
    let mut bench = Bench::new();
    for ms in [50, 50, 50, 50, 62, 41, 70, 300, 48].into_iter().cycle().take(200) {
        bench.round_trip = Duration::from_millis(ms);
        bench.run(500, true, (1, 0));
    }
    assert_eq!(bench.published.iter().map(|entry| entry.round_trip_ms).collect::<Vec<_>>(), [0, 50]);
}

#[test]
fn on_a_slow_network_a_few_losses_and_those_of_a_full_queue_cause_no_detour() {
    let (mut bench, delay) = (Bench::new(), Duration::from_millis(50));
    bench.network = NetworkConditions { delay, loss: 0.1, ..NetworkConditions::default() };
    assert_eq!(bench.run(500, true, (4, 1)), LinkGrade::Lossy);
    bench.network =
        NetworkConditions { delay: 20 * delay, queueing: 19 * delay, is_thin: true, ..bench.network };
    assert_eq!(
        (bench.run(10_000, true, (10, 5)), bench.gauge.best_transport()),
        (LinkGrade::Good, LinkTransport::Tcp)
    );
}
