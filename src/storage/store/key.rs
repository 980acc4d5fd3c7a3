//! A key of a table. Most keys are one or two numbers: they take no allocation, and are compared word by word.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::Deref;

const INLINE_KEY_LEN_MAX: usize = 32;

/// A key. It has the order of its bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreKey(StoreKeyRepr);

#[derive(Clone, Debug, PartialEq, Eq)]
enum StoreKeyRepr {
    /// The bytes, followed by zeros, and their number.
    Short([u8; INLINE_KEY_LEN_MAX], u8),
    Long(Box<[u8]>),
}

impl StoreKey {
    /// Returns the key that consists of two parts.
    #[inline]
    pub fn joined(first: &[u8], second: &[u8]) -> StoreKey {
        let len = first.len() + second.len();
        if len > INLINE_KEY_LEN_MAX {
            return StoreKey(StoreKeyRepr::Long([first, second].concat().into()));
        }
        let mut bytes = [0; INLINE_KEY_LEN_MAX];
        bytes[..first.len()].copy_from_slice(first);
        bytes[first.len()..len].copy_from_slice(second);
        StoreKey(StoreKeyRepr::Short(bytes, len as u8))
    }
}

impl From<&[u8]> for StoreKey {
    #[inline]
    fn from(bytes: &[u8]) -> StoreKey {
        StoreKey::joined(bytes, &[])
    }
}

impl Deref for StoreKey {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        match &self.0 {
            StoreKeyRepr::Short(bytes, len) => &bytes[..usize::from(*len)],
            StoreKeyRepr::Long(bytes) => bytes,
        }
    }
}

impl Borrow<[u8]> for StoreKey {
    fn borrow(&self) -> &[u8] {
        self
    }
}

impl Ord for StoreKey {
    #[inline]
    fn cmp(&self, other: &StoreKey) -> Ordering {
        let (StoreKeyRepr::Short(own, own_len), StoreKeyRepr::Short(theirs, their_len)) = (&self.0, &other.0)
        else {
            return (**self).cmp(other);
        };
        for (own, theirs) in own.as_chunks().0.iter().zip(theirs.as_chunks().0) {
            let (own, theirs) = (u64::from_be_bytes(*own), u64::from_be_bytes(*theirs));
            if own != theirs {
                return own.cmp(&theirs);
            }
        }
        own_len.cmp(their_len)
    }
}

impl PartialOrd for StoreKey {
    #[inline]
    fn partial_cmp(&self, other: &StoreKey) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_have_the_order_of_their_bytes() {
        let ending = |len, last| [vec![0; len], vec![last]].concat();
        let all: Vec<_> = (0..40).flat_map(|len| [vec![0; len], ending(len, 1), ending(len, 255)]).collect();
        for (one, other) in all.iter().flat_map(|one| all.iter().map(move |other| (one, other))) {
            let (head, tail) = one.split_at(one.len() / 2);
            assert_eq!(
                StoreKey::joined(head, tail).cmp(&StoreKey::from(&other[..])),
                one.cmp(other),
                "{one:?} {other:?}"
            );
        }
    }
}
