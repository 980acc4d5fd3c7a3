//! The content of a dot: a key and a value, both opaque to this crate.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A key with its value. Clones are cheap: a short element needs no allocation, and the clones of a long one share its
/// bytes.
#[derive(Clone)]
pub struct Element(ElementStorage);

/// The key followed by the value.
#[derive(Clone)]
enum ElementStorage {
    Inline { bytes: [u8; INLINE_ELEMENT_BYTES_MAX], len: u8, key_len: u8 },
    Shared { bytes: Arc<[u8]>, key_len: u32 },
}

/// Most bytes of a short element. It then takes 40 bytes, where a pointer and its allocation would take up to 88.
const INLINE_ELEMENT_BYTES_MAX: usize = 37;

impl Element {
    /// Creates an element by copying key and value.
    pub fn new(key: &[u8], value: &[u8]) -> Element {
        Element::of_parts(key, value, &[])
    }

    /// Creates an element whose value is `head` followed by `tail`.
    pub(crate) fn of_parts(key: &[u8], head: &[u8], tail: &[u8]) -> Element {
        let parts = [key, head, tail];
        if key.len() + head.len() + tail.len() > INLINE_ELEMENT_BYTES_MAX {
            // Messages are bounded, so no peer can send a key of more than 4 GiB. A longer local key is cut short, not
            // wrapped.
            let key_len = u32::try_from(key.len()).unwrap_or(u32::MAX);
            return Element(ElementStorage::Shared { bytes: parts.concat().into(), key_len });
        }
        let (mut bytes, mut len) = ([0; INLINE_ELEMENT_BYTES_MAX], 0);
        for part in parts {
            bytes[len..len + part.len()].copy_from_slice(part);
            len += part.len();
        }
        Element(ElementStorage::Inline { bytes, len: len as u8, key_len: key.len() as u8 })
    }

    /// Returns the key. A lane holds at most one live element with a given key.
    pub fn key(&self) -> &[u8] {
        let (bytes, key_len) = self.content();
        &bytes[..key_len]
    }

    /// Returns the value.
    pub fn value(&self) -> &[u8] {
        let (bytes, key_len) = self.content();
        &bytes[key_len..]
    }

    /// Returns the length of key and value together, in bytes.
    pub(crate) fn len(&self) -> usize {
        self.bytes().len()
    }

    /// Returns the key followed by the value.
    pub(crate) fn bytes(&self) -> &[u8] {
        self.content().0
    }

    /// Returns the key followed by the value, and the length of the key.
    fn content(&self) -> (&[u8], usize) {
        match &self.0 {
            ElementStorage::Inline { bytes, len, key_len } => {
                (&bytes[..usize::from(*len)], usize::from(*key_len))
            }
            ElementStorage::Shared { bytes, key_len } => (bytes, *key_len as usize),
        }
    }
}

impl PartialEq for Element {
    fn eq(&self, other: &Element) -> bool {
        self.content() == other.content()
    }
}

impl Eq for Element {}

impl PartialOrd for Element {
    fn partial_cmp(&self, other: &Element) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Element {
    fn cmp(&self, other: &Element) -> Ordering {
        self.content().cmp(&other.content())
    }
}

impl Hash for Element {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.content().hash(state);
    }
}

impl fmt::Debug for Element {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key().escape_ascii(), self.value().escape_ascii())
    }
}

impl Serialize for Element {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (Bytes(self.key()), Bytes(self.value())).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Element {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Element, D::Error> {
        let (key, value) = <(&[u8], &[u8])>::deserialize(deserializer)?;
        Ok(Element::new(key, value))
    }
}

/// Bytes that are serialized as one block. serde treats a plain slice as a sequence and visits every byte.
pub(crate) struct Bytes<'a>(pub &'a [u8]);

impl Serialize for Bytes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_and_long_elements_keep_key_and_value_apart() {
        let bytes: Vec<u8> = (0..2 * INLINE_ELEMENT_BYTES_MAX as u8).collect();
        for len in 0..bytes.len() {
            for (key, value) in (0..=len).map(|key_len| bytes[..len].split_at(key_len)) {
                let element = Element::new(key, value);
                assert_eq!((element.key(), element.value()), (key, value));
                assert_eq!(element == Element::new(&bytes[..len], &[]), value.is_empty());
            }
        }
        assert!(Element::new(&bytes, b"") < Element::new(b"z", b""), "the length does not decide the order");
    }
}
