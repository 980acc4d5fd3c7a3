//! Requests about the earlier revisions of the cluster's configuration.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::StatusCode;

use super::configuration::{difference, replace, shown};
use super::diagnosis::blocking;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::inspection;
use crate::admin::parameters::CompareParameter;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{
    AppliedView, ApplyRequest, ComparedRevisionView, RevisionView, RevisionsView, RollbackRequest,
};
use crate::broker::ClusterConfigRevision;
use crate::config::widenings;

pub(in crate::admin) async fn list(State(shared): ApiView) -> Result<Json<RevisionsView>, ApiError> {
    let node = inspection::of(&shared.view)?;
    let revisions = node.revisions().iter().map(|it| RevisionView::of(it, String::new())).collect();
    Ok(Json(RevisionsView { revisions, in_force: node.config().revision.map(|revision| revision.id) }))
}

pub(in crate::admin) async fn compare(
    State(shared): ApiView,
    requester: Requester,
    id: Result<Path<String>, PathRejection>,
    given: CompareParameter,
) -> Result<Json<ComparedRevisionView>, ApiError> {
    let all = inspection::of(&shared.view)?.revisions();
    let revision = find(&all, &id?.0)?;
    let from = match given.from {
        Some(from) => Some(find(&all, &from)?),
        None => revision.previous().and_then(|previous| find(&all, previous).ok()),
    };
    blocking(move || {
        let (text, former) =
            (shown(&requester, &revision.text), from.as_ref().map(|it| shown(&requester, &it.text)));
        let difference = difference(&former.unwrap_or_default(), &text);
        Json(ComparedRevisionView {
            revision: RevisionView::of(&revision, text),
            from: from.map(|it| it.id()),
            difference,
        })
    })
    .await
}

pub(in crate::admin) async fn roll_back(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<AppliedView>, ApiError> {
    let (RollbackRequest { revision, by, dry_run, base }, node) =
        (json(&read_whole_body(body).await?)?, inspection::of(&shared.view)?);
    let in_force = node.config().revision.ok_or_else(|| ApiError::not_found("nothing has been applied"))?.id;
    let all = node.revisions();
    // Before the first revision, the cluster had no configuration.
    let present = find(&all, &in_force)?;
    let wanted = revision.or(present.previous().map(str::to_owned));
    let wanted = wanted.map(|id| find(&all, &id)).transpose()?;
    let text = wanted.as_ref().map(|revision| revision.text.clone()).unwrap_or_default();
    // To undo the last change is a decision about that change. A longer way back would also undo withdrawals that nobody has named.
    if let Some(id) = wanted.as_ref().map(|it| it.id()).filter(|id| Some(&**id) != present.previous())
        && let widened @ [_, ..] = &widenings(&present.text, &text)[..]
    {
        let why = format!(
            "nothing has changed, because revision {id} may give back rights that were withdrawn since ({}): save it with `rumormq get --revision {id}`, check these parts, and apply the file",
            widened.join(", ")
        );
        return Err(ApiError(StatusCode::CONFLICT, why));
    }
    let request = ApplyRequest { text, by, dry_run, base: base.or(Some(in_force)), merge: false };
    replace(&shared, &requester, request, wanted.map(|revision| revision.id())).await
}

fn find(all: &[Arc<ClusterConfigRevision>], id: &str) -> Result<Arc<ClusterConfigRevision>, ApiError> {
    let found = all.iter().find(|revision| revision.id().eq_ignore_ascii_case(id)).cloned();
    found.ok_or_else(|| {
        ApiError::not_found(format!(
            "there is no revision {id}: `rumormq revisions` lists those that are kept"
        ))
    })
}
