//! Decides whether an invitation has room for a node. This module is pure.
//!
//! A member first notes a node's claim as pending, and then collects the claims of all members. So of two members that
//! decide at the same time, at least one sees the other's claim. If both do, both nodes try again after a random pause.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::exchange::JoinRefusal;
use crate::broker::InvitationRecord;

/// The claims on one invitation that some members know.
#[derive(Default, Serialize, Deserialize)]
pub(in crate::node) struct InvitationClaims {
    pub(super) granted: BTreeSet<String>,
    pub(super) pending: BTreeSet<String>,
    /// Whether one of the members knows of a revocation.
    #[serde(default)]
    pub(super) is_revoked: bool,
}

impl InvitationClaims {
    pub(super) fn merge(&mut self, other: InvitationClaims) {
        self.granted.extend(other.granted);
        self.pending.extend(other.pending);
        self.is_revoked |= other.is_revoked;
    }

    /// Decides about one claim.
    pub(super) fn judge(
        &self,
        claim: &str,
        record: &InvitationRecord,
        now_ms: u64,
    ) -> Result<(), JoinRefusal> {
        let rivals = self.granted.union(&self.pending).filter(|it| *it != claim).count();
        match () {
            () if record.is_revoked || self.is_revoked => Err(JoinRefusal::Revoked),
            () if record.expires_ms <= now_ms => Err(JoinRefusal::Expired),
            () if self.granted.contains(claim) || rivals < record.nodes => Ok(()),
            () if self.granted.len() >= record.nodes => Err(JoinRefusal::Used),
            () => Err(JoinRefusal::Busy),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_claim_needs_room_beside_all_others_and_may_be_repeated_until_the_expiry() {
        let record = InvitationRecord {
            secret: [0; 32],
            nodes: 2,
            expires_ms: 10,
            is_revoked: false,
            is_for_image: false,
        };
        let set = |claims: &str| claims.chars().map(String::from).collect();
        for (granted, pending, now_ms, expected) in [
            ("b", "ab", 9, Ok(())),
            ("b", "ac", 9, Err(JoinRefusal::Busy)),
            ("bc", "a", 9, Err(JoinRefusal::Used)),
            ("ab", "ac", 9, Ok(())),
            ("a", "a", 10, Err(JoinRefusal::Expired)),
        ] {
            let claims = InvitationClaims { granted: set(granted), pending: set(pending), is_revoked: false };
            assert_eq!(claims.judge("a", &record, now_ms), expected, "{granted} {pending}");
        }
    }
}
