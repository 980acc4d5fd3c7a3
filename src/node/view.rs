//! The data of the node for the HTTP API.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::{FusedFuture, FutureExt};
use parking_lot::Mutex;
use rumormq_access::bans::{Ban, BanTarget};
use rumormq_custody::saver::{DISK_HANGS_AFTER, DISK_STALLS_AFTER};
use rumormq_gossip::{Head, IncarnationId, LaneStatus, MemberState as State, MemberStatus, NodeName};
use rumormq_machine::clock;
use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::Topic;
use rumormq_router::observation::top_topics::{Counted, CountsFull};
use rumormq_router::observation::trace::{Order, TracePart, TracerFull};
use rumormq_router::{GroupMemberCount, MatchingFilter, PeerIndex};
use rumormq_wire::gossip::REPLICATED_SET_SPECS;
use tokio::sync::{mpsc, oneshot, watch};

use super::backup_transfer::{self, OfferedBackupPages};
use super::clients::{self, ClientPages};
use super::departure::NodeShutdownState;
use super::inspection::{ConsoleInspector, InspectedNodeParts};
use super::members::{link_kind_and_relay, outside_state, sites, state_of};
use super::metrics::gateway;
use super::tls_files::TlsFilesInUse;
use super::{backup, metrics, sinks, slow};
use crate::admin::view::{
    BacklogsView, BackupList, BackupPage, BanView, BansPage, ClientView, ClientsPage, ClusterView, EventKind,
    EventView, HeadView, LeavingView, LinkKind, MatchView, MemberState, MemberView, NodeStats, ReloadAnswer,
    RestoredView, RetainedPage, RetainedView, RouteView, RoutesPage, SetView, SinkActedView, SinkAction,
    SinksView, SitesView, SlowSubscribersPage, SubscriptionsPage, TargetGroup, UserView, UsersPage,
};
use crate::admin::{
    Answers, ApiOperations, ClientsQuery, FirstEntries, ForgetRefused, Guard, Later, LeaveRefused,
    LeaveRequest, MemberPageError, MemberPageRequest, NodeView, PageRange, Readiness, RetainedQuery,
    RoutesQuery, SlowQuery, SubscriptionsQuery,
};
use crate::broker::{BansFull, Broker, DetailedPublishError, Kick, Published, Unpublished, UserRefused};
use crate::cluster::observe::{EventSubject, Newest, RecordedClusterEvent};
use crate::cluster::requests::EncodedRequest;
use crate::cluster::sets::is_set_shown_in_status;
use crate::cluster::{AccessWatermark, Cluster, ClusterStatus};
use crate::sink::Sinks;

/// The longest wait until a change of users, bans, edges or the configuration is written.
const ADMIN_CHANGE_STORE_TIMEOUT: Duration = Duration::from_secs(1);

/// If the node is further behind than this, clients should not be sent to it.
const READINESS_LAG_MAX: Duration = Duration::from_secs(10);

/// Answers requests about a node.
pub struct NodeApiBackend {
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
    sinks: Arc<Sinks>,
    ready: AtomicBool,
    departure: Arc<NodeShutdownState>,
    inspector: Arc<ConsoleInspector>,
    client_pages: ClientPages,
    offered_pages: OfferedBackupPages,
    /// The files for TLS. The node replaces them when it reads them again.
    pub(super) tls_files: Mutex<TlsFilesInUse>,
    /// The way to the command that runs the node, and knows the sources of its settings.
    pub(super) reloads: Mutex<Option<mpsc::Sender<oneshot::Sender<ReloadAnswer>>>>,
}

impl NodeApiBackend {
    /// Creates the view of a node that is not ready yet.
    pub(super) fn new(
        inspector: Arc<ConsoleInspector>,
        departure: Arc<NodeShutdownState>,
        tls_files: TlsFilesInUse,
        guard: Guard,
    ) -> NodeApiBackend {
        let InspectedNodeParts { broker, cluster, sinks, .. } = &inspector.node;
        let (broker, cluster, sinks) = (broker.clone(), cluster.clone(), sinks.clone());
        let (ready, client_pages) = Default::default();
        NodeApiBackend {
            broker,
            cluster,
            sinks,
            ready,
            departure,
            inspector,
            client_pages,
            offered_pages: OfferedBackupPages::new(guard),
            tls_files: Mutex::new(tls_files),
            reloads: Mutex::default(),
        }
    }

