//! Runs a node in a program: starts the listeners, the broker and its cluster, and stops them.

mod addressing;
mod authentication;
mod backlogs;
mod backup;
mod backup_transfer;
mod blocking;
mod budget;
mod clients;
mod configuration;
mod departure;
mod drain;
mod histories;
mod identity_file;
mod inspection;
mod joining;
mod listeners;
mod members;
mod metrics;
mod paging;
mod preflight;
mod requests;
mod saver;
mod sinks;
mod slow;
mod sorted_pages;
mod spread;
mod stats;
mod subscription;
mod tls_files;
mod view;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_access::AccessControl;
use rumormq_gossip::seal::{ClusterKeys, Cookie, KeyError};
use rumormq_gossip::{IncarnationId, LaneLimits, NodeName};
use rumormq_storage::backlog::BlockStore;
use tokio::task::JoinHandle;

use crate::admin::view::{InvitationRequest, NewInvitationView};
use crate::admin::{ApiOperations, Guard, HttpServer, NodeView, RunningHttpServer};
use crate::bridge::{BridgeSetupError, Bridges};
use crate::broker::client::BrokerCloseReason;
use crate::broker::{Broker, Limits, ProcessLoadSample};
pub use crate::broker::{Published, Unpublished};
use rumormq_machine::wakeups::WAITING_JOB_TICK_EVERY;
use rumormq_machine::{clock, spawn, spawn_blocking};
use rumormq_network::setup::{
    ClusterSockets, LinkTls, LinkTlsError, NameTaken, NetworkConfig, SecretsError, SiteConfig,
    SiteHandshakeSettings,
};
use rumormq_stream::ForwardLimits;

use crate::cluster::custody::replicas::ReplicaScope;
use crate::cluster::observe::{EventSubject, NewClusterEvent};
use crate::cluster::{Cluster, ClusterConfig};
use crate::config::{Config, ConfigError, HostPort, SETTINGS};
use crate::edge::{self, Uplink};
pub use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::Topic;
use rumormq_storage::store::{Fsync, StoreError, StoredIdentity};

use crate::net::tls::ListenerTlsFileError;
use crate::net::{ConnectionAdmission, TrustedProxies};
use crate::sink::Sinks;
use addressing::OwnAddresses;
use authentication::AuthenticationServices;
use configuration::{BridgePlacement, ConfigApplier};
use departure::{DrainPlan, NodeShutdownState};
use drain::DrainDriver;
use identity_file::{IdentityWriter, StartIdentity};
use inspection::{AuditWriter, ConsoleInspector, InspectedNodeParts};
#[cfg(any(test, fuzzing))]
pub(crate) use joining::fuzz as fuzz_invitation;
use joining::{CookieRotationCoordinator, Cookies, Inviter};
use listeners::TlsByListener;
use saver::{PersistenceDirectory, PersistenceHandle};
pub use subscription::{SubscribeError, Subscription};
use tls_files::TlsFilesInUse;
use view::NodeApiBackend;

// For the command and the tests.
#[doc(hidden)]
pub use self::{inspection::AUDIT_LOG_TARGET, preflight::unusable_files, tls_files::tls_paths};

