//! Finds out who sends a request, decides whether it is allowed, and records it in the audit log.
//!
//! Every request passes [`authorize`] with the [`EndpointPolicy`] of its path, so no path is without one. A credential that names
//! an operator (`credentials`) decides by that operator's role. A request without such a credential is judged by the
//! node's own tokens and by the account that sends it (`guard`).

mod credentials;
mod guard;
mod refused;
mod requester;

use axum::body::Body;
use axum::extract::{FromRequestParts, RawPathParams, Request, State};
use axum::http::header;
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use futures_util::StreamExt;

pub(super) use credentials::{CredentialCheckResult, LOGIN_COOKIE_NAME_PREFIX};
pub use guard::Guard;
pub(super) use guard::{ApiCallerConnection, bearer};
pub(super) use requester::Requester;

use rumormq_access::ConnectDenial;
use rumormq_access::team::{AuditKind, Right};
use rumormq_machine::sensitive::Sensitive;
use rumormq_machine::spawn;

use self::credentials::RequestHead;
use super::body::read_whole_body;
use super::refusal::ApiError;
use super::shared::HandlerState;
use refused::AdminRefusal;

/// The treatment of the requests for a path.
#[derive(Clone, Copy, Debug)]
pub(super) struct EndpointPolicy {
    /// The name of the request in the audit log.
    pub action: &'static str,
    /// The path with placeholders, for the log. The path of a request may have a secret.
    pub path: &'static str,
    /// The right that the caller needs.
    pub right: Right,
    /// The kind of entry in the audit log; `None` if only a refusal is recorded.
    pub audit: Option<AuditKind>,
}

/// The middleware of all paths.
pub(super) async fn authorize(
    State((shared, rule)): State<(HandlerState, EndpointPolicy)>,
    request: Request,
    next: Next,
) -> Response {
    let (mut parts, body) = request.into_parts();
    let (head, node) = (RequestHead::of(&parts), shared.view.inspection());
    let mut principal = shared.guard.identify(&head, node.as_deref());
    if matches!(principal.proof, CredentialCheckResult::Invalid(AdminRefusal::Jwt(ConnectDenial::NoKeys))) {
        shared.guard.keys_fetched().await;
        principal = shared.guard.identify(&head, node.as_deref());
    }
    let allowed = shared.guard.allows(&principal, &head, rule.right);
    let parameters = RawPathParams::from_request_parts(&mut parts, &()).await;
    let subject = parameters.iter().flatten().next().map(|(_, subject)| Sensitive::new(subject));
    let names_it_in_body = subject.is_none() && principal.rights().is_some();
    let requester = Requester::new(&shared, rule, (head, principal), subject.unwrap_or_default());
    if let Err(refused) = allowed {
        if names_it_in_body {
            requester.is_about(audit_subject_from_body(body).await.unwrap_or_default());
        }
        let response = requester.refuse(refused).into_response();
        requester.finish(response.status()).await;
        return response;
    }
    parts.extensions.insert(requester.clone());
    let answer = async move {
        let response = next.run(Request::from_parts(parts, body)).await;
        requester.finish(response.status()).await;
        stream_while_authorized(response, requester, rule.right)
    };
    match rule.audit {
        None => answer.await,
        // A caller that hangs up must not get a change without its entry.
        Some(_) => spawn(answer).await.unwrap_or_else(|_| ApiError::cannot_answer().into_response()),
    }
}

/// Returns the names and topics that the body of a refused request is about. Its other fields may be secrets.
async fn audit_subject_from_body(body: Body) -> Option<String> {
    const FIELDS: [&str; 7] = ["name", "client", "user", "address", "topic", "node", "revision"];
    let body: serde_json::Value = serde_json::from_slice(&read_whole_body(body).await.ok()?).ok()?;
    let objects = [&body].into_iter().chain(body["users"].as_array().into_iter().flatten());
    let names = objects.flat_map(|object| FIELDS.into_iter().filter_map(move |field| object[field].as_str()));
    Some(names.collect::<Vec<_>>().join(" "))
}

/// Ends a stream of events when its reader loses the right to it.
fn stream_while_authorized(response: Response, requester: Requester, right: Right) -> Response {
    if response
        .headers()
        .get(header::CONTENT_TYPE)
        .is_none_or(|it| !it.as_bytes().starts_with(b"text/event-stream"))
    {
        return response;
    }
    let is_allowed = move |_: &_| std::future::ready(requester.still_has(right));
    response.map(|body| Body::from_stream(body.into_data_stream().take_while(is_allowed)))
}
