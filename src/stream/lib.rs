//! The two ends of a stream, without I/O. The crate must not know links, paths or members: all that it learns of the
//! network is a [`PathDelay`].
//!
//! QoS 1 and 2 publishes run in a stream from this incarnation to each destination, which is identified by name. They
//! are numbered without gaps, kept until the destination's sessions have them, and sent again on the next link.
//! `outbound` is the sending end, which also sends early copies of urgent forwards and replaces `latest_only` ones.
//! `send_window` controls its speed, and `budget` limits the memory of all streams.
//! `inbound` is the receiving end, and `ack_throttle` decides when it acknowledges delayed forwards.
//!
//! A destination has two positions in a stream. Its sessions have all forwards up to the *accepted* position. The
//! origin may forget all forwards up to the *released* position, the destination's [floor](rumormq_custody::StreamRetentionPins).
//! That lags behind while a session may still read on: see `scan`. A stream keeps its forwards in a `log`, which is a
//! [backlog](rumormq_storage::backlog).
//!
//! For example, a publish of client `sensor` on `plant/temp` becomes forward 8 in the stream from node A to node B. The
//! link breaks. On the next link B says that it has forward 7, and A sends forward 8 again.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

mod ack_throttle;
mod budget;
mod delay;
pub mod grace_period;
mod inbound;
mod limits;
mod log;
mod outbound;
mod receipt;
mod scan;
mod send_window;
mod sieve;
#[cfg(test)]
mod tests;

pub use ack_throttle::ForwardAckThrottle;
pub use budget::ForwardBudget;
pub use delay::PathDelay;
pub use inbound::{ForwardSequenceVerdict, InboundPathId, InboundStreams, Received};
pub use limits::ForwardLimits;
pub use log::{Forward, ForwardLog, ForwardStreamSnapshot, SavedForward};
pub use outbound::{ForwardStream, OutgoingForward, OutgoingStreamFrame, StreamPause};
pub use receipt::{Receipt, WaitingPublisher, confirm_all};
pub use scan::MissedPublishScan;
pub use sieve::UnroutedForwardFilter;
