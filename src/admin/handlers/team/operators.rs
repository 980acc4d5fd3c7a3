//! Requests about named operators.

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use rumormq_access::team::{Operator, OperatorChangeError, OperatorRights, Operators, Right};
use rumormq_machine::clock;

use super::login::hash_new_password;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body};
use crate::admin::handlers::confirmation::confirmed;
use crate::admin::inspection;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{
    AddedOperatorView, Confirmed, OperatorRequest, OperatorView, OperatorsView, RemovedOperatorView,
};

pub(in crate::admin) async fn list(State(shared): ApiView) -> Result<Json<OperatorsView>, ApiError> {
    let view = |Operator { name, rights, added_ms, has_password, .. }| OperatorView {
        name,
        role: rights.role,
        payloads: rights.include(Right::Payloads),
        password: has_password,
        added_ms,
    };
    let operators = inspection::of(&shared.view)?.team().operators.list();
    Ok(Json(OperatorsView { operators: operators.into_iter().map(view).collect() }))
}

pub(in crate::admin) async fn add(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<Confirmed<AddedOperatorView>>, ApiError> {
    let OperatorRequest { name, role, payloads, password, verifier, replace } =
        json(&read_whole_body(body).await?)?;
    requester.is_about(Operators::name_in_token(&name).as_ref().unwrap_or(&name));
    let verifier = match (password, verifier) {
        (Some(_), Some(_)) => return Err(ApiError::bad_request("give either password or verifier")),
        (Some(password), None) => Some(hash_new_password(password).await?),
        (None, verifier) => verifier,
    };
    let (node, rights, name) =
        (inspection::of(&shared.view)?, OperatorRights { role, payloads }, name.to_ascii_lowercase());
    let token = {
        let _alone = shared.revising.lock();
        let (token, entries) =
            node.team().operators.add(&name, (rights, verifier), replace, clock::cluster_ms())?;
        requester.begins(format_args!(
            "{name} as {}{}",
            role.name(),
            if payloads { " with payloads" } else { "" }
        ));
        node.write_team(entries);
        token
    };
    confirmed(&shared.view, AddedOperatorView { name, token }).await
}

pub(in crate::admin) async fn remove(
    State(shared): ApiView,
    requester: Requester,
    name: Result<Path<String>, PathRejection>,
) -> Result<Json<Confirmed<RemovedOperatorView>>, ApiError> {
    let (Path(name), node) = (name?, inspection::of(&shared.view)?);
    {
        let _alone = shared.revising.lock();
        let entries = node.team().operators.remove(&name)?;
        requester.begins(&name);
        node.write_team(entries);
    }
    confirmed(&shared.view, RemovedOperatorView { name }).await
}

impl From<OperatorChangeError> for ApiError {
    fn from(refused: OperatorChangeError) -> ApiError {
        let status = match refused {
            OperatorChangeError::Name | OperatorChangeError::Verifier => StatusCode::BAD_REQUEST,
            OperatorChangeError::Exists | OperatorChangeError::Full => StatusCode::CONFLICT,
            OperatorChangeError::Unknown => StatusCode::NOT_FOUND,
            OperatorChangeError::System(_) => StatusCode::SERVICE_UNAVAILABLE,
        };
        ApiError(status, refused.to_string())
    }
}
