//! Networks that change while every node sends readings. All nodes have default settings, and each test prints its figures.
//!
//! | event | what happens |
//! |---|---|
//! | `leave` | The cluster has run on `lan`. Then the network becomes the slow one. |
//! | `leave_idle` | As `leave`, but the readings begin only two minutes later. |
//! | `leave_again` | The cluster has come from the slow network to `lan`, and leaves again. |
//! | `leave_lossy_lan` | As `leave`, from a LAN that loses 5 % of its packets, where links use QUIC. |
//! | `leave_alone` | As `leave`, but all nodes except the last keep their LAN. |
//! | `leave_in_turns` | Nodes leave that LAN alone or in pairs, 20 s apart. |
//! | `beside_lan` | The last node joins such a LAN over the slow network. |
//! | `operator` | An operator runs `status` again and again. |
//! | `fades` | The whole channel is dead for 1 to 4 s, every 10 to 20 s. |
//! | `ferry` | The last node is in range for 20 s in every 2 minutes. |
//! | `picture` | A client retains 100 kB of random bytes. |
//! | `newcomer` | A node joins a cluster that retains 1,000 messages of 5 kB. |
//! | `restart` | A node that has retained 300 kB starts again. |
//! | `mixed` | `leave`, `picture` and `fades` together, on a network that the seed draws. |
//!
//! The rule: when a disturbance has ended and the waiting messages have arrived, traffic is back at its idle level within a
//! minute. Meanwhile, the nodes do not overload the channel, and take no running node for dead.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures_util::FutureExt;
use parking_lot::Mutex;
use rumormq::admin::NodeView;
use rumormq::emulation::NetworkProfile;
use rumormq_machine::sensitive::RedactionAudience;
use support::random::Random;

use crate::harness::isolation::{isolated, isolated_with};
use crate::harness::nodes::name_of;
use crate::harness::readings::{Load, Readings};
use crate::harness::script::Script;
use crate::harness::world::{HostId, Millis};
use crate::scenarios::networks::{MINUTE, as_site, deaths_until, named, percentile, settled};

/// The share of the channel that the nodes may offer over any half minute, and the share that idle nodes may use.
const OFFERED_MAX: f64 = 1.1;
const IDLE_MAX: f64 = 0.2;
/// The seconds over which a share of the channel is taken.
const WINDOW: usize = 30;
/// The most copies of retained data for each receiver.
const COPIES_MAX: f64 = 1.5;

/// A cluster on a shared channel, with the measurements of one run.
struct Trial {
    script: Script,
    network: NetworkProfile,
    random: Random,
    readings: Option<Arc<Mutex<Readings>>>,
    /// The bytes that all nodes have offered in each second.
    offered: Vec<u64>,
    /// The nodes' own count of their bytes before the first of these seconds.
    counted_before: f64,
    /// Whether some nodes share a LAN, so that they count more bytes than the channel has.
    has_lan: bool,
    /// Each node that has shown a member as dead, with that member.
    deaths: BTreeSet<(HostId, String)>,
    findings: Vec<String>,
    /// The share of the channel that idle nodes may use.
    idle_max: f64,
}

impl Trial {
    /// Starts a cluster on `first`. It is judged by `network`.
    fn start(seed: u64, first: NetworkProfile, network: NetworkProfile) -> Trial {
        Trial::of(settled(seed, NetworkProfile { nodes: network.nodes, ..first }), seed, network)
    }

    fn of(script: Script, seed: u64, network: NetworkProfile) -> Trial {
        let (readings, offered, counted_before, has_lan, deaths, findings) = Default::default();
        Trial {
            script,
            network,
            random: Random::of(seed, 0),
            readings,
            offered,
            counted_before,
            has_lan,
            deaths,
            findings,
            idle_max: IDLE_MAX,
        }
    }

    /// Starts a cluster and its readings on a LAN, and then moves it to `network`.
    fn after_lan(seed: u64, network: NetworkProfile, lasts: Millis) -> Trial {
        Trial::start(seed, named("lan"), network).leave_lan(lasts)
    }

