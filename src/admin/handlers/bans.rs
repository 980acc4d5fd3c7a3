//! Requests about bans.

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use rumormq_access::bans::{Ban, BanTarget};
use rumormq_machine::clock;

use super::confirmation::confirmed;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::parameters::{BanParameters, PageParameters, part};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{BanRequest, BanView, BansPage, Confirmed, UnbannedView};

/// Longest reason, in bytes.
const BAN_REASON_BYTES_MAX: usize = 256;
/// Longest client identifier or user name, in bytes: the longest text of MQTT.
const BANNED_NAME_BYTES_MAX: usize = 65_535;

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    given: PageParameters,
) -> Result<Json<BansPage>, ApiError> {
    Ok(Json(shared.view.bans(&part(given.limit, given.cursor)?)))
}

pub(in crate::admin) async fn ban(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<Confirmed<BanView>>, ApiError> {
    let request: BanRequest = json(&read_whole_body(body).await?)?;
    if request.reason.as_ref().is_some_and(|reason| reason.len() > BAN_REASON_BYTES_MAX) {
        return Err(ApiError::bad_request(format!("reason has at most {BAN_REASON_BYTES_MAX} bytes")));
    }
    let target = target(request.client, request.user, request.address)?;
    let since_ms = clock::cluster_ms();
    let until_ms = request.seconds.map(|seconds| since_ms.saturating_add(seconds.saturating_mul(1000)));
    let ban = Ban { reason: request.reason, since_ms, until_ms };
    requester.begins(format_args!(
        "{target}{}",
        request.seconds.map(|it| format!(" for {it} s")).unwrap_or_default()
    ));
    let banned = shared.view.ban(&target, &ban);
    banned.map_err(|error| ApiError(StatusCode::CONFLICT, error.to_string()))?;
    confirmed(&shared.view, BanView::of(&target, &ban)).await
}

pub(in crate::admin) async fn unban(
    State(shared): ApiView,
    requester: Requester,
    given: BanParameters,
) -> Result<Json<Confirmed<UnbannedView>>, ApiError> {
    let target = target(given.client, given.user, given.address)?;
    requester.begins(&target);
    match shared.view.unban(&target) {
        true => confirmed(&shared.view, UnbannedView { unbanned: target.to_string() }).await,
        false => Err(ApiError::not_found(format!("there is no ban of {target}"))),
    }
}

fn target(
    client: Option<String>,
    user: Option<String>,
    address: Option<String>,
) -> Result<BanTarget, ApiError> {
    let target = match (client, user, address) {
        (Some(id), None, None) => BanTarget::Client(id.into()),
        (None, Some(name), None) => BanTarget::User(name.into()),
        (None, None, Some(address)) => BanTarget::address(&address).ok_or_else(|| {
            ApiError::bad_request(format!(
                "{address:?} is not an address or a network, such as 10.0.0.5 or 10.0.0.0/8"
            ))
        })?,
        _ => return Err(ApiError::bad_request("give one of client, user and address")),
    };
    match &target {
        BanTarget::Client(name) | BanTarget::User(name)
            if !(1..=BANNED_NAME_BYTES_MAX).contains(&name.len()) =>
        {
            Err(ApiError::bad_request(format!(
                "a client identifier or user name has 1 to {BANNED_NAME_BYTES_MAX} bytes"
            )))
        }
        _ => Ok(target),
    }
}
