//! The simulated tests, one subject a module. Most are [scripts](crate::harness::script) that say each step and assert its result.
//!
//! These modules run random or fixed schedules of faults, or keep what such a run has found:
//!
//! | module | job |
//! |---|---|
//! | [`search`] | tries random schedules, and gives each history to the [checker](crate::checker) |
//! | [`saved`] | shrinks a schedule that fails, and runs those that were saved as text |
//! | [`custody`] | has fixed schedules that must have no finding |
//! | [`found`] | has the short forms of the seeds that have found a fault |

pub mod addresses;
mod alarms;
mod backlogs;
mod boots;
mod bridges;
mod clocks;
mod convergence;
mod custody;
mod disks;
mod disturbances;
mod edges;
mod endings;
mod fleet;
mod found;
mod habits;
pub mod histories;
mod holdings;
mod idle;
mod interruptions;
mod kills;
mod last_values;
mod laws;
mod links;
mod members;
mod mesh;
mod networks;
mod newcomers;
mod priorities;
mod queues;
mod readers;
mod retention;
mod reunion;
mod rules;
mod saved;
mod search;
mod sinks;
mod sites;
mod stalls;
mod timers;
mod traffic;
mod traps;
mod two_faults;
mod withdrawals;
