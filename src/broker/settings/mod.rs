//! The settings of the broker. Programs that embed a node know them from `config`.

mod auto_subscribe;
mod capabilities;
mod extras;
mod limits;
mod queue;

pub use auto_subscribe::AutoSubscription;
pub use capabilities::{Capabilities, OverlappingSubscriptions, ResponseTopic, ServerReference};
pub use extras::Extras;
pub use limits::{Limits, RateLimits};
pub(crate) use queue::QueueLimits;
pub use queue::{QueueConfig, QueueTerms};
