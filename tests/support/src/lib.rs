//! Code that the test programs share.

#![allow(missing_docs, clippy::new_without_default, reason = "only this workspace's tests use the crate")]

pub mod certificates;
pub mod client;
pub mod describe;
pub mod directory;
pub mod needs;
pub mod node;
pub mod packets;
pub mod processes;
pub mod random;
pub mod service;
mod target;
pub mod tokens;
