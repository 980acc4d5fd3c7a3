//! The HTTP API, the metrics page and the console. They show any node that implements [`NodeView`].
//!
//! [`NodeView`] provides the data, [`router`] translates requests, and [`HttpServer`] limits connections, sizes and
//! times. Nothing in a request is trusted before it is parsed. A [`Guard`] decides who may do what, and each
//! change gets an entry in the audit log. This module knows no sessions, sockets or links.
//!
//! One table of paths both answers and describes them. Events are streamed to a few watchers.
//! Data that each node has only of itself is a `question`, which can be sent to all nodes.

mod api;
mod authorization;
mod body;
mod console;
mod cursor;
mod endpoint;
#[cfg(test)]
mod fake;
mod handlers;
mod inspection;
mod operations;
mod page;
pub(crate) mod parameters;
mod proxy;
mod question;
mod refusal;
#[cfg(test)]
mod schema_check;
mod server;
mod shared;
#[cfg(test)]
mod tests;
mod topic_count;
mod trace_question;
pub mod view;

pub use authorization::Guard;
pub use page::{
    ClientsQuery, DEFAULT_LIMIT, MAX_LIMIT, PageRange, RetainedQuery, RoutesQuery, SlowQuery,
    SubscriptionsQuery,
};
pub(crate) use question::serve_questions;
pub(crate) use server::RunningHttpServer;
pub use view::{DrainStage, DrainView, ForgetRefused, LeaveRefused, LeaveRequest};

use std::future::Future;
use std::pin::Pin;

use tokio::sync::watch;

pub use crate::broker::{BansFull, Kick, UserRefused};
use crate::broker::{Published, Unpublished};
pub use crate::cluster::observe::Newest;
pub use rumormq_access::bans::{Ban, BanTarget};
use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::Topic;
pub use rumormq_router::observation::top_topics::{Counted, CountsFull};
pub use rumormq_router::observation::trace::{Order, TracePart, TracerFull};

// For the command and the tests.
#[doc(hidden)]
pub use self::{
    api::router,
    cursor::PageCursor,
    handlers::backup::{MemberPageError, MemberPageRequest},
    inspection::{Inspection, RecordsRefused, RecordsSearch, RetainedTextSearch},
    operations::ApiOperations,
    page::{FirstEntries, ListPage, next_page},
    server::HttpServer,
};
use view::{
    BackupList, BackupPage, BansPage, ClientView, ClientsPage, ClusterView, EventView, LeavingView,
    MatchView, NodeStats, RestoredView, RetainedPage, RoutesPage, SlowSubscribersPage, SubscriptionsPage,
    TargetGroup, UsersPage,
};

/// A result that is available later.
pub type Later<T> = Pin<Box<dyn Future<Output = T> + Send>>;
/// The answers of other nodes, by their names. Each is the text of the answer, or the reason why there is none.
pub type Answers = Vec<(String, Result<Vec<u8>, String>)>;

