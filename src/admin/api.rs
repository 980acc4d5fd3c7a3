//! The router: which handler answers each request.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use axum::Json;
use axum::extract::State;
use axum::handler::Handler;
use axum::http::{StatusCode, Uri, header};
use axum::middleware::{from_fn_with_state, map_request};
use axum::response::{IntoResponse, Response};
use rumormq_access::team::{AuditKind, Right};

use super::authorization::{EndpointPolicy, Guard, authorize};
use super::endpoint::{ApiEndpoint, document};
use super::handlers::team::{audit, login, operators};
use super::handlers::{
    backlogs, backup, bans, clients, configuration, diagnosis, edges, histories, invitations, leaving,
    metrics, queues, revisions, routes, sinks, stream, tables, top_topics, topics, trace, users,
};
use super::parameters::{
    AccessParameters, AuditParameters, BanParameters, ClientsParameters, CompareParameter,
    DiagnosisParameter, EventsParameters, HistoryParameters, KickParameters, LimitParameter, MatchParameters,
    OverviewParameter, PageParameters, RecordsParameters, RetainedMessagesParameters, RetainedParameters,
    RetainedTopicsParameters, RoutesParameters, ScopeParameter, SearchParameters, SlowParameters,
    SubscriptionsParameters, TopTopicsParameters, TopicParameter,
};
use super::refusal::ApiError;
use super::shared::{ApiView, EventWatcherPermits, HandlerState};
use super::view::{
    AccessView, AddedEdgeView, AddedOperatorView, AppliedView, ApplyRequest, AuditPage, BacklogsView,
    BackupPage, BackupRequest, BanRequest, BanView, BansPage, ChangedUsersView, ClearedLossesView,
    ClearedView, ClientView, ClientsPage, ClusterView, ComparedRevisionView, ConfigView, Confirmed,
    ConsumersView, DiagnosisView, EdgeRequest, EdgesView, EditRequest, EventsView, ForgetRequest,
    ForgottenView, HealthView, HistoriesView, HistoryView, ImportedView, InvitationList, InvitationTerms,
    KickedView, LeavingView, LoginRequest, LoginView, MeshView, MessagesView, NewInvitationView,
    OperatorRequest, OperatorsView, OverviewView, PasswordRequest, PublishRequest, PublishedView,
    PurgedQueueView, QueueActedView, QueueRequest, QueueStatesView, RecordsPage, RemovedOperatorView,
    RemovedUserView, RetainedMessagesView, RetainedPage, RetainedTopicsView, RevisionsView, RevokedEdgeView,
    RevokedInvitationView, RightsView, RollbackRequest, RotateCookieRequest, RotatedCookieView, RoutesPage,
    RuleTestRequest, RuleTestView, SearchView, SinkActedView, SinkRequest, SinkTestView, SinksView,
    SitesView, SlowSubscribersPage, StatsView, SubscriptionsPage, SystemTopicsView, TableEdit, TablesView,
    TargetGroup, TopTopicsView, TraceRequest, UnbannedView, UserChange, UserChanges, UserDetailsPage,
    UserDetailsView,
};
use super::{LeaveRequest, NodeView, Readiness, console, proxy};

/// Creates the router. `view` provides the answers, and `guard` decides which requests are allowed.
pub fn router(view: Arc<dyn NodeView>, guard: Guard) -> axum::Router {
    let endpoints: Vec<_> =
        [endpoints(), console_endpoints(), operator_and_audit_endpoints()].into_iter().flatten().collect();
    let shared = HandlerState {
        view,
        guard,
        watchers: EventWatcherPermits::default(),
        logins: Arc::default(),
        requests: Arc::new(AtomicU64::new(getrandom::u64().unwrap_or_default() >> 1)),
        revising: Arc::default(),
        document: document(&endpoints).to_string().into(),
    };
    let guarded = |rule| from_fn_with_state((shared.clone(), rule), authorize);
    let mut router = axum::Router::new();
    for ApiEndpoint { path, rule, handler, .. } in endpoints {
        router = router.route(path, handler.route_layer(guarded(rule)));
    }
    let unknown = EndpointPolicy { action: "unknown", path: "(unknown)", right: Right::Read, audit: None };
    let router = router
        .method_not_allowed_fallback(wrong_method.layer(guarded(unknown)))
        .fallback(unknown_path.layer(guarded(unknown)))
        .with_state(shared.clone());
    // A layer of the router itself would come after the choice of the path.
    axum::Router::new().fallback_service(router).layer(map_request(proxy::reencode_slashes_in_path_id))
}

