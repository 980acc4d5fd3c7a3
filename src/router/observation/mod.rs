//! Detailed observation for operators: traces of a client or a topic, slow subscribers, and the topics with the most
//! publishes.
//!
//! It runs only on request and has bounds. Nothing waits for an observer: events that an observer does not read in time
//! are dropped, counted and reported as missing. The module knows packets and topics, but no sockets, clocks or tasks:
//! `now` is an argument. The broker reports events to it, and only for what is being observed.

pub mod heavy_hitters;
pub mod slow;
pub mod top_topics;
pub mod trace;
