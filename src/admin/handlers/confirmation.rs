//! Waits until a change of users or bans is in force on all nodes that can be reached, and finds the others.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::Json;

use crate::admin::NodeView;
use crate::admin::question::{Question, Replies, Reply};
use crate::admin::view::{Confirmed, MemberState, Missing};
use crate::thin::ThinCollect;

/// Returns the answer to a request that has changed users or bans, when the nodes have confirmed the change.
pub(in crate::admin) async fn confirmed<T>(view: &Arc<dyn NodeView>, change: T) -> Json<Confirmed<T>> {
    Json(Confirmed { change, missing: confirm_access(view).await })
}

/// Waits for the nodes to confirm the changes made so far. Returns the nodes that have not, sorted.
pub(in crate::admin) async fn confirm_access(view: &Arc<dyn NodeView>) -> Vec<Missing> {
    let Some(watermark) = view.spread_access().await else { return Vec::new() };
    let Replies { replies, missing } = Question::EnforceAccess(watermark).ask_cluster(view).await;
    // Stopped nodes are not asked. If a later incarnation was asked, its result counts.
    let stopped = view.cluster().members.into_iter().filter(|member| member.state == MemberState::Stopped);
    let mut reasons: BTreeMap<String, String> =
        stopped.map(|member| (member.name, "it is stopped".to_owned())).collect_map();
    reasons.extend(missing.into_iter().map(|Missing { node, reason }| (node, reason)));
    for (node, reply) in replies {
        match reply {
            Reply::Enforced(true) => reasons.remove(&node),
            _ => reasons.insert(node, "the change has not reached it yet".to_owned()),
        };
    }
    reasons.into_iter().map(|(node, reason)| Missing { node, reason }).collect()
}
