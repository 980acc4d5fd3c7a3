//! The web pages that may open WebSockets. A browser opens a WebSocket to any server for any page, and names the origin
//! of the page.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use tokio_tungstenite::tungstenite::http::HeaderMap;
use tokio_tungstenite::tungstenite::http::header::{FORWARDED, HOST, ORIGIN};

use super::loopback::{is_loopback_host, is_loopback_origin, names_loopback};

/// The origin of a page, in the format of browsers (RFC 6454): `https://app.example.org`. A port is included if it is
/// not the default of the scheme.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageOrigin(String);

/// The text is not a valid origin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not an origin, such as https://app.example.org: a scheme and a host, and a port if it needs one")]
pub struct InvalidWebOrigin;

impl FromStr for PageOrigin {
    type Err = InvalidWebOrigin;

    fn from_str(text: &str) -> Result<PageOrigin, InvalidWebOrigin> {
        // Schemes and hosts are case-insensitive.
        let text = text.to_ascii_lowercase();
        let (scheme, host) = text.split_once("://").ok_or(InvalidWebOrigin)?;
        let is_word = |word: &str, others: &str| {
            !word.is_empty() && word.chars().all(|it| it.is_ascii_alphanumeric() || others.contains(it))
        };
        if !is_word(scheme, "+-.") || !is_word(host, "-._:[]") {
            return Err(InvalidWebOrigin);
        }
        let own_port = match scheme {
            "http" => ":80",
            "https" => ":443",
            _ => "",
        };
        let host = host.strip_suffix(own_port).unwrap_or(host);
        Ok(PageOrigin(format!("{scheme}://{host}")))
    }
}

impl fmt::Display for PageOrigin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The origins whose pages may connect. If there are none, all pages may.
#[derive(Clone, Debug, Default)]
pub struct AllowedWebOrigins(Arc<[PageOrigin]>);

impl AllowedWebOrigins {
    /// Creates the list of allowed origins.
    pub fn new(origins: Vec<PageOrigin>) -> AllowedWebOrigins {
        AllowedWebOrigins(origins.into())
    }

    /// Returns whether a request may be accepted. A request without an origin does not come from a page, and is
    /// accepted.
    pub(super) fn admit(&self, headers: &HeaderMap) -> bool {
        let mut given = headers.get_all(ORIGIN).iter();
        let is_known = |value: &str| value.parse().is_ok_and(|origin| self.0.contains(&origin));
        self.0.is_empty() || given.all(|value| value.to_str().is_ok_and(is_known))
    }

    /// Returns whether an admitted request names no client but a program on this machine, or a page that is served from
    /// this machine or listed.
    pub(super) fn is_local(&self, headers: &HeaderMap) -> bool {
        let is_forwarded = headers.contains_key(FORWARDED) || headers.contains_key("x-forwarded-for");
        !is_forwarded
            && names_loopback(headers, HOST, is_loopback_host)
            && (!self.0.is_empty() || names_loopback(headers, ORIGIN, is_loopback_origin))
    }
}

#[cfg(test)]
mod tests {
    use tokio_tungstenite::tungstenite::http::HeaderValue;

    use super::*;

    #[test]
    fn an_origin_is_a_scheme_and_a_host() {
        for (text, origin) in [
            ("https://app.example.org", Some("https://app.example.org")),
            ("HTTPS://App.Example.org:443", Some("https://app.example.org")),
            ("http://[::1]:80", Some("http://[::1]")),
            ("http://localhost:3000", Some("http://localhost:3000")),
            ("https://app.example.org:80", Some("https://app.example.org:80")),
            ("app.example.org", None),
            ("https://app.example.org/", None),
            ("https://", None),
            ("://app", None),
            ("null", None),
            ("*", None),
            ("", None),
        ] {
            assert_eq!(
                text.parse::<PageOrigin>().ok().map(|origin| origin.to_string()).as_deref(),
                origin,
                "{text}"
            );
        }
    }

    #[test]
    fn a_page_may_connect_if_its_origin_is_allowed() {
        let known = AllowedWebOrigins::new(vec!["https://app.example.org".parse().unwrap()]);
        for (given, admitted) in [
            (&[][..], true),
            (&["https://app.example.org"], true),
            (&["https://app.example.org:443"], true),
            (&["http://app.example.org"], false),
            (&["https://app.example.org.evil.org"], false),
            (&["null"], false),
            (&[""], false),
            (&["https://app.example.org", "https://evil.org"], false),
        ] {
            let mut headers = HeaderMap::new();
            for origin in given {
                headers.append(ORIGIN, HeaderValue::from_static(origin));
            }
            assert_eq!(known.admit(&headers), admitted, "{given:?}");
            assert!(AllowedWebOrigins::default().admit(&headers), "{given:?}");
        }
    }
}