/// Returns the table of paths.
fn endpoints() -> Vec<ApiEndpoint> {
    const OK: StatusCode = StatusCode::OK;
    const NOT_FOUND: StatusCode = StatusCode::NOT_FOUND;
    vec![
        ApiEndpoint::get("/", "statusPage", "The console, for people.", console::serve_console_page).needs(Right::None)
            .with_text_response("text/html", "The page; it asks for what it shows."),
        ApiEndpoint::get("/metrics", "metrics", "All metrics, for Prometheus.", metrics::page).needs(Right::Metrics)
            .query::<metrics::MetricsParameter>()
            .with_text_response("text/plain", "In the text format of Prometheus.")
            .refuses(StatusCode::NOT_FOUND, "There is no such member.")
            .refuses(StatusCode::SERVICE_UNAVAILABLE, "The member has not answered."),
        ApiEndpoint::get("/healthz", "health", "Whether the process is up.", healthz).needs(Right::None)
            .answers::<HealthView>(OK, "It is."),
        ApiEndpoint::get("/readyz", "readiness", "Whether clients should be sent to this node.", readyz).needs(Right::None)
            .answers::<HealthView>(OK, "They should.")
            .answers::<HealthView>(StatusCode::SERVICE_UNAVAILABLE, "They should not; the reason says why."),
        ApiEndpoint::get("/api/v1/cluster", "cluster", "The members of the cluster, as this node sees them.", cluster)
            .answers::<ClusterView>(OK, "The members."),
        ApiEndpoint::get("/api/v1/stats", "stats", "What the node does, in numbers, or all nodes.", stats)
            .query::<ScopeParameter>()
            .answers::<StatsView>(OK, "The numbers."),
        ApiEndpoint::get("/api/v1/events", "events", "What has happened lately, as this node has seen it.", stream::events)
            .query::<EventsParameters>()
            .answers::<EventsView>(OK, "The events that are remembered."),
        ApiEndpoint::get(
            "/api/v1/events/stream",
            "watch",
            "Server-sent events: `event` with each that happens, `cluster` with the members whenever that is so and every few \
             seconds, `end` when the node stops.",
            stream::watch,
        )
        .query::<EventsParameters>()
        .with_text_response("text/event-stream", "It ends after some minutes: come back with the last event's number.")
        .refuses(StatusCode::SERVICE_UNAVAILABLE, "The limit of watchers is reached."),
        ApiEndpoint::get("/api/v1/routes", "routes", "The route table: the nodes that have subscribers for each topic filter.", routes::routes)
            .query::<RoutesParameters>()
            .answers::<RoutesPage>(OK, "A page of it."),
        ApiEndpoint::get("/api/v1/match", "match", "The receivers that a publish to a topic would reach.", routes::matches)
            .query::<MatchParameters>()
            .answers::<ConsumersView>(OK, "The filters, queues and SQL rules that match."),
        ApiEndpoint::get("/api/v1/clients", "clients", "The clients with a session.", clients::list)
            .query::<ClientsParameters>()
            .answers::<ClientsPage>(OK, "A page of them."),
        ApiEndpoint::get("/api/v1/clients/{id}", "client", "One client.", clients::find)
            .with_path_parameter("id", "The client identifier, percent-encoded.")
            .query::<ScopeParameter>()
            .answers::<ClientView>(OK, "The client.")
            .refuses(NOT_FOUND, "There is no such client."),
        ApiEndpoint::delete(
            "/api/v1/clients/{id}",
            "kick",
            "Disconnects a client and deletes its session, unless the request keeps it. An MQTT 5.0 client gets 0x98. Its will is published.",
            clients::kick,
        )
        .with_path_parameter("id", "The client identifier, percent-encoded.")
        .query::<KickParameters>()
        .answers::<KickedView>(OK, "It is gone.")
        .refuses(NOT_FOUND, "There is no such client, or no connection to end."),
        ApiEndpoint::get("/api/v1/bans", "bans", "The bans, which all nodes have.", bans::list)
            .query::<PageParameters>()
            .answers::<BansPage>(OK, "A page of them."),
        ApiEndpoint::post("/api/v1/bans", "ban", "Bans a client, a user or an address on all nodes.", bans::ban)
            .body::<BanRequest>()
            .answers::<Confirmed<BanView>>(OK, "They are banned on all nodes but the missing ones.")
            .refuses(StatusCode::CONFLICT, "The limit of bans is reached."),
        ApiEndpoint::delete("/api/v1/bans", "unban", "Lifts a ban on all nodes.", bans::unban)
            .query::<BanParameters>()
            .answers::<Confirmed<UnbannedView>>(OK, "They may connect again to all nodes but the missing ones.")
            .refuses(NOT_FOUND, "There is no such ban."),
        ApiEndpoint::get("/api/v1/users", "users", "The users that were added while the nodes run, or were given rights.", users::list)
            .query::<PageParameters>()
            .answers::<UserDetailsPage>(OK, "A page of them."),
        ApiEndpoint::post("/api/v1/users", "addUser", "Adds a user on all nodes, or replaces its password.", users::add)
            .body::<UserChange>()
            .answers::<Confirmed<UserDetailsView>>(OK, "It can log in on all nodes but the missing ones.")
            .refuses(StatusCode::CONFLICT, "There are too many users, or no client is asked for a password.")
            .refuses(StatusCode::SERVICE_UNAVAILABLE, "The password cannot be hashed."),
        ApiEndpoint::patch("/api/v1/users", "changeUsers", "Adds users, or changes their roles, limits or state.", users::change)
            .body::<UserChanges>()
            .answers::<Confirmed<ChangedUsersView>>(OK, "They are changed on all nodes but the missing ones.")
            .refuses(StatusCode::CONFLICT, "There are too many users, or no client is asked for a password. Nothing has changed."),
        ApiEndpoint::delete("/api/v1/users/{id}", "removeUser", "Removes a user that was added.", users::remove)
            .with_path_parameter("id", "The user name, percent-encoded.")
            .answers::<Confirmed<RemovedUserView>>(OK, "It is removed on all nodes but the missing ones.")
            .refuses(NOT_FOUND, "No such user was added."),
        ApiEndpoint::get("/api/v1/subscriptions", "subscriptions", "The clients' subscriptions.", clients::subscriptions)
            .query::<SubscriptionsParameters>()
            .answers::<SubscriptionsPage>(OK, "A page of them."),
        ApiEndpoint::get(
            "/api/v1/slow-subscribers",
            "slowSubscribers",
            "Slow subscribers: clients that are slow now, and clients that were recently recorded as slow.",
            clients::slow,
        )
        .query::<SlowParameters>()
        .answers::<SlowSubscribersPage>(OK, "A page of them."),
        ApiEndpoint::get(
            "/api/v1/top-topics",
            "topTopics",
            "The busiest topics. The node counts publishes for the given time, and then answers.",
            top_topics::top_topics,
        )
        .query::<TopTopicsParameters>()
        .answers::<TopTopicsView>(OK, "The topics.")
        .refuses(StatusCode::SERVICE_UNAVAILABLE, "The limit of concurrent counts is reached."),
        ApiEndpoint::get("/api/v1/retained", "retained", "The retained messages, which all nodes have.", routes::retained)
            .query::<RetainedParameters>()
            .answers::<RetainedPage>(OK, "A page of them."),
        ApiEndpoint::delete("/api/v1/retained", "clearRetained", "Clears a topic's retained message.", routes::clear_retained)
            .query::<TopicParameter>()
            .answers::<ClearedView>(OK, "It is cleared, on all nodes.")
            .refuses(NOT_FOUND, "The topic has none."),
        ApiEndpoint::post(
            "/api/v1/trace",
            "trace",
            "Traces a client or a topic. Server-sent events: `trace` with the trace's name, `event` with each that happens (a \
             TraceEvent and its `node`), `missing` with the nodes that tell nothing, `end` when the time is over.",
            trace::trace,
        ).needs(Right::Payloads).audited_as(Some(AuditKind::Trace))
        .query::<ScopeParameter>()
        .body::<TraceRequest>()
        .with_text_response("text/event-stream", "It ends after some minutes: come back with the trace's name.")
        .refuses(StatusCode::SERVICE_UNAVAILABLE, "The limit of traces is reached."),
        ApiEndpoint::post("/api/v1/publish", "publish", "Publishes a message. Access rules do not apply.", routes::publish).needs(Right::Publish).audited_as(Some(AuditKind::Publish))
            .body::<PublishRequest>()
            .answers::<PublishedView>(OK, "It is published.")
            .refuses(StatusCode::PAYLOAD_TOO_LARGE, "It is larger than a packet, or a request, may be.")
            .refuses(StatusCode::SERVICE_UNAVAILABLE, "There is no room to keep it until it can be delivered."),
        ApiEndpoint::post(
            "/api/v1/backup",
            "backup",
            "A page of a backup: retained messages, users and bans, or the sessions of this node with their messages.",
            backup::back_up,
        ).audited_as(Some(AuditKind::Export))
        .body::<BackupRequest>()
        .answers::<BackupPage>(OK, "The page."),
        ApiEndpoint::post(
            "/api/v1/backup/nodes/{id}",
            "backupOfNode",
            "A page of the backup of any member, which this node fetches through the cluster.",
            backup::back_up_member,
        ).audited_as(Some(AuditKind::Export))
        .with_path_parameter("id", "The name of the member, percent-encoded.")
        .body::<BackupRequest>()
        .answers::<BackupPage>(OK, "The page.")
        .refuses(StatusCode::SERVICE_UNAVAILABLE, "There is no such member, or its page does not arrive."),
        ApiEndpoint::get("/api/v1/backup/clients", "backupClients", "The clients that a backup of all live nodes has to have.", backup::clients)
            .answers::<Vec<String>>(OK, "Their identifiers."),
        ApiEndpoint::post(
            "/api/v1/restore",
            "restore",
            "Imports a page of a backup. Existing data is not changed.",
            backup::restore,
        )
        .body::<BackupPage>()
        .answers::<ImportedView>(OK, "What was imported.")
        .refuses(StatusCode::CONFLICT, "It cannot be read, or there is no room for more. Earlier entries remain imported."),
        ApiEndpoint::get("/api/v1/sites", "sites", "The other sites, with their WAN links and backlogs.", sites)
            .answers::<SitesView>(OK, "The sites."),
        ApiEndpoint::get("/api/v1/backlogs", "backlogs", "The node's largest backlogs, its budgets for them, and its losses.", backlogs::list)
            .query::<LimitParameter>()
            .answers::<BacklogsView>(OK, "The backlogs."),
        ApiEndpoint::delete("/api/v1/backlogs/losses", "seeLosses", "Marks the reported losses of the node, or of all nodes, as seen.", backlogs::see_losses)
            .query::<ScopeParameter>()
            .answers::<ClearedLossesView>(OK, "They are no longer shown."),
        ApiEndpoint::get("/api/v1/sinks", "sinks", "The sinks with their backlogs and errors, and the SQL rules.", sinks::list)
            .query::<ScopeParameter>()
            .answers::<SinksView>(OK, "The sinks and the SQL rules."),
        ApiEndpoint::post("/api/v1/sinks/{id}", "actOnSink", "Shows, retries or drops a sink's dead letters on all nodes.", sinks::act).needs(Right::Payloads)
            .with_path_parameter("id", "The name of the sink.")
            .body::<SinkRequest>()
            .answers::<SinkActedView>(OK, "It is done on all nodes but the missing ones.")
            .refuses(NOT_FOUND, "There is no such sink."),
        ApiEndpoint::get("/api/v1/edges", "edges", "The edges, with their state and the backlog in each direction.", edges::list)
            .answers::<EdgesView>(OK, "All of them.")
            .refuses(NOT_FOUND, "The node has no such function."),
        ApiEndpoint::post("/api/v1/edges", "addEdge", "Adds an edge on all nodes, and makes the enrolment token for its edge node.", edges::add)
            .body::<EdgeRequest>()
            .answers::<Confirmed<AddedEdgeView>>(OK, "The edge node can enrol at all nodes but the missing ones.")
            .refuses(StatusCode::CONFLICT, "The edge exists already, or the limit of edges is reached."),
        ApiEndpoint::delete("/api/v1/edges/{id}", "revokeEdge", "Revokes an edge's secret, disconnects the edge and deletes its session.", edges::revoke)
            .with_path_parameter("id", "The name of the edge.")
            .answers::<Confirmed<RevokedEdgeView>>(OK, "It is removed on all nodes but the missing ones.")
            .refuses(NOT_FOUND, "There is no such edge."),
        ApiEndpoint::get("/api/v1/invitations", "invitations", "The invitations for new nodes, without their secrets.", invitations::list)
            .answers::<InvitationList>(OK, "All of them.")
            .refuses(NOT_FOUND, "The node has no such function."),
        ApiEndpoint::post("/api/v1/invitations", "invite", "Makes an invitation with which new nodes join.", invitations::invite)
            .body::<InvitationTerms>()
            .answers::<Confirmed<NewInvitationView>>(OK, "All nodes but the missing ones honour it.")
            .refuses(StatusCode::CONFLICT, "The node has no cookie, the addresses are unusable, or there are too many invitations."),
        ApiEndpoint::delete("/api/v1/invitations/{id}", "revokeInvitation", "Revokes an invitation.", invitations::revoke)
            .with_path_parameter("id", "The identifier of the invitation.")
            .answers::<Confirmed<RevokedInvitationView>>(OK, "All nodes but the missing ones refuse it.")
            .refuses(NOT_FOUND, "There is no such invitation."),
        ApiEndpoint::post("/api/v1/rotate-cookie", "rotateCookie", "Changes the cookie, and revokes all invitations.", invitations::rotate_cookie)
            .body::<RotateCookieRequest>()
            .answers::<RotatedCookieView>(OK, "All nodes but the missing ones have the new cookie.")
            .refuses(StatusCode::CONFLICT, "A running node cannot take it. No node is locked out."),
        ApiEndpoint::get("/api/v1/histories", "histories", "The histories, with their sizes and ages.", histories::list)
            .answers::<HistoriesView>(OK, "All of them.")
            .refuses(NOT_FOUND, "The node has no such function."),
        ApiEndpoint::delete("/api/v1/histories/{id}", "purgeHistory", "Deletes the records of a history.", histories::purge)
            .with_path_parameter("id", "The name of the history.")
            .answers::<super::view::PurgedHistoryView>(OK, "It is done on all nodes but the missing ones.")
            .refuses(NOT_FOUND, "There is no such history."),
        ApiEndpoint::get("/api/v1/histories/{id}/messages", "records", "The messages that a history has recorded.", histories::messages)
            .needs(Right::Payloads)
            .with_path_parameter("id", "The name of the history.")
            .query::<RecordsParameters>()
            .answers::<RecordsPage>(OK, "A page of them, the oldest first.")
            .refuses(NOT_FOUND, "No such history is declared.")
            .refuses(StatusCode::SERVICE_UNAVAILABLE, "The node has too many such requests, or the search takes too long."),
        ApiEndpoint::get("/api/v1/queues", "queues", "The queues, with their workers, jobs and dead letters.", queues::list)
            .answers::<QueueStatesView>(OK, "All of them.")
            .refuses(NOT_FOUND, "The node has no such function."),
        ApiEndpoint::post("/api/v1/queues/{id}", "actOnQueue", "Shows a queue's oldest jobs, or shows, retries or drops its dead letters.", queues::act).needs(Right::Payloads)
            .with_path_parameter("id", "The name of the queue.")
            .body::<QueueRequest>()
            .answers::<QueueActedView>(OK, "It is done on all nodes but the missing ones.")
            .refuses(NOT_FOUND, "There is no such queue."),
        ApiEndpoint::delete("/api/v1/queues/{id}", "purgeQueue", "Drops the messages that wait in a queue.", queues::purge)
            .with_path_parameter("id", "The name of the queue.")
            .answers::<PurgedQueueView>(OK, "It is done on all nodes but the missing ones.")
            .refuses(NOT_FOUND, "There is no such queue."),
        ApiEndpoint::post("/api/v1/reload", "reload", "Reloads the node's settings and files, as SIGHUP does.", super::handlers::reload::reload)
            .answers::<super::view::ReloadedView>(OK, "They are read.")
            .refuses(StatusCode::CONFLICT, "They have a mistake, and nothing has changed."),
        ApiEndpoint::get("/api/v1/leave", "leaving", "The progress of a drain.", leaving::leaving)
            .answers::<LeavingView>(OK, "The progress."),
        ApiEndpoint::post("/api/v1/leave", "leave", "Removes the node from its cluster permanently, and stops it.", leaving::leave)
            .body::<LeaveRequest>()
            .answers::<LeavingView>(StatusCode::ACCEPTED, "It leaves, or is drained before that.")
            .refuses(StatusCode::CONFLICT, "There is no other node to take its clients and sessions."),
        ApiEndpoint::post("/api/v1/forget", "forget", "Makes all nodes forget a member that will not come back.", leaving::forget)
            .body::<ForgetRequest>()
            .answers::<ForgottenView>(OK, "It is forgotten, or will be when its sessions are taken over.")
            .refuses(StatusCode::NOT_FOUND, "There is no such member.")
            .refuses(StatusCode::CONFLICT, "The member runs."),
        ApiEndpoint::get(
            "/api/v1/prometheus/targets",
            "prometheusTargets",
            "All members of the cluster, dead ones included, for Prometheus' http_sd.",
            metrics::targets,
        ).needs(Right::Metrics)
        .answers::<Vec<TargetGroup>>(OK, "The members, sorted by name. This node serves those with the label `__param_node`."),
        ApiEndpoint::get("/api/v1/troubleshooting", "troubleshooting", "The guide to which findings link.", console::troubleshooting)
            .with_text_response("text/markdown", "The page of the manual."),
        ApiEndpoint::get("/api/v1/openapi.json", "openapi", "This description.", openapi)
            .answers::<serde_json::Map<String, serde_json::Value>>(OK, "OpenAPI 3.1."),
    ]
}

