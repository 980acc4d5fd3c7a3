//! The scenarios of a cluster, and what is measured in them.

use std::time::Duration;

use rumormq_gossip::Config;
use serde::{Deserialize, Serialize};

use crate::scale::probes;
use crate::scale::traffic::Traffic;
use crate::scale::world::{Tracked, World};

/// The durations and amounts of a run.
pub struct Plan {
    pub nodes: usize,
    pub full_mesh_up_to: usize,
    pub idle: Duration,
    /// Number of changes that happen alone.
    pub alone: usize,
    /// Number of changes in a second in the whole cluster, and for how long.
    pub rate: usize,
    pub busy: Duration,
    pub split: Duration,
    /// The part of the split that is simulated. In the rest, time passes and nothing happens between the nodes.
    pub split_simulated: Duration,
    /// Number of changes on both sides together during the split.
    pub changes_in_split: usize,
    /// Number of messages in a million that are delayed by a lost segment.
    pub held_up: usize,
}

impl Plan {
    /// Returns the plan for every run of the tests.
    pub fn short(nodes: usize) -> Plan {
        Plan {
            nodes,
            full_mesh_up_to: 64,
            idle: Duration::from_secs(4),
            alone: 3,
            rate: 200,
            busy: Duration::from_millis(500),
            split: Duration::from_secs(12),
            split_simulated: Duration::from_secs(12),
            changes_in_split: 40,
            held_up: 0,
        }
    }

    /// Returns the plan for the table.
    pub fn long(nodes: usize, split: Duration) -> Plan {
        // Reviews of the dead members would take most of the time of a large run.
        let split_simulated = if nodes < 100 { split } else { split.min(Duration::from_secs(40)) };
        Plan {
            // Each link of a large cluster has one ping in this time.
            idle: Duration::from_secs(105),
            alone: 20,
            rate: 1000,
            busy: Duration::from_secs(3),
            split,
            split_simulated,
            changes_in_split: 400,
            held_up: 1_000,
            ..Plan::short(nodes)
        }
    }
}

/// The figures of a run. Bytes are the average that a node sends. For the joining node they are those that it sends and
/// receives.
#[derive(Debug, Deserialize, Serialize)]
pub struct Figures {
    pub nodes: usize,
    pub links_mean: f64,
    pub links_most: usize,
    pub idle_bytes_a_second: f64,
    /// The part of the idle bytes that the failure detector sends.
    pub probe_bytes_a_second: f64,
    pub one_change: OneChange,
    pub busy: Busy,
    pub join: Join,
    pub heal: Heal,
    pub settle_timeouts: u64,
    pub divergence_detected: u64,
}

#[derive(Debug, Deserialize, Serialize)]
pub struct OneChange {
    /// Time until half of the nodes have the change.
    pub median: Duration,
    /// Time until all nodes have it.
    pub all: Duration,
    /// Time until its owner knows that, and would send a SUBACK.
    pub settled: Duration,
    pub bytes: f64,
    pub copies: f64,
    pub acks: f64,
}

#[derive(Debug, Deserialize, Serialize)]
pub struct Busy {
    pub median: Duration,
    pub all: Duration,
    pub settled: Duration,
    pub bytes_a_second: f64,
    pub bytes_a_change: f64,
}

#[derive(Debug, Deserialize, Serialize)]
pub struct Join {
    /// Time until the joining node has the data of the others.
    pub synced: Duration,
    /// Time from its first subscription until all others have that.
    pub known: Duration,
    /// Time until all links are open.
    pub linked: Duration,
    pub bytes_joiner: f64,
    pub bytes_others: f64,
}

#[derive(Debug, Deserialize, Serialize)]
pub struct Heal {
    /// Time until every node has everything.
    pub converged: Duration,
    pub bytes: f64,
    pub bytes_a_change: f64,
}

/// Returns the times of tracked changes: the median of all nodes, the last node, and the settlement.
fn times(tracked: &[Tracked], nodes: usize) -> (Duration, Duration, Duration) {
    let mut applied: Vec<Duration> = Vec::new();
    let mut settled = Duration::ZERO;
    for change in tracked {
        assert_eq!(change.applied.len() + 1, nodes, "a change did not reach everybody");
        applied.extend(change.applied.values());
        let (after, missed) = change.settled.expect("every change settles");
        assert_eq!(missed, 0, "everybody acknowledges in time");
        settled = settled.max(after);
    }
    applied.sort_unstable();
    (applied[applied.len() / 2], applied[applied.len() - 1], settled)
}

