//! Repairs the paths that a reverse proxy has decoded.

use axum::extract::Request;
use axum::http::{Method, Uri};

/// The paths that have an identifier, each with the words that may follow that in a GET.
const API_PATHS_WITH_IDENTIFIER: [(&str, &[&str]); 3] = [
    ("/api/v1/clients/", &["/diagnosis", "/messages"]),
    ("/api/v1/users/", &[]),
    ("/api/v1/operators/", &[]),
];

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
