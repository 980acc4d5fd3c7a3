//! Searches seeds for findings.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hasher};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use support::random::{self, Random};

use crate::check;
use crate::features::Feature;
use crate::history::History;
use crate::isolation::{isolate, run_if_isolated, setting, text, this_test};
use crate::operator::Step;
use crate::scenario::Scenario;

/// As many seeds as take about two minutes without optimisation.
const FIXED_SEEDS: u64 = 8;
/// The name under which a history prints how many deliveries were owed.
const DELIVERIES: &str = "deliveries";
/// The networks that a search draws from.
const NETWORKS: [&str; 4] = ["lan", "wifi", "radio", "narrow"];

/// Runs a scenario, and prints what has happened. The process fails if there is a finding.
pub fn judge(scenario: &Scenario) {
    judged(scenario);
}

/// Like [`judge`]. Returns the history, which has no finding.
pub fn judged(scenario: &Scenario) -> History {
    let (history, traffic) = scenario.run();
    let (findings, tally) = check::verdict(&history);
    let Scenario { seed, nodes, room, features, .. } = scenario;
    println!(
        "SEED={seed}: {nodes} nodes, {room:?} room, {features:?}, {} messages, traffic {traffic:016x}",
        history.messages.len()
    );
    history.incidents.iter().for_each(|incident| println!("{incident}"));
    let lost: u64 = history.journal.losses().map(|loss| loss.messages).sum();
    if lost > 0 {
        println!("announced as lost: {lost}");
    }
    history.journal.states.iter().for_each(|(state, count)| println!("state {count} {state}"));
    println!("state {} {DELIVERIES}", tally.deliveries);
    tally.taken.take().iter().for_each(|(excuse, count)| println!("state {count} excuse/{excuse:?}"));
    if !findings.is_empty() {
        print!("{}", check::report(&history, &findings));
        std::process::exit(1);
    }
    history
}

/// Judges an operator who works at random for `MINUTES`, or else for this many. With `STEPS`, a list such as `2,5`, all
/// other steps are left out. With `FAULTS`, a list such as `Stop,Cut`, the operator causes only these. `WITH`
/// replaces the features.
fn judge_random(seed: u64, minutes: u64, has_sites: bool, features: Vec<Feature>) {
    let mut scenario = Scenario::random(seed, 60_000 * setting("MINUTES").unwrap_or(minutes));
    if has_sites {
        scenario = scenario.with_sites();
    }
    scenario = scenario.with_features(std::env::var("WITH").map_or(features, |list| Feature::parse(&list)));
    if let Ok(names) = std::env::var("FAULTS") {
        let is_named =
            |step: &Step| names.split(',').any(|name| format!("{:?}", step.fault).starts_with(name));
        let mut named = (0..1_000_000).map(|number| Step::rare(seed, number, has_sites)).filter(is_named);
        for step in scenario.steps.iter_mut().filter_map(|(_, step)| step.as_mut()) {
            step.fault = named.next().expect("FAULTS names a fault").fault;
        }
    }
    judge_steps(scenario);
}

/// Judges a scenario with only the steps in `STEPS`, or else with all.
pub fn judge_steps(mut scenario: Scenario) {
    if let Ok(kept) = std::env::var("STEPS") {
        let is_kept = |number: u64| kept.split(',').any(|kept| kept == number.to_string());
        for (_, step) in &mut scenario.steps {
            step.take_if(|step| !is_kept(step.number));
        }
        while scenario.steps.pop_if(|(_, step)| step.is_none()).is_some() {}
    }
    judge(&scenario);
}

/// Runs the current test for each seed, on all processors. Prints the histories with findings, and fails if there is any.
pub fn run_seeds(seeds: impl Iterator<Item = u64> + Send) {
    let (test, seeds) = (this_test(), Mutex::new(seeds));
    let counts = Mutex::new(BTreeMap::<String, usize>::new());
    // How often each state was reached, and by how many seeds.
    let states = Mutex::new(BTreeMap::<String, (u64, u64)>::new());
    let work = || {
        while let Some(seed) = { seeds.lock().next() } {
            let output = isolate(&test, seed);
            let all = text(&output);
            let (reached, rest): (Vec<_>, Vec<_>) = all.lines().partition(|line| line.starts_with("state "));
            for (count, state) in reached.iter().filter_map(|line| line["state ".len()..].split_once(' ')) {
                let mut states = states.lock();
                let sums = states.entry(state.to_owned()).or_default();
                *sums = (sums.0 + count.parse::<u64>().expect("a count"), sums.1 + 1);
            }
            let text = rest.join("\n");
            let mut counts = counts.lock();
            let mut count = |what: &str| *counts.entry(what.to_owned()).or_default() += 1;
            count("seeds");
            text.lines().filter(|line| line.starts_with("step ")).for_each(|_| count("faults"));
            text.lines()
                .filter(|line| line.starts_with("announced"))
                .for_each(|_| count("with announced losses"));
            text.lines()
                .filter_map(|line| line.strip_prefix("FINDING ")?.split(':').next())
                .for_each(&mut count);
            if !output.status.success() {
                count("failed");
            }
            if !output.status.success() || setting("SEED").is_some() {
                println!("--- SEED={seed}\n{}", text.trim());
            }
        }
    };
    let processors = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| (0..processors).for_each(|_| drop(scope.spawn(work))));
    let states = states.into_inner();
    for (state, (count, seeds)) in &states {
        let share = state.starts_with("excuse/").then(|| 100.0 * *count as f64 / states[DELIVERIES].0 as f64);
        let share = share.map(|it| format!(", {it:.3} % of the deliveries")).unwrap_or_default();
        println!("{state}: {count} times in {seeds} seeds{share}");
    }
    let counts = counts.into_inner();
    println!("{counts:?}");
    assert!(counts.contains_key("seeds") && !counts.contains_key("failed"));
}

