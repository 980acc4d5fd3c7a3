//! Runs a simulated cluster with its clients and faults, and records what they do and see. It has no tests of its own.
//!
//! A test starts in [`isolation`], and then runs a [`script`] or a [`scenario`].
//!
//! | module | job |
//! |---|---|
//! | [`isolation`] | runs each history in a process of its own, so that a seed repeats it |
//! | [`world`] | runs processes on simulated machines |
//! | [`nodes`] | starts, stops and asks the nodes |
//! | [`layout`] | puts the nodes into sites |
//! | [`wiring`] | connects the nodes as a random graph that changes |
//! | [`mqtt`] | connects a client to a node |
//! | [`script`] | lets a test say each step |
//! | [`worker`] | takes jobs in a script |
//! | [`readings`] | are a steady load for a script |
//! | [`scenario`] | leads devices and an operator through faults and a calm phase |
//! | [`shrinking`] | leaves out the parts of a scenario that its failure does not need |
//! | [`device`] | is a client with a persistent session and a will |
//! | [`operator`] | causes faults at random |
//! | [`decisions`] | are the operator's changes through the API |
//! | [`boxes`] | are edges of the cluster, with faults of their own |
//! | [`features`] | has the settings and clients that only some scenarios have |
//! | [`history`] | has what the clients and the operator have done and seen |
//! | [`journal`] | has the events of all nodes |
//! | [`inspection`] | asks the nodes for their state at the end |

pub mod boxes;
pub mod decisions;
pub mod device;
pub mod features;
pub mod history;
pub mod inspection;
pub mod isolation;
pub mod journal;
pub mod layout;
pub mod mqtt;
pub mod nodes;
pub mod operator;
pub mod readings;
pub mod scenario;
pub mod script;
pub mod shrinking;
pub mod wiring;
pub mod worker;
pub mod world;
