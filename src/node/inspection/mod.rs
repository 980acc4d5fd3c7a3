//! The data of the node for the console: the state of the cluster, its last hour, and explanations.

mod audit;
mod clients;
pub(super) mod edges;
mod findings;
mod history;
mod overview;
pub(super) mod queues;
mod topics;
mod troubleshooting;
mod users;

use std::sync::Arc;
use std::time::Duration;

pub use self::audit::AUDIT_LOG_TARGET;
pub(super) use self::audit::AuditWriter;
use self::history::TrafficSampleHistory;
use self::overview::NodeReportCache;
pub(super) use self::overview::NodeReportResponse;
use rumormq_access::Roles;
use rumormq_access::explanation::{AccessAttempt, AccessExplanation, AccessRuleSource};
use rumormq_access::team::{AuditEntry, OperatorsAndAuditLog, TeamEntry};
use rumormq_machine::sensitive::RedactionAudience;
use rumormq_machine::{clock, spawn_blocking};
use rumormq_mqtt::topic::Topic;

use super::configuration::{BridgePlacement, ConfigApplier};
use super::histories::{self, HistoryReadService};
use super::joining::{CookieRotationCoordinator, Cookies, Inviter};
use super::requests::{GetEdges, GetHistories, InspectorRequest, PurgeHistory, split};
use super::stats::NodeStatsCache;
use crate::admin::view::{
    BackupPage, ClientsPage, ConfigView, ConsumerView, DecisionView, DeniedPublishView, DiagnosisView,
    EdgeRequest, EdgesView, HistoriesView, InvitationRequest, InvitationView, MeshView, MessageView, Missing,
    NewInvitationView, OverviewView, PurgedHistoryView, PurgedQueueView, QueueActedView, QueueAction,
    QueueStatesView, RecordsPage, RestoredView, RetainedMessagesView, RevisionView, RotatedCookieView,
    Sample, SinksView, UserDetailsPage, UserDetailsView,
};
use crate::admin::{Inspection, Later, PageRange, RecordsRefused, RecordsSearch, RetainedTextSearch};
use crate::bridge::BridgeHealthReader;
use crate::broker::{AddEdgeError, Broker, ClusterConfigRevision, UserEdit, UserEditError};
use crate::cluster::Cluster;
use crate::cluster::requests::NoResponseReason;
use crate::config::{JsonTable, RuleConfig};
use crate::sink::{self, Sinks};

/// The parts of a node that the console looks into.
pub(super) struct InspectedNodeParts {
    pub broker: Arc<Broker>,
    pub cluster: Arc<Cluster>,
    pub sinks: Arc<Sinks>,
    pub configuration: Arc<ConfigApplier>,
    pub placement: Arc<BridgePlacement>,
    pub bridges: BridgeHealthReader,
    pub inviter: Arc<Inviter>,
    pub cookies: Arc<Cookies>,
    pub rotation: CookieRotationCoordinator,
    /// The name and the address of each listener.
    pub listeners: Vec<(&'static str, std::net::SocketAddr)>,
    pub audit: Arc<AuditWriter>,
    pub histories: Arc<HistoryReadService>,
}

/// Answers the console.
pub(super) struct ConsoleInspector {
    pub node: InspectedNodeParts,
    pub stats: NodeStatsCache,
    history: TrafficSampleHistory,
    reports: NodeReportCache,
}

impl ConsoleInspector {
    pub fn new(node: InspectedNodeParts) -> Arc<ConsoleInspector> {
        Arc::new(ConsoleInspector {
            node,
            stats: NodeStatsCache::new(),
            history: TrafficSampleHistory::default(),
            reports: NodeReportCache::default(),
        })
    }

    /// Returns the sinks and the rules of this node.
    pub fn sinks(&self) -> SinksView {
        super::sinks::local_sinks_view(&self.node.sinks, &self.node.broker, &self.own_node_name())
    }

