//! Elements in the order of their dots.
//!
//! Nearly all dots arrive in ascending order. A `BTreeMap` splits a full node in the middle, so it would leave half of
//! its memory unused. This map fills a run of elements completely before it begins the next one.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::element::Element;

/// Most elements of a run. Removing an element moves the rest of its run.
const DOT_MAP_CHUNK_LEN_MAX: usize = 32;

/// A map from dots to elements.
#[derive(Clone, Debug, Default)]
pub(super) struct DotMap {
    /// Each run is sorted and not empty. Its dots are at least its key, and below the key of the next run.
    runs: BTreeMap<u64, Arc<Vec<(u64, Element)>>>,
    len: usize,
}

impl DotMap {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn get(&self, dot: u64) -> Option<&Element> {
        let (_, run) = self.runs.range(..=dot).next_back()?;
        position(run, dot).ok().map(|at| &run[at].1)
    }

    /// Sets the element of a dot. Returns the previous one.
    pub fn insert(&mut self, dot: u64, element: Element) -> Option<Element> {
        if let Some(mut last) = self.runs.last_entry()
            && last.get().last().is_some_and(|(highest, _)| *highest < dot)
        {
            if last.get().len() < DOT_MAP_CHUNK_LEN_MAX {
                Arc::make_mut(last.get_mut()).push((dot, element));
            } else {
                Arc::make_mut(
                    self.runs.entry(dot).or_insert(Vec::with_capacity(DOT_MAP_CHUNK_LEN_MAX).into()),
                )
                .push((dot, element));
            }
        } else if let Some((_, run)) = self.runs.range_mut(..=dot).next_back() {
            let run = Arc::make_mut(run);
            match position(run, dot) {
                Ok(at) => return Some(std::mem::replace(&mut run[at].1, element)),
                Err(at) => run.insert(at, (dot, element)),
            }
            if run.len() > DOT_MAP_CHUNK_LEN_MAX {
                let upper = run.split_off(DOT_MAP_CHUNK_LEN_MAX / 2);
                run.shrink_to_fit();
                self.runs.insert(upper[0].0, upper.into());
            }
        } else {
            self.runs.insert(0, vec![(dot, element)].into());
        }
        self.len += 1;
        None
    }

    /// Sets the elements of all dots of `other`.
    pub fn append(&mut self, other: DotMap) {
        if self.len == 0 {
            *self = other;
            return;
        }
        for (dot, element) in other.into_elements() {
            self.insert(dot, element);
        }
    }

    /// Frees the full runs around these dots that `other` has, too, and uses those of `other` until either changes them.
    pub fn share_runs(&mut self, other: &DotMap, after: u64, last: u64) {
        let first = self.runs.range(..=after).next_back().map_or(0, |(key, _)| *key);
        for (key, run) in self.runs.range_mut(first..).take_while(|(key, _)| **key <= last) {
            if let Some(same) =
                other.runs.get(key).filter(|same| same.len() == DOT_MAP_CHUNK_LEN_MAX && *same == run)
            {
                *run = same.clone();
            }
        }
    }

    pub fn remove(&mut self, dot: u64) -> Option<Element> {
        let (&key, run) = self.runs.range_mut(..=dot).next_back()?;
        let (at, run) = (position(run, dot).ok()?, Arc::make_mut(run));
        let (_, element) = run.remove(at);
        if run.is_empty() {
            self.runs.remove(&key);
        } else if run.len() < run.capacity() / 2 {
            run.shrink_to_fit();
        }
        self.len -= 1;
        Some(element)
    }

    /// Returns all dots with their elements, ascending.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (u64, &Element)> {
        let mut all = self.runs.values().flat_map(|run| &**run).map(|(dot, element)| (*dot, element));
        (0..self.len).map(move |_| all.next().expect("the runs have `len` elements"))
    }

    /// Returns the dots above `after` and up to `last` with their elements, ascending.
    pub fn between(&self, after: u64, last: u64) -> impl Iterator<Item = (u64, &Element)> {
        let first = self.runs.range(..=after).next_back().map_or(0, |(key, _)| *key);
        self.runs
            .range(first..)
            .flat_map(move |(_, run)| &run[run.partition_point(|(dot, _)| *dot <= after)..])
            .map_while(move |(dot, element)| (*dot <= last).then_some((*dot, element)))
    }

    /// Returns all dots with their elements, ascending, and releases each run that is done.
    pub fn into_elements(self) -> impl Iterator<Item = (u64, Element)> {
        self.runs.into_values().flat_map(Arc::unwrap_or_clone)
    }
}

fn position(run: &[(u64, Element)], dot: u64) -> Result<usize, usize> {
    run.binary_search_by_key(&dot, |(dot, _)| *dot)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn ascending_dots_leave_no_room_unused() {
        let mut map = DotMap::default();
        for dot in 1..=100 * DOT_MAP_CHUNK_LEN_MAX as u64 {
            map.insert(dot, Element::new(b"k", b""));
        }
        assert_eq!(map.runs.values().map(|run| run.capacity()).sum::<usize>(), map.len());
    }

    proptest! {
        #[test]
        fn behaves_as_a_btree_map(steps in prop::collection::vec((any::<bool>(), 0u64..300, 1u64..50, any::<u8>()), 0..40)) {
            let (mut map, mut model) = (DotMap::default(), BTreeMap::new());
            for (adds, first, count, value) in steps {
                let element = Element::new(b"k", &[value]);
                for dot in first..first + count {
                    prop_assert_eq!(map.get(dot), model.get(&dot));
                    match adds {
                        true => prop_assert_eq!(map.insert(dot, element.clone()), model.insert(dot, element.clone())),
                        false => prop_assert_eq!(map.remove(dot), model.remove(&dot)),
                    }
                }
                let all = || model.iter().map(|(dot, element)| (*dot, element));
                prop_assert!(map.iter().eq(all()));
                let (after, last) = (u64::from(value), first + count);
                prop_assert!(map.between(after, last).eq(all().filter(|(dot, _)| after < *dot && *dot <= last)));
            }
            prop_assert!(map.into_elements().eq(model));
        }
    }
}
