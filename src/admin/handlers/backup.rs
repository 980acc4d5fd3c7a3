//! Requests for a backup of sessions and retained messages, and to take one back.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use rumormq_machine::spawn_blocking;
use rumormq_machine::text_file::TextFileKind;

use super::confirmation::confirm_access;
use crate::admin::authorization::{Requester, bearer};
use crate::admin::body::{json, read_whole_body, read_whole_body_up_to};
use crate::admin::parameters::{Scope, part};
use crate::admin::question::{CountSessions, ask};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{BackupList, BackupPage, BackupRequest, ImportedView, SessionBackup};
use crate::broker::backup_session_start_time;

/// A request for a page of another member's backup.
pub struct MemberPageRequest {
    /// The member's name.
    pub member: String,
    /// The list.
    pub list: BackupList,
    /// The last entry of the page before.
    pub after: Option<String>,
    /// The caller's token. A member that has an admin token requires it, as it does over HTTP.
    pub token: Option<Vec<u8>>,
    /// Whether the caller is a named admin. That needs no token, because all members have the same operators.
    pub is_of_operator: bool,
}

/// The reason why another member gives no page.
pub enum MemberPageError {
    /// It does not accept the token, for this reason.
    Refused(String),
    /// Its page does not arrive, for this reason.
    Unavailable(String),
}

pub(in crate::admin) async fn back_up(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<BackupPage>, ApiError> {
    let request: BackupRequest = json(&read_whole_body(body).await?)?;
    let after = part(None, request.cursor)?.after;
    requester.begins(format_args!("{:?} of {}", request.list, shared.view.name()));
    let page = spawn_blocking(move || shared.view.back_up(request.list, after)).await;
    // The task does not panic. If it did, there would be no answer that looks like a backup.
    page.map(Json).map_err(task_failure_error)
}

pub(in crate::admin) async fn back_up_member(
    State(shared): ApiView,
    requester: Requester,
    member: Result<Path<String>, PathRejection>,
    body: Body,
) -> Result<Response, ApiError> {
    let Path(member) = member?;
    if member == shared.view.name() {
        return Ok(back_up(State(shared), requester, body).await?.into_response());
    }
    let BackupRequest { list, cursor } = json(&read_whole_body(body).await?)?;
    let (after, is_of_operator) = (part(None, cursor)?.after, requester.principal().rights().is_some());
    let token = bearer(&requester.head().headers).filter(|_| !is_of_operator).map(<[u8]>::to_vec);
    requester.begins(format_args!("{list:?} of {member}"));
    let request = MemberPageRequest { member: member.clone(), list, after, token, is_of_operator };
    let (status, why) = match shared.view.back_up_member(request).await {
        Ok(page) => return Ok(([(header::CONTENT_TYPE, "application/json")], page).into_response()),
        Err(MemberPageError::Refused(why)) => (StatusCode::FORBIDDEN, why),
        Err(MemberPageError::Unavailable(why)) => (StatusCode::SERVICE_UNAVAILABLE, why),
    };
    Err(ApiError(status, format!("{member} gives no backup: {why}")))
}

pub(in crate::admin) async fn clients(State(shared): ApiView) -> Result<Json<Vec<String>>, ApiError> {
    let clients = spawn_blocking(move || shared.view.inspection().map(|it| it.lasting_clients())).await;
    clients.map(|it| Json(it.unwrap_or_default())).map_err(task_failure_error)
}

pub(in crate::admin) async fn restore(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<ImportedView>, ApiError> {
    let page: Arc<BackupPage> =
        read_page(&read_whole_body_up_to(body, TextFileKind::BACKUP_PAGE.max_len()).await?)?.into();
    let BackupPage { sessions, retained, access, .. } = &*page;
    let counts = (sessions.len(), retained.len(), access.len());
    requester.begins(format_args!(
        "{} sessions, {} retained messages, {} decisions",
        counts.0, counts.1, counts.2
    ));
    let (view, given) = (shared.view.clone(), page.clone());
    let restored = spawn_blocking(move || view.restore(&given)).await;
    if !access.is_empty() {
        confirm_access(&shared.view).await?;
    }
    let restored =
        restored.map_err(task_failure_error)?.map_err(|why| ApiError(StatusCode::CONFLICT, why))?;
    let mut same = 0;
    if restored.sessions_kept > 0 {
        let beginning =
            |it: &SessionBackup| Some((it.client.clone(), backup_session_start_time(&it.session.0)?));
        let beginnings = sessions.iter().filter(|it| !it.client.is_empty()).filter_map(beginning).collect();
        let counted = ask(&shared.view, CountSessions { beginnings }, Scope::Cluster).await;
        same = counted.replies.iter().map(|(_, count)| count).sum();
    }
    let sessions_replaced =
        (restored.sessions + restored.sessions_kept).saturating_sub(same).min(restored.sessions_kept);
    Ok(Json(ImportedView { restored, sessions_replaced: Some(sessions_replaced) }))
}

fn read_page(body: &[u8]) -> Result<BackupPage, ApiError> {
    let text = str::from_utf8(body).map_err(|error| ApiError::bad_request(format!("body: {error}")))?;
    let too_large = |error| ApiError(StatusCode::PAYLOAD_TOO_LARGE, format!("body: {error}"));
    TextFileKind::BACKUP_PAGE.check(text).map_err(too_large)?;
    json(body)
}

fn task_failure_error(error: tokio::task::JoinError) -> ApiError {
    ApiError(StatusCode::INTERNAL_SERVER_ERROR, error.to_string())
}
