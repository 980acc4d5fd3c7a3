//! Joins sessions, router and cluster. The effects of a packet are decided here, and nowhere else.
//!
//! For example, a sensor on node A publishes to `farm/temp`. `connection` takes the packet, `auth` allows it, and
//! `publish` finds the subscribers. `delivery` gives the message to those on A, and the cluster forwards it to node B.
//!
//! All functions are synchronous, and run on the task that causes the work: that of a connection, a link or a timer.
//! The broker knows no sockets and starts no tasks. Only a connect may have to wait, and then its connection polls it.
//!
//! A module uses only those below it in this table, and a test checks that.
//!
//! | module | part | job |
//! |---|---|---|
//! | `host`, [`connection`] | | pass the calls of the cluster and of connections to the parts |
//! | `edges` | `EdgeLinks` | holds the connections of edges to their grants |
//! | `backlogs` | `BacklogBudgetEnforcer` | keeps backlogs within their budgets, and reports losses |
//! | `backup` | `BackupImporter` | writes and takes backups |
//! | `connect` | `ClientAdmission`, `ClientConnector` | accepts or refuses connections, and opens and closes them |
//! | `handover` | `SessionInstaller`, `OutgoingHandovers` | takes sessions from other nodes, disks and replicas, and gives them to other nodes |
//! | `subscribe` | `SubscriptionManager` | adds and ends subscriptions |
//! | `endings` | `SessionTerminator` | ends sessions |
//! | `system` | `SystemTopics`, `BrokerGaugeCollector` | publishes numbers and events below `$SYS` |
//! | `publish` | `PublishPipeline` | takes a new message to its subscribers |
//! | `shared` | `ShareGroups` | gives each message of a shared subscription to one member |
//! | `queues` | `JobQueues` | lends each job of a queue to one worker, until it is done or a dead letter |
//! | `histories` | `Histories` | records publishes, ends old records, and gives records to their readers |
//! | `delivery` | `Deliverer`, `MissedRetainedResender` | gives a client its copy of a message, and the last retained one after a partition |
//! | `rules` | `RuleRunner` | makes rows of messages and events, and keeps them for the sinks |
//! | `persistence` | `BrokerStorage` | collects changes for the disk and the keeper, and has the replicas of other nodes |
//! | `delayed`, `retained` | `DelayedMessages`, `RetainedMessages` | keep these messages |
//! | `routing` | `Routing` | changes the routes of subscriptions |
//! | `auth` | `ClientAccessControl` | decides about clients by users, rules and bans |
//! | `tables` | `ClusterTables` | has the replicated tables: users, bans, operators, edges, invitations and the configuration |
//! | `sessions` | `Sessions` | has the sessions of this node, and their timers |
//! | `context` | `BrokerContext` | has what all parts use: limits, cluster, blocks, metrics and traces |
//! | `client` | | has one session behind its lock, and writes its output |
//! | `record` | | has the data of a session, and its stored forms |
//! | `settings` | | has the limits and the optional features |
//! | `naming` | | has the rules for topics |

pub mod auth;
mod backlogs;
mod backup;
pub mod client;
pub mod connect;
pub mod connection;
pub mod context;
mod delayed;
mod delivery;
mod edges;
mod endings;
pub mod handover;
mod histories;
mod host;
mod naming;
mod persistence;
pub mod publish;
mod queues;
pub(crate) mod record;
pub mod retained;
mod routing;
mod rules;
pub mod sessions;
mod settings;
pub mod shared;
pub mod subscribe;
mod system;
mod tables;
#[cfg(test)]
pub(crate) mod tests;

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Instant;

use rumormq_access::{AccessConfig, AccessControl};
use rumormq_custody::NodePhase;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_router::Router;
use rumormq_storage::store::{StateFile, StoreError};

