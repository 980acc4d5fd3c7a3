//! The state machines that decide when a message is safe. They have no sockets, files, clocks or tasks.
//!
//! `handle_*` takes input, and `poll_*` gives output. Each machine asserts its invariants.
//!
//! | module | decides |
//! |---|---|
//! | [`saver`] | how far the batches of changes are written, on the keeper and on disk, and what is sent or written next |
//! | [`open_turns`] | how long a delivery may wait for its subscriber's acknowledgement before it is saved |
//! | [`id_reserve`] | which packet identifiers a session may use without a save |
//! | [`unsettled`] | how far a node may acknowledge the stream of another node |

pub mod id_reserve;
pub mod open_turns;
pub mod saver;
pub mod unsettled;
