//! Requests about users that are added while the nodes run.

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use zeroize::Zeroizing;

use super::confirmation::confirmed;
use crate::access::password::PasswordVerifier;
use crate::access::password::scram::ScramVerifier;
use crate::admin::body::{json, whole};
use crate::admin::parameters::{PageParameters, part};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{Confirmed, RemovedUserView, UserRequest, UserView, UsersPage};
use crate::broker::UserRefused;
use crate::machine::spawn_blocking;

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    given: PageParameters,
) -> Result<Json<UsersPage>, ApiError> {
    Ok(Json(shared.view.users(&part(given.limit, given.cursor)?)))
}

pub(in crate::admin) async fn add(
    State(shared): ApiView,
    body: Body,
) -> Result<Json<Confirmed<UserView>>, ApiError> {
    let UserRequest { name, password, verifiers } = json(&whole(body).await?)?;
    let verifiers = match (password.map(Zeroizing::new), verifiers.is_empty()) {
        (Some(password), true) if !password.is_empty() => vec![hash(password).await?],
        (None, false) => verifiers,
        _ => return Err(ApiError::bad_request("give either password or verifiers, and not an empty one")),
    };
    let scram = verifiers.iter().any(|verifier| ScramVerifier::is_meant(verifier));
    let password = verifiers.iter().any(|verifier| !ScramVerifier::is_meant(verifier));
    shared.view.add_user(&name, verifiers).map_err(|error| match error {
        UserRefused::Invalid(fault) => ApiError::bad_request(fault.to_string()),
        UserRefused::Full(_) | UserRefused::NoPasswords => ApiError(StatusCode::CONFLICT, error.to_string()),
    })?;
    Ok(confirmed(&shared.view, UserView { name, password, scram }).await)
}

/// Hashes a password, which is slow on purpose.
async fn hash(password: Zeroizing<String>) -> Result<String, ApiError> {
    let hashed = spawn_blocking(move || PasswordVerifier::hash(password.as_bytes())).await;
    let failed = || ApiError(StatusCode::SERVICE_UNAVAILABLE, "the password cannot be hashed now".to_owned());
    hashed.map_err(|_| failed())?.map_err(|_| failed())
}

pub(in crate::admin) async fn remove(
    State(shared): ApiView,
    name: Result<Path<String>, PathRejection>,
) -> Result<Json<Confirmed<RemovedUserView>>, ApiError> {
    let Path(name) = name?;
    match shared.view.remove_user(&name) {
        true => Ok(confirmed(&shared.view, RemovedUserView { name }).await),
        false => Err(ApiError::not_found(format!(
            "no user {name:?} was added; those in password files stay there"
        ))),
    }
}
