//! Forwards publishes to other nodes. QoS 0 publishes are sent at once and are not kept. Each other publish becomes a
//! *forward*, a numbered entry in the [stream](rumormq_stream) to its destination. `loading` reads paged-out forwards.
//!
//! For example, client `sensor` on node A publishes to `plant/temp` with QoS 1, and node B has a subscriber. A appends
//! the message to its stream to B, and keeps it until B no longer needs it.
//!
//! Forwards that no other node may have are stored with the origin's sessions. If the origin ends, its next incarnation
//! or its keeper inherits them (`inherited`), and delivers them under the origin's name and numbers (`heir`).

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

pub use inherited::{ForwardStreamId, INHERITED_BATCH_BYTES_MAX};
pub use saved_forwards::{SavedForwardPositions, StoredForwardChange, StoredForwardStreamKey};
pub use streams::ForwardStreams;