    /// Notes which node has a replica of these clients' sessions.
    fn fill_in_replica_nodes(&self, clients: &mut [ClientView]) {
        let replica = self.cluster.replicas.replica_holder_of(&self.cluster.context.me());
        for client in clients.iter_mut().filter(|client| client.session_expiry_secs > 0) {
            client.copy.clone_from(&replica);
        }
    }

    /// Notes that clients may connect.
    pub fn set_ready(&self) {
        self.ready.store(true, Ordering::Release);
    }

    /// Has the node answer the requests of other nodes.
    pub(super) fn serve_requests(self: &Arc<Self>) {
        let dispatcher = &self.cluster.requests.dispatcher;
        crate::admin::serve_questions(dispatcher, &(self.clone() as Arc<dyn NodeView>));
        super::requests::serve(&self.inspector);
        self.inspector.node.histories.serve_requests();
        dispatcher
            .serve(self, |_: &gateway::GetMetrics, view| gateway::compress_metrics_page(&view.metrics()));
        dispatcher.serve(self, |piece: &backup_transfer::BackupPieceRequest, view| {
            Some(view.offered_pages.piece(piece.clone(), |list, after| view.back_up(list, after)))
        });
    }
}

impl NodeView for NodeApiBackend {
    fn name(&self) -> String {
        self.cluster.context.name_of_node().to_string()
    }

    fn cluster(&self) -> ClusterView {
        let snapshot = self.cluster.sets.status(clock::now());
        let me = &snapshot.me;
        let incarnation_ids = snapshot.members.iter().map(|status| &status.replica).chain([me]);
        let mut members: Vec<MemberView> = snapshot.members.iter().map(member).collect();
        members.push(own(&snapshot));
        for (view, incarnation_id) in members.iter_mut().zip(incarnation_ids) {
            view.copy = self.cluster.replicas.replica_holder_of(incarnation_id);
        }
        let roster = self.cluster.context.roster();
        members.extend(roster.outside_sets().map(|name| MemberView {
            state: outside_state(&roster, name),
            ..member_view_without_state(name)
        }));
        members.sort_by(|a, b| (&a.name, a.incarnation).cmp(&(&b.name, b.incarnation)));
        ClusterView {
            node: me.name.to_string(),
            incarnation: me.incarnation.0,
            converged: snapshot.converged,
            members,
        }
    }

    fn routes(&self, query: &RoutesQuery) -> RoutesPage {
        let mut first = RoutesPageBuilder::of(query);
        self.cluster.sets.for_each_route(query.away, |filter, node, members| {
            first.handle_route(filter, node.as_str(), members);
        });
        if query.node.is_some() {
            self.cluster.sets.for_each_route(query.away, |filter, node, members| {
                first.add_node(filter, node.as_str(), members);
            });
        }
        first.into_page()
    }

    fn matches(&self, topic: Topic<'_>) -> MatchView {
        let me = self.cluster.context.me().name;
        let matching = self.broker.router.matching_filters(topic);
        let indices = matching.iter().flat_map(|matching| matching.peers.iter());
        let (live, gone) = self.cluster.sets.live_and_down_incarnations(indices);
        let names =
            |matching: &MatchingFilter, among: &BTreeMap<PeerIndex, IncarnationId>| -> BTreeSet<String> {
                matching
                    .peers
                    .iter()
                    .filter_map(|index| Some(among.get(&index)?.name.to_string()))
                    .collect::<BTreeSet<_>>()
            };
        let (mut matches, mut away) = (Vec::new(), Vec::new());
        for matching in matching {
            let mut nodes = names(&matching, &live);
            if matching.locals > 0 {
                nodes.insert(me.to_string());
            }
            for (nodes, routes) in [(names(&matching, &gone), &mut away), (nodes, &mut matches)] {
                if !nodes.is_empty() {
                    let (filter, nodes) = (matching.filter.clone(), nodes.into_iter().collect());
                    routes.push(RouteView { filter, nodes, members: BTreeMap::new() });
                }
            }
        }
        matches.extend(self.matching_shares(topic, &me));
        matches.sort();
        away.sort();
        MatchView { topic: topic.as_str().to_owned(), matches, away }
    }

