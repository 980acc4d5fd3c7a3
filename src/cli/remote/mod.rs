//! The commands that send requests to a running node.

pub(super) mod ask;
pub(super) mod audit;
pub(super) mod backlogs;
pub(super) mod ban;
pub(super) mod configuration;
pub(super) mod confirmed;
pub(super) mod edges;
pub(super) mod forget;
pub(super) mod history;
pub(super) mod invite;
pub(super) mod kick;
pub(super) mod leave;
pub(super) mod lists;
pub(super) mod operators;
pub(super) mod queues;
pub(super) mod reload;
pub(super) mod revisions;
pub(super) mod sinks;
pub(super) mod sites;
pub(super) mod slow;
pub(super) mod topics;
mod topology;
pub(super) mod trace;
pub(super) mod users;