use crate::cluster::Cluster;
use crate::cluster::host::Host;
pub use auth::{ClientAccessControl, ConnectRefused};
use backlogs::BacklogBudgetEnforcer;
use backup::BackupImporter;
pub use backup::{
    OtherBrokerSession, RestoreSkipReason, RestoredMessages, SessionsBackup, backup_session_start_time,
    retained_backup,
};
use client::Subscriber;
pub use client::{ClientBacklogLag, ClientSummary, DurabilityGate};
use connect::ClientConnector;
pub use connect::{
    AcceptedConnection, BRIDGE_CLUSTER_PROPERTY, BRIDGE_KEEP_ORDER_PROPERTY, ClientAdmission,
    ClientDrainState, ConnectProgress, ConnectRequest, ConnectionEnding, EDGE_COMPRESSION_PROPERTY,
    EDGE_GRANT_PROPERTY, EDGE_URGENT_SESSION_PROPERTY, PendingConnect, ProcessLoadSample,
    asks_for_compression,
};
use context::FlushAndMetricsBatch;
pub use context::{BrokerContext, DisconnectReason, Disconnected, Incident, IncidentKind};
pub use delayed::DelayedMessages;
use delivery::Deliverer;
pub use edges::{EdgeLink, EdgeLinks};
pub use endings::Kick;
use endings::SessionTerminator;
use handover::{OutgoingHandovers, SessionInstaller};
pub use histories::{Histories, HistoryReader, HistorySize, ReplayOutcome};
use host::ClusterHost;
use naming::TopicRewriteRules;
pub use naming::{
    BRIDGE_CLIENT_ID_PREFIX, EDGE_CONTROL_TOPIC, RewriteRule, bridge_state_name, edge_status_topic,
};
pub(crate) use persistence::AccessDecisions;
use persistence::RestoredEntryCounts;
pub use persistence::{
    AfterSaveActions, BrokerStorage, CollectedSaveBatch, ReplicaFullSync, SaveBatchWaiters,
    append_body_blocks_for_keeper, as_delivery_progress, encode_changes_for_keeper,
};
use publish::PublishPipeline;
pub use publish::{DetailedPublishError, Published, RouteBarrier, TopicResolver, Unpublished};
pub use queues::{InspectedJob, JobQueues, LocalQueueStats};
pub use record::ConnectionRecord;
pub use retained::RetainedMessages;
pub use routing::Routing;
use rules::RuleRunner;
pub use rules::StoredRow;
pub use sessions::Sessions;
pub use settings::{
    AutoSubscription, Capabilities, Extras, Limits, OverlappingSubscriptions, QueueConfig,
    QueueFilterAndLimits, RateLimits, ResponseTopic, ServerReference, is_too_large_for_links,
};
pub use shared::ShareGroups;
use subscribe::SubscriptionManager;
pub use system::BrokerGauges;
use system::{BrokerGaugeCollector, SystemTopics};
pub use tables::{
    AddEdgeError, BackupKeyKind, BansFull, ClusterConfigRevision, ClusterTables, EdgeRights,
    InvitationRecord, UnrevokedEdge, UserEdit, UserEditError, UserOrBanRestoreError, UserRefused, UserRights,
};

