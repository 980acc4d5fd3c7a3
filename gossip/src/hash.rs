//! The hash of a lane's state: a sum over its live elements. Adding or removing an element costs one hash, in any
//! order.
//!
//! SipHash-1-3 is fixed by its paper (Aumasson and Bernstein, 2012), so nodes on different machines and versions agree.
//! The key is derived from the incarnation and the name of the set, in the same way on every node. So equal elements of
//! two lanes do not cancel out. Nothing here is secret.

use std::hash::Hasher;

use siphasher::sip128::{Hasher128, SipHasher13};

use crate::element::Element;
use crate::incarnation_id::IncarnationId;

/// The hash key of one lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LaneKey(u64, u64);

impl LaneKey {
    /// Returns the key of `incarnation_id`'s lane in the set called `set`.
    pub fn new(incarnation_id: &IncarnationId, set: &str) -> LaneKey {
        let mut hasher = SipHasher13::new();
        // The lengths go first, so that no two (name, set) pairs give the same bytes.
        for text in [incarnation_id.name.as_str(), set] {
            hasher.write(&(text.len() as u64).to_le_bytes());
            hasher.write(text.as_bytes());
        }
        hasher.write(&incarnation_id.incarnation.0.to_le_bytes());
        let (high, low) = hasher.finish128().as_u64();
        LaneKey(high, low)
    }

    /// Returns the contribution of one live element to its lane's [`SetHash`].
    pub fn element_hash(self, dot: u64, element: &Element) -> u128 {
        let mut hasher = SipHasher13::new_with_keys(self.0, self.1);
        hasher.write(&dot.to_le_bytes());
        hasher.write(&(element.key().len() as u64).to_le_bytes());
        hasher.write(element.bytes());
        hasher.finish128().as_u128()
    }

    /// Returns the hash of a key in the owner's index.
    pub(crate) fn key_hash(self, key: &[u8]) -> u64 {
        let mut hasher = SipHasher13::new_with_keys(self.0, self.1);
        hasher.write(key);
        hasher.finish128().h1
    }
}

/// The sum modulo 2^128 of the hashes of all live elements of a lane. Two nodes that hold a lane at the same
/// sequence number with different sums have diverged.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize,
)]
pub struct SetHash(pub u128);

impl SetHash {
    pub(crate) fn add(&mut self, element_hash: u128) {
        self.0 = self.0.wrapping_add(element_hash);
    }

    pub(crate) fn remove(&mut self, element_hash: u128) {
        self.0 = self.0.wrapping_sub(element_hash);
    }
}

impl std::fmt::Display for SetHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::incarnation_id::{Incarnation, NodeName};

    fn incarnation_id(name: &str, incarnation: u64) -> IncarnationId {
        IncarnationId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(incarnation) }
    }

    /// A changed value here means that nodes of two versions would report divergence of equal sets.
    #[test]
    fn hash_is_the_same_on_every_machine_and_version() {
        let key = LaneKey::new(&incarnation_id("a@host", 7), "routes");
        let hash = key.element_hash(42, &Element::new(b"sensors/+", b"1"));
        assert_eq!(format!("{hash:032x}"), "4ab9531789d45b4d720f7f603461ba60");
    }

    #[test]
    fn hash_differs_by_replica_set_dot_key_and_value() {
        let hash = |incarnation_id: &IncarnationId, set, dot, key: &[u8], value: &[u8]| {
            LaneKey::new(incarnation_id, set).element_hash(dot, &Element::new(key, value))
        };
        let a = incarnation_id("a@host", 7);
        let all = [
            hash(&a, "routes", 1, b"kv", b"w"),
            hash(&incarnation_id("a@host", 8), "routes", 1, b"kv", b"w"),
            hash(&incarnation_id("b@host", 7), "routes", 1, b"kv", b"w"),
            hash(&a, "sessions", 1, b"kv", b"w"),
            hash(&a, "routes", 2, b"kv", b"w"),
            hash(&a, "routes", 1, b"k", b"vw"),
        ];
        let distinct: std::collections::BTreeSet<u128> = all.into_iter().collect();
        assert_eq!(distinct.len(), all.len());
    }
}