    fn back_up(&self, list: BackupList, after: Option<String>) -> BackupPage {
        match list {
            BackupList::Retained => backup::retained(&self.broker, after),
            BackupList::Access => backup::access(&self.broker, after),
            BackupList::Sessions => backup::sessions(&self.broker, &self.cluster, &self.client_pages, after),
        }
    }

    fn restore(&self, page: &BackupPage) -> Result<RestoredView, String> {
        backup::restore(&self.broker, page, true)
    }

    fn retained(&self, query: &RetainedQuery) -> RetainedPage {
        let (mut first, now) = (FirstEntries::of(&query.part), clock::now());
        self.broker.retained.for_each(query.filter.as_ref(), now, |message, expires_at| {
            let topic = message.topic.as_str();
            if first.admits(topic) {
                let view = RetainedView {
                    topic: topic.to_owned(),
                    qos: message.qos as u8,
                    payload_size: message.payload_len,
                    node: None,
                    published_ms: message.published_ms,
                    expires_in: expires_at.map(|at| at.saturating_duration_since(now).as_secs()),
                };
                first.insert(topic.to_owned(), view);
            }
        });
        let mut page = RetainedPage::from(first);
        for message in &mut page.retained {
            let winner = self.cluster.sets.retained(&message.topic);
            message.node = winner.map(|winner| winner.replica.name.to_string());
        }
        page
    }

    fn clear_retained(&self, topic: Topic<'_>) -> bool {
        self.broker.retained.clear(topic, clock::now())
    }

    fn clients(&self, query: &ClientsQuery) -> ClientsPage {
        let mut page = clients::list(&self.broker, &self.client_pages, &self.name(), query);
        self.fill_in_replica_nodes(&mut page.clients);
        page
    }

    fn client(&self, id: &str) -> Option<ClientView> {
        let mut client = clients::find(&self.broker, &self.name(), id);
        self.fill_in_replica_nodes(client.as_mut_slice());
        client
    }

    fn kick(&self, id: &str, kick: Kick) -> bool {
        let is_kicked = self.broker.endings.kick(id, kick);
        if is_kicked {
            tracing::info!(client = id, ?kick, "an operator has kicked a client");
        }
        is_kicked
    }

    fn bans(&self, part: &PageRange) -> BansPage {
        let mut first = FirstEntries::of(part);
        self.broker
            .tables
            .for_each_ban(|target, ban| first.insert(target.to_string(), BanView::of(target, ban)));
        first.into()
    }

    fn ban(&self, target: &BanTarget, ban: &Ban) -> Result<(), BansFull> {
        self.broker.tables.ban(target, ban)
    }

    fn unban(&self, target: &BanTarget) -> bool {
        self.broker.tables.unban(target)
    }

    fn users(&self, part: &PageRange) -> UsersPage {
        let mut first = FirstEntries::of(part);
        self.broker.tables.for_each_added_user(|name, user| {
            let (password, scram) = (user.password.is_some(), user.scram.is_some());
            first.insert(name.to_owned(), UserView { name: name.to_owned(), password, scram });
        });
        first.into()
    }

    fn add_user(&self, name: &str, verifiers: Vec<String>) -> Result<(), UserRefused> {
        self.broker.permissions.check_password_login_enabled()?;
        self.broker.tables.add_user(name, verifiers)?;
        self.broker.permissions.apply_users();
        Ok(())
    }

    fn remove_user(&self, name: &str) -> bool {
        let was_added =
            self.broker.tables.remove_user(name, self.broker.permissions.is_in_password_file(name));
        self.broker.permissions.apply_users();
        was_added
    }

    fn subscriptions(&self, query: &SubscriptionsQuery) -> SubscriptionsPage {
        clients::subscriptions(&self.broker, &self.client_pages, &self.name(), query)
    }

    fn backlogs(&self, limit: usize) -> BacklogsView {
        super::backlogs::list(&self.broker, &self.cluster, &self.sinks, limit)
    }

    fn sites(&self) -> Later<SitesView> {
        let cluster = self.cluster.clone();
        Box::pin(async move { sites::sites_view_summed_over_site(&cluster).await })
    }

