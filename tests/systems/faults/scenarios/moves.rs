//! Twelve QoS 2 subscribers move between three nodes with default settings, of which one at a time has a fault. No
//! exemption of the checker applies to them.

use std::collections::{HashMap, HashSet};
use std::thread::sleep;
use std::time::Duration;

use support::processes::awaits;
use support::random::Random;

use super::{Arena, minutes};
use crate::faults::checker::Promises;
use crate::faults::history::{Event, History, Node};
use crate::faults::nemesis::{Fault, Nemesis, Settings};
use crate::faults::workload::Mix;

/// The usual time from one fault to the next.
const ROUND: Duration = Duration::from_secs(8);

#[test]
#[ignore = "timed"]
fn timed_moves_beside_a_starved_node() {
    moves("stutter", 2 * ROUND, stutter);
}

#[test]
#[ignore = "long: 14 minutes"]
fn long_moves_beside_a_starved_node() {
    moves("stutter", minutes(13.4), stutter);
}

#[test]
#[ignore = "long: 14 minutes"]
fn long_moves_beside_restarts_kills_and_pauses() {
    moves("outage", minutes(13.4), |nemesis, node, random| {
        let faults = [Fault::Stop { node }, Fault::Kill { node }, Fault::Pause { node }];
        let ongoing = nemesis.begins(random.one_of(&faults).clone());
        sleep(Duration::from_secs(6).mul_f64(random.share()));
        nemesis.ends(ongoing);
    });
}

/// Lets a node run for 30 ms after each pause of 1 to 2 s, as on a starved virtual machine.
fn stutter(nemesis: &Nemesis<'_>, node: Node, random: &mut Random) {
    for _ in 0..4 {
        let pause = nemesis.begins(Fault::Pause { node });
        sleep(Duration::from_secs_f64(1.0 + random.share()));
        nemesis.ends(pause);
        sleep(Duration::from_millis(30));
    }
}

fn moves(name: &str, time: Duration, fault: fn(&Nemesis<'_>, Node, &mut Random)) {
    let Some(arena) = Arena::open(name, &Settings { data_dir: true, ..Settings::of_size(3) }) else { return };
    let mix =
        Mix { rate: 100.0, movers: 4, subscribers: 0, lasting: 0, restless: 0, members: 0, ..Mix::default() };
    let (workload, nemesis, cluster) = (arena.workload(mix), arena.nemesis(), &arena.cluster);
    let (mut random, rounds) = (Random::of(arena.seed, 1), time.div_duration_f64(ROUND) as u32);
    for round in 1..=rounds {
        fault(&nemesis, random.below(3), &mut random);
        sleep(Duration::from_secs(2));
        awaits("each node has a replica", 4 * ROUND, || cluster.metric("session_copies", &[]) == 6.0);
        for metric in ["messages_lost_total", "unknown_losses"] {
            assert_eq!(cluster.metric(metric, &[]), 0.0, "{metric} after fault {round}");
        }
    }
    let history = arena.judge(workload, &Promises::default());
    let (breaches, connections, deliveries) = breaches(&history);
    println!("{rounds} faults, {connections} connections with a session, {deliveries} deliveries with QoS 2");
    assert!(breaches.is_empty(), "{}\nthe history is in {:?}", breaches.join("\n"), history.save());
    assert!(connections > rounds as usize && deliveries > 0, "the clients have not worked");
}

/// Returns each new session, duplicate and reordering, and the numbers of resumed sessions and of checked deliveries.
/// A message that its publisher has sent twice is left out.
fn breaches(history: &History) -> (Vec<String>, usize, usize) {
    let sent_once = HashMap::<_, _>::from_iter(history.events.iter().filter_map(|event| match event {
        Event::Published(it) if it.sent.len() == 1 => Some((it.id, it.sent[0].connection)),
        _ => None,
    }));
    let (mut breaches, mut resumed, mut deliveries) = (Vec::new(), 0, 0);
    let (mut known, mut newest) = (HashSet::new(), HashMap::new());
    for event in &history.events {
        match event {
            Event::Connected(it) if it.lasting && !known.insert(it.client) => {
                resumed += 1;
                breaches.extend((!it.session_present).then(|| format!("a new session: {it:?}")));
            }
            Event::Delivered(it) if it.qos == 2 => {
                let Some((id, connection)) = it.id.and_then(|id| Some((id, sent_once.get(&id)?))) else {
                    continue;
                };
                deliveries += 1;
                let before = newest.insert((it.client, connection), id).filter(|before| *before >= id);
                breaches.extend(before.map(|before| format!("after {before:?}: {it:?}")));
            }
            _ => {}
        }
    }
    (breaches, resumed, deliveries)
}
