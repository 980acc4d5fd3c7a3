//! Searches seeds for findings.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hasher};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use support::random::{self, Random};

use crate::checker;
use crate::harness::features::Feature;
use crate::harness::history::History;
use crate::harness::isolation::{isolate, named_in, run_if_isolated, setting, text, this_test};
use crate::harness::operator::{Fault, Step};
use crate::harness::scenario::Scenario;
use crate::scenarios::saved::explain;

/// The networks that a search draws from.
const NETWORKS: [&str; 6] = ["lan", "wifi", "radio", "narrow", "mobile", "satellite"];
/// The least good outcomes from which the width of an excuse means anything.
const WIDTH_OUTCOMES_MIN: u64 = 100;

/// The purpose of a search's seeds.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Seeds {
    /// The seeds look for any fault.
    Fresh,
    /// The seeds have to pass, so they avoid the frequent ones among the known faults in docs/reference/delivery.md.
    Fixed,
}

/// The sums of a search.
#[derive(Default)]
pub struct Sums {
    /// How often each state was reached, and by how many seeds.
    states: BTreeMap<String, (u64, u64)>,
    /// The good, covered, bad and excused outcomes of each `Promise/Excuse`.
    excuses: BTreeMap<String, [u64; 4]>,
    counts: BTreeMap<String, usize>,
}

impl Sums {
    /// Adds the lines that a history has printed. Returns those that are for people.
    fn add<'a>(&mut self, text: &'a str) -> Vec<&'a str> {
        let number = |word: &str| word.parse::<u64>().expect("a count");
        let mut lines = Vec::new();
        for line in text.lines() {
            match Vec::from_iter(line.splitn(3, ' '))[..] {
                ["state", count, state] => {
                    let sums = self.states.entry(state.to_owned()).or_default();
                    *sums = (sums.0 + number(count), sums.1 + 1);
                    continue;
                }
                ["excuse", name, counts] => {
                    let sums = self.excuses.entry(name.to_owned()).or_default();
                    sums.iter_mut().zip(counts.split(' ')).for_each(|(sum, count)| *sum += number(count));
                    continue;
                }
                ["scenario", ..] => continue,
                ["step", ..] => self.count("faults"),
                ["announced", ..] => self.count("with announced losses"),
                ["FINDING", kind, _] => self.count(kind.trim_end_matches(':')),
                _ => {}
            }
            lines.push(line);
        }
        lines
    }

    fn count(&mut self, what: &str) {
        *self.counts.entry(what.to_owned()).or_default() += 1;
    }

    fn print(&self) {
        self.states
            .iter()
            .for_each(|(state, (count, seeds))| println!("{state}: {count} times in {seeds} seeds"));
        for (name, [good, covered, bad, taken]) in &self.excuses {
            let percent = |part: &u64, all: u64| 100.0 * *part as f64 / all.max(1) as f64;
            let (share, width) = (percent(taken, good + bad), percent(covered, *good));
            println!("excuse {name}: taken {taken} times, share {share:.3} %, width {width:.1} % of {good}");
        }
        println!("{:?}", self.counts);
    }

    /// Asserts that no excuse is wider than this column of [`checker::WIDTHS_MAX`] allows.
    fn assert_widths(&self, column: usize) {
        let too_wide = self.excuses.iter().filter(|(name, [good, covered, ..])| {
            let (_, most) = checker::WIDTHS_MAX
                .iter()
                .find(|it| name.ends_with(&format!("/{}", it.0)))
                .expect("an excuse");
            *good >= WIDTH_OUTCOMES_MIN && 100 * covered > most[column] * good
        });
        assert_eq!(Vec::from_iter(too_wide.map(|(name, _)| name)), [""; 0], "these excuses have grown");
    }
}

/// Runs a scenario, and prints what has happened. The process fails if there is a finding.
pub fn judge(scenario: &Scenario) {
    judged(scenario);
}