/// Runs the current test with fresh seeds for `SEARCH` seconds (60), or only with `SEED`. `FIRST` is the first seed.
/// With `SEEDS`, it runs that many, however long they take.
pub fn run_fresh_seeds() {
    let end = Instant::now() + Duration::from_secs(setting("SEARCH").unwrap_or(60));
    match setting("SEED") {
        Some(seed) => run_seeds([seed].into_iter()),
        None => {
            let first = setting("FIRST").unwrap_or_else(random::seed);
            run_seeds((first..).take_while(|seed| {
                setting("SEEDS").map_or(Instant::now() < end, |count| seed - first < count)
            }))
        }
    }
}

/// Returns the features of a seed in a search. Half of the seeds have a named network; the others can have a mesh and
/// poor network links.
fn drawn_features(seed: u64) -> Vec<Feature> {
    let network = NETWORKS.get(Random::of(seed, 20).below(2 * NETWORKS.len()));
    Feature::random(seed).into_iter().chain(network.copied().map(Feature::Network)).collect()
}

/// Every third seed has sites. With `SITES=1` all have them, and with `SITES=0` none.
#[test]
#[ignore = "long"]
fn long_random_operators() {
    if !run_if_isolated(|seed| {
        judge_random(seed, 10, setting("SITES").map_or(seed % 3 == 0, |it| it > 0), drawn_features(seed))
    }) {
        run_fresh_seeds();
    }
}

/// Runs the first seeds for two simulated minutes each, every other one with its features.
#[test]
#[ignore = "slow"]
fn fixed_seeds_have_no_finding() {
    let features = |seed| if seed % 2 == 0 { Feature::random(seed) } else { Vec::new() };
    if !run_if_isolated(|seed| judge_random(seed, 2, false, features(seed))) {
        run_seeds(1..=FIXED_SEEDS);
    }
}

#[test]
#[ignore = "slow"]
fn fixed_seeds_with_sites_have_no_finding() {
    if !run_if_isolated(|seed| judge_random(seed, 1, true, Vec::new())) {
        run_seeds(1..=2);
    }
}

#[test]
#[ignore = "slow"]
fn fixed_seeds_with_edges_have_no_finding() {
    if !run_if_isolated(|seed| judge_random(seed, 2, false, vec![Feature::Edges, Feature::RareFaults])) {
        run_seeds((1..).filter(|seed| Scenario::random(*seed, 0).have_disks).take(2));
    }
}

#[test]
#[ignore = "slow"]
fn fixed_seeds_on_random_graphs_have_no_finding() {
    if !run_if_isolated(|seed| judge_random(seed, 2, false, vec![Feature::Mesh])) {
        run_seeds(1..=2);
    }
}

#[test]
#[ignore = "slow"]
fn fixed_seeds_on_lan_wifi_and_radio_have_no_finding() {
    run_on_named_networks(1..=3);
}

/// This test fails: while a replica catches up, acknowledgements take longer than the checker allows.
#[test]
#[ignore = "long"]
fn long_a_fixed_seed_on_narrow_has_no_finding() {
    run_on_named_networks(4..=4);
}

fn run_on_named_networks(seeds: std::ops::RangeInclusive<u64>) {
    if !run_if_isolated(|seed| {
        judge_random(seed, 2, false, vec![Feature::Network(NETWORKS[seed as usize - 1])])
    }) {
        run_seeds(seeds);
    }
}

#[test]
#[ignore = "slow"]
fn a_seed_gives_the_same_history_twice() {
    if run_if_isolated(|seed| println!("traffic {:016x}", Scenario::random(seed, 60_000).run().1)) {
        return;
    }
    let traffic = |seed| {
        let text = text(&isolate(&this_test(), seed));
        text.lines().find(|line| line.starts_with("traffic")).unwrap_or_else(|| panic!("{text}")).to_owned()
    };
    let seed = setting("SEED").unwrap_or(1);
    println!("SEED={seed}");
    let first = traffic(seed);
    assert_eq!(first, traffic(seed));
    assert!(!first.ends_with(&format!("{:016x}", DefaultHasher::new().finish())), "nothing was sent");
}
