//! Slow and lossy networks for the simulator and for `rumormq dev`.
//!
//! A node never uses this module: it measures the network that it has. The module uses no clock, socket or task. Each `now` is
//! the time since any fixed moment, and all randomness follows from a seed.
//!
//! | module | job |
//! |---|---|
//! | `emulator` | carries datagrams and streams between nodes, and counts their bytes |
//! | `tcp` | is one end of a stream: segments, acknowledgements and retransmissions |
//! | `channel` | queues, delays and loses frames |
//! | `profile` | reads the named networks from `networks.toml` |

mod channel;
mod emulator;
mod profile;
mod tcp;
#[cfg(test)]
mod tests;

pub use emulator::{EmulatorOutput, EndId, EthernetBytes, NetworkEmulator, STREAM_UNREAD_BYTES_MAX};
pub use profile::NetworkProfile;
pub use tcp::StreamEvent;

/// A sending node and a receiving node. Nodes are numbered from 1.
pub type NodePair = (usize, usize);
