//! The limits of forward buffers.

use std::time::Duration;

use rumormq_storage::backlog::{Overflow, UNLIMITED};

/// The limits of a forward buffer for one destination.
#[derive(Clone, Copy, Debug)]
pub struct ForwardLimits {
    /// The maximum number of messages.
    pub messages: usize,
    /// The maximum size of the messages in bytes.
    pub bytes: usize,
    /// How long a message waits for a destination that cannot be reached.
    pub age: Duration,
    /// The policy for messages to an unreachable destination whose buffer is full.
    pub overflow: Overflow,
}

impl Default for ForwardLimits {
    fn default() -> Self {
        let age = Duration::from_secs(7 * 24 * 3600);
        ForwardLimits { messages: UNLIMITED, bytes: UNLIMITED, age, overflow: Overflow::default() }
    }
}
