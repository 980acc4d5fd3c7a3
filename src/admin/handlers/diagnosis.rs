//! Requests that find out why something happens: about the cluster, a client, access rules and statements.

use std::cmp::Reverse;
use std::time::Duration;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use rumormq_access::explanation::AccessAttempt;
use rumormq_access::origin::ClientConnectionInfo;
use rumormq_access::team::Right;
use rumormq_machine::{clock, spawn_blocking};
use rumormq_mqtt::topic::TopicFilter;
use rumormq_rules::{Statement, TrialMessage, Value};

use crate::admin::authorization::{CredentialCheckResult, Requester};
use crate::admin::body::{json, read_whole_body};
use crate::admin::inspection::{self};
use crate::admin::parameters::{
    AccessParameters, DiagnosisParameter, HistoryParameters, OverviewParameter, Scope, SearchParameters, part,
};
use crate::admin::question::{
    self, Diagnose, GetDenied, GetMessages, GetSamples, NodeReplies, NodeViewQuestion, SearchClients,
};
use crate::admin::refusal::ApiError;
use crate::admin::shared::{ApiView, HandlerState};
use crate::admin::view::{
    AccessView, DiagnosisView, HistoryView, MeshView, MessagesView, OverviewView, RightsView,
    RuleTestRequest, RuleTestView, SearchView, TestMessage, TestResult,
};

/// The most messages for trying a statement, and the most rows that are shown of each.
const SQL_TEST_MESSAGES_AND_ROWS_MAX: (usize, usize) = (50, 20);

type JsonResult<T> = Result<Json<T>, ApiError>;

pub(in crate::admin) async fn overview(
    State(shared): ApiView,
    requester: Requester,
    given: OverviewParameter,
) -> JsonResult<OverviewView> {
    Ok(Json(
        inspection::of(&shared.view)?
            .overview(given.wait_ms.map(Duration::from_millis), requester.audience())
            .await,
    ))
}

pub(in crate::admin) async fn mesh(State(shared): ApiView) -> JsonResult<MeshView> {
    Ok(Json(inspection::of(&shared.view)?.mesh().await))
}

pub(in crate::admin) async fn history(
    State(shared): ApiView,
    given: HistoryParameters,
) -> JsonResult<HistoryView> {
    let question = GetSamples { after: given.after.unwrap_or(0) };
    let NodeReplies { replies, missing } = ask(&shared, question, given.scope).await?;
    Ok(Json(HistoryView { nodes: replies.into_iter().collect(), missing }))
}

pub(in crate::admin) async fn search(
    State(shared): ApiView,
    given: SearchParameters,
) -> JsonResult<SearchView> {
    let (text, limit, node) =
        (given.text.unwrap_or_default(), part(given.limit, None)?.limit, inspection::of(&shared.view)?);
    let question = SearchClients { text: text.clone(), limit };
    let (found, away) = tokio::join!(
        ask(&shared, question, Scope::Cluster),
        blocking(move || node.away_clients(&text, limit))
    );
    let page = found?.into_clients(limit);
    Ok(Json(SearchView {
        clients: page.clients,
        more: page.next.is_some(),
        away: away?,
        missing: page.missing,
    }))
}

pub(in crate::admin) async fn diagnose(
    State(shared): ApiView,
    id: Result<Path<String>, PathRejection>,
    given: DiagnosisParameter,
) -> JsonResult<DiagnosisView> {
    let question = Diagnose { id: id?.0, topic: given.topic.clone() };
    let NodeReplies { replies, missing } = ask(&shared, question, Scope::Cluster).await?;
    let mut parts: Vec<_> = replies.into_iter().map(|(_, part)| part).collect();
    let mut incidents: Vec<_> =
        parts.iter_mut().flat_map(|part| std::mem::take(&mut part.incidents)).collect();
    incidents.sort_by_key(|incident| Reverse(incident.at_ms));
    incidents.truncate(10);
    let newest = |part: &DiagnosisView| {
        (
            part.client.as_ref().map(|it| (it.connected, it.connected_ms, it.disconnected_ms)),
            part.away.is_some(),
        )
    };
    let mut view =
        DiagnosisView { incidents, missing, ..parts.into_iter().max_by_key(newest).unwrap_or_default() };
    let subscribed = || view.subscriptions.iter().map(|it| it.filter.clone()).collect();
    let filters: Vec<String> = given.topic.map_or_else(subscribed, |topic| vec![topic]);
    if !filters.is_empty() {
        for (_, reply) in ask(&shared, GetDenied { filters }, Scope::Cluster).await?.replies {
            view.denied_publishes.extend(reply);
        }
        view.denied_publishes.sort_by_key(|denied| Reverse(denied.at_ms));
        view.denied_publishes.truncate(10);
    }
    Ok(Json(view))
}

