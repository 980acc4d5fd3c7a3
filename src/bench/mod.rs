//! Puts load on a broker and measures throughput, latency, and lost, repeated and reordered messages.
//!
//! Every payload begins with a [`stamp`], from which a subscriber identifies the message ([`tally`]). Publishers write
//! and subscribers count in batches, so that one core creates more load than a broker handles on one core. Nothing is
//! stored for each message, and the memory for each publisher is limited.
//!
//! The clients work with any broker: they use the [`codec`](rumormq_mqtt::codec), and no code of a node.

pub mod connection;
pub mod fleet;
pub mod histogram;
pub mod plan;
pub mod publisher;
pub mod report;
pub mod run;
mod schedule;
pub mod stamp;
pub mod subscriber;
pub mod tally;

pub use plan::{BenchPlan, BenchTopology};
pub use report::BenchReport;
pub use run::{BenchProgress, run};
