//! Forwards publishes to other nodes. QoS 0 publishes are sent at once and are not kept. The others run in
//! [streams](super::stream), whose runs `loading` reads.
//!
//! Forwards that may be in no other place are stored with the origin's sessions. If the origin ends, its next start or
//! its keeper inherits them (`inherited`), and delivers them under the origin's name and numbers (`heir`).

mod heir;
mod inherited;
mod loading;
mod newcomers;
mod own_stream;
mod sieve;

mod forwarding;
mod loss_alarms;
mod positions;
mod publications;
mod saved_forwards;
mod streams;

pub use inherited::{BATCH_BYTES, StreamName};
pub use saved_forwards::{SavedStreams, StreamChange, StreamKey};
pub use streams::Streams;