/// Returns the paths that the console needs beside those.
fn console_endpoints() -> Vec<ApiEndpoint> {
    const OK: StatusCode = StatusCode::OK;
    const ID: &str = "The client identifier, percent-encoded.";
    vec![
        ApiEndpoint::get(
            "/api/v1/overview",
            "overview",
            "Whether all is well, with a report of each node.",
            diagnosis::overview,
        )
        .query::<OverviewParameter>()
        .answers::<OverviewView>(OK, "The state of the cluster."),
        ApiEndpoint::get(
            "/api/v1/mesh",
            "mesh",
            "This node's path to each member, and the links of all nodes.",
            diagnosis::mesh,
        )
        .answers::<MeshView>(OK, "The paths and the links."),
        ApiEndpoint::get(
            "/api/v1/history",
            "history",
            "The last hour, in steps of 10 s.",
            diagnosis::history,
        )
        .query::<HistoryParameters>()
        .answers::<HistoryView>(OK, "The samples."),
        ApiEndpoint::get("/api/v1/search", "search", "Finds clients on all nodes.", diagnosis::search)
            .query::<SearchParameters>()
            .answers::<SearchView>(OK, "The first that match."),
        ApiEndpoint::get(
            "/api/v1/clients/{id}/diagnosis",
            "diagnose",
            "All that the nodes know of a client.",
            diagnosis::diagnose,
        )
        .with_path_parameter("id", ID)
        .query::<DiagnosisParameter>()
        .answers::<DiagnosisView>(OK, "Its session, if it has one, and its latest disconnects."),
        ApiEndpoint::get(
            "/api/v1/clients/{id}/messages",
            "waiting",
            "The oldest messages for a client.",
            diagnosis::waiting_messages,
        )
        .needs(Right::Payloads)
        .with_path_parameter("id", ID)
        .answers::<MessagesView>(OK, "At most 20."),
        ApiEndpoint::get(
            "/api/v1/retained/messages",
            "retainedMessages",
            "Retained payloads.",
            topics::retained_messages,
        )
        .needs(Right::Payloads)
        .query::<RetainedMessagesParameters>()
        .answers::<RetainedMessagesView>(OK, "The first by topic."),
        ApiEndpoint::get(
            "/api/v1/retained/topics",
            "retainedTopics",
            "Finds retained topics.",
            topics::retained_topics,
        )
        .query::<RetainedTopicsParameters>()
        .answers::<RetainedTopicsView>(OK, "The first of them."),
        ApiEndpoint::get(
            "/api/v1/system-topics",
            "systemTopics",
            "The values below $SYS.",
            topics::system_topics,
        )
        .query::<ScopeParameter>()
        .answers::<SystemTopicsView>(OK, "The values."),
        ApiEndpoint::get(
            "/api/v1/access",
            "access",
            "What the node's access rules allow a client, and why.",
            diagnosis::access,
        )
        .query::<AccessParameters>()
        .answers::<AccessView>(OK, "The decisions."),
        ApiEndpoint::get(
            "/api/v1/rights",
            "rights",
            "Who the caller is, and what it may do.",
            diagnosis::rights,
        )
        .answers::<RightsView>(OK, "The answer."),
        ApiEndpoint::post(
            "/api/v1/rules/test",
            "testRule",
            "Runs the statement of an SQL rule on given messages.",
            diagnosis::test_rule,
        )
        .needs(Right::Inspect)
        .audited_as(None)
        .body::<RuleTestRequest>()
        .answers::<RuleTestView>(OK, "The rows, or the mistake."),
        ApiEndpoint::get("/api/v1/config", "config", "The configuration of the cluster.", configuration::get)
            .needs(Right::Inspect)
            .answers::<ConfigView>(OK, "The revisions."),
        ApiEndpoint::post(
            "/api/v1/config",
            "apply",
            "Replaces the configuration of the cluster.",
            configuration::apply,
        )
        .body::<ApplyRequest>()
        .answers::<AppliedView>(
            OK,
            "It is in force on all nodes but the missing ones, unless it was a dry run.",
        )
        .refuses(StatusCode::CONFLICT, "The revision in force is not the base."),
        ApiEndpoint::get(
            "/api/v1/config/tables",
            "tables",
            "The SQL rules and sinks of the configuration.",
            tables::list,
        )
        .needs(Right::Inspect)
        .answers::<TablesView>(OK, "Their tables."),
        ApiEndpoint::post(
            "/api/v1/config/tables",
            "editTables",
            "Adds, changes or removes SQL rules and sinks.",
            tables::edit,
        )
        .body::<EditRequest>()
        .answers::<AppliedView>(
            OK,
            "It is in force on all nodes but the missing ones, unless it was a dry run.",
        )
        .refuses(StatusCode::CONFLICT, "A table has been changed meanwhile, or its name is in use."),
        ApiEndpoint::post(
            "/api/v1/config/test-sink",
            "testSink",
            "Connects to the target of a draft.",
            tables::test_sink,
        )
        .body::<TableEdit>()
        .answers::<SinkTestView>(OK, "The result. No row is written, and nothing is stored.")
        .refuses(StatusCode::CONFLICT, "The sink has been changed meanwhile, or its name is in use."),
    ]
}

