//! Topic names, topic filters and names of shared subscriptions.
//!
//! They are parsed once: a value of these types obeys section 4.7 of the specification (and 4.8.2 for shared
//! subscriptions), so its users do not check it again. The module also has the trees of topic levels in which other
//! modules find filters and topics. It knows no packets and no sessions.

mod character;
mod filter;
mod filter_index;
mod filter_list;
pub mod level_hash;
pub mod level_tree;
mod name;
mod share;

#[doc(hidden)]
pub use character::check_name;
pub use character::discouraged_character;
pub use filter::{FilterError, Level, TopicFilter};
#[doc(hidden)]
pub use filter_index::{FilterIndex, NodeId};
#[doc(hidden)]
pub use filter_list::LiveFilterList;
pub use name::{Topic, TopicError};
#[doc(hidden)]
pub use share::allows_no_local;
pub use share::{ShareName, SubscriptionFilter};

#[cfg(test)]
mod tests;

/// The most bytes of a topic name or a filter [MQTT-4.7.3-3].
const TOPIC_OR_FILTER_BYTES_MAX: usize = 65_535;
