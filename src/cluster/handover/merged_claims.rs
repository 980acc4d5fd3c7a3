//! Remembers sessions that were taken from other nodes. If a link was lost, a holder may not know that its session was
//! taken, and offers its copy again. The messages in that copy must not be delivered twice.

use std::collections::HashMap;

use rumormq_gossip::{ReplicaId, Stamp};

/// The holders from which sessions, or parts of them, were last taken, each with its claim.
#[derive(Debug, Default)]
pub struct MergedClaims {
    from: HashMap<Box<str>, Vec<(ReplicaId, Stamp)>>,
}

/// The maximum number of sessions that are remembered. They matter only until a lost link is back. If there are more,
/// all are forgotten.
const MAX: usize = 100_000;
/// The maximum number of holders that are remembered for each session.
const HOLDERS_MAX: usize = 8;

impl MergedClaims {
    /// Notes that the session that `holder` had with this claim is here.
    pub fn insert(&mut self, id: &str, holder: &ReplicaId, claim: Stamp) {
        if self.from.len() >= MAX {
            self.from.clear();
        }
        let holders = self.from.entry(id.into()).or_default();
        holders.retain(|(replica, _)| replica != holder);
        if holders.len() >= HOLDERS_MAX {
            holders.remove(0);
        }
        holders.push((holder.clone(), claim));
    }

    /// Returns whether the session with this claim was taken, from its holder or from a node with a copy. If the
    /// session has returned to the holder, it has another claim there.
    pub fn contains(&self, id: &str, claim: Stamp) -> bool {
        self.from.get(id).into_iter().flatten().any(|(_, taken)| *taken == claim)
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
        let mut taken = MergedClaims::default();
        taken.insert("x", &holder(1), Stamp(5));
        assert!(taken.contains("x", Stamp(5)));
        assert!(!taken.contains("x", Stamp(6)), "it has been there again");
        assert!(!taken.contains("y", Stamp(5)));
        for incarnation in 2..=HOLDERS_MAX as u64 {
            taken.insert("x", &holder(incarnation), Stamp(5 + incarnation));
            assert!(taken.contains("x", Stamp(5 + incarnation)));
        }
        assert!(taken.contains("x", Stamp(5)), "beside the others");
        taken.insert("x", &holder(HOLDERS_MAX as u64 + 1), Stamp(99));
        assert!(!taken.contains("x", Stamp(5)), "too long ago");
        taken.insert("x", &holder(1), Stamp(5));
        for id in 0..MAX {
            taken.insert(&id.to_string(), &holder(1), Stamp(1));
        }
        assert!(taken.from.len() <= MAX);
    }
}
