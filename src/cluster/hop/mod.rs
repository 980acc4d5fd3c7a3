//! The frames of many pairs of nodes on one hop: a link, or a line between sites. The folder does no I/O.
//!
//! No hop answers for a frame. It drops what it has no room for, and the origin sends that again.
//!
//! | file | job |
//! |---|---|
//! | `queue` | lets acknowledgements overtake, and gives origins equal shares |
//! | `records` | carries a message once for all nodes that get it |
//! | `packer` | turns the frames of a link into records, while the link carries any for further nodes |

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod packer;
mod queue;
mod records;

pub use packer::{Batch, Packer};
pub use queue::HopQueue;
pub use records::{Control, Decoded, Decoder, Encoder};
