//! The reasons for which requests are refused, each with advice.

use axum::http::StatusCode;

use crate::access::ConnectDenial;
use crate::team::Right;

/// The reason why a request is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::admin) enum AdminRefusal {
    NoToken,
    WrongToken,
    NotLocal,
    Forwarded,
    ForeignHost,
    ForeignHostRead,
    ForeignHostWithoutToken,
    FromElsewhere,
    NotJson,
    NoReadToken,
    WrongReadToken,
    NoGuests,
    UnknownOperator,
    Jwt(ConnectDenial),
    SignOnName,
    NoRole,
    Lacks(Right),
    Starting,
}

impl AdminRefusal {
    pub fn reason(self) -> (StatusCode, String) {
        let (status, reason) = match self {
            AdminRefusal::NoToken => (
                StatusCode::UNAUTHORIZED,
                "this needs Authorization: Bearer and the admin token, or an operator's API token",
            ),
            AdminRefusal::WrongToken => (StatusCode::UNAUTHORIZED, "this is not the admin token"),
            AdminRefusal::NotLocal => (
                StatusCode::FORBIDDEN,
                "without an admin token only callers on this machine's loopback address change anything: ask there, use the API token from `rumormq operators add`, or give the node --http-token-file",
            ),
            AdminRefusal::Forwarded => (
                StatusCode::FORBIDDEN,
                "this request has come through a proxy, so it is not from this machine: give the node --http-token-file, or --http-proxy-authenticates if the proxy lets only operators pass",
            ),
            AdminRefusal::ForeignHost => (
                StatusCode::FORBIDDEN,
                "the Host header has to name localhost or a loopback address: have a proxy send that, or give the node --http-token-file",
            ),
            AdminRefusal::ForeignHostWithoutToken => (
                StatusCode::UNAUTHORIZED,
                "with a Host header that names another machine, this needs Authorization: Bearer and the admin token",
            ),
            AdminRefusal::ForeignHostRead => (
                StatusCode::FORBIDDEN,
                "on a loopback address the Host header has to name localhost, a loopback address or the node's own host: behind a proxy, give the node --http-token-file",
            ),
            AdminRefusal::FromElsewhere => {
                (StatusCode::FORBIDDEN, "a page of another origin may not ask this")
            }
            AdminRefusal::NotJson => {
                (StatusCode::UNSUPPORTED_MEDIA_TYPE, "this needs Content-Type: application/json")
            }
            AdminRefusal::NoReadToken => (
                StatusCode::UNAUTHORIZED,
                "this needs Authorization: Bearer and the token for reading, or the admin token",
            ),
            AdminRefusal::WrongReadToken => {
                (StatusCode::UNAUTHORIZED, "this is neither the token for reading nor the admin token")
            }
            AdminRefusal::NoGuests => {
                (StatusCode::UNAUTHORIZED, "this node has no guests: log in, or give an operator's API token")
            }
            AdminRefusal::UnknownOperator => (
                StatusCode::UNAUTHORIZED,
                "no operator has this API token: it is not whole, or its operator was removed or replaced",
            ),
            AdminRefusal::Jwt(ConnectDenial::NoKeys) => (
                StatusCode::SERVICE_UNAVAILABLE,
                "the keys for this JWT have not been fetched: try again, and check the service at http_jwt_key_url",
            ),
            AdminRefusal::Jwt(denial) => {
                return (StatusCode::UNAUTHORIZED, format!("the caller is refused: {denial}"));
            }
            AdminRefusal::SignOnName => (
                StatusCode::UNAUTHORIZED,
                "single sign-on has to give one name of at most 200 bytes, which does not begin with a parenthesis",
            ),
            AdminRefusal::NoRole => (
                StatusCode::FORBIDDEN,
                "you have signed on, and have no role or are locked out: ask an admin to add you to a group of http_roles, or as an operator",
            ),
            AdminRefusal::Lacks(Right::Payloads) => {
                (StatusCode::FORBIDDEN, "this needs an operator that may see payloads")
            }
            AdminRefusal::Lacks(Right::Publish) => {
                (StatusCode::FORBIDDEN, "this needs the role publisher or admin")
            }
            AdminRefusal::Lacks(_) => (StatusCode::FORBIDDEN, "this needs the role admin"),
            AdminRefusal::Starting => (
                StatusCode::SERVICE_UNAVAILABLE,
                "the node has not caught up with another member since its start, and cannot know which operators were removed meanwhile: try again, or use the node's own token",
            ),
        };
        (status, reason.to_owned())
    }
}