/// Returns the paths for operators, the audit log and the revisions.
fn operator_and_audit_endpoints() -> Vec<ApiEndpoint> {
    const OK: StatusCode = StatusCode::OK;
    const NOT_FOUND: StatusCode = StatusCode::NOT_FOUND;
    vec![
        ApiEndpoint::get(
            "/api/v1/operators",
            "operators",
            "The named operators, without their secrets.",
            operators::list,
        )
        .needs(Right::Inspect)
        .answers::<OperatorsView>(OK, "All of them."),
        ApiEndpoint::post(
            "/api/v1/operators",
            "addOperator",
            "Adds an operator on all nodes, and makes its API token.",
            operators::add,
        )
        .body::<OperatorRequest>()
        .answers::<Confirmed<AddedOperatorView>>(OK, "All nodes but the missing ones accept it.")
        .refuses(StatusCode::CONFLICT, "The operator exists already, or the limit of operators is reached."),
        ApiEndpoint::delete(
            "/api/v1/operators/{id}",
            "removeOperator",
            "Removes an operator, and revokes its API token and logins.",
            operators::remove,
        )
        .with_path_parameter("id", "The name of the operator.")
        .answers::<Confirmed<RemovedOperatorView>>(OK, "It is removed on all nodes but the missing ones.")
        .refuses(NOT_FOUND, "There is no such operator."),
        ApiEndpoint::post(
            "/api/v1/login",
            "login",
            "Logs an operator in with its password. The answer sets a cookie.",
            login::log_in,
        )
        .needs(Right::None)
        .audited_as(Some(AuditKind::Login))
        .body::<LoginRequest>()
        .answers::<LoginView>(OK, "All nodes accept the cookie.")
        .refuses(StatusCode::TOO_MANY_REQUESTS, "Too many passwords were tried."),
        ApiEndpoint::delete(
            "/api/v1/login",
            "logout",
            "Ends the caller's login on all nodes.",
            login::log_out,
        )
        .needs(Right::Inspect)
        .audited_as(Some(AuditKind::Login))
        .answers::<LoginView>(OK, "It has ended."),
        ApiEndpoint::post(
            "/api/v1/password",
            "setPassword",
            "Sets the caller's own password, and ends its logins.",
            login::set_password,
        )
        .needs(Right::Inspect)
        .audited_as(Some(AuditKind::Login))
        .body::<PasswordRequest>()
        .answers::<Confirmed<LoginView>>(OK, "All nodes but the missing ones have it.")
        .refuses(StatusCode::TOO_MANY_REQUESTS, "Too many passwords were tried."),
        ApiEndpoint::get(
            "/api/v1/audit",
            "audit",
            "The audit log of all nodes, the latest entry first.",
            audit::list,
        )
        .needs(Right::Inspect)
        .query::<AuditParameters>()
        .answers::<AuditPage>(OK, "A page of it."),
        ApiEndpoint::get(
            "/api/v1/config/revisions",
            "revisions",
            "The last 50 revisions of the cluster's configuration.",
            revisions::list,
        )
        .needs(Right::Inspect)
        .answers::<RevisionsView>(OK, "The revisions, newest first, without their content."),
        ApiEndpoint::get(
            "/api/v1/config/revisions/{id}",
            "revision",
            "One revision, compared with another.",
            revisions::compare,
        )
        .needs(Right::Inspect)
        .with_path_parameter("id", "The identifier of the revision.")
        .query::<CompareParameter>()
        .answers::<ComparedRevisionView>(OK, "The revision.")
        .refuses(NOT_FOUND, "There is no such revision."),
        ApiEndpoint::post(
            "/api/v1/config/rollback",
            "rollback",
            "Restores an earlier revision.",
            revisions::roll_back,
        )
        .body::<RollbackRequest>()
        .answers::<AppliedView>(
            OK,
            "It is in force on all nodes but the missing ones, unless it was a dry run.",
        )
        .refuses(NOT_FOUND, "There is no such revision.")
        .refuses(StatusCode::CONFLICT, "The revision in force is not the base."),
    ]
}

