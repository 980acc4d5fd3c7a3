//! The metrics of any member, and the list of targets for Prometheus.

use std::io::Write;
use std::net::SocketAddr;
use std::time::Duration;

use axum::Json;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use flate2::Compression;
use flate2::write::GzEncoder;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::time::timeout;

use super::diagnosis::blocking;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::TargetGroup;
use crate::cluster::requests::NoResponseReason;

/// The query of a scrape. Scrapers may add parameters of their own.
#[derive(Deserialize, JsonSchema)]
pub(in crate::admin) struct MetricsParameter {
    /// The member whose metrics this node fetches through the cluster, without their help texts. By default, its own.
    node: Option<String>,
}

/// The header in which Prometheus names its timeout.
const SCRAPE_TIMEOUT_HEADER: &str = "x-prometheus-scrape-timeout-seconds";
/// The part of a scrape's timeout for which a member may be waited for. The rest is for the answer's way back.
const SCRAPE_TIMEOUT_SHARE: f64 = 0.8;

pub(in crate::admin) async fn page(
    State(shared): ApiView,
    headers: HeaderMap,
    given: Result<Query<MetricsParameter>, QueryRejection>,
) -> Result<Response, ApiError> {
    let page = match given?.0.node.filter(|node| *node != shared.view.name()) {
        None => blocking(move || shared.view.metrics()).await?,
        Some(node) => {
            let answer = timeout(member_patience(&headers), shared.view.member_metrics(node.clone())).await;
            answer
                .unwrap_or_else(|_| Some(Err(NoResponseReason::Late.to_string())))
                .ok_or_else(|| ApiError::not_found(format!("{node:?} is no member")))?
                .map_err(|why| {
                    ApiError(StatusCode::SERVICE_UNAVAILABLE, format!("no answer from {node}: {why}"))
                })?
        }
    };
    let common = [
        (header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8"),
        (header::VARY, "accept-encoding"),
    ];
    if !accepts_gzip(&headers) {
        return Ok((common, page).into_response());
    }
    let packed = blocking(move || gzip(&page)).await?;
    Ok((common, [(header::CONTENT_ENCODING, "gzip")], packed).into_response())
}

/// Returns how long a member may take, so that a refusal arrives before the scraper gives up.
fn member_patience(headers: &HeaderMap) -> Duration {
    let seconds = headers.get(SCRAPE_TIMEOUT_HEADER).and_then(|it| it.to_str().ok()?.parse::<f64>().ok());
    seconds
        .and_then(|it| Duration::try_from_secs_f64(it * SCRAPE_TIMEOUT_SHARE).ok())
        .unwrap_or(Duration::MAX)
}

/// Returns whether `Accept-Encoding` names gzip, with a weight above 0.
fn accepts_gzip(headers: &HeaderMap) -> bool {
    let values = headers.get_all(header::ACCEPT_ENCODING).into_iter().filter_map(|it| it.to_str().ok());
    values.flat_map(|it| it.split(',')).any(|coding| {
        let (name, weight) = coding.split_once(';').unwrap_or((coding, "q=1"));
        let weight = weight.split_once('=').and_then(|(_, it)| it.trim().parse::<f32>().ok());
        name.trim().eq_ignore_ascii_case("gzip") && weight.is_some_and(|it| it > 0.0)
    })
}

fn gzip(page: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(page.as_bytes()).and_then(|()| encoder.finish()).expect("a vector takes all bytes")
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
