//! The effects of a reverse proxy on requests: the signs that it leaves, and the paths that it decodes.

use axum::extract::Request;
use axum::http::{HeaderMap, Method, Uri, Version};

/// The headers in which proxies name themselves or their clients.
const PROXY_HEADER_NAMES: [&str; 4] = ["forwarded", "via", "cdn-loop", "x-remote-addr"];
/// The beginnings of more such headers.
const PROXY_HEADER_PREFIXES: [&str; 5] =
    ["x-forwarded", "forwarded-", "x-original-", "x-envoy-", "tailscale-"];
/// The ends of more such headers, as in `X-Real-IP` and `CF-Connecting-IP`.
const PROXY_HEADER_SUFFIXES: [&str; 4] = ["-real-ip", "-client-ip", "-clientip", "-connecting-ip"];

/// The paths that have an identifier, each with the words that may follow that in a GET.
const API_PATHS_WITH_IDENTIFIER: [(&str, &[&str]); 3] = [
    ("/api/v1/clients/", &["/diagnosis", "/messages"]),
    ("/api/v1/users/", &[]),
    ("/api/v1/operators/", &[]),
];

/// Returns whether a request shows that a proxy has passed it on. A client can add such signs, and cannot remove them.
pub(super) fn is_forwarded(version: Version, headers: &HeaderMap) -> bool {
    let is_of_proxy = |name: &str| {
        PROXY_HEADER_NAMES.contains(&name)
            || PROXY_HEADER_PREFIXES.iter().any(|beginning| name.starts_with(beginning))
            || PROXY_HEADER_SUFFIXES.iter().any(|end| name.ends_with(end))
    };
    // A bare `proxy_pass` of nginx adds no such header, but speaks HTTP/1.0.
    version == Version::HTTP_10 || headers.keys().any(|name| is_of_proxy(name.as_str()))
}

/// Encodes the slashes in the identifier of a path again, which nginx decodes when it removes a prefix.
pub(super) async fn reencode_slashes_in_path_id(mut request: Request) -> Request {
    if let Some(uri) = with_encoded_identifier(request.method(), request.uri()) {
        *request.uri_mut() = uri;
    }
    request
}

fn with_encoded_identifier(method: &Method, uri: &Uri) -> Option<Uri> {
    let (start, ends) = API_PATHS_WITH_IDENTIFIER.iter().find(|(start, _)| uri.path().starts_with(start))?;
    let rest = &uri.path()[start.len()..];
    let is_read = matches!(*method, Method::GET | Method::HEAD);
    let end = ends.iter().find(|end| is_read && rest.ends_with(**end)).unwrap_or(&"");
    let identifier = rest.strip_suffix(end).filter(|identifier| identifier.contains('/'))?;
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    format!("{start}{}{end}{query}", identifier.replace('/', "%2F")).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proxy_is_known_by_its_headers_or_its_version() {
        let with =
            |name: &str, value: &str| HeaderMap::from_iter([(name.parse().unwrap(), value.parse().unwrap())]);
        for name in
            ["Forwarded", "X-Forwarded-For", "X-Forwarded-Proto", "X-Real-IP", "Via", "CF-Connecting-IP"]
        {
            assert!(is_forwarded(Version::HTTP_11, &with(name, "")), "{name}");
        }
        assert!(is_forwarded(Version::HTTP_10, &with("connection", "upgrade")));
        assert!(is_forwarded(Version::HTTP_10, &HeaderMap::new()));
        assert!(!is_forwarded(Version::HTTP_11, &with("connection", "close")));
    }

    #[test]
    fn slashes_belong_to_the_identifier() {
        for (method, given, expected) in [
            (Method::GET, "clients/a/b?topic=c/d", Some("clients/a%2Fb?topic=c/d")),
            (Method::GET, "clients/a/b/messages", Some("clients/a%2Fb/messages")),
            (Method::GET, "clients/a%2Fb/messages", None),
            (Method::DELETE, "clients/a/messages", Some("clients/a%2Fmessages")),
            (Method::DELETE, "users/a/b", Some("users/a%2Fb")),
            (Method::GET, "retained/messages", None),
        ] {
            let encoded = with_encoded_identifier(&method, &format!("/api/v1/{given}").parse().unwrap());
            assert_eq!(encoded.map(|uri| uri.to_string()), expected.map(|it| format!("/api/v1/{it}")));
        }
    }
}
