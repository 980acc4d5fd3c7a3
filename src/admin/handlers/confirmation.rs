//! Waits until a change of users or bans is in force on all nodes that can be reached, and finds the others.

use std::sync::Arc;

use axum::Json;
use axum::http::StatusCode;

use crate::admin::refusal::ApiError;

use crate::admin::NodeView;
use crate::admin::parameters::Scope;
use crate::admin::question::{NodeReplies, ask};
use crate::admin::view::{Confirmed, Missing};

/// Returns the answer to a request that has changed users or bans, when the nodes have confirmed the change.
pub(in crate::admin) async fn confirmed<T>(
    view: &Arc<dyn NodeView>,
    change: T,
) -> Result<Json<Confirmed<T>>, ApiError> {
    Ok(Json(Confirmed { change, missing: confirm_access(view).await? }))
}

/// Waits for the nodes to confirm the changes made so far. Returns the nodes that have not, sorted. Fails if the
/// change is neither on a disk nor on a second node.
pub(in crate::admin) async fn confirm_access(view: &Arc<dyn NodeView>) -> Result<Vec<Missing>, ApiError> {
    let Some(watermark) = view.spread_access().await else { return Ok(Vec::new()) };
    let NodeReplies { replies, mut missing } = ask(view, watermark, Scope::Cluster).await;
    if !replies.is_empty() && replies.iter().all(|(_, is_enforced)| !is_enforced) {
        let why = "no disk has the change, so a restart would undo it: it is in force for now; repair the disk, and check it then";
        return Err(ApiError(StatusCode::SERVICE_UNAVAILABLE, why.to_owned()));
    }
    let is_only_here = replies.iter().all(|(node, is_enforced)| !is_enforced || *node == view.name());
    let behind = replies.into_iter().filter(|(_, is_enforced)| !is_enforced);
    missing.extend(behind.map(|(node, _)| Missing {
        node,
        reason: "the change has not reached it yet, or its disk is full or fails".to_owned(),
    }));
    missing.sort();
    // A node without a disk and without other members was told to keep nothing.
    if is_only_here && !missing.is_empty() && view.inspection().is_some_and(|it| !it.has_disk()) {
        let names = Vec::from_iter(missing.iter().map(|it| it.node.as_str())).join(", ");
        let why = format!(
            "the change is pending, and a restart would undo it: it is in force here, but this node has no data directory, and no \
             other node has confirmed it ({names}); check it when one is reachable"
        );
        return Err(ApiError(StatusCode::SERVICE_UNAVAILABLE, why));
    }
    Ok(missing)
}