    fn sinks(&self, of_cluster: bool) -> Later<SinksView> {
        let (own, cluster) = (self.inspector.sinks(), self.cluster.clone());
        Box::pin(async move { if of_cluster { sinks::cluster_sinks_view(own, &cluster).await } else { own } })
    }

    fn act_on_sink(&self, name: &str, action: SinkAction) -> Later<Option<SinkActedView>> {
        let (all, cluster, name) = (self.sinks.clone(), self.cluster.clone(), name.to_owned());
        Box::pin(async move { sinks::run_sink_action_on_cluster(&all, &cluster, &name, action).await })
    }

    fn note_losses_seen(&self) -> u64 {
        self.cluster.sets.clear_losses(clock::now())
    }

    fn slow_subscribers(&self, query: &SlowQuery) -> SlowSubscribersPage {
        slow::list(&self.broker, &self.name(), query)
    }

    fn count_topics(&self, count: &str, seconds: u64) -> Result<(), CountsFull> {
        self.broker.context.top_topics.begin(count, Duration::from_secs(seconds.min(3600)), clock::now())
    }

    fn counted_topics(&self, count: &str) -> Option<Counted> {
        self.broker.context.top_topics.fetch(count, clock::now())
    }

    fn stats(&self) -> NodeStats {
        self.inspector.stats.look(&self.broker, &self.cluster, self.readiness() == Readiness::Ready)
    }

    fn events(&self, after: u64) -> Vec<EventView> {
        self.cluster.context.events.after(after).into_iter().map(event).collect()
    }

    fn watch_events(&self) -> watch::Receiver<Newest> {
        self.cluster.context.events.watch()
    }

    fn trace(&self, order: Order, after: u64, bytes_max: usize) -> Result<TracePart, TracerFull> {
        self.broker.sessions.trace(order, after, bytes_max)
    }

    fn publish(&self, message: Message) -> Later<Result<Published, Unpublished>> {
        let broker = self.broker.clone();
        Box::pin(async move { Ok(broker.publishing.publish_for_operator(message).await?) })
    }

    fn leave(&self, request: &LeaveRequest) -> Result<(), LeaveRefused> {
        let needs_another = request.drain && !self.departure.is_draining()
            || self.cluster.replicas.needs_keeper_before_leaving();
        // The last node would delete the only place of acknowledged messages.
        let has_messages = || self.backlogs(1).backlogs.iter().any(|it| it.messages > 0);
        if (needs_another || has_messages()) && self.cluster.handovers.drain_targets().is_empty() {
            return Err(LeaveRefused::NoOtherNode);
        }
        self.departure.ask(request, self.broker.context.metrics.connected());
        Ok(())
    }

    fn leaving(&self) -> LeavingView {
        LeavingView { node: self.name(), drain: self.departure.view() }
    }

    fn forget(&self, node: &str) -> Result<Later<()>, ForgetRefused> {
        let name = NodeName::parse(node).map_err(|_| ForgetRefused::Unknown)?;
        if self.cluster.context.is_member_responsive(&name).ok_or(ForgetRefused::Unknown)? {
            return Err(ForgetRefused::Answers);
        }
        tracing::info!(member = %name, "the operator has the member forgotten");
        Ok(Box::pin(self.cluster.replicas.forget(&name)))
    }

    fn metrics(&self) -> String {
        let InspectedNodeParts { configuration, placement, .. } = &self.inspector.node;
        let in_force = configuration.in_force();
        let faults = in_force.faults.len() + placement.faults().len();
        metrics::render_prometheus_metrics(
            &self.broker,
            &self.cluster,
            &self.inspector.sinks(),
            (&in_force.agreed, faults),
            &self.tls_files,
        )
    }

    fn targets(&self) -> Vec<TargetGroup> {
        gateway::targets(&self.cluster)
    }

