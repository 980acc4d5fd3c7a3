//! The reasons for which requests are refused, each with advice.

use axum::http::StatusCode;
use rumormq_access::ConnectDenial;
use rumormq_access::team::Right;

/// The reason why a request is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::admin) enum AdminRefusal {
    NoToken,
    WrongToken,
    NotLocal,
    FromTrustedProxy,
    NoLogin,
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
                "only root and the node's own account need no credential, on its loopback address: ask there, use the API token from `rumormq operators add`, or give the node --http-token-file",
            ),
            AdminRefusal::FromTrustedProxy => (
                StatusCode::FORBIDDEN,
                "this request comes from one of http_trusted_proxies, and names no operator: use an operator's API token, or give the node --http-token-file",
            ),
            AdminRefusal::NoLogin => (
                StatusCode::FORBIDDEN,
                "this cluster has operators, so a browser has to log in: `rumormq operators add NAME --role admin --password` makes a login",
            ),
            AdminRefusal::ForeignHost => (
                StatusCode::FORBIDDEN,
                "without a credential, the Host and Origin headers have to name localhost or a loopback address: ask there, use an operator's API token, or give the node --http-token-file",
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
            AdminRefusal::NoGuests => (
                StatusCode::UNAUTHORIZED,
                "guests may not see this: log in, give an API token, or set http_guests on the node",
            ),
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
