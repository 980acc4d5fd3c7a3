//! Requests of operators about their own passwords and logins.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderName, StatusCode, header};
use axum::response::{AppendHeaders, IntoResponse, Response};
use ipnet::IpNet;
use parking_lot::Mutex;
use rumormq_access::password::hashing::PasswordHashingQueue;
use rumormq_access::team::{OPERATOR_LOGIN_TTL_MS, Operator, Operators};
use rumormq_access::{ConnectDenial, single_user_network_of};
use rumormq_machine::clock;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use zeroize::Zeroizing;

use crate::admin::authorization::{CredentialCheckResult, LOGIN_COOKIE_NAME_PREFIX, Requester};
use crate::admin::body::{json, read_whole_body_up_to};
use crate::admin::handlers::confirmation::{confirm_access, confirmed};
use crate::admin::handlers::users::hash;
use crate::admin::inspection::{self, Inspection};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{Confirmed, LoginRequest, LoginView, PasswordRequest};

/// The most wrong passwords for one name from one address, and the time after the first of them for which they count.
const FAILED_LOGIN_RATE_LIMIT: (u32, Duration) = (10, Duration::from_secs(60));
/// The most pairs of an address and a name that are counted, and the most passwords that wait for their check.
const TRACKED_AND_QUEUED_LOGINS_MAX: (usize, usize) = (10_000, 64);
/// The most bytes of a request. Anybody may send one.
const LOGIN_BODY_BYTES_MAX: usize = 4096;

/// The number of tries with the end of their time, by the caller's network and the checksum of the name.
type Tries = ExpiringMap<(Option<IpNet>, u32), (u32, Instant)>;

/// Checks the passwords of operators, and slows down guessing.
pub(in crate::admin) struct LoginChecks {
    hashing: PasswordHashingQueue,
    tries: Mutex<Tries>,
}

pub(in crate::admin) async fn log_in(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Response, ApiError> {
    let LoginRequest { name, password } = read_json_with_secrets(body).await?;
    let (name, node) = (name.trim().to_ascii_lowercase(), inspection::of(&shared.view)?);
    let (operator, login) = shared.logins.check(&*node, &requester, &name, password).await?;
    requester.begins("");
    let former = match &requester.principal().proof {
        CredentialCheckResult::Login(former, _) if former.id != operator.id => {
            Some(cookie(&requester, former, ""))
        }
        _ => None,
    };
    let cookies = AppendHeaders(former.into_iter().chain([cookie(&requester, &operator, &login)]));
    Ok((cookies, Json(LoginView { name })).into_response())
}

pub(in crate::admin) async fn log_out(
    State(shared): ApiView,
    requester: Requester,
) -> Result<Response, ApiError> {
    let CredentialCheckResult::Login(operator, login) = &requester.principal().proof else {
        return Err(ApiError::bad_request("the request has no login"));
    };
    requester.begins("");
    inspection::of(&shared.view)?.write_team(vec![Operators::log_out(login)]);
    confirm_access(&shared.view).await?;
    Ok(([cookie(&requester, operator, "")], Json(LoginView { name: operator.name.clone() })).into_response())
}

pub(in crate::admin) async fn set_password(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<Confirmed<LoginView>>, ApiError> {
    let (PasswordRequest { password, current }, node) =
        (read_json_with_secrets(body).await?, inspection::of(&shared.view)?);
    let name = match (&requester.principal().proof, current) {
        (CredentialCheckResult::Token(operator), _) => operator.name.clone(),
        (CredentialCheckResult::Login(operator, _), Some(current)) => {
            shared.logins.check(&*node, &requester, &operator.name, current).await?.0.name
        }
        _ => {
            return Err(ApiError::bad_request(
                "this needs an operator's API token, or its login and its current password",
            ));
        }
    };
    let entry = node.team().operators.set_password(&name, hash_new_password(password).await?)?;
    requester.begins(&name);
    node.write_team(vec![entry]);
    confirmed(&shared.view, LoginView { name }).await
}

/// Returns the hash of a password that an operator is to have.
pub(super) async fn hash_new_password(password: String) -> Result<String, ApiError> {
    let password = Zeroizing::new(password);
    Operators::check_password_length(&password).map_err(ApiError::bad_request)?;
    hash(password).await
}

/// Reads a body with a password. The error of the parser might quote it.
async fn read_json_with_secrets<T: serde::de::DeserializeOwned>(body: Body) -> Result<T, ApiError> {
    json(&read_whole_body_up_to(body, LOGIN_BODY_BYTES_MAX).await?)
        .map_err(|_| ApiError::bad_request("the body does not have the fields of this request, as strings"))
}

/// Returns the header that sets the cookie of a login. An empty login removes the cookie. Without a path of its own,
/// the cookie goes only to the API, also behind the prefix of a proxy.
fn cookie(requester: &Requester, operator: &Operator, login: &str) -> (HeaderName, String) {
    let seconds = if login.is_empty() { 0 } else { OPERATOR_LOGIN_TTL_MS / 1000 };
    let secure = if requester.head().is_encrypted() { "; Secure" } else { "" };
    (
        header::SET_COOKIE,
        format!(
            "{LOGIN_COOKIE_NAME_PREFIX}{}={login}; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}",
            operator.id
        ),
    )
}

impl LoginChecks {
    /// Returns the operator and a new login, if the password is right.
    async fn check(
        &self,
        node: &dyn Inspection,
        requester: &Requester,
        name: &str,
        password: String,
    ) -> Result<(Operator, String), ApiError> {
        let (operators, password, address) =
            (&node.team().operators, Zeroizing::new(password), requester.principal().address);
        // A name that no operator has had may be a password in the wrong field.
        if operators.has_had(name) {
            requester.claims_to_be(name);
        }
        let refuse = |status, why: &str| {
            requester.fails_to_log_in();
            ApiError(status, why.to_owned())
        };
        let busy = || refuse(StatusCode::TOO_MANY_REQUESTS, "too many passwords were tried: wait a minute");
        let key = (address.map(single_user_network_of), crc32fast::hash(name.as_bytes()));
        if !self.may_try(key, clock::now()) {
            return Err(busy());
        }
        let id = getrandom::u64().map_err(|_| ApiError::cannot_answer())?;
        let (file, login) = operators.prepare_login(name, clock::cluster_ms(), id);
        let checked = self
            .hashing
            .verify(&Arc::new(file), Operators::LOGIN_USER, password.as_bytes(), None, address)
            .ok_or_else(busy)?
            .await;
        match (checked, operators.find(name).zip(login)) {
            (Ok(_), Some(accepted)) => {
                self.tries.lock().remove(&key);
                Ok(accepted)
            }
            (Err(ConnectDenial::Busy), _) => Err(busy()),
            _ => Err(refuse(StatusCode::UNAUTHORIZED, "the name or the password is wrong")),
        }
    }

    fn may_try(&self, key: (Option<IpNet>, u32), now: Instant) -> bool {
        let mut tries = self.tries.lock();
        let (count, ends) = tries.get(&key, now).copied().unwrap_or((0, now + FAILED_LOGIN_RATE_LIMIT.1));
        count < FAILED_LOGIN_RATE_LIMIT.0 && tries.insert(key, (count + 1, ends), ends, now)
    }
}

impl Default for LoginChecks {
    fn default() -> LoginChecks {
        let tries = Mutex::new(ExpiringMap::new(TRACKED_AND_QUEUED_LOGINS_MAX.0, WhenFull::ReplaceEarliest));
        LoginChecks { hashing: PasswordHashingQueue::new(TRACKED_AND_QUEUED_LOGINS_MAX.1), tries }
    }
}
