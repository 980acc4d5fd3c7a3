//! Text that may hold a payload or a secret, such as the answer of a sink's target or the path of a refused request.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The beginnings of API tokens, invitations, enrolment tokens and JWTs.
const SECRET_TOKEN_PREFIXES: [&str; 4] =
    ["rumormq-operator.", "rumormq-invitation-1.", "rumormq-edge-1.", "eyJ"];

/// The characters of 256 random bits in Base64.
const COOKIE_LEN: usize = 43;

/// Phrases that name the cause of a failure, in lower case. A summary repeats them from this list.
const FAILURE_CAUSE_PHRASES: [&str; 22] = [
    "connection refused",
    "connection reset",
    "no route to host",
    "network is unreachable",
    "timed out",
    "failed to lookup address",
    "the target has not answered",
    "certificate",
    "expects tls",
    "authentication failed",
    "permission denied",
    "does not exist",
    "no such file",
    "no such column",
    "unknowntopicorpartition",
    "the sink is not configured",
    "it does not run this sink",
    "no node of the site",
    "a budget for backlogs is used up",
    "secret_sources",
    "environment variable",
    "the next rows fail",
];

/// Text that may hold a payload or a secret. It has no `Display` and no JSON schema, and its `Debug` hides it. So it reaches neither
/// the log nor an answer of the API, unless the caller chooses one of its methods. Links between nodes carry it as a string.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Sensitive(String);

/// The reader of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RedactionAudience {
    /// An admin, or the program that embeds the node. It may see payloads and secrets.
    Admin,
    /// Anybody else.
    Public,
}

impl Sensitive {
    /// Marks a text as sensitive.
    pub fn new(text: impl ToString) -> Sensitive {
        Sensitive(text.to_string())
    }

    /// Returns the whole text. The caller answers for where it goes.
    pub fn reveal(&self) -> &str {
        &self.0
    }

    /// Returns an error as this reader may see it.
    pub fn error_for(self, audience: RedactionAudience) -> String {
        match audience {
            RedactionAudience::Admin => self.0,
            RedactionAudience::Public => self.error_summary(),
        }
    }

    /// Returns the kind of an error: its HTTP status, its SQLSTATE, and well-known causes. It copies no other part of the text.
    pub fn error_summary(&self) -> String {
        let status = self
            .0
            .split(": ")
            .take(2)
            .find_map(|part| part.strip_prefix("status ")?.get(..3)?.parse::<u16>().ok());
        let state = self.0.rsplit_once("(SQLSTATE ").and_then(|(_, rest)| rest.get(..6)?.strip_suffix(')'));
        let (codes, text) = (
            [status.map(|it| format!("status {it}")), state.map(|it| format!("SQLSTATE {it}"))],
            self.0.to_lowercase(),
        );
        let causes = Vec::from_iter(
            codes
                .iter()
                .flatten()
                .map(String::as_str)
                .chain(FAILURE_CAUSE_PHRASES.into_iter().filter(|it| text.contains(it))),
        );
        let causes = if causes.is_empty() { "an error".to_owned() } else { causes.join(", ") };
        format!("{causes} (only an admin sees the whole text)")
    }

    /// Returns a name that a person has typed, with `(credential)` in place of each word that has an API token, an invitation or a JWT.
    pub fn without_credentials(&self) -> String {
        self.redacted_where(|_| false)
    }

    /// Like [`Sensitive::without_credentials`], and also for words that look like a generated cookie or that `is_secret` accepts.
    pub fn without_secrets(&self, is_secret: impl Fn(&str) -> bool) -> String {
        let is_cookie = |word: &str| {
            word.trim_end_matches('=').len() == COOKIE_LEN
                && word.bytes().all(|it| it.is_ascii_alphanumeric() || b"+/-_=".contains(&it))
                && [char::is_lowercase, char::is_uppercase]
                    .into_iter()
                    .all(|is| word.matches(is).count() >= 6)
        };
        self.redacted_where(|word| is_cookie(word) || is_secret(word))
    }

    fn redacted_where(&self, is_secret: impl Fn(&str) -> bool) -> String {
        let is_credential = |word: &str| {
            SECRET_TOKEN_PREFIXES
                .iter()
                .any(|it| word.split_once(it).is_some_and(|(_, rest)| rest.len() >= 20))
        };
        Vec::from_iter(
            self.0
                .split(' ')
                .map(|word| if is_credential(word) || is_secret(word) { "(credential)" } else { word }),
        )
        .join(" ")
    }
}

impl fmt::Debug for Sensitive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(hidden)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_summary_names_the_cause_and_quotes_nothing() {
        for (text, summary) in [
            ("n2@h: status 404: no route /hooks/SECRET", "status 404 "),
            ("invalid input for integer: \"SECRET\" (SQLSTATE 22P02)", "SQLSTATE 22P02 "),
            ("SECRET.example.org: Connection refused (os error 111)", "connection refused "),
            ("SECRET", "an error "),
        ] {
            let shown = format!("{} {:?}", Sensitive::new(text).error_summary(), Sensitive::new(text));
            assert!(shown.starts_with(summary) && !shown.contains("SECRET"), "{shown}");
        }
    }
}
