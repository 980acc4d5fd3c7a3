//! A key of a table. Most keys are one or two numbers: they take no allocation, and are compared word by word.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::Deref;

const SHORT_MAX: usize = 32;

/// A key. It has the order of its bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Key(Form);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Form {
    /// The bytes, followed by zeros, and their number.
    Short([u8; SHORT_MAX], u8),
    Long(Box<[u8]>),
}

impl Key {
    /// Returns the key that consists of two parts.
    #[inline]
    pub fn joined(first: &[u8], second: &[u8]) -> Key {
        let len = first.len() + second.len();
        if len > SHORT_MAX {
            return Key(Form::Long([first, second].concat().into()));
        }
        let mut bytes = [0; SHORT_MAX];
        bytes[..first.len()].copy_from_slice(first);
        bytes[first.len()..len].copy_from_slice(second);
        Key(Form::Short(bytes, len as u8))
    }
}

impl From<&[u8]> for Key {
    #[inline]
    fn from(bytes: &[u8]) -> Key {
        Key::joined(bytes, &[])
    }
}

impl Deref for Key {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        match &self.0 {
            Form::Short(bytes, len) => &bytes[..usize::from(*len)],
            Form::Long(bytes) => bytes,
        }
    }
}

impl Borrow<[u8]> for Key {
    fn borrow(&self) -> &[u8] {
        self
    }
}

impl Ord for Key {
    #[inline]
    fn cmp(&self, other: &Key) -> Ordering {
        let (Form::Short(own, own_len), Form::Short(theirs, their_len)) = (&self.0, &other.0) else {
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

impl PartialOrd for Key {
    #[inline]
    fn partial_cmp(&self, other: &Key) -> Option<Ordering> {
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
                Key::joined(head, tail).cmp(&Key::from(&other[..])),
                one.cmp(other),
                "{one:?} {other:?}"
            );
        }
    }
}
