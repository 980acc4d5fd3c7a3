//! The console: a single document with everything it needs. It requests its data from the API. `console/build` makes its
//! script and its style from the sources beside it.

use std::sync::LazyLock;

use axum::http::header;
use axum::response::IntoResponse;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use ring::digest::{SHA256, digest};

const CONSOLE_HTML: &str = include_str!("console/page.html");
const CONSOLE_CSS: &str = include_str!("console/built/console.css");
const CONSOLE_JAVASCRIPT: &str = include_str!("console/built/console.js");

static PAGE: LazyLock<ConsolePage> = LazyLock::new(ConsolePage::make);

struct ConsolePage {
    html: String,
    /// The content security policy: a browser may run the page's own script and style, and send requests to the node.
    policy: String,
}

impl ConsolePage {
    fn make() -> ConsolePage {
        let html = CONSOLE_HTML.replacen("/* STYLE */", CONSOLE_CSS, 1).replacen(
            "/* SCRIPT */",
            CONSOLE_JAVASCRIPT,
            1,
        );
        let hash = |text: &str| BASE64_STANDARD.encode(digest(&SHA256, text.as_bytes()));
        let policy = format!(
            "default-src 'none'; script-src 'sha256-{}'; style-src 'sha256-{}'; connect-src 'self'; img-src data:; \
             base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            hash(CONSOLE_JAVASCRIPT),
            hash(CONSOLE_CSS),
        );
        ConsolePage { html, policy }
    }
}

/// Answers with the guide to which findings link.
pub(super) async fn troubleshooting() -> impl IntoResponse {
    (
        [(header::CONTENT_TYPE, "text/markdown; charset=utf-8")],
        include_str!("../../docs/guides/troubleshooting.md"),
    )
}

pub(super) async fn serve_console_page() -> impl IntoResponse {
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8"),
        (header::CONTENT_SECURITY_POLICY, PAGE.policy.as_str()),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "no-referrer"),
        (header::CACHE_CONTROL, "no-cache"),
    ];
    (headers, PAGE.html.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_needs_nothing_from_elsewhere() {
        let ConsolePage { html, policy } = ConsolePage::make();
        assert!(html.contains(CONSOLE_CSS) && html.contains(CONSOLE_JAVASCRIPT));
        // The hashes cover exactly the bytes between these tags.
        assert!(html.contains(&format!("<style>{CONSOLE_CSS}</style>")));
        assert!(html.contains(&format!("<script type=\"module\">{CONSOLE_JAVASCRIPT}</script>")));
        for elsewhere in ["src=\"http", "href=\"http", "//cdn", "@import", "eval("] {
            assert!(!html.contains(elsewhere), "{elsewhere}");
        }
        assert_eq!(html.matches("<script").count(), 1);
        assert!(!policy.contains("unsafe"));
    }
}