/// The broker of one node. It only composes its parts. Each part has private state, and uses only parts before it.
pub struct Broker {
    /// The limits, the cluster, the metrics and the traces.
    pub context: Arc<BrokerContext>,
    /// The subscribers of this node, and the routes to others.
    pub router: Arc<Router<Subscriber>>,
    /// All sessions of this node.
    pub sessions: Arc<Sessions>,
    /// The tables that are replicated to all nodes, such as users and bans.
    pub tables: Arc<ClusterTables>,
    pub permissions: Arc<ClientAccessControl>,
    /// Adds and removes the routes for this node's subscriptions.
    pub routing: Arc<Routing>,
    pub retained: Arc<RetainedMessages>,
    /// The microseconds by which the cluster's time had moved at the last tick.
    followed_move_us: AtomicI64,
    pub delayed: Arc<DelayedMessages>,
    /// Collects changes for the disk and the keeper, and holds the replicas of other nodes.
    pub storage: Arc<BrokerStorage>,
    /// Runs the SQL rules, and has the backlogs of their sinks.
    pub rules: Arc<RuleRunner>,
    /// Puts messages into the sessions of subscribers.
    pub delivery: Arc<Deliverer>,
    corrector: delivery::MissedRetainedResender,
    /// The recorded publishes.
    pub histories: Arc<Histories>,
    /// The declared queues.
    pub queues: Arc<JobQueues>,
    /// The groups of shared subscriptions.
    pub shares: Arc<ShareGroups>,
    /// Applies mountpoints, delays and rewrite rules to the topics of publishes.
    pub topics: Arc<TopicResolver>,
    /// Holds publishes back while this node lacks routes of a peer.
    pub route_barrier: Arc<RouteBarrier>,
    /// Takes new messages to their subscribers.
    pub publishing: Arc<PublishPipeline>,
    /// Counts sessions, subscriptions and messages.
    pub census: Arc<BrokerGaugeCollector>,
    /// The topics below `$SYS`.
    pub system: Arc<SystemTopics>,
    /// Ends sessions, and publishes their wills.
    pub endings: Arc<SessionTerminator>,
    /// Adds and ends subscriptions.
    pub subscriptions: Arc<SubscriptionManager>,
    /// Installs sessions that come from another node, the disk, a replica or a backup.
    pub installer: Arc<SessionInstaller>,
    /// Gives up sessions that move to other nodes.
    pub departures: Arc<OutgoingHandovers>,
    /// Decides whether the node accepts further clients.
    pub intake: Arc<ClientAdmission>,
    /// Opens and closes the connections of clients.
    pub connector: Arc<ClientConnector>,
    /// Sessions and messages from backups.
    pub imports: Arc<BackupImporter>,
    /// Keeps the backlogs within their budgets of memory and disk.
    pub budgets: Arc<BacklogBudgetEnforcer>,
    /// The links to edges, and to the hub.
    pub edges: EdgeLinks,
}

impl Broker {
    /// Creates a broker without clients, which accepts every client.
    pub fn new(limits: Limits) -> Broker {
        Broker::with_extras(limits, Extras::default())
    }

    /// Creates a broker with features beyond the specification.
    pub fn with_extras(limits: Limits, extras: Extras) -> Broker {
        Broker::with_access(limits, extras, AccessControl::new(AccessConfig::default()))
    }

