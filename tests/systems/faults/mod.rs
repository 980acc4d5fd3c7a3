//! Checks whether clusters of real processes keep their promises during faults, in the manner of Jepsen.
//!
//! How the parts fit:
//!
//! - [`history`] is plain data: the actions and observations of clients, and the faults of nodes, with times of one
//!   monotonic clock. All threads share a [`history::Recorder`]. A history can be saved to a file and loaded again, to
//!   examine a run that failed.
//! - [`workload`] runs clients on all nodes that publish, subscribe, move and return, and records everything. It does
//!   not know of faults: if a client's node dies, the client looks for another one.
//! - A scenario starts nodes and a workload, and causes faults. It calls [`history::Recorder::begins`] *before* a fault
//!   and [`history::Recorder::ends`] *after* it, so that the recorded time covers the fault.
//! - [`checker`] decides from the history alone which messages were owed, which arrived, and which are exempt.
//!   [`checker::agreement`] compares the data of the nodes when everything is quiet.
//!
//! ```text
//! let recorder = Recorder::new(seed, &names);
//! let sites = nodes.iter().map(Site::of).collect::<Vec<_>>();
//! let workload = Workload::start(&sites, Mix::default(), &recorder);
//! let cut = recorder.begins(FaultKind::cut(&[0, 1], &[2]));
//! ... the network is cut, time passes, the network is healed ...
//! recorder.ends(cut);
//! let history = workload.finish(&Promises::default());  // Waits until nothing is missing, or patience ends.
//! agreement::assert_equal(&nodes);
//! check(&history, &Promises::default()).assert_kept(&history);
//! ```

#[allow(dead_code, reason = "scenarios use it")]
mod checker;
#[allow(dead_code, reason = "scenarios use it")]
mod history;
mod nemesis;
mod quiet;
mod scenarios;
#[allow(dead_code, reason = "scenarios use it")]
mod workload;
