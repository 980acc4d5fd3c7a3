//! Abuse of a node that stands open. In each test, a client that behaves well exchanges messages meanwhile. It has to
//! get all of them, the node's memory has to stay within a limit, and a counter has to show what happened.
//!
//! Each test prints the delays of the other client's messages before and during the abuse. They mean something if
//! nothing else runs, and the node has a processor to itself:
//!
//! `CLIENT_CPU=1 taskset -c 0 cargo test --release --test processes abuse:: -- --include-ignored --test-threads 1 --nocapture`

mod access;
mod connections;
mod messages;
mod stand;
