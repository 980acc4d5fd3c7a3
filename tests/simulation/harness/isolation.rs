//! Runs a history in a process of its own. Tokio and the broker have a few counters for the whole process, so that one
//! history would change the next.

use std::collections::BTreeMap;
use std::process::{Command, Output};
use std::time::Duration;
use std::{env, fmt};

use rumormq_machine::event;
use tracing::Level;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::time::FormatTime;
use tracing_subscriber::layer::Identity;
use tracing_subscriber::prelude::*;

use crate::harness::history::Seconds;
use crate::harness::{journal, world};

/// Set in the process that runs a history, to the history's seed.
const ISOLATED: &str = "RUMORMQ_ISOLATED";

/// A history fails if its time does not pass for this long, because a task loops without waiting. Beside other tests, a
/// history with a low priority may get next to no processor for half a minute.
const STANDSTILL_MAX: Duration = Duration::from_secs(180);

/// The number of a node's last events that its panic prints.
const EVENTS_OF_PANIC: usize = 20;

/// Returns the name of the test that runs on this thread.
pub fn this_test() -> String {
    std::thread::current().name().expect("a test names its thread").to_owned()
}

/// Runs a test again in another process, in which [`run_if_isolated`] gets this seed.
pub fn isolate(test: &str, seed: u64) -> Output {
    isolated_command(test, seed).output().expect("the test program runs")
}

/// Returns the command that [`isolate`] runs.
pub fn isolated_command(test: &str, seed: u64) -> Command {
    let mut command = Command::new(env::current_exe().expect("the test program"));
    command.args(["--exact", test, "--include-ignored", "--nocapture", "--quiet"]);
    command.env(ISOLATED, seed.to_string());
    command
}

/// Runs `history` with all entropy from its seed, if this process was started for it. Returns whether it was.
pub fn run_if_isolated(history: impl FnOnce(u64) + Send) -> bool {
    let Ok(seed) = env::var(ISOLATED) else { return false };
    let seed = seed.parse().expect("a seed");
    // Tokio would hide the panic of a task.
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        report(panic);
        eprint!("{}", journal::Journal::last_events(EVENTS_OF_PANIC));
        std::process::exit(101);
    }));
    std::thread::spawn(|| {
        let mut last = world::progress();
        loop {
            std::thread::sleep(STANDSTILL_MAX);
            assert_ne!(std::mem::replace(&mut last, world::progress()), last, "simulated time stands still");
        }
    });
    let log = env::var("LOG").ok().map(|filter| {
        let filter: Targets = filter.parse().expect("LOG is a filter such as rumormq=debug");
        tracing_subscriber::fmt::layer().with_timer(WorldTime).with_filter(filter)
    });
    // Nodes emit their events only while a filter asks for them.
    let events = Identity::new().with_filter(Targets::new().with_target(event::TARGET, Level::TRACE));
    tracing_subscriber::registry().with(events).with(log).init();
    std::thread::scope(|scope| {
        scope.spawn(|| {
            seeded_entropy::seed_thread(seed);
            history(seed);
        });
    });
    true
}

/// Runs the body of a test in isolation, with the seed in `SEED` or else with 1.
pub fn isolated(history: impl FnOnce(u64) + Send) {
    isolated_with(1, history);
}

/// Like [`isolated`], with another seed if `SEED` is not set.
pub fn isolated_with(seed: u64, history: impl FnOnce(u64) + Send) {
    if !run_if_isolated(history) {
        let seed = setting("SEED").unwrap_or(seed);
        let output = isolate(&this_test(), seed);
        println!("SEED={seed}\n{}", text(&output));
        assert!(output.status.success());
    }
}

/// Returns all that a process has printed.
pub fn text(output: &Output) -> String {
    String::from_utf8_lossy(&[&output.stdout[..], &output.stderr].concat()).into_owned()
}

/// Returns the number in an environment variable.
pub fn setting(name: &str) -> Option<u64> {
    env::var(name)
        .ok()
        .map(|text| text.parse().unwrap_or_else(|_| panic!("{name}={text} is no whole number")))
}

/// Returns the items that a list such as `Stop,Cut` names. Panics if one is not `known`.
pub fn named_in<T: Copy>(list: &str, known: &BTreeMap<String, T>, kind: &str) -> Vec<T> {
    let find = |name: &str| match known.get(name.trim()) {
        Some(item) => *item,
        None => panic!("{name:?} is no {kind}; these are: {:?}", known.keys()),
    };
    list.split_terminator(',').map(find).collect()
}

/// Begins each line of the log with the simulated time and the node.
struct WorldTime;

impl FormatTime for WorldTime {
    fn format_time(&self, out: &mut Writer<'_>) -> fmt::Result {
        world::running().map_or(Ok(()), |(host, now)| write!(out, "{} n{host}", Seconds(now)))
    }
}
