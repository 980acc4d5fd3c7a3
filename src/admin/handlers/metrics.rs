//! The metrics of any member, and the list of targets for Prometheus.

use std::net::SocketAddr;

use axum::Json;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::IntoResponse;
use schemars::JsonSchema;
use serde::Deserialize;

use super::diagnosis::blocking;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::TargetGroup;

/// The query of a scrape. Scrapers may add parameters of their own.
#[derive(Deserialize, JsonSchema)]
pub(in crate::admin) struct MetricsParameter {
    /// The member whose metrics this node fetches through the cluster, without their help texts. By default, its own.
    node: Option<String>,
}

pub(in crate::admin) async fn page(
    State(shared): ApiView,
    given: Result<Query<MetricsParameter>, QueryRejection>,
) -> Result<impl IntoResponse, ApiError> {
    let page = match given?.0.node.filter(|node| *node != shared.view.name()) {
        None => blocking(move || shared.view.metrics()).await?,
        Some(node) => match shared.view.member_metrics(node.clone()).await {
            Some(Ok(page)) => page,
            Some(Err(why)) => {
                return Err(ApiError(
                    StatusCode::SERVICE_UNAVAILABLE,
                    format!("no answer from {node}: {why}"),
                ));
            }
            None => return Err(ApiError::not_found(format!("{node:?} is no member"))),
        },
    };
    Ok(([(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")], page))
}

pub(in crate::admin) async fn targets(State(shared): ApiView, headers: HeaderMap) -> Json<Vec<TargetGroup>> {
    let (mut groups, me) = (shared.view.targets(), shared.view.name());
    // The address of this request reaches this node, also through a tunnel or a proxy.
    if let Some(host) = headers.get(header::HOST).and_then(|it| it.to_str().ok()) {
        for TargetGroup { targets, labels } in &mut groups {
            let is_hidden =
                |it: &&String| *it != host && it.parse::<SocketAddr>().is_ok_and(|it| it.ip().is_loopback());
            if let Some(own) = targets.first().filter(is_hidden).filter(|_| labels.get("node") == Some(&me)) {
                labels
                    .extend([("__param_node".to_owned(), me.clone()), ("instance".to_owned(), own.clone())]);
            }
            if labels.contains_key("__param_node") {
                *targets = vec![host.to_owned()];
            }
        }
    }
    Json(groups)
}
