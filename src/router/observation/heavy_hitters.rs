//! Finds the most frequent texts in bounded memory, with the Space-Saving algorithm of Metwally, Agrawal and El Abbadi,
//! "Efficient Computation of Frequent and Top-k Elements in Data Streams" (ICDT 2005), extended by weights.
//!
//! With `m` counters and a total weight of `N`, no count is too low, and none is too high by more than `N / m`. Each
//! count has an upper limit of its error. Every text with a weight above `N / m` is included.

use std::hash::{BuildHasher, RandomState};

use hashbrown::HashTable;

/// The heaviest texts so far, with their weights.
#[derive(Debug)]
pub struct HeavyHitters {
    capacity: usize,
    counters: Vec<HeavyHitterCounter>,
    /// The counters as a binary heap with the lightest first. The elements are indices in `counters`.
    heap: Vec<usize>,
    /// The indices of the counters, by the hash of their text.
    table: HashTable<usize>,
    hasher: RandomState,
    total: u64,
}

#[derive(Debug)]
struct HeavyHitterCounter {
    text: Box<str>,
    hash: u64,
    weight: u64,
    error: u64,
    /// The index in the heap.
    at: usize,
}

/// A text with its weight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeavyHitter {
    /// The text.
    pub text: Box<str>,
    /// Its weight. The true weight may be lower.
    pub weight: u64,
    /// The most by which the weight can be too high.
    pub error: u64,
}

impl HeavyHitters {
    /// Creates an empty list with this number of counters, at least one.
    pub fn new(capacity: usize) -> HeavyHitters {
        HeavyHitters {
            capacity: capacity.max(1),
            counters: Vec::new(),
            heap: Vec::new(),
            table: HashTable::new(),
            hasher: RandomState::new(),
            total: 0,
        }
    }

    /// Adds weight to a text. The time grows with the logarithm of the number of counters.
    pub fn add(&mut self, text: &str, weight: u64) {
        self.total = self.total.saturating_add(weight);
        let hash = self.hasher.hash_one(text);
        let found = self.table.find(hash, |&at| *self.counters[at].text == *text).copied();
        let at = match found {
            Some(at) => at,
            None if self.counters.len() < self.capacity => self.insert_counter(text, hash),
            None => self.replace_lightest(text, hash),
        };
        let counter = &mut self.counters[at];
        counter.weight = counter.weight.saturating_add(weight);
        self.sift_down(self.counters[at].at);
    }

    /// Returns the total weight of all texts.
    pub fn total(&self) -> u64 {
        self.total
    }

    /// Returns the most that a text can weigh if it is not in the list.
    pub fn unlisted_weight_max(&self) -> u64 {
        match self.counters.len() < self.capacity {
            true => 0,
            false => self.heap.first().map_or(0, |&at| self.counters[at].weight),
        }
    }

    /// Returns the texts in the list, the heaviest first.
    pub fn into_hitters(self) -> Vec<HeavyHitter> {
        let hitter = |counter: HeavyHitterCounter| HeavyHitter {
            text: counter.text,
            weight: counter.weight,
            error: counter.error,
        };
        let mut hitters: Vec<HeavyHitter> = self.counters.into_iter().map(hitter).collect();
        hitters.sort_unstable_by(|a, b| (b.weight, &a.text).cmp(&(a.weight, &b.text)));
        hitters
    }

    fn insert_counter(&mut self, text: &str, hash: u64) -> usize {
        let at = self.counters.len();
        self.counters.push(HeavyHitterCounter { text: text.into(), hash, weight: 0, error: 0, at });
        self.heap.push(at);
        let hash_of = |&at: &usize| self.counters[at].hash;
        self.table.insert_unique(hash, at, hash_of);
        self.sift_up(at);
        at
    }

    /// Gives the lightest counter to another text. The text inherits its weight.
    fn replace_lightest(&mut self, text: &str, hash: u64) -> usize {
        let at = self.heap[0];
        if let Ok(entry) = self.table.find_entry(self.counters[at].hash, |&other| other == at) {
            entry.remove();
        }
        let counter = &mut self.counters[at];
        (counter.text, counter.hash, counter.error) = (text.into(), hash, counter.weight);
        let hash_of = |&at: &usize| self.counters[at].hash;
        self.table.insert_unique(hash, at, hash_of);
        at
    }

    fn weight_at(&self, place: usize) -> u64 {
        self.counters[self.heap[place]].weight
    }

    fn swap(&mut self, one: usize, other: usize) {
        self.heap.swap(one, other);
        self.counters[self.heap[one]].at = one;
        self.counters[self.heap[other]].at = other;
    }

    fn sift_up(&mut self, mut place: usize) {
        while place > 0 && self.weight_at(place) < self.weight_at((place - 1) / 2) {
            self.swap(place, (place - 1) / 2);
            place = (place - 1) / 2;
        }
    }

    fn sift_down(&mut self, mut place: usize) {
        loop {
            let children =
                [2 * place + 1, 2 * place + 2].into_iter().filter(|child| *child < self.heap.len());
            let Some(lightest) = children.min_by_key(|child| self.weight_at(*child)) else { return };
            if self.weight_at(place) <= self.weight_at(lightest) {
                return;
            }
            self.swap(place, lightest);
            place = lightest;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        /// Checks the guarantees of the paper against exact counts.
        #[test]
        fn heavy_hitters_are_found_and_errors_are_limited(
            stream in prop::collection::vec((0_u32..60, 0_u64..50), 0..600),
            capacity in 1_usize..40,
        ) {
            let (mut heavy, mut exact) = (HeavyHitters::new(capacity), HashMap::new());
            for (text, weight) in stream {
                // Some texts are far more frequent than others.
                let text = (text * text / 60).to_string();
                heavy.add(&text, weight);
                *exact.entry(text).or_insert(0) += weight;
            }
            let (total, unlisted_max) = (heavy.total(), heavy.unlisted_weight_max());
            prop_assert_eq!(total, exact.values().sum::<u64>());
            let bound = total / capacity as u64;
            let hitters = heavy.into_hitters();
            prop_assert!(hitters.len() <= capacity);
            prop_assert!(hitters.is_sorted_by(|a, b| a.weight >= b.weight));
            for hitter in &hitters {
                let weight = exact[&*hitter.text];
                prop_assert!(hitter.weight >= weight && hitter.weight - hitter.error <= weight);
                prop_assert!(hitter.error <= bound);
            }
            for (text, weight) in exact {
                let listed = hitters.iter().any(|hitter| *hitter.text == *text);
                prop_assert!(listed || weight <= unlisted_max.min(bound), "{} {}", text, weight);
            }
        }
    }

    #[test]
    fn few_are_counted_exactly() {
        let mut heavy = HeavyHitters::new(3);
        [("a", 1), ("b", 5), ("a", 2), ("c", 5)]
            .into_iter()
            .for_each(|(text, weight)| heavy.add(text, weight));
        assert_eq!((heavy.total(), heavy.unlisted_weight_max()), (13, 3));
        let hitters: Vec<_> = heavy
            .into_hitters()
            .into_iter()
            .map(|hitter| (hitter.text, hitter.weight, hitter.error))
            .collect();
        assert_eq!(hitters, [("b".into(), 5, 0), ("c".into(), 5, 0), ("a".into(), 3, 0)]);
    }
}
