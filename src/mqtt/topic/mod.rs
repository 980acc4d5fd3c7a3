//! Topic names, topic filters and names of shared subscriptions.
//!
//! They are parsed once: a value of these types obeys section 4.7 of the specification (and 4.8.2 for shared
//! subscriptions), so its users do not check it again. The module knows no packets and no sessions.

mod character;
mod filter;
mod filter_list;
mod name;
mod share;

pub use character::{check_name, discouraged_character};
pub use filter::{FilterError, Level, TopicFilter};
pub use filter_list::LiveFilterList;
pub use name::{Topic, TopicError};
pub use share::{ShareName, SubscriptionFilter, allows_no_local};

#[cfg(test)]
mod tests;

/// The most bytes of a topic name or a filter [MQTT-4.7.3-3].
const TOPIC_OR_FILTER_BYTES_MAX: usize = 65_535;
