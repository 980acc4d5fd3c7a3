//! Requests about queues.

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};

use super::sinks::change_dead_letters;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::inspection;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{PurgedQueueView, QueueActedView, QueueAction, QueueRequest, QueueStatesView};

pub(in crate::admin) async fn list(State(shared): ApiView) -> Result<Json<QueueStatesView>, ApiError> {
    Ok(Json(inspection::of(&shared.view)?.queues().await))
}

pub(in crate::admin) async fn act(
    State(shared): ApiView,
    requester: Requester,
    name: Result<Path<String>, PathRejection>,
    body: Body,
) -> Result<Json<QueueActedView>, ApiError> {
    let (Path(name), QueueRequest { action }) = (name?, json(&read_whole_body(body).await?)?);
    match action {
        QueueAction::Peek | QueueAction::Show => requester.only_reads(),
        QueueAction::Retry | QueueAction::Discard => {
            change_dead_letters(&requester, &name, action == QueueAction::Retry)?
        }
    }
    json_or_queue_not_found(&name, inspection::of(&shared.view)?.act_on_queue(name.clone(), action).await)
}

pub(in crate::admin) async fn purge(
    State(shared): ApiView,
    requester: Requester,
    name: Result<Path<String>, PathRejection>,
) -> Result<Json<PurgedQueueView>, ApiError> {
    let Path(name) = name?;
    requester.begins(&name);
    json_or_queue_not_found(&name, inspection::of(&shared.view)?.purge_queue(name.clone()).await)
}

fn json_or_queue_not_found<T>(name: &str, answer: Option<T>) -> Result<Json<T>, ApiError> {
    answer.map(Json).ok_or_else(|| ApiError::not_found(format!("there is no queue {name:?}")))
}