    fn readiness(&self) -> Readiness {
        if let Some(reason) = self.departure.reason() {
            return Readiness::NotReady(reason.to_owned());
        }
        if let Some(why) = self.cluster.transport.why_cluster_is_awaited() {
            return Readiness::NotReady(why);
        }
        if !self.ready.load(Ordering::Acquire) {
            return Readiness::NotReady("the first synchronisation with a peer is not done".to_owned());
        }
        // A node with a full disk needs its subscribers, who make room.
        if self.broker.storage.is_disk_broken() {
            return Readiness::NotReady("the disk fails or hangs".to_owned());
        }
        if self.broker.intake.exceeded_limit() == Some("max_memory") {
            return Readiness::NotReady(
                "the node is above max_memory, and lets in only clients with a backlog".to_owned(),
            );
        }
        let snapshot = self.cluster.sets.status(clock::now());
        // A WAN link may be slow for hours, and the node serves its own site meanwhile.
        let near =
            snapshot.members.iter().filter(|member| !self.cluster.context.is_far(&member.replica.name));
        let live = near.filter(|member| member.state.is_some_and(State::is_live));
        let lag = live.flat_map(|member| &member.lanes).filter_map(|lane| lane.lag).max();
        match lag.filter(|lag| *lag > READINESS_LAG_MAX) {
            Some(lag) => Readiness::NotReady(format!("{} s behind a live member", lag.as_secs())),
            None => Readiness::Ready,
        }
    }
}

impl ApiOperations for NodeApiBackend {
    fn back_up_member(&self, request: MemberPageRequest) -> Later<Result<Vec<u8>, MemberPageError>> {
        let cluster = self.cluster.clone();
        Box::pin(async move { backup_transfer::fetch_member_backup_page(&cluster, request).await })
    }

    fn spread_access(&self) -> Later<Option<AccessWatermark>> {
        let (cluster, storage) = (self.cluster.clone(), self.broker.storage.clone());
        Box::pin(async move {
            // Otherwise a node that is alone, and is killed right after its answer, would take the change back.
            let mut stored = std::pin::pin!(storage.stored(2 * DISK_HANGS_AFTER).fuse());
            let (is_stored, watermark) = tokio::join!(
                tokio::time::timeout(ADMIN_CHANGE_STORE_TIMEOUT, &mut stored),
                cluster.sets.spread_access()
            );
            if is_stored != Ok(true) {
                // After this time, each node that has the change has written it, or knows that its disk stalls.
                tokio::time::sleep(DISK_STALLS_AFTER + ADMIN_CHANGE_STORE_TIMEOUT / 4).await;
                // With a keeper and a prompt disk, only the keeper is late, and the answer names it.
                while !stored.is_terminated()
                    && !storage.is_disk_failing()
                    && (storage.is_disk_stalled() || !storage.gate.waits_for_replica())
                {
                    let _ = tokio::time::timeout(ADMIN_CHANGE_STORE_TIMEOUT, &mut stored).await;
                }
            }
            Some(watermark)
        })
    }

    fn enforce_access(&self, watermark: &AccessWatermark) -> bool {
        let has_all = self.cluster.sets.has_access_changes_up_to(watermark);
        self.broker.permissions.apply_users();
        self.broker.permissions.enforce_bans();
        self.broker.subscriptions.apply_user_rights();
        self.inspector.node.configuration.update(None);
        crate::edge::end_revoked_edge_sessions(&self.broker);
        // A crash would undo a change that is not on the disk.
        has_all && !self.broker.storage.is_disk_failing() && !self.broker.storage.is_disk_stalled()
    }

    fn publish_for_api(&self, message: Message) -> Later<Result<Published, DetailedPublishError>> {
        let broker = self.broker.clone();
        Box::pin(async move { broker.publishing.publish_for_operator(message).await })
    }

    fn inspection(&self) -> Option<Arc<dyn crate::admin::Inspection>> {
        Some(self.inspector.clone())
    }

    fn reload(&self) -> Later<Option<ReloadAnswer>> {
        let reloads = self.reloads.lock().clone();
        Box::pin(async move {
            let (answer, answered) = oneshot::channel();
            reloads?.send(answer).await.ok()?;
            answered.await.ok()
        })
    }

    fn ask_members(&self, question: Vec<u8>) -> Later<Answers> {
        let cluster = self.cluster.clone();
        Box::pin(async move {
            let answers =
                cluster.requests.ask_encoded(EncodedRequest::of_operator(question), &|_| true).await;
            answers
                .into_iter()
                .map(|(node, answer)| (node.to_string(), answer.map_err(|why| why.to_string())))
                .collect()
        })
    }