    /// Creates a broker with users and access rules.
    pub fn with_access(limits: Limits, mut extras: Extras, access: AccessControl) -> Broker {
        let rewrite = Arc::new(TopicRewriteRules::new(std::mem::take(&mut extras.rewrite)));
        let context = Arc::new(BrokerContext::new(limits));
        let router = Arc::new(Router::new());
        let sessions = Arc::new(Sessions::new(context.clone()));
        let tables = Arc::new(ClusterTables::new(context.clone()));
        let permissions =
            Arc::new(ClientAccessControl::new(context.clone(), sessions.clone(), tables.clone(), access));
        let routing = Arc::new(Routing::new(
            context.clone(),
            permissions.clone(),
            router.clone(),
            rewrite.clone(),
            extras.clone(),
        ));
        let retained = Arc::new(RetainedMessages::new(context.clone()));
        let delayed = Arc::new(DelayedMessages::new(
            extras.max_delayed_messages,
            extras.max_delayed_bytes,
            &context.metrics,
        ));
        let storage = Arc::new(BrokerStorage::new(
            context.clone(),
            router.clone(),
            sessions.clone(),
            routing.clone(),
            delayed.clone(),
        ));
        let rules =
            Arc::new(RuleRunner::new(context.clone(), router.clone(), storage.clone(), retained.clone()));
        let delivery = Arc::new(Deliverer::new(
            context.clone(),
            permissions.clone(),
            routing.clone(),
            retained.clone(),
            rules.clone(),
        ));
        let histories =
            Arc::new(Histories::new(context.clone(), router.clone(), storage.clone(), delivery.clone()));
        let queues = Arc::new(JobQueues::new(
            context.clone(),
            permissions.clone(),
            storage.clone(),
            delivery.clone(),
            router.clone(),
        ));
        let shares = Arc::new(ShareGroups::new(
            context.clone(),
            queues.clone(),
            storage.clone(),
            delivery.clone(),
            router.clone(),
        ));
        let topics = Arc::new(TopicResolver::new(
            context.clone(),
            routing.clone(),
            rewrite.clone(),
            extras.max_delayed_messages > 0,
            extras.sparkplug_aware,
        ));
        let route_barrier = Arc::new(RouteBarrier::new(context.clone()));
        let publishing = Arc::new(PublishPipeline::new(
            context.clone(),
            router.clone(),
            permissions.clone(),
            topics.clone(),
            retained.clone(),
            delayed.clone(),
            storage.clone(),
            rules.clone(),
            histories.clone(),
            delivery.clone(),
            shares.clone(),
            route_barrier.clone(),
        ));
        let census = Arc::new(BrokerGaugeCollector::new(
            context.clone(),
            router.clone(),
            sessions.clone(),
            permissions.clone(),
            retained.clone(),
            delayed.clone(),
            storage.clone(),
        ));
        let system = Arc::new(SystemTopics::new(
            context.clone(),
            router.clone(),
            sessions.clone(),
            rules.clone(),
            delivery.clone(),
            publishing.clone(),
            census.clone(),
            extras.sys_interval,
        ));
        let endings = Arc::new(SessionTerminator::new(
            context.clone(),
            sessions.clone(),
            routing.clone(),
            shares.clone(),
            publishing.clone(),
        ));
        let subscriptions = Arc::new(SubscriptionManager::new(
            context.clone(),
            topics.clone(),
            sessions.clone(),
            permissions.clone(),
            routing.clone(),
            retained.clone(),
            shares.clone(),
            system.clone(),
            histories.clone(),
        ));
        let installer = Arc::new(SessionInstaller::new(
            context.clone(),
            sessions.clone(),
            permissions.clone(),
            routing.clone(),
            storage.clone(),
            delivery.clone(),
            shares.clone(),
            system.clone(),
            endings.clone(),
            subscriptions.clone(),
        ));
        let departures = Arc::new(OutgoingHandovers::new(
            context.clone(),
            sessions.clone(),
            routing.clone(),
            shares.clone(),
            publishing.clone(),
            endings.clone(),
        ));
        let intake = Arc::new(ClientAdmission::new(context.clone(), sessions.clone()));
        let connector = Arc::new(ClientConnector::new(
            context.clone(),
            sessions.clone(),
            permissions.clone(),
            topics.clone(),
            storage.clone(),
            delivery.clone(),
            shares.clone(),
            publishing.clone(),
            system.clone(),
            endings.clone(),
            subscriptions.clone(),
            intake.clone(),
        ));
        let imports = Arc::new(BackupImporter::new(
            context.clone(),
            sessions.clone(),
            retained.clone(),
            delivery.clone(),
            shares.clone(),
            installer.clone(),
        ));
        let budgets = Arc::new(BacklogBudgetEnforcer::new(
            context.clone(),
            sessions.clone(),
            storage.clone(),
            shares.clone(),
            histories.clone(),
        ));
        Broker {
            followed_move_us: AtomicI64::new(rumormq_machine::clock::moved_us()),
            corrector: delivery::MissedRetainedResender::new(router.clone(), delivery.clone()),
            edges: EdgeLinks::new(context.clone(), permissions.clone(), retained.clone()),
            context,
            router,
            sessions,
            tables,
            permissions,
            routing,
            retained,
            delayed,
            storage,
            rules,
            delivery,
            histories,
            queues,
            shares,
            topics,
            route_barrier,
            publishing,
            census,
            system,
            endings,
            subscriptions,
            installer,
            departures,
            intake,
            connector,
            imports,
            budgets,
        }
    }

