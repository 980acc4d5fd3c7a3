//! Adds and removes subscriptions.
//!
//! A subscription is in three places: the session's record, the trie, and this node's interest in the cluster. They agree
//! whenever the client's lock for subscriptions is free. The folder delivers no messages.

mod auto_subscribe;
mod exclusive;
mod leftover_routes;
mod long_request;
mod subscription;
mod unsubscription;

pub use auto_subscribe::AutoSubscription;
pub(super) use exclusive::Exclusive;
pub(super) use leftover_routes::LeftoverRoutes;
pub(super) use long_request::LongRequest;
