//! Requests about edges.

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::StatusCode;

use super::confirmation::confirmed;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::inspection;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{AddedEdgeView, Confirmed, EdgeRequest, EdgesView, RevokedEdgeView};
use crate::broker::AddEdgeError;

pub(in crate::admin) async fn list(State(shared): ApiView) -> Result<Json<EdgesView>, ApiError> {
    Ok(Json(inspection::of(&shared.view)?.edges().await))
}

pub(in crate::admin) async fn add(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<Confirmed<AddedEdgeView>>, ApiError> {
    let request: EdgeRequest = json(&read_whole_body(body).await?)?;
    requester.begins(format_args!("{} with the grant {}", request.name, request.grant));
    let token = inspection::of(&shared.view)?.add_edge(&request).map_err(|error| match error {
        AddEdgeError::Invalid(reason) => ApiError::bad_request(reason),
        AddEdgeError::Exists | AddEdgeError::Full => ApiError(StatusCode::CONFLICT, error.to_string()),
    })?;
    confirmed(&shared.view, AddedEdgeView { name: request.name, token }).await
}

pub(in crate::admin) async fn revoke(
    State(shared): ApiView,
    requester: Requester,
    name: Result<Path<String>, PathRejection>,
) -> Result<Json<Confirmed<RevokedEdgeView>>, ApiError> {
    let Path(name) = name?;
    requester.begins(&name);
    match inspection::of(&shared.view)?.revoke_edge(&name) {
        true => confirmed(&shared.view, RevokedEdgeView { name }).await,
        false => Err(ApiError::not_found(format!("there is no edge {name:?}"))),
    }
}
