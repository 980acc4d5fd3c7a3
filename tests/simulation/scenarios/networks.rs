//! The cost and the promises of a cluster on the named networks. All nodes have default settings. Each test prints its figures.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use rumormq::admin::view::MemberState;
use rumormq::codec::packet::{Packet, PacketId, QoS};
use rumormq::config::Config;
use rumormq::emulation::{EthernetBytes, NetworkProfile};
use rustix::time::{ClockId, clock_gettime};

use crate::harness::isolation::{isolate, isolated, run_if_isolated, setting, text, this_test};
use crate::harness::mqtt::{self, Connection};
use crate::harness::readings::{Load, Readings};
use crate::harness::scenario::Scenario;
use crate::harness::script::Script;
use crate::harness::world::{self, HostId, Millis};

pub const MINUTE: Millis = 60_000;

pub fn named(name: &str) -> NetworkProfile {
    NetworkProfile::named(name).expect("a named network")
}

fn lan(nodes: u16) -> NetworkProfile {
    NetworkProfile { nodes, ..named("lan") }
}

fn lossy_lan() -> NetworkProfile {
    NetworkProfile { loss_percent: 30.0, ..lan(8) }
}

/// Returns a cluster that has converged half a minute ago.
pub fn settled(seed: u64, network: NetworkProfile) -> Script {
    let mut script = Script::on_network(seed, network.nodes.into(), network, 2 * MINUTE);
    script.nodes.world.run(MINUTE / 2);
    script
}

/// Lets time pass until `is_done`, for at most `limit`. Returns each node that has shown a member as dead, with that member.
pub fn deaths_until(
    script: &mut Script,
    limit: Millis,
    is_done: impl Fn() -> bool,
) -> BTreeSet<(HostId, String)> {
    let mut deaths = BTreeSet::new();
    script.nodes.run_until(limit, |nodes| {
        for node in nodes.members() {
            // A node that is still starting has no view to ask.
            if nodes.world.is_running(node) && !nodes.is_ready(node) {
                continue;
            }
            let members = nodes.ask(node, |view| view.cluster().members).expect("the node answers");
            deaths.extend(
                members.into_iter().filter(|it| it.state == MemberState::Dead).map(|it| (node, it.name)),
            );
        }
        is_done()
    });
    deaths
}

/// Checks the bytes a second of the node that sends most.
fn check_idle(network: NetworkProfile, limit: u64) {
    const SECONDS: u64 = 180;
    isolated(|seed| {
        let mut script = settled(seed, network);
        script.nodes.world.network().take_sent();
        script.nodes.world.run(1000 * SECONDS);
        let sent = script.nodes.world.network().take_sent();
        let mean = |of: fn(&EthernetBytes) -> u64| {
            sent.values().map(of).sum::<u64>() / SECONDS / u64::from(network.nodes)
        };
        let (datagrams, streams) = (mean(|it| it.datagrams), mean(|it| it.streams));
        let most =
            sent.values().map(|it| it.datagrams + it.streams).max().expect("a node has sent") / SECONDS;
        println!("an idle node sends {datagrams} B/s of datagrams and {streams} B/s of streams on average");
        println!("the busiest node sends {most} B/s, and may send {limit}");
        assert!(most <= limit);
    });
}

fn check_idle_share(network: NetworkProfile) {
    check_idle(network, network.bits_per_second.expect("a rate") / 8 / 5 / u64::from(network.nodes));
}

/// Checks that each acknowledged reading arrives within `patience` after the load, without a death or a will. Returns the
/// delays, the shortest first.
fn carry(script: &mut Script, load: Load, patience: Millis) -> Vec<Millis> {
    let readings = Readings::start(script, load);
    script.nodes.world.network().take_sent();
    let began = script.nodes.world.now();
    let deaths = deaths_until(script, load.lasts + patience, || readings.lock().is_complete());
    let (readings, time) = (readings.lock(), script.nodes.world.now() - began);
    let bytes: u64 =
        script.nodes.world.network().take_sent().values().map(|it| it.datagrams + it.streams).sum();
    let mut delays = Vec::from_iter(readings.delays.values().copied());
    delays.sort_unstable();
    println!(
        "{} readings were acknowledged and {} have arrived in {time} ms",
        readings.acknowledged.len(),
        delays.len()
    );
    println!(
        "all nodes have sent {} kbit/s; wills: {}; deaths: {deaths:?}",
        8 * bytes / time,
        readings.wills.len()
    );
    assert!(!delays.is_empty());
    println!(
        "delays at 50, 95 and 100 %: {:?} ms",
        [50, 95, 100].map(|percent| percentile(&delays, percent))
    );
    assert!(readings.is_complete() && readings.wills.is_empty() && deaths.is_empty());
    delays
}