/// Like [`judge`]. Returns the history, which has no finding.
pub fn judged(scenario: &Scenario) -> History {
    println!("scenario {}", serde_json::json!(scenario));
    let (history, traffic) = scenario.run();
    let (findings, tally) = checker::verdict(&history);
    let Scenario { seed, nodes, room, features, .. } = scenario;
    println!(
        "SEED={seed}: {nodes} nodes, {room:?} room, {features:?}, {} messages, traffic {traffic:016x}",
        history.messages.len()
    );
    history.incidents.iter().for_each(|incident| println!("{incident}"));
    let is_skipped = |step: &Step| {
        !matches!(step.fault, Fault::Decide(_)) && history.incidents.iter().all(|it| it.step != step.number)
    };
    for step in
        scenario.steps.iter().filter_map(|(_, step)| step.filter(|it| !history.is_stopped && is_skipped(it)))
    {
        println!("skipped step {}: {:?}", step.number, step.fault);
    }
    let lost: u64 = history.journal.losses().map(|loss| loss.messages).sum();
    if lost > 0 {
        println!("announced as lost: {lost}");
    }
    history
        .journal
        .states
        .iter()
        .for_each(|((machine, state), count)| println!("state {count} {machine}/{state}"));
    for ((promise, excuse), it) in tally.uses.take() {
        println!("excuse {promise:?}/{excuse:?} {} {} {} {}", it.good, it.covered, it.bad, it.taken);
    }
    if !findings.is_empty() {
        print!("{}", checker::report(&history, &findings));
        std::process::exit(1);
    }
    history
}

/// Judges a small seed.
fn judge_small(seed: u64, kind: Seeds) {
    judge_random(Scenario::small(seed), kind);
}

/// Judges an operator who works for `MINUTES` (10). Every third seed has sites. With `SITES=1` all have them, and with `SITES=0` none.
fn judge_full(seed: u64, kind: Seeds) {
    let scenario = Scenario::random(seed, 60_000 * setting("MINUTES").unwrap_or(10));
    let has_sites = setting("SITES").map_or(seed.is_multiple_of(3), |it| it > 0);
    judge_random(if has_sites { scenario.with_sites() } else { scenario }, kind);
}

/// Judges a scenario with the features of its seed, or those in `WITH`. With `FAULTS`, a list such as `Stop,Cut`, the operator
/// causes only these.
fn judge_random(mut scenario: Scenario, kind: Seeds) {
    let (seed, has_sites) = (scenario.seed, scenario.layout.is_some());
    let mut drawn = drawn_features(seed);
    drawn.retain(|it| kind == Seeds::Fresh || !matches!(it, Feature::RealMachines | Feature::Libraries));
    scenario.seeks_known_faults = kind == Seeds::Fresh && setting("KNOWN") != Some(0);
    scenario = scenario.with_features(std::env::var("WITH").map_or(drawn, |list| Feature::parse(&list)));
    if let Some(names) = chosen_faults() {
        let mut named = (0..1_000_000)
            .map(|number| Step::rare(seed, number, has_sites).on_real_machine(seed).fault)
            .filter(|it| names.contains(&it.name()));
        for step in scenario.steps.iter_mut().filter_map(|(_, step)| step.as_mut()) {
            step.fault = named.next().expect("these FAULTS need sites");
        }
    }
    judge(&scenario);
}

/// Returns the names of the faults in `FAULTS`.
fn chosen_faults() -> Option<Vec<String>> {
    let list = std::env::var("FAULTS").ok().filter(|it| !it.is_empty())?;
    let drawn = (0..10_000).map(|number| Step::rare(0, number, true).on_real_machine(0).fault);
    let faults = named_in(&list, &drawn.map(|it| (it.name(), it)).collect(), "fault of a search");
    Some(faults.into_iter().map(Fault::name).collect())
}