    /// Asks this node and all others. Returns their answers by their names, and the nodes that give none.
    async fn ask_all<R: InspectorRequest>(
        self: &Arc<Self>,
        request: R,
    ) -> (Vec<(String, R::Response)>, Vec<Missing>) {
        let (inspector, own, cluster) = (self.clone(), request.clone(), &self.node.cluster);
        let own = spawn_blocking(move || own.answer(&inspector));
        let mut all = cluster.requests.ask(&request, &|_| true).await;
        all.insert(
            0,
            (cluster.context.name_of_node().clone(), own.await.map_err(|_| NoResponseReason::Busy)),
        );
        split(all)
    }

    fn own_node_name(&self) -> String {
        self.node.cluster.context.name_of_node().to_string()
    }
}

impl Inspection for ConsoleInspector {
    fn overview(self: Arc<Self>, wait: Option<Duration>, audience: RedactionAudience) -> Later<OverviewView> {
        Box::pin(self.gather(wait, audience))
    }

    fn mesh(self: Arc<Self>) -> Later<MeshView> {
        Box::pin(self.gather_mesh())
    }

    fn history(&self, after: u64) -> Vec<Sample> {
        self.history.after(after)
    }

    fn search(&self, text: &str, limit: usize) -> ClientsPage {
        clients::search(&self.node.broker, &self.own_node_name(), text, limit)
    }

    fn away_clients(&self, prefix: &str, limit: usize) -> Vec<(String, String)> {
        self.node.cluster.sets.sessions_of_absent_nodes(prefix, limit)
    }

    fn is_claimed(&self, id: &str) -> bool {
        let sets = &self.node.cluster.sets;
        sets.session_node(id)
            .is_some_and(|owner| self.node.cluster.context.roster().live_names().contains(&owner))
    }

    fn lasting_clients(&self) -> Vec<String> {
        let mut clients = self.node.cluster.sets.persistent_sessions_of_live_nodes();
        clients.retain(|id| !id.starts_with(crate::broker::BRIDGE_CLIENT_ID_PREFIX));
        clients
    }

    fn diagnose(&self, id: &str, topic: Option<&str>) -> DiagnosisView {
        clients::diagnose(&self.node.broker, &self.node.cluster, id, topic)
    }

    fn waiting_messages(&self, id: &str) -> Vec<MessageView> {
        clients::waiting_messages(&self.node.broker, id)
    }

    fn retained_messages(&self, search: &RetainedTextSearch) -> RetainedMessagesView {
        clients::retained_messages(&self.node.broker, search)
    }

    fn system_topics(&self, asker: &str) -> Vec<(String, String)> {
        self.node.broker.system.system_topics(asker == self.own_node_name(), clock::now())
    }

    fn explain(&self, attempt: &AccessAttempt<'_>) -> Vec<DecisionView> {
        let in_force = self.node.configuration.in_force();
        let (config, text) = (&in_force.config, in_force.common.acl_text());
        let (refuses_wide, asks_service) = (config.refuse_wide_subscriptions, config.acl_url.is_some());
        let decide = |&action| {
            let Some(acl) = &config.acl_file else {
                let reason = format!(
                    "there are no access rules{}",
                    if asks_service { AccessRuleSource::BUT_SERVICE } else { "" }
                );
                return DecisionView { action, allowed: true, reason, rule: None };
            };
            let AccessExplanation { allowed, reason, line } =
                AccessRuleSource { acl, text: text.as_deref(), refuses_wide, asks_service }
                    .explain(attempt, action);
            DecisionView {
                action,
                allowed,
                reason,
                rule: line.map(|(_, text)| text).filter(|text| !text.is_empty()),
            }
        };
        attempt.actions().iter().map(decide).collect()
    }

    fn config(&self) -> ConfigView {
        let view = |revision: Arc<ClusterConfigRevision>| RevisionView::of(&revision, revision.text.clone());
        let (mut revisions, in_force) =
            (self.node.broker.tables.revisions().into_iter().map(view), self.node.configuration.in_force());
        ConfigView {
            revision: revisions.next(),
            lost: revisions.collect(),
            overridden: in_force.common.overridden(&in_force.own),
        }
    }

