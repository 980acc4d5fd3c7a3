//! Requests for the values of topics: the retained messages, and those below `$SYS`.

use axum::Json;
use axum::extract::State;

use super::diagnosis::{blocking, filter_of};
use crate::admin::inspection::{self, RetainedTextSearch};
use crate::admin::parameters::{RetainedMessagesParameters, RetainedTopicsParameters, ScopeParameter, part};
use crate::admin::question::{GetSystemTopics, NodeReplies, ask};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::trace_question::TRACE_PAYLOAD_BYTES_MAX;
use crate::admin::view::{RetainedMessagesView, RetainedTopicsView, SystemTopicsView};

/// The bytes of each payload if the request does not say.
const SHOWN_PAYLOAD_DEFAULT_BYTES: usize = 2048;
/// The most bytes of all payloads of an answer.
const RESPONSE_PAYLOAD_BYTES_MAX: usize = 4 << 20;

pub(in crate::admin) async fn retained_messages(
    State(shared): ApiView,
    given: RetainedMessagesParameters,
) -> Result<Json<RetainedMessagesView>, ApiError> {
    let search = search_of(
        &given.filter,
        given.text,
        given.limit,
        given.payload.unwrap_or(SHOWN_PAYLOAD_DEFAULT_BYTES),
    )?;
    let node = inspection::of(&shared.view)?;
    blocking(move || Json(node.retained_messages(&search))).await
}

pub(in crate::admin) async fn retained_topics(
    State(shared): ApiView,
    given: RetainedTopicsParameters,
) -> Result<Json<RetainedTopicsView>, ApiError> {
    let (search, node) =
        (search_of(&given.filter, given.text, given.limit, 0)?, inspection::of(&shared.view)?);
    let RetainedMessagesView { messages, total } = blocking(move || node.retained_messages(&search)).await?;
    Ok(Json(RetainedTopicsView { topics: messages.into_iter().map(|it| it.topic).collect(), total }))
}

pub(in crate::admin) async fn system_topics(
    State(shared): ApiView,
    given: ScopeParameter,
) -> Result<Json<SystemTopicsView>, ApiError> {
    inspection::of(&shared.view)?;
    let NodeReplies { replies, missing } =
        ask(&shared.view, GetSystemTopics { asker: shared.view.name() }, given.scope).await;
    // All nodes have `$SYS/brokers`. The value of this node comes last, and stays.
    Ok(Json(SystemTopicsView {
        values: replies.into_iter().rev().flat_map(|(_, values)| values).collect(),
        missing,
    }))
}

fn search_of(
    filter: &str,
    text: Option<String>,
    limit: Option<usize>,
    payload_max: usize,
) -> Result<RetainedTextSearch, ApiError> {
    let (filter, limit) = (filter_of("filter", filter)?, part(limit, None)?.limit);
    let most = TRACE_PAYLOAD_BYTES_MAX.min(RESPONSE_PAYLOAD_BYTES_MAX / limit);
    if payload_max > most {
        return Err(ApiError::bad_request(format!(
            "with a limit of {limit}, payload is from 0 to {most} bytes"
        )));
    }
    Ok(RetainedTextSearch { filter, text: text.unwrap_or_default(), limit, payload_max })
}
