//! The data of a node for the console, and the questions about it that go to all nodes.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::refusal::ApiError;
use super::view::{ClientsPage, ConfigView, DecisionView, DiagnosisView, MessageView, OverviewView, Sample};
use super::{Later, NodeView};
use crate::access::explanation::Attempt;
use crate::topic::TopicFilter;

/// The part of a [`NodeView`] that only a real node has. Methods that return their result at once may take a while.
pub trait Inspection: Send + Sync + 'static {
    /// Returns the state of the cluster. With `wait`, answers that take longer are replaced by earlier ones.
    fn overview(self: Arc<Self>, wait: Option<Duration>) -> Later<OverviewView>;
    /// Returns the node's samples after this time, in seconds since 1970.
    fn history(&self, after: u64) -> Vec<Sample>;
    /// Returns the node's first clients whose identifier, user, address or subscription matches a text.
    fn search(&self, text: &str, limit: usize) -> ClientsPage;
    /// Returns the first identifiers with this beginning whose sessions are on nodes that are away, with these nodes.
    fn away_clients(&self, prefix: &str, limit: usize) -> Vec<(String, String)>;
    /// Returns all that this node knows of a client.
    fn diagnose(&self, id: &str, topic: Option<&str>) -> DiagnosisView;
    /// Returns the oldest messages that a client has not acknowledged.
    fn waiting_messages(&self, id: &str) -> Vec<MessageView>;
    /// Returns the first retained messages that a filter matches, by topic.
    fn retained_messages(&self, filter: &TopicFilter, limit: usize) -> Vec<MessageView>;
    /// Returns the decisions of the node's access rules.
    fn explain(&self, attempt: &Attempt<'_>) -> Vec<DecisionView>;
    /// Returns the cluster's configuration.
    fn config(&self) -> ConfigView;
    /// Returns the node's site.
    fn site(&self) -> String;
    /// Returns the reasons why this node would not run with a configuration that is applied in this site.
    fn check_config(&self, text: &str, site: &str) -> Vec<String>;
    /// Replaces the cluster's configuration. The result resolves when it is in force on this node.
    fn revise(self: Arc<Self>, text: String, by: String) -> Later<()>;
}

/// Returns the inspection of a node, or the answer for one that has none.
pub(super) fn of(view: &Arc<dyn NodeView>) -> Result<Arc<dyn Inspection>, ApiError> {
    view.inspection().ok_or_else(|| ApiError::not_found("this node has no such function"))
}

/// A question that each node answers from its [`Inspection`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum InspectionQuestion {
    History { after: u64 },
    Search { text: String, limit: usize },
    Diagnose { id: String, topic: Option<String> },
    Messages { id: String },
    CheckConfig { text: String, site: String },
}

impl InspectionQuestion {
    pub(super) fn answer(&self, node: &dyn Inspection) -> super::question::Reply {
        use super::question::Reply;
        match self {
            InspectionQuestion::History { after } => Reply::History(node.history(*after)),
            InspectionQuestion::Search { text, limit } => Reply::Clients(node.search(text, *limit)),
            InspectionQuestion::Diagnose { id, topic } => {
                Reply::Diagnosis(Box::new(node.diagnose(id, topic.as_deref())))
            }
            InspectionQuestion::Messages { id } => Reply::Messages(node.waiting_messages(id)),
            InspectionQuestion::CheckConfig { text, site } => Reply::Faults(node.check_config(text, site)),
        }
    }
}