    fn own_rules(&self) -> Vec<JsonTable> {
        let table = |RuleConfig { name, sql, to, .. }: &RuleConfig| {
            let entries =
                [("name", name.clone().into()), ("sql", sql.clone().into()), ("to", to.clone().into())];
            entries.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()
        };
        self.node.configuration.in_force().own.rule.iter().map(table).collect()
    }

    fn try_sink(self: Arc<Self>, text: String, name: String) -> Later<Result<(), String>> {
        let (configuration, site) = (self.node.configuration.clone(), self.site());
        Box::pin(async move {
            let draft = spawn_blocking(move || configuration.sink_config_from_text(text, &name));
            let draft = draft.await.map_err(|error| error.to_string())??;
            if !draft.is_written_directly_from(&site) {
                return Err(format!(
                    "sink {}: the nodes of another site write its rows: test it on one of them",
                    draft.name
                ));
            }
            sink::test_target_connection(&draft).await
        })
    }

    fn site(&self) -> String {
        self.node.cluster.context.site().name().to_string()
    }

    fn check_config(&self, text: &str, site: &str) -> Vec<String> {
        let mut faults = self.node.configuration.check(text, site);
        if self.node.cluster.transport.awaits_cluster() {
            let why = "this node has never reached the cluster that it is to join, and would replace a configuration that it \
                       does not know: start the other nodes first, or correct --join";
            faults.push(why.to_owned());
        }
        faults
    }

    fn deletions(&self, text: &str) -> Vec<String> {
        self.node.configuration.deletions(text)
    }

    fn revisions(&self) -> Vec<Arc<ClusterConfigRevision>> {
        self.node.broker.tables.kept_revisions()
    }

    fn has_password(&self, user: &str) -> bool {
        self.node.broker.tables.added_user(user).is_some()
            || self.node.broker.permissions.is_in_password_file(user)
    }

    fn team(&self) -> &OperatorsAndAuditLog {
        self.node.broker.tables.team()
    }

    fn write_team(&self, entries: Vec<TeamEntry>) {
        self.node.broker.tables.write_team(entries);
    }

    fn audit(&self, entry: AuditEntry) {
        self.node.audit.handle_entry(entry);
    }

    fn roles_of(&self, user: Option<&str>) -> Roles {
        self.node.broker.tables.roles_of(user)
    }

    fn is_known_name(&self, text: &str) -> bool {
        let tables = &self.node.broker.tables;
        tables.team().operators.has_had(text)
            || self.has_password(text)
            || tables.rights_of(text).is_some()
            || tables.has_edge(text)
            || tables.invitation(text).is_some()
    }

    fn has_joined(&self) -> bool {
        let cluster = &self.node.cluster;
        cluster.transport.is_ready() && cluster.sets.has_learnt_withdrawals()
    }

    fn has_disk(&self) -> bool {
        self.node.configuration.in_force().own.data_dir.is_some()
    }

    fn users(&self, part: &PageRange) -> UserDetailsPage {
        users::list(&self.node.broker.tables, part)
    }

    fn user(&self, name: &str) -> Option<UserDetailsView> {
        users::find(&self.node.broker.tables, name)
    }

    fn change_users(&self, changes: Vec<UserEdit>) -> Result<Vec<String>, UserEditError> {
        let broker = &self.node.broker;
        if changes.iter().any(|it| !it.verifiers.is_empty()) {
            broker.permissions.check_password_login_enabled()?;
        }
        let unknown = broker.permissions.unknown_roles(&changes);
        broker.tables.change_users(changes).map(|()| unknown.into_iter().collect())
    }

    fn consumers(&self, topic: Topic<'_>) -> [Vec<ConsumerView>; 3] {
        [topics::queues, topics::rules, topics::histories].map(|list| list(&self.node.broker, topic))
    }

