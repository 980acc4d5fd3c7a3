//! The data that a node keeps: the [files](store) of its data directory, the [backlogs](backlog) of messages that wait, and the
//! [histories](history) of recorded publishes.
//!
//! The crate does not know for whom a message waits, or which other node has a copy of it.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

pub mod backlog;
pub mod history;
pub mod store;