async fn healthz() -> Json<HealthView> {
    Json(HealthView { status: "ok".to_owned(), reason: None })
}

async fn readyz(State(shared): ApiView) -> (StatusCode, Json<HealthView>) {
    let (status, text, reason) = match shared.view.readiness() {
        Readiness::Ready => (StatusCode::OK, "ready", None),
        Readiness::NotReady(reason) => (StatusCode::SERVICE_UNAVAILABLE, "not ready", Some(reason)),
    };
    (status, Json(HealthView { status: text.to_owned(), reason }))
}

async fn sites(State(shared): ApiView) -> Json<SitesView> {
    Json(shared.view.sites().await)
}

async fn cluster(State(shared): ApiView) -> Json<ClusterView> {
    Json(shared.view.cluster())
}

async fn stats(State(shared): ApiView, given: ScopeParameter) -> Json<StatsView> {
    Json(clients::stats(&shared.view, given.scope).await)
}

async fn openapi(State(shared): ApiView) -> Response {
    ([(header::CONTENT_TYPE, "application/json")], shared.document.to_string()).into_response()
}

async fn unknown_path(uri: Uri) -> ApiError {
    ApiError::not_found(format!("there is nothing at {}", uri.path()))
}

async fn wrong_method() -> ApiError {
    ApiError(StatusCode::METHOD_NOT_ALLOWED, "this path does not answer this method".to_owned())
}
