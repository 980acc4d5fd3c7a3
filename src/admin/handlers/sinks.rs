//! Requests about sinks and rules.

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use rumormq_access::team::Right;

use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::parameters::{Scope, ScopeParameter};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{SinkActedView, SinkAction, SinkRequest, SinksView};

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    requester: Requester,
    given: ScopeParameter,
) -> Json<SinksView> {
    let mut view = shared.view.sinks(given.scope == Scope::Cluster).await;
    view.sinks.iter_mut().for_each(|sink| sink.redact_error_for(requester.audience()));
    Json(view)
}

pub(in crate::admin) async fn act(
    State(shared): ApiView,
    requester: Requester,
    name: Result<Path<String>, PathRejection>,
    body: Body,
) -> Result<Json<SinkActedView>, ApiError> {
    let (Path(name), SinkRequest { action }) = (name?, json(&read_whole_body(body).await?)?);
    match action {
        SinkAction::Show => requester.only_reads(),
        SinkAction::Retry | SinkAction::Discard => {
            change_dead_letters(&requester, &name, action == SinkAction::Retry)?
        }
        SinkAction::DiscardRows => begin_change(&requester, format!("discard the rows of {name}"))?,
    }
    let acted = shared.view.act_on_sink(&name, action).await;
    acted.map(Json).ok_or_else(|| ApiError::not_found(format!("no node that answers has a sink {name:?}")))
}

/// Begins to retry or to discard the dead letters of a sink or a queue, which takes more than the right to see them.
pub(super) fn change_dead_letters(requester: &Requester, name: &str, retries: bool) -> Result<(), ApiError> {
    begin_change(
        requester,
        format!("{} the dead letters of {name}", if retries { "retry" } else { "discard" }),
    )
}

fn begin_change(requester: &Requester, subject: String) -> Result<(), ApiError> {
    requester.is_about(&subject);
    requester.require(Right::Change)?;
    requester.begins(subject);
    Ok(())
}
