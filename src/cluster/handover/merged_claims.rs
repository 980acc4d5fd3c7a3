//! Remembers sessions that were taken from nodes with link protocol 4. If a link was lost, a holder may not know that its session was
//! taken, and offers its copy again. The messages in that copy must not be delivered twice.

use std::time::Instant;

use rumormq_gossip::{ReplicaId, Stamp};

use crate::expiring_map::{ExpiringMap, WhenFull};

/// The holders from which sessions, or parts of them, were last taken, each with its claim. An entry counts
/// at any age, because a link may be lost for any time.
#[derive(Debug)]
pub struct MergedClaims(ExpiringMap<Box<str>, Vec<(ReplicaId, Stamp)>>);

/// The maximum number of sessions that are remembered. They matter only until a lost link is back. If there are more,
/// the oldest is forgotten.
const MAX: usize = 100_000;
/// The maximum number of holders that are remembered for each session.
const HOLDERS_MAX: usize = 8;

impl Default for MergedClaims {
    fn default() -> MergedClaims {
        MergedClaims(ExpiringMap::new(MAX, WhenFull::ReplaceEarliest))
    }
}

impl MergedClaims {
    /// Notes that the session that `holder` had with this claim is here.
    pub fn insert(&mut self, id: &str, holder: &ReplicaId, claim: Stamp, now: Instant) {
        let mut holders = self.0.remove(id).unwrap_or_default();
        holders.retain(|(replica, _)| replica != holder);
        if holders.len() >= HOLDERS_MAX {
            holders.remove(0);
        }
        holders.push((holder.clone(), claim));
        self.0.insert(id.into(), holders, now, now);
    }

    /// Returns whether the session with this claim was taken, from its holder or from a node with a copy. If the
    /// session has returned to the holder, it has another claim there.
    pub fn contains(&self, id: &str, claim: Stamp) -> bool {
        self.0.peek(id).into_iter().flatten().any(|(_, merged_claims)| *merged_claims == claim)
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    #[test]
    fn what_was_taken_is_known_by_its_claim() {
        let holder = |incarnation| ReplicaId {
            name: NodeName::parse("a@h").expect("a name"),
            incarnation: Incarnation(incarnation),
        };
        let (mut merged_claims, now) = (MergedClaims::default(), Instant::now());
        merged_claims.insert("x", &holder(1), Stamp(5), now);
        assert!(merged_claims.contains("x", Stamp(5)));
        assert!(!merged_claims.contains("x", Stamp(6)), "it has been there again");
        assert!(!merged_claims.contains("y", Stamp(5)));
        for incarnation in 2..=HOLDERS_MAX as u64 {
            merged_claims.insert("x", &holder(incarnation), Stamp(5 + incarnation), now);
            assert!(merged_claims.contains("x", Stamp(5 + incarnation)));
        }
        assert!(merged_claims.contains("x", Stamp(5)), "beside the others");
        merged_claims.insert("x", &holder(HOLDERS_MAX as u64 + 1), Stamp(99), now);
        assert!(!merged_claims.contains("x", Stamp(5)), "too long ago");
        merged_claims.insert("x", &holder(1), Stamp(5), now);
        for id in 0..MAX {
            merged_claims.insert(
                &id.to_string(),
                &holder(1),
                Stamp(1),
                now + std::time::Duration::from_secs(1),
            );
        }
        assert_eq!(merged_claims.0.count(), MAX);
        assert!(
            !merged_claims.contains("x", Stamp(5)) && merged_claims.contains("0", Stamp(1)),
            "only the oldest is forgotten"
        );
    }
}
