//! A sorted map of bytes to bytes in memory. Its entries lie behind each other in pages, so a small one takes few bytes
//! beside its own, where a `BTreeMap` takes about 150.

use std::collections::BTreeMap;
use std::ops::Bound::{Included, Unbounded};
use std::ops::Range;

use super::StoreKey;

/// The most bytes of a page with several entries. A look-up reads half of them.
const PACKED_MAP_PAGE_BYTES_MAX: usize = 2048;
/// The step in which the memory of a page grows and shrinks.
const PAGE_CAPACITY_STEP_BYTES: usize = 128;

/// The map. Each entry also has a byte of flags.
#[derive(Debug, Default)]
pub struct PackedMap {
    /// No page is empty. Its keys are at least the one that it has here, and below that of the next page.
    pages: BTreeMap<StoreKey, Vec<u8>>,
    len: usize,
}

/// An entry. In a page it is the flags, the two lengths, the key and the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PackedMapEntry<'a> {
    /// The key.
    pub key: &'a [u8],
    /// The value.
    pub value: &'a [u8],
    /// The flags.
    pub flags: u8,
}

impl PackedMap {
    /// Returns whether there is no entry.
    pub fn is_empty(&self) -> bool {
        self.pages.is_empty()
    }

    /// Returns the number of entries.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Returns the value of a key.
    pub fn get(&self, key: &[u8]) -> Option<&[u8]> {
        let (_, page) = self.pages.range(..=StoreKey::from(key)).next_back()?;
        Some(find(page, key).1?.value)
    }

    /// Returns the entries from this key on, in order.
    pub fn from(&self, key: &[u8]) -> impl Iterator<Item = PackedMapEntry<'_>> + use<'_> {
        let first = self.pages.range(..=StoreKey::from(key)).next_back();
        let mut skipped = first.map_or(0, |(_, page)| find(page, key).0.start);
        let pages =
            self.pages.range::<StoreKey, _>((first.map_or(Unbounded, |(it, _)| Included(it)), Unbounded));
        pages
            .flat_map(move |(_, page)| entries(&page[std::mem::take(&mut skipped)..]))
            .map(|(_, entry)| entry)
    }

    /// Gives a key a value. `flags` makes its flags of those that it has had, if any.
    pub fn insert(&mut self, key: &[u8], value: &[u8], flags: impl FnOnce(Option<u8>) -> u8) {
        let page = match self.page_mut(key) {
            Some((_, page)) => page,
            None => self.pages.entry(StoreKey::from(&[][..])).or_default(),
        };
        let (place, former) = find(page, key);
        let (mut head, is_new) = ([0; 21], former.is_none());
        let lengths = (flags(former.map(|entry| entry.flags)), key.len(), value.len());
        let head = postcard::to_slice(&lengths, &mut head).expect("three numbers fit");
        replace(page, place, &[head, key, value]);
        let mut further = Vec::new();
        split(page, &mut further);
        self.pages.extend(further);
        self.len += usize::from(is_new);
    }

    /// Replaces the flags of a key. Returns its entry with the former ones.
    pub fn set_flags(&mut self, key: &[u8], flags: u8) -> Option<PackedMapEntry<'_>> {
        let (_, page) = self.page_mut(key)?;
        let place = Some(find(page, key).0).filter(|place| !place.is_empty())?;
        let flags = std::mem::replace(&mut page[place.start], flags);
        entries(&page[place]).next().map(|(_, entry)| PackedMapEntry { flags, ..entry })
    }

    /// Removes a key. Returns its flags.
    pub fn remove(&mut self, key: &[u8]) -> Option<u8> {
        let (first, page) = self.page_mut(key)?;
        let (place, entry) = find(page, key);
        let flags = entry?.flags;
        if place.len() == page.len() {
            let first = first.clone();
            self.pages.remove(&first);
        } else {
            replace(page, place, &[]);
        }
        self.len -= 1;
        Some(flags)
    }

    /// Removes the first few entries, and calls `visit` with each. Returns their number.
    pub fn remove_first_entries(&mut self, mut visit: impl FnMut(PackedMapEntry<'_>)) -> usize {
        let Some((_, page)) = self.pages.pop_first() else { return 0 };
        let removed = entries(&page).inspect(|(_, entry)| visit(*entry)).count();
        self.len -= removed;
        removed
    }

    fn page_mut(&mut self, key: &[u8]) -> Option<(&StoreKey, &mut Vec<u8>)> {
        self.pages.range_mut(..=StoreKey::from(key)).next_back()
    }
}