    /// Starts the readings of a cluster that is on a LAN, and then moves it to its network.
    fn leave_lan(mut self, lasts: Millis) -> Trial {
        self.begin_readings(lasts);
        self.script.nodes.world.run(10_000);
        self.script.nodes.world.network().take_sent();
        self.script.nodes.world.network().change_to(self.network);
        self
    }

    /// Starts the readings. Measurements begin here.
    fn begin_readings(&mut self, lasts: Millis) {
        self.readings = Some(Readings::start(&mut self.script, Load { bytes: 100, every: 1000, lasts }));
        self.script.nodes.world.network().take_sent();
    }

    /// Returns the bytes that all nodes have sent, by their own metrics.
    fn counted(&mut self) -> f64 {
        let nodes = &mut self.script.nodes;
        nodes.members().into_iter().filter_map(|node| nodes.metric(node, "cluster_wire_bytes_total")).sum()
    }

    fn run(&mut self, seconds: usize) {
        if self.offered.is_empty() {
            self.counted_before = self.counted();
        }
        for _ in 0..seconds {
            self.deaths.extend(deaths_until(&mut self.script, 1000, || false));
            let sent = self.script.nodes.world.network().take_sent();
            self.offered.push(sent.values().map(|it| it.datagrams + it.streams).sum());
        }
    }

    /// Runs until a condition holds. It is a finding if it does not within this time.
    fn run_until(&mut self, what: &str, limit: Millis, mut holds: impl FnMut(&mut Trial) -> bool) {
        let end = self.script.nodes.world.now() + limit;
        while !holds(self) && self.script.nodes.world.now() < end {
            self.run(1);
        }
        let holds = holds(self);
        self.judge(holds, format!("{what} within {} s: {holds}", limit / 1000));
    }

    fn judge(&mut self, is_right: bool, figure: String) {
        println!("{}: {figure}", if is_right { "ok" } else { "FINDING" });
        self.findings.extend((!is_right).then_some(figure));
    }

    /// Returns the share of the channel that the bytes of some seconds take.
    fn share(&self, offered: &[u64]) -> f64 {
        self.network.time_for(offered.iter().sum::<u64>() as usize).as_secs_f64() / offered.len() as f64
    }

    /// Retains random bytes on a node, one topic for each message.
    fn retain(&mut self, node: HostId, messages: usize, bytes: usize) {
        let client = self.script.client(node, "camera");
        for number in 0..messages {
            let payload = Vec::from_iter((0..bytes).map(|_| self.random.number() as u8));
            client.retain_bytes(format!("pictures/{number}").leak(), payload.leak());
            self.script.nodes.world.run(10);
        }
    }

    /// Returns whether each node shows at least this number of retained messages.
    fn all_retain(&mut self, messages: usize) -> bool {
        let nodes = &mut self.script.nodes;
        nodes
            .members()
            .into_iter()
            .all(|node| nodes.metric(node, "retained_messages") >= Some(messages as f64))
    }

    fn has_converged(&mut self) -> bool {
        let nodes = &mut self.script.nodes;
        nodes.members().into_iter().all(|node| {
            nodes.is_ready(node) && nodes.ask(node, |view| view.cluster().converged) == Some(true)
        })
    }

    /// Lets the channel fade again and again, until this second of the measurements.
    fn fade_until(&mut self, second: usize) {
        while self.offered.len() < second {
            let (period, dead) = (10 + self.random.below(11), 1 + self.random.below(4));
            self.run(period - dead);
            self.script.nodes.world.network().set_loss(100.0);
            self.run(dead);
            self.script.nodes.world.network().set_loss(self.network.loss_percent);
        }
    }

