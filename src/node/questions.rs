//! The questions that a node asks other nodes about their own parts. Those of the HTTP API have the same form, with other names.

use rumormq_gossip::NodeName;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::inspection::{Inspector, edges, queues};
use super::joining::CookieStep;
use super::members::sites;
use super::sinks;
use crate::admin::view::{QueueAction, SinkAction};
use crate::cluster::Cluster;

/// A question to another node.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum NodeQuestion {
    Sites,
    Sinks,
    ActOnSink {
        name: String,
        action: SinkAction,
    },
    /// `settings` is the checksum of the asking node's settings.
    Report {
        settings: u32,
    },
    Edges,
    Claims {
        invitation: String,
    },
    /// `by` is the node that coordinates the change.
    Cookie {
        step: CookieStep,
        by: String,
    },
    Queues,
    Histories,
    ActOnQueue {
        name: String,
        action: QueueAction,
    },
    PurgeQueue {
        name: String,
    },
}

impl NodeQuestion {
    /// Asks the members that `is_asked` accepts. Returns the answer of each, or the reason why there is none.
    pub async fn ask<T: DeserializeOwned>(
        &self,
        cluster: &Cluster,
        is_asked: impl Fn(&NodeName) -> bool,
    ) -> Vec<(String, Result<T, String>)> {
        let answers =
            cluster.admin_rpc.ask_some(&serde_json::to_vec(self).unwrap_or_default(), is_asked).await;
        let read = |body: Vec<u8>| {
            serde_json::from_slice(&body).map_err(|_| "its version answers no such question".to_owned())
        };
        answers
            .into_iter()
            .map(|it| (it.node.to_string(), it.result.map_err(|why| why.to_string()).and_then(read)))
            .collect()
    }

    /// Returns this node's answer. It blocks.
    pub fn answer(&self, inspector: &Inspector) -> Vec<u8> {
        let node = &inspector.node;
        let answer = match self {
            NodeQuestion::Sites => serde_json::to_vec(&sites::of_node(&node.cluster)),
            NodeQuestion::Sinks => serde_json::to_vec(&inspector.sinks()),
            NodeQuestion::ActOnSink { name, action } => serde_json::to_vec(
                &tokio::runtime::Handle::current().block_on(sinks::act_here(&node.sinks, name, *action)),
            ),
            NodeQuestion::Report { settings } => serde_json::to_vec(&inspector.answer(*settings)),
            NodeQuestion::Edges => serde_json::to_vec(&edges::sessions(&node.broker)),
            NodeQuestion::Claims { invitation } => serde_json::to_vec(&node.inviter.claims(invitation)),
            NodeQuestion::Cookie { step, by } => serde_json::to_vec(&node.cookies.take_step(step, by)),
            NodeQuestion::Queues => serde_json::to_vec(&queues::of_node(&node.broker)),
            NodeQuestion::Histories => serde_json::to_vec(&super::histories::of_node(&node.broker)),
            NodeQuestion::ActOnQueue { name, action } => {
                serde_json::to_vec(&queues::act_here(inspector, name, *action))
            }
            NodeQuestion::PurgeQueue { name } => serde_json::to_vec(&queues::purge_here(&node.broker, name)),
        };
        answer.unwrap_or_default()
    }
}
