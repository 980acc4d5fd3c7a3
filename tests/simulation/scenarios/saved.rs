//! Runs scenarios that are given as text, and makes short ones of the seeds that fail.
//!
//! The folder `saved` has the scenarios that a search has printed. One with `expected_failure` shows a known fault.

use std::fs;
use std::process::Output;
use std::time::{Duration, Instant};

use crate::harness::isolation::{isolated_command, run_if_isolated, setting, text};
use crate::harness::scenario::Scenario;
use crate::harness::shrinking::shrink;
use crate::scenarios::search::{judge, processors, run_seeds};

/// The variable that has the scenario for [`long_scenario`].
const SCENARIO: &str = "SCENARIO";
/// A change of the code gives a scenario another history. So a known fault has to show with one of this many seeds.
const EXPECTED_FAILURE_SEEDS: u64 = 60;

fn run(scenario: &Scenario) -> Output {
    let mut command = isolated_command("scenarios::saved::long_scenario", scenario.seed);
    command.env(SCENARIO, scenario.to_string()).output().expect("the test program runs")
}

/// Returns the kinds of the findings in the output of a history, or the place of its panic.
fn failures(output: &str) -> Vec<&str> {
    let failures = output.lines().filter_map(|line| match line.strip_prefix("FINDING ") {
        Some(finding) => finding.split(':').next(),
        None => Some(line.split_once(") panicked at ")?.1.trim_end_matches(':')),
    });
    failures.collect()
}

/// Returns the hash of the traffic in the output of a history.
fn traffic(output: &str) -> Option<&str> {
    output.lines().find_map(|line| Some(line.strip_prefix("SEED=")?.split_once(", traffic ")?.1))
}

/// Runs a scenario that has failed with this output again, and shrinks it for at most `SHRINK` seconds (180). Prints the result.
pub fn explain(scenario: &Scenario, output: &str) {
    let (began, seed, mut last) = (Instant::now(), scenario.seed, text(&run(scenario)));
    if (failures(&last), traffic(&last)) != (failures(output), traffic(output)) {
        return println!("--- SEED={seed} DOES NOT REPEAT. Its second run:\n{}", for_people(&last));
    }
    let Some(&failure) = failures(output).first() else { return };
    let (limit, mut runs) = (Duration::from_secs(setting("SHRINK").unwrap_or(180)), 0);
    let (mut longest, mut is_cut_short) = (began.elapsed(), false);
    let shrunk = shrink(scenario, processors(), |candidates| {
        is_cut_short = began.elapsed() + longest >= limit;
        let started = (!is_cut_short).then(Instant::now)?;
        let outputs = std::thread::scope(|scope| {
            let running = Vec::from_iter(candidates.iter().map(|it| scope.spawn(move || text(&run(it)))));
            Vec::from_iter(running.into_iter().map(|it| it.join().expect("an output")))
        });
        (runs, longest) = (runs + outputs.len(), longest.max(started.elapsed()));
        let fail = Vec::from_iter(outputs.iter().map(|it| failures(it).contains(&failure)));
        if let Some(first) = fail.iter().position(|fails| *fails) {
            last.clone_from(&outputs[first]);
        }
        Some(fail)
    });
    let (steps, seconds) = ([scenario, &shrunk].map(|it| it.steps.len()), began.elapsed().as_secs());
    let end = if is_cut_short { ", when SHRINK was over" } else { "" };
    println!(
        "--- SEED={seed} repeats {failure}. {} of {} steps are left after {runs} runs in {seconds} s{end}:",
        steps[1], steps[0]
    );
    println!("{}\n{}", Scenario { expected_failure: Some(failure.to_owned()), ..shrunk }, for_people(&last));
}

/// Returns the output of a history without the lines for [`run_seeds`].
fn for_people(output: &str) -> String {
    let is_for_program =
        |line: &&str| ["state ", "excuse ", "scenario "].iter().any(|it| line.starts_with(it));
    Vec::from_iter(output.lines().filter(|line| !is_for_program(line))).join("\n").trim().to_owned()
}

/// Judges the scenario in the variable `SCENARIO`, and shrinks it if it fails.
#[test]
#[ignore = "long"]
fn long_scenario() {
    let Ok(given) = std::env::var(SCENARIO) else { return println!("skipped: {SCENARIO} is not set") };
    let scenario = Scenario::parse(given);
    if !run_if_isolated(|_| judge(&scenario)) {
        run_seeds([scenario.seed].into_iter());
    }
}

#[test]
#[ignore = "slow"]
fn saved_scenarios_end_as_they_say() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/simulation/scenarios/saved");
    for path in fs::read_dir(folder).expect("the folder").map(|it| it.expect("a file").path()) {
        let (scenario, name) = (Scenario::parse(fs::read_to_string(&path).expect("a text")), path.display());
        let Some(expected) = &scenario.expected_failure else {
            let output = run(&scenario);
            assert!(output.status.success(), "{name}\n{}", for_people(&text(&output)));
            continue;
        };
        let mut variants =
            (0..EXPECTED_FAILURE_SEEDS).map(|it| Scenario { seed: scenario.seed + it, ..scenario.clone() });
        assert!(
            variants.any(|it| failures(&text(&run(&it))).iter().any(|it| it.starts_with(expected))),
            "{name} does not show {expected} any more: if the fault is fixed, remove its expected_failure"
        );
    }
}

#[test]
fn the_failures_of_a_history_are_its_findings_or_its_panic() {
    let output =
        "SEED=3: 3 nodes, 9 messages, traffic 00ff\nFINDING Lost: 2\n  message 1\nFINDING Doubled: 1\n";
    assert_eq!((failures(output), traffic(output)), (vec!["Lost", "Doubled"], Some("00ff")));
    assert_eq!(failures("thread '<unnamed>' (80) panicked at src/a.rs:18:68:\nwhy\n"), ["src/a.rs:18:68"]);
}

#[test]
fn mistakes_in_a_scenario_are_refused() {
    let is_read = |text: &'static str| std::panic::catch_unwind(|| Scenario::parse(text.to_owned())).is_ok();
    assert!(is_read("\u{feff}{\"nodes\": 3,\r\n\"features\": [{\"Network\": \"radio\"}]}"));
    for text in [
        r#"{"nodes": 0}"#,
        r#"{"nodes": 3, "absent": [99]}"#,
        r#"{"nodes": 3, "features": [{"Network": "raido"}]}"#,
        r#"{"nodes": 3, "features": [{"Network": "radio"}, {"Network": "wifi"}]}"#,
        r#"{"nodes": 3, "steps": [[0, {"number": 0, "fault": "Cut", "choice": 0, "lasts": 0, "node": 2}]]}"#,
    ] {
        assert!(!is_read(text), "{text}");
    }
}

#[test]
fn a_scenario_is_read_as_it_is_written() {
    let features = crate::harness::features::Feature::parse("Decisions,RareFaults,RealMachines,radio");
    let written = Scenario::random(5, 600_000).with_sites().with_features(features).to_string();
    assert_eq!(Scenario::parse(written.clone()).to_string(), written);
    assert!(written.contains("radio") && written.contains("Decide"), "{written}");
}
