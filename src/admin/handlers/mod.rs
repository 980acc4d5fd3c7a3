//! The handlers of requests, one file for each subject. The module `api` has the path of each.

pub(super) mod backlogs;
pub(super) mod backup;
pub(super) mod bans;
pub(super) mod clients;
pub(super) mod configuration;
pub(super) mod confirmation;
pub(super) mod diagnosis;
pub(super) mod edges;
pub(super) mod histories;
pub(super) mod invitations;
pub(super) mod leaving;
pub(super) mod metrics;
pub(super) mod queues;
pub(super) mod reload;
pub(super) mod revisions;
pub(super) mod routes;
pub(super) mod sinks;
pub(super) mod stream;
pub(super) mod tables;
pub(super) mod team;
pub(super) mod top_topics;
pub(super) mod topics;
pub(super) mod trace;
pub(super) mod users;
