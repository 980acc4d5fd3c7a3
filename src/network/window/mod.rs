//! The send window of a node: one limit on the unanswered bytes to all slow peers together (RFC 3124).
//!
//! For example, eight nodes share a radio channel, and node `a` has a retained picture for the seven others. Each of its
//! connections would fill the channel's queue alone. With the window, they take turns with a packet or two, and a reading
//! goes before the next piece.
//!
//! Invariant: a link with late or missing answers writes only answers, or bytes that the window has granted. The folder knows
//! neither frames nor sockets.
//!
//! | file | job |
//! |---|---|
//! | `turns` | is the pure state machine: it counts the bytes in flight, and chooses the link and the class that go next |
//! | `size` | adjusts the limit to the queue that answers show |
//! | `gathering` | says how long short messages wait for each other on a full network |
//! | `shared` | lets the writers of all links use one state machine, and wakes them |
//! | `dials` | lets handshakes take turns with the links |

mod dials;
mod gathering;
mod shared;
mod size;
#[cfg(test)]
mod tests;
mod turns;

pub use dials::DialTurns;
pub use shared::SharedSendWindow;
pub use size::{FULL_WRITE_BYTES_MIN, PACKET_PAYLOAD_BYTES};
pub use turns::{SendClass, SendDemand, SendGrant, SentPiece};
