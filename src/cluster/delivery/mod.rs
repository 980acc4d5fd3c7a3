//! Keeps publishes until other nodes have them. `forward` has the stream to each node, and `shared` keeps the messages
//! of shared subscriptions until a member has them. The folder knows neither sessions nor the replicated sets.

pub mod forward;
pub mod shared;
