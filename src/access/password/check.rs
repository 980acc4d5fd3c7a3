//! The authenticator that compares passwords with the password file.

use std::sync::Arc;

use ring::hmac;

use super::file::PasswordFile;
use super::hashing::PasswordHashingQueue;
use crate::{AccessVerdict, ClientCredentials, ConnectDenial, Identity};

/// Checks the passwords of the users of a password file.
pub(crate) struct PasswordCheck {
    pub passwords: Arc<PasswordFile>,
    pub hashing: PasswordHashingQueue,
    /// The key for digests of passwords that were right; `None` if the machine provides no random numbers.
    pub key: Option<hmac::Key>,
}

impl PasswordCheck {
    /// Returns the answer for a user of the file, and `None` for all other clients.
    pub fn check(&self, credentials: ClientCredentials<'_>) -> Option<AccessVerdict> {
        let (name, user) = self.passwords.user(credentials.username?)?;
        let password = credentials.password.unwrap_or_default();
        if let (Some(verifier), Some(key)) = (&user.password, &self.key)
            && verifier.has_verified(key, password)
        {
            return Some(AccessVerdict::Known(Identity::user_with_password(name.clone())));
        }
        Some(self.hash(name, credentials))
    }

    /// Refuses a client that no authenticator knows. This takes as long as the check of a wrong password, so that the
    /// time does not reveal which users are in the file.
    pub fn refuse(&self, credentials: ClientCredentials<'_>) -> AccessVerdict {
        match credentials.username {
            Some(name) => self.hash(name, credentials),
            None => AccessVerdict::Denied(ConnectDenial::WrongPassword),
        }
    }

    fn hash(&self, name: &str, credentials: ClientCredentials<'_>) -> AccessVerdict {
        let password = credentials.password.unwrap_or_default();
        let digest = self.key.as_ref().map(|key| hmac::sign(key, password));
        match self.hashing.verify(&self.passwords, name, password, digest, credentials.peer) {
            Some(verification) => AccessVerdict::Hashing(verification),
            None => AccessVerdict::Denied(ConnectDenial::Busy),
        }
    }
}
