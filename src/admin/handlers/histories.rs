//! Requests about histories.

use axum::Json;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use rumormq_mqtt::topic::TopicFilter;

use crate::admin::authorization::Requester;
use crate::admin::inspection::{self, RecordsRefused, RecordsSearch};
use crate::admin::parameters::{RecordsParameters, parse_time_parameter_ms, part};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{HistoriesView, PurgedHistoryView, RecordsPage};

/// The most records that `last` may ask for.
const HISTORY_LAST_RECORDS_MAX: usize = 10_000;

pub(in crate::admin) async fn list(State(shared): ApiView) -> Result<Json<HistoriesView>, ApiError> {
    Ok(Json(inspection::of(&shared.view)?.histories().await))
}

pub(in crate::admin) async fn purge(
    State(shared): ApiView,
    requester: Requester,
    name: Result<Path<String>, PathRejection>,
) -> Result<Json<PurgedHistoryView>, ApiError> {
    let (Path(name), node) = (name?, inspection::of(&shared.view)?);
    requester.begins(&name);
    if node.clone().histories().await.histories.iter().all(|it| it.name != name) {
        return Err(ApiError::not_found(format!("there is no history {name:?}")));
    }
    Ok(Json(node.purge_history(name).await))
}

pub(in crate::admin) async fn messages(
    State(shared): ApiView,
    name: Result<Path<String>, PathRejection>,
    given: RecordsParameters,
) -> Result<Json<RecordsPage>, ApiError> {
    let (
        Path(history),
        RecordsParameters {
            topic,
            since_ms,
            until_ms,
            since,
            until,
            last,
            each_topic,
            payload,
            limit,
            cursor,
        },
    ) = (name?, given);
    let (since_ms, until_ms) = (
        parse_time_parameter_ms("since", since, since_ms)?,
        parse_time_parameter_ms("until", until, until_ms)?,
    );
    let filter = TopicFilter::parse(topic.as_deref().unwrap_or("#"));
    let filter = filter.map_err(|error| ApiError::bad_request(format!("topic: {error}")))?;
    if last.is_some_and(|last| {
        !(1..=HISTORY_LAST_RECORDS_MAX).contains(&last)
            || limit.is_some()
            || cursor.is_some()
            || each_topic.is_some()
    }) {
        return Err(ApiError::bad_request(format!(
            "last is from 1 to {HISTORY_LAST_RECORDS_MAX}, and has no limit, cursor or each_topic"
        )));
    }
    if since_ms.zip(until_ms).is_some_and(|(since, until)| since > until) {
        return Err(ApiError::bad_request("since is later than until"));
    }
    let page = part(limit, cursor)?;
    let stamps =
        |after: &str| after.split_once('-').and_then(|(from, to)| from.parse().ok().zip(to.parse().ok()));
    let (floor, through) = match &page.after {
        Some(after) => {
            stamps(after).ok_or_else(|| ApiError::bad_request("cursor is not one of this path"))?
        }
        None => (
            since_ms.unwrap_or(0).saturating_mul(1000).saturating_sub(1),
            until_ms.unwrap_or(u64::MAX).saturating_mul(1000).saturating_add(999),
        ),
    };
    let (limit, payload_max) = (page.limit, payload.unwrap_or(usize::MAX));
    let search = RecordsSearch {
        history: history.clone(),
        filter,
        floor,
        through,
        last,
        is_by_topic: each_topic == Some(true),
        limit,
        payload_max,
    };
    let page = inspection::of(&shared.view)?.records(search).await;
    page.map(Json).map_err(|refused| match refused {
        RecordsRefused::Unknown => ApiError::not_found(format!("no history {history:?} is declared")),
        RecordsRefused::TooLarge => {
            ApiError::bad_request("these messages have more than 32 MiB: ask for fewer")
        }
        RecordsRefused::Busy => ApiError(
            StatusCode::SERVICE_UNAVAILABLE,
            "the node reads for too many requests: try again".to_owned(),
        ),
        RecordsRefused::TooSlow => ApiError(
            StatusCode::SERVICE_UNAVAILABLE,
            "the search takes too long: name a later since".to_owned(),
        ),
    })
}