    fn member_metrics(&self, member: String) -> Later<Option<Result<String, String>>> {
        let cluster = self.cluster.clone();
        Box::pin(async move {
            Some(gateway::fetch_member_metrics(&cluster, &member).await?.map_err(|why| why.to_string()))
        })
    }
}

impl NodeApiBackend {
    /// Returns the shared subscriptions that match a topic, with the nodes that have members.
    fn matching_shares(&self, topic: Topic<'_>, me: &NodeName) -> Vec<RouteView> {
        let matching = self.broker.router.matching_shares(topic);
        let indices = matching.iter().flat_map(|share| share.peers.iter().map(|peer| peer.peer));
        let incarnation_ids = self.cluster.sets.live_and_down_incarnations(indices).0;
        let shown = matching.into_iter().filter_map(|share| {
            let visible = share.peers.iter().filter_map(|peer| {
                let incarnation_id = incarnation_ids.get(&peer.peer)?;
                Some((incarnation_id.name.to_string(), peer.members.total()))
            });
            let mut members: BTreeMap<String, u32> = visible.collect();
            if share.members != GroupMemberCount::default() {
                members.insert(me.to_string(), share.members.total());
            }
            let nodes: Vec<String> = members.keys().cloned().collect();
            (!nodes.is_empty()).then_some(RouteView { filter: share.share, nodes, members })
        });
        shown.collect()
    }
}

/// The first routes after the cursor. All others are compared, and not copied.
struct RoutesPageBuilder<'a> {
    query: &'a RoutesQuery,
    /// The nodes of each filter. If the filter is that of a group, each has the number of its members.
    nodes: FirstEntries<(String, RouteNodes)>,
}

type RouteNodes = BTreeMap<String, Option<u32>>;

