//! The settings of the broker. Programs that embed a node import them from `config`.
//!
//! For example, if node A has `retain_available` off, it disconnects the client `pump-7` when that publishes a retained
//! message to `status/7`.

mod auto_subscribe;
mod capabilities;
mod extras;
mod limits;
mod queue;

pub use auto_subscribe::AutoSubscription;
pub use capabilities::{Capabilities, OverlappingSubscriptions, ResponseTopic, ServerReference};
pub use extras::Extras;
pub use limits::{Limits, RateLimits, is_too_large_for_links};
pub(crate) use queue::QueueLimits;
pub use queue::{QueueConfig, QueueFilterAndLimits};
