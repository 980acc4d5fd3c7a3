//! The data of a node for the console.

use std::sync::Arc;
use std::time::Duration;

use rumormq_access::Roles;
use rumormq_access::explanation::AccessAttempt;
use rumormq_access::team::{AuditEntry, OperatorsAndAuditLog, TeamEntry};
use rumormq_machine::sensitive::RedactionAudience;
use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::refusal::ApiError;
use super::view::{
    BackupPage, ClientsPage, ConfigView, ConsumerView, DecisionView, DeniedPublishView, DiagnosisView,
    EdgeRequest, EdgesView, HistoriesView, InvitationRequest, InvitationView, MeshView, MessageView,
    NewInvitationView, OverviewView, PurgedHistoryView, PurgedQueueView, QueueActedView, QueueAction,
    QueueStatesView, RecordsPage, RestoredView, RetainedMessagesView, RotatedCookieView, Sample,
    UserDetailsPage, UserDetailsView,
};
use super::{Later, NodeView, PageRange};
use crate::broker::{AddEdgeError, ClusterConfigRevision, UserEdit, UserEditError};
use crate::config::JsonTable;

/// The part of a [`NodeView`] that only a real node has. Methods that return their result at once may take a while.
pub trait Inspection: Send + Sync + 'static {
    /// Returns the state of the cluster. With `wait`, answers that take longer are replaced by earlier ones.
    fn overview(self: Arc<Self>, wait: Option<Duration>, audience: RedactionAudience) -> Later<OverviewView>;
    /// Returns the node's paths, and the links of all nodes.
    fn mesh(self: Arc<Self>) -> Later<MeshView>;
    /// Returns the node's samples after this time, in seconds since 1970.
    fn history(&self, after: u64) -> Vec<Sample>;
    /// Returns the node's first clients whose identifier, user, address or subscription matches a text.
    fn search(&self, text: &str, limit: usize) -> ClientsPage;
    /// Returns the first identifiers with this beginning whose sessions are on unreachable nodes, with these nodes.
    fn away_clients(&self, prefix: &str, limit: usize) -> Vec<(String, String)>;
    /// Returns whether a live node has claimed a client's session. One that moves is claimed, and for a moment on no node.
    fn is_claimed(&self, id: &str) -> bool;

    /// Returns the clients whose sessions live nodes have claimed, if these outlive their connection.
    fn lasting_clients(&self) -> Vec<String>;

    /// Returns all that this node knows of a client.
    fn diagnose(&self, id: &str, topic: Option<&str>) -> DiagnosisView;
    /// Returns the oldest messages that a client has not acknowledged.
    fn waiting_messages(&self, id: &str) -> Vec<MessageView>;
    /// Returns the first retained messages that a search finds, by topic.
    fn retained_messages(&self, search: &RetainedTextSearch) -> RetainedMessagesView;
    /// Returns the node's topics below `$SYS` with their values, as far as the subscribers of the node `asker` get them.
    fn system_topics(&self, asker: &str) -> Vec<(String, String)>;
    /// Returns the decisions of the node's access rules.
    fn explain(&self, attempt: &AccessAttempt<'_>) -> Vec<DecisionView>;
    /// Returns the cluster's configuration.
    fn config(&self) -> ConfigView;
    /// Returns the rules of the node's own file.
    fn own_rules(&self) -> Vec<JsonTable>;
    /// Connects to the target of the sink with this name in a text for the cluster's configuration. It writes no row.
    fn try_sink(self: Arc<Self>, text: String, name: String) -> Later<Result<(), String>>;
    /// Returns the node's site.
    fn site(&self) -> String;
    /// Returns the reasons why this node would not run with a configuration that is applied in this site.
    fn check_config(&self, text: &str, site: &str) -> Vec<String>;
    /// Returns the data that a configuration would delete, in words.
    fn deletions(&self, text: &str) -> Vec<String>;

    /// Replaces the cluster's configuration at once. The result resolves when it is in force on this node.
    fn revise(self: Arc<Self>, draft: ClusterConfigRevision) -> Later<()>;
    /// Returns the revisions that are kept, the latest first.
    fn revisions(&self) -> Vec<Arc<ClusterConfigRevision>>;
    /// Returns whether a user was added, or is in the password file.
    fn has_password(&self, user: &str) -> bool;
    /// Returns the operators and the audit log.
    fn team(&self) -> &OperatorsAndAuditLog;
    /// Writes entries for operators or for the audit log on all nodes.
    fn write_team(&self, entries: Vec<TeamEntry>);
    /// Adds a request that has been answered to the audit log, and to the node's own log.
    fn audit(&self, entry: AuditEntry);
    /// Returns the roles whose access rules apply to a user.
    fn roles_of(&self, user: Option<&str>) -> Roles;

    /// Returns whether a text is the name of an operator, a user, an edge or an invitation, and so is no secret.
    fn is_known_name(&self, text: &str) -> bool;

    /// Returns whether the node is ready, and has fetched the operators of another member since its start, if it has one.
    fn has_joined(&self) -> bool;
    /// Returns whether the node has a data directory.
    fn has_disk(&self) -> bool;
    /// Returns a page of the users that were added or have rights.
    fn users(&self, part: &PageRange) -> UserDetailsPage;
    /// Returns a user that was added or has rights.
    fn user(&self, name: &str) -> Option<UserDetailsView>;
    /// Changes users on all nodes, all of them or none. Returns the roles among the changes that no access rule names.
    fn change_users(&self, changes: Vec<UserEdit>) -> Result<Vec<String>, UserEditError>;
    /// Returns the queues, the SQL rules and the histories that take a publish to this topic on this node.
    fn consumers(&self, topic: Topic<'_>) -> [Vec<ConsumerView>; 3];
    /// Returns the histories of the cluster.
    fn histories(self: Arc<Self>) -> Later<HistoriesView>;
    /// Deletes the records of a history on all nodes.
    fn purge_history(self: Arc<Self>, name: String) -> Later<PurgedHistoryView>;

    /// Returns records of a history, from all nodes.
    fn records(self: Arc<Self>, search: RecordsSearch) -> Later<Result<RecordsPage, RecordsRefused>>;
    /// Returns the latest publishes that this node has denied to topics which these filters match.
    fn denied_publishes(&self, filters: &[String]) -> Vec<DeniedPublishView>;
    /// Returns how many of these clients have a session here that began at this moment.
    fn count_sessions(&self, beginnings: &[(String, Option<u64>)]) -> usize;
    /// Like [`NodeView::restore`], but does not wait until the page is stored. So it may be called on the thread that runs the node.
    fn import(&self, page: &BackupPage) -> Result<RestoredView, String>;

    /// Returns the edges of the cluster.
    fn edges(self: Arc<Self>) -> Later<EdgesView>;
    /// Adds an edge on all nodes, and returns its token.
    fn add_edge(&self, request: &EdgeRequest) -> Result<String, AddEdgeError>;
    /// Revokes an edge on all nodes. Returns false if there is none.
    fn revoke_edge(&self, name: &str) -> bool;
    /// Returns the invitations.
    fn invitations(&self) -> Vec<InvitationView>;
    /// Makes an invitation on all nodes.
    fn invite(self: Arc<Self>, request: InvitationRequest) -> Later<Result<NewInvitationView, String>>;
    /// Like [`Inspection::invite`], for an invitation that is honoured even if an unreachable member may have revoked it.
    fn invite_for_image(
        self: Arc<Self>,
        _request: InvitationRequest,
    ) -> Later<Result<NewInvitationView, String>> {
        Box::pin(async { Err("this node makes no invitations for images".to_owned()) })
    }
    /// Returns whether an invitation was made by [`Inspection::invite_for_image`].
    fn is_invitation_for_image(&self, _id: &str) -> bool {
        false
    }
    /// Revokes an invitation on all nodes. Returns false if there is none.
    fn revoke_invitation(&self, id: &str) -> bool;
    /// Changes the cookie on all nodes that can be reached.
    fn rotate_cookie(self: Arc<Self>, force: bool) -> Later<Result<RotatedCookieView, String>>;
    /// Returns the queues of the cluster.
    fn queues(self: Arc<Self>) -> Later<QueueStatesView>;
    /// Carries out an order for a queue on all nodes. Returns `None` if there is no such queue.
    fn act_on_queue(self: Arc<Self>, name: String, action: QueueAction) -> Later<Option<QueueActedView>>;
    /// Drops the waiting messages of a queue on all nodes. Returns `None` if there is no such queue.
    fn purge_queue(self: Arc<Self>, name: String) -> Later<Option<PurgedQueueView>>;
}

/// A search among the records of a history.
pub struct RecordsSearch {
    /// The name of the history.
    pub history: String,
    /// The filter that their topics match.
    pub filter: TopicFilter,
    /// Their times are above this, in microseconds since 1970.
    pub floor: u64,
    /// The latest of their times.
    pub through: u64,
    /// With a number, so many of the newest are wanted, and not a page of the oldest.
    pub last: Option<usize>,
    /// Whether only the newest of each topic are wanted.
    pub is_by_topic: bool,
    /// The records of a page.
    pub limit: usize,
    /// The most bytes of each payload.
    pub payload_max: usize,
}

/// The reason why such a search has no result.
pub enum RecordsRefused {
    /// No such history is declared.
    Unknown,
    /// The node has too many searches.
    Busy,
    /// The newest records are not found in time.
    TooSlow,
    /// They have too many bytes.
    TooLarge,
}

/// A search among the retained messages.
pub struct RetainedTextSearch {
    /// The filter that their topics match.
    pub filter: TopicFilter,
    /// The text that their topics have, in any letter case.
    pub text: String,
    /// The most messages.
    pub limit: usize,
    /// The most bytes of each payload.
    pub payload_max: usize,
}

/// Returns the inspection of a node, or the answer for one that has none.
pub(super) fn of(view: &Arc<dyn NodeView>) -> Result<Arc<dyn Inspection>, ApiError> {
    view.inspection().ok_or_else(|| ApiError::not_found("this node has no such function"))
}
