//! Trees of topic levels, in which other crates find filters and topics. They know no packets and no sessions.

mod filter_index;
pub mod level_hash;
pub mod level_tree;

pub use filter_index::FilterIndex;
pub use level_tree::NodeId;
