//! Requests about sinks and rules.

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};

use crate::admin::body::{json, whole};
use crate::admin::parameters::{Scope, ScopeParameter};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{SinkActedView, SinkRequest, SinksView};

pub(in crate::admin) async fn list(State(shared): ApiView, given: ScopeParameter) -> Json<SinksView> {
    Json(shared.view.sinks(given.scope == Scope::Cluster).await)
}

pub(in crate::admin) async fn act(
    State(shared): ApiView,
    name: Result<Path<String>, PathRejection>,
    body: Body,
) -> Result<Json<SinkActedView>, ApiError> {
    let (Path(name), SinkRequest { action }) = (name?, json(&whole(body).await?)?);
    let acted = shared.view.act_on_sink(&name, action).await;
    acted.map(Json).ok_or_else(|| ApiError::not_found(format!("no node that answers has a sink {name:?}")))
}
