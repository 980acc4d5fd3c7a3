//! The types of answers. Unknown values are null. Names and filters are sorted bytewise.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

mod backlogs;
mod backup;
mod bans;
mod clients;
mod configuration;
mod confirmed;
mod diagnosis;
mod edges;
mod events;
mod histories;
mod invitations;
mod leaving;
mod overview;
mod publish;
mod queues;
mod reload;
mod sinks;
mod sites;
mod slow;
mod stats;
mod team;
mod top_topics;
mod topology;
mod trace;
mod users;

pub use backlogs::{
    BacklogView, BacklogsView, BudgetView, ClearedLossesView, LossView, ReceiverKind, SeenLossesView,
    UnknownLossView,
};
pub use backup::{
    AccessBackup, BackupList, BackupPage, BackupRequest, Encoded, ImportedView, RestoredView, RetainedBackup,
    SessionBackup,
};
pub use bans::{BanRequest, BanView, BansPage, UnbannedView};
pub use clients::{ClientView, ClientsPage, KickedView, Missing, SubscriptionView, SubscriptionsPage};
pub use configuration::{
    AppliedView, ApplyRequest, ComparedRevisionView, ConfigView, EditRequest, RevisionView, RevisionsView,
    RollbackRequest, SinkTestView, TableEdit, TableList, TablesView,
};
pub use confirmed::Confirmed;
pub use diagnosis::{
    AccessView, CheckedSubscription, DecisionView, DeniedPublishView, DiagnosisView, IncidentKind,
    IncidentView, MessageView, MessagesView, RetainedMessagesView, RetainedTopicsView, RightsView,
    RuleTestRequest, RuleTestView, SearchView, SystemTopicsView, TestMessage, TestResult, TopicAction,
};
pub use edges::{AddedEdgeView, EdgeRequest, EdgeState, EdgeView, EdgesView, RevokedEdgeView};
pub use events::{EventKind, EventView, EventsView};
pub use histories::{
    GapView, HistoriesView, PurgedHistoryView, RecordView, RecordedHistoryView, RecordsPage,
};
pub use invitations::{
    InvitationRequest, InvitationState, InvitationView, InvitationsView, NewInvitationView,
    RevokedInvitationView, RotateCookieRequest, RotatedCookieView,
};
pub use leaving::{
    DrainStage, DrainView, ForgetRefused, ForgetRequest, ForgottenView, LeaveRefused, LeaveRequest,
};
pub use overview::{
    BottleneckView, ClusterState, ConvergedView, ConvergenceCause, ConvergenceView, DeclinedView, Difference,
    Finding, HistoryView, LagView, NodeOverview, NodeReport, OverviewView, Sample, TrafficView, WorkView,
};
pub use publish::{PublishProperties, PublishRequest, PublishedView, UserProperties};
pub use queues::{
    JobView, PurgedQueueView, QueueActedView, QueueAction, QueueRequest, QueueStateView, QueueStatesView,
    QueueView, QueuesView,
};
pub use reload::ReloadedView;
pub use sinks::{RuleView, SinkActedView, SinkAction, SinkErrorView, SinkRequest, SinkView, SinksView};
pub use sites::{LineView, SiteView, SitesView};
pub use slow::{SlowSubscriberView, SlowSubscribersPage};
pub use stats::{NodeStats, PeerStats, StatsView, TargetGroup};
pub use team::{
    AddedOperatorView, AuditEntry, AuditKind, AuditPage, AuditResult, LoginRequest, LoginView,
    OperatorRequest, OperatorView, OperatorsView, PasswordRequest, RemovedOperatorView, Role,
};
pub use top_topics::{RankingView, TopTopicView, TopTopicsView};
pub use topology::{LinkView, MeshView, PathView};
pub use trace::{Happening, MissingView, TraceEvent, TraceRequest, TraceView, TracedView};
pub use users::{
    ChangedUsersView, RemovedUserView, UserChange, UserChanges, UserDetailsPage, UserDetailsView,
    UserRequest, UserView, UsersPage,
};

// For the command and the tests.
#[doc(hidden)]
pub use self::{
    configuration::{apply_request, rollback_request},
    histories::joined_gaps,
    invitations::{InvitationList, InvitationTerms},
    leaving::UNMET_LEAVE_EVENT,
    overview::address_adds_to_name,
    queues::queue_request,
    reload::ReloadAnswer,
    team::{operator_request, password_request},
    users::user_changes,
};

/// `GET /api/v1/cluster`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ClusterView {
    /// The name of the node that answers.
    pub node: String,
    /// The incarnation of the node. Each start has a higher one.
    pub incarnation: u64,
    /// Whether this node has applied the newest known state of every live or suspect member in every set, and all
    /// hashes agree.
    pub converged: bool,
    /// All members, this one included, sorted by name.
    pub members: Vec<MemberView>,
}