pub fn percentile(sorted: &[Millis], percent: usize) -> Millis {
    sorted[(sorted.len() * percent).div_ceil(100) - 1]
}

fn check_readings(network: NetworkProfile, lasts: Millis) {
    isolated(|seed| {
        let delays = carry(&mut settled(seed, network), Load { bytes: 100, every: 1000, lasts }, MINUTE);
        assert_eq!(delays.len() as u64, lasts / 1000 * u64::from(network.nodes));
        assert!(percentile(&delays, 95) <= 2_000);
    });
}

/// Checks that each node shows all members as dead that `lost` returns for it, within `limit` from now.
fn check_seen_dead(script: &mut Script, limit: Millis, lost: impl Fn(HostId) -> RangeInclusive<HostId>) {
    let (began, mut nodes) = (script.nodes.world.now(), script.nodes.members());
    nodes.retain(|node| script.nodes.world.is_running(*node));
    script.awaits("all see the death", 25_000, |script| {
        nodes.iter().all(|node| lost(*node).all(|of| script.state(*node, of) == Some(MemberState::Dead)))
    });
    let time = script.nodes.world.now() - began;
    println!("all nodes have seen the death after {time} ms");
    assert!(time <= limit);
}

fn check_silent_death(network: NetworkProfile, limit: Millis) {
    isolated(|seed| {
        let (mut script, node) = (settled(seed, network), 1 + seed as usize % usize::from(network.nodes));
        script.nodes.world.power_off(node);
        check_seen_dead(&mut script, limit, |_| node..=node);
    });
}

#[test]
#[ignore = "slow"]
fn an_idle_node_of_three_sends_little_on_a_lan() {
    check_idle(lan(3), 400);
}

#[test]
#[ignore = "slow"]
fn an_idle_node_of_sixteen_sends_little_on_a_lan() {
    check_idle(lan(16), 400);
}

#[test]
#[ignore = "long"]
fn long_an_idle_node_of_thirty_sends_little_on_a_lan() {
    check_idle(lan(30), 600);
}

#[test]
#[ignore = "slow"]
fn idle_nodes_use_at_most_a_fifth_of_wifi() {
    check_idle_share(named("wifi"));
}

#[test]
#[ignore = "slow"]
fn idle_nodes_use_at_most_a_fifth_of_radio() {
    check_idle_share(named("radio"));
}

#[test]
#[ignore = "slow"]
fn idle_nodes_use_at_most_a_fifth_of_narrow() {
    check_idle_share(named("narrow"));
}

#[test]
#[ignore = "slow"]
fn readings_arrive_in_time_on_a_lan() {
    check_readings(lan(3), 10_000);
}

#[test]
#[ignore = "slow"]
fn readings_arrive_in_time_on_wifi() {
    check_readings(named("wifi"), MINUTE);
}

#[test]
#[ignore = "long"]
fn long_readings_arrive_in_time_on_wifi() {
    check_readings(named("wifi"), 10 * MINUTE);
}

#[test]
#[ignore = "slow"]
fn readings_arrive_in_time_on_radio() {
    check_readings(named("radio"), 10 * MINUTE);
}

#[test]
#[ignore = "slow"]
fn nodes_on_radio_carry_more_readings_than_single_packets_could() {
    isolated(|seed| {
        let load = Load { bytes: 40, every: 50, lasts: 2 * MINUTE };
        assert!(percentile(&carry(&mut settled(seed, named("radio")), load, MINUTE), 90) <= 2_000);
    });
}

#[test]
#[ignore = "slow"]
fn sites_on_radio_carry_more_readings_than_single_packets_could() {
    isolated(|seed| {
        let mut script = Script::configured_on(seed, 8, named("radio"), 3 * MINUTE, as_site);
        script.nodes.world.run(MINUTE);
        let delays = carry(&mut script, Load { bytes: 40, every: 100, lasts: 3 * MINUTE }, MINUTE);
        assert!(percentile(&delays, 80) <= 2_000);
    });
}

