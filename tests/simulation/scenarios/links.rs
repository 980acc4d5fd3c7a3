//! Links within a site and between sites on networks with delay, jitter, loss and a small MTU. Each test prints its figures.

use rumormq::codec::packet::ProtocolVersion;
use rumormq::config::Config;
use rumormq::emulation::NetworkProfile;
use rumormq_machine::sensitive::RedactionAudience;
use rumormq_network::setup::TransportChoice;
use support::random::Random;

use crate::harness::isolation::{isolated, isolated_with};
use crate::harness::mqtt::Login;
use crate::harness::nodes::name_of;
use crate::harness::script::Script;
use crate::harness::world::Millis;
use crate::scenarios::networks::{MINUTE, deaths_until, named};

/// The ends of a link, and the settings for them: the default, and each transport by force.
type Ends = (&'static str, [fn(&mut Config); 3]);
const ENDS: [Ends; 2] = [
    ("one site", [configure::<false, 0>, configure::<false, 1>, configure::<false, 2>]),
    ("sites", [configure::<true, 0>, configure::<true, 1>, configure::<true, 2>]),
];
/// The waits for a silent subscriber's node and for a silent keeper, with ten round trips and a round of the node.
const BLOCKED_MAX: Millis = 1000 + 1500 + 10 * 40 + 200;
const MOVER: Login<'static> = Login { id: "mover", version: ProtocolVersion::V500, lasts: true, will: None };

fn configure<const HAS_SITES: bool, const TRANSPORT: usize>(config: &mut Config) {
    config.cluster_transport = TransportChoice::ALL[TRANSPORT];
    if HAS_SITES {
        config.site = format!("s{}", config.join.len());
    }
}

fn path(megabits: u64, round_trip_ms: u64, jitter_ms: u64, loss_percent: f64) -> NetworkProfile {
    NetworkProfile {
        nodes: 2,
        bits_per_second: Some(megabits * 1_000_000),
        round_trip_ms,
        jitter_ms,
        loss_percent,
        ..NetworkProfile::default()
    }
}

fn start(seed: u64, network: NetworkProfile, configure: fn(&mut Config)) -> Script {
    let mut script =
        Script::configured_on(seed, 2.max(1 + network.behind_nat), network, 2 * MINUTE, configure);
    script.nodes.world.run(MINUTE / 2);
    script
}

/// Returns a text that cannot be compressed to fewer bytes than these.
fn noise(random: &mut Random, bytes: u64) -> String {
    (0..bytes * 4 / 3).map(|_| char::from(b'0' + random.below(64) as u8)).collect()
}

/// Sends the backlog of a partition from node 1 to node 2. At the network's rate it takes `time`. Returns the share of that rate
/// that its payload gets from the first message on, and the number of links that open after the first quarter of the time.
fn drain(seed: u64, network: NetworkProfile, configure: fn(&mut Config), time: Millis) -> (f64, usize) {
    const COUNT: usize = 1000;
    let (mut script, mut random) = (start(seed, network, configure), Random::of(seed, 0));
    let bytes = network.bits_per_second.expect("a rate") / 8 * time / 1000 / COUNT as u64;
    let (subscriber, publisher) = (script.subscriber(2, "subscriber", "t"), script.client(1, "publisher"));
    script.nodes.world.run(20_000);
    script.separate(&[2], &[1, 3], true);
    script.nodes.world.run(MINUTE);
    (0..COUNT).for_each(|_| script.publish(&publisher, "t", &noise(&mut random, bytes), false));
    script.nodes.world.run(2 * time);
    script.separate(&[2], &[1, 3], false);
    script.awaits("the first message", 3 * MINUTE, |_| subscriber.messages() > 0);
    let (began, first, mut ways) = (script.nodes.world.now(), subscriber.messages(), Vec::new());
    while script.nodes.world.now() < began + time && subscriber.messages() < COUNT {
        script.nodes.world.run(100);
        if script.nodes.world.now() > began + time / 4 {
            ways.extend(
                script.nodes.cluster(1).context.peer(&name_of(2)).and_then(|it| it.way()).map(|it| it.0),
            );
        }
    }
    ways.dedup();
    let share = (subscriber.messages() - first) as f64 / COUNT as f64 * time as f64
        / (script.nodes.world.now() - began) as f64;
    (share, ways.len().saturating_sub(1))
}

/// Checks that a backlog gets this share of the rate, and 80 % of the better forced transport, on one link.
fn check_backlog(network: NetworkProfile, time: Millis, least: f64) {
    isolated(|seed| {
        let results = ENDS.map(|(ends, settings)| {
            let [(auto, replaced), (tcp, _), (quic, _)] = settings.map(|it| drain(seed, network, it, time));
            println!("{ends}: {auto:.2} of the rate, beside {tcp:.2} with TCP and {quic:.2} with QUIC; {replaced} links replaced");
            auto >= least.max(0.8 * tcp.max(quic)) && replaced == 0
        });
        assert_eq!(results, [true; 2]);
    });
}

#[test]
#[ignore = "slow"]
fn a_backlog_fills_mobile() {
    check_backlog(named("mobile"), MINUTE / 2, 0.7);
}

#[test]
#[ignore = "long"]
fn long_a_backlog_fills_satellite() {
    check_backlog(named("satellite"), 10 * MINUTE, 0.7);
}

#[test]
#[ignore = "long"]
fn long_a_backlog_gets_the_better_transport_on_wifi() {
    check_backlog(named("wifi"), 2 * MINUTE, 0.4);
}

#[test]
#[ignore = "long"]
fn long_a_backlog_gets_the_better_transport_on_radio() {
    check_backlog(named("radio"), 10 * MINUTE, 0.4);
}

#[test]
#[ignore = "long"]
fn long_a_backlog_gets_the_better_transport_on_narrow() {
    check_backlog(named("narrow"), 10 * MINUTE, 0.4);
}

#[test]
#[ignore = "long"]
fn long_jitter_and_loss_leave_half_of_the_rate() {
    check_backlog(path(4, 80, 20, 10.0), MINUTE, 0.5);
}

#[test]
#[ignore = "long"]
fn long_reordering_is_no_loss() {
    check_backlog(path(4, 80, 20, 0.0), MINUTE / 2, 0.7);
}

#[test]
#[ignore = "slow"]
fn a_busy_link_that_loses_30_percent_is_not_replaced() {
    // Seed 1 has one of the known faults in docs/reference/delivery.md.
    isolated_with(2, |seed| {
        for (ends, [default, ..]) in ENDS {
            let (share, replaced) = drain(seed, path(1, 200, 0, 30.0), default, 10 * MINUTE);
            println!("{ends}: {share:.2} of the rate; {replaced} links replaced");
            assert!(share >= 0.2 && replaced == 0);
        }
    });
}

/// Moves a session from node 1 to node 2 behind a message of this size, and subscribes. Checks that each takes at most `limit`.
fn check_move(network: NetworkProfile, bytes: u64, limit: Millis) {
    isolated(|seed| {
        let times = ENDS.map(|(ends, [default, ..])| {
            let mut script = start(seed, network, default);
            script.connect_within = MINUTE;
            let (subscriber, publisher) =
                (script.subscriber(2, "subscriber", "long"), script.client(1, "publisher"));
            let mover = script.connect(1, MOVER);
            script.subscribe(&mover, "short");
            script.nodes.world.run(10_000);
            publisher.send("long", &noise(&mut Random::of(seed, 0), bytes));
            script.nodes.world.run(1_500);
            let began = script.nodes.world.now();
            script.subscribe(&subscriber, "other");
            let subscribed = script.nodes.world.now();
            let mover = script.connect(2, MOVER);
            let times = [subscribed - began, script.nodes.world.now() - subscribed];
            assert!(mover.had_session);
            publisher.send("short", "1");
            script.awaits("both messages", MINUTE, |_| subscriber.messages() == 1 && mover.messages() == 1);
            println!(
                "{ends}: SUBACK and CONNACK after {times:?} ms, all messages after {} ms",
                script.nodes.world.now() - began
            );
            times
        });
        assert!(times.as_flattened().iter().all(|time| *time <= limit));
    });
}

#[test]
#[ignore = "slow"]
fn a_subscription_and_a_move_overtake_a_long_message() {
    check_move(path(1, 2, 0, 0.0), 750_000, 2_000);
}

#[test]
#[ignore = "slow"]
fn a_subscription_and_a_move_overtake_a_long_message_on_a_long_path() {
    check_move(path(1, 40, 0, 0.0), 750_000, 2_000);
}

#[test]
#[ignore = "slow"]
fn a_session_moves_on_mobile() {
    check_move(named("mobile"), 3_000, 2_000);
}

#[test]
#[ignore = "slow"]
fn a_session_moves_on_satellite() {
    check_move(named("satellite"), 3_000, 20_000);
}

#[test]
#[ignore = "slow"]
fn a_link_that_loses_long_packets_holds_no_publisher_up_and_is_reported() {
    isolated(|seed| {
        for (ends, [default, ..]) in ENDS {
            let mut script = start(seed, NetworkProfile { mtu: Some(800), ..path(10, 40, 0, 0.0) }, default);
            let (_subscriber, publisher) =
                (script.subscriber(2, "subscriber", "t"), script.client(1, "publisher"));
            let (mut random, mut summaries) = (Random::of(seed, 0), Vec::new());
            script.nodes.world.run(1_000);
            for _ in 0..20 {
                let began = script.nodes.world.now();
                script.publish(&publisher, "t", &noise(&mut random, 3000), false);
                assert!(
                    script.nodes.world.now() - began <= BLOCKED_MAX,
                    "{ends}: {} ms",
                    script.nodes.world.now() - began
                );
                script.nodes.world.run(2_000);
                summaries
                    .push(script.nodes.inspect(1, |it| it.overview(None, RedactionAudience::Admin)).summary);
            }
            println!("{ends}: {summaries:#?}");
            assert!(summaries.iter().any(|it| it.contains("large packets")));
            assert!(
                summaries[4..].iter().all(|it| !it.contains("catching up") && !it.contains("All is well"))
            );
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_link_returns_to_tcp_without_a_death_when_udp_stops() {
    isolated(|seed| {
        let mut script = start(seed, named("mobile"), |_| {});
        let (subscriber, publisher) =
            (script.subscriber(2, "subscriber", "t"), script.client(1, "publisher"));
        let transport = |it: &mut Script| {
            Some(
                it.nodes
                    .cluster(1)
                    .context
                    .link_statuses()
                    .iter()
                    .find(|it| it.peer.name == name_of(2))?
                    .transport
                    .name(),
            )
        };
        (0..9).for_each(|at| publisher.send("t", &noise(&mut Random::of(seed, at), 500_000)));
        script.awaits("QUIC", MINUTE, |it| transport(it) == Some("quic"));
        script.nodes.world.run(1_000);
        script.nodes.world.network().without_udp.extend([(1, 2), (2, 1)]);
        let deaths = deaths_until(&mut script, 2 * MINUTE, || subscriber.messages() == 9);
        assert_eq!((deaths.len(), subscriber.messages(), transport(&mut script)), (0, 9, Some("tcp")));
    });
}