pub(in crate::admin) async fn waiting_messages(
    State(shared): ApiView,
    id: Result<Path<String>, PathRejection>,
) -> JsonResult<MessagesView> {
    let replies = ask(&shared, GetMessages { id: id?.0 }, Scope::Cluster).await?.replies;
    let messages = replies.into_iter().flat_map(|(_, messages)| messages);
    Ok(Json(MessagesView { messages: messages.collect() }))
}

pub(in crate::admin) async fn access(
    State(shared): ApiView,
    given: AccessParameters,
) -> JsonResult<AccessView> {
    let (filter, node) = (filter_of("topic", &given.topic)?, inspection::of(&shared.view)?);
    blocking(move || {
        let attempt = AccessAttempt {
            client_id: given.client.as_deref().unwrap_or_default(),
            username: given.username.as_deref(),
            roles: node.roles_of(given.username.as_deref()),
            origin: ClientConnectionInfo { address: given.address, certificate: None },
            filter: &filter,
            qos: given.qos.unwrap_or(0).min(2),
            retain: given.retain.unwrap_or(false),
        };
        Json(AccessView { decisions: node.explain(&attempt) })
    })
    .await
}

pub(in crate::admin) async fn rights(requester: Requester) -> Json<RightsView> {
    let (principal, reason) = (requester.principal(), requester.lacks(Right::Change));
    Json(RightsView {
        may_change: reason.is_none(),
        reason,
        may_inspect: requester.lacks(Right::Inspect).is_none(),
        may_see_payloads: requester.lacks(Right::Payloads).is_none(),
        may_publish: requester.lacks(Right::Publish).is_none(),
        operator: principal.name.clone(),
        role: principal.rights().map(|rights| rights.role),
        has_login: matches!(principal.proof, CredentialCheckResult::Login(..)),
        has_token: matches!(principal.proof, CredentialCheckResult::Token(_)),
    })
}

pub(in crate::admin) async fn test_rule(body: Body) -> JsonResult<RuleTestView> {
    let RuleTestRequest { sql, messages } = json(&read_whole_body(body).await?)?;
    if messages.len() > SQL_TEST_MESSAGES_AND_ROWS_MAX.0 {
        return Err(ApiError::bad_request(format!(
            "messages has at most {} entries",
            SQL_TEST_MESSAGES_AND_ROWS_MAX.0
        )));
    }
    blocking(move || {
        let filters = match Statement::parse_and_check_satisfiable(&sql) {
            Ok(statement) => statement.filters.iter().map(ToString::to_string).collect(),
            Err(mistake) => {
                return Json(RuleTestView { mistake: Some(mistake.to_string()), ..RuleTestView::default() });
            }
        };
        let result = |TestMessage { topic, payload, client, qos }| match (TrialMessage {
            topic,
            client,
            username: None,
            qos,
        })
        .run(&sql, payload.as_bytes(), clock::cluster_ns())
        {
            Ok(rows) => {
                let row_count = rows.as_ref().map_or(0, Vec::len);
                let rows = rows.map(|rows| {
                    rows.into_iter()
                        .take(SQL_TEST_MESSAGES_AND_ROWS_MAX.1)
                        .map(|row| Value::from(row).to_shown())
                        .collect()
                });
                TestResult { rows, row_count, failure: None }
            }
            Err(error) => TestResult { rows: None, row_count: 0, failure: Some(error.to_string()) },
        };
        Json(RuleTestView { mistake: None, filters, results: messages.into_iter().map(result).collect() })
    })
    .await
}

async fn ask<Q: NodeViewQuestion>(
    shared: &HandlerState,
    question: Q,
    scope: Scope,
) -> Result<NodeReplies<Q::Response>, ApiError> {
    inspection::of(&shared.view)?;
    Ok(question::ask(&shared.view, question, scope).await)
}

pub(super) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, ApiError> {
    spawn_blocking(work).await.map_err(|_| ApiError::cannot_answer())
}

pub(super) fn filter_of(parameter: &str, text: &str) -> Result<TopicFilter, ApiError> {
    TopicFilter::parse(text).map_err(|error| ApiError::bad_request(format!("{parameter}: {error}")))
}
