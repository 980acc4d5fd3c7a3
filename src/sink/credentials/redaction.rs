//! Removes secrets from the answers of targets, which may quote the request.

use std::cmp::Reverse;
use std::sync::Arc;

use percent_encoding::utf8_percent_encode;
use zeroize::Zeroizing;

use super::URL_ESCAPED_CHARS;

/// The fewest bytes of a secret that is hidden. A shorter one would be found in any text, and be given away by that.
const REDACTED_SECRET_LEN_MIN: usize = 4;

/// The fewest bytes of a part of an address that may be a key.
const REDACTED_URL_PART_LEN_MIN: usize = 12;

/// The secrets of a connection in the forms in which an answer may have them, the longest first.
#[derive(Clone, Default)]
pub struct SecretRedactor(Arc<[Zeroizing<String>]>);

impl SecretRedactor {
    pub(super) fn of<'a>(secrets: impl Iterator<Item = &'a str>) -> SecretRedactor {
        let forms = |secret: &str| {
            let json = secret.replace('\\', "\\\\").replace('"', "\\\"");
            let html = secret.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
            let encoded = utf8_percent_encode(secret, URL_ESCAPED_CHARS).to_string();
            [secret.to_owned(), json.replace('/', "\\/"), json, html, encoded].map(Zeroizing::new)
        };
        let mut all: Vec<_> =
            secrets.filter(|secret| secret.len() >= REDACTED_SECRET_LEN_MIN).flat_map(forms).collect();
        all.sort_by_key(|form| Reverse(form.len()));
        all.dedup();
        SecretRedactor(all.into())
    }

    /// Adds the path of an address, and the long parts of its path and query. A webhook may have its key there, and the reason in a dead letter
    /// is not only for admins.
    pub fn with_address(&self, url: &str) -> SecretRedactor {
        let rest = url.match_indices('/').nth(2).map_or("", |(at, _)| &url[at..]);
        let parts = rest
            .split('?')
            .take(1)
            .chain(rest.split(['/', '?', '&', '=']).filter(|part| part.len() >= REDACTED_URL_PART_LEN_MIN));
        SecretRedactor::of(self.0.iter().map(|it| it.as_str()).chain(parts))
    }

    /// Returns a text with `***` in place of each secret.
    pub fn apply(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, secret| text.replace(secret.as_str(), "***"))
    }
}
