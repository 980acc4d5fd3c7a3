//! The invitations for new nodes. All nodes have them, in the replicated set. Backups do not.
//!
//! `invitation/ID` has an [`InvitationRecord`], and `invitation/ID/CLAIM` a use of it. Each use has a key of its own, so
//! the uses on both sides of a partition are all there afterwards.
//! `invitation-unknown-to/ID` has the [`MembersUnawareOfInvitation`].

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use parking_lot::RwLock;
use serde::{Deserialize, Serialize};

use super::ClusterTables;
use super::catalog::ClusterTableRow;

pub(super) const INVITATION_KEY_PREFIX: &str = "invitation/";
pub(super) const MISSED_INVITATION_KEY_PREFIX: &str = "invitation-unknown-to/";
/// How long an invitation is remembered after it has expired, so that a refusal can name the reason.
const EXPIRED_INVITATION_TTL_MS: u64 = 24 * 3600 * 1000;

/// An invitation, with which an operator lets new nodes join the cluster.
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
    /// Whether it is honoured even if an unreachable member may have revoked it.
    #[serde(default)]
    pub is_for_image: bool,
}

#[derive(Debug, Serialize, Deserialize)]
struct InvitationUse {
    node: String,
    expires_ms: u64,
}

/// The members that have been down or unreachable since an invitation was made. They cannot have revoked it.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct MembersUnawareOfInvitation {
    names: BTreeSet<String>,
    expires_ms: u64,
}

#[derive(Debug, Default)]
pub(super) struct InvitationRegister {
    uninformed: RwLock<BTreeMap<String, MembersUnawareOfInvitation>>,
    records: RwLock<BTreeMap<String, InvitationRecord>>,
    /// The uses of invitations, by `ID/CLAIM`: the invitation's identifier, and that of the use.
    uses: RwLock<BTreeMap<String, InvitationUse>>,
}

fn replace_entry_from_json<'a, T: serde::de::DeserializeOwned>(
    map: &'a mut BTreeMap<String, T>,
    key: &str,
    value: &[u8],
) -> Option<&'a T> {
    map.remove(key);
    Some(map.entry(key.to_owned()).or_insert(serde_json::from_slice(value).ok()?))
}

impl ClusterTables {
    pub(super) fn apply_invitation(
        &self,
        ClusterTableRow { name, value, .. }: ClusterTableRow<'_>,
    ) -> Option<u64> {
        let expires_ms = match name.contains('/') {
            true => replace_entry_from_json(&mut self.invitations.uses.write(), name, value)?.expires_ms,
            false => replace_entry_from_json(&mut self.invitations.records.write(), name, value)?.expires_ms,
        };
        Some(expires_ms.saturating_add(EXPIRED_INVITATION_TTL_MS))
    }

    pub(super) fn apply_missed_invitation_row(&self, row: ClusterTableRow<'_>) -> Option<u64> {
        Some(
            replace_entry_from_json(&mut self.invitations.uninformed.write(), row.name, row.value)?
                .expires_ms,
        )
    }

    /// Notes on all nodes which members do not know an invitation.
    pub fn write_missed_invitation_row(&self, id: &str, names: BTreeSet<String>, expires_ms: u64) {
        self.write(
            &format!("{MISSED_INVITATION_KEY_PREFIX}{id}"),
            Some(&MembersUnawareOfInvitation { names, expires_ms }),
        );
    }

    /// Returns whether a member may know an invitation, and so may have revoked it.
    pub fn may_know_invitation(&self, member: &str, id: &str) -> bool {
        self.invitations.uninformed.read().get(id).is_none_or(|it| !it.names.contains(member))
    }

    /// Tells all nodes that this node now knows the invitations that were made while it was down or unreachable.
    pub(super) fn acknowledge_missed_invitations(&self) {
        let (me, all) = (self.context.node_name(), self.invitations.uninformed.read());
        let missed = Vec::from_iter(
            all.iter().filter(|(_, it)| it.names.contains(me)).map(|(id, it)| (id.clone(), it.clone())),
        );
        drop(all);
        for (id, MembersUnawareOfInvitation { mut names, expires_ms }) in missed {
            names.remove(me);
            self.write_missed_invitation_row(&id, names, expires_ms);
        }
    }

    /// Returns all invitations by their identifiers.
    pub fn invitations(&self) -> BTreeMap<String, InvitationRecord> {
        self.invitations.records.read().clone()
    }

    pub fn invitation(&self, id: &str) -> Option<InvitationRecord> {
        self.invitations.records.read().get(id).cloned()
    }

    /// Returns the names of the nodes that have used an invitation, by the identifier of each use.
    pub fn invitation_uses(&self, id: &str) -> BTreeMap<String, String> {
        let (uses, prefix) = (self.invitations.uses.read(), format!("{id}/"));
        uses.range(prefix.clone()..)
            .map_while(|(key, it)| Some((key.strip_prefix(&prefix)?.to_owned(), it.node.clone())))
            .collect::<BTreeMap<_, _>>()
    }

    /// Adds or replaces an invitation on all nodes.
    pub fn write_invitation(&self, id: &str, record: &InvitationRecord) {
        self.write(&format!("{INVITATION_KEY_PREFIX}{id}"), Some(record));
    }

    /// Notes on all nodes that a node has used an invitation, which expires at `expires_ms`.
    pub fn use_invitation(&self, id: &str, claim: &str, node: String, expires_ms: u64) {
        self.write(
            &format!("{INVITATION_KEY_PREFIX}{id}/{claim}"),
            Some(&InvitationUse { node, expires_ms }),
        );
    }
}

impl fmt::Debug for InvitationRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("InvitationRecord").field("expires_ms", &self.expires_ms).finish_non_exhaustive()
    }
}
