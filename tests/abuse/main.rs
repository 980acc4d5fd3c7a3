//! Abuse of a node that stands open. In each test, a client that behaves well exchanges messages meanwhile. It has to
//! get all of them, the node's memory has to stay within a limit, and a counter has to show what happened.
//!
//! Each test prints the delays of the other client's messages before and during the abuse. They mean something if
//! nothing else runs, and the node has a processor to itself:
//!
//! `CLIENT_CPU=1 taskset -c 0 cargo test --profile dist --test abuse -- --test-threads 1 --nocapture`

mod access;
mod connections;
#[path = "../operator/directory.rs"]
#[allow(dead_code, reason = "another target uses it, too")]
mod directory;
mod messages;
#[path = "../processes/mod.rs"]
#[allow(dead_code, reason = "other targets use it, too")]
mod processes;
#[path = "../operator/service.rs"]
mod service;
mod stand;
#[path = "../support"]
#[allow(dead_code, reason = "other targets use it, too")]
mod support {
    pub mod client;
    pub mod describe;
    pub mod packets;
    pub mod random;
    pub mod tokens;
}