/// Runs the current test for each seed, on all processors. Prints the histories with findings and their short forms,
/// and fails if there is any.
pub fn run_seeds(seeds: impl Iterator<Item = u64> + Send) -> Sums {
    let is_single = seeds.size_hint() == (1, Some(1));
    let (test, seeds, sums) = (this_test(), Mutex::new(seeds), Mutex::new(Sums::default()));
    let failed = Mutex::new(Vec::new());
    let work = || {
        while let Some(seed) = { seeds.lock().next() } {
            let output = isolate(&test, seed);
            let (all, mut sums) = (text(&output), sums.lock());
            let lines = sums.add(&all);
            sums.count("seeds");
            if !output.status.success() {
                sums.count("failed");
                failed.lock().push(all.clone());
            }
            if !output.status.success() || is_single {
                println!("--- SEED={seed}\n{}", lines.join("\n").trim());
            }
        }
    };
    std::thread::scope(|scope| (0..processors()).for_each(|_| drop(scope.spawn(work))));
    for output in failed.into_inner() {
        if let Some(scenario) = output.lines().filter_map(|line| line.strip_prefix("scenario ")).next_back() {
            explain(&Scenario::parse(scenario.to_owned()), &output);
        }
    }
    let sums = sums.into_inner();
    sums.print();
    let (seeds, failed) = (sums.counts.get("seeds").expect("no seed has run"), sums.counts.get("failed"));
    assert!(failed.is_none(), "{} of {seeds} seeds have a finding", failed.unwrap_or(&0));
    sums
}

/// Returns how many histories run at a time.
pub fn processors() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Runs the current test with fresh seeds for `SEARCH` seconds (60), or only with `SEED`. `FIRST` is the first seed.
/// With `SEEDS`, it runs that many, however long they take.
pub fn run_fresh_seeds() {
    // A mistake in a list fails here, and not in each seed.
    let _ = (chosen_faults(), std::env::var("WITH").map(|list| Feature::parse(&list)));
    let end = Instant::now() + Duration::from_secs(setting("SEARCH").unwrap_or(60));
    match setting("SEED") {
        Some(seed) => run_seeds([seed].into_iter()),
        None => {
            let first = setting("FIRST").unwrap_or_else(random::seed);
            run_seeds((first..).take_while(|seed| {
                setting("SEEDS").map_or(Instant::now() < end, |count| seed - first < count)
            }))
        }
    };
}

/// Returns the features of a seed in a search. Half of the seeds have a named network; the others can have a mesh and
/// poor network links.
fn drawn_features(seed: u64) -> Vec<Feature> {
    let network = NETWORKS.get(Random::of(seed, 20).below(2 * NETWORKS.len()));
    Feature::random(seed).into_iter().chain(network.copied().map(Feature::Network)).collect()
}

#[test]
#[ignore = "long"]
fn long_random_operators() {
    if !run_if_isolated(|seed| judge_full(seed, Seeds::Fresh)) {
        run_fresh_seeds();
    }
}

#[test]
#[ignore = "long"]
fn long_small_seeds() {
    if !run_if_isolated(|seed| judge_small(seed, Seeds::Fresh)) {
        run_fresh_seeds();
    }
}

#[test]
#[ignore = "slow"]
fn fixed_small_seeds_have_no_finding() {
    if !run_if_isolated(|seed| judge_small(seed, Seeds::Fixed)) {
        // These seeds have known faults in docs/reference/delivery.md.
        run_seeds((1..=104).filter(|seed| ![54, 60, 94, 99].contains(seed))).assert_widths(0);
    }
}

#[test]
#[ignore = "slow"]
fn fixed_full_seeds_have_no_finding() {
    if !run_if_isolated(|seed| judge_full(seed, Seeds::Fixed)) {
        // Seed 10 has a known fault in docs/reference/delivery.md.
        run_seeds(1..=9).assert_widths(1);
    }
}

#[test]
#[ignore = "slow"]
fn a_seed_gives_the_same_history_twice() {
    // Links on this network change to QUIC, whose keys are random.
    let scenario = |seed| Scenario::random(seed, 60_000).with_features(vec![Feature::Network("radio")]);
    if run_if_isolated(|seed| println!("traffic {:016x}", scenario(seed).run().1)) {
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