/// A member of the cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct MemberView {
    /// The name of the member.
    pub name: String,
    /// The incarnation of the member. Each start has a higher one.
    pub incarnation: u64,
    /// Whether the member is alive.
    pub state: MemberState,
    /// How this node reaches the member.
    pub link: LinkKind,
    /// The peer that relays to the member, if the link is relayed.
    pub via: Option<String>,
    /// Round trip time in milliseconds, if there is a link.
    pub rtt_ms: Option<f64>,
    /// Number of filters that its clients want, as far as this node has applied them.
    pub routes: u64,
    /// How far this node has applied its routes.
    #[serde(flatten)]
    pub routes_set: SetView,
    /// How far this node has applied each of its replicated sets, by the set's name. `routes` is one of them.
    pub sets: BTreeMap<String, SetView>,
    /// The node that holds the replica of its sessions.
    pub copy: Option<String>,
}

/// How far a node has applied a member's part of a replicated set.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SetView {
    /// The newest known state.
    pub head: Option<HeadView>,
    /// The applied state.
    pub applied: Option<HeadView>,
    /// Number of operations between the two.
    pub lag_ops: u64,
    /// How long a newer state than the applied one has been known, in seconds.
    pub lag_seconds: f64,
}

/// A state of one member's part of a set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HeadView {
    /// Number of the last operation.
    pub seq: u64,
    /// Hash of the set's content in this state, in hexadecimal.
    pub hash: String,
}

/// Whether a member is alive, as far as is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum MemberState {
    /// It answers probes, directly or through other nodes.
    Alive,
    /// It does not answer probes, and is about to be taken for dead.
    Suspect,
    /// No node can reach it.
    Dead,
    /// The node was stopped cleanly, and may return.
    Stopped,
    /// The node has left the cluster permanently.
    Left,
}

/// How a node reaches a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum LinkKind {
    /// The member is this node.
    #[serde(rename = "self")]
    Own,
    /// Over a direct connection.
    Direct,
    /// Through another member.
    Relayed,
    /// It cannot be reached.
    None,
}

/// `GET /api/v1/routes`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RoutesPage {
    /// Sorted by filter.
    pub routes: Vec<RouteView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
}

/// A topic filter with the nodes that want its messages.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct RouteView {
    /// The filter. A shared subscription has `$share/NAME/` before it.
    pub filter: String,
    /// Names of the nodes, sorted.
    pub nodes: Vec<String>,
    /// For a shared subscription, the number of members on each node, with and without a connection. Absent for others.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub members: BTreeMap<String, u32>,
}

/// `GET /api/v1/match`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ConsumersView {
    /// The subscriptions that match.
    #[serde(flatten)]
    pub subscribers: MatchView,
    /// The queues that take the message. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub queues: Vec<ConsumerView>,
    /// The SQL rules that run on the message. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rules: Vec<ConsumerView>,
    /// The histories that record the message. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub histories: Vec<ConsumerView>,
}

/// A queue, an SQL rule or a history that matches a topic.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ConsumerView {
    /// Its name. The `topics` of a sink are an SQL rule called `sink:NAME`.
    pub name: String,
    /// Its filter that matches.
    pub filter: String,
    /// The sinks of an SQL rule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub to: Vec<String>,
}

/// The subscriptions that match a topic.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MatchView {
    /// The topic of the request.
    pub topic: String,
    /// The filters that match, sorted.
    pub matches: Vec<RouteView>,
    /// The matching filters of nodes that are down or unreachable, for which QoS 1 and 2 publishes wait. Absent if there are
    /// none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub away: Vec<RouteView>,
}

/// `GET /api/v1/retained`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RetainedPage {
    /// Sorted by topic.
    pub retained: Vec<RetainedView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
}

/// A retained message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct RetainedView {
    /// The topic.
    pub topic: String,
    /// QoS of the publish.
    pub qos: u8,
    /// Bytes of the payload.
    pub payload_size: usize,
    /// The node on which it was published. That node may have left since.
    pub node: Option<String>,
    /// The time of the publish on that node, in milliseconds since 1970.
    pub published_ms: u64,
    /// Seconds until it expires.
    pub expires_in: Option<u64>,
}

/// `DELETE /api/v1/retained`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClearedView {
    /// The topic, which has no retained message any more.
    pub topic: String,
}

/// `GET` and `POST /api/v1/leave`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct LeavingView {
    /// The node that answers.
    pub node: String,
    /// The progress of the drain, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub drain: Option<DrainView>,
}

/// `GET /healthz` and `GET /readyz`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HealthView {
    /// `ok`, `ready` or `not ready`.
    pub status: String,
    /// The reason, if the node is not ready.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// An error answer of any path except `/readyz`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ErrorView {
    /// The error in the request.
    pub error: String,
}