/// Runs all scenarios, one after the other, on one cluster.
pub fn run(plan: &Plan) -> Figures {
    let full_mesh_up_to = plan.full_mesh_up_to;
    let config = Config { max_members: 2000, full_mesh_up_to, ..Config::default() };
    let mut world = World::new(plan.nodes, 1, plan.held_up, config);
    let nodes = plan.nodes as f64;

    // All nodes open their links, and then each of them subscribes.
    world.run_for(Duration::from_secs(3));
    for host in 0..plan.nodes {
        world.change_after(Duration::from_secs(5) * host as u32 / plan.nodes as u32, host, false);
    }
    world.run_for(Duration::from_secs(6));
    world
        .run_until(Duration::from_millis(500), Duration::from_secs(60), |world| {
            world.is_linked() && world.have(&world.heads())
        })
        .expect("the cluster comes together");
    let links: Vec<usize> = world.links().collect();
    let links_most = links.iter().max().copied().unwrap_or(0);
    progress(&world, "has come together");

    // New changes are in the digests until every peer has had its turn.
    let config = Config::default();
    let rounds = if world.is_full_mesh() { config.full_digest_every as usize } else { links_most };
    world.run_for(config.digest_interval * (rounds as u32 + 2));
    progress(&world, "is quiet");
    let before = world.traffic();
    world.run_for(plan.idle);
    let idle = world.traffic().since(&before);
    let idle_bytes_a_second = idle.bytes() as f64 / nodes / plan.idle.as_secs_f64();
    assert_eq!(idle.change_bytes(), 0, "nothing changes: {idle:?}");
    let probe_bytes_a_second = probes::idle_bytes_a_second(plan.nodes);

    let one_change = one_change(plan, &mut world);
    progress(&world, "has had single changes");
    let busy = busy(plan, &mut world, idle_bytes_a_second);
    progress(&world, "has been busy");
    let join = join(&mut world, idle_bytes_a_second);
    progress(&world, "has one more");
    let heal = split(plan, &mut world);
    progress(&world, "is whole again");

    let counters = world.hosts.iter().map(|host| host.node.counters());
    let (settle_timeouts, divergence_detected) = counters.fold((0, 0), |(timeouts, divergence), counters| {
        (timeouts + counters.settle_timeouts, divergence + counters.divergence_detected)
    });
    Figures {
        nodes: plan.nodes,
        links_mean: links.iter().sum::<usize>() as f64 / nodes,
        links_most,
        idle_bytes_a_second: idle_bytes_a_second + probe_bytes_a_second,
        probe_bytes_a_second,
        one_change,
        busy: Busy { bytes_a_second: busy.bytes_a_second + probe_bytes_a_second, ..busy },
        join,
        heal,
        settle_timeouts,
        divergence_detected,
    }
}

/// Prints the progress, for people who wait for the table.
fn progress(world: &World, state: &str) {
    println!("{} nodes, {:.1} s: the cluster {state}", world.hosts.len(), world.now.as_secs_f64());
}

fn one_change(plan: &Plan, world: &mut World) -> OneChange {
    let before = world.traffic();
    for _ in 0..plan.alone {
        let host = world.some_host();
        world.change_after(Duration::ZERO, host, true);
        world.run_for(Duration::from_millis(1500));
    }
    let traffic = world.traffic().since(&before);
    let (median, all, settled) = times(&std::mem::take(&mut world.tracked), plan.nodes);
    let each = plan.nodes as f64 * plan.alone as f64;
    OneChange {
        median,
        all,
        settled,
        bytes: traffic.change_bytes() as f64 / each,
        copies: traffic.deltas as f64 / each,
        acks: traffic.acks as f64 / each,
    }
}

fn busy(plan: &Plan, world: &mut World, idle_bytes_a_second: f64) -> Busy {
    let changes = plan.rate * plan.busy.as_millis() as usize / 1000;
    for change in 0..changes {
        let host = world.some_host();
        world.change_after(plan.busy * change as u32 / changes as u32, host, change % (changes / 20) == 0);
    }
    let before = world.traffic();
    world.run_for(plan.busy);
    let traffic: Traffic = world.traffic().since(&before);
    world
        .run_until(Duration::from_millis(200), Duration::from_secs(30), |world| {
            world.have(&world.heads()) && world.tracked.iter().all(|change| change.settled.is_some())
        })
        .expect("all changes arrive");
    let (median, all, settled) = times(&std::mem::take(&mut world.tracked), plan.nodes);
    let nodes = plan.nodes as f64;
    let bytes_a_second = traffic.bytes() as f64 / nodes / plan.busy.as_secs_f64();
    let bytes_a_change = (bytes_a_second - idle_bytes_a_second).max(0.0) / plan.rate as f64;
    Busy { median, all, settled, bytes_a_second, bytes_a_change }
}

fn join(world: &mut World, idle_bytes_a_second: f64) -> Join {
    let others = world.hosts.len() as f64;
    let heads = world.heads();
    let (started, before) = (world.now, world.traffic());
    let joiner = world.join();
    let step = Duration::from_millis(10);
    let most = Duration::from_secs(60);
    let synced = world.run_until(step, most, |world| world.has(joiner, &heads)).expect("it is told all");
    world.run_until(step, most, World::is_linked).expect("it gets its links");
    let linked = world.now - started;
    world.change_after(Duration::ZERO, joiner, true);
    world
        .run_until(step, most, |world| world.tracked.iter().all(|change| change.settled.is_some()))
        .expect("its change settles");
    world.run_until(step, most, |world| world.have(&world.heads())).expect("everybody hears of its change");
    let took = world.now - started;
    let traffic = world.traffic().since(&before);
    let host = &world.hosts[joiner];
    let tracked = std::mem::take(&mut world.tracked);
    let known = tracked.iter().flat_map(|change| change.applied.values()).max().copied().unwrap_or_default();
    let idle = idle_bytes_a_second * took.as_secs_f64();
    Join {
        synced,
        known,
        linked,
        bytes_joiner: (host.traffic.bytes() + host.received) as f64,
        bytes_others: ((traffic.bytes() - host.traffic.bytes()) as f64 / others - idle).max(0.0),
    }
}

