//! The invitations for new nodes. All nodes have them, in the replicated set. Backups do not.
//!
//! `invitation/ID` has an [`InvitationRecord`], and `invitation/ID/CLAIM` a use of it. Each use has a key of its own, so
//! the uses on both sides of a partition are all there afterwards.

use std::collections::BTreeMap;
use std::fmt;

use parking_lot::RwLock;
use serde::{Deserialize, Serialize};

use super::Permissions;
use crate::thin::ThinCollect;

const INVITATION: &str = "invitation/";
/// How long an invitation is remembered after it has expired, so that a refusal can name the reason.
const EXPIRED_KEPT_MS: u64 = 24 * 3600 * 1000;

/// An operator's decision to let nodes join.
#[derive(Clone, Serialize, Deserialize)]
pub struct InvitationRecord {
    /// The secret that authenticates the new node and the member to each other.
    pub secret: [u8; 32],
    /// The number of nodes that may join.
    pub nodes: usize,
    /// When the invitation expires, in milliseconds since 1970.
    pub expires_ms: u64,
    /// Whether an operator has revoked the invitation.
    pub is_revoked: bool,
}

#[derive(Debug, Serialize, Deserialize)]
struct InvitationUse {
    node: String,
    expires_ms: u64,
}

#[derive(Debug, Default)]
pub(super) struct InvitationRegister {
    records: RwLock<BTreeMap<String, InvitationRecord>>,
    /// By `ID/CLAIM`.
    uses: RwLock<BTreeMap<String, InvitationUse>>,
}

impl InvitationRegister {
    /// Notes the value of a key. An empty one removes it. Returns when to forget the value, in milliseconds since 1970.
    pub fn show(&self, key: &[u8], value: &[u8]) -> Option<u64> {
        let key = std::str::from_utf8(key).ok()?.strip_prefix(INVITATION)?;
        let expires_ms = match key.contains('/') {
            true => replace(&mut self.uses.write(), key, value)?.expires_ms,
            false => replace(&mut self.records.write(), key, value)?.expires_ms,
        };
        Some(expires_ms.saturating_add(EXPIRED_KEPT_MS))
    }
}

fn replace<'a, T: serde::de::DeserializeOwned>(
    map: &'a mut BTreeMap<String, T>,
    key: &str,
    value: &[u8],
) -> Option<&'a T> {
    map.remove(key);
    Some(map.entry(key.to_owned()).or_insert(serde_json::from_slice(value).ok()?))
}

impl Permissions {
    /// Returns all invitations by their identifiers.
    pub fn invitations(&self) -> BTreeMap<String, InvitationRecord> {
        self.replicated.invitations.records.read().clone()
    }

    /// Returns one invitation.
    pub fn invitation(&self, id: &str) -> Option<InvitationRecord> {
        self.replicated.invitations.records.read().get(id).cloned()
    }

    /// Returns the names of the nodes that have used an invitation, by their claims.
    pub fn invitation_uses(&self, id: &str) -> BTreeMap<String, String> {
        let (uses, prefix) = (self.replicated.invitations.uses.read(), format!("{id}/"));
        uses.range(prefix.clone()..)
            .map_while(|(key, it)| Some((key.strip_prefix(&prefix)?.to_owned(), it.node.clone())))
            .collect_map()
    }

    /// Adds or replaces an invitation on all nodes.
    pub fn write_invitation(&self, id: &str, record: &InvitationRecord) {
        self.write_access(&format!("{INVITATION}{id}"), Some(record));
    }

    /// Notes on all nodes that a node has used an invitation, which expires at `expires_ms`.
    pub fn use_invitation(&self, id: &str, claim: &str, node: String, expires_ms: u64) {
        self.write_access(&format!("{INVITATION}{id}/{claim}"), Some(&InvitationUse { node, expires_ms }));
    }
}

impl fmt::Debug for InvitationRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("InvitationRecord").field("expires_ms", &self.expires_ms).finish_non_exhaustive()
    }
}
