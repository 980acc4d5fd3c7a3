//! Membership: which nodes are in the cluster, which are alive, and a few small keys that each member publishes.
//!
//! | job | how | files |
//! |---|---|---|
//! | decide which members are alive | the failure detector sends probes | `probe` |
//! | store members and keys | chitchat, within bounds, under one identity for each start | `session`, `admission`, `generation` |
//! | spread a changed key | its owner sends it to each member at once | `pushes` |
//! | repair, and meet strangers | chitchat compares all keys, if the hash in the answers to probes differs | `exchanges`, `seeds` |
//! | carry messages | in small sealed datagrams, or on the application's links | `codec`, `fragment`, `links` |
//! | report | a stream of [`Observation`]s | `observer` |
//!
//! While nothing changes, only probes and their answers travel.
//!
//! Invariant: nothing that a peer sends ends the membership. Messages can make chitchat's assertions fail, so its task
//! may panic. It is then restarted under a higher generation of the same incarnation, and keeps what was known of the other
//! members. This requires panics that unwind.

mod admission;
pub(crate) mod codec;
mod config;
mod counters;
mod driver;
mod exchanges;
mod fragment;
mod generation;
mod heard;
mod links;
mod membership;
mod message;
mod network;
mod observer;
mod pushes;
mod seeds;
mod session;
mod sizes;

#[cfg(test)]
mod simulation;
#[cfg(test)]
mod tests;

pub use admission::MAX_MEMBERS;
pub use config::MembershipConfig;
pub use counters::GossipCounters;
pub use heard::Spell;
#[doc(hidden)]
pub use links::{ApplicationLinks, LinkNews};
pub use membership::{Membership, PublishError, StartError};
pub use network::Datagrams;
pub use observer::{Liveness, Observation};
pub use sizes::Sizes;
