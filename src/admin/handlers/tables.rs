//! Requests about single rules and sinks of the cluster's configuration.

use std::time::Duration;

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use rumormq_machine::spawn_blocking;
use tokio::time::timeout;

use super::configuration::{check, replace, shown};
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::inspection::{self, Inspection};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{
    AppliedView, ApplyRequest, EditRequest, SinkTestView, TableEdit, TableList, TablesView,
};
use crate::config::TableEditError;

/// The most edits of a request. The text is parsed for each.
const CONFIG_EDITS_PER_REQUEST_MAX: usize = 16;
/// The longest time for the test of a sink.
const SINK_TEST_TIMEOUT: Duration = Duration::from_secs(15);

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    requester: Requester,
) -> Result<Json<TablesView>, ApiError> {
    let node = inspection::of(&shared.view)?;
    let tables = spawn_blocking(move || {
        let text = shown(&requester, &node.config().revision.unwrap_or_default().text);
        let (rules, sinks) = (TableList::Rule.tables_in(&text), TableList::Sink.tables_in(&text));
        Json(TablesView { rules, sinks, own_rules: node.own_rules() })
    });
    tables.await.map_err(|_| ApiError::cannot_answer())
}

pub(in crate::admin) async fn edit(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<AppliedView>, ApiError> {
    let EditRequest { edits, by, dry_run } = json(&read_whole_body(body).await?)?;
    if edits.len() > CONFIG_EDITS_PER_REQUEST_MAX {
        return Err(ApiError::bad_request(format!(
            "edits has at most {CONFIG_EDITS_PER_REQUEST_MAX} entries"
        )));
    }
    let (text, base) = config_text_with_edits(&*inspection::of(&shared.view)?, edits).await?;
    replace(&shared, &requester, ApplyRequest { text, by, dry_run, base: Some(base), merge: false }, None)
        .await
}

pub(in crate::admin) async fn test_sink(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<SinkTestView>, ApiError> {
    let edit: TableEdit = json(&read_whole_body(body).await?)?;
    let name = edit.new_name().filter(|_| edit.list == TableList::Sink).map(str::to_owned);
    let name = name.ok_or_else(|| ApiError::bad_request("list is \"sink\", and to has the sink"))?;
    let node = inspection::of(&shared.view)?;
    let (text, _) = config_text_with_edits(&*node, vec![edit]).await?;
    // A sink that could not be applied must not send its secrets anywhere.
    check(&shared, &text).await?;
    requester.begins(&name);
    let late = |_| Err(format!("sink {name}: no answer within {} s", SINK_TEST_TIMEOUT.as_secs()));
    let failure =
        timeout(SINK_TEST_TIMEOUT, node.try_sink(text, name.clone())).await.unwrap_or_else(late).err();
    Ok(Json(SinkTestView { node: shared.view.name(), failure }))
}

/// Returns the text in force with these edits, and the identifier of its revision.
async fn config_text_with_edits(
    node: &dyn Inspection,
    edits: Vec<TableEdit>,
) -> Result<(String, String), ApiError> {
    let revision = node.config().revision.unwrap_or_default();
    let text = spawn_blocking(move || edits.iter().try_fold(revision.text, |text, edit| edit.apply(&text)));
    match text.await.map_err(|_| ApiError::cannot_answer())? {
        Ok(text) => Ok((text, revision.id)),
        Err(TableEditError::Conflict(why)) => Err(ApiError(StatusCode::CONFLICT, why)),
        Err(TableEditError::Unwritable(why)) => Err(ApiError::bad_request(why)),
    }
}
