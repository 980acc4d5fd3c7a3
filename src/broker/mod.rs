//! Joins sessions, router and cluster. The effects of a packet are decided here, and nowhere else.
//!
//! All functions are synchronous, and run on the task that causes the work: that of a connection, a link or a timer.
//! The broker knows no sockets and starts no tasks. Only a connect may have to wait, and then its connection polls it.
//!
//! | part | job |
//! |---|---|
//! | [`BrokerContext`] | has the limits, the cluster, the metrics and the traces, which all parts use |
//! | [`Permissions`] | decides about clients by users, rules and bans |
//! | [`Intake`] | takes further clients, or sends them elsewhere |
//! | [`Routing`] | has the subscriptions, and the messages that wait for their time or for subscribers |
//! | [`Sessions`] | has the sessions of this node, and their timers |
//! | [`Storage`] | collects changes for the disk and for other nodes |

// Limits, metrics and other things that all parts use.
pub mod batch;
mod capabilities;
mod census;
mod context;
mod extras;
mod limits;
mod losses;
pub mod metrics;
mod slow_subscribers;
mod template;
mod traces;

// Permissions of clients.
mod acl_denials;
mod authentication;
mod bans;
mod offences;
mod opinions;
mod permissions;
mod permits;
mod reauthentication;
mod recent_counts;
mod reload;
mod shared_access;
mod tokens;
mod users;

// Admission of further clients to this node.
pub mod budget;
mod contested_ids;
mod disconnects;
mod drain;
mod intake;
mod leftover_routes;
mod overload;
pub mod predecessors;
mod refused;

// The way of messages to subscribers.
mod auto_subscribe;
mod behind;
mod common_messages;
mod delayed;
mod detour;
mod exclusive;
mod held_shares;
mod long_request;
mod mountpoint;
mod publish;
mod publish_rules;
mod retain;
mod retained;
mod rewrite;
mod routing;
mod send_retained;
mod shared;
mod subscribe;
mod subscriber;
mod system;
mod topic_memo;
mod unsubscribe;

// Sessions, on this node and on their way.
mod bridge_sessions;
pub mod client;
mod clients;
mod delivery_time;
mod endings;
mod handover;
pub(crate) mod portable;
mod registry;
mod replays;
mod session_record;
mod sessions;
mod stale_session;
mod timers;

// Changes for the disk and for other nodes.
mod persistence;
mod storage;
mod withheld;

// Callers of the broker: connections, the cluster and operators.
mod cluster_host;
mod connect;
pub mod connection;
mod inbound;
mod open;
mod operator;
mod pending_connect;

#[cfg(test)]
pub(crate) mod tests;

use std::sync::Arc;
use std::time::Instant;

pub use auto_subscribe::AutoSubscription;
use batch::Batch;
pub use capabilities::{Capabilities, ResponseTopic, ServerReference};
pub use census::Census;
pub use client::DurabilityGate;
pub use clients::{ClientSummary, Kick};
pub use connect::{ConnectProgress, Request};
pub use context::BrokerContext;
pub use disconnects::{DisconnectReason, Disconnected};
pub use drain::Whereabouts;
pub use extras::Extras;
pub use intake::Intake;
pub use limits::{Limits, RateLimits};
pub use open::{BRIDGE_CLIENTS, BRIDGE_MARK, Connected, Ending};
pub use operator::{Published, Unpublished};
pub use overload::Load;
pub use pending_connect::PendingConnect;
pub use permissions::Permissions;
pub use persistence::{
    FullSync, NotRestored, RestoredMessages, Saving, SessionsBackup, Stored, write_changes,
};
pub use refused::Refused;
pub use rewrite::RewriteRule;
pub use routing::Routing;
pub use session_record::ConnectionRecord;
pub use sessions::Sessions;
pub use shared_access::{AccessNotRestored, BansFull, UserRefused};
pub use slow_subscribers::Lag;
pub use storage::Storage;

use crate::access::{Access, AccessConfig};
use crate::cluster::Cluster;

/// The broker of one node. Each part has its own state and locks. Work for several parts at once is done here.
pub struct Broker {
    /// The limits, the cluster, the metrics and the traces.
    pub context: Arc<BrokerContext>,
    /// The permissions of clients.
    pub permissions: Permissions,
    /// The admission of further clients.
    pub intake: Intake,
    /// The subscriptions, and messages that wait.
    pub routing: Routing,
    /// All sessions of this node.
    pub sessions: Sessions,
    /// The changes for the disk and for other nodes.
    pub storage: Storage,
}

impl Broker {
    /// Creates a broker without clients, which accepts every client.
    pub fn new(limits: Limits) -> Broker {
        Broker::with_extras(limits, Extras::default())
    }

    /// Creates a broker with features beyond the specification.
    pub fn with_extras(limits: Limits, extras: Extras) -> Broker {
        let context = Arc::new(BrokerContext::new(limits));
        Broker {
            permissions: Permissions::new(context.clone(), Access::new(AccessConfig::default())),
            intake: Intake::new(context.clone()),
            routing: Routing::new(context.clone(), extras),
            sessions: Sessions::new(context.clone()),
            storage: Storage::new(context.clone()),
            context,
        }
    }

    /// Returns this broker with other users and rules.
    pub fn with_access(self, access: Access) -> Broker {
        Broker { permissions: Permissions::new(self.context.clone(), access), ..self }
    }

    /// Joins the broker to its cluster. Until then, it works alone.
    pub fn join(&self, cluster: Arc<Cluster>) {
        let _ = self.context.name.set(cluster.sets.me().name.to_string());
        // A second call is the caller's mistake and changes nothing.
        let _ = self.context.cluster.set(cluster);
    }

    /// Returns whether no client, message or will of this node can need [`Broker::handle_tick`] soon.
    pub fn is_idle(&self) -> bool {
        self.sessions.registry.len() == 0
            && self.sessions.orphaned_wills.are_over()
            && self.routing.delayed.len() == 0
    }

    /// Does the work that is due. Call this about ten times a second, or every half second if the broker is
    /// [idle](Broker::is_idle).
    pub fn handle_tick(&self, now: Instant) {
        let mut batch = Batch::new(now);
        self.routing.tidy_retained(now);
        self.context.tracer.tidy(now);
        self.context.top_topics.tidy(now);
        self.permissions.tidy_access(now);
        self.permissions.apply_users();
        self.publish_orphaned_wills(&mut batch);
        self.handle_timers(&mut batch);
        self.end_lost_exclusive(now);
        self.reassign_held_shares(&mut batch);
        self.publish_delayed(&mut batch);
        self.publish_system(&mut batch);
        batch.flush();
        batch.report(&self.context.metrics);
    }
}