/// The data of a node for its HTTP API. Each call returns its own snapshot. Calls are short, because they run on a task
/// that serves other requests, unless their description says otherwise.
pub trait NodeView: ApiOperations + Send + Sync + 'static {
    /// Returns the node's name.
    fn name(&self) -> String;
    /// Returns the members of the cluster, as this node sees them.
    fn cluster(&self) -> ClusterView;
    /// Returns a page of the route table. [`RoutesQuery::page`] makes it from all routes.
    fn routes(&self, query: &RoutesQuery) -> RoutesPage;
    /// Returns the filters that match a topic, sorted bytewise, with the nodes that a publish to it would reach.
    fn matches(&self, topic: Topic<'_>) -> MatchView;
    /// Returns a page of the retained messages. It may take a while, and is called where it delays nothing else.
    fn retained(&self, query: &RetainedQuery) -> RetainedPage;
    /// Clears a topic's retained message on all nodes. Returns false if there is none.
    fn clear_retained(&self, topic: Topic<'_>) -> bool;
    /// Returns the page of a backup that follows the entry `after`. It may take a while.
    fn back_up(&self, list: BackupList, after: Option<String>) -> BackupPage;
    /// Takes back a page of a backup, or returns why it does not. It may take a while.
    fn restore(&self, page: &BackupPage) -> Result<RestoredView, String>;
    /// Returns a page of the clients with a session on this node. It may take a while, and so may the following
    /// methods.
    fn clients(&self, query: &ClientsQuery) -> ClientsPage;
    /// Returns a client with a session on this node.
    fn client(&self, id: &str) -> Option<ClientView>;
    /// Ends a client's connection, and its session if requested. Returns false if the client is not on this node, or if
    /// there is nothing to end.
    fn kick(&self, id: &str, kick: Kick) -> bool;
    /// Returns a page of the bans of the cluster. A node without this function has none.
    fn bans(&self, part: &PageRange) -> BansPage {
        let _ = part;
        BansPage::default()
    }
    /// Bans clients on all nodes, and disconnects them.
    fn ban(&self, target: &BanTarget, ban: &Ban) -> Result<(), BansFull> {
        let _ = (target, ban);
        Err(BansFull(0))
    }
    /// Lifts a ban on all nodes. Returns false if there is none.
    fn unban(&self, target: &BanTarget) -> bool {
        let _ = target;
        false
    }
    /// Returns a page of the users that were added while the nodes run. A node without this function has none.
    fn users(&self, part: &PageRange) -> UsersPage {
        let _ = part;
        UsersPage::default()
    }
    /// Adds a user on all nodes, or replaces its verifiers, which are those of a password file.
    fn add_user(&self, name: &str, verifiers: Vec<String>) -> Result<(), UserRefused> {
        let _ = (name, verifiers);
        Err(UserRefused::NoPasswords)
    }
    /// Removes a user that was added, on all nodes. Returns false if there is none.
    fn remove_user(&self, name: &str) -> bool {
        let _ = name;
        false
    }
    /// Returns a page of the subscriptions of these clients.
    fn subscriptions(&self, query: &SubscriptionsQuery) -> SubscriptionsPage;
    /// Returns the node's budgets for backlogs, its losses, and its `limit` largest backlogs. It may take a while.
    fn backlogs(&self, limit: usize) -> view::BacklogsView {
        let _ = limit;
        view::BacklogsView::default()
    }

    /// Returns the other sites, and the WAN links to them.
    fn sites(&self) -> Later<view::SitesView> {
        Box::pin(async { view::SitesView::default() })
    }

    /// Returns the sinks and the rules, with the numbers of this node or of all.
    fn sinks(&self, of_cluster: bool) -> Later<view::SinksView> {
        let _ = of_cluster;
        Box::pin(async { view::SinksView::default() })
    }

    /// Carries out an order for the dead letters of a sink on all nodes. Returns `None` if none has such a sink.
    fn act_on_sink(&self, name: &str, action: view::SinkAction) -> Later<Option<view::SinkActedView>> {
        let _ = (name, action);
        Box::pin(async { None })
    }

    /// Notes that an operator has seen the node's losses. Returns their number.
    fn note_losses_seen(&self) -> u64 {
        0
    }

    /// Returns a page of the clients that are slow to acknowledge messages. It may take a while.
    fn slow_subscribers(&self, query: &SlowQuery) -> SlowSubscribersPage;
    /// Begins to count the publishes by topic. The count runs for `seconds`, until it is fetched by this name.
    fn count_topics(&self, count: &str, seconds: u64) -> Result<(), CountsFull>;
    /// Ends the count with this name and returns its result, or `None` if there is no such count.
    fn counted_topics(&self, count: &str) -> Option<Counted>;
    /// Returns the node's statistics.
    fn stats(&self) -> NodeStats;
    /// Returns the events after number `after`, the oldest first.
    fn events(&self, after: u64) -> Vec<EventView>;
    /// Returns a receiver with the number of the newest event.
    fn watch_events(&self) -> watch::Receiver<Newest>;
    /// Begins a trace, or continues the one with this identifier. Returns the events after number `after`, with at most
    /// `bytes_max` bytes. Beginning a trace may take a while.
    fn trace(&self, order: Order, after: u64, bytes_max: usize) -> Result<TracePart, TracerFull>;
    /// Publishes a message. Access rules do not apply.
    fn publish(&self, message: Message) -> Later<Result<Published, Unpublished>>;
    /// Leaves the cluster for good, soon after this returns or after a drain. A second request ends a drain early.
    fn leave(&self, request: &LeaveRequest) -> Result<(), LeaveRefused>;
    /// Returns the progress of leaving.
    fn leaving(&self) -> LeavingView;
    /// Has all nodes forget a member that will not come back. The result resolves when they have; the work goes on if it
    /// is dropped. A node without this function knows no member.
    fn forget(&self, node: &str) -> Result<Later<()>, ForgetRefused> {
        let _ = node;
        Err(ForgetRefused::Unknown)
    }
    /// Returns all metrics in the text format of Prometheus. It may take a while, and is called where it delays nothing
    /// else.
    fn metrics(&self) -> String;
    /// Returns all members as targets for Prometheus, including this one, sorted by name. A target with the label `__param_node`
    /// has the address of this node, which fetches that member's metrics.
    fn targets(&self) -> Vec<TargetGroup>;
    /// Returns whether clients should be sent to this node.
    fn readiness(&self) -> Readiness;
}

/// Whether a node is ready for clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Readiness {
    /// The node is ready.
    Ready,
    /// The node is not ready, for this reason.
    NotReady(String),
}