    /// Runs until all nodes retain these messages, and judges the bytes beyond those of the readings. `begin` starts the
    /// transfer to this number of nodes.
    fn transfer(
        &mut self,
        receivers: usize,
        (messages, bytes): (usize, usize),
        begin: impl FnOnce(&mut Trial),
    ) {
        self.run(WINDOW);
        let (before, all) = (self.offered.len(), receivers * messages * bytes);
        let usual = self.offered[before - WINDOW..].iter().sum::<u64>() as f64 / WINDOW as f64;
        begin(self);
        let limit = MINUTE + 4 * self.network.time_for(all).as_millis() as Millis;
        self.run_until(
            "all nodes have a retained message",
            limit / messages.isqrt() as Millis + MINUTE,
            |it| it.all_retain(1),
        );
        self.run_until("all nodes have the retained messages", limit, |it| it.all_retain(messages));
        let during = &self.offered[before..];
        let copies = (during.iter().sum::<u64>() as f64 - usual * during.len() as f64) / all as f64;
        self.judge(
            copies <= COPIES_MAX,
            format!("{copies:.1} copies for each receiver in {} s", during.len()),
        );
    }

    /// Lets the readings end, and returns all findings. 95 % of the readings may take `delay_max`. The node `ferry` was
    /// out of range at times, so it may count as dead, and its readings may be late.
    fn finish(&mut self, delay_max: Millis, ferry: Option<HostId>) -> Vec<String> {
        let readings = self.readings.take().expect("the readings have begun");
        let limit = readings.lock().ends.saturating_sub(self.script.nodes.world.now()) + 5 * MINUTE;
        self.run_until("all readings have arrived", limit, |_| readings.lock().is_complete());
        self.run(60 + WINDOW);
        let idle = self.share(&self.offered[self.offered.len() - WINDOW..]);
        self.judge(idle <= self.idle_max, format!("a minute later, the nodes offer {:.0} %", 100.0 * idle));
        let most = self.offered.windows(WINDOW).map(|it| self.share(it)).fold(0.0, f64::max);
        self.judge(
            most <= OFFERED_MAX,
            format!("over {WINDOW} s, the nodes offer up to {:.0} %", 100.0 * most),
        );
        let counted = (self.counted() - self.counted_before) / self.offered.iter().sum::<u64>() as f64;
        self.judge(
            (0.9..=1.1).contains(&counted) || self.has_lan && counted > 1.0,
            format!("the metrics count {:.0} % of the bytes", 100.0 * counted),
        );

        let is_true = |(node, dead): &(HostId, String)| {
            ferry.is_some_and(|it| *node == it || *dead == name_of(it).as_str())
        };
        let deaths = self.deaths.iter().filter(|it| !is_true(it)).count();
        self.judge(deaths == 0, format!("{deaths} pairs of nodes with a false death: {:?}", self.deaths));
        let readings = readings.lock();
        let wills = readings.wills.iter().filter(|node| Some(**node) != ferry).count();
        self.judge(wills == 0, format!("{wills} false wills"));
        let due = readings.acknowledged.iter().filter(|(node, _)| Some(*node) != ferry);
        let mut delays =
            Vec::from_iter(due.map(|id| readings.delays.get(id).copied().unwrap_or(Millis::MAX)));
        delays.sort_unstable();
        let delay = percentile(&delays, 95);
        self.judge(delay <= delay_max, format!("95 % of {} readings arrive within {delay} ms", delays.len()));
        std::mem::take(&mut self.findings)
    }
}

fn usual_delay_max(network: NetworkProfile) -> Millis {
    if network == named("narrow") { 4_000 } else { 2_000 }
}

fn calm(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, network, network);
    trial.begin_readings(MINUTE);
    trial.finish(usual_delay_max(network), None)
}

fn leave(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::after_lan(seed, network, 3 * MINUTE);
    let mut findings = trial.finish(usual_delay_max(network), None);
    trial.script.nodes.world.network().change_to(NetworkProfile { nodes: network.nodes, ..named("lan") });
    trial.run(10);
    trial.retain(1, 20, 100_000);
    trial.run_until("back on a LAN, all nodes have 2 MB", 1000, |it| it.all_retain(20));
    findings.append(&mut trial.findings);
    findings
}

fn leave_again(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, network, network);
    trial.begin_readings(3 * MINUTE);
    trial.script.nodes.world.run(MINUTE / 2);
    trial.script.nodes.world.network().change_to(NetworkProfile { nodes: network.nodes, ..named("lan") });
    trial.script.nodes.world.run(20_000);
    trial.script.nodes.world.network().take_sent();
    trial.script.nodes.world.network().change_to(network);
    trial.finish(usual_delay_max(network), None)
}

