//! The requests that a node sends to others about their own parts. Those of the HTTP API are in `admin`.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::inspection::{ConsoleInspector, NodeReportResponse, edges, queues};
use super::joining::{CookieRotationStep, InvitationClaims};
use super::members::sites;
use super::{histories, sinks};
use crate::admin::view::{
    Missing, QueueActedView, QueueAction, RecordedHistoryView, SinkActedView, SinkAction, SinksView,
    SitesView,
};
use crate::cluster::requests::RequestFormat::{self, Json, Name};
use crate::cluster::requests::{InterNodeRequest, Responses};

/// A request that the [`ConsoleInspector`] answers.
pub(super) trait InspectorRequest: InterNodeRequest + Clone {
    /// Returns this node's response. It blocks.
    fn answer(&self, inspector: &ConsoleInspector) -> Self::Response;
}

/// Declares each request: its fields, its format, its response, and the answer.
macro_rules! requests {
    (@struct $name:ident) => {
        #[derive(Clone, Serialize, Deserialize)]
        pub(super) struct $name;
    };
    (@struct $name:ident $($field:ident: $type:ty),+) => {
        #[derive(Clone, Serialize, Deserialize)]
        pub(super) struct $name { $(pub $field: $type),+ }
    };
    ($($(#[$about:meta])* $name:ident $({ $($fields:tt)+ })? as $format:expr => $response:ty,
        |$it:pat_param, $here:ident| $answer:expr;)*) => {
        $(
            requests!(@struct $name $($($fields)+)?);

            $(#[$about])*
            impl InterNodeRequest for $name {
                type Response = $response;
                const FORMAT: RequestFormat = $format;
            }

            impl InspectorRequest for $name {
                fn answer(&self, $here: &ConsoleInspector) -> $response {
                    let $it = self;
                    $answer
                }
            }
        )*

        /// Has the inspector answer these requests.
        pub(super) fn serve(inspector: &Arc<ConsoleInspector>) {
            let dispatcher = &inspector.node.cluster.requests.dispatcher;
            $(dispatcher.serve(inspector, |it: &$name, here| Some(it.answer(here)));)*
        }
    };
}

requests! {
    GetSites as Name("sites") => SitesView,
        |_, here| sites::sites_view_of_this_node(&here.node.cluster);
    GetSinks as Name("sinks") => SinksView,
        |_, here| here.sinks();
    ActOnSink { name: String, action: SinkAction } as Json(&["act_on_sink"]) => Option<SinkActedView>,
        |it, here| tokio::runtime::Handle::current().block_on(sinks::run_sink_action_locally(&here.node.sinks, &it.name, it.action));
    /// `settings` is the checksum of the asking node's settings.
    GetReport { settings: u32 } as Json(&["report"]) => NodeReportResponse,
        |it, here| here.answer(it.settings);
    GetEdges as Name("edges") => edges::EdgeSessions,
        |_, here| edges::sessions(&here.node.broker);
    GetClaims { invitation: String } as Json(&["claims"]) => InvitationClaims,
        |it, here| here.node.inviter.claims(&it.invitation);
    /// `by` is the node that coordinates the change. With the last step, `keeps` names the nodes that have the new cookie.
    ChangeCookie { step: CookieRotationStep, by: String, keeps: Option<Vec<String>> } as Json(&["cookie"]) => Result<String, String>,
        |it, here| here.node.cookies.take_step(&it.step, &it.by, it.keeps.clone());
    GetQueues as Name("queues") => Vec<queues::NodeQueueStats>,
        |_, here| queues::local_queue_stats(&here.node.broker);
    GetHistories as Name("histories") => Vec<RecordedHistoryView>,
        |_, here| histories::local_history_views(&here.node.broker);
    PurgeHistory { name: String } as Json(&["purge_history"]) => u64, |it, here| here.node.broker.histories.purge(&it.name);
    ActOnQueue { name: String, action: QueueAction } as Json(&["act_on_queue"]) => QueueActedView,
        |it, here| queues::run_queue_action_locally(here, &it.name, it.action);
    PurgeQueue { name: String } as Json(&["purge_queue"]) => (u64, bool),
        |it, here| queues::purge_queue_locally(&here.node.broker, &it.name);
}

/// Returns the responses by the names of their nodes, and the nodes that have given none.
pub(super) fn split<T>(responses: Responses<T>) -> (Vec<(String, T)>, Vec<Missing>) {
    let (mut given, mut missing) = (Vec::new(), Vec::new());
    for (node, response) in responses {
        match response {
            Ok(response) => given.push((node.to_string(), response)),
            Err(reason) => missing.push(Missing { node: node.to_string(), reason: reason.to_string() }),
        }
    }
    (given, missing)
}
