//! The text of an invitation: one line with all that a new node needs to find and to verify its cluster.

use rumormq_access::token_text::{self, TokenTextError, digest};
use serde::{Deserialize, Serialize};

use crate::config::HostPort;

const INVITATION_PREFIX: &str = "rumormq-invitation-1.";
/// The most addresses in an invitation.
pub(super) const INVITATION_ADDRESSES_MAX: usize = 16;
/// The length of an invitation's identifier.
pub(super) const INVITATION_ID_LEN: usize = 12;

/// The content of an invitation. It has no expiry, because the clock of a new machine is often wrong.
#[derive(Serialize, Deserialize)]
pub(super) struct Invitation {
    pub cluster_name: String,
    /// The addresses of members, as `HOST:PORT`.
    pub addresses: Vec<String>,
    pub secret: String,
}

impl Invitation {
    /// Makes an invitation with a new secret.
    pub fn new(cluster_name: String, addresses: Vec<String>) -> Result<Invitation, String> {
        Invitation { cluster_name, addresses, secret: token_text::new_secret()? }.checked()
    }

    /// Reads an invitation. The error does not quote the text.
    pub fn parse(text: &str) -> Result<Invitation, String> {
        Invitation::from_json(&token_text::find(INVITATION_PREFIX, text).map_err(|error| match error {
            TokenTextError::OtherKind => {
                "it is not an invitation: make one with `rumormq invite` on a member"
            }
            TokenTextError::Damaged => "the invitation is truncated or changed: copy it again",
        })?)
    }

    pub fn to_text(&self) -> String {
        token_text::encode(INVITATION_PREFIX, &serde_json::to_vec(self).expect("strings are JSON"))
    }

    /// Returns the key for the handshake.
    pub fn key(&self) -> [u8; 32] {
        let key = ring::digest::digest(&ring::digest::SHA256, self.secret.as_bytes());
        key.as_ref().try_into().expect("SHA-256 has 32 bytes")
    }

    /// Returns the identifier, which is no secret.
    pub fn id(&self) -> String {
        digest(&self.key())[..INVITATION_ID_LEN].to_owned()
    }

    fn from_json(json: &[u8]) -> Result<Invitation, String> {
        let read = serde_json::from_slice::<Invitation>(json);
        read.map_err(|_| "the invitation has no valid content: make a new one")?.checked()
    }

    fn checked(self) -> Result<Invitation, String> {
        if !(1..=INVITATION_ADDRESSES_MAX).contains(&self.addresses.len()) {
            return Err(format!("an invitation has 1 to {INVITATION_ADDRESSES_MAX} addresses"));
        }
        for address in &self.addresses {
            address.parse::<HostPort>().map_err(|error| format!("{address:?} is {error}"))?;
        }
        Ok(self)
    }
}

/// Reads an invitation, its content alone, and the messages of its redemption.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let read = [Invitation::parse(&String::from_utf8_lossy(data)), Invitation::from_json(data)];
    for invitation in read.into_iter().flatten() {
        assert_eq!(Invitation::parse(&invitation.to_text()).map(|it| it.id()), Ok(invitation.id()));
    }
    let _ = serde_json::from_slice::<super::exchange::JoinRequest>(data);
    let _ = serde_json::from_slice::<super::exchange::JoinAnswer>(data);
}