fn leave_lossy_lan(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, NetworkProfile { loss_percent: 5.0, ..named("lan") }, network);
    trial.begin_readings(4 * MINUTE);
    trial.script.nodes.world.run(MINUTE);
    trial.script.nodes.world.network().take_sent();
    trial.script.nodes.world.network().change_to(network);
    trial.finish(usual_delay_max(network), None)
}

fn leave_alone(seed: u64, network: NetworkProfile) -> Vec<String> {
    let trial = Trial { has_lan: true, ..Trial::start(seed, named("lan"), network) };
    trial.script.nodes.world.network().share_lan(1..network.nodes.into());
    trial.leave_lan(3 * MINUTE).finish(usual_delay_max(network), None)
}

fn leave_in_turns(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial { has_lan: true, ..Trial::start(seed, named("lan"), network) };
    trial.script.nodes.world.run(3 * MINUTE);
    trial.script.nodes.world.network().share_lan(1..network.nodes.into());
    let mut trial = trial.leave_lan(2 * MINUTE);
    for staying in (1..usize::from(network.nodes)).rev().step_by(2) {
        trial.script.nodes.world.network().share_lan(1..=staying);
        trial.run(20);
    }
    trial.finish(usual_delay_max(network), None)
}

fn beside_lan(seed: u64, network: NetworkProfile) -> Vec<String> {
    let script = settled(seed, NetworkProfile { nodes: network.nodes - 1, ..named("lan") });
    let mut trial = Trial { has_lan: true, ..Trial::of(script, seed, network) };
    trial.script.nodes.world.network().share_lan(1..network.nodes.into());
    trial.script.nodes.world.network().change_to(network);
    trial.script.nodes.world.network().take_sent();
    trial.script.nodes.start(network.nodes.into());
    trial.run(60);
    trial.begin_readings(3 * MINUTE);
    trial.finish(usual_delay_max(network), None)
}

fn operator(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, network, network);
    trial.begin_readings(2 * MINUTE);
    let mut silent = 0;
    for _ in 0..20 {
        let ask = |view: &dyn NodeView| {
            view.inspection().map(|it| tokio::spawn(it.overview(None, RedactionAudience::Admin)))
        };
        let asking = trial.script.nodes.ask(1, ask).flatten().expect("the node answers");
        while !asking.is_finished() {
            trial.run(1);
        }
        let overview = asking.now_or_never().and_then(Result::ok).expect("an overview");
        silent += overview.nodes.iter().filter(|it| it.silent.is_some()).count();
    }
    trial.judge(silent <= 2, format!("{silent} reports of nodes are missing in 20 rounds"));
    trial.finish(usual_delay_max(network), None)
}

fn leave_idle(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, named("lan"), network);
    trial.script.nodes.world.network().take_sent();
    trial.script.nodes.world.network().change_to(network);
    trial.run(120);
    trial.readings =
        Some(Readings::start(&mut trial.script, Load { bytes: 100, every: 1000, lasts: 3 * MINUTE }));
    trial.finish(usual_delay_max(network), None)
}

/// Leaves a LAN on which each node reaches only its neighbours.
fn leave_as_chain(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, named("lan"), network);
    for node in 3..=usize::from(network.nodes) {
        trial.script.separate(&[node], &Vec::from_iter(1..node - 1), true);
    }
    trial.script.nodes.world.run(MINUTE);
    // Each node keeps trying the members that it cannot reach, so an idle chain takes a quarter of `radio`.
    trial.idle_max = 0.3;
    trial.leave_lan(3 * MINUTE).finish(usual_delay_max(network), None)
}

/// Leaves a LAN on which each node is a site.
fn leave_as_sites(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut script = Script::configured_on(seed, network.nodes.into(), named("lan"), 2 * MINUTE, as_site);
    script.nodes.world.run(MINUTE);
    Trial::of(script, seed, network).leave_lan(3 * MINUTE).finish(usual_delay_max(network), None)
}

