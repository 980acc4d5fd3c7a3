//! The whole cluster in deterministic simulation: real nodes with default settings, on simulated time, network and disks.
//!
//! | module | job |
//! |---|---|
//! | [`harness`] | runs nodes, clients and faults, and records a history |
//! | [`checker`] | judges a history |
//! | [`model`] | tests the machine of moves alone, in many more histories |
//! | [`scenarios`] | has the tests: scripts, fixed schedules of faults, and the random search |
//!
//! CONTRIBUTING.md says how to search for findings and how to look at one.

mod checker;
mod harness;
mod model;
mod scenarios;
