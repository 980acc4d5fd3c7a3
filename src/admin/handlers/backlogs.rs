//! The backlogs of a node, and its losses.

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use rumormq_machine::spawn_blocking;

use crate::admin::authorization::Requester;
use crate::admin::parameters::{LimitParameter, Scope, ScopeParameter};
use crate::admin::question::{NodeReplies, SeeLosses, ask};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{BacklogsView, ClearedLossesView};
use crate::admin::{DEFAULT_LIMIT, MAX_LIMIT};

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    parameters: LimitParameter,
) -> Result<Json<BacklogsView>, ApiError> {
    let limit = parameters.limit.unwrap_or(DEFAULT_LIMIT);
    if limit > MAX_LIMIT {
        return Err(ApiError::bad_request(format!("limit is from 0 to {MAX_LIMIT}")));
    }
    let backlogs = spawn_blocking(move || shared.view.backlogs(limit)).await;
    backlogs.map(Json).map_err(|error| ApiError(StatusCode::INTERNAL_SERVER_ERROR, error.to_string()))
}

pub(in crate::admin) async fn see_losses(
    State(shared): ApiView,
    requester: Requester,
    given: ScopeParameter,
) -> Json<ClearedLossesView> {
    requester.begins(if given.scope == Scope::Node { shared.view.name() } else { "all nodes".to_owned() });
    let NodeReplies { replies, missing } = ask(&shared.view, SeeLosses {}, given.scope).await;
    Json(ClearedLossesView {
        seen_losses: replies.iter().map(|(_, seen)| *seen).fold(0, u64::saturating_add),
        missing,
    })
}
