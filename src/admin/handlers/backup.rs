//! Requests for a backup of sessions and retained messages, and to take one back.

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;

use super::confirmation::confirm_access;
use crate::admin::body::{json, whole, whole_of};
use crate::admin::parameters::part;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{BackupPage, BackupRequest, RestoredView};
use crate::machine::spawn_blocking;
use crate::text_file::Kind;

pub(in crate::admin) async fn back_up(
    State(shared): ApiView,
    body: Body,
) -> Result<Json<BackupPage>, ApiError> {
    let request: BackupRequest = json(&whole(body).await?)?;
    let after = part(None, request.cursor)?.after;
    let page = spawn_blocking(move || shared.view.back_up(request.list, after)).await;
    // The task does not panic. If it did, there would be no answer that looks like a backup.
    page.map(Json).map_err(failed)
}

pub(in crate::admin) async fn clients(State(shared): ApiView) -> Result<Json<Vec<String>>, ApiError> {
    let clients = spawn_blocking(move || shared.view.inspection().map(|it| it.lasting_clients())).await;
    clients.map(|it| Json(it.unwrap_or_default())).map_err(failed)
}

pub(in crate::admin) async fn restore(
    State(shared): ApiView,
    body: Body,
) -> Result<Json<RestoredView>, ApiError> {
    let page: BackupPage = read_page(&whole_of(body, Kind::BACKUP_PAGE.max_len()).await?)?;
    let (view, has_access) = (shared.view.clone(), !page.access.is_empty());
    let restored = spawn_blocking(move || view.restore(&page)).await;
    if has_access {
        confirm_access(&shared.view).await;
    }
    let refused = |why: String| ApiError(StatusCode::CONFLICT, why);
    restored.map_err(failed)?.map(Json).map_err(refused)
}

fn read_page(body: &[u8]) -> Result<BackupPage, ApiError> {
    let text = str::from_utf8(body).map_err(|error| ApiError::bad_request(format!("body: {error}")))?;
    let too_large = |error| ApiError(StatusCode::PAYLOAD_TOO_LARGE, format!("body: {error}"));
    Kind::BACKUP_PAGE.check(text).map_err(too_large)?;
    json(body)
}

fn failed(error: tokio::task::JoinError) -> ApiError {
    ApiError(StatusCode::INTERNAL_SERVER_ERROR, error.to_string())
}
