//! A login to the console. It is signed, so any node accepts it without having heard of it.

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use ring::hmac;

/// How long a login lasts.
pub const OPERATOR_LOGIN_TTL_MS: u64 = 12 * 3600 * 1000;

/// The content of a login.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OperatorLogin {
    /// The name of the operator.
    pub name: String,
    /// When the login ends, in milliseconds since 1970.
    pub expires_ms: u64,
    /// A random number, by which a logout names the login.
    pub id: u64,
}

impl OperatorLogin {
    /// Returns the login as a text that is signed with this key.
    pub(super) fn signed(&self, key: &str) -> String {
        let content = format!("{}~{}~{:x}", self.name, self.expires_ms, self.id);
        let signature = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key.as_bytes()), content.as_bytes());
        format!("{content}~{}", BASE64_URL_SAFE_NO_PAD.encode(signature))
    }

    /// Returns the login in a text, if it is signed with the key that `key_of` returns for its operator.
    pub(super) fn verified<'a>(
        text: &str,
        key_of: impl FnOnce(&str) -> Option<&'a str>,
    ) -> Option<OperatorLogin> {
        let (content, signature) = text.rsplit_once('~')?;
        let [name, expires_ms, id] = content.split('~').collect::<Vec<_>>()[..] else { return None };
        let key = hmac::Key::new(hmac::HMAC_SHA256, key_of(name)?.as_bytes());
        hmac::verify(&key, content.as_bytes(), &BASE64_URL_SAFE_NO_PAD.decode(signature).ok()?).ok()?;
        let (expires_ms, id) = (expires_ms.parse().ok()?, u64::from_str_radix(id, 16).ok()?);
        Some(OperatorLogin { name: name.to_owned(), expires_ms, id })
    }
}
