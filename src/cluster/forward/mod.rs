//! Forwards publishes to other nodes.
//!
//! QoS 0 publishes are sent at once and are not kept. QoS 1 and 2 publishes run in a stream from this replica to each
//! destination, which is identified by name. They are numbered without gaps, kept until the destination's sessions have
//! them, and sent again on the next link. `stream` is the sending end, `send_window` controls its speed, and
//! `budget` limits the memory of all streams. `inbound` is the receiving end, and [`wire`] has the frames between
//! them.
//!
//! A destination has two positions in a stream. Its sessions have all forwards up to the *accepted* position. The
//! origin may forget all forwards up to the *released* position, the destination's [floor](crate::custody::Floors). That lags
//! behind while a session may still read on: see `scan`. A stream keeps its forwards in a `log`, which is a
//! [backlog](crate::backlog); `loading` reads its runs.
//!
//! Forwards that may be in no other place are stored with the origin's sessions. If the origin ends, its next start or its
//! keeper inherits them (`inherited`), and delivers them under the origin's name and numbers (`heir`).
//!
//! The destination reports (`shared`) what its members of shared subscriptions did with their messages. All
//! of this is sans-IO.

mod budget;
mod heir;
mod inbound;
mod inherited;
mod limits;
mod loading;
mod log;
mod newcomers;
mod own_stream;
mod scan;
mod send_window;
mod sieve;
mod stream;
pub mod wire;

mod forwarding;
mod grace_period;
mod loss_alarms;
mod positions;
mod publications;
mod saved_forwards;
mod streams;
#[cfg(test)]
mod tests;

pub(super) use budget::ForwardBudget;
pub use grace_period::GraceGuard;
pub(super) use grace_period::wait;
pub(super) use heir::tick;
pub use heir::{HeirForward, HeirMessage};
pub(super) use inbound::{ForwardVerdict, Received, Way};
pub(super) use inherited::BATCH_BYTES;
pub use inherited::StreamName;
pub use limits::{ForwardLimits, ForwardOverflow};
pub(super) use loading::run as load_runs;
pub(super) use log::Forward;
pub use log::{Forwards, SavedForward};
pub use newcomers::meet_group;
pub(super) use newcomers::{Newcomers, tick as review_newcomers};
pub use publications::origin_of;
pub use saved_forwards::{SavedStreams, StreamChange, StreamKey};
pub(super) use scan::Scan;
pub(super) use sieve::{Sieve, tick as review_sieves};

pub(super) use stream::{ForwardStream, Forwarding, Outgoing};
pub(super) use streams::Destinations;
pub use streams::Streams;
