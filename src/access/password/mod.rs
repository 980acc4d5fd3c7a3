//! Passwords: their verifiers, the file that has them, and the checks of what clients send.

pub(super) mod check;
pub(super) mod fair_queue;
pub mod file;
pub mod hash;
pub mod hashing;
pub mod scram;
pub mod scram_exchange;
pub(super) mod shared_check;

use std::fmt;
use std::str::FromStr;
use std::sync::OnceLock;

use argon2::{Argon2, PasswordHasher};
use ring::hmac;

use hash::{InvalidVerifier, PasswordHash};

/// Tells the right password from all others.
#[derive(Debug)]
pub struct PasswordVerifier {
    hash: PasswordHash,
    /// The keyed digest of the right password, once a client has given it. It saves the next connect the cost of the
    /// hash. The key lasts as long as the process. It is boxed, because a file may have millions of users.
    verified: OnceLock<Box<hmac::Tag>>,
}

impl PasswordVerifier {
    /// Hashes a password with a new salt. This takes about 20 ms and 19 MiB on purpose.
    ///
    /// # Errors
    /// If the machine provides no random numbers or has no memory left.
    pub fn hash(password: &[u8]) -> Result<String, argon2::password_hash::Error> {
        let mut salt = [0; 16];
        getrandom::fill(&mut salt).map_err(|_| argon2::password_hash::Error::Crypto)?;
        Ok(Argon2::default().hash_password_with_salt(password, &salt)?.to_string())
    }

    /// Returns whether this password was checked before and was right. `key` makes the digests.
    pub fn has_verified(&self, key: &hmac::Key, password: &[u8]) -> bool {
        self.verified.get().is_some_and(|verified| hmac::verify(key, password, (**verified).as_ref()).is_ok())
    }

    /// Returns whether this is the password. This takes as long as the hash requires. If the password is right, its
    /// keyed digest is remembered.
    pub fn verify(&self, password: &[u8], digest: Option<hmac::Tag>) -> bool {
        let right = self.matches(password);
        if let (true, Some(digest)) = (right, digest) {
            let _ = self.verified.set(Box::new(digest));
        }
        right
    }

    /// Copies the remembered digest of `former`, if both verify the same password.
    pub(super) fn remember(&self, former: &PasswordVerifier) {
        if let Some(verified) = former.verified.get()
            && self.hash == former.hash
        {
            let _ = self.verified.set(verified.clone());
        }
    }

    /// Returns whether this is the password, and remembers nothing.
    pub fn matches(&self, password: &[u8]) -> bool {
        self.hash.matches(password)
    }
}

/// Writes the hash in the format of password files.
impl fmt::Display for PasswordVerifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.hash.fmt(f)
    }
}

impl FromStr for PasswordVerifier {
    type Err = InvalidVerifier;

    fn from_str(text: &str) -> Result<PasswordVerifier, InvalidVerifier> {
        Ok(PasswordVerifier { hash: text.parse()?, verified: OnceLock::new() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_right_password_is_told_from_others() {
        let key = hmac::Key::new(hmac::HMAC_SHA256, b"key");
        let text = PasswordVerifier::hash(b"secret").expect("hashed");
        assert!(text.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{text}");
        assert_ne!(text, PasswordVerifier::hash(b"secret").expect("hashed"), "salted");
        let verifier: PasswordVerifier = text.parse().expect("a hash");
        let verify = |password| verifier.verify(password, Some(hmac::sign(&key, password)));
        assert!(!verify(b"Secret"));
        assert!(!verifier.has_verified(&key, b"Secret") && !verifier.has_verified(&key, b"secret"));
        assert!(verify(b"secret"));
        assert!(verifier.has_verified(&key, b"secret"));
        assert!(!verifier.has_verified(&key, b"Secret"));
    }
}