impl<'a> RoutesPageBuilder<'a> {
    fn of(query: &'a RoutesQuery) -> RoutesPageBuilder<'a> {
        RoutesPageBuilder { query, nodes: FirstEntries::of(&query.part) }
    }

    /// Adds a route; routes may come in any order. If the query names a node, the other nodes are added later, when the
    /// filters are known.
    fn handle_route(&mut self, filter: &str, node: &str, members: Option<u32>) {
        let wanted = self.query.node.as_deref().is_none_or(|wanted| wanted == node);
        // A filter that was once too far behind stays so. So a filter in the list has all its nodes.
        if !wanted || !self.query.admits(filter) || !self.nodes.admits(filter) {
            return;
        }
        match self.nodes.get_mut(filter) {
            Some((_, nodes)) => drop(nodes.insert(node.to_owned(), members)),
            None => {
                let nodes = BTreeMap::from([(node.to_owned(), members)]);
                self.nodes.insert(filter.to_owned(), (filter.to_owned(), nodes));
            }
        }
    }

    fn add_node(&mut self, filter: &str, node: &str, members: Option<u32>) {
        if let Some((_, nodes)) = self.nodes.get_mut(filter) {
            nodes.insert(node.to_owned(), members);
        }
    }

    fn into_page(self) -> RoutesPage {
        let (routes, next) = self.nodes.into_page();
        RoutesPage { routes: routes.into_iter().map(|(filter, nodes)| route(filter, nodes)).collect(), next }
    }
}

fn route(filter: String, nodes: RouteNodes) -> RouteView {
    let counted = |(node, members): (&String, &Option<u32>)| Some((node.clone(), (*members)?));
    let members = nodes.iter().filter_map(counted).collect();
    RouteView { filter, nodes: nodes.into_keys().collect(), members }
}

fn member(status: &MemberStatus) -> MemberView {
    let (link, via) = link_kind_and_relay(status);
    let sets: BTreeMap<String, SetView> = status
        .lanes
        .iter()
        .filter(|lane| is_set_shown_in_status(lane.set, lane.known.seq))
        .map(|lane| (REPLICATED_SET_SPECS[usize::from(lane.set.0)].name.to_owned(), set(lane)))
        .collect();
    MemberView {
        name: status.replica.name.to_string(),
        incarnation: status.replica.incarnation.0,
        state: state_of(status),
        link,
        via,
        rtt_ms: status.rtt.map(|rtt| rtt.as_secs_f64() * 1e3),
        routes: status.lanes.first().map_or(0, |lane| lane.applied.count),
        routes_set: status.lanes.first().map(set).unwrap_or_default(),
        sets,
        copy: None,
    }
}

fn own(snapshot: &ClusterStatus) -> MemberView {
    let view = |head: &Head| SetView {
        head: Some(head_view(head)),
        applied: Some(head_view(head)),
        lag_ops: 0,
        lag_seconds: 0.0,
    };
    let named = REPLICATED_SET_SPECS
        .iter()
        .zip(&snapshot.heads)
        .filter(|(_, (set, head))| is_set_shown_in_status(*set, head.seq));
    let sets: BTreeMap<String, SetView> =
        named.map(|(set, (_, head))| (set.name.to_owned(), view(head))).collect();
    MemberView {
        name: snapshot.me.name.to_string(),
        incarnation: snapshot.me.incarnation.0,
        state: MemberState::Alive,
        link: LinkKind::Own,
        via: None,
        rtt_ms: None,
        routes: snapshot.heads.first().map_or(0, |(_, head)| head.count),
        routes_set: snapshot.heads.first().map(|(_, head)| view(head)).unwrap_or_default(),
        sets,
        copy: None,
    }
}

/// Returns the view of a member that is not in the replicated sets.
fn member_view_without_state(name: &NodeName) -> MemberView {
    MemberView {
        name: name.to_string(),
        incarnation: 0,
        state: MemberState::Dead,
        link: LinkKind::None,
        via: None,
        rtt_ms: None,
        routes: 0,
        routes_set: SetView::default(),
        sets: (0..)
            .zip(REPLICATED_SET_SPECS)
            .filter(|(at, _)| is_set_shown_in_status(rumormq_gossip::SetId(*at), 0))
            .map(|(_, set)| (set.name.to_owned(), SetView::default()))
            .collect(),
        copy: None,
    }
}

fn event(occurrence: RecordedClusterEvent) -> EventView {
    let kind = match occurrence.subject {
        EventSubject::Node => EventKind::Node,
        EventSubject::Member => EventKind::Member,
        EventSubject::Link => EventKind::Link,
        EventSubject::Convergence => EventKind::Convergence,
        EventSubject::Repair => EventKind::Repair,
        EventSubject::Session => EventKind::Session,
        EventSubject::Alarm => EventKind::Alarm,
    };
    let RecordedClusterEvent { number, at_ms, node, text, .. } = occurrence;
    EventView { number, at_ms, kind, node: node.map(|node| node.to_string()), text }
}

fn set(lane: &LaneStatus) -> SetView {
    SetView {
        head: Some(head_view(&lane.known)),
        applied: Some(head_view(&lane.applied)),
        lag_ops: lane.lag_ops(),
        lag_seconds: lane.lag.map_or(0.0, |lag| lag.as_secs_f64()),
    }
}

fn head_view(head: &Head) -> HeadView {
    HeadView { seq: head.seq, hash: head.hash.to_string() }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::admin::PageRange;

    proptest! {
        /// A page of a limited number of routes equals the page of all routes.
        #[test]
        fn the_first_routes_make_the_page(
            routes in prop::collection::vec(("[a-d]{1,2}", "[xyz]"), 0..60),
            filter in prop::option::weighted(0.1, "[a-d]"),
            node in prop::option::of("[xyz]"),
            after in prop::option::of("[a-d]{1,2}"),
            limit in 0..8_usize,
        ) {
            let query = RoutesQuery { filter, node, away: false, part: PageRange { after, limit } };
            let mut first = RoutesPageBuilder::of(&query);
            let mut all: BTreeMap<String, RouteNodes> = BTreeMap::new();
            let members = |filter: &str| filter.starts_with('a').then_some(2);
            for (filter, node) in &routes {
                first.handle_route(filter, node, members(filter));
                prop_assert!(first.nodes.kept() <= limit.max(1) + 1, "memory for a page");
                all.entry(filter.clone()).or_default().insert(node.clone(), members(filter));
            }
            if query.node.is_some() {
                routes.iter().for_each(|(filter, node)| first.add_node(filter, node, members(filter)));
            }
            let all = all.into_iter().map(|(filter, nodes)| route(filter, nodes));
            prop_assert_eq!(first.into_page(), query.page(all));
        }
    }
}
