//! Code that several tests use.

pub mod certificates;
pub mod client;
pub mod describe;
pub mod node;
pub mod packets;
pub mod random;
pub mod tokens;
