//! Requests about invitations and the cookie.

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::StatusCode;

use super::confirmation::confirmed;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::inspection;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{
    Confirmed, InvitationList, InvitationRequest, InvitationTerms, InvitationsView, NewInvitationView,
    RevokedInvitationView, RotateCookieRequest, RotatedCookieView,
};

const INVITATION_VALID_DAYS_MAX: u64 = 365;
const NODES_PER_INVITATION_MAX: usize = 1000;

pub(in crate::admin) async fn list(State(shared): ApiView) -> Result<Json<InvitationList>, ApiError> {
    let node = inspection::of(&shared.view)?;
    let invitations = node.invitations();
    let for_images =
        invitations.iter().map(|it| it.id.clone()).filter(|id| node.is_invitation_for_image(id)).collect();
    Ok(Json(InvitationList { all: InvitationsView { invitations }, for_images }))
}

pub(in crate::admin) async fn invite(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<Confirmed<NewInvitationView>>, ApiError> {
    let InvitationTerms { seconds, nodes, addresses, image } = json(&read_whole_body(body).await?)?;
    let request = InvitationRequest { seconds, nodes, addresses };
    if !(1..=INVITATION_VALID_DAYS_MAX * 24 * 3600).contains(&request.seconds)
        || !(1..=NODES_PER_INVITATION_MAX).contains(&request.nodes)
    {
        let why = format!(
            "an invitation lasts from a second to {INVITATION_VALID_DAYS_MAX} days, for 1 to {NODES_PER_INVITATION_MAX} nodes"
        );
        return Err(ApiError::bad_request(why));
    }
    let terms = format!("for {nodes} nodes and {seconds} s{}", if image { ", for an image" } else { "" });
    requester.begins(&terms);
    let node = inspection::of(&shared.view)?;
    let made =
        if image { node.invite_for_image(request) } else { node.invite(request) }.await.map_err(conflict)?;
    requester.is_about(format_args!("{} {terms}", made.id));
    confirmed(&shared.view, made).await
}

pub(in crate::admin) async fn revoke(
    State(shared): ApiView,
    requester: Requester,
    id: Result<Path<String>, PathRejection>,
) -> Result<Json<Confirmed<RevokedInvitationView>>, ApiError> {
    let Path(id) = id?;
    requester.begins(&id);
    match inspection::of(&shared.view)?.revoke_invitation(&id) {
        true => confirmed(&shared.view, RevokedInvitationView { id }).await,
        false => {
            Err(ApiError::not_found("there is no such invitation: `rumormq invite list` has the identifiers"))
        }
    }
}

pub(in crate::admin) async fn rotate_cookie(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<RotatedCookieView>, ApiError> {
    let RotateCookieRequest { force } = json(&read_whole_body(body).await?)?;
    requester.begins(if force { "by force" } else { "" });
    inspection::of(&shared.view)?.rotate_cookie(force).await.map(Json).map_err(conflict)
}

fn conflict(why: String) -> ApiError {
    ApiError(StatusCode::CONFLICT, why)
}
