//! The PEM format, with the variations that come from joining, copying and pasting.

use std::borrow::Cow;
use std::sync::LazyLock;

use regex_lite::Regex;

static MARKER: LazyLock<Regex> =
    LazyLock::new(|| Regex::new("-----(BEGIN|END) ([A-Z0-9 ]+)-----").expect("it is a regular expression"));

/// The text of a file with certificates or keys.
pub(super) struct Pem(String);

impl Pem {
    /// Puts each marker on a line of its own. In joined files a marker may follow another one on the same line, where a
    /// parser would miss it. In an environment variable or in JSON the whole text may be one line with literal `\n`.
    pub(super) fn new(content: &[u8]) -> Pem {
        let text = String::from_utf8_lossy(content);
        let text = if text.contains("\\n") { Cow::Owned(text.replace("\\n", "\n")) } else { text };
        Pem(MARKER.replace_all(&text, "\n$0\n").into_owned())
    }

    /// Returns the text for a parser.
    pub(super) fn as_bytes(&self) -> &[u8] {
        self.0.as_bytes()
    }

    /// Returns the labels of the sections, such as `CERTIFICATE`.
    pub(super) fn labels(&self) -> impl Iterator<Item = &str> {
        let begins = MARKER.captures_iter(&self.0).filter(|marker| &marker[1] == "BEGIN");
        begins.filter_map(|marker| Some(marker.get(2)?.as_str()))
    }

    /// Returns the label and the body of each section. A body ends at the next marker.
    pub(super) fn sections(&self) -> impl Iterator<Item = (&str, &str)> {
        let bodies = MARKER.split(&self.0).skip(1);
        let begins = MARKER.captures_iter(&self.0).zip(bodies).filter(|(marker, _)| &marker[1] == "BEGIN");
        begins.filter_map(|(marker, body)| Some((marker.get(2)?.as_str(), body)))
    }

    /// Returns whether the file has a key that needs a passphrase, in PKCS #8 or in the older format of OpenSSL.
    pub(super) fn is_encrypted(&self) -> bool {
        self.labels().any(|label| label == "ENCRYPTED PRIVATE KEY")
            || self.0.contains("Proc-Type: 4,ENCRYPTED")
    }
}
