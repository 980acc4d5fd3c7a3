//! Sorts and collects with little generated code, for callers off the hot paths.
//!
//! The standard library compiles its whole stable sort for each comparison, and for each `collect` into a B-tree. Here
//! all callers share one sort of indices, and a B-tree is filled by the insertion that its users compile anyway.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// The stable sorts of a slice.
pub trait SmallCodeSort<T> {
    /// Like [`slice::sort_by`].
    fn small_code_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Like [`slice::sort_by_key`].
    fn small_code_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.small_code_sort_by(|one, other| key(one).cmp(&key(other)));
    }

    /// Like [`slice::sort`].
    fn small_code_sort(&mut self)
    where
        T: Ord,
    {
        self.small_code_sort_by(T::cmp);
    }
}

impl<T> SmallCodeSort<T> for [T] {
    fn small_code_sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let order = sorted_indices(self.len(), &mut |one, other| compare(&self[one], &self[other]));
        permute(order, &mut |one, other| self.swap(one, other));
    }
}

fn sorted_indices(length: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..length).collect();
    indices.sort_by(|one, other| compare(*one, *other));
    indices
}

/// Moves the item at `order[i]` to `i`, one cycle of the permutation after the other.
fn permute(mut order: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..order.len() {
        let mut target = start;
        loop {
            let source = std::mem::replace(&mut order[target], target);
            if source == start {
                break;
            }
            swap(target, source);
            target = source;
        }
    }
}

/// [`Iterator::collect`] for B-trees.
pub trait CollectBTree: Iterator + Sized {
    /// Returns the pairs as a map. The last value of a key counts.
    fn collect_map<K: Ord, V>(self) -> BTreeMap<K, V>
    where
        Self: Iterator<Item = (K, V)>,
    {
        let mut map = BTreeMap::new();
        for (key, value) in self {
            map.insert(key, value);
        }
        map
    }

    /// Returns the items as a set.
    fn collect_set(self) -> BTreeSet<Self::Item>
    where
        Self::Item: Ord,
    {
        let mut set = BTreeSet::new();
        for item in self {
            set.insert(item);
        }
        set
    }
}

impl<I: Iterator> CollectBTree for I {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_short_lists_give_what_the_standard_library_gives() {
        for length in 0..=5 {
            for digits in 0..5_u32.pow(length) {
                let mut thin: Vec<_> = (0..length).map(|at| (digits / 5_u32.pow(at) % 5, at)).collect();
                let mut standard = thin.clone();
                assert_eq!(thin.iter().copied().collect_map(), standard.iter().copied().collect());
                assert_eq!(thin.iter().collect_set(), standard.iter().collect());
                thin.small_code_sort_by_key(|(key, _)| *key);
                standard.sort_by_key(|(key, _)| *key);
                assert_eq!(thin, standard);
            }
        }
    }
}