    /// Joins the broker to its cluster. Until then, it works alone.
    pub fn join(&self, cluster: Arc<Cluster>) {
        self.storage.sleepers.join(&cluster);
        self.context.join(cluster);
    }

    /// Sets the topics that are `urgent` and `latest_only` from now on. The broker must have joined its cluster.
    pub fn replace_topic_classes(&self, urgent: &[TopicFilter], latest_only: &[TopicFilter]) {
        self.context.cluster().inspect(|cluster| cluster.streams.replace_urgent_topics(urgent));
        self.context.blocks.latest_only.filters.replace(latest_only);
    }

    /// Returns whether any topic is `urgent`.
    pub fn has_urgent_topics(&self) -> bool {
        self.context.cluster().is_some_and(|cluster| cluster.streams.has_urgent_topics())
    }

    /// Restores the state that an earlier incarnation has saved. See `BrokerStorage::restore`.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn restore(
        &self,
        state: &Arc<StateFile>,
        configure: impl FnOnce(),
    ) -> Result<RestoredEntryCounts, StoreError> {
        let configure = || {
            // Discard the pending changes of user rights: each session gets the current rights when it is restored.
            self.tables.take_changed_rights();
            configure();
        };
        self.storage.restore(state, configure, &|session| self.installer.restore_session(session))
    }

    /// Returns whether [`Broker::handle_tick`] may have work before `until`, even without activity.
    pub fn has_work_before(&self, until: Instant) -> bool {
        self.sessions.has_due_timer(until)
            || self.corrector.has_work(until)
            || self.system.is_due(until)
            || self.storage.has_orphaned_wills()
            || self.delayed.len() > 0
            || self.queues.is_in_use()
            || self.shares.has_groups_to_rebalance()
    }

    /// Does the work that is due. Call this about ten times a second, or every half second if the broker is
    /// [idle](Broker::is_idle).
    pub fn handle_tick(&self, now: Instant) {
        let mut batch = FlushAndMetricsBatch::new(now);
        self.follow_time();
        self.retained.tidy(now);
        self.context.tracer.tidy(now);
        self.context.top_topics.tidy(now);
        self.tables.handle_tick(now);
        self.permissions.apply_users();
        self.edges.handle_tick();
        self.storage.publish_orphaned_wills(now, |id, claim, will| {
            self.publishing.publish_orphaned_will(id, claim, will, &mut batch)
        });
        self.endings.handle_timers(&mut batch);
        self.subscriptions.end_lost_exclusive(now);
        if self.context.phase() >= NodePhase::Serving {
            self.corrector.handle_tick(&mut batch);
            self.shares.run_due_offline_member_searches(&mut batch);
            self.shares.rebalance(&mut batch);
            self.histories.delete_records_past_retention();
        }
        self.queues.handle_tick();
        self.publishing.publish_delayed(&mut batch);
        self.system.publish_due_sys_values(&mut batch);
        batch.finish(&self.context.metrics);
        batch.end_turn();
        self.budgets.enforce_budgets(now);
    }

    /// Sets the deadlines again that are stored as times, if the cluster's time was set or a downtime has become known.
    fn follow_time(&self) {
        let (moved_us, downtime) =
            (rumormq_machine::clock::moved_us(), self.context.blocks.clock.take_late_downtime());
        if self.followed_move_us.swap(moved_us, Ordering::Relaxed) == moved_us && downtime.is_none() {
            return;
        }
        self.context.blocks.clock.steps();
        self.tables.reapply_bans();
        self.sessions.reset_token_timers();
        if let Some(downtime) = downtime {
            self.retained.reset_expiries();
            self.budgets.drop_expired_in(downtime);
        }
    }

    /// Returns the interface through which the cluster calls this broker.
    pub fn cluster_host(self: &Arc<Self>) -> Arc<dyn Host> {
        Arc::new(ClusterHost(Arc::downgrade(self)))
    }
}