/// The reason why a node does not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The configuration cannot be used.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The address of a listener cannot be bound.
    #[error("cannot listen on {address} ({listener}): {error}; {}", bind_advice(listener, error))]
    Bind {
        /// The name of the listener.
        listener: &'static str,
        /// The address to listen on.
        address: SocketAddr,
        /// The error of the operating system.
        error: io::Error,
    },
    /// The data directory cannot be used.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// No keys can be derived from the cookie.
    #[error("cannot derive keys from the cookie: {0}")]
    Keys(#[from] KeyError),
    /// The certificates and keys for clients cannot be used.
    #[error(transparent)]
    Tls(#[from] ListenerTlsFileError),
    /// The certificates and keys of a table `[[listener]]` cannot be used.
    #[error("[[listener]] {listener}: {error}")]
    ListenerTls {
        /// The name of the listener.
        listener: String,
        /// The error.
        error: Box<ListenerTlsFileError>,
    },
    /// The certificates and keys for other nodes cannot be used.
    #[error(transparent)]
    LinkTls(#[from] LinkTlsError),
    /// A bridge cannot be set up.
    #[error(transparent)]
    Bridge(#[from] BridgeSetupError),
    /// Another node has the same name.
    #[error(transparent)]
    NameTaken(#[from] NameTaken),
    /// The membership cannot start.
    #[error(transparent)]
    Membership(#[from] rumormq_gossip::chitchat::StartError),
}

impl StartError {
    /// Returns whether the operator must change the configuration.
    pub fn is_usage(&self) -> bool {
        match self {
            StartError::Config(_)
            | StartError::Tls(_)
            | StartError::ListenerTls { .. }
            | StartError::LinkTls(_)
            | StartError::Bridge(_)
            | StartError::NameTaken(_) => true,
            StartError::Store(error) => error.is_usage(),
            StartError::Bind { .. } | StartError::Keys(_) | StartError::Membership(_) => false,
        }
    }
}

fn bind_advice(listener: &str, error: &io::Error) -> String {
    let setting = match SETTINGS.iter().find(|setting| setting.name == listener) {
        Some(setting) => setting.flag(),
        None => format!("[[listener]] {listener}"),
    };
    match error.kind() {
        io::ErrorKind::AddrInUse => {
            format!("stop what uses the port (`ss -lntup` shows it), or give another {setting} ADDR")
        }
        io::ErrorKind::AddrNotAvailable => {
            format!("the machine has no such address: give {setting} one that `ip address` shows, or 0.0.0.0")
        }
        io::ErrorKind::PermissionDenied => {
            format!(
                "ports below 1024 are for root: give {setting} a higher one, or the process CAP_NET_BIND_SERVICE"
            )
        }
        _ => format!("give another {setting} ADDR"),
    }
}

/// The reason why a node keeps its previous settings.
#[derive(Debug, thiserror::Error)]
pub enum ReloadError {
    /// The node would not start with the new settings.
    #[error(transparent)]
    Start(#[from] StartError),
    /// The change needs a restart.
    #[error(transparent)]
    Secrets(#[from] SecretsError),
    /// Reading the files failed unexpectedly.
    #[error("reading the files has panicked")]
    Panicked,
}

impl From<ConfigError> for ReloadError {
    fn from(error: ConfigError) -> ReloadError {
        StartError::from(error).into()
    }
}

impl From<ListenerTlsFileError> for ReloadError {
    fn from(error: ListenerTlsFileError) -> ReloadError {
        StartError::from(error).into()
    }
}

/// Time between two calls of the broker's periodic work.
const BROKER_TICK_EVERY: Duration = Duration::from_millis(100);
/// Time for telling clients that the node stops.
const SHUTDOWN_DISCONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Time for giving a keeper all that a node has which stops.
const SHUTDOWN_HANDOVER_TIMEOUT: Duration = Duration::from_secs(20);
/// Longest time in which a node that leaves completes its replica, which may cross a thin WAN link.
const LEAVE_REPLICATION_TIMEOUT: Duration = Duration::from_secs(600);

/// A running node. If it is dropped without [`Node::stop`], it ends like a crash.
pub struct Node {
    name: NodeName,
    /// The listeners for clients, each with its name and its address. The first one is MQTT over plain TCP.
    listeners: Vec<(&'static str, SocketAddr)>,
    /// The lock lets only one reload run at a time.
    reloading: tokio::sync::Mutex<()>,
    configuration: Arc<ConfigApplier>,
    placement: Arc<BridgePlacement>,
    guard: Guard,
    tls: TlsByListener,
    http: SocketAddr,
    https: Option<SocketAddr>,
    audit: Arc<AuditWriter>,
    http_server: RunningHttpServer,
    cluster_addr: SocketAddr,
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
    view: Arc<NodeApiBackend>,
    departure: Arc<NodeShutdownState>,
    drain: JoinHandle<()>,
    listening: Vec<JoinHandle<()>>,
    bridges: Bridges,
    sinks: Arc<Sinks>,
    cookies: Arc<Cookies>,
    identity_writer: Option<IdentityWriter>,
    saver: Option<PersistenceHandle>,
    tasks: Vec<JoinHandle<()>>,
}

impl Node {
    /// Starts a node. Returns when clients may connect: the node has the state of a reachable peer, or has waited
    /// `join_grace` for one. A new node with `join` or an invitation waits without a limit until it has its cluster's state.
    pub async fn start(config: Config) -> Result<Node, StartError> {
        Node::start_and_report_http(config, &mut |_| ()).await
    }
}

#[doc(hidden)]
impl Node {
    /// Like [`Node::start`]. Calls `report_http` with the address of the HTTP API as soon as that answers.
    pub async fn start_and_report_http(
        mut config: Config,
        report_http: &mut (dyn FnMut(SocketAddr) + Send),
    ) -> Result<Node, StartError> {
        config.validate()?;
        preflight::check_sinks(&config)?;
        let enrolled = Box::pin(joining::enrol(&mut config)).await?;
        let name = config.node_name()?;
        let bind =
            |listener: &'static str, address| move |error| StartError::Bind { listener, address, error };
        let tls_files = TlsFilesInUse::read(&config);
        let tls = TlsByListener::new(TlsByListener::read(&config)?);
        let clients = listeners::bind(&config, &tls)?;
        let mut http = HttpServer::bind(config.http).await.map_err(bind("http", config.http))?;
        let https = config
            .https
            .zip(tls.of_api())
            .map(|(address, tls)| http.bind_secure(address, tls).map_err(bind("https", address)));
        let https = https.transpose()?;
        let endpoint = ClusterSockets::bind(config.cluster).map_err(bind("cluster", config.cluster))?;
        let listeners: Vec<_> = clients.iter().map(|(name, listener)| (*name, listener.address())).collect();
        let mqtt = listeners[0].1;
        let http_addr = http.local_addr().map_err(bind("http", config.http))?;
        let cluster_addr = endpoint.address();

        let own = OwnAddresses::of(&config, &name, [cluster_addr, mqtt, http_addr]).await?;
        match &config.data_dir {
            Some(dir) => {
                tracing::info!(path = %dir.display(), "the node keeps its state in this data directory")
            }
            None if config.in_memory => tracing::info!(
                "this node keeps nothing on disk: it needs --join to find its cluster again, and sessions last only as long as \
                 another node has a replica"
            ),
            None => tracing::warn!(
                "this node keeps nothing on disk, so a restart loses acknowledged messages: set data_dir, or in_memory if that is intended"
            ),
        }
        let mut start = StartIdentity::begin(&config, &name).await?;
        let hosts = own_hosts(&name, config.advertise_http.as_ref());
        let name = start.identity.node.clone();
        let authentication = AuthenticationServices::start(&config);
        let broker = Arc::new(Broker::with_access(
            config.limits.clone(),
            config.extras.clone(),
            AccessControl::new(authentication.access(&config)),
        ));
        broker.context.replace_listener_limits(listeners::limits(&config));
        let has_seeds = enrolled.seed.is_some() || !config.join.is_empty() && !config.new_cluster;
        let awaits_cluster = has_seeds && !start.identity.has_met_cluster();
        if awaits_cluster && start.identity.has_run_only_alone() {
            // Its time alone makes it no older cluster, to which the members would report their publishes as lost.
            start.identity.founded_ms = None;
        }
        let mut settings = cluster_config(&config, &start.identity, own, broker.context.blocks.clone())?;
        settings.network.awaits_cluster = awaits_cluster;
        settings.network.seeds.extend(enrolled.seed.filter(|seed| !settings.network.seeds.contains(seed)));
        if let Some(cookies) = &enrolled.cookies {
            settings.keys = Some(cookies.keys(&config.cluster_name)?);
        }
        // The other members may not know runs.
        let cluster = Cluster::new(settings, broker.cluster_host());
        broker.join(cluster.clone());
        let cookies = Cookies::new(cluster.clone(), start.dir.clone().zip(enrolled.cookies));
        let dir = start
            .dir
            .map(|dir| (dir, identity_file::register_write_error_counter(&broker.context.metrics.registry)));

        let is_prompt = config.fsync == Fsync::Always;
        broker.storage.set_qos0_retained_save_delay(if is_prompt {
            Duration::ZERO
        } else {
            config.qos0_write_interval
        });
        let scope = if config.session_copies > 1 { ReplicaScope::Sessions } else { ReplicaScope::Wills };
        let configuration = ConfigApplier::new(config.clone(), authentication, broker.clone());
        let downtime = cluster.transport.determine_downtime(scope == ReplicaScope::Sessions).await;
        let mark = Arc::new(saver::UnsyncedMark::default());
        let directory = dir.clone().map(|(dir, errors)| PersistenceDirectory {
            dir,
            fsync: config.fsync,
            mark: mark.clone(),
            errors,
            skipped: downtime.skipped,
            last_budget: start.identity.last_run.disk_budget,
        });
        let saver = PersistenceHandle::start(
            directory,
            scope,
            budget::configured_backlog_budget(&config),
            broker.clone(),
            cluster.clone(),
            configuration.clone(),
        );
        let saver = Some(saver.await?);
        if downtime.until_ms > 0 {
            broker.budgets.report_downtime_losses(downtime);
        }
        cluster.context.clock.note_restored(downtime.put_off);
        broker.histories.note_unconfirmed_downtime(downtime.unconfirmed);
        if awaits_cluster && start.identity.has_run_only_alone() {
            preflight::warn_of_own_access_decisions(&broker);
        }
        let (bridges, common_bridges, bridge_states) = Bridges::new(
            &broker,
            &config.bridge,
            &config.bridge_options,
            name.as_str(),
            &config.cluster_name,
        )?;
        let mut bridges = bridges.with_data_dir(dir.as_ref().map(|(dir, _)| dir.clone()));
        let mut own_topics = None;
        if let Some((dir, _)) = dir.clone() {
            let token = config.edge_token.clone();
            let opened =
                spawn_blocking(move || Uplink::open(token, dir)).await.map_err(|error| error.to_string());
            if let Some(uplink) = opened.flatten().map_err(BridgeSetupError::Edge)? {
                own_topics = Some(uplink.topics());
                bridges.add_uplink(uplink)?;
            }
        }
        let plan = DrainPlan { rate: config.drain_rate, grace: config.drain_grace };
        let departure = Arc::new(NodeShutdownState::new(plan));
        let (sinks, serving) = Sinks::new(broker.clone(), cluster.clone());
        configuration.start_sinks(sinks.clone());
        let placement = BridgePlacement::new(configuration.clone(), cluster.clone(), common_bridges);
        let audit = Arc::new(AuditWriter::new(broker.tables.clone()));
        let histories = histories::HistoryReadService::new(broker.clone(), cluster.clone());
        let inspector = ConsoleInspector::new(InspectedNodeParts {
            histories: histories.clone(),
            broker: broker.clone(),
            cluster: cluster.clone(),
            sinks: sinks.clone(),
            configuration: configuration.clone(),
            placement: placement.clone(),
            bridges: bridge_states,
            inviter: Inviter::start(broker.clone(), cluster.clone(), configuration.clone(), cookies.clone()),
            rotation: CookieRotationCoordinator::new(cluster.clone(), cookies.clone()),
            cookies: cookies.clone(),
            listeners: listeners
                .iter()
                .copied()
                .chain([("cluster", cluster_addr), ("http", http_addr)])
                .chain(https.map(|it| ("https", it)))
                .collect(),
            audit: audit.clone(),
        });
        let guard =
            Guard::default().with_hosts(hosts).with_counter(broker.context.metrics.http_refused.clone());
        configuration.configure(&guard);
        let view =
            Arc::new(NodeApiBackend::new(inspector.clone(), departure.clone(), tls_files, guard.clone()));
        let drain = DrainDriver {
            broker: broker.clone(),
            cluster: cluster.clone(),
            departure: departure.clone(),
            // Clients behind a proxy may not reach other nodes by their own addresses.
            names_nodes: config.trusted_proxies.is_empty(),
        };
        view.serve_requests();
        let http_server = http.spawn(view.clone(), guard.clone());
        report_http(http_addr);
        let mut tasks = vec![
            spawn(tick(broker.clone(), audit.clone())),
            spawn(serving),
            spawn(configuration.clone().follow()),
            spawn(inspector.record()),
            spawn(spread::run(broker.clone(), cluster.clone())),
            spawn(histories.clone().serve_subscribers()),
            spawn(histories.measure_peer_clock_leads()),
            spawn(paging::load_awaited_backlog_runs(broker.clone())),
            spawn(paging::dispatch_queue_jobs(broker.clone(), cluster.clone())),
            spawn(paging::dispatch_group_backlogs(broker.clone(), cluster.clone())),
            spawn({
                let broker = broker.clone();
                async move { broker.routing.run_leftover_route_cleanup().await }
            }),
        ];
        cluster.start(endpoint).await?;
        tasks.extend(enrolled.open.map(|open| spawn(open.redeem(cookies.clone()))));
        let identity_writer = dir.map(|(dir, errors)| {
            IdentityWriter::start(
                dir,
                start.identity,
                (mark, cluster.clone()),
                errors,
                &configuration.in_force().config,
            )
        });
        tokio::select! {
            biased;
            ready = cluster.transport.ready(|| cluster.sets.initial_sync_progress()) => ready?,
            never = listeners::turn_clients_away(&clients, &cluster, config.join_grace) => match never {},
        }
        tasks.extend(
            identity_writer
                .as_ref()
                .map(|it| spawn(it.record_cluster_state(broker.clone(), cluster.clone()))),
        );
        configuration.catch_up().await;
        cluster.replicas.await_recovery_and_replicas().await;
        cluster.set_time_from_readings();
        broker.permissions.apply_users();
        configuration.catch_up().await;
        preflight::warn_of_likely_config_mistakes(&configuration.in_force().config, &broker);
        view.set_ready();
        record_own_node_event(&cluster, "ready for clients");
        broker.tables.replicate_declared_queues();
        tasks.push(spawn(edge::serve_edge_links(broker.clone(), own_topics)));
        bridges.start();
        bridges.ready().await;
        tasks.push(spawn(placement.clone().run()));
        configuration.ready().await;
        let admission = ConnectionAdmission::new(broker.clone(), TrustedProxies::new(config.trusted_proxies));
        let listening =
            clients.into_iter().map(|(_, listener)| spawn(listener.run(admission.clone()))).collect();
        tracing::info!(node = %name, %mqtt, http = %http_addr, "started");
        Ok(Node {
            name,
            listeners,
            reloading: tokio::sync::Mutex::default(),
            configuration,
            placement,
            guard,
            tls,
            http: http_addr,
            https,
            audit,
            http_server,
            cluster_addr,
            broker,
            cluster,
            view,
            departure,
            drain: spawn(drain.run()),
            listening,
            bridges,
            sinks,
            cookies,
            identity_writer,
            saver,
            tasks,
        })
    }

    /// Returns the node's part of the cluster, for simulations.
    pub fn cluster(&self) -> &Arc<Cluster> {
        &self.cluster
    }

    pub async fn publish_message(&self, message: Message) -> Result<Published, Unpublished> {
        Ok(self.broker.publishing.publish_for_operator(message).await?)
    }
}

impl Node {
    /// Returns the node's name.
    pub fn name(&self) -> &NodeName {
        &self.name
    }

    /// Returns the address for MQTT clients.
    pub fn mqtt_addr(&self) -> SocketAddr {
        self.listeners[0].1
    }

    /// Returns all listeners for clients, each with its name: `mqtt`, then `mqtts`, `ws` and `wss` if they are on, and
    /// then those of the tables `[[listener]]`.
    pub fn client_listeners(&self) -> &[(&'static str, SocketAddr)] {
        &self.listeners
    }

    /// Reads the certificates and keys for clients again. Open connections keep the previous ones, and those of clients
    /// with revoked certificates end. After an error, new connections also use the previous ones.
    pub fn reload_certificates(&self) -> Result<(), ListenerTlsFileError> {
        let files = self.view.tls_files.lock().with_listeners_read_again();
        self.tls.reload()?;
        *self.view.tls_files.lock() = files;
        self.broker.permissions.enforce_revoked_certificates(self.tls.revoked());
        Ok(())
    }

    /// Returns the address for other nodes.
    pub fn cluster_addr(&self) -> SocketAddr {
        self.cluster_addr
    }

    /// Returns the address of the HTTP API.
    pub fn http_addr(&self) -> SocketAddr {
        self.http
    }

    /// Returns the address of the HTTP API with TLS, if `https` is set.
    pub fn https_addr(&self) -> Option<SocketAddr> {
        self.https
    }

    /// Returns the data that the HTTP API shows.
    pub fn view(&self) -> Arc<dyn NodeView> {
        self.view.clone()
    }

    /// Publishes a message with QoS 1, or with the highest QoS that the node's `max_qos` allows. Access rules do not
    /// apply.
    ///
    /// Returns when the message is safe: every live node with a matching subscription has it. After 10 s it returns
    /// anyway, and [`Published::acknowledged`] is false. For a retained message, another QoS or properties, pass a
    /// [`Message`] to [`NodeView::publish`].
    ///
    /// ```
    /// # use rumormq::{config::Config, node::Node};
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// let node = Node::start(Config::local("n1")?).await?;
    /// let published = node.publish("hello/world", "hi").await?;
    /// assert!(published.acknowledged && !published.matched, "nobody is subscribed");
    /// # node.stop().await;
    /// # Ok(())
    /// # }
    /// ```
    pub async fn publish(&self, topic: &str, payload: impl AsRef<[u8]>) -> Result<Published, Unpublished> {
        let topic = Topic::new(topic).map_err(|_| Unpublished::Topic)?;
        let mut message = Message::new(topic, payload);
        message.qos = message.qos.min(self.broker.context.limits().capabilities.max_qos);
        self.publish_message(message).await
    }

    /// Subscribes to a topic filter. Access rules do not apply. Returns when every live node has the route.
    ///
    /// Retained messages come first. A filter that begins with `$share/GROUP/` shares the messages with the group's
    /// other members, on any node.
    ///
    /// ```
    /// # use rumormq::{config::Config, node::Node};
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// let node = Node::start(Config::local("n1")?).await?;
    /// let mut temperatures = node.subscribe("+/temperature").await?;
    /// node.publish("kitchen/temperature", "21").await?;
    /// let message = temperatures.next().await.expect("the node runs");
    /// assert_eq!((message.topic(), &message.payload()[..]), ("kitchen/temperature", &b"21"[..]));
    /// # node.stop().await;
    /// # Ok(())
    /// # }
    /// ```
    pub async fn subscribe(&self, filter: &str) -> Result<Subscription, SubscribeError> {
        Subscription::open(&self.broker, filter).await
    }

    /// Makes an invitation, like `rumormq invite`. Write its text to the `invite_file` of the node that is to join.
    ///
    /// # Errors
    /// The reason why there is none. Only a node that was started with `new_cluster` or `invite_file`, or with a cookie, invites.
    pub async fn invite(&self, request: InvitationRequest) -> Result<NewInvitationView, String> {
        self.view.inspection().expect("a real node has an inspection").invite(request).await
    }

    /// Stops the node: tells the other nodes and the clients, and ends all tasks.
    pub async fn stop(mut self) {
        record_own_node_event(&self.cluster, "stops");
        self.announce_stop_and_disconnect(BrokerCloseReason::ShuttingDown).await;
        self.hand_over_state_to_peers(self.identity_writer.is_some()).await;
        self.stop_keeping_state().await;
    }

    /// Ends a node that has handed on what it has, and keeps its state.
    async fn stop_keeping_state(mut self) {
        if self.broker.delayed.len() == 0 {
            self.broker.budgets.report_stop_if_no_backlog();
        }
        self.cluster.transport.stop_membership().await;
        // That has taken a moment, in which further sessions may have begun to move.
        self.finish_moves_and_replicate(self.shutdown_step_deadline()).await;
        self.cluster
            .replicas
            .wait_until_peers_have_blocks(
                self.identity_writer.as_ref().map(|_| self.shutdown_step_deadline()),
            )
            .await;
        self.cluster.flush_wan_links().await;
        self.cluster.transport.close().await;
        if let Some(saver) = self.saver.take() {
            saver.stop().await;
        }
        if let Some(identity_writer) = self.identity_writer.take() {
            identity_writer.stop().await;
        }
        self.http_server.stop().await;
        tracing::info!(node = %self.name, "stopped");
    }

    /// Resolves when an HTTP request asks the node to leave its cluster. If the request asks for a drain first, it
    /// resolves after that. Then call [`Node::leave`].
    pub async fn asked_to_leave(&self) {
        self.departure.wait_for_leave_request().await;
    }

    /// Leaves the cluster for good, and ends the node. The other nodes drop what they know of this node as soon as they
    /// hear of it. If it is started again, it is a new member that knows no other node. If the node was to be drained
    /// while all others left as well, it stops instead, because one node must keep the data of the cluster. So does a node whose
    /// earlier sessions may be only on an unreachable keeper, and one that reaches none of the other members.
    pub async fn leave(mut self) {
        if self.departure.is_last() {
            self.report_leave_abandoned("all other nodes go as well").await;
            return self.stop().await;
        }
        if self.cluster.replicas.awaits_keeper() {
            tracing::warn!(
                "the node stops and stays a member, so that messages wait for the sessions that exist only in its replica: bring the node with the replica back, then run `rumormq forget` for this node"
            );
            self.report_leave_abandoned("the node with the replica of its sessions is down or unreachable")
                .await;
            return self.stop().await;
        }
        record_own_node_event(&self.cluster, "leaves the cluster permanently");
        self.cluster.replicas.note_leaving();
        self.announce_stop_and_disconnect(BrokerCloseReason::Leaving).await;
        // A drain promises that delayed messages go on, whatever `session_copies` says.
        let owes_delayed = self.broker.delayed.hold() && self.departure.is_draining();
        if let Some(saver) = self.saver.as_ref().filter(|_| owes_delayed) {
            saver.enable_full_replication().await;
        }
        self.hand_over_state_to_peers(false).await;
        if let Some(saver) = &self.saver {
            if owes_delayed || self.cluster.replicas.needs_keeper_before_leaving() {
                if self.cluster.replicas.is_keeper_in_other_site() {
                    saver.flush(&self.cluster, clock::now() + LEAVE_REPLICATION_TIMEOUT).await;
                }
                if self.cluster.replicas.replica_holder_of(&self.cluster.context.me()).is_none() {
                    tracing::warn!(
                        "no other node has taken what this one has, so it stops and stays a member: start it again, and have it leave when it reaches another one"
                    );
                    self.report_leave_abandoned("no other node has taken what it has").await;
                    return self.stop_keeping_state().await;
                }
            }
            saver.end_replica().await;
        }
        self.cluster.replicas.hand_over_to_keeper().await;
        self.cluster.flush_before_stop(self.shutdown_step_deadline()).await;
        self.cluster.replicas.wait_until_peers_have_blocks(None).await;
        self.cluster.sets.replicate_loss_report(clock::now());
        self.cluster.leave(self.shutdown_step_deadline()).await;
        if let Some(saver) = self.saver.take() {
            saver.leave().await;
        }
        if let Some(identity_writer) = self.identity_writer.take() {
            let cookies = self.cookies.clone();
            blocking::blocking(move || cookies.discard()).await;
            identity_writer.leave().await;
        }
        self.http_server.stop().await;
        tracing::info!(node = %self.name, "left the cluster");
    }

    /// Says that the node stays a member, and gives `rumormq leave` the time to read it.
    async fn report_leave_abandoned(&self, why: &str) {
        record_own_node_event(
            &self.cluster,
            &format!("{}, because {why}", crate::admin::view::UNMET_LEAVE_EVENT),
        );
        tokio::time::sleep(drain::LINGER_AFTER_DRAIN).await;
    }

    /// Finishes the moves of sessions, and waits until all that this node has is in two places without it, if there are
    /// nodes for that. Unless the node `keeps_state`, it waits for as long as others fetch its backlogs.
    async fn hand_over_state_to_peers(&self, keeps_state: bool) {
        let deadline = clock::now() + SHUTDOWN_HANDOVER_TIMEOUT;
        self.finish_moves_and_replicate(deadline).await;
        self.cluster.replicas.await_peer_replicas_complete().await;
        self.cluster.replicas.wait_until_peers_have_blocks(keeps_state.then_some(deadline)).await;
        self.cluster.hand_over_ended_nodes_data(deadline).await;
        // Clients have connected to other nodes meanwhile, and the keeper may have begun to stop, too.
        self.finish_moves_and_replicate(deadline).await;
    }

    /// Returns the deadline for a step of the node's end that needs other nodes. A move takes about eight round trips.
    fn shutdown_step_deadline(&self) -> Instant {
        clock::now()
            + (SHUTDOWN_DISCONNECT_TIMEOUT + 8 * self.cluster.context.round_trip())
                .min(SHUTDOWN_HANDOVER_TIMEOUT)
    }

    /// Finishes the moves of sessions, and gives the keeper all changes, at most until `deadline`.
    async fn finish_moves_and_replicate(&self, deadline: Instant) {
        self.cluster.flush_before_stop(self.shutdown_step_deadline()).await;
        if let Some(saver) = &self.saver {
            saver.flush(&self.cluster, deadline).await;
        }
    }

    /// Tells the other nodes not to wait for this one, disconnects the clients, and ends the sinks.
    async fn announce_stop_and_disconnect(&mut self, why: BrokerCloseReason) {
        self.departure.mark_shutting_down();
        self.audit.flush();
        self.cluster.replicas.route_all_while_awaiting_keeper();
        self.drain.abort();
        self.cluster.context.events.end();
        std::mem::take(&mut self.bridges).stop().await;
        self.placement.stop().await;
        self.listening.iter().for_each(JoinHandle::abort);
        self.cluster.transport.announce_stop();
        self.cluster.replicas.note_stopping();
        self.broker.sessions.close_all(why);
        let deadline = clock::now() + SHUTDOWN_DISCONNECT_TIMEOUT;
        while self.broker.context.metrics.connections.get() > 0 && clock::now() < deadline {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        self.sinks.stop().await;
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.listening.iter().for_each(JoinHandle::abort);
        self.tasks.iter().chain([&self.drain]).for_each(JoinHandle::abort);
        self.sinks.abort();
        self.placement.abort();
        self.cluster.transport.abort();
    }
}

/// Returns the names by which other nodes and clients know this machine.
fn own_hosts(name: &NodeName, advertised: Option<&HostPort>) -> Vec<String> {
    let hosts = [Some(name.host()), advertised.map(HostPort::host)];
    hosts.into_iter().flatten().map(str::to_owned).collect()
}

/// Adds an action of the node itself to its events.
fn record_own_node_event(cluster: &Cluster, text: &str) {
    cluster.context.events.note(NewClusterEvent {
        subject: EventSubject::Node,
        node: None,
        text: text.to_owned(),
    });
}

async fn tick(broker: Arc<Broker>, audit: Arc<AuditWriter>) {
    let mut activity = broker.context.activity.watch();
    loop {
        // Expiry by the wall clock has no deadlines. The pulse wakes an idle node at the same times.
        let has_work =
            broker.has_work_before(clock::now() + WAITING_JOB_TICK_EVERY) || broker.intake.watches_load();
        let lag = clock::since(
            activity
                .pause(BROKER_TICK_EVERY, if has_work { BROKER_TICK_EVERY } else { WAITING_JOB_TICK_EVERY })
                .await,
        );
        if broker.intake.watches_load() {
            let memory = rumormq_machine::resident_bytes().unwrap_or(0);
            broker.intake.note_load(ProcessLoadSample { memory, lag });
        }
        broker.handle_tick(clock::now());
        audit.handle_tick();
        if broker.tables.has_new_bans() || broker.tables.has_changed_rights() {
            let broker = broker.clone();
            // The next tick need not wait for this.
            drop(spawn_blocking(move || {
                broker.permissions.enforce_bans();
                broker.subscriptions.apply_user_rights();
            }));
        }
    }
}

/// Returns the limits for a peer's part of a replicated set. They are higher than what any node with these limits
/// writes or takes over, because a node that refuses data stays behind.
fn replicated_set_peer_limits(limits: &Limits) -> LaneLimits {
    let default = LaneLimits::default();
    LaneLimits {
        max_elements: default.max_elements.max(limits.max_retained_messages.saturating_mul(4)),
        max_bytes: default.max_bytes.max(limits.max_retained_bytes.saturating_mul(4)),
        ..default
    }
}

/// Derives the keys of the cluster. This takes 50 ms of CPU time for each cookie.
fn keys(cluster: &str, cookies: &[Cookie]) -> Result<Option<ClusterKeys>, KeyError> {
    (!cookies.is_empty()).then(|| ClusterKeys::derive(cluster, cookies)).transpose()
}

fn cluster_config(
    config: &Config,
    start: &StoredIdentity,
    own: OwnAddresses,
    blocks: Arc<BlockStore>,
) -> Result<ClusterConfig, StartError> {
    let keys = keys(&config.cluster_name, &config.cookies)?;
    let tls = config.cluster_tls_files()?.map(|files| LinkTls::load(&files, &start.node)).transpose()?;
    let network = NetworkConfig {
        cluster: config.cluster_name.clone(),
        incarnation_id: IncarnationId { name: start.node.clone(), incarnation: start.incarnation },
        advertise: own.advertise,
        advertise_socket: own.socket,
        addressing: own.addressing,
        seeds: config.join.iter().map(ToString::to_string).collect(),
        awaits_cluster: false,
        remembered: start.members.clone(),
        is_diskless: config.data_dir.is_none(),
        last_run: rumormq_storage::store::LastIncarnationState {
            time_ms: start.last_run.time_ms.min(if config.trust_clock {
                clock::cluster_ms()
            } else {
                u64::MAX
            }),
            ..start.last_run.clone()
        },
        was_last: start.is_last,
        gossip: rumormq_gossip::Config {
            lane: replicated_set_peer_limits(&config.limits),
            settle_timeout: config.suback_timeout,
            forget_after: config.forget_after,
            tombstone_ttl: config.tombstone_ttl,
            full_mesh_up_to: config.full_mesh_up_to,
            ..rumormq_gossip::Config::default()
        },
        gossip_interval: config.gossip_interval,
        phi: config.phi,
        join_grace: config.join_grace,
        puback_timeout: config.puback_timeout,
        site: SiteConfig {
            greeting: SiteHandshakeSettings {
                name: config.site.as_str().into(),
                line_rate: config.line_rate as u64,
                compresses: config.line_compression,
            },
            wait_for: config.wait_for,
            local_topics: config.local_topics.clone(),
            copies_across: config.copy_across_line,
        },
        transport: config.cluster_transport,
        zone: config.zone.clone(),
        forward: ForwardLimits {
            messages: config.forward_buffer_messages,
            bytes: config.forward_buffer_bytes,
            age: config.forward_buffer_age,
            overflow: config.forward_overflow,
        },
        forward_total_bytes: config.forward_total_bytes,
        blocks,
    };
    Ok(ClusterConfig {
        network,
        keys,
        tls: tls.map(Arc::new),
        founded: start.founded_ms,
        takeover_timeout: config.takeover_timeout,
        minority_wait: config.minority_wait,
        max_shared_bytes: config.shared_buffer_bytes,
    })
}