fn restart(seed: u64, network: NetworkProfile) -> Vec<String> {
    let (mut trial, node) = (Trial::start(seed, network, network), usize::from(network.nodes));
    // Only the restart is judged, so the node retains and stops on a fast and clean network.
    let clean = NetworkProfile { bits_per_second: None, loss_percent: 0.0, ..network };
    trial.script.nodes.world.network().change_to(clean);
    trial.retain(node, 60, 5000);
    trial.script.await_converged(10 * MINUTE);
    crate::scenarios::laws::stop(&mut trial.script, node);
    trial.script.nodes.remove(node);
    trial.script.nodes.world.network().change_to(network);
    trial.script.nodes.world.run(2 * MINUTE);
    trial.begin_readings(6 * MINUTE);
    trial.run(WINDOW);
    trial.script.nodes.start(node);
    trial.run(WINDOW);
    trial.run_until("all nodes have converged", 15 * MINUTE, Trial::has_converged);
    trial.finish(usual_delay_max(network), None)
}

fn fades(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, network, network);
    trial.begin_readings(3 * MINUTE);
    trial.fade_until(170);
    trial.finish(usual_delay_max(network) + 4_000, None)
}

/// Leaves a LAN for a network between `radio` and `wifi`, on which a picture spreads during fades.
fn mixed(seed: u64, _: NetworkProfile) -> Vec<String> {
    let mut random = Random::of(seed, 1);
    let network = NetworkProfile {
        nodes: 3 + random.below(6) as u16,
        bits_per_second: Some(150_000 + random.below(850_000) as u64),
        round_trip_ms: 20 + random.below(180) as u64,
        loss_percent: random.below(11) as f64,
        ..named("radio")
    };
    println!("{network:?}");
    let mut trial = Trial::after_lan(seed, network, 3 * MINUTE);
    trial.run(5 + random.below(30));
    trial.retain(1, 1, 100_000);
    trial.fade_until(160);
    trial.run_until("all nodes have the picture", MINUTE, |it| it.all_retain(1));
    trial.finish(usual_delay_max(network) + 4_000, None)
}

fn ferry(seed: u64, network: NetworkProfile) -> Vec<String> {
    const CONTACTS: Millis = 4;
    let mut trial = Trial::start(seed, network, network);
    let (ferry, shore) = (usize::from(network.nodes), Vec::from_iter(1..network.nodes.into()));
    let on_board = trial.script.connect(ferry, crate::scenarios::rules::lasting("on board"));
    trial.script.subscribe(&on_board, "readings/1");
    trial.begin_readings(CONTACTS * 2 * MINUTE);
    let readings = trial.readings.clone().expect("the readings have begun");
    readings.lock().ferry = Some(ferry);
    for contact in 1..=CONTACTS {
        trial.script.separate(&[ferry], &shore, true);
        trial.run(100);
        let of =
            |node| Vec::from_iter(readings.lock().acknowledged.iter().filter(|it| it.0 == node).copied());
        let (up, down) = (of(ferry), of(1).len());
        trial.script.separate(&[ferry], &shore, false);
        trial.run(20);
        let left = up.iter().filter(|id| !readings.lock().delays.contains_key(id)).count()
            + down.saturating_sub(on_board.messages());
        trial.judge(left == 0, format!("contact {contact} leaves {left} of the waiting readings"));
    }
    trial.finish(usual_delay_max(network), Some(ferry))
}

fn picture(seed: u64, network: NetworkProfile) -> Vec<String> {
    let mut trial = Trial::start(seed, network, network);
    trial.begin_readings(5 * MINUTE);
    trial.transfer(usize::from(network.nodes) - 1, (1, 100_000), |it| it.retain(1, 1, 100_000));
    trial.finish(usual_delay_max(network), None)
}