/// Returns the entries of a page, each with its place.
fn entries(page: &[u8]) -> impl Iterator<Item = (Range<usize>, PackedMapEntry<'_>)> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let ((flags, key_len, value_len), rest) = match &page[end..] {
            [] => return None,
            [flags, key @ ..0x80, value @ ..0x80, rest @ ..] => {
                ((*flags, *key as usize, *value as usize), rest)
            }
            long => postcard::take_from_bytes(long).expect("an entry begins with three numbers"),
        };
        let (start, (key, value)) = (end, rest[..key_len + value_len].split_at(key_len));
        end = page.len() - rest.len() + key_len + value_len;
        Some((start..end, PackedMapEntry { key, value, flags }))
    })
}

/// Returns the entry of a key with its place, or the empty place where it belongs.
fn find<'a>(page: &'a [u8], key: &[u8]) -> (Range<usize>, Option<PackedMapEntry<'a>>) {
    match entries(page).find(|(_, entry)| !is_lexicographically_less(entry.key, key)) {
        Some((place, entry)) if entry.key == key => (place, Some(entry)),
        Some((next, _)) => (next.start..next.start, None),
        None => (page.len()..page.len(), None),
    }
}

/// Returns `one < other`, without a call of `memcmp` for each entry of a page.
#[inline(always)]
fn is_lexicographically_less(mut one: &[u8], mut other: &[u8]) -> bool {
    while let (Some((word, rest)), Some((other_word, other_rest))) =
        (one.split_first_chunk(), other.split_first_chunk())
    {
        if word != other_word {
            return u64::from_be_bytes(*word) < u64::from_be_bytes(*other_word);
        }
        (one, other) = (rest, other_rest);
    }
    one.iter().lt(other)
}

fn replace(page: &mut Vec<u8>, place: Range<usize>, parts: &[&[u8]]) {
    let (before, added) = (page.len(), parts.iter().map(|part| part.len()).sum::<usize>());
    let after = before - place.len() + added;
    if after > before {
        page.reserve_exact(after.next_multiple_of(PAGE_CAPACITY_STEP_BYTES) - before);
        page.resize(after, 0);
    }
    page.copy_within(place.end..before, place.start + added);
    let mut at = place.start;
    for part in parts {
        page[at..at + part.len()].copy_from_slice(part);
        at += part.len();
    }
    page.truncate(after);
    if page.capacity() > 2 * after + PAGE_CAPACITY_STEP_BYTES {
        page.shrink_to(after.next_multiple_of(PAGE_CAPACITY_STEP_BYTES));
    }
}

/// Halves a page until no part is too large.
fn split(page: &mut Vec<u8>, further: &mut Vec<(StoreKey, Vec<u8>)>) {
    while page.len() > PACKED_MAP_PAGE_BYTES_MAX {
        let middle = entries(page).skip(1).min_by_key(|(place, _)| place.start.abs_diff(page.len() / 2));
        let Some((at, key)) = middle.map(|(place, entry)| (place.start, StoreKey::from(entry.key))) else {
            return;
        };
        let mut upper = page.split_off(at);
        page.shrink_to(at.next_multiple_of(PAGE_CAPACITY_STEP_BYTES));
        split(&mut upper, further);
        further.push((key, upper));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_behaves_like_a_sorted_map() {
        for seed in 1..=4_u64 {
            println!("seed {seed}");
            let (mut map, mut model, mut state) = (PackedMap::default(), BTreeMap::new(), seed);
            let mut random = |below: usize| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                (state >> 33) as usize % below
            };
            for step in 0..5000_u32 {
                let (key, flags) = (vec![random(100) as u8; [0, 1, 9, 200][random(4)]], step as u8);
                let former = model.get(&key).map(|(_, flags)| *flags);
                match random(40) {
                    0 => _ = map.remove_first_entries(|it| assert_eq!(model.pop_first().unwrap().0, it.key)),
                    1..12 => assert_eq!(map.remove(&key), model.remove(&key).and(former)),
                    12..16 => {
                        assert_eq!(map.set_flags(&key, flags).map(|it| it.flags), former);
                        model.entry(key.clone()).and_modify(|(_, own)| *own = flags);
                    }
                    _ => {
                        let value = vec![flags; [0, 20, 20, 127, 128, 3000][random(6)]];
                        map.insert(&key, &value, |had| if had == former { flags } else { !flags });
                        model.insert(key.clone(), (value, flags));
                    }
                }
                assert_eq!(map.get(&key), model.get(&key).map(|(value, _)| &value[..]));
                let expected = model.range(key.clone()..).map(|(key, (value, flags))| PackedMapEntry {
                    key,
                    value,
                    flags: *flags,
                });
                assert!(map.from(&key).take(20).eq(expected.take(20)));
            }
            assert_eq!([map.from(&[]).count(), map.len()], [model.len(); 2]);
        }
    }

    #[test]
    fn small_entries_take_little_more_than_their_bytes() {
        let mut map = PackedMap::default();
        (0..10_000_u64).for_each(|key| map.insert(&key.to_be_bytes(), &[0; 42], |_| 0));
        assert!(map.pages.values().map(|page| page.capacity() + 128).sum::<usize>() < 10_000 * 70);
    }
}
