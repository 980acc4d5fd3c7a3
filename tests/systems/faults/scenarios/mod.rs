//! Clusters with faults of all kinds. Each scenario has a workload, and its history is checked.
//!
//! Each scenario has a short, timed variant that `tests/soak` runs, and a long one. Both call the same
//! function with different times. `SEED` repeats the random choices, `MINUTES` replaces the time of a long variant, and
//! with `KEEP=1` histories and logs are kept in any case.

mod clocks;
mod crashes;
mod figures;
mod flapping;
mod loss;
mod moves;
mod partial;
mod pauses;
mod random;
mod split;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use support::random::seed;

use crate::faults::checker::{self, Promises, agreement};
use crate::faults::history::{History, Recorder};
use crate::faults::nemesis::{self, Cluster, Nemesis, Settings};
use crate::faults::workload::{Mix, Workload};

/// Only one scenario runs at a time. Otherwise they would affect each other's measurements.
static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());

/// A cluster with a history. No other scenario runs meanwhile.
struct Arena {
    cluster: Cluster,
    recorder: Arc<Recorder>,
    seed: u64,
    _turn: MutexGuard<'static, ()>,
}

impl Arena {
    /// Returns `None` if this machine does not allow it. The reason has been printed.
    fn open(name: &str, settings: &Settings) -> Option<Arena> {
        let turn = ONE_AT_A_TIME.lock().unwrap_or_else(PoisonError::into_inner);
        print!("{name}: ");
        let seed = seed();
        let cluster = Cluster::start(name, seed, settings)?;
        let recorder = Recorder::new(seed, &cluster.names());
        Some(Arena { cluster, recorder, seed, _turn: turn })
    }

    fn nemesis(&self) -> Nemesis<'_> {
        Nemesis::new(&self.cluster, &self.recorder)
    }

    fn workload(&self, mix: Mix) -> Workload {
        Workload::start(&self.cluster.sites(), mix, &self.recorder)
    }

    /// Ends the workload, and checks the history.
    #[track_caller]
    fn judge(&self, workload: Workload, promises: &Promises) -> History {
        let history = workload.finish(promises);
        println!("{} events", history.events.len());
        if nemesis::keeps_everything() {
            println!("the history is in {:?}", history.save());
        }
        let verdict = checker::check(&history, promises);
        verdict.assert_kept(&history);
        self.cluster.with_all(agreement::assert_equal);
        history
    }
}

/// Returns a workload in which no client moves. A session that moves while nodes cannot reach each other may miss
/// messages, and that is not tested here.
fn nobody_moves() -> Mix {
    Mix { movers: 0, ..Mix::default() }
}

/// Returns the time of a long variant, from `MINUTES` if that is set.
fn minutes(default: f64) -> Duration {
    let minutes = std::env::var("MINUTES").ok().map(|text| text.parse().expect("MINUTES is a number"));
    Duration::from_secs_f64(60.0 * minutes.unwrap_or(default))
}