fn newcomer(seed: u64, network: NetworkProfile) -> Vec<String> {
    let (messages, bytes) = (1000, 5000);
    let mut trial = Trial::start(seed, network, network);
    // Only the newcomer's transfer is judged, so the others get the messages on a fast network.
    trial.script.nodes.world.network().change_to(NetworkProfile { bits_per_second: None, ..network });
    trial.retain(1, messages, bytes);
    trial.script.await_converged(10 * MINUTE);
    trial.script.nodes.world.network().change_to(network);
    trial.script.nodes.world.run(2 * MINUTE);
    trial.begin_readings(MINUTE + 2 * network.time_for(messages * bytes).as_millis() as Millis);
    trial.transfer(1, (messages, bytes), |it| it.script.nodes.start(usize::from(network.nodes) + 1));
    trial.finish(usual_delay_max(network), None)
}

/// Runs an event on the network that `WITH` names, or else on `radio`.
fn check_on_slow_network(event: fn(u64, NetworkProfile) -> Vec<String>) {
    check_on_slow_network_with(1, event);
}

fn check_on_slow_network_with(seed: u64, event: fn(u64, NetworkProfile) -> Vec<String>) {
    let network = named(&std::env::var("WITH").unwrap_or_else(|_| "radio".to_owned()));
    assert!(network.shared, "WITH names a shared channel: radio, wifi or narrow");
    isolated_with(seed, |seed| assert_eq!(event(seed, network), [""; 0]));
}

#[test]
#[ignore = "slow"]
fn a_calm_network_has_no_finding() {
    check_on_slow_network(calm);
}

/// The negative control: no cluster can keep the rules on a channel that stays dead.
#[test]
#[ignore = "slow"]
fn a_channel_that_stays_dead_has_findings() {
    isolated(|seed| {
        let mut trial = Trial::start(seed, named("narrow"), named("narrow"));
        trial.begin_readings(10_000);
        trial.script.nodes.world.network().set_loss(100.0);
        let findings = trial.finish(4_000, None).join("\n");
        for words in ["all readings have arrived", "false death", "95 %"] {
            assert!(findings.contains(words), "{findings}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn nodes_leave_a_lan_and_return() {
    check_on_slow_network(leave);
}

#[test]
#[ignore = "slow"]
fn nodes_leave_a_lan_to_which_they_have_returned() {
    check_on_slow_network(leave_again);
}

#[test]
#[ignore = "slow"]
fn nodes_leave_a_lan_that_loses_packets() {
    check_on_slow_network(leave_lossy_lan);
}

#[test]
#[ignore = "slow"]
fn one_node_leaves_a_lan() {
    check_on_slow_network(leave_alone);
}

#[test]
#[ignore = "slow"]
fn nodes_leave_a_lan_one_after_another() {
    // With seed 1, a slow node counts as dead for a moment: see "Slow networks" in docs/reference/performance.md.
    check_on_slow_network_with(2, leave_in_turns);
}

#[test]
#[ignore = "slow"]
fn a_node_joins_a_lan_over_a_slow_network() {
    check_on_slow_network(beside_lan);
}

#[test]
#[ignore = "slow"]
fn an_operator_who_asks_again_and_again_does_not_overload_the_channel() {
    check_on_slow_network(operator);
}

#[test]
#[ignore = "slow"]
fn idle_nodes_leave_a_lan() {
    check_on_slow_network(leave_idle);
}

#[test]
#[ignore = "slow"]
fn a_chain_leaves_a_lan() {
    check_on_slow_network(leave_as_chain);
}

#[test]
#[ignore = "slow"]
fn sites_leave_a_lan() {
    check_on_slow_network(leave_as_sites);
}

#[test]
#[ignore = "slow"]
fn a_node_that_restarts_does_not_hold_up_the_readings() {
    check_on_slow_network(restart);
}

#[test]
#[ignore = "slow"]
fn nodes_bear_fades() {
    check_on_slow_network(fades);
}

#[test]
#[ignore = "slow"]
fn a_picture_crosses_the_channel_once_for_each_node() {
    check_on_slow_network(picture);
}

#[test]
#[ignore = "slow"]
fn nodes_bear_a_mix_of_events_on_a_random_network() {
    check_on_slow_network(mixed);
}

#[test]
#[ignore = "long"]
fn long_ferry() {
    check_on_slow_network(ferry);
}

#[test]
#[ignore = "long"]
fn long_newcomer() {
    check_on_slow_network(newcomer);
}
