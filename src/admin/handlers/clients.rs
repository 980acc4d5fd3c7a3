//! Requests about clients, subscriptions and statistics: data that each node has only of itself.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use rumormq_machine::clock;

use crate::admin::NodeView;
use crate::admin::authorization::Requester;
use crate::admin::page::{ClientsQuery, SlowQuery, SubscriptionsQuery};
use crate::admin::parameters::{
    ClientsParameters, KickParameters, Scope, ScopeParameter, SlowParameters, SubscriptionsParameters, part,
};
use crate::admin::question::{FindClient, GetStats, KickClient, NodeReplies, NodeViewQuestion, ask};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{
    ClientView, ClientsPage, KickedView, Missing, SlowSubscribersPage, StatsView, SubscriptionsPage,
};
use crate::broker::Kick;

/// The time in which a session that has left one node is on the next.
const MOVING_SESSION_LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

pub(in crate::admin) async fn stats(view: &Arc<dyn NodeView>, scope: Scope) -> StatsView {
    ask(view, GetStats {}, scope).await.into_stats()
}

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    given: ClientsParameters,
) -> Result<Json<ClientsPage>, ApiError> {
    let part = part(given.limit, given.cursor)?;
    let limit = part.limit;
    let ClientsParameters { prefix, username, connected, scope, .. } = given;
    let question = ClientsQuery { prefix, username, connected, part };
    Ok(Json(ask(&shared.view, question, scope).await.into_clients(limit)))
}

pub(in crate::admin) async fn subscriptions(
    State(shared): ApiView,
    given: SubscriptionsParameters,
) -> Result<Json<SubscriptionsPage>, ApiError> {
    let part = part(given.limit, given.cursor)?;
    let limit = part.limit;
    let SubscriptionsParameters { client, filter, scope, .. } = given;
    let question = SubscriptionsQuery { client, filter, part };
    Ok(Json(ask(&shared.view, question, scope).await.into_subscriptions(limit)))
}

pub(in crate::admin) async fn slow(
    State(shared): ApiView,
    given: SlowParameters,
) -> Result<Json<SlowSubscribersPage>, ApiError> {
    let part = part(given.limit, given.cursor)?;
    let limit = part.limit;
    let question = SlowQuery { threshold_ms: given.threshold_ms, part };
    Ok(Json(ask(&shared.view, question, given.scope).await.into_slow(limit)))
}

pub(in crate::admin) async fn find(
    State(shared): ApiView,
    id: Result<Path<String>, PathRejection>,
    given: ScopeParameter,
) -> Result<Json<ClientView>, ApiError> {
    let Path(id) = id?;
    let replies =
        ask_owner(&shared.view, FindClient { id: id.clone() }, &id, given.scope, Option::is_some).await;
    let (client, missing) = replies.into_client();
    client.map(Json).ok_or_else(|| no_client(&id, given.scope, &missing, "session"))
}

pub(in crate::admin) async fn kick(
    State(shared): ApiView,
    requester: Requester,
    id: Result<Path<String>, PathRejection>,
    given: KickParameters,
) -> Result<Json<KickedView>, ApiError> {
    let Path(client) = id?;
    requester.begins(format_args!("{} of {client}", given.session.kick_target_description()));
    let question = KickClient { id: client.clone(), kick: given.session.into() };
    let replies = match question.kick {
        // A session that moves has no connection.
        Kick::Connection => ask(&shared.view, question, given.scope).await,
        Kick::Session => {
            ask_owner(&shared.view, question, &client, given.scope, |is_kicked| *is_kicked).await
        }
    };
    let (nodes, missing) = replies.into_kicked();
    match nodes.is_empty() {
        true => Err(no_client(&client, given.scope, &missing, given.session.kick_target_description())),
        false => Ok(Json(KickedView { client, nodes, missing })),
    }
}

/// Asks about a client, and again while its session is on its way from one node to another.
async fn ask_owner<Q: NodeViewQuestion + Clone>(
    view: &Arc<dyn NodeView>,
    question: Q,
    id: &str,
    scope: Scope,
    is_found: fn(&Q::Response) -> bool,
) -> NodeReplies<Q::Response> {
    let deadline = clock::now() + MOVING_SESSION_LOOKUP_TIMEOUT;
    loop {
        let answers = ask(view, question.clone(), scope).await;
        if answers.replies.iter().any(|(_, reply)| is_found(reply))
            || scope == Scope::Node
            || clock::now() >= deadline
            || !view.inspection().is_some_and(|it| it.is_claimed(id))
        {
            return answers;
        }
        tokio::time::sleep(MOVING_SESSION_LOOKUP_TIMEOUT / 40).await;
    }
}

fn no_client(id: &str, scope: Scope, missing: &[Missing], what: &str) -> ApiError {
    let place = match scope {
        Scope::Node => "on this node (scope=cluster asks all)",
        Scope::Cluster => "on any node that has answered",
    };
    let silent: Vec<&str> = missing.iter().map(|missing| missing.node.as_str()).collect();
    let silent =
        if silent.is_empty() { String::new() } else { format!("; no answer from {}", silent.join(", ")) };
    ApiError::not_found(format!("client {id:?} has no {what} {place}{silent}"))
}
