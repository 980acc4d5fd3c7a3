//! Requests about users that are added while the nodes run.

use std::collections::BTreeMap;

use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use rumormq_access::password::PasswordVerifier;
use rumormq_access::password::scram::ScramVerifier;
use rumormq_machine::spawn_blocking;
use zeroize::Zeroizing;

use super::confirmation::confirmed;
use super::diagnosis::blocking;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body, read_whole_body_up_to};
use crate::admin::inspection;
use crate::admin::parameters::{PageParameters, part};
use crate::admin::refusal::ApiError;
use crate::admin::shared::{ApiView, HandlerState};
use crate::admin::view::{
    ChangedUsersView, Confirmed, RemovedUserView, UserChange, UserChanges, UserDetailsPage, UserDetailsView,
    UserView, UsersPage,
};
use crate::broker::{UserEdit, UserEditError, UserRefused};

/// The most users of one request, the most of them with a password that the node has to hash, and the most bytes.
const USER_CHANGE_REQUEST_LIMITS: (usize, usize, usize) = (10_000, 100, 16 << 20);

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    given: PageParameters,
) -> Result<Json<UserDetailsPage>, ApiError> {
    let part = part(given.limit, given.cursor)?;
    let page = blocking(move || match shared.view.inspection() {
        Some(node) => node.users(&part),
        None => {
            let UsersPage { users, next } = shared.view.users(&part);
            UserDetailsPage { users: users.into_iter().map(UserDetailsView::from).collect(), next }
        }
    });
    page.await.map(Json)
}

pub(in crate::admin) async fn add(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<Confirmed<UserDetailsView>>, ApiError> {
    let edit = edit_of(&shared, json(&read_whole_body(body).await?)?).await?;
    if edit.verifiers.is_empty() {
        return Err(no_password());
    }
    let name = edit.name.clone();
    if edit.changes_rights() {
        let unknown_roles = change_all(&shared, &requester, vec![edit]).await?;
        let user = inspection::of(&shared.view)?.user(&name).unwrap_or_default();
        return confirmed(&shared.view, UserDetailsView { unknown_roles, ..user }).await;
    }
    let scram = edit.verifiers.iter().any(|verifier| ScramVerifier::is_meant(verifier));
    let password = edit.verifiers.iter().any(|verifier| !ScramVerifier::is_meant(verifier));
    requester.begins(audit_subject_of_user_edits(std::slice::from_ref(&edit)));
    shared.view.add_user(&name, edit.verifiers).map_err(UserEditError::User)?;
    let user = shared.view.inspection().and_then(|node| node.user(&name));
    confirmed(&shared.view, user.unwrap_or_else(|| UserView { name, password, scram }.into())).await
}

pub(in crate::admin) async fn change(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<Confirmed<ChangedUsersView>>, ApiError> {
    let UserChanges { users } = json(&read_whole_body_up_to(body, USER_CHANGE_REQUEST_LIMITS.2).await?)?;
    let (count, passwords) = (users.len(), users.iter().filter(|user| user.password.is_some()).count());
    if !(1..=USER_CHANGE_REQUEST_LIMITS.0).contains(&count) || passwords > USER_CHANGE_REQUEST_LIMITS.1 {
        let (most, with_password, _) = USER_CHANGE_REQUEST_LIMITS;
        return Err(ApiError::bad_request(format!(
            "users has 1 to {most} entries, and at most {with_password} with a password: give verifiers for more"
        )));
    }
    let mut edits = Vec::new();
    for user in users {
        edits.push(edit_of(&shared, user).await?);
    }
    let node = inspection::of(&shared.view)?;
    let unknown = edits.iter().filter(|edit| edit.verifiers.is_empty() && !node.has_password(&edit.name));
    let unknown_users = unknown.map(|edit| edit.name.clone()).collect();
    let unknown_roles = change_all(&shared, &requester, edits).await?;
    confirmed(&shared.view, ChangedUsersView { users: count, unknown_roles, unknown_users }).await
}

async fn change_all(
    shared: &HandlerState,
    requester: &Requester,
    edits: Vec<UserEdit>,
) -> Result<Vec<String>, ApiError> {
    let node = inspection::of(&shared.view)?;
    requester.begins(audit_subject_of_user_edits(&edits));
    Ok(blocking(move || node.change_users(edits)).await??)
}

/// Describes changes for the audit log: each change once, with the names that it concerns.
fn audit_subject_of_user_edits(edits: &[UserEdit]) -> String {
    let mut names: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    edits.iter().for_each(|edit| names.entry(edit.summary()).or_default().push(&edit.name));
    let describe = |(change, names): (String, Vec<&str>)| match names[..] {
        [name] => format!("{name}: {change}"),
        _ => format!("{} users, {change}: {}", names.len(), names.join(" ")),
    };
    names.into_iter().map(describe).collect::<Vec<_>>().join("; ")
}

async fn edit_of(shared: &HandlerState, change: UserChange) -> Result<UserEdit, ApiError> {
    let UserChange { name, password, verifiers, roles, disabled, max_connections } = change;
    if name.trim() != name
        && disabled != Some(true)
        && !shared.view.inspection().is_some_and(|it| it.is_known_name(&name))
    {
        return Err(ApiError::bad_request(format!(
            "the user name {name:?} begins or ends with a blank: remove it"
        )));
    }
    let verifiers = match password.map(Zeroizing::new) {
        Some(password) if password.is_empty() || !verifiers.is_empty() => return Err(no_password()),
        Some(password) => vec![hash(password).await?],
        None => verifiers,
    };
    Ok(UserEdit { name, verifiers, roles, disabled, max_connections })
}

fn no_password() -> ApiError {
    ApiError::bad_request("give either password or verifiers, and not an empty one")
}

impl From<UserEditError> for ApiError {
    fn from(refused: UserEditError) -> ApiError {
        let is_valid =
            matches!(refused, UserEditError::User(UserRefused::Full(_) | UserRefused::NoPasswords));
        ApiError(if is_valid { StatusCode::CONFLICT } else { StatusCode::BAD_REQUEST }, refused.to_string())
    }
}

/// Hashes a password, which is slow on purpose.
pub(super) async fn hash(password: Zeroizing<String>) -> Result<String, ApiError> {
    let hashed = spawn_blocking(move || PasswordVerifier::hash(password.as_bytes())).await;
    let failed = || ApiError(StatusCode::SERVICE_UNAVAILABLE, "the password cannot be hashed now".to_owned());
    hashed.map_err(|_| failed())?.map_err(|_| failed())
}

pub(in crate::admin) async fn remove(
    State(shared): ApiView,
    requester: Requester,
    name: Result<Path<String>, PathRejection>,
) -> Result<Json<Confirmed<RemovedUserView>>, ApiError> {
    let Path(name) = name?;
    requester.begins(&name);
    match shared.view.remove_user(&name) {
        true => confirmed(&shared.view, RemovedUserView { name }).await,
        false => Err(ApiError::not_found(format!(
            "no user {name:?} was added; those in password files stay there"
        ))),
    }
}