fn split(plan: &Plan, world: &mut World) -> Heal {
    world.split();
    // Nothing else happens while the halves notice the split and change some of their links.
    let quiet = Duration::from_secs(5);
    for change in 0..plan.changes_in_split {
        let at = (plan.split_simulated - quiet) * change as u32 / plan.changes_in_split as u32;
        let host = world.some_host();
        world.change_after(quiet + at, host, false);
    }
    const STRETCHES: u32 = 2;
    for _ in 0..STRETCHES {
        world.run_for(plan.split_simulated / STRETCHES);
        world.skip((plan.split - plan.split_simulated) / STRETCHES);
    }
    // Every node notices the skipped time when it reads its clock next.
    world.run_for(Duration::from_secs(1));
    let before = world.traffic();
    world.heal();
    let heads = world.heads();
    let converged = world
        .run_until(Duration::from_millis(20), Duration::from_secs(120), |world| world.have(&heads))
        .expect("the halves come together");
    let traffic = world.traffic().since(&before);
    let bytes = traffic.bytes() as f64 / world.hosts.len() as f64;
    println!("heal of {}: {traffic:?}", plan.nodes);
    world
        .run_until(Duration::from_millis(500), Duration::from_secs(60), World::is_linked)
        .expect("all links come back");
    Heal {
        converged,
        bytes,
        bytes_a_change: traffic.change_bytes() as f64
            / world.hosts.len() as f64
            / plan.changes_in_split as f64,
    }
}

impl Figures {
    pub fn print(&self) {
        println!("{self:#?}");
    }
}

/// Returns the table of `docs/reference/performance.md`.
pub fn markdown(all: &[Figures]) -> String {
    type Row = (&'static str, fn(&Figures) -> String);
    let rows: [Row; 15] = [
        ("links a node, mean (most)", |f| format!("{:.0} ({})", f.links_mean, f.links_most)),
        ("idle: bytes/s", |f| bytes(f.idle_bytes_a_second)),
        ("idle: of these, probes", |f| bytes(f.probe_bytes_a_second)),
        ("one change: half of the nodes, all have it", |f| {
            format!("{}, {}", time(f.one_change.median), time(f.one_change.all))
        }),
        ("one change: acknowledged by all (SUBACK)", |f| time(f.one_change.settled)),
        ("one change: bytes", |f| bytes(f.one_change.bytes)),
        ("one change: copies, acknowledgements", |f| {
            format!("{:.2}, {:.2}", f.one_change.copies, f.one_change.acks)
        }),
        ("1,000 changes/s: half of the nodes, all have it", |f| {
            format!("{}, {}", time(f.busy.median), time(f.busy.all))
        }),
        ("1,000 changes/s: acknowledged by all", |f| time(f.busy.settled)),
        ("1,000 changes/s: bytes/s", |f| bytes(f.busy.bytes_a_second)),
        ("join: has all; its first change known to all", |f| {
            format!("{}; {}", time(f.join.synced), time(f.join.known))
        }),
        ("join: all links up", |f| time(f.join.linked)),
        ("join: bytes of the joiner; of others", |f| {
            format!("{}; {}", bytes(f.join.bytes_joiner), bytes(f.join.bytes_others))
        }),
        ("heal: converged", |f| time(f.heal.converged)),
        ("heal: bytes; of these a change", |f| {
            format!("{}; {}", bytes(f.heal.bytes), bytes(f.heal.bytes_a_change))
        }),
    ];
    let mut text = String::from("| |");
    for figures in all {
        text += &format!(" {} nodes |", figures.nodes);
    }
    text += "\n|---|";
    text += &"---:|".repeat(all.len());
    for (name, value) in rows {
        text += &format!("\n| {name} |");
        for figures in all {
            text += &format!(" {} |", value(figures));
        }
    }
    text + "\n"
}

fn bytes(bytes: f64) -> String {
    match bytes {
        b if b < 1_000.0 => format!("{b:.0} B"),
        b if b < 100_000.0 => format!("{:.1} kB", b / 1e3),
        b if b < 1_000_000.0 => format!("{:.0} kB", b / 1e3),
        b => format!("{:.1} MB", b / 1e6),
    }
}

fn time(time: Duration) -> String {
    let ms = time.as_secs_f64() * 1e3;
    if ms < 1_000.0 { format!("{ms:.1} ms") } else { format!("{:.1} s", ms / 1e3) }
}