    fn histories(self: Arc<Self>) -> Later<HistoriesView> {
        Box::pin(async move {
            let (nodes, missing) = self.ask_all(GetHistories).await;
            HistoriesView {
                histories: histories::sum(nodes.into_iter().flat_map(|(_, parts)| parts)),
                missing,
            }
        })
    }

    fn purge_history(self: Arc<Self>, name: String) -> Later<PurgedHistoryView> {
        Box::pin(async move {
            let (nodes, missing) = self.ask_all(PurgeHistory { name }).await;
            PurgedHistoryView {
                count: nodes.iter().map(|(_, count)| *count).fold(0, u64::saturating_add),
                missing,
            }
        })
    }

    fn records(self: Arc<Self>, search: RecordsSearch) -> Later<Result<RecordsPage, RecordsRefused>> {
        Box::pin(self.node.histories.clone().records_page(search))
    }

    fn denied_publishes(&self, filters: &[String]) -> Vec<DeniedPublishView> {
        topics::denied_publishes(&self.node.broker, filters)
    }

    fn count_sessions(&self, beginnings: &[(String, Option<u64>)]) -> usize {
        let sessions = &self.node.broker.sessions;
        beginnings
            .iter()
            .filter(|(id, began)| {
                sessions.find(id).is_some_and(|it| it.lock().record.lineage.began == *began)
            })
            .count()
    }

    fn revise(self: Arc<Self>, draft: ClusterConfigRevision) -> Later<()> {
        self.node.broker.tables.revise(draft);
        Box::pin(async move {
            self.node.configuration.catch_up().await;
            self.node.placement.review().await;
        })
    }

    fn import(&self, page: &BackupPage) -> Result<RestoredView, String> {
        super::backup::restore(&self.node.broker, page, false)
    }

    fn edges(self: Arc<Self>) -> Later<EdgesView> {
        Box::pin(async move {
            let (nodes, missing) = self.ask_all(GetEdges).await;
            let edges = spawn_blocking(move || edges::list(&self.node.broker, &nodes)).await;
            EdgesView { edges: edges.unwrap_or_default(), missing }
        })
    }

    fn add_edge(&self, request: &EdgeRequest) -> Result<String, AddEdgeError> {
        edges::add_edge_and_issue_token(&self.node.broker, request)
    }

    fn revoke_edge(&self, name: &str) -> bool {
        self.node.broker.tables.revoke_edge(name)
    }

    fn invitations(&self) -> Vec<InvitationView> {
        self.node.inviter.list()
    }

    fn invite(self: Arc<Self>, request: InvitationRequest) -> Later<Result<NewInvitationView, String>> {
        Box::pin(async move { self.node.inviter.invite(request, false).await })
    }

    fn invite_for_image(
        self: Arc<Self>,
        request: InvitationRequest,
    ) -> Later<Result<NewInvitationView, String>> {
        Box::pin(async move { self.node.inviter.invite(request, true).await })
    }

    fn is_invitation_for_image(&self, id: &str) -> bool {
        self.node.broker.tables.invitation(id).is_some_and(|it| it.is_for_image)
    }

    fn revoke_invitation(&self, id: &str) -> bool {
        self.node.inviter.revoke(id)
    }

    fn rotate_cookie(self: Arc<Self>, force: bool) -> Later<Result<RotatedCookieView, String>> {
        Box::pin(async move { self.node.rotation.run(&self.node.inviter, force).await })
    }

    fn queues(self: Arc<Self>) -> Later<QueueStatesView> {
        Box::pin(queues::list(self))
    }

    fn act_on_queue(self: Arc<Self>, name: String, action: QueueAction) -> Later<Option<QueueActedView>> {
        Box::pin(queues::run_queue_action_on_cluster(self, name, action))
    }

    fn purge_queue(self: Arc<Self>, name: String) -> Later<Option<PurgedQueueView>> {
        Box::pin(queues::purge_queue_on_cluster(self, name))
    }
}
