//! The limits of forward buffers.

use std::time::Duration;

use crate::backlog::UNLIMITED;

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
    pub overflow: ForwardOverflow,
}

impl Default for ForwardLimits {
    fn default() -> Self {
        let age = Duration::from_secs(7 * 24 * 3600);
        ForwardLimits { messages: UNLIMITED, bytes: UNLIMITED, age, overflow: ForwardOverflow::default() }
    }
}

/// The policy for messages to an unreachable node whose buffer is full.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ForwardOverflow {
    /// The oldest message in the buffer is dropped, so subscribers get the newest.
    #[default]
    DropOldest,
    /// New publishes are refused, and their publishers are told. So nothing that was acknowledged is lost.
    Refuse,
}

impl ForwardOverflow {
    /// All values, in the order of the documentation.
    pub const ALL: [ForwardOverflow; 2] = [ForwardOverflow::DropOldest, ForwardOverflow::Refuse];

    /// Returns the value as operators write it.
    pub fn name(self) -> &'static str {
        match self {
            ForwardOverflow::DropOldest => "drop_oldest",
            ForwardOverflow::Refuse => "refuse",
        }
    }
}
