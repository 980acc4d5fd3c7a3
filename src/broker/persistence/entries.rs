//! Encodes and decodes the entries of the store.

use rumormq_storage::store::{StateFile, StoreError, StoreTable};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Encodes a value.
pub fn write(value: &impl Serialize) -> Vec<u8> {
    append_store_value(Vec::with_capacity(24), value)
}

/// Appends an encoded value to `bytes`.
///
/// # Panics
/// The value's type cannot be encoded. To go on without it would lose what was promised.
pub fn append_store_value(mut bytes: Vec<u8>, value: &impl Serialize) -> Vec<u8> {
    postcard::to_extend(value, &mut bytes).expect("a stored value can be encoded");
    bytes
}

/// Calls `take` with each key and value of a table. Counts the values that cannot be decoded or that `take` does not
/// accept.
pub fn for_each_decoded_entry<T: DeserializeOwned>(
    state: &StateFile,
    table: StoreTable,
    unreadable: &mut usize,
    mut take: impl FnMut(&[u8], T) -> Option<()>,
) -> Result<(), StoreError> {
    for_each_raw(state, table, unreadable, |key, value| take(key, postcard::from_bytes(value).ok()?))
}

/// Decodes two consecutive values. If the second is missing, as in state format 1, returns its default.
pub fn decode_pair_or_default<A: DeserializeOwned, B: DeserializeOwned + Default>(
    bytes: &[u8],
) -> Option<(A, B)> {
    let (first, rest) = postcard::take_from_bytes(bytes).ok()?;
    Some((first, if rest.is_empty() { B::default() } else { postcard::from_bytes(rest).ok()? }))
}

/// Like [`for_each_decoded_entry`], for values that `take` decodes itself.
pub fn for_each_raw(
    state: &StateFile,
    table: StoreTable,
    unreadable: &mut usize,
    mut take: impl FnMut(&[u8], &[u8]) -> Option<()>,
) -> Result<(), StoreError> {
    state.for_each(table, |key, value| *unreadable += usize::from(take(key, value).is_none()))
}

/// Decodes a key that is a number.
pub fn decode_number_key(key: &[u8]) -> Option<u64> {
    Some(u64::from_be_bytes(key.try_into().ok()?))
}