#[test]
#[ignore = "slow"]
fn readings_arrive_in_time_on_narrow() {
    check_readings(named("narrow"), 10 * MINUTE);
}

#[test]
#[ignore = "slow"]
fn eight_nodes_that_start_at_once_on_radio_converge_within_a_minute() {
    if !run_if_isolated(|seed| {
        let mut script = Script::on_network(seed, 8, named("radio"), 3 * MINUTE);
        let time = script.nodes.world.now();
        println!("converged after {time} ms");
        assert!(time <= MINUTE);
        for node in 1..=8 {
            assert_eq!(script.nodes.labelled(node, "member_transitions_total", "dead"), Some(0.0), "n{node}");
        }
    }) {
        crate::scenarios::search::run_seeds(1..=setting("SEEDS").unwrap_or(10));
    }
}

#[test]
#[ignore = "slow"]
fn radio_recovers_from_a_minute_of_three_times_its_rate() {
    isolated(|seed| {
        let (radio, bytes) = (named("radio"), 1000);
        // The readings of the first node need not cross the channel.
        let every = radio.time_for(bytes * usize::from(radio.nodes - 1)).as_millis() as Millis / 3;
        let mut script = settled(seed, radio);
        carry(&mut script, Load { bytes, every, lasts: MINUTE }, 20 * MINUTE);
        script.await_converged(MINUTE);
    });
}

#[test]
#[ignore = "slow"]
fn a_network_is_the_bottleneck_only_while_it_is_overloaded() {
    isolated(|seed| {
        let script = &mut settled(seed, named("narrow"));
        let has_bottleneck =
            |it: &mut Script| (1..=3).any(|node| it.nodes.metric(node, "network_bottleneck") == Some(1.0));
        assert!(!has_bottleneck(script));
        let _readings = Readings::start(script, Load { bytes: 1000, every: 200, lasts: MINUTE / 2 });
        script.awaits("a node reports the bottleneck", MINUTE, has_bottleneck);
        script.awaits("the queue is gone", 5 * MINUTE, |it| !has_bottleneck(it));
    });
}

#[test]
#[ignore = "slow"]
fn three_nodes_see_a_silent_death_within_three_seconds() {
    check_silent_death(lan(3), 3_000);
}

#[test]
#[ignore = "slow"]
fn sixteen_nodes_see_a_silent_death_within_three_seconds() {
    check_silent_death(lan(16), 3_000);
}

#[test]
#[ignore = "slow"]
fn both_halves_of_sixteen_nodes_see_a_partition_within_three_seconds() {
    isolated(|seed| {
        let mut script = settled(seed, lan(16));
        script.separate(&Vec::from_iter(1..=8), &Vec::from_iter(9..=16), true);
        check_seen_dead(&mut script, 3_000, |node| if node <= 8 { 9..=16 } else { 1..=8 });
    });
}

#[test]
#[ignore = "slow"]
fn a_silent_death_is_seen_within_five_seconds_at_30_percent_loss() {
    check_silent_death(lossy_lan(), 5_000);
}

/// With few members, most probes go to the dead one. The network must not seem to have become slow by that.
#[test]
#[ignore = "slow"]
fn three_nodes_see_a_silent_death_within_five_seconds_at_30_percent_loss() {
    if !run_if_isolated(|seed| {
        let network = NetworkProfile { nodes: 3, ..lossy_lan() };
        let (mut script, node) = (Script::on_network(seed, 3, network, MINUTE), 1 + seed as usize % 3);
        script.nodes.world.run(3_000 + seed * 37 % 1000);
        script.nodes.world.power_off(node);
        check_seen_dead(&mut script, 5_000, |_| node..=node);
    }) {
        crate::scenarios::search::run_seeds(1..=40);
    }
}

#[test]
#[ignore = "slow"]
fn no_node_is_taken_for_dead_in_ten_minutes_of_30_percent_loss() {
    isolated(|seed| {
        let deaths = deaths_until(&mut settled(seed, lossy_lan()), 10 * MINUTE, || false);
        println!("deaths: {deaths:?}");
        assert!(deaths.is_empty());
    });
}

