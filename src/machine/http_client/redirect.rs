//! Decides which redirects a request follows.

use hyper::{Method, StatusCode};
use iri_string::types::{UriAbsoluteStr, UriReferenceStr};

use super::{HttpError, ServiceUrl};

/// Returns the address at which a request goes on. A GET follows to HTTPS anywhere, and without TLS only to the same
/// server, unless `follows_open` is set. A POST has what clients have told the node, so it never leaves the server.
pub(super) fn allowed_redirect_target(
    method: &Method,
    from: &ServiceUrl,
    status: StatusCode,
    location: &str,
    follows_open: bool,
) -> Result<ServiceUrl, HttpError> {
    let refused = |reason| Err(HttpError::Redirect(reason));
    let Some(to) = resolve_url_reference(from, location) else {
        return refused("to something that is not an address");
    };
    let is_same_server = to.has_origin_of(from);
    if *method == Method::GET {
        let is_safe = is_same_server || follows_open || to.0.scheme_str() == Some("https");
        return if is_safe { Ok(to) } else { refused("to an address without https") };
    }
    match status {
        _ if !is_same_server => refused("to another server"),
        StatusCode::TEMPORARY_REDIRECT | StatusCode::PERMANENT_REDIRECT => Ok(to),
        // The others let a client go on with a GET (RFC 9110, 15.4).
        _ => refused("with a status other than 307 and 308"),
    }
}

fn resolve_url_reference(base: &ServiceUrl, reference: &str) -> Option<ServiceUrl> {
    let base = base.to_string();
    let (base, reference) = (UriAbsoluteStr::new(&base).ok()?, UriReferenceStr::new(reference).ok()?);
    reference.resolve_against(base).to_string().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_redirect_neither_leaves_https_nor_takes_a_password_elsewhere() {
        let (secure, open) = ("https://a.example/x/keys", "http://a.example/x/keys");
        for (method, from, status, location, expected) in [
            (Method::GET, secure, 301, "https://b.example/k?v=1", Some("https://b.example/k?v=1")),
            (Method::GET, secure, 302, "../new#part", Some("https://a.example/new")),
            (Method::GET, secure, 302, "//b.example/k", Some("https://b.example/k")),
            (Method::GET, secure, 302, open, None),
            (Method::GET, secure, 302, "http://a.example:443/", None),
            (Method::GET, secure, 302, "https://user:password@b.example/", None),
            (Method::GET, secure, 302, "file:///keys", None),
            (Method::GET, open, 308, secure, Some(secure)),
            (Method::GET, open, 301, "keys/", Some("http://a.example/x/keys/")),
            (Method::GET, open, 301, "http://b.example/", None),
            (Method::POST, secure, 307, "https://A.example:443/y", Some("https://A.example:443/y")),
            (Method::POST, secure, 307, "https://a.example:8443/y", None),
            (Method::POST, secure, 308, "https://b.example/x/keys", None),
            (Method::POST, secure, 302, "/login", None),
        ] {
            let status = StatusCode::from_u16(status).expect("a status");
            let to =
                allowed_redirect_target(&method, &from.parse().expect("an address"), status, location, false);
            assert_eq!(to.ok().map(|to| to.to_string()).as_deref(), expected, "{method} {from} {location}");
        }
    }
}
