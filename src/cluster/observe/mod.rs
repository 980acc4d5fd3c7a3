//! Shows the cluster to operators: counters, events, and questions to all nodes.
//!
//! Nothing here changes a route, a message or a session, except at an operator's request.

mod admin_rpc;
mod counters;
mod events;
mod health_watch;
mod long_work;

pub use admin_rpc::{AdminRpc, Answered, Answerer, IncomingCall, Unanswered};
pub(super) use counters::{ClusterCounters, ForwardCounters};
pub use events::{EventSubject, Newest, News, Occurrence};
pub(super) use events::{Events, Move};
pub(super) use health_watch::{CHECK_EVERY, HealthWatch};
pub use long_work::{LongWork, Work, WorkProgress, seconds_for_rest};