#[test]
fn the_watch_for_deaths_finds_those_of_a_network_that_loses_everything() {
    isolated(|seed| {
        let mut script = Script::on_network(seed, 2, named("lan"), MINUTE);
        script.nodes.world.network().set_loss(100.0);
        assert_eq!(deaths_until(&mut script, 15_000, || false).len(), 2);
    });
}

#[test]
#[ignore = "slow"]
fn members_behind_a_link_without_udp_are_alive() {
    isolated(|seed| {
        let mut script = Script::wired(seed, 4, |low, high| low + 1 == high);
        script.nodes.world.network().without_udp.extend([(2, 3), (3, 2)]);
        assert_eq!(deaths_until(&mut script, 15_000, || false), BTreeSet::new());
        for second in 0..120 {
            for node in 1..=4 {
                let states = Vec::from_iter(script.view(node).members.iter().map(|it| it.state));
                assert_eq!(states, [MemberState::Alive; 4], "on n{node} after {second} s");
            }
            script.nodes.world.run(1_000);
        }
    });
}

#[test]
#[ignore = "long"]
fn long_simulated_minutes_in_a_processor_second() {
    let measure = |seed| {
        Scenario::random(seed, 5 * MINUTE).run();
        let used = clock_gettime(ClockId::ProcessCPUTime);
        println!(
            "times {} {}",
            world::progress() as f64 / MINUTE as f64,
            used.tv_sec as f64 + used.tv_nsec as f64 / 1e9
        );
    };
    if run_if_isolated(measure) {
        return;
    }
    let mut sums = (0.0, 0.0);
    for seed in 1..=4 {
        let text = text(&isolate(&this_test(), seed));
        let times = text.lines().find_map(|line| line.strip_prefix("times ")?.split_once(' '));
        let times: [&str; 2] = times.unwrap_or_else(|| panic!("{text}")).into();
        let [minutes, seconds] = times.map(|it| it.parse::<f64>().expect("a number"));
        println!("SEED={seed}: {minutes:.1} simulated minutes in {seconds:.1} processor seconds");
        sums = (sums.0 + minutes, sums.1 + seconds);
    }
    println!("{:.2} simulated minutes in a processor second", sums.0 / sums.1);
}

/// Makes a node a site of its own.
pub fn as_site(config: &mut Config) {
    config.site = format!("s{}", config.cluster.ip()).replace('.', "-");
}

#[test]
#[ignore = "slow"]
fn sites_that_start_together_take_no_node_for_dead() {
    if !run_if_isolated(|seed| {
        let mut script = Script::configured_on(
            seed,
            3,
            NetworkProfile { loss_percent: 5.0, ..named("mobile") },
            MINUTE,
            as_site,
        );
        script.nodes.world.run(5_000);
        for node in 1..=3 {
            assert_eq!(script.nodes.labelled(node, "member_transitions_total", "dead"), Some(0.0), "n{node}");
        }
    }) {
        crate::scenarios::search::run_seeds(1..=40);
    }
}

#[test]
#[ignore = "slow"]
fn a_ping_is_answered_while_an_acknowledgement_waits_for_a_slow_replica() {
    isolated(|seed| {
        let mut script = settled(seed, named("narrow"));
        crate::scenarios::laws::leave_session(&mut script, 1, "s", "a");
        let (told, answers) = std::sync::mpsc::channel();
        script.nodes.world.start(0, async move {
            let (mut connection, _) =
                Connection::open(1, crate::scenarios::rules::lasting("p")).await.expect("CONNACK");
            let mut random = support::random::Random::of(seed, 0);
            let payload = String::from_iter((0..30_000).map(|_| char::from(b'#' + random.below(90) as u8)));
            let publish = Packet::Publish(mqtt::publish("a", &payload, QoS::ExactlyOnce, PacketId::MIN));
            for packet in [publish, Packet::PingReq] {
                tokio::time::sleep(std::time::Duration::from_secs(2)).await;
                connection.send(packet).await.expect("an open connection");
            }
            while let Ok(frame) = connection.receive().await {
                told.send(matches!(frame.packet(), Packet::PingResp)).expect("the test listens");
            }
        });
        script.nodes.world.run(6_000);
        assert_eq!(Vec::from_iter(answers.try_iter()), [true]);
    });
}
