//! The whole cluster in deterministic simulation: real nodes with default settings, on simulated time, network and disks.
//!
//! | module | job |
//! |---|---|
//! | [`world`] | runs processes on simulated machines |
//! | [`nodes`] | starts, stops and asks the nodes |
//! | [`layout`] | puts them into sites |
//! | [`wiring`] | connects them as a random graph that changes |
//! | [`device`] | is a client with a persistent session and a will |
//! | [`operator`] | causes faults at random |
//! | [`boxes`] | are edges of the cluster, with faults of their own |
//! | [`features`] | has the settings and clients that only some scenarios have |
//! | [`journal`] | has what the nodes have logged of their custody |
//! | [`history`] | has what the clients and the operator have done and seen |
//! | [`scenario`] | leads them through faults and a calm phase |
//! | [`inspection`] | asks the nodes for their state at the end |
//! | [`check`] | judges a history |
//! | [`custody`] | has schedules that must have no finding |
//! | [`search`] | tries random schedules |
//! | [`found`] | has the short forms of those that have found a fault |
//! | [`script`] | lets a test say each step, as those in [`addresses`], [`alarms`], [`backlogs`], [`bridges`], [`convergence`], [`edges`], [`endings`], [`histories`], [`idle`], [`interruptions`], [`kills`], [`last_values`], [`laws`], [`members`], [`mesh`], [`networks`], [`queues`], [`reunion`], [`rules`], [`sinks`], [`sites`], [`timers`] and [`traps`] do |
//! | [`disturbances`] | changes a slow network under load, and checks that the traffic returns to its idle level |
//! | [`worker`] | takes jobs in such tests |
//! | [`readings`] | are a steady load for such tests |
//! | [`isolation`] | runs each history in a process of its own, so that a seed repeats it |
//!
//! CONTRIBUTING.md says how to search for findings and how to look at one.

mod addresses;
mod alarms;
mod backlogs;
mod boots;
mod boxes;
mod bridges;
mod check;
mod clocks;
mod convergence;
mod custody;
mod decisions;
mod device;
mod disks;
mod disturbances;
mod edges;
mod endings;
mod features;
mod fleet;
mod found;
mod habits;
mod histories;
mod history;
mod holdings;
mod idle;
mod inspection;
mod interruptions;
mod isolation;
mod journal;
mod kills;
mod last_values;
mod laws;
mod layout;
mod links;
mod members;
mod mesh;
mod mqtt;
mod networks;
mod newcomers;
mod nodes;
mod operator;
mod priorities;
mod queues;
mod readers;
mod readings;
mod retention;
mod reunion;
mod rules;
mod scenario;
mod script;
mod search;
mod sinks;
mod sites;
mod stalls;
mod timers;
mod traffic;
mod traps;
mod two_faults;
mod wiring;
mod withdrawals;
mod worker;
mod world;
