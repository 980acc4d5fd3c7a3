//! Joins sessions, router and cluster. The effects of a packet are decided here, and nowhere else.
//!
//! All functions are synchronous, and run on the task that causes the work: that of a connection, a link or a timer.
//! The broker knows no sockets and starts no tasks. Only a connect may have to wait, and then its connection polls it.
//!
//! | folder | state | job |
//! |---|---|---|
//! | [`connect`] | [`Intake`] | accepts or refuses connections, and opens and closes them |
//! | [`auth`] | [`Permissions`] | decides about clients by users, rules and bans |
//! | [`publish`] | [`TopicResolver`], [`Delayed`], [`RouteBarrier`] | takes a message to its subscribers |
//! | [`subscribe`] | [`Routing`] | adds and removes subscriptions |
//! | [`shared`] | [`ShareGroups`] | gives each message of a shared subscription to one member |
//! | [`retained`] | [`RetainedMessages`] | keeps retained messages, and sends them to new subscriptions |
//! | `rules` | [`RuleState`], in [`BrokerContext`] | makes rows of messages and events, and keeps them for the sinks |
//! | [`sessions`] | [`Sessions`] | has the sessions of this node, and their timers |
//! | [`client`] | [`client::Client`] | has one session behind its lock, and writes its output |
//! | `backlogs` | in [`BrokerContext`] | keeps the queues of sessions within the budgets, and mostly out of memory |
//! | [`handover`] | | gives sessions to other nodes, and takes them from there |
//! | [`persistence`] | [`Storage`] | collects changes for the disk and for other nodes |
//! | [`observe`] | in [`BrokerContext`] | has the metrics, the traces and `$SYS` |
//!
//! Connections call the broker through [`connection`], and the cluster through `cluster_host`.

pub mod auth;
mod backlogs;
pub mod batch;
pub mod client;
mod cluster_host;
pub mod connect;
pub mod connection;
mod context;
mod extras;
pub mod handover;
mod limits;
pub mod observe;
pub mod persistence;
pub mod publish;
pub mod retained;
mod rules;
pub mod sessions;
pub mod shared;
pub mod subscribe;
#[cfg(test)]
pub(crate) mod tests;

use std::sync::Arc;
use std::time::Instant;

pub use auth::{AccessNotRestored, BansFull, Permissions, Revision, UserRefused};
use batch::Batch;
pub use client::DurabilityGate;
pub use connect::{
    BRIDGE_CLIENTS, BRIDGE_MARK, Capabilities, ConnectProgress, Connected, Ending, Intake, KEEP_ORDER, Load,
    PendingConnect, Refused, Request, ResponseTopic, ServerReference, Whereabouts,
};
pub use context::BrokerContext;
pub use extras::Extras;
pub use limits::{Limits, RateLimits};
pub use observe::{Census, DisconnectReason, Disconnected, Incident, IncidentKind, Lag};
pub use persistence::{
    FullSync, NotRestored, RestoredMessages, Saving, SessionsBackup, Storage, Stored, Waiting, write_blocks,
    write_changes,
};
pub use publish::{Delayed, NotPublished, Published, RewriteRule, RouteBarrier, TopicResolver, Unpublished};
use publish::{Rewrite, Subscriber};
pub use retained::RetainedMessages;
pub use rules::{RuleState, StoredRow};
pub use sessions::{ClientSummary, ConnectionRecord, Kick, Sessions};
pub use shared::ShareGroups;
pub use subscribe::{AutoSubscription, Routing};

use crate::access::{Access, AccessConfig};
use crate::cluster::Cluster;
use crate::router::Router;

/// The broker of one node. Each part has its own state and locks. Work for several parts at once is done here.
pub struct Broker {
    /// The limits, the cluster, the metrics and the traces.
    pub context: Arc<BrokerContext>,
    /// The permissions of clients.
    pub permissions: Permissions,
    /// The admission of further clients.
    pub intake: Intake,
    /// The subscribers of this node, and the routes to others.
    pub router: Arc<Router<Subscriber>>,
    /// The changes of the routes for this node's subscriptions.
    pub routing: Routing,
    /// The groups of shared subscriptions.
    pub shares: ShareGroups,
    /// The rules for the topics of publishes.
    pub topics: TopicResolver,
    /// The retained messages.
    pub retained: RetainedMessages,
    /// The delayed messages.
    pub delayed: Delayed,
    /// The publishes that wait for routes.
    pub route_barrier: RouteBarrier,
    system: observe::SystemTopics,
    message_interner: handover::MessageInterner,
    budget_watch: backlogs::BudgetWatch,
    imports: persistence::Imports,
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
    pub fn with_extras(limits: Limits, mut extras: Extras) -> Broker {
        let context = Arc::new(BrokerContext::new(limits));
        let (router, sessions) = (Arc::new(Router::new()), Sessions::new(context.clone()));
        let rewrite = Arc::new(Rewrite::new(std::mem::take(&mut extras.rewrite)));
        Broker {
            permissions: Permissions::new(context.clone(), Access::new(AccessConfig::default())),
            intake: Intake::new(context.clone()),
            shares: ShareGroups::new(context.clone(), router.clone()),
            topics: TopicResolver::new(context.clone(), rewrite.clone(), extras.max_delayed_messages > 0),
            retained: RetainedMessages::new(context.clone()),
            delayed: Delayed::new(extras.max_delayed_messages, extras.max_delayed_bytes, &context.metrics),
            route_barrier: RouteBarrier::new(context.clone()),
            system: observe::SystemTopics::new(extras.sys_interval),
            message_interner: Default::default(),
            budget_watch: Default::default(),
            imports: persistence::Imports::default(),
            routing: Routing::new(context.clone(), router.clone(), rewrite, extras),
            router,
            storage: Storage::new(context.clone(), &sessions.registry),
            sessions,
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
            && self.delayed.len() == 0
    }

    /// Does the work that is due. Call this about ten times a second, or every half second if the broker is
    /// [idle](Broker::is_idle).
    pub fn handle_tick(&self, now: Instant) {
        let mut batch = Batch::new(now);
        self.retained.tidy(now);
        self.context.tracer.tidy(now);
        self.context.top_topics.tidy(now);
        self.permissions.tidy_access(now);
        self.permissions.apply_users();
        self.publish_orphaned_wills(&mut batch);
        self.handle_timers(&mut batch);
        self.end_lost_exclusive(now);
        if !self.context.is_returning() {
            self.reassign_held_shares(&mut batch);
        }
        self.publish_delayed(&mut batch);
        self.publish_system(&mut batch);
        batch.finish(&self.context.metrics);
        batch.end_turn();
        self.review_backlogs(now);
    }
}
